"""configs/frameworks.ini and its adapters, as installed, and the code of docs/frameworks.md."""
import collections
import csv
import functools
import importlib.util
import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import venv
from pathlib import Path

from checking import PROGRAM
from external_runs import cells, code_blocks
from program_runs import PROBE
from runner import ROOT, Skip, main, same, true

PAGE = "docs/frameworks.md"
PYTHON_LOG = '''def log(name, job):
    with open(name, "a") as file:
        file.write(job + "\\n")
def handler(job):
    log("started", job)
    call(job)
    log("finished", job)
def call('''
# The edits that make each adapter log its jobs in the files "enqueued", "started" and "finished".
LOGGING = {
    "celery": {"def call(": PYTHON_LOG, "task(call)": "task(handler)", "delay(job)": 'delay(job); log("enqueued", job)'},
    "rq": {"def call(": PYTHON_LOG, "__main__.call": "__main__.handler", "else None)": 'else None); log("enqueued", job)'},
    "sidekiq": {"def call(": 'def log(name, job) = File.write(name, job + "\\n", mode: "a")\ndef call(',
                "call(job)": '(log("started", job); call(job); log("finished", job))',
                "async(job)": 'async(job); log("enqueued", job)'},
    "bullmq": {"const handle": 'const log = (name, job) => require("fs").appendFileSync(name, job + "\\n");\nconst handle',
               "call(job.data)": '(log("started", job.data), call(job.data).then(() => log("finished", job.data)))',
               '"job", job)': '"job", job).then(() => log("enqueued", job))'},
}
BUSY = ["consumers=2", "fault_interval=700ms"]  # the consumers are then rarely idle


def in_own_directory(test):
    """The cases mostly wait for redeliveries, so they run in parallel."""
    if shutil.which("redis-server") is None:
        raise Skip("redis-server is not installed")
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        os.environ["TMPDIR"] = directory  # a killed Celery leaves its temporary directory behind
        test()


def run(arguments, settings, statuses=("ok", "not supported"), **environment):
    done = subprocess.run([PROGRAM, *arguments, "--no-plots", *(f"--set={setting}" for setting in settings)],
                          capture_output=True, text=True, env={**os.environ, **environment})
    results = Path("results/latest/performance_results_distributed.csv")
    rows = list(csv.DictReader(results.read_text("utf-8").splitlines())) if results.exists() else []
    true(rows and all(row["status"] in statuses for row in rows), done.stdout + done.stderr)
    return rows


def install():
    subprocess.run(["make", "-s", "install-docs", f"PREFIX={Path.cwd()}"], cwd=ROOT,
                   env=os.environ | {"MAKEFLAGS": ""}, check=True)
    return Path("share/dmonitor/configs")


def take_log(path):
    jobs = collections.Counter(job for job in path.read_text().split() if not job.startswith(PROBE))
    path.unlink()
    return jobs


def counts_equal_the_log(name, losses, *settings):
    configs = install()
    adapter, = configs.glob(f"engines/{name}_worker.*")
    for old, new in LOGGING[name].items():
        same(adapter.read_text().count(old), 1, old)
        adapter.write_text(adapter.read_text().replace(old, new))
    # A run is repeated, with more time, only if all faults miss the jobs.
    for seconds in 10, 20, 40:
        row, = run(["run", "-s", name, configs / "frameworks.ini"], [*BUSY, f"duration={seconds}s", *settings],
                   NODE_PATH=f"{ROOT}/build/node/node_modules")
        if row["status"] == "not supported":
            raise Skip(row["status_reason"])
        enqueued, started, finished = (take_log(configs / event) for event in ("enqueued", "started", "finished"))
        lost = enqueued.keys() - finished.keys()
        # A kill can fall between a handler's reply and its log line, or between a put's log line and its confirmation.
        missed, extra = len(lost) - int(row["jobs_lost"]), int(row["jobs_repeated"]) - (finished.total() - len(finished))
        true(min(missed, extra) >= 0 and missed + extra <= (row["faults"] != "terminate"),
             f"the log has {missed} more losses and {extra} fewer repeats than the results, after {row['faults_done']} faults")
        true(re.match(rf"{name} \d+\.\d", row["engine_version"].lower()) and row["jobs_unknown"] == "0", row)
        # Kombu requeues a killed child's job, and only then deletes its record, which may already be the next worker's.
        if name == "celery" and row["faults"] == "oom" and losses == NONE:
            lost = {job for job in lost if started[job] < 2}
        true(len(lost & started.keys()) < losses.stop and (losses != NONE or not lost), f"too many jobs were lost: {lost}")
        # A terminated worker finishes its job, so only the harness knows whether the signal arrived during one.
        if started - finished if row["faults"] != "terminate" else int(row["faults_on_jobs"]):
            return true(len(lost) >= losses.start, "no job was lost")
    raise AssertionError("no fault hit a job")


# How many jobs may be lost after their handler has started. Celery and RQ lose a job if they are killed right after a fetch, which
# can also be that of a redelivery.
NONE, RARE, SOME = range(1), range(2), range(1, 100)
CASES = {
    "rq_retries_killed_jobs": ("rq", RARE, "faults=kill", "engine_options=retries=3"),
    "rq_does_not_finish_killed_jobs": ("rq", SOME, "faults=kill", "engine_options=retries=0", "drain=3s"),
    "celery_loses_killed_jobs": ("celery", SOME, "faults=kill", "engine_options=acks_late=no"),
    "celery_redelivers_with_late_acks": ("celery", RARE, "faults=kill", "engine_options=acks_late=yes"),
    "celery_loses_the_job_of_a_killed_child": ("celery", SOME, "faults=oom", "engine_options=acks_late=no", "drain=3s"),
    "celery_requeues_the_job_of_a_killed_child": ("celery", NONE, "faults=oom", "engine_options=acks_late=yes"),
    "sidekiq_loses_killed_jobs": ("sidekiq", SOME, "faults=kill"),
    "sidekiq_finishes_its_jobs_when_terminated": ("sidekiq", NONE, "faults=terminate"),
    "bullmq_redelivers_killed_jobs": ("bullmq", NONE, "faults=kill", "engine_options=close=no stalls=3"),
    "bullmq_closes_when_terminated": ("bullmq", NONE, "faults=terminate", "engine_options=close=yes stalls=1"),
}


def test_bullmq_5_7_13_stops_taking_jobs_and_5_7_14_does_not():
    """Run the manual's command. The bug needs an idle worker that cannot reconnect for 6 s."""
    command = shlex.split(code_blocks(PAGE, "sh")[2].replace("\\\n", ""))[1:]
    for version, status in ("5.7.13", "failed"), ("5.7.14", "ok"):
        modules = ROOT / f"build/bullmq-{version}/node_modules"
        if not (modules.parent / "installed").exists():
            raise Skip(f"BullMQ {version} is not installed")
        row, = run(command, [], [status], NODE_PATH=str(modules))
        same(cells([row], "engine_version", "faults", "consumers"), [(f"BullMQ {version}", "refuse", "4")])
        same(int(row["consumers_stuck"]) > 0, status == "failed", row["status_reason"])
    same(json.loads(Path("results/latest/answer.json").read_text())["verdict"], "PASS")


def test_the_examples_use_the_active_virtual_environment():
    venv.create("env")
    packages, = Path("env").glob("lib/*/site-packages")
    for name in "celery", "rq", "redis":
        (packages / f"{name}.py").write_text("exit('imported from the environment')")
    for active in {"VIRTUAL_ENV": os.path.abspath("env")}, {"PATH": f"{os.path.abspath('env/bin')}:{os.environ['PATH']}"}:
        for row in run(["run", "frameworks", "-s", "celery", "-s", "rq"], ["faults=kill"], ["failed"], **active):
            true("imported from the environment" in row["status_reason"], row["status_reason"])


def test_a_missing_framework_is_not_supported_and_names_its_package():
    Path("sitecustomize.py").write_text("import sys\nsys.modules.update(celery=None, rq=None)\n")
    rows = run(["run", install() / "frameworks.ini"], ["faults=kill"],
               PYTHONPATH=os.getcwd(), RUBYOPT="--disable-gems", NODE_OPTIONS="--no-global-search-paths")
    packages = {"celery": "python3-celery", "rq": "python3-rq", "sidekiq": "ruby-sidekiq", "bullmq": "bullmq@"}
    same(set(cells(rows, "engine", "status")), {(name, "not supported") for name in packages})
    for name, reason in cells(rows, "engine", "status_reason"):
        true(packages[name] in reason, reason)


def test_resume_refuses_an_edited_adapter():
    configs = install()
    for name in LOGGING:
        adapter, = configs.glob(f"engines/{name}_worker.*")
        adapter.write_text("process.exit(127)" if name == "bullmq" else "exit(127)")  # ends the run at once
        run(["run", "-s", name, configs / "frameworks.ini"], ["faults=kill", "consumers=1", "engine_options=none"])
        adapter.write_text(adapter.read_text() + "\n")
        done = subprocess.run([PROGRAM, "run", "--resume", "results/latest"], capture_output=True, text=True)
        true(done.returncode == 2 and "has changed" in done.stderr, (name, done.stderr))


def test_the_manual_leads_from_an_application_to_the_table():
    if importlib.util.find_spec("celery") is None:
        raise Skip("python3-celery is not installed")
    Path("tasks.py").write_text('from celery import Celery\napp = Celery("tasks", broker="memory://")\n'
                                'app.conf.broker_read_url = app.conf.broker_write_url = "memory://"\n')
    Path("adapter.py").write_text(code_blocks(PAGE, "python")[0])
    Path("mine.ini").write_text(code_blocks(PAGE, "ini")[0])
    copy, measure = (shlex.split(line.replace("~/dmonitor", shlex.quote(str(ROOT))), comments=True)
                     for line in code_blocks(PAGE, "sh")[1].splitlines())
    subprocess.run(copy, check=True)
    rows = run(measure[1:], ["consumers=2", "duration=4s", "drain=2s"], PATH="/usr/bin:" + os.environ["PATH"])
    same(cells(rows, "faults", "status"), [("kill", "ok"), ("terminate", "ok")])
    true(all(row["engine_version"].startswith("Celery ") for row in rows), rows)
    true(all(int(row["faults_done"]) > 0 and int(row["items"]) > 0 for row in rows), rows)


if __name__ == "__main__":
    main(in_own_directory, {name: functools.partial(counts_equal_the_log, *case) for name, case in CASES.items()}, jobs=3)
