"""Usage: PORT=... python3 scenarios.py SCENARIO"""

import sys
import time
from datetime import datetime

from celery import chord, group
from celery.exceptions import ChordError
from celery.result import AsyncResult, GroupResult
from tasks import VISIBILITY_SECONDS, app, charge, multiply, report, total


def assert_equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, but was {actual!r}"


def workflows():
    assert_equal((multiply.s(2, 3) | multiply.s(7)).delay().get(), 42)
    squares = [multiply.s(n, n) for n in range(50)]
    assert_equal(group(squares).delay().get(), [n * n for n in range(50)])
    assert_equal(chord(squares, total.s() | multiply.s(2)).delay().get(), 80850)
    broken = chord([multiply.s(1, 1), charge.s(3)], total.s()).delay()
    assert_equal(type(broken.get(propagate=False)), ChordError)


def retries():
    assert_equal(charge.delay(2).get(), {"retries": 2, "receipt": "résumé ✓"})
    failed = charge.delay(3)
    assert_equal(str(failed.get(propagate=False)), "gateway down")
    assert_equal(failed.state, "FAILURE")

    sent = datetime.utcnow()
    delayed = multiply.apply_async((6, 7), countdown=1)
    assert_equal(delayed.get(), 42)
    assert (delayed.date_done - sent).total_seconds() >= 1
    assert 0 < app.backend.client.ttl("celery-task-meta-" + delayed.id) <= 86400


def control():
    assert_equal(multiply.delay(1, 1).get(), 1)
    assert_equal(app.control.ping(timeout=30, limit=1), [{"celery@test": {"ok": "pong"}}])
    app.control.revoke("cancelled", reply=True, timeout=30, limit=1)
    cancelled = multiply.apply_async((2, 2), task_id="cancelled")
    cancelled.get(propagate=False)
    assert_equal(cancelled.state, "REVOKED")


def start_job():
    report.apply_async(task_id="report")


def await_visibility():
    """A worker restores overdue tasks when it starts, and then only every 100 seconds."""
    with app.connection() as broker:
        [(_, taken)] = broker.default_channel.client.zrange("unacked_index", 0, -1, withscores=True)
    time.sleep(max(0, taken + VISIBILITY_SECONDS - time.time()))


def recover_job():
    assert_equal(AsyncResult("report").get(), 2)


def enqueue():
    products = group(multiply.s(n, 3).set(priority=n % 10) for n in range(100))
    products.apply_async(task_id="products").save()


def drain():
    assert_equal(GroupResult.restore("products").get(), [n * 3 for n in range(100)])


globals()[sys.argv[1]]()
