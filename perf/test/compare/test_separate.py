"""Separate suites raise no alarm that their own records explain; and the formats for CI."""
import json
import re
from pathlib import Path

from checking import folder, in_folder, table_rows, unwrapped
from runner import main, same
from stored_runs import checks, store, tool

NOISE = [1, 1.02, 0.97, 1.01, 0.99, 1.03, 0.98, 1.0]


def suite(name, speed=1, process=None, metric="ops_per_second", **columns):
    return store(name, [{metric: 1000 * speed * factor, "repetition": number} | columns for number, factor in enumerate(NOISE)],
                 process=process)


def test_load_explains_a_slowdown_up_to_a_limit():
    for column in "others_cpu_ratio", "host_steal_ratio":
        for base, new, speed, verdict in ((0, 0.6, 0.5, "inconclusive"), (0.6, 0, 2, "inconclusive"), (0, 0.1, 0.5, "regressed"),
                                          (0.6, 0.6, 0.5, "regressed"), (0.6, 0, 0.5, "regressed")):
            found, = checks("--strict", suite("a", **{column: base}), suite("b", speed, **{column: new}),
                            code=3 if verdict == "regressed" else 4)
            same((found["verdict"], "other load" in found["reason"]), (verdict, verdict == "inconclusive"))


def test_load_explains_any_tail_but_no_count():
    for metric, code in ("put_p99_ns", 4), ("put_p50_ns", 3), ("put_mean_ns", 3), ("messages_per_operation", 3):
        checks("--metric", metric, suite("a", metric=metric), suite("b", 20, metric=metric, others_cpu_ratio=0.2), code=code)


def test_different_cpus_are_named_and_not_refused():
    two = suite("a", process=dict(allowed_cpus=2))
    for process in dict(allowed_cpus=1), dict(allowed_cpus=2, quota_cpus=1):
        text = unwrapped(tool("compare", "--no-plots", "--strict", two, suite("b", 1, process)))
        assert "allowed 2 CPUs, and the new runs 1" in text and "exclude drift" in text, text
        assert "the CPUs can explain" in checks(two, suite("b", 0.5, process), code=4)[0]["reason"]
        checks(two, suite("b", 0.2, process), code=3)
    for name in "ab":
        Path(folder, name, "resolved.ini").write_text("[scenario s]\n")
    assert "allowed from 1 to 2 CPUs" in unwrapped(tool("merge", "--no-plots", "a", "b"))


def test_the_slower_harness_of_an_earlier_release_is_named():
    def answer(base, new, code=0):
        return unwrapped(tool("compare", "--no-plots", "--strict", base, new, code=code))

    old, new = suite("a", schema_version=17, payload_bytes=64), suite("b", schema_version=18, payload_bytes=64, item_pattern="fast")
    assert "base runs had a slower harness" in answer(old, new)
    assert "base runs had a slower harness" in unwrapped(tool("show", new))
    tool("plot", "--chart", "comparison,repetitions", "--format", "svg", new)
    same(["slower harness" in Path(folder, new, f"charts/{name}.gp").read_text() for name in ("comparison", "repetitions")],
         [True, False])
    assert "new runs had a slower harness" in answer(new, old)
    assert "base runs had a slower harness" in answer(old, suite("c", 0.5, schema_version=18, item_pattern="fast"), code=3)
    assert "base runs had a slower harness" in answer(old, suite("appended", schema_version=18, payload_bytes=64))
    assert "harness" not in answer(suite("d", schema_version=17, clock="virtual"),
                                   suite("e", schema_version=18, clock="virtual", item_pattern="fast"))
    remote = suite("remote", schema_version=18, item_pattern="portable")
    same(answer(remote, new).count("base runs had a slower harness"), 1)
    for base, other in (old, old), (new, new), (old, remote):
        assert "harness" not in answer(base, other)


def test_older_equal_shares_are_not_compared_with_free_consumers():
    def verdicts(speed=2, code=0, **columns):
        columns = dict(consumers=4, consume_time="0", batch=1) | columns
        old = suite("old", **columns | dict(jain_index=""))
        new = suite("new", speed, consumer_shares="free", **dict(jain_index=1) | columns)
        return [[(check["verdict"], check["reason"].partition(" runs gave each consumer")[0])
                 for check in checks(*sides, code=code)]
                for sides in [(old, new), (new, old)][:1 + (code != 0)]]

    for columns in dict(consume_time="exp(1 s)"), dict(consume_time="1 ms"), dict(batch=8), dict(jain_index=0.9):
        same(verdicts(code=1, **columns), [[("not comparable", "only the base")], [("not comparable", "only the new")]], columns)
    for columns in {}, dict(consumers=1, consume_time="1 ms"), dict(engine_digest="ab", consume_time="1 ms"):
        same(verdicts(**columns)[0][0][0], "improved", columns)


def test_a_history_names_older_equal_shares():
    def history(*shares):
        rows = [dict(ops_per_second=1000, build_id=f"b{number}", git_commit=8 * str(number), consumers=4, consume_time="1 ms",
                     consumer_shares=cell) for number, cell in enumerate(shares)]
        return unwrapped(tool("show", "--by", "commit", store("history", rows)))

    assert "b0 gave each consumer an equal share" in history("", "free")
    assert "equal share" not in history("free", "free") + history("", "")


def test_a_history_names_the_slower_harness():
    def history(*patterns, rate=1000):
        rows = [dict(ops_per_second=rate, put_mean_ns=500, build_id=f"b{number}", git_commit=8 * str(number), item_pattern=pattern)
                for number, pattern in enumerate(patterns)]
        return unwrapped(tool("show", "--by", "commit", store("history", rows)))

    assert "older runs had a slower harness" in history("", "fast", rate="")
    assert "older runs had a slower harness" in history("", "fast")
    tool("plot", "--x", "commit", "--chart", "throughput", "--format", "svg", "history")
    assert "slower harness" in Path(folder, "history/charts/throughput.gp").read_text()
    assert "harness" not in history("fast", "fast") + history("", "")


def test_a_chance_recovery_in_the_base_is_not_a_regression():
    stuck, recovered = dict(kills_stuck=1, faults_done=1), dict(kills_stuck=0, faults_done=1, gone_on_median_ns=1000)
    for count, code in (1, 1), (5, 3):
        checks(store("a", count * [recovered] + (6 - count) * [stuck]), store("b", 6 * [stuck]), code=code)


def test_unmatched_checks_fail_strict():
    checks("--strict", suite("a", item_latency_mean_ns=1, item_latency_p99_ns=5), suite("b", item_latency_mean_ns=1), code=4)
    for name, values in ("a", "1, 2"), ("b", "2"):
        Path(folder, "s.ini").write_text(f"[scenario s]\nclock = virtual\nconsumers = {values}, 3\nconsume_time = 1 s\n"
                                         "search = lowest consumers\nexpect = throughput >= 3\nrepetitions = 1\nitems = 100\n")
        tool("run", "--no-plots", "-o", name, "s.ini")
    assert "1 probe could not be checked" in tool("compare", "--no-plots", "--strict", "a/latest", "b/latest", code=4)


def test_an_older_machine_id_still_compares():
    old = "0123456789abcdef"
    for base, code in (old, 0), (old + "-11111111", 0), (old + "-22222222", 1), (old[::-1], 1):
        checks(suite("a", machine_id=base), suite("b", machine_id=old + "-11111111"), code=code)


def test_the_total_cpu_time_has_the_noise_floor_of_its_parts():
    sides = [suite(name, time, metric="workers_cpu_ns", operations=1) for name, time in (("a", 1), ("b", 2))]
    Path(folder, "noise.csv").write_text("point_id,metric,floor_ratio\np,workers_cpu_per_operation_ns,1.5\n")
    checks("--metric", "CPU/op", *sides, code=3)
    checks("--metric", "CPU/op", "--noise", "noise.csv", *sides, code=4)
    same([check["metric"] for check in checks("--metric", "all", *sides, code=3)], ["workers_cpu_per_operation_ns"])


TEXT = 'a|b <img src=x> [c](http://d) *e* _f_ `g` @team "h" &amp;\n# i'


def failure(*options):
    return tool("compare", "--no-plots", *options, suite("a", scenario="007"),
                suite("b", scenario="007", status="failed", status_reason=TEXT), code=3)


def test_markdown_starts_with_the_verdict_and_keeps_text_inert():
    for speed, code, label in (1, 0, "PASS"), (0.5, 3, "REGRESSED"):
        text = tool("compare", "--no-plots", "--format", "md", suite("a"), suite("b", speed), code=code)
        assert text.startswith(f"### Performance: {label}\n") and "| s | throughput |" in text, text
    text = failure("--format", "md")
    same(re.findall(r"a\|b|<img|\[c\]|\*e|_f|`g|@team|&amp|\n# i", re.sub(r"\\.", "", text)), [])
    assert TEXT.replace("\n", " ") in text.replace("\\", "").replace("&#8288;", ""), text


def test_json_starts_with_the_verdict_and_has_typed_cells():
    answer = json.loads(failure("--format", "json"))
    check, = answer["checks"]
    same((next(iter(answer.items())), check["scenario"], check["base_n"], check["ci_low"]), (("verdict", "FAIL"), "007", 8, None))
    assert check["reason"].endswith(TEXT), check
    tool("compare", "--format", "json", "-o", "-", "a", "b", code=2)


def test_every_format_has_the_figures_of_the_stored_file():
    # The change rounds to +6.3 %, but the file's nine digits give +6.2 %.
    base, new = suite("a"), suite("b", 1.0625 + 1e-11)
    printed = table_rows(tool("compare", "--no-plots", "--format", "md", base, new))
    same(printed, table_rows(tool("show", "--format", "md", f"{new}/comparison.csv")))
    same(printed[0]["change"], "+6.2 %")
    row, = checks(base, new)
    check, = json.loads(tool("compare", "--no-plots", "--format", "json", base, new))["checks"]
    same(check, {name: cell if isinstance(check[name], str) else float(cell) if cell else None for name, cell in row.items()})


if __name__ == "__main__":
    main(in_folder)
