"""Runs commands in root/ with bubblewrap: as process 1, read-only, as a normal user and without capabilities.

This serves the archive, which has no image, and the stand-in for the kubelet.
"""
import contextlib
import json
import os
import signal
from pathlib import Path

from suite import log, start, wait_for


class Container:
    def __init__(self, user, variables, mounts):
        """The user is UID:GID. The mounts map paths inside to paths outside."""
        uid, gid = user.split(":")
        self.prefix = ["bwrap", "--ro-bind", "root", "/", "--proc", "/proc", "--dev", "/dev",
                       "--unshare-pid", "--as-pid-1", "--chdir", "/data", "--clearenv"]
        for inside, outside in mounts.items():
            make_mount_point(inside, outside)
            self.prefix += ["--bind", outside, inside]
        for name, value in variables.items():
            self.prefix += ["--setenv", name, value]
        self.prefix += ["/usr/bin/setpriv", f"--reuid={uid}", f"--regid={gid}", "--clear-groups",
                        "--no-new-privs", "--bounding-set=-all", "--inh-caps=-all"]

    def __call__(self, *command):
        return [*self.prefix, *command]


def make_mount_point(inside, outside):
    point = Path(f"root{inside}")
    if Path(outside).is_dir():
        point.mkdir(parents=True, exist_ok=True)
    else:
        point.parent.mkdir(parents=True, exist_ok=True)
        point.touch()


def image_variables():
    return {"HOME": "/nonexistent"} | dict(entry.split("=", 1) for entry in json.loads(Path("variables.json").read_text()))


def shared_directory(name):
    os.makedirs(name, exist_ok=True)
    os.chmod(name, 0o1777)
    return name


def serve(name, *command):
    """Starts a server, and waits until it accepts clients."""
    process = start(name, *command)
    wait_for(name, lambda: process.poll() is not None or "ready for" in log(name))
    assert process.poll() is None, log(name)
    return process


def stop(process, number=signal.SIGTERM, seconds=60):
    """Signals a container's process 1, and returns its exit code."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it may have ended
        for child in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split():
            os.kill(int(child), number)
    return process.wait(seconds)
