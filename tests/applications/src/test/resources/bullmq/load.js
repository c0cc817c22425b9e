// Usage: node load.js run PORT QUEUE JOBS BACKLOG CONCURRENCY | check PORT QUEUE JOBS
// "run" adds and processes jobs, with at most BACKLOG unfinished ones, and prints the seconds that
// each tenth took. Completed jobs are kept, as by default. "check" reads each of them back.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { Queue, Worker } = require('bullmq');
const { describe, perform, assertCompleted, main } = require('./jobs');

const ADDED_AT_ONCE = 100;

const options = (port) => ({ connection: { host: '127.0.0.1', port: Number(port) } });
const range = (from, to) => Array.from({ length: to - from }, (_, i) => from + i);

async function run(port, name, ...numbers) {
  const [jobs, backlog, concurrency] = numbers.map(Number);
  const queue = new Queue(name, options(port));
  const worker = new Worker(name, perform, { ...options(port), concurrency });
  worker.on('error', (error) => {
    console.error(error);
    process.exit(1);
  });
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);

  let completed = 0;
  let tenth = 1;
  let began = performance.now();
  worker.on('completed', () => {
    if (++completed === Math.floor((jobs * tenth) / 10)) {
      const now = performance.now();
      console.log(`tenth ${(now - began) / 1000}`);
      began = now;
      tenth++;
    }
  });
  const awaitCompleted = async (count) => {
    while (completed < count) {
      await once(worker, 'completed');
    }
  };
  for (let from = 0; from < jobs; from += ADDED_AT_ONCE) {
    const to = Math.min(jobs, from + ADDED_AT_ONCE);
    await awaitCompleted(to - backlog);
    await queue.addBulk(range(from, to).map(describe));
  }
  await awaitCompleted(jobs);
}

async function check(port, name, jobs) {
  const queue = new Queue(name, options(port));
  assert.equal(await queue.getCompletedCount(), Number(jobs));
  assert.equal(await queue.count(), 0);
  await assertCompleted(queue, range(0, Number(jobs)));
}

main({ run, check });
