#!/usr/bin/env python3
"""Builds the image from the clone, and runs it under Podman with its own settings and those of Compose files."""
import json
import os
import shutil
from pathlib import Path

import artifacts
import podman
import redis_services
import redis_trials
from podman import launch, up
from services import make_certificate, redis
from suite import CHECKOUT, expect, main, refused, run

PASSWORD = 'a "long" pass:wörd\\' * 4
ONCE = ("podman", "run", "--rm", "--network=none")


def prepare():
    artifacts.unpack(artifacts.archive(), "archive", "--strip-components=1")
    shutil.copytree(CHECKOUT / "tests/packaging/redis-image", "redis-image")
    shutil.copy(shutil.which("redis-server-8"), "redis-image/redis-server")
    with artifacts.built_image():
        artifacts.build("archive", "from-archive", "--target=build")
        expect("logkv", run(*ONCE, "localhost/from-archive", "/opt/logkv/bin/logkv", "--version"))
        run("podman", "save", "--output=logkv.tar", "localhost/logkv")
    make_certificate()
    redis_services.prepare()


def engine_loads_the_image():
    podman.start_engine()
    run("podman", "load", "--input=logkv.tar")
    run("podman", "build", "--format=docker", "--pull-never", "--tag=localhost/redis", "redis-image")


def no_start_without_a_password():
    refused("LOGKV_ALLOW_NO_PASSWORD", *ONCE, "logkv")
    refused("connect", *ONCE, "--entrypoint=logkv-health", "logkv")


def runtime_has_the_cache_and_root_certificates():
    expect("dev.logkv.cli.Main source: shared objects file",
           run(*ONCE, "--env=LOGKV_JAVA_OPTIONS=-Xlog:class+load", "logkv", "redis-server", "--help"))
    expect("amazonrootca1", run(*ONCE, "logkv", "env", "keytool", "-list", "-cacerts", "-storepass", "changeit"))


def compose_service_as_a_normal_user():
    file = f"--file={CHECKOUT}/deploy/compose.yaml"
    config = ["docker-compose", file, "config", "--format=json"]
    refused("choose a password", *config)
    service = json.loads(run(*config, env=os.environ | {"LOGKV_PASSWORD": PASSWORD}))["services"]["logkv"]
    assert Path(service["build"]["context"], service["build"]["dockerfile"]).is_file()

    changes = {"image": "logkv", "ulimits": podman.LIMITS}
    Path("changes.yaml").write_text(json.dumps({"services": {"logkv": changes}}))
    server = up("logkv", file, f"--file={Path.cwd()}/changes.yaml", LOGKV_PASSWORD=PASSWORD).ready()
    expect("NOAUTH", redis("get", "btc"))
    assert redis("eval", "return redis.call('set', 'btc', '4411.99')", 0, password=PASSWORD) == "OK"
    assert run(*server("stat", "--format=%u", "/data/store")) == "10001"
    run(*server("logkv", "stats", "/data/store"))
    server.stop(seconds=0)


def restart_with_a_password_file_and_mutual_tls():
    Path("tls/password").write_text(PASSWORD + "\n")
    server = launch("tls", "--volume=test_data:/data", "--volume=./tls:/tls", "--env=LOGKV_PASSWORD_FILE=/tls/password",
                    "--env=LOGKV_TLS_CERT=/tls/tls.crt", "--env=LOGKV_TLS_KEY=/tls/tls.key",
                    "--env=LOGKV_TLS_CA=/tls/ca.crt", "logkv").ready()
    assert redis("get", "btc", password=PASSWORD, tls=True) == "4411.99"
    Path("tls/password").write_text("wrong")
    refused("401", *server("logkv-health", "ready"))
    assert server.stop() == 0


def any_user_id_and_ipv6():
    server = launch("other", "--user=12345:54321", "--read-only", "--read-only-tmpfs=false",
                    f"--env=LOGKV_PASSWORD={PASSWORD}", "logkv").ready()
    expect("NOAUTH", run("redis-cli", "-h", "::1", "ping"))
    assert redis("eval", "return 7", 0, password=PASSWORD) == "7"
    assert run(*server("stat", "--format=%u", "/data/store")) == "12345"
    assert server.stop() == 0


def zstd_without_a_temporary_directory():
    expect("zstd", run(*ONCE, "--read-only", "--read-only-tmpfs=false", "logkv", "sh", "-c",
                       "logkv put db k v && logkv compact db --compression zstd && logkv stats db"))


def logkv_commands_keep_their_defaults():
    expect("logkv", run(*ONCE, "logkv", "--version"))
    expect("json-type yes", run(*ONCE, f"--env=LOGKV_PASSWORD={PASSWORD}", "--env=LOGKV_JSON_TYPE=true", "logkv", "serve", "--check"))
    expect("# scripts: yes", run(*ONCE, f"--env=LOGKV_PASSWORD={PASSWORD}", "logkv", "serve", "--check"))


main(prepare, engine_loads_the_image, no_start_without_a_password, runtime_has_the_cache_and_root_certificates,
     compose_service_as_a_normal_user, restart_with_a_password_file_and_mutual_tls, any_user_id_and_ipv6,
     zstd_without_a_temporary_directory, logkv_commands_keep_their_defaults, *redis_services.STEPS, *redis_trials.STEPS)
