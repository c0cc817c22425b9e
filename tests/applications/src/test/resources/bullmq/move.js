// Usage: node move.js run SOURCE_PORT TARGET_PORT JOBS_PER_SECOND
// Adds and processes jobs through a relay, which stands for a load balancer. At a line on standard input, the relay switches to the
// target. The program then prints the longest wait for a write, and asserts that every job completes there.
const { once } = require('node:events');
const net = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');
const { describe, perform, assertCompleted, main } = require('./jobs');

const HOST = '127.0.0.1';
const PRODUCERS = 10;
// The worker stays behind by this many jobs, so that the cutover finds waiting and active ones.
const BACKLOG = 200;

async function relay(firstPort) {
  let port = firstPort;
  const sockets = [];
  const server = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ host: HOST, port, noDelay: true });
    near.on('error', () => far.destroy());
    far.on('error', () => near.destroy());
    near.pipe(far).pipe(near);
    sockets.push(near, far);
  });
  await once(server.listen(0, HOST), 'listening');
  const switchTo = (nextPort) => {
    port = nextPort;
    sockets.splice(0).forEach((socket) => socket.destroy());
  };
  return { connection: { host: HOST, port: server.address().port, retryStrategy: () => 50 }, switchTo };
}

async function run(sourcePort, targetPort, rate) {
  const { connection, switchTo } = await relay(Number(sourcePort));
  let added = 0;
  let last = Infinity;
  let longestWait = 0;
  let started = 0;
  const work = async (job) => {
    started += job.attemptsMade ? 0 : 1;
    while (added < last && added - started < BACKLOG) await sleep(5);
    return perform(job);
  };
  const queue = new Queue('mail', { connection });
  const worker = new Worker('mail', work, { connection, concurrency: 2 * PRODUCERS });
  [queue, worker].forEach((client) => client.on('error', (error) => console.log(`error: ${error.message}`)));
  worker.once('completed', () => console.log('running'));
  process.stdin.once('data', () => {
    switchTo(Number(targetPort));
    last = added + BACKLOG;
    console.log(`switched after ${added} jobs, ${Math.round((1000 * added) / (performance.now() - start))} a second`);
  });

  await queue.waitUntilReady();
  const start = performance.now();
  const produce = async () => {
    while (added < last) {
      const { name, data, opts } = describe(added++);
      await sleep(Math.max(0, start + (1000 * data.n) / rate - performance.now()));
      const sent = performance.now();
      await queue.add(name, data, opts);
      longestWait = Math.max(longestWait, performance.now() - sent);
    }
  };
  await Promise.all(Array.from({ length: PRODUCERS }, produce));
  while (await queue.getJobCountByTypes('waiting', 'prioritized', 'delayed', 'active')) await sleep(100);

  await assertCompleted(queue, [...Array(added).keys()]);
  console.log(`all ${added} jobs completed; write pause: ${Math.round(longestWait)} ms`);
}

main({ run });
