"""The batch script of docs/launching.md on a real Slurm: the job always ends, and its state is the run's result."""
import re
import sys

sys.dont_write_bytecode = True

from joining import WAITING_JOBS, Server
from runner import ROOT, main, same
from slurm import Slurm, need_slurm

BLOCKS = re.findall(r"```sh\n(.*?)```", (ROOT / "docs/launching.md").read_text(), re.S)
BATCH = next(block for block in BLOCKS if "#SBATCH" in block and "--gather" in block)
WORKER = next(block for block in BLOCKS if "# worker SERVER RANK" in block)


def submit(slurm, fault="", batch=BATCH):
    """Each worker runs the shell command `fault` before it joins."""
    worker = slurm.directory / "worker"
    worker.write_text(WORKER.replace("exec ", f"{fault}\nexec "))
    worker.chmod(0o755)
    return slurm.submit(batch)


def ends(slurm, job, state, text):
    same(slurm.wait(job), [state], slurm.output())
    assert text in slurm.output(), slurm.output()


def test_a_good_run_completes_and_has_a_time_limit():
    with Slurm() as slurm:
        job = submit(slurm)
        ends(slurm, job, "COMPLETED", "audit: passed")
        assert re.search(r"TimeLimit=\d", slurm.run("scontrol", "show", "job", job))


def test_a_worker_crashes():
    with Slurm() as slurm:
        crash = '[ $2 != 3 ] || { until grep -q " put item " slurm-*.out; do sleep 0.1; done; kill -KILL $$; } &'
        ends(slurm, submit(slurm, crash, BATCH.replace("--gather", "--gather --items 9999")), "FAILED", " put item ")


def test_no_worker_starts():
    with Slurm() as slurm:
        ends(slurm, submit(slurm, "exit 127"), "FAILED", "exit code 127")


def test_one_worker_does_not_start():
    with Slurm() as slurm:
        ends(slurm, submit(slurm, "[ $2 != 3 ] || exit 127"), "FAILED", "exit code 127")


def test_the_coordinator_fails_first():
    """Another server has the port, so the workers connect, and would wait there for ever."""
    with Slurm() as slurm, Server("tcp://127.0.0.1:5555"):
        ends(slurm, submit(slurm), "FAILED", "Address already in use")


if __name__ == "__main__":
    main(setup=need_slurm, jobs=WAITING_JOBS)
