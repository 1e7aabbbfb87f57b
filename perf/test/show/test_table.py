"""Tests of the printed table: its rows, its choice of columns, its cells and the settings below it."""
import re
import shutil
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checking import folder, in_folder, table_rows, unwrapped
from runner import main, same
from stored_runs import RESULTS, read, store, tool, write


def run(keys):
    Path(folder, "a.ini").write_text("[defaults]\nclock = virtual\nrepetitions = 1\n[scenario a]\n" + keys.replace("; ", "\n"))
    return tool("run", "--no-plots", "a.ini")


def table(output):
    """The headings and the rows of the first table."""
    text = next(paragraph for paragraph in output.split("\n\n") if re.match(r".*\S  +\S", paragraph) and "PASS" not in paragraph)
    assert max(map(len, text.splitlines())) <= 80, text
    return [re.split(r"  +", line.strip()) for line in text.splitlines() if "  " in line]


def column(output, heading):
    headings, *rows = table(output)
    return [row[headings.index(heading)] for row in rows]


def edit(**cells):
    write("results/latest", [row | cells for row in read("results/latest")])
    return tool("show")


def test_a_run_of_items_has_its_total_time_and_mean_latency():
    figures = (1, 7), (2, 5), (9, 6)
    output = tool("show", store("s", [dict(ops_per_second=9, total_duration_s=s, avg_latency_ms=ms) for s, ms in figures]))
    same((column(output, "total time"), column(output, "mean latency")), (["2 s"], ["6 ms"]))
    assert not {"total time", "mean latency"} & set(table(run("duration = 10 ms; warmup_time = 0"))[0])


def test_rows_follow_the_curves():
    keys = "items = 12; consumers = 4, 1, 2; rtt = none, 1 ms"
    same([row[:2] for row in table(run(keys))], [["rtt", "consumers"], *([rtt, n] for rtt in ("none", "1 ms") for n in "124")])
    output = run(keys + "; [suite]; answer_key = rtt")
    same([row[:2] for row in table(output)][:3], [["consumers", "rtt"], ["4", "none"], ["4", "1 ms"]])
    assert "producers = 1," in unwrapped(output), output


def test_the_least_important_columns_are_dropped_first():
    def headings(name):
        rows = [dict(scenario=name + str(n), point_id=f"p{n}", items_per_producer="", ops_per_second=100 * n + run, put_p50_ns=n,
                     put_p99_ns=n, item_latency_p99_ns=n, messages_per_operation=n, limited_by="monitor", limit_busy_ratio=1)
                for n in (1, 2) for run in range(3)]
        return table(tool("show", store("s", rows)))[0][1:]

    same(headings("a" * 10), ["ops/s", "min..max", "put p50", "put p99", "item p99", "msg/op", "limited by"])
    same(headings("a" * 24), ["ops/s", "min..max", "put p50", "item p99", "limited by"])
    same(headings("a" * 30), ["ops/s", "min..max", "item p99", "limited by"])
    same(headings("a" * 40), ["ops/s", "min..max", "limited by"])
    same(headings("a" * 55), ["ops/s", "limited by"])


def test_headings_shrink_before_a_table_is_split():
    row = dict(scenario="a" * 20, ops_per_second=9, total_duration_s=1, avg_latency_ms=1, limit_busy_ratio=1,
               limited_by="producers+consumers+server")
    output = tool("show", store("s", [row]))
    assert re.search(r"\nscenario +ops/s +time +latency +limited by\n", output), output


def test_equal_runs_have_no_spread():
    assert "min..max" not in run("items = 5; repetitions = 3")


def test_a_slight_overload_does_not_look_like_a_full_load():
    run("mode = open; rate = 110/s; consume_time = 10 ms; duration = 2 s; capacity = 100")
    for demand, printed in (1.004, "100.4%"), (1.0001, "over 100%"), (1.2, "120%"):
        same(column(edit(demand_ratio=demand), "limited by"), [f"consumers {printed}"])


def test_slow_rates_and_small_backlogs_are_readable():
    output = run("mode = open; arrival = constant; rate = 30/h; duration = 10 h; warmup_time = 0; lease = 1 h")
    same(column(output, "items/h"), ["30"])
    assert "rate = 30/h" in unwrapped(output), output
    edit(backlog_mean=3.2e-6)
    same(table_rows(tool("show", "--format", "md"))[0]["backlog"], "0.000003")


def test_the_mark_of_oversubscription_is_not_on_an_unrelated_key():
    crowded = dict(quality="suspect", quality_codes="oversubscription")
    run("items = 12; consumers = 1, 2, 4; rtt = none, 1 ms; exit = async")
    output = edit(**crowded)
    same((set(column(output, "rtt")), set(column(output, "consumers"))), ({"none", "1 ms"}, {"1 *", "2 *", "4 *"}))
    run("items = 12; rtt = none, 1 ms")
    output = edit(**crowded)
    assert column(output, "rtt") == ["none", "1 ms"] and column(output, "ops/s")[0].endswith(" *"), output


def test_a_lone_csv_file_has_the_settings_of_its_scenario():
    def settings(output):
        return unwrapped(output[output.index("Settings: "):].split("\n\n")[0]).strip()

    for keys in ("mode = open; rate = 50/s; duration = 1 s; storage = server; rtt = 1 ms; consumers = 1, 2",
                 "workload = lock; duration = 20 ms; hold = 1 ms; exit = confirmed",
                 "engine = monitor-poll; items = 5; rtt = 1 ms; jitter = 100 us"):
        expected = settings(run(keys))
        shutil.copy(Path(folder, "results/latest", RESULTS), Path(folder, "lone.csv"))
        same(settings(tool("show", "lone.csv")), expected)


def test_a_sweep_of_the_rtt_names_no_jitter():
    for keys, named in ("rtt = none, 1 ms", False), ("rtt = 1 ms; jitter = 0, 100 us", True):
        run("items = 5; " + keys)
        same(any("jitter" in row["point"] for row in read("results/latest", "summary.csv")), named)


if __name__ == "__main__":
    main(in_folder)
