"""Tests of the error messages when shared memory or a disk is full. The tests mount small file systems in a private namespace, and
are skipped if they cannot create one."""
import contextlib
import csv
import os
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import Program, ip, need_namespaces, no_program_left
from runner import ROOT, main

RESULTS = "performance_results_distributed.csv"
FULL = "No space left on device"
LARGE = "[defaults]\npayload = 64 KiB\ncapacity = 100\n"  # 6.25 MiB
ITEMS = "items = 100\n"
WINDOW = "duration = 100 ms\nwarmup_time = 0\n"


@contextlib.contextmanager
def small(size, folder=None):
    """Mount a tmpfs of `size` at `folder` or at a temporary directory, and yield its path."""
    with tempfile.TemporaryDirectory() as place:
        where = folder or place
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", where], check=True)
        try:
            yield where
        finally:
            subprocess.run(["umount", "--lazy", where], check=True)


def write(folder, text):
    path = os.path.join(folder, "a.ini")
    with open(path, "w") as file:
        file.write(text)
    return path


def good_rows(path):
    with open(path, newline="") as file:
        return [row["run_id"] for row in csv.DictReader(file) if row["status"] == "ok"]


def test_full_shared_memory_is_not_reported_as_a_full_disk():
    scenarios = {"items": ITEMS, "window": WINDOW, "alone": "engine = local\n" + ITEMS,
                 "alone_in_time": "engine = local\n" + WINDOW}
    text = "[suite]\nrepetitions = 1\n" + LARGE + "".join(f"[scenario {name}]\n{keys}" for name, keys in scenarios.items())
    ip("link", "set", "lo", "up")  # the servers need the loopback interface
    with tempfile.TemporaryDirectory() as folder, small("64k", "/dev/shm"):
        program = Program("performance_test", "run", "--no-plots", "-o", folder + "/results", write(folder, text))
        program.ends(1, "4 runs failed")
        messages = re.findall(r"rep 1/1  failed: .*: /dev/shm is too small: (6\.\d+ MiB) needed, \d+ KiB of 64 KiB "
                              r"free; enlarge it \(in a container: docker run --shm-size=64m\) ", program.said)
        assert len(messages) == 4 and FULL not in program.said, program.said
        program = Program("producer_consumer", "--capacity", "9", "--item-bytes", "100000")
        program.ends(1, "cannot open the buffer: /dev/shm is too small: 879 KiB needed, ")
        assert FULL not in program.said, program.said
        # A process killed while creating a buffer leaves an empty file. Opening any buffer removes such files, so open one before
        # checking that /dev/shm is empty.
        Program("producer_consumer", "--capacity", "9").ends(0)
        assert not os.listdir("/dev/shm"), os.listdir("/dev/shm")


def fill(folder, left_kib):
    """Fill the file system until only `left_kib` KiB are free."""
    disk = os.statvfs(folder)
    with open(os.path.join(folder, "ballast"), "wb") as file:
        file.write(bytes(disk.f_bavail * disk.f_bsize - left_kib * 1024))


def test_a_full_disk_is_reported_with_the_path_and_loses_no_stored_run():
    text = "[suite]\nrepetitions = 30\n[scenario a]\nengine = null\n" + ITEMS
    disk_error = re.compile(r"performance_test: (/\S+): " + FULL)
    ends, resumed = set(), 0
    with tempfile.TemporaryDirectory() as place:
        file = write(place, text)
        for left_kib in range(0, 64, 4):
            with small("1m") as disk:
                fill(disk, left_kib)
                rows = disk + "/all.csv"
                program = Program("performance_test", "run", "--no-plots", "-o", disk + "/results", "--csv", rows, file)
                program.ends(1)
                assert disk_error.search(program.said), (left_kib, program.said)
                assert not re.search("out of memory|Input/output|is truncated", program.said), (left_kib, program.said)
                ends.add(os.path.basename(disk_error.search(program.said).group(1)))
                if "to resume: " not in program.said:
                    continue
                # The stored runs are complete, and --resume adds the others once there is space.
                kept = good_rows(disk + "/results/latest/" + RESULTS)
                assert f"{30 - len(kept)} run" in program.said and good_rows(rows) == kept, (left_kib, program.said)
                os.unlink(disk + "/ballast")
                resumed += bool(kept)
                Program("performance_test", "run", "--no-plots", "--resume", disk + "/results/latest", "--csv", rows).ends(0)
                assert len(good_rows(rows)) == 30 and good_rows(rows)[:len(kept)] == kept, left_kib
    assert {"resolved.ini", "manifest.json", "all.csv", RESULTS} <= ends and resumed > 0, (ends, resumed)


def test_charts_report_a_full_disk_once():
    results = f"{ROOT}/perf/test/corpus/csv/original"
    for left_kib in (0, 8, 40):
        with small("1m") as disk:
            fill(disk, left_kib)
            program = Program("performance_test", "plot", "-o", disk + "/charts", results)
            program.ends(1)
            assert program.said.count(FULL) == 1 and "produced no" not in program.said, program.said
            program = Program("performance_test", "report", "-o", disk + "/report.html", results)
            program.ends(1, f"{disk}/report.html: cannot be written: {FULL}")


def test_a_failed_export_keeps_the_other_pictures():
    results = f"{ROOT}/perf/test/corpus/csv/original"
    with small("1m") as disk:
        plot = ("performance_test", "plot", "--chart", "throughput", "-o", disk + "/charts", results)
        Program(*plot).ends(0)
        fill(disk, 0)
        Program(*plot, "--format", "pdf").ends(1, FULL)
        assert all(os.path.getsize(f"{disk}/charts/throughput.{ending}") for ending in ("svg", "png"))


if __name__ == "__main__":
    main(no_program_left, setup=need_namespaces)
