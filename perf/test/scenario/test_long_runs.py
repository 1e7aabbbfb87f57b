"""Tests of runs that last for days, and of rate profiles that describe a week."""
import csv
import io
import pathlib
import sys

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder
from runner import main

SIMULATED = "clock = virtual; mode = open; arrival = constant; storage = server; "
WEEK = [f"{hour % 24}.125/h to {hour % 7}.875/h over 1 h" for hour in range(168)]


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
    for keys, interval in (("duration = 406600 ms; warmup_time = 1 s", "100 ms"),
                           ("duration = 406700 ms; warmup_time = 1 s", "1 s"),
                           ("duration = 1 h; faults = kill", "100 ms"), ("duration = 31 d", "2 h"),
                           ("duration = 1 s; drain = 24 h", "30 s"), ("duration = 1 min; consumers = 1024", "500 ms"),
                           ("duration = 1 min; consumers = 1024; clock = virtual", "100 ms"),
                           ("duration = 31 d; warmup_time = 31 d; drain = 31 d; workload = mixed; "
                            "producers = 1024; consumers = 1024; processes = 1024", "48 h")):
        assert planned(keys)[0]["interval"] == interval, keys
    assert "remove it to get 10 s" in tool("plan", SIMULATED + "duration = 1 h; interval = 100 ms", code=2).stderr
    assert "to 744 h" in tool("plan", "duration = 745 h", code=2).stderr


def test_quick_shortens_the_drain_only_without_faults():
    for faults, drain in ("none", "1 s"), ("kill", "1 min"):
        keys = f"duration = 1 min; drain = 1 min; engine = monitor-poll; faults = {faults}"
        assert planned(keys, "--set", "quick=yes")[0]["drain"] == drain, keys


def test_a_month_is_simulated_with_default_keys():
    done = tool("run", SIMULATED + "duration = 31 d; rate = 1/h; consume_time = 10 min", "--no-plots")
    row, = read()
    assert (row["status"], row["items"]) == ("ok", "744") and "warning" not in done.stderr, row
    assert execute("run", "--resume", "results/latest", "--no-plots").returncode == 0 and len(read()) == 1


def test_a_lease_that_is_costly_is_reported_and_obeyed():
    assert "Remove `lease`" in tool("plan", SIMULATED + "duration = 24 h; rate = 1/h; consumers = 64; lease = 5 s").stderr
    assert planned(SIMULATED + "duration = 25 h; lease = 5 s")[0]["lease"] == "5 s"
    assert planned(SIMULATED + "duration = 24 h")[0]["lease"] == "1 h"


def test_a_week_of_hourly_rates_may_be_written_on_one_line_or_on_many():
    keys, text = SIMULATED + "duration = 7 d; ", " then ".join(WEEK)
    row, = planned(keys + "rate_profile = " + text)
    assert row["rate_profile"].count("then") == 167 and len(text) > 4096
    for joint in "\n\tthen ", " then\t# a=b: c\n\n":
        assert planned(keys + "rate_profile = " + joint.join(WEEK)) == [row]
    assert planned(keys, "--set", "rate_profile=" + text) == [row]
    assert planned(keys + "rate_profile = " + text.replace("23.125/h to 6", "23.125/h to 5"))[0]["point_id"] != row["point_id"]
    assert planned(keys + "rate_profile = " + text, "--set", "quick=yes")[0]["rate_profile"].count("over 5950 us") == 168
    assert "after 168 valid steps: expected a rate" in tool("plan", keys, "--set", f"rate_profile={text} then x", code=2).stderr


def test_long_profiles_are_stored_whole_and_shown_by_name():
    profiles = [" then ".join(f"{hour // 24 + extra}/h for 1 h" for hour in range(168)) for extra in (1, 2)]
    shown = tool("run", SIMULATED + "duration = 7 d; rate_profile = " + ", ".join(profiles), "--no-plots").stdout
    rows = read()
    assert [(row["items"], row["rate_profile"].count("then")) for row in rows] == [("672", 167), ("840", 167)], rows
    assert "168 steps up to 7/h" in shown and "168 steps up to 8/h" in shown and " then " not in shown, shown
    assert execute("run", "--resume", "results/latest", "--no-plots").returncode == 0 and read() == rows


if __name__ == "__main__":
    main(in_folder)
