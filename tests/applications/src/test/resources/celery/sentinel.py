"""The task of SentinelFailoverTest and, as a program, its producer."""

import itertools
import os
import sys
import threading

from celery import Celery
from kombu.exceptions import OperationalError

app = Celery("sentinel")
exec(os.environ["CONFIGURATION"])
app.conf.worker_redirect_stdouts = False


@app.task(name="numbered")
def numbered(number):
    os.write(1, f"performed {number}\n".encode())


def produce():
    reader = threading.Thread(target=sys.stdin.read, daemon=True)
    reader.start()
    for number in itertools.takewhile(lambda _: reader.is_alive(), itertools.count()):
        try:
            numbered.delay(number)
            print(f"acknowledged {number}", flush=True)
        except OperationalError as error:
            print(f"refused {number} {error!r}", flush=True)


if __name__ == "__main__":
    produce()
