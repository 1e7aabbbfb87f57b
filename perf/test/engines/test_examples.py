"""The engines in configs/engines, and the code and commands of docs/engines.md."""
import os
import pathlib
import shlex
import shutil
import subprocess

from checking import execute, folder, in_folder
from external_runs import TOY, cells, code_blocks, read, run, write
from runner import ROOT, Skip, main, same, true

EXAMPLES = ROOT / "configs/engines"
PAGE = "docs/engines.md"


def succeed(*arguments, **environment):
    done = execute(*arguments, **environment)
    same(done.returncode, 0, done.stdout + done.stderr)
    return done.stdout


def test_the_manual_leads_to_a_chart_and_to_lost_jobs():
    write("jobs.py", code_blocks(PAGE, "python")[0])
    write("jobs.ini", code_blocks(PAGE, "ini")[0])
    measure, kill, show = (shlex.split(line)[1:] for line in "".join(code_blocks(PAGE, "sh")).splitlines())
    succeed(*measure)
    same(cells(read("results/latest"), "engine_options", "audit"), [("poll_ms=1", "ok"), ("poll_ms=20", "ok")])
    true(os.path.exists(f"{folder}/results/latest/charts/items.png"), "the chart is missing")
    succeed(*kill, "--no-plots", "--set", "consume_time=20ms")  # so that a killed consumer always has a job
    row, = read("results/latest")
    true(0 < int(row["jobs_lost"]) <= int(row["faults_kill"]), row)
    true(f" {row['jobs_lost']} / 0 ({row['faults_done']})" in succeed(*show), "the table lacks the count")


def test_the_manuals_launch_starts_a_server():
    if shutil.which("beanstalkd") is None:
        raise Skip("beanstalkd is not installed")
    write("e.py", code_blocks(PAGE, "python")[2] + "class Client:\n    def __init__(self, setup):\n"
          "        socket.create_connection((setup.host, setup.port)).close()\n    lock = unlock = lambda self: None\n")
    run("workload = lock; processes = 1; duration = 50 ms; warmup_time = 0", "lock", "e.py")


def test_a_launched_server_is_kept_unless_a_run_needs_another():
    write("e.py", pathlib.Path(TOY).read_text("utf-8") + f"""
def launch(place, log, original=launch):
    with open("{folder}/launches", "a") as file:
        print(place.clients, place.durability, file=file)
    return original(place, log)
""")
    run("items = 2; consumers = 2, 1, 3; [scenario b]; items = 2; durability = process", "ack", "e.py")
    same(pathlib.Path(folder, "launches").read_text().splitlines(), ["3 default", "4 default", "2 process"])


def test_the_posix_queue_is_ordered_removed_and_reports_its_limits():
    shutil.copytree(EXAMPLES, folder, dirs_exist_ok=True)
    subprocess.run(["cc", "-Wall", "-Wextra", "-Werror", "-shared", "-fPIC", "-I", ROOT / "perf/engines", "-o", "posix_mq.so",
                    "posix_mq.c"], cwd=folder, check=True)
    succeed("run", "-o", "out", "--no-plots", "--repetitions", "1", "--set", "duration=100ms", "-s", "posix_mq", "examples.ini")
    same(cells(read(), "engine", "audit"), [("posix_mq", "ok")])
    rows = run("consumers = 3; items = 300; capacity = 2, 1000000", "serverless, bounded, ordered", "posix_mq.so")
    same([row["status"] for row in rows], ["ok", "not supported"])
    true("/proc/sys/fs/mqueue" in rows[1]["status_reason"], rows[1]["status_reason"])


if __name__ == "__main__":
    main(in_folder)
