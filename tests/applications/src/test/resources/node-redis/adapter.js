// node-redis with its default settings. ScriptAdapter.java describes the arguments and the lines.
const readline = require('node:readline');
const { createClient, createCluster, createSentinel } = require('redis');

const UNLOCK = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

const [topology, name, ...ports] = process.argv.slice(2);
const sockets = ports.map((port) => ({ host: '127.0.0.1', port: Number(port) }));
const isCluster = topology === 'CLUSTER';

const create = {
  STANDALONE: () => createClient({ socket: sockets[0] }),
  SENTINEL: () => createSentinel({ name, sentinelRootNodes: sockets }),
  CLUSTER: () => createCluster({ rootNodes: sockets.map((socket) => ({ socket })) }),
}[topology];

let redis;

const connect = (client) => client.on('error', console.error).connect();
const forward = (id) => (message, channel) => console.log('message', id, channel, message);

async function onMasters(action) {
  const masters = isCluster ? await Promise.all(redis.masters.map((master) => redis.nodeClient(master))) : [redis];
  return (await Promise.all(masters.map(action))).flat();
}

async function scanMaster(master, pattern) {
  const keys = [];
  let cursor = '0';
  do {
    const page = await master.scan(cursor, { MATCH: pattern });
    keys.push(...page.keys);
    cursor = page.cursor;
  } while (cursor !== '0');
  return keys;
}

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const scan = (pattern) => onMasters((master) => scanMaster(master, pattern));

const methods = {
  set: (key, value) => redis.set(key, value),
  setExpiring: (key, millis) => redis.pSetEx(key, Number(millis), '1'),
  get: (key) => redis.get(key),
  keys: (pattern) => onMasters((master) => master.keys(pattern)),
  scan,
  countKeys: async () => sum(await onMasters((master) => master.dbSize())),
  deleteByPattern: async (pattern) => sum(await Promise.all((await scan(pattern)).map((key) => redis.unlink(key)))),
  tryLock: async (lock, owner) =>
    Number((await redis.set(lock, owner, { condition: 'NX', expiration: { type: 'EX', value: 60 } })) === 'OK'),
  unlock: (lock, owner) => redis.eval(UNLOCK, { keys: [lock], arguments: [owner] }),
  compareAndDelete: (key, expected) => redis.delEx(key, { condition: 'IFEQ', matchValue: expected }),
  incrementInTransaction: (...counters) => counters.reduce((multi, key) => multi.incr(key), redis.multi()).exec(),
  incrementInPipeline: (...counters) => Promise.all(counters.map((key) => redis.incr(key))),
  push: (list, ...elements) => redis.rPush(list, elements),
  range: (list) => redis.lRange(list, 0, -1),
  publish: (channel, message) => redis.publish(channel, message),
  subscribe: async (id, channel) => (await connect(create())).subscribe(channel, forward(id)),
  subscribeToPattern: async (id, pattern) => (await connect(create())).pSubscribe(pattern, forward(id)),
  async onExpiry(id) {
    const clients = isCluster ? redis.masters.map(({ host, port }) => createClient({ socket: { host, port } })) : [create()];
    for (const client of clients) {
      await (await connect(client)).pSubscribe('__keyevent@*__:expired', forward(id));
    }
  },
};

async function main() {
  redis = await connect(create());
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [method, ...words] = line.split(' ');
    try {
      console.log(['ok'].concat((await methods[method](...words)) ?? []).join(' '));
    } catch (error) {
      console.error(error);
      console.log('error', String(error).replaceAll('\n', ' '));
    }
  }
  process.exit();
}

main();
