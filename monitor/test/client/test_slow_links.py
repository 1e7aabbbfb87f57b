"""Long messages over real sockets: each transport, the background thread, the dmonitor command and the server's limits.

Leases and timeouts are so long that a busy machine cannot reach them. Their behaviour during transfers is tested in virtual time,
in monitor/test/virtual/test_transfers.c."""
import concurrent.futures
import contextlib
import ctypes
import errno
import functools
import itertools
import os
import pathlib
import re
import socket
import struct
import subprocess
import sys
import time

sys.dont_write_bytecode = True

from clients import Polling, Push
from programs import PREFIXES, with_programs
from relay import DOWN, UP, Relay
from runner import BUILD, main, same, true, until

LIBRARY = ctypes.CDLL(os.path.join(BUILD, "libdmonitor.so"))
ASYNC_EXIT = 2
MBIT = 125_000  # bytes per second
MIB = 1 << 20
LEASE_MS, TIMEOUT_MS = 3_600_000, 60_000
OFFER = b',"parts":true}'
MEDIUM = os.urandom(200_000)
I64, SIZE = ctypes.c_int64, ctypes.c_size_t


class Options(ctypes.Structure):
    _fields_ = [("process_id", ctypes.c_char_p), ("label", ctypes.c_char_p), ("connect_timeout_ms", I64), ("lease_ms", I64),
                ("others", ctypes.c_char * 256)]


class Item(ctypes.Structure):
    _fields_ = [("bytes", ctypes.c_void_p), ("size_bytes", SIZE), ("id", I64), ("token", I64), ("deliveries", I64)]


def call(name, *arguments):
    """Call a function of the C library. Returns None, or the name of the error."""
    return errno.errorcode.get(getattr(LIBRARY, name)(*arguments))


class Client:
    """A session with the monitor and the queue `name`."""

    def __init__(self, endpoint, name="x", flags=0):
        self.session, self.monitor, self.queue = ctypes.c_void_p(), ctypes.c_void_p(), ctypes.c_void_p()
        options = Options(connect_timeout_ms=TIMEOUT_MS, lease_ms=LEASE_MS)
        same(call("dmonitor_connect", endpoint.encode(), ctypes.byref(options), ctypes.byref(self.session)), None)
        LIBRARY.bounded_buffer_extend_reply_timeout(self.session, I64(TIMEOUT_MS))
        same(call("dmonitor_open", self.session, b"m" + name.encode(), flags, ctypes.byref(self.monitor)), None)
        same(call("bounded_buffer_open_queue", self.session, name.encode(), SIZE(10), SIZE(0), SIZE(0), ctypes.byref(self.queue)),
             None)

    def put(self, value):
        same(call("bounded_buffer_put", self.queue, value, SIZE(len(value))), None)

    def get(self):
        """The next item, or the name of the error."""
        item = Item()
        return (call("bounded_buffer_get_many", self.queue, ctypes.byref(item), SIZE(1), I64(0), ctypes.byref(SIZE()))
                or ctypes.string_at(item.bytes, item.size_bytes))

    def write(self, value):
        same(call("dmonitor_enter", self.monitor), None)
        same(call("dmonitor_set", self.monitor, b"v", value, SIZE(len(value))), None)
        same(call("dmonitor_exit", self.monitor), None)

    def read(self):
        found, size = ctypes.c_void_p(), SIZE()
        same(call("dmonitor_enter_for", self.monitor, I64(TIMEOUT_MS)), None)
        same(call("dmonitor_get", self.monitor, b"v", ctypes.byref(found), ctypes.byref(size)), None)
        value = ctypes.string_at(found, size.value)
        same(call("dmonitor_exit", self.monitor), None)
        return value


def serve(programs, *options, prefix=""):
    os.environ["DMONITOR_KEYS"] = programs.environment["DMONITOR_KEYS"]
    return programs.serve(prefix + "tcp://127.0.0.1:*", *options)


def together(*functions):
    with concurrent.futures.ThreadPoolExecutor(len(functions)) as pool:
        return [future.result() for future in [pool.submit(function) for function in functions]]


def the_largest_item_crosses_once(prefix, programs):
    server, item = serve(programs, "--journal", "journal", "--record", "record", prefix=prefix), os.urandom(MIB)
    process, relay = programs.started[-1], Relay(server, bytes_per_second=16 * MBIT)
    client = Client(relay.endpoint)
    connections = relay.accepted
    client.put(item)
    true(client.get() == item, "the item returns")
    same((client.get(), relay.accepted), ("ETIMEDOUT", connections))
    for direction in UP, DOWN:
        true(MIB < relay.carried[direction] < 1.25 * MIB, f"{relay.carried[direction]} bytes crossed the link")
    process.terminate()
    process.wait()
    true(b"PROGRESS" in pathlib.Path(programs.folder, "record").read_bytes(), "the core learns of arriving parts")
    programs.run("monitor_check", "record")


def an_asynchronous_exit_continues_in_the_background(prefix, programs):
    server = serve(programs, prefix=prefix)
    Client(Relay(server, bytes_per_second=4 * MBIT).endpoint, flags=ASYNC_EXIT).write(MEDIUM)
    true(Client(server).read() == MEDIUM, "the variable has arrived")


CASES = {f"{case.__name__}_over_{prefix.rstrip('+') or 'tcp'}": functools.partial(case, prefix)
         for case in (the_largest_item_crosses_once, an_asynchronous_exit_continues_in_the_background) for prefix in PREFIXES}


def test_commands_wait_for_transfers(programs):
    """Each transfer takes longer than the timeout. A busy machine can also exceed the timeout before the transfer begins. Only
    then is a command repeated."""
    def completes(action):
        name = f"{action}{next(attempts)}"
        client, writes = Client(server, name), action in ("set", "put")
        if not writes:
            (client.write if action == "get" else client.put)(value)
        words = ("m" + name, "v") if action in ("set", "get") else (name,)
        relay = Relay(server, bytes_per_second=MBIT)
        result = subprocess.run([BUILD + "/dmonitor", action, "--server", relay.endpoint, "--timeout", "2", *words],
                                input=value * writes, stdout=subprocess.PIPE)
        true(result.returncode == 0 or max(relay.carried) < 10_000, f"{action} failed after transferring {relay.carried} bytes")
        if result.returncode == 0:
            true({"set": client.read, "put": client.get}.get(action, lambda: result.stdout)() == value, f"{action} moved the value")
        return result.returncode == 0

    server, attempts, value = serve(programs), itertools.count(), os.urandom(500_000)
    together(*(functools.partial(until, functools.partial(completes, action), action + " succeeds", 30)
               for action in ("set", "get", "put", "take")))


def hide_offer(data):
    return data.replace(b'"parts"', b'"PARTS"')


def count_segments(port):
    """The TCP segments with data that this process has received from `port`, and sent to it."""
    for name in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError), socket.fromfd(int(name), socket.AF_INET, socket.SOCK_STREAM) as link:
            if link.getpeername()[1:] == (port,):
                return struct.unpack_from("II", link.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 160), 152)
    raise AssertionError("no connection")


def goes_whole_soon(endpoint):
    """Whether a put and a get take one segment per message, long before a remote link would be trusted."""
    client, port, item = Client(endpoint), int(endpoint.rsplit(":", 1)[1]), MEDIUM[:16384]
    whole = 0
    for _ in range(200):
        before = count_segments(port)
        client.put(item)
        same(client.get(), item)
        whole += [after - count for count, after in zip(before, count_segments(port))] == [2, 2]
    same(call("dmonitor_disconnect", ctypes.byref(client.session)), None)
    return whole > 0


def test_only_a_direct_local_connection_soon_needs_no_parts(programs):
    server, sent = serve(programs), []
    until(lambda: goes_whole_soon(server), "whole messages in both directions", 120)

    client = Client(Relay(server, requests=lambda data: sent.append(data) or data).endpoint)
    for _ in range(200):
        client.put(MEDIUM[:16384])
        same(client.get(), MEDIUM[:16384])
    same(b"".join(sent).count(b"LAST "), 200, "puts in parts")


def test_an_older_server_gets_whole_messages(programs):
    sent = []
    client = Client(Relay(serve(programs), requests=lambda data: sent.append(data) or hide_offer(data)).endpoint)
    client.put(MEDIUM)
    true(client.get() == MEDIUM, "the item returns")
    true(MEDIUM in b"".join(sent) and b"GOT " not in b"".join(sent).replace(MEDIUM, b""), "no parts were used")


def test_the_bytes_of_a_whole_reply_count_as_progress(programs):
    """A get with timeout 0 must return EINPROGRESS while its reply is still arriving, even if that reply is not split into parts.
    The relay tells the client that the server can split messages, but hides the client's offer from the server. It then withholds
    the end of the unsplit reply."""
    def edit(data):
        data = re.sub(rb'(?s)(.)(\{"status":"success".*)\}', lambda m: bytes([m[1][0] + len(OFFER) - 1]) + m[2] + OFFER, data)
        return data.partition(b"withheld")[0]

    server = serve(programs)
    Client(server).put(bytes(10_000) + b"withheld")
    client = Client(Relay(server, requests=hide_offer, replies=edit).endpoint)
    LIBRARY.dmonitor_suspend_after(client.session, I64(10))
    same(client.get(), "EINPROGRESS")


def test_the_reply_to_a_heartbeat_overtakes_parts(programs):
    server = serve(programs)
    Client(server).write(MEDIUM)
    with Push(server, "reader", lease_ms=LEASE_MS) as reader:
        reader.send(b'{"action":"STATUS"' + OFFER)
        reader.next()
        reader.start("ENTER", "mx", variables_since="0")
        reader.beat()
        received = 0
        while (frames := reader.receive(TIMEOUT_MS / 1000))[1].startswith(b"PART "):
            received += len(frames[2])
            reader.send(b"GOT %d" % received)
        true(received > 0 and frames[1].startswith(b'{"status":"alive"'), f"{frames[1]} after {received} bytes")


class Sender:
    """A raw client that holds the monitor m, and sends a long message one part at a time."""

    def __init__(self, server):
        self.client, self.offset = Push(server, "sender", lease_ms=LEASE_MS), 0
        self.client.enter("m")
        self.client.send(b'{"action":"STATUS"' + OFFER)
        self.observer = Polling(server, "observer")
        true(self.holds(), "the sender holds the monitor")

    def part(self, size):
        self.client.socket.send_multipart([b"", b"PART %d" % self.offset, bytes(size)])
        self.offset += size
        time.sleep(0.05)

    def holds(self):
        return self.observer.ask("CHECK", "m", token="0", query=True).get("locked", False)


def test_a_trickle_of_parts_is_cut_off(programs):
    sender = Sender(serve(programs, "--silent-ms", "2000"))
    until(lambda: sender.part(1) or not sender.holds(), "the connection is closed")


def test_parts_count_as_an_incomplete_message(programs):
    sender = Sender(serve(programs, "--max-unread-kib", "64"))
    sender.part(60_000)
    true(sender.holds(), "the limit has not been reached")
    sender.part(10_000)
    until(lambda: not sender.holds(), "the connection is closed")


def test_a_whole_message_that_stalls_is_cut_off(programs):
    server = serve(programs, "--silent-ms", "2000")
    relay = Relay(server, requests=lambda data: data.partition(b"withheld")[0])
    with Polling(relay.endpoint, "sender") as client, Polling(server, "observer") as observer:
        client.enter("m")
        client.socket.send(b"a frame whose end is withheld")
        until(lambda: not observer.ask("CHECK", "m", token="0", query=True).get("locked"), "the connection is closed")


if __name__ == "__main__":
    main(with_programs, CASES, jobs=4)
