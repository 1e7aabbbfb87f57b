"""Long messages on slow links, through the C library and the dmonitor command.

The cases mostly sleep, so several run at once. All at once, they would starve their servers on a busy machine."""
import concurrent.futures
import ctypes
import errno
import functools
import os
import signal
import subprocess
import sys
import time

sys.dont_write_bytecode = True

from clients import Polling, Push
from programs import WAYS, with_programs
from relay import DOWN, UP, Relay
from runner import BUILD, main, same, true, until

LIBRARY = ctypes.CDLL(os.path.join(BUILD, "libdmonitor.so"))
LIBRARY.dmonitor_remaining_ms.restype = LIBRARY.dmonitor_token.restype = ctypes.c_int64
ASYNC_EXIT = 2
MBIT = 125_000  # bytes per second
MIB = 1 << 20
LEASE_MS = 2000
MEDIUM = os.urandom(400_000)  # takes longer than the lease, and than any reply timeout of a push session
I64, SIZE = ctypes.c_int64, ctypes.c_size_t


class Options(ctypes.Structure):
    _fields_ = [("process_id", ctypes.c_char_p), ("label", ctypes.c_char_p), ("connect_timeout_ms", I64), ("lease_ms", I64),
                ("poll_interval_ms", I64), ("others", ctypes.c_char * 256)]


class Item(ctypes.Structure):
    _fields_ = [("bytes", ctypes.c_void_p), ("size_bytes", SIZE), ("id", I64), ("token", I64), ("deliveries", I64)]


def call(name, *arguments):
    """None, or the name of the error."""
    return errno.errorcode.get(getattr(LIBRARY, name)(*arguments))


class Client:
    """A session with the monitor and the queue `name`."""

    def __init__(self, endpoint, name="x", flags=0, lease_ms=LEASE_MS, poll_interval_ms=0):
        self.session, self.queue = ctypes.c_void_p(), ctypes.c_void_p()
        options = Options(connect_timeout_ms=30000, lease_ms=lease_ms, poll_interval_ms=poll_interval_ms)
        same(call("dmonitor_connect", endpoint.encode(), ctypes.byref(options), ctypes.byref(self.session)), None)
        self.monitor = self.open("m" + name, flags)
        if not poll_interval_ms:
            same(call("bounded_buffer_open_queue", self.session, name.encode(), SIZE(1000), SIZE(0), SIZE(0),
                      ctypes.byref(self.queue)), None)

    def open(self, name, flags=0):
        monitor = ctypes.c_void_p()
        same(call("dmonitor_open", self.session, name.encode(), flags, ctypes.byref(monitor)), None)
        return monitor

    def put(self, values, timeout_ms=0):
        items = (Item * len(values))(*(Item(ctypes.cast(value, ctypes.c_void_p), len(value)) for value in values))
        return call("bounded_buffer_put_many", self.queue, items, SIZE(len(values)), I64(timeout_ms), ctypes.byref(SIZE()))

    def get(self, timeout_ms=0):
        items, count = (Item * 1000)(), SIZE()
        return (call("bounded_buffer_get_many", self.queue, items, SIZE(1000), I64(timeout_ms), ctypes.byref(count))
                or [ctypes.string_at(item.bytes, item.size_bytes) for item in items[:count.value]])

    def enter(self, timeout_ms=0):
        return call("dmonitor_enter_for", self.monitor, I64(timeout_ms))

    def stage(self, values):
        for name, value in values.items():
            same(call("dmonitor_set", self.monitor, name, value, SIZE(len(value))), None)

    def write(self, values):
        """In as few critical sections as the size of an envelope allows."""
        pairs = list(values.items())
        for at in range(0, len(pairs), 600):
            same(self.enter(-1), None)
            self.stage(dict(pairs[at:at + 600]))
            same(call("dmonitor_exit", self.monitor), None)

    def holds(self, values):
        """Whether the monitor can be entered at once, and has these variables."""
        same(self.enter(), None)
        found, size = ctypes.c_void_p(), SIZE()
        equal = all(call("dmonitor_get", self.monitor, name, ctypes.byref(found), ctypes.byref(size)) is None
                    and ctypes.string_at(found, size.value) == value for name, value in values.items())
        same(call("dmonitor_exit", self.monitor), None)
        return equal


def serve(programs, *options, way=""):
    os.environ["DMONITOR_KEYS"] = programs.environment["DMONITOR_KEYS"]
    return programs.serve(way + "tcp://127.0.0.1:*", *options)


def slow(endpoint, **settings):
    return Relay(endpoint, bytes_per_second=MBIT, **settings)


def together(*functions):
    with concurrent.futures.ThreadPoolExecutor(len(functions)) as pool:
        return [future.result() for future in [pool.submit(function) for function in functions]]


def crossed_once(relay, direction, size, connections=1):
    true(size < relay.carried[direction] < 1.25 * size, f"{relay.carried[direction]} bytes crossed the link for {size}")
    same(relay.accepted, connections, "connections")


def halfway(relay, direction):
    until(lambda: relay.carried[direction] > 100_000, "the transfer has begun", 60)


class WithoutHeartbeats(Relay):
    """While `garbles` is set, heartbeats become invalid JSON, which neither renews nor confirms a lease."""

    def __init__(self, endpoint):
        self.garbles = False
        super().__init__(endpoint, bytes_per_second=MBIT,
                         requests=lambda data: data.replace(b'"BEAT"', b'"BEAT?') if self.garbles else data)


def items_cross_once(values, way, programs):
    server = serve(programs, "--journal", "journal", way=way)
    up, down = slow(server), slow(server)
    same(Client(server, "down").put(values), None)
    same(together(lambda: Client(up.endpoint, "up").put(values), lambda: Client(down.endpoint, "down").get() == values),
         [None, True])
    crossed_once(up, UP, sum(map(len, values)))
    crossed_once(down, DOWN, sum(map(len, values)))
    true(Client(server, "up").get() == values, "the items have arrived")
    same([Client(server, name).get() for name in ("up", "down")], ["ETIMEDOUT"] * 2)


def variables_cross_once(values, programs, **settings):
    server = serve(programs)
    up, down = slow(server), slow(server)
    Client(server, "down").write(values)
    same(together(lambda: Client(up.endpoint, "up", **settings).write(values),
                  lambda: Client(down.endpoint, "down", **settings).holds(values)), [None, True])
    size = sum(len(name) + len(value) + len('{"name":"","size_bytes":0},') for name, value in values.items())
    crossed_once(up, UP, size)
    crossed_once(down, DOWN, size)
    true(Client(server, "up").holds(values), "the variables have arrived")


CASES = {
    "the_most_variables_cross_once": functools.partial(variables_cross_once, {b"%058d" % i: b"%06d" % i for i in range(16384)},
                                                       lease_ms=2 * LEASE_MS),  # needs the most CPU time; takes 3 leases
    "the_largest_variable_crosses_once": functools.partial(variables_cross_once, {b"v": os.urandom(MIB - 1)}),
    "a_polling_session_waits_for_transfers": functools.partial(variables_cross_once, {b"v": MEDIUM * 2}, poll_interval_ms=10),
    "the_largest_batch_crosses_once": functools.partial(items_cross_once, [os.urandom(MIB // 1000) for _ in range(1000)], ""),
    **{f"the_largest_item_crosses_once_over_{way.rstrip('+') or 'tcp'}": functools.partial(items_cross_once, [os.urandom(MIB)], way)
       for way in WAYS},
}


def test_sessions_share_a_link(programs):
    """The transfers take 1.6 leases. With a shorter lease, a busy machine could stall the relay until a client reconnects."""
    relay = Relay(serve(programs), bytes_per_second=4 * MBIT)
    idle, *clients = (Client(relay.endpoint, str(i), lease_ms=2 * LEASE_MS) for i in range(17))
    same(idle.enter(), None)
    same(together(*(lambda client=client: client.put([MEDIUM[:200_000]]) for client in clients)), [None] * 16)
    crossed_once(relay, UP, 16 * 200_000, connections=17)
    same(call("dmonitor_exit", idle.monitor), None, "a session without a transfer keeps its lease")


def test_a_timed_call_outlasts_a_stall_of_its_transfer(programs):
    def stall(data):
        if b"stall" in data and not stalled:
            stalled.append(time.sleep(1.5))  # as TCP does after losing a packet three times
        return data

    server, stalled = serve(programs), []
    client = Client(slow(server, requests=stall).endpoint, lease_ms=30000)
    same((client.put([MEDIUM[:50_000] + b"stall" * 2 + MEDIUM[:50_000]]), len(stalled)), (None, 1))


def test_a_try_allows_for_a_long_round_trip(programs):
    same(Client(Relay(serve(programs), 400).endpoint, lease_ms=30000).enter(0), None)


def test_a_timeout_includes_the_upload(programs):
    server = serve(programs)
    same(Client(server).put([b"full"] * 1000), None)
    client = Client(slow(server).endpoint)
    same(client.put([MEDIUM], 2000), "ETIMEDOUT")
    same(call("dmonitor_unreachable", client.session), None)


def test_an_asynchronous_exit_continues_in_the_background(programs):
    server = serve(programs, way="zeromq+")
    client = Client(slow(server).endpoint, flags=ASYNC_EXIT)
    other, reader = client.open("other"), Client(server)
    same(call("dmonitor_enter", other), None)
    client.write({b"v": MEDIUM})
    while reader.enter(50) == "ETIMEDOUT":
        true(LIBRARY.dmonitor_remaining_ms(other) > 0, "heartbeats are confirmed during the transfer")
    same(call("dmonitor_exit", reader.monitor), None)
    true(reader.holds({b"v": MEDIUM}), "the variable has arrived")


def test_a_disconnect_waits_for_an_exit(programs):
    server = serve(programs)
    client = Client(slow(server).endpoint, flags=ASYNC_EXIT)
    client.write({b"v": MEDIUM})
    same(call("dmonitor_disconnect", ctypes.byref(client.session)), None)
    true(Client(server).holds({b"v": MEDIUM}), "the variable has arrived")


def test_a_slice_ends_during_a_transfer(programs):
    relay = slow(serve(programs))
    client = Client(relay.endpoint)
    LIBRARY.dmonitor_suspend_after(client.session, I64(100))
    for operation, expected in (lambda: client.put([MEDIUM], 100), None), (lambda: client.get(0), [MEDIUM]):
        slices = 0
        while (result := operation()) == "EINPROGRESS":
            slices += 1
        true(result == expected and slices > 3, f"{result!r:.40} after {slices} slices")
    crossed_once(relay, UP, len(MEDIUM))
    crossed_once(relay, DOWN, len(MEDIUM))


def test_an_overdue_wait_can_be_suspended(programs):
    server = serve(programs)
    waiter, owner = Client(server), Client(server)
    same(waiter.enter(), None)
    LIBRARY.dmonitor_suspend_after(waiter.session, I64(20))
    wait = functools.partial(call, "dmonitor_wait_or_leave", waiter.monitor, b"c", I64(1000), False)
    same([wait(), owner.enter(-1)], ["EINPROGRESS", None])
    time.sleep(1.3)  # past the timeout and its grace
    same([wait(), wait(), call("dmonitor_exit", owner.monitor)], ["EINPROGRESS", "EINPROGRESS", None])
    until(lambda: wait() in ("ETIMEDOUT", "ECANCELED"), "the wait ends")


def test_a_transfer_starts_again_after_a_reconnect(programs):
    server = serve(programs)
    relay = slow(server)
    client = Client(relay.endpoint)
    same(together(lambda: client.put([MEDIUM]), lambda: halfway(relay, UP) or relay.reset()), [None, None])
    true(together(client.get, lambda: halfway(relay, DOWN) or relay.reset())[0] == [MEDIUM], "the item arrives")
    same([client.get(), relay.accepted], ["ETIMEDOUT", 3])


def test_a_polling_session_uses_parts_after_a_reconnect(programs):
    server = serve(programs, "--resume-ms", "60000")
    relay = slow(server)
    client = Client(relay.endpoint, poll_interval_ms=10)
    same(client.enter(), None)
    client.stage({b"v": MEDIUM * 2})
    relay.reset()
    same(call("dmonitor_exit", client.monitor), None)
    true(Client(server).holds({b"v": MEDIUM * 2}), "the variable has arrived")


def test_a_timed_call_ends_if_every_transfer_breaks(programs):
    relay = slow(serve(programs), requests=lambda data: None if b"poison" in data else data)
    same(Client(relay.endpoint).put([MEDIUM[:30_000] + b"poison" * 2]), "ECONNABORTED")


def test_a_stopped_server_is_noticed_before_the_transfer_would_end(programs):
    server = serve(programs)
    relay, process = slow(server), programs.started[-1]
    same(Client(server).put([bytes(MIB)]), None)
    client = Client(relay.endpoint)
    try:
        same(together(lambda: client.get(-1), lambda: halfway(relay, DOWN) or process.send_signal(signal.SIGSTOP))[0],
             "ECONNABORTED")
    finally:
        process.send_signal(signal.SIGCONT)
    true(relay.carried[DOWN] < MIB / 2, "little was in transit")


def command(programs, relay, verb, *words, data=b""):
    with open(f"{programs.folder}/{verb}", "wb+") as stdin:
        stdin.write(data)
        stdin.seek(0)
        return subprocess.Popen([BUILD + "/dmonitor", verb, "--server", relay.endpoint, *words], stdin=stdin,
                                stdout=subprocess.PIPE)


def test_a_stopped_client_is_noticed_before_the_transfer_would_end(programs):
    server = serve(programs, "--lease-ms", str(LEASE_MS))
    relay = slow(server)
    with command(programs, relay, "set", "mx", "v", data=bytes(MIB - 1)) as process:
        try:
            halfway(relay, UP)
            process.send_signal(signal.SIGSTOP)
            same(Client(server).enter(-1), None)
            true(relay.carried[UP] < MIB / 2, "little was in transit")
        finally:
            process.kill()


def test_commands_wait_for_transfers(programs):
    def round_trip(write, read, *words):
        relay = slow(server)
        for verb, data, expected in (write, MEDIUM, b""), (read, b"", MEDIUM):
            with command(programs, relay, verb, "--timeout", "2", *words, data=data) as process:
                same((process.stdout.read() == expected, process.wait()), (True, 0), verb)

    server = serve(programs)
    together(lambda: round_trip("set", "get", "m", "v"), lambda: round_trip("put", "take", "q"))


def test_progress_keeps_the_session_but_confirms_nothing(programs):
    server = serve(programs, "--record", "record")
    relay, process = WithoutHeartbeats(server), programs.started[-1]
    client = Client(relay.endpoint, flags=ASYNC_EXIT)
    other = client.open("other")
    same(call("dmonitor_enter", other), None)
    relay.garbles = True
    client.write({b"v": MEDIUM * 2})
    until(lambda: relay.carried[UP] > 1.2 * MBIT * LEASE_MS / 1000, "the lease has passed", 60)
    same([LIBRARY.dmonitor_remaining_ms(other), LIBRARY.dmonitor_token(other)], [0, 0])
    relay.garbles = False
    same(call("dmonitor_check", other), None)
    true(LIBRARY.dmonitor_token(other) != 0 and Client(server).holds({b"v": MEDIUM * 2}), "the session has survived")
    process.terminate()
    process.wait()
    programs.run("monitor_check", "record")


def test_a_grant_that_outlasts_the_lease_is_not_reported(programs):
    server = serve(programs)
    Client(server).write({b"v": MEDIUM})
    relay = WithoutHeartbeats(server)
    client = Client(relay.endpoint)
    relay.garbles = True
    same(client.enter(-1), "ESTALE")


def test_a_whole_message_survives_a_collapse_of_the_bandwidth(programs):
    relay = Relay(serve(programs))
    client = Client(relay.endpoint)
    for operation, expected in (lambda: client.put([MEDIUM]), None), (client.get, [MEDIUM]):
        relay.bytes_per_second = None
        for _ in range(30):
            true(client.put([MEDIUM]) is None and client.get() == [MEDIUM], "the item returns")
        same(client.put([MEDIUM] if expected else [b""]), None)
        relay.bytes_per_second = MBIT
        true(operation() == expected, "the transfer completes")
        relay.bytes_per_second = None
        while client.get() != "ETIMEDOUT":
            pass
    same(relay.accepted, 1, "connections")


def test_an_older_server_gets_whole_messages(programs):
    sent = []
    relay = Relay(serve(programs), requests=lambda data: sent.append(data) or data.replace(b'"parts"', b'"PARTS"'))
    client = Client(relay.endpoint)
    true(client.put([MEDIUM]) is None and client.get() == [MEDIUM], "the item returns")
    true(MEDIUM in b"".join(sent) and b"GOT " not in b"".join(sent).replace(MEDIUM, b""), "no parts were used")


class Sender:
    """Holds the monitor m, and sends parts by hand."""

    def __init__(self, server, lease_ms):
        self.client, self.offset = Push(server, "sender", lease_ms=lease_ms), 0
        self.client.enter("m")
        self.client.socket.send_multipart([b"", b'{"action":"STATUS","parts":true}'])
        self.observer = Polling(server, "observer")

    def part(self, size):
        self.client.socket.send_multipart([b"", b"PART %d" % self.offset, bytes(size)])
        self.offset += size
        time.sleep(0.05)

    def holds(self):
        return self.observer.ask("CHECK", "m", token="0", query=True).get("locked", False)


def test_only_arriving_bytes_renew_the_lease(programs):
    sender = Sender(serve(programs), LEASE_MS)
    for _ in range(LEASE_MS * 3 // 2 // 50):
        sender.part(100)
    true(sender.holds(), "parts renew the lease")
    until(lambda: sender.part(0) or not sender.holds(), "the lease expires")


def test_a_trickle_of_parts_is_cut_off(programs):
    sender = Sender(serve(programs, "--silent-ms", "2000"), 60000)
    until(lambda: sender.part(1) or not sender.holds(), "the connection is closed")


def test_parts_count_as_an_incomplete_message(programs):
    sender = Sender(serve(programs, "--max-unread-kib", "64"), 60000)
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
    main(with_programs, CASES, jobs=8)
