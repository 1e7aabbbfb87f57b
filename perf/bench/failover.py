#!/usr/bin/env python3
"""failover.py BUILD [KILLS [CSV]]: measure the outage after the leader of three servers on this machine is killed.

The script measures etcd (through etcdctl), ZooKeeper (through kazoo) and a single dmonitor server that restarts from a
journal file. One client writes continuously to whichever server is available. partitions.py measures dmonitor with etcd.
"""
import contextlib
import json
import logging
import os
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from typing import Callable, Iterator

BUILD = os.path.abspath(sys.argv[1] if len(sys.argv) > 1 else "build")
KILLS = int(sys.argv[2]) if len(sys.argv) > 2 else 10
sys.dont_write_bytecode = True
sys.path[:0] = [os.path.join(BUILD, "python"),
                os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../monitor/test/support")]
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../engines/servers"))
import etcds
import samples
from zookeeper import command as zookeeper_command

MEMBERS = 3


class Group:
    """The servers of one system, which can be killed and restarted."""

    def __init__(self, folder: str, commands: list[list[str]]):
        self.folder, self.commands = folder, commands
        self.servers = [self.start(number) for number in range(len(commands))]

    def start(self, number: int) -> "subprocess.Popen[bytes]":
        with open(f"{self.folder}/log{number}", "ab") as log:
            return subprocess.Popen(self.commands[number], stdout=log, stderr=log)

    def kill(self, number: int) -> None:
        self.servers[number].kill()
        self.servers[number].wait()

    def restart(self, number: int) -> None:
        self.servers[number] = self.start(number)

    def end(self) -> None:
        for number in range(len(self.servers)):
            self.kill(number)


@contextlib.contextmanager
def group(make: Callable[[str], list[list[str]]]) -> Iterator[Group]:
    folder = tempfile.mkdtemp(prefix="failover-", dir="/var/tmp")
    made = Group(folder, make(folder))
    try:
        yield made
    finally:
        made.end()
        shutil.rmtree(folder)


# ----- For each system: starting it, finding its leader, and writing -----

def etcd_leader(ports: list[int]) -> int | None:
    for number, port in enumerate(ports):
        with contextlib.suppress(OSError):
            request = urllib.request.Request(f"http://127.0.0.1:{port}/v3/maintenance/status", b"{}")
            with urllib.request.urlopen(request, timeout=1) as reply:
                status = json.load(reply)
            if status.get("leader") == status["header"]["member_id"]:
                return number
    return None


def zookeeper_commands(folder: str, ports: list[int]) -> list[list[str]]:
    others = etcds.free_ports(2 * MEMBERS)
    for number, port in enumerate(ports):
        os.mkdir(f"{folder}/{number}")
        with open(f"{folder}/{number}/myid", "w", encoding="ascii") as file:
            file.write(str(number + 1))
        with open(f"{folder}/{number}.cfg", "w", encoding="ascii") as file:
            file.write(f"dataDir={folder}/{number}\nclientPortAddress=127.0.0.1\nclientPort={port}\ntickTime=2000\n"
                       "initLimit=10\nsyncLimit=5\nadmin.enableServer=false\n4lw.commands.whitelist=srvr\n")
            for i in range(MEMBERS):
                file.write(f"server.{i + 1}=127.0.0.1:{others[2 * i]}:{others[2 * i + 1]}\n")
    return [zookeeper_command(f"{folder}/{number}.cfg", ["-Xmx256m", "-XX:-UsePerfData"], "quorum.QuorumPeerMain")
            for number in range(MEMBERS)]


def zookeeper_leader(ports: list[int]) -> int | None:
    for number, port in enumerate(ports):
        with contextlib.suppress(OSError):
            with socket.create_connection(("127.0.0.1", port), 1) as connection:
                connection.sendall(b"srvr")
                if b"Mode: leader" in connection.recv(4096):
                    return number
    return None


def own_leader(ports: list[int]) -> int | None:
    """Return the index of the active dmonitor server, which is the only one that accepts connections, or None."""
    for number, port in enumerate(ports):
        with contextlib.suppress(OSError):
            with socket.create_connection(("127.0.0.1", port), 1):
                return number
    return None


def own_write(ports: list[int]) -> Callable[[], None]:
    import dmonitor
    lock = dmonitor.Lock("failover", ",".join(f"tcp://127.0.0.1:{port}" for port in ports))

    def write() -> None:
        with lock:
            pass
    return write


def etcd_write(ports: list[int]) -> Callable[[], None]:
    """Return a function that writes to etcd. Its timeout is short, because the default of 5 s would inflate the outage."""
    endpoints = ",".join(f"127.0.0.1:{port}" for port in ports)
    command = ["etcdctl", "--command-timeout", "500ms", "--endpoints", endpoints, "put", "failover", "x"]

    def write() -> None:
        subprocess.run(command, env={**os.environ, "ETCDCTL_API": "3"}, check=True, capture_output=True)
    return write


def zookeeper_write(ports: list[int]) -> Callable[[], None]:
    from kazoo.client import KazooClient
    logging.disable()
    client = KazooClient(",".join(f"127.0.0.1:{port}" for port in ports))
    client.start(timeout=60)
    client.ensure_path("/failover")

    def write() -> None:
        client.set("/failover", b"x")
    return write


# ----- Killing the leader -----

class Writer(threading.Thread):
    """Writes continuously, and records the longest gap between successful writes."""

    def __init__(self, write: Callable[[], None]):
        super().__init__(daemon=True)
        self.write, self.done, self.ends = write, time.monotonic(), False
        self.longest = 0.0

    def run(self) -> None:
        while not self.ends:
            with contextlib.suppress(Exception):
                self.write()
                now = time.monotonic()
                self.longest, self.done = max(self.longest, now - self.done), now


def until(condition: Callable[[], bool]) -> None:
    while not condition():
        time.sleep(0.01)


def measure(name: str, servers: Group, ports: list[int], leader: Callable[[list[int]], int | None],
            make_write: Callable[[list[int]], Callable[[], None]]) -> list[dict[str, object]]:
    until(lambda: leader(ports) is not None)
    writer = Writer(make_write(ports))
    writer.start()
    pauses = []
    for _ in range(KILLS):
        time.sleep(3)  # let all servers and the client recover from the previous kill
        until(lambda: leader(ports) is not None)
        number = leader(ports)
        assert number is not None
        writer.longest = 0.0
        killed = time.monotonic()
        servers.kill(number)
        if len(servers.servers) == 1:
            servers.restart(number)
        until(lambda: writer.done > killed + 0.05 and leader(ports) is not None)
        pauses.append(writer.longest)
        if len(servers.servers) > 1:
            servers.restart(number)
    writer.ends = True
    writer.join(30)
    print(f"| {name} | {statistics.median(pauses):.2f} | {min(pauses):.2f} .. {max(pauses):.2f} |", flush=True)
    return [{"system": name, "outage_s": round(pause, 4)} for pause in pauses]


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    server = os.path.join(BUILD, "monitor_server")
    print(f"Time without a successful write after the leader is killed ({KILLS} kills):\n\n"
          "| system | median (s) | min .. max (s) |\n| --- | ---: | ---: |",
          flush=True)
    ports, members = etcds.free_ports(1), etcds.free_ports(MEMBERS)
    with group(lambda folder: [[server, "--bind", f"tcp://127.0.0.1:{ports[0]}", "--journal", f"{folder}/journal"]]) as one:
        rows = measure("dmonitor, one server, restarted", one, ports, own_leader, own_write)
    with group(lambda folder: etcds.commands(folder, members)) as etcd:
        rows += measure("etcd", etcd, members, etcd_leader, etcd_write)
    zookeeper_ports = etcds.free_ports(MEMBERS)
    with group(lambda folder: zookeeper_commands(folder, zookeeper_ports)) as zookeeper:
        rows += measure("ZooKeeper", zookeeper, zookeeper_ports, zookeeper_leader, zookeeper_write)
    samples.write(sys.argv[3] if sys.argv[3:] else None, rows)


if __name__ == "__main__":
    main()
