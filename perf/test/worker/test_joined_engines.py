"""Tests of remote workers with the engines of other systems, on loopback."""
import contextlib
import functools
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile

from joining import Program, Server, no_program_left, until
from relay import Relay
from runner import BUILD, ROOT, Skip, main, same
from test_joined import Harness, join, join_all

TIMED = "duration = 100 ms\nwarmup_time = 50 ms\ndrain = 10 s\n"
TOY = f"{ROOT}/perf/test/support/toy_engine.py"
ENDLESS = "duration = 40 s\nwarmup_time = 1 s\n"


def need(program, library):
    if shutil.which(program) is None or not os.path.exists(f"{BUILD}/engines/{library}"):
        raise Skip(f"{program} or its client library is not installed")


def need_python():
    need(sys.executable, "python.so")


@contextlib.contextmanager
def existing(script, *options):
    """Start a server independently of the harness, and yield its endpoint."""
    command = [f"{ROOT}/perf/engines/servers/{script}.py", *options, "--folder"]
    with tempfile.TemporaryDirectory() as folder, subprocess.Popen([*command, folder], stdout=subprocess.PIPE, text=True) as server:
        try:
            word, rest = server.stdout.readline().strip().split(" ", 1)
            if word == "absent":
                raise Skip(rest)
            yield rest
        finally:
            server.terminate()


def redis():
    need("redis-server", "redis.so")
    return existing("redis")


def ask(endpoint, *command):
    return subprocess.check_output(["redis-cli", "-u", endpoint.replace("tcp", "redis"), *command], text=True)


def finish(harness, workers):
    for program in (harness.program, *workers):
        program.ends(0)
    return harness.rows()


def every_workload_runs(engine, lock_audit, start):
    """If the engine has no locks, the harness skips the last two scenarios, and the workers must exit instead of waiting for
    them."""
    keys = (f"items = 20\nprefill = half\n[scenario closed]\n{TIMED}consume_time = 2 ms\n"
            f"[scenario open]\n{TIMED}mode = open\nrate = 200/s\nmax_lag = 10 s\n"
            f"[scenario lock]\n{TIMED}workload = lock\nhold = 1 ms\n[scenario mixed]\n{TIMED}workload = mixed\n")
    common = f"engine={engine}", "producers=2", "consumers=2", "processes=2", "poll_interval=5 ms"
    with start() as server, Harness(keys, "--no-plots", *(f"--set={key}" for key in (*common, f"server={server}"))) as harness:
        endpoint = harness.program.endpoint()
        rows = finish(harness, join_all(endpoint, 2) + [join(endpoint, "locker") for _ in range(2 if lock_audit else 0)])
        with_locks = [("ok", lock_audit), ("ok", "ok")] if lock_audit else [("not supported", "")] * 2
        same([(row["status"], row["audit"]) for row in rows], [("ok", "ok")] * 3 + with_locks, rows)
        same(rows[0]["items"], "40")


def test_an_engine_that_transfers_no_items_sends_no_log():
    with Harness(f"engine = zeromq\n{TIMED}", "--no-plots") as harness:
        row, = finish(harness, join_all(harness.program.endpoint(), 1))
        same(row["audit"], "unchecked")


def test_a_closed_loop_measures_only_its_window():
    """At 20 ms per item, about 10 gets fit into the measured 200 ms. Afterwards the consumer empties the buffer at full speed,
    and those gets must not be counted."""
    with redis() as server, Harness(f"engine = redis\nserver = {server}\nduration = 200 ms\nwarmup_time = 0\n"
                                    "capacity = 100\nconsume_time = 20 ms\n", "--no-plots") as harness:
        finish(harness, join_all(harness.program.endpoint(), 1))
        consumer, = (line for line in harness.rows("workers.csv") if line["role"] == "consumer")
        assert 1 <= int(consumer["operations"]) <= 11, consumer


def test_one_suite_compares_existing_servers_over_slow_links():
    """The workers of both scenarios coordinate through the existing monitor_server. The runs must leave both servers' data
    unchanged."""
    with redis() as server, Server() as own:
        keys = (f"engine = redis\nserver = {Relay(server, 20).endpoint}\nbatch = 1, 4\nduration = 400 ms\nwarmup_time = 0\n"
                f"[scenario b]\nitems = 5\nserver = {own.tcp}\n")
        ask(server, "SET", "other", "kept")
        with Harness(keys, "--no-plots") as harness:
            same(harness.program.endpoint(), own.tcp)
            rows = finish(harness, join_all(Relay(own.tcp, 20).endpoint, 1))
            same([row["audit"] for row in rows], ["ok"] * 3)
            assert int(rows[0]["put_max_ns"]) >= 20e6, rows[0]
        same(ask(server, "KEYS", "*"), "other\n")
        until(lambda: own.monitors() == 0, "the removal of the rendezvous")


def test_an_unreachable_server_fails_its_run_and_the_workers_stay():
    keys = "engine = redis\nitems = 5\nserver = tcp://127.0.0.1:1\n[scenario b]\nextends = a\n"
    with redis() as server, Harness(f"{keys}server = {server}\n", "--no-plots") as harness:
        workers = join_all(harness.program.endpoint(), 1)
        for program in (harness.program, *workers):
            program.ends(1)
        first, second = harness.rows()
        assert "127.0.0.1:1" in first["status_reason"] and " (pid " in first["status_reason"], first
        same((first["status"], second["status"]), ("failed", "ok"))


def test_a_limit_of_the_server_is_not_supported():
    with redis() as server, Harness(f"engine = redis\nitems = 5\nserver = {server}\n", "--no-plots") as harness:
        ask(server, "CONFIG", "SET", "maxmemory", "1")
        workers = join_all(harness.program.endpoint(), 1)
        harness.program.until("not supported: ")
        for program in (harness.program, *workers):
            program.ends(1)
        row, = harness.rows()
        assert row["status"] == "not supported" and "raise its maxmemory" in row["status_reason"], row


def test_nothing_remains_after_an_interrupt():
    with redis() as server, Harness(f"engine = redis\nserver = {server}\n{ENDLESS}", "--no-plots") as harness:
        workers = join_all(harness.program.endpoint(), 1)
        until(lambda: re.search(r"total_commands_processed:\d{4}", ask(server, "INFO", "stats")), "the load")
        os.killpg(harness.program.process.pid, signal.SIGINT)
        harness.program.ends(130)
        for worker in workers:
            worker.ends(1, "the coordinator has exited or is unreachable")
        same(ask(server, "DBSIZE"), "0\n")


def test_after_a_worker_dies_the_data_is_removed_when_the_others_have_left():
    """The producer has a slow link, so it keeps putting items for a while before it learns that the run has failed."""
    need_python()
    with existing("external", "--file", TOY) as server, tempfile.NamedTemporaryFile("r") as diary:
        keys = f"server = {server}\n{ENDLESS}produce_time = 5 ms\nresume = 100 ms\nengine_options = diary={diary.name}\n"
        with Harness(toy(keys), "--no-plots") as harness:
            endpoint = harness.program.endpoint()
            producer = join(Relay(endpoint, 400).endpoint, "producer", "--engine", TOY)
            consumer = join(endpoint, "consumer", "--engine", TOY)
            until(lambda: os.path.getsize(diary.name), "the load")
            consumer.signal(signal.SIGKILL)
            harness.program.ends(1, "consumer 1: the worker has exited or is unreachable (pid ")
            producer.ends(1, "the coordinator has exited or is unreachable")
        same(diary.readlines()[-1].split()[0], "remove")


def test_the_rendezvous_can_be_encrypted():
    with redis() as server, tempfile.TemporaryDirectory() as folder:
        for names in (), ("ann",):
            subprocess.run([f"{BUILD}/dmonitor", "keygen", "server.keys", *names], cwd=folder, check=True, capture_output=True)
        with Harness(f"engine = redis\nserver = {server}\nitems = 5\n", "--no-plots", "--bind",
                     f"curve+tcp://127.0.0.1:*?keys={folder}/server.keys") as harness:
            finish(harness, join_all(harness.program.endpoint().strip("'") + f"?keys={folder}/ann.keys", 1))


def test_a_private_server_is_refused_for_distant_workers():
    with Harness("engine = beanstalkd\nitems = 5\n", "--bind", "tcp://*:*", "--allow-plain") as harness:
        harness.program.ends(2, "cannot reach the private server of beanstalkd", "set server = tcp://HOST:PORT")


def toy(keys):
    return keys + f"engine = toy\n[engine toy]\nfile = {TOY}\nfeatures = ack\n"


def test_an_external_engine_is_audited_as_with_forked_workers():
    """The workers continue with the next run after a failed audit or an exception. Their password is masked in the exception's
    text."""
    need_python()
    keys = ("items = 100\ndrain = 100 ms\nengine_options = drop=50 repeat=33 corrupt=49, get=raise\nengine = toy\n"
            f"[scenario timed]\n{TIMED}mode = closed, open\nack = yes\nengine_options = prefetch=50\n")
    with Harness(toy(keys), "--no-plots", "--set=producers=2", "--set=consumers=2") as harness:
        endpoint = harness.program.endpoint()
        workers = [Program("performance_test", "join", endpoint, "--role", role, "--engine", __file__, "--engine", TOY,
                           within=("env", "TOY_PASSWORD=broken")) for role in ("producer", "consumer") * 2]
        for program in (harness.program, *workers):
            program.ends(1)
        faulty, raised, *timed = harness.rows()
        same([faulty[column] for column in ("jobs_lost", "jobs_repeated", "corrupt_items")], ["4", "6", "4"])
        assert "ValueError: get is ***" in raised["status_reason"], raised
        same([(row["status"], row["audit"], row["jobs_lost"]) for row in timed], [("ok", "ok", "0")] * 2)


def test_a_worker_runs_only_the_command_of_its_own_join():
    need_python()
    with tempfile.TemporaryDirectory() as directory:
        command = f"env -C {directory} {sys.executable} {ROOT}/perf/test/support/toy_program.py"
        keys = f"engine = p\nserver = tcp://127.0.0.1:9\nitems = 5\n[engine p]\ncommand = {command}\n"
        with Harness(keys, "--no-plots") as harness:
            endpoint = harness.program.endpoint()
            harness.program.until(f"--role consumer --command '{command}'\n")
            join(endpoint, "producer").ends(1, "engine p needs --command")
            join(endpoint, "consumer", "--command", command + " x").ends(1, f"; {command} x has ")
            same(os.listdir(directory), [])
            same(finish(harness, join_all(endpoint, 1, "--command", command))[0]["audit"], "ok")


def test_the_daemon_of_a_crashed_worker_is_killed():
    """The test runner reports any process that a case leaves behind."""
    need_python()
    with existing("external", "--file", TOY) as server, tempfile.NamedTemporaryFile("w", suffix=".py") as file, open(TOY) as source:
        print(source.read(), "import os; os.system('setsid sleep 1000 >/dev/null 2>&1 &')", sep="\n", file=file, flush=True)
        keys = toy(f"server = {server}\n{ENDLESS}produce_time = 5 ms\nresume = 100 ms\nengine_options = get=crash\n")
        with Harness(keys.replace(TOY, file.name), "--no-plots") as harness:
            endpoint = harness.program.endpoint()
            producer, consumer = (join(endpoint, role, "--engine", file.name) for role in ("producer", "consumer"))
            consumer.ends(1, "the worker was killed by signal 6")
            producer.ends(1)
            harness.program.ends(1)


def test_a_worker_needs_the_same_engine_file():
    need_python()
    with Harness(toy("items = 5\n"), "--no-plots") as harness:
        endpoint = harness.program.endpoint()
        harness.program.until(f"--role consumer --engine {TOY}\n")
        wanted = "engine toy needs --engine with a copy of the coordinator's file, whose digest is "
        join(endpoint, "producer").ends(1, wanted)
        join(endpoint, "consumer", "--engine", __file__).ends(1, wanted, f"; {os.path.realpath(__file__)} has ")
        harness.program.until(f"failed to start: {wanted}", 2)
        join(endpoint, "consumer", "--engine", "missing.py").ends(2, "--engine: cannot read missing.py")
        finish(harness, join_all(endpoint, 1, "--engine", TOY))


ENGINES = [("redis", "unchecked", redis), ("redis-lease", "ok", redis),
           *((name, None, functools.partial(existing, name)) for name in ("nats", "beanstalkd"))]

if __name__ == "__main__":
    main(no_program_left, {f"every_workload_runs_on_{row[0].replace('-', '_')}": functools.partial(every_workload_runs, *row)
                           for row in ENGINES})
