// Usage: PORT=... node scenarios.js SCENARIO
const { deepStrictEqual: equal, ok } = require('node:assert');
const { createClient } = require('redis');

const url = `redis://127.0.0.1:${process.env.PORT}`;

// Counts three words, so that the nearest text is known.
const embed = (text) => ['tea', 'rail', 'sea'].map((word) => text.split(word).length - 0.99);
const embeddings = { embedQuery: async (text) => embed(text), embedDocuments: async (texts) => texts.map(embed) };

const scenarios = {
  async vectors(redisClient) {
    const { RedisVectorStore } = require('@langchain/redis');
    const store = new RedisVectorStore(embeddings, { redisClient, indexName: 'docs' });
    await store.addDocuments([{ pageContent: 'green tea', metadata: { topic: 'a drink for two' } }]);
    await store.addDocuments([{ pageContent: 'rail by the sea', metadata: { topic: 'travel' } }]);
    const texts = async (...query) => (await store.similaritySearch(...query)).map((found) => found.pageContent);
    equal(await texts('rail', 2), ['rail by the sea', 'green tea']);
    equal(await texts('rail', 2, ['drink']), ['green tea']);
    await store.delete({ deleteAll: true });
    equal(await redisClient.dbSize(), 0);
  },

  async checkpoints() {
    const { Annotation, StateGraph } = require('@langchain/langgraph');
    const { RedisSaver } = require('@langchain/langgraph-checkpoint-redis');
    const checkpointer = await RedisSaver.fromUrl(url);
    const state = Annotation.Root({ said: Annotation({ reducer: (old, more) => old.concat(more), default: () => [] }) });
    const graph = new StateGraph(state).addNode('reply', () => ({ said: ['ok'] })).addEdge('__start__', 'reply').compile({ checkpointer });
    const thread = (id) => ({ configurable: { thread_id: id } });
    await graph.invoke({ said: ['one'] }, thread('a-1'));
    await graph.invoke({ said: ['other'] }, thread('a-2'));
    equal(await graph.invoke({ said: ['two'] }, thread('a-1')), { said: ['one', 'ok', 'two', 'ok'] });
    const steps = [];
    for await (const saved of graph.getStateHistory(thread('a-1'))) steps.push(saved.metadata.step);
    equal(steps.sort((a, b) => a - b), [-1, 0, 1, 2, 3, 4]);
    await checkpointer.deleteThread('a-1');
    equal(await checkpointer.getTuple(thread('a-1')), undefined);
    await checkpointer.end();
  },

  async memories() {
    const { RedisStore } = require('@langchain/langgraph-checkpoint-redis/store');
    const store = await RedisStore.fromConnString(url, { index: { dims: 3, embed: embeddings, fields: ['text'] } });
    await store.setup();
    await store.put(['users', 'ada'], 'k1', { text: 'likes tea' });
    await store.put(['users', 'ada'], 'k2', { text: 'takes the rail' });
    equal((await store.get(['users', 'ada'], 'k1')).value, { text: 'likes tea' });
    equal((await store.search(['users'], { query: 'rail', limit: 1 })).map((item) => item.key), ['k2']);
    await store.delete(['users', 'ada'], 'k1');
    equal(await store.get(['users', 'ada'], 'k1'), null);
    await store.close();
  },

  async objects(redis) {
    const { Repository, Schema } = require('redis-om');
    const fields = {
      name: { type: 'string' }, age: { type: 'number', sortable: true }, bio: { type: 'text' },
      admin: { type: 'boolean' }, roles: { type: 'string[]' }, joined: { type: 'date' },
    };
    for (const dataStructure of ['JSON', 'HASH']) {
      const users = new Repository(new Schema(dataStructure, fields, { dataStructure }), redis);
      await users.save({ name: 'Ada L.', age: 36, bio: 'finds bugs', admin: true, roles: ['a', 'b'], joined: new Date(5000) });
      await users.createIndex();
      await users.save({ name: 'Bob', age: 50, bio: 'sails', admin: false, roles: ['b'], joined: new Date(9000) });
      const names = async (search) => (await search.return.all()).map((user) => user.name);
      equal(await names(users.search().where('name').equals('Ada L.').and('age').lt(50)), ['Ada L.']);
      equal(await names(users.search().where('bio').matches('bug').or('admin').false().sortDescending('age')), ['Bob', 'Ada L.']);
      equal(await names(users.search().where('roles').containOneOf('a', 'c').and('joined').before(new Date(6000))), ['Ada L.']);
      equal(await users.search().where('bio').does.not.matchExactly('finds bugs').return.count(), 1);
      ok((await users.search().return.max('age')).name === 'Bob');
    }
  },
};

async function main() {
  const redis = createClient({ url });
  await redis.connect();
  await scenarios[process.argv[2]](redis);
  await redis.quit();
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
