"""No output blocks the server, and the server reports its readiness to a service manager."""
import contextlib
import os
import re
import select
import signal
import socket
import subprocess
import sys
import termios
import tty
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Polling
from etcds import Etcd
from programs import with_programs
from runner import BUILD, ROOT, main, same, until

STANDBY = ("--journal", "journal", "--standby")

# A preloaded library that injects faults. Once the file "hang" exists, the call named by $HANG blocks forever on a metrics file.
# $SLOW delays log writes. $STOP names the function that terminates the server when it listens. Syncs fail once the file "broken"
# exists.
SHIM = r"""
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
static int hangs(const char *call) {
    return getenv("HANG") && !strcmp(getenv("HANG"), call) && !unlink("hang");
}
int fflush(FILE *stream) {
    static char filler[4096];
    int ends[2];
    if (stream && fileno(stream) > 2 && hangs("write") && !pipe(ends) && fcntl(ends[1], F_SETPIPE_SZ, 4096) > 0)
        for (int left = fcntl(dup2(ends[1], fileno(stream)), F_GETPIPE_SZ); left > 0;)
            left -= write(ends[1], filler, sizeof(filler));
    return ((int (*)(FILE *))dlsym(RTLD_NEXT, "fflush"))(stream);
}
int mkostemp(char *name, int flags) {
    if (hangs("create")) pause();
    return ((int (*)(char *, int))dlsym(RTLD_NEXT, "mkostemp"))(name, flags);
}
ssize_t write(int file, const void *bytes, size_t size) {
    if (file == 2 && getenv("SLOW")) usleep(150000);
    return ((ssize_t (*)(int, const void *, size_t))dlsym(RTLD_NEXT, "write"))(file, bytes, size);
}
int fdatasync(int file) {
    return fsync(access("broken", F_OK) ? file : -1);
}
int listen(int socket, int backlog) {
    if (getenv("STOP")) {
        fprintf(stderr, "last words\n");
        fprintf(stderr, "very last words\n");
        if (!strcmp(getenv("STOP"), "abort")) abort();
        exit(1);
    }
    return ((int (*)(int, int))dlsym(RTLD_NEXT, "listen"))(socket, backlog);
}
"""


def preload(programs):
    programs.environment.update(programs.shim(SHIM))


def start(programs, *options, **how):
    programs.environment["DMONITOR_SERVER"] = f"ipc://{programs.folder}/socket"
    return programs.start("monitor_server", "--log", "--bind", programs.environment["DMONITOR_SERVER"], *options,
                          *["--in-memory"] * ("--journal" not in options), **how)


def serves(programs):
    programs.run("dmonitor", "--timeout", "20", "run", "door", "--", "true")


def stops(server):
    server.terminate()
    same(server.wait(20), 0)


def blocked(kind):
    """Return the read and write descriptors of an output on which every write blocks."""
    if kind == "terminal":
        reader, writer = os.openpty()
        tty.setraw(writer)
        termios.tcflow(writer, termios.TCOOFF)
        return reader, writer
    reader, writer = os.pipe() if kind == "pipe" else (end.detach() for end in socket.socketpair())
    os.set_blocking(writer, False)
    with contextlib.suppress(BlockingIOError):
        while True:
            os.write(writer, b"\n" * 4096)
    os.set_blocking(writer, True)
    return reader, writer


def test_start_takeover_and_sigterm_with_blocked_outputs(programs):
    for kind in "pipe", "socket", "terminal":
        writer = blocked(kind)[1]
        with manager(programs) as messages:
            servers = []
            for role in "active", "standby":
                servers.append(start(programs, *STANDBY, stdout=writer, stderr=writer))
                reports(messages, role)
            servers[0].kill()
            reports(messages, "active")
            serves(programs)
            stops(servers[1])
        assert os.get_blocking(writer)


def test_lines_are_whole_and_ordered_and_drops_are_counted(programs):
    for blocking in True, False:
        reader, writer = blocked("pipe")
        os.set_blocking(writer, blocking)
        server = start(programs, "--max-hold-ms", "1", stderr=writer)
        endpoint = server.stdout.readline().split()[1]
        names = [f"{number:04}".ljust(120, "x") for number in range(1300)]
        for name in names:
            with Polling(endpoint, name[:60]) as client:
                client.enter(name)
        until(lambda: metric(programs, "sessions") == 0, "all clients are evicted")
        dropped = metric(programs, "log_lines_dropped_total")
        assert dropped > 0
        log = b""
        while not log.endswith(b"was blocked\n"):
            assert select.select([reader], [], [], 20)[0], log[-300:]
            log += os.read(reader, 1 << 16)
        *lines, notice = log.decode().lstrip("\n").splitlines()
        same(notice, f"monitor_server: dropped {dropped} log lines because stderr was blocked")
        same(len(lines) + dropped, len(names))
        for line, name in zip(lines, names):
            assert re.fullmatch(rf"monitor_server: {name[:60]} .* evicted; it held {name}; it connected from [^;]*", line), line
        stops(server)


def metric(programs, name):
    return int(re.findall(rf"(?m)^dmonitor_{name} (\d+)", programs.run("dmonitor", "metrics"))[0])


def test_a_slow_log_gets_the_last_message(programs):
    preload(programs)
    for how, status in ("exit", 1), ("abort", -signal.SIGABRT):
        programs.environment.update(SLOW="1", STOP=how)
        same(programs.finish(start(programs), status), "last words\nvery last words\n")


def test_a_slow_log_gets_the_fatal_error_of_a_journal_file(programs):
    preload(programs)
    programs.environment["SLOW"] = "1"
    server = start(programs, "--journal", "journal")
    server.stdout.readline()
    serves(programs)
    Path(programs.folder, "broken").touch()
    programs.start("dmonitor", "put", "jobs", "item")
    assert programs.finish(server, 1).endswith("were not acknowledged to any client\n")


def test_a_slow_log_gets_the_fatal_error_of_an_etcd_journal(programs):
    preload(programs)
    with Etcd() as etcd:
        etcd.start(0, environment={**programs.environment, "SLOW": "1"})
        etcd.serves(0)
        etcd.servers[0].send_signal(signal.SIGSTOP)
        etcd.start(1)
        etcd.serves(1)
        etcd.servers[0].send_signal(signal.SIGCONT)
        same(etcd.servers[0].wait(20), 1)
        etcd.logs(0, "may have taken over; exiting")


def test_a_hung_metrics_file_blocks_nothing(programs):
    preload(programs)
    for programs.environment["HANG"] in "create", "write":
        trigger = Path(programs.folder, "hang")
        trigger.touch()
        server = start(programs, "--metrics", "metrics.prom")
        until(lambda: not trigger.exists() and select.select([server.stdout], [], [], 0)[0], "it hangs, and the server listens")
        serves(programs)
        stops(server)


def test_a_fifo_is_refused_as_a_record(programs):
    options = "--journal", "journal", "--record", "record"
    server = start(programs, *options)
    server.stdout.readline()
    serves(programs)
    stops(server)
    os.unlink(programs.folder + "/record")
    os.mkfifo(programs.folder + "/record")
    assert "must be a regular file" in programs.finish(start(programs, *options), 1)
    os.open(programs.folder + "/record", os.O_RDWR)
    assert "must be a regular file" in programs.finish(start(programs, *options), 1)


@contextlib.contextmanager
def manager(programs, prefix=""):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as messages, contextlib.ExitStack() as cleanup:
        programs.environment["NOTIFY_SOCKET"] = name = f"{prefix}{programs.folder}/notify"
        messages.bind(name.replace("@", "\0", len(prefix)))
        messages.settimeout(20)
        if not prefix:
            cleanup.callback(os.unlink, name)
        yield messages


def reports(messages, role):
    """Wait for readiness, and return the earlier messages."""
    earlier = ""
    while "READY" not in (message := messages.recv(999).decode()):
        earlier += message
    same(message, f"READY=1\nSTATUS={role}")
    return earlier


def test_readiness_is_reported_only_after_the_checks(programs):
    assert "\nType=notify\n" in (ROOT / "debian/dmonitor.service").read_text()
    with manager(programs, "@") as messages:
        start(programs, *STANDBY)
        assert "EXTEND_TIMEOUT_USEC=" in reports(messages, "active")
        assert Path(programs.folder, "socket").exists()
        programs.finish(start(programs, *STANDBY, "--state", "missing/state"), 1)
        programs.finish(start(programs, "--bind", "ipc://missing/socket"), 1)
        start(programs, *STANDBY)
        reports(messages, "standby")
    programs.environment["NOTIFY_SOCKET"] = "/" + "x" * 200
    programs.serve("tcp://127.0.0.1:*")
    until(lambda: "cannot send to NOTIFY_SOCKET" in programs.log(), "a warning")


def test_a_server_is_not_ready_while_etcd_is_unreachable(programs):
    with Etcd() as etcd, manager(programs) as messages:
        etcd.start(0)
        etcd.serves(0)
        etcd.servers[0].send_signal(signal.SIGSTOP)
        etcd.members[0].kill()
        etcd.members[0].wait()
        etcd.start(1, "--log", environment=programs.environment)
        etcd.logs(1, "standing by")
        same(select.select([messages], [], [], 0.3)[0], [])
        etcd.start_member(0)
        reports(messages, "standby")
        assert "EXTEND_TIMEOUT_USEC=" in reports(messages, "active")


def test_every_line_has_a_journald_priority(programs):
    def priorities(*options, stream="{0.st_dev}:{0.st_ino}"):
        with open("log", "wb") as log:
            subprocess.run([f"{BUILD}/monitor_server", "--bind", "ipc://absent/socket", *options], stderr=log, timeout=30,
                           env={**os.environ, "JOURNAL_STREAM": stream.format(os.stat("log"))})
        return "".join(re.match(r"(<\d>)*", line)[0] or "-" for line in Path("log").read_text().splitlines())

    os.chdir(programs.folder)
    Path("corrupt").write_text("text" * 1000)
    Path("two\nlines").touch()
    same(priorities("--unknown"), "<3><3>")
    same(priorities("--lease-ms", "soon"), "<3><3>")
    same(priorities("--journal", "a", "--journal", "corrupt"), "<4><3>")
    same(priorities("--journal", "a", "--journal", "corrupt", stream="1:1"), "--")
    same(priorities("--journal", "two\nlines"), "<4><4><3>")
    same(priorities("--in-memory", "--http", "127.0.0.1:*"), "<5><3>")


if __name__ == "__main__":
    main(with_programs, jobs=4)
