"""Tests that files written by earlier releases open without loss. released/write.py produced them."""
import csv
import ctypes
import errno
import gzip
import io
import json
import os
import pathlib
import re
import subprocess
import sys
from contextlib import contextmanager

sys.dont_write_bytecode = True

from clients import Polling, writing
from etcds import Etcd
from runner import BUILD, ROOT, main, same
from serving import Server, status, with_server

import dmonitor

RELEASED = ROOT / "monitor/test/released"
VERSIONS = sorted(path.name for path in RELEASED.glob("*.*.*"))
WITH_JOURNAL = VERSIONS[VERSIONS.index("0.2.0"):]
RESULTS = "results/performance_results_distributed.csv"
LIBRARY = ctypes.CDLL(f"{BUILD}/libdmonitor.so")


def unpacked(server, versions=VERSIONS):
    """Yields each version while the working directory holds a copy of its files."""
    os.umask(0o077)
    for version in versions:
        for packed in (RELEASED / version).rglob("*.gz"):
            plain = server.folder / packed.relative_to(RELEASED).with_suffix("")
            plain.parent.mkdir(parents=True, exist_ok=True)
            plain.write_bytes(gzip.decompress(packed.read_bytes()))
        os.chdir(f"{server.folder}/{version}")
        yield version


def read(path):
    return pathlib.Path(path).read_text()


def output(program, *words, expected=0):
    done = subprocess.run([f"{BUILD}/{program}", *words], capture_output=True, text=True)
    same(done.returncode, expected, f"{os.getcwd()}: {done.stdout}{done.stderr}")
    return done.stdout


@contextmanager
def serving(*options):
    server = Server(f"{BUILD}/monitor_server", "--log", *options)
    try:
        yield server
    finally:
        same(server.end(), [])


def connect(server):
    session = ctypes.c_void_p()
    same(LIBRARY.dmonitor_connect(server.tcp.encode(), None, ctypes.byref(session)), 0)
    return session


def test_records_with_every_action_pass_the_check(server):
    for _ in unpacked(server):
        assert len(set(re.findall(r'action\\": ?\\"([A-Z_]+)', read("record.jsonl")))) >= 18
        assert "all rules hold" in output("monitor_check", "record.jsonl")


def test_a_wrong_status_reply_in_an_old_record_is_still_found(server):
    for version in unpacked(server):
        lending = (',"received"', ',"loans":0,"recalls":0,"received"') if version == "0.1.0" else (r',"loans":\d+', "")
        for old, new in ('"ignored":', '"ignored":1'), (r'"passed_on":\d+,', ""), lending:
            pathlib.Path("wrong.jsonl").write_text(re.sub(old, new, read("record.jsonl")))
            output("monitor_check", "wrong.jsonl", expected=1)


def test_only_an_old_record_may_leave_an_evicted_try_lock_unanswered(server):
    for _ in unpacked(server, ["0.2.0"]):
        lines = [json.loads(line) for line in read("record.jsonl").splitlines()]
        start, hello = lines[1], next(line for line in lines if "random" in line)

        def message(peer, to, reply, **request):
            return {"event": "MESSAGE", "now_ns": hello["now_ns"], "peer": peer, "local": True, "frames": 1,
                    "envelope": json.dumps(request), "said": [{"to": to, "reply": reply}]}

        token = str(int(start["token"]) + 1)
        events = [
            start, hello,
            message(1, 1, {"status": "granted", "monitor_name": "m", "seq": 1, "token": token, "tokens": "1000000"},
                    action="ENTER", monitor_name="m", session=hello["random"], seq=1, lend=True),
            message(2, 1, {"status": "recall", "monitor_name": "m", "token": token, "asks": True},
                    action="ENTER", monitor_name="m", process_id="bob", timeout_ms=0),
            message(3, 3, {"status": "success"}, action="EVICT", process_id="bob"),
            {**lines[-1], "events": 5}]
        for version, code, verdict in (5, 0, "all rules hold"), (6, 1, "expected reply timeout"):
            with open("try.jsonl", "w") as file:
                for line in {**lines[0], "version": version}, *events:
                    print(json.dumps(line, separators=(",", ":")), file=file)
            assert verdict in output("monitor_check", "try.jsonl", expected=code)


def test_tokens_continue_above_a_state_file(server):
    for _ in unpacked(server):
        reserved = int(re.search(r"\d{20}", read("state"))[0])
        with serving("--state", "state") as restarted, Polling(restarted.tcp, "new") as client:
            assert int(client.enter("m")["token"]) >= reserved


def test_a_buffer_in_variables_returns_its_items(server):
    session, in_variables = connect(server), 1
    for version in unpacked(server):
        values = {name: bytes.fromhex(value) for name, value in json.loads(read("buffer.json")).items()}
        with Polling(server.tcp, version) as client:
            client.enter(version)
            client.exit(version, **writing(values))
        buffer, item, size = ctypes.c_void_p(), ctypes.create_string_buffer(8), ctypes.c_size_t()
        room = ctypes.c_size_t(len(item))
        same(LIBRARY.bounded_buffer_open(session, version.encode(), ctypes.c_size_t(3), room, in_variables,
                                         ctypes.byref(buffer)), 0)
        for expected in b"first", b"second":
            same(LIBRARY.bounded_buffer_get(buffer, item, room, ctypes.byref(size)), 0)
            same(item.raw[:size.value], expected)


def check_variables(server):
    queue = dmonitor.Queue(name="queue", server=server.tcp)
    same([queue.get_nowait() for _ in range(queue.qsize())], [{"job": 1}, "two"])
    assert dmonitor.Event(name="event", server=server.tcp).is_set()
    semaphore = dmonitor.Semaphore(2, name="semaphore", server=server.tcp)
    same([semaphore.acquire(blocking=False) for _ in range(2)], [True, False])
    with dmonitor.DistributedMonitor("door", server.tcp) as door:
        same((dict(door.raw), door.abandoned), ({"text": b"kept", "bytes": bytes(range(256))}, True))


def test_a_journal_file_keeps_its_variables(server):
    """The server treats a copied journal as a restored backup, so it closes the sessions."""
    for _ in unpacked(server, WITH_JOURNAL):
        with serving("--journal", "journal") as restarted:
            check_variables(restarted)
            semaphore = ctypes.c_void_p()
            same(LIBRARY.dmonitor_semaphore_open(connect(restarted), b"permits", 3, ctypes.byref(semaphore)), 0)
            same(LIBRARY.dmonitor_semaphore_acquire(semaphore, 3), 0, "the failed holder's permit is returned")


def test_an_etcd_journal_keeps_its_clients_and_variables(server):
    for _ in unpacked(server, WITH_JOURNAL):
        with Etcd() as etcd:
            for row in json.loads(read("etcd.json")):
                assert etcd.post("kv/put", row)
            with serving("--journal", etcd.journal, "--restart-grace-ms", "60000") as restarted:
                semaphore = ctypes.c_void_p()
                same(LIBRARY.dmonitor_semaphore_open(connect(restarted), b"permits", 3, ctypes.byref(semaphore)), 0)
                same(LIBRARY.dmonitor_semaphore_acquire_for(semaphore, 3, ctypes.c_int64(1)), errno.ETIMEDOUT)
                door = status(restarted, "door")
                clients = [client["id"] for client in (*door["waiters"], *door["line"], door["owner"])]
                same(clients, ["waiter", "queued", "owner"])
                for client in clients:
                    with Polling(restarted.tcp, client) as operator:
                        operator.do("EVICT")
                check_variables(restarted)


def test_key_files_still_authenticate(server):
    for _ in unpacked(server, WITH_JOURNAL):
        with serving("--bind", "curve+tcp://127.0.0.1:*?keys=server.keys") as restarted:
            endpoint = restarted.listening().partition("?")[0]
            output("dmonitor", "--server", f"{endpoint}?keys=ann.keys", "list")


def test_results_are_shown_reported_and_extended(server):
    for _ in unpacked(server):
        assert "6 of 6" in output("performance_test", "show", "results")
        output("performance_test", "report", "results", "-o", "report.html")
        assert "<svg" in read("report.html")
        before = list(csv.DictReader(io.StringIO(read(RESULTS))))
        output("performance_test", "run", "--no-plots", "-o", "new", "--csv", RESULTS, "results/resolved.ini")
        after = list(csv.DictReader(io.StringIO(read(RESULTS))))
        same(len(after), 12)
        same([{name: row[name] for name in before[0]} for row in after[:6]], before)
        same({row["point_id"] for row in after}, {row["point_id"] for row in before})


if __name__ == "__main__":
    main(with_server)
