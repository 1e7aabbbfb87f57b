"""Tests of what operators do to an etcd journal: the procedures in docs/failover.md, interrupted commands, and edited keys."""
import json
import os
import re
import shutil
import signal
import socket
import sqlite3
import subprocess
import sys
import threading
import time
from contextlib import closing, contextmanager

sys.dont_write_bytecode = True

from clients import Polling
from etcds import Etcd, encode, need_etcd
from runner import BUILD, ROOT, Skip, main, same, until
from serving import with_server
from test_etcd import dmonitor, through
from test_etcd_client import enable_authentication, fails, read, refused, write

PAGE = (ROOT / "docs/failover.md").read_text()
TRUSTED_S = 1.9  # after sending a successful commit to etcd, a server assumes for this long that it is still the leader
MANY = {f"v{i}": b"new" for i in range(1300)}  # more rows than one transaction takes


def start_standby(etcd, number):
    """Start server `number` as a standby, and wait until it has seen the leader."""
    requests = []
    etcd.start(number, *through(lambda path, fields: requests.append(path) or etcd.forward(path, fields)))
    until(lambda: len(requests) > 2, "the standby polls")


def leader_lease(etcd):
    return {"ID": etcd.ask("kv/range", key="leader")["kvs"][0]["lease"]}


def check_deposition(depose, *, cut_off):
    """After `depose` removes the leader, the old server must exit even if idle. Its successor must not serve until the old server
    can no longer reply to clients."""
    turns, connected = [], threading.Event()
    with Etcd() as etcd:
        def answer(path, fields):
            received = time.monotonic()
            response = etcd.forward(path, fields) if connected.is_set() else None
            if "failure" in fields and response and response.get("succeeded"):
                turns.append(received)
            return response

        connected.set()
        etcd.start(0, *through(answer))
        etcd.serves(0)
        write(etcd.sockets[0], {"a": b"1"})
        start_standby(etcd, 1)
        if cut_off:
            connected.clear()
        assert depose(etcd)
        etcd.serves(1)
        assert time.monotonic() > turns[-1] + TRUSTED_S
        connected.set()
        etcd.logs(0, "lost leadership")
        same((etcd.servers[0].wait(20), read(etcd.sockets[1])), (1, {"a": b"1"}))


def need_etcdctl():
    if shutil.which("etcdctl") is None:
        raise Skip("etcd-client is not installed")


def test_the_leader_key_is_deleted(_):
    check_deposition(lambda etcd: etcd.ask("kv/deleterange", key="leader"), cut_off=False)


def test_the_leader_key_is_overwritten(_):
    check_deposition(lambda etcd: etcd.ask("kv/put", key="leader", value="another"), cut_off=False)


def test_the_lease_of_an_isolated_server_is_revoked(_):
    check_deposition(lambda etcd: etcd.post("lease/revoke", leader_lease(etcd)), cut_off=True)


def test_a_released_server_loses_its_lease_with_its_key(_):
    """A leader of release 0.2.0 does not notice that its leader key is deleted: it checks only its etcd lease. So its successor
    must revoke that lease, and wait TRUSTED_S for the old leader to stop. Here the successor fails on a corrupt row, and the next
    server must still wait."""
    with Etcd() as etcd:
        lease = {"ID": etcd.post("lease/grant", {"TTL": 600})["ID"]}
        etcd.post("kv/put", {"key": encode("test/leader"), "lease": lease["ID"]})
        etcd.ask("kv/put", key="rows/corrupt", value="?")
        start_standby(etcd, 0)
        deleted = time.monotonic()
        etcd.ask("kv/deleterange", key="leader")
        same((etcd.servers[0].wait(20), etcd.post("lease/timetolive", lease)["TTL"]), (1, "-1"))
        etcd.ask("kv/deleterange", key="rows/corrupt")
        etcd.start(1)
        etcd.serves(1)
        assert time.monotonic() > deleted + TRUSTED_S
        etcd.end(1, signal.SIGTERM)
        same(etcd.ask("kv/range", key="turn")["kvs"][0]["value"], encode("0 stopped"), "the next server need not wait")


def test_deleted_rows_are_rewritten_and_a_deleted_journal_is_noticed(_):
    with Etcd() as etcd:
        etcd.start(0)
        etcd.serves(0)
        write(etcd.sockets[0], {"a": b"1"})
        etcd.ask("kv/deleterange", key="rows/variable\tdoor\ta")
        etcd.logs(0, "another program deleted 1 of the rows")
        etcd.end(0, signal.SIGTERM)
        etcd.start(0)
        etcd.serves(0)
        same(read(etcd.sockets[0]), {"a": b"1"})
        etcd.ask("kv/deleterange", key="", range_end="~")
        etcd.logs(0, "the journal was deleted or etcd was restored")


def test_nested_names_are_separate_journals(_):
    with Etcd() as etcd:
        for expected in {}, {"a": b"1"}:
            for suffix in "/servers", "/turn", "":
                etcd.start(0, "--journal", etcd.journal + suffix)
                etcd.serves(0)
                same(read(etcd.sockets[0]), expected)
                write(etcd.sockets[0], {"a": b"1"})
                etcd.end(0, signal.SIGTERM)
            same(etcd.run("--backup", etcd.folder + "/copy")[0], 0)
            same(etcd.run("--restore", etcd.folder + "/copy")[0], 0)
        for suffix in "/rows", "/pieces/a":
            refused(etcd, "reserved for the journal test", "--journal", etcd.journal + suffix)


def test_a_backup_is_consistent_at_each_step_of_a_large_commit(_):
    """Replays a server's transactions one by one, and compacts etcd after each request of the backup."""
    turns, counts = [], []
    with Etcd() as etcd:
        def compacting(path, fields):
            response = etcd.forward(path, fields)
            etcd.post("kv/compaction", {"revision": etcd.ask("kv/put", key="other")["header"]["revision"]})
            return response

        def recording(path, fields):
            response = etcd.forward(path, fields)
            if "failure" in fields and response.get("succeeded"):
                turns.append({"success": fields["success"]})
            return response

        etcd.start(0, *through(recording))
        etcd.serves(0)
        write(etcd.sockets[0], MANY)
        etcd.end(0)
        etcd.ask("kv/deleterange", key="", range_end="~")
        for turn in turns:
            assert etcd.post("kv/txn", turn)
            status, output = etcd.run(*through(compacting), "--backup", etcd.folder + "/copy")
            same(status, 0, output)
            with closing(sqlite3.connect(etcd.folder + "/copy")) as copy:
                counts += copy.execute("SELECT count(*) FROM rows WHERE CAST(key AS TEXT) LIKE 'variable%'").fetchone()
        same((set(counts), counts), ({0, len(MANY)}, sorted(counts)))


def test_an_interrupted_restore_is_never_served(_):
    with Etcd() as etcd:
        def answer(path, fields):
            response = etcd.forward(path, fields)
            if "request_txn" in json.dumps(fields):
                etcd.servers[1].kill()
            return response

        copy = etcd.folder + "/copy"
        etcd.start(0)
        etcd.serves(0)
        write(etcd.sockets[0], MANY)
        same(etcd.run("--backup", copy)[0], 0)
        write(etcd.sockets[0], {"later": b"1"})
        fails(etcd.run("--restore", copy), "is in use by a server on " + socket.gethostname())
        etcd.end(0, signal.SIGTERM)
        etcd.start(1, *through(answer), "--restore", copy)
        same(etcd.servers[1].wait(20), -signal.SIGKILL)
        refused(etcd, "run --restore again")
        fails(etcd.run("--backup", copy), "run --restore again")
        same(etcd.run("--restore", copy)[0], 0)
        etcd.start(0)
        etcd.serves(0)
        assert read(etcd.sockets[0]) == MANY


def script(etcd, text, member=0):
    """Return the shell block of docs/failover.md that contains `text`, rewritten with this cluster's addresses."""
    block, = (block for block in re.findall(r"```sh\n(.*?)```", PAGE, re.S) if text in block)
    block = re.sub(r"(--name |urls http://)e1", rf"\g<1>e{member + 1}", block).replace("restored", f"restored{member}")
    for number, command in enumerate(etcd.commands):
        name, peer = f"e{number + 1}", command[command.index("--listen-peer-urls") + 1]
        block = block.replace(f"{name}:2379", f"127.0.0.1:{etcd.ports[number]}").replace(f"http://{name}:2380", peer)
        block = re.sub(rf"\b{name}\b", f"m{number}", block)
    return block if shutil.which("etcdutl") else block.replace("etcdutl", "etcdctl")


def follow(etcd, text, member=0, **environment):
    done = subprocess.run(["sh", "-ec", script(etcd, text, member)], cwd=etcd.folder, capture_output=True, text=True,
                          env={**os.environ, "ETCDCTL_ENDPOINTS": f"127.0.0.1:{etcd.ports[0]}", **environment})
    same(done.returncode, 0, done.stderr)
    return done.stdout


@contextmanager
def counting(etcd):
    """Increments a counter in the background. Yields the fencing tokens, and a function that waits for progress."""
    tokens, stop = [], threading.Event()

    def count():
        counter = dmonitor.DistributedMonitor("counter", etcd.all)
        while not stop.wait(0.005):
            with counter:
                same(counter.variables.get("n", 0), len(tokens))
                counter.variables["n"] = len(tokens) + 1
                token = counter.token
            tokens.append(token)

    def progress():
        before = len(tokens)
        until(lambda: len(tokens) > before + 5, "the counter advances", 30)

    thread = threading.Thread(target=count, daemon=True)
    thread.start()
    progress()
    yield tokens, progress
    progress()
    stop.set()
    thread.join()
    same(tokens, sorted(set(tokens)))


def test_the_procedures_in_the_manual(_):
    need_etcdctl()
    os.environ["PATH"] = BUILD + os.pathsep + os.environ["PATH"]
    with Etcd(members=3, options=["--bcrypt-cost", "4"]) as etcd:
        command = f'exec {script(etcd, "--bind").strip()} "$@"'
        etcd.command = lambda number: ["sh", "-c", command.replace("tcp://*:5555", etcd.sockets[number]), "sh"]
        follow(etcd, "role add", PASSWORD="secret")
        enable_authentication(etcd)
        os.environ["ETCDCTL_USER"] = "dmonitor:secret"
        etcd.start(0)
        etcd.serves(0)
        owner = dmonitor.DistributedMonitor("door", etcd.all)
        owner.enter()
        with counting(etcd) as (tokens, progress):
            follow(etcd, "dmonitor2", ETCDCTL_USER="root:secret", PASSWORD="new")
            os.environ["ETCDCTL_USER"] = "dmonitor2:new"
            etcd.start(1, "--log")
            etcd.logs(1, "standing by")
            same(follow(etcd, "dmonitor/leader"), f"{socket.gethostname()} (pid {etcd.servers[0].pid})\n")
            assert "stepped down" in follow(etcd, "--step-down")
            same(etcd.servers[0].wait(20), 1)
            etcd.serves(1)
            follow(etcd, "user delete", ETCDCTL_USER="root:secret")
            progress()
            owner.check()
            saved = len(tokens)
            follow(etcd, "snapshot save", ETCDCTL_USER="root:secret")
        for process in etcd.servers[1], *etcd.members:
            process.kill()
            process.wait()
        for member in range(3):
            follow(etcd, "snapshot restore", member)
            etcd.commands[member] += "--data-dir", f"{etcd.folder}/restored{member}"
            etcd.start_member(member)
        until(lambda: etcd.post("auth/authenticate", {"name": "root", "password": "secret"}), "etcd is running", 30)
        follow(etcd, "stale.backup")
        etcd.start(0)
        etcd.serves(0)
        with Polling(etcd.sockets[0], "next") as client:
            same(client.enter("door")["abandoned"], True)
        with dmonitor.DistributedMonitor("counter", etcd.sockets[0]) as counter:
            assert saved <= counter.variables["n"] < len(tokens) and counter.token > tokens[-1]


def test_a_restore_respects_the_quota(_):
    need_etcdctl()
    with Etcd(options=["--quota-backend-bytes", "2500000", "--backend-batch-limit", "1"]) as etcd:
        small, large = etcd.folder + "/small", etcd.folder + "/large"
        etcd.start(0)
        etcd.serves(0)
        for copy, value in (small, b"1"), (large, bytes(1000000)):
            write(etcd.sockets[0], {"a": value})
            same(etcd.run("--backup", copy)[0], 0)
        etcd.end(0, signal.SIGTERM)
        turns = etcd.turns()
        fails(etcd.run("--restore", large), "--quota-backend-bytes")
        same(etcd.turns(), turns)
        until(lambda: not etcd.ask("kv/put", key="ballast", value="x" * 100000), "etcd is full")
        fails(etcd.run("--restore", small), "compact")
        for _ in range(3):  # etcd may still report a lack of space after the first "alarm disarm"
            follow(etcd, "alarm disarm")
            status, output = etcd.run("--restore", small)
            if "database space exceeded" not in output:
                break
        same(status, 0, output)


def test_a_server_without_a_standby_does_not_step_down(_):
    with Etcd() as etcd:
        fails(etcd.run("--step-down"), "has no active server")
        etcd.start(0)
        etcd.serves(0)
        fails(etcd.run("--step-down"), "no standby offered to take over")
        same((etcd.ask("kv/range", key="step-down").get("kvs"), read(etcd.sockets[0])), (None, {}))


def test_a_restarted_server_yields_to_its_successor(_):
    """A server that has stepped down and restarted must leave the chosen standby time to take over. That standby does not exist
    here, so the server becomes the leader again after a delay."""
    with Etcd() as etcd:
        etcd.start(0)
        etcd.serves(0)
        etcd.ask("kv/put", key="step-down", value="elsewhere")
        etcd.logs(0, "handing over to the standby on elsewhere")
        same(etcd.servers[0].wait(20), 1)
        restarted = time.monotonic()
        etcd.start(0)
        etcd.serves(0)
        assert time.monotonic() > restarted + TRUSTED_S
        same(read(etcd.sockets[0]), {})


if __name__ == "__main__":
    main(with_server, setup=need_etcd, jobs=3)
