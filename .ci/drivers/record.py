"""What the gate has found out about one commit, over all its runs."""

import dataclasses
import json
import os
from collections.abc import Sequence
from pathlib import Path

import processes
import skips
from attempts import Attempt
from suites import Suite

PASSED = "passed"
FAILED = "failed"
INCOMPLETE = "incomplete"
FILE = "record.json"
SEED = 1
"""The same for every commit, so that the gate does not fail by chance. The soak varies the seed."""


class Record:
    """Kept in a directory, beside the logs. Not thread-safe."""

    def __init__(self, commit: str, directory: Path, suites: Sequence[Suite], excuses: dict[str, str]) -> None:
        self.commit = commit
        self.directory = directory
        self.suites = suites
        self.parts = [suite for suite in suites if not suite.omitted]
        self._excuses = excuses
        self._file = directory / FILE
        saved = json.loads(self._file.read_text(encoding="utf-8")) if self._file.exists() else {}
        self.run_seconds: list[float] = saved.get("run_seconds", [])
        self.attempts = {
            part.name: [Attempt(**fields) for fields in saved.get("attempts", {}).get(part.name, [])]
            for part in self.parts
        }

    def inherit(self, earlier: "Record") -> None:
        """Takes over the attempts on a commit that differs only in documents, for the parts that read none."""
        for part in self.parts:
            if not part.reads_documents and not self.attempts[part.name]:
                self.attempts[part.name] = [
                    dataclasses.replace(
                        attempt, directory=os.path.relpath(earlier.directory / attempt.directory, self.directory)
                    )
                    for attempt in earlier.attempts[part.name]
                ]

    def save(self) -> None:
        content = {"run_seconds": self.run_seconds, "attempts": self.attempts}
        new = self._file.with_suffix(".new")
        new.write_text(json.dumps(content, default=dataclasses.asdict), encoding="utf-8")
        new.replace(self._file)

    def result(self, part: Suite) -> str:
        """The last attempt that has ended decides."""
        ended = self.last_ended(part)
        return INCOMPLETE if ended is None else FAILED if ended.problem else PASSED

    def last_ended(self, part: Suite) -> Attempt | None:
        ended = [attempt for attempt in self.attempts[part.name] if attempt.problem != processes.INTERRUPTED]
        return ended[-1] if ended else None

    def skips(self) -> list[skips.Skip]:
        return skips.find([attempt for attempt in map(self.last_ended, self.parts) if attempt], self._excuses)

    def unfinished(self) -> list[Suite]:
        """Returns the parts that have not passed, or else those with a skip that is not listed."""
        skipping = [skip.attempt for skip in self.skips() if not skip.excuse]
        return [part for part in self.parts if self.result(part) != PASSED] or [
            part for part in self.parts if self.last_ended(part) in skipping
        ]

    def verdict(self) -> str:
        """Skips count only at the end, because a later part may run the test."""
        results = set(map(self.result, self.parts))
        if results != {PASSED}:
            return FAILED if FAILED in results else INCOMPLETE
        return PASSED if all(skip.excuse for skip in self.skips()) else FAILED
