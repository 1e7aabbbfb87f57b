"""Tests of runs that last for days, and of rate profiles that describe a week."""
import csv
import io
import pathlib
import sys

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder
from runner import main

SIMULATED = "clock = virtual; mode = open; storage = server; "


def tool(verb, keys, *options, code=0):
    pathlib.Path(folder, "a.ini").write_text("[suite]\nrepetitions = 1\n[scenario a]\n" + keys.replace("; ", "\n") + "\n")
    done = execute(verb, "a.ini", *options)
    assert done.returncode == code, done
    return done


def planned(keys, *options):
    return list(csv.DictReader(io.StringIO(tool("plan", keys, "--format", "csv", *options).stdout)))


def read(name="performance_results_distributed"):
    with open(f"{folder}/results/latest/{name}.csv", newline="") as file:
        return list(csv.DictReader(file))


def test_the_default_interval_is_100_ms_wherever_that_fits():
    for keys, interval in (("duration = 406600 ms", "100 ms"), ("duration = 406700 ms", "200 ms"),
                           ("duration = 1 h; faults = kill", "100 ms"), ("duration = 31 d", "15 min"),
                           ("duration = 1 s; drain = 24 h", "30 s"), ("duration = 1 min; consumers = 1024", "500 ms"),
                           ("duration = 1 min; consumers = 1024; clock = virtual", "100 ms"),
                           ("duration = 31 d; warmup_time = 31 d; drain = 31 d; workload = mixed; "
                            "producers = 1024; consumers = 1024; processes = 1024", "48 h")):
        assert planned(keys)[0]["interval"] == interval, keys
    assert "remove it to get 1 s" in tool("plan", SIMULATED + "duration = 1 h; interval = 100 ms", code=2).stderr
    assert "to 744 h" in tool("plan", "duration = 745 h", code=2).stderr


def test_a_month_is_simulated_with_default_keys():
    done = tool("run", SIMULATED + "duration = 31 d; rate = 1/h; consume_time = 10 min", "--no-plots")
    row, = read()
    assert (row["status"], row["items"], row["lease_ns"]) == ("ok", "744", str(3600 * 10**9)) and "warning" not in done.stderr, row
    assert execute("run", "--resume", "results/latest", "--no-plots").returncode == 0 and len(read()) == 1


def test_a_lease_that_is_costly_or_replaced_is_reported():
    assert "Raise `lease`" in tool("plan", SIMULATED + "duration = 24 h; rate = 1/h; consumers = 64").stderr
    assert "lease = 5 s is ignored" in tool("plan", SIMULATED + "duration = 25 h; lease = 5 s").stderr
    assert planned(SIMULATED + "duration = 24 h")[0]["lease"] == "5 s"


if __name__ == "__main__":
    main(in_folder)
