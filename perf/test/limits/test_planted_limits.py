#!/usr/bin/python3
"""Limits that are planted in real runs. Those that consist of sleeps show on a busy machine too; the others need idle CPUs."""
import os
import shutil
import subprocess

from checking import execute, folder, in_folder
from external_runs import TOY, read, write
from runner import BUILD, Skip, main, same, true

FIRST_CPU, LAST_CPU = min(os.sched_getaffinity(0)), max(os.sched_getaffinity(0))
SLOW_GET = """import time
import toy
from toy import launch


class Client(toy.Client):
    def get(self, timeout):
        time.sleep(0.05)
        return super().get(timeout)
"""


def run(keys, engine=""):
    write("a.ini", f"[suite]; repetitions = 1; {engine}; [scenario a]; duration = 1 s; warmup_time = 500 ms; {keys}\n"
          .replace("; ", "\n"))
    done = execute("run", "-o", "out", "--no-plots", "a.ini")
    same(done.returncode, 0, done.stdout + done.stderr)
    return read()[0]


def names(row, resource):
    same(row["limited_by"], resource, {name: cell for name, cell in row.items() if name.endswith("_ratio") and cell})


def undisturbed(row):
    if float(row["others_cpu_ratio"] or 1) + float(row["host_steal_ratio"] or 0) > 0.1:
        raise Skip("other programs use the CPUs")
    return row


def test_the_work_of_each_role():
    names(run("producers = 2; consumers = 2; produce_time = 40 ms"), "producers")
    names(run("producers = 2; consumers = 2; consume_time = 40 ms; capacity = 2"), "consumers")
    names(run("workload = lock; processes = 2; think = 40 ms"), "processes")


def test_the_monitor_behind_a_network():
    row = run("producers = 4; consumers = 4; rtt = 20 ms")
    names(row, "monitor")
    true(float(row["monitor_busy_ratio"]) > 0.85 and float(row["server_load_ratio"]) < 0.5, row)


def test_the_lock_of_another_engine():
    names(run("engine = local; workload = lock; processes = 4; hold = 20 ms"), "monitor")


def test_contention_for_a_mutex_does_not_ask_for_more_cpus():
    row = run("engine = local; workload = lock; processes = 4")
    true("cpu" not in row["limited_by"].split("+"), row["limited_by"])


def test_the_slow_get_of_an_external_engine():
    shutil.copy(TOY, f"{folder}/toy.py")
    write("slow.py", SLOW_GET)
    row = run("engine = slow; engine_options = bounded=1; producers = 2; consumers = 2; capacity = 4",
              "[engine slow]; file = slow.py; features = bounded")
    names(row, "consumers")
    same(row["limit_remedy"], "add consumers, unless the calls queue inside the engine")
    true(float(row["consumer_call_ratio"]) > 0.8, row)
    true(float(undisturbed(row)["producer_wait_ratio"]) > 0.5, row)  # a wait for a CPU counts as time in the call


def test_the_cpus():
    names(undisturbed(run(f"storage = server; consumers = 4; consume_time = 5 ms; work = cpu; worker_cpus = {FIRST_CPU}")), "cpu")


def test_a_cpu_that_another_program_uses_too():
    with subprocess.Popen(["sh", "-c", "while :; do :; done"]) as rival:
        try:
            os.sched_setaffinity(rival.pid, {FIRST_CPU})
            row = run(f"storage = server; consumers = 2; consume_time = 20 ms; work = cpu; worker_cpus = {FIRST_CPU}")
        finally:
            rival.kill()
    if not row["others_cpu_ratio"] or float(row["host_steal_ratio"] or 0) > 0.02 or float(row["consumer_work_ratio"]) < 0.7:
        raise Skip("the machine disturbed the run in another way")
    names(row, "cpu")


def test_cpus_that_other_programs_take_from_the_owner_of_a_monitor():
    rivals = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(6)]
    try:
        for rival in rivals:
            os.sched_setaffinity(rival.pid, {FIRST_CPU})
        rows = [run(f"consumers = 4; produce_time = 0; consume_time = 1 ms; work = cpu; worker_cpus = {FIRST_CPU}; "
                    f"server_cpu = {FIRST_CPU}") for _ in range(3)]
    finally:
        for rival in rivals:
            rival.kill()
            rival.wait()
    if not all(row["others_cpu_ratio"] and row["cpu_wait_ratio"] for row in rows):
        raise Skip("the kernel does not report the waits for a CPU")
    true(all("cpu" in row["limited_by"].split("+") for row in rows), [row["limited_by"] for row in rows])


def test_a_redis_server_on_one_cpu():
    if FIRST_CPU == LAST_CPU or not shutil.which("redis-server") or not os.path.exists(f"{BUILD}/engines/redis.so"):
        raise Skip("Redis is not installed, or there is only one CPU")
    row = undisturbed(run("engine = redis; producers = 4; consumers = 4; batch = 1000; capacity = 4000; ack = yes; payload = 8 B; "
                          f"server_cpu = {FIRST_CPU}; worker_cpus = {LAST_CPU}"))
    # The workers need about three quarters of their own CPU, which on some machines makes that a limit too.
    names(row, "server+cpu" if "cpu" in row["limited_by"] and float(row["cpu_busy_ratio"]) > 0.7 else "server")


def test_a_spinning_server_is_not_saturated():
    row = undisturbed(run("storage = server; rtt = none; produce_time = 20 us; work = cpu"))
    true(not {"server", "cpu"} & set(row["limited_by"].split("+")), row)


main(in_folder)
