// Usage: node sentinel.js produce|work
// The producer and the worker of SentinelFailoverTest.
const { Queue, Worker } = require('bullmq');
const { main } = require('./jobs');

const { connection, queue } = eval(`${process.env.CONFIGURATION}; ({ connection, queue })`);
const report = (error) => console.log(`error: ${error.message}`);
queue.on('error', report);

async function produce() {
  process.stdin.resume();
  for (let n = 0; !process.stdin.readableEnded; n++) {
    await queue.add('numbered', { n }).then(
      () => console.log(`acknowledged ${n}`),
      (error) => console.log(`refused ${n} ${error.message}`),
    );
  }
}

async function work() {
  const worker = new Worker(queue.name, async (job) => console.log(`performed ${job.data.n}`), {
    connection,
    autorun: false,
    concurrency: 10,
    maxStalledCount: 10,
    lockDuration: 10_000,
    stalledInterval: 2_000,
  });
  await worker.on('error', report).run();
}

main({ produce, work });
