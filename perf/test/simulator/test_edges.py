"""Tests of the rates of runs with work: examples with known answers, and their use by other commands. perf/test/model/ covers
random scenarios."""
import csv
import itertools
import shutil

from joining import no_program_left
from runner import main
from test_virtual import RESULTS, near, read, results_of, scenario, simulate, tool

POOL = "storage = server; capacity = 100; "
OLD_WIDTHS = 172, 244  # the number of columns in schemas 6 and 14


def test_a_run_of_items_includes_its_last_jobs():
    for row in simulate(POOL + "items = 100; consumers = 4, 100; batch = 1, 25; consume_time = 1 s"):
        near(row, "ops_per_second", 2 * min(int(row["consumers"]), 100 / int(row["batch"])))


def test_a_timed_rate_does_not_depend_on_the_cut():
    for load in ("consume_time = 200 ms", "produce_time = 200 ms", "workload = lock; hold = 100 ms",
                 "workload = lock; think = 200 ms"):
        for row in simulate(f"{load}; duration = 250 ms, 390 ms, 1 s, 1010 ms; warmup_time = 0, 170 ms"):
            near(row, "ops_per_second", 10)


def test_a_short_window_has_no_rate_and_is_not_repeated():
    with scenario("consume_time = 10 s; duration = 1 s") as file:
        folder = results_of(file)
        assert "too short to give a throughput. Remove duration" in " ".join(tool("show", folder).split())
        tool("run", "--no-plots", "--resume", folder)
        row, = read(folder)
    assert (row["status"], row["ops_per_second"], row["items_per_second"]) == ("ok", "", ""), row
    near(row, "duration_needed_ns", 200e9)


def test_busy_workers_do_not_set_a_rate_that_round_trips_prevent():
    for load, limit in (("storage = server; capacity = 10000; producers = 100; produce_time = 1 s", 100),
                        ("workload = lock; processes = 100; think = 1 s", 50)):
        for row in simulate(f"{load}; rtt = 20 ms; duration = 1030 ms, 3 s, 21 s; warmup_time = 0, 1 s"):
            if row["ops_per_second"] or int(row["duration_ns"]) > 20e9:
                near(row, "ops_per_second", limit, 0.06)


def test_a_rate_is_right_or_empty_behind_a_backlog_or_an_entry_queue():
    for keys, rate in (("storage = server; capacity = 10000; producers = 50; produce_time = 94 ms; rtt = 2.5 ms; "
                        "warmup_time = 447 ms; duration = 128 ms, 2 s", 756),
                       ("producers = 50; consumers = 50; capacity = 100; consume_time = 10 ms; rtt = 20 ms; "
                        "duration = 1 s, 41 s", 49.6)):
        short, long = simulate(keys)
        near(short if short["ops_per_second"] else long, "ops_per_second", rate, 0.05)


def test_one_long_job_does_not_lower_the_rate_of_idle_consumers():
    with scenario(POOL + "trace = log.csv; trace_time = at * 100 ms; trace_work = work * 1 ms; consumers = 2, 8") as file:
        (file.parent / "log.csv").write_text("at,work\n" + "".join(f"{i},{300000 if i == 500 else 10}\n" for i in range(600)))
        for row in read(results_of(file)):
            near(row, "items_per_second", 10)


def test_pauses_at_the_end_of_a_round_count():
    row, = simulate("workload = lock; monitors = 2; think = exp(10 s); duration = 2000 s; holders = 1; hold_time = 0.5 s; "
                    "rtt = 10 ms")
    near(row, "ops_per_second", 0.2, 0.15)


def test_a_holder_blocks_half_of_the_time():
    keys = "workload = lock; processes = 1; think = 10 ms; hold = 1 ms; holders = 1; "
    for row in simulate(keys + "hold_time = 400 ms, 1 s, 2 s, 3 s; duration = 1 min"):
        near(row, "ops_per_second", 0.5 / 0.011, 0.03)
    row, = simulate(keys + "hold_time = 2 s; duration = 5 s")
    assert (row["ops_per_second"], float(row["duration_needed_ns"])) == ("", 40e9), row


def test_emptying_the_buffer_without_the_holder_does_not_count():
    for row in simulate("consumers = 4; consume_time = 100 ms; holders = 1; hold_time = 500 ms; capacity = 2, 1000; "
                        "duration = 10 s, 2 min"):
        near(row, "items_per_second", 20, 0.05)


def test_a_short_overloaded_schedule_does_not_keep_up():
    short, long = simulate("workload = lock; processes = 5; hold = 18 ms; mode = open; arrival = constant; rate = 62/s; "
                           "warmup_time = 0; duration = 97 ms, 400 ms")
    near(short if short["ops_per_second"] else long, "ops_per_second", 1 / 0.018, 0.05)


def test_remarks_on_the_backlog_name_its_cause():
    row, = simulate("producers = 8; consumers = 2; capacity = 1; consume_time = 1 s; mode = open; duration = 1.7 s; drain = 1 min; "
                    "rate_profile = 35/s for 350 ms then 0/s; warmup_time = 500 ms; max_lag = 1 min")
    assert "backlog_imbalance" not in row["quality_codes"], row
    row, = simulate("storage = server; producers = 8; batch = 25; produce_time = 1 s; consume_time = 1 s; duration = 325 s; "
                    "warmup_time = 1 s")
    assert "backlog_growth" in row["quality_codes"] and "capacity" not in row["quality_reasons"], row


def test_few_arrivals_give_no_rate_with_a_fault_or_with_lockers():
    for keys in "rate = 1/s; faults = control; duration = 2 s", "rate = 4/s; workload = mixed; processes = 3; duration = 2500 ms":
        for row in simulate(f"mode = open; arrival = constant; consumers = 8; consume_time = 400 ms; {keys}, 20 s"):
            if row["items_per_second"] or int(row["duration_ns"]) > 19e9:
                near(row, "items_per_second", 1, 0.05)


def test_the_advised_duration_allows_for_fuller_batches():
    keys = "producers = 10; consumers = 4; capacity = 100; batch = 4; consume_time = 10 ms; rtt = 20 ms; duration = "
    short, = simulate(keys + "2 s")
    assert simulate(keys + short["duration_needed_ns"] + " ns")[0]["ops_per_second"]


def test_the_job_latency_of_a_stalled_item_includes_work():
    row, = simulate("storage = server; consumers = 50; consume_time = 100 ms; rtt = 1.4 ms; duration = 202.8 ms; warmup_time = 0")
    near(row, "job_latency_mean_ns", float(row["item_latency_mean_ns"]) + 100e6)


def test_a_quick_run_does_not_fail_for_its_short_window():
    with scenario("consume_time = 2 s; duration = 1 min; expect = throughput >= 0.9") as file:
        assert "Run without --quick" in " ".join(tool("show", results_of(file, "--quick")).split())
        tool("run", "--no-plots", "-o", file.parent, "--set", "duration=1s", file, code=3)


def test_a_short_trace_needs_more_rows_and_not_only_a_longer_window():
    with scenario(POOL + "trace = log.csv; trace_time = at * 1 us") as file:
        (file.parent / "log.csv").write_text("at\n" + "".join(f"{100 * i}\n" for i in range(12)))
        assert "Replay a longer trace." in " ".join(tool("show", results_of(file)).split())


def test_a_short_window_that_the_scenario_does_not_state_gets_a_duration():
    with scenario("workload = lock; hold = exp(1 s); rate_profile = 2/s for 3 s then 1/s for 1 s") as file:
        assert "too short to give a throughput. Set duration = 20 s." in " ".join(tool("show", results_of(file)).split())
        assert read(results_of(file, "--set", "duration=20 s"))[0]["ops_per_second"]


def test_a_longer_window_removes_the_lower_bound_of_a_closed_loop():
    with scenario(POOL + "consume_time = 100 ms; duration = 3 s; warmup_time = 0; expect = item_latency_p50 <= 1 min") as file:
        assert "Remove duration" in " ".join(tool("run", "--no-plots", "-o", file.parent, file, code=3).split())
        results_of(file, "--set", "duration=1h")


def test_many_independent_clients_need_no_long_window():
    row, = simulate("workload = lock; processes = 1000; think = exp(2 s); rtt = 4 ms; duration = 2 s; lease = 1 min")
    near(row, "ops_per_second", 250, 0.06)


def test_the_corrected_definition_is_not_a_change_in_speed():
    # The rates that release 0.5.0 reports for these scenarios. The first had four consumers with 25 items each.
    for keys, operations, items in (("items = 25; batch = 10; consume_time = 100 ms", 99.9918726 / 4, 41.9965865 / 4),
                                    ("consume_time = 200 ms; duration = 1 s", 10.9996787, 5)):
        with scenario(POOL + keys) as file:
            new = results_of(file)
            row, = read(new)
            assert float(row["ops_per_second"]) < 0.95 * operations, row
            old = shutil.copytree(new, file.parent / "old")
            for speed, verdict, code in (1, "equivalent", 0), (1.2, "regressed", 3):
                with open(old / RESULTS, "w", newline="") as out:
                    writer = csv.DictWriter(out, list(row)[:list(row).index("duration_needed_ns")], extrasaction="ignore")
                    writer.writeheader()
                    writer.writerow(row | {"schema_version": 14, "ops_per_second": speed * operations,
                                           "items_per_second": speed * items})
                tool("compare", "--no-plots", "--threshold", "0.1%", old, new, code=code)
                assert [line["verdict"] for line in read(new, "comparison.csv") if line["unit"] == "1/s"] == [verdict] * 2


def as_released(row, columns, speed):
    """The row that an earlier release stores for the same run, or for one with `speed` times as many operations per second."""
    old = row | {"schema_version": 14, "build_id": "old"}
    for rate, ratio in ("ops_per_second", "ops_correction_ratio"), ("items_per_second", "items_correction_ratio"):
        old[rate] = row[rate] and speed * float(row[rate]) / float(row[ratio])
    if row["duration_ns"]:
        old["operations"] = speed * int(row["operations"])
    old["total_duration_s"] = int(old["operations"]) / old["ops_per_second"]
    return {name: old[name] for name in list(row)[:columns]}


def write_history(path, *builds):
    """Store six repetitions of each row, with the columns of the first."""
    with open(path, "w", newline="") as out:
        writer = csv.DictWriter(out, list(builds[0]), extrasaction="ignore", lineterminator="\n")
        writer.writeheader()
        writer.writerows(row | {"repetition": n + 1, "run_id": f"{row['build_id']}-{n}"} for row in builds for n in range(6))


def test_rows_appended_to_an_older_file_show_only_real_changes():
    for keys in ("workload = lock; processes = 8; hold = 1 ms; think = 100 ms; duration = 1 s",
                 POOL + "batch = 5; items = 25; consume_time = 100 ms",
                 POOL + "consume_time = 200 ms; duration = 1 s"):
        with scenario(keys) as file:
            folder, history = results_of(file).resolve(), file.parent / "history.csv"
            row, = read(folder)
            for columns, (speed, verdict, code) in itertools.product(OLD_WIDTHS, ((1, "equivalent", 0), (2, "regressed", 3))):
                write_history(history, as_released(row, columns, speed))
                tool("run", "--no-plots", "-o", file.parent / "again", "--repetitions", "6", "--csv", history, file)
                tool("compare", "--no-plots", "--base-build", "old", "-o", file.parent / "c.csv", history, code=code)
                assert read(file.parent, "c.csv")[0]["verdict"] == verdict, (keys, columns, speed)
            assert "not corrected for the edges" in " ".join(tool("show", history).split())


def test_rows_that_lost_their_ratios_are_not_compared_with_the_older_definition():
    with scenario(POOL + "consume_time = 200 ms; duration = 1 s") as file:
        folder, history = results_of(file).resolve(), file.parent / "history.csv"
        row, = read(folder)
        write_history(folder / RESULTS, row)
        for columns in OLD_WIDTHS:
            write_history(history, as_released(row, columns, 2), row | {"build_id": "appended"})
            for _ in range(2):  # the second time, the file has gained the columns
                answer = tool("compare", "--no-plots", "--base-build", "old", "--new-build", "appended", "--metric",
                              "throughput,put_mean_ns", "-o", file.parent / "c.csv", history, code=4)
                assert answer.startswith("UNDECIDED") and read(file.parent, "c.csv")[0]["verdict"] == "not comparable", answer
                tool("compare", "--no-plots", "--threshold", "0.1%", "--base-build", "appended", "-o", file.parent / "c.csv",
                     history, folder)
                assert read(file.parent, "c.csv")[0]["verdict"] == "equivalent"
                tool("run", "--no-plots", "-o", file.parent / "again", "--csv", history, file)


def test_a_table_with_both_definitions_says_so():
    with scenario(POOL + "consume_time = 200 ms; duration = 1 s") as file:
        folder = results_of(file)
        row, = read(folder)
        for correction, is_mixed in (row["ops_correction_ratio"], False), ("", True):
            with open(folder / RESULTS, "w", newline="") as out:
                writer = csv.DictWriter(out, list(row))
                writer.writeheader()
                writer.writerows([row, row | {"build_id": "0" * 16, "ops_correction_ratio": correction}])
            assert ("not corrected for the edges" in " ".join(tool("show", folder).split())) == is_mixed


if __name__ == "__main__":
    main(no_program_left)
