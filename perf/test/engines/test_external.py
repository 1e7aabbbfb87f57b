#!/usr/bin/python3
"""External engines in Python and C: counting, failures, declarations, and results without the engine's file."""
import json
import os
import re
import subprocess
import sys

from checking import execute, folder, in_folder
from external_runs import cells, diary, read, run, scenario, write
from runner import main, same, true

HEADERS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../engines")
VERSION = "%d.%d" % sys.version_info[:2]
LOCK = "workload = lock; duration = 20 ms; warmup_time = 0; "
IDLE = "class Client:\n    def __init__(self, setup): pass\n    def put(self, item): pass\n    def get(self, timeout): pass\n"
FILE_LOCK = """import fcntl, os, time
class Client:
    def __init__(self, setup):
        self.file = open(setup.name, "a")
        self.excludes = "broken" not in setup.options
    def lock(self):
        if self.excludes:
            fcntl.flock(self.file, fcntl.LOCK_EX)
    def unlock(self):
        fcntl.flock(self.file, fcntl.LOCK_UN)
    def remove(self):
        os.unlink(self.file.name)
"""
C_ENGINE = """#include <errno.h>
#include <stdio.h>
#include <dmonitor_engine.h>
static int open_it(const struct dmonitor_engine_setup *setup, void **client) { *client = (void *)setup; return 0; }
static int put(void *client, const void *item, size_t bytes) {
    const struct dmonitor_engine_setup *setup = client;
    snprintf(setup->error, setup->error_bytes, "%s\\n%s %zu\\xff", setup->role, setup->options, bytes);
    return ETIMEDOUT;
}
static int get(void *client, void *item, size_t room, size_t *bytes, int timeout_ms) { return ETIMEDOUT; }
const struct dmonitor_engine dmonitor_engine = { VERSION, open_it, put, get };
"""


def contains(text, *parts):
    true(all(part in text for part in parts), f"{parts} not in {text!r}")


def test_dropped_repeated_and_corrupt_items_are_counted_exactly():
    rows = run("producers = 2; consumers = 3; drain = 100 ms; "
               "engine_options = none, drop=10, repeat=20, corrupt=25, drop=50 repeat=33 corrupt=49", status=1)
    same(cells(rows, "status", "jobs_lost", "jobs_repeated", "corrupt_items"),
         [("ok", "0", "0", "0"), ("failed", "20", "0", "0"), ("failed", "0", "10", "0"), ("failed", "0", "0", "8"),
          ("failed", "4", "6", "4")])
    contains(rows[-1]["status_reason"], "4 lost, 6 duplicated, 4 corrupt")


def test_a_repeated_item_does_not_hide_a_late_one():
    write("late.py", "import time, toy\nlaunch = toy.launch\nclass Client(toy.Client):\n    def put(self, item):\n"
          "        self.options = {'late': 0.6} if item[4] else {'repeat': 1}\n        super().put(item)\n")
    scenario("")
    rows = run("items = 2; drain = 1 s", file="late.py", status=1)
    same(cells(rows, "jobs_lost", "jobs_repeated"), [("0", "1")])


def test_prefetching_consumers_finish_every_kind_of_run():
    common = "producers = 2; consumers = 4; engine_options = prefetch=50 bounded=1 diary=diary; drain = 1 min; "
    rows = run(common + "items = 100; warmup = 10; ack = no, yes", "ack, bounded")
    rows += run(common + "duration = 100 ms; warmup_time = 20 ms; mode = closed, open; ack = yes", "ack, bounded")
    same(set(cells(rows, "status", "audit", "jobs_lost")), {("ok", "ok", "0")})
    same(diary("get"), diary("put"))
    same(list(diary("remove").values()), [1] * 4)
    acknowledged = {name: count for (name,), count in diary("ack").items()}
    same(acknowledged, {name: sum(queue == name for queue, _ in diary("put")) for name in acknowledged})
    same(len(acknowledged), 3)


def test_the_backlog_of_an_overloaded_run_is_unfinished_and_not_lost():
    row, = run("mode = open; arrival = constant; producers = 1; rate = 1000/s; duration = 100 ms; warmup_time = 0; "
               "consume_time = 20 ms; drain = 50 ms")
    same((row["status"], row["jobs_lost"]), ("ok", "0"))
    true(int(row["items_unfinished"]) > 80, row)


def test_order_is_audited_only_if_it_is_declared():
    keys = "consume_time = 1 ms; items = 50; engine_options = prefetch=50"
    run(keys, "none")
    contains(run(keys, "ordered", status=1)[0]["status_reason"], "out of order")


def test_an_engine_that_fails_gives_the_cause_and_the_suite_continues():
    rows = run("ack = yes; engine_options = open=raise, put=raise, get=raise, ack=raise, remove=raise, get=crash, none", status=1)
    for row, call in zip(rows, ("open", "put", "get", "ack", "remove")):
        true(re.search(rf"{call}: toy.py:\d+: ValueError: {call} is broken", row["status_reason"]), row["status_reason"])
    contains(rows[5]["status_reason"], "consumer 1", "signal 6")
    same([row["status"] for row in rows], ["failed"] * 6 + ["ok"])


def test_a_hang_names_its_call():
    rows = run("items = 100; timeout = 4 s; engine_options = bounded=1 get=hang", "bounded", status=1)
    contains(rows[0]["status_reason"], "consumer 1: get has not returned")


def test_mistakes_in_the_file_are_named():
    for source, cause in (("x = (\n", "e.py:1: SyntaxError"), ("x = 1\n", "does not define a class Client"),
                          (IDLE.replace("def put", "def send"), "has no method put"),
                          (IDLE.replace("def put", "def lock"), "set workload = lock"),
                          (IDLE + "    def get(self, timeout): return 'text'\n", "must return bytes or None, not str"),
                          (IDLE + "    def get(self, timeout): return b''\n", "corrupt"),
                          (IDLE + "    def get(self, timeout): return bytes(1 << 20)\n", "corrupt"),
                          (IDLE + "    async def put(self, item): pass\n", "put: TypeError: the method must block"),
                          (IDLE + "    def put(self, item): raise SystemExit(0)\n", "e.py:5: SystemExit")):
        write("e.py", source)
        contains(run("items = 3; drain = 2 s", "serverless", "e.py", status=1)[0]["status_reason"], cause)
    write("e.py", IDLE)
    row, = run("", "none", "e.py", status=1)
    same(row["status"], "not supported")
    contains(row["status_reason"], "defines no launch()")


def test_locks_are_audited_and_removed():
    write("e.py", FILE_LOCK)
    run(LOCK + "processes = 2; monitors = 1, 3", "lock, serverless", "e.py")
    run("workload = killed_holder; kills = 1", "lock, serverless", "e.py")
    row, = run(LOCK + "hold = 5 ms; engine_options = broken=1", "lock, serverless", "e.py", status=1)
    contains(row["status_reason"], "mutual exclusion")
    same(sorted(os.listdir(folder)), ["a.ini", "e.py", "out"])


def test_an_engine_can_use_child_processes():
    write("pool.py", "import multiprocessing\ndef double(n): return 2 * n\n" + FILE_LOCK + """
    def remove(self):
        with multiprocessing.get_context("spawn").Pool(1) as pool:
            assert pool.apply(double, [2]) == 4
        child = multiprocessing.Process(target=time.sleep, args=[1000])
        child.start()
        child.terminate()
        child.join()
""")
    run(LOCK, "lock, serverless", "pool.py")


def test_engines_with_different_servers_can_be_compared():
    write("e.py", FILE_LOCK)
    run(LOCK + "repetitions = 2; server = tcp://127.0.0.1:1; [scenario b]; repetitions = 2; engine = monitor; " + LOCK,
        "lock", "e.py")
    contains(" ".join(execute("compare", "--by", "engine", "out/latest").stdout.split()), "server also changes")


def test_a_c_engine_reports_its_message_and_needs_a_known_version():
    write("e.c", C_ENGINE)
    for version, cause in ((1, "put: producer a=1 b=2 64"), (2, "has version 2")):
        subprocess.run(["cc", "-shared", "-fPIC", f"-DVERSION={version}", "-I", HEADERS, "-o", "e.so", "e.c"],
                       cwd=folder, check=True)
        contains(run("engine_options = a=1 b=2", "serverless", "e.so", status=1)[0]["status_reason"], cause)
    contains(run("", "none", "e.so", status=1)[0]["status_reason"], "set server = tcp://HOST:PORT")


def test_packages_come_from_the_virtual_environment_and_threads_keep_running():
    write(f"env/lib/python{VERSION}/site-packages/redis.py", "REAL = True\n")
    write("old/lib/python3.2/site-packages/redis2.py", "")
    write("redis.py", "import redis, threading, time\nassert redis.REAL\nticks = []\n" + FILE_LOCK + """
    def unlock(self):
        assert len(ticks) > 1 or time.monotonic() < began + 0.2
def tick():
    while not time.sleep(0.01):
        ticks.append(1)
began = time.monotonic()
threading.Thread(target=tick, daemon=True).start()
""")
    keys = "workload = lock; processes = 1; duration = 400 ms; warmup_time = 0; hold = 300 ms"
    run(keys, "lock, serverless", "redis.py", VIRTUAL_ENV=folder + "/env")
    run(keys, "lock, serverless", "redis.py", VIRTUAL_ENV="", CONDA_PREFIX=folder + "/env")
    os.rename(f"{folder}/env/lib/python{VERSION}", f"{folder}/env/lib/python{VERSION}t")
    write("free-threaded/sitecustomize.py", "import sys\nsys.abiflags = 't'\n")
    run(keys, "lock, serverless", "redis.py", VIRTUAL_ENV=folder + "/env", PYTHONPATH=folder + "/free-threaded")
    write("e.py", "import redis2\n")
    row, = run(keys, "lock, serverless", "e.py", status=1, VIRTUAL_ENV=folder + "/old")
    contains(row["status_reason"], "e.py:1: ModuleNotFoundError", f"Python {VERSION}", "Python 3.2")


def test_traces_searches_and_rtt_apply():
    write("t.csv", "ms,work,size\n" + "".join(f"{10 * n},2,{8 + n}\n" for n in range(20)))
    row, = run("trace = t.csv; trace_time = ms * 1 ms; trace_work = work * 1 ms; trace_size = size * 1 B; rtt = 4 ms")
    true(row["audit"] == "ok" and int(row["put_p50_ns"]) >= 4e6 and int(row["job_latency_p50_ns"]) >= 6e6, row)
    run("consumers = 1 .. 4; search = lowest consumers; items = 4; expect = consumers >= 3")
    same(cells(read(name="search"), "passing", "failing"), [("3", "2")])


def test_only_run_executes_the_file_and_a_changed_one_is_noticed():
    write("e.py", "open('executed', 'w').close()\n" + FILE_LOCK)
    scenario(LOCK + "engine = toy, local", "lock, serverless", "e.py")
    same(execute("plan", "a.ini").returncode, 0)
    true(not os.path.exists(folder + "/executed"), "plan has executed the file")
    digest = run(LOCK + "engine = toy, local", "lock, serverless", "e.py")[0]["engine_digest"]
    first = os.path.realpath(folder + "/out/latest")
    with open(first + "/manifest.json", encoding="utf-8") as file:
        contains(json.load(file)["scenario"], f"digest = {digest}\n")
    same(execute("run", "--no-plots", "--resume", first).returncode, 0)
    write("e.py", "open('executed', 'w').close()\n" + FILE_LOCK + "\n")
    for arguments in ((), ("a.ini",)):
        done = execute("run", "--resume", first, *arguments)
        true(done.returncode == 2 and digest in done.stderr, done.stderr)
    run(LOCK + "engine = toy, local", "lock, serverless", "e.py")
    contains(execute("merge", first, "out/latest").stderr, "different versions of the engine toy")
    os.unlink(folder + "/executed")
    for missing in (False, True):
        if missing:
            os.unlink(folder + "/e.py")
        contains(execute("show", "out/latest").stdout, "toy")
        contains(execute("compare", first, "out/latest").stdout, "toy")
        same(execute("report", "out/latest").returncode, 0)
        true(not os.path.exists(folder + "/executed"), "reading results has executed the file")
    contains(execute("plan", "a.ini").stderr, "cannot read", "e.py")


def test_two_files_may_use_one_name_for_different_engines():
    for name, source in (("one", FILE_LOCK), ("two", FILE_LOCK + "raise OSError('second')\n")):
        write(f"{name}/e.py", source)
        write(f"{name}/{name}.ini", "[engine q]\nfile = e.py\nfeatures = lock serverless\n[scenario a]\n"
              "repetitions = 1\nengine = q\n" + LOCK.replace("; ", "\n"))
    execute("run", "-o", "out", "--no-plots", "one/one.ini", "two/two.ini")
    statuses = {read("out/" + name)[0]["suite"]: read("out/" + name)[0]["status"] for name in os.listdir(folder + "/out")}
    same(statuses, {"one": "ok", "two": "failed"})


def test_bad_declarations_and_options_are_refused():
    for section, cause in (("[engine]", "needs a name"), ("[engine q]", "needs a file"), ("[engine q]\nfile = q.c", ".so"),
                           ("[engine redis]\nfile = q.py", "built-in"), ("[engine q]\nname = q.py", "a.ini:2: unknown key name"),
                           ("[engine q]\nfile = q.py\nfeatures = acks", "\"acks\""), ("[defaults]\nengine = q", "[engine NAME]"),
                           ("[defaults]\nengine_options = a", "NAME=VALUE"),
                           ("[defaults]\nengine_options = a=1 password=hunter2", "environment variable"),
                           ("[defaults]\nengine_options = url=amqp://ann:hunter2@host", "environment variable")):
        write("a.ini", section + "\n[scenario a]\n")
        done = execute("plan", "a.ini")
        true(done.returncode == 2 and cause in done.stderr and "hunter2" not in done.stderr, done.stderr)
    for keys, warning in (("duration = 1 s", "is not bounded"),
                          ("duration = 1 s; engine = beanstalkd; server = tcp://127.0.0.1:1", "is not bounded"),
                          ("engine = local; engine_options = a=1", "engine_options is ignored"),
                          ("prefill = half", "set prefill = none"), ("batch = 2", "no batches"), (LOCK, "the feature lock")):
        scenario(keys)
        contains(" ".join(execute("plan", "a.ini").stderr.split()), warning)


def test_a_declared_engine_that_no_scenario_selects_gets_a_warning():
    write("idle.py", IDLE)
    for selection, options, warns in ("", [], True), ("engine = idle", [], False), ("", ["--set", "engine=monitor"], False):
        write("unused.ini", f"[engine idle]\nfile = idle.py\nfeatures = serverless\n[scenario a]\n{selection}\n")
        done = execute("plan", *options, "unused.ini")
        same((done.returncode, "`engine = idle`" in " ".join(done.stderr.split())), (0, warns), done.stderr)


if __name__ == "__main__":
    main(fixture=in_folder)
