// Usage: node failover.js run HOST:PORT,...
// Adds and processes jobs on a cluster, and prints a line for every 100 that complete. At the end
// of standard input, it stops adding, and asserts that every acknowledged job completes.
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');
const { Cluster } = require('ioredis');
const { describe, perform, assertCompleted, main } = require('./jobs');

const PRODUCERS = 10;

// Workers fall behind by this many jobs, so that each failover finds some that have not started.
const BACKLOG = 300;

function options(addresses) {
  const connection = new Cluster(addresses.split(','), { maxRedirections: 100 });
  return { connection, prefix: '{shop}' };
}

async function run(addresses) {
  const queue = new Queue('mail', options(addresses));
  const worker = new Worker('mail', perform, {
    ...options(addresses),
    concurrency: PRODUCERS,
    maxStalledCount: 10,
    lockDuration: 10_000,
    stalledInterval: 2_000,
  });
  const report = (error) => console.log(`error: ${error.message}`);
  queue.on('error', report);
  worker.on('error', report);
  let completed = 0;
  worker.on('completed', () => ++completed % 100 || console.log(`completed ${completed}`));

  let stopping = false;
  process.stdin.on('end', () => (stopping = true)).resume();
  const acknowledged = [];
  let added = 0;
  const produce = async () => {
    while (!stopping) {
      if (acknowledged.length - completed > BACKLOG) {
        await sleep(5);
        continue;
      }
      const { name, data, opts } = describe(added++);
      await queue.add(name, data, opts).then(() => acknowledged.push(data.n), report);
    }
  };
  await Promise.all(Array.from({ length: PRODUCERS }, produce));

  while (await queue.getJobCountByTypes('waiting', 'prioritized', 'delayed', 'active')) {
    await sleep(100);
  }
  // BullMQ counts an error in storing a result as a failed attempt.
  await assertCompleted(queue, acknowledged, { extraAttempts: 2 });
  console.log(`${acknowledged.length} of ${added} jobs were acknowledged, and all of those completed`);
}

main({ run });
