#!/usr/bin/env python3
"""Runs every command of the archive in a root file system without Java."""
import fnmatch
import re
import shlex
import shutil
import signal
import socket
import time
from pathlib import Path

import artifacts
from container import Container, serve, shared_directory, stop
from services import BACKUP_KEY, S3_VARIABLES, make_certificate, redis, start_s3
from suite import expect, log, main, refused, run, wait_for

INSTALLED = Path("data/log kv")
commands_run = set()


def prepare():
    shutil.copy(artifacts.archive(), shared_directory("data") + "/logkv.tar.gz")
    artifacts.unpack(artifacts.debian(), "root")
    make_certificate()


def inside(*command):
    variables = {"PATH": "/data/log kv/bin:/usr/bin:/bin", "HOME": "/data", "JAVA_HOME": "/missing"}
    mounts = {"/data": "data", "/tmp": shared_directory("tmp"), "/tls": "tls"}
    return Container("65534:65534", variables | S3_VARIABLES, mounts)(*command)


def logkv(line):
    commands_run.add(line.split()[0])
    return inside("logkv", *shlex.split(line))


def unpack_serve_and_set():
    assert not run("find", "root", "-name", "libjvm.so")
    begun = time.monotonic()
    run(*inside("sh", "-c", "tar -xzf logkv.tar.gz && mv logkv-* 'log kv'"))
    server = serve("first", *logkv("serve first"))
    assert redis("set", "btc", "4411.99") == "OK"
    print(f"from the archive to the first reply: {time.monotonic() - begun:.1f} s")
    assert stop(server) == 0


def service_manager_is_told_once_the_port_answers():
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind("\0logkv-notify")
        manager.settimeout(60)
        server = serve("notify", *inside("env", "NOTIFY_SOCKET=@logkv-notify", "logkv", "serve", "first"))
        assert manager.recv(100) == b"READY=1"
    assert redis("get", "btc") == "4411.99"
    assert stop(server) == 0
    assert not re.search("restricted|service manager", log("notify")), log("notify")


def scripts_json_and_search_without_a_flag():
    server = serve("defaults", *logkv("serve defaults"))
    assert redis("ft.create", "notes", "on", "json", "schema", "$.text", "as", "text", "text") == "OK"
    assert redis("json.set", "tea", "$", '{"text": "Buy two teas"}') == "OK"
    assert redis("eval", "return redis.call('json.set', KEYS[1], '$', ARGV[1])", 1, "oat", '{"text": "Oats"}') == "OK"
    for word in ("tea", "oat"):
        assert redis("ft.search", "notes", word, "nocontent").split() == ["1", word]
    assert stop(server) == 0
    assert not re.search("Exception|Error|^WARNING", log("defaults"), re.M), log("defaults")


def manual_and_licences():
    for name in ["README.md", "docs/start/installing.md", "LICENSE", "runtime/release",
                 "runtime/legal/java.base/LICENSE", "runtime/legal/java.xml/ASSEMBLY_EXCEPTION"]:
        assert (INSTALLED / name).read_text(), name
    patterns = ["logkv-*", *re.findall(r"^Files: lib/(.*)", (INSTALLED / "copyright").read_text(), re.M)]
    for jar in (INSTALLED / "lib").iterdir():
        assert any(fnmatch.fnmatch(jar.name, pattern) for pattern in patterns), f"copyright lacks {jar.name}"


def commands_on_a_store():
    Path("data/batch").write_text('{"op":"put","bucket":"web","key":"k","value":"v"}\n')
    for line, printed in [
        ("put db größe 1", ""), ("cas db größe 2 --expect 1", ""), ("get db größe", "2"), ("incr db n 5", "5"),
        ("write db batch", ""), ("buckets db", "web"), ("drop db web", ""), ("delete db n", ""),
        ("export db", "größe"), ("flush db", ""), ("compact db --compression lz4", ""),
        ("compact db --compression zstd", ""), ("stats db", "zstd"),
        ("checkpoint db copy", ""), ("verify copy", ""), ("repair copy repaired", ""), ("completion", "logkv"),
    ]:
        expect(printed, run(*logkv(line)))
    run(*logkv(f"dump db/{next(Path('data/db').glob('*.manifest')).name}"))
    run(*logkv("apply replica"), stdin=run(*logkv("changes db")))
    expect("größe", run(*logkv("scan replica")))
    assert any(Path("data/.cache").rglob("*.aot")), "the launcher has made no startup cache"


def shell_with_and_without_a_terminal():
    assert run(*logkv("shell db"), stdin="get größe\n") == "2"
    screen = run(*inside("env", "TERM=xterm", "script", "-qec", "stty cols 80 rows 24; logkv shell db", "/dev/null"),
                 stdin="incr n 41\nincr n | tr 4 7\nexit\n")
    expect("logkv>", screen)
    expect("72", screen)


def imports_in_other_charsets():
    for charset, text in [("Shift_JIS", "東京"), ("windows-1256", "عمان"), ("IBM500", "Köln"), ("ISO-2022-KR", "서울")]:
        Path("data/cities.csv").write_bytes(f"key,value\ncity,{text}\n".encode(charset))
        run(*logkv(f"import db cities.csv --encoding {charset}"))
        assert run(*logkv("get db city")) == text


def node_with_scripts_and_migrate_over_tls():
    node = serve("node", *logkv(
        "serve node --port 7001 --http-port 9121 --cluster-init --tls-cert /tls/tls.crt --tls-key /tls/tls.key"
        " --cluster-tls-cert /tls/tls.crt --cluster-tls-key /tls/tls.key --cluster-tls-ca /tls/ca.crt"))
    source = serve("source", *logkv("serve first"))
    run(*logkv("migrate redis://127.0.0.1:6379 rediss://127.0.0.1:7001 --target-tls-ca /tls/ca.crt"))
    assert redis("-p", 7001, "eval", "return redis.call('get', KEYS[1])", 1, "btc", tls=True) == "4411.99"
    assert redis("-p", 7001, "json.set", "document", "$", '{"a": [1]}', tls=True) == "OK"
    assert redis("-p", 7001, "json.get", "document", "$.a", tls=True) == "[[1]]"
    expect("jvm_gc_", run("curl", "--cacert", "tls/ca.crt", "https://127.0.0.1:9121/metrics"))
    refused("degraded", *logkv("cluster status --json --server 127.0.0.1:7001 --tls-ca /tls/ca.crt"))
    assert stop(node) == stop(source) == 0
    assert not re.search("Exception|Error|^WARNING", log("node"), re.M), log("node")


def encrypted_backups_in_s3():
    start_s3()
    Path("data/key").write_text(BACKUP_KEY)
    run(*logkv("backup db s3://backups/once --backup-key-file key"))
    run(*logkv("backups s3://backups/once --backup-key-file key --verify"))
    refused("encrypted", *logkv("restore s3://backups/once restored"))
    run(*logkv("restore s3://backups/once restored --backup-key-file key"))
    assert run(*logkv("get restored größe")) == "2"

    options = "--backup s3://backups/continuous --backup-key-file key --restore-if-empty"
    server = serve("lost", *logkv(f"serve first {options}"))
    wait_for("the backup", lambda: "backup_status:ok" in redis("info", "persistence"))
    stop(server, signal.SIGKILL)
    server = serve("replacement", *logkv(f"serve replacement {options}"))
    assert redis("get", "btc") == "4411.99"
    assert stop(server) == 0


def flight_recorder():
    run(*inside("env", "LOGKV_JAVA_OPTIONS=-XX:StartFlightRecording=filename=db.jfr", "logkv", "compact", "db"))
    expect("dev.logkv.", run(*inside(f"/{INSTALLED}/runtime/bin/jfr", "summary", "db.jfr")))


def demos():
    run(*logkv("demo --count 2000"))
    run(*logkv("demo --cluster --count 200"))


def no_command_was_left_out():
    listed = set(re.findall(r"^  ([a-z]+)  ", run(*inside("logkv", "--help")), re.M))
    assert listed == commands_run, listed ^ commands_run


main(prepare, unpack_serve_and_set, service_manager_is_told_once_the_port_answers,
     scripts_json_and_search_without_a_flag, manual_and_licences,
     commands_on_a_store, shell_with_and_without_a_terminal,
     imports_in_other_charsets, node_with_scripts_and_migrate_over_tls, encrypted_backups_in_s3, flight_recorder,
     demos, no_command_was_left_out)
