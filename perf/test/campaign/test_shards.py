"""Tests of `run --shard`: merged shards must equal one run of the whole suite."""
import json
import os
import shutil
import signal
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checking import PROGRAM, execute, folder, in_folder, unwrapped
from joining import Program, until
from runner import BUILD, main, same
from stored_runs import RESULTS, read, write

SWEEP = """[scenario sweep]
clock = virtual
items = 20
capacity = 1, 10
consume_time = exp(100 us), exp(1 ms)
"""
SEARCH = """[scenario search]
clock = virtual
repetitions = 1
items = 24
consume_time = 50 ms, 100 ms
consumers = 1 .. 8
search = lowest consumers
expect = ops_per_second >= 70
"""
TARGET = """[scenario target]
clock = virtual
items = 20
consume_time = exp(1 ms)
ci_target = 25 %
max_repetitions = 30
"""
REAL = "[scenario real]\nengine = null\nitems = 5\nproduce_time = 1 ms, 10 ms\n"


def call(*words, code=0, **environment):
    done = execute(*words, **environment)
    assert code is None or done.returncode == code, done
    return unwrapped(done.stdout + done.stderr)


def scenario(text):
    Path(folder, "a.ini").write_text(text)


def shard(index, count, *options, code=0, place="part"):
    """Each shard runs on a machine of its own. Returns its directory."""
    output = f"{place}{count}/{index}"
    call("run", "--no-plots", "--shard", f"{index}/{count}", "-o", output, *options, "a.ini", code=code,
         PERFORMANCE_TEST_MACHINE=f"node{index}")
    return f"{output}/latest"


def shards(count, *options, code=0):
    return [shard(index, count, *options, code=code) for index in range(1, count + 1)]


def merge(*parts, code=0):
    return call("merge", "--no-plots", "-o", "merged", *parts, code=code)


def equals_whole(*names):
    for name in "table.csv", "answer.json", *names:
        same(Path(folder, "merged/latest", name).read_text(), Path(folder, "results/latest", name).read_text(), name)


def planned(*options):
    lines = execute("plan", "--format", "csv", *options, "a.ini").stdout
    Path(folder, "plan.csv").write_text(lines)
    return read(".", "plan.csv")


def test_simulated_shards_give_the_files_and_status_of_one_run():
    scenario(SWEEP + "repetitions = 6\nexpect = ops_per_second >= 3000\n" + SEARCH + TARGET)
    call("run", "--no-plots", "a.ini", code=3)
    for count in 1, 2, 5:
        parts = shards(count, code=None)
        assert f"Shard {count} of {count} ran on {os.uname().nodename} (node{count}, " in merge(*reversed(parts), code=3)
        equals_whole("search.csv")
        same(sum(len(read(part)) for part in parts), len(read("results/latest")))
    text = call("compare", "--no-plots", "results/latest", "merged/latest", code=3)
    assert text.startswith("FAIL ops_per_second") and "REGRESSED" not in text and "not comparable" not in text, text


def test_shards_may_be_empty():
    scenario(SEARCH)
    call("run", "--no-plots", "a.ini")
    parts = shards(3)
    same([len({row["consume_time"] for row in read(part)}) for part in parts], [1, 1, 0], "one search in each")
    call("run", "--resume", parts[2])
    merge(*reversed(parts))
    equals_whole("search.csv")


def test_a_shard_is_judged_by_its_own_runs():
    scenario(SWEEP + "repetitions = 1\nexpect = capacity <= 1\n")
    verdicts = []
    for index in range(1, 5):
        done = execute("run", "--shard", f"{index}/4", "a.ini")
        assert f"only shard {index} of 4" in done.stdout and "UNDECIDED" not in done.stdout, done
        assert "warning" not in done.stderr and not Path(folder, "results/latest/charts").exists(), done
        verdicts.append((read("results/latest")[0]["capacity"], done.returncode))
    same(sorted(verdicts), [("1", 0), ("1", 0), ("10", 3), ("10", 3)])


def test_the_work_is_balanced_and_done_once():
    scenario("[scenario a]\nclock = virtual\nrepetitions = 1\nitems = 1000 .. 30000 + 1000\n"
             "producers = 1, 2, 8\nlease = 5 s, 6 s\n")
    whole = planned()
    for count in 2, 7:
        parts = [planned("--shard", f"{index + 1}/{count}") for index in range(count)]
        same(sorted(row["point_id"] for part in parts for row in part), sorted(row["point_id"] for row in whole))
        items = [sum(int(row["items"]) * int(row["producers"]) for row in part) for part in parts]
        assert max(items) < 1.02 * min(items), items
        for part in parts:  # the estimate ignores this key
            assert 0.25 < sum(row["lease"] == "5 s" for row in part) / len(part) < 0.75


def test_real_points_meet_the_same_machines():
    scenario(REAL + "repetitions = 7\n")
    parts = shards(3)
    same([[row["repetition"] for row in read(part)] for part in parts], [list("114477"), list("2255"), list("3366")])
    for slowdown, part in zip((1, 3, 9), parts):
        write(part, [row | dict(ops_per_second={"1 ms": 900, "10 ms": 450}[row["produce_time"]] / slowdown) for row in read(part)])
    text = merge(*parts)
    assert "PASS 14 of 14 runs" in text and "which is 0.50x" in text and "no single machine" in text, text
    rows = read("merged/latest")
    rows[0]["machine_id"] = rows[2]["machine_id"]
    write("merged/latest", rows)
    assert "0.50x" not in call("show", "merged/latest")


def test_real_searches_share_a_shard_and_simulations_fill_the_others():
    scenario(REAL + "repetitions = 2\n" + SEARCH.replace("clock = virtual\n", "") + SWEEP + "repetitions = 3\n")
    same([{row["scenario"] for row in planned("--shard", f"{index}/4")} - {"sweep"} for index in range(1, 5)],
         [{"real"}, {"real"}, {"search"}, set()])


def test_merge_names_missing_and_repeated_shards():
    scenario(SWEEP + "repetitions = 3\n")
    call("run", "--no-plots", "a.ini")
    parts = shards(5)
    assert "UNDECIDED Shards 1,3-5 of 5 are missing" in merge(parts[1], code=1)
    assert "UNDECIDED Shard 1 of 5 is missing" in merge("merged/latest", *parts[2:], code=1)
    assert "simulated incomplete" in [row["notes"] for row in read("merged/latest", "table.csv")]
    lacking = os.path.realpath(f"{folder}/merged/latest")
    merge(lacking, parts[0])
    equals_whole()
    assert "shard 2 of 5 is repeated" in merge(lacking, shard(2, 5, place="again"), code=2)
    assert "the same N" in merge(parts[0], shard(2, 2), code=2)
    assert "seed is 1 in the first and 2 in the second" in merge(parts[0], shard(2, 5, "--set", "seed=2"), code=2)
    assert "holds a shard" in merge(parts[0], "results/latest", code=2)
    call("run", "--no-plots", "--resume", lacking)
    equals_whole()


def test_a_killed_shard_is_named_and_resumed_on_another_machine():
    scenario(SWEEP + "repetitions = 2\n")
    call("run", "--no-plots", "a.ini")
    first, second = shard(1, 2), "killed/latest"
    program = Program("performance_test", "run", "--shard", "2/2", "--set", "cooldown=100s", "-o", f"{folder}/killed",
                      f"{folder}/a.ini")
    until(lambda: Path(folder, second).exists() and Path(folder, second, RESULTS).read_text().count("\n") == 2, "the first run")
    program.process.send_signal(signal.SIGKILL)
    program.process.wait()
    shutil.copy(Path(folder, first, "resolved.ini"), Path(folder, second))  # without the pause
    assert "UNDECIDED The shard is unfinished" in call("show", second)
    assert "UNDECIDED Shard 2 of 2 is unfinished" in merge(first, second, code=1)
    assert "not started with --shard 1/2" in call("run", "--resume", second, "--shard", "1/2", code=2)
    call("run", "--resume", second, PERFORMANCE_TEST_MACHINE="spare")
    assert "(spare, " in merge(first, second)
    equals_whole()
    manifest = json.loads(Path(folder, "merged/latest/manifest.json").read_text())
    same((manifest["runs_planned"], manifest["runs_ok"]), (8, 8))


def test_merged_shards_merge_with_a_whole_run():
    scenario(SWEEP + "repetitions = 3\n")
    merge(*shards(2))
    call("run", "--no-plots", "--set", "seed=3", "a.ini", PERFORMANCE_TEST_MACHINE="node2")
    assert "PASS 36 of 36 runs" in merge(shard(1, 1, "--set", "seed=2"), "results/latest", "merged/latest")


def test_damage_is_named():
    scenario(SWEEP + "repetitions = 2\n")
    first, second = shards(2)
    assert "did you mean part2/1/latest?" in merge("part2/1", "part2/2", code=1)
    Path(folder, second, "histograms.csv").unlink()
    assert "UNDECIDED histograms.csv lacks 4 of 8 runs" in merge(first, second, code=1)
    assert "UNDECIDED histograms.csv lacks 4 of 16" in merge("merged/latest", shard(1, 1, "--set", "seed=2"), code=4)
    Path(folder, second, "manifest.json").write_text("{")
    assert "manifest.json does not describe one" in merge(first, second, code=2)
    os.truncate(Path(folder, first, RESULTS), Path(folder, first, RESULTS).stat().st_size - 50)
    assert "run --resume repairs" in merge(first, code=2)


def test_a_failed_run_fails_the_merge():
    scenario(SWEEP + "repetitions = 1\n")
    parts = shards(2)
    rows = read(parts[1])
    write(parts[1], [rows[0] | dict(status="failed"), rows[1]])
    assert "FAIL 1 of 4 runs failed" in merge(*parts, code=1)


def test_merge_compares_the_builds_of_shards():
    with open(shutil.copy(PROGRAM, folder), "ab") as other_build:
        other_build.write(b"\0")
    for name in "simulator", "monitor_server":
        os.symlink(f"{BUILD}/{name}", f"{folder}/{name}")
    scenario("[scenario a]\nclock = virtual\nitems = 20\nrepetitions = 2\n")
    call("run", "--no-plots", "--baseline-build", folder, "a.ini")
    parts = shards(2, "--baseline-build", folder)
    merge(*reversed(parts))
    equals_whole()
    baseline = read(parts[0])[0]["build_id"]
    for part in parts:
        write(part, [row | dict(ops_per_second=2000 if row["build_id"] == baseline else 1000) for row in read(part)])
    assert "REGRESSED" in merge(*parts, code=3)


def test_impossible_divisions_are_refused():
    scenario(REAL + "repetitions = 3\n")
    for value in "0/2", "3/2", "1/0", "2", "1/", "/2", "-1/2", "1/2/3", "1/2x", "1/99999999999999999999", "":
        assert "from 1 to N" in call("run", "--shard", value, "a.ini", code=2)
    assert "only 3 repetitions for 4 shards" in call("run", "--shard", "1/4", "a.ini", code=2)
    assert "cannot divide --against" in call("run", "--shard", "1/2", "--against", "a.ini", "a.ini", code=2)
    scenario(REAL + "ci_target = 5 %\nmax_repetitions = 8\n")
    remedy = call("run", "--shard", "1/2", "a.ini", code=2).partition("; add ")[2]
    same(len(planned("--shard", "1/2", *remedy.split())), 8)
    assert not Path(folder, "results").exists()


if __name__ == "__main__":
    main(in_folder)
