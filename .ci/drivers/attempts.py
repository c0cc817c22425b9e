"""One run of a suite: its log, its verdict, and the tests that it ran and skipped."""

import re
import shutil
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

import processes

LOG = "log.txt"
BUILDS = ("target", "target/*")
"""Where a module has its outputs: ./dev uses a directory of its own."""
REPORTS = "surefire-reports"
EVIDENCE = ("cluster-failures", "fuzz")
"""The directories in which tests leave logs and inputs after a failure."""


@dataclass
class Attempt:
    command: list[str]
    directory: str
    """The directory that has its log and its outputs, relative to that of the record."""
    problem: str = processes.INTERRUPTED
    """Why it has failed, or empty if it has passed."""
    seconds: float = 0
    count: int = 0
    """The tests or checks that have run."""
    ran: list[str] = field(default_factory=list)
    skipped: dict[str, str] = field(default_factory=dict)
    """Each skipped test, with the reason that it gave."""


def run(
    command: Sequence[str], checkout: Path, directory: Path, timeout_seconds: float, stop: threading.Event
) -> Attempt:
    """Runs a suite, and keeps its log and its reports in a new directory."""
    directory.mkdir(parents=True)
    for earlier in _outputs(checkout, REPORTS):
        shutil.rmtree(earlier)
    attempt = Attempt(list(command), directory.name)
    begun = time.monotonic()
    problem = processes.run(command, checkout, directory / LOG, timeout_seconds, stop)
    attempt.seconds = time.monotonic() - begun
    for reports in _outputs(checkout, REPORTS):
        shutil.move(reports, directory / reports.relative_to(checkout))
    for evidence in _outputs(checkout, *EVIDENCE) if problem else []:
        shutil.copytree(evidence, directory / evidence.relative_to(checkout), symlinks=True)
    problems = [problem, *_read_reports(attempt, directory)]
    _read_log(attempt, (directory / LOG).read_text(encoding="utf-8", errors="replace"))
    problems = [text for text in problems if text] or ([] if attempt.count else ["ran no test"])
    has_ended = problem != processes.INTERRUPTED or any(text.endswith(" failed") for text in problems)
    attempt.problem = "; ".join(problems[:4]) if has_ended else problem
    return attempt


def _outputs(checkout: Path, *names: str) -> list[Path]:
    """Returns the directories with these names in the modules' build directories."""
    builds = [f"{module}/{build}" for module in ("*", "*/*") for build in BUILDS]
    return [path for build in builds for name in names for path in checkout.glob(f"{build}/{name}")]


def _read_reports(attempt: Attempt, directory: Path) -> list[str]:
    """Adds the tests of Surefire's reports, and returns their failures."""
    failures = []
    for report in sorted(directory.rglob("TEST-*.xml")):
        try:
            cases = list(ElementTree.parse(report).iter("testcase"))
        except ElementTree.ParseError:
            failures.append(f"{report.name} is incomplete")
            continue
        for case in cases:
            name = _name(case)
            if (skip := case.find("skipped")) is not None:
                attempt.skipped[name] = (skip.get("message") or skip.text or "").strip().partition("\n")[0]
                continue
            attempt.count += 1
            attempt.ran.append(name)
            if case.find("failure") is not None or case.find("error") is not None:
                failures.append(f"{name.rpartition('.')[2]} failed")
    return failures


def _name(case: ElementTree.Element) -> str:
    """Returns package.Class#method[1], without parameter types and the suffix of a Surefire execution."""
    owner = re.sub(r"[(\[].*", "", case.get("classname", ""))
    method = re.sub(r"\(.*?\)", "", case.get("name", ""))
    return f"{owner}#{method}"


def _read_log(attempt: Attempt, log: str) -> None:
    """Adds what a script has printed about its checks."""
    attempt.count += sum(map(int, re.findall(r"^(?:\w+: )?(\d+) passed, 0 failed", log, re.MULTILINE)))
    attempt.skipped.update(re.findall(r"^skipped: (.+?): (.*)", log, re.MULTILINE))
