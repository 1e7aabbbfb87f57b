"""A server without options keeps its state across restarts, and gives no lock a second owner."""
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Polling, Push, Queue, writing
from etcds import free_ports
from journals import sql
from programs import mounted, shim
from runner import BUILD, main, same, until
from serving import Kept, has, status


def in_folder(test):
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.mkdir("home")
        os.environ["HOME"] = folder + "/home"
        del os.environ["XDG_STATE_HOME"]
        test()


@contextmanager
def server(*words, wrapper=(), how=signal.SIGTERM, **environment):
    """Yield the server's process. Its `tcp` is its endpoint, or None if it did not start; `said` is set when the block ends."""
    process = subprocess.Popen([*wrapper, BUILD + "/monitor_server", *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                               text=True, env={**os.environ, **environment})
    try:
        process.tcp = next(iter(process.stdout.readline().split()[1:]), None)
        yield process
    finally:
        if process.tcp:
            process.send_signal(how)
        process.said = process.communicate(timeout=30)[1]


def said(*words, **how):
    with server(*words, **how) as process:
        pass
    return process.returncode, process.said


def journal_of(*words, **how):
    code, text = said(*words, **how)
    same(code, 0, text)
    return next((line.split(" ", 2)[2] for line in text.splitlines() if line.startswith("monitor_server: journal ")), None)


def cli(endpoint, *words):
    return subprocess.run([BUILD + "/dmonitor", "--server", endpoint, *words], capture_output=True, text=True, timeout=60)


def fixed():
    port, = free_ports(1)
    return port, ("--bind", f"tcp://127.0.0.1:{port}")


def test_items_variables_and_locks_survive_a_stop_and_a_kill():
    _, bind = fixed()
    with server(*bind, how=signal.SIGKILL) as first:
        holder = Push(first.tcp, "holder", lease_ms=60000, address="none")
        holder.enter("door")
        same(cli(first.tcp, "put", "jobs", "a").returncode + cli(first.tcp, "set", "shop", "last", "7").returncode, 0)
    with server(*bind) as second:
        same(cli(second.tcp, "put", "jobs", "b").returncode, 0)
    with server(*bind) as third:
        same(cli(third.tcp, "run", "door", "--try", "--busy-status", "75", "--", "true").returncode, 75)
        has(holder.resume(), resumed=True)
        holder.exit("door")
        same((cli(third.tcp, "take", "jobs", "--all").stdout, cli(third.tcp, "get", "shop", "last").stdout), ("a\nb\n", "7"))


def test_the_environment_and_the_first_endpoint_name_the_journal():
    (port, bind), here = fixed(), os.getcwd()
    home = f"{here}/home/.local/state/dmonitor"
    same(journal_of(*bind, "--bind", "ipc://other"), f"{home}/port-{port}")
    same(os.stat(home).st_mode & 0o777, 0o700)
    same(journal_of(*bind, XDG_STATE_HOME="relative"), f"{home}/port-{port}")
    same(journal_of(*bind, XDG_STATE_HOME=here + "/new/state"), f"{here}/new/state/dmonitor/port-{port}")
    for words in bind, ("--bind", "ipc://socket"):
        same(journal_of(*words, STATE_DIRECTORY=f"{here}:/nonexistent", XDG_STATE_HOME=here), here + "/journal")
    os.symlink(here, "link")
    os.mkdir("sub")
    Path("keys").touch(0o600)
    names = [journal_of("--bind", "ipc://" + path) for path in ("socket", f"{here}/link/socket?keys=keys", "sub/socket")]
    assert names[0] == names[1] != names[2] and names[0].startswith(home + "/socket-"), names


def test_some_servers_stay_in_memory():
    _, bind = fixed()
    for words in ((*bind, "--in-memory"), (*bind, "--record", "record"), ("--bind", "tcp://127.0.0.1:*", *bind),
                  ("--bind", f"ipc://@{os.getcwd()}")):
        same((journal_of(*words), os.listdir("home")), (None, []), words)
    for words in ["--standby"], ["--backup", "copy"], ["--restore", "copy"], ["--in-memory", "--journal", "file"]:
        code, text = said(*bind, *words)
        assert code == 2 and "--journal" in text and not os.listdir("home"), text


def test_a_journal_that_is_in_use_or_damaged_is_refused_with_both_remedies():
    port, bind = fixed()
    with server(*bind):
        refusals = [said("--bind", f"tcp://127.0.0.2:{port}")]
    journal = Path(journal_of(*bind))
    for content in b"damaged" * 1000, b"", b"S":
        journal.write_bytes(content)
        refusals.append(said(*bind))
    for code, text in refusals:
        assert code == 1 and "--journal FILE" in text and "--in-memory" in text, text


def test_an_unusable_home_falls_back_to_a_private_directory_that_is_then_kept():
    port, bind = fixed()
    os.mkdir("var")
    private = "mount --bind var /var/tmp"
    fallback = f"/var/tmp/dmonitor-0/port-{port}"
    for fault, options in ("Read-only", "ro"), ("No space", "size=64k"):
        code, text = said(*bind, wrapper=mounted(f"{private}; mount -t tmpfs -o {options} none home"))
        assert code == 0 and fault in text and f"journal {fallback}\n" in text, text
        same(journal_of(*bind, wrapper=mounted(private)), fallback, "the home works again, but the state is in /var/tmp")
        for file in Path("var/dmonitor-0").iterdir():
            file.unlink()
    os.chmod("var/dmonitor-0", 0o777)
    code, text = said(*bind, wrapper=mounted(private), HOME="/nonexistent")
    assert code == 1 and "not a private directory" in text and "--in-memory" in text, text


def test_a_second_journal_from_a_start_without_the_home_is_not_ignored():
    _, bind = fixed()
    os.mkdir("var")
    private = "mount --bind var /var/tmp"
    journals = [journal_of(*bind, wrapper=mounted(private + hidden)) for hidden in ("", "; mount -t tmpfs -o ro none home")]
    code, text = said(*bind, wrapper=mounted(private))
    assert code == 1 and "two journals, {} and {};".format(*journals) in text, text


def test_a_network_file_system_gets_no_default_journal():
    port, bind = fixed()
    os.mkdir("var")
    source = """#include <string.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>
int fstatfs(int file, struct statfs *status) {
    char link[32], path[4096] = "";
    sprintf(link, "/proc/self/fd/%d", file);
    const long result = syscall(SYS_fstatfs, file, status);
    if (readlink(link, path, sizeof(path) - 1) > 0 && strstr(path, "/home/.local") != NULL)
        status->f_type = strtol(getenv("MAGIC"), NULL, 16);
    return (int)result;
}"""
    for magic in "6969", "0bd00bd0", "47504653":  # NFS, Lustre, GPFS
        same(journal_of(*bind, wrapper=mounted("mount --bind var /var/tmp"), MAGIC=magic, **shim(os.getcwd(), source)),
             f"/var/tmp/dmonitor-0/port-{port}", magic)
        for file in Path("var/dmonitor-0").iterdir():
            file.unlink()


def test_a_reboot_ends_the_sessions_after_a_holdoff_and_keeps_the_data():
    _, bind = fixed()
    with server(*bind, how=signal.SIGKILL) as first, Push(first.tcp, "holder", lease_ms=60000) as holder:
        holder.enter("shop")
        holder.exit("shop", **writing({"last": b"7"}))
        holder.enter("door")
        Queue(holder, "jobs").ask("PUT", b"a")
    journal = journal_of(*bind)
    sql(journal, "UPDATE server SET value = 'another' WHERE name = 'boot'")
    with server(*bind) as second:
        assert 30000 < status(second)["holdoff_ms"] <= 60000
        same((status(second)["sessions"], status(second)["items_ready"]), (0, 1))
        same(cli(second.tcp, "get", "shop", "last").stdout, "7")


def test_a_lost_log_is_refused_even_after_a_reboot():
    _, bind = fixed()
    journal = journal_of(*bind)
    Path("boot").write_text("another")
    with server(*bind, how=signal.SIGKILL):
        pass
    os.unlink(journal + "-log")
    code, text = said(*bind, wrapper=mounted("mount --bind boot /proc/sys/kernel/random/boot_id"))
    assert code == 1 and "lacks acknowledged changes" in text, text


def is_held(kept):
    return bool(status(kept, "stock").get("owner"))


def test_a_silent_req_client_keeps_its_monitor_while_a_silent_connection_exists():
    options = "--restart-grace-ms", "100", "--outage-ms", "1500", "--silent-ms", "200", "--record", "RECORD"
    with Kept(*options) as kept, Polling(kept.ipc, "ann") as ann:
        ann.enter("stock")
        kept.restart()
        with Push(kept.ipc, "rival") as rival:
            has(rival.ask("ENTER", "stock", timeout_ms=4000), status="timeout")
        ann.exit("stock")
        ann.enter("stock")
        kept.restart()
        ann.close()
        with Push(kept.ipc, "rival2") as rival:
            has(rival.enter("stock"), status="granted", abandoned=True)
        kept.kill(signal.SIGTERM)
        checked = subprocess.run([BUILD + "/monitor_check", kept.folder + "/record"], capture_output=True, text=True)
        same(checked.returncode, 0, checked.stdout + checked.stderr)


def test_a_polling_holder_without_a_connection_is_kept_for_the_outage_time():
    with Kept("--restart-grace-ms", "100", "--outage-ms", "2000") as kept:
        with Polling(kept.ipc, "ann") as ann:
            ann.enter("stock")
            kept.kill()
        began = time.monotonic()
        kept.start()
        with socket.socket(socket.AF_UNIX) as idle:  # not a REQ socket
            idle.connect(kept.folder + "/socket")
            until(lambda: not is_held(kept), "the monitor is released")
        assert time.monotonic() - began >= 2


def test_a_holder_that_has_returned_gets_no_further_grace():
    with Kept("--restart-grace-ms", "100", "--outage-ms", "3600000") as kept, Polling(kept.ipc, "idle") as _:
        with Polling(kept.ipc, "ann") as ann:
            ann.enter("stock")
            kept.restart()
            ann.reopen()
            ann.signal("stock", "any")
        until(lambda: not is_held(kept), "the monitor is released")


def test_a_restore_outlasts_the_leases_of_the_backup_and_of_the_replaced_journal():
    def command(*words):
        subprocess.run([BUILD + "/monitor_server", "--journal", kept.journal, *words], check=True, capture_output=True)

    def restored(backup):
        kept.kill()
        command("--restore", backup)
        kept.start()
        return status(kept)["holdoff_ms"]

    with Kept("--lease-ms", "40000") as kept:
        command("--backup", "empty")
        assert 20000 < restored("empty") <= 40000, "the server's own lease"
        with Push(kept.ipc, "late", lease_ms=3600000):
            command("--backup", "leased")
            assert restored("empty") > 3000000, "a client that the backup lacks"
        kept.kill()
        for file in Path(kept.folder).glob("journal*"):
            file.unlink()
        kept.start()
        assert restored("leased") > 3000000, "a client that only the backup has"


if __name__ == "__main__":
    main(in_folder, jobs=3)
