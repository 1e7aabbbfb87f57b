"""The example engines for RabbitMQ and PostgreSQL, with their private servers and credentials from the environment."""
import importlib.util
import os
import re

from checking import in_folder
from external_runs import cells, run
from runner import ROOT, Skip, main, same, true

JOBS = "consumers = 4; items = 100"
FAULTS = "consumers = 4; ack = yes; arrival = constant; rate = 100/s; consume_time = 20 ms; duration = 1 s; drain = 1 s"


def keeps_its_jobs(file, module, directory, options, **environment):
    if not os.path.exists(directory) or importlib.util.find_spec(module) is None:
        raise Skip(f"{directory} or python3-{module} is not installed")
    rows = run(f"{JOBS}; [scenario ack]; {JOBS}; ack = yes; engine_options = {options}; "
               f"[scenario faults]; {FAULTS}; fault_interval = 200 ms; faults = kill, cut, server; "
               f"[scenario typo]; {JOBS}; engine_options = typo=1", "ack", ROOT / "configs/engines" / file, status=1, **environment)
    same(cells(rows, "status", "jobs_lost"), [("ok", "0")] * 5 + [("failed", "")], str(cells(rows, "status_reason")))
    same(cells(rows[:2], "items"), [("100",)] * 2)
    true(all(re.fullmatch(r"(RabbitMQ|PostgreSQL) \d\S+", row["server_version"]) for row in rows), cells(rows, "server_version"))
    for row, kind in zip(rows[2:-1], ("kill", "cut", "server"), strict=True):
        true(int(row[f"faults_{kind}"]) > 0 and int(row["items"]) > 0, f"no {kind} fault or no load: {row}")
    true("cannot use typo" in rows[-1]["status_reason"], rows[-1]["status_reason"])


def test_rabbitmq_keeps_its_jobs():
    keeps_its_jobs("rabbitmq.py", "pika", "/usr/lib/rabbitmq", "prefetch=20",
                   RABBITMQ_USER="ann", RABBITMQ_PASSWORD="secret", RABBITMQ_VHOST="jobs")


def test_skip_locked_keeps_its_jobs():
    keeps_its_jobs("skip_locked.py", "psycopg2", "/usr/lib/postgresql", "none", PGUSER="ann", PGDATABASE="jobs")


if __name__ == "__main__":
    main(in_folder)
