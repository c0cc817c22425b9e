// The jobs of the benchmark and of the failover test. Job n returns 2n.
const assert = require('node:assert/strict');

const CHECKED_AT_ONCE = 500;

const failsOnce = (n) => n % 20 === 7;

// Of 20 jobs, 10 have one of five priorities, 2 are delayed by up to 200 ms, and 1 is retried.
function describe(n) {
  return {
    name: 'email',
    data: { n, to: `user${n}@example.com`, subject: 'Your order has shipped', locale: 'en-GB' },
    opts: {
      jobId: `job-${n}`,
      priority: n % 2 ? 0 : 1 + (n % 5),
      delay: n % 10 === 3 ? 1 + (n % 199) : 0,
      attempts: 3,
      backoff: { type: 'exponential', delay: 50 },
    },
  };
}

async function perform(job) {
  if (failsOnce(job.data.n) && job.attemptsMade === 0) {
    throw new Error('the first attempt fails');
  }
  return 2 * job.data.n;
}

// Asserts that these jobs are stored as completed, with their results, and that no job has failed.
async function assertCompleted(queue, numbers, { extraAttempts = 0 } = {}) {
  assert.equal(await queue.getFailedCount(), 0);
  const completed = new Set(await queue.getRanges(['completed'], 0, -1));
  const check = async (n) => {
    const { data, opts } = describe(n);
    assert.ok(completed.has(opts.jobId), `${opts.jobId} is not completed`);
    const job = await queue.getJob(opts.jobId);
    assert.deepEqual([job.data, job.returnvalue], [data, 2 * n]);
    const extra = job.attemptsMade - (failsOnce(n) ? 2 : 1);
    assert.ok(extra >= 0 && extra <= extraAttempts, `${opts.jobId} took ${job.attemptsMade} attempts`);
    assert.ok(job.finishedOn >= job.timestamp + opts.delay, `${opts.jobId} ran early`);
  };
  for (let from = 0; from < numbers.length; from += CHECKED_AT_ONCE) {
    await Promise.all(numbers.slice(from, from + CHECKED_AT_ONCE).map(check));
  }
}

// Runs the function that the first argument names, and exits.
function main(functions) {
  const [name, ...args] = process.argv.slice(2);
  functions[name](...args).then(() => process.exit(0));
}

module.exports = { describe, perform, assertCompleted, main };
