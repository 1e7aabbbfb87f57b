"""A server for each test, and requests that inspect it.

The fixture makes no ZeroMQ context, so a test can fork workers before it makes one."""
import os
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
import traceback

import zmq

from clients import Polling, Refused, encode
from programs import clock_shim
from runner import BUILD, Failure, Skip, in_child, living_processes, process_state, same, until

TEST_SECONDS = 60

# What endpoints begin with where the server's end goes over libzmq.
WAY = os.environ.get("WAY", "")


class Server:
    """monitor_server on a port of the system's choice and on an ipc socket.

    `wrapper` is a command that becomes the server; `environment` is added to one's own. With `manual_clock`, the server's
    monotonic clock moves only in advance()."""

    def __init__(self, program, *options, wrapper=(), environment=None, manual_clock=False):
        self.program = program
        self.logs = "--log" in options
        self.folder = tempfile.mkdtemp(prefix="monitor-test-")
        self.path = os.path.join(self.folder, "socket")
        self.errors = open(os.path.join(self.folder, "stderr"), "w+b")
        if manual_clock:
            self.clock = os.path.join(self.folder, "clock")
            with open(self.clock, "wb") as clock:
                clock.truncate(1000)
            environment = {**clock_shim(self.folder), "TEST_MONOTONIC_CLOCK_FILE": self.clock, **(environment or {})}
            options += ("--no-spin",)  # a spin would never end
        command = [*wrapper, program, "--bind", WAY + "tcp://127.0.0.1:*", "--bind", WAY + "ipc://" + self.path,
                   *(option.replace("FOLDER", self.folder) for option in options)]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=self.errors,
                                        env={**os.environ, **(environment or {})})
        self.pid = self.process.pid
        try:
            self.tcp = self.listening()
            self.ipc = self.listening()
        except BaseException:
            self.end()
            raise

    def listening(self):
        line = self.process.stdout.readline().decode()
        if not line.startswith("listening "):
            raise RuntimeError(f"the server said {line!r}")
        return line.split()[1].removeprefix(WAY)

    @property
    def port(self):
        return int(self.tcp.rsplit(":", 1)[1])

    def advance(self, time_ms):
        """Move the manual clock, and wait until the server has handled the deadlines that have passed."""
        while time_ms > 0:
            step_ms = min(time_ms, 200)  # the server would take a longer step for a stall, and extend its deadlines
            os.truncate(self.clock, os.path.getsize(self.clock) + step_ms)
            time_ms -= step_ms
            for _ in range(2):  # the first reply may precede the deadlines
                status(self)

    def alive(self):
        """Also true to a child of the runner, which is not the server's parent."""
        try:
            return process_state(self.pid) != "Z"
        except FileNotFoundError:
            return False

    def end(self):
        """Stop the server as a service manager would; gives what was wrong with how it went."""
        wrong = []
        try:
            if self.process.poll() is None:
                self.process.send_signal(signal.SIGTERM)
            try:
                code = self.process.wait(5)
                if code != 0:
                    wrong.append(f"the server ended with {code}")
            except subprocess.TimeoutExpired:
                wrong.append("the server did not obey SIGTERM")
        finally:
            if self.process.poll() is None:
                self.process.kill()
                self.process.wait()
            self.process.stdout.close()
            self.errors.seek(0)
            said = self.errors.read().decode(errors="replace")
            self.errors.close()
            if said and not self.logs:
                wrong.append("the server's stderr: " + said.strip()[:1000])
            shutil.rmtree(self.folder, ignore_errors=True)
        return wrong


class Kept:
    """A server with a journal, that can be killed and started again."""

    def __init__(self, *options, wrapper=()):
        self.folder = tempfile.mkdtemp(prefix="monitor-journal-")
        self.journal = os.path.join(self.folder, "journal")
        self.ipc = self.tcp = f"{WAY}ipc://{self.folder}/socket"
        self.options = [option.replace("RECORD", self.folder + "/record") for option in options]
        self.start(wrapper=wrapper)

    def command(self):
        return [os.path.join(BUILD, "monitor_server"), "--bind", self.ipc, "--journal", self.journal, *self.options]

    def start(self, *options, wrapper=()):
        self.process = subprocess.Popen([*wrapper, *self.command(), *options], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                        text=True)
        line = self.process.stdout.readline()
        same(line, f"listening {self.ipc}\n", line or self.process.stderr.read())

    def kill(self, how=signal.SIGKILL):
        self.process.send_signal(how)
        self.said = self.process.communicate(timeout=20)[1]

    def restart(self, *options):
        self.kill()
        self.start(*options)

    def refused(self, *needles, options=()):
        """It must not start, and say why in one line."""
        done = subprocess.run([*self.command(), *options], capture_output=True, text=True, timeout=20)
        same((done.returncode, done.stderr.count("\n"), [needle for needle in needles if needle not in done.stderr]), (1, 1, []),
             done.stderr)

    def change(self, statement, *values):
        with sqlite3.connect(self.journal) as database:
            same(database.execute(statement, values).rowcount, 1, statement)
        database.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process.poll() is None:
            self.kill(signal.SIGTERM)
        shutil.rmtree(self.folder)


def status(server, monitor=None, **fields):
    """STATUS, asked on a connection of its own."""
    message = {"action": "STATUS", **fields}
    if monitor is not None:
        message["monitor_name"] = monitor
    with Polling(server.tcp, "observer") as observer:
        reply = observer.exchange(encode(message))
    if reply["status"] != "ok":
        raise Refused(reply)
    return reply


def queue_status(server, name):
    """The queue's entry in QUEUES, or {} if it does not exist. The request is repeated while the rate limit refuses it."""
    with Polling(server.tcp, "observer") as observer:
        while (reply := observer.ask("QUEUES", queue_name=name)).get("code") == "limit":
            time.sleep(0.02)
    return (reply["queues"] or [{}])[0]


def has(reply, about="", **fields):
    """The reply carries these fields with these values."""
    for name, value in fields.items():
        if name not in reply or reply[name] != value:
            raise AssertionError(f"{about}\n      got      {reply!r}\n      expected {name} = {value!r}")


def options(*words):
    """The server of this test is to be started with these options; FOLDER in them is its own."""
    def mark(test):
        test.server_options = words
        return test
    return mark


def manual_clock(test):
    """Time passes for the server of this test only in Server.advance()."""
    test.manual_clock = True
    return test


def own_sockets(test):
    """libzmq does this otherwise: it is shown over the server's own sockets alone."""
    return None if WAY else test


def ends_the_server(test):
    test.ends_the_server = True
    return test


def with_server(test):
    """The fixture that passes a Server. The server must survive the test, print no errors, and exit with 0 on SIGTERM."""
    def has_members(group):
        try:
            os.killpg(group, 0)
        except ProcessLookupError:
            return False
        return any(found == group for _, _, found in living_processes())

    server = Server(BUILD + "/monitor_server", *getattr(test, "server_options", ()),
                    manual_clock=getattr(test, "manual_clock", False))
    wrong, skip = [], None
    try:
        group = in_child(lambda: test(server), TEST_SECONDS)
        until(lambda: not has_members(group), "the test leaves no process behind", 0.05)
    except Skip as reason:
        skip = reason
    except (Failure, AssertionError) as failure:
        wrong.append(str(failure))
    finally:
        if not server.alive() and not getattr(test, "ends_the_server", False):
            wrong.append("the server died")
        wrong += server.end()
    if wrong or skip:
        raise Failure("\n".join(wrong)) if wrong else skip


def workers(jobs, seconds=50):
    """Run functions in processes of their own, none of which has a ZeroMQ context yet."""
    if zmq.Context._instance is not None:
        raise AssertionError("there is a ZeroMQ context already")
    children = []
    for job in jobs:
        child = os.fork()
        if child == 0:
            code = 1
            try:
                job()
                code = 0
            except BaseException:
                traceback.print_exc(file=sys.stdout)
            finally:
                sys.stdout.flush()
                os._exit(code)
        children.append(child)
    bad = []
    deadline = time.monotonic() + seconds
    try:
        while children and time.monotonic() < deadline:
            for child in list(children):
                done, how = os.waitpid(child, os.WNOHANG)
                if done:
                    children.remove(child)
                    if how:
                        bad.append(how)
            time.sleep(0.002)
        if children:
            raise AssertionError(f"{len(children)} workers are not done after {seconds} s")
    finally:
        for child in children:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)
    if bad:
        raise AssertionError(f"workers ended with {bad}")
