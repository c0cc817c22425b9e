"""Usage: PORT=... python3 scenarios.py SCENARIO"""

import os
import sys
import time
from datetime import timedelta

from jobs import charge, multiply, total
from redis import Redis
from rq import Queue, Retry

queue = Queue(connection=Redis("127.0.0.1", int(os.environ["PORT"])))


def assert_equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, but was {actual!r}"


def result(job):
    """Waits for the latest entry of the job's stream of results."""
    while job.get_status() not in ("finished", "failed") or not job.latest_result():
        time.sleep(0.05)
    return job.latest_result()


def retries():
    assert_equal(result(queue.enqueue(charge, 2, retry=Retry(max=2))).return_value, 3)
    failed = queue.enqueue(charge, 1)
    assert "gateway down" in result(failed).exc_string
    assert_equal(queue.failed_job_registry.get_job_ids(), [failed.id])
    failed.requeue()
    assert_equal(result(failed).return_value, 2)
    assert_equal([entry.type.name for entry in failed.results()], ["SUCCESSFUL", "FAILED"])


def enqueue():
    products = [queue.enqueue(multiply, n, 3) for n in range(10)]
    products.append(queue.enqueue_in(timedelta(seconds=1), multiply, 100, 10))
    assert_equal(queue.enqueue(total, depends_on=products, job_id="total").get_status(), "deferred")


def drain():
    assert_equal(result(queue.fetch_job("total")).return_value, 1135)
    assert_equal(queue.finished_job_registry.count, 12)


globals()[sys.argv[1]]()
