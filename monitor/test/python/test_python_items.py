"""By default an item is only data, and an item that cannot be decoded is kept."""
import asyncio
import collections
import datetime
import decimal
import enum
import fractions
import ipaddress
import os
import pathlib
import pickle
import sys
import types
import uuid
import zoneinfo

sys.dont_write_bytecode = True

from runner import main, same
from serving import with_server
from test_python import dmonitor, raises
from dmonitor import BadItem, Queue, Unfinished, WorkQueue, aio

Point = collections.namedtuple("Point", "x y")
Colour = enum.Enum("Colour", "red")


def queues(server, **how):
    return Queue(name="a", server=server.ipc, **how), WorkQueue(name="b", server=server.ipc, **how)


def test_common_value_types_arrive_unchanged(server):
    zones = [zoneinfo.ZoneInfo("UTC")] if "UTC" in zoneinfo.available_timezones() else []
    items = [None, True, 2**100, 1.5, 1j, "\x93", b"\x93", bytearray(b"a"), (1, [{2: {3}}]), frozenset("a"), range(3), slice(1),
             collections.OrderedDict(a=1), collections.defaultdict(list, a=[1]), collections.deque([1], 5),
             collections.Counter("aab"), types.SimpleNamespace(a=1), datetime.date.today(), datetime.time(1), datetime.timedelta(1),
             *(datetime.datetime.now(zone) for zone in (None, datetime.timezone.utc, *zones)), decimal.Decimal("1.10"),
             fractions.Fraction(1, 3), uuid.uuid4(), pathlib.Path("/a"), pathlib.PureWindowsPath("c:/a"),
             ipaddress.ip_address("::1"), ipaddress.ip_network("10.0.0.0/8")]
    for queue in queues(server):
        for item in items:
            queue.put(item)
            same((got := queue.get(), type(got)), (item, type(item)))


def test_the_writer_learns_at_once_that_other_classes_need_pickle(server):
    for queue, trusting in zip(queues(server), queues(server, serializer=pickle)):
        for item in Point(1, 2), [{"deep": Colour.red}], print, dmonitor.Lock("a"), collections.defaultdict(Point):
            assert "serializer=pickle" in raises(TypeError, queue.put, item)
        same(queue.qsize(), 0)
        trusting.put(Point(1, 2))
        same(trusting.get(), Point(1, 2))


def test_no_pickle_runs_code_or_changes_a_class(server):
    marker = (server.folder + "/marker").encode()
    attacks = [b"cos\nmkdir\n(V%s\ntR." % marker, b"(V%s\nios\nmkdir\n." % marker,
               b"\x80\x04cpathlib\nos.mkdir\n(V%s\ntR." % marker,
               b"cbuiltins\ngetattr\n(cpathlib\nPosixPath\n(V%s\ntRVmkdir\ntR)R." % marker,
               b"cuuid\nUUID\n(N(Vplanted\nI1\ndtb."]
    for queue, raw in zip(queues(server), queues(server, serializer=None)):
        for attack in attacks:
            raw.put(attack)
            raises(BadItem, queue.get)
        raw.put(b"cfractions\nFraction\n(N(Vplanted\nI1\ndtb.")
        queue.get()
    same((os.path.exists(marker), hasattr(fractions.Fraction, "planted"), hasattr(uuid.UUID, "planted")), (False, False, False))


def test_a_work_queue_keeps_an_undecodable_item_as_a_failed_one(server):
    queue, trusting = queues(server)[1], queues(server, serializer=pickle)[1]
    trusting.put_many([Point(1, 2), "a", Point(3, 4), "b", Point(5, 6)])
    assert "reserve_failed" in raises(BadItem, queue.get)
    same(queue.get_many(10), ["a"])
    raises(BadItem, queue.get_many, 10)
    same(queue.get(), "b")
    raises(BadItem, asyncio.run, aio.WorkQueue(name="b", server=server.ipc).get())
    assert "3 failed items" in raises(Unfinished, queue.join)
    raises(Unfinished, asyncio.run, aio.WorkQueue(name="b", server=server.ipc).join())
    same((trusting.retry(), trusting.get_many(10), queue.join()), (3, [Point(1, 2), Point(3, 4), Point(5, 6)], True))


def test_a_queue_moves_an_undecodable_item_aside(server):
    queue, trusting = queues(server)[0], queues(server, serializer=pickle)[0]
    trusting.put(Point(1, 2))
    trusting.put("next")
    assert "a/failed" in raises(BadItem, queue.get)
    same(queue.get(), "next")
    queue.task_done()
    raises(Unfinished, queue.join)
    queue.join()
    same(WorkQueue(name="a/failed", server=server.ipc, serializer=pickle).get_nowait(), Point(1, 2))


if __name__ == "__main__":
    main(with_server, jobs=2)
