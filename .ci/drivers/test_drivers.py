"""Runs the gate and the soak in a small repository, whose ./dev runs one shell script per suite."""

import contextlib
import io
import itertools
import os
import re
import select
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from collections.abc import Callable
from pathlib import Path
from unittest import mock

import gate
import processes
import skips
import soak
import suites
from processes import output_of
from suites import UsageError

ROOT = Path(__file__).resolve().parents[2]
DEV = """#!/bin/sh
[ "$1" = suite ] || exec echo p.ATest p.BTest
echo "$*" >>"$SHARED/calls"
report() { mkdir -p m/target/dev/surefire-reports; echo "<testsuite>$1</testsuite>" >m/target/dev/surefire-reports/TEST-$$.xml; }
ran() { report "<testcase classname='p.$1' name='$2'/>"; }
skipped() { report "<testcase classname='p.Other' name='m'/><testcase classname='p.$1' name='$2'><skipped message='why'/></testcase>"; }
. "./$2.sh"
"""
PASSES = "ran A m"
HANGS = 'exec 3>"$SHARED/pipe"; (trap "" TERM; echo >&3; exec sleep 60) & wait'
"""Leaves a process that ignores SIGTERM, and that holds the pipe open."""


class DriverTest(unittest.TestCase):
    def setUp(self) -> None:
        self.shared = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout = self.shared / "a checkout"
        (self.checkout / ".ci").mkdir(parents=True)
        # In a Git hook, the GIT_ variables would lead to the real repository.
        variables = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
        self.enterContext(mock.patch.dict(os.environ, variables, clear=True, SHARED=str(self.shared)))
        self.enterContext(mock.patch.multiple(processes, GRACE_SECONDS=0.05, POLL_SECONDS=0.002))
        os.mkfifo(self.shared / "pipe")
        self.printed = ""

    def commit(self, keys: dict[str, str] | None = None, listed: str = "", **scripts: str) -> None:
        table = "".join(f"[{name}]\n{(keys or {}).get(name, 'takes = 0')}\n" for name in scripts)
        files = {f"{name}.sh": script for name, script in scripts.items()}
        for name, text in {
            "dev": DEV,
            suites.TABLE: table,
            skips.LIST: listed,
            ".gitignore": "target",
            **files,
        }.items():
            (self.checkout / name).write_text(text)
        (self.checkout / "dev").chmod(0o755)
        commit = "git -c user.name=a -c user.email=a -c commit.gpgSign=false commit -qm a"
        output_of(self.checkout, "sh", "-c", f"git -c init.defaultBranch=main init -q && git add . && {commit}")

    def capture(self, driver: Callable[[], int]) -> int:
        with contextlib.redirect_stdout(io.StringIO()) as output:
            status = driver()
        self.printed = output.getvalue()
        return status

    def gate(self, *names: str) -> int:
        return self.capture(lambda: gate.run(self.checkout, names, threading.Event()))

    def soak(self, *arguments: str) -> int:
        """A job takes ten seconds."""
        now = itertools.count(0, 10)
        return self.capture(lambda: soak.run(self.checkout, arguments, threading.Event(), lambda: next(now)))

    def calls(self) -> list[str]:
        return (self.shared / "calls").read_text().splitlines()

    def called(self) -> list[str]:
        return [call.split()[1] for call in self.calls()]

    def report(self) -> str:
        commit = output_of(self.checkout, "git", "rev-parse", "HEAD")
        return (self.checkout / "target/gate" / commit[:8] / "report.md").read_text()

    def open_pipe(self) -> int:
        pipe = os.open(self.shared / "pipe", os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        return pipe

    def read(self, pipe: int) -> bytes:
        self.assertTrue(select.select([pipe], [], [], 30)[0], "a process still holds the pipe")
        return os.read(pipe, 1)

    def test_gate_runs_the_commit_with_a_constant_seed_and_reports(self) -> None:
        keys = {"ci": "takes = 0\nscript = x", "a": "takes = 0\ngate = A#b* -Dx=1", "b": "omitted = too long"}
        self.commit(keys, ci="echo '7 passed, 0 failed'", a=PASSES, b="false")
        (self.checkout / "a.sh").write_text("false")

        self.assertEqual(self.gate(), 0)
        options = "-Dx=1 -Dlogkv.test.timeoutSeconds=400 -Dlogkv.seed=1"
        self.assertCountEqual(self.calls(), ["suite ci", f"suite a A#b* {options}"])
        self.assertIn("uncommitted", self.printed)
        for text in [": passed", "| 7 |", f"'A#b*' {options}`", "| b | too long |"]:
            self.assertIn(text, self.report())

    def test_gate_gives_the_seed_to_a_script_that_runs_maven(self) -> None:
        self.commit({"ci": "takes = 0\nscript = x\nseeded = yes"}, ci=PASSES)

        self.assertEqual(self.gate(), 0)
        self.assertRegex(self.calls()[0], r"^suite ci .* -Dlogkv.seed=\d+$")

    def test_gate_continued_reruns_only_failures_and_shows_them(self) -> None:
        self.commit(a=PASSES, b='ran B m; mkdir m/target/cluster-failures; [ -e "$SHARED/fixed" ]')
        self.assertEqual(self.gate(), 1)
        (self.shared / "fixed").touch()

        self.assertEqual([self.gate(), self.gate()], [0, 0])
        self.assertCountEqual(self.called(), ["a", "b", "b"])
        self.assertRegex(self.report(), r"(?s)b \| ok .*Other attempts.*b \| \*\*exited with 1")
        self.assertTrue(any(self.checkout.glob("target/gate/*/b-1/m/target/cluster-failures")))

    def test_gate_of_some_parts_or_of_another_commit_is_incomplete(self) -> None:
        self.commit(a=PASSES, b=PASSES)
        self.assertEqual(self.gate("a"), 3)
        self.assertNotIn("passed", self.printed + self.report())

        self.commit(a=PASSES, b="ran B m")
        self.assertEqual(self.gate("b"), 3)

    def test_gate_after_a_change_of_documents_repeats_only_their_readers_and_failures(self) -> None:
        def change(name: str) -> None:
            (self.checkout / name).parent.mkdir(exist_ok=True)
            (self.checkout / name).write_text("new")
            self.commit({"a": "takes = 0\ndocuments = yes"}, a=PASSES, b=PASSES, c='ran C m; [ -e "$SHARED/fixed" ]')
            (self.shared / "calls").write_text("")

        change("code")
        self.assertEqual(self.gate(), 1)
        (self.shared / "fixed").touch()
        for name, parts in [("docs/chart.svg", "ac"), ("README.md", "a"), ("m/README.md", "abc")]:
            change(name)

            self.assertEqual(self.gate(), 0)
            self.assertCountEqual(self.called(), parts)
            self.assertEqual("exited with 1" in self.report(), "b" not in parts)
            directory = self.checkout / "target/gate" / output_of(self.checkout, "git", "rev-parse", "HEAD")[:8]
            for log in re.findall(r"]\((.*?log.txt)\)", self.report()):
                self.assertTrue((directory / log).exists(), log)

    def test_gate_fails_a_part_without_a_sound_report(self) -> None:
        self.commit(
            {name: "takes = 0\nalone = yes" for name in "abcde"},
            a=PASSES,
            b="true",
            c="report \"<testcase classname='p.C' name='m'><skipped/></testcase>\"",
            d="report \"<testcase classname='p.D' name='m'><failure/></testcase>\"",
            e="report '<testcase'",
        )

        self.assertEqual(self.gate(), 1)
        for row in ["b | **ran no test", "c | **ran no test", "d | **D#m failed", "e | **TEST-"]:
            self.assertIn(row, self.report())

    def test_gate_accepts_skips_that_are_listed_or_run_elsewhere(self) -> None:
        self.commit(
            listed="# a comment\nB#only*: needs Windows",
            a="skipped 'A(locales)' 'm(int)'",
            b="skipped A ''",
            c="ran 'A[1]' 'm(int)[1][2]'",
            d="skipped B onlyThere",
        )

        self.assertEqual(self.gate(), 0)
        self.assertIn("| B#onlyThere | needs Windows |", self.report())

    def test_gate_fails_on_other_skips(self) -> None:
        self.commit(
            a="skipped A 'm(int)[1]'",
            b="ran A 'm(int)[12]'",
            c="skipped A m2",
            d="echo 'skipped: man page: no man'; echo '1 passed, 0 failed'",
        )

        self.assertEqual(self.gate(), 1)
        for skip in ["A#m[1] (why)", "A#m2 (why)", "man page (no man)"]:
            self.assertIn(skip, self.printed)
        self.assertEqual(self.gate(), 1)
        self.assertCountEqual(self.called(), ["a", "b", "c", "d", "a", "c", "d"])

    def test_gate_interrupted_after_a_failed_test_has_failed(self) -> None:
        self.commit(a="report \"<testcase classname='p.A' name='m'><failure/></testcase>\"")
        run = processes.run

        def interrupted(command: list[str], checkout: Path, log: Path, seconds: float, stop: threading.Event) -> str:
            run(command, checkout, log, seconds, stop)
            return processes.INTERRUPTED

        with mock.patch.object(processes, "run", interrupted):
            self.assertEqual(self.gate(), 1)
        self.assertIn("A#m failed", self.report())

    def test_gate_runs_two_lanes_between_the_lone_parts(self) -> None:
        alone = "takes = 0\nalone = yes"
        self.commit(
            {"first": alone, "last": alone},
            first=PASSES,
            last=PASSES,
            a='ran A m; pwd >"$SHARED/pipe"',
            b='ran B m; read -r other <"$SHARED/pipe"; [ "$other" != "$PWD" ]',
        )

        with mock.patch.object(gate, "TIMEOUT_EXTRA_SECONDS", 30):
            self.assertEqual(self.gate(), 0)
        self.assertEqual(self.called()[::3], ["first", "last"])

    def test_gate_runs_one_part_with_clusters_at_a_time(self) -> None:
        exclusive = 'mkdir "$SHARED/busy" && ran A m && rmdir "$SHARED/busy"'
        self.commit({name: "takes = 0\nclusters = yes" for name in "abc"}, a=exclusive, b=exclusive, c=exclusive)

        self.assertEqual(self.gate(), 0)
        events = [line.split()[-1] for line in self.printed.splitlines() if line.startswith(" ")]
        self.assertEqual(events, ["starts", "ok"] * 3)

    def test_gate_refuses_to_start_without_what_it_needs(self) -> None:
        self.commit({"b": "takes = 0\nneeds = sh no-such-program"}, a=PASSES, b=PASSES)

        self.assertRaisesRegex(UsageError, "no-such-program, for b", self.gate)
        self.assertRaisesRegex(UsageError, "'c' is not one of: a b", self.gate, "c")
        self.assertFalse((self.shared / "calls").exists())

    def test_gate_ends_a_part_at_its_timeout(self) -> None:
        self.commit(a="exec sleep 60")

        with mock.patch.object(gate, "TIMEOUT_EXTRA_SECONDS", 0):
            self.assertEqual(self.gate(), 1)
        self.assertIn("timed out", self.report())

    def test_gate_interrupted_leaves_no_process_and_continues(self) -> None:
        alone = {name: "takes = 0\nalone = yes" for name in "abc"}
        self.commit(alone, a=PASSES, b=f'if [ -e "$SHARED/fixed" ]; then {PASSES}; else {HANGS}; fi', c=PASSES)
        pipe = self.open_pipe()
        main = "import processes, runpy; processes.GRACE_SECONDS = 0.05; runpy.run_module('gate', run_name='__main__')"
        variables = {**os.environ, "PYTHONPATH": str(Path(__file__).parent)}
        with subprocess.Popen(
            [sys.executable, "-Bc", main], cwd=self.checkout, env=variables, stdout=subprocess.DEVNULL
        ) as driver:
            try:
                self.assertEqual(self.read(pipe), b"\n")
                self.assertRaisesRegex(UsageError, "already running", self.gate)
            finally:
                driver.send_signal(signal.SIGTERM)
        self.assertEqual((driver.returncode, self.read(pipe)), (3, b""))
        (self.shared / "fixed").touch()

        self.assertEqual(self.gate(), 0)
        self.assertEqual(self.called(), ["a", "b", "b", "c"])
        self.assertIn("b | **interrupted", self.report())

    def test_soak_cycles_with_new_seeds_and_says_how_to_repeat_a_failure(self) -> None:
        keys = {"a": "takes = 0\nsoak = each", "b": "takes = 0\nsoak = whole"}
        self.commit(keys, a='ran A m; [ "$3" != p.BTest ]', b=PASSES, c=PASSES)

        self.assertEqual(self.soak("1"), 1)
        self.assertEqual(len({call.split()[-1] for call in self.calls()}), 5)
        self.assertEqual(set(self.called()), {"a", "b"})
        failed = next(call for call in self.calls() if "p.BTest" in call)
        self.assertIn("repeat: ./dev " + failed.replace("seconds=20", "seconds=40"), self.printed)
        self.assertEqual(self.soak("1", "b"), 0)
        self.assertIn("5 passed, 0 failed", self.printed)
        self.assertRaisesRegex(UsageError, "'c' is not one of", self.soak, "1", "c")
        self.assertRaisesRegex(UsageError, "give the minutes", self.soak, "b")

    def test_soak_starts_with_what_the_gate_omits_and_names_what_it_has_not_run(self) -> None:
        keys = {name: "takes = 0\nsoak = whole" for name in "abcdef"} | {"z": "omitted = long\nsoak = whole"}
        self.commit(keys, z="skipped Z m", **dict.fromkeys("abcdef", PASSES))

        self.assertEqual(self.soak("1"), 0)
        self.assertEqual(self.called()[0], "z")
        self.assertIn("skipped: p.Z#m (why)", self.printed)
        self.assertIn("the time ended before: " + " ".join(sorted(set(keys) - set(self.called()))), self.printed)

    def test_the_projects_tables_are_valid(self) -> None:
        table = suites.parse((ROOT / suites.TABLE).read_text(encoding="utf-8"))

        self.assertEqual(table[0].name, "ci")
        self.assertTrue(skips.parse((ROOT / skips.LIST).read_text(encoding="utf-8")))
        self.assertRaisesRegex(UsageError, "no reason", skips.parse, "A#m")
        self.assertRaisesRegex(UsageError, "either", suites.parse, "[a]")


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"drivers: {result.testsRun - failed} passed, {failed} failed")
    sys.exit(not result.wasSuccessful())
