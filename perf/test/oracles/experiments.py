"""Random simulated systems, and the experiments that change them. A system is a dictionary of scenario keys, in seconds."""
import csv
import json
import os
import pathlib
import random

from checking import execute, folder
from runner import true

SEED = int(os.environ.get("ORACLE_SEED", 1))
SERVER_COSTS = dict(cost_server_message=5e-6, cost_server_kib=3e-7, cost_commit=4e-6, cost_commit_change=5e-7, cost_sync=2e-4)
CLIENT_COSTS = dict(cost_client_message=7e-6, cost_wakeup=6e-5)
WORK = "produce_time", "consume_time", "think", "hold"
TIMES = {*WORK, *SERVER_COSTS, *CLIENT_COSTS, "rtt", "duration", "warmup_time", "drain", "max_lag", "poll_interval", "tenure"}
SUITE_SIZE = 100


def value_text(system, key):
    value = system[key]
    if key == "rate":
        return f"{value:.4f}/s"
    if key not in TIMES or isinstance(value, str):
        return str(value)
    time = f"{round(value * 1e9)} ns"
    return f"exp({time})" if key in WORK and system.get("random") else time


def text_of(system):
    if system.get("storage") != "server" and "engine" not in system:
        system = dict(exit="async", lend="no") | system
    return "".join(f"{key} = {value_text(system, key)}\n" for key in system if key != "random" and system[key])


def run_suite(systems):
    pathlib.Path(folder, "a.ini").write_text(
        f"[suite]\nseed = {SEED}\nrepetitions = 1\n[defaults]\nclock = virtual\nlease = 1 h\ntimeout = 24 h\n" +
        "".join(f"[scenario s{i}]\n{text_of(system)}" for i, system in enumerate(systems)))
    done = execute("run", "--no-plots", "--progress=never", "a.ini")
    true(done.returncode == 0, done.stderr[-2000:] + done.stdout[:2000])
    results = pathlib.Path(folder, "results/latest")
    rows = {row["scenario"]: row for row in csv.DictReader((results / "performance_results_distributed.csv").open())}
    claims = json.loads((results / "answer.json").read_text())["claims"]
    overloaded = {claim["scenario"] for claim in claims if claim["kind"] == "overload"}
    return [rows[f"s{i}"] | {"called_overloaded": f"s{i}" in overloaded} for i in range(len(systems))]


def run(systems):
    """The CSV row of each system. `called_overloaded` is what the answer says about it."""
    return [row for first in range(0, len(systems), SUITE_SIZE) for row in run_suite(systems[first:first + SUITE_SIZE])]


def throughput(row):
    """Items or lock operations per second."""
    return float(row["items_per_second"] or row["ops_per_second"] or "nan")


def is_lock(system):
    return "processes" in system


def round_trip(system):
    costs = SERVER_COSTS | CLIENT_COSTS | system
    journal = {"none": 0, "process": costs["cost_commit"], "full": costs["cost_commit"] + costs["cost_sync"]}[system["journal"]]
    return system["rtt"] + 2 * (costs["cost_server_message"] + costs["cost_client_message"] + costs["cost_wakeup"]) + journal


def pace(system):
    """Roughly the time between two items or lock operations, from which the length of a run follows."""
    call, server = round_trip(system) + system.get("poll_interval", 0), 4 * system["cost_server_message"]
    if is_lock(system):
        use = system["hold"] + call
        return max((system["think"] + use) / system["processes"], use / system["monitors"], server)
    batch = min(system.get("batch", 1), system["capacity"])
    return max((system["produce_time"] + call / batch) / system["producers"], server / batch,
               (system["consume_time"] + call / batch) / system["consumers"], 0 if system["storage"] == "server" else 2.5 * call)


def draw_system(rng):
    def work():
        return rng.choice([0, 0, 3e-4, 1e-3, 4e-3, 1e-2, 5e-2])

    system = dict(rtt=rng.choice([1e-4, 3e-4, 1e-3, 1e-2]), cost_server_message=rng.choice([5e-6, 5e-6, 5e-6, 1e-4, 2.5e-4]),
                  journal=rng.choice(["none", "none", "none", "process", "full"]), random=rng.random() < 0.5)
    if rng.random() < 0.3:
        system |= dict(workload="lock", processes=rng.choice([1, 2, 4, 8, 32]), monitors=rng.choice([1, 1, 1, 2, 8]),
                       hold=work(), think=work())
    else:
        system |= dict(producers=rng.choice([1, 2, 4, 8]), consumers=rng.choice([1, 2, 4, 8]), produce_time=work(),
                       consume_time=work(), capacity=rng.choice([1, 3, 10, 100]),
                       storage=rng.choice(["shared_memory", "variables", "server", "server"]))
    variant = rng.random()
    if system.get("storage") == "server":
        if variant < 0.3:
            system |= dict(batch=rng.choice([2, 8]), ack=rng.choice(["no", "yes"]))
    elif variant < 0.2:
        system["exit"] = "confirmed"
    elif variant < 0.26 and (system.get("hold") or not is_lock(system)):
        system["lend"] = "yes"
    elif variant < 0.32:
        system |= dict(engine="monitor-poll", poll_interval=2e-3)
    elif variant > 0.6 and system.get("storage") == "shared_memory":
        system["lend"] = "adaptive"
    return system


def draw_systems(count):
    return [draw_system(random.Random(f"{SEED} {i}")) for i in range(count)]


def closed_loop(system, items=800):
    duration = items * pace(system) * system.get("batch", 1) ** 0.5
    return system | dict(duration=duration, warmup_time=duration / 2, drain=duration)


def relieved(system, resources):
    """The system with twice the workers or capacity, or half the cost of the server, or of the monitor's hold and handover."""
    changed = SERVER_COSTS | CLIENT_COSTS | system
    halved = {key for key in SERVER_COSTS if "server" in resources or "monitor" in resources}
    if "monitor" in resources:
        halved |= {*CLIENT_COSTS, "rtt", "hold", "poll_interval"} & set(changed)
    doubled = {"producers", "consumers", "processes", "capacity"} & set(resources)
    return changed | {key: changed[key] / 2 for key in halved} | {key: changed[key] * 2 for key in doubled}


def resources_of(system):
    if is_lock(system):
        return ["processes", "monitor", "server"]
    return ["producers", "consumers", "capacity", "server"] + ["monitor"] * (system["storage"] != "server")
