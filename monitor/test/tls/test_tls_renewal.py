"""Tests of replaced TLS files and of resumed handshakes, in the server and in a running client."""
import ctypes
import os
import ssl
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True

from certificates import (AUTHORITY, HERE, Client, Server, concatenate, contains, files, issue, issue_now, make_certificates,
                          openssl, permit, replace, with_certificates)
from relay import Relay
from runner import main, same, true, until

import dmonitor
from dmonitor._library import library


def connect(endpoint):
    """Open and close a new session, and return the error message or an empty string."""
    session = ctypes.c_void_p()
    if library.dmonitor_connect(endpoint.encode(), None, ctypes.byref(session)) != 0:
        return library.dmonitor_error(None).decode()
    library.dmonitor_disconnect(ctypes.byref(session))
    return ""


def restore():
    replace("own", "chained")
    concatenate("trusted.pem", "both.pem", folder=".")


def bad_replacements(*unfit):
    """Damage the files that restore() writes in one way after another, and yield a description of each."""
    for name in "expired", "early", "stranger", *unfit:
        replace("own", name)
        yield name
    restore()
    for path, other in (Path("own.pem"), "bob.pem"), (Path("own.key"), "bob.key"), (Path("trusted.pem"), "obsolete.pem"):
        whole = path.read_text()
        last = whole.rindex("-----BEGIN")
        for text in "", whole[:-60], whole[:last + 8], Path(other).read_text(), *[whole[:last]] * (path.name == "own.pem"):
            path.write_text(text)
            yield f"{path}: {text}"
        path.unlink()
        yield f"no {path}"
        restore()


def test_the_server_keeps_working_files(programs):
    restore()
    server = Server(programs, name="own", ca="trusted")
    client = Client(server, "ann")
    for damage in bad_replacements("ann", "bob"):
        server.reload("certificate")
        true("reloaded" not in programs.log(), damage)
        server.command("ann", "ping")
    same(client.ask("STATUS")["status"], "ok")
    server.reload()


def test_a_cut_chain_is_noticed_without_its_root(programs):
    server = Server(programs, name="chained", ca="other")
    os.truncate("chained.pem", Path("chained.pem").read_text().rindex("-----BEGIN"))
    server.reload("an intermediate may be missing")


def test_a_client_keeps_working_files(programs):
    restore()
    permit("cert chained", "cert ann")
    server = Server(programs, "--lease-ms", "60000", keys=True)
    relay = Relay(server.at)
    endpoint = relay.endpoint + files("own", "trusted")
    lock = dmonitor.Lock("m", endpoint)
    lock.acquire()
    for damage in bad_replacements("server", "bob"):
        relay.reset()
        same(connect(endpoint), "", damage)
        lock.release()
        lock.acquire()
    replace("own", "ann")
    permit("cert ann")
    server.reload()
    same(connect(endpoint), "", "a good replacement is used")


def test_a_client_never_falls_back_to_a_removed_authority(programs):
    restore()
    endpoint = Server(programs).at + files("own", "trusted")
    same(connect(endpoint), "")
    concatenate("trusted.pem", "other.pem", folder=".")
    contains(connect(endpoint), "unknown authority")


def test_each_identity_resumes_its_handshake(programs):
    relay, sizes = Relay(Server(programs, name="large").at), []
    for name in ("ann", "bob", "chained") * 3:
        before = sum(relay.carried)
        same(connect(relay.endpoint + files(name)), "")
        sizes.append(sum(relay.carried) - before)
    same([size > 10_000 for size in sizes], [True] * 3 + [False] * 6, "only the first handshake carries certificates")
    contains(connect(relay.endpoint.replace("127.0.0.1", "localhost") + files("ann")), "wrong name")


def test_resumption_admits_no_expired_client(programs):
    programs.environment.update(programs.shim("""#include <time.h>
        #include <unistd.h>
        time_t time(time_t *to) {
            struct timespec now;
            clock_gettime(CLOCK_REALTIME, &now);
            now.tv_sec += access("later", F_OK) == 0 ? 3 * 86400 : 0;
            return to == NULL ? now.tv_sec : (*to = now.tv_sec);
        }"""))
    server = Server(programs)
    client = Client(server, "chained", resumes=Client(server, "chained"))
    true(client.socket.session_reused and b"READY" in client.command, "it has resumed")
    Path("later").touch()
    contains(Client(server, "chained", resumes=client).command, b"ERROR", b"it has expired")
    server.logs("it has expired")


def test_resumption_accepts_no_expired_server(programs):
    issue_now("brief", HERE, dates=time.strftime("-enddate %Y%m%d%H%M%SZ", time.gmtime(time.time() + 3)))
    endpoint = Server(programs, name="brief").at + files("ann")
    until(lambda: "it has expired" in connect(endpoint), "the client notices the expiry")


def test_a_revocation_list_applies(programs):
    restore()
    server = Server(programs, ca="trusted")
    revoked, chained = (Client(server, name, resumes=Client(server, name)) for name in ("namesake", "chained"))
    same(connect(server.at + files("namesake")), "")
    concatenate("trusted.pem", "both.pem", "crl.pem", folder=".")
    server.reload()
    contains(connect(server.at + files("namesake")), "it has been revoked")
    true(revoked.is_closed(), "the reload disconnects it")
    same(chained.ask("STATUS")["status"], "ok")
    server.command("renewed", "ping")


def test_the_expiry_metric_follows_the_loaded_files(programs):
    restore()
    server = Server(programs, name="own")
    for days in 1, 30:
        issue_now("own", HERE, dates=f"-days {days}")
        server.reload()
        peer = Client(server, "ann").socket
        expiry = min(ssl.cert_time_to_seconds(each["notAfter"]) for each in [peer.getpeercert(), *peer.context.get_ca_certs()])
        contains(server.command("ann", "metrics"), f"dmonitor_certificate_expiry_timestamp_seconds {expiry}\n")


def set_up():
    make_certificates()
    issue("stranger", HERE, by="stranger")
    issue("obsolete", *AUTHORITY, by="obsolete", dates="-startdate 20200101000000Z -enddate 20200102000000Z")
    issue("large", "subjectAltName=IP:127.0.0.1,URI:urn:" + os.urandom(12_000).hex())
    for words in "-revoke namesake.pem", "-gencrl -crldays 1 -out crl.pem":
        openssl(*f"ca -config config -cert ca.pem -keyfile ca.key {words}".split())


if __name__ == "__main__":
    main(with_certificates, setup=set_up, jobs=2)
