"""Tests of TLS with a system's crypto policy, another version of OpenSSL, and programs that export their own OpenSSL."""
import os
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from certificates import Client, Server, contains, files, make_certificates, with_certificates
from relay import Relay
from runner import main, same, until

FOREIGN = """#include <stdlib.h>
void EVP_MD_CTX_new(void) { abort(); }
void ERR_new(void) {}
void ERR_set_debug(void) {}
void ERR_set_error(void) {}
"""


def library_of(pid):
    return next(word for word in Path(f"/proc/{pid}/maps").read_text().split() if "/libssl.so" in word)


def set_policy(programs, *lines):
    Path("policy").write_text("\n".join(["openssl_conf=a", "[a]", "ssl_conf=b", "[b]", "system_default=c", "[c]", *lines, ""]))
    programs.environment["OPENSSL_CONF"] = os.path.abspath("policy")


def accepts(server, group):
    command = f"openssl s_client -connect 127.0.0.1:{server.address[1]} -cert ann.pem -key ann.key -groups {group}"
    return subprocess.run(command.split(), input=b"", capture_output=True).returncode == 0


def test_the_policy_selects_groups_and_ciphers(programs):
    usual = Server(programs)
    same([accepts(usual, group) for group in ("P-384", "ffdhe8192")], [True, False])
    set_policy(programs, "Groups=P-384", "Ciphersuites=TLS_AES_128_GCM_SHA256")
    strict = Server(programs)
    same([accepts(strict, group) for group in ("P-384", "X25519")], [True, False])
    same(Client(strict, "ann").socket.cipher()[0], "TLS_AES_128_GCM_SHA256")
    usual.command("ann", "ping")
    set_policy(programs, "Groups=P-256")
    contains(strict.command("ann", "ping", status=1), "TLS 1.3 with the server failed", "crypto policy")


def test_a_key_that_the_policy_excludes_is_reported(programs):
    set_policy(programs, "SignatureAlgorithms=rsa_pss_rsae_sha256")
    server = Server(programs)
    contains(programs.log(), "cannot sign", "crypto policy")
    set_policy(programs, "CipherString=DEFAULT@SECLEVEL=4")
    contains(server.command("ann", "ping", status=1), "too weak", "crypto policy")


def test_reconnection_uses_a_fast_group_only_if_the_policy_permits_it(programs):
    shares, offered = {"P-256": b"\0\x17\0\x41\4", "P-384": b"\0\x18\0\x61\4"}, []

    def note(data):
        offered.extend(group for group, share in shares.items() if share in data)
        return data

    relay = Relay(Server(programs).at, requests=note)
    for groups, second in ("P-384:P-256", "P-256"), ("P-384:P-521", "P-384"):
        set_policy(programs, "Groups=" + groups)
        offered.clear()
        holder = programs.start("dmonitor", "--server", relay.endpoint + files("ann"), "run", "m", "--",
                                "sh", "-c", "echo; exec sleep 60")
        holder.stdout.readline()
        relay.reset()
        until(lambda: len(offered) > 1, "the client reconnects")
        same(offered[:2], ["P-384", second])
        holder.terminate()
        holder.wait()


def test_a_policy_without_tls_1_3_is_named(programs):
    server = Server(programs)
    for line in "MaxProtocol=TLSv1.2", "Protocol=-TLSv1.3":
        set_policy(programs, line)
        contains(server.command("ann", "ping", status=1), "crypto policy")
        contains(programs.run("monitor_server", "--bind", "tls+tcp://127.0.0.1:*" + files("server"), status=1), "crypto policy")


def test_either_version_of_the_library_is_found(programs):
    for present, absent in "34", "43":
        os.mkdir(present)
        os.symlink(library_of("self"), f"{present}/libssl.so.{present}")
        Path(f"{present}/libssl.so.{absent}").touch()
        programs.environment["LD_LIBRARY_PATH"] = os.path.abspath(present)
        Server(programs).command("ann", "ping")


def test_a_program_may_export_another_openssl(programs):
    server = Server(programs)
    programs.environment.update(programs.shim(FOREIGN))
    server.command("ann", "ping")
    programs.environment["LD_PRELOAD"] += " " + library_of(server.process.pid)
    contains(server.command("ann", "ping", status=1), "another library has bound libssl")


if __name__ == "__main__":
    main(with_certificates, setup=make_certificates, jobs=2)
