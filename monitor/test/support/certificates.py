"""Good and bad certificates, a TLS server that uses them, and a client that needs only Python's `ssl` module."""
import fcntl
import json
import os
import shutil
import signal
import socket
import ssl
import struct
import subprocess

from programs import with_programs
from runner import SCRATCH, same, until

CONFIG = """[ca]
default_ca = any
[any]
database = index
new_certs_dir = .
rand_serial = yes
unique_subject = no
default_md = sha256
default_days = 2
copy_extensions = copy
policy = policy
[policy]
commonName = supplied
"""
HERE = "subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1"
AUTHORITY = "basicConstraints=critical,CA:TRUE", "keyUsage=keyCertSign,cRLSign"
LONG_URI = "spiffe://example.org/" + "x" * 200
GREETING = b"\xff" + bytes(8) + b"\x7f\3\1" + b"NULL".ljust(52, b"\0")
READY = b"\4\x1c\5READY\x0bSocket-Type\0\0\0\6DEALER"


def openssl(*words):
    subprocess.run(["openssl", *words], cwd=SCRATCH, check=True, capture_output=True)


def issue(file, *extensions, name=None, by="ca", dates="", curve="P-256"):
    openssl("req", "-new", "-newkey", "ec", "-pkeyopt", f"ec_paramgen_curve:{curve}", "-noenc", "-keyout", file + ".key", "-out",
            "request", "-subj", f"/CN={name or file}", *(word for each in extensions for word in ("-addext", each)))
    openssl("ca", "-batch", "-notext", "-config", "config", "-in", "request", "-out", file + ".pem", "-keyfile", by + ".key",
            *(["-selfsign"] if by == file else ["-cert", by + ".pem"]), *dates.split())


def issue_now(file, *extensions, **how):
    """Issue a certificate into the current directory. A file lock protects the CA's database from parallel tests."""
    with open(os.path.join(SCRATCH, "config"), encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        issue(os.path.abspath(file), *extensions, **{"name": file, **how})


def contains(text, *needles):
    same([needle for needle in needles if needle not in text], [], text)


def concatenate(target, *files, folder=SCRATCH):
    texts = []
    for name in files:
        with open(os.path.join(folder, name), encoding="ascii") as file:
            texts.append(file.read())
    with open(os.path.join(folder, target), "w", encoding="ascii") as file:
        file.writelines(texts)


def make_certificates():
    """Create all certificates, once before the tests. Those without extendedKeyUsage work for both clients and servers."""
    for name, text in ("config", CONFIG), ("index", ""):
        with open(os.path.join(SCRATCH, name), "w", encoding="ascii") as file:
            file.write(text)
    issue("ca", *AUTHORITY)
    issue("other", *AUTHORITY, by="other")
    issue("middle", *AUTHORITY)
    issue("server", HERE, "extendedKeyUsage=serverAuth")
    issue("ann", HERE, "extendedKeyUsage=clientAuth")
    issue("renewed", HERE, name="ann", by="other")
    issue("namesake", "subjectAltName=DNS:elsewhere", name="ann")
    issue("bob", f"subjectAltName=DNS:bob.example,URI:{LONG_URI}")
    issue("chained", HERE, by="middle")
    issue("expired", HERE, dates="-startdate 20200101000000Z -enddate 20200102000000Z")
    issue("early", HERE, dates="-startdate 21000101000000Z -enddate 21000102000000Z")
    concatenate("chained.pem", "chained.pem", "middle.pem")
    concatenate("both.pem", "other.pem", "ca.pem")
    openssl("pkey", "-in", "ann.key", "-aes128", "-passout", "pass:secret", "-out", "locked.key")


def files(name, ca="ca", folder=""):
    return f"?ca={folder}{ca}.pem&cert={folder}{name}.pem&key={folder}{name}.key"


def with_certificates(test):
    """Fixture: call `test` with a Programs object, in a working directory that has a copy of all certificates."""
    def prepare(programs):
        suffixes = ".pem", ".key", ".der", ".p7b"
        shutil.copytree(SCRATCH, programs.folder, dirs_exist_ok=True,
                        ignore=lambda _, names: [name for name in names if not name.endswith(suffixes)])
        os.chdir(programs.folder)
        del programs.environment["DMONITOR_KEYS"]
        test(programs)

    with_programs(prepare)


def permit(*lines):
    with open(os.open("list", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="ascii") as file:
        file.writelines(line + "\n" for line in lines)


def replace(name, source):
    for suffix in ".pem", ".key":
        shutil.copy(source + suffix, name + suffix)


class Server:
    def __init__(self, programs, *options, name="server", ca="ca", keys=False, at="tls+tcp://127.0.0.1:*"):
        self.programs = programs
        self.at = programs.serve(at + files(name, ca) + "&keys=list" * keys, *options)
        self.process = programs.started[-1]
        self.address = "127.0.0.1", int(self.at.rsplit(":", 1)[1])

    def command(self, name, *words, ca="ca", status=0):
        return self.programs.run("dmonitor", "--server", self.at + files(name, ca), *words, status=status)

    def logs(self, text):
        until(lambda: text in self.programs.log(), lambda: f"{text!r} in {self.programs.log()}")

    def reload(self, confirmation="reloaded certificate"):
        before = self.programs.log().count(confirmation)
        self.process.send_signal(signal.SIGHUP)
        until(lambda: self.programs.log().count(confirmation) > before, self.programs.log)


def context_of(name):
    context = ssl.create_default_context(cafile="both.pem")
    if name is not None:
        context.load_cert_chain(name + ".pem", name + ".key")
    return context


def message(request):
    body = json.dumps(request).encode()
    return b"\1\0" + struct.pack(">BQ", 2, len(body)) + body


class Client:
    """A TLS client that uses only the `ssl` module and follows docs/protocol.md."""

    def __init__(self, server, name, segment_bytes=0, resumes=None):
        context, session = (resumes.socket.context, resumes.socket.session) if resumes else (context_of(name), None)
        self.socket = context.wrap_socket(socket.socket(), server_hostname="localhost", session=session)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, segment_bytes)
        self.socket.settimeout(20)
        self.socket.connect(server.address)
        self.input = self.socket.makefile("rb")
        self.socket.sendall(GREETING + READY)
        self.input.read(len(GREETING))
        self.command = self.frame()[1]

    def frame(self):
        if not (flags := self.input.read(1)):
            raise EOFError
        return flags[0] & 1, self.input.read(int.from_bytes(self.input.read(8 if flags[0] & 2 else 1), "big"))

    def frames(self):
        more, frames = True, []
        while more:
            more, frame = self.frame()
            frames.append(frame)
        return frames

    def receive(self):
        return json.loads(self.frames()[1])

    def ask(self, action, **fields):
        self.socket.sendall(message({"action": action, **fields}))
        return self.receive()

    def hello(self, **fields):
        return self.ask("HELLO", protocol=2, process_id="one", **fields)

    def is_closed(self):
        """Waits until the server closes the connection."""
        return self.input.read() == b""

    def close(self):
        self.input.close()
        self.socket.close()
