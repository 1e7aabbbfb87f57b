"""Write the files of one release, with that release's programs, for test_released.py to open.

    /usr/bin/python3 write.py BUILD_DIRECTORY_OF_THE_RELEASE VERSION
"""
import ctypes
import glob
import gzip
import json
import os
import shutil
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(HERE) + "/support")

from clients import Polling, Push, writing
from runner import until
from serving import Server, status

BUILD, VERSION = os.path.abspath(sys.argv[1]), sys.argv[2]
SERVER = f"{BUILD}/monitor_server"
HOUR_MS = 3_600_000
SCENARIO = "[suite]\nrepetitions = 3\n[scenario pairs]\nproducers = 1, 2\nconsumers = @producers\nitems = 10\n"


def send_every_action(server):
    """Includes actions and fields that the release may not know, and requests that it refuses."""
    with Polling(server.tcp, "ann") as ann, Polling(server.tcp, "bob") as bob, Push(server.tcp, "cid", HOUR_MS) as cid:
        ann.enter("m")
        ann.ask("ENTER", "m")
        bob.ask("EXIT", "m")
        bob.ask("ENTER", "m", timeout_ms=0)
        for action in "ENTER", "CHECK_GRANT", "CANCEL", "CANCEL":
            bob.ask(action, "m")
        ann.do("WAIT", "m", "c", **writing({"v": b"\0\xff"}))
        ann.ask("ENTER", "m")
        token = cid.enter("m", lend=True, variables_since="0")["token"]
        status(server, "m", names=True)
        for action in "SIGNAL", "BROADCAST":
            cid.start(action, "m", "c")
        cid.start("WRITE", "m", **writing({"w": b"1"}))
        cid.repeat()
        for action, fields in (("USING", {}), ("CHECK", {}), ("CHECK", {"token": "1"}), ("BEAT", {}), ("EXIT", {"seq": 99}),
                               ("EXIT", {"seq": cid.seq}), ("CANCEL", {"cancel_seq": 1}), ("BEAT", {"session": "none"})):
            cid.send({"action": action, "session": cid.session, "monitor_name": "m", "token": token, **fields})
        cid.start("EXIT", "m", broadcast=["c"], in_turn=True)
        cid.send({"action": "BYE", "session": cid.session})
        until(lambda: cid.next()["status"] == "bye", "the session is closed")
        ann.do("CHECK_AWAKENED", "m", "c")
        for body in b"{", b"[]", b"{}", b'{"action":1}', b'{"action":"enter"}', b'{"action":"LIST","most":5}', b" " * 70000:
            bob.exchange(body)
        bob.ask("ENTER", "bad name")
        bob.ask("HELLO", protocol=99)
        bob.ask("EVICT", process_id="nobody")
        bob.ask("EVICT", process_id="ann")
        ann.close()
        bob.enter("m")
        status(server)
        bob.do("STOP_SERVER")


def fill_buffer(server):
    # The first release's shared library has no buffer, so link its archives.
    with open("put.c", "w") as file:
        file.write('#include <buffer/bounded_buffer.h>\nint main(int n, char **word) { dmonitor_session *s; bounded_buffer *b;'
                   'return dmonitor_connect(word[1], 0, &s) || bounded_buffer_open(s, "jobs", 3, 8, BOUNDED_BUFFER_VARIABLES, &b)'
                   '|| bounded_buffer_put(b, "first", 5) || bounded_buffer_put(b, "second", 6) || dmonitor_disconnect(&s); }')
    subprocess.run(["cc", f"-I{BUILD}/..", f"-I{BUILD}/../monitor", "-o", "put", "put.c", f"{BUILD}/buffer.a",
                    f"{BUILD}/libdmonitor.a", "-lzmq", "-lcjson", "-lm"], check=True)
    subprocess.run(["./put", server.tcp], check=True)
    with Polling(server.tcp, "reader") as reader, open("kept/buffer.json", "w") as file:
        grant = reader.enter("jobs", variables_since="0")
        json.dump({entry["name"]: value.hex() for entry, value in zip(grant["set"], grant["values"])}, file)
        reader.exit("jobs")


def fill_journal(journal):
    """Leaves variables, primitives, an owner, a queued client and a waiter."""
    server = Server(SERVER, "--journal", journal)
    queue = dmonitor.Queue(name="queue", server=server.tcp)
    queue.put({"job": 1})
    queue.put("two")
    dmonitor.Event(name="event", server=server.tcp).set()
    dmonitor.Semaphore(2, name="semaphore", server=server.tcp).acquire()
    library, session, semaphore = ctypes.CDLL(f"{BUILD}/libdmonitor.so"), ctypes.c_void_p(), ctypes.c_void_p()
    assert library.dmonitor_connect(server.tcp.encode(), None, ctypes.byref(session)) == 0
    assert library.dmonitor_semaphore_open(session, b"permits", 3, ctypes.byref(semaphore)) == 0
    assert library.dmonitor_semaphore_acquire(semaphore, 1) == 0
    waiter, owner, queued = (Push(server.tcp, name, HOUR_MS) for name in ("waiter", "owner", "queued"))
    waiter.enter("door")
    waiter.start("WAIT", "door", "open", **writing({"text": b"kept", "bytes": bytes(range(256))}))
    owner.enter("door")
    queued.start("ENTER", "door")
    until(lambda: status(server, "door")["line_length"] == 1, "the client is queued")
    assert not server.end()


os.chdir(scratch := tempfile.mkdtemp())
os.mkdir("kept")
recording = Server(SERVER, "--record", "kept/record.jsonl", "--state", "kept/state")
fill_buffer(recording)
send_every_action(recording)
assert not recording.end()
subprocess.run([f"{BUILD}/monitor_check", "kept/record.jsonl"], check=True)

with open("pairs.ini", "w") as scenario:
    scenario.write(SCENARIO)
subprocess.run(["performance_test", "run", "--no-plots", "-o", "out", "pairs.ini"], check=True,
               env={"PATH": f"{BUILD}:/usr/bin"})
shutil.copytree(os.path.dirname(glob.glob("out/**/manifest.json", recursive=True)[0]), "kept/results")

if VERSION != "0.1.0":
    from etcds import Etcd
    import dmonitor

    fill_journal("kept/journal")
    with Etcd() as etcd, open("kept/etcd.json", "w") as rows:
        fill_journal(etcd.journal)
        json.dump([{"key": row["key"], "value": row.get("value", "")}
                   for row in etcd.ask("kv/range", key="", range_end="\U0010ffff")["kvs"] if "lease" not in row], rows)
    for name in [], ["ann"]:
        subprocess.run([f"{BUILD}/dmonitor", "keygen", "server.keys", *name], cwd="kept", check=True)

for name in glob.glob("**", root_dir="kept", recursive=True):
    if os.path.isfile(f"kept/{name}") and not name.endswith(".lock"):
        os.makedirs(os.path.dirname(path := f"{HERE}/{VERSION}/{name}.gz"), exist_ok=True)
        with open(f"kept/{name}", "rb") as plain, open(path, "wb") as packed:
            packed.write(gzip.compress(plain.read(), mtime=0))
shutil.rmtree(scratch)
os._exit(0)  # the library's sessions would wait for servers that have exited
