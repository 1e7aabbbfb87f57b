"""The harness on untidy machines: without symbolic links, with a read-only /tmp, and with other jobs on other CPUs."""
import csv
import os
import pathlib
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True

from checking import PROGRAM, execute, folder, in_folder
from runner import Skip, main, same

RESULTS = "performance_results_distributed.csv"
SIMULATED = "[scenario a]\nclock = virtual\nrepetitions = 2\nitems = 20\ncapacity = 1, 2\n"
NO_LINKS = """
#include <errno.h>
int symlink(const char *target, const char *path) { errno = EPERM; return -1; }
int link(const char *target, const char *path) { errno = EPERM; return -1; }
"""
# A node with 256 CPUs. All are busy with other jobs, except CPU $QUIET, which is idle.
BUSY_NODE = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/times.h>
FILE *fopen(const char *path, const char *mode)
{
    if (strcmp(path, "/proc/stat") != 0)
        return ((__typeof__(fopen) *)dlsym(RTLD_NEXT, "fopen"))(path, mode);
    const long ticks = 10 * times(NULL);
    FILE *file = fmemopen(NULL, 1 << 16, "w+");
    fprintf(file, "cpu  %ld 0 0 %ld 0 0 0 0\n", 255 * ticks, ticks);
    for (int cpu = 0; cpu < 256; cpu++)
        fprintf(file, cpu == atoi(getenv("QUIET")) ? "cpu%d 0 0 0 %ld 0 0 0 0\n" : "cpu%d %ld 0 0 0 0 0 0 0\n", cpu, ticks);
    rewind(file);
    return file;
}
"""


def preload(source):
    subprocess.run(["gcc", "-w", "-shared", "-fPIC", "-o", f"{folder}/shim.so", "-xc", "-"], input=source, text=True, check=True)
    os.environ["LD_PRELOAD"] = f"{folder}/shim.so"


def call(*arguments, **environment):
    done = execute(*arguments, **environment)
    assert done.returncode == 0 and "cannot" not in done.stderr, done
    return done.stdout


def write(text):
    pathlib.Path(folder, "a.ini").write_text(text)


def rows(directory):
    with open(pathlib.Path(folder, directory, RESULTS), newline="") as file:
        return list(csv.DictReader(file))


def latest(parent="results"):
    return pathlib.Path(folder, parent, pathlib.Path(folder, parent, "latest").read_text().strip())


def test_latest_works_without_symbolic_links():
    preload(NO_LINKS)
    write(SIMULATED)
    call("run", "--no-plots", "a.ini")
    first = latest()
    call("run", "--no-plots", "a.ini", "--set", "seed=7")
    assert latest() != first
    for arguments in (), ("results/latest",), (f"{folder}/results/latest/",), (f"results/latest/{RESULTS}",):
        same(call("show", "--format", "csv", *arguments), call("show", "--format", "csv", latest()), arguments)
    call("run", "--no-plots", "--resume=results/latest")
    call("report")
    assert (latest() / "report.html").exists()

    call("compare", "--no-plots", "--by", "capacity", "results/latest")
    same((latest() / "by-capacity/manifest.json").read_text(), (latest() / "manifest.json").read_text())
    call("merge", "--no-plots", first, "results/latest")
    same(len(rows(latest())), 8)


def test_commands_that_read_their_own_runs_work_without_symbolic_links():
    preload(NO_LINKS)
    write("[scenario a]\nengine = null\nitems = 20\nrepetitions = 1\n")
    call("noise", "--pairs", "6", "a.ini")
    assert pathlib.Path(folder, "results/noise.csv").exists()
    with open(shutil.copy(PROGRAM, folder), "ab") as other_build:
        other_build.write(b"\0")
    execute("run", "--no-plots", "--baseline-build", other_build.name, "a.ini")
    same([row["status"] for row in rows(latest())], ["ok", "ok"])


def test_a_csv_file_named_latest_is_still_read():
    write(SIMULATED)
    call("run", "--no-plots", "--csv", "latest", "a.ini")
    same(call("show", "--format", "csv", "latest"), call("show", "--format", "csv", "results/latest"))


def test_tmpdir_replaces_a_read_only_tmp():
    script = ('mount --bind "$0" "$0" && mount --bind "$TMPDIR" "$TMPDIR" && for tmp in /tmp /var/tmp; do '
              'mount --rbind $tmp $tmp && mount -o remount,bind,ro $tmp || exit; done && cd "$0" && exec "$@"')
    confined = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, folder]
    if subprocess.run([*confined, "true"], capture_output=True).returncode != 0:
        raise Skip("cannot mount in a namespace")
    write("[defaults]\nitems = 10\nrepetitions = 1\n[scenario links]\nlink = curve, tls\n[scenario disk]\ndurability = process\n")
    done = subprocess.run([*confined, PROGRAM, "run", "a.ini"], capture_output=True, text=True)
    same((done.returncode, [row["status"] for row in rows("results/latest")]), (0, ["ok"] * 3), done)


def other_load(quiet, keys=""):
    write("[scenario a]\nproduce_time = 5 ms\nduration = 300 ms\nwarmup_time = 0\nrepetitions = 1\n" + keys)
    execute("run", "--no-plots", "a.ini", QUIET=str(quiet))
    row, = rows("results/latest")
    return float(row["others_cpu_ratio"]) > 0.4, "load: " in row["quality_reasons"]


def test_only_jobs_on_the_cpus_of_a_run_disturb_it():
    preload(BUSY_NODE)
    cpu = min(os.sched_getaffinity(0))
    same(other_load(cpu, f"worker_cpus = {cpu}\nserver_cpu = {cpu}\n"), (False, False), "the scenario chooses the CPU")
    os.sched_setaffinity(0, {cpu})
    same(other_load(cpu), (False, False), "the harness is confined to the CPU")
    same(other_load(cpu + 1), (True, True), "its own CPU is busy")


if __name__ == "__main__":
    main(in_folder)
