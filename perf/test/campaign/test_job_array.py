"""The commands of docs/shards.md, with a real Slurm and GNU parallel."""
import re
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True

from joining import until
from runner import ROOT, Skip, main, same
from slurm import Slurm, need_slurm

MANUAL = (ROOT / "docs/shards.md").read_text()
SCRIPT, SUBMIT, PARALLEL = re.findall(r"```sh\n(.*?)```", MANUAL, re.S)
RESUBMIT = re.search(r"`(sbatch [^`]*--array=2[^`]*)`", MANUAL)[1]
RESULTS = "performance_results_distributed.csv"
MATRIX = "[scenario a]\nclock = virtual\nitems = 100\nrepetitions = 2\ncapacity = 1, 2, 4, 8\nconsume_time = exp(1 ms)\n"
# Adds a long pause after the first run of task 2, so that it is certain to be cancelled halfway.
PAUSING = '#!/bin/sh\n[ "$SLURM_ARRAY_TASK_ID" != 2 ] || set -- "$@" --set cooldown=100s\nexec {} "$@"\n'


def prepare(slurm):
    """Returns the table of an undivided run."""
    (slurm.directory / "matrix.ini").write_text(MATRIX)
    slurm.run("performance_test", "run", "--no-plots", "-o", "whole", "matrix.ini")
    return (slurm.directory / "whole/latest/table.csv").read_text()


def test_a_cancelled_task_is_named_and_resumed():
    with Slurm() as slurm:
        table, place = prepare(slurm), slurm.directory
        second, wrapper = place / "parts/2/latest", place / "performance_test"
        (place / "shard.sbatch").write_text(SCRIPT)
        wrapper.write_text(PAUSING.format(shutil.which(wrapper.name, path=slurm.env["PATH"])))
        wrapper.chmod(0o755)
        user = subprocess.Popen(["sh", "-c", SUBMIT], cwd=place, env=slurm.env, stdout=subprocess.PIPE, text=True)
        until(lambda: second.exists() and (second / RESULTS).read_text().count("\n") == 2, slurm.output)
        kept = (second / RESULTS).read_text()
        shutil.copy(place / "parts/1/latest/resolved.ini", second)  # without the pause
        job = slurm.run("squeue", "--noheader", "--format=%F").split()[0]
        slurm.run("scancel", f"{job}_2")
        output = user.communicate()[0]
        same(slurm.wait(job), ["COMPLETED", "CANCELLED", "COMPLETED", "COMPLETED"], slurm.output())
        assert user.returncode == 1 and "Shard 2 of 4 is unfinished" in output, output

        wrapper.unlink()
        output = slurm.run("sh", "-ec", f"{RESUBMIT}\n{SUBMIT.splitlines()[-1]}")
        assert "PASS  8 of 8 runs" in output and (second / RESULTS).read_text().startswith(kept), output
        same((place / "results/latest/table.csv").read_text(), table)
        assert (place / "results/latest/report.html").exists()


def test_gnu_parallel():
    if not shutil.which("parallel"):
        raise Skip("GNU parallel is not installed")
    with Slurm() as slurm:
        table = prepare(slurm)
        slurm.run("sh", "-ec", PARALLEL)
        same((slurm.directory / "results/latest/table.csv").read_text(), table)


if __name__ == "__main__":
    main(setup=need_slurm)
