"""The deployment that partitions.py tests: three machines with a server and an etcd member each, and two hosts with clients."""
import base64
import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from http.client import HTTPException
from typing import Any, TypeVar

from partitions_checks import Event, select
from partitions_network import DIRECTORY, Host, Network

T = TypeVar("T")
EPOCH = time.monotonic()
TIMEOUT_S = 90
RESTART_S = 0.5  # as in debian/dmonitor.service
PORT = 5555
WORKERS = "counter", "producer", "consumer"  # the roles that complete operations


class Failure(Exception):
    """The run cannot continue."""


def now() -> float:
    return time.monotonic() - EPOCH


class Service:
    """A supervised process. It is restarted after exit status 1 (a server lost leadership); other unrequested exits fail the
    run."""

    def __init__(self, name: str, command: list[str], log: Callable[[str], None]) -> None:
        self.name, self._command, self._log = name, command, log
        self._process: subprocess.Popen[str] | None = None
        self._lock = threading.RLock()
        self.failure = ""

    def start(self) -> None:
        """Start or resume the process, unless it is running."""
        with self._lock:
            if self._process is None:
                self._process = subprocess.Popen(self._command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
                threading.Thread(target=self._supervise, args=(self._process,), daemon=True).start()
            self.send(signal.SIGCONT)

    def send(self, number: int) -> None:
        with self._lock:
            if self._process:
                self._process.send_signal(number)

    def stop(self, number: int = signal.SIGKILL) -> None:
        with self._lock:
            process, self._process = self._process, None
        if process:
            process.send_signal(number)
            process.wait(TIMEOUT_S)

    def _supervise(self, process: subprocess.Popen[str]) -> None:
        line = ""
        for line in process.stdout or ():
            self._log(f"{self.name}: {line.rstrip()}")
        if process.wait() != 1 and self._process is process:
            self.failure = f"{self.name} exited with status {process.returncode}: {line.rstrip()}"
        time.sleep(RESTART_S)
        with self._lock:
            if self._process is process:
                self._log(f"{self.name}: restarting")
                self._process = None
                self.start()


class Machine(Host):
    server: Service
    etcd: Service

    def ask_etcd(self, path: str, **request: str) -> Any:
        """Return the reply of this machine's etcd member, or None after an error."""
        with contextlib.suppress(OSError, HTTPException):
            with urllib.request.urlopen(f"http://{self.address}:2379/v3/{path}", json.dumps(request).encode(), 3) as reply:
                return json.load(reply)
        return None

    def is_listening(self) -> bool:
        with contextlib.suppress(OSError), socket.create_connection((self.address, PORT), 3):
            return True
        return False


class Cluster:
    LEADER_KEY = base64.b64encode(b"dmonitor/leader").decode()

    def __init__(self, build: pathlib.Path, round_trip_s: float, keys: bool, verbose: bool) -> None:
        self.build, self._verbose = build, verbose
        self.messages: list[str] = []
        self.history: list[Event] = []
        self.machines = [Machine(f"m{number}", number) for number in (1, 2, 3)]
        self.client_hosts = [Host("left", 11), Host("right", 12)]
        self.network = Network([*self.machines, *self.client_hosts, Host("operator", 21, local=True)], round_trip_s)
        self.journal = f"etcd://{','.join(f'{machine.address}:2379' for machine in self.machines)}/dmonitor"
        scheme = "curve+tcp" if keys else "tcp"
        os.environ["DMONITOR_SERVER"] = ",".join(f"{scheme}://{machine.address}:{PORT}" for machine in self.machines)
        os.environ["PYTHONPATH"] = str(build / "python")
        if keys:
            self.run("dmonitor", "keygen", "server.keys")
            self.run("dmonitor", "keygen", "server.keys", "client")
            os.environ["DMONITOR_KEYS"] = f"{DIRECTORY}/client.keys"
        for machine in self.machines:
            self._install(machine, f"{scheme}://{machine.address}:{PORT}" + (f"?keys={DIRECTORY}/server.keys" if keys else ""))
        self.services = [service for machine in self.machines for service in (machine.etcd, machine.server)]
        self.repair()
        with open(DIRECTORY / "history", "ab") as output:
            command = [sys.executable, "-B", str(pathlib.Path(__file__).with_name("partitions_client.py"))]
            self._clients = {
                (name := f"{host.name}-{role}"):
                subprocess.Popen([*host.prefix, *command, role, name, str(EPOCH)], stdin=subprocess.PIPE, stdout=output)
                for role in (*WORKERS, "holder") for host in self.client_hosts}
        self._events, self._partial_line = open(DIRECTORY / "history", "rb"), b""

    def _install(self, machine: Machine, endpoint: str) -> None:
        url, files = f"http://{machine.address}", DIRECTORY / machine.name
        machine.etcd = Service(f"etcd {machine.name}", [
            *machine.prefix, "etcd", "--name", machine.name, "--data-dir", f"{files}.etcd", "--pre-vote",
            "--initial-cluster", ",".join(f"{member.name}=http://{member.address}:2380" for member in self.machines),
            "--listen-client-urls", f"{url}:2379", "--advertise-client-urls", f"{url}:2379",
            "--listen-peer-urls", f"{url}:2380", "--initial-advertise-peer-urls", f"{url}:2380"], self._log_election)
        machine.server = Service(f"server {machine.name}", [
            *machine.prefix, str(self.build / "monitor_server"), "--bind", endpoint, "--journal", self.journal,
            "--state", f"{files}.tokens", "--log", "--allow-plain"], self.log)

    def log(self, message: str) -> None:
        self.messages.append(line := f"  {now():7.2f} s  {message}\n")
        if self._verbose:
            sys.stdout.write(line)

    def _log_election(self, message: str) -> None:
        if "became leader" in message or message.endswith(": restarting"):
            self.log(message)

    def run(self, program: str, *arguments: str) -> str:
        """Run one of dmonitor's programs on the operator's host, which no partition affects."""
        result = subprocess.run([self.build / program, *arguments], capture_output=True, text=True, cwd=DIRECTORY,
                                timeout=TIMEOUT_S)
        if result.returncode:
            raise Failure(f"{program} {' '.join(arguments)} exited with status {result.returncode}: {result.stderr.strip()}")
        return result.stdout

    def until(self, what: str, condition: Callable[[], T | None]) -> T:
        """Watch the processes and collect the clients' events until the condition returns a true value."""
        deadline = now() + TIMEOUT_S
        while now() < deadline:
            for service in self.services:
                if service.failure:
                    raise Failure(service.failure)
            for name, client in self._clients.items():
                if client.poll():
                    raise Failure(f"client {name} exited with status {client.returncode}")
            *lines, self._partial_line = (self._partial_line + self._events.read()).split(b"\n")
            self.history += [Event(*json.loads(line)) for line in lines]
            if result := condition():
                return result
            time.sleep(0.05)
        raise Failure(f"timed out after {TIMEOUT_S} s waiting for {what}")

    def sleep(self, seconds: float) -> None:
        end = now() + seconds
        self.until("time to pass", lambda: now() >= end)

    def await_progress(self, hosts: list[Host]) -> None:
        """Wait until every worker on the hosts has started and completed a new operation."""
        start, first = now(), len(self.history)
        for name in (f"{host.name}-{role}" for host in hosts for role in WORKERS):
            self.until(f"progress of {name}", lambda: any(
                event.client == name and event.start > start for event in select(self.history[first:], "done")))

    def active(self) -> Machine:
        def only_listener() -> Machine | None:
            listening = [machine for machine in self.machines if machine.is_listening()]
            return listening[0] if len(listening) == 1 else None
        return self.until("exactly one active server", only_listener)

    def holder(self) -> Host | None:
        """Return the host of the client with the role "holder" that most recently owned the monitor."""
        name = next((event.client for event in reversed(self.history) if event.name == "holder"), None)
        return next((host for host in self.client_hosts if name == f"{host.name}-holder"), None)

    def _await_reply(self, what: str, command: str, condition: Callable[[Any], bool]) -> None:
        """Repeat a subcommand of dmonitor until its JSON output satisfies the condition."""
        reply = ""

        def satisfied() -> bool:
            nonlocal reply
            try:
                return condition(json.loads(reply := self.run("dmonitor", "--json", *command.split())))
            except Failure as error:
                reply = str(error)
                return False
        try:
            self.until(what, satisfied)
        except Failure as error:
            raise Failure(f"{error}; the last reply was: {reply}") from None

    def move_etcd_leader(self, target: Machine) -> None:
        def moved() -> bool:
            status = target.ask_etcd("maintenance/status")
            if status and status.get("leader") != (member := status["header"]["member_id"]):
                for machine in self.machines:  # only the leader accepts the request
                    machine.ask_etcd("maintenance/transfer-leadership", targetID=member)
                return False
            return bool(status)
        self.until(f"etcd {target.name} to become the leader", moved)

    def repair(self) -> None:
        self.network.repair()
        for service in self.services:
            service.start()

    def await_health(self) -> None:
        for machine in self.machines:
            self.until(machine.etcd.name, lambda: machine.ask_etcd("kv/range", key=self.LEADER_KEY))
        self.await_progress(self.client_hosts)
        self._await_reply("a queued holder", "list holder", lambda monitors: any(row["line_length"] for row in monitors))

    def finish(self) -> None:
        """Stop the counters and producers, and let the consumers empty the queue."""
        for name, client in self._clients.items():
            if client.stdin and name.endswith(("counter", "producer")):
                client.stdin.close()
                self.until(f"{name} to finish", lambda: client.returncode == 0)
        self._await_reply("an empty queue", "queues", lambda queues: not any(row["ready"] + row["reserved"] for row in queues))
        self.sleep(0)  # collects the last events
