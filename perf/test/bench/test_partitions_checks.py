"""Each check of `make partitions` accepts a correct history and detects its violations."""
import sys

sys.dont_write_bytecode = True

from partitions_checks import CHECKS, Event
from runner import main, same


def expect(failing, *parts):
    history = sum(parts, [])
    same(" ".join(function.__name__ for function in CHECKS if list(function(history))), failing, history)


def increment(token, read, confirmed=True):
    return [Event("read", token=token, value=read)] + [Event("write", token=token)] * confirmed


def span(kind, client, start, end, token, name="m"):
    return [Event(kind, client, start, end, name, token)]


def put(items, client="p"):
    return [Event("put", client, item=item) for item in items]


def take(item, token, delivery=1, confirmed=True):
    return [Event("take", item=item, token=token, value=delivery)] + [Event("ack", token=token)] * confirmed


def test_lost_and_duplicated_increments():
    for read, if_confirmed, if_not in (0, "counter", ""), (1, "", ""), (2, "counter", "counter"):
        expect(if_confirmed, increment(1, 0), increment(2, read))
        expect(if_not, increment(1, 0, confirmed=False), increment(2, read))


def test_two_owners():
    renewed = span("own", "a", 0, 5, 1) + span("own", "a", 1, 6, 1)
    expect("", renewed, span("own", "b", 6, 7, 2), span("own", "c", 2, 3, 3, "other"))
    expect("exclusion", renewed, span("own", "b", 5.5, 7, 2))


def test_lost_and_duplicated_items():
    expect("", put("a"), take("a", 1, confirmed=False), take("a", 2, delivery=2), take("unconfirmed put", 3))
    expect("queue", put("ab"), take("a", 1))
    expect("queue", put("a"), take("a", 1), take("a", 2, delivery=2))
    expect("queue", put("a"), take("a", 1, confirmed=False), take("a", 2))


def test_a_lost_session_explains_one_uncounted_delivery():
    opened = [Event("open", name="consumer")]
    expect("", opened * 2, put("ab"), take("b", 1), take("a", 2))
    expect("", opened * 2, put("a"), take("a", 1, confirmed=False), take("a", 2))
    expect("queue", opened, put("ab"), take("b", 1), take("a", 2))
    expect("queue", opened * 2, put("abc"), take("c", 1), take("b", 2), take("a", 3))
    expect("queue", opened * 2, put("a"), take("a", 1), take("a", 2))


def test_reordered_items():
    expect("", put("a"), put("b", "other"), take("b", 1), take("a", 2))
    expect("", put("ab"), take("b", 2), take("a", 3, delivery=2))
    expect("queue", put("ab"), take("b", 1), take("a", 2))


def test_falling_and_repeated_tokens():
    expect("", span("grant", "a", 0, 2, 8), span("grant", "b", 1, 3, 7))
    expect("tokens", span("grant", "a", 0, 2, 7), span("grant", "b", 1, 3, 7))
    expect("tokens", span("grant", "a", 0, 1, 8), span("grant", "b", 2, 3, 7))
    expect("tokens", span("own", "a", 0, 1, 8), span("own", "b", 2, 3, 7))
    expect("tokens", span("own", "a", 0, 1, 7), span("own", "b", 2, 3, 7))


if __name__ == "__main__":
    main()
