"""Power failures of an emulated machine, with a real kernel and real file systems. test_power_loss.py only models those.

A lane is a disk, a server with its journal on that disk, and a client that reports each acknowledgement on the console. After some
work, each disk stalls in a flush. The cut then kills QEMU, which loses the page cache, and rolls back unflushed sectors. In the
next boot, the client reports what the server has recovered. The control lane has its syncs disabled, so it must lose data.

CUTS in the environment sets the number of cuts. SEED repeats the random choices of a run, but not its timing.
"""
import contextlib
import os
import random
import re
import select
import signal
import sys
import tempfile
import time

sys.dont_write_bytecode = True

import runner
from qemu import machine
from qemu.disk import Disk
from runner import main, same, true

CUTS = int(os.environ.get("CUTS", 3))
SEED = int(os.environ.get("SEED", random.randrange(10**6)))
BOOT_SECONDS = max(600, runner.CASE_SECONDS)  # at low priority, the machine may get almost no CPU time
MIN_ROUNDS, MAX_ROUNDS = 10, 30  # of the client, before its disk starts to fail
REPORT = re.compile(r"@([\w-]+) (\w+) (\d+) (\d+) \.\r?\n")


class Lane:
    """Compares a client's reports with what was acknowledged before the last cut. The name is FILE_SYSTEM-MODE."""

    def __init__(self, name, chance):
        self.name, self.chance = name, chance
        file_system, self.mode = name.split("-")
        self.disk = Disk(name, file_system)
        self.queued, self.deleted, self.variable, self.token = set(), set(), 0, 0
        self.faults, self.lost_sectors = [], 0

    def begin_boot(self):
        self.events, self.rounds, self.old_token = set(), 0, self.token
        self.failing_round = self.chance.randint(MIN_ROUNDS, MAX_ROUNDS)

    def expect(self, condition, fault):
        if not condition:
            self.faults.append(fault)

    def expect_durable(self, condition, fault):
        self.expect(condition or self.mode == "process", fault)

    def record(self, event, number, token):
        self.events.add(event)
        self.expect(event != "refused", "the server exited")
        self.expect(event != "damaged", f"value {number} is damaged")
        self.expect(token == 0 or token > self.old_token, f"token {token} is not above {self.old_token}")
        self.token = max(self.token, token)
        if event == "error":
            true(self.disk.stalled or self.faults, f"{self.name}: the client failed")
        elif event == "found":
            self.expect_durable(number >= self.variable, f"the variable went back from {self.variable} to {number}")
            self.variable = number
        elif event == "reserved":
            self.expect_durable(number not in self.deleted, f"deleted item {number} is back")
            self.queued.discard(number)
        elif event == "deleted":
            self.deleted.add(number)
        elif event == "drained":
            self.expect_durable(not self.queued, f"{len(self.queued)} items are lost")
            self.queued.clear()
        elif event == "put":
            self.queued.add(number)
        elif event == "set":
            self.variable, self.rounds = number, self.rounds + 1
            if self.rounds == self.failing_round:
                self.disk.flushes_left = self.chance.randrange(8)

    def is_verified(self):
        return bool(self.events & {"drained", "refused"})

    def is_ready_for_cut(self):
        """A server that does not wait for its disk lets the client finish."""
        return self.disk.stalled or bool(self.events & {"finished", "refused"})


def run_until_cut(lanes, is_ready, **environment):
    """Boot the machine, and kill it once `is_ready` holds for all lanes."""
    by_name, console, parsed = {lane.name: lane for lane in lanes}, "", 0
    deadline = time.monotonic() + BOOT_SECONDS
    for lane in lanes:
        lane.begin_boot()
    with machine.start([lane.disk for lane in lanes], LANES=",".join(by_name), **environment) as qemu:
        try:
            while True:
                true(time.monotonic() < deadline, f"no progress in {[lane.name for lane in lanes if not is_ready(lane)]}")
                if all(map(is_ready, lanes)):
                    qemu.kill()
                if not select.select([qemu.stdout], [], [], 0.05)[0]:
                    continue
                if not (data := qemu.stdout.read(1 << 16)):
                    break
                console += data.decode(errors="replace")
                for report in REPORT.finditer(console, parsed):
                    by_name[report[1]].record(report[2], int(report[3]), int(report[4]))
                    parsed = report.end()
            same(qemu.wait(), -signal.SIGKILL, "the machine must run until the cut")
        finally:
            qemu.kill()
            print(REPORT.sub("", console)[-3000:], end="", flush=True)


def test_the_journal_survives_power_cuts_unless_syncs_are_disabled():
    print(f"SEED={SEED}")
    true(CUTS >= 1, "CUTS must be at least 1")
    machine.build_initramfs()
    chance = random.Random(SEED)
    *lanes, control = (Lane(name, chance) for name in ("ext4-full", "xfs-full", "ext4-default", "ext4-process", "ext4-control"))

    # The first cut leaves nothing to chance: the kernel does not write back by itself, and the disks lose their entire caches.
    run_until_cut([*lanes, control], Lane.is_ready_for_cut, FIRST=1, WRITEBACK_CS=0)
    for lane in *lanes, control:
        lane.lost_sectors = lane.disk.power_off(lambda versions: versions[0])
        true(lane.rounds >= MIN_ROUNDS and not lane.faults, f"{lane.name} did not work before the first cut: {lane.faults}")

    for cut in range(1, CUTS + 1):
        # With an early write-back, parts of unsynced files survive. The control is needed only for the first cut.
        running = [*lanes, control] if cut == 1 else lanes
        run_until_cut(running, lambda lane: lane.is_verified() if cut == CUTS or lane is control else lane.is_ready_for_cut(),
                      FIRST=1000 * cut, WRITEBACK_CS=chance.choice((5, 20, 3000)))
        same({lane.name: lane.faults[:5] for lane in lanes if lane.faults}, {}, f"faults after cut {cut}")
        true(control.faults, "the control lost nothing, so this test cannot detect a missing sync")
        for lane in lanes:
            print(f"cut {cut}: {lane.name} recovered; sectors that lost a write: {lane.lost_sectors}")
            true(lane.lost_sectors > 0 or cut > 1 or lane.mode != "full", f"the first cut discarded nothing of {lane.name}")
            true(lane.rounds >= MIN_ROUNDS or cut == CUTS, f"{lane.name} did too little work before the next cut")
            lane.lost_sectors = lane.disk.power_off(chance.choice)
    print("the control, as expected:", control.faults[:5])


def in_own_directory(test):
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    machine.check_requirements()
    with tempfile.TemporaryDirectory() as directory, contextlib.chdir(directory):
        test()


if __name__ == "__main__":
    runner.CASE_SECONDS = BOOT_SECONDS * (CUTS + 2)
    main(in_own_directory)
