// Usage: PORT=... node scenarios.js ADAPTER SCENARIO
const assert = require('node:assert/strict');
const { GlideClient } = require('@valkey/valkey-glide');
const Valkey = require('iovalkey');
const { RateLimiterRes, RateLimiterValkey, RateLimiterValkeyGlide } = require('rate-limiter-flexible');

const address = { host: '127.0.0.1', port: Number(process.env.PORT) };
const HOUR = 3600;

// Each call opens a connection. GLIDE's default timeout of 250 ms is too short for a busy machine.
const adapters = {
  iovalkey: async (options) => new RateLimiterValkey({ storeClient: new Valkey(address), ...options }),
  async glide(options) {
    const storeClient = await GlideClient.createClient({
      addresses: [address],
      requestTimeout: 60_000,
      advancedConfiguration: { connectionTimeout: 60_000 },
    });
    return new RateLimiterValkeyGlide({ storeClient, ...options });
  },
};

// Returns whether a point was granted. A refusal is a RateLimiterRes, and anything else a failure.
const isGranted = (limiter, key) =>
  limiter.consume(key).then(
    () => true,
    (refusal) => (refusal instanceof RateLimiterRes ? false : Promise.reject(refusal)),
  );

const scenarios = {
  async points(create) {
    const limiter = await create({ points: 3, duration: HOUR });
    assert.equal(await limiter.get('ada'), null);
    const first = await limiter.consume('ada', 2);
    assert.deepEqual([first.remainingPoints, first.isFirstInDuration], [1, true]);
    assert.ok(first.msBeforeNext > 0 && first.msBeforeNext <= 1000 * HOUR);
    assert.equal((await limiter.penalty('ada')).remainingPoints, 0);
    assert.equal(await isGranted(limiter, 'ada'), false);
    assert.equal((await limiter.reward('ada', 3)).remainingPoints, 2);
    assert.equal((await limiter.get('ada')).consumedPoints, 1);

    await limiter.block('ada', 0);
    assert.equal(await isGranted(limiter, 'ada'), false);
    assert.equal((await limiter.get('ada')).msBeforeNext, -1);
    assert.equal(await limiter.delete('ada'), true);
    assert.equal(await isGranted(limiter, 'ada'), true);

    const quota = await create({ points: 1, duration: 0, keyPrefix: 'quota' });
    assert.equal((await quota.consume('ada')).msBeforeNext, -1);
  },

  async race(create) {
    const limiters = await Promise.all([1, 2, 3, 4].map(() => create({ points: 50, duration: HOUR })));
    const attempts = limiters.flatMap((limiter) => Array.from({ length: 40 }, () => isGranted(limiter, 'ada')));
    assert.equal((await Promise.all(attempts)).filter(Boolean).length, 50);
  },

  async exhaust(create) {
    await (await create({ points: 3, duration: HOUR })).consume('ada', 3);
  },

  async stayExhausted(create) {
    const limiter = await create({ points: 3, duration: HOUR });
    assert.deepEqual([await isGranted(limiter, 'ada'), await isGranted(limiter, 'bob')], [false, true]);
  },
};

const [adapter, scenario] = process.argv.slice(2);
scenarios[scenario](adapters[adapter]).then(() => process.exit(0));
