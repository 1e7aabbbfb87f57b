"""Tests of `make demo` and of --show-monitor, whose output must match the server's own state."""
import json
import os
import re
import shlex
import signal
import sys

sys.dont_write_bytecode = True

from joining import Program, Server, no_program_left, status, until
from runner import ROOT, main

SHOW = ("producer_consumer", "--show-monitor")
IDLE = "monitor: owner: none; entry queue: empty; not_full: no waiters; not_empty: no waiters"
UNKNOWN = "monitor: unknown (no status from the server)"


def snapshots(demo):
    return re.findall(r"^(monitor: .*)\n", demo.said, re.M)


def shows(demo, pattern):
    """Wait until the latest snapshot matches the pattern."""
    def matches():
        assert demo.process.poll() is None, demo.ending
        return any(re.fullmatch(pattern, latest) for latest in snapshots(demo)[-1:])

    until(matches, lambda: f"{pattern}: {demo.ending}")


def interrupt(demo):
    demo.signal(signal.SIGINT)
    demo.ends(130)


def state_on_server(server):
    """Send LIST, and return the monitor's owner, whether the owner caches the lock, the entry queue and the not_empty waiters."""
    def name(client):
        return client["label"] or client["id"].split("@")[0]

    with server.client() as client:
        client.socket.send(b'{"action": "LIST"}')
        monitors = json.loads(client.socket.recv())["monitors"]
    monitor, = (each for each in monitors if re.fullmatch(r"producer_consumer/\d+\.\d+", each["name"]))
    return (name(monitor["owner"]), monitor["owner"].get("lent"), [name(each) for each in monitor.get("line", [])],
            [name(each) for each in monitor.get("waiters", []) if each["condition_name"] == "not_empty"])


def test_owner_entry_queue_and_waiters_match_the_server():
    """The first producer never releases the monitor, so the state becomes stable."""
    for options in ((), ("--lend",), ("--poll-interval", "5 ms"), ("--gather",), ("--gather", "--lend")):
        with Server() as server:
            demo = Program(*SHOW, "--server", server.tcp, "--producers", "3", "--consumers", "2", "--hold-time", "1 h",
                           *options)
            roles = ["producer"] * 3 + ["consumer"] * 2 if "--gather" in options else []
            workers = [Program("producer_consumer", "--join", server.tcp, "--role", role) for role in roles]
            shows(demo, r"monitor: owner: producer \d(?:.*?(?:producer|consumer) \d){4}.*")
            owner, loan, queue, waiters = state_on_server(server)
            assert sorted([owner, *queue, *waiters]) == ["consumer 1", "consumer 2", "producer 1", "producer 2",
                                                         "producer 3"], (owner, queue, waiters)
            lent = " (lent: in use or only cached)" if loan else ""
            shows(demo, re.escape(f"monitor: owner: {owner}{lent}; entry queue: {', '.join(queue)}; "
                                  f"not_full: no waiters; not_empty: {', '.join(waiters) or 'no waiters'}"))
            assert " put item " not in demo.said, demo.said
            interrupt(demo)
            for worker in workers:
                worker.ends(1)


def test_producers_wait_on_not_full():
    demo = Program(*SHOW, "--consumers", "1", "--capacity", "1", "--produce-time", "0", "--consume-time", "1 h")
    shows(demo, r"monitor: owner: none; entry queue: empty; not_full: producer \d, producer \d; not_empty: no waiters")
    interrupt(demo)


def test_many_waiters_are_counted():
    demo = Program(*SHOW, "--consumers", "40", "--produce-time", "1 h")
    shows(demo, r"monitor: owner: none; entry queue: empty; not_full: no waiters; not_empty: "
                r"((consumer \d+,? ){3}and 37|(consumer \d+,? ){4}and 36) more")
    interrupt(demo)


def test_state_is_unknown_while_the_server_does_not_reply():
    waiting = r"monitor: owner: none; .* not_empty: consumer 1"
    with Server() as server:
        demo = Program(*SHOW, "--server", server.tcp, "--consumers", "1", "--produce-time", "1 h")
        shows(demo, waiting)
        server.signal(signal.SIGSTOP)
        try:
            shows(demo, re.escape(UNKNOWN))
        finally:
            server.signal(signal.SIGCONT)
        shows(demo, waiting)
        interrupt(demo)


def test_snapshots_resume_after_a_server_restart():
    """The buffer is full after a second, when the server has been restarted several times."""
    demo = Program(*SHOW, "--consumers", "1", "--capacity", "1", "--produce-time", "500 ms", "--consume-time", "1 h",
                   "--kill-server", "300 ms")
    demo.until("monitor: ")
    children = set(demo.children())
    until(lambda: children ^ set(demo.children()), "a server's restart")
    shows(demo, r"monitor: owner: none; .* not_full: producer \d, producer \d; not_empty: no waiters")
    interrupt(demo)


def test_no_snapshots_without_the_option():
    demo = Program("producer_consumer", "--produce-time", "0", "--consume-time", "0")
    demo.ends(0, "40 items produced and 40 consumed in ")
    assert "monitor" not in demo.said, demo.said


def test_make_demo_is_watchable_and_shows_both_conditions():
    with open(f"{ROOT}/Makefile") as file:
        command = re.search(r"^demo:.*\n\t\$\(B\)/(.*)", file.read().replace("\\\n", " "), re.M).group(1)
    demo = Program(*shlex.split(command))
    demo.ends(0, "audit: passed: ")
    assert float(re.search(r" consumed in ([\d.]+) s", demo.said).group(1)) >= 20, demo.ending
    for text in ("owner: producer ", "owner: consumer ", "entry queue: producer ", "not_full: producer ",
                 "not_empty: consumer "):
        assert any(text in snapshot for snapshot in snapshots(demo)), (text, demo.said)
    assert snapshots(demo)[-1] in (IDLE, UNKNOWN), demo.ending


def test_every_mode_names_its_server():
    quick = "producer_consumer", "--producers", "1", "--consumers", "1", "--items", "1", "--consume-time", "0"
    with Server() as server:
        os.environ["DMONITOR_SERVER"] = server.tcp
        for options in (), ("--storage", "server"), ("--transport", "ipc"):
            Program(*quick, *options).ends(0, "\nserver: ", "(started for", "DMONITOR_SERVER is set but not used",
                                           '--server "$DMONITOR_SERVER"')
        assert status(server.tcp)["grants"] == 0
        programs = [Program(*quick, "--server", server.tcp), Program(*quick, "--server", server.tcp, "--gather")]
        programs += [Program("producer_consumer", "--join", server.tcp, "--role", role) for role in ("producer", "consumer")]
        for program in programs:
            program.ends(0, f"server: {server.tcp}\n")
            assert "DMONITOR_SERVER" not in program.said, program.said
    os.environ["DMONITOR_SERVER"] = ""
    demo = Program(*quick)
    demo.ends(0, "\nserver: tcp://127.0.0.1:", "--server")
    assert "DMONITOR_SERVER" not in demo.said, demo.said


if __name__ == "__main__":
    main(no_program_left)
