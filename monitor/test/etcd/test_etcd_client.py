"""Tests of the server as a client of etcd: credentials, errors, limits and slow requests."""
import base64
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Copy, Polling, writing
from etcds import Etcd, encode, need_etcd
from relay import Relay
from runner import main, same, until
from serving import with_server
from test_etcd import dmonitor, through


def write(endpoint, values, monitor="door"):
    with Polling(endpoint, "writer") as client:
        client.enter(monitor)
        client.exit(monitor, **writing(values))


def read(endpoint):
    with Polling(endpoint, "reader") as client:
        copy = Copy()
        copy.learn(client.enter("door", **copy.since()))
        client.exit("door")
        return copy.values


def fails(outcome, text):
    same((outcome[0], text in outcome[1]), (1, True), outcome[1])


def refused(etcd, text, *options, **environment):
    fails(etcd.run("--bind", etcd.sockets[-1], *options, environment=environment), text)


def enable_authentication(etcd):
    """Turn on etcd's authentication, and return a function that sends a request as root."""
    root = {"name": "root", "password": "secret"}
    assert etcd.post("auth/user/add", root) and etcd.post("auth/user/grant", {"user": "root", "role": "root"})
    assert etcd.post("auth/enable", {})

    def as_root(path, **fields):
        assert etcd.post(path, fields, Authorization=etcd.post("auth/authenticate", root)["token"]), path
    return as_root


def certificate(path, subject):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", subject,
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", path + ".key", "-out", path],
                   check=True, capture_output=True)
    return {"ETCDCTL_CERT": path, "ETCDCTL_KEY": path + ".key"}


def test_a_server_survives_changes_to_users_and_a_standby_checks_its_permissions(server):
    os.chdir(server.folder)
    subprocess.run("openssl ecparam -name prime256v1 -genkey -noout -out jwt".split(), check=True)
    for tokens in "simple", "jwt,priv-key=jwt,sign-method=ES256":
        with Etcd(options=["--auth-token", tokens, "--bcrypt-cost", "4"]) as etcd:
            etcd.start(0, environment={"ETCDCTL_USER": "root", "ETCDCTL_PASSWORD": "secret"})
            etcd.logs(0, "ETCDCTL_USER is ignored because etcd has authentication disabled")
            etcd.serves(0)
            as_root = enable_authentication(etcd)
            write(etcd.sockets[0], {"a": b"1"})
            as_root("auth/user/add", name="ann", password="secret")
            as_root("auth/role/add", name="reader")
            as_root("auth/role/grant", name="reader", perm={"key": encode("test/"), "range_end": encode("test0")})
            as_root("auth/user/grant", user="ann", role="reader")
            write(etcd.sockets[0], {"b": b"2"})
            refused(etcd, "permission denied", ETCDCTL_USER="ann:secret")
            same(etcd.run("--backup", "copy", environment={"ETCDCTL_USER": "ann:secret"})[0], 0)
            as_root("auth/disable")
            same(read(etcd.sockets[0]), {"a": b"1", "b": b"2"})
            etcd.ask("kv/put", key="server", value="99 later")
            refused(etcd, "has format version 99")
            same(etcd.end(0, signal.SIGTERM)[0], 0)


def test_a_standby_signs_in_again_after_etcd_is_rebuilt(_):
    with Etcd(options=["--bcrypt-cost", "4"]) as etcd:
        enable_authentication(etcd)
        user = {"ETCDCTL_USER": "root:secret"}
        etcd.start(0, environment=user)
        etcd.serves(0)
        for _ in range(20):
            write(etcd.sockets[0], {"a": b"1"})
        etcd.start(1, "--log", environment=user)
        etcd.logs(1, "standing by")
        etcd.members[0].kill()
        etcd.members[0].wait()
        etcd.end(0)
        shutil.rmtree(etcd.folder + "/m0")
        etcd.servers[1].send_signal(signal.SIGSTOP)
        etcd.start_member(0)
        until(lambda: etcd.ask("kv/range", key="turn"), "etcd responds", 30)
        enable_authentication(etcd)
        etcd.servers[1].send_signal(signal.SIGCONT)
        etcd.serves(1)
        assert "has disappeared from etcd" in etcd.end(1)[1]


def test_servers_exit_after_a_password_change(_):
    with Etcd(options=["--bcrypt-cost", "4"]) as etcd:
        as_root = enable_authentication(etcd)
        user = {"ETCDCTL_USER": "root:secret"}
        etcd.start(0, environment=user)
        etcd.serves(0)
        etcd.start(1, "--log", environment=user)
        etcd.logs(1, "standing by")
        as_root("auth/user/changepw", name="root", password="new")
        for server in etcd.servers:
            log = server.communicate(timeout=40)[1]
            fails((server.returncode, log), "check ETCDCTL_USER and ETCDCTL_PASSWORD")


def test_a_jwt_is_replaced_early_and_the_lease_is_renewed_during_the_login(_):
    logins, renewals = [], []
    with Etcd() as etcd:
        def answer(path, fields):
            if path == "lease/keepalive":
                renewals.append(fields)
            if path != "auth/authenticate":
                return etcd.forward(path, fields)
            logins.append(fields)
            if len(logins) > 1:
                renewals.clear()
                until(lambda: len(renewals) >= 4, "the login outlasts an ordinary request's time limit")
            claims = {"username": "???>>>", "exp": int(time.time()) + (4 if len(logins) == 1 else 3600)}
            return {"header": {}, "token": f"e30.{base64.urlsafe_b64encode(json.dumps(claims).encode()).decode().rstrip('=')}.x"}

        etcd.start(0, *through(answer), environment={"ETCDCTL_USER": "root:secret"})
        etcd.serves(0)
        until(lambda: len(logins) > 1 and len(renewals) >= 5, "the server signs in again", 20)
        write(etcd.sockets[0], {"a": b"1"})
        same((len(logins), etcd.end(0, signal.SIGTERM)[0]), (2, 0))


def test_certificates(server):
    os.chdir(server.folder)
    plain, named = certificate("plain", "/O=dmonitor"), certificate("named", "/CN=root")
    subprocess.run("cat plain named >trusted", shell=True, check=True)
    with Etcd(encrypted=True, options=["--bcrypt-cost", "4"]) as etcd:
        enable_authentication(etcd)
        etcd.members[0].terminate()
        etcd.members[0].wait()
        etcd.commands[0] += "--cert-file plain --key-file plain.key --client-cert-auth --trusted-ca-file trusted".split()
        etcd.start_member(0)
        etcd.journal = f"etcds://127.0.0.1:{etcd.encrypted}/test"
        os.environ.update(SSL_CERT_FILE="plain", ETCDCTL_USER="root:secret", ETCDCTL_CACERT="", **plain)
        etcd.start(0)
        etcd.serves(0)
        refused(etcd, "common name", **named)
        etcd.start(1, environment=dict.fromkeys(plain, ""))
        assert "check ETCDCTL_CERT" in etcd.logs(1, "cannot reach etcd")
        for name in "ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY":
            refused(etcd, f"cannot read {name} file missing", **{name: "missing"})
            refused(etcd, name, **{name: os.devnull})


def issue(name, authority, usage="serverAuth,clientAuth", host="IP:127.0.0.1", days=2):
    certificate(name, "/O=" + name)
    Path("extensions").write_text(f"subjectAltName={host}\nextendedKeyUsage={usage}\n")
    subprocess.run(f"openssl x509 -in {name} -out {name} -CA {authority} -CAkey {authority}.key -days {days} -clrext "
                   "-extfile extensions".split(), check=True, capture_output=True)


def install_client(authority):
    issue("client", authority)
    Path("next").write_text(Path("client").read_text() + Path("client.key").read_text())
    os.rename("next", "used")


def test_certificate_errors_are_named_and_replaced_files_are_read(server):
    os.chdir(server.folder)
    for authority in "old", "new":
        certificate(authority, "/O=" + authority)
    shutil.copy("old", "trusted")
    install_client("old")
    with Etcd(encrypted=True) as etcd:
        def restart_member(client_authority="new", **faults):
            etcd.members[0].kill()
            etcd.members[0].wait()
            issue("member", "new", **faults)
            install_client(client_authority)  # etcd is down, so no handshake can read a half-written certificate
            etcd.start_member(0)

        etcd.commands[0] += "--cert-file member --key-file member.key --client-cert-auth --trusted-ca-file new".split()
        etcd.journal = f"etcds://127.0.0.1:{etcd.encrypted}/test"
        etcd.start(0, environment={"ETCDCTL_CACERT": "trusted", "ETCDCTL_CERT": "used", "ETCDCTL_KEY": "used"})
        restart_member("old")
        etcd.logs(0, "unknown certificate authority")
        shutil.copy("new", "next")
        os.rename("next", "trusted")
        etcd.logs(0, "client certificate is missing or refused")
        for fault, text in ({"days": -1}, "has expired: renew it"), ({"host": "DNS:other"}, "wrong host name"), \
                ({"usage": "clientAuth"}, "wrong key usage"), ({"usage": "serverAuth"}, "needs the key usage clientAuth"):
            restart_member(**fault)
            etcd.logs(0, text)
        restart_member()
        etcd.serves(0)
        etcd.start(1, environment={"ETCDCTL_CACERT": "trusted"})
        etcd.logs(1, "client certificate is missing or refused")


def test_bad_replacements_are_not_used_and_a_common_name_is_not_a_host(server):
    os.chdir(server.folder)
    certificate("ca", "/O=ca")
    certificate("other", "/O=other")
    for name in "member", "client":
        issue(name, "ca")
    shutil.copy("ca", "trusted")
    credentials = {"ETCDCTL_CACERT": "trusted", "ETCDCTL_CERT": "client", "ETCDCTL_KEY": "client.key"}
    with Etcd(encrypted=True) as etcd:
        def restart_member():
            etcd.members[0].kill()
            etcd.members[0].wait()
            etcd.start_member(0)

        etcd.commands[0] += "--cert-file member --key-file member.key --client-cert-auth --trusted-ca-file ca".split()
        restart_member()
        relay = Relay(f"etcds://127.0.0.1:{etcd.encrypted}")
        etcd.journal = relay.endpoint + "/test"
        with open("trusted", "ab") as trusted:
            trusted.write(bytes(9))
        etcd.start(0, environment=credentials)
        etcd.logs(0, "ignoring binary data")
        etcd.serves(0)
        for damage in (lambda: shutil.copy("other.key", "client.key"), lambda: issue("client", "ca", days=-1),
                       lambda: issue("client", "other"), lambda: os.truncate("trusted", 100), lambda: os.remove("client")):
            damage()
            relay.reset()
            dmonitor.WorkQueue(name="q", server=etcd.sockets[0]).put("item", timeout=10)
        subprocess.run("openssl req -x509 -key member.key -subj /CN=localhost -out member".split(), check=True)
        restart_member()
        etcd.journal = f"etcds://localhost:{etcd.encrypted}/test"
        etcd.start(1, environment={"ETCDCTL_CACERT": "member"})
        etcd.logs(1, "wrong host name")


def test_no_variable_is_ignored_silently(_):
    names = [f"ETCDCTL_{name}" for name in "CACERT CERT KEY PASSWORD ENDPOINTS INSECURE_SKIP_TLS_VERIFY".split()]
    with Etcd() as etcd:
        log = etcd.run("--step-down", environment={"ETCDCTL_API": "3", **dict.fromkeys(names, "secret")})[1]
        same([line.split()[2] for line in log.splitlines() if "is ignored" in line], names)
        assert "secret" not in log
        assert "ignored" not in etcd.run("--step-down", environment={"ETCDCTL_ENDPOINTS": f"http://127.0.0.1:{etcd.ports[0]}"})[1]


def test_temporary_errors_are_retried_and_a_refused_compaction_is_logged(_):
    temporary = [{"code": 8, "message": "etcdserver: too many requests"}, {"code": 14, "message": "etcdserver: no leader"},
                 {"code": 2, "message": "context deadline exceeded"}, 502, None]
    errors = list(temporary)
    with Etcd() as etcd:
        def answer(path, fields):
            if path == "kv/compaction":
                return {"code": 7, "message": "etcdserver: permission denied"}
            return errors.pop(0) if errors and path == "kv/txn" else etcd.forward(path, fields)

        etcd.start(0, *through(answer))
        etcd.serves(0)
        etcd.logs(0, "cannot compact etcd")
        errors += temporary
        write(etcd.sockets[0], {"a": b"1"})
        assert "full" not in etcd.logs(0, "too many requests")


def test_a_member_without_a_leader_fails_at_once(_):
    with Etcd(members=2, options=["--heartbeat-interval", "30", "--election-timeout", "300"]) as etcd:
        etcd.members[1].kill()
        until(lambda: "leader" not in etcd.post("maintenance/status", {}), "the member has no leader")
        etcd.start(0)
        etcd.logs(0, "etcdserver: no leader")


def test_transactions_adapt_to_lower_limits(_):
    values = {**{f"large{i}": os.urandom(40000) for i in range(10)}, **{f"small{i}": b"x" for i in range(100)}}
    for limit in ("--max-txn-ops", "8"), ("--max-request-bytes", "60000"):
        with Etcd(options=limit) as etcd:
            etcd.start(0)
            etcd.serves(0)
            write(etcd.sockets[0], values)
            etcd.end(0, signal.SIGTERM)
            etcd.start(0)
            etcd.serves(0)
            assert read(etcd.sockets[0]) == values


def test_the_lease_is_renewed_during_a_slow_write(_):
    renewals = []
    with Etcd() as etcd:
        def answer(path, fields):
            if path == "lease/keepalive":
                renewals.append(fields)
            if len(json.dumps(fields)) > 1000000:
                renewals.clear()
                until(lambda: len(renewals) >= 5, "more than a lease has passed")
            return etcd.forward(path, fields)

        etcd.start(0, *through(answer))
        etcd.serves(0)
        write(etcd.sockets[0], {"large": bytes(1000000)})
        same(etcd.end(0, signal.SIGTERM)[0], 0)


def test_pages_grow_with_the_journal(_):
    """etcd counts all remaining keys for each page, so pages of a fixed size cost quadratic time."""
    limits = []
    with Etcd() as etcd:
        def answer(path, fields):
            response = etcd.forward(path, fields)
            if limit := fields.get("success", [{}])[0].get("request_range", {}).get("limit"):
                limits.append(int(limit))
                response["responses"][0]["response_range"]["count"] = "1000000"
            return response

        etcd.start(0)
        etcd.serves(0)
        queue = dmonitor.WorkQueue(name="jobs", server=etcd.sockets[0], serializer=None)
        queue.put_many([b"x"] * 4000)
        etcd.end(0, signal.SIGTERM)
        etcd.start(0, *through(answer))
        etcd.serves(0)
        same(queue.qsize(), 4000)
        queue.close()
        assert limits[-1] > min(limits), limits


def test_a_restart_needs_little_more_memory_than_the_data(_):
    with Etcd() as etcd:
        def limit_to(mib):
            etcd.command = lambda number: ["prlimit", f"--data={mib << 20}", *Etcd.command(etcd, number)]
            etcd.start(0)

        limit_to(40)
        etcd.serves(0)
        queue = dmonitor.WorkQueue(name="jobs", server=etcd.sockets[0], serializer=None)
        for _ in range(12):
            queue.put(bytes(1 << 20))
        etcd.end(0, signal.SIGTERM)
        limit_to(10)
        etcd.logs(0, "out of memory while loading journal")
        same(etcd.servers[0].wait(), 1)
        limit_to(28)
        etcd.serves(0)
        same([len(queue.get(timeout=20)) for _ in range(12)], [1 << 20] * 12)
        queue.close()


if __name__ == "__main__":
    main(with_server, setup=need_etcd, jobs=3)
