"""./dev gate [PART...]: says whether the last commit can be released."""

import fcntl
import os
import sys
import tempfile
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import attempts
import processes
import report
import skips
import suites
from attempts import Attempt
from processes import output_of
from record import FAILED, FILE, INCOMPLETE, PASSED, SEED, Record
from suites import Suite, UsageError

EXIT_CODES = {PASSED: 0, FAILED: 1, INCOMPLETE: 3}
RECORDS = "target/gate"
CODE = (":(exclude)docs/", ":(exclude,glob)*.md")
"""Git's pathspecs for all files except the documents."""
TIMEOUT_FACTOR = 3
TIMEOUT_EXTRA_SECONDS = 600
"""A part may be the first to download and compile what it needs."""


class Gate:
    """One run, in two clones of the commit. Each has one part at a time, because parts build in it."""

    def __init__(self, record: Record, clones: Sequence[Path], stop: threading.Event) -> None:
        self._record = record
        self._clones = clones
        self._stop = stop
        self._lock = threading.Lock()
        self._clusters = threading.Lock()
        self._begun = time.monotonic()
        record.run_seconds.append(0)

    def run(self, parts: Sequence[Suite]) -> None:
        """Runs the table's first part, CI, while its clone is still fresh, and the other lone parts at the end."""
        alone = [part for part in parts if part.is_alone]
        first = [part for part in alone if part is self._record.parts[0]]
        self._drain(self._clones[0], first.copy())
        self._run_in_lanes([part for part in parts if not part.is_alone])
        self._drain(self._clones[0], alone[len(first) :])

    def _run_in_lanes(self, parts: Sequence[Suite]) -> None:
        """Scripts share their builds, and some clean the clone. So they run in one lane, before its other parts."""
        scripts = [part for part in parts if part.is_script]
        others = [part for part in parts if not part.is_script]
        others.sort(key=lambda part: (not part.has_clusters, -part.takes_seconds))  # so that both lanes end together
        with ThreadPoolExecutor() as pool:
            lanes = [
                pool.submit(self._drain, self._clones[0], others),
                pool.submit(self._drain, self._clones[1], scripts, others),
            ]
            for lane in lanes:
                lane.result()

    def _drain(self, clone: Path, *queues: list[Suite]) -> None:
        while not self._stop.is_set() and (part := self._take(queues)):
            self._run_part(part, clone)
            if part.has_clusters:
                self._clusters.release()

    def _take(self, queues: Sequence[list[Suite]]) -> Suite | None:
        """Leaves the parts with clusters to the lane that is running one."""
        with self._lock:
            for queue in queues:
                for part in queue:
                    if not part.has_clusters or self._clusters.acquire(blocking=False):
                        queue.remove(part)
                        return part
        return None

    def _run_part(self, part: Suite, clone: Path) -> None:
        history = self._record.attempts[part.name]
        timeout = TIMEOUT_FACTOR * part.takes_seconds + TIMEOUT_EXTRA_SECONDS
        # The watchdog comes first, so that a test that hangs leaves a thread dump.
        watchdog = f"-Dlogkv.test.timeoutSeconds={timeout * 2 // 3}"
        command = part.command(SEED, [*part.gate_arguments, watchdog])
        directory = self._record.directory / f"{part.name}-{len(history) + 1}"
        with self._lock:
            history.append(Attempt(command, directory.name))  # remains if the gate is killed
            self._save(f"{part.name} starts")
        attempt = attempts.run(command, clone, directory, timeout, self._stop)
        outcome = f"{attempt.problem}; see {directory / attempts.LOG}" if attempt.problem else "ok"
        with self._lock:
            history[-1] = attempt
            self._save(f"{part.name} ({report.clock(attempt.seconds)}): {outcome}")

    def _save(self, event: str) -> None:
        self._record.run_seconds[-1] = time.monotonic() - self._begun
        self._record.save()
        write_report(self._record)
        print(f"{report.clock(self._record.run_seconds[-1]):>6} {event}", flush=True)


def write_report(record: Record) -> Path:
    file = record.directory / "report.md"
    file.write_text(report.render(record), encoding="utf-8")
    return file


def run(checkout: Path, names: Sequence[str], stop: threading.Event) -> int:
    """Runs the named parts, or else all that have not yet passed on this commit. Returns the exit code."""
    commit = output_of(checkout, "git", "rev-parse", "HEAD")
    table = suites.parse(output_of(checkout, "git", "show", f"{commit}:{suites.TABLE}"))
    excuses = skips.parse(output_of(checkout, "git", "show", f"{commit}:{skips.LIST}"))
    directory = checkout / RECORDS / commit[:8]
    directory.mkdir(parents=True, exist_ok=True)
    with (directory / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise UsageError(f"the gate of {commit[:8]} is already running") from None
        record = Record(commit, directory, table, excuses)
        if earlier := _same_code(checkout, commit):
            record.inherit(Record(earlier, directory.parent / earlier[:8], table, excuses))
            print(f"gate: only documents have changed since {earlier[:8]}, so its other results count")
        parts = suites.select(record.parts, names) if names else record.unfinished()
        suites.require(parts)
        print(f"gate: commit {commit[:8]}, seed {SEED}, parts: {' '.join(part.name for part in parts)}")
        if output_of(checkout, "git", "status", "--porcelain"):
            print("gate: the uncommitted changes are not tested")
        if parts:
            _run_in_clones(checkout, record, parts, stop)
        _print_verdict(record)
        return EXIT_CODES[record.verdict()]


def _same_code(checkout: Path, commit: str) -> str | None:
    """Returns the nearest ancestor that has a record, if it differs from the commit only in documents."""
    for ancestor in output_of(checkout, "git", "rev-list", "--skip=1", commit).split():
        if (checkout / RECORDS / ancestor[:8] / FILE).exists():
            changes = output_of(checkout, "git", "diff", "--name-only", ancestor, commit, "--", *CODE)
            return None if changes else ancestor
    return None


def _run_in_clones(checkout: Path, record: Record, parts: Sequence[Suite], stop: threading.Event) -> None:
    with tempfile.TemporaryDirectory(prefix="logkv-gate.", ignore_cleanup_errors=True) as work:
        os.chmod(work, 0o755)  # some tests run as another user
        clones = [Path(work, name) for name in ("a", "b")]
        for clone in clones:
            output_of(checkout, "git", "clone", "--quiet", "--no-checkout", ".", str(clone))
            output_of(clone, "git", "checkout", "--quiet", "--detach", record.commit)
        Gate(record, clones, stop).run(parts)


def _print_verdict(record: Record) -> None:
    results = {part.name: record.result(part) for part in record.parts}
    for result in (FAILED, INCOMPLETE):
        if names := [name for name in results if results[name] == result]:
            print(f"{result}: {' '.join(names)}")
    if set(results.values()) == {PASSED}:
        for skip in record.skips():
            if not skip.excuse:
                print(f"skipped, but not listed in {skips.LIST}: {skip.test} ({skip.message})")
    print(f"gate: {record.verdict()}; the report is {write_report(record)}")


if __name__ == "__main__":
    os.environ["REUSE"] = "1"  # in a clone, an archive that an earlier part has built is current
    try:
        sys.exit(run(Path.cwd(), sys.argv[1:], processes.stop_on_signals()))
    except UsageError as error:
        print(f"gate: {error}", file=sys.stderr)
        sys.exit(2)
