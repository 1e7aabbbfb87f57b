"""The order of replies, group commit and spinning, as seen in a trace of system calls."""
import contextlib
import json
import os
import signal
import socket
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from programs import with_programs
from runner import ROOT, main, process_state, same, until

HANDSHAKE = b"\xff\0\0\0\0\0\0\0\0\x7f\x03\x01NULL".ljust(64, b"\0") + b"\x04\x06\x05READY"
JOURNAL = ("--journal", "journal", "--no-spin")


class Trace:
    """Records the syncs, yields and replies of all programs that start after this object is created."""

    def __init__(self, programs):
        self.path, library = Path(programs.folder, "trace"), programs.folder + "/tracer.so"
        subprocess.run(["cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", library, ROOT / "monitor/test/support/tracer/tracer.c"],
                       check=True)
        self.clear()
        programs.environment.update(LD_PRELOAD=library, TRACE=str(self.path))

    def clear(self):
        self.path.write_text("")

    def calls(self):
        return self.path.read_text().split()


class Server:
    """The server listens on a Unix socket, where data is readable as soon as it has been sent."""

    def __init__(self, programs, *options):
        self.path = programs.folder + "/socket"
        programs.environment["DMONITOR_SERVER"] = programs.serve("ipc://" + self.path, "--lease-ms", "600000", *options)
        self.process = programs.started[-1]

    @contextlib.contextmanager
    def paused(self):
        self.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.process.pid, os.WUNTRACED)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)


class Client:
    """A raw client that, unlike libzmq, controls which requests share one write()."""

    def __init__(self, server, name):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.connect(server.path)
        self.socket.settimeout(20)
        self.input, self.seq = self.socket.makefile("rb"), 0
        self.send(HANDSHAKE, message(action="HELLO", protocol=2, process_id=name))
        self.input.read(64)
        self.session = self.reply()["session"]

    def request(self, action, monitor, **fields):
        self.seq += 1
        return message(action=action, session=self.session, seq=self.seq, monitor_name=monitor, **fields)

    def pairs(self, monitor, count):
        return b"".join(self.request("ENTER", monitor) + self.request("EXIT", monitor) for _ in range(count))

    def send(self, *messages):
        self.socket.sendall(b"".join(messages))

    def reply(self):
        while True:
            flags = self.input.read(1)[0]
            body = self.input.read(int.from_bytes(self.input.read(8 if flags & 2 else 1), "big"))
            if body.startswith(b"{"):
                return json.loads(body)

    def expect(self, *statuses):
        same(tuple(self.reply()["status"] for _ in statuses), statuses)


def message(**fields):
    text = json.dumps(fields).encode()
    return bytes([1, 0, 0, len(text)]) + text


def owner_of(server, monitor):
    owner = Client(server, "owner")
    owner.send(owner.request("ENTER", monitor))
    owner.expect("granted")
    return owner


def test_the_grant_leaves_before_the_confirmation(programs):
    trace, server = Trace(programs), Server(programs, "--no-spin")
    owner, waiter = owner_of(server, "m"), Client(server, "waiter")
    waiter.send(waiter.request("ENTER", "m"), message(action="BEAT", session=waiter.session))
    waiter.expect("alive")
    trace.clear()
    owner.send(owner.request("EXIT", "m"))
    owner.expect("success")
    waiter.expect("granted")
    same(trace.calls(), ["granted", "success"])


def without_timers(programs):
    """Return a Trace and a Server whose clock is stopped, so that periodic journal checkpoints add no syncs."""
    programs.environment["STOPPED_CLOCK"] = "1"
    return Trace(programs), Server(programs, *JOURNAL)


def trace_burst(programs, client_count, pair_count):
    """Return the server's traced system calls when the requests of several clients arrive together."""
    trace, server = without_timers(programs)
    clients = [Client(server, f"c{i}") for i in range(client_count)]
    with server.paused():
        trace.clear()
        for i, client in enumerate(clients):
            client.send(client.pairs(f"m{i}", pair_count))
    for client in clients:
        client.expect(*["granted", "success"] * pair_count)
    return trace.calls()


def test_all_input_shares_one_commit_before_the_first_reply(programs):
    same(trace_burst(programs, 10, 20), ["sync"] + ["granted"] * 10)


def test_large_batches_of_items_do_not_share_a_commit(programs):
    trace, server = without_timers(programs)
    puts = {}
    for name in "abc":
        client = Client(server, name)
        fields = {"session": client.session, "queue_name": "q"}
        client.send(message(action="OPEN", seq=1, **fields))
        envelope = message(action="PUT", seq=2, handle=client.reply()["handle"], count=1000, **fields)
        puts[client] = b"\1\0\1" + envelope[3:] + b"\1\0" * 999 + b"\0\0"  # 1,000 empty frames follow
    with server.paused():
        trace.clear()
        for client, put in puts.items():
            client.send(put)
    for client in puts:
        client.expect("success")
    same(trace.calls(), ["sync", "success"] * 3)


def test_continuous_input_does_not_hold_replies_back(programs):
    """Replies wait for the journal's next sync, so the server must sync after a bounded number of requests even if more keep
    arriving. The test sends SIGNALs, which change too few rows to trigger a sync by size."""
    trace, server = without_timers(programs)
    clients = {name: Client(server, name) for name in map(str, range(20))}
    with server.paused():
        trace.clear()
        for name, client in clients.items():
            client.send(client.request("ENTER", name), *(client.request("SIGNAL", name, condition_name="c") for _ in range(200)))
    for client in clients.values():
        client.expect("granted", *["success"] * 200)
    assert trace.calls().count("sync") >= 4


def test_replies_that_await_a_commit_do_not_count_as_unread(programs):
    client = Client(Server(programs, *JOURNAL, "--max-refused", "2000"), "client")
    client.send(message() * 1010)
    client.expect(*["error"] * 1010)


def test_a_half_closed_connection_gets_the_replies_of_its_batch(programs):
    server = Server(programs, *JOURNAL)
    leaving, busy = Client(server, "leaving"), Client(server, "busy")
    with server.paused():
        leaving.send(leaving.pairs("a", 1))
        leaving.socket.shutdown(socket.SHUT_WR)
        busy.send(busy.pairs("b", 20))
    leaving.expect("granted", "success")


def test_an_asynchronous_exit_shares_the_next_commit(programs):
    trace, server = Trace(programs), Server(programs, *JOURNAL)
    owner = owner_of(server, "m")

    def shares_a_commit():
        """Whether the EXIT and the ENTER share a commit. They do not if this process is delayed between them."""
        trace.clear()
        owner.send(owner.request("EXIT", "m", reply=False))
        while process_state(server.process.pid) in "RD":
            os.sched_yield()
        waited = trace.calls() == []
        owner.send(owner.request("ENTER", "m"))
        owner.expect("granted")
        return waited and trace.calls() == ["sync", "granted"]

    until(shares_a_commit, "an exit and a later enter share a commit")


def test_a_change_without_a_reply_is_committed_too(programs):
    owner = owner_of(Server(programs, *JOURNAL), "door")
    with contextlib.closing(sqlite3.connect(programs.folder + "/journal")) as journal:
        def rows():
            return journal.execute("SELECT key FROM rows WHERE key LIKE '%door%'").fetchall()

        until(rows, "the enter is in the table")
        owner.send(owner.request("EXIT", "door", reply=False))
        until(lambda: not rows(), "the exit is in the journal")


def test_a_server_spins_and_then_sleeps(programs):
    trace, server = Trace(programs), Server(programs)
    until(lambda: "yield" in trace.calls(), "the server spins")
    until(lambda: process_state(server.process.pid) == "S", "the idle server sleeps")


def test_the_server_obeys_the_environment(programs):
    programs.environment["DMONITOR_NO_SPIN"] = "1"
    trace, server = Trace(programs), Server(programs)
    until(lambda: process_state(server.process.pid) == "S", "the idle server sleeps")
    same(trace.calls(), [])
    programs.environment["DMONITOR_NO_SPIN"] = "yes"
    assert 'invalid DMONITOR_NO_SPIN "yes"' in programs.run("monitor_server", "--bind", "ipc://other", status=2)


def test_a_client_spins_unless_the_environment_forbids_it(programs):
    Server(programs)
    trace = Trace(programs)

    def spins(value):
        programs.environment["DMONITOR_NO_SPIN"] = value
        trace.clear()
        programs.run("dmonitor", "set", "m", "v", "1")
        return "yield" in trace.calls()

    until(lambda: spins("0"), "a client spins")
    assert not any(spins("1") for _ in range(20))
    programs.environment["DMONITOR_NO_SPIN"] = "yes"
    assert 'invalid DMONITOR_NO_SPIN "yes"' in programs.run("dmonitor", "set", "m", "v", "1", status=2)


if __name__ == "__main__":
    main(with_programs)
