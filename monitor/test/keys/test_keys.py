"""Tests of encrypted endpoints: errors for missing or unauthorised keys, permissions, and changes to the key file."""
import errno
import grp
import os
import pwd
import re
import resource
import signal
import subprocess
import sys
import tempfile
import threading

import zmq

sys.dont_write_bytecode = True

from runner import BUILD, main, same, until
from serving import with_server

import dmonitor


class Guarded:
    """A server with an encrypted endpoint, and a temporary directory with a key file for each of `clients`."""

    def __init__(self, *clients, options=()):
        self.folder = tempfile.TemporaryDirectory(prefix="monitor-keys-")
        self.list = os.path.join(self.folder.name, "list")
        for client in clients:
            self.keygen(*client.split())
        self.start(f"curve+tcp://127.0.0.1:*?keys={self.list}", *options)

    def start(self, endpoint, *options):
        self.process = subprocess.Popen([os.path.join(BUILD, "monitor_server"), "--log", "--in-memory", *options, "--bind",
                                         endpoint], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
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
        self.log = self.process.communicate(timeout=10)[1]
        self.folder.cleanup()


def refused(function, *needles):
    try:
        function()
    except dmonitor.Error as error:
        same((error.errno, [needle for needle in needles if needle not in str(error)]), (errno.EACCES, []), str(error))
    else:
        raise AssertionError("nobody was refused")


def test_a_client_with_a_key_is_admitted(_):
    with Guarded("ann") as server:
        with dmonitor.DistributedMonitor("door", server.of("ann")) as door:
            door.variables["secret"] = "x" * 5000
        same(server.command("ann", "get", "door").stdout, "secret\n")


def test_a_client_without_a_valid_key_gets_an_error(_):
    with Guarded("ann") as server:
        plain = server.at.removeprefix("curve+")
        refused(dmonitor.Lock("m", plain).acquire, "authentication failed")
        refused(dmonitor.Lock("m", "zeromq+" + plain).acquire, "authentication failed")
        refused(dmonitor.Lock("m", server.at).acquire, "append ?keys=FILE or set DMONITOR_KEYS")
        with Guarded("bob") as other:
            refused(dmonitor.Lock("m", f"{server.at}?keys={other.keys('bob')}").acquire, "authentication failed",
                    "this server's current public key")
        os.chmod(server.keys("ann"), 0o644)
        refused(dmonitor.Lock("m", server.of("ann")).acquire, "chmod 600")


def test_a_revoked_client_is_disconnected(_):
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


def test_an_invalid_key_file_changes_nothing(_):
    with Guarded("ann") as server:
        with open(server.list, "a", encoding="utf-8") as file:
            file.write("clent nonsense\n")
        server.process.send_signal(signal.SIGHUP)
        line = server.process.stderr.readline()
        same("line 4: the line must begin with secret, server, client, cert, user, group or #; keeping the previous keys" in line,
             True, line)
        same(server.command("ann", "ping").returncode, 0)


def test_permissions_match_patterns(_):
    with Guarded("ann evict=stock/*", "bob use=stock/* see=stock/*,door", "cid stop", "dan put=door") as server:
        same([server.command("dan", *words.split()).returncode for words in ("put door a", "put gate a", "discard door", "queues")],
             [0, 1, 1, 1])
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


def test_ping_needs_no_permission(_):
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

        for variant in "", "zeromq+":
            path = f"{variant}ipc://{server.folder.name}/socket?keys={server.list}"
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
        for variant in (), ("--bind", f"ipc://{server.folder.name}/other?keys={server.list}"):
            done = subprocess.run([os.path.join(BUILD, "monitor_server"), "--in-memory", *variant, "--bind",
                                   f"curve+tcp://127.0.0.1:*?keys={server.list}"], capture_output=True, text=True, timeout=20)
            same((done.returncode, "has no secret key" in done.stderr), (1, True), done.stderr)


def test_a_failed_keygen_authorises_no_client(_):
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


def test_an_owner_can_exit_after_losing_its_permission(_):
    with Guarded("ann use=a,b see=*") as server:
        with dmonitor.Lock("a", server.of("ann")):
            with open(server.list, encoding="utf-8") as file:
                text = file.read()
            with open(server.list, "w", encoding="utf-8") as file:
                file.write(text.replace("use=a,b", "use=b"))
            server.process.send_signal(signal.SIGHUP)
            server.process.stderr.readline()
        refused(dmonitor.Lock("a", server.of("ann")).acquire, "ann has no permission for ENTER on a")


def test_a_record_with_refusals_passes_the_check(_):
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


def read(path):
    with open(path, "rb") as file:
        return file.read()


def write(path, text, mode=0o600):
    with open(path, "wb") as file:
        file.write(text if isinstance(text, bytes) else text.encode())
    os.chmod(path, mode)


def program(name, *words, **how):
    return subprocess.run([os.path.join(BUILD, name), *words], capture_output=True, text=True, timeout=20, **how)


def failed(done, *needles):
    same((done.returncode != 0, [needle for needle in needles if needle not in done.stderr]), (True, []), done.stderr)


def reload(server):
    """Make the server reload its key file, and return its log up to the line that reports success or failure."""
    server.process.send_signal(signal.SIGHUP)
    log = ""
    for line in server.process.stderr:
        log += line
        if "reloaded key file" in line or "keeping the previous keys" in line:
            break
    return log


def restart(server, *endpoints):
    server.process.terminate()
    server.process.communicate()
    server.start(f"curve+tcp://127.0.0.1:*?keys={server.list}", *endpoints)


def may_use(endpoint, monitor):
    try:
        with dmonitor.Lock(monitor, endpoint):
            return True
    except dmonitor.Error as error:
        same(error.errno, errno.EACCES, str(error))
        return False


# Both keys of this pair contain "#", which otherwise starts a comment in a key file.
HASH_SECRET = "*#%?7m$By47RG]}&Z&J}:%Y*-:v9bY}%:?#4WNK="
HASH_PUBLIC = ":Ryy&0ZMgqT0E8C@&x4b1Av%E2-72i[>KSN.@fx#"
KEY = "a" * 40


def test_edited_files_are_read_correctly(_):
    edits = {
        "CRLF": lambda text: text.replace(b"\n", b"\r\n"),
        "CR": lambda text: text.replace(b"\n", b"\r"),
        "byte order marks": lambda text: 2 * (b"\xef\xbb\xbf" + text),
        "tabs, no final newline": lambda text: text.replace(b" ", b" \t").replace(b"\n", b" \n\n\t").strip(),
        "trailing comments": lambda text: text.replace(b"\n", b" # not use=* caf\xe9\n"),
        "long lines": lambda text: b"#" * 99999 + b"\n" + text.replace(b"use=a", b"use=" + b"other," * 20000 + b"a"),
        "repeated permission": lambda text: text.replace(b"use=a,", b"use=a see=* use="),
        "many clients": lambda text: text + b"".join(b"client %040d same\n" % number for number in range(20000)),
    }
    with Guarded("ann") as server:
        listed = read(server.list) + f"client {HASH_PUBLIC} #1 use=a,b[!#] see=*\n".encode()
        own = read(server.keys("ann")).rpartition(b"secret ")[0] + f"secret {HASH_SECRET}\n".encode()
        for number, (name, edit) in enumerate(edits.items()):
            write(server.list, edit(listed), 0o640)
            write(server.keys(str(number)), edit(own), 0o440)
            restart(server)
            same([may_use(server.of(str(number)), monitor) for monitor in ("a", "b1", "b")], [True, True, False], name)
            same(server.command(str(number), "list").returncode, 0, name)


def test_bad_files_are_refused_with_line_and_cause(plain):
    user = me()[0]
    start = f"secret {HASH_SECRET}\r\nserver {KEY}\r\n"
    cases = [(start.encode(encoding), 1, "UTF-16") for encoding in ("utf-16", "utf-16-be", "utf-16-le", "utf-32")]
    cases += [(start + text, 3 + text.count("\n"), cause) for text, cause in (
        (f"client {KEY} ann\0 use=a", "NUL byte"),
        ("\0" * 100, "NUL byte"),
        (f"client {KEY} ann\u00a0use=a", "U+00A0"),
        (f"client {KEY} use=a", 'a name before the permission "use=a"'),
        (f"client {KEY} Use=a", 'a name before the permission "Use=a"'),
        (f"client {KEY} ann #use=a", "comment out the whole line"),
        (f"user {user} # see=a", "comment out the whole line"),
        (f"user {user} # put=a", "comment out the whole line"),
        (f"user {user} ; put=a", 'invalid permission ";"'),
        (f"client {KEY} put=a", 'a name before the permission "put=a"'),
        (f"client {KEY} ann put", "expected use=PATTERN, put=PATTERN, see="),
        ("user 4294967295", "no such user"),
        (f"client {KEY} # ann", "name is missing"),
        (f"client {KEY} ann use=a, b", 'invalid permission "b"'),
        (f"client {KEY} ann use='a'", "remove any quotes"),
        (f"client {KEY} ann use=a#comment", "space before a comment"),
        (f"client {KEY} ann use=[a,b]", "not closed"),
        (f"client {KEY} ann use=s/{{a,b}}", "or braces"),
        (f"client {KEY} ann use={'*' * 255}a", "longer than 255"),
        (f"client {KEY[1:]} ann", "not 39"),
        (f"client {KEY[1:]}_ ann", "character 40 of the client key"),
        (f"client {'#' * 40} ann", "not valid Z85"),
        (f"client {KEY} ann use=a\nclient {KEY} ann use=b", "line 3 already lists"),
        (f"client {KEY} ann\nclient {KEY} bob", "line 3 already lists"),
        (f"user {user} use=a\nuser {user} stop", "duplicate user"),
        ("group no-such-group", '"no-such-group"'),
        (f"secret {KEY}", "different secret key"),
        (f"server {HASH_PUBLIC}", "different server key"),
        (f"secret {HASH_SECRET} client {KEY} ann", "unexpected text"),
        (HASH_SECRET, "must begin with"))]
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "keys")
        endpoint = f"curve+tcp://127.0.0.1:{plain.port}?keys={path}"
        for text, line, cause in cases:
            write(path, text)
            needles = f"{path}, line {line}: ", cause
            for words in (("monitor_server", "--in-memory", "--bind", f"ipc://{folder}/socket?keys={path}"),
                          ("dmonitor", "--server", endpoint, "list"), ("dmonitor", "keygen", path)):
                done = program(*words)
                failed(done, *needles)
                same(HASH_SECRET[1:9] in done.stderr, False, done.stderr)
            refused(dmonitor.Lock("m", endpoint).acquire, *needles)


def test_a_permission_without_effect_gets_a_warning(_):
    doubtful = ["ann ## put=a", "ann # # put=a", "ann # stop", "ann #stop", "ann # for now: put=a", "ann # (see=a)", "ann # PUT=a",
                "ann # use = a", "ann #only evict=a", "ann # put: a", "stop", "ann#stop", "annput=a"]
    harmless = ["ann", "bus-stop", "ann # input=3, nonstop use; see the wiki", "ann put=a ## use=b", "ann stop # stop"]
    with Guarded("ann") as server:
        start = read(server.list)
        lines = [f"client {number:040} {rest}" for number, rest in enumerate(doubtful + harmless)]
        write(server.list, start + "".join(line + "\n" for line in ["user 0 ## put=a", "cert a ## put=a", *lines]).encode())
        reloaded = reload(server)
        restart(server)
    first = start.count(b"\n") + 1
    for log in reloaded, server.log:
        warned = re.findall(r"line (\d+): a permission in a comment or name has no effect", log)
        same(sorted(map(int, warned)), list(range(first, first + 2 + len(doubtful))), log)


def test_unusable_key_files_are_refused(_):
    with Guarded("ann") as server:
        folder = server.folder.name
        os.symlink("gone", f"{folder}/link")
        os.mkfifo(f"{folder}/fifo", 0o600)
        write(f"{folder}/open", read(server.list), 0o444)
        bind = "monitor_server", "--in-memory", "--bind"
        for path, cause in ((folder, "is a directory"), (f"{folder}/link", "symbolic link"), ("/dev/null", "is a device"),
                            (f"{folder}/open", "(mode 0444)")):
            failed(program(*bind, f"ipc://{folder}/socket?keys={path}"), path, cause)
            refused(dmonitor.Lock("m", f"{server.at}?keys={path}").acquire, path, cause)
        failed(program(*bind, f"ipc://{folder}/socket?keys={folder}/fifo"), "empty pipe")
        failed(program(*bind, f"ipc://{folder}/socket?keys=", env={}), "needs a key file")
        failed(program("dmonitor", "--server", f"{server.at}?keys={server.list}", "list"), "server's public key (a line")
        failed(program("dmonitor", "keygen", server.keys("ann"), "bob", cwd=folder), "is a client's key file")


def test_a_pipe_is_read_once(_):
    with Guarded("ann") as server:
        text = read(server.list)
        os.remove(server.list)
        os.mkfifo(server.list, 0o600)
        threading.Thread(target=write, args=(server.list, text), daemon=True).start()
        restart(server, "--bind", f"ipc://{server.folder.name}/socket?keys={server.list}")
        server.at = server.process.stdout.readline().split()[1]
        same("is a pipe, which cannot be reloaded" in reload(server), True)
        done = program("dmonitor", "--server", f"{server.at}?keys=/dev/stdin", "list", input=read(server.keys("ann")).decode())
        same(done.returncode, 0, done.stderr)


def test_a_reload_follows_links_as_kubernetes_swaps_them(_):
    with Guarded("ann use=a") as server:
        os.chdir(server.folder.name)
        for version, right in ("..1", b"use=b"), ("..2", b"use=c"):
            os.mkdir(version)
            write(f"{version}/list", read("list").replace(b"use=a", right).strip(), 0o440)
        os.remove("list")
        os.symlink("..data/list", "list")
        for version, expected in ("..1", [True, False]), ("..2", [False, True]):
            os.symlink(version, "..next")
            os.replace("..next", "..data")
            reload(server)
            same([may_use(server.of("ann"), monitor) for monitor in "bc"], expected)


def test_a_half_written_file_grants_nothing(_):
    with Guarded("ann use=*/own") as server:
        text = read(server.list)
        for end in 0, text.rindex(b"secret ") + 20, text.rindex(b" ann") + 2, text.rindex(b" use="), text.rindex(b"/own"):
            write(server.list, text[:end])
            log = reload(server)
            same(server.list in log and "keeping the previous keys" in log, True, log)
            same([may_use(server.of("ann"), monitor) for monitor in ("a/own", "a")], [True, False], end)
        write(server.list, text + f"user {me()[0]}".encode())
        log = reload(server)
        same(["line 4: no permissions and no final newline" in log, "line 4: user and group lines have no effect" in log],
             [True, True], log)


def test_a_new_server_key_needs_a_restart(_):
    with Guarded("ann") as server:
        before = read(server.list)
        write(server.list, before.splitlines()[-1])
        new_line = server.keygen().splitlines()[-1]
        same(["restart the server" in reload(server) for _ in range(2)], [True, True])
        same(may_use(server.of("ann"), "m"), True)
        after = read(server.list)
        write(server.list, before)
        same("restart" in reload(server), False)
        write(server.list, after)
        restart(server)
        write(server.keys("new"), new_line.encode() + b"\n" + read(server.keys("ann")).splitlines()[-1])
        same(may_use(server.of("new"), "m"), True)


def test_keygen_replaces_and_revokes(_):
    def public(name):
        return read(server.keys(name)).split(b"# Client's public key: ")[1][:40]

    with Guarded("ann use=a", "bob", "cid") as server:
        os.chdir(server.folder.name)
        same(public("ann"), zmq.curve_public(read("ann.keys").split()[-1]))
        text = read("list").replace(b"use=a\n", b"use=a\t# Ann's laptop\n# staff\n").replace(b"\n", b"\r\n").strip()
        write("real", text, 0o640)
        owner = (1, 2) if os.getuid() == 0 else (os.getuid(), os.getgid())
        os.chown("real", *owner)
        os.remove("list")
        os.symlink("real", "list")
        write("old.keys", read("ann.keys"))
        with open("real", "rb") as reader:
            server.keygen("ann", "--replace")
            same(reader.read(), text, "a reader of the old file sees all of it")
        text = text.replace(public("old"), public("ann"))
        same(read("list"), text)
        server.keygen("dan")
        server.keygen("--revoke", "--", "bob", public("cid").decode())
        same(read("list"), text.partition(b"client " + public("bob"))[0] + b"client " + public("dan") + b" dan\r\n")
        reload(server)
        same([may_use(server.of("ann"), monitor) for monitor in "ab"], [True, False])
        for name in "old", "bob", "cid":
            refused(dmonitor.Lock("a", server.of(name)).acquire, "unknown or revoked")
        refused(dmonitor.Lock("a", server.at.removeprefix("curve+")).acquire, "requires a key file")
        server.keygen("--replace", "ann", "see=*", "stop")
        same(b" ann see=* stop\t# Ann's laptop\r\n" in read("list"), True)
        status = os.stat("real")
        same((os.path.islink("list"), status.st_mode & 0o777, status.st_uid, status.st_gid), (True, 0o640, *owner))


def test_a_second_key_keeps_the_permissions_of_its_name(_):
    with Guarded("ann use=a see=b") as server:
        os.remove(server.keys("ann"))
        os.chdir(server.folder.name)
        same(program("dmonitor", "keygen", "list", "ann").returncode, 0)
        same(read("list").count(b" ann use=a see=b\n"), 2)
        same("Created the server key file typo" in program("dmonitor", "keygen", "typo", "bob").stdout, True)


def test_a_user_may_be_a_number_and_refusals_do_not_hide_a_reload(_):
    with Guarded("ann") as server:
        at = f"ipc://{server.folder.name}/socket"
        write(server.list, read(server.list) + f"user 4242424\nuser {os.getuid()} use=a\n".encode())
        restart(server, "--bind", f"{at}?keys={server.list}")
        same([may_use(at, monitor) for monitor in "a" + 15 * "b"], [True] + 15 * [False])
        same("reloaded key file" in reload(server), True)


def test_a_failed_keygen_changes_nothing(_):
    def files():
        return {name: read(name) for name in os.listdir()}

    def fill_disk():
        resource.setrlimit(resource.RLIMIT_FSIZE, (len(before["list"]) - 99,) * 2)

    with Guarded("ann", "bob", "cid", "dan") as server:
        os.chdir(server.folder.name)
        os.replace("cid.keys", "bob.keys")
        same("earlier key remains valid" in program("dmonitor", "keygen", "list", "cid").stderr, True)
        before = files()
        for words, cause in ((("new", "eve", "ues=*"), 'invalid permission "ues=*"'), (("list", "eve", ""), 'permission ""'),
                             (("list", "eve", "#use=a"), '"#use=a"'), (("list", "eve", "stop\nuser root"), "permission"),
                             (("list", "eve stop"), "client name"), (("list", "use=a"), "expected a name"),
                             (("list", "ann"), "--replace"), (("eve.keys", "eve"), "exists"),
                             (("--replace", "list"), "needs a client's name"), (("--replace", "list", "eve"), 'no client "eve"'),
                             (("--replace", "list", "bob"), "does not hold the key"),
                             (("--replace", "list", "cid"), "lines 5 and 7"), (("--revoke", "new", "ann"), "No such file"),
                             (("--revoke", "list", "ann", "eve"), 'no client "eve"'),
                             (("--revoke", "--replace", "list", "ann"), "cannot be used with")):
            failed(program("dmonitor", "keygen", *words), cause)
            same(files(), before, words)
        for words in ("eve",), ("--replace", "ann"), ("--revoke", "ann"):
            failed(program("dmonitor", "keygen", "list", *words, preexec_fn=fill_disk), "File too large")
            same(files(), before, words)


def test_concurrent_keygens_lose_nothing(_):
    def together(*lines):
        started = [subprocess.Popen([os.path.join(BUILD, "dmonitor"), "keygen", "list", *line.split()],
                                    stdout=subprocess.DEVNULL) for line in lines]
        same([process.wait(30) for process in started], [0] * len(lines))

    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        together(*(f"{kind}{number}" for kind in ("kept", "gone") for number in range(6)))
        together(*(line for n in range(6) for line in (f"--revoke gone{n}", f"new{n}", f"--replace kept{n % 2}")))
        lines = [line.split() for line in read("list").splitlines()[1:]]
        same(sorted(line[2].decode() for line in lines[1:]), [f"{kind}{n}" for kind in ("kept", "new") for n in range(6)])
        for _, key, name in lines[1:]:
            own = read(name + b".keys").split()
            same((own[-3], zmq.curve_public(own[-1])), (zmq.curve_public(lines[0][1]), key), name)


if __name__ == "__main__":
    main(with_server)
