"""The table of suites, .ci/suites.ini, whose first lines describe its keys."""

import configparser
import os
import shutil
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

TABLE = ".ci/suites.ini"
SEEDS = 2**31
"""The tests take the seeds below this."""


class UsageError(Exception):
    """Nothing can run; the message says what to do."""


@dataclass(frozen=True)
class Suite:
    name: str
    is_script: bool
    is_seeded: bool
    needs: tuple[str, ...]
    omitted: str
    """Why the gate does not run it, or empty if it does."""
    is_alone: bool
    has_clusters: bool
    reads_documents: bool
    takes_seconds: int
    gate_arguments: tuple[str, ...]
    soak: str

    def command(self, seed: int, arguments: Sequence[str]) -> list[str]:
        """Returns the command that runs the suite in a checkout."""
        return ["./dev", "suite", self.name, *([*arguments, f"-Dlogkv.seed={seed}"] if self.is_seeded else [])]


def parse(text: str) -> list[Suite]:
    table = configparser.ConfigParser(interpolation=None)
    table.read_string(text)
    return [_suite(table[name]) for name in table.sections()]


def _suite(row: configparser.SectionProxy) -> Suite:
    if ("takes" in row) == ("omitted" in row):
        raise UsageError(f"{TABLE}: {row.name} needs either 'takes' or 'omitted'")
    if row.get("soak", "") not in ("", "whole", "each"):
        raise UsageError(f"{TABLE}: 'soak' of {row.name} must be 'whole' or 'each'")
    return Suite(
        name=row.name,
        is_script="script" in row,
        is_seeded=row.getboolean("seeded", "script" not in row),
        needs=tuple(row.get("needs", "").split()),
        omitted=row.get("omitted", ""),
        is_alone=row.getboolean("alone", False),
        has_clusters=row.getboolean("clusters", False),
        reads_documents=row.getboolean("documents", False),
        takes_seconds=row.getint("takes", 0),
        gate_arguments=tuple(row.get("gate", "").split()),
        soak=row.get("soak", ""),
    )


def select(suites: Sequence[Suite], names: Sequence[str]) -> list[Suite]:
    """Returns the named suites, or all if none is named."""
    known = [suite.name for suite in suites]
    for name in names:
        if name not in known:
            raise UsageError(f"'{name}' is not one of: {' '.join(known)}")
    return [suite for suite in suites if suite.name in (names or known)]


def require(suites: Iterable[Suite]) -> None:
    """Fails unless all that the suites need is there."""
    missing: dict[str, list[str]] = {}
    for suite in suites:
        for need in suite.needs:
            if not (os.geteuid() == 0 if need == "root" else shutil.which(need)):
                missing.setdefault(need, []).append(suite.name)
    if missing:
        lines = "".join(f"    {need}, for {', '.join(names)}\n" for need, names in missing.items())
        raise UsageError(f"these are missing:\n{lines}./dev install installs the programs.")
