"""What a scenario means if it leaves keys out."""
import csv
import gzip
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder, unwrapped
from described import near, plan, run, simulate, write
from runner import ROOT, main, same

RELEASED = ROOT / "monitor/test/released"


def planned(keys, *names, head=""):
    return [tuple(row[name] for name in names) for row in plan(keys, head=head)]


def refusal(keys, *options):
    write(keys)
    done = execute("run", "-o", "refused", *options, "a.ini")
    same(done.returncode, 2, done.stdout + done.stderr)
    assert not Path(folder, "refused").exists()
    return unwrapped(done.stderr)


def test_a_rate_implies_an_open_loop_of_random_arrivals():
    same(planned("rate = 50/s", "mode", "arrival"), [("open", "poisson")])
    same(planned("rate_profile = 5/s for 1 s then 50/s for 2 s", "mode", "duration", "warmup_time"), [("open", "3 s", "1 s")])
    same(plan("consume_time = 1 ms", "--set", "rate=50/s")[0]["mode"], "open")
    for other in "mode = closed", "items = 5", "produce_time = 1 ms", "workload = lock; think = 1 ms":
        same(planned(f"rate = 50/s; {other}", "mode"), [("closed",)], other)


def test_only_some_scenarios_stay_runs_of_items():
    for keys in "warmup = 0", "prefill = half", "record = yes", "engine = monitor, beanstalkd":
        same(set(planned(keys, "items", "duration")), {("100", "0")}, keys)
    same(planned("items = 7", "items", "duration"), [("7", "0")])
    for keys in "capacity = 5", "workload = lock", "faults = kill", "holders = 1", "engine = beanstalkd; rate = 5/s":
        assert planned(keys, "duration") != [("0",)], keys


def test_quick_keeps_its_windows():
    same(simulate("consume_time = 1 s", "--quick").values("items_per_producer"), {"100"})
    suite = simulate("rate = 80/s; consume_time = exp(10 ms); expect = item mean <= 10 s", "--quick")
    same([(row["duration_ns"], row["warmup_ns"]) for row in suite.rows], [("1000000000", "100000000")])
    same(simulate("rate = 2/s", "--quick").values("rate_target_per_s"), {"10"})  # 14 % of the windows would be empty


def test_faults_are_injected_or_refused():
    suite = simulate("faults = kill; storage = server; ack = yes; consumers = 4; consume_time = 50 ms")
    assert suite.median("faults_done") >= 15, suite.text
    assert "faults = kill requires a timed run; remove items" in refusal("faults = kill; items = 5")


def test_an_exit_is_confirmed():
    near(simulate("workload = lock; processes = 1; rtt = 10 ms").median("ops_per_second"), 50, 0.03)


def test_an_open_loop_gets_enough_producers():
    suite = simulate("rate = 20/s, 200/s; consume_time = 10 ms; consumers = 8, 12; storage = server; rtt = 20 ms")
    near(suite.median("items_per_second", rate_target_per_s=200), 200, 0.03)
    same(suite.values("sustained"), {"yes"})
    assert len(suite.values("producers")) == 2 and "depend on rate and consumers?" in suite.text, suite.text
    # An item reaches a free consumer after one round trip, unless it waits for its producer.
    near(simulate("rate = 50/s; consume_time = 1 ms; consumers = 8; storage = server; rtt = 5 ms").median("item_latency_p99_ns"),
         5e6, 0.05)
    same(planned("rate = 200/s; rtt = 20 ms; producers = 1", "producers"), [("1",)])
    same(planned("rate = 1000000/s; storage = server; workers = joined", "producers"), [("1",)])


def test_automatic_producers_are_not_taken_for_fewer():
    simulate("rate = 150/s; consume_time = 1 ms; consumers = 8; storage = server; rtt = 5 ms; producers = auto, 1; "
             "duration = 20 s; repetitions = 6")
    text = unwrapped(execute("compare", "--by", "producers", "out/latest").stdout)
    assert "auto" in text and "with more producers" not in text, text


def test_references_and_skips_see_the_fallback_of_an_automatic_key():
    same(planned("rate = 200/s; rtt = 20 ms; consumers = @producers", "producers", "consumers"), [("1", "1")])
    same(planned("capacity = 1, 2; skip = producers=1 capacity=1", "capacity"), [("2",)])


def test_the_journal_follows_the_durability():
    same(planned("durability = relaxed, process, strict", "journal"), [("none",), ("process",), ("full",)])
    same(planned("durability = strict; journal = none", "journal"), [("none",)])
    suite = simulate("durability = strict; workload = lock")
    same((suite.values("journal"), "ignored" in suite.text), ({"full"}, False))


def test_compared_engines_are_relaxed_unless_persistence_matters():
    same(planned("engine = monitor, etcd", "durability"), [("relaxed",)] * 2)
    same(planned("engine = etcd", "durability", head="[scenario b]; engine = monitor"), [("relaxed",)] * 2)
    for keys in "engine = etcd", "engine = monitor, etcd; faults = kill", "engine = monitor, etcd; journal = full":
        same(set(planned(keys, "durability")), {("default",)}, keys)


def test_the_answer_names_an_engine_whose_durability_cannot_be_set():
    Path(folder, "own.py").write_text("class Client:\n    def __init__(self, setup): pass\n    def lock(self): pass\n"
                                      "    def unlock(self): pass\n")
    for durability in "relaxed", "strict":
        suite = run(f"engine = monitor, own; workload = lock; processes = 1; durability = {durability}; duration = 50 ms; "
                    "warmup_time = 0; repetitions = 1", head="[engine own]; file = own.py; features = serverless, lock")
        assert "cannot set the durability of own," in suite.text, suite.text
    compared = unwrapped(execute("compare", "--by", "engine", "out/latest").stdout)
    assert "cannot set the durability of own," in compared, compared


def test_the_settings_name_the_chosen_producers_and_the_stated_lengths():
    text = simulate("rate = 20/s; consumers = 8; storage = server; rtt = none, 20 ms; duration = 10 s").text
    assert re.search(r"producers = auto \(1 to \d+\)", text), text
    text = simulate("rate = 20/s; consumers = 8; storage = server; rtt = 20 ms; warmup_time = 1 s; duration = 10 s").text
    assert re.search(r"Settings: .*producers = auto \(\d+\).*warmup_time = 1 s", text) and "journal" not in text, text


def test_long_real_suites_need_consent():
    slow_jobs = "consume_time = 10 min"
    text = refusal(slow_jobs)
    assert "clock = virtual" in text and "--yes" in text, text
    for option in ["--yes"], ["--shard", "1/2"]:
        same(execute("run", "--dry-run", *option, "a.ini").returncode, 0, option)
    text = execute("plan", "a.ini").stdout
    assert "automatic: warmup_time = " in text and " h " in text, text
    write(slow_jobs + "; duration = 2 h; warmup_time = 1 h")
    same(execute("run", "--dry-run", "a.ini").returncode, 0)


def test_real_points_keep_to_their_budget():
    for keys, limit_s in ("capacity = 10", 10), ("workload = lock", 10), ("rate = 80/s; consume_time = exp(10 ms)", 70):
        run_s = int(plan(keys)[0]["estimated_ns"]) / 1e9
        assert 6 * run_s <= limit_s, (keys, run_s)


def unpack(source):
    place = Path(folder, "-".join(source.relative_to(RELEASED).parts))
    for packed in source.rglob("*.gz"):
        target = place / packed.relative_to(source).with_suffix("")
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(gzip.decompress(packed.read_bytes()))
    return place


def read_rows(place):
    with open(place / "performance_results_distributed.csv", newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def test_a_stored_resolved_file_keeps_its_ids():
    checked = 0
    for resolved in sorted(RELEASED.glob("*/*/resolved.ini.gz")):
        place = unpack(resolved.parent)
        text = (place / "resolved.ini").read_text()
        if "\nsearch = " in text or "[engine " in text or "redis" in text:  # their IDs need the rows or other files
            continue
        done = execute("plan", "--format", "csv", place / "resolved.ini")
        ids = {row["point_id"] for row in csv.DictReader(done.stdout.splitlines())}
        assert {row["point_id"] for row in read_rows(place)} <= ids, (place.name, done.stderr)
        checked += 1
    assert checked >= 15, checked


def test_compare_names_the_keys_that_restore_a_baseline():
    former = dict(exit="async", lend="no", items="100", lease="5 s")
    described = "consume_time = 1 ms; repetitions = 1"
    base = simulate(described + "".join(f"; {key} = {value}" for key, value in former.items()), place="base")
    path = base.place / "performance_results_distributed.csv"
    with open(path, "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, [name for name in base.rows[0] if name != "automatic_keys"], extrasaction="ignore")
        writer.writeheader()
        writer.writerows(row | dict(schema_version=18) for row in base.rows)

    simulate(described, place="new")
    text = unwrapped(execute("compare", "--no-plots", "base/latest", "new/latest").stdout)
    assert "defaults have changed; restore them with items = 100, exit = async, lend = no, lease = 5 s" in text, text
    simulate(described + "; capacity = 11", place="other")
    assert "defaults" not in execute("compare", "--no-plots", "base/latest", "other/latest").stdout


if __name__ == "__main__":
    main(in_folder)
