"""Write the files of one release, with that release's programs, for test_released.py to open.

    /usr/bin/python3 write.py BUILD_DIRECTORY_OF_THE_RELEASE NAME [PART...]

NAME is the version, or the format of a commit between two releases. The default is all parts in WRITERS. The programs run in a
temporary directory, whose name is removed from the results. The files of 0.1.0 and 0.2.0 were written by an earlier version of
this script. The part "studies" needs 0.4.0 or later, the parts after "journals" need 0.5.0, "matrices" needs 0.6.0, and
"revisions" needs 0.7.0. The part "campaigns" compares two builds, so set PREVIOUS_BUILD to the absolute path of the
previous release's build directory.
"""
import ctypes
import glob
import gzip
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

HERE = os.path.dirname(os.path.abspath(__file__))
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(HERE) + "/support")

import certificates
from clients import Polling, Push, Queue, writing
from etcds import Etcd
from runner import BUILD, SCRATCH, same, until
from serving import Server, has, queue_status, status

import dmonitor

NAME, PARTS = sys.argv[2], sys.argv[3:]
SERVER = f"{BUILD}/monitor_server"
HOUR_MS = 3_600_000
DELAY_MS = 900_000_000_000  # 28 years, so the items are still delayed when a test reads them
FAULTS = "[scenario faults]\nproducers = 1\nconsumers = 2\nfaults = kill, cut\nduration = 400 ms\nproduce_time = 20 ms\n"
TIMED = ("[scenario timed]\nworkload = lock\nprocesses = 2\nthink = exp(10 ms)\nwarmup_time = 0\nduration = 300 ms\n"
         "samples = 10\n")
SUITES = {
    "results": "repetitions = 3\n[scenario pairs]\nproducers = 1, 2\nconsumers = @producers\nitems = 10\n",
    "real": f"repetitions = 1\n{FAULTS}{TIMED}",
    "simulated": f"repetitions = 1\n[defaults]\nclock = virtual\n{FAULTS}{TIMED}",
}
TRACE = "at,work\n" + "".join(f"{number // 4 * 100},80\n" for number in range(1200))  # bursts of 4 requests
PAIR = "[scenario pair]\nproducers = 1\nconsumers = 1\nitems = 20\nconsume_time = 1 ms, 4 ms\n"
STUDIES = {
    "search": "repetitions = 1\n[scenario bursts]\nclock = virtual\nstorage = server\ncapacity = 100\ntrace = requests.csv\n"
              "trace_time = at * 1 ms\ntrace_work = work * 1 ms\nconsumers = 1 .. 8\nsearch = lowest consumers\n"
              "expect = item_latency_p99_ns <= 10 ms\n",
    "external": "repetitions = 1\n[engine toy]\nfile = toy.py\nfeatures = ack\n[scenario jobs]\nengine = toy\nack = no, yes\n"
                "mode = open\nrate = 100/s\nduration = 1 s\nconsumers = 2\nconsume_time = 20 ms\nfaults = kill, cut\n"
                "fault_interval = 50 ms\ndrain = 500 ms\n",
    "base": f"repetitions = 12\n{PAIR}",
    "compared": f"repetitions = 6\n{PAIR}",
}
# An nginx log with 4 requests of 300 ms in each second, and one bad row
ACCESS_LOG = "".join(f'192.0.2.1 - - [31/Jan/2026:10:{number // 240:02}:{number // 4 % 60:02} +0100] "GET / HTTP/1.1" 200 512 '
                     f'{"-" if number == 100 else "0.300"}\n' for number in range(720))
RAW_LOG = ("repetitions = 1\n[scenario site]\nclock = virtual\nstorage = server\ncapacity = 100\ntrace = access.log.gz\n"
           "trace_time = column 4\ntrace_work = column -1 * 1 s\ntrace_bad_rows = 1 %\ntrace_volume = 200 %\ntrace_spread = 1 s\n"
           "interval = 10 s\nconsumers = 1 .. 16\nsearch = lowest consumers\nexpect = item p95 <= 10 ms\n")
PROGRAM = ("repetitions = 1\n[engine toy]\ncommand = python3 -S toy_program.py\nfeatures = serverless\n[scenario jobs]\n"
           "engine = toy\nengine_options = term=finish\nmode = open\nrate = 40/s\nduration = 2 s\nconsumers = 3\n"
           "consume_time = 80 ms\nfaults = kill, terminate\nfault_interval = 50 ms\ndrain = 500 ms\n")
SHORT = "repetitions = 1\n[scenario pair]\nproducers = 1\nconsumers = 1\nitems = 10\n"
MATRIX = "repetitions = 2\n[scenario pool]\nclock = virtual\nconsumers = 1, 2\nconsume_time = 4 ms\nduration = 200 ms\n"
LIMITS = ("repetitions = 1\n[scenario pool]\nclock = virtual\nconsumers = 1, 8\nrtt = 1 ms\nconsume_time = 8 ms\n"
          "duration = 1 s\n")
VERSION = ("[engine fifo]\nfile = {side}.py\nfeatures = serverless, bounded\n[scenario mine]\nengine = fifo\ncapacity = 16\n"
           "payload = 1 KiB\nduration = 200 ms\nwarmup_time = 20 ms\n")


def keep_output(path, program, *words):
    with open(path, "w") as file:
        subprocess.run([f"{BUILD}/{program}", *words], stdout=file, check=True)


def send_delayed_actions(client, queue):
    if client.tell("DELAYED", queue_name="later").get("code") == "unknown_action":
        return
    has(queue.ask("PUT", b"unwanted", delay_ms=HOUR_MS), count=1)
    first, second = client.tell("DELAYED", queue_name="later", count=10)["runs"]
    for item, remove in (first, False), (second, True):
        has(client.tell("DELAYED", queue_name="later", items=[f"{item['due']}:{item['id']}"], remove=remove), count=1)


def send_queue_actions(server):
    with Push(server.tcp, "dan", HOUR_MS) as dan:
        if "queue_bytes" not in dan.welcome["limits"]:
            for action in "OPEN CLOSE DISCARD LENGTH PUT TAKE ACK RELEASE UNDO JOIN RETRY QUEUES".split():
                has(dan.tell(action, queue_name="q"), code="unknown_action")
            return
        queue = Queue(dan, "q", capacity=2, max_deliveries=1)
        has(queue.ask("PUT", b"wash", b"\0\xff", b"fold", timeout_ms=0), status="timeout", count=2)
        has(queue.ask("RELEASE", token=queue.ask("TAKE", reserve=True)["token"]), count=1)
        has(dan.tell("QUEUES"), status="ok")
        has(queue.ask("RETRY"), count=1)
        has(queue.ask("TAKE", count=10), count=2)
        has(queue.ask("UNDO"), count=2)
        has(queue.ask("LENGTH"), count=2)
        if "delay_ms" in dan.welcome["limits"]:
            has(dan.tell("CONFIGURE", queue_name="q", max_bytes=600), status="success")
            has(queue.ask("PUT", bytes(600)), code="limit")
            later = Queue(dan, "later", retry_delay_ms=HOUR_MS)
            has(later.ask("PUT", b"soon", delay_ms=1), count=1)
            has(later.ask("RELEASE", token=later.ask("TAKE", reserve=True)["token"]), count=1)
            send_delayed_actions(dan, later)
        has(queue.ask("ACK", token=queue.ask("TAKE", count=10, reserve=True)["token"], count=2), count=2)
        for action in "JOIN", "DISCARD", "CLOSE":
            has(queue.ask(action), status="success")
        has(queue.ask("LENGTH"), code="not_open")
        dan.tell("BYE", abandoned=True)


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
        status(server, values_of="m")
        status(server, view="clients")
        bob.ask("CHECK", "m", token="0", query=True, peek="v")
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


def fill_queue(server):
    """Leaves items in every state. Returns the items, and what their clients need to continue."""
    producer, worker = (Queue(Push(server.tcp, name, HOUR_MS), "work", capacity=8, item_max_bytes=5000, max_deliveries=3)
                        for name in ("producer", "worker"))
    items = [(b"acknowledged", "gone", 1), (b"failed \0\xff", "failed", 3), (b"last delivery", "reserved", 3),
             (b"first delivery", "reserved", 1), (b"released twice", "ready", 2), (b"", "ready", 0),
             (bytes(range(256)) * 19, "ready", 0), *((b"item %d" % number, "ready", 0) for number in range(5))]
    facts = {"items": [], "tokens": []}
    for value, state, deliveries in items:
        identity = producer.ask("PUT", value)["id"]
        facts["items"].append({"id": identity, "hex": value.hex(), "state": state, "deliveries": deliveries})
        for delivery in range(1, deliveries + 1):
            token = worker.ask("TAKE", reserve=True)["token"]
            if state == "reserved" and delivery == deliveries:
                facts["tokens"].append(token)
            else:
                has(worker.ask("ACK" if state == "gone" else "RELEASE", token=token), count=1)
    producer.start("PUT", b"blocked")
    until(lambda: queue_status(server, "work")["blocked"], "the queue is full")
    has(queue_status(server, "work"), blocked=1, ready=8, reserved=2, failed=1)
    for queue in producer, worker:
        facts[queue.client.process_id] = {"session": queue.client.session, "seq": queue.client.seq, **queue.fields}
    return facts, [producer.client, worker.client]


def fill_delayed_queue(server):
    """Leaves three delayed items, two minutes apart, and room for 100 more bytes. Returns them in the order of their due times."""
    with Push(server.tcp, "scheduler") as client:
        if "delay_ms" not in client.welcome["limits"]:
            return []
        queue = Queue(client, "later", retry_delay_ms=DELAY_MS, max_retry_delay_ms=2 * HOUR_MS + DELAY_MS)
        items = []

        def put(value, deliveries, due_ms, **fields):
            items.append({"id": queue.ask("PUT", value, **fields)["id"], "hex": value.hex(), "deliveries": deliveries,
                          "due_s": round(time.time() + due_ms / 1000)})

        put(b"last \0\xff", 0, DELAY_MS + 240_000, delay_ms=DELAY_MS + 240_000)
        for value, fields in (b"released", {"delay_ms": DELAY_MS + 120_000}), (b"retried", {}):
            put(value, 1, fields.get("delay_ms", DELAY_MS))
            has(queue.ask("RELEASE", token=queue.ask("TAKE", reserve=True)["token"], **fields), count=1)
        has(client.tell("CONFIGURE", queue_name="later", max_bytes=queue_status(server, "later")["bytes"] + 128 + 100),
            status="success")
        client.tell("BYE")
    return items[::-1]


def fill_journal(journal, facts_path, environment=None):
    """Leaves variables, primitives, an owner, a queued client, a waiter and queues. Returns the running server."""
    server = Server(SERVER, "--journal", journal, environment=environment)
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
    delayed = fill_delayed_queue(server)
    facts, clients = fill_queue(server)
    server.clients = waiter, owner, queued, *clients  # their connections must stay open
    with open(facts_path, "w") as file:
        json.dump({**facts, "delayed": delayed}, file)
    return server


def record():
    server = Server(SERVER, "--record", "kept/record.jsonl", "--state", "kept/state")
    fill_buffer(server)
    send_queue_actions(server)
    send_every_action(server)
    assert not server.end()
    with open(f"{BUILD}/../docs/protocol.md") as protocol, open("kept/record.jsonl") as file:
        documented = set(re.findall(r"\*\*([A-Z_]+)\*\*", protocol.read()))
        same(documented - set(re.findall(r'action\\": ?\\"([A-Z_]+)', file.read())), set(), "actions that are missing")
    keep_output("kept/verdict", "monitor_check", "kept/record.jsonl")


def harness(*words, statuses=(0,)):
    assert subprocess.run(["performance_test", *words], env={"PATH": f"{BUILD}:/usr/bin"}).returncode in statuses


def run_suite(name, suite, *options, **expected):
    with open(f"{name}.ini", "w") as file:
        file.write(f"[suite]\n{suite}")
    harness("run", "--no-plots", "-o", "out", *options, f"{name}.ini", **expected)
    shutil.copytree("out/latest", f"kept/{name}")


def results():
    for name, suite in SUITES.items():
        if name != "simulated" or os.path.exists(f"{BUILD}/simulator"):
            run_suite(name, suite)


def studies():
    with open("requests.csv", "w") as file:
        file.write(TRACE)
    shutil.copy(f"{BUILD}/../perf/test/support/toy_engine.py", "toy.py")
    for name, suite in STUDIES.items():
        run_suite(name, suite, statuses=[0, 3] if name == "external" else [0])  # since 0.8.0, lost jobs give 3
    harness("noise", "-o", "kept", "kept/base")
    harness("compare", "--no-plots", "--noise", "kept/noise.csv", "kept/base", "kept/compared")
    harness("compare", "--noise", "none", "--by", "consume_time", "-o", "kept/by-key.csv", "kept/base")


def stopped_clock():
    """Returns an environment in which the server's clock is stopped, so that it does not fold its log."""
    subprocess.run(["cc", "-shared", "-fPIC", "-D_GNU_SOURCE", "-o", "tracer.so", f"{HERE}/../support/tracer/tracer.c"], check=True)
    return {"LD_PRELOAD": "./tracer.so", "TRACE": os.devnull, "STOPPED_CLOCK": "1"}


def keep_rows(etcd, path):
    with open(path, "w") as rows:
        json.dump([{"key": row["key"], "value": row.get("value", "")}
                   for row in etcd.ask("kv/range", key="", range_end="\U0010ffff")["kvs"] if "lease" not in row], rows)


def journals():
    server = fill_journal("kept/journal", "kept/queue.json")
    subprocess.run([SERVER, "--journal", "kept/journal", "--backup", "kept/backup"], check=True)
    assert not server.end()

    os.mkdir("kept/killed")
    server = fill_journal("kept/killed/journal", "kept/killed/queue.json", stopped_clock())
    server.process.kill()
    same(server.end(), ["the server ended with -9"])

    with Etcd() as etcd:
        assert not fill_journal(etcd.journal, "kept/etcd-queue.json").end()
        keep_rows(etcd, "kept/etcd.json")
    for name in [], ["ann"]:
        subprocess.run([f"{BUILD}/dmonitor", "keygen", "server.keys", *name], cwd="kept", check=True)


def tls():
    """Leaves journals in which a TLS client holds a monitor. The test issues new certificates with the same names."""
    os.mkdir(SCRATCH)
    certificates.make_certificates()
    shutil.copytree(SCRATCH, ".", dirs_exist_ok=True)
    shutil.rmtree(SCRATCH)
    os.mkdir("kept/tls")
    certificates.permit("cert ann", "cert bob")
    shutil.copy("list", "kept/tls")
    sessions = {}

    def hold(name, keys, *options, environment=None):
        server = Server(SERVER, "--log", "--bind", "tls+tcp://127.0.0.1:*" + certificates.files("server") + keys, *options,
                        environment=environment)
        server.address = "127.0.0.1", int(server.listening().rpartition(":")[2])
        server.client = certificates.Client(server, "ann")
        session = server.client.hello(lease_ms=HOUR_MS)["session"]
        grant = server.client.ask("ENTER", session=session, seq=1, monitor_name="m")
        sessions[name] = {"session": session, "token": grant["token"]}
        return server

    assert not hold("file", "", "--journal", "kept/tls/file", "--record", "kept/tls/record.jsonl").end()
    server = hold("killed", "&keys=list", "--journal", "kept/tls/killed", environment=stopped_clock())
    server.process.kill()
    same(server.end(), ["the server ended with -9"])
    with Etcd() as etcd:
        assert not hold("etcd", "&keys=list", "--journal", etcd.journal).end()
        keep_rows(etcd, "kept/tls/etcd.json")
    Path("kept/tls/sessions.json").write_text(json.dumps(sessions))


def primitives():
    """Leaves the primitives that fill_journal() lacks in mid-use, with a record, a history of the C calls and a metrics file."""
    os.mkdir("kept/primitives")
    server = Server(SERVER, "--journal", "kept/primitives/journal", "--record", "kept/primitives/record.jsonl",
                    "--metrics", "metrics")
    library = ctypes.CDLL(f"{BUILD}/libdmonitor.so")
    session, lock, barrier = (ctypes.c_void_p() for _ in range(3))
    options = dmonitor._library.Options(process_id=b"reader", lease_ms=HOUR_MS, history_path=b"history.jsonl")
    same(library.dmonitor_connect(server.tcp.encode(), ctypes.byref(options), ctypes.byref(session)), 0)
    same(library.dmonitor_rwlock_open(session, b"table", ctypes.byref(lock)), 0)
    same(library.dmonitor_rwlock_read(lock), 0)
    same(library.dmonitor_barrier_open(session, b"meeting", 2, ctypes.byref(barrier)), 0)
    with dmonitor.DistributedMonitor("settings", server.tcp) as settings:
        settings.variables["limits"] = {"rate": [1, 2.5, None]}
    dmonitor.WorkQueue(name="jobs", server=server.tcp).put({"job": (1, b"\xff")})
    permits = dmonitor.BoundedSemaphore(2, name="bounded", server=server.tcp)
    permits.acquire()
    dmonitor.Barrier(2, name="broken", server=server.tcp).abort()
    for wait in dmonitor.Barrier(2, name="round", server=server.tcp).wait, lambda: library.dmonitor_barrier_wait(barrier):
        threading.Thread(target=wait, daemon=True).start()
    until(lambda: all(status(server, name)["waiters_length"] for name in ("round", "barrier:meeting")), "both parties wait")
    for name in "history.jsonl", "metrics":
        shutil.copy(name, "kept/primitives")
    assert not server.end()
    os.chdir("kept/primitives")
    keep_output("verdict", "monitor_check", "record.jsonl", "--history", "history.jsonl")
    os.chdir("../..")


def campaigns():
    Path("access.log.gz").write_bytes(gzip.compress(ACCESS_LOG.encode(), mtime=0))
    run_suite("raw-log", RAW_LOG)
    shutil.copy(f"{BUILD}/../perf/test/support/toy_program.py", ".")
    run_suite("program", PROGRAM, statuses=[0, 3])
    run_suite("redis", SHORT + "engine = redis\nlink = plain, tls\n")
    os.symlink(os.environ["PREVIOUS_BUILD"], "before")
    run_suite("builds", SHORT, "--baseline-build", "before", statuses=[1])  # too few runs for a verdict
    for capacity in "1", "2":
        harness("run", "--no-plots", "-o", "halves", "--set", f"capacity={capacity}", "builds.ini")
    harness("merge", "--no-plots", "-o", "out", *sorted(glob.glob("halves/builds-*")))
    shutil.copytree("out/latest", "kept/united")
    harness("plot", "--format=svg", "--chart", "throughput", "out/latest")
    shutil.copy("out/latest/charts/style.gp", "kept")
    harness("calibrate", "--quick", "-o", "kept/costs.ini")


def matrices():
    """Leaves the shards of a matrix, their merge, and a comparison in which the new version is slower."""
    for shard in "1", "2":
        run_suite("matrix", MATRIX, "--shard", f"{shard}/2")
        os.rename("kept/matrix", f"kept/shard-{shard}")
    harness("merge", "--no-plots", "-o", "out", "kept/shard-1", "kept/shard-2")
    shutil.copytree("out/latest", "kept/matrix")
    engine = Path(f"{BUILD}/../perf/bench/planted_engine.py").read_text()
    Path("old.py").write_text(engine)
    Path("new.py").write_text(engine.replace("BASE_ROUNDS = 3000", "BASE_ROUNDS = 6000"))
    Path("old.ini").write_text(VERSION.format(side="old"))
    run_suite("against", VERSION.format(side="new"), "--against", "old.ini", statuses=[3])


def revisions():
    """Leaves a comparison of a slower working tree with its git revision, and results that name their limits."""
    engine = Path(f"{BUILD}/../perf/bench/planted_engine.py").read_text()
    Path("mine.py").write_text(engine)
    for words in "init -q", "add mine.py", "-c user.name=dmonitor -c user.email=authors@dmonitor.example commit -qm first":
        subprocess.run(["git", *words.split()], check=True)
    Path("mine.py").write_text(engine.replace("BASE_ROUNDS = 3000", "BASE_ROUNDS = 6000"))
    run_suite("revision", VERSION.format(side="mine"), "--against", "HEAD", statuses=[3])
    run_suite("limits", LIMITS)


WRITERS = {part.__name__: part
           for part in (record, results, studies, journals, tls, campaigns, primitives, matrices, revisions)}
os.chdir(scratch := tempfile.mkdtemp())
os.mkdir("kept")
for part in PARTS or WRITERS:
    WRITERS[part]()
for name in glob.glob("**", root_dir="kept", recursive=True):
    if os.path.isfile(f"kept/{name}") and not name.endswith(".lock"):
        content = Path("kept", name).read_bytes()
        if name.endswith((".ini", ".json")):
            for directory, relative in (os.path.realpath("before"), "before"), (scratch, "."), (BUILD, "build"):
                content = content.replace(directory.encode(), relative.encode())
        assert not any(directory.encode() in content for directory in (scratch, BUILD)), f"{name} has a path of this machine"
        os.makedirs(os.path.dirname(path := f"{HERE}/{NAME}/{name}.gz"), exist_ok=True)
        Path(path).write_bytes(gzip.compress(content, mtime=0))
shutil.rmtree(scratch)
os._exit(0)  # the library's sessions would wait for servers that have exited
