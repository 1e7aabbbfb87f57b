"""Which local users a server admits without keys. The cases run as root in private mount and network namespaces."""
import json
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Polling
from etcds import free_ports
from programs import at, need_ipv6, with_programs
from runner import BUILD, Skip, fork, main, rerun_under, same, until

OWNER, MEMBER, STRANGER = 61001, 61002, 61003
HANDSHAKE = b"\xff" + bytes(8) + b"\x7f\x03\x00NULL" + bytes(48) + b"\x04\x19\x05READY\x0bSocket-Type\x00\x00\x00\x03REQ"
ENTER = json.dumps({"action": "ENTER", "monitor_name": "door", "process_id": "ghost"}).encode()


def as_user(user, function):
    """Call `function` in a process of that user, and return its result."""
    def call():
        os.setgroups([])
        os.setgid(user)
        os.setuid(user)
        os.write(writing, json.dumps(function()).encode())
        return 0

    reading, writing = os.pipe()
    same(os.waitpid(fork(call), 0)[1], 0)
    os.close(writing)
    with open(reading) as pipe:
        return json.load(pipe)


def refusal(endpoint, user):
    """The message with which a REQ client of `user` is refused, or None."""
    def ask():
        with Polling(endpoint.removeprefix("zeromq+"), f"user{user}") as client:
            return client.ask("STATUS")

    reply = as_user(user, ask)
    same(reply.get("code"), None if reply["status"] == "ok" else "forbidden")
    return reply.get("message")


def serve(programs, endpoint, *options):
    """Start a server as the user OWNER, from a copy that this user can reach."""
    os.chown(programs.folder, OWNER, OWNER)
    os.chmod(programs.folder, 0o755)
    subprocess.run(["cp", "-u", BUILD + "/monitor_server", BUILD + "/dmonitor", programs.folder], check=True)
    programs.environment.pop("DMONITOR_KEYS", None)
    with open(programs.folder + "/log", "a") as log:
        server = programs.start(programs.folder + "/monitor_server", "--in-memory", "--log", "--bind", endpoint, *options,
                                stderr=log, user=OWNER, group=OWNER, extra_groups=[], umask=0)
    return next(iter(server.stdout.readline().split()[1:]), None)


def admitted(endpoint):
    return [user for user in (0, OWNER, MEMBER, STRANGER) if refusal(endpoint, user) is None]


def test_loopback_admits_the_servers_user_and_root(programs):
    for endpoint in "tcp://127.0.0.1:*", "tcp://127.9.9.9:*", "zeromq+tcp://127.0.0.1:*", f"ipc://@{programs.folder}":
        same(admitted(serve(programs, endpoint)), [0, OWNER], endpoint)
        same(admitted(serve(programs, endpoint + "open" * ("@" in endpoint), "--allow-plain")), [0, OWNER, MEMBER, STRANGER])


def test_ipv6_is_checked_too(programs):
    def status(endpoint, user):
        return programs.start(programs.folder + "/dmonitor", "--server", endpoint, "ping", user=user).wait()

    need_ipv6()
    mapped = serve(programs, "tcp://[::ffff:127.0.0.1]:*")
    for endpoint in serve(programs, "tcp://[::1]:*"), mapped, at(mapped, "127.0.0.1"):
        same([status(endpoint, user) == 0 for user in (0, OWNER, STRANGER)], [True, True, False], endpoint)


def test_a_refused_client_learns_the_remedy(programs):
    endpoint = serve(programs, "tcp://127.0.0.1:*")
    client = programs.start(programs.folder + "/dmonitor", "--server", endpoint, "put", "jobs", "a", user=STRANGER)
    for message in refusal(endpoint, STRANGER), programs.finish(client, 1):
        assert f"not user {STRANGER}" in message and "--allow-group GROUP" in message and "--allow-plain" in message, message
    until(lambda: f"not user {STRANGER}" in programs.log(), "the log names the user")


def test_the_members_of_a_group_are_admitted_without_a_restart(programs):
    def mount_files():
        for name in "passwd", "group":
            subprocess.run(["mount", "--bind", f"{programs.folder}/{name}", f"/etc/{name}"], check=True)

    Path(programs.folder, "passwd").write_text(f"ann:x:{MEMBER}:100:::\nbob:x:{STRANGER}:100:::\n")
    (group := Path(programs.folder, "group")).write_text("shop:x:61100:ann\n")
    mount_files()
    try:
        endpoint = serve(programs, "tcp://127.0.0.1:*", "--allow-group", "shop")
        same(admitted(endpoint), [0, OWNER, MEMBER])
        assert "to the group shop" in refusal(endpoint, STRANGER)
        group.write_text("shop:x:61100:bob\n")
        until(lambda: admitted(endpoint) == [0, OWNER, STRANGER], "the new members apply")
    finally:
        subprocess.run(["umount", "/etc/passwd", "/etc/group"], check=True)


def test_a_closed_socket_does_not_count_as_root(programs):
    def send_and_close():
        with socket.create_connection(address) as client:
            client.sendall(HANDSHAKE + b"\x01\x00\x00" + bytes([len(ENTER)]) + ENTER)

    endpoint = serve(programs, "tcp://127.0.0.1:*")
    address, server = ("127.0.0.1", int(endpoint.rpartition(":")[2])), programs.started[-1]
    server.send_signal(signal.SIGSTOP)
    as_user(STRANGER, send_and_close)
    server.send_signal(signal.SIGCONT)
    until(lambda: "cannot find this connection's user" in programs.log(), programs.log)


def test_a_socket_file_follows_its_permissions_unless_there_is_a_key_file(programs):
    same(admitted(serve(programs, f"ipc://{programs.folder}/open")), [0, OWNER, MEMBER, STRANGER])
    for number, (lines, expected) in enumerate((("", [0, OWNER]), (f"user {MEMBER}\n", [MEMBER]))):
        (keys := Path(programs.folder, f"keys{number}")).touch(0o600)
        keys.write_text(lines)
        os.chown(keys, OWNER, OWNER)
        same(admitted(serve(programs, f"ipc://{programs.folder}/socket{number}?keys={keys}")), expected)


def test_a_key_admits_any_user(programs):
    os.chown(programs.folder + "/keys", OWNER, OWNER)
    os.chown(programs.folder + "/ann.keys", STRANGER, STRANGER)
    endpoint = serve(programs, "curve+tcp://0.0.0.0:*?keys=keys")
    programs.finish(programs.start(programs.folder + "/dmonitor", "--server", at(endpoint, "127.0.0.1") + "?keys=ann.keys", "put",
                                   "jobs", "a", user=STRANGER))


def test_a_plain_endpoint_beyond_loopback_needs_the_option(programs):
    Path(programs.folder, "a.ini").write_text("[scenario a]\nitems = 5\nrepetitions = 1\n")
    for endpoint in "tcp://*:*", "zeromq+tcp://0.0.0.0:*":
        assert "--allow-plain" in programs.run("monitor_server", "--bind", endpoint, status=1)
    if not Path(BUILD, "producer_consumer").exists():
        raise Skip("the demo is not built, as under `make mutants`")
    port, = free_ports(1)
    demo = "producer_consumer", "--produce-time", "0", "--consume-time", "0", "--bind", f"tcp://*:{port}"
    harness = "performance_test", "run", "--no-plots", "-o", "out", "--bind", f"tcp://0.0.0.0:{port}", "a.ini"
    for words, status in (demo, 1), (harness, 2):
        assert "--allow-plain" in programs.run(*words, status=status)
        programs.run(*words, "--allow-plain")


def test_without_sock_diag_loopback_is_open_and_the_log_says_so_once(programs):
    programs.environment |= programs.shim("""#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
int socket(int family, int type, int protocol) {
    return family == AF_NETLINK && protocol != 0 ? (errno = EPROTONOSUPPORT, -1) : (int)syscall(SYS_socket, family, type, protocol);
}""")
    same(admitted(serve(programs, "tcp://127.0.0.1:*", "--bind", "tcp://127.0.0.2:*")), [0, OWNER, MEMBER, STRANGER])
    same(programs.log().count("sock_diag"), 1, programs.log())


def isolate():
    wrapper = "unshare", "--mount", "--net", "sh", "-ec", 'ip link set lo up; exec "$@"', "sh"
    if os.geteuid() != 0 or subprocess.run([*wrapper, "setpriv", "--reuid", str(OWNER), "true"], capture_output=True).returncode:
        raise Skip("needs root, namespaces and iproute2")
    rerun_under(*wrapper)


if __name__ == "__main__":
    main(with_programs, setup=isolate)
