#!/usr/bin/python3
"""Redis, NATS and beanstalkd servers that belong to someone else: their data, their passwords and their limits."""
import contextlib
import csv
import json
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from checking import PROGRAM, execute, folder, in_folder
from external_runs import cells, code_blocks, read as read_results, run as run_engine, write
from relay import Relay
from runner import Skip, main, same, true

PASSWORD = 'open "sesame\\'
BACKLOG = {"duration": "60 s", "warmup_time": 0, "consume_time": "50 ms", "produce_time": "1 ms", "producers": 2}


def until(condition):
    deadline = time.monotonic() + 60
    while not (result := condition()):
        true(time.monotonic() < deadline, "the condition did not become true")
        time.sleep(0.01)
    return result


@contextlib.contextmanager
def server(program, *arguments):
    """Start a server on a free port, which is substituted for PORT in the arguments, and yield that port."""
    if shutil.which(program) is None:
        raise Skip(f"{program} is not installed")
    with socket.socket() as reservation:
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        port = reservation.getsockname()[1]
        command = [program, *(str(port) if word == "PORT" else word for word in arguments)]
        with subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                until(lambda: listens(port))
                yield port
            finally:
                process.kill()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def redis_server(*options):
    return server("redis-server", "--bind", "127.0.0.1", "--port", "PORT", "--save", "", *options)


def nats_server(configuration="jetstream { store_dir: data }"):
    pathlib.Path(folder, "nats.conf").write_text(configuration)
    return server("nats-server", "-a", "127.0.0.1", "-p", "PORT", "-c", "nats.conf")


def beanstalkd_server():
    return server("beanstalkd", "-l", "127.0.0.1", "-p", "PORT")


def ask(port, request, pattern):
    """Send the request, and return the first group of the pattern as soon as the reply matches it."""
    with socket.create_connection(("127.0.0.1", port), timeout=60) as link:
        link.sendall(request.encode() + b"\r\n")
        reply = ""
        while not (found := re.search(pattern, reply, re.DOTALL)):
            reply += (more := link.recv(65536).decode())
            true(more, reply)
        return found[1]


def redis(port, command):
    return ask(port, f"{command}\r\nECHO end", r"(.*)\$3\r\nend")


def jetstream(port, subject, request=""):
    return json.loads(ask(port, f'CONNECT {{"verbose":false}}\r\nSUB in 1\r\nPUB {subject} in {len(request)}\r\n{request}',
                          r"MSG in 1 +\d+\r\n(.*?)\r\n"))


def beanstalkd(port, commands):
    return ask(port, f"{commands}\r\nuse end", r"(.*)USING end")


def scenario(engine, port, keys):
    path = pathlib.Path(tempfile.mkdtemp(dir=folder)) / "shared.ini"
    keys = {"engine": engine, "server": f"tcp://127.0.0.1:{port}", "repetitions": 1, "poll_interval": "1 ms", "items": 20, **keys}
    path.write_text("[scenario shared]\n" + "".join(f"{key} = {value}\n" for key, value in keys.items()))
    return path


def check(engine, port, status="ok", reason="", environment=None, **keys):
    path = scenario(engine, port, keys)
    done = execute("run", "--no-plots", "-o", path.parent, path, **environment or {})
    files = [file for file in path.parent.rglob("*") if file.is_file()]
    true("sesame" not in done.stdout + done.stderr + "".join(file.read_text() for file in files), "the password is published")
    results = [file for file in files if file.name == "performance_results_distributed.csv"]
    true(results, done.stderr)
    for row in csv.DictReader(results[0].read_text().splitlines()):
        if "this build has no engine" in row["status_reason"]:
            raise Skip(row["status_reason"])
        same(row["status"], status, row["status_reason"])
        true(reason in row["status_reason"], row["status_reason"])


@contextlib.contextmanager
def interrupted(engine, port, **keys):
    path = scenario(engine, port, {**BACKLOG, **keys})
    with subprocess.Popen([PROGRAM, "run", "--no-plots", "-o", path.parent, path], stdin=subprocess.DEVNULL,
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as harness:
        try:
            yield
        finally:
            harness.send_signal(signal.SIGINT)


def test_redis_keeps_only_its_own_keys():
    with redis_server() as port:
        redis(port, "SET performance_test/theirs 1")
        check("redis", port, batch="1, 3", ack="no, yes", capacity=2500)
        check("redis-lease", port, workload="killed_holder", kills=1, lease="200 ms")
        for engine in "redis", "redis-lease":
            with interrupted(engine, port, workload="broadcast", monitors=2, processes=4, think="10 ms"):
                index = until(lambda: re.search(r"\S+\.1\.index", redis(port, "RANDOMKEY")))[0]
                until(lambda: ".slots.go" in redis(port, f"HKEYS {index}"))
                # Imitate the wake-up signal that a killed waiter would leave behind.
                redis(port, f"HSET {index} {index}.signal 1\r\nRPUSH {index}.signal 1")
        with interrupted("redis", port, batch=3, capacity=3):
            until(lambda: ".waiting" in redis(port, "RANDOMKEY"))
        # Some of these puts are still on their way when the workers are killed.
        with interrupted("redis", port, batch=3, capacity=9999, rtt="100 ms", jitter="50 ms", producers=8):
            until(lambda: ".items" in redis(port, "RANDOMKEY"))
        same(re.findall(r"cmdstat_(keys|scan|flush\w+|config\S*):", redis(port, "INFO commandstats")), [])
        same(redis(port, "KEYS *").split()[2::2], ["performance_test/theirs"])


def test_redis_limits_are_not_supported():
    with redis_server("--maxclients", "2", "--rename-command", "BLMPOP", "") as port:
        check("redis", port, "not supported", "BLMPOP", batch=2)
        check("redis", port, "not supported", "maxclients", consumers=4)
        check("redis-lease", port, "not supported", "maxclients", workload="killed_holder", kills=1)
        same(redis(port, "DBSIZE"), ":0\r\n")


def test_redis_neither_evicts_other_keys_nor_runs_a_long_script():
    with redis_server("--maxmemory", "3mb", "--maxmemory-policy", "allkeys-lru") as port:
        redis(port, "SET mine 1")
        check("redis", port, "not supported", "maxmemory", payload="100 KiB", capacity=100, items=100, consume_time="1 ms")
        same(redis(port, "DBSIZE"), ":1\r\n")
        redis(port, "CONFIG SET maxmemory 0")
        check("redis", port, capacity=100000, items=1)
        true(int(re.search(r"cmdstat_eval:calls=(\d+)", redis(port, "INFO commandstats"))[1]) >= 25, "one script made all slots")


def test_redis_errors_show_the_servers_text_but_no_password():
    with redis_server("--rename-command", "AUTH", "", "--min-replicas-to-write", "1") as port:
        check("redis", port, "failed", "NOREPLICAS")
        check("redis", port, "not supported", "unknown command", {"REDISCLI_AUTH": PASSWORD})
    with redis_server("--requirepass", PASSWORD) as port:
        check("valkey", port, environment={"VALKEYCLI_AUTH": PASSWORD, "REDISCLI_AUTH": "other"})
        check("redis", f"{port}/3", "failed", "database", {"REDISCLI_AUTH": PASSWORD})


def test_nats_keeps_only_its_own_streams():
    def streams():
        return set(jetstream(port, "$JS.API.STREAM.NAMES")["streams"])

    with nats_server() as port:
        jetstream(port, "$JS.API.STREAM.CREATE.theirs", '{"name":"theirs"}')
        jetstream(port, "theirs", "job")
        check("nats", port, batch="1, 3")
        with interrupted("nats", port, consumers=3):
            name, = until(lambda: streams() - {"theirs"})
            config = until(lambda: jetstream(port, f"$JS.API.CONSUMER.INFO.{name}.all").get("config"))
            same(config["max_waiting"], 512 + 3)
        same(streams(), {"theirs"})
        same(jetstream(port, "$JS.API.STREAM.INFO.theirs")["state"]["messages"], 1)


def test_nats_limits_are_not_supported():
    with nats_server("") as port:
        check("nats", port, "not supported", "enable JetStream")
    with nats_server("max_payload: 1000, max_connections: 3, jetstream { store_dir: data, max_mem: 100 }") as port:
        check("nats", port, "not supported", "max_payload of 1000 bytes", payload="1001 B")
        check("nats", port, "not supported", "maximum connections", consumers=4)
        check("nats", port, "not supported", "insufficient", durability="relaxed", payload="500 B")
        check("nats", port, "not supported", "sync_interval", durability="strict")


def test_nats_has_one_creator_and_repeats_an_unanswered_request():
    def lose_the_first_reply(data):
        lose = b"stream_create_response" in data and not lost
        lost.extend([data] * lose)
        return b"" if lose else data

    lost, requests = [], []
    with nats_server() as port:
        relay = Relay(f"tcp://127.0.0.1:{port}", requests=lambda data: requests.append(data) or data, replies=lose_the_first_reply)
        check("nats", relay.port)
    same(len(lost), 1)
    with nats_server() as port:
        requests.clear()
        relay.target = port
        check("nats", relay.port, consumers=4)
    same(b"".join(requests).count(b"CONSUMER.DURABLE.CREATE"), 1)


def test_nats_logs_in():
    with nats_server(f"jetstream {{ store_dir: data }}, authorization {{ user: ann, password: '{PASSWORD}' }}") as port:
        check("nats", port, environment={"NATS_USER": "ann", "NATS_PASSWORD": PASSWORD})
        check("nats", port, "failed", "NATS_PASSWORD", {"NATS_USER": "ann", "NATS_PASSWORD": "sesame"})
    with nats_server(f"jetstream {{ store_dir: data }}, authorization {{ token: '{PASSWORD}' }}") as port:
        check("nats", port, environment={"NATS_TOKEN": PASSWORD})
        check("nats", port, environment={"NATS_USER": PASSWORD})


def test_beanstalkd_keeps_only_its_own_jobs():
    def tubes():
        return re.findall(r"- (\S+)", beanstalkd(port, "list-tubes"))

    with beanstalkd_server() as port:
        beanstalkd(port, "put 0 0 9 1\r\na\r\nuse theirs\r\nput 0 0 9 1\r\nb")
        check("beanstalkd", port, batch="1, 3", ack="no, yes")
        check("beanstalkd", port, "not supported", "65535 bytes", payload="64 KiB")
        with interrupted("beanstalkd", port):
            name, = until(lambda: [tube for tube in tubes() if tube.startswith("performance_test")])
            until(lambda: re.search(r"current-jobs-ready: \d\d", beanstalkd(port, f"stats-tube {name}")))
            delayed = re.findall(r"INSERTED (\d+)", beanstalkd(port, f"use {name}" + "\r\nput 0 999 9 1\r\nc" * 2))
            true("BURIED" in beanstalkd(port, f"reserve-job {delayed[0]}\r\nbury {delayed[0]} 0"), "no job is buried")
        until(lambda: "current-connections: 1\n" in beanstalkd(port, "stats"))
        same(tubes(), ["default", "theirs"])
        true("current-jobs-ready: 2\n" in beanstalkd(port, "stats"), "a job of the owner is missing")


def test_durability_and_lease_are_not_ignored():
    path = pathlib.Path(folder, "keys.ini")
    for keys in "engine = redis\nack = yes", "engine = nats", "engine = beanstalkd":
        path.write_text(f"[scenario a]\n{keys}\nduration = 1 s\nfaults = kill\nlease = 1 s\ndurability = process\n")
        true("ignored" not in (message := execute("plan", path).stderr), message)
    check("syncmanager", 0, "not supported", "only in memory", server="spawn", durability="strict")


def test_a_consumer_resends_its_acknowledgements_after_a_cut():
    """A single consumer, because beanstalkd would give the jobs of a closed connection to another one at once."""
    rows = run_engine("engine = redis, nats, beanstalkd; ack = yes; batch = 3; consumers = 1; mode = open; rate = 100/s; "
                      "consume_time = 9 ms; duration = 1 s; faults = cut; fault_interval = 30 ms; lease = 3 s; drain = 1 s; "
                      "arrival = constant; producers = 1")
    same(cells(rows, "jobs_lost", "jobs_repeated"), [("0", "0")] * 3)
    true(all(int(row["sessions_lost"]) > 0 for row in rows), rows)


def test_a_freeze_lasts_as_long_for_dmonitor_as_for_other_queues():
    """The end of the run must not lift the fault before the lease has expired. The consumers are always busy."""
    for engine in "monitor; storage = server", "redis":
        row, = run_engine(f"engine = {engine}; ack = yes; producers = 2; consumers = 4; consume_time = 50 ms; capacity = 20; "
                          "duration = 700 ms; faults = freeze; fault_interval = 10 ms; lease = 2 s; drain = 400 ms")
        true(int(row["jobs_repeated"]) > 0, row)


def test_the_manuals_engine_drives_a_redis_list():
    write("myredis.py", code_blocks("docs/engines.md", "python")[1])
    with redis_server() as port:
        rows = run_engine(f"server = tcp://127.0.0.1:{port}; consumers = 2; items = 50", "ordered", "myredis.py")
        same(cells(rows, "status", "audit"), [("ok", "ok")])
        write("jobs.ini", code_blocks("docs/engines.md", "ini")[1].replace("6379", str(port)))
        done = execute("run", "-o", "out", "--no-plots", "--set", "duration=1s", "--set", "fault_interval=100ms",
                       "--set", "drain=2s", "--allow-undecided", "jobs.ini")  # the few kills may miss all jobs
    same(done.returncode, 0, done.stdout + done.stderr)
    row, = read_results()
    true(int(row["faults_done"]) > 0 and int(row["items"]) > 0 and row["jobs_repeated"] == "0", row)


if __name__ == "__main__":
    main(in_folder)
