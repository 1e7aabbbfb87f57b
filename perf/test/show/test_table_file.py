"""Tests of table.csv: it has the printed figures, and simple tools can read it."""
import importlib.util
import os
import re
import statistics
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder, table_rows
from runner import ROOT, Skip, main, same
from stored_runs import read, store, tool

TABLE = Path(folder, "results/latest/table.csv")
MANUAL = ROOT / "docs/table.md"
SWEEP = "producers = 1, 2; capacity = 1, 10; items = 200; consume_time = exp(100 us); repetitions = 6"


def split(text):
    """Read it as awk does, and check the rules that hold for every table."""
    header, *lines = [line.split(",") for line in text.splitlines()]
    assert not re.search(r'[";\t\r]', text) and len(set(header)) == len(header), text
    assert all(len(line) == len(header) for line in lines), text
    assert all(any(column) for name, *column in zip(header, *lines) if name != "limited_by"), text
    return [dict(zip(header, line)) for line in lines]


def run(keys):
    Path(folder, "a.ini").write_text("[defaults]\nclock = virtual\nrepetitions = 1\n[scenario a]\n" + keys.replace("; ", "\n"))
    assert re.search(r"(?m)^table +results/a-\S+/table.csv$", tool("run", "--no-plots", "a.ini"))
    return split(TABLE.read_text())


def cells(rows, *columns):
    return [",".join(row[column] for column in columns) for row in rows]


def test_it_has_the_printed_figures():
    rows = run(SWEEP)
    same(list(rows[0])[:6], "scenario producers capacity ops_per_second ops_per_second_ci_low ops_per_second_ci_high".split())
    markdown = tool("show", "--format", "md")
    assert re.match(r"## How does .*\n\n\*\*PASS\*\* 24 of 24 runs.*\n\n[^|]*capacity = 1", markdown), markdown
    same(cells(rows, "producers", "capacity"), ["1,1", "1,10", "2,1", "2,10"])
    by_curve = sorted(rows, key=lambda row: int(row["capacity"]))
    for row, printed in zip(by_curve, table_rows(markdown), strict=True):
        runs = [run for run in read(TABLE.parent) if (run["producers"], run["capacity"]) == (row["producers"], row["capacity"])]
        rates = [float(run["ops_per_second"]) for run in runs]
        for suffix, expected in ("", statistics.median(rates)), ("_ci_low", min(rates)), ("_ci_high", max(rates)):
            same(row[f"ops_per_second{suffix}"], f"{expected:.6g}")
        assert not any(run["put_p99_ns"] for run in runs)
        same(f"{float(row['put_p99_us']):.3g} us", printed["put p99"])
        for name, column, unit_us in ("total_duration_us", "total_duration_s", 1e6), ("avg_latency_us", "avg_latency_ms", 1e3):
            same(float(row[name]), float(f"{unit_us * statistics.median(float(run[column]) for run in runs):.6g}"))


def test_further_keys_follow_the_released_columns():
    rows = run("duration = 20 ms; warmup_time = 0; consumers = 1, 2; [scenario b]; duration = 20 ms; warmup_time = 0; "
               "rtt = 400 us; produce_time = exp(1 ms); cost_server_message = 250 us")
    further = list(rows[0])[list(rows[0]).index("limit_busy_ratio") + 1:]
    same(further, ["rtt_us", "rtt_kind", "produce_time_us", "produce_time_kind", "cost_server_message_us"])
    same(cells(rows, "rtt_us", "produce_time_us", "cost_server_message_us"), ["0,0,5", "0,0,5", "400,1000,250"])


def test_keys_without_a_column_in_the_main_file_are_listed():
    cpu = min(os.sched_getaffinity(0))
    rows = run(f"clock = real; items = 2; [scenario b]; clock = real; items = 2; worker_cpus = {cpu}")
    same(cells(rows, "worker_cpus"), ["any", str(cpu)])


def test_the_manuals_commands_work():
    rows = run(SWEEP)
    script = re.search(r"```sh\n(.*?)```", MANUAL.read_text(), re.S)[1]
    output = subprocess.run(["sh", "-ec", script], cwd=folder, capture_output=True, text=True, env=os.environ | dict(LC_ALL="C"))
    same((output.returncode, output.stderr), (0, ""))
    lines = output.stdout.splitlines()
    assert ",".join(max(rows, key=lambda row: float(row["ops_per_second"])).values()) in lines, lines
    assert f"10 {rows[3]['ops_per_second']}" in lines and (TABLE.parent / "throughput.svg").stat().st_size > 0, lines


def test_the_manuals_pandas_example_works():
    if importlib.util.find_spec("pandas") is None:
        raise Skip("pandas is not installed")
    rows, names = run(SWEEP), {}
    os.chdir(folder)
    exec(re.search(r"```python\n(.*?)```", MANUAL.read_text(), re.S)[1], names)
    same(names["throughput"][2][10], float(rows[3]["ops_per_second"]))
    same(list(names["table"].select_dtypes(exclude="number")), ["scenario", "audit", "notes", "limited_by"])


def test_keys_are_numbers_in_one_unit():
    same(cells(run("items = 5; consume_time = 500 ns, uniform(1 s, 3 s)"), "consume_time_us", "consume_time_kind"),
         ["0.5,constant", "2000000,uniform(1 s 3 s)"])
    same(cells(run("items = 5; rtt = none, 2 ms; payload = 8 B, 1 KiB"), "payload_bytes", "rtt_us", "rtt_kind"),
         ["8,0,none", "8,2000,constant", "1024,0,none", "1024,2000,constant"])
    same(cells(run("mode = open; duration = 20 s; rate = 30/min, 5/s"), "rate_per_second"), ["0.5", "5"])
    same(cells(run("items = 5; producers = 1, 2; consumers = @producers; [scenario b]; items = 5; capacity = 3"),
               "scenario", "producers", "consumers", "capacity"), ["a,1,1,10", "a,2,2,10", "b,1,1,3"])
    same(cells(run("workload = producer_consumer, lock; duration = 10 ms; warmup_time = 0; producers = 1, 2"), "producers"),
         ["1", "", "2"])


def test_marks_become_notes():
    calm, overloaded = run("mode = open; duration = 2 s; drain = 10 ms; capacity = 1000; consume_time = 10 ms; rate = 50/s, 400/s")
    same((calm["notes"], calm["lower_bounds"], overloaded["notes"]), ("simulated", "", "simulated unsustainable"))
    assert "item_latency_p50_us" in overloaded["lower_bounds"].split() and float(overloaded["item_latency_p50_us"]) > 0


def test_a_search_has_a_row_for_each_probe():
    rows = run("items = 24; consume_time = 50 ms; consumers = 1 .. 3; search = lowest consumers; expect = ops_per_second >= 70")
    same(cells(rows, "consumers", "search_result"), ["1,fail", "2,pass"])
    same([round(float(row["ops_per_second_worst"])) for row in rows], [40, 80])


def test_text_stays_text_and_failures_have_no_figures():
    texts = {"=1+1": "'=1+1", ' "@SUM(A1)': "'@SUM(A1)", "a,=b;=c\t=d\n=e": "a =b =c =d =e", "-x": "'-x", "+x": "'+x", "#ż": "'#ż"}
    runs = [dict(scenario=text, point_id=f"p{number}", ops_per_second=1e-7 if number else 5, status="ok" if number else "failed")
            for number, text in enumerate(texts)]
    rows = split(tool("show", "--table", store("stored", runs)))
    same(cells(rows, "scenario"), list(texts.values()))
    same(cells(rows[:2], "ops_per_second", "runs", "runs_ok", "notes"), [",1,0,failed", "0.0000001,1,1,"])


def test_only_the_limit_keeps_its_empty_column():
    row, = split(tool("show", "--table", store("unlimited", [dict(ops_per_second=1, limited_by="", limit_busy_ratio="")])))
    same((row["limited_by"], "limit_busy_ratio" in row), ("", False))


def test_programs_get_builds_by_their_ids():
    place = store("builds", [dict(build_id=f"b{number}", git_commit=f"c{number}", ops_per_second=1) for number in (1, 2)])
    same(cells(split(tool("show", "--table", place)), "build_id", "git_commit"), ["b1,c1", "b2,c2"])
    for options in (), ("--by", "build"):
        assert "build b2" in tool("show", "--format", "csv", *options, place)
    assert "commit c2" in tool("show", "--format", "csv", "--by", "commit", place)


def test_stored_results_gain_it():
    run("capacity = 1, 2")
    text = TABLE.read_text()
    same(tool("show", "--table"), text)
    tool("show", "--table", "--format", "json", code=2)
    tool("show", "--table", TABLE.parent, TABLE.parent, code=2)
    TABLE.unlink()
    execute("report", PATH="")  # without gnuplot, which is slow
    same(TABLE.read_text(), text)
    TABLE.write_text('my "notes')
    execute("report", PATH="")
    same(TABLE.read_text(), 'my "notes')
    tool("run", "--no-plots", "--resume", TABLE.parent)
    same(TABLE.read_text(), text)


if __name__ == "__main__":
    main(in_folder)
