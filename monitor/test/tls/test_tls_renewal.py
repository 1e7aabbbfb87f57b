"""Tests of replaced TLS files and of resumed handshakes, in the server and in a running client."""
import base64
import ctypes
import os
import shutil
import ssl
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True

from certificates import (AUTHORITY, HERE, Client, Server, concatenate, contains, files, issue, issue_now, make_certificates,
                          openssl, permit, replace, with_certificates)
from programs import need_ipv6
from relay import Relay
from runner import SCRATCH, main, same, true, until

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
    """Make the TLS files unusable in a different way on each iteration, and yield a description of the damage."""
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


def test_the_server_can_stop_trusting_its_own_authority(programs):
    restore()
    server = Server(programs, ca="trusted")
    concatenate("trusted.pem", "other.pem", folder=".")
    server.reload()
    contains(connect(server.at + files("ann")), "unknown authority")


def test_a_cut_chain_is_noticed_without_its_root(programs):
    server = Server(programs, name="chained", ca="other")
    os.truncate("chained.pem", Path("chained.pem").read_text().rindex("-----BEGIN"))
    for _ in range(2):
        server.reload("an intermediate may be missing")
        server.command("renewed", "ping")


def presented(server):
    """The common name of the server's certificate, as a client of the authority "other" sees it."""
    return Client(server, "renewed").socket.getpeercert()["subject"][0][0][1]


def install(*names):
    concatenate("own.pem", *(name + ".pem" for name in names), folder=".")
    shutil.copy(names[0] + ".key", "own.key")


def test_every_valid_renewal_takes_effect(programs):
    """ca= has only the clients' authority, so the server cannot verify its own chain."""
    install("chained", "ca")
    server = Server(programs, name="own", ca="other")
    for chain in ("sibling middle", "chained cross", "sibling middle", "chained expired-cross", "server", "deep lower middle cross",
                  "server", "deep lower middle", "server ca", "direct"):
        install(*chain.split())
        server.reload()
        same(presented(server), chain.split()[0])
    true("warning" not in programs.log(), programs.log())
    for chain in "server cross", "direct":
        install(*chain.split())
        server.reload()
        same(presented(server), chain.split()[0])
    for name in "stranger", "renewed-server":
        install(name)
        server.reload()


def test_the_operator_can_force_a_renewal(programs):
    for name, cause in ("renewed-server", "unknown authority"), ("bob", "wrong name"), ("early", "is not yet valid"):
        for options, outcome in ((), "--allow-any-renewal"), (["--allow-any-renewal"], "reloaded certificate"):
            install("server")
            server = Server(programs, *options, name="own")
            server.command("ann", "ping")
            os.truncate("log", 0)
            install(name)
            server.reload(outcome)
            contains(programs.log(), cause)
            server.command("ann", "ping", status=1 if options else 0)


def test_a_refused_certificate_delays_no_revocation(programs):
    for spoil in lambda: replace("own", "expired"), lambda: replace("own", "stranger"), Path("own.key").unlink:
        restore()
        server = Server(programs, name="own", ca="trusted")
        clients = [Client(server, name) for name in ("namesake", "renewed")]
        spoil()
        concatenate("trusted.pem", "ca.pem", "crl.pem", folder=".")
        server.reload("keeping the previous certificate and key, but using the new ca=")
        true(all(client.is_closed() for client in clients), "the revocation and the removal of an authority apply")
        server.command("ann", "ping")


def test_a_client_with_an_unfit_certificate_follows_its_authorities(programs):
    restore()
    endpoint = Server(programs, name="chained").at + files("own", "trusted")
    same(connect(endpoint), "")
    replace("own", "expired")
    concatenate("trusted.pem", "ca.pem", "no-middle.pem", folder=".")
    contains(connect(endpoint), "the server's certificate is invalid: it has been revoked")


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


def test_a_server_warns_that_its_own_certificate_is_revoked(programs):
    join("trusted.pem", "ca.pem", "no-middle.pem")
    Server(programs, name="chained", ca="trusted")
    contains(programs.log(), "warning: cert=chained.pem: it has been revoked")


def test_every_revocation_list_applies_to_the_whole_chain(programs):
    for trusted, name, revoked in (("middle no-middle", "chained", True), ("no-middle", "chained", True),
                                   ("middle lower no-middle", "deep", True), ("middle empty", "chained", False),
                                   ("empty crl no-middle", "namesake", True), ("no-middle crl empty", "namesake", True)):
        concatenate("trusted.pem", "ca.pem", *(each + ".pem" for each in trusted.split()), folder=".")
        error = connect(Server(programs, ca="trusted").at + files(name))
        true("revoked" in error if revoked else error == "", f"{trusted}: {error}")


def join(target, *parts):
    Path(target).write_bytes(b"".join(part if isinstance(part, bytes) else Path(part).read_bytes() for part in parts))


def test_a_revocation_list_applies_in_any_format_and_place(programs):
    """The list revokes the certificate "chained", which is first a client's and then a server's."""
    restore()
    server, revoked = Server(programs, ca="trusted"), Server(programs, name="chained")
    two = base64.encodebytes(Path("empty.der").read_bytes() + Path("no-middle.der").read_bytes())
    for parts in (("ca.pem", b"-----BEGIN X509 CRL-----\n" + two + b"-----END X509 CRL-----\n"),
                  ("ca.pem", "no-middle.der"), ("no-middle.der", "ca.pem"), ("other.pem", "no-middle.der", "ca.pem"),
                  ("ca.pem", "empty.der", "no-middle.der"), ("ca.pem", "empty.der", "no-middle.pem"),
                  ("ca.pem", "other.der", "no-middle.pem"), ("ca.pem", "no-middle.p7b"), ("ca.pem", b"# list\n", "no-middle.der")):
        restore()
        server.reload()
        client = Client(server, "chained")
        join("trusted.pem", *parts)
        server.reload()
        true(client.is_closed(), parts)
        server.command("ann", "ping")
        contains(connect(revoked.at + files("ann", "trusted")), "the server's certificate is invalid: it has been revoked")
    for crl in "no-middle.pem", "no-middle.der":
        replace("own", "direct")
        same(connect(revoked.at + files("own")), "")
        join("own.pem", "direct.pem", crl)
        contains(connect(revoked.at + files("own")), "it has been revoked")
        contains(connect(Server(programs, name="own").at + files("chained")), "it has been revoked")
    contains(programs.log(), "warning: cert=own.pem contains a revocation list")


def test_a_half_written_der_list_undoes_no_revocation(programs):
    join("trusted.pem", "ca.pem", "crl.der")
    server = Server(programs, ca="trusted")
    for size in 100, 2:
        join("trusted.pem", "ca.pem", Path("crl.der").read_bytes()[:size])
        server.reload("trusted.pem is half-written")
        contains(connect(server.at + files("namesake")), "it has been revoked")


def test_ignored_contents_get_a_warning(programs):
    crl = Path("crl.pem").read_bytes()
    join("trusted.pem", b"\xef\xbb\xbf", "ca.pem", b"# ----- caf\xc3\xa9 0x00 -----\r\n", "ann.key", "empty.der", "other.pem",
         "no-middle.p7b")
    server = Server(programs, ca="trusted")
    true("warning" not in programs.log() + server.command("renewed", "ping"), programs.log())
    line = Path("ca.pem").read_text().count("\n") + 1
    for part, cause in (("other.der", "binary data"), (b"\0" * 9, "binary data"),
                        (Path("other.pem").read_bytes().replace(b"CERTIFICATE", b"OTHER"), "an unknown"),
                        (b"Certificate Revocation List (CRL):\n", "the printout"),
                        (b"  " + crl.replace(b"\n", b"\n  "), "an incomplete"), (crl.partition(b"\n")[2], "an incomplete"),
                        (crl.replace(b"CRL-----", b"CRL---", 1), "an incomplete"),
                        (b"# " + Path("other.pem").read_bytes(), "an incomplete")):
        warning = f"warning: ca=trusted.pem, line {line}: ignoring {cause}"
        join("trusted.pem", "ca.pem", part)
        server.reload(warning)
        contains(server.command("ann", "ping", ca="trusted"), warning)
        contains(connect(server.at + files("renewed")), "unknown authority")
    join("trusted.pem", "ca.pem", "empty.der", crl[:-40])
    Server(programs, ca="trusted")
    contains(programs.log(), "ignoring a damaged PEM block")


def test_a_ticket_outlives_a_reload_but_not_a_revocation(programs):
    restore()
    server = Server(programs, name="own", ca="trusted")
    valid, revoked = Client(server, "chained"), Client(server, "namesake")
    replace("own", "server")
    concatenate("trusted.pem", "both.pem", "crl.pem", folder=".")
    server.reload()
    valid = Client(server, "chained", resumes=valid)
    true(valid.socket.session_reused and b"READY" in valid.command, "it has resumed")
    contains(Client(server, "namesake", resumes=revoked).command, b"ERROR", b"revoked")


def test_a_renewed_client_resumes_until_its_old_certificate_is_revoked(programs):
    restore()
    replace("own", "namesake")
    permit("cert ann")
    server = Server(programs, "--lease-ms", "60000", name="large", ca="trusted", keys=True)
    relay = Relay(server.at)
    lock = dmonitor.Lock("m", relay.endpoint + files("own"))
    with lock:
        replace("own", "ann")
        before = sum(relay.carried)
        relay.reset()
    true(sum(relay.carried) - before < 10_000, "the handshake carries no certificates")
    with lock:
        concatenate("trusted.pem", "both.pem", "crl.pem", folder=".")
        server.reload()


def test_resumption_accepts_no_distrusted_server(programs):
    restore()
    relay = Relay((server := Server(programs)).at)
    with dmonitor.Lock("m", relay.endpoint + files("own", "trusted")):
        concatenate("trusted.pem", "other.pem", folder=".")
        relay.reset()
        server.logs("the client rejected the certificate")
        restore()


def test_a_slow_handshake_is_not_repeated(programs):
    hellos = []

    def delay(data):
        if data.startswith(b"\x16\3\1"):
            hellos.append(data)
        elif data.startswith(b"\x14\3\3") and len(hellos) == 2:
            time.sleep(2.2)  # delay the client's last handshake message beyond the usual limit of 2 s
        return data

    relay = Relay(Server(programs, "--lease-ms", "60000").at, requests=delay)
    with dmonitor.Lock("m", relay.endpoint + files("ann")):
        relay.reset()
    same(len(hellos), 2)


def test_a_useless_server_certificate_is_reported(programs):
    restore()
    server = Server(programs, name="own")
    for name, cause in ("secp256k1", "its type of key"), ("P-224", "its type of key"), ("bare", "it needs"), ("ann", "wrong usage"):
        Server(programs, name=name)
        contains(programs.log(), f"warning: cert={name}.pem: {cause}")
        replace("own", name)
        server.reload(f"cannot use cert=own.pem: {cause}")
    replace("own", "large")
    server.reload("warning: cert=own.pem: it lacks a host")
    server.command("ann", "ping")


def test_a_rejected_client_waits_for_its_half_written_files(programs):
    server, hellos = Server(programs, "--lease-ms", "60000"), []
    relay = Relay(server.at, requests=lambda data: hellos.append(data.startswith(b"\x16\3\1")) or data)
    expiry = time.time() + 4
    issue_now("own", HERE, name="ann", dates=time.strftime("-enddate %Y%m%d%H%M%SZ", time.gmtime(expiry)))
    with dmonitor.Lock("m", relay.endpoint + files("own")):
        Path("own.pem").write_text("")
        until(lambda: "it has expired" in connect(server.at + files("own")), "a new session fails at once")
        relay.reset()
        until(lambda: sum(hellos) > 4, "the client keeps trying")
        replace("own", "ann")


def error_of(call):
    try:
        call()
    except dmonitor.Error as error:
        return str(error)
    return ""


def test_a_refusal_at_another_address_hides_no_certificate_error(programs):
    """localhost has two addresses, and the server listens on one. It returns from a restart with a bad certificate."""
    def check(host, certificate, cause):
        options = "--journal", f"{host}-{certificate}", "--outage-ms", "60000", "--lease-ms", "60000"
        at = programs.serve(f"tls+tcp://{host}:*" + files("server"), *options)
        endpoint = at.replace(host, "localhost") + files("ann")
        jobs, lock = dmonitor.WorkQueue(name="jobs", server=endpoint), dmonitor.Lock("m", endpoint)
        jobs.put(1)
        programs.started[-1].kill()
        programs.started[-1].wait()
        programs.serve(at + files(certificate), *options)

        until(lambda: cause in error_of(lambda: jobs.put(2, timeout=0)), f"a put names the cause: {cause}")
        contains(error_of(lambda: lock.acquire(timeout=0.1)), cause)
        programs.started[-1].kill()
        until(lambda: cause not in error_of(lambda: jobs.put(2, timeout=0)), "the cause is no longer named")

    need_ipv6()
    check("127.0.0.1", "expired", "it has expired")
    check("[::1]", "expired", "it has expired")
    check("127.0.0.1", "early", "not yet valid")
    check("[::1]", "bob", "wrong name")
    check("127.0.0.1", "stranger", "unknown authority")


def test_a_refusal_at_another_address_hides_no_rejection_of_the_client(programs):
    need_ipv6()
    for host in "127.0.0.1", "[::1]":
        options = "--journal", host, "--outage-ms", "60000"
        at = programs.serve(f"tls+tcp://{host}:*" + files("server"), *options)
        expiry = time.time() + 3
        issue_now("own", HERE, name="ann", dates=time.strftime("-enddate %Y%m%d%H%M%SZ", time.gmtime(expiry)))
        endpoint = at.replace(host, "localhost") + files("own")
        jobs = dmonitor.WorkQueue(name="jobs", server=endpoint)
        jobs.put(1)
        until(lambda: "it has expired" in connect(endpoint), "a new session names the cause")

        programs.started[-1].kill()
        programs.started[-1].wait()
        programs.serve(at + files("server"), *options)
        until(lambda: "it has expired" in error_of(lambda: jobs.put(2, timeout=0)), "a put names the cause")


def test_the_error_of_one_server_hides_no_certificate_error_of_another(programs):
    expired = programs.serve("tls+tcp://127.0.0.1:*" + files("expired"))
    plain = "tls+" + programs.serve("tcp://127.0.0.1:*")
    misnamed = programs.serve("tls+tcp://127.0.0.1:*" + files("bob"))
    for other, cause in (plain, "does not use TLS"), (misnamed, "wrong name"):
        for servers in (expired, other), (other, expired):
            endpoints = ",".join(servers) + files("ann")
            for error in connect(endpoints), programs.start("dmonitor", "--server", endpoints, "ping").stdout.read():
                contains(error, f"at {expired}: the server's certificate is invalid: it has expired")
                contains(error, cause)


def answer_once(endpoint):
    """Return a relay that forwards nothing after a client has rejected the server's certificate, like an overloaded server."""
    def forward(data):
        is_client_hello = data[0] == 0x16
        if not is_client_hello:
            relay.silent = True
        return data

    relay = Relay(endpoint, requests=forward)
    return relay


def test_a_stopped_or_silent_server_hides_no_certificate_error_from_a_command(programs):
    expired = programs.serve("tls+tcp://127.0.0.1:*" + files("expired"))
    stopped, silent = Relay(expired), Relay(expired)
    stopped.stop()
    silent.silent = True

    commands = []
    for host, *words in map(str.split, ("127.0.0.1 ping", "localhost ping", "localhost get m v", "localhost put q")):
        for servers in (answer_once(expired), stopped), (stopped, answer_once(expired)), (silent, answer_once(expired)):
            endpoints = ",".join(server.endpoint for server in servers).replace("127.0.0.1", host) + files("ann")
            commands.append(programs.start("dmonitor", "--server", endpoints, "--timeout", "4", *words))
    for command in commands:
        contains(command.stdout.read(), "it has expired")
        same(command.wait(), 1)


def test_a_stopped_or_silent_server_hides_no_certificate_error_on_reconnection(programs):
    for host, state in ("127.0.0.1", "stopped"), ("localhost", "stopped"), ("localhost", "silent"):
        options = "--journal", f"{host}-{state}", "--outage-ms", "60000", "--lease-ms", "60000"
        at = programs.serve("tls+tcp://127.0.0.1:*" + files("server"), *options)
        first, second = answer_once(at), Relay(at)
        endpoints = f"{second.endpoint},{first.endpoint}".replace("127.0.0.1", host) + files("ann")
        first.stop()
        jobs = dmonitor.WorkQueue(name="jobs", server=endpoints)
        jobs.put(1)

        second.stop()
        programs.started[-1].kill()
        programs.started[-1].wait()
        programs.serve(at + files("expired"), *options)
        if state == "silent":
            second.silent = True
            second.start()
        first.start()

        until(lambda: "it has expired" in error_of(lambda: jobs.put(2, timeout=0)), "a put names the cause")
        attempts = first.accepted
        until(lambda: first.accepted > attempts, "the client has tried the whole list again")
        contains(error_of(lambda: jobs.put(2, timeout=0)), "it has expired")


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
    issue("bare")
    issue("lower", *AUTHORITY, by="middle")
    issue("deep", HERE, by="lower")
    for curve in "secp256k1", "P-224":
        issue(curve, HERE, curve=curve)
    authority = "ca -config config -cert ca.pem -keyfile ca.key".split()
    for crl, name in ("empty", None), ("crl", "namesake"), ("no-middle", "middle"):
        Path(SCRATCH, "index").write_text("")
        if name:
            openssl(*authority, "-revoke", name + ".pem")
        openssl(*authority, "-gencrl", "-crldays", "1", "-out", crl + ".pem")
        openssl("crl", "-in", crl + ".pem", "-outform", "DER", "-out", crl + ".der")
    openssl("crl2pkcs7", "-in", "no-middle.pem", "-out", "no-middle.p7b")
    openssl("x509", "-in", "other.pem", "-outform", "DER", "-out", "other.der")
    for name, by in ("sibling", "middle"), ("direct", "ca"), ("renewed-server", "other"):
        issue(name, HERE, by=by)
    # Cross-sign the root "ca" with another root.
    openssl("x509", "-x509toreq", "-copy_extensions", "copy", "-in", "ca.pem", "-key", "ca.key", "-out", "request")
    for name, dates in ("cross", ""), ("expired-cross", "-startdate 20200101000000Z -enddate 20200102000000Z"):
        openssl(*f"ca -batch -notext -config config -in request -cert obsolete.pem -keyfile obsolete.key {dates}".split(),
                "-out", name + ".pem")


if __name__ == "__main__":
    main(with_certificates, setup=set_up, jobs=2)
