"""./dev soak MINUTES [SUITE...]: runs the random suites in turn with new seeds, in the checkout."""

import itertools
import random
import shlex
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import attempts
import processes
import suites
from processes import output_of
from report import clock
from suites import Suite, UsageError

BUDGET_SECONDS_MIN = 20
"""With less, a job is mostly the start of Maven and of the JVM."""
BUDGET_SECONDS_MAX = 600
"""Beyond this, a new seed is worth more, and a failure takes too long to repeat."""
REPEAT_FACTOR = 2
"""The repetition may be slower than the run, and must still reach the same round."""
TIMEOUT_FACTOR = 20
"""A job has several classes or formats, each with the whole budget."""
TIMEOUT_EXTRA_SECONDS = 3600


@dataclass(frozen=True)
class Job:
    suite: Suite
    tests: tuple[str, ...]
    """One test class, or none for the whole suite."""

    @property
    def name(self) -> str:
        return "-".join([self.suite.name, *(test.rpartition(".")[2] for test in self.tests)])

    def command(self, seed: int, seconds: int) -> list[str]:
        return self.suite.command(seed, [*self.tests, "-Dlogkv.effort=full", f"-Dlogkv.seconds={seconds}"])


def jobs_of(checkout: Path, suite: Suite) -> list[Job]:
    if suite.soak == "whole":
        return [Job(suite, ())]
    return [Job(suite, (test,)) for test in output_of(checkout, "./dev", "list", suite.name).split()]


def run(
    checkout: Path, arguments: Sequence[str], stop: threading.Event, now: Callable[[], float] = time.monotonic
) -> int:
    """Starts jobs until the time is spent; the last one may end later. Returns the exit code."""
    if not arguments or not arguments[0].isdecimal() or int(arguments[0]) == 0:
        raise UsageError("give the minutes, as in: ./dev soak 60")
    deadline = now() + 60 * int(arguments[0])
    table = suites.parse((checkout / suites.TABLE).read_text(encoding="utf-8"))
    selected = suites.select([suite for suite in table if suite.soak], arguments[1:])
    suites.require(selected)
    jobs = [job for suite in selected for job in jobs_of(checkout, suite)]
    random.shuffle(jobs)  # so that short runs differ
    jobs.sort(key=lambda job: not job.suite.omitted or bool(job.tests))  # nothing else runs the first ones
    # Half of the time is left for what a job does besides its budget.
    budget = min(max(30 * int(arguments[0]) // len(jobs), BUDGET_SECONDS_MIN), BUDGET_SECONDS_MAX)
    logs = checkout / "target/soak"
    logs.mkdir(parents=True, exist_ok=True)
    logs = Path(tempfile.mkdtemp(prefix=time.strftime("%Y%m%d-%H%M%S-", time.gmtime()), dir=logs))
    logs.chmod(0o755)  # a soak may run as root
    commit = output_of(checkout, "git", "describe", "--always", "--dirty", "--exclude=*")

    def say(line: str) -> None:
        print(line, flush=True)
        with (logs / "summary.txt").open("a", encoding="utf-8") as summary:
            print(line, file=summary)

    say(f"soak: commit {commit}, {len(jobs)} jobs per round, logs in {logs}")
    passed = 0
    repetitions = []
    unreached = {job.name for job in jobs}
    for number, job in enumerate(itertools.cycle(jobs), 1):
        left = int(deadline - now())
        if left <= 0 or stop.is_set():
            break
        seed, seconds = random.randrange(suites.SEEDS), min(budget, left)
        directory = logs / f"{number}-{job.name}"
        timeout = TIMEOUT_FACTOR * seconds + TIMEOUT_EXTRA_SECONDS
        attempt = attempts.run(job.command(seed, seconds), checkout, directory, timeout, stop)
        say(f"{job.name}, seed {seed} ({clock(attempt.seconds)}): {attempt.problem or 'ok'}")
        unreached.discard(job.name)
        for test, message in attempt.skipped.items():
            say(f"    skipped: {test} ({message})")
        if not attempt.problem:
            passed += 1
        elif attempt.problem != processes.INTERRUPTED:
            repetitions.append(shlex.join(job.command(seed, REPEAT_FACTOR * seconds)))
            say(f"    see {directory / attempts.LOG}\n    repeat: {repetitions[-1]}")
    if unreached:
        say(f"soak: the time ended before: {' '.join(sorted(unreached))}")
    if repetitions:
        say("\n    ".join([f"soak: to repeat the failures, on commit {commit}:", *repetitions]))
    say(f"soak: {passed} passed, {len(repetitions)} failed")
    return 1 if repetitions else 3 if stop.is_set() else 0


if __name__ == "__main__":
    try:
        sys.exit(run(Path.cwd(), sys.argv[1:], processes.stop_on_signals()))
    except UsageError as error:
        print(f"soak: {error}", file=sys.stderr)
        sys.exit(2)
