"""A server with a key file whose permissions a test can change, and its clients."""
import os
import pwd
import re
import signal
import subprocess
import tempfile

import zmq

from clients import decode, encode
from runner import BUILD, same, until
from serving import WAY

USER = pwd.getpwuid(os.getuid()).pw_name
ALL = "use=* see=* evict=* stop"
UNLISTED = None
VALUES = {"variables_since": "0"}


class Guarded:
    """A server whose key file gives one client `rights`, over "curve" or "ipc". A plain endpoint serves the other clients.
    On exit, the server's record is replayed against the reference model."""

    def __init__(self, transport, rights, *options):
        self.folder = tempfile.TemporaryDirectory(prefix="monitor-permissions-")
        self.transport, self.options, self.clients = transport, options, []
        self.server_keys, self.client_keys = zmq.curve_keypair(), zmq.curve_keypair()
        self.write("client.keys", f"secret {self.client_keys[1].decode()}\nserver {self.server_keys[0].decode()}\n")
        self.permit(rights)
        self.start()

    def path(self, name):
        return os.path.join(self.folder.name, name)

    def write(self, name, text):
        with open(os.open(self.path(name), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8") as file:
            file.write(text)

    def permit(self, rights):
        identity = f"client {self.client_keys[0].decode()} ann" if self.transport == "curve" else f"user {USER}"
        self.write("keys", f"secret {self.server_keys[1].decode()}\n" + ("" if rights is UNLISTED else f"{identity} {rights}\n"))

    def start(self):
        guarded = "curve+tcp://127.0.0.1:*" if self.transport == "curve" else f"{WAY}ipc://{self.path('socket')}"
        with open(self.path("log"), "w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [os.path.join(BUILD, "monitor_server"), "--log", "--bind", guarded + "?keys=keys", "--bind", "tcp://127.0.0.1:*",
                 "--journal", "journal", "--sync", "process", "--record", "record", "--lease-ms", "60000",
                 "--restart-grace-ms", "60000", *self.options], cwd=self.folder.name, stdout=subprocess.PIPE, stderr=log, text=True)
        with self.process.stdout as lines:
            self.guarded, self.plain = (lines.readline().split()[1] for _ in range(2))
        self.for_library = self.guarded + (f"?keys={self.path('client.keys')}" if self.transport == "curve" else "")

    def log(self):
        with open(self.path("log"), encoding="utf-8") as log:
            return log.read()

    def change(self, how, rights):
        """Apply new rights by a reload, or by a crash and a restart from the journal."""
        if how == "reload":
            # Do not wait for the log to report the reload, because its rate limit may drop that line. Wait until the server has
            # taken the SIGHUP: it then reloads before it serves another request.
            self.permit(rights)
            self.process.send_signal(signal.SIGHUP)
            until(self.took_signals, "the server takes the signal")
            self.other().ask("STATUS")
            return
        self.process.kill()
        self.process.wait()
        self.permit(rights)
        self.start()
        for client in self.clients:
            client.connect()

    def took_signals(self):
        with open(f"/proc/{self.process.pid}/status", encoding="utf-8") as status:
            return re.search(r"ShdPnd:\s+0+\n", status.read())

    def client(self, polls=False):
        return Client(self, True, polls)

    def other(self, polls=True):
        return Client(self, False, polls)

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        for client in self.clients:
            client.socket.close()
        self.process.terminate()
        self.process.wait(20)
        with self.folder:
            if failure is None:
                done = subprocess.run([os.path.join(BUILD, "monitor_check"), self.path("record")], capture_output=True, text=True,
                                      timeout=30)
                same(done.returncode, 0, done.stdout + done.stderr)


class Client:
    """A protocol client that returns errors as replies. A session is opened, or resumed, before its next request."""

    def __init__(self, server, guarded, polls):
        self.server, self.guarded, self.polls = server, guarded, polls
        self.id = f"client-{len(server.clients)}"
        self.socket, self.session, self.seq, self.recalls = None, None, 0, []
        server.clients.append(self)
        self.connect()

    def connect(self):
        if self.socket is not None:
            self.socket.close()
        self.socket = zmq.Context.instance().socket(zmq.DEALER)
        self.socket.linger, self.socket.rcvtimeo = 0, 20000
        if self.guarded and self.server.transport == "curve":
            self.socket.curve_serverkey = self.server.server_keys[0]
            self.socket.curve_publickey, self.socket.curve_secretkey = self.server.client_keys
        self.socket.connect((self.server.guarded if self.guarded else self.server.plain).split("+", 1)[-1])
        self.greeted = self.polls

    def greet(self):
        if not self.greeted:
            self.greeted = True
            self.transmit({"action": "HELLO", "protocol": 2, "process_id": self.id,
                           **({"session": self.session} if self.session else {})})
            self.session = self.receive().get("session", self.session or "none")

    def transmit(self, message, frames=()):
        self.socket.send_multipart([b"", encode(message), *frames])

    def send(self, action, monitor=None, frames=(), **fields):
        self.greet()
        message = {"action": action, "process_id": self.id, **({"monitor_name": monitor} if monitor else {})}
        if not self.polls:
            message["session"] = self.session
            if action in ("ENTER", "EXIT", "WAIT", "SIGNAL", "BROADCAST", "WRITE", "OPEN", "CLOSE", "DISCARD", "LENGTH", "PUT",
                          "TAKE", "UNDO", "JOIN", "RETRY"):
                message["seq"] = self.seq = self.seq + 1
        self.last = {**message, **fields}, frames
        self.transmit(*self.last)

    def receive(self):
        while (reply := decode(self.socket.recv_multipart()))["status"] == "recall":
            self.recalls.append(reply["monitor_name"])
        return reply

    def ask(self, *words, **fields):
        self.send(*words, **fields)
        return self.receive()

    def open(self, name, **settings):
        """Open a queue, and return the fields that identify it in later requests. If OPEN is refused, the handle is a dummy."""
        return {"queue_name": name, "handle": self.ask("OPEN", queue_name=name, **settings).get("handle", "1")}

    def begin(self, *words, **fields):
        """Send a request that blocks, and return when the server has executed it."""
        self.send(*words, **fields)
        if not self.polls:
            self.transmit({"action": "BEAT", "session": self.session})
        same(self.receive()["status"] in ("alive", "queued", "waiting_on_condition"), True)

    def outcome(self, check, monitor):
        """The result of the request of begin(). After a reconnection a session repeats the request, as the protocol requires."""
        if self.polls:
            return self.ask(check, monitor, condition_name="c", **VALUES)
        if not self.greeted:
            self.greet()
            self.transmit(*self.last)
        return self.receive()


def reply_to(client, action, monitor, fields):
    def attempt():
        client.send(action, monitor, **fields)
        if action in ("USING", "SEIZE"):  # the server replies to these only if it refuses them
            client.send("BEAT")
        reply = client.receive()
        return None if reply.get("code") == "limit" else reply

    return until(attempt, "the rate limit admits the request")
