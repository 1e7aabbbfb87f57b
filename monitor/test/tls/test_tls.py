"""Tests of tls+tcp:// in the server and the `dmonitor` command."""
import contextlib
import gzip
import hashlib
import json
import os
import re
import resource
import shutil
import signal
import socket
import sqlite3
import ssl
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from certificates import (GREETING, LONG_URI, READY, Client, Server, contains, context_of, files, issue_now, make_certificates,
                          message, permit, replace, with_certificates)
from etcds import free_ports
from runner import BUILD, ROOT, WRAPPED, Skip, main, process_state, rerun_under, same, true, until

REMOTE = "192.0.2.1"
ISOLATED = ["unshare", "--net", *(["--map-root-user"] if os.geteuid() != 0 else []), "sh", "-c",
            f'ip link set lo up && ip address add {REMOTE}/32 dev lo && exec "$@"', "sh"]


def refused(programs, endpoint, *needles):
    """Check that `dmonitor list` and `dmonitor run` both fail long before their timeout, and print all `needles`."""
    for words in ["list"], ["run", "m", "true"]:
        process = programs.start("dmonitor", "--server", endpoint, "--timeout", "600", *words)
        contains(process.communicate(timeout=20)[0], *needles)
        true(process.returncode > 0, "it failed")


def test_a_client_needs_only_the_ssl_module(programs):
    server = Server(programs)
    client = Client(server, "ann")
    same(client.socket.version(), "TLSv1.3")
    session = client.hello()["session"]
    same(client.ask("ENTER", session=session, seq=1, monitor_name="m")["status"], "granted")
    contains(server.command("bob", "clients"), " ann ")
    contains(server.command("bob", "evict", "one", status=1), "no permission for EVICT")
    client.socket.sendall(message({"action": "STATUS"}) * 3)
    same([client.receive()["status"] for _ in range(3)], ["ok"] * 3, "all messages of one record are served")


def test_bad_client_certificates(programs):
    server = Server(programs)
    for name, cause in (("expired", "it has expired"), ("early", "it is not yet valid"), ("renewed", "unknown authority"),
                        ("server", "wrong usage")):
        refused(programs, server.at + files(name), f"the server rejected the certificate {name}.pem: {cause}")
        server.logs("the client's certificate is invalid: " + cause)
    with contextlib.suppress(ssl.SSLError):
        Client(server, None)
    server.logs("the client sent no certificate")
    old = context_of("ann")
    old.maximum_version = ssl.TLSVersion.TLSv1_2
    with contextlib.suppress(ssl.SSLError):
        old.wrap_socket(socket.create_connection(server.address), server_hostname="localhost")
    server.logs("TLS 1.3 with the client failed: unsupported protocol")


def test_bad_server_certificates(programs):
    programs.environment["SSL_CERT_FILE"] = "both.pem"
    for name, cause in (("expired", "it has expired"), ("early", "it is not yet valid"), ("renewed", "unknown authority"),
                        ("ann", "wrong usage"), ("bob", "wrong name")):
        server = Server(programs, name=name)
        refused(programs, server.at + files("ann"), "the server's certificate is invalid: " + cause)
        server.logs(f"the client rejected the certificate {name}.pem: " + "probably a " * (name == "bob") + cause)
    refused(programs, server.at.replace("127.0.0.1", "localhost") + files("ann"), "does not list localhost")
    server.logs("warning: the certificate expired.pem has expired")


def test_chains_and_bundles(programs):
    server = Server(programs, name="chained", ca="both")
    server.at = server.at.replace("127.0.0.1", "localhost")
    for name, ca in ("chained", "ca"), ("renewed", "both"), ("ann", "middle"):
        server.command(name, "ping", ca=ca)


def test_peers_without_tls(programs):
    server = Server(programs)
    contains(programs.run("dmonitor", "--server", server.at.removeprefix("tls+"), "run", "m", "true", status=1), "requires TLS")
    server.logs("the client does not use TLS")
    curve = server.at.replace("tls+", "curve+") + "?keys=ann.keys"
    contains(programs.run("dmonitor", "--server", curve, "run", "m", "true", status=1), "requires TLS")
    for prefix in "", "curve+":
        endpoint = programs.serve(prefix + "tcp://127.0.0.1:*").removeprefix(prefix)
        refused(programs, "tls+" + endpoint + files("ann"), "the server does not use TLS")
    server.logs("uses TLS, which requires a tls+tcp:// endpoint")


def test_bad_files_and_options(programs):
    os.mkfifo("pipe")
    Path("huge").touch()
    os.truncate("huge", 1 << 40)
    for query, cause in (("", '"ca=" is missing'), ("?ca=ca.pem&cert=ann.pem", '"key=" is missing'),
                         (files("ann") + "&verify=no", '"verify=no" is not supported'),
                         (files("ann") + "&ca=ca.pem", '"ca=" is repeated'), ("?ca=&cert=ann.pem", '"ca=" names no file'),
                         (files("ann", "none"), "ca=none.pem: No such file"), ("?ca=ca.key&cert=a&key=a", "no certificate in PEM"),
                         ("?ca=ca.pem&cert=pipe&key=a", "cert=pipe: it is not a regular file"),
                         ("?ca=huge&cert=ann.pem&key=ann.key", "ca=huge: it is larger than 256 MiB"),
                         ("?ca=ca.pem&cert=ann.pem&key=huge", "key=huge: it is larger than 256 MiB"),
                         ("?ca=ca.pem&cert=ann.pem&key=ann.pem", "no private key in PEM"),
                         ("?ca=ca.pem&cert=ann.pem&key=bob.key", "key=bob.key: the key does not match"),
                         ("?ca=ca.pem&cert=ann.pem&key=locked.key", "key=locked.key: the key is encrypted")):
        contains(programs.run("monitor_server", "--bind", "tls+tcp://127.0.0.1:*" + query, status=1), cause)
    server = Server(programs)
    refused(programs, server.at + query, cause)
    refused(programs, server.at + files("a@b"), "cert=a@b.pem: No such file")
    refused(programs, server.at + files("ann") + "&keys=list", '"keys=list" is not supported')


def test_no_endpoint_is_left_open(programs):
    tls = "tls+tcp://127.0.0.1:*" + files("server")
    for other, cause in (("tcp://*:*", "pass --allow-plain"), ("ipc://socket?keys=keys", "specify keys=keys"),
                         (tls + "&keys=keys", "specify keys=keys")):
        contains(programs.run("monitor_server", "--bind", tls, "--bind", other, status=1), cause)
    contains(programs.run("monitor_server", "--bind", tls + "&keys=", status=1), "names no file")


def test_a_clients_key_file_does_not_open_a_tls_server(programs):
    programs.environment["DMONITOR_KEYS"] = "ann.keys"
    server = programs.start("monitor_server", "--bind", "tls+tcp://127.0.0.1:*" + files("server"))
    contains(server.stdout.readline(), "names a client's key file", "unset the variable")
    programs.finish(server, 1)


def test_plain_tcp_needs_no_readable_key_file(programs):
    programs.environment["DMONITOR_KEYS"] = "missing"
    programs.run("dmonitor", "--server", programs.serve("tcp://127.0.0.1:*"), "ping")
    contains(programs.log(), "warning: ignoring DMONITOR_KEYS")
    programs.run("monitor_server", "--in-memory", "--bind", "ipc://socket", status=1)


def test_the_key_file_in_the_environment_applies(programs):
    permit("cert ann put=q", f"user {os.geteuid()} see=*")
    programs.environment["DMONITOR_KEYS"] = "list"
    for options in [], ["--bind", "ipc://guarded?keys=list"]:
        server = Server(programs, *options)
        contains(server.command("ann", "take", "q", "--try", status=1), "no permission")
        refused(programs, server.at + files("bob"), "matches no cert line")
    contains(programs.run("dmonitor", "--server", programs.serve("ipc://socket"), "put", "q", "x", status=1), "no permission")
    contains(programs.run("monitor_server", "--bind", "tcp://*:*", status=1), "pass --allow-plain")
    programs.environment["DMONITOR_KEYS"] = "missing"
    contains(programs.run("monitor_server", "--bind", "tls+tcp://127.0.0.1:*" + files("server"), status=1),
             "DMONITOR_KEYS: missing")


def test_an_option_does_not_become_part_of_a_socket_name(programs):
    for endpoint in ("ipc://s?users=keys", "ipc://s?key=keys", "zeromq+ipc://s&keys=keys", "ipc://s" + files("server"),
                     "tcp://127.0.0.1:*?keys=keys"):
        server = programs.start("monitor_server", "--in-memory", "--bind", endpoint)
        contains(server.stdout.readline(), "does not support")
        programs.finish(server, 1)
    os.makedirs("R&D/stage=test")
    for endpoint, warnings in ("ipc://R&D/stage=test/s", 0), ("ipc://s?keys:list", 1), ("ipc://s;keys=list", 2):
        programs.run("dmonitor", "--server", programs.serve(endpoint), "ping")
        same(programs.log().count("is not an option"), warnings)
    programs.serve("ipc://plain", "--allow-any-renewal")
    contains(programs.log(), "--allow-any-renewal has no effect")


def test_host_names(programs):
    programs.environment.update(programs.shim("""#include <dlfcn.h>
        int getaddrinfo(const char *host, const char *port, const void *hints, void *found) {
            return ((__typeof__(getaddrinfo) *)dlsym(RTLD_NEXT, "getaddrinfo"))("127.0.0.1", port, hints, found);
        }"""))
    for names, good, bad in (("URI:urn:a", "", "a.b.test"), ("IP:127.0.0.1", "127.0.0.1", "a.b.test 127.0.0.1. 127.0.0.1.test"),
                             ("DNS:*.b.test", "a.b.test A.B.test.", "b.test c.a.b.test"),
                             ("DNS:a*.b.test,DNS:*.test,DNS:127.0.0.1", "", "ab.b.test b.test 127.0.0.1")):
        issue_now("named", "subjectAltName=" + names, name="a.b.test")
        endpoint = Server(programs, name="named").at + files("ann")
        for host in good.split():
            programs.run("dmonitor", "--server", endpoint.replace("127.0.0.1", host), "ping")
        for host in bad.split():
            refused(programs, endpoint.replace("127.0.0.1", host), "wrong name")


def test_limits_are_named_on_every_transport(programs):
    def fill(endpoint, *options):
        query = files("chained") * endpoint.startswith("tls")
        keys = "?keys=ann.keys" * ("curve" in endpoint)
        command = "dmonitor", "--server", programs.serve(endpoint + query, *options) + query + keys
        server, holder = programs.started[-1], programs.start(*command, "run", "m", "--", "sh", "-c", "echo; exec sleep 60")
        holder.stdout.readline()
        os.truncate("log", 0)
        return command, server, holder

    def check(command, error, logged):
        for client in [programs.start(*command, "--timeout", "0.6", *words) for words in (["list"], ["run", "n", "true"])]:
            contains(client.communicate()[0], error)
        contains(programs.log(), logged)

    own = "tcp://127.0.0.1:*", "tls+tcp://127.0.0.1:*", "ipc://socket"
    for endpoint in *own, "zeromq+" + own[0], "curve+" + own[0]:
        command, server, holder = fill(endpoint, "--max-connections", "1")
        patient = programs.start(*command, "--timeout", "60", "run", "n", "true")
        check(command, "at its connection limit", "raise --max-connections")
        holder.terminate()
        programs.finish(patient)
        programs.end()
    for endpoint in own:
        command, server, holder = fill(endpoint)
        used = {int(name) for name in os.listdir(f"/proc/{server.pid}/fd")}
        resource.prlimit(server.pid, resource.RLIMIT_NOFILE, (min(set(range(100)) - used),) * 2)
        check(command, "file descriptors", "raise ulimit -n")
    contains(programs.start(*fill(own[0], "--max-sessions", "1")[0], "run", "n", "true").communicate()[0], "sessions")
    until(lambda: "session refused" in programs.log(), programs.log)


def test_a_missing_library_is_named(programs):
    with open("libssl.so.3", "wb"), open("libssl.so.4", "wb"):
        programs.environment["LD_LIBRARY_PATH"] = programs.folder
    contains(programs.run("monitor_server", "--bind", "tls+tcp://127.0.0.1:*" + files("server"), status=1), "requires OpenSSL 3")
    programs.run("dmonitor", "--server", programs.serve("tcp://127.0.0.1:*"), "ping")


def test_permissions(programs):
    permit("cert ann use=stock/*", f"cert {LONG_URI} see=*", "cert Chained", "cert chain*")
    server = Server(programs, keys=True)
    server.command("ann", "set", "stock/1", "v", "1")
    contains(server.command("ann", "set", "door", "v", "1", status=1), "Client ann has no permission for ENTER on door")
    contains(server.command("bob", "list"), "stock/1")
    refused(programs, server.at + files("chained"), '"chained" matches no cert line')
    server.logs('"chained" matches no cert line')
    permit("cert bob.example")
    server.reload()
    server.command("bob", "ping")
    permit("cert bob", "cert bob.example")
    server.reload()
    refused(programs, server.at + files("bob"), "matches two lines of the server's key file, 1 and 2")


def test_a_session_resumes_only_under_its_name(programs):
    permit("cert ann", "cert bob")
    for keys, strangers in (True, ["bob"]), (False, ["bob", "namesake"]):
        options = "--journal", f"journal{keys}", "--record", f"record{keys}", "--sync", "process", "--restart-grace-ms", "60000"
        server = Server(programs, *options, ca="both", keys=keys)
        owner = Client(server, "ann")
        session = owner.hello(lease_ms=60000, address="none")["session"]
        for _ in range(2):
            for name in strangers:
                same(Client(server, name).hello(session=session).get("code"), "session_lost", name)
            owner = Client(server, "renewed")
            same(owner.hello(session=session, address="none").get("resumed"), True)
            server.process.terminate()
            programs.finish(server.process)
            programs.run("monitor_check", f"record{keys}")
            server = Server(programs, *options, ca="both", keys=keys)


def test_sessions_survive_an_upgrade_from_0_4_0_and_a_rollback(programs):
    """Each .gz file is the journal of a 0.4.0 server that was stopped after the client "ann" had opened one session."""
    def stored(field, section):
        """Return the values of `field` in the journal. Each row consists of NUL-separated sections, and only the one with the
        index `section` is searched. A new field must be in section 2, because 0.4.0 rejects unknown fields in sections 0 and
        1."""
        with contextlib.closing(sqlite3.connect(journal)) as database:
            rows = [(value + b"\0\0").split(b"\0")[section] for value, in database.execute("SELECT value FROM rows")]
        return re.findall(rf"{field}=(\w+)", b"".join(rows).decode())

    permit("cert ann", "cert bob")
    for journal, keys, stranger in ("tls-subject", False, "namesake"), ("tls-cert", True, "bob"):
        Path(journal).write_bytes(gzip.decompress((ROOT / f"monitor/test/released/0.4.0/{journal}.gz").read_bytes()))
        # A journal records its own inode. If that differs, the server takes the file for a copy and discards its sessions. So
        # record the inode of the unpacked file.
        with contextlib.closing(sqlite3.connect(journal)) as database, database:
            database.execute("REPLACE INTO server VALUES ('file', ?)", ["{0.st_dev}:{0.st_ino}".format(os.stat(journal))])
        [session], [principal] = stored("secret", 0), stored("principal", 1)
        server = Server(programs, "--journal", journal, "--restart-grace-ms", "60000", keys=keys)
        same(Client(server, stranger).hello(session=session).get("code"), "session_lost")
        owner = Client(server, "ann")
        same(owner.hello(session=session, address="none").get("resumed"), True)
        owner.ask("HELLO", protocol=2, process_id="two", lease_ms=60000)
        server.process.terminate()
        programs.finish(server.process)
        same(stored("principal", 1), [principal] * 2)
        [fingerprint] = stored("fingerprint", 2)
    same(f"{int(fingerprint):016x}", hashlib.sha256(b"ann").hexdigest()[:16])


def test_reload(programs):
    permit("cert ann", "cert bob", "cert chained")
    shutil.copy("both.pem", "trusted.pem")
    server = Server(programs, ca="trusted", keys=True)
    ann, bob, chained, renewed = (Client(server, name) for name in ("ann", "bob", "chained", "renewed"))
    shutil.copy("bob.key", "server.key")
    permit("cert ann", "cert chained")
    server.reload("does not match the certificate in cert=; keeping the previous certificates, key and ca=")
    true(bob.is_closed(), "a removed line applies although the key is bad")
    server.command("renewed", "ping")
    replace("server", "chained")
    shutil.copy("ca.pem", "trusted.pem")
    server.reload()
    true(renewed.is_closed(), "its authority was removed")
    server.logs('the certificate of "ann" is no longer valid: unknown authority')
    same([client.ask("STATUS")["status"] for client in (ann, chained)], ["ok", "ok"])
    same(Client(server, "ann").socket.getpeercert()["subject"], ((("commonName", "chained"),),))


def test_a_reload_needs_no_free_descriptor(programs):
    permit("cert ann", "cert bob")
    server = Server(programs, keys=True)
    bob = Client(server, "bob")
    used = {int(name) for name in os.listdir(f"/proc/{server.process.pid}/fd")}
    resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (min(set(range(100)) - used),) * 2)
    permit("cert ann")
    server.reload()
    true(bob.is_closed(), "the revocation applies")


def test_a_client_that_has_left_the_backlog_costs_no_handshake(programs):
    server = Server(programs)
    server.process.send_signal(signal.SIGSTOP)
    until(lambda: process_state(server.process.pid) == "T", "the server is stopped")
    client = Manual(server, "ann")
    client.socket.sendall(client.outgoing.read())
    client.socket.shutdown(socket.SHUT_WR)
    server.process.send_signal(signal.SIGCONT)
    with contextlib.suppress(ConnectionResetError):
        same(client.socket.recv(100), b"")


class Manual:
    """A TLS client that encrypts into memory, so that the test controls how the bytes are written to the socket."""

    def __init__(self, server, name):
        self.socket, self.incoming, self.outgoing = socket.create_connection(server.address, 20), ssl.MemoryBIO(), ssl.MemoryBIO()
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.tls = context_of(name).wrap_bio(self.incoming, self.outgoing, server_hostname="localhost")
        with contextlib.suppress(ssl.SSLWantReadError):
            self.tls.do_handshake()

    def repeat(self, function):
        """Retry the TLS operation `function` until it needs no more input, and send its output one byte at a time."""
        while True:
            with contextlib.suppress(ssl.SSLWantReadError):
                return function()
            for byte in self.outgoing.read():
                self.socket.send(bytes([byte]))
            self.incoming.write(self.socket.recv(65536) or sys.exit("closed"))

    def greet(self):
        self.repeat(self.tls.do_handshake)
        self.tls.write(GREETING + READY + message({"action": "STATUS"}))
        while b'"ok"' not in self.repeat(lambda: self.tls.read(65536)):
            pass
        return self

    def wait_for_close(self):
        with contextlib.suppress(ConnectionResetError):
            while self.socket.recv(65536):
                pass


def test_a_handshake_cannot_outlast_a_reload(programs):
    shutil.copy("both.pem", "trusted.pem")
    server = Server(programs, ca="trusted")
    client = Manual(server, "renewed")
    client.repeat(client.tls.do_handshake)
    shutil.copy("ca.pem", "trusted.pem")
    server.reload()
    client.socket.sendall(client.outgoing.read())
    server.logs("is no longer valid")


def test_slow_and_damaged_peers_are_closed(programs):
    server = Server(programs, "--silent-ms", "1000")
    trickler, damaged = Manual(server, "ann").greet(), Manual(server, "ann").greet()
    for client in trickler, damaged:
        client.tls.write(message({"action": "STATUS"}))
    trickler.socket.sendall(trickler.outgoing.read()[:-1])
    damaged.socket.sendall(damaged.outgoing.read()[:-16] + bytes(16))
    server.logs("bad record mac")
    server = Server(programs)
    silent, partial = Manual(server, "ann"), Manual(server, "ann")
    partial.socket.sendall(partial.outgoing.read()[:50])
    server.command("ann", "ping")
    for client in silent, partial, trickler, damaged:
        client.wait_for_close()
    server.logs("the handshake did not finish within 2 s")


def test_a_close_is_not_authenticated(programs):
    server = Server(programs, "--record", "record")
    client = Client(server, "ann")
    client.hello()
    client.close()
    until(lambda: json.loads(server.command("ann", "--json", "clients")) == [], "the session ends")
    server.process.terminate()
    programs.finish(server.process)
    with open("record", encoding="utf-8") as record:
        same(set(re.findall(r'"cause":"(\w+)"', record.read())) - {"unclear"}, {"local"})


def test_a_remote_client_keeps_its_lease(programs):
    """The reply to HELLO specifies when a disconnected client loses its monitors: at once (`direct`), or when its lease expires
    (`lease`). A remote TLS client must get `lease`, even if the address in its HELLO shows that there is no proxy."""
    if WRAPPED not in os.environ:
        raise Skip("cannot create a network namespace")
    server = Server(programs, at=f"tls+tcp://{REMOTE}:*")
    server.address = REMOTE, server.address[1]
    client = Client(server, "ann")
    same(client.hello(address=f"{REMOTE}:{client.socket.getsockname()[1]}")["release"], "lease")


def test_large_messages(programs):
    server = Server(programs)
    value = os.urandom(450_000).hex()
    command = [BUILD + "/dmonitor", "--server", server.at + files("ann")]
    subprocess.run([*command, "put", "q"], input=value + "\n", text=True, check=True)
    true(server.command("ann", "take", "q").strip() == value, "the item is intact")
    server.command("ann", "set", "m", "v", value[:100_000])
    true(server.command("ann", "get", "m", "v").strip() == value[:100_000], "the value is intact")
    # Unread replies fill the socket's buffers, so that the server must resume a write in the middle of a record.
    subprocess.run([*command, "set", "m", "v"], input=value, text=True, check=True)
    client = Client(server, "ann", segment_bytes=536)
    client.socket.sendall(message({"action": "STATUS", "values_of": "m"}))
    server.command("ann", "ping")
    true(client.frames()[2] == value.encode(), "the reply is intact")


def test_a_standby_checks_its_files_and_rereads_them(programs):
    options = "--journal", "journal", "--sync", "process", "--standby"
    active = Server(programs, *options)
    contains(programs.run("monitor_server", *options, "--bind", "tls+tcp://127.0.0.1:*" + files("none"), status=1), "none.pem")
    replace("standby", "expired")
    standby = programs.start("monitor_server", "--log", *options, "--bind", "tls+tcp://127.0.0.1:*" + files("standby"))
    next(line for line in standby.stdout if "standing by" in line)
    replace("standby", "server")
    active.process.kill()
    at = next(line for line in standby.stdout if line.startswith("listening")).split()[1]
    programs.run("dmonitor", "--server", f"{active.at},{at}{files('ann')}", "ping")


def test_the_manual(programs):
    page = (ROOT / "docs/tls.md").read_text().replace("5555", str(free_ports(1)[0]))
    setup, serve, use, *rotations = re.findall(r"```sh\n(.*?)```", page, re.S)
    os.mkdir("manual")
    os.chdir("manual")
    # One client holds a monitor while the certificates are replaced. It must keep its session throughout, although the server's
    # last reload disconnects it.
    script = f"""{setup}
        {serve.strip()} --in-memory --log --lease-ms 60000 >out 2>log & server=$!
        trap 'kill $server $holder 2>/dev/null; wait' EXIT
        reloads=0
        systemctl() {{
            kill -HUP $server; reloads=$((reloads + 1))
            until [ $(grep -c 'reloaded certificate' log) = $reloads ]; do sleep 0.01; done
            {use}
        }}
        until [ -s out ]; do sleep 0.01; done
        {use.replace("stock/1 -- true", "stock/2 -- sh -c 'touch held; until [ -e done ]; do sleep 0.05; done'").strip()} &
        holder=$!
        until [ -e held ]; do sleep 0.01; done
        {"".join(rotations)}
        grep 'no longer valid' log
        touch done; wait $holder
        openssl x509 -in ann.pem -noout -text | grep -c CA:TRUE | grep -x 0
        trap - EXIT; kill $server; wait"""
    done = subprocess.run(["sh", "-ec", script], env={**os.environ, "PATH": BUILD + ":" + os.environ["PATH"]}, timeout=60,
                          capture_output=True, text=True)
    same(done.returncode, 0, done.stdout + done.stderr)


def set_up():
    if WRAPPED not in os.environ and shutil.which("unshare"):
        if subprocess.run([*ISOLATED, "true"], capture_output=True).returncode == 0:
            rerun_under(*ISOLATED)
    make_certificates()


if __name__ == "__main__":
    main(with_certificates, setup=set_up, jobs=2)
