"""What tests of workers that join share: programs of the build, each ended with its test; and hosts, each a network
namespace of its own, joined by veth to a bridge. All of it lives in namespaces of the test's own, so it vanishes with
the test, however that ends."""
import ctypes
import functools
import json
import os
import re
import subprocess
import tempfile
import time

import runner
from runner import BUILD, Skip, die_with_parent, rerun_under

SECONDS = 60  # that anything may take which comes at all
LEASE = 5  # seconds
CLONE_NEWNET = 0x40000000
WAITING_JOBS = 3  # parallel cases in a file that mostly waits for leases to expire
started = []
until = functools.partial(runner.until, seconds=SECONDS)


class Program:
    """A program that runs, with all that it prints."""

    def __init__(self, *words, within=(), stderr=subprocess.STDOUT):
        self.file = tempfile.TemporaryFile()
        self.name = " ".join(words)
        self.process = subprocess.Popen([*within, os.path.join(BUILD, words[0]), *words[1:]], stdout=self.file,
                                        stderr=stderr, stdin=subprocess.DEVNULL, start_new_session=True,
                                        preexec_fn=die_with_parent)
        started.append(self)

    @property
    def said(self):
        return os.pread(self.file.fileno(), 1 << 24, 0).decode()

    @property
    def ending(self):
        return self.said[-2000:]

    def until(self, text, times=1):
        until(lambda: self.said.count(text) >= times or self.process.poll() is not None,
              lambda: f"{text!r} of {self.name}: {self.ending}")
        if self.said.count(text) < times:
            raise AssertionError(f"{self.name} ended without {text!r}: {self.ending}")

    def ends(self, code, *texts, seconds=SECONDS):
        """It ends by itself, with that status, and has said these."""
        until(lambda: self.process.poll() is not None, lambda: f"the end of {self.name}: {self.ending}", seconds=seconds)
        if self.process.returncode != code:
            raise AssertionError(f"{self.name} ended with {self.process.returncode}, not {code}: {self.ending}")
        for text in texts:
            if text not in self.said:
                raise AssertionError(f"{self.name} did not say {text!r} but: {self.ending}")

    def signal(self, number):
        self.process.send_signal(number)

    def children(self):
        with open(f"/proc/{self.process.pid}/task/{self.process.pid}/children") as file:
            return [int(pid) for pid in file.read().split()]

    def endpoint(self):
        """Of an organiser: where its workers are invited to."""
        self.until("--role consumer")
        return re.search(r"join (\S+) --role", self.said).group(1)


def status(endpoint):
    """What the server there tells of itself; while it is not there, nothing."""
    import zmq  # slow to import, and most tests do not need it
    with zmq.Context() as context, context.socket(zmq.REQ) as socket:
        socket.linger = 0
        socket.rcvtimeo = 2000
        socket.connect(endpoint)
        socket.send(json.dumps({"action": "STATUS", "process_id": "test"}).encode())
        try:
            return json.loads(socket.recv())
        except zmq.Again:
            return {"grants": 0, "monitors": 0}


class Client:
    """A client that asks, and keeps the variables that its last grant brought."""

    def __init__(self, endpoint):
        import zmq
        self.context = zmq.Context()
        self.socket = self.context.socket(zmq.REQ)
        self.socket.connect(endpoint)
        self.values = {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.context.destroy(linger=0)

    def ask(self, action, monitor, **fields):
        fields |= {"action": action, "monitor_name": monitor}
        if action != "STATUS":
            fields["process_id"] = "looker"
        self.socket.send(json.dumps(fields).encode())
        answer, *values = self.socket.recv_multipart()
        answer = json.loads(answer)
        if "variables" in answer:
            self.values = {entry["name"]: value for entry, value in zip(answer.get("set", []), values)}
        return answer


class Server(Program):
    def __init__(self, bind="tcp://127.0.0.1:*", within=()):
        super().__init__("monitor_server", "--bind", bind, "--in-memory", *["--allow-plain"] * bool(within), within=within)
        self.until("\n")
        self.tcp = self.said.split()[1]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.ends(0)

    def client(self):
        return Client(self.tcp)

    def monitors(self):
        """How many there are."""
        return status(self.tcp)["monitors"]


class Host:
    """A machine of its own, as far as its network goes: its address, and a cable to the bridge."""

    def __init__(self, name, number):
        self.name = name
        self.address = f"10.77.0.{number}"
        self.cable = f"to-{name}"
        self.keeper = subprocess.Popen(["unshare", "--net", "--uts", "sh", "-c", "echo; read forever"],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.keeper.stdout.readline()
        self.within = ("nsenter", "-t", str(self.keeper.pid), "--net", "--uts")
        ip("link", "add", self.cable, "type", "veth", "peer", "name", "eth0", "netns", str(self.keeper.pid))
        ip("link", "set", self.cable, "master", "bridge", "up")
        for words in (["hostname", name], ["ip", "link", "set", "lo", "up"], ["ip", "link", "set", "eth0", "up"],
                      ["ip", "address", "add", self.address + "/24", "dev", "eth0"]):
            subprocess.run([*self.within, *words], check=True)

    def start(self, *words):
        return Program(*words, within=self.within)

    def link(self, state):
        ip("link", "set", self.cable, state)

    def cut_off(self, seconds):
        """For so long its link is down."""
        self.link("down")
        begin = time.monotonic()
        until(self.is_cut_off, f"the cut of {self.name}")
        time.sleep(max(0.0, begin + seconds - time.monotonic()))
        self.link("up")

    def is_cut_off(self):
        shown = subprocess.run([*self.within, "ip", "link", "show", "eth0"], check=True, capture_output=True, text=True)
        return "NO-CARRIER" in shown.stdout

    def end(self):
        ip("link", "delete", self.cable)
        self.keeper.stdin.close()
        self.keeper.wait()


def ip(*words):
    subprocess.run(["ip", *words], check=True)


class Hosts:
    """Hosts by these names on one bridge; gone at the end."""

    def __init__(self, *names):
        self.names = names

    def __enter__(self):
        # A separate network for each case lets cases run in parallel.
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "cannot create a network namespace")
        ip("link", "add", "bridge", "type", "bridge")
        ip("link", "set", "bridge", "up")
        ip("address", "add", "10.77.0.254/24", "dev", "bridge")  # for the test itself
        self.hosts = [Host(name, number + 1) for number, name in enumerate(self.names)]
        return self.hosts

    def __exit__(self, *_):
        end_all()
        for host in self.hosts:
            host.end()
        ip("link", "delete", "bridge")


def end_all():
    for program in started:
        program.process.kill()
        program.process.wait()
        program.file.close()
    started.clear()


def no_program_left(test):
    """The fixture that waits until each Program has exited by itself. They would otherwise be killed with the test."""
    test()
    until(lambda: all(program.process.poll() is not None for program in started), "the end of all programs")


def need_namespaces():
    """The setup that moves the cases into their own network, mount and PID namespaces."""
    within = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    script = "ip link add trial type bridge && ip link delete trial && unshare --net --uts true"
    if runner.WRAPPED not in os.environ:
        trial = subprocess.run([*within, "sh", "-c", script], capture_output=True, text=True)
        if trial.returncode != 0:
            raise Skip(f"no network namespaces here: {trial.stderr}")
        rerun_under(*within)
