"""Trials of the command line: command.py DIRECTORY import|tutorials|serve LAUNCHER OLD_CHECKOUT."""

import os
import re
import resource
import socket
import subprocess
import sys
import time
from datetime import UTC, datetime
from pathlib import Path

directory, variant, launcher, old = Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3]), Path(sys.argv[4])


def report(name, value):
    print(f"{name}\t{value:.4f}", flush=True)


def children_millis():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


def import_times(store, times):
    """Imports a reading for each time, and returns whether the command succeeded."""
    table = directory / "readings.csv"
    table.write_text("sensor,time,celsius\n" + "".join(f"s{row},{at},21.5\n" for row, at in enumerate(times)))
    command = [launcher, "import", directory / store, table, "--key", "sensor", "--time-key", "time"]
    return subprocess.run(command, stdout=sys.stderr).returncode == 0


def try_imports():
    rows = range(1_780_000_000, 1_780_200_000)
    for name, times in {
        "seconds": rows,
        "ISO times": [datetime.fromtimestamp(at, UTC).isoformat() for at in rows],
    }.items():
        began = children_millis()
        if not import_times(name, times):
            sys.exit(f"the import of {name} failed")
        report(f"200,000 rows with {name}, CPU ms", children_millis() - began)
    # All rows of a job have its time. On some of these days, the digits also read as a date.
    for day in ("2026-06-15", "2027-01-30", "2030-04-01", "2038-01-20"):
        midnight = int(datetime.fromisoformat(day).replace(tzinfo=UTC).timestamp())
        jobs = [[midnight + 3600 * hour] * 20 for hour in (0, 1, 6)]
        report(f"refused jobs of 3 on {day}", sum(not import_times(day, job) for job in jobs))


def try_tutorials():
    """Runs the commands of the old pages, whose output has '...' for any text, and omits notes and warnings."""
    # Until 0.9.0, the launcher had the engine's jar in the engine's own directory.
    engine = next(launcher.parent.glob("cli/target/launcher/lib/logkv-[0-9]*.jar"),
                  launcher.parent / "engine/target/launcher/logkv.jar")
    environment = os.environ | {
        "PATH": os.pathsep.join([str(launcher.parent), os.environ["JAVA_HOME"] + "/bin", os.environ["PATH"]]),
        "EXAMPLES": str(old / "examples"),
        "CLASSPATH": f"{engine}:.",
    }
    for page in ("embed", "inventory", "market"):
        (directory / page).mkdir()
        blocks = re.findall(r"```console\n(.*?)```", (old / f"docs/start/{page}.md").read_text(), re.DOTALL)
        differences = 0
        began = children_millis()
        for step in re.split(r"(?m)^\$ ", "".join(blocks))[1:]:
            command, expected = step.split("\n", 1)
            output = subprocess.run(
                ["bash", "-c", command],
                cwd=directory / page,
                env=environment,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
            ).stdout
            output = re.sub(r"(?m)^(logkv: |WARNING: |.* dev\.logkv\.\S+ write$).*\n", "", output)
            if not re.fullmatch(".*".join(map(re.escape, expected.split("..."))), output, re.DOTALL):
                differences += 1
                print(f"{command} printed {output}", file=sys.stderr)
        report(f"{page}: steps with another output", differences)
        report(f"{page}: CPU ms", children_millis() - began)


def ping(port):
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=10) as connection:
            connection.sendall(b"PING\r\n")
            return connection.recv(16) == b"+PONG\r\n"
    except OSError:
        return False


def try_server():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    began = time.monotonic()
    server = subprocess.Popen([launcher, "serve", directory / "store", "--port", str(port), "--no-warm-up"])
    try:
        while not ping(port):
            if server.poll() is not None or time.monotonic() - began > 30:
                sys.exit("the server did not start")
            time.sleep(0.01)
        report("until the first reply, ms", 1000 * (time.monotonic() - began))
        time.sleep(2)
        status = dict(line.split(":", 1) for line in Path(f"/proc/{server.pid}/status").read_text().splitlines())
        report("idle resident memory, MiB", int(status["VmRSS"].split()[0]) / 1024)
        report("threads", int(status["Threads"]))
    finally:
        server.terminate()
        server.wait()
    report("start and stop, CPU ms", children_millis())


{"import": try_imports, "tutorials": try_tutorials, "serve": try_server}[variant]()
