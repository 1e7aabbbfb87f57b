"""Helpers for tests that use programs.py: servers with a journal, a client that keeps writing, and the manual's commands."""
import os
import pathlib
import re
import sqlite3
import subprocess
import tempfile
import threading
import urllib.request
from contextlib import closing, contextmanager, suppress

from clients import Copy, Polling, writing
from etcds import commands, free_ports, need_etcd
from runner import BUILD, ROOT, until

MANUAL = ROOT / "docs/journal.md"


def sql(path, statement):
    with closing(sqlite3.connect(path, isolation_level=None)) as database:
        return database.execute(statement).fetchall()


def await_fold(journal):
    """Wait until the running server has applied ("folded") all acknowledged changes from its log to the SQLite table."""
    def is_folded():
        subprocess.run([BUILD + "/monitor_server", "--journal", journal, "--backup", copy], check=True, capture_output=True)
        return sql(journal, query) == sql(copy, query)

    with tempfile.TemporaryDirectory() as folder:
        copy, query = folder + "/copy", "SELECT value FROM rows WHERE key = 'core'"
        until(is_folded, "the log is folded")


def etcd_journal(programs):
    need_etcd()
    port, = free_ports(1)
    options = "--unsafe-no-fsync", "--heartbeat-interval", "10", "--election-timeout", "100"  # for a faster start
    programs.start("/usr/bin/env", *commands(programs.folder, [port], *options)[0], stdout=subprocess.DEVNULL)

    def is_healthy():
        with suppress(OSError), urllib.request.urlopen(f"http://127.0.0.1:{port}/health", timeout=10) as reply:
            return b"true" in reply.read()

    until(is_healthy, "etcd is healthy", 30)
    return f"etcd://127.0.0.1:{port}/test"


class Site:
    """One journal, and the endpoint of its active server. The test runs in the scratch directory."""

    def __init__(self, programs, journal="journal"):
        os.chdir(programs.folder)
        self.programs, self.journal = programs, journal
        self.tcp = f"ipc://{programs.folder}/socket"
        self.active = None
        pathlib.Path("log").touch()

    def launch(self, *options):
        with open("log", "a") as log:
            return self.programs.start("monitor_server", "--log", "--bind", self.tcp, "--journal", self.journal, *options,
                                       stderr=log)

    def await_active(self, server):
        assert server.stdout.readline().startswith("listening "), self.programs.log()
        self.active = server

    def start(self, *options):
        self.await_active(self.launch(*options))
        return self

    @contextmanager
    def logs(self, text):
        """Wait after the block until a server has logged `text` once more."""
        before = self.programs.log().count(text)
        yield
        until(lambda: self.programs.log().count(text) > before, f"the log says {text}", 30)

    def standby(self, *options):
        with self.logs("standing by"):
            return self.launch("--standby", *options)

    def await_fold(self):
        await_fold(self.journal)

    def kill(self):
        self.active.kill()
        self.active.wait()

    def stop(self, server=None):
        (server or self.active).terminate()
        self.programs.finish(server or self.active)

    def command(self, *options, status=0):
        return self.programs.run("monitor_server", "--journal", self.journal, *options, status=status)

    def cancel_holdoff(self):
        self.command("--restore", self.journal)
        return self

    def refuses(self, message, *options, status=1):
        output = self.command(*options, status=status)
        assert message in output, output

    def cli(self, *words, status=0):
        return self.programs.run("dmonitor", "--server", self.tcp, *words, status=status)

    def follow(self, heading, status=0, **variables):
        """Run the first block of commands under this heading of the manual."""
        script = re.search(rf"^#+ {heading}\n.*?```sh\n(.*?)```", MANUAL.read_text(), re.S | re.M)[1]
        self.programs.environment.update(variables, JOURNAL=self.journal, PATH=f"{BUILD}:{os.environ['PATH']}")
        return self.programs.run("/bin/sh", "-ec", script, status=status)

    def use(self, monitor, **values):
        """Enter the monitor and set variables. Returns the grant, with the previous values in `found`."""
        with Polling(self.tcp, os.urandom(4).hex()) as client:
            copy = Copy()
            grant = client.enter(monitor, **copy.since())
            copy.learn(grant)
            client.exit(monitor, **writing(values))
        return {**grant, "token": int(grant["token"]), "found": copy.values}


class Load(threading.Thread):
    """A thread that counts up from 1, and writes each number first to the monitor "a" and then to the monitor "z"."""

    def __init__(self, site):
        super().__init__(daemon=True)
        self.site, self.confirmed, self.running = site, 0, True

    def run(self):
        while self.running:
            for monitor in "az":
                self.token = self.site.use(monitor, n=b"%d" % (self.confirmed + 1))["token"]
            self.confirmed += 1

    def advance(self):
        before = self.confirmed
        until(lambda: self.confirmed > before + 2, "the client makes progress", 30)
        return self.confirmed

    def __enter__(self):
        self.start()
        self.advance()
        return self

    def __exit__(self, *_):
        survived, self.running = self.is_alive(), False
        self.join()
        assert survived, "the writing client failed"
