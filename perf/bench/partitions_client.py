"""partitions_client.py ROLE NAME EPOCH: one client of partitions.py.

The client prints its events as JSON lines, with times relative to EPOCH. A counter or a producer exits when its
standard input is closed.
"""
import contextlib
import itertools
import json
import os
import random
import select
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import dmonitor
from dmonitor._library import library
from partitions_checks import Event

ROLE, NAME, EPOCH = sys.argv[1], sys.argv[2], float(sys.argv[3])
PAUSE_S, HOLD_S = 0.1, 0.01

monitor = dmonitor.DistributedMonitor(ROLE)
jobs = dmonitor.WorkQueue(name="jobs", serializer=json, max_deliveries=1000, retry_delay=0)
numbers = itertools.count()


def now() -> float:
    return time.monotonic() - EPOCH


def record(kind: str, **fields: Any) -> None:
    os.write(1, json.dumps(Event(kind, NAME, end=now())._replace(**fields)).encode() + b"\n")


def record_session(error: Any, *_: object) -> Any:
    if error == 0:
        record("open", name=ROLE)
    return error


def should_finish(wait_s: float) -> bool:
    return bool(select.select([0], [], [], wait_s)[0])


def current_token() -> int:
    """Wait for a valid fencing token. After an outage longer than the lease, it is 0 until the server confirms the session."""
    while not (token := monitor.token):
        confirm()
    return token


def confirm() -> None:
    with contextlib.suppress(dmonitor.NotConfirmed):
        monitor.check()


def record_ownership(token: int, limit_s: float) -> None:
    start = now()
    if remaining := monitor.remaining:
        record("own", name=ROLE, token=token, start=start, end=start + min(remaining, limit_s))


def increment() -> None:
    start = now()
    with monitor:
        token, value = current_token(), monitor.variables.get("count", 0)
        record("grant", name=ROLE, token=token, start=start)
        record("read", token=token, value=value)
        record_ownership(token, HOLD_S)
        time.sleep(HOLD_S)
        monitor.variables["count"] = value + 1
    record("write", token=token)


def hold() -> None:
    """Hold the monitor until the session is lost. Two clients do this, so at any fault one owns it and the other waits."""
    with monitor:
        while True:
            record_ownership(current_token(), float("inf"))
            time.sleep(2 * PAUSE_S)
            confirm()


def produce() -> None:
    item = f"{NAME}/{next(numbers)}"
    jobs.put(item)
    record("put", item=item)


def consume() -> None:
    start, reservation = now(), jobs.reserve()
    with reservation as item:
        record("grant", name="jobs", token=reservation.token, start=start)
        record("take", item=item, token=reservation.token, value=reservation.deliveries)
    record("ack", token=reservation.token)


def main() -> None:
    # The Python package sometimes replaces a lost session without raising an exception. To record every session, hook the C
    # function that opens one: ctypes calls errcheck after each call.
    library.dmonitor_connect.errcheck = record_session
    operation = {"counter": increment, "holder": hold, "producer": produce, "consumer": consume}[ROLE]
    start = now()
    while True:
        with contextlib.suppress(dmonitor.SessionLost, dmonitor.NotConfirmed, dmonitor.NoServer):
            operation()
            record("done", name=ROLE, start=start)
            if ROLE != "consumer" and should_finish(random.uniform(0, 2 * PAUSE_S)):
                return
            start = now()


if __name__ == "__main__":
    # Avoid the main thread. There, reserve() splits its wait into short ones, so that signal handlers can run. An item that
    # arrives just after a short wait has ended goes back to the queue, and the other consumer could receive it out of order.
    ThreadPoolExecutor().submit(main).result()
