// Usage: PORT=... node json.js PROTOCOL
const { deepStrictEqual: equal, rejects } = require('node:assert');
const { createClient } = require('redis');

async function check(redis) {
  const json = redis.json;
  const page = { url: 'a/ü', done: false, hits: 1, links: ['x'], meta: { depth: 0.5, parent: null } };
  equal(await json.set('page', '$', page), 'OK');
  equal(await json.set('page', '$', 0, { condition: 'NX' }), null);
  equal(await json.get('page'), page);
  equal(await json.get('absent'), null);
  equal(await json.mSet([{ key: 'one', path: '$', value: { hits: 7 } }]), 'OK');
  equal(await json.mGet(['page', 'one', 'absent'], '$.hits'), [[1], [7], null]);
  equal(await json.merge('page', '$.meta', { parent: null, lang: 'de' }), 'OK');

  equal(await json.type('page', { path: '$.links' }), ['array']);
  equal(await json.toggle('page', '$.done'), [1]);
  equal(await json.numIncrBy('page', '$.hits', 2), [3]);
  equal(await json.numMultBy('page', '$.meta.depth', 3), [1.5]);
  equal(await json.strAppend('page', '!', { path: '$.url' }), [5]);
  equal(await json.strLen('page', { path: '.url' }), 5);
  equal(await json.arrAppend('page', '$.links', 'y', { z: 1 }), [3]);
  equal(await json.arrInsert('page', '$.links', 0, 'w'), [4]);
  equal(await json.arrIndex('page', '$.links', 'y'), [2]);
  equal(await json.arrPop('page', { path: '$.links' }), [{ z: 1 }]);
  equal(await json.arrTrim('page', '$.links', 1, -1), [2]);
  equal(await json.arrLen('page', { path: '$.links' }), [2]);
  equal(await json.objKeys('page', { path: '$.meta' }), [['depth', 'lang']]);
  equal(await json.objLen('page'), 5);
  equal(await json.debugMemory('one'), 10);
  equal(await json.clear('page', { path: '$.meta' }), 1);
  equal(await json.del('page', { path: '$.url' }), 1);
  equal(await json.forget('one'), 1);
  await rejects(json.arrAppend('page', '.hits', 1));

  const [, stored] = await redis.multi().json.set('page', '$.hits', 9).json.get('page').exec();
  equal(stored, { done: true, hits: 9, links: ['x', 'y'], meta: {} });
}

createClient({ RESP: Number(process.argv[2]), socket: { host: '127.0.0.1', port: Number(process.env.PORT) } })
  .connect()
  .then((redis) => check(redis).finally(() => redis.destroy()));
