"""A monitor's variables keep the changes that a program makes in place, and Ctrl-C commits none."""
import asyncio
import sys
from contextlib import suppress
from unittest import TestCase

sys.dont_write_bytecode = True

from runner import main, same
from serving import with_server
from test_python import dmonitor, raises, waits
from test_python_work_queue import background
from dmonitor import DistributedMonitor, aio


def hall(server, **values):
    monitor = DistributedMonitor("hall", server.ipc)
    with monitor:
        monitor.variables.update(values)
    return monitor


def stored(server):
    with DistributedMonitor("hall", server.ipc) as monitor:
        return {name: data.decode() for name, data in monitor.raw.items()}


def test_changes_in_place_are_written(server):
    with hall(server, names=[], rooms={"a": [1]}, flags=[1]) as monitor:
        variables = monitor.variables
        variables["names"].append("ann")
        variables["names"].append("bob")
        variables["rooms"]["a"].append(2)
        variables["flags"][0] = True
        variables.setdefault("new", {})["key"] = 1
        same(monitor.raw["names"], b'["ann","bob"]')
    same(stored(server), {"names": '["ann","bob"]', "rooms": '{"a":[1,2]}', "flags": "[true]", "new": '{"key":1}'})


def test_reading_writes_nothing(server):
    texts = {"spaced": '{ "a": [1.50, NaN] }', "surrogate": '["\\ud800"]'}
    with hall(server) as monitor:
        monitor.raw.update({name: text.encode() for name, text in texts.items()})
    with monitor:
        dict(monitor.variables)
    same(stored(server), texts)


def test_a_replaced_deleted_or_released_value_is_private(server):
    with hall(server, a=[1], b=[1], c=[1], d=[1]) as monitor:
        values = [monitor.variables[name] for name in "abcd"]
        monitor.variables["a"], monitor.raw["b"] = [1], b"[1]"
        del monitor.variables["c"]
        for value in values[:3]:
            value.clear()
    with monitor:
        values[3].clear()
    same(stored(server), {"a": "[1]", "b": "[1]", "d": "[1]"})


def test_a_wait_writes_back_and_never_overwrites_another_owners_change(server):
    def wait(change):
        with monitor:
            names, own = monitor.variables["names"], monitor.variables["own"]
            names.append("before")
            monitor.wait("changed")
            own.append(1)
            change(names)

    for change, expected in (len, "[1]"), (list.clear, "[]"):
        monitor = hall(server, names=[], own=[])
        waiter = background(wait, change)
        waits(server, "hall")
        with monitor:
            monitor.variables["names"].append("other")
            monitor.signal("changed")
        assert change is len or "read the variable again" in str(waiter.exception(30))
        waiter.exception(30)
        same(stored(server), {"names": '["before","other"]', "own": expected})


def test_a_value_that_is_not_json_fails_the_whole_exit(server):
    def change():
        with monitor:
            monitor.variables["count"] = 1
            monitor.variables["names"].append({"a set"})

    monitor = hall(server, names=[])
    raises(TypeError, change)
    same(stored(server), {"names": "[]"})


def test_a_list_in_a_tuple_is_written_back_and_equal_keys_are_refused(server):
    with hall(server, stock={17: 5}) as monitor:
        monitor.variables["pair"] = (names := [], 1)
        names.append("ann")
    with TestCase().assertRaisesRegex(TypeError, "both 17 and '17'"), monitor:
        monitor.variables["stock"][17] = 1
    same(stored(server), {"stock": '{"17":5}', "pair": '[["ann"],1]'})


def test_a_transaction_undoes_only_its_own_changes(server):
    with hall(server, names=[], other=[]) as monitor:
        monitor.variables["names"].append("kept")
        other = monitor.variables["other"]
        with suppress(KeyError), monitor.transaction():
            monitor.variables["names"].append("undone")
            raise KeyError
        monitor.variables["names"].append("later")
        other.append(1)
    with suppress(KeyError), monitor.transaction():
        monitor.variables["names"].clear()
        raise KeyError
    same(stored(server), {"names": '["kept","later"]', "other": "[1]"})


def test_only_keyboard_interrupt_discards_the_writes_since_the_last_wait(server):
    async def in_task(kind):
        with suppress(kind):
            async with aio.DistributedMonitor("hall", server.ipc) as monitor:
                (names := monitor.variables["names"]).append("before")
                await monitor.wait("never", 0.01)
                names.append("after")
                monitor.variables["count"] = 1
                raise kind

    def in_thread(kind):
        with suppress(kind), DistributedMonitor("hall", server.ipc) as monitor:
            (names := monitor.variables["names"]).append("before")
            monitor.wait("never", 0)
            names.append("after")
            monitor.variables["count"] = 1
            raise kind

    for run in in_thread, lambda kind: asyncio.run(in_task(kind)):
        for kind in KeyboardInterrupt, SystemExit, dmonitor.Empty:
            hall(server, names=[], count=0)
            run(kind)
            same(stored(server), {"names": '["before"]', "count": "0"} if kind is KeyboardInterrupt else
                 {"names": '["before","after"]', "count": "1"}, kind)


if __name__ == "__main__":
    main(with_server, jobs=2)
