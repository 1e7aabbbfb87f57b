"""Four times the input costs about four times the work. Valgrind counts the instructions, so the machine's load has no effect."""
import csv
import functools
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from clients import Push, Queue, writing
from runner import BUILD, Skip, main
from serving import Server

HARNESS = BUILD + "/performance_test"


def instructions(printed, *command):
    """The cost of `command`, whose output must contain `printed`."""
    counter = "valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"
    done = subprocess.run([*counter, *map(str, command)], capture_output=True, text=True)
    assert printed in done.stdout.lower(), done.stdout[-1000:] + done.stderr[-1000:]
    return int(re.search(r"I +refs: +([\d,]+)", done.stderr)[1].replace(",", ""))


def assert_linear(cost, size):
    small, large = cost(size), cost(4 * size)
    assert large < 5 * small, f"{small} instructions for {size}, and {large} for {4 * size}"


def in_directory(test):
    if not shutil.which("valgrind"):
        raise Skip("valgrind is not installed")
    with tempfile.TemporaryDirectory() as directory:
        test(pathlib.Path(directory))


def cost_of_check(directory, step, count):
    record = directory / f"record{count}"
    server = Server(BUILD + "/monitor_server", "--record", str(record), "--lease-ms", "600000")
    try:
        client = Push(server.ipc, "client")
        for number in range(count):
            step(client, number)
    finally:
        assert not server.end()
    return instructions("\nclients ", BUILD + "/monitor_check", record)


def test_monitor_check_with_many_monitors(directory):
    def step(client, number):
        client.enter(f"row{number}")
        client.ask("EXIT", f"row{number}", **writing({"state": b"1"}))
    assert_linear(functools.partial(cost_of_check, directory, step), 300)


def test_monitor_check_with_many_variables(directory):
    def step(client, number):
        client.enter("table")
        client.ask("EXIT", "table", **writing({f"row{number}": b"1"}))
    assert_linear(functools.partial(cost_of_check, directory, step), 300)


def test_monitor_check_with_many_queues(directory):
    def step(client, number):
        queue = Queue(client, f"inbox{number}")
        queue.ask("PUT", b"item")
        queue.ask("CLOSE")
    assert_linear(functools.partial(cost_of_check, directory, step), 300)


def assert_linear_in_pairs(directory, words, own_scenarios, size):
    """The results have pairs of points, with 1 and 2 producers, at different capacities."""
    file = directory / "s.ini"
    file.write_text("[scenario s]\nclock = virtual\nitems = 10\nproducers = 1, 2\nrepetitions = 1\n")
    subprocess.run([HARNESS, "run", "--no-plots", "-o", directory, file], check=True, capture_output=True)
    with open(directory / "latest/performance_results_distributed.csv", newline="") as source:
        rows = list(csv.DictReader(source))

    def cost(pairs):
        with open(directory / "many.csv", "w", newline="") as target:
            writer = csv.DictWriter(target, list(rows[0]), quoting=csv.QUOTE_ALL, lineterminator="\n")
            writer.writeheader()
            for n in range(2 * pairs):
                writer.writerow(dict(rows[n % 2], scenario=f"s{n // 2 * own_scenarios}", capacity=10 + n // 2,
                                     point_id=f"a{n:015x}", run_id=f"s-{n:04}-simulated", order_index=n + 1))
        return instructions("throughput", HARNESS, *words, directory / "many.csv")
    assert_linear(cost, size)


def test_compare_by_with_many_points(directory):
    assert_linear_in_pairs(directory, ["compare", "--by", "producers", "-o", directory / "out.csv"], False, 60)


def test_compare_by_with_many_scenarios(directory):
    assert_linear_in_pairs(directory, ["compare", "--by", "producers", "-o", directory / "out.csv"], True, 15)


def test_show_with_many_scenarios(directory):
    assert_linear_in_pairs(directory, ["show"], True, 100)


if __name__ == "__main__":
    main(in_directory)
