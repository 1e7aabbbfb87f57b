"""Tests with an existing etcd, ZooKeeper, PostgreSQL or dmonitor server. The harness must remove its own data and keep all other
data, use the usual credentials, and report runs that exceed the server's limits as "not supported"."""
import contextlib
import csv
import json
import os
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from checking import PROGRAM, folder, in_folder
from runner import BUILD, ROOT, Skip, main, same, true, until

sys.path.insert(0, f"{ROOT}/perf/engines/servers")

import postgresql
import serve

BOTH = "workload = mixed\nduration = 100 ms\nwarmup_time = 0\nmonitors = 2\n"
PASSWORD = "plum-Tart-41"


def need(engine, program):
    if not os.path.exists(f"{BUILD}/engines/{engine}.so") or not (shutil.which(program) or os.path.exists(program)):
        raise Skip(f"the engine {engine} or its server is not installed")


@contextlib.contextmanager
def running(command, stop=signal.SIGKILL, user=None):
    with serve.start(command, subprocess.DEVNULL, user) as server:
        try:
            yield
        finally:
            server.send_signal(stop)


def start(engine, port, keys, **environment):
    with open(f"{folder}/s.ini", "w", encoding="utf-8") as file:
        file.write(f"[suite]\nrepetitions = 1\n[scenario s]\nengine = {engine}\nserver = tcp://127.0.0.1:{port}\n{keys}")
    return subprocess.Popen([PROGRAM, "run", "--no-plots", "s.ini"], cwd=folder, env={**os.environ, **environment},
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def finish(harness, status, reason=""):
    """Check the status and the reason of all runs, and return the output and the rows."""
    output = harness.communicate()[0]
    with open(f"{folder}/results/latest/performance_results_distributed.csv", encoding="utf-8") as file:
        rows = list(csv.DictReader(file))
    true(rows, output)
    for row in rows:
        true(row["status"] == status and reason in row["status_reason"] and "cannot delete" not in row["status_reason"],
             f"{row['engine']} is {row['status']}: {row['status_reason']}")
    true(PASSWORD not in output, output)
    return output, rows


def check_removal(engine, port, contents, is_working, **environment):
    """`contents()` is unchanged after a success, a killed worker and Ctrl-C."""
    before = contents()
    output, rows = finish(start(engine, port, BOTH, **environment), "ok")
    same({row["storage"] for row in rows}, {"server"})
    true("shared_memory" not in output, output)
    same(contents(), before, "after a success")
    for status in "failed", "interrupted":
        harness = start(engine.split(",")[0], port, "duration = 60 s\nwarmup_time = 1 s\nconsume_time = 1 s\nlease = 40 s\n",
                        **environment)
        until(lambda: is_working(contents()), "the workers have connected")
        if status == "failed":
            os.kill(children(harness)[0], signal.SIGKILL)
        else:
            harness.send_signal(signal.SIGINT)
        finish(harness, status)
        until(lambda: contents() == before, lambda: f"nothing remains of the run that was {status}: {contents()}", 5)


def children(harness):
    with open(f"/proc/{harness.pid}/task/{harness.pid}/children", encoding="ascii") as file:
        return [int(pid) for pid in file.read().split()]


def test_etcd():
    need("etcd", "etcdctl")
    port, peers = serve.free_port(), f"http://127.0.0.1:{serve.free_port()}"
    url, login = f"http://127.0.0.1:{port}", {"ETCDCTL_USER": "root", "ETCDCTL_PASSWORD": PASSWORD}

    def etcdctl(*words):
        return subprocess.run(["etcdctl", "--endpoints", url, "--user", f"root:{PASSWORD}", *words], capture_output=True,
                              text=True, check=True).stdout

    with running(["etcd", "--data-dir", f"{folder}/etcd", "--listen-client-urls", url, "--advertise-client-urls", url,
                  "--listen-peer-urls", peers, "--election-timeout", "100", "--heartbeat-interval", "10", "--bcrypt-cost", "4",
                  "--quota-backend-bytes", str(16 << 20), "--max-request-bytes", "500000"]):
        until(lambda: subprocess.run(["etcdctl", "--endpoints", url, "put", "performance_test/mine", "1"],
                                     capture_output=True, check=False).returncode == 0, "etcd is ready", 60)
        etcdctl("lease", "grant", "1000")
        etcdctl("user", "add", f"root:{PASSWORD}")
        etcdctl("auth", "enable")
        finish(start("etcd, etcd-grpc", port, "items = 1\n"), "failed", "set ETCDCTL_USER and ETCDCTL_PASSWORD")
        finish(start("etcd-grpc", port, "items = 1\n", ETCDCTL_USER="root:wrong"), "failed", "check ETCDCTL_USER")
        check_removal("etcd-grpc, etcd, etcd-lock", port,
                      lambda: etcdctl("get", "--prefix", "--keys-only", "") + etcdctl("lease", "list"),
                      lambda keys: "/items/" in keys, **login)
        finish(start("etcd", port, "items = 1\nlease = 1500 ms\n", **login), "not supported", "whole seconds")
        finish(start("etcd, etcd-grpc", port, "items = 1\npayload = 512 KiB\n", **login), "not supported", "--max-request-bytes")
        finish(start("etcd-grpc", port, "faults = kill\nfault_interval = 50 ms\nduration = 60 s\npayload = 64 KiB\n", **login),
               "not supported", "quota")
        for _ in range(2):
            finish(start("etcd-grpc", port, "items = 1000\npayload = 64 KiB\n", **login), "not supported", "quota of 16 MiB")
        etcdctl("put", "performance_test/mine", "2")
        same(etcdctl("alarm", "list"), "")
        true(json.loads(etcdctl("get", "performance_test/mine", "--rev", "2", "-w", "json"))["kvs"], "the history is kept")
        # The harness cannot revoke the lease of a worker that was killed before registering it, so wait for such leases to
        # expire.
        until(lambda: etcdctl("lease", "list").startswith("found 1 leases"), "only the owner's lease is left", 30)


def zookeeper_create(port, path, permissions):
    def text(value):
        return struct.pack(">i", len(value)) + value

    with socket.create_connection(("127.0.0.1", port)) as link, link.makefile("rb") as replies:
        for request in (struct.pack(">iqiq", 0, 0, 4000, 0) + text(bytes(16)),
                        struct.pack(">ii", 1, 1) + text(path) + text(b"") + struct.pack(">ii", 1, permissions)
                        + text(b"world") + text(b"anyone") + bytes(4)):
            link.sendall(text(request))
            replies.read(struct.unpack(">i", replies.read(4))[0])


def test_zookeeper():
    jar, port = "/usr/share/java/zookeeper.jar", serve.free_port()
    need("zookeeper", jar)
    with open(f"{folder}/zoo.cfg", "w", encoding="utf-8") as file:
        file.write(f"dataDir={folder}/data\nclientPortAddress=127.0.0.1\nclientPort={port}\ntickTime=2000\nforceSync=no\n"
                   "maxClientCnxns=16\nadmin.enableServer=false\n")

    def nodes():
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), 2) as link:
            link.sendall(b"srvr")
            return re.findall(r"Node count: (\d+)", link.makefile().read())
        return []

    with running(["java", "-XX:-UsePerfData", "-XX:TieredStopAtLevel=1", "-cp", jar,
                  "org.apache.zookeeper.server.ZooKeeperServerMain", f"{folder}/zoo.cfg"]):
        until(nodes, "ZooKeeper is ready", 60)
        zookeeper_create(port, b"/performance_test-mine", 31)
        zookeeper_create(port, b"/read-only", 1)
        before = nodes()
        check_removal("zookeeper", port, nodes, lambda count: int(count[0]) > int(before[0]) + 2)
        finish(start("zookeeper", f"{port}/performance_test-mine", "items = 5\n"), "ok")
        finish(start("zookeeper", f"{port}/read-only", "items = 1\n"), "not supported", "authentication")
        finish(start("zookeeper", port, "items = 1\nlease = 1 s\n"), "not supported", "lease = 4000 ms")
        finish(start("zookeeper", port, "items = 1\npayload = 1 MiB\n"), "not supported", "jute.maxbuffer")
        # The workers must be refused for exceeding ZooKeeper's connection limit. It counts connections with a delay, so workers
        # that connect at once might all be accepted. Therefore fill the limit with other connections first.
        with contextlib.ExitStack() as others:
            until(lambda: others.enter_context(socket.create_connection(("127.0.0.1", port))) and not nodes(), "it is full")
            finish(start("zookeeper", port, "items = 1\nconsumers = 17\n"), "not supported", "maxClientCnxns")
        until(lambda: nodes() == before, "only the owner's nodes are left")


def test_postgresql():
    programs = os.path.dirname(os.path.realpath(postgresql.program("postgres")))
    user, port = postgresql.someone(), serve.free_port()
    need("postgresql", f"{programs}/postgres")
    home = tempfile.mkdtemp(dir="/tmp")  # not TMPDIR, which the server's user may be unable to access
    login = {"PGUSER": "ann", "PGPASSWORD": PASSWORD, "PGDATABASE": "shop"}

    def psql(database, *commands):
        return subprocess.run([f"{programs}/psql", "-h", home, "-p", str(port), "-U", "root", "-At", database,
                               *(f"--command={command}" for command in commands)],
                              capture_output=True, text=True, check=False).stdout

    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, home)
        if user is not None:
            os.chown(home, user.pw_uid, user.pw_gid)
        serve.start([f"{programs}/initdb", "-D", f"{home}/data", "-U", "root", "--auth-local=trust", "--auth-host=scram-sha-256",
                     "--no-sync", "--no-locale"], subprocess.DEVNULL, user).wait()
        stack.enter_context(running([f"{programs}/postgres", "-D", f"{home}/data", "-h", "127.0.0.1", "-p", str(port), "-k", home,
                                     "-F", "-N", "20"], signal.SIGQUIT, user))
        until(lambda: psql("postgres", "SELECT 1"), "PostgreSQL is ready", 60)
        psql("postgres", f"CREATE USER ann PASSWORD '{PASSWORD}'", "CREATE DATABASE shop OWNER ann")
        psql("shop", "CREATE TABLE slots AS SELECT 1")

        def contents():
            return psql("shop", "SELECT nspname FROM pg_namespace ORDER BY 1", "TABLE slots")

        before = contents()
        check_removal("postgresql", port, contents, lambda schemas: schemas != before, **login)
        finish(start("postgresql", port, "items = 1\n", PGUSER="ann"), "failed", "PGPASSWORD")
        with open(os.open(f"{folder}/pgpass", os.O_CREAT | os.O_WRONLY, 0o600), "w", encoding="utf-8") as file:
            file.write(f"*:*:*:ann:{PASSWORD}\n")
        finish(start("postgresql", port, "items = 1\n", PGUSER="ann", PGPASSFILE=f"{folder}/pgpass"), "failed", "set PGDATABASE")
        finish(start("postgresql", port, "items = 1\n", PGSSLMODE="require", **login), "failed", "SSL")
        finish(start("postgresql", port, "items = 1\nconsumers = 20\n", **login), "not supported", "max_connections")
        same(contents(), before)


def test_monitor_server():
    port = serve.free_port()

    def dmonitor(*words):
        return subprocess.run([f"{BUILD}/dmonitor", "--server", f"tcp://127.0.0.1:{port}", *words], capture_output=True, text=True,
                              check=False).stdout

    with running([f"{BUILD}/monitor_server", "--bind", f"tcp://127.0.0.1:{port}", "--max-queue-bytes", "100000", "--in-memory"],
                 signal.SIGTERM):
        dmonitor("set", "mine", "x", "1")
        before = dmonitor("list") + dmonitor("queues")
        true("mine" in before, before)
        harness = start("monitor", port, "workload = lock\nprocesses = 1\nhold = 30 s\nduration = 60 s\nwarmup_time = 1 s\n")
        until(lambda: re.search(r"\d s .*locker", dmonitor("list")), "the worker has held the monitor for a second")
        os.kill(children(harness)[0], signal.SIGKILL)
        finish(harness, "failed")
        finish(start("monitor", port, "storage = server\npayload = 64 KiB\nitems = 9\nconsume_time = 1 s\n"),
               "not supported", "--max")
        same(dmonitor("list") + dmonitor("queues"), before)


if __name__ == "__main__":
    main(in_folder)
