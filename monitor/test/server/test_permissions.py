"""Tests of permissions: every action against every permission, and clients that lose use= while they use a monitor."""
import concurrent.futures
import ctypes
import errno
import itertools
import os
import re
import subprocess
import sys

import zmq

sys.dont_write_bytecode = True

from clients import writing
from guarded import ALL, UNLISTED, VALUES, Guarded, reply_to
from runner import BUILD, ROOT, main, same, until
from serving import has, with_server

LIBRARY = ctypes.CDLL(os.path.join(BUILD, "libdmonitor.so"))
CHANGES = "reload", "restart"


def refused(reply, code="forbidden", about=""):
    same((reply.get("code"), {"token", "set", "values"} & set(reply)), (code, set()), f"{about}: {reply}")


# ----- Every action against every permission -----

BOTH, SESSION, POLLING = (False, True), (False,), (True,)
ANY = {"use", "put", "see", "evict", "stop", "elsewhere"}
CONDITION = {"condition_name": "c"}
QUEUE = {"queue_name": "m/q", "handle": "1"}
# these are the defaults, but an OPEN that specifies one still stores it in the queue
SETTINGS = {"capacity": 2**31 - 1, "item_max_bytes": 1 << 20, "max_deliveries": 5,
            "max_bytes": 0, "retry_delay_ms": 0, "max_retry_delay_ms": 3600000}

# Columns: action, monitor, other fields, kinds of client, and permissions, any one of which allows the action. Rows run in order.
# Beforehand, the client enters m/1, m/2, ... if it may, and another client, "victim", enters m/victim.
ROWS = [
    ("HELLO", None, {"protocol": 2, "process_id": "newcomer"}, POLLING, ANY),
    ("ENTER", "m/free", VALUES, BOTH, {"use"}),
    ("CHECK_GRANT", "m/1", VALUES, POLLING, {"use"}),
    ("CHECK", "m/1", {"token": "1"}, BOTH, {"use", "see"}),
    ("CHECK", "m/1", {"token": "0", "query": True}, BOTH, {"use", "see"}),
    ("CHECK", "m/1", {"token": "0", "peek": "v"}, BOTH, {"use"}),
    ("WRITE", "m/1", writing({"v": b"1"}), BOTH, {"use"}),
    ("SIGNAL", "m/1", CONDITION, BOTH, {"use"}),
    ("BROADCAST", "m/1", CONDITION, BOTH, {"use"}),
    ("WAIT", "m/1", {**CONDITION, "timeout_ms": 0, **VALUES}, BOTH, {"use"}),
    ("CHECK_AWAKENED", "m/1", {**CONDITION, **VALUES, "process_id": "stranger"}, POLLING, {"use"}),
    ("CANCEL", "m/1", {"cancel_seq": 1}, BOTH, ANY),
    ("EXIT", "m/1", {}, BOTH, ANY),
    ("EXIT", "m/2", writing({"v": b"1"}), BOTH, {"use"}),
    ("EXIT", "m/3", writing(unset=["v"]), BOTH, {"use"}),
    ("EXIT", "m/4", {"signal": ["c"]}, BOTH, {"use"}),
    ("EXIT", "m/5", {"broadcast": ["c"]}, BOTH, {"use"}),
    ("USING", "m/1", {"token": "1"}, SESSION, ANY),
    ("SEIZE", "m/1", {"token": "1"}, SESSION, ANY),
    ("BEAT", None, {}, SESSION, ANY),
    ("STATUS", None, {}, BOTH, ANY),
    ("STATUS", "m/victim", {"names": True}, BOTH, {"see"}),
    ("STATUS", None, {"values_of": "m/victim"}, BOTH, {"use"}),
    ("STATUS", None, {"view": "clients"}, BOTH, {"see", "elsewhere"}),
    ("STATUS", None, {"view": "monitors", "monitor_names": ["m/victim"]}, BOTH, {"see", "elsewhere"}),
    ("STATUS", None, {"view": "metrics"}, BOTH, ANY),
    ("LIST", None, {}, BOTH, {"see", "elsewhere"}),
    ("QUEUES", None, {}, BOTH, {"see", "elsewhere"}),
    ("QUEUES", None, {"queue_name": "m/victim"}, BOTH, {"see"}),
    ("OPEN", None, {"queue_name": "m/q"}, SESSION, {"use", "put"}),
    ("OPEN", None, {"queue_name": "m/q", "capacity": 5}, SESSION, {"use"}),
    ("OPEN", None, {"queue_name": "m/victim", "capacity": 7}, SESSION, {"use", "put"}),
    ("JOIN", None, QUEUE, SESSION, {"use"}),
    ("PUT", None, {**QUEUE, "frames": [b"item"]}, SESSION, {"use", "put"}),
    ("PUT", None, {**QUEUE, "frames": [b"item"], "delay_ms": 60000}, SESSION, {"use", "put"}),
    ("LENGTH", None, QUEUE, SESSION, {"use"}),
    ("TAKE", None, QUEUE, SESSION, {"use"}),
    ("ACK", None, {**QUEUE, "token": "1"}, SESSION, ANY),
    ("RELEASE", None, {**QUEUE, "token": "1"}, SESSION, ANY),
    ("UNDO", None, QUEUE, SESSION, ANY),
    ("RETRY", None, QUEUE, SESSION, {"use"}),
    ("CONFIGURE", None, {"queue_name": "m/victim", "capacity": 8}, BOTH, {"use"}),
    ("DELAYED", None, {"queue_name": "m/victim"}, BOTH, {"use"}),
    ("DELAYED", None, {"queue_name": "m/victim", "items": ["1:1"], "remove": True}, BOTH, {"use"}),
    ("DISCARD", None, QUEUE, SESSION, {"use"}),
    ("CLOSE", None, QUEUE, SESSION, ANY),
    ("EVICT", None, {"process_id": "victim"}, POLLING, {"evict"}),
    ("BYE", None, {}, SESSION, ANY),
    ("STOP_SERVER", None, {}, POLLING, {"stop"}),
]
HELD = [f"m/{number}" for number in range(1, 6)]
LINES = {"use=m/*": {"use"}, "see=m/*": {"see"}, "evict=m/*": {"evict"}, "stop": {"stop"}, "": {"use", "see"},
         "put=m/*": {"put"}, "use=x/* put=x/* see=x/* evict=x/*": {"elsewhere"}}


def test_every_action_has_a_row(_):
    with open(f"{ROOT}/monitor/wire/wire.h", encoding="utf-8") as header:
        actions = set(re.findall(r"DMONITOR_ACTION_(\w+)", header.read())) - {"NONE", "COUNT"}
    same({row[0] for row in ROWS}, actions, "ROWS must cover each action of wire.h")


def try_every_action(transport, how, line, before=ALL):
    with Guarded(transport, line if how == "start" else before) as server:
        has(server.other().ask("ENTER", "m/victim", process_id="victim"), status="granted")
        clients = {polls: server.client(polls) for polls in BOTH}

        def own(polls, monitor):
            return monitor if monitor in (None, "m/victim") else f"{monitor}/{polls}"

        holds = all([clients[polls].ask("ENTER", own(polls, monitor))["status"] == "granted" for polls in BOTH for monitor in HELD])
        server.other(polls=False).open("m/victim", capacity=7)
        queue = clients[False].open("m/q")
        if how != "start":
            server.change(how, line)
        for action, monitor, fields, senders, needed in ROWS:
            for polls in senders:
                about = f"{transport}, {how}, {line!r}, polls={polls}: {action} {monitor} {fields}"
                reply = reply_to(clients[polls], action, own(polls, monitor), {**fields, **queue} if "handle" in fields else fields)
                if not needed & LINES[line]:
                    refused(reply, about=about)
                    continue
                harmless = {"CHECK": "stale_token", "CHECK_AWAKENED": "not_waiting", "CANCEL": "not_waiting"}.get(action)
                unprepared = () if holds else ("not_owner", "not_waiting", "not_open")
                same(reply.get("code") in (None, harmless, *unprepared), True, f"{about}: {reply}")
                if action in ("LIST", "QUEUES"):
                    same("m/victim" in str(reply), "see" in LINES[line], about)


def try_every_right(how):
    for transport, line in itertools.product(("curve", "ipc"), LINES):
        try_every_action(transport, how, line)


def test_every_action_and_right_at_start(_):
    try_every_right("start")


def test_every_action_and_right_after_a_reload(_):
    try_every_right("reload")


def test_every_action_and_right_after_a_restart(_):
    try_every_right("restart")


def test_added_rights_take_effect(_):
    for how in CHANGES:
        try_every_action("curve", how, "", before="stop")


# ----- Lists without entries -----

def test_a_reload_that_empties_the_ipc_list_admits_nobody(_):
    with Guarded("ipc", "use=own/*") as server:
        for _ in range(2):
            server.change("reload", UNLISTED)
            for action, monitor, fields, senders, _ in ROWS:
                session = {} if True in senders else {"session": "s", "seq": 1}
                refused(server.client(polls=True).ask(action, monitor, **fields, **session),
                        "forbidden" if True in senders else "session_lost", action)
        same("warning" in server.log(), False)
        server.change("reload", "")
        has(server.client().ask("ENTER", "m"), status="granted")


def test_a_reload_that_removes_the_last_key_admits_nobody(_):
    with Guarded("curve", ALL) as server:
        server.change("reload", UNLISTED)
        same(LIBRARY.dmonitor_connect(server.for_library.encode(), None, ctypes.byref(ctypes.c_void_p())), errno.EACCES)


def test_an_ipc_list_without_users_admits_the_servers_user(_):
    with Guarded("ipc", UNLISTED) as server:
        server.change("reload", UNLISTED)
        has(server.client().ask("ENTER", "m"), status="granted")
        server.change("reload", "use=own/*")
        server.change("reload", UNLISTED)
        refused(server.client(polls=True).ask("ENTER", "own/m"))


# ----- evict= -----

def test_evict_needs_every_monitor_that_the_client_waits_for(_):
    with Guarded("ipc", "evict=m/*") as server:
        operator = server.client(polls=True)
        for polls, prefix, state in itertools.product(BOTH, "mx", ("queued", "waiting", "woken")):
            name = f"{prefix}/{polls}/{state}"
            victim, holder = server.other(polls), server.other()
            victim.ask("ENTER", f"m/held/{name}")
            if state != "queued":
                victim.ask("ENTER", name)
                victim.begin("WAIT", name, **CONDITION)
            holder.ask("ENTER", name)
            if state == "queued":
                victim.begin("ENTER", name)
            if state == "woken":
                has(holder.ask("SIGNAL", name, **CONDITION), woken_processes=1)
            same(operator.ask("EVICT", process_id=victim.id).get("code"), None if prefix == "m" else "forbidden", name)


# ----- A withdrawn use= -----

def withdrawals():
    """For each kind of client and each way to change permissions, yield a server, a client, and a function that limits the client
    to use=kept."""
    for transport, (how, polls) in zip(("curve", "ipc", "ipc", "curve"), itertools.product(CHANGES, BOTH)):
        with Guarded(transport, ALL) as server:
            yield server, server.client(polls), lambda server=server, how=how: server.change(how, "use=kept")


def test_a_queued_client_gets_no_grant_and_keeps_its_other_monitors(_):
    for server, client, withdraw in withdrawals():
        holder = server.other()
        client.ask("ENTER", "kept")
        holder.ask("ENTER", "m")
        client.begin("ENTER", "m", **VALUES)
        withdraw()
        has(holder.ask("EXIT", "m", **writing({"v": b"secret"})), status="success")
        refused(client.outcome("CHECK_GRANT", "m"))
        client.send("SIGNAL", "kept", **CONDITION)
        until(lambda: client.receive()["status"] == "success", "the client still holds its other monitor")
        has(holder.ask("ENTER", "m", timeout_ms=0), status="granted")


def test_a_grant_that_was_not_received_is_withdrawn(_):
    for polls in BOTH:
        with Guarded("curve", ALL, "--resume-ms", "60000") as server:
            client, holder = server.client(polls), server.other()
            holder.ask("ENTER", "m")
            client.begin("ENTER", "m", **VALUES)
            holder.ask("EXIT", "m", **writing({"v": b"secret"}))
            if not polls:
                client.connect()
            server.change("reload", "use=kept")
            refused(client.outcome("CHECK_GRANT", "m"))
            has(holder.ask("ENTER", "m", timeout_ms=0), status="granted")


def test_a_waiter_gets_no_grant_and_passes_its_signal_on(_):
    for woken_first in False, True:
        for server, client, withdraw in withdrawals():
            behind, signaller = server.other(), server.other()
            for waiter in client, behind:
                waiter.ask("ENTER", "m")
                waiter.begin("WAIT", "m", **CONDITION, **VALUES)
            signaller.ask("ENTER", "m")
            if woken_first:
                signaller.ask("SIGNAL", "m", **CONDITION)
            withdraw()
            reply = client.outcome("CHECK_AWAKENED", "m")
            if client.polls and reply["status"] != "error":  # the first poll after a restart only identifies the client
                reply = client.outcome("CHECK_AWAKENED", "m")
            refused(reply, "not_waiting" if client.polls else "session_lost")
            signaller.ask("EXIT", "m", **writing({"v": b"secret"}), signal=[] if woken_first else ["c"])
            has(behind.outcome("CHECK_AWAKENED", "m"), status="granted_after_wait", values=[b"secret"])


def test_a_session_gets_no_grant_that_was_made_while_it_was_away(_):
    with Guarded("curve", ALL) as server:
        client, signaller = server.client(), server.other()
        client.ask("ENTER", "m")
        client.begin("WAIT", "m", **CONDITION, **VALUES)
        server.change("restart", "use=kept")
        signaller.ask("ENTER", "m")
        signaller.ask("EXIT", "m", **writing({"v": b"secret"}), signal=["c"])
        refused(client.outcome("CHECK_AWAKENED", "m"), "session_lost")
        has(signaller.ask("ENTER", "m", timeout_ms=0), status="granted")


def test_one_revoked_client_does_not_pass_a_monitor_to_another(_):
    with Guarded("ipc", ALL) as server:
        first, second = server.client(), server.client()
        first.ask("ENTER", "a")
        first.ask("ENTER", "b")
        first.begin("WAIT", "b", **CONDITION)
        second.begin("ENTER", "a", **VALUES)
        server.change("reload", "use=kept")
        refused(second.receive())
        has(server.other().ask("ENTER", "a", timeout_ms=0), status="granted", abandoned=True)


def test_an_owner_keeps_the_monitor_until_it_exits_but_changes_nothing(_):
    for server, client, withdraw in withdrawals():
        other = server.other()
        for monitor in "kept", "plain", "writing":
            client.ask("ENTER", monitor)
        withdraw()
        has(client.ask("EXIT", "kept", **writing({"v": b"1"})), status="success")
        for monitor, fields in ("plain", {}), ("writing", writing({"v": b"1"})):
            refused(client.ask("WAIT", monitor, **CONDITION, **writing({"v": b"1"})))
            refused(client.ask("WRITE", monitor, **writing({"v": b"1"})))
            if client.polls:
                refused(client.outcome("CHECK_GRANT", monitor))
                refused(client.outcome("CHECK_AWAKENED", monitor))
            else:  # a request that is out of sequence has no effect
                client.transmit({"action": "EXIT", "session": client.session, "seq": 99, "monitor_name": monitor, "signal": ["c"]})
                refused(client.receive(), "seq_gap")
            has(other.ask("ENTER", monitor, timeout_ms=0), status="timeout")
            same(client.ask("EXIT", monitor, **fields).get("code"), "forbidden" if fields else None)
            grant = other.ask("ENTER", monitor, timeout_ms=0, **VALUES)
            same((grant["status"], grant.get("values"), grant.get("abandoned", False)), ("granted", None, bool(fields)))


def test_a_loan_is_recalled(_):
    for how in CHANGES:
        with Guarded("curve", ALL) as server:
            client = server.client()
            for monitor in "kept", "m":
                same("tokens" in client.ask("ENTER", monitor, lend=True), True)
            server.change(how, "use=kept")
            client.ask("BEAT")
            same(client.recalls, ["m"])
            has(client.ask("EXIT", "m"), status="success")


def test_a_request_that_waits_for_its_id_is_not_executed(_):
    with Guarded("ipc", ALL, "--resume-ms", "300") as server:
        namesake, client = server.other(), server.client(polls=True)
        namesake.ask("ENTER", "x")
        client.send("ENTER", "m", process_id=namesake.id)
        client.ask("STATUS")
        server.change("reload", "use=kept")
        observer = server.other()
        observer.ask("EVICT", process_id=namesake.id)
        observer.ask("ENTER", "clock")
        sleeper = server.other(polls=False)
        # Let 300 ms pass on the server. By then the client's ENTER, which waited for its ID to become free, would have run.
        has(sleeper.ask("ENTER", "clock", timeout_ms=300), status="timeout")
        has(observer.ask("ENTER", "m", timeout_ms=0), status="granted")


def test_another_key_cannot_release_a_monitor_with_a_refused_request(_):
    with Guarded("curve", "use=kept") as server:
        holder = server.other()
        holder.ask("ENTER", "m")
        server.change("restart", "use=kept")
        for action, fields in ("CHECK_GRANT", VALUES), ("CHECK_AWAKENED", {**CONDITION, **VALUES}), ("EXIT", {"signal": ["c"]}):
            refused(server.client(polls=True).ask(action, "m", process_id=holder.id, **fields))
        has(holder.ask("EXIT", "m"), status="success")


# ----- Queues -----

def test_queues_lists_only_what_the_key_may_see(_):
    """120 hidden queues fill the first page of the listing, so the command must continue past an empty page."""
    with Guarded("curve", "see=m/*") as server:
        owner = server.other(polls=False)
        for name in [f"x/{number}" for number in range(120)] + ["m/q"]:
            owner.open(name)
        listed = subprocess.check_output([os.path.join(BUILD, "dmonitor"), "--server", server.for_library, "queues"], text=True)
        same([line.split()[0] for line in listed.splitlines()], ["QUEUE", "m/q"])


def test_evict_needs_every_queue_that_the_client_works_on(_):
    with Guarded("ipc", "evict=m/*") as server:
        operator = server.client(polls=True)
        for prefix, state in itertools.product("mx", ("reserved", "TAKE", "PUT", "JOIN")):
            victim = server.other(polls=False)
            queue = victim.open(f"{prefix}/{state}", capacity=1)
            if state != "TAKE":
                victim.ask("PUT", **queue, frames=[b"a"])
            if state == "reserved":
                victim.ask("TAKE", **queue, reserve=True)
            else:
                victim.begin(state, **queue, frames=[b"b"] * (state == "PUT"))
            same(operator.ask("EVICT", process_id=victim.id).get("code"), None if prefix == "m" else "forbidden", queue)


def test_a_withdrawal_ends_pending_requests_but_not_reservations(_):
    for transport, how in itertools.product(("curve", "ipc"), CHANGES):
        with Guarded(transport, ALL) as server:
            other, worker, producer, consumer, joiner = server.other(polls=False), *(server.client() for _ in range(4))
            full, empty, working = other.open("full", capacity=1), other.open("empty"), worker.open("full")
            producer.begin("PUT", **producer.open("full"), count=3, frames=[b"a", b"b", b"c"])
            token = worker.ask("TAKE", **working, reserve=True)["token"]
            consumer.begin("TAKE", **consumer.open("empty"))
            joiner.begin("JOIN", **joiner.open("full"))
            server.change(how, "use=kept")
            other.ask("PUT", **empty, frames=[b"secret"])
            refused(consumer.outcome(None, None))
            refused(joiner.outcome(None, None))
            has(producer.outcome(None, None), code="forbidden", count=2)
            has(worker.ask("ACK", **working, token=token), count=1)
            has(other.ask("TAKE", **empty), values=[b"secret"])
            has(other.ask("TAKE", **full), values=[b"b"])
            has(other.ask("JOIN", **full, timeout_ms=0), status="success")


def test_a_downgrade_to_put_ends_every_pending_request_but_a_put(_):
    for transport, how in itertools.product(("curve", "ipc"), CHANGES):
        with Guarded(transport, ALL) as server:
            other, producer, loser, consumer, joiner = server.other(polls=False), *(server.client() for _ in range(4))
            full = other.open("full", capacity=1)
            same("tokens" in producer.ask("ENTER", "full", lend=True), True)
            producer.begin("PUT", **producer.open("full"), count=2, frames=[b"a", b"b"])
            loser.begin("PUT", **loser.open("lost", capacity=1), count=2, frames=[b"a", b"b"])
            consumer.begin("TAKE", **consumer.open("empty"))
            joiner.begin("JOIN", **joiner.open("full"))
            server.change(how, "put=full,empty,lost")
            refused(consumer.outcome(None, None))
            refused(joiner.outcome(None, None))
            for client in producer, loser:
                pending = client.last
                has(client.ask("BEAT"), status="alive")
                client.last = pending
            same(producer.recalls, ["full"])
            server.change(how, "put=full")
            has(loser.outcome(None, None), code="forbidden", count=1)
            has(other.ask("TAKE", **full), values=[b"a"])
            has(producer.outcome(None, None), status="success", count=2)


def test_put_cannot_fix_a_setting(_):
    with Guarded("ipc", "put=q") as server:
        producer, owner = server.client(), server.other(polls=False)
        for setting, value in SETTINGS.items():
            reply = producer.ask("OPEN", queue_name="q", **{setting: value})
            refused(reply, about=setting)
            same("omit the queue's settings" in reply["message"], True, reply)
            has(owner.ask("OPEN", queue_name="q", **{setting: value}), status="success")
            has(producer.ask("OPEN", queue_name="q", **{setting: value}), status="success")
        refused(producer.ask("OPEN", queue_name="q", capacity=1), "mismatch")


def test_a_producer_needs_only_put_even_if_a_lock_has_the_name(_):
    script = "import dmonitor, sys; dmonitor.WorkQueue(name='q', server=sys.argv[1], serializer=None).put(b'python')"
    for transport in "curve", "ipc":
        with Guarded(transport, "put=q") as server:
            other = server.other(polls=False)
            other.ask("ENTER", "q")
            subprocess.run([os.path.join(BUILD, "dmonitor"), "--server", server.for_library, "put", "q", "shell"], check=True)
            subprocess.run([sys.executable, "-Bc", script, server.for_library], check=True,
                           env={**os.environ, "PYTHONPATH": os.path.join(BUILD, "python")})
            has(other.ask("TAKE", **other.open("q"), count=2), values=[b"shell", b"python"])
            same("refused" in server.log(), False, server.log())


def test_the_largest_batches_pass_an_encrypted_connection(_):
    with Guarded("curve", "use=q") as server:
        command = [os.path.join(BUILD, "dmonitor"), "--server", server.for_library]
        for lines in [b"\n"] * 1000, [b"%1047d\n" % number for number in range(1000)], [b"x" * (1 << 20) + b"\n"]:
            server.write("items", b"".join(lines).decode())
            with open(server.path("items"), "rb") as items:
                subprocess.run([*command, "put", "q", "--lines"], stdin=items, check=True)
            with open(server.path("taken"), "w+b") as taken:
                subprocess.run([*command, "take", "q", "--count", str(len(lines))], stdout=taken, check=True)
                taken.seek(0)
                same(taken.read() == b"".join(lines), True)
        has(reply_to(server.other(), "STATUS", None, {})["received"], PUT=3, TAKE=3)


# ----- The library -----

ASYNC_EXIT, LEND = 1 << 1, 1 << 3


class Options(ctypes.Structure):
    _fields_ = [("process_id", ctypes.c_char_p), ("label", ctypes.c_char_p), ("connect_timeout_ms", ctypes.c_int64),
                ("lease_ms", ctypes.c_int64), ("poll_interval_ms", ctypes.c_int64), ("flags", ctypes.c_uint),
                ("history_path", ctypes.c_char_p)]


def opened(server, name, **options):
    session, monitor = ctypes.c_void_p(), ctypes.c_void_p()
    same(LIBRARY.dmonitor_connect(server.for_library.encode(), ctypes.byref(Options(**options)), ctypes.byref(session)), 0)
    same(LIBRARY.dmonitor_open(session, name.encode(), 0, ctypes.byref(monitor)), 0)
    return monitor


def entered(server, name, **options):
    monitor = opened(server, name, **options)
    same(LIBRARY.dmonitor_enter(monitor), 0)
    return monitor


def test_the_library_reports_a_withdrawn_permission(_):
    def wait_in_a_loop(monitor):
        while (result := LIBRARY.dmonitor_wait_for(monitor, b"c", ctypes.c_int64(10))) == errno.ETIMEDOUT:
            pass
        LIBRARY.dmonitor_exit(monitor)
        return result

    with concurrent.futures.ThreadPoolExecutor() as pool, Guarded("curve", ALL) as server:
        holder = server.other()
        holder.ask("ENTER", "queue")
        writer = entered(server, "write")
        same(LIBRARY.dmonitor_set(writer, b"v", b"1", ctypes.c_size_t(1)), 0)
        queued = pool.submit(LIBRARY.dmonitor_enter, opened(server, "queue"))
        waiting = pool.submit(LIBRARY.dmonitor_wait, entered(server, "wait"), b"c")
        looping = pool.submit(wait_in_a_loop, entered(server, "loop"))
        until(lambda: holder.ask("STATUS", "queue").get("line_length") == 1, "the client is queued")
        until(lambda: holder.ask("STATUS", "wait").get("waiters_length") == 1, "the client waits")
        server.change("reload", "use=kept")
        same(LIBRARY.dmonitor_exit(writer), errno.EACCES)
        same((queued.result(20), waiting.result(20)), (errno.EACCES, errno.ESTALE))
        same(looping.result(20) in (errno.EACCES, errno.ESTALE), True)
        for name in "wait", "loop", "write":
            has(server.other(polls=False).ask("ENTER", name), status="granted")


def test_a_polling_library_does_not_believe_that_its_revoked_wait_has_the_monitor(_):
    for rights in "use=kept", UNLISTED:
        with Guarded("ipc", ALL) as server, concurrent.futures.ThreadPoolExecutor() as pool:
            observer = server.other()
            call = pool.submit(lambda: LIBRARY.dmonitor_wait(entered(server, "m", poll_interval_ms=2), b"c"))
            until(lambda: observer.ask("STATUS", "m").get("waiters_length") == 1, "the client waits")
            server.change("reload", rights)
            same(call.result(20), errno.ESTALE, rights)


def test_a_borrower_stops_entering(_):
    with Guarded("ipc", ALL) as server:
        monitor = entered(server, "m", flags=LEND | ASYNC_EXIT)
        same(LIBRARY.dmonitor_set(monitor, b"v", b"1", ctypes.c_size_t(1)), 0)
        server.change("reload", "use=kept")
        same(until(lambda: LIBRARY.dmonitor_exit(monitor) or LIBRARY.dmonitor_enter(monitor), "an enter fails"), errno.EACCES)
        grant = server.other(polls=False).ask("ENTER", "m", **VALUES)
        same((grant["status"], grant.get("values")), ("granted", None))


def test_another_key_with_equal_rights_does_not_inherit_a_polling_lock(_):
    with Guarded("curve", "use=m", "--restart-grace-ms", "1000", "--outage-ms", "1000") as server:
        same(server.client(polls=True).ask("ENTER", "m")["status"], "granted")
        server.client_keys = zmq.curve_keypair()
        server.change("restart", "use=m")
        refused(server.clients[0].ask("CHECK_GRANT", "m", **VALUES), "not_waiting")


def test_a_refused_exit_of_a_polling_client_releases_after_a_restart(_):
    with Guarded("curve", "use=m") as server:
        owner = server.client(polls=True)
        same(owner.ask("ENTER", "m")["status"], "granted")
        server.change("restart", "use=x")
        refused(owner.ask("EXIT", "m", signal=["c"]))
        same(server.other().ask("ENTER", "m").get("abandoned"), True)


def test_a_disconnected_waiter_is_not_granted_the_monitor_when_it_resumes(_):
    with Guarded("curve", "use=m", "--lease-only") as server:
        owner, waiter = server.other(), server.client()
        owner.ask("ENTER", "m")
        waiter.begin("ENTER", "m", **VALUES)
        server.change("restart", "use=x")
        same(owner.ask("EXIT", "m", **writing({"v": b"1"}))["status"], "success")
        waiter.greet()
        grant = server.other().ask("ENTER", "m")
        same((grant["status"], "abandoned" in grant), ("granted", False))
        waiter.transmit(*waiter.last)
        refused(waiter.receive())


if __name__ == "__main__":
    main(with_server)
