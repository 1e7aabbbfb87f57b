"""`run --against` while other programs use the CPUs. The check is statistical, and takes minutes."""
import contextlib
import os
import subprocess

from checking import in_folder
from runner import die_with_parent, main
from test_against import LENIENT, against, both, column


@contextlib.contextmanager
def busy_loops(count, cpus):
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, sorted(allowed)[:cpus])
    loops = [subprocess.Popen(["sh", "-c", "while :; do :; done"], preexec_fn=die_with_parent) for _ in range(count)]
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)
        for loop in loops:
            loop.kill()
            loop.wait()


def test_other_load_does_not_end_the_turns():
    both(call="end = time.thread_time() + 0.0005\n        while time.thread_time() < end: pass")
    for loops, cpus, comparisons, allowed in (2, 2, 10, 1), (6, 1, 1, 0):
        with busy_loops(loops, cpus):
            reasons = []
            for _ in range(comparisons):
                against(*LENIENT, "--set", "duration=250ms", "--allow-undecided")
                reasons += set(column("pairing_reason")) - {""}
        assert len(reasons) <= allowed, reasons


if __name__ == "__main__":
    main(in_folder)
