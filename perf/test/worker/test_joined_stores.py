"""Remote workers load another system across four network namespaces: the harness, producers, consumers and the store."""
import os
import shutil
import socket
import sys

from joining import Hosts, Program, need_namespaces, no_program_left, until
from runner import main, same
from test_joined import Harness
from test_joined_engines import TOY, ask, need, need_python, toy


def load_a_store(keys, command, probe, *options):
    with Hosts("server", "producers", "consumers", "store") as (server, producers, consumers, store):
        Program(shutil.which(command[0]), *command[1:], within=store.within)
        until(lambda: listens(store.address), "the store")
        with Harness(f"server = tcp://{store.address}:7000\nproducers = 2\nconsumers = 2\nitems = 50\n{keys}", "--bind",
                     f"tcp://{server.address}:*", "--allow-plain", "--no-plots", host=server) as harness:
            workers = [host.start("performance_test", "join", harness.program.endpoint(), "--role", role, *options)
                       for host, role in ((producers, "producer"), (consumers, "consumer")) * 2]
            for program in (harness.program, *workers):
                program.ends(0)
            row, = harness.rows()
            same((row["audit"], row["items"], row["hosts"]), ("ok", "100", "2"))
            probe(store.address)


def listens(address):
    with socket.socket() as probe:
        return probe.connect_ex((address, 7000)) == 0


def test_redis_with_a_password_on_a_fourth_host():
    need("redis-server", "redis.so")
    os.environ["REDISCLI_AUTH"] = "sesame"
    load_a_store("engine = redis\n", ["redis-server", "--port", "7000", "--save", "", "--requirepass", "sesame"],
                 lambda address: same(ask(f"tcp://{address}:7000", "DBSIZE"), "0\n"))


def test_a_python_engine_on_a_fourth_host():
    need_python()
    load_a_store(toy(""), [sys.executable, TOY, "0.0.0.0", "7000"], lambda _: None, "--engine", TOY)


if __name__ == "__main__":
    main(no_program_left, setup=need_namespaces)
