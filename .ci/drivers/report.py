"""Writes the gate's record as Markdown."""

import os
import platform
import shlex
from collections.abc import Sequence

from attempts import LOG, Attempt
from record import INCOMPLETE, SEED, Record


def render(record: Record) -> str:
    parts, earlier = [], []
    for part in record.parts:
        last = record.last_ended(part)
        parts.append([part.name, *_cells(last)] if last else [part.name, "not run", "", "", "", ""])
        earlier += [[part.name, *_cells(attempt)] for attempt in record.attempts[part.name] if attempt is not last]
    unlisted = [[skip.test, skip.message] for skip in record.skips() if not skip.excuse]
    is_complete = INCOMPLETE not in map(record.result, record.parts)
    columns = ["part", "result", "time", "tests", "log", "command"]
    return "\n".join(
        [
            f"# Gate of {record.commit[:8]}: {record.verdict()}\n",
            f"* Commit: {record.commit}",
            f"* Seed: {SEED}",
            f"* Time: {' + '.join(map(clock, record.run_seconds))}, on {os.cpu_count()} cores ({platform.platform()})",
            f"* Logs: {record.directory}",
            *_section("Parts", columns, parts),
            *_section("Other attempts", columns, earlier),
            *_section(
                "Skips that are not listed" if is_complete else "Skips that another part must run",
                ["test", "message"],
                unlisted,
            ),
            *_section(
                "Listed skips", ["test", "reason"], [[skip.test, skip.excuse] for skip in record.skips() if skip.excuse]
            ),
            *_section(
                "Suites outside the gate",
                ["suite", "reason"],
                [[suite.name, suite.omitted] for suite in record.suites if suite.omitted],
            ),
            "",
        ]
    )


def clock(seconds: float) -> str:
    return "{}:{:02}".format(*divmod(round(seconds), 60))


def _cells(attempt: Attempt) -> list[str]:
    log = f"{attempt.directory}/{LOG}"
    return [
        f"**{attempt.problem}**" if attempt.problem else "ok",
        clock(attempt.seconds),
        str(attempt.count),
        f"[{log}]({log})",
        f"`{shlex.join(attempt.command)}`",
    ]


def _section(title: str, columns: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    table = [columns, ["---"] * len(columns), *rows]
    lines = ("| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |" for row in table)
    return [f"\n## {title}\n", *lines] if rows else []
