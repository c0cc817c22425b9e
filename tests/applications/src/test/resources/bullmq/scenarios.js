// Usage: PORT=... node scenarios.js SCENARIO
const assert = require('node:assert/strict');
const { on, once } = require('node:events');
const { FlowProducer, Queue, QueueEvents, Worker } = require('bullmq');
const { describe, perform, assertCompleted, main } = require('./jobs');

const connection = { host: '127.0.0.1', port: Number(process.env.PORT) };
const queue = new Queue('orders', { connection });
const work = (processor, options) => new Worker('orders', processor, { connection, ...options });
const shortLocks = { lockDuration: 2000, stalledInterval: 500 };
const hundred = [...Array(100).keys()];

// Returns the first argument of the next events.
async function take(emitter, event, count) {
  const taken = [];
  for await (const [first] of on(emitter, event)) {
    if (taken.push(first) === count) {
      return taken;
    }
  }
}

const names = (jobs) => jobs.map((job) => job.name);
const readEvents = () => new QueueEvents('orders', { connection, lastEventId: '0' });

main({
  async order() {
    await queue.add('delayed', {}, { delay: 3_600_000 });
    await queue.add('low', {}, { priority: 9 });
    await queue.add('high', {}, { priority: 1 });
    await (await queue.add('raised', {}, { priority: 20 })).changePriority({ priority: 5 });
    await queue.add('plain', {});
    await queue.add('pushy', {}, { lifo: true });
    const worker = work(async () => {});
    const order = names(await take(worker, 'completed', 5));
    assert.deepEqual(order, ['pushy', 'plain', 'high', 'raised', 'low']);

    assert.deepEqual(names(await queue.getDelayed()), ['delayed']);
    const [promoted] = await Promise.all([take(worker, 'completed', 1), queue.promoteJobs()]);
    assert.deepEqual(names(promoted), ['delayed']);
  },

  async retries() {
    let isGatewayUp = false;
    const worker = work(async (job) => {
      await job.log(`attempt ${job.attemptsStarted}`);
      assert.ok(isGatewayUp, 'gateway down');
      return { receipt: 'résumé ✓', cents: 2 ** 53 - 1 };
    });
    const failures = take(worker, 'failed', 3);
    const { id } = await queue.add('charge', {}, { attempts: 3, backoff: { type: 'exponential', delay: 100 } });
    await failures;
    const [failed] = await queue.getFailed();
    assert.deepEqual([failed.id, failed.failedReason, failed.attemptsMade], [id, 'gateway down', 3]);
    assert.ok(failed.finishedOn >= failed.timestamp + 100 + 200);

    isGatewayUp = true;
    await Promise.all([once(worker, 'completed'), queue.retryJobs()]);
    assert.deepEqual((await queue.getJob(id)).returnvalue, { receipt: 'résumé ✓', cents: 2 ** 53 - 1 });
    assert.deepEqual((await queue.getJobLogs(id)).logs, [1, 2, 3, 4].map((n) => `attempt ${n}`));
  },

  async flow() {
    const events = readEvents();
    const progress = take(events, 'progress', 3);
    work(async (job) => {
      if (job.name === 'invoice') {
        return Object.values(await job.getChildrenValues()).reduce((a, b) => a + b);
      }
      await job.updateProgress({ priced: job.data.price });
      return job.data.price * 2;
    });
    const children = [1, 20, 300].map((price) => ({ name: 'item', queueName: 'orders', data: { price } }));
    const { job } = await new FlowProducer({ connection }).add({ name: 'invoice', queueName: 'orders', children });
    assert.equal(await job.waitUntilFinished(events), 642);
    assert.deepEqual((await progress).map((event) => event.data.priced), [1, 20, 300]);
  },

  async schedule() {
    await queue.upsertJobScheduler('nightly', { pattern: '0 3 29 2 *' });
    await queue.upsertJobScheduler('often', { every: 200, limit: 4 }, { name: 'poll', data: { page: 1 } });
    const jobs = await take(work(async (job) => job.data.page), 'completed', 4);
    assert.deepEqual(jobs.map((job) => [job.name, job.returnvalue]), Array(4).fill(['poll', 1]));
    assert.equal((await queue.getJobScheduler('nightly')).pattern, '0 3 29 2 *');
    assert.equal(await queue.removeJobScheduler('nightly'), true);
    assert.equal(await queue.getDelayedCount(), 0);
  },

  async administration() {
    await queue.pause();
    const worker = work(async () => {}, { name: 'first', limiter: { max: 5, duration: 200 } });
    const first = await queue.add('sync', {}, { deduplication: { id: 'account' } });
    assert.equal((await queue.add('sync', {}, { deduplication: { id: 'account' } })).id, first.id);
    await queue.addBulk(Array(14).fill({ name: 'sync', data: {}, opts: { removeOnComplete: 10 } }));
    assert.deepEqual([await queue.count(), await queue.getCompletedCount()], [15, 0]);

    const resumed = Date.now();
    const [jobs] = await Promise.all([take(worker, 'completed', 15), queue.resume()]);
    assert.ok(jobs[14].finishedOn >= resumed + 2 * 190, 'the rate is limited');
    assert.match((await queue.getWorkers())[0].rawname, /:w:first$/);
    assert.equal(await queue.getCompletedCount(), 10);
    assert.equal((await queue.clean(0, 4, 'completed')).length, 4);
    await worker.close();
    await queue.obliterate();
    assert.deepEqual([await queue.getCompletedCount(), await queue.getJob(jobs[14].id)], [0, undefined]);
  },

  async startJobAndHang() {
    await queue.add('report', {}, { jobId: 'report' });
    work(() => new Promise(() => console.log('job started')), shortLocks);
    await new Promise(() => {});
  },

  async recoverJob() {
    const stalled = take(readEvents(), 'stalled', 1);
    const [job] = await take(work(async () => 'done', shortLocks), 'completed', 1);
    assert.deepEqual([job.id, job.attemptsStarted, job.returnvalue], ['report', 2, 'done']);
    assert.deepEqual(await stalled, [{ jobId: 'report' }]);
  },

  async enqueue() {
    await queue.addBulk(hundred.map(describe));
  },

  async drain() {
    const added = take(readEvents(), 'added', 100);
    await take(work(perform, { concurrency: 5 }), 'completed', 100);
    await assertCompleted(queue, hundred);
    assert.deepEqual((await added).map((event) => event.jobId), hundred.map((n) => `job-${n}`));
  },
});
