"""--http and --metrics behave as docs/monitoring.md describes."""
import contextlib
import fcntl
import http.client
import os
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Polling, Push
from etcds import commands, free_ports, need_etcd
from programs import with_programs
from runner import BUILD, ROOT, Skip, main, same, until
from serving import has

MANUAL = (ROOT / "docs/monitoring.md").read_text()
STANDBY = ("--journal", "journal", "--standby")


def values(text):
    return {name: float(value) for name, value in re.findall(r"^dmonitor_(\S+) (\S+)$", text, re.M)}


def values_in(path):
    with contextlib.suppress(FileNotFoundError):
        return values(path.read_text())
    return {}


class Server:
    def __init__(self, programs, *options, address="127.0.0.1:*", wrapper=(), **how):
        self.programs = programs
        self.process = programs.start(*wrapper, BUILD + "/monitor_server", "--bind", "tcp://127.0.0.1:*", "--lease-ms", "600000",
                                      "--http", address, *options, stderr=subprocess.PIPE, **how)
        self.address = self.logged("serving HTTP at ").split("//")[1].strip() if address.endswith("*") else address

    def logged(self, text):
        return next(line for line in self.process.stderr if text in line)

    def listening(self):
        word, self.endpoint = self.process.stdout.readline().split()
        same((word, self.endpoint[:6]), ("listening", "tcp://"))
        return self

    def command(self, *words):
        return self.programs.run("dmonitor", "--server", self.endpoint, *words)

    def get(self, path, method="GET"):
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=20)) as connection:
            try:
                connection.request(method, path)
                response = connection.getresponse()
                return response.status, response.read().decode()
            except ConnectionError:
                return 0, ""

    def connect(self):
        return socket.create_connection(self.address.split(":"), 20)

    def expect(self, body, health, ready):
        for path, status in ("/health", health), ("/ready", ready):
            until(lambda: re.fullmatch(f"{status} {body}\n", "%d %s" % self.get(path)), f"{path}: {status} {body}", 40)

    def metrics(self, **expected):
        """Wait for the expected values, and return all values."""
        found = {}
        with contextlib.suppress(AssertionError):
            until(lambda: found.update(values(self.get("/metrics")[1])) or expected.items() <= found.items(), "metrics")
        has(found, **expected)
        return found


def test_methods_paths_and_malformed_requests(programs):
    server = Server(programs).listening()
    server.expect("active", 200, 200)
    same([server.get(*request)[0] for request in (["/ready?a=b"], ["/"], ["/metrics/x"], ["/ready", "POST"])], [200, 404, 404, 405])
    for request in b"\xff\0\r\n\r\n", b"GET /" + b"x" * 100000, b"GET /metrics HTTP/1.0\r\n\r\n":
        with server.connect() as connection, contextlib.suppress(ConnectionError):
            connection.sendall(request)
    with server.connect() as connection:
        connection.sendall(b"HEAD /metrics HTTP/1.0\r\n\r\n")
        head, body = connection.makefile("rb").read().split(b"\r\n\r\n")
    same((head.split()[1], b"text/plain; version=0.0.4" in head, body), (b"200", True, b""))
    for path in b"/ready", b"/health":
        with server.connect() as connection:
            connection.sendall(b"OPTIONS %s HTTP/1.0\r\n\r\n" % path)  # HAProxy's default check
            same(connection.makefile("rb").read().split()[1], b"200")
    same("journal_available" in server.metrics(), False)
    server.process.terminate()
    same(programs.finish(server.process), "")


def test_ipv6(programs):
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        raise Skip("IPv6 is not available")
    Server(programs, address="http://[::1]:*").expect("active", 200, 200)


def test_unusable_addresses_are_reported(programs):
    command = "monitor_server", "--bind", "tcp://127.0.0.1:*", "--http"
    assert "already in use" in programs.run(*command, Server(programs).address, status=1)
    for address in "9555", ":9555", "127.0.0.1", "127.0.0.1:65536", "https://127.0.0.1:*", "[::1:*", "x" * 600 + ":1":
        assert "must be HOST:PORT" in programs.run(*command, address, status=2), address


def outputs(programs):
    """The metrics of an active server and a standby, from every source."""
    active = Server(programs, *STANDBY, "--metrics", "active.prom").listening()
    active.command("set", "m", "x", "1")
    standby = Server(programs, *STANDBY, "--metrics", "standby.prom")
    files = [Path(programs.folder, name) for name in ("active.prom", "standby.prom")]
    until(lambda: all(values_in(file).get(f'role{{role="{file.stem}"}}') for file in files), "both files")
    return [active.get("/metrics")[1], standby.get("/metrics")[1], active.command("metrics"), *map(Path.read_text, files)]


def test_the_manual_lists_every_metric(programs):
    listed = re.findall(r"^\| (dmonitor_\w+)\S* \| (\w+) \| (.*) \|$", MANUAL.replace("`", ""), re.M)
    for text in outputs(programs):
        same([(name, kind, meaning) for name, meaning, kind in re.findall(r"# HELP (\S+) (.*)\n# TYPE \1 (\w+)", text)], listed)
    same({name.removesuffix("_bucket") for name in re.findall(r"dmonitor_\w+", MANUAL)}, {row[0] for row in listed})


def test_promtool_accepts_the_metrics_and_the_rules(programs):
    if not shutil.which("promtool"):
        raise Skip("promtool is not installed")
    for text in outputs(programs):
        subprocess.run(["promtool", "check", "metrics"], input=text, text=True, check=True)
    Path(programs.folder, "rules.yml").write_text(re.search(r"```yaml\n(.*?)```", MANUAL, re.S)[1])
    programs.run(shutil.which("promtool"), "check", "rules", "rules.yml")


def test_holds_and_waits(programs):
    server = Server(programs).listening()
    with Polling(server.endpoint, "ann") as ann, Polling(server.endpoint, "bob") as bob:
        ann.do("ENTER", "m")
        ann.do("WAIT", "m", "c")
        server.metrics(condition_waiters=1, longest_wait_seconds=0, longest_hold_seconds=0)
        bob.do("ENTER", "m")
        bob.signal("m", "c")
        found = server.metrics(condition_waiters=0, entry_waiters=1, monitors_held=1, sessions=2, connections=2)
        assert found["longest_wait_seconds"] <= found["longest_hold_seconds"], found
        bob.exit("m")
        server.metrics(entry_waiters=0, longest_wait_seconds=0)
        until(lambda: server.metrics()["longest_hold_seconds"] > 0.01, "the hold grows")
        bob.do("ENTER", "m")
        until(lambda: server.metrics()["longest_wait_seconds"] > 0.01, "the wait grows")
        found = server.metrics()
        assert found["longest_wait_seconds"] < found["longest_hold_seconds"] < found["uptime_seconds"], found


def test_a_loan_is_a_hold_only_while_a_client_waits(programs):
    server = Server(programs).listening()
    with Push(server.endpoint, "ann") as ann, Polling(server.endpoint, "bob") as bob:
        ann.do("ENTER", "m", lend=True)
        server.metrics(loans_total=1)
        server.metrics(monitors_held=1, longest_hold_seconds=0)
        bob.do("ENTER", "m")
        until(lambda: server.metrics()["longest_hold_seconds"] > 0, "the hold grows")


def test_backlog_limits_and_journal_latency(programs):
    server = Server(programs, *"--journal journal --max-sessions 11 --max-connections 12 --max-monitors 13".split(),
                    *"--max-all-variable-bytes 1400 --max-queue-bytes 1500".split()).listening()
    for words in "put q a", "put q b", "put r c", "set m x 1":
        server.command(*words.split())
    programs.start("dmonitor", "--server", server.endpoint, "join", "q")
    found = server.metrics(max_sessions=11, max_connections=12, max_monitors=13, max_queues=13, max_all_variable_bytes=1400,
                           max_queue_bytes=1500, monitors_in_use=1, variable_bytes=258, queues=2, queue_bytes=3 * 129,
                           items_ready=3, largest_backlog_items=2, queue_waiters=1, journal_available=1, journal_full=0)
    assert 0 < found["oldest_item_age_seconds"] < found["uptime_seconds"], found
    *buckets, total, count = [value for name, value in found.items() if name.startswith("journal_commit")]
    assert buckets == sorted(buckets) and buckets[-2] >= 4 and buckets[-1] == count and total > 0, found
    same(found[f'build_info{{version="{programs.run("monitor_server", "--version").split()[1].rstrip(",")}"}}'], 1)
    until(lambda: server.metrics().get("journal_size_bytes"), "the journal's size")
    until(lambda: server.metrics().get("journal_quota_bytes", 0) > server.metrics()["journal_size_bytes"], "the free space")


def test_a_scan_in_slices_counts_each_monitor_once(programs):
    server = Server(programs).listening()
    without_http = programs.serve("tcp://127.0.0.1:*", "--lease-ms", "600000")
    with Polling(server.endpoint, "ann") as ann, Polling(without_http, "bob") as bob:
        for number in range(1500):
            ann.do("ENTER", f"m{number}")
            bob.do("ENTER", f"m{number}")
        server.command("put", "q", "a")
        server.metrics(monitors_held=1500, largest_backlog_items=1)
        has(values(programs.run("dmonitor", "--server", without_http, "metrics")), monitors_held=1500)


def test_a_standby_becomes_ready_at_takeover(programs):
    active = Server(programs, *STANDBY).listening()
    standby = Server(programs, *STANDBY)
    standby.expect("standby", 200, 503)
    standby.metrics(ready=0, **{'role{role="standby"}': 1, 'role{role="active"}': 0})
    standby.process.send_signal(signal.SIGHUP)
    active.process.kill()
    standby.expect("active", 200, 200)


def test_a_shared_address_and_file_follow_the_active_server(programs):
    def start():
        return Server(programs, *STANDBY, "--metrics", file, address=address)

    file, address = Path(programs.folder, "m.prom"), f"127.0.0.1:{free_ports(1)[0]}"
    first = start().listening()
    until(lambda: values_in(file).get("ready"), "the file")
    second, third = start(), start()
    for standby in second, third:
        standby.logged("already in use")
        standby.logged("another server is writing it")
    third.process.terminate()
    programs.finish(third.process)
    has(values_in(file), ready=1)
    first.process.kill()
    second.listening().expect("active", 200, 200)


def test_a_standby_releases_the_address_to_the_active_server(programs):
    port, = free_ports(1)
    with socket.create_server(("127.0.0.1", port)):
        active = Server(programs, *STANDBY, address=f"127.0.0.1:{port}").listening()
        active.process.send_signal(signal.SIGSTOP)
        os.waitpid(active.process.pid, os.WUNTRACED)
    standby = Server(programs, *STANDBY, address=active.address)
    until(lambda: standby.get("/health")[0], "the standby serves the address")
    active.process.send_signal(signal.SIGCONT)
    active.expect("active", 200, 200)
    standby.logged("releasing --http")


def test_a_slow_start_is_healthy_and_a_hung_loop_is_not(programs):
    """F_SETLEASE makes a server hang when it opens a new --state file to reserve fencing tokens. One server hangs at start-up,
    the other while it serves."""
    def block(name):
        descriptor = os.open(f"{programs.folder}/{name}.new", os.O_RDONLY | os.O_CREAT)
        fcntl.fcntl(descriptor, fcntl.F_SETLEASE, fcntl.F_RDLCK)
        return descriptor

    signal.signal(signal.SIGIO, signal.SIG_IGN)
    leases = [block("first")]
    starting = Server(programs, "--state", "first")
    file = Path(programs.folder, "m.prom")
    server = Server(programs, "--state", "second", "--state-block", "1000", "--metrics", file).listening()
    leases.append(block("second"))
    programs.environment["PYTHONPATH"] = os.pathsep.join(sys.path)
    programs.start(sys.executable, "-Bc", f"import clients; client = clients.Polling({server.endpoint!r}, 'a', patience=600)\n"
                   "while client.enter('m'): client.exit('m')")
    server.expect("active: main loop stalled", 503, 503)
    assert server.metrics(ready=0)["loop_delay_seconds"] > 2
    until(lambda: values_in(file).get("ready") == 0, "the file reports the stall")
    starting.expect("starting", 200, 503)
    for lease in leases:
        os.close(lease)
    for recovered in starting, server:
        recovered.expect("active", 200, 200)


def test_a_full_disk_is_reported(programs):
    os.mkdir(programs.folder + "/disk")
    wrapper = [shutil.which("unshare"), "-Urm", "sh", "-ec", 'mount -t tmpfs -o size=1m tmpfs disk; exec "$@"', "sh"]
    if programs.start(*wrapper, "true").wait() != 0:
        raise Skip("cannot mount a file system")
    server = Server(programs, "--journal", "disk/journal", "--metrics", "disk/m.prom", wrapper=wrapper).listening()
    ballast = Path(f"/proc/{server.process.pid}/cwd/disk/ballast")
    file = ballast.with_name("m.prom")
    until(lambda: values_in(file).get("ready"), "the file")
    write = f"head -c 300000 /dev/urandom | exec '{BUILD}/dmonitor' --server {server.endpoint} set m x"
    # Store a value of the same size first. The write below then does not grow the state, so the server accepts it and only
    # afterwards finds the disk full.
    programs.run("/bin/sh", "-c", write)
    with contextlib.suppress(OSError):
        ballast.write_bytes(bytes(1 << 20))
    writer = programs.start("/bin/sh", "-c", write)
    server.expect("active: journal full", 200, 503)
    server.metrics(ready=0, journal_available=0, journal_full=1)
    until(lambda: not values_in(file).get("ready"), "the file no longer reports readiness")
    ballast.unlink()
    until(lambda: values_in(file).get("ready"), "the file is written again")
    programs.finish(writer)
    server.expect("active", 200, 200)


def test_an_unreachable_etcd_is_reported(programs):
    need_etcd()
    ports = free_ports(1)
    server = Server(programs, "--journal", f"etcd://127.0.0.1:{ports[0]}/test")
    server.expect("standby: journal unavailable", 200, 503)
    etcd = programs.start(shutil.which("etcd"), *commands(programs.folder, ports)[0][1:], stdout=subprocess.DEVNULL)
    server.expect("active", 200, 200)
    until(lambda: server.metrics().get("journal_quota_bytes"), "etcd's quota")
    etcd.kill()
    server.expect("(active|suspended): journal unavailable", 200, 503)
    server.metrics(ready=0, journal_available=0)
    server.process.kill()


def test_slow_http_clients_exclude_neither_probes_nor_lock_clients(programs):
    server = Server(programs, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (128, 128))).listening()
    with contextlib.ExitStack() as stack:
        for _ in range(300):
            stack.enter_context(server.connect()).sendall(b"GET /metrics HTTP/1.1\r\n")
        same(server.get("/ready")[0], 200)
        limits = server.metrics()
        spare = 128 - limits["max_connections"] - len(os.listdir(f"/proc/{server.process.pid}/fd"))
        assert spare >= 20, f"only {spare} descriptors remain for the journal and for accepting"
        for number in range(int(limits["max_sessions"])):
            stack.enter_context(Polling(server.endpoint, f"c{number}")).do("ENTER", "m")
        server.process.terminate()
        programs.finish(server.process)


def test_an_unwritable_file_is_reported_and_retried(programs):
    file = Path(programs.folder, "missing/m.prom")
    server = programs.start("monitor_server", "--bind", "tcp://127.0.0.1:*", "--max-sessions", "9", "--metrics", file, umask=0o077)
    assert f"cannot write {file}" in server.stdout.readline()
    file.parent.mkdir()
    until(lambda: values_in(file).get("ready"), "the file")
    same(file.stat().st_mode & 0o777, 0o644)
    server.terminate()
    programs.finish(server)
    same(os.listdir(file.parent), [])


def test_other_files_are_not_replaced(programs):
    Path(programs.folder, "notes").write_text("important")
    for name in "journal", "journal", "keys", "notes":
        server = Server(programs, "--journal", "journal", "--metrics", name).listening()
        assert "is not a metrics file" in server.logged("cannot write")
        server.command("set", "m", "x", "1")
        server.metrics(ready=1)
        server.process.terminate()
        programs.finish(server.process)
        assert b"# HELP" not in Path(programs.folder, name).read_bytes(), name


if __name__ == "__main__":
    main(with_programs)
