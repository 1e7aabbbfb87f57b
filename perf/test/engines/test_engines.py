"""The engines over other systems: each does the same work, and is audited; what each lacks, and what a death does to
the others, is as it is known of that system; what makes a comparison unfair is not there; and no server outlives its run."""
import csv
import functools
import glob
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True

from checking import PROGRAM, execute, folder, in_folder
from runner import BUILD, ROOT, Skip, main, same, true

OTHERS = ["redis", "redis-poll", "redis-lease", "valkey", "postgresql", "zookeeper", "etcd", "etcd-grpc", "etcd-lock",
          "syncmanager"]
LEASED = ["redis-poll", "redis-lease", "valkey", "zookeeper", "etcd", "etcd-grpc", "etcd-lock"]
LEASE_S = 2
LOCK = """[scenario lock]
workload = lock
processes = 3
duration = 1 s"""
SERVERS = f"{ROOT}/perf/engines/servers"


def measure(name, text, quick="yes", **environment):
    """The rows of a suite; [defaults] and scenarios are in ${text}."""
    path = os.path.join(folder, f"{name}.ini")
    with open(path, "w", encoding="utf-8") as file:
        file.write(f"[suite]\nrepetitions = 1\nquick = {quick}\n{text}")
    ended = execute("run", path, "-o", os.path.join(folder, name), "--no-plots", **environment)
    results = glob.glob(os.path.join(folder, name, "*", "performance_results_distributed.csv"))
    true(results, ended.stderr)
    with open(results[0], encoding="utf-8", newline="") as file:
        return ended, list(csv.DictReader(file))


def left_behind():
    """What the servers of other systems would leave."""
    return glob.glob(os.path.join(folder, "dmonitor-engine-*"))


def work_is_right(engine):
    """Locks exclude, items arrive once and in order, with more workers than room."""
    ended, rows = measure(engine, f"""
[defaults]
engine = {engine}
poll_interval = 1 ms
{"" if engine in ("nats", "beanstalkd") else LOCK}
[scenario narrow]
producers = 3
consumers = 2
capacity = 1
items = 40
[scenario wide]
producers = 2
consumers = 3
payload = 2 KiB
duration = 300 ms
""")
    if all(row["status"] == "not supported" for row in rows):
        raise Skip(rows[0]["status_reason"])
    for row in rows:
        same(row["status"], "ok", f"{row['scenario']}: {row['status_reason']}")
        same(row["audit"], "ok", row["scenario"])
    same(ended.returncode, 0)


def test_batches_and_acknowledgements_pass_the_audit():
    """Several consumers compete for batches that exceed the capacity."""
    _, rows = measure("batches", """
[scenario batches]
engine = redis, valkey, nats, beanstalkd
poll_interval = 1 ms
producers = 3
consumers = 4
capacity = 5
items = 300
batch = 7
ack = no, yes
""", quick="no")
    supported = [row for row in rows if row["status"] != "not supported"]
    if not supported:
        raise Skip(rows[0]["status_reason"])
    for row in supported:
        same((row["status"], row["audit"]), ("ok", "ok"), f"{row['engine']}: {row['status_reason']}")


def deaths(workload, engines):
    """How many kills nobody got over, how many signals were lost, and the time in s, by engine."""
    _, rows = measure(workload, f"""
[defaults]
workload = {workload}
engine = {', '.join(engines)}
poll_interval = 1 ms
lease = {LEASE_S} s
kills = 1
[scenario death]
""")
    known = {}
    for row in rows:
        if row["status"] == "not supported":
            continue
        same(row["status"], "ok", f"{row['engine']}: {row['status_reason']}")
        known[row["engine"]] = (int(row["kills_stuck"]), int(row["signals_lost"]),
                                int(row["gone_on_median_ns"] or -1) / 1e9)
    return known


def test_a_killed_holder_is_as_known():
    known = deaths("killed_holder", ["monitor", "local", "sysv", *OTHERS])
    for engine, (stuck, _, after_s) in known.items():
        # the token is gone with who held it; the manager's thread waits for a client that is no more
        same(stuck, 1 if engine in ("redis", "syncmanager") else 0, engine)
        if engine in LEASED:
            true(after_s > LEASE_S / 4, f"{engine} went on after {after_s} s, which no lease explains")


def test_the_key_resume_sets_a_grace_period():
    _, rows = measure("grace", "[scenario death]\nworkload = killed_holder\nkills = 1\nresume = 200 ms\n")
    true(int(rows[0]["gone_on_median_ns"]) >= 200e6, "the server did not wait for the grace period")


def test_a_stopped_holder_costs_its_lease_or_all():
    known = deaths("stopped_holder", ["monitor", "sysv", "postgresql", "redis-lease", "etcd-grpc"])
    for engine, (stuck, _, after_s) in known.items():
        same(stuck, 0 if engine in ["monitor", *LEASED] else 1, engine)
        true(stuck or after_s > LEASE_S / 4, f"{engine} went on after {after_s} s, which no lease explains")


def test_a_killed_waiter_is_as_known():
    known = deaths("killed_waiter", ["monitor", "monitor-poll", "local", "redis-lease"])
    for engine in ("monitor", "monitor-poll"):
        same(known[engine][:2], (0, 0), engine)
    if "redis-lease" in known:
        true(known["redis-lease"][1] <= 1, "a dead waiter takes one signal along, and no more")
    true(sum(known["local"][:2]) > 0, "a pthread condition swallows what is meant for the living")


def test_who_works_for_longer_than_its_lease_keeps_the_lock():
    _, rows = measure("long", """
[scenario long]
workload = lock
engine = redis-poll, redis-lease
poll_interval = 1 ms
processes = 2
hold = 1500 ms
lease = 1 s
duration = 1 s
warmup_time = 1 s
""", quick="no")
    if all(row["status"] == "not supported" for row in rows):
        raise Skip(rows[0]["status_reason"])
    for row in rows:
        same((row["status"], row["audit"]), ("ok", "ok"), f"{row['engine']}: {row['status_reason']}")
        true(int(row["enter_max_ns"]) > 1e9, f"{row['engine']}: no process waited for longer than the lease")


def test_a_redis_with_a_password_is_measured():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    try:
        server = subprocess.Popen(["redis-server", "--port", str(port), "--bind", "127.0.0.1", "--save", "",
                                   "--requirepass", "open sesame"], stdout=subprocess.DEVNULL, cwd=folder)
    except FileNotFoundError as reason:
        raise Skip("redis-server is not installed") from reason
    scenario = f"[scenario a]\nworkload = lock\nengine = redis\nserver = tcp://127.0.0.1:{port}\nduration = 100 ms\n"
    with server:
        try:
            while server.poll() is None and socket.socket().connect_ex(("127.0.0.1", port)) != 0:
                time.sleep(0.01)
            same([row["status"] for row in measure("password", scenario, REDISCLI_AUTH="open sesame")[1]], ["ok"])
            refused = [row["status_reason"] for row in measure("none", scenario)[1]]
            true("REDISCLI_AUTH" in refused[0], refused)
            refused = [row["status_reason"] for row in measure("wrong", scenario, REDISCLI_AUTH="sesame")[1]]
            true("WRONGPASS" in refused[0], refused)
        finally:
            server.terminate()


def test_servers_take_as_many_workers_as_a_scenario_has():
    command = [os.path.join(SERVERS, "postgresql.py"), "--clients", "1200", "--folder"]
    with tempfile.TemporaryDirectory() as place, subprocess.Popen([*command, place], stdout=subprocess.PIPE, text=True) as server:
        said = server.stdout.readline().split()
        try:
            if said[0] == "absent":
                raise Skip(" ".join(said[1:]))
            port = said[1].rpartition(":")[2]
            most = subprocess.run(["psql", "-h", "127.0.0.1", "-p", port, "-U", os.environ.get("PGUSER", "postgres"),
                                   "-Atc", "SHOW max_connections", "postgres"], capture_output=True, text=True, check=True)
            true(int(most.stdout) >= 1200, most.stdout)
        finally:
            server.terminate()


def test_systems_side_by_side_are_as_their_rows_say():
    _, rows = measure("beside", """
[defaults]
engine = local, monitor
[scenario lock]
workload = lock
processes = 1, 2
duration = 200 ms
[scenario death]
workload = killed_holder
kills = 2
""")
    results = glob.glob(os.path.join(folder, "beside", "*", ""))[0]
    # Fixed rates decide the ranking, and reverse the scenario's order.
    for row in rows:
        if row["scenario"] == "lock":
            row["ops_per_second"] = {"local": 1230, "monitor": 45600}[row["engine"]] * int(row["processes"])
    with open(results + "performance_results_distributed.csv", "w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([rows[0].keys(), *(row.values() for row in rows)])
    table = list(csv.DictReader(execute("show", "--systems", "--format", "csv", results).stdout.splitlines()))
    cells = {line["feature"]: line for line in table}
    same(cells["fencing tokens"]["monitor"], "yes")
    same(cells["from any machine"]["local"], "no")
    drawn = execute("plot", "--chart", "engines", "--format", "svg", "-o", os.path.join(folder, "charts"), results)
    same(drawn.returncode, 0, drawn.stdout)
    marks = {}
    for scenario, chart in (("lock", "engines"), ("death", "engines-death")):
        with open(os.path.join(folder, "charts", chart + ".dat"), encoding="utf-8") as file:
            marks[scenario] = [float(line.split(",")[1]) for line in file if line[:1].isdigit()]
    with open(os.path.join(folder, "charts", "engines.gp"), encoding="utf-8") as file:
        true("line_name[1] = 'dmonitor'\n" in file.read(), "the fastest is first")
    for row in rows:
        if row["scenario"] == "death":
            told, value = cells["death"][row["engine"]], float(row["gone_on_median_ns"]) / 1e9
        else:
            name = f"lock, {row['processes']} process" + ("es" if row["processes"] == "2" else "")
            told, value = cells[name][row["engine"]].partition("/s")[0], float(row["ops_per_second"])
        true(abs(in_units(told) / value - 1) < 0.01, f"{told} is not {value}")
        true(any(abs(mark / value - 1) < 1e-4 for mark in marks[row["scenario"]]), f"{value} is not in the chart")


def in_units(text):
    """12.1k, 389us: a number, or a time in s."""
    for unit, factor in (("us", 1e-6), ("ms", 1e-3), ("ns", 1e-9), ("s", 1), ("k", 1e3)):
        if text.endswith(unit):
            return float(text[:-len(unit)]) * factor
    return float(text)


def test_a_server_keeps_its_journal_where_that_is_wanted():
    _, rows = measure("journal", """
[scenario items]
journal = none, process, full, etcd
duration = 500 ms
record = yes, no
""")
    for row in rows:
        lacks = row["journal"] == "etcd" and ("record" in row["status_reason"] or "not installed" in row["status_reason"])
        same(row["status"], "not supported" if lacks else "ok", row["status_reason"])
    same([row["journal"] for row in rows if "record = yes cannot be used with journal = etcd" in row["status_reason"]], ["etcd"])


def test_what_an_engine_lacks_is_no_failure():
    ended, rows = measure("lacks", """
[scenario ball]
workload = ping_pong
processes = 2
duration = 200 ms
engine = null, monitor
""")
    same([row["status"] for row in rows], ["not supported", "ok"])
    same(rows[0]["status_reason"], "null has no condition variables")
    same(ended.returncode, 0)
    true("Not supported:" in ended.stdout, ended.stdout)


def test_a_suite_of_nothing_but_lacks_is_a_failure():
    ended, _ = measure("nothing", "[scenario ball]\nworkload = ping_pong\nduration = 200 ms\nengine = null\n")
    same(ended.returncode, 1)


def test_no_server_outlives_a_harness_that_is_killed():
    if shutil.which("redis-server") is None or not os.path.exists(f"{BUILD}/engines/redis.so"):
        raise Skip("redis-server or its client library is not installed")
    path = os.path.join(folder, "killed.ini")
    with open(path, "w", encoding="utf-8") as file:
        file.write("[scenario a]\nengine = redis\nworkload = lock\nduration = 60 s\n")
    with subprocess.Popen([PROGRAM, "run", path, "-o", os.path.join(folder, "killed"), "--progress", "never"],
                          stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                          env={**os.environ, "TMPDIR": folder}) as harness:
        while not left_behind() and harness.poll() is None:
            time.sleep(0.01)
        harness.send_signal(signal.SIGKILL)
    same(harness.returncode, -signal.SIGKILL, "the harness exited before it started a server")
    deadline = time.monotonic() + 60
    while left_behind() and time.monotonic() < deadline:
        time.sleep(0.01)
    same(left_behind(), [])


if __name__ == "__main__":
    main(in_folder, {f"{engine.replace('-', '_')}_does_the_work": functools.partial(work_is_right, engine)
                     for engine in ["local", "sysv", "nats", "beanstalkd", *OTHERS]})
