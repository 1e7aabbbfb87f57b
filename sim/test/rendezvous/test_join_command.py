"""The commands that the demo and the harness print for their workers name a program and an address that work."""
import os
import re
import signal
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import Hosts, Program, need_namespaces, no_program_left
from runner import BUILD, ROOT, main, same

DEMO = "producer_consumer", "--gather"
HARNESS = "performance_test", "run", "--quick", "--no-plots", f"{ROOT}/configs/joined.ini"


def invitation(coordinator):
    coordinator.until("--role consumer\n")
    coordinator.signal(signal.SIGINT)
    coordinator.ends(130)
    return re.search(r"waiting for workers.*--role consumer\n", coordinator.said, re.S)[0]


def test_a_wildcard_address_becomes_the_host_name(host):
    for bind in "tcp://*:7000", "tcp://0.0.0.0:7000", "tcp://[::]:7000", "zeromq+tcp://*:7000":
        link = "zeromq" if "zeromq" in bind else "plain"
        for command in DEMO, (*HARNESS, "--set", f"link={link}"):
            text = invitation(host.start(*command, "--bind", bind, "--allow-plain"))
            scheme = bind.split(":")[0] if command is DEMO else "tcp"  # the harness sends `link` to its workers
            same(set(re.findall(r"join (\S+) --role", text)), {f"{scheme}://node7:7000"}, text)
            assert "any machine" in text, text


def test_a_loopback_address_is_not_offered_to_other_machines(host):
    for command in DEMO, HARNESS:
        text = invitation(host.start(*command))
        assert "any machine" not in text and "--bind" in text and "join tcp://127.0.0.1:" in text, text


def test_a_program_in_a_checkout_keeps_its_relative_path(host):
    os.symlink(BUILD, "my build")
    for name, *arguments in DEMO, HARNESS:
        text = invitation(Program("/usr/bin/env", f"my build/{name}", *arguments, within=host.within))
        assert f" times  'my build/{name}' " in text, text


def on_a_host(test):
    with tempfile.TemporaryDirectory() as work, Hosts("node7") as (host,):
        os.chdir(work)
        no_program_left(lambda: test(host))


if __name__ == "__main__":
    main(on_a_host, setup=need_namespaces)
