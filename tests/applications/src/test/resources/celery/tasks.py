"""The tasks of the scenarios, with the server as broker and as result backend."""

import os
import threading

from celery import Celery

URL = f"redis://127.0.0.1:{os.environ['PORT']}/0"
VISIBILITY_SECONDS = 3

app = Celery("tasks", broker=URL, backend=URL)
app.conf.update(
    task_acks_late=True,
    worker_redirect_stdouts=False,
    broker_transport_options={"visibility_timeout": VISIBILITY_SECONDS},
)


@app.task
def multiply(a, b):
    return a * b


@app.task
def total(numbers):
    return sum(numbers)


@app.task(bind=True, autoretry_for=(ConnectionError,), max_retries=2, default_retry_delay=0.1)
def charge(self, failures):
    if self.request.retries < failures:
        raise ConnectionError("gateway down")
    return {"retries": self.request.retries, "receipt": "résumé ✓"}


@app.task
def report():
    """Hangs in its first attempt."""
    attempt = app.backend.client.incr("attempts")
    if attempt == 1:
        print("job started", flush=True)
        threading.Event().wait()
    return attempt
