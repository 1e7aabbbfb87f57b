"""Power failures on a simulated disk, at every step of a journal's creation, appends, folds, recovery and shutdown.

A server runs once while its file operations are traced. After each operation, the test builds the files that a power failure
could leave, and starts a server on them. ROUNDS in the environment multiplies the number of such images.
"""
import io
import os
import random
import resource
import shutil
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Push, Queue, writing
from journals import Site, sql
from programs import with_programs
from runner import ROOT, main

SECTOR = 512


class File:
    def __init__(self):
        self.synced, self.unsynced = b"", []

    def after(self, changes):
        """The content after these changes: (offset, data) for a write, and (size, None) for a truncation."""
        content = bytearray(self.synced)
        for offset, data in changes:
            content += bytes(max(0, offset - len(content)))
            content[offset:None if data is None else offset + len(data)] = data or b""
        return bytes(content)


def survivors(changes, chance, tear):
    """Choose at random the unsynced changes that survive a power failure, and their order. `tear` splits them into sectors."""
    if tear:
        changes = [piece for change in changes for piece in sectors(*change)]
    keep = chance.choice((0, 0.5, 0.9, 0.9, 1))
    return sorted((change for change in changes if chance.random() < keep), key=lambda _: chance.random() < 0.1)


def sectors(offset, data):
    if data is None:
        return [(offset, None)]
    cuts = [offset, *range(offset // SECTOR * SECTOR + SECTOR, offset + len(data), SECTOR), offset + len(data)]
    return [(start, data[start - offset:end - offset]) for start, end in zip(cuts, cuts[1:])]


class Disk:
    """A simulated disk with one directory, whose entries are durable only once the directory itself is synced."""

    def __init__(self):
        self.files, self.synced, self.unsynced = {}, {}, []

    def apply(self, kind, name, offset, data):
        if kind == "sync" and name == ".":
            self.synced, self.unsynced = dict(self.files), []
        elif kind == "sync":
            file = self.files[name]
            file.synced, file.unsynced = file.after(file.unsynced), []
        elif kind == "create" and name not in self.files:
            self.unsynced.append((name, self.files.setdefault(name, File())))
        elif kind == "unlink" and self.files.pop(name, None):
            self.unsynced.append((name, None))
        elif kind in ("write", "truncate"):
            self.files[name].unsynced.append((offset, data if kind == "write" else None))

    def image(self, chance, tear):
        files = {**self.synced, **dict(survivors(self.unsynced, chance, False))}
        return tuple((name, file.after(survivors(file.unsynced, chance, tear))) for name, file in files.items() if file)


def read_trace():
    trace, events = io.BytesIO(Path("trace").read_bytes()), []
    while line := trace.readline():
        kind, name, offset, size = line.decode().split()
        events.append((kind, name, int(offset), trace.read(int(size))))
    return [event for event in events if not event[1].endswith("-shm")]


def run_traced(programs, sync):
    """Run a workload on a traced server. Returns the list of states (variables, items) that the server went through, and for each
    state, the position in the trace of the reply that confirmed it."""
    site, states, acknowledged = Site(programs, programs.folder + "/disk/journal"), [({}, [])], [0]

    def confirm(values, items):
        states.append((values, items))
        acknowledged.append(max(index for index, event in enumerate(read_trace()) if event[0] == "reply"))

    def work(client, queue, size):
        value = os.urandom(size)
        client.enter("m")
        client.exit("m", **writing({"a": value, "b": value}))
        confirm({"a": value, "b": value}, states[-1][1])
        queue.ask("PUT", value, value[::-1])
        confirm(states[-1][0], [*states[-1][1], value, value[::-1]])
        queue.ask("TAKE")
        confirm(states[-1][0], states[-1][1][1:])

    for number, end in enumerate((site.kill, site.stop)):
        site.start("--sync", sync, "--state", "state")
        with Push(site.tcp, f"client{number}", lease_ms=60000) as client:
            queue = Queue(client, "q")
            work(client, queue, 20)
            work(client, queue, 1500)
            site.await_fold()
            work(client, queue, 300)
            end()
    del programs.environment["DISK"]
    return states, acknowledged


def recover(programs, image):
    shutil.rmtree("disk")
    os.mkdir("disk")
    for name, content in image:
        Path("disk", name).write_bytes(content)
    Path("log").write_text("")
    Site(programs, "disk/journal").start("--state", "state").stop()
    rows = sql("disk/journal", "SELECT key, value FROM rows ORDER BY key")
    rows = {key: value.partition(b"\n")[2] for key, value in rows}
    return ({key[-1]: value for key, value in rows.items() if key.startswith("variable")},
            [value for key, value in rows.items() if key.split("\t")[2::2] == ["item"] and key + "\tdelivery" not in rows])


def preload_tracer(programs):
    library = programs.folder + "/disk.so"
    subprocess.run(["cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", library, ROOT / "monitor/test/support/tracer/disk.c"],
                   check=True)
    programs.environment["LD_PRELOAD"] = library
    os.chdir(programs.folder)
    os.mkdir("disk")
    Path("trace").touch()
    programs.environment.update(DISK=programs.folder + "/disk", TRACE=programs.folder + "/trace")


def check_power_failures(programs, sync):
    preload_tracer(programs)
    states, acknowledged = run_traced(programs, sync)
    Path("boot").write_text("another")
    programs.environment["BOOT"] = programs.folder + "/boot"
    events, disk, recovered = read_trace(), Disk(), {}
    for index, event in enumerate(events):
        disk.apply(*event)
        if event[3] == bytes(4096):  # skip the many zero blocks that only extend the log
            continue
        latest = sum(at <= index for at in acknowledged) - 1
        for round_number in range(2 * int(os.environ.get("ROUNDS", 1))):
            image = disk.image(random.Random(f"{index} {round_number}"), tear=round_number % 2)
            if hash(image) not in recovered:
                recovered[hash(image)] = recover(programs, image)
            state = recovered[hash(image)]
            assert state in states[0 if sync == "process" else latest:latest + 2], \
                f"after {event[:3]}, step {index}: state {states.index(state) if state in states else 'invalid'}, not {latest}"
    assert {"./journal", "./journal-wal", "./journal-log"} <= {event[1] for event in events if event[0] == "write"}
    assert all(state in recovered.values() for state in (states[-1:] if sync == "process" else states))


def test_acknowledged_changes_survive_with_sync_full(programs):
    check_power_failures(programs, "full")


def test_items_and_variables_survive_with_the_default_journals_mode(programs):
    check_power_failures(programs, "data")


def test_an_earlier_state_survives_with_sync_process(programs):
    check_power_failures(programs, "process")


def test_a_volume_can_fail_after_consecutive_folds_without_a_reboot(programs):
    preload_tracer(programs)
    site = Site(programs, programs.folder + "/disk/journal").start("--state", "state")
    resource.prlimit(site.active.pid, resource.RLIMIT_FSIZE, (4 << 20, 4 << 20))  # a batch is then too large for the log
    with Push(site.tcp, "client", lease_ms=60000) as client:
        queue = Queue(client, "q")
        site.await_fold()  # the server notices the limit only at a fold
        for _ in range(4):
            queue.ask("PUT", *[b"item"] * 200)
        site.kill()
    del programs.environment["DISK"]
    assert not any(name.endswith("-log") and data.count(b"item") >= 200 for _, name, _, data in read_trace()), "a put was logged"
    disk = Disk()
    for event in read_trace():
        disk.apply(*event)
    assert recover(programs, [(name, file.synced) for name, file in disk.synced.items()]) == ({}, [b"item"] * 800)


if __name__ == "__main__":
    main(with_programs)
