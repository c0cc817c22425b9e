// Usage: node ioredis.js HOST PORT check KEY... | append | append-at-most-once
// "check" asserts the replies to commands on the keys. The other modes read lines of a key and a
// value, run RPUSH, and print "OK" or the error.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const readline = require('node:readline');
const { Cluster } = require('ioredis');

const [host, port, mode, ...keys] = process.argv.slice(2);

async function connect(options) {
  const cluster = new Cluster([{ host, port: Number(port) }], options);
  cluster.on('error', () => {}); // the commands fail too
  await once(cluster, 'ready');
  return cluster;
}

async function check() {
  const redis = await connect({ enableAutoPipelining: true });
  const masters = redis.nodes('master');
  await Promise.all(masters.map((node) => node.flushall()));
  assert.deepEqual(await Promise.all(keys.map((key) => redis.incrby(key, 7))), keys.map(() => 7));
  const pages = await Promise.all(masters.map((node) => node.scanStream({ count: 3 }).toArray()));
  assert.deepEqual(pages.flat(2).sort(), [...keys].sort());

  for (const key of keys) {
    assert.deepEqual(await redis.multi().incr(key).incr('other' + key).exec(), [[null, 8], [null, 1]]);
    assert.deepEqual(await redis.pipeline().get(key).del('other' + key).exec(), [[null, '8'], [null, 1]]);
    assert.equal(await redis.call('KV.PUT', key, 'k', key), 'OK');
    assert.equal(await redis.call('KV.GET', key, 'k'), key);
  }

  const other = await connect({ shardedSubscribers: true });
  const popped = other.blpop('jobs', 0);
  await redis.rpush('jobs', 'one');
  assert.deepEqual(await popped, ['jobs', 'one']);

  await other.subscribe('news');
  for (const node of redis.nodes('all')) {
    const [message] = await Promise.all([once(other, 'message'), node.publish('news', 'hello')]);
    assert.deepEqual(message, ['news', 'hello']);
  }
  for (const key of keys) {
    await other.ssubscribe(key);
    const [message] = await Promise.all([once(other, 'smessage'), redis.spublish(key, 'hello')]);
    assert.deepEqual(message.slice(0, 2), [key, 'hello']);
  }

  await other.psubscribe('__keyspace@0__:*');
  for (const key of keys) {
    const [event] = await Promise.all([once(other, 'pmessage'), redis.set(key, 'last')]);
    assert.deepEqual(event.slice(1), ['__keyspace@0__:' + key, 'set']);
  }

  const stale = await connect({ scaleReads: 'slave' });
  for (const key of keys) {
    for (let value; (value = await stale.get(key)) !== 'last'; ) {
      assert.equal(value, '8');
    }
  }
}

async function append(options) {
  const redis = await connect(options);
  for await (const line of readline.createInterface({ input: process.stdin })) {
    console.log(await redis.rpush(...line.split(' ')).then(() => 'OK', (error) => error.message));
  }
}

const modes = {
  check,
  append: () => append({}),
  'append-at-most-once': () => append({ retryDelayOnFailover: 0, slotsRefreshInterval: 1000 }),
};
modes[mode]().then(() => process.exit(0));
