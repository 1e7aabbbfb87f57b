"""The accuracy of the workers' sleeps. It depends on the kernel's scheduler, so it cannot be simulated and runs alone."""
import contextlib
import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from joining import Program, no_program_left, until
from runner import Skip, main
from test_proofs import read, results_of, scenario


def oversleep_ns():
    """Sleep as long as a worker does, and return how late this machine wakes the sleeper."""
    due_ns = time.monotonic_ns() + 10_000_000
    time.sleep(0.01)
    return time.monotonic_ns() - due_ns


def test_no_sleep_is_stretched_and_lag_is_small():
    """Workers must reduce their timer slack, because by default the kernel may prolong each sleep by 50 us."""
    text = "[scenario a]\nworkload = lock\nprocesses = 2\nmode = open\narrival = constant\nrate = 100/s\n" \
           "duration = {}\nwarmup_time = 0\n[suite]\nrepetitions = 1\n"
    with scenario(text.format("1 min")) as (folder, file):
        program = Program("performance_test", "run", "--no-plots", "-o", os.path.join(folder, "results"), file)

        def workers():
            found = []
            for pid in program.children():
                with contextlib.suppress(OSError), open(f"/proc/{pid}/comm") as comm:
                    if comm.read().strip() == "performance_tes":
                        with open(f"/proc/{pid}/timerslack_ns") as slack:
                            found.append(int(slack.read()))
            return found

        if os.geteuid() == 0:
            until(lambda: workers() == [1, 1], lambda: f"workers whose slack is 1 ns: {workers()} {program.ending}")
        else:
            until(program.children, "the start of the run")
        program.process.terminate()
        program.ends(143)
    with scenario(text.format("2 s")) as (folder, file), ThreadPoolExecutor() as pool:
        results, delays = pool.submit(results_of, folder, "results", file), []
        while not results.done():
            delays.append(oversleep_ns())
        row, = read(results.result())
        machine_ns = statistics.quantiles(delays, n=10)[-1]
        assert int(row["lag_p50_ns"]) < machine_ns + 1_000_000, (row["lag_p50_ns"], machine_ns)
    if os.geteuid() != 0:
        raise Skip("only root can read the workers' timer slack")


if __name__ == "__main__":
    main(no_program_left)
