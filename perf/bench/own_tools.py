#!/usr/bin/python3
"""own_tools.py [ROUNDS [SYSTEM]...]: check the harness's throughput figures against each system's own benchmark tool.

For each system, the script starts one server with syncing disabled. The system's tool and the harness then take turns
running the same workload for about a second: one client that acquires and releases a lock or, if the system has no
locks, one producer and one consumer. If a system has no benchmark tool, a minimal client in this file follows its
documentation. The script prints both medians and their ratio. Run it on an idle machine.
"""
import contextlib
import csv
import glob
import http.client
import json
import os
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
PROGRAM = os.path.join(HERE, "..", "..", "build", "performance_test")
SECONDS = 1

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(HERE, "../engines/servers"))


@contextlib.contextmanager
def server_of(system):
    command = [os.path.join(HERE, "../engines/servers", f"{system}.py"), "--durability", "relaxed"]
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder, \
            subprocess.Popen([*command, "--folder", folder], stdout=subprocess.PIPE, text=True) as server:
        word, _, endpoint = server.stdout.readline().strip().partition(" ")
        try:
            yield endpoint if word == "listening" else None
        finally:
            server.terminate()


def host_and_port(endpoint):
    host, _, port = endpoint[len("tcp://"):].rpartition(":")
    return host, port


def output(*command, text=None):
    return subprocess.run(command, capture_output=True, text=True, check=True, input=text).stdout


def harness(engine, endpoint, folder):
    """Pairs of enter and exit a second, or puts and gets, each waited for."""
    path = os.path.join(folder, "lock.ini")
    work = "durability = relaxed" if engine == "nats" else "workload = lock\nprocesses = 1"
    server = f"server = {endpoint}" if endpoint else ""
    with open(path, "w", encoding="utf-8") as file:
        file.write(f"[scenario lock]\n{work}\nengine = {engine}\nexit = confirmed\npoll_interval = 1 ms\n"
                   f"duration = {SECONDS} s\nwarmup_time = 1 s\nrepetitions = 1\n{server}\n")
    output(PROGRAM, "run", path, "-o", folder, "--no-plots", "--progress", "never")
    newest = max(glob.glob(os.path.join(folder, "lock-*", "performance_results_distributed.csv")), key=os.path.getmtime)
    with open(newest, encoding="utf-8", newline="") as file:
        return float(next(csv.DictReader(file))["ops_per_second"])


def redis_benchmark(endpoint, _folder):
    """A pair is two round trips."""
    host, port = host_and_port(endpoint)
    said = output("redis-benchmark", "-h", host, "-p", port, "-c", "1", "-n", "20000", "-q", "-t", "lpush")
    return float(re.findall(r"([\d.]+) requests per second", said)[-1]) / 2


def redis_lock(endpoint, _folder):
    """The lock that Redis documents: set if it is not there, and removed by the script."""
    host, port = host_and_port(endpoint)
    release = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end"

    def seconds(*command):
        said = output("redis-benchmark", "-h", host, "-p", port, "-c", "1", "-n", "10000", "-q", *command)
        return 1 / float(re.findall(r"([\d.]+) requests per second", said)[-1])
    return 1 / (seconds("SET", "own-lock", "me", "NX", "PX", "5000") + seconds("EVAL", release, "1", "own-lock", "me"))


def redis_cli(endpoint, _folder):
    """The same by a client that waits for each answer in a read, as most libraries do."""
    host, port = host_and_port(endpoint)

    def seconds(requests):
        begin = time.monotonic()
        output("redis-cli", "-h", host, "-p", port, "-r", str(requests), "rpush", "own-tool", "1")
        return time.monotonic() - begin
    return 20000 / (seconds(20010) - seconds(10)) / 2  # less what its start takes


def pgbench(endpoint, folder):
    host, port = host_and_port(endpoint)
    path = os.path.join(folder, "lock.pgbench")
    with open(path, "w", encoding="utf-8") as file:
        file.write("SELECT pg_advisory_lock(1);\nSELECT pg_advisory_unlock(1);\n")
    tool = shutil.which("pgbench") or max(glob.glob("/usr/lib/postgresql/*/bin/pgbench"))
    said = output(tool, "-n", "-M", "prepared", "-c", "1", "-T", str(SECONDS), "-f", path, "-h", host, "-p", port,
                  "-U", os.environ.get("PGUSER", "postgres"), "postgres")
    return float(re.search(r"tps = ([\d.]+)", said)[1])


def zkcli(endpoint, _folder):
    """A node is made and deleted; an enter looks who is before it, besides."""
    def seconds(pairs):
        begin = time.monotonic()
        output(shutil.which("zkCli.sh") or "/usr/share/zookeeper/bin/zkCli.sh", "-server", "%s:%s" % host_and_port(endpoint),
               text="create -e /own-tool x\ndelete /own-tool\n" * pairs + "quit\n")
        return time.monotonic() - begin
    return 3000 / (seconds(3010) - seconds(10))  # less what its start takes


def plain_etcd(endpoint, _folder):
    """The two requests of an enter and an exit, by a client that does nothing else."""
    gateway = http.client.HTTPConnection(*host_and_port(endpoint))

    def ask(path, request):
        gateway.request("POST", f"/v3/{path}", json.dumps(request), {"Content-Type": "application/json"})
        return json.loads(gateway.getresponse().read())

    lease = ask("lease/grant", {"TTL": 60})["ID"]
    enter = {"success": [{"request_range": {"key": "b3du", "range_end": "b3du/w==", "limit": 1, "keys_only": True,
                                            "sort_target": "CREATE", "sort_order": "DESCEND"}},
                         {"request_put": {"key": "b3duMQ==", "lease": lease}}]}
    pairs, end = 0, time.monotonic() + SECONDS
    while time.monotonic() < end:
        ask("kv/txn", enter)
        ask("kv/deleterange", {"key": "b3duMQ=="})
        pairs += 1
    return pairs / SECONDS


def grpc_etcd(endpoint, _folder):
    """The same two requests by gRPC: a key of a lease is put, and deleted."""
    try:
        import grpc
    except ImportError:
        sys.exit("own_tools.py: cannot import grpc; install python3-grpcio")
    with grpc.insecure_channel(endpoint[len("tcp://"):]) as channel:
        grant, transact, delete = (channel.unary_unary(f"/etcdserverpb.{name}") for name in
                                   ("Lease/LeaseGrant", "KV/Txn", "KV/DeleteRange"))
        with contextlib.suppress(grpc.RpcError):  # there is one from the round before
            grant(b"\x08\x3c\x10\x07")
        put = b"\x0a\x04lock\x18\x07"
        # success: request_range of the lock's keys, request_put
        enter = b"\x12\x11\x0a\x0f\x0a\x04lock\x12\x05lock0\x18\x01" + b"\x12" + bytes([len(put) + 2, 0x12, len(put)]) + put
        pairs, end = 0, time.monotonic() + SECONDS
        while time.monotonic() < end:
            transact(enter)
            delete(b"\x0a\x04lock")
            pairs += 1
    return pairs / SECONDS


class PlainNats:
    """NATS's protocol: lines of text."""

    def __init__(self, endpoint):
        self.link = socket.create_connection(host_and_port(endpoint))
        self.link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.lines = self.link.makefile("rb")
        self.lines.readline()
        self.link.sendall(f'CONNECT {{"verbose":false}}\r\nSUB answers.{os.getpid()} 1\r\n'.encode())

    def ask(self, subject, text=b""):
        """The subject to which what comes may be answered, and the text."""
        self.link.sendall(f"PUB {subject} answers.{os.getpid()} {len(text)}\r\n".encode() + text + b"\r\n")
        words = self.lines.readline().split()
        while words[0] != b"MSG":
            words = self.lines.readline().split()
        return words[3].decode(), self.lines.read(int(words[-1]) + 2)


def plain_nats(endpoint, _folder):
    """Puts and gets a second, by two processes."""
    setup = PlainNats(endpoint)
    setup.ask("$JS.API.STREAM.CREATE.own", json.dumps(
        {"name": "own", "subjects": ["own"], "retention": "workqueue", "storage": "memory", "max_msgs": 10,
         "discard": "new"}).encode())
    setup.ask("$JS.API.CONSUMER.DURABLE.CREATE.own.all", json.dumps(
        {"stream_name": "own", "config": {"durable_name": "all", "ack_policy": "explicit"}}).encode())
    end = time.monotonic() + SECONDS
    consumer = os.fork()
    client, items = PlainNats(endpoint), 0
    while time.monotonic() < end:
        if consumer == 0:
            answer, _ = client.ask("$JS.API.CONSUMER.MSG.NEXT.own.all", b"1")
            client.ask(answer, b"+ACK")
        elif b'"error"' in client.ask("own", bytes(64))[1]:
            time.sleep(0.001)
        else:
            items += 1
    if consumer == 0:
        os._exit(0)
    os.waitpid(consumer, 0)
    setup.ask("$JS.API.STREAM.DELETE.own")
    return 2 * items / SECONDS


SEMAPHORE = """
#include <stdio.h>
#include <sys/sem.h>
#include <time.h>
int main(void)
{
	struct sembuf enter = { 0, -1, SEM_UNDO }, leave = { 0, 1, SEM_UNDO }, begin = { 0, 1, 0 };
	int set = semget(IPC_PRIVATE, 1, 0600), pairs = 0;
	time_t end = time(NULL) + 2;
	semop(set, &begin, 1);
	while (time(NULL) < end - 1) ;
	for (; time(NULL) < end; pairs++) { semop(set, &enter, 1); semop(set, &leave, 1); }
	printf("%d\\n", pairs);
	return semctl(set, 0, IPC_RMID);
}
"""


def plain_semaphore(_endpoint, folder):
    program = os.path.join(folder, "semaphore")
    output("cc", "-O2", "-x", "c", "-", "-o", program, text=SEMAPHORE)
    return float(output(program))


def python_manager(endpoint, _folder):
    """A Python program that uses the manager."""
    from syncmanager_client import open_monitors
    monitor = open_monitors(endpoint, "own tool", 0, 1, 1)[0]
    pairs, end = 0, time.monotonic() + SECONDS
    while time.monotonic() < end:
        monitor.enter()
        monitor.exit()
        pairs += 1
    return pairs / SECONDS


# The engine, its server, the tool.
TOOLS = [("redis", "redis", "redis-benchmark -c 1", redis_benchmark), ("redis", "redis", "redis-cli -r", redis_cli),
         ("redis-lease", "redis", "redis-benchmark SET, EVAL", redis_lock),
         ("postgresql", "postgresql", "pgbench -c 1", pgbench), ("zookeeper", "zookeeper", "zkCli.sh", zkcli),
         ("etcd", "etcd", "plain HTTP client", plain_etcd), ("etcd-grpc", "etcd", "plain gRPC client", grpc_etcd),
         ("nats", "nats", "plain client", plain_nats), ("syncmanager", "syncmanager", "Python program", python_manager),
         ("sysv", None, "plain C program", plain_semaphore)]


def main():
    os.environ.setdefault("SYNCMANAGER_AUTHKEY", os.urandom(16).hex())
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 7
    wanted = sys.argv[2:] or [system for system, _, _, _ in TOOLS]
    print(f"{'engine':12} {'reference tool':26} {'tool op/s':>9} {'harness op/s':>12} {'ratio':>6}")
    for system, server, name, tool in TOOLS:
        if system not in wanted:
            continue
        with server_of(server) if server else contextlib.nullcontext("") as endpoint, \
                tempfile.TemporaryDirectory() as folder:
            if endpoint is None:
                continue
            rates = [(tool(endpoint, folder), harness(system, endpoint, folder)) for _ in range(rounds)]
            own, ours = (statistics.median(side) for side in zip(*rates))
            print(f"{system:12} {name:26} {own:9.0f} {ours:12.0f} {ours / own:6.2f}", flush=True)


if __name__ == "__main__":
    main()
