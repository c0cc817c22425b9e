"""Decides which skipped tests no part has run, and whether .ci/skips.txt excuses them."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from attempts import Attempt
from suites import UsageError

LIST = ".ci/skips.txt"


@dataclass(frozen=True)
class Skip:
    test: str
    message: str
    excuse: str
    """The listed reason, or empty."""
    attempt: Attempt


def parse(text: str) -> dict[str, str]:
    """Returns the reason for each pattern."""
    excuses = {}
    for line in text.splitlines():
        if line.strip() and not line.startswith("#"):
            pattern, _, reason = line.partition(": ")
            if not reason.strip():
                raise UsageError(f"{LIST}: '{line}' gives no reason")
            excuses[pattern] = reason.strip()
    return excuses


def find(attempts: Sequence[Attempt], excuses: dict[str, str]) -> list[Skip]:
    ran = {container for attempt in attempts for test in attempt.ran for container in _containers(test)}
    skipped = {test: attempt for attempt in attempts for test in attempt.skipped if test not in ran}
    short = {test: re.sub(r"^(\w+\.)+", "", test) for test in skipped}
    found = [Skip(short[test], by.skipped[test], _excuse(short[test], excuses), by) for test, by in skipped.items()]
    return sorted(found, key=lambda skip: skip.test)


def _containers(test: str) -> list[str]:
    """Returns A#, A#m and A#m[1] for A#m[1]: a whole class or a method with parameters is skipped as one test."""
    return [test[: test.index("#") + 1], *(test[: index.start()] for index in re.finditer(r"\[|$", test))]


def _excuse(test: str, excuses: dict[str, str]) -> str:
    for pattern, reason in excuses.items():
        if re.fullmatch(re.escape(pattern).replace(r"\*", ".*"), test):
            return reason
    return ""
