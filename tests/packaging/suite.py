"""Runs a suite's steps in namespaces of their own: they have only loopback, and leave no process."""
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
SUITE_SECONDS_MAX = 2400


def main(prepare, *steps):
    """Calls prepare, which may download, and then the steps. All run in one temporary directory.

    The script's argument, if any, names the last step to run.
    """
    sys.stdout.reconfigure(line_buffering=True)
    last = [word for word in sys.argv[1:] if word != "--isolated"]
    names = [step.__name__ for step in steps]
    if last:
        if last[0] not in names:
            sys.exit(f"the steps are: {' '.join(names)}")
        steps = steps[:names.index(last[0]) + 1]
    if "--isolated" in sys.argv:
        run("ip", "link", "set", "lo", "up")
        for step in steps:
            begun = time.monotonic()
            step()
            print(f"passed: {step.__name__.replace('_', ' ')} ({time.monotonic() - begun:.0f} s)")
        print(f"{len(steps)} passed, 0 failed")
        return

    if os.geteuid() != 0:
        sys.exit("this suite needs root, to create root file systems and namespaces")
    script = Path(sys.argv[0]).resolve()
    work = tempfile.mkdtemp(prefix=f"logkv-{script.stem}.")
    os.chdir(work)
    print(f"after a failure, the logs remain in {work}")
    prepare()
    status = subprocess.call(
        ["unshare", "--net", "--pid", "--mount-proc", "--kill-child",
         "timeout", "--foreground", str(SUITE_SECONDS_MAX), sys.executable, "-B", script, "--isolated", *last],
        env={"PATH": os.environ["PATH"], "HOME": work, "LANG": "C.UTF-8"})
    if status == 0:
        shutil.rmtree(work)
    sys.exit(status)


def attempt(*command, stdin="", **options):
    return subprocess.run([str(word) for word in command], input=stdin, capture_output=True,
                          text=True, errors="replace", timeout=900, **options)


def run(*command, **options):
    """Returns the output of a command that must succeed."""
    result = attempt(*command, **options)
    assert result.returncode == 0, f"{command} exited with {result.returncode}:\n{result.stdout}{result.stderr}"
    return result.stdout.strip()


def refused(reason, *command, **options):
    result = attempt(*command, **options)
    assert result.returncode != 0, f"{command} succeeded"
    expect(reason, result.stdout + result.stderr)


def start(name, *command, **options):
    """Starts a command, with its output in NAME.log."""
    with open(f"{name}.log", "ab") as output:
        return subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL,
                                stdout=output, stderr=output, **options)


def log(name):
    file = Path(f"{name}.log")
    return file.read_text(errors="replace") if file.exists() else ""


def expect(wanted, text):
    assert wanted in text, f"expected {wanted!r} in:\n{text}"


def wait_for(what, condition, seconds=300):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, f"waited {seconds} s for {what}"
        time.sleep(0.5)
