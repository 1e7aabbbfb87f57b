#!/usr/bin/env python3
"""Check and time failover under kills, pauses and network partitions.

Three machines, each with a server and an etcd member, and two hosts with
clients run in private network namespaces. docs/results.md has the method.
"""
import argparse
import pathlib
import random
import shutil
import signal
import statistics
import subprocess
import sys
from collections.abc import Callable
from typing import NamedTuple

sys.dont_write_bytecode = True

import samples
from partitions_checks import CHECKS, queue, select
from partitions_cluster import Cluster, Failure, now
from partitions_network import isolate, missing_requirement

QUORUM_LOSS_S = 3


class Trial:
    """One injection of a fault into a healthy cluster. Each fault is a method."""

    def __init__(self, cluster: Cluster, both_leaders: bool) -> None:
        self.cluster, self.active = cluster, cluster.active()
        self.others = [machine for machine in cluster.machines if machine is not self.active]
        self.etcd_leader = self.active if both_leaders else random.choice(self.others)
        self.served = cluster.client_hosts  # the hosts whose clients must make progress while the fault lasts
        cluster.move_etcd_leader(self.etcd_leader)
        # A new etcd leader extends all leases, which would lengthen the measured failover. Wait until the server's next renewal
        # has reset its lease. The wait is random, so that the fault does not always strike in the same phase of the periodic
        # timers.
        cluster.sleep(random.uniform(1, 2))

    def idle(self) -> None:
        self.cluster.sleep(1)

    def terminate(self) -> None:
        self.active.server.stop(signal.SIGTERM)

    def kill(self) -> None:
        self.active.server.stop()

    def pause(self) -> None:
        self.active.server.send(signal.SIGSTOP)

    def kill_etcd_leader(self) -> None:
        self.etcd_leader.etcd.stop()

    def lose_machine(self) -> None:
        self.cluster.network.cut([self.active], [*self.others, *self.served])
        self.active.server.stop()
        self.active.etcd.stop()

    def cut_from_etcd(self) -> None:
        self.cluster.network.cut([self.active], self.others)

    def step_down(self) -> None:
        self.cluster.network.cut([self.active], self.served)
        self.cluster.run("monitor_server", "--journal", self.cluster.journal, "--step-down")

    def delete_key(self) -> None:
        self.cluster.until("the deletion", lambda: self.etcd_leader.ask_etcd("kv/deleterange", key=Cluster.LEADER_KEY))

    def lose_quorum(self) -> None:
        for machine in self.others:
            machine.etcd.stop()
        start = now()
        self.cluster.sleep(QUORUM_LOSS_S)
        if any(event.start > start for event in select(self.cluster.history, "done")):
            raise Failure("the server confirmed an operation while etcd had no quorum")
        self.cluster.repair()

    def split(self) -> None:
        minority = self.cluster.until("an owner of the holders' monitor", self.cluster.holder)
        self.served = [host for host in self.served if host is not minority]
        self.cluster.network.cut([self.active, minority], [*self.others, *self.served])
        self.cluster.until("an owner on the majority's side", lambda: self.cluster.holder() in self.served)

    def kill_all(self) -> None:
        for service in self.cluster.services:
            service.stop()
        self.cluster.repair()


class Fault(NamedTuple):
    description: str
    inject: Callable[[Trial], None]
    both_leaders: bool = False  # etcd's leader is on the active server's machine


FAULTS = {
    "none": Fault("No fault", Trial.idle),
    "term": Fault("Active server receives SIGTERM", Trial.terminate),
    "kill": Fault("Active server is killed", Trial.kill),
    "pause": Fault("Active server hangs (SIGSTOP)", Trial.pause),
    "etcd-leader": Fault("etcd's leader is killed", Trial.kill_etcd_leader),
    "machine": Fault("Active server's machine fails silently", Trial.lose_machine),
    "both-leaders": Fault("Machine with the active server and etcd's leader fails silently", Trial.lose_machine, True),
    "cut-etcd": Fault("Active server is cut off from etcd's majority only", Trial.cut_from_etcd),
    "step-down": Fault("Active server is cut off from the clients only, then `--step-down`", Trial.step_down),
    "delete-key": Fault("Leader key is deleted", Trial.delete_key),
    "quorum": Fault(f"Two etcd members are killed, and restarted after {QUORUM_LOSS_S} s", Trial.lose_quorum),
    "split": Fault("Active server's machine and half of the clients are cut off", Trial.split),
    "all": Fault("All servers and etcd members are killed and restarted", Trial.kill_all),
}


class Result(NamedTuple):
    outage_s: float
    repair_outage_s: float
    lost_sessions: int


def measure(cluster: Cluster, fault: Fault) -> Result:
    def outage_s(first: int) -> float:
        # The outage is the longest operation. Ignore consumers, whose operations include waiting for an item.
        return max(event.end - event.start for event in select(cluster.history[first:], "done")
                   if event.name != "consumer" and event.client.startswith(tuple(host.name for host in trial.served)))

    sessions = len(select(cluster.history, "open"))
    trial = Trial(cluster, fault.both_leaders)
    while cluster.active() is not trial.active:  # start again if CPU overload has caused a failover during the setup
        trial = Trial(cluster, fault.both_leaders)
    cluster.log(f"{fault.description} (active server: {trial.active.name}, etcd's leader: {trial.etcd_leader.name})")
    injected = len(cluster.history)
    fault.inject(trial)
    cluster.await_progress(trial.served)
    fault_outage_s, repaired = outage_s(injected), len(cluster.history)
    cluster.log("The clients have recovered; repairing")
    cluster.repair()
    cluster.await_health()
    return Result(fault_outage_s, outage_s(repaired), len(select(cluster.history, "open")) - sessions)


def print_table(results: dict[str, list[Result]]) -> None:
    print("\n| Fault | Name | Outage (s) | Lost sessions |\n| --- | --- | ---: | ---: |")
    for name, trials in results.items():
        outages = [trial.outage_s for trial in trials]
        print(f"| {FAULTS[name].description} | `{name}` "
              f"| {statistics.median(outages):.2f} ({min(outages):.2f}–{max(outages):.2f}) "
              f"| {sum(trial.lost_sessions for trial in trials)} |")


def run(cluster: Cluster, names: list[str], csv_path: str | None) -> bool:
    """Inject the faults, check the history and print the report. Return whether everything passed."""
    results: dict[str, list[Result]] = {}
    verdicts, checks = [], CHECKS
    try:
        cluster.await_health()
        for number, name in enumerate(names, 1):
            result = measure(cluster, FAULTS[name])
            results.setdefault(name, []).append(result)
            verdicts.append(True)
            print(f"ok     {number:2}/{len(names)} at {now():3.0f} s  {name:12}  outage {result.outage_s:5.2f} s, "
                  f"{result.repair_outage_s:.2f} s at the repair, {result.lost_sessions} sessions lost")
        cluster.finish()
    except (Failure, subprocess.TimeoutExpired) as error:
        print(f"{''.join(cluster.messages[-30:])}FAILED {error}")
        verdicts.append(False)
        checks = [check for check in CHECKS if check is not queue]  # the aborted run did not drain the queue
    print_table(results)
    samples.write(csv_path, [{"fault": name, "description": FAULTS[name].description, **trial._asdict()}
                             for name, trials in results.items() for trial in trials])
    print(f"\nChecking {len(select(cluster.history, 'write'))} increments and {len(select(cluster.history, 'put'))} items")
    for check in checks:
        violations = list(check(cluster.history))
        verdicts.append(not violations)
        print(f"{'FAILED' if violations else 'ok':6} {check.__doc__}", *violations[:10], sep="\n  ")
    print(f"{verdicts.count(True)} passed, {verdicts.count(False)} failed")
    return all(verdicts)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="faults:\n" + "\n".join(f"  {name:13} {fault.description}" for name, fault in FAULTS.items()))
    parser.add_argument("build", nargs="?", default="build", type=pathlib.Path, help="the build directory (default: build)")
    parser.add_argument("--repetitions", type=int, default=3, metavar="N", help="inject each fault N times (default: 3)")
    parser.add_argument("--faults", type=lambda text: text.split(","), action="extend", metavar="NAME,...",
                        help="inject only these faults")
    parser.add_argument("--latency-ms", type=float, default=0, metavar="N", help="add N ms to each round trip between hosts")
    parser.add_argument("--keys", action="store_true", help="authenticate and encrypt the clients' connections (curve+tcp)")
    parser.add_argument("--csv", metavar="FILE", help="also write the result of each trial to FILE")
    parser.add_argument("--verbose", action="store_true", help="show the servers' messages and etcd's elections")
    options = parser.parse_args()
    if options.repetitions < 1:
        parser.error(f"invalid --repetitions {options.repetitions}: expected at least 1")
    if not 0 <= options.latency_ms <= 200:
        parser.error(f"invalid --latency-ms {options.latency_ms:g}: expected 0 to 200")
    for name in options.faults or ():
        if name not in FAULTS:
            parser.error(f'unknown fault "{name}": expected one of {", ".join(FAULTS)}')
    return options


def missing_prerequisite(build: pathlib.Path) -> str | None:
    """Return the reason why the run is impossible here, if there is one."""
    for name in "monitor_server", "dmonitor", "python", "engines/journal_etcd.so":
        if not (build / name).exists():
            return f"cannot find {build / name}; run `make partitions`, which builds it"
    return missing_requirement() if shutil.which("etcd") else "cannot find etcd; install the package etcd-server"


def main() -> None:
    options = parse_options()
    if reason := missing_prerequisite(options.build):
        sys.exit(f"partitions: {reason}")
    isolate()
    version = subprocess.check_output(["etcd", "--version"], text=True).split()[2]
    print(f"Starting three servers and etcd {version}, with {options.latency_ms:g} ms of added latency"
          + (" and keys" if options.keys else ""))
    cluster = Cluster(options.build.resolve(), options.latency_ms / 1000, options.keys, options.verbose)
    sys.exit(0 if run(cluster, (options.faults or list(FAULTS)) * options.repetitions, options.csv) else 1)


if __name__ == "__main__":
    main()
