#!/usr/bin/env python3
"""Runs the engine's tests and the command under Wine, on the JDK 24, which is conda-forge's newest for Windows."""
import os
import pty
import re
import shutil
import subprocess
from pathlib import Path

from suite import CHECKOUT, attempt, expect, log, main, run, start, wait_for

TESTS = "target/wine-tests"
COMMAND = "target/wine-24"
# Not a release, which would refuse ScopedValue as a preview API.
JAVA_24 = ("-Dmaven.compiler.release=", "-Dmaven.compiler.source=24", "-Dmaven.compiler.target=24")
DRIVE = Path("prefix/drive_c")
EXCLUSIONS = CHECKOUT / "tests/packaging/wine-exclusions.txt"
RUNNER = "dev.logkv.tests.platform.OtherSystemsTest$Runner"
SCANNED_SECONDS = 120
PORT = 6380
TEXT = "café Ωж"


def prepare() -> None:
    tools = Path(os.environ["TEST_TOOLS"])
    assert (tools / "wine/installed").exists(), "Wine is missing; ./dev install installs it"
    Path("tools").symlink_to(tools)
    print("building the tests and the command for Java 24")
    copy_tests()
    copy_command()


def copy_tests() -> None:
    run("./mvnw", "-B", "-q", f"-Dlogkv.output={TESTS}", *JAVA_24, "-Dtest=None",
        "-Dsurefire.failIfNoSpecifiedTests=false", f"-Dmdep.outputFile={TESTS}/class-path", "-pl", "tests/engine", "-am",
        "package", "dependency:build-classpath", cwd=CHECKOUT)
    (DRIVE / "tests/lib").mkdir(parents=True)
    for jar in (CHECKOUT / "tests/engine" / TESTS / "class-path").read_text().split(":"):
        if jar.endswith(".jar"):
            shutil.copy(jar, DRIVE / "tests/lib")
    for module in "engine", "tests/engine":
        shutil.copytree(CHECKOUT / module / TESTS / "test-classes", DRIVE / "tests/classes", dirs_exist_ok=True)
    for name in run("git", "ls-files", cwd=CHECKOUT).splitlines():
        (DRIVE / "source" / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(CHECKOUT / name, DRIVE / "source" / name)


def copy_command() -> None:
    """Lays out the portable archive, with a launcher that accepts Java 24."""
    run("./mvnw", "-B", "-q", f"-Dlogkv.output={COMMAND}", *JAVA_24, "-DskipTests", "-pl", "cli", "-am",
        "package", cwd=CHECKOUT)
    shutil.copytree(CHECKOUT / "cli" / COMMAND / "lib", DRIVE / "logkv/lib")
    shutil.copytree(CHECKOUT / "packaging/launcher", DRIVE / "logkv/launcher")
    shutil.copy(CHECKOUT / "cli" / COMMAND / "jars.list", DRIVE / "logkv/launcher")
    launcher = (CHECKOUT / "logkv.cmd").read_bytes()
    assert b" geq 25 " in launcher
    (DRIVE / "logkv/bin").mkdir()
    (DRIVE / "logkv/bin/logkv.cmd").write_bytes(launcher.replace(b" geq 25 ", b" geq 24 "))


def wine(*command: str, directory: str = "", term: str = "") -> list[str]:
    """Returns the command line that runs a Windows program in a directory of drive C:."""
    tools = Path("tools").resolve()
    Path("tmp").mkdir(exist_ok=True)
    mounts = ["--bind", str(tools / "wine"), "/", "--dev", "/dev", "--proc", "/proc", "--bind", "tmp", "/tmp",
              "--bind", "prefix", "/mnt", "--ro-bind", f"{tools}/windows-24/Library/lib/jvm", "/mnt/drive_c/jdk-24"]
    return ["bwrap", *mounts, "--chdir", f"/mnt/drive_c/{directory}", "/usr/bin/env", "PATH=/usr/bin", "HOME=/tmp",
            "WINEPREFIX=/mnt", "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml=", r"JAVA_HOME=C:\jdk-24",
            "JAVA_TOOL_OPTIONS=-XX:-PrintWarnings",  # warnings about calls that Wine lacks would go to standard output
            *([f"TERM={term}"] if term else []), *command]


def logkv(*arguments: str, term: str = "") -> list[str]:
    return wine("wine", "cmd", "/c", r"C:\logkv\bin\logkv.cmd", *arguments, term=term)


def start_tests(name: str, selection: str, omitted_tag: str = "", seconds: int = 0) -> subprocess.Popen[bytes]:
    (DRIVE / f"{name}.args").write_text(f'{RUNNER} "{selection}" {omitted_tag}')
    process: subprocess.Popen[bytes] = start(name, *wine(
        "wine", r"C:\jdk-24\bin\java.exe", "-ea", "-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED", r"-Dlogkv.root=C:\source",
        f"-Dlogkv.seconds={seconds}", "-cp", r"C:\tests\classes;C:\tests\lib\*", rf"@C:\{name}.args",
        directory="source/tests/engine"))
    return process


def await_tests(**running: subprocess.Popen[bytes]) -> None:
    failed = [name for name, process in running.items() if process.wait() != 0]
    assert not failed, "\n".join(log(name)[max(log(name).rfind("Failures ("), 0):] for name in failed)
    for name in running:
        passed = re.findall(r"^([1-9]\d*) tests passed", log(name), re.MULTILINE)
        assert passed, f"no test has run:\n{log(name)}"
        print(*re.findall(r"^seed \d+: \d+ writes.*\n", log(name), re.MULTILINE), f"{passed[-1]} passed, 0 failed", sep="")


def wine_starts() -> None:
    # Wine's services inherit the streams of the first program, so those must not be pipes.
    assert start("wine", *wine("wineserver", "--persistent")).wait() == 0, log("wine")
    assert start("wine", *wine("wine", "wineboot")).wait() == 0, log("wine")
    Path("prefix/dosdevices/z:").unlink()  # through it, the engine would find Linux's /proc


def engine_tests_pass() -> None:
    lines = [line for line in EXCLUSIONS.read_text().splitlines() if line and not line.startswith("#")]
    assert all(line.partition(": ")[2] for line in lines), f"a line of {EXCLUSIONS} gives no reason"
    included = "".join(f"(?!{line.partition(': ')[0]}$)" for line in lines)
    await_tests(first=start_tests("first", included + "[A-R].*", "long"),
                second=start_tests("second", included + "[S-Z].*", "long"))


def writer_survives_kills_readers_and_a_scanner() -> None:
    await_tests(scanned=start_tests("scanned", "ScannedStoreTest#.*", seconds=SCANNED_SECONDS))


def demo_loses_no_write() -> None:
    run(*logkv("demo", "--count=20000"))


def import_backup_and_restore_keep_the_text() -> None:
    (DRIVE / "places.csv").write_text(f"id,name\n1,{TEXT}\n2,plain\n", encoding="utf-8")
    run(*logkv("import", "--key=id", "places", "places.csv"))
    run(*logkv("backup", "places", "backups"))
    run(*logkv("restore", "backups", "restored"))
    expect(TEXT, run(*logkv("get", "restored", "1")))


def console_shows_the_text() -> None:
    for store, shown in ("restored", TEXT), ("café", "café"):  # a value on standard output; an error's message
        screen, terminal = pty.openpty()
        process = subprocess.Popen(logkv("get", store, "1"), stdin=terminal, stdout=terminal, stderr=terminal)
        os.close(terminal)
        output = b""
        try:
            while piece := os.read(screen, 4096):
                output += piece
        except OSError:
            pass  # Linux reports the end of a terminal's output as an error
        process.wait()
        os.close(screen)
        expect(shown, output.decode(errors="replace").replace("\x1b[1C", " "))


def redirected_help_has_no_colors() -> None:
    text = run(*logkv("get", "--help", term="xterm"))
    assert "Usage" in text and "\x1b" not in text, text


def redis(*command: str) -> str:
    return str(attempt("redis-cli", "-p", PORT, *command).stdout).strip()


def start_server() -> subprocess.Popen[bytes]:
    server: subprocess.Popen[bytes] = start("server", *logkv("serve", "served", f"--port={PORT}"))
    wait_for("the server", lambda: server.poll() is not None or redis("ping") == "PONG", 60)
    assert server.poll() is None, log("server")
    return server


def server_keeps_writes_through_a_kill() -> None:
    server = start_server()
    expect("OK", redis("set", "greeting", TEXT))
    expect("2", redis("zadd", "scores", "12", "ada", "31", "grace"))
    run(*wine("wine", "taskkill", "/f", "/im", "java.exe"))
    server.wait(60)
    server = start_server()
    expect(TEXT, redis("get", "greeting"))
    expect("grace\nada", redis("zrevrange", "scores", "0", "-1"))
    run(*logkv("backup", "served", "served-backups"))
    redis("shutdown")
    assert server.wait(60) == 0, log("server")


if __name__ == "__main__":
    main(prepare, wine_starts, demo_loses_no_write, import_backup_and_restore_keep_the_text, console_shows_the_text,
         redirected_help_has_no_colors, server_keeps_writes_through_a_kill, engine_tests_pass,
         writer_survives_kills_readers_and_a_scanner)
