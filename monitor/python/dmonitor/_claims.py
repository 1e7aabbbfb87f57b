"""Tracks what a process has taken from a semaphore or a queue, so that others can settle its claims when it ends.

While it has claims on the object NAME, a process holds the monitor NAME/ID, its *presence*. The object's variable "claims" maps
each ID to a count. A presence without an owner thus marks claims that no process will settle. Claims change only inside the
object's monitor, which also serialises the threads of one process."""

import errno
import json
import os
import random
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache
from multiprocessing import util

from . import _caller
from ._arguments import sooner
from ._caller import blocking, releasing
from ._interruption import start_thread
from ._library import Error, NoRoom, library
from ._monitor import Monitor
from ._operation import Operation, Section
from ._visit import Visit

# The interval, in seconds, at which a waiter checks whether a semaphore's holder or a barrier's participant has crashed.
LOOK_EVERY = 0.25
LOOK_CLAIMS = 64  # one look checks at most this many presences
LOOK_SHARE, LOOK_PAUSE_MAX = 0.01, 5  # the watcher spends this share of its time on looks, but pauses for at most this long
CLAIMS_BYTES = 1 << 16  # the most that a look reads, which limits the number of presences
PRESENCES_MAX = CLAIMS_BYTES // 32

Claims = dict[str, int]
# Called inside the object's monitor, with the number of claims whose process has crashed, and whose process has exited normally.
Settle = Callable[[Section, int, int], None]


class Presence(Visit):
    commit = True
    joined = False  # a later claim uses it too
    leaves_at_exit = False
    _exit_function = library.dmonitor_exit_async

    def __init__(self, section: Section) -> None:
        self.id, self.began = os.urandom(6).hex(), time.monotonic()
        self.subject = section.server, section.name
        super().__init__(f"{section.name}/{self.id}", section.server, section.caller, dedicated=True)

    def end(self) -> None:
        self.close()  # first, so that the next write() repeats an interrupted call
        with self.process.lock:
            presences = self.process.presences
            if self.subject in presences and self.id in presences[self.subject]:
                del presences[self.subject][self.id]
                if not presences[self.subject]:
                    del presences[self.subject]


def own(visit: Visit) -> list[Presence]:
    """This process's presences for the object that `visit` holds, oldest first."""
    return [*visit.process.presences.get((visit.server, visit.name), {}).copy().values()]


def read(section: Section) -> Claims:
    claims: Claims = section.read("claims", {})
    return claims


def write(section: Section, claims: Claims) -> None:
    """Store the positive counts, and end this process's presences that have none."""
    section.write("claims", {key: count for key, count in claims.items() if count > 0}, {})
    for presence in own(section):
        if presence.id not in claims:  # someone else has removed it, so learn whether its session was lost
            presence._exit_function = library.dmonitor_exit
        if claims.get(presence.id, 0) <= 0:
            presence.end()


def add(section: Section, created: list[Presence], join_seconds: float) -> Presence | None:
    """Add one claim of this process. It joins a presence that is at most `join_seconds` old. Otherwise it gets a new one, which
    the caller must pass to withdraw() if the section does not commit. Return None if a limit or a permission prevents that."""
    claims = read(section)
    presence = next((each for each in own(section)[::-1] if each.id in claims and each.entered()), None)
    if presence is not None and time.monotonic() - presence.began <= join_seconds:
        presence.joined = True
    elif len(claims) >= PRESENCES_MAX:
        return None
    else:
        created += [presence := Presence(section)]
        try:
            presence.enter(None)
        except Error as error:
            presence.end()
            if isinstance(error, NoRoom) or error.errno == errno.EACCES:
                return None
            raise
        with section.process.lock:
            section.process.presences[presence.subject][presence.id] = presence
    write(section, {**claims, presence.id: claims.get(presence.id, 0) + 1})
    return presence


def remove(section: Section, presence: Presence) -> bool:
    """Remove one claim of `presence`. Return False if it has none; presence.error then tells whether its session was lost."""
    claims = read(section)
    if found := presence.id in claims:
        claims[presence.id] -= 1
    write(section, claims)
    return found


def withdraw(created: list[Presence]) -> None:
    for presence in created:
        if not presence.joined:
            releasing(presence.end)


def settle_ended(monitor: Monitor, settle: Settle) -> bool:
    """Settle claims whose presence has no owner. Return whether there were any."""
    def collect(section: Section) -> None:
        claims, counts = read(section), {True: 0, False: 0}
        for key in ended & claims.keys():
            visit = Visit(f"{section.name}/{key}", section.server, section.caller)
            try:
                if not visit.enter(sooner(None, 0)):  # a restarted server may be waiting out the owner's lease
                    continue
                counts[visit.abandoned] += claims.pop(key)
            finally:
                visit.close()  # without a commit, which keeps the flag in case this section fails
        write(section, claims)
        settle(section, counts[True], counts[False])

    def presence(key: str) -> Monitor:
        return Monitor(f"{monitor.name}/{key}", monitor.server)

    keys = [*json.loads(monitor.peek("claims", size=CLAIMS_BYTES) or "{}")]
    ended = {key for key in random.SystemRandom().sample(keys, min(len(keys), LOOK_CLAIMS)) if not presence(key).locked()}
    if ended:
        Operation(monitor, collect).run()
    for key in ended:
        presence(key).probe()
    return bool(ended)


@contextmanager
def watching(monitor: Monitor, settle: Settle) -> Iterator[None]:
    """Settle ended claims in the background while the block waits. A wait with timeouts would lose its FIFO position."""
    process, entry = _caller.process, object()
    try:
        with process.lock:
            process.watched[entry], idle, process.is_watching = (monitor, settle), not process.is_watching, True
        if idle:
            try:
                start_thread(lambda: _watch(process))
            except BaseException as error:
                process.is_watching = False
                if not isinstance(error, RuntimeError):  # without a thread, the next wait tries again
                    raise
        yield
    finally:
        process.watched.pop(entry, None)


def _watch(process: _caller.Process) -> None:
    spent = 0.0
    while True:
        time.sleep(min(max(LOOK_EVERY, spent / LOOK_SHARE), LOOK_PAUSE_MAX))
        with process.lock:
            process.is_watching = True if process.watched else False
            if not process.is_watching:
                return
        began = time.monotonic()
        for monitor, settle in {entry[0].key: entry for entry in process.watched.copy().values()}.values():
            with suppress(Error):
                while blocking(lambda: settle_ended(monitor, settle)) and time.monotonic() - began < LOOK_EVERY:
                    pass
        spent = time.monotonic() - began


@cache
def leave_at_exit(process: _caller.Process) -> None:
    # Unlike atexit handlers, util.Finalize also runs in multiprocessing's child processes.
    util.Finalize(None, _leave, exitpriority=-1)


def _leave() -> None:
    """End the presences normally, so that they do not look like a crash. An unhandled exception does count as one."""
    error = getattr(sys, "last_value", None) or sys.exc_info()[1]
    working = any(not thread.daemon and thread is not threading.current_thread() for thread in threading.enumerate())
    if working or not (error is None or isinstance(error, SystemExit)):
        return
    for presences in _caller.process.presences.copy().values():
        for presence in presences.copy().values():
            if presence.leaves_at_exit:
                presence.end()
