"""The steps of the suite 'image' that take a service's volume from Redis to LogKV and back."""
import os
from pathlib import Path

from podman import up
from redis_services import run_redis, up_on_redis
from services import redis
from suite import expect, log, run, start, wait_for


def contents(directory: str) -> dict[Path, tuple[int, int, bytes]]:
    """Returns the owner, the group and the bytes of a directory and of each file in it."""
    return {path: (path.stat().st_uid, path.stat().st_gid, path.read_bytes() if path.is_file() else b"")
            for path in [Path(directory), *Path(directory).rglob("*")]}


def fill(count: int, *command: str) -> None:
    run("redis-benchmark", "-q", "-c", 4, "-P", 50, "-n", count, "-r", 1_000_000_000, *command)


def failed_starts_leave_the_volume_to_redis() -> None:
    run_redis("documents", "rpush tasks a b\nvadd vectors values 1 1 v\nselect 3\nset token t ex 3600")
    before = contents("documents")
    for reason, variables in [("LOGKV_ALLOW_NO_PASSWORD", {"OPEN": "no"}),
                              ("acl-file", {"ARGUMENTS": "--rename-command FLUSHALL x"}),
                              ("cannot load key 'vectors'", {})]:
        expect(reason, up("documents", **variables).failure())
        assert contents("documents") == before
    assert run_redis("documents", "del vectors\nsave") == "1\nOK"


def killed_load_leaves_the_volume_to_redis_even_without_acls() -> None:
    os.mkdir("killed")
    run("mount", "-t", "ramfs", "ramfs", "killed")
    variables = {"DIRECTORY": "killed", "ARGUMENTS": "--appendonly yes"}
    run_redis("documents", "set n 0", **variables)
    with next(Path("killed/appendonlydir").glob("*.incr.aof")).open("ab") as file:
        file.write(b"*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n" * 3_000_000)
    server = up("documents", **variables)
    wait_for("the load", Path("killed/store.loading").exists)
    server.stop(seconds=0)
    assert Path("killed/store.loading").exists()
    assert run_redis("documents", "incr n\nsave", **variables) == "3000001\nOK"

    server = up("documents", DIRECTORY="killed", ARGUMENTS="--appendonly no").ready()
    assert redis("get", "n") == "3000001"
    assert server.stop() == 0


def volume_that_is_mounted_elsewhere_is_named() -> None:
    expect("mount Redis's data at /data", up("documents", MOUNT="/bitnami/redis/data").failure())
    server = up("documents", MOUNT="/var/lib/redis").ready()
    expect("WARNING /var/lib/redis seems to hold data of Redis", server.log())
    assert server.stop() == 0


def snapshot_is_loaded_once() -> None:
    server = up("documents").ready()
    assert redis("lrange", "tasks", 0, -1) == "a\nb"
    assert 0 < int(redis("-n", 3, "ttl", "token")) <= 3600
    redis("lpop", "tasks")
    assert server.stop() == 0
    server = up("documents").ready()
    assert redis("lrange", "tasks", 0, -1) == "b"
    assert "seems to hold" not in server.log()
    assert server.stop() == 0

    run("chown", "999", "documents/dump.rdb")
    assert run_redis("documents", "lpop tasks\nrpush tasks c") == "b\n1"
    expect("Redis has written", up("documents").failure())
    os.remove("documents/dump.rdb")
    run("chown", "-R", "999", "documents")  # as the images of Redis 7 and Valkey do
    server = up("documents").ready()
    assert redis("lrange", "tasks", 0, -1) == "b"
    assert server.stop() == 0


def way_back_in_256_mib_with_a_health_check_that_writes() -> None:
    server = up_on_redis("redis")
    fill(25_000, "set", "cache:__rand_int__", "x" * 900, "ex", "9000")
    assert server.stop() == 0
    server = up("redis").ready()
    fill(25_000, "set", "cache:__rand_int__", "x" * 900, "ex", "9000")
    fill(25_000, "hset", "job:__rand_int__", "a", "1", "b", "2")
    fill(25_000, "zadd", "feed", "__rand_int__", "__rand_int__")
    assert redis("eval", "return redis.call('set', 'author', 'LogKV')", 0) == "OK"
    questions = "dbsize\nzcard feed\nget author\n"
    answers = run("redis-cli", stdin=questions)

    target = up_on_redis("redis-new")
    copy = start("copy", *server("logkv", "migrate", "--replace", "--health-counter", "ping",
                                 "redis://127.0.0.1:6379", "redis://redis-new:6379"))
    wait_for("the copy", lambda: not (server.is_healthy() and target.is_healthy()) or copy.poll() is not None)
    assert copy.poll() == 0, log("copy")
    expect("no differences", log("copy"))
    assert "cannot rename" not in server.log()
    assert (server.stop(), target.stop()) == (0, 0)

    run("chown", "-R", "999", run("podman", "volume", "inspect", "--format={{.Mountpoint}}", "test_redis"))
    for volume in ("redis-new", "redis"):  # the copy, and the files that the stop has saved
        server = up_on_redis("redis", VOLUME=volume)
        assert server.is_healthy()
        assert run("redis-cli", stdin=questions) == answers
        assert server.stop() == 0


STEPS = (failed_starts_leave_the_volume_to_redis, killed_load_leaves_the_volume_to_redis_even_without_acls,
         volume_that_is_mounted_elsewhere_is_named, snapshot_is_loaded_once,
         way_back_in_256_mib_with_a_health_check_that_writes)
