#!/usr/bin/env python3
"""Builds the image without a daemon, and runs it with its own settings and those of Compose files."""
import json
import os
import signal
from pathlib import Path

import artifacts
import redis_services
from container import Container, image_settings, image_variables, serve, shared_directory, stop
from services import make_certificate, redis
from suite import CHECKOUT, expect, main, refused, run

PASSWORD = 'a "long" pass:wörd\\' * 4


def prepare():
    artifacts.image()
    run("cp", "-a", "root/data", "data")  # as Docker fills a new volume
    make_certificate()
    redis_services.prepare()


def commands(user=None, data="data", **variables):
    """Returns the image's default command and its health check."""
    image = image_settings()
    container = Container(user or image["User"], image_variables() | variables,
                          {"/data": data, "/tmp": shared_directory("tmp"), "/tls": "tls"})
    return container(*image["Entrypoint"], *image["Cmd"]), container(*image["Healthcheck"]["Test"][1:])


def no_start_without_a_password():
    command, health = commands()
    refused("LOGKV_ALLOW_NO_PASSWORD", *command)
    refused("connect", *health)


def servers_use_the_cache():
    command, _ = commands(LOGKV_JAVA_OPTIONS="-Xlog:class+load")
    expect("dev.logkv.cli.Main source: shared objects file", run(*command, "--help"))


def compose_service_as_a_normal_user():
    config = ["docker-compose", "-f", CHECKOUT / "deploy/compose.yaml", "config", "--format=json"]
    refused("choose a password", *config)
    service = json.loads(run(*config, env=os.environ | {"LOGKV_PASSWORD": PASSWORD}))["services"]["logkv"]
    assert Path(service["build"]["context"], service["build"]["dockerfile"]).is_file()

    command, health = commands(**service["environment"])
    server = serve("compose", *command)
    assert run(*health) == "ok"
    expect("NOAUTH", redis("get", "btc"))
    assert redis("eval", "return redis.call('set', 'btc', '4411.99')", 0, password=PASSWORD) == "OK"
    assert Path("data/store").stat().st_uid == 10001
    stop(server, signal.SIGKILL)


def restart_with_a_password_file_and_mutual_tls():
    Path("tls/password").write_text(PASSWORD + "\n")
    command, health = commands(LOGKV_PASSWORD_FILE="/tls/password", LOGKV_TLS_CERT="/tls/tls.crt",
                               LOGKV_TLS_KEY="/tls/tls.key", LOGKV_TLS_CA="/tls/ca.crt")
    server = serve("tls", *command)
    run(*health)
    assert redis("get", "btc", password=PASSWORD, tls=True) == "4411.99"
    Path("tls/password").write_text("wrong")
    refused("401", *health)
    assert stop(server) == 0


def any_user_id_and_ipv6():
    run("cp", "-a", "root/data", "other")
    command, health = commands("12345:54321", "other", LOGKV_PASSWORD=PASSWORD)
    server = serve("other", *command)
    run(*health)
    expect("NOAUTH", run("redis-cli", "-h", "::1", "ping"))
    assert Path("other/store").stat().st_uid == 12345
    assert stop(server) == 0


def logkv_commands_keep_their_defaults():
    entrypoint = commands(LOGKV_PASSWORD=PASSWORD)[0][:-1]
    expect("logkv", run(*entrypoint, "--version"))
    expect("# scripts: no", run(*entrypoint, "serve", "--check"))


main(prepare, no_start_without_a_password, servers_use_the_cache, compose_service_as_a_normal_user,
     restart_with_a_password_file_and_mutual_tls, any_user_id_and_ipv6, logkv_commands_keep_their_defaults,
     *redis_services.STEPS)
