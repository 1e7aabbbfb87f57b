"""Tests of encrypted endpoints: who has no key, or one that is not on the list, is told why; rights; a list that changes.

    /usr/bin/python3 test_keys.py SERVER_PROGRAM [TEST]...
"""
import errno
import grp
import os
import pwd
import signal
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from serving import run, same, tests_of, until

BUILD = os.path.dirname(os.path.abspath(sys.argv[1]))
sys.path.insert(0, os.path.join(BUILD, "python"))
import dmonitor


class Guarded:
    """A server with an encrypted endpoint, in a folder with the keys of those who are named."""

    def __init__(self, *clients, options=()):
        self.folder = tempfile.TemporaryDirectory(prefix="monitor-keys-")
        self.list = os.path.join(self.folder.name, "list")
        for client in clients:
            self.keygen(*client.split())
        self.start(f"curve+tcp://127.0.0.1:*?keys={self.list}", *options)

    def start(self, endpoint, *options):
        self.process = subprocess.Popen([os.path.join(BUILD, "monitor_server"), "--log", *options, "--bind", endpoint],
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.at = self.process.stdout.readline().removeprefix("listening ").strip()

    def keygen(self, *words):
        return subprocess.run([os.path.join(BUILD, "dmonitor"), "keygen", self.list, *words], cwd=self.folder.name, check=True,
                              capture_output=True, text=True).stdout

    def keys(self, name):
        return os.path.join(self.folder.name, name + ".keys")

    def of(self, name):
        return f"{self.at}?keys={self.keys(name)}"

    def command(self, name, *words):
        return subprocess.run([os.path.join(BUILD, "dmonitor"), "--server", self.of(name), *words], capture_output=True,
                              text=True, timeout=30)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.said = self.process.communicate(timeout=10)[1]
        self.folder.cleanup()


def refused(function, *needles):
    try:
        function()
    except dmonitor.Error as error:
        same((error.errno, [needle for needle in needles if needle not in str(error)]), (errno.EACCES, []), str(error))
    else:
        raise AssertionError("nobody was refused")


def test_who_has_a_key_gets_in(_):
    with Guarded("ann") as server:
        with dmonitor.DistributedMonitor("door", server.of("ann")) as door:
            door.variables["secret"] = "x" * 5000
        same(server.command("ann", "get", "door").stdout, "secret\n")


def test_who_has_none_is_told_so(_):
    with Guarded("ann") as server:
        plain = server.at.removeprefix("curve+")
        refused(dmonitor.Lock("m", plain).acquire, "authentication failed")
        refused(dmonitor.Lock("m", "zeromq+" + plain).acquire, "authentication failed")
        refused(dmonitor.Lock("m", server.at).acquire, "append ?keys=FILE or set DMONITOR_KEYS")
        with Guarded("bob") as other:
            refused(dmonitor.Lock("m", f"{server.at}?keys={other.keys('bob')}").acquire, "authentication failed")
        os.chmod(server.keys("ann"), 0o644)
        refused(dmonitor.Lock("m", server.of("ann")).acquire, "chmod 600")


def test_who_is_taken_off_the_list_is_cut_off(_):
    with Guarded("ann", "bob") as server:
        held = dmonitor.DistributedMonitor("m", server.of("bob"))
        held.enter()
        with open(server.list, encoding="utf-8") as file:
            lines = file.readlines()
        with open(server.list, "w", encoding="utf-8") as file:
            file.writelines(line for line in lines if " bob" not in line)
        server.process.send_signal(signal.SIGHUP)
        with dmonitor.DistributedMonitor("m", server.of("ann")) as door:
            same(door.abandoned, True)
        try:
            held.exit()
            raise AssertionError("it is still inside")
        except dmonitor.SessionLost as error:
            same("no longer authorises this client's key" in str(error), True, str(error))
        refused(held.enter, "authentication failed")
        server.keygen("cid")
        server.process.send_signal(signal.SIGHUP)
        until(lambda: server.command("cid", "ping").returncode == 0, "a new client is let in")


def test_a_list_that_is_wrong_changes_nothing(_):
    with Guarded("ann") as server:
        with open(server.list, "a", encoding="utf-8") as file:
            file.write("clent nonsense\n")
        server.process.send_signal(signal.SIGHUP)
        line = server.process.stderr.readline()
        same("line 4: the line must begin with secret, server, client, user, group or #; keeping the previous keys" in line,
             True, line)
        same(server.command("ann", "ping").returncode, 0)


def test_rights_are_by_pattern(_):
    with Guarded("ann evict=stock/*", "bob use=stock/* see=stock/*,door", "cid stop") as server:
        held = dmonitor.Lock("stock/1", server.of("bob"))
        held.acquire()
        refused(dmonitor.Lock("door", server.of("bob")).acquire, "bob has no permission for ENTER on door")
        same(server.command("bob", "set", "door", "a", "1").returncode, 1)
        owner = server.command("bob", "list").stdout.split()[-1]
        same(server.command("bob", "evict", owner).returncode, 1)
        same(server.command("ann", "show", "stock/1").returncode, 1)
        same(server.command("ann", "evict", owner).returncode, 0)
        refused(dmonitor.Lock("stock/2", server.of("ann")).acquire, "ann has no permission for ENTER")


def test_reading_variables_needs_use_and_not_see(_):
    with Guarded("ann use=a", "bob see=*") as server:
        same(server.command("ann", "set", "a", "x", "1").returncode, 0)
        same(server.command("ann", "get", "a", "x").stdout, "1")
        for name, monitor in ("ann", "b"), ("bob", "a"):
            done = server.command(name, "get", monitor)
            same((done.returncode, done.stdout, "requires use=" in done.stderr), (1, "", True), done.stderr)


def test_whether_there_is_a_server_may_be_asked_by_all(_):
    with Guarded("ann use=a") as server:
        same(server.command("ann", "ping").returncode, 0)
        same(server.command("ann", "list").returncode, 1)


def me():
    return pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name


def test_over_ipc_the_user_and_the_group_count(_):
    user, group = me()
    other = next(entry.pw_name for entry in pwd.getpwall() if entry.pw_uid != os.getuid())
    with Guarded("ann") as server:
        def listed(*lines):
            with open(server.list, encoding="utf-8") as file:
                kept = [line for line in file if not line.startswith(("user", "group"))]
            with open(server.list, "w", encoding="utf-8") as file:
                file.writelines(kept + [line + "\n" for line in lines])
            server.process.send_signal(signal.SIGHUP)
            same(any("reloaded key file" in line for line in server.process.stderr), True)

        for way in "", "zeromq+":
            path = f"{way}ipc://{server.folder.name}/socket?keys={server.list}"
            at = path.partition("?")[0]
            server.process.terminate()
            server.process.communicate()
            server.start(path)
            same(server.at, at)
            lock = dmonitor.Lock("door", at)
            with lock:
                pass
            listed(f"user {other}")
            refused(dmonitor.Lock("door", at).acquire, f"neither user:{os.getuid()} nor group:{os.getgid()}")
            listed(f"user {other}", f"group {group} use=door")
            with dmonitor.Lock("door", path):
                pass
            refused(dmonitor.Lock("stock", at).acquire, f"{group} has no permission for ENTER on stock")
            listed(f"user {user}", f"group {group} use=door")
            with dmonitor.Lock("stock", at):
                pass
            listed()


def test_a_list_of_users_needs_no_keys(_):
    with Guarded() as server:
        server.process.communicate()
        with open(server.list, "w", encoding="utf-8") as file:
            file.write(f"user {me()[0]} use=door\n")
        os.chmod(server.list, 0o600)
        server.start(f"ipc://{server.folder.name}/socket?keys={server.list}")
        with dmonitor.Lock("door", server.at):
            pass
        refused(dmonitor.Lock("stock", server.at).acquire, "has no permission for")
        server.process.send_signal(signal.SIGHUP)
        same(any("reloaded key file" in line for line in server.process.stderr), True)
        for way in (), ("--bind", f"ipc://{server.folder.name}/other?keys={server.list}"):
            done = subprocess.run([os.path.join(BUILD, "monitor_server"), *way, "--bind",
                                   f"curve+tcp://127.0.0.1:*?keys={server.list}"], capture_output=True, text=True, timeout=20)
            same((done.returncode, "has no secret key" in done.stderr), (1, True), done.stderr)


def test_who_gets_no_keys_is_not_put_on_the_list(_):
    with Guarded("ann") as server:
        with open(server.list, encoding="utf-8") as file:
            before = file.read()
        for words in ("ann",), ("bob", "ues=*"):
            done = subprocess.run([os.path.join(BUILD, "dmonitor"), "keygen", server.list, *words], cwd=server.folder.name,
                                  capture_output=True, text=True, timeout=20)
            same(done.returncode != 0, True, words)
        with open(server.list, encoding="utf-8") as file:
            same(file.read(), before)
        same(os.path.exists(server.keys("bob")), False)


def test_who_is_inside_gets_out_whatever_the_list_says(_):
    with Guarded("ann use=a,b see=*") as server:
        with dmonitor.Lock("a", server.of("ann")):
            with open(server.list, encoding="utf-8") as file:
                text = file.read()
            with open(server.list, "w", encoding="utf-8") as file:
                file.write(text.replace("use=a,b", "use=b"))
            server.process.send_signal(signal.SIGHUP)
            server.process.stderr.readline()
        refused(dmonitor.Lock("a", server.of("ann")).acquire, "ann has no permission for ENTER on a")


def test_a_record_tells_of_refusals(_):
    with tempfile.TemporaryDirectory() as folder:
        record = os.path.join(folder, "record")
        with Guarded("ann use=a see=a", options=("--record", record)) as server:
            refused(dmonitor.Lock("b", server.of("ann")).acquire, "ann has no permission for ENTER")
            same(server.command("ann", "list").returncode, 0)
            with dmonitor.Lock("a", server.of("ann")):
                pass
        done = subprocess.run([os.path.join(BUILD, "monitor_check"), record], capture_output=True, text=True, timeout=30)
        same((done.returncode, "all rules hold" in done.stdout), (0, True), done.stdout + done.stderr)


def test_no_other_endpoint_is_left_open(_):
    with Guarded("ann") as server:
        words = [os.path.join(BUILD, "monitor_server"), "--bind", f"curve+tcp://127.0.0.1:*?keys={server.list}", "--bind",
                 "tcp://0.0.0.0:*"]
        done = subprocess.run(words, capture_output=True, text=True, timeout=20)
        same((done.returncode, "without authentication" in done.stderr), (1, True), done.stderr)
        done = subprocess.run(words[:2] + ["curve+tcp://127.0.0.1:*?keys=/none"], capture_output=True, text=True, timeout=20)
        same((done.returncode, done.stderr), (1, "monitor_server: /none: No such file or directory\n"))


if __name__ == "__main__":
    run(tests_of(sys.modules[__name__]))
