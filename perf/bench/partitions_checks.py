"""The history that the clients of partitions.py record, and its checks. Each check yields the violations that it finds."""
from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple


class Event(NamedTuple):
    """An observation by a client. All clients share one monotonic clock.

    open   The client opened a session.
    grant  A request from `start` to `end` acquired the monitor or an item of the queue `name`, with `token`.
    own    The library guaranteed ownership of the monitor `name` from `start` to `end`.
    read   The owner with `token` read `value` from the counter, and will try to increment it.
    write  The server confirmed that increment.
    put    The server confirmed the put of `item`.
    take   The client reserved `item` with `token`, as its delivery number `value`.
    ack    The server confirmed the acknowledgement of that delivery.
    done   An operation took from `start` to `end`, including retries.
    """

    kind: str
    client: str = ""
    start: float = 0
    end: float = 0
    name: str = ""
    token: int = 0
    value: int = 0
    item: str = ""


def select(history: list[Event], kind: str) -> list[Event]:
    """Return the events of one kind, ordered by name, then by token, then as they were recorded."""
    return sorted((event for event in history if event.kind == kind), key=lambda event: (event.name, event.token))


def counter(history: list[Event]) -> Iterator[str]:
    """No confirmed increment is lost or duplicated."""
    confirmed = {event.token for event in select(history, "write")}
    expected = [0]
    for read in select(history, "read"):
        if read.value not in expected:
            yield f"at {read.end:.2f} s, {read.client} read {read.value} instead of {' or '.join(map(str, expected))}"
        expected = [read.value + 1] if read.token in confirmed else [read.value, read.value + 1]


def exclusion(history: list[Event]) -> Iterator[str]:
    """No monitor has two owners at once."""
    latest: dict[str, Event] = {}
    for own in sorted(select(history, "own"), key=lambda event: event.start):
        other = latest.setdefault(own.name, own)
        if other.client != own.client and own.start < other.end:
            yield f"at {own.start:.2f} s, {own.client} and {other.client} both held {own.name}"
        if own.end > other.end:
            latest[own.name] = own


def queue(history: list[Event]) -> Iterator[str]:
    """Each confirmed put is acknowledged exactly once, in order."""
    # The queue is empty at the end, so an item's last acknowledgement took effect even if it was not confirmed.
    acknowledged = {event.token for event in select(history, "ack")}
    deliveries: dict[str, list[Event]] = {}
    for take in select(history, "take"):
        deliveries.setdefault(take.item, []).append(take)
    # Each redelivery of an item should have a higher delivery number. But if a consumer loses its session, the server may requeue
    # its item without counting that delivery. The item then repeats a number, or seems to be delivered for the first time after
    # later items. Tolerate one such anomaly per lost session.
    opened = [event.client for event in select(history, "open") if event.name == "consumer"]
    losses = len(opened) - len(set(opened))
    for takes in deliveries.values():
        for earlier, later in pairwise(takes):
            is_allowed = earlier.token not in acknowledged and later.value >= earlier.value
            if is_allowed and later.value == earlier.value:
                is_allowed, losses = losses > 0, losses - 1
            if not is_allowed:
                yield f"at {later.end:.2f} s, item {later.item} was duplicated"
    previous: dict[str, Event] = {}
    for put in select(history, "put"):
        if put.item not in deliveries:
            yield f"item {put.item}, put at {put.end:.2f} s, was lost"
        # Check the order of first deliveries only. If the first recorded number is above 1, the real first delivery went to a
        # session that was lost.
        elif (take := deliveries[put.item][0]).value == 1:
            if take.token < previous.get(put.client, take).token:
                losses -= 1
                if losses < 0:
                    yield f"at {take.end:.2f} s, item {take.item} overtook {previous[put.client].item}"
            previous[put.client] = take


def tokens(history: list[Event]) -> Iterator[str]:
    """Fencing tokens increase strictly."""
    for kind in "grant", "own":
        for lower, higher in pairwise(select(history, kind)):
            if lower.name != higher.name:
                continue
            if lower.token < higher.token and higher.end < lower.start:
                yield f"at {lower.start:.2f} s, the token of {lower.name} fell from {higher.token} to {lower.token}"
            if lower.token == higher.token and (kind == "grant" or lower.client != higher.client):
                yield f"at {higher.end:.2f} s, token {higher.token} of {higher.name} was granted again"


CHECKS = [counter, exclusion, queue, tokens]
