"""The server and the library follow ZMTP 3.1 (RFC 37) and ZAP (RFC 27)."""
import errno
import select
import socket
import sys
import time

import zmq

sys.dont_write_bytecode = True

from programs import with_programs
from runner import main, same, until

GREETING = b"\xff" + bytes(8) + b"\x7f\x03\x01" + b"NULL".ljust(52, b"\0")
STATUS = b'\x01\x00\x00\x13{"action":"STATUS"}'
TIMEOUT_S = 20

# Prints the result of dmonitor_connect(); the arguments are the endpoint and the polling interval.
CONNECT = """
import ctypes, sys
from dmonitor._library import Options, failure, library
options = Options(poll_interval_ms=int(sys.argv[2]), connect_timeout_ms=40000)
error = library.dmonitor_connect(sys.argv[1].encode(), ctypes.byref(options), ctypes.byref(ctypes.c_void_p()))
print(error, error and failure(None, error))
"""


def command(name, data=b""):
    body = bytes([len(name)]) + name + data
    return b"\x06" + len(body).to_bytes(8, "big") + body


def ready(**properties):
    return command(b"READY", b"".join(bytes([len(name)]) + name.replace("_", "-").encode() + len(value).to_bytes(4, "big") + value
                                      for name, value in properties.items()))


def ping(tenths, context=b""):
    return command(b"PING", tenths.to_bytes(2, "big") + context)


HELLO = GREETING + ready(Socket_Type=b"DEALER")


def connect(endpoint, data):
    peer = socket.create_connection(("127.0.0.1", int(endpoint.rsplit(":", 1)[1])), TIMEOUT_S)
    peer.sendall(data)
    return peer


def receive(peer, wanted=None):
    """Read until `wanted` has arrived or, without it, until the connection is closed."""
    received = b""
    while wanted is None or wanted not in received:
        try:
            data = peer.recv(65536)
        except ConnectionResetError:
            data = b""
        if not data:
            assert wanted is None, f"closed after {received!r}"
            break
        received += data
    return received


def listen():
    listener = socket.create_server(("127.0.0.1", 0))
    listener.settimeout(TIMEOUT_S)
    return listener, f"tcp://127.0.0.1:{listener.getsockname()[1]}"


def accept(listener, data):
    peer = listener.accept()[0]
    peer.settimeout(TIMEOUT_S)
    peer.sendall(data)
    return peer


def test_ready_may_be_large_or_name_no_socket_type(programs):
    endpoint = programs.serve("tcp://127.0.0.1:*")
    for handshake in (ready(Socket_Type=b"DEALER", X_Note=b"n" * 600), ready(X_Note=b"n" * 1000000, socket_type=b"REQ"), ready(),
                      ready(Socket_Type=b"DEALER") + command(b"UNKNOWN", bytes(600))):
        receive(connect(endpoint, GREETING + handshake + STATUS), b"uptime_ms")


def test_server_closes_only_a_connection_that_is_silent_after_a_ping(programs):
    endpoint = programs.serve("tcp://127.0.0.1:*", "--silent-ms", "600000")
    spared = [connect(endpoint, HELLO + data) for data in (ping(0), ping(1) + STATUS, ping(1) + STATUS[:3], ping(1) + ping(0))]
    for peer in spared:
        receive(peer, b"PONG")
    began = time.monotonic()
    assert receive(connect(endpoint, HELLO + STATUS + ping(3, b"context"))).count(b"\x04\x0c\x04PONGcontext") == 1
    assert time.monotonic() - began >= 0.3
    for peer, sent in zip(spared, (0, 0, 3, 0)):
        peer.sendall(STATUS[sent:] + ping(0, b"alive"))
        receive(peer, b"alive")


def test_later_traffic_cancels_the_time_to_live(programs):
    endpoint = programs.serve("tcp://127.0.0.1:*")
    peer = connect(endpoint, HELLO + ping(15))
    receive(peer, b"PONG")
    peer.sendall(STATUS)
    receive(connect(endpoint, HELLO + ping(15)))
    peer.sendall(ping(0, b"alive"))
    receive(peer, b"alive")


def test_server_closes_after_an_error(programs):
    peer = connect(programs.serve("tcp://127.0.0.1:*"), HELLO + command(b"ERROR", b"\x02no") + STATUS)
    assert b"uptime_ms" not in receive(peer)


def test_refused_peers_are_logged_once(programs):
    for prefix in "", "zeromq+", "curve+":
        endpoint = programs.serve(prefix + "tcp://127.0.0.1:*")
        before = len(programs.log())
        connect(endpoint, b"").close()
        receive(connect(endpoint, GREETING.replace(b"NULL\0", b"PLAIN")))
        until(lambda: "security mechanism" in programs.log()[before:], "the mechanism is logged")
        assert "ZMTP 2" not in programs.log()[before:], programs.log()
        for peer in [connect(endpoint, GREETING[:10] + b"\x01\x05\x00\x00") for _ in range(3)]:
            receive(peer)
        until(lambda: "ZMTP 2" in programs.log()[before:], "the version is logged")
        same(programs.log()[before:].count("ZMTP 2"), 1)
    assert "the peer at tcp://127.0.0.1:" in programs.log()


def test_curve_clients_may_share_a_routing_id(programs):
    endpoint = programs.serve("curve+tcp://127.0.0.1:*")
    with open(programs.folder + "/ann.keys") as file:
        keys = dict(line.split() for line in file if line.startswith(("server ", "secret ")))
    with zmq.Context() as context:
        clients = [context.socket(zmq.REQ) for _ in range(40)]
        for number, client in enumerate(clients):
            client.linger, client.rcvtimeo, client.routing_id = 0, TIMEOUT_S * 1000, b"same"
            client.curve_serverkey, client.curve_secretkey = keys["server"].encode(), keys["secret"].encode()
            client.curve_publickey = zmq.curve_public(keys["secret"].encode())
            client.connect(endpoint.removeprefix("curve+"))
            if number < 20:  # the first 20 clients connect one by one, and the rest all at once
                client.send_json({"action": "STATUS"})
                client.recv()
        for number, client in enumerate(clients):
            client.send_json({"action": "STATUS", "ref": str(number)})
        same([client.recv_json()["ref"] for client in clients], [str(number) for number in range(len(clients))])


def test_library_gives_up_after_an_error(programs):
    for poll_interval_ms in "0", "5":
        listener, endpoint = listen()
        client = programs.start(sys.executable, "-c", CONNECT, endpoint, poll_interval_ms)
        receive(accept(listener, GREETING + command(b"ERROR", b"\x07Go-away")))
        output = programs.finish(client)
        assert output.startswith(f"{errno.EACCES} ") and "Go-away" in output, output
        same(select.select([listener], [], [], 0)[0], [], "no second connection")


def test_library_uses_the_next_endpoint_after_an_error(programs):
    listener, endpoint = listen()
    client = programs.start("dmonitor", "--server", f"{endpoint},{programs.serve('tcp://127.0.0.1:*')}", "run", "job", "true")
    receive(accept(listener, GREETING + command(b"ERROR", b"\x07Go-away")))
    programs.finish(client)


def test_library_accepts_a_large_ready_and_obeys_the_time_to_live(programs):
    """A PING's time to live asks the receiver to disconnect if nothing more arrives within that time. The test uses a polling
    client, which has no heartbeat timeout that could cause the disconnect instead."""
    listener, endpoint = listen()
    programs.start(sys.executable, "-c", CONNECT, endpoint, "5")
    peer = accept(listener, GREETING + ready(Socket_Type=b"ROUTER", X_Note=b"n" * 5000))
    receive(peer, b"action")
    peer.sendall(ping(1, b"context"))
    assert b"\x04PONGcontext" in receive(peer)
    accept(listener, b"")


if __name__ == "__main__":
    main(with_programs)
