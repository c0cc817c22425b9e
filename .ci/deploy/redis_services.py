"""The steps of the suite 'image' that run the services of redis-services.yaml."""
import json
import os
import shutil
import signal
import subprocess
from pathlib import Path
from typing import Any

from container import DockerLike, image_settings, image_variables, serve, stop
from services import redis
from suite import CHECKOUT, expect, log, refused, run, start, wait_for


def prepare() -> None:
    shutil.copy(CHECKOUT / ".ci/deploy/redis-services.yaml", "compose.yaml")
    shutil.copytree(CHECKOUT / "tests/applications/src/test/resources/bullmq", "bullmq")
    run("npm", "ci", "--prefix", "bullmq", "--ignore-scripts", "--no-audit", "--prefer-offline")


def commands(name: str) -> tuple[list[str], list[str]]:
    """Returns a service's command and health check, as Docker would run them."""
    config = run("docker-compose", "config", "--format=json").replace("$$", "$")
    service: dict[str, Any] = json.loads(config)["services"][name]
    variables = service.get("environment", {})
    assert sum(variable.startswith("LOGKV_") for variable in variables) <= 1
    mounts = {volume["target"]: volume["source"] for volume in service.get("volumes", [])}
    if "/data" not in mounts:
        mounts["/data"] = name
        if not Path(name).exists():
            run("cp", "-a", "root/data", name)  # as Docker fills a new volume
    os.makedirs(mounts["/data"], exist_ok=True)  # a new bind mount belongs to root
    image = image_settings()
    container = DockerLike(image["User"], image_variables() | variables, mounts,
                           service.get("read_only", False), "cap_drop" not in service)
    kind, *test = service.get("healthcheck", {}).get("test", image["Healthcheck"]["Test"])
    return (container(*image["Entrypoint"], *(service.get("command") or image["Cmd"])),
            container(*(["/bin/sh", "-c", *test] if kind == "CMD-SHELL" else test)))


def up(name: str) -> subprocess.Popen[bytes]:
    """Starts a service, whose health check must fail before and pass afterwards."""
    command, health = commands(name)
    refused("onnect", *health)
    Path(f"{name}.log").unlink(missing_ok=True)
    server: subprocess.Popen[bytes] = serve(name, *command)
    run(*health)
    return server


def run_redis(directory: str, requests: str, *arguments: str) -> None:
    """Leaves a volume as Redis's image does."""
    os.makedirs(directory, exist_ok=True)
    server = start("redis", "redis-server-8", "--bind", "127.0.0.1", "--dir", directory, *arguments, umask=0o077)
    wait_for("Redis", lambda: redis("ping") == "PONG")
    run("redis-cli", stdin=requests + "\nshutdown\n")
    assert server.wait(60) == 0
    run("chown", "-R", "999:999", directory)


def service_without_a_password_runs_bullmq() -> None:
    server = up("photos")
    expect("WARNING clients need no password", log("photos"))
    for scenario in ("order", "flow", "enqueue"):
        redis("flushall")
        run("node", "scenarios.js", scenario, cwd="bullmq", env=os.environ | {"PORT": "6379"})
    expect("logkv_", run("curl", "--fail", "http://127.0.0.1:9121/metrics"))
    expect("ok", run("curl", "--fail", "http://127.0.0.1:9121/health"))
    for page in ("", "status.json", "health/../status.json"):
        for login in ([], ["--user", "default:any"]):
            refused("403", "curl", "--fail", "--path-as-is", *login, f"http://127.0.0.1:9121/{page}")
    stop(server, signal.SIGKILL)
    server = up("photos")
    expect("WARNING clients need no password", log("photos"))
    run("node", "scenarios.js", "drain", cwd="bullmq", env=os.environ | {"PORT": "6379"})
    assert stop(server) == 0


def service_with_a_bind_mount_of_root() -> None:
    server = up("social")
    expect("'save' is unnecessary", log("social"))
    assert Path("social/store").stat().st_uid == 10001
    process = Path(f"/proc/{server.pid}/task/{server.pid}/children").read_text().strip()
    status = Path(f"/proc/{process}/status").read_text()
    expect("Uid:\t10001\t10001\t10001", status)
    expect("NoNewPrivs:\t1", status)
    assert stop(server) == 0


def service_with_a_snapshot_of_redis() -> None:
    run_redis("documents", "rpush tasks a b\nselect 3\nset token t ex 3600")
    server = up("documents")
    assert redis("lrange", "tasks", 0, -1) == "a\nb"
    assert 0 < int(redis("-n", 3, "ttl", "token")) <= 3600
    redis("lpop", "tasks")
    assert stop(server) == 0
    server = up("documents")
    assert redis("lrange", "tasks", 0, -1) == "b"
    assert stop(server) == 0

    run_redis("documents", "rpush tasks c")
    refused("Redis has written", *commands("documents")[0])
    os.remove("documents/dump.rdb")
    server = up("documents")
    assert redis("lrange", "tasks", 0, -1) == "b"
    assert stop(server) == 0


def service_with_a_password_and_an_append_only_file() -> None:
    run_redis("sessions", "set session s px 900\npersist session\nhset user name Ada",
              "--appendonly", "yes", "--save", "")
    server = up("sessions")
    expect("NOAUTH", redis("get", "session"))
    assert redis("get", "session", password="two words") == "s"
    assert redis("hget", "user", "name", password="two words") == "Ada"
    expect("always", redis("config", "get", "appendfsync", password="two words"))
    assert "two words" not in log("sessions")
    assert stop(server) == 0


def read_only_cache_under_the_name_of_valkey() -> None:
    server = up("cache")
    assert redis("-p", 6380, "eval", "return 7", 0) == "7"
    expect("allkeys-lru", redis("-p", 6380, "config", "get", "maxmemory-policy"))
    expect(str(128 << 20), redis("-p", 6380, "config", "get", "max-disk"))
    assert stop(server) == 0


def service_with_a_configuration_file() -> None:
    lines = 'bind * -::*\nprotected-mode yes\nrequirepass "s#\\x41"\ndir ./\nsave 3600 1\nhz 10\nmaxclients 500\n'
    Path("redis.conf").write_text(lines + 'rename-command FLUSHALL ""\n')
    refused("acl-file", *commands("configured")[0])
    Path("redis.conf").write_text(lines)
    server = up("configured")
    expect("NOAUTH", redis("ping"))
    expect("500", redis("config", "get", "maxclients", password="s#A"))
    expect("300", redis("config", "get", "timeout", password="s#A"))
    assert stop(server) == 0


def volume_of_bitnami_is_not_served_as_empty() -> None:
    os.makedirs("root/bitnami/redis/data")
    refused("mount Redis's data at /data", *commands("photos")[0])
    shutil.rmtree("root/bitnami")


STEPS = (service_without_a_password_runs_bullmq, service_with_a_bind_mount_of_root, service_with_a_snapshot_of_redis,
         service_with_a_password_and_an_append_only_file, read_only_cache_under_the_name_of_valkey,
         service_with_a_configuration_file, volume_of_bitnami_is_not_served_as_empty)
