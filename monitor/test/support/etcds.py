"""A local etcd cluster, and monitor servers that store their journal in it."""
import base64
import http.client
import json
import os
import runpy
import shutil
import signal
import subprocess
import tempfile
import urllib.error
import urllib.request

from runner import BUILD, ROOT, Skip, same, until

# Load serve.py by path: with its directory in sys.path, files such as redis.py would shadow the real packages.
free_port = runpy.run_path(f"{ROOT}/perf/engines/servers/serve.py")["free_port"]


def free_ports(count):
    return [free_port() for _ in range(count)]


def commands(folder, ports, *options, also=""):
    """Return the command line of one etcd member for each client port. `also` is appended to its client URLs."""
    def url(port):
        return f"http://127.0.0.1:{port}"
    peers = free_ports(len(ports))
    cluster = ",".join(f"m{number}={url(peer)}" for number, peer in enumerate(peers))
    return [["etcd", "--name", f"m{number}", "--data-dir", f"{folder}/m{number}", "--initial-cluster", cluster,
             "--listen-client-urls", url(port) + also, "--advertise-client-urls", url(port) + also,
             "--listen-peer-urls", url(peer), "--initial-advertise-peer-urls", url(peer), *options]
            for number, (port, peer) in enumerate(zip(ports, peers))]


def need_etcd():
    if shutil.which("etcd") is None or not os.path.exists(BUILD + "/engines/journal_etcd.so"):
        raise Skip("etcd-server or libcurl4-openssl-dev is not installed")


def encode(text):
    return base64.b64encode(text.encode()).decode()


class Etcd:
    """An etcd cluster, and monitor servers that store their journal in it. Each server has its own Unix socket."""

    def __init__(self, members=1, servers=2, encrypted=False, options=()):
        need_etcd()
        self.folder = tempfile.mkdtemp(prefix="monitor-etcd-")
        self.ports = free_ports(members)
        self.members = [None] * members
        self.servers = [None] * servers
        self.encrypted, also, secrets = None, "", []
        if encrypted:
            key, certificate, self.encrypted = self.folder + "/key", self.folder + "/cert", free_ports(1)[0]
            subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost", "-addext",
                            "subjectAltName=DNS:localhost", "-keyout", key, "-out", certificate], check=True, capture_output=True)
            also, secrets = f",https://127.0.0.1:{self.encrypted}", ["--cert-file", certificate, "--key-file", key]
        # etcd runs without fsync, because a busy disk would make leases expire and no test cuts the power.
        if members == 1:  # shorter timeouts let a single member elect itself sooner
            options = "--heartbeat-interval", "10", "--election-timeout", "100", *options
        self.commands = commands(self.folder, self.ports, "--unsafe-no-fsync", *options, *secrets, also=also)
        for number in range(members):
            self.start_member(number)
        self.journal = f"etcd://{','.join(f'127.0.0.1:{port}' for port in self.ports)}/test"
        self.sockets = [f"ipc://{self.folder}/socket{number}" for number in range(servers)]
        self.all = ",".join(self.sockets)
        until(lambda: self.ask("kv/range", key="turn") is not None, "etcd answers", 30)

    def start_member(self, number):
        with open(f"{self.folder}/etcd{number}", "a", encoding="utf-8") as log:
            self.members[number] = subprocess.Popen(self.commands[number], stdout=log, stderr=log)

    def ask(self, path, **fields):
        """Send a request whose keys and values are plain text. Returns etcd's reply, or None if the request fails."""
        return self.post(path, {name: encode(value if name == "value" else f"test/{value}") for name, value in fields.items()})

    def post(self, path, fields, **headers):
        reply = self.forward(path, fields, **headers)
        return None if reply is None or "code" in reply else reply

    def forward(self, path, fields, **headers):
        """Like post(), but returns etcd's errors too."""
        request = urllib.request.Request(f"http://127.0.0.1:{self.ports[0]}/v3/{path}", json.dumps(fields).encode(), headers)
        try:
            with urllib.request.urlopen(request, timeout=10) as reply:
                return json.load(reply)
        except urllib.error.HTTPError as error:
            return json.load(error) if error.headers.get_content_type() == "application/json" else None
        except (OSError, http.client.HTTPException):
            return None

    def turns(self):
        return int(self.ask("kv/range", key="turn")["kvs"][0]["version"])

    def command(self, number):
        return [os.path.join(BUILD, "monitor_server"), "--bind", self.sockets[number], "--journal", self.journal]

    def start(self, number, *options, environment=None):
        command = self.command(number)[:-2] if "--journal" in options else self.command(number)  # replace the default --journal
        self.servers[number] = subprocess.Popen([*command, *options], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                                text=True, env={**os.environ, **(environment or {})})

    def run(self, *options, environment=None):
        """Run monitor_server on this journal until it exits, and return its exit status and output."""
        done = subprocess.run([os.path.join(BUILD, "monitor_server"), "--journal", self.journal, *options], text=True, timeout=40,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={**os.environ, **(environment or {})})
        return done.returncode, done.stdout

    def logs(self, number, text):
        """Waits for a line with this text, and returns the log up to there."""
        log = ""
        while text not in log:
            line = self.servers[number].stderr.readline()
            assert line, f"{text!r} is not in {log!r}"
            log += line
        return log

    def serves(self, number):
        line = self.servers[number].stdout.readline()
        same(line, f"listening {self.sockets[number]}\n", line or self.servers[number].stderr.read())

    def end(self, number, how=signal.SIGKILL):
        """Send a signal to a server, wait for it to exit, and return its exit status and stderr."""
        server = self.servers[number]
        server.send_signal(how)
        log = server.communicate(timeout=20)[1]
        return server.returncode, log

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in (*self.servers, *self.members):
            if process is not None and process.poll() is None:
                process.kill()
                process.communicate()
        shutil.rmtree(self.folder)
