"""Tests that `merge` and `run --resume` keep the problems of their parts, and tell runs from copies."""
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder, unwrapped
from runner import main, same
from stored_runs import read, tool, write

SIMULATED = "[scenario a]\nclock = virtual\nitems = 24\nrepetitions = 2\n"
SEARCH = ("consumers=1 .. 4", "search=lowest consumers", "expect=ops_per_second >= 70")
# Logs each file or directory that is flushed, and the moment at which `latest` appears.
SYNC_LOG = r"""
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>
int fsync(int file)
{
    struct stat status;
    int log = open("synced", O_WRONLY | O_APPEND | O_CREAT, 0600);
    if (fstat(file, &status) == 0)
        dprintf(log, "%s%lu\n", access("results/latest", F_OK) == 0 ? "late " : "", (unsigned long)status.st_ino);
    return close(log);
}
"""


def part(name, *settings, code=0):
    Path(folder, "a.ini").write_text(SIMULATED)
    tool("run", "--no-plots", "-o", name, *(f"--set={setting}" for setting in settings), "a.ini", code=code)
    return os.path.realpath(f"{folder}/{name}/latest")


def merge(*parts, code=0):
    return unwrapped(tool("merge", "--no-plots", "-o", "merged", *parts, code=code))


def verdict():
    return json.loads(Path(folder, "merged/latest/answer.json").read_text())["verdict"]


def fail_first_run(place):
    rows = read(place)
    rows[0].update(status="failed", audit="violated", status_reason="item 7 was lost")
    write(place, rows)


def use_released_ids(place, prefix="a-20260101T000000Z"):
    for file in Path(place).glob("*.csv"):
        file.write_text(re.sub(r"a-\d{8}T\d{6}Z-[0-9a-f]{8}", prefix, file.read_text()))


def test_each_part_keeps_its_expectations():
    small, large = part("small", "capacity=1", "expect=capacity <= 1"), part("large", "capacity=9", "expect=capacity >= 9")
    assert "expectations of all merged parts are met" in merge(small, large)
    same(verdict(), "PASS")
    text = merge("merged/latest", part("bad", "capacity=5", "expect=capacity >= 6", code=3))
    assert "FAIL capacity >= 6 is not met" in text and "are met" not in text, text
    merge(part("more", "capacity=2"), "merged/latest")
    same(verdict(), "FAIL")
    Path(folder, "merged/latest/resolved-4.ini").write_text("[scenario a]\nunknown = 1\n")
    assert "UNDECIDED  Cannot evaluate" in tool("show", "merged/latest")


def test_differing_settings_and_the_question_are_kept():
    text = merge(part("a", "description=Why?"), part("b", "description=Why?", "capacity=2", "cost_server_message=50us"))
    assert text.startswith("Why?") and "cost_server_message cap ops/s" in text, text
    assert "cost_server_message = several values" in unwrapped(tool("show", "--by", "capacity", "merged/latest"))
    same([row["cost_server_message_us"] for row in read("merged/latest", "table.csv")], ["5", "50"])
    assert "resume its parts" in execute("run", "--resume", "merged/latest").stderr


def test_each_part_keeps_its_search():
    text = merge(part("fast", *SEARCH, "consume_time=50 ms"), part("mid", *SEARCH, "consume_time=70 ms"),
                 part("slow", *SEARCH, "consume_time=1 s", code=3))
    same(re.findall(r"ou need (\d)", text), ["2", "3"], text)
    assert "FAIL With the settings of resolved-3.ini" in text, text


def test_probes_with_equal_seeds_are_not_copies():
    parts = [part(name, *SEARCH, f"consumers={values}") for name, values in (("low", "1, 2"), ("high", "3, 4"))]
    same(read(parts[0])[0]["seed"], read(parts[1])[0]["seed"])
    merge(*parts)


def test_repeated_random_draws_get_a_warning():
    fixed = "clock=real", "items=2", "warmup=0", "engine=local"
    drawn = *fixed, "consume_time=exp(100 us)"
    first, again, other = part("a", *drawn), part("b", *drawn), part("c", *drawn, "seed=2")
    assert "2 of 4 runs repeat the random draws" in merge(first, again)
    same((verdict(), len(read("merged/latest"))), ("PASS", 4))
    assert "2 of 6 runs repeat the random draws" in merge(first, other, again)
    assert "random draws" not in merge(first, other)
    assert "random draws" not in merge(part("d", *fixed, "samples=2"), part("e", *fixed, "samples=2"))
    for shard in "12":
        tool("run", "--no-plots", "-o", shard, f"--shard={shard}/2", *(f"--set={setting}" for setting in drawn), "a.ini")
    assert "random draws" not in merge("1/latest", "2/latest")


def test_missing_runs_stay_missing():
    short = part("short", "capacity=1, 2")
    write(short, read(short)[:1])
    assert "3 runs of resolved-2.ini are missing" in merge(part("whole"), short)
    same(verdict(), "UNDECIDED")


def test_a_later_part_does_not_replace_a_failed_run():
    first = part("first")
    fail_first_run(first)
    assert "FAIL 1 of 4 runs failed" in merge(first, part("second", "seed=2"))


def test_a_regression_and_warnings_are_kept():
    base, new = part("base"), part("new")
    write(new, [row | dict(ops_per_second=1) for row in read(new)])
    tool("compare", "--no-plots", base, new, code=3)
    manifest = Path(new, "manifest.json")
    manifest.write_text(json.dumps(json.loads(manifest.read_text()) | dict(warnings=["the clock is slow"])))
    merge(part("other", "capacity=1"), new)
    same(verdict(), "REGRESSED")
    merged = json.loads(Path(folder, "merged/latest/manifest.json").read_text())
    same(merged["warnings"], ["the clock is slow"])
    same(merged["started_at_utc"], json.loads(manifest.read_text())["started_at_utc"])


def test_resume_reports_the_failure_that_it_replaces():
    for released in False, True:  # the prefix then changes, as it did if the directory was renamed
        place = part("first")
        fail_first_run(place)
        if released:
            use_released_ids(place)
        text = unwrapped(tool("run", "--no-plots", "--resume", place))
        assert "PASS 2 of 2 runs" in text and "omits 1 unsuccessful run" in text and "item 7 was lost" in text, text


def test_run_ids_do_not_depend_on_the_time_alone():
    places = [part(name) for name in "ab"]
    tags = {re.fullmatch(re.escape(Path(place).name) + r"-(\w{8})-000\d-simulated", row["run_id"])[1]
            for place in places for row in read(place)}
    same(len(tags), 2)


def test_released_results_with_equal_ids_keep_their_details():
    parts = [part(f"p{items}", f"items={items}", "samples=all") for items in (10, 20, 30)]
    for place in parts:
        use_released_ids(place)
    merge(*parts[:2])
    merge("merged/latest", parts[2])
    rows = read("merged/latest")
    for row in rows:
        puts = {name: [line for line in read("merged/latest", name)
                       if (line["run_id"], line["operation"]) == (row["run_id"], "put")]
                for name in ("histograms.csv", "samples.csv")}
        same([sum(int(line["count"]) for line in puts["histograms.csv"]), len(puts["samples.csv"])], [int(row["items"])] * 2)
        assert row["run_id"].endswith("-simulated")
    same(len(rows), 6)
    assert "appears in both" in execute("merge", "merged/latest", shutil.copytree(parts[1], f"{folder}/copy")).stderr


def test_a_failed_merge_leaves_nothing():
    first, second = part("first"), part("second", "seed=2")
    os.remove(f"{second}/resolved.ini")
    merge(first, second, code=1)
    same(os.listdir(f"{folder}/merged"), [])


def test_a_directory_is_on_disk_before_latest_names_it():
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", f"{folder}/log.so", "-"], input=SYNC_LOG, text=True, check=True)
    Path(folder, "log.csv").write_text("t\n0\n1\n")
    Path(folder, "a.ini").write_text("[scenario a]\nclock = virtual\nmode = open\ntrace = log.csv\ntrace_time = t * 1 s\n")
    done = execute("run", "--no-plots", "a.ini", LD_PRELOAD=f"{folder}/log.so", ASAN_OPTIONS="verify_asan_link_order=0")
    same(done.returncode, 0, done.stderr)
    synced = Path(folder, "synced").read_text().splitlines()
    latest = Path(folder, "results/latest")
    trace, = latest.glob("*/log.csv")
    for path in latest, latest / "resolved.ini", trace, trace.parent:
        assert str(path.stat().st_ino) in synced, path
    assert f"late {latest.parent.stat().st_ino}" in synced


if __name__ == "__main__":
    main(in_folder)
