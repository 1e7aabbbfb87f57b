"""For tests that run toy_program.py as an engine."""
import collections
import os
import shutil
import sys

from checking import execute, folder
from external_runs import check_status, TOY, read, write
from runner import same, true

PROGRAM = os.path.join(os.path.dirname(TOY), "toy_program.py")
COMMAND = f"{sys.executable} -S toy.py"
PROBE = "ffffffff"  # the start of a probe job
# A backlog keeps the consumers busy, so that each fault on a consumer interrupts a job.
FAULTS = ("consumers = 3; rate = 40/s; arrival = constant; producers = 1; consume_time = 80 ms; duration = 1.5 s; "
          "fault_interval = 50 ms; drain = 300 ms; ")


def declare(keys, command=COMMAND, engine="features = serverless, lock"):
    write("s/a.ini", f"[suite]; repetitions = 1; [engine toy]; command = {command}; {engine}; [scenario a]; engine = toy; {keys}\n"
          .replace("; ", "\n"))
    write("s/log", "")
    shutil.copy(PROGRAM, f"{folder}/s/toy.py")


def harness(*words, status=0, **environment):
    done = execute(*words, **environment)
    same(done.returncode, status, done.stdout + done.stderr)
    return " ".join((done.stdout + done.stderr).split())


def run(*declaration, status=0, **environment):
    declare(*declaration)
    check_status(execute("run", "-o", "out", "--no-plots", "s/a.ini", **environment), status, declaration[0])
    same([pid for pid in logged("pid") if os.path.exists(f"/proc/{pid}/exe")], [], "processes outlived the run")
    return read()


def logged(event):
    """Count the program's log lines for an event, except those about probe jobs."""
    with open(f"{folder}/s/log") as file:
        return collections.Counter(line[len(event):].strip() for line in file
                                   if line.startswith(event + " ") and not line.startswith(f"{event} {PROBE}"))


def contains(text, *parts):
    true(all(part in text for part in parts), f"{parts} not in {text!r}")


def counts_match_the_log(row):
    """The log itself is uncertain about a job if the program died between the reply and its log line, or during the put."""
    done = logged("done")
    uncertain = (logged("replied") - done).total()
    missed_losses = len(logged("put") - done) - int(row["jobs_lost"])
    extra_repeats = int(row["jobs_repeated"]) - (done.total() - len(done))
    true(0 <= missed_losses <= uncertain + int(row["items_unknown"]) and 0 <= extra_repeats <= uncertain,
         (missed_losses, extra_repeats, uncertain, row))
