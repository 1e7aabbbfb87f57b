"""Servers are taken from PATH, and the results name their versions."""
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from checking import execute, folder, in_folder
from external_runs import TOY, cells, run, write
from runner import ROOT, Skip, main, same, true

SERVERS = ROOT / "perf/engines/servers"
PROGRAMS = {"redis": "redis-server", "valkey": "valkey-server", "nats": "nats-server", "etcd": "etcd", "beanstalkd": "beanstalkd",
            "postgresql": "postgres", "zookeeper": "zkServer.sh", "rabbitmq": "rabbitmq-server", "skip_locked": "postgres"}
NAMES = {"redis": "Redis", "nats": "nats-server", "etcd": "etcd", "beanstalkd": "beanstalkd", "postgresql": "PostgreSQL",
         "zookeeper": "ZooKeeper", "syncmanager": "Python"}


def first_line(system, *options, **environment):
    script = SERVERS / f"{system}.py"
    command = [script] if script.exists() else [SERVERS / "external.py", "--file", ROOT / f"configs/engines/{system}.py"]
    with tempfile.TemporaryDirectory() as place, subprocess.Popen(
            [sys.executable, "-B", *command, "--folder", place, "--durability", "relaxed", *options], stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL, text=True, env=os.environ | environment) as process:
        line = process.stdout.readline()
        process.terminate()
    return line


def is_taken_from_path(system):
    """Check that the server is found through PATH, even if PATH has only a symbolic link to it."""
    for name in PROGRAMS[system], "initdb":
        write(f"real/{name}", "#!/bin/sh\necho the chosen installation\n[ x$1 = x--version ]\n")
        os.chmod(f"{folder}/real/{name}", 0o755)
    for module in "pika", "psycopg2":
        write(f"bin/{module}.py", "")
    os.symlink(f"../real/{PROGRAMS[system]}", f"{folder}/bin/{PROGRAMS[system]}")
    os.chmod(folder, 0o755)  # PostgreSQL refuses to run as root, so another user needs access
    line = first_line(system, PATH=f"{folder}/bin:{os.environ['PATH']}", PYTHONPATH=f"{folder}/bin")
    true(line.endswith("the log: the chosen installation\n"), line)


def reports_its_version(system):
    line = first_line(system, "--report-version", SYNCMANAGER_AUTHKEY=os.urandom(16).hex())
    if line.startswith("absent"):
        raise Skip(line.strip())
    true(re.fullmatch(rf"listening \S+\t{NAMES[system]} \d+\.\S+\n", line), line)


def measure(version, repetitions=6):
    shutil.copy(TOY, f"{folder}/toy.py")
    write("e.py", "import os, toy\nClient = toy.Client\ndef launch(place, log):\n"
          "    place.version = os.environ['TOY_VERSION']\n    return toy.launch(place, log)\n")
    rows = run(f"items = 5; repetitions = {repetitions}", file="e.py", TOY_VERSION=version)
    return cells(rows, "server_version"), os.path.realpath(f"{folder}/out/latest")


def prints(text, *command):
    done = execute(*command)
    true(text in " ".join((done.stdout + done.stderr).split()), done.stdout + done.stderr)


def test_results_and_comparisons_name_the_versions():
    (versions, old), (_, new) = measure("Toy <1>"), measure("Toy 2")
    same(versions, [("Toy <1>",)] * 6)
    prints("Servers: Toy <1>", "show", old)
    prints("Servers: Toy &lt;1&gt;", "report", old, "-o", "-")
    prints("servers: Toy <1>", "compare", old, new)
    prints("different servers: Toy <1> in base, Toy 2 in new", "show", f"{new}/comparison.csv")
    prints("server_version is Toy <1> and Toy 2", "merge", "-o", "merged", old, new)
    # Imitate a server upgrade between a run and its resumption.
    table = pathlib.Path(new, "performance_results_distributed.csv")
    table.write_text(table.read_text().replace("Toy 2", "Toy 3", 1))
    prints("differ in server_version", "show", new)
    prints("differ in server_version", "compare", old, new)


def test_a_version_is_one_short_line():
    same(measure('a,"\tb\n' + "ż" * 400, 1)[0][0], ('a," b ' + "ż" * 28,))


if __name__ == "__main__":
    main(in_folder, {f"{system}_{case.__name__}": functools.partial(case, system)
                     for case, systems in ((is_taken_from_path, PROGRAMS), (reports_its_version, NAMES)) for system in systems})
