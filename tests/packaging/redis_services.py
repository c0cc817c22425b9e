"""The steps of the suite 'image' in which the services of redis-services.yaml keep their behavior."""
import os
import shutil
from pathlib import Path

from podman import Container, up
from services import redis
from suite import CHECKOUT, attempt, expect, log, refused, run


def prepare() -> None:
    shutil.copy(CHECKOUT / "tests/packaging/redis-services.yaml", "compose.yaml")
    shutil.copytree(CHECKOUT / "tests/applications/src/test/resources/bullmq", "bullmq")
    run("npm", "ci", "--prefix", "bullmq", "--ignore-scripts", "--no-audit", "--prefer-offline")


def up_on_redis(service: str, **variables: str) -> Container:
    return up(service, IMAGE="redis", **variables).logs("Ready to accept")


def run_redis(service: str, requests: str, **variables: str) -> str:
    """Runs a service on Redis's image for some requests, and returns the replies."""
    server = up_on_redis(service, **variables)
    replies: str = run("redis-cli", stdin=requests + "\nshutdown\n")
    assert server.stop() == 0
    return replies


def check_hides_and_stops(server: Container, password: str) -> None:
    assert redis("ping", password=password) == "PONG"
    # An init shows the container's command, whatever the image.
    processes = run(*server("sh", "-c", "cat $(grep -L podman-init /proc/[0-9]*/cmdline)"))
    expect("--as-redis-server", processes)
    assert password not in processes + server.log(), processes
    assert server.stop() == 0
    expect("the store is closed", log(server.name))


def service_without_a_password_runs_bullmq() -> None:
    server = up("photos").ready()
    expect("WARNING clients need no password", server.log())
    for scenario in ("order", "flow", "enqueue"):
        redis("flushall")
        run("node", "scenarios.js", scenario, cwd="bullmq", env=os.environ | {"PORT": "6379"})
    expect("logkv_", run("curl", "--fail", "http://127.0.0.1:9121/metrics"))
    expect("ok", run("curl", "--fail", "http://127.0.0.1:9121/health"))
    for page in ("", "status.json", "health/../status.json"):
        for login in ([], ["--user", "default:any"]):
            refused("403", "curl", "--fail", "--path-as-is", *login, f"http://127.0.0.1:9121/{page}")
    server.stop(seconds=0)
    server = up("photos").ready()
    expect("WARNING clients need no password", server.log())
    assert "data of Redis" not in server.log()
    run("node", "scenarios.js", "drain", cwd="bullmq", env=os.environ | {"PORT": "6379"})
    assert server.stop() == 0


def service_with_a_bind_mount_of_root() -> None:
    server = up("social").ready()
    expect("save is set to 60 1", server.log())
    assert Path("social/store").stat().st_uid == 10001
    status = run(*server("cat", "/proc/1/status"))
    expect("Uid:\t10001\t10001\t10001", status)
    expect("NoNewPrivs:\t1", status)
    assert server.stop() == 0


def shell_command_with_a_password_and_an_append_only_file() -> None:
    run_redis("sessions", "auth 'two words'\nset session s px 900\npersist session\nhset user name Ada")
    server = up("sessions").ready()
    expect("NOAUTH", redis("get", "session"))
    assert redis("get", "session", password="two words") == "s"
    assert redis("hget", "user", "name", password="two words") == "Ada"
    expect("always", redis("config", "get", "appendfsync", password="two words"))
    check_hides_and_stops(server, "two words")


def shell_script_as_the_entry_point() -> None:
    server = up("wiki").ready()
    expect("77", redis("config", "get", "maxclients", password="hunter2"))
    check_hides_and_stops(server, "hunter2")

    result = attempt("podman", "run", "--rm", "--interactive", "--network=none", "logkv", "bash", "-c",
                     'read -r line; echo "$0 $1 $line"; exit 7; redis-server', "zero", "one", stdin="input\n")
    assert (result.returncode, result.stdout) == (7, "zero one input\n"), result
    assert run("podman", "run", "--rm", "--interactive", "--network=none", "logkv", "sh", "-s", "x", "-c", "redis-server",
               stdin='echo "$*"') == "x -c redis-server"


def shell_command_that_cannot_read_its_secret() -> None:
    Path("password").write_text("hunter2\n")
    Path("password").chmod(0o600)
    messages = up("secretive").failure()
    expect("user 10001 cannot read /run/secrets/password", messages)
    Path("password").chmod(0o644)
    messages += up("secretive", SECRET="/root/password").failure()
    expect("the user logkv may read its file", messages)
    assert "NO_PASSWORD" not in messages
    check_hides_and_stops(up("secretive").ready(), "hunter2")


def read_only_cache_under_the_name_of_valkey() -> None:
    server = up("cache").ready()
    assert redis("eval", "return 7", 0) == "7"
    expect("allkeys-lru", redis("config", "get", "maxmemory-policy"))
    expect(str(128 << 20), redis("config", "get", "max-disk"))
    assert server.stop() == 0


def configuration_with_relative_paths_and_patterns() -> None:
    os.makedirs("configuration/conf.d")
    Path("configuration/conf.d/1.conf").write_text("maxclients 500\n")
    Path("configuration/redis.conf").write_text(
        "bind * -::*\nprotected-mode yes\naclfile users.acl\ndir /etc/redis\ninclude */[0-9].conf\ninclude none/*.conf\n"
        "dir /data\nunixsocket redis.sock\nsave 3600 1\n")
    os.mkdir("configured")
    Path("configured/users.acl").write_text("user default on >secret ~* &* +@all\n")
    run("chown", "-R", "999:999", "configured")
    expect("500", run_redis("configured", "auth secret\nacl save\nconfig get maxclients"))
    server = up("configured").ready()
    expect("NOAUTH", run(*server("redis-cli", "-s", "/data/redis.sock", "ping")))
    expect("500", redis("config", "get", "maxclients", password="secret"))
    expect("300", redis("config", "get", "timeout", password="secret"))
    assert server.stop() == 0


def configuration_that_redis_has_rewritten() -> None:
    os.mkdir("rewritten")
    Path("rewritten/redis.conf").write_text('requirepass "s#\\x41"\n')
    run("chown", "-R", "999:999", "rewritten")
    variables = {"DIRECTORY": "rewritten", "ARGUMENTS": "/data/redis.conf"}
    assert run_redis("documents", "auth s#A\nconfig rewrite", **variables) == "OK\nOK"
    server = up("documents", **variables).ready()
    expect("NOAUTH", redis("ping"))
    check_hides_and_stops(server, "s#A")


STEPS = (service_without_a_password_runs_bullmq, service_with_a_bind_mount_of_root,
         shell_command_with_a_password_and_an_append_only_file, shell_script_as_the_entry_point,
         shell_command_that_cannot_read_its_secret, read_only_cache_under_the_name_of_valkey,
         configuration_with_relative_paths_and_patterns, configuration_that_redis_has_rewritten)
