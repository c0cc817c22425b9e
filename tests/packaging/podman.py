"""Runs Podman and podman-compose with a configuration and a storage that belong to the suite."""
import atexit
import os
import resource
from pathlib import Path

from suite import attempt, run, wait_for

# Root may lack the right to raise its limits to Podman's defaults.
LIMITS = {"nofile": min(65536, resource.getrlimit(resource.RLIMIT_NOFILE)[1]), "nproc": 4096}


def configure(directory: Path, state: Path) -> None:
    """Makes Podman keep its images in a directory, and work without systemd. The path of the state must be short."""
    directory.mkdir(parents=True, exist_ok=True)
    # Overlays cannot be nested, as they would be in a container.
    driver = "vfs" if run("stat", "--file-system", "--format=%T", directory) == "overlayfs" else "overlay"
    (directory / "storage.conf").write_text(f"""
        [storage]
        driver = "{driver}"
        graphroot = "{directory}/storage"
        runroot = "{state}/storage"
        """)
    # crun refuses hybrid control groups.
    (directory / "containers.conf").write_text(f"""
        [containers]
        default_ulimits = {[f"{name}={limit}:{limit}" for name, limit in LIMITS.items()]}
        log_driver = "k8s-file"
        [engine]
        runtime = "runc"
        cgroup_manager = "cgroupfs"
        events_logger = "none"
        lock_type = "file"
        pull_policy = "never"
        tmp_dir = "{state}/libpod"
        [network]
        network_backend = "netavark"
        network_config_dir = "{state}/networks"
        """)
    os.environ["CONTAINERS_CONF"] = f"{directory}/containers.conf"
    os.environ["CONTAINERS_STORAGE_CONF"] = f"{directory}/storage.conf"


def start_engine() -> None:
    """Prepares Podman within the suite's namespaces, where its networks reach no other machine."""
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    configure(Path("podman").resolve(), Path("/run/podman"))
    atexit.register(attempt, "podman", "rm", "--all", "--force", "--time=0")  # control groups outlive namespaces


class Container:
    def __init__(self, name: str) -> None:
        self.name = name

    def __call__(self, *command: str) -> list[str]:
        return ["podman", "exec", self.name, *command]

    def inspect(self, field: str) -> str:
        return str(run("podman", "container", "inspect", "--format={{" + field + "}}", self.name))

    def log(self) -> str:
        result = attempt("podman", "logs", self.name)
        return str(result.stdout + result.stderr)

    def is_healthy(self) -> bool:
        """Runs the health check. Without systemd, Podman has no timer for it."""
        return bool(attempt("podman", "healthcheck", "run", self.name).returncode == 0)

    def logs(self, text: str) -> "Container":
        """Waits until the running container has logged a text."""
        wait_for(self.name, lambda: text in self.log() or self.inspect(".State.Running") != "true")
        assert text in self.log(), self.log()
        return self

    def ready(self) -> "Container":
        self.logs("ready for")
        assert self.is_healthy(), self.inspect(".State.Health")
        return self

    def failure(self) -> str:
        """Waits for the container to fail, removes it, and returns its log."""
        wait_for(self.name, lambda: self.inspect(".State.Running") != "true" or "ready for" in self.log())
        log = self.log()
        assert self.stop() != 0, log
        return log

    def stop(self, seconds: int = 60) -> int:
        """Sends SIGTERM, and SIGKILL after that time. Removes the container, and returns its exit code."""
        run("podman", "stop", f"--time={seconds}", self.name)
        Path(f"{self.name}.log").write_text(self.log())
        status = int(self.inspect(".State.ExitCode"))
        run("podman", "rm", "--volumes", self.name)
        return status


def launch(name: str, *arguments: str) -> Container:
    """Runs a container on the suite's loopback interface."""
    run("podman", "run", "--detach", "--network=host", f"--name={name}", *arguments)
    return Container(name)


def up(service: str, *options: str, **variables: str) -> Container:
    """Starts a service of compose.yaml, or of the files in the options."""
    result = attempt("podman-compose", "--project-name=test", *options, "up", "--detach", "--no-build", service,
                     env=os.environ | variables)
    # podman-compose succeeds even if Podman has failed.
    assert result.returncode == 0 and "exit code: 1" not in result.stdout + result.stderr, result.stdout + result.stderr
    return Container(f"test_{service}_1")
