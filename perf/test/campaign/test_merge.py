"""Tests that `merge` and `run --resume` keep the problems of their parts, and tell runs from copies; and that
`run --csv` loses nothing in its file."""
import csv
import gzip
import io
import json
import os
import re
import resource
import shutil
import signal
import stat
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checking import PROGRAM, execute, folder, in_folder, unwrapped
from runner import ROOT, main, same
from stored_runs import RESULTS, read, tool, write

SIMULATED = "[scenario a]\nclock = virtual\nitems = 24\nrepetitions = 2\n"
APPEND = "run", "--no-plots", "--csv", "all.csv", "s.ini"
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
    text = merge("merged/latest", part("bad", "capacity=5", "expect=capacity >= 6", code=3), code=3)
    assert "FAIL capacity >= 6 is not met" in text and "are met" not in text, text
    merge(part("more", "capacity=2"), "merged/latest", code=3)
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
                 part("slow", *SEARCH, "consume_time=1 s", code=3), code=3)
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
    assert "3 runs of resolved-2.ini are missing" in merge(part("whole"), short, code=4)
    same(verdict(), "UNDECIDED")


def test_a_later_part_does_not_replace_a_failed_run():
    first = part("first")
    fail_first_run(first)
    assert "FAIL 1 of 4 runs failed" in merge(first, part("second", "seed=2"), code=1)


def test_a_regression_and_warnings_are_kept():
    base, new = part("base"), part("new")
    write(new, [row | dict(ops_per_second=1) for row in read(new)])
    tool("compare", "--no-plots", base, new, code=3)
    manifest = Path(new, "manifest.json")
    manifest.write_text(json.dumps(json.loads(manifest.read_text()) | dict(warnings=["the clock is slow"])))
    merge(part("other", "capacity=1"), new, code=3)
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
    Path(folder, "a.ini").write_text("[scenario a]\nclock = virtual\nmode = open\ntrace = log.csv\ntrace_time = t * 1 s\n"
                                     "repetitions = 3\n")
    done = execute("run", "--no-plots", "a.ini", LD_PRELOAD=f"{folder}/log.so", ASAN_OPTIONS="verify_asan_link_order=0")
    same(done.returncode, 0, done.stderr)
    synced = Path(folder, "synced").read_text().splitlines()
    latest = Path(folder, "results/latest")
    trace, = latest.glob("*/log.csv")
    for path in latest, latest / "resolved.ini", trace, trace.parent:
        assert str(path.stat().st_ino) in synced, path
    assert f"late {latest.parent.stat().st_ino}" in synced


def old_rows():
    with gzip.open(ROOT / "monitor/test/released/0.1.0/results" / (RESULTS + ".gz"), "rt", newline="") as file:
        return list(csv.reader(file))


def as_text(rows, **dialect):
    text = io.StringIO(newline="")
    csv.writer(text, **{"lineterminator": "\n"} | dialect).writerows(rows)
    return text.getvalue()


def parse(text, **dialect):
    return list(csv.reader(io.StringIO(text, newline=""), **dialect))


def prepare_history(text):
    Path(folder, "s.ini").write_text(SIMULATED + "consume_time = exp(2 ms)\n")
    path = Path(folder, "all.csv")
    path.write_bytes(text.encode())
    return path


def test_appended_rows_lose_nothing_and_old_rows_keep_their_bytes():
    rows = old_rows()
    before = "\ufeffNightly runs\n\n" + as_text(rows[:2], quoting=csv.QUOTE_ALL) + as_text(rows[:1] + rows[2:])
    path = prepare_history(before)
    tool(*APPEND)
    stored = read("results/latest")
    lines = path.read_text().splitlines()
    for old, new in zip(before.splitlines(), lines):
        assert new.startswith(old), (old, new)
    same(lines[:2], before.splitlines()[:2])
    same({len(row) for row in csv.reader(lines[2:])}, {len(stored[0])})
    same(list(csv.DictReader(lines[2:]))[-2:], stored)


def test_the_dialect_and_the_columns_of_the_user_stay():
    header, *rows = old_rows()
    rows = [["note", *header]] + [['a "b";\nc', *(re.sub(r"^(\d+)\.(\d+)$", r"\1,\2", cell) for cell in row)] for row in rows]
    path = prepare_history(as_text(rows, delimiter=";", lineterminator="\r\n"))
    tool(*APPEND)
    text = path.read_bytes().decode()
    after = parse(text, delimiter=";")
    same([row[:len(rows[0])] for row in after[:-2]], rows)
    same(text.count("\r\n"), len(after))
    last, stored = dict(zip(after[0], after[-1])), read("results/latest")[-1]
    same([last[name] for name in ("note", "ops_correction_ratio", "started_at_utc")],
         ["", stored["ops_correction_ratio"].replace(".", ","), stored["started_at_utc"]])


def test_a_link_and_the_permissions_stay():
    path = prepare_history(as_text(old_rows()))
    target = path.rename(path.with_name("target.csv"))
    target.chmod(0o660)
    path.symlink_to(target.name)
    tool(*APPEND)
    same((path.is_symlink(), stat.S_IMODE(target.stat().st_mode)), (True, 0o660))
    same(read(".", target.name)[-2:], read("results/latest"))


def test_a_failed_rewrite_leaves_the_file_as_it_was():
    header, *rows = old_rows()
    before = as_text([header] + 200 * rows[:1])
    for action in signal.SIG_IGN, signal.SIG_DFL:
        def limit(action=action):
            signal.signal(signal.SIGXFSZ, action)
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            resource.setrlimit(resource.RLIMIT_FSIZE, (len(before), len(before)))

        path = prepare_history(before)
        done = subprocess.run([PROGRAM, *APPEND], cwd=folder, preexec_fn=limit, capture_output=True, text=True)
        assert done.returncode == 1 and "all.csv" in done.stderr, done
        same(path.read_text(), before)
    tool(*APPEND)
    same(read(".", path.name)[-2:], read("results/latest"))


def test_suites_that_append_at_once_lose_no_row():
    rows = old_rows()
    prepare_history(as_text(rows[:1] + 500 * rows[1:2]))
    suites = [subprocess.Popen([PROGRAM, *APPEND, "-o", f"part{number}"], cwd=folder, stdout=subprocess.DEVNULL,
                               stderr=subprocess.DEVNULL) for number in range(4)]
    same([suite.wait() for suite in suites], 4 * [0])
    stored = [row for number in range(4) for row in read(f"part{number}/latest")]
    same(sorted(str(row) for row in read(".", "all.csv")[500:]), sorted(str(row) for row in stored))


if __name__ == "__main__":
    main(in_folder)
