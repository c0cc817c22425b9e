"""The jobs of the scenarios."""

from rq import get_current_job


def multiply(a, b):
    return a * b


def total():
    return sum(job.return_value() for job in get_current_job().fetch_dependencies())


def charge(failures):
    attempt = get_current_job().connection.incr("attempts:" + get_current_job().id)
    if attempt <= failures:
        raise ConnectionError("gateway down")
    return attempt
