"""Utilisation refers to the CPUs that the processes can use. The checks divide CPU times, so they also hold on a busy machine."""
import os
import shutil
import subprocess

from checking import PROGRAM, folder, in_folder
from external_runs import read, write
from runner import BUILD, Skip, main, same, true

FIRST, LAST = min(os.sched_getaffinity(0)), max(os.sched_getaffinity(0))
TIMED = "duration = 200 ms; warmup_time = 0"
# Gives a private mount namespace a quota of half a CPU, for both generations of cgroups, which the kernel does not enforce.
HALF_A_CPU = ["unshare", "--map-root-user", "--mount", "sh", "-ec", """
    mount -t tmpfs none /sys/fs/cgroup; echo 50000 100000 >/sys/fs/cgroup/cpu.max
    for name in cpu cpu,cpuacct cpuacct,cpu; do
        mkdir /sys/fs/cgroup/$name
        echo 50000 >/sys/fs/cgroup/$name/cpu.cfs_quota_us; echo 100000 >/sys/fs/cgroup/$name/cpu.cfs_period_us
    done; exec "$@" """, "sh"]


def harness(keys, *arguments, within=()):
    write("a.ini", f"[suite]; repetitions = 1; [scenario a]; {keys}\n".replace("; ", "\n"))
    done = subprocess.run([*within, PROGRAM, *arguments, "a.ini"], cwd=folder, capture_output=True, text=True)
    same(done.returncode, 0, done.stdout + done.stderr)
    return done.stdout


def run(keys, within=()):
    harness(f"{TIMED}; {keys}", "run", "-o", "out", "--no-plots", within=within)
    return read()[0]


def used(row, *columns):
    return sum(float(row[column]) for column in columns) / (float(row["total_duration_s"]) * 1e9)


def has_share(row, column, expected):
    true(abs(float(row[column]) - min(expected, 1)) < 0.002, (column, row[column], expected))


def need_two_cpus():
    if FIRST == LAST:
        raise Skip("there is only one CPU")


def need_redis():
    if not shutil.which("redis-server") or not os.path.exists(f"{BUILD}/engines/redis.so"):
        raise Skip("Redis is not installed")


def test_a_cpu_of_the_server_and_the_workers_counts_once():
    need_two_cpus()
    need_redis()
    both = f"{FIRST},{LAST}"
    for server, workers, worker_cpus, all_cpus in ((LAST, f"{LAST},{LAST}", 1, 1), (LAST, both, 2, 2), (both, LAST, 1, 2),
                                                   (FIRST, LAST, 1, 2)):
        row = run(f"engine = redis; produce_time = 1 ms; server_cpu = {server}; worker_cpus = {workers}")
        has_share(row, "cpu_busy_ratio",
                  max(used(row, "workers_cpu_ns") / worker_cpus, used(row, "workers_cpu_ns", "server_cpu_ns") / all_cpus))


def test_the_cpus_of_the_proxy_do_not_hide_a_shared_cpu():
    need_two_cpus()
    need_redis()
    row = run(f"engine = redis; rtt = 1 ms; server_cpu = {LAST}; worker_cpus = {LAST}")
    true(float(row["cpu_busy_ratio"]) > used(row, "workers_cpu_ns", "server_cpu_ns") - 0.002, row)


def test_a_list_counts_as_the_kernel_applies_it():
    need_two_cpus()
    for listed, cpus in (f"{LAST},1022-1023", 1), (f"{FIRST},{LAST}", 2), ("any", 1):
        row = run(f"engine = local; produce_time = 1 ms; work = cpu; worker_cpus = {listed}",
                  ["taskset", "-c", str(FIRST)] if "1023" not in listed else [])
        has_share(row, "cpu_busy_ratio", used(row, "workers_cpu_ns") / cpus)


def test_a_quota_limits_the_server_the_workers_and_the_plan():
    need_redis()
    if subprocess.run([*HALF_A_CPU, "true"], capture_output=True).returncode != 0:
        raise Skip("cannot mount in a namespace")
    row = run("engine = redis; produce_time = 1 ms", HALF_A_CPU)
    has_share(row, "server_load_ratio", used(row, "server_cpu_ns") / 0.5)
    has_share(row, "cpu_busy_ratio", used(row, "workers_cpu_ns", "server_cpu_ns") / 0.5)
    plan = harness("consumers = 100; items = 1000; consume_time = 1 s; work = cpu; timeout = 1 h", "plan", within=HALF_A_CPU)
    true("33 min 20 s" in plan, plan)


def test_a_closed_loop_that_fills_its_only_cpu_is_limited_by_it():
    harness(f"duration = 700 ms; warmup_time = 0; storage = server; capacity = 1000; server_cpu = {LAST}; worker_cpus = {LAST}",
            "run", "-o", "out", "--no-plots")
    row = read()[0]
    if used(row, "workers_cpu_ns", "server_cpu_ns") + float(row["others_cpu_ratio"] or 0) < 0.95:
        raise Skip("the host took the CPU away")
    if min(int(row["put_p50_ns"]), int(row["get_p50_ns"])) > 90000:
        raise Skip("the calls are too slow for spinning")
    same(row["limited_by"], "cpu")


def test_a_short_run_shows_that_its_work_waits_for_the_cpu():
    with subprocess.Popen(["taskset", "-c", str(LAST), "sh", "-c", "while :; do :; done"]) as other:
        try:
            row = run("storage = server; work = cpu; consume_time = 1 ms; consumers = 2", ["taskset", "-c", str(LAST)])
        finally:
            other.kill()
    same((row["others_cpu_ratio"], row["limited_by"]), ("", "cpu"), row)


def test_a_restarted_server_keeps_its_cpus():
    need_two_cpus()
    write("server", f'#!/bin/sh\ngrep Cpus_allowed_list /proc/self/status >>{folder}/cpus\n'
                    f'exec {os.path.abspath(BUILD)}/monitor_server "$@"\n')
    os.chmod(f"{folder}/server", 0o755)
    harness(f"faults = server; journal = process; fault_interval = 100 ms; duration = 1 s; server_cpu = {LAST}",
            "run", "-o", "out", "--no-plots", "--server-program", f"{folder}/server")
    with open(f"{folder}/cpus") as file:
        lists = [line.split()[1] for line in file]
    true(lists.count(str(LAST)) >= 2, lists)


if __name__ == "__main__":
    main(in_folder)
