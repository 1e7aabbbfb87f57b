"""Clients find the active server, and keep their sessions while a server makes them wait."""
import ctypes
import errno
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import zmq

sys.dont_write_bytecode = True

import etcds
from clients import Polling, Push
from programs import PREFIXES, at, need_ipv6, with_programs
from relay import Relay
from runner import BUILD, main, same, until
from serving import has

from dmonitor._library import Options

LIBRARY = ctypes.CDLL(BUILD + "/libdmonitor.so")
JOURNAL = "--sync", "process", "--journal"


class Owner:
    """A session of the C library that holds a monitor of its own."""

    def __init__(self, programs, endpoint, **options):
        self.session, self.monitor = ctypes.c_void_p(), ctypes.c_void_p()
        self.about = f"{endpoint} {options}"
        endpoint += f"?keys={programs.folder}/ann.keys" * endpoint.startswith("curve")
        options = Options(connect_timeout_ms=30000, **options)
        same(LIBRARY.dmonitor_connect(endpoint.encode(), ctypes.byref(options), ctypes.byref(self.session)), 0, self.about)
        same(LIBRARY.dmonitor_open(self.session, b"m%d" % id(self), 0, ctypes.byref(self.monitor)), 0)
        same(LIBRARY.dmonitor_enter(self.monitor), 0, self.about)

    def check(self):
        same(LIBRARY.dmonitor_check(self.monitor), 0, self.about)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        LIBRARY.dmonitor_disconnect(ctypes.byref(self.session))


def serve(programs, endpoints, *options):
    """Returns the server's process and the endpoints at which it listens."""
    binds = [word for each in endpoints[1:] for word in ("--bind", each + "?keys=keys" * each.startswith("curve"))]
    first = programs.serve(endpoints[0], *binds, *options)
    server = programs.started[-1]
    return server, [first, *(server.stdout.readline().split()[1] for _ in endpoints[1:])]


def outcome(endpoint):
    place = endpoint.split("://")[1]
    try:
        with socket.socket(socket.AF_UNIX if "ipc:" in endpoint else socket.AF_INET) as probe:
            probe.settimeout(0.3)
            probe.connect(place.replace("@", "\0") if "ipc:" in endpoint else ("127.0.0.1", int(place.split(":")[1])))
    except (ConnectionError, FileNotFoundError):
        return "refused"
    except (TimeoutError, BlockingIOError):
        return "dropped"
    return "accepted"


def test_a_delay_after_a_restart_extends_the_grace_period(programs):
    options = *JOURNAL, "journal", "--record", "record", "--restart-grace-ms", "1500", "--outage-ms", "1000"
    server, (endpoint,) = serve(programs, ["tcp://127.0.0.1:*"], *options)
    with Push(endpoint, "slow", lease_ms=60000) as slow, Polling(endpoint, "dead") as dead:
        slow.enter("m")
        dead.enter("n")
        server.kill()
        server.wait()
    server, (slow.endpoint,) = serve(programs, ["tcp://127.0.0.1:*"], *options)
    server.send_signal(signal.SIGSTOP)
    time.sleep(1.5)  # the whole grace period
    server.send_signal(signal.SIGCONT)
    # Imitate an older library, which closes the connection if HELLO gets no reply in time, and reconnects after a pause.
    for _ in range(2):
        time.sleep(0.1)
        has(slow.resume(), resumed=True)
        slow.close()
    with Push(slow.endpoint, "next") as client:
        has(client.enter("n"), abandoned=True)
    server.terminate()
    programs.finish(server)
    programs.run("monitor_check", "record")


def test_a_name_leads_past_a_paused_server(programs):
    need_ipv6()
    first, targets = serve(programs, [prefix + "tcp://127.0.0.1:*" for prefix in PREFIXES], *JOURNAL, "journal")
    relays = [Relay(each) for each in targets]
    endpoints = [relay.endpoint for relay in relays]
    kinds = [(at(each, "localhost"), options) for each in endpoints for options in ({"lease_ms": 3000}, {"poll_interval_ms": 1})]
    with ExitStack() as stack, ThreadPoolExecutor(2 * len(kinds)) as pool:
        def connect(kind):
            return stack.enter_context(Owner(programs, kind[0], **kind[1]))

        owners = list(map(connect, kinds))
        # Imitate a paused server by freezing the relays. SIGSTOP would keep the journal locked, so the next server could not
        # start.
        for relay in relays:
            relay.loop.call_soon_threadsafe(threading.Event().wait)
        first.kill()
        first.wait()
        serve(programs, [at(each, "[::1]") for each in endpoints], *JOURNAL, "journal", "--restart-grace-ms", "60000")
        newcomers = pool.map(connect, kinds)
        list(pool.map(Owner.check, owners))
        list(newcomers)


def test_a_handshake_may_outlast_its_turn(programs):
    relay = Relay(programs.serve("curve+tcp://127.0.0.1:*"), rtt_ms=260)
    with Owner(programs, at(relay.endpoint, "localhost"), lease_ms=60000):
        pass


def test_a_rejected_key_ends_the_search_only_after_all_addresses(programs):
    need_ipv6()
    endpoint = programs.serve(f"curve+tcp://127.0.0.1:{etcds.free_port()}")
    programs.run("dmonitor", "keygen", "keys", "bob")
    name, session = f"{at(endpoint, 'localhost')}?keys={programs.folder}/bob.keys", ctypes.c_void_p()
    options = Options(connect_timeout_ms=3600000)
    same(LIBRARY.dmonitor_connect(name.encode(), ctypes.byref(options), ctypes.byref(session)), errno.EACCES)
    programs.serve(at(endpoint, "[::1]"))
    programs.run("dmonitor", "--server", name, "run", "job", "true")


def test_a_suspended_server_refuses_connections_and_keeps_sessions(programs):
    etcds.need_etcd()
    ports, path = etcds.free_ports(1), programs.folder + "/socket"
    (_, *words), = etcds.commands(programs.folder, ports, "--heartbeat-interval", "20", "--election-timeout", "200")

    def start_etcd():
        return programs.start(shutil.which("etcd"), *words, stdout=subprocess.DEVNULL)

    etcd, journal = start_etcd(), f"etcd://127.0.0.1:{ports[0]}/"
    server, endpoints = serve(programs, [*(prefix + "tcp://127.0.0.1:*" for prefix in PREFIXES), f"ipc://{path}", f"ipc://@{path}",
                                         f"zeromq+ipc://{path}2"], "--journal", journal + "a")
    polled = programs.serve("curve+tcp://127.0.0.1:*", "--journal", journal + "b")
    os.chmod(path, 0o710)
    with ExitStack() as stack:
        owners = [stack.enter_context(Owner(programs, each)) for each in (*endpoints, polled)]
        owners += [stack.enter_context(Owner(programs, each, poll_interval_ms=1)) for each in (endpoints[0], polled)]
        old = stack.enter_context(Push(endpoints[0], "old", lease_ms=60000))
        new = stack.enter_context(Push(endpoints[0], "new", lease_ms=60000, address="none"))
        disconnects = stack.enter_context(new.socket.get_monitor_socket(zmq.EVENT_DISCONNECTED))
        etcd.kill()
        etcd.wait()
        assert disconnects.poll(30000), "a client that can resume is disconnected"
        new.socket.disable_monitor()
        until(lambda: all(outcome(each) == "refused" for each in endpoints), "all endpoints refuse connections")
        until(lambda: outcome(polled) == "dropped", "libzmq with a polling client drops connections")
        old.close()
        with socket.create_server(("127.0.0.1", int(endpoints[1].rsplit(":", 1)[1]))):
            start_etcd()
            until(lambda: "again: Address already in use" in programs.log(), "the server reports the occupied port", 30)
        time.sleep(0.1)  # longer than the reconnect grace period
        has(old.resume(), resumed=True)
        for owner in owners:
            owner.check()
    same(os.stat(path).st_mode & 0o777, 0o710)
    server.terminate()
    programs.finish(server)


if __name__ == "__main__":
    main(with_programs, jobs=3)
