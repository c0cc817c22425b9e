"""Runs commands so that none of their processes outlives a timeout or an interruption."""

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections.abc import Sequence
from pathlib import Path

INTERRUPTED = "interrupted"
GRACE_SECONDS = 10
"""The time between SIGTERM and SIGKILL, in which a test can unmount and delete what it has made."""
POLL_SECONDS = 0.02


def stop_on_signals() -> threading.Event:
    """Returns an event that Ctrl-C, SIGTERM and the loss of the terminal set. An ignored signal stays ignored."""
    stop = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda *_: stop.set())
    return stop


def run(command: Sequence[str], directory: Path, log: Path, timeout_seconds: float, stop: threading.Event) -> str:
    """Runs a command in a process group of its own. Returns why it has failed, or nothing."""
    deadline = time.monotonic() + timeout_seconds
    with log.open("ab") as output:
        process = subprocess.Popen(
            command, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True
        )
    try:
        while process.poll() is None:
            if stop.is_set():
                return INTERRUPTED
            if time.monotonic() > deadline:
                return f"timed out after {timeout_seconds:.0f} s"
            time.sleep(POLL_SECONDS)
        return f"exited with {process.returncode}" if process.returncode else ""
    finally:
        _end_group(process)


def _end_group(process: subprocess.Popen[bytes]) -> None:
    deadline = time.monotonic() + GRACE_SECONDS
    with contextlib.suppress(ProcessLookupError):  # the group is empty
        os.killpg(process.pid, signal.SIGTERM)
        while time.monotonic() < deadline:
            process.poll()  # until it is reaped, the leader remains a member
            os.killpg(process.pid, 0)
            time.sleep(POLL_SECONDS)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def output_of(directory: Path, *command: str) -> str:
    """Returns the output of a short command that must succeed."""
    return subprocess.run(command, cwd=directory, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout.strip()
