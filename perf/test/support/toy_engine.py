"""An external engine for tests, with a small queue server. Its options make it misbehave.

drop, repeat, corrupt=N   do that to every item whose number is a multiple of N
prefetch=N                the consumer fetches up to N items at once, and hands them out in reverse
late=SECONDS              the server delivers each item after this delay
CALL=raise, crash, hang   that call fails in this way
diary=FILE                append a line for each confirmed put, delivery, acknowledgement and removal
"""
import collections
import os
import socket
import socketserver
import struct
import subprocess
import sys
import threading
import time

queues = collections.defaultdict(collections.deque)
changed = threading.Condition()


class Handler(socketserver.StreamRequestHandler):
    """The items that a connection has not acknowledged return to the queue when it closes."""
    disable_nagle_algorithm = True

    def handle(self):
        self.queue, self.held = queues[self.rfile.readline()], []
        try:
            for line in self.rfile:
                if not line.endswith(b"\n"):
                    break
                command, *arguments = line.decode().split()
                with changed:
                    reply = getattr(self, command)(*arguments) or ""
                    changed.notify_all()
                self.wfile.write(reply.encode() + b"\n")
        except OSError:
            pass
        with changed:
            self.queue.extendleft((0, item) for item in self.held)
            changed.notify_all()

    def put(self, item, capacity, late):
        changed.wait_for(lambda: len(self.queue) < int(capacity))
        self.queue.append((time.monotonic() + float(late), item))

    def get(self, timeout, count, reserves):
        changed.wait_for(lambda: self.queue and self.queue[0][0] <= time.monotonic(), float(timeout))
        items = []
        while self.queue and self.queue[0][0] <= time.monotonic() and len(items) < int(count):
            items.append(self.queue.popleft()[1])
        self.held += items if reserves == "True" else []
        return " ".join(items)

    def ack(self):
        self.held.pop()

    def remove(self):
        self.queue.clear()


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


def launch(place, log):
    def ready():
        with socket.socket() as probe:
            return probe.connect_ex((place.host, place.port)) == 0

    server = subprocess.Popen([sys.executable, __file__, place.host, str(place.port)], stdout=log, stderr=log)
    return server, f"tcp://{place.host}:{place.port}", ready


class Client:
    def __init__(self, setup):
        self.setup, self.options, self.fetched = setup, setup.options, []
        self.misbehave("open")
        self.socket = socket.create_connection((setup.host, setup.port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.replies = self.socket.makefile("rb")
        self.socket.sendall(setup.name.encode() + b"\n")

    def misbehave(self, call):
        how = self.options.get(call)
        if how == "raise":
            raise ValueError(f"{call} is\nbroken")
        if how == "crash":
            os.abort()
        if how == "hang":
            threading.Event().wait()

    def note(self, event, item=b""):
        if "diary" in self.options:
            with open(self.options["diary"], "a", encoding="ascii") as diary:
                diary.write(f"{event} {self.setup.name} {self.setup.role} {item[:8].hex()}\n")

    def call(self, *words):
        self.misbehave(words[0])
        self.socket.sendall(" ".join(map(str, words)).encode() + b"\n")
        reply = self.replies.readline()
        if not reply.endswith(b"\n"):
            raise ConnectionError("the server has closed the connection")
        return reply.decode().split()

    def hits(self, option, item):
        return option in self.options and struct.unpack_from("II", item)[1] % int(self.options[option]) == 0

    def put(self, item):
        sent = item[:-1] + bytes([item[-1] ^ 1]) if self.hits("corrupt", item) else item
        for _ in range(0 if self.hits("drop", item) else 2 if self.hits("repeat", item) else 1):
            self.call("put", sent.hex(), self.setup.capacity if "bounded" in self.options else 10**9, self.options.get("late", 0))
        self.note("put", item)

    def get(self, timeout):
        self.fetched = self.fetched or self.call("get", timeout, self.options.get("prefetch", 1), self.setup.ack)
        if not self.fetched:
            return None
        item = bytearray.fromhex(self.fetched.pop())
        self.note("get", item)
        return item

    def ack(self):
        self.call("ack")
        self.note("ack")

    def remove(self):
        self.call("remove")
        self.note("remove")

    def close(self):
        self.replies.close()
        self.socket.close()


if __name__ == "__main__":
    Server((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
