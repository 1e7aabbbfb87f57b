"""Whatever bytes a path or a value has, the results are well formed, and the suite can be resumed and repeated."""
import csv
import json
import os
import subprocess
from pathlib import Path

from checking import PROGRAM, folder, in_folder
from repositories import ENVIRONMENT, PYTHON_ENGINE, TEMPORARY, commit, put, python_library, scenario
from runner import main, same, true
from stored_runs import RESULTS, read, store, write

ODD = os.fsdecode(b" Smith, Jo #1 'a' \"b\" ${HOME} $x @y=..\\ caf\xe9\t\x01 \xee\xbe\x80 \xef\xbf\xbf]]> ")
SIMULATED = "[scenario s]\nclock = virtual\nitems = 10\nrepetitions = 1\n"
LATEST = Path(folder, "results/latest")


def harness(*words, codes=(0,), cwd=folder):
    TEMPORARY.mkdir(exist_ok=True)
    done = subprocess.run([PROGRAM, *words], capture_output=True, cwd=cwd, env=os.environ | ENVIRONMENT, check=False)
    true(done.returncode in codes, f"{done.returncode}: {done.stdout + done.stderr}")
    return done


def run(*words, **options):
    return harness("run", "--no-plots", *words, **options)


def point_ids(results):
    return [row["point_id"] for row in csv.DictReader((results / RESULTS).read_text("utf-8").splitlines(True))]


def check_files():
    for name in "manifest.json", "answer.json":
        json.loads((LATEST / name).read_text("utf-8"))
    for name in "resolved.ini", RESULTS:
        (LATEST / name).read_text("utf-8")


def resume_and_repeat():
    """Returns the resolved file, without its heading."""
    check_files()
    run("--resume", LATEST)
    run("-o", "again", LATEST / "resolved.ini")
    again = Path(folder, "again/latest")
    same(point_ids(again), point_ids(LATEST))
    first, second = ((path / "resolved.ini").read_text("utf-8").partition("[suite]")[2] for path in (LATEST, again))
    same(first, second)
    return first


def test_an_engine_below_any_directory():
    top = Path(folder, ODD + "\n[x]")
    put({"src/quicklock.py": python_library(10), "mine.py": PYTHON_ENGINE,
         "a.ini": scenario("file = mine.py", "path = src, .", "build = test -f mine.py")}, top)
    run("--repetitions", "1", top / "a.ini")
    true("Smith, Jo ${0x23}1" in resume_and_repeat(), "the path is missing")


def test_a_python_engine_gets_an_option_that_is_not_utf_8():
    put({"src/quicklock.py": python_library(10), "mine.py": PYTHON_ENGINE,
         "a.ini": scenario("file = mine.py", "path = src") + "engine_options = dir=caf${0xE9}\n"}, Path(folder))
    run("--repetitions", "1", "a.ini")
    same([row["status"] for row in read(LATEST)], ["ok"])


def test_stored_text_neither_controls_the_terminal_nor_names_a_directory():
    store("in", [dict(point_id=f"p{i}", suite="../elsewhere/x", engine_options=f"k={i}\x1b[31m", ops_per_second=1 + i)
                 for i in range(2)])
    shown = harness("show", "in").stdout.decode()
    true("1\ufffd[31m" in shown and "\x1b" not in shown, shown)
    put({"a.ini": SIMULATED, "elsewhere/file": ""}, Path(folder))
    run("a.ini")
    write(LATEST, [row | dict(suite="../elsewhere/x") for row in read(LATEST)])
    harness("merge", "--no-plots", "-o", "out", LATEST)
    same((os.listdir(f"{folder}/elsewhere"), Path(folder, "out/latest").resolve().name[:2]), (["file"], "x-"))


def test_a_trace_of_any_name():
    name = os.fsdecode(b"a, b ;\x7f\xe9.csv")
    put({name: "t\n0\n1\n2\n", "a.ini": "[scenario s]\nclock = virtual\nrepetitions = 1\n"}, Path(folder, ODD))
    run("--set", f"trace=./{ODD}/{name}", "--set", "trace_time=t * 1 ms", f"{ODD}/a.ini")
    check_files()
    run("--resume", LATEST)


def test_any_value_on_the_command_line():
    put({"a.ini": SIMULATED}, Path(folder))
    for text in ODD, "Why ;not?\n[x]":
        run("--set", f"description={text}", "a.ini")
        true("\ndescription = " in resume_and_repeat(), "the description is missing")
    same(json.loads((LATEST / "answer.json").read_text("utf-8"))["question"], "Why ;not?\n[x]")


def test_an_escape_is_one_byte_but_not_nul():
    put({"a.ini": "[suite]\ndescription = a ${0x23}1 ${0x24}{b}\n" + SIMULATED,
         "b.ini": "[suite]\ndescription = a${0x00}\n" + SIMULATED}, Path(folder))
    true(b"a #1 ${b}" in run("a.ini").stdout, "the question is missing")
    true(b'"0x00" is not a valid' in run("b.ini", codes=(2,)).stderr, "the error is missing")


def test_an_error_that_quotes_a_path_leaves_readable_results():
    top = Path(folder, ODD)
    put({"a.ini": scenario("command = ./fail"), "fail": '#!/bin/sh\npwd >&2\nexit 1\n'}, top)
    (top / "fail").chmod(0o755)
    run("--repetitions", "1", top / "a.ini", codes=(1,))
    check_files()
    true("Smith" in (LATEST / RESULTS).read_text("utf-8"), "the error does not quote the path")
    run("--resume", LATEST, codes=(1,))


def test_a_comparison_with_a_revision_below_any_directory():
    top, branch = Path(folder, ODD), os.fsdecode(b"caf\xe9")
    commit({"src/quicklock.py": python_library(10), "mine.py": PYTHON_ENGINE,
            "a.ini": scenario("file = mine.py", "path = src")}, top)
    subprocess.run(["git", "branch", branch], cwd=top, env=os.environ | ENVIRONMENT, check=True)
    put({"src/quicklock.py": python_library(11)}, top)
    verdicts = 1, 3, 4
    run("-o", LATEST.parent, "--budget", "1ms", "--against", branch, "a.ini", cwd=top, codes=verdicts)
    check_files()
    run("--resume", LATEST, "--budget", "1ms", codes=verdicts)
    same(len(json.loads((LATEST / "manifest.json").read_text("utf-8"))["resumed"]), 1)
    json.loads(harness("compare", "--format", "json", LATEST, codes=verdicts).stdout.decode("utf-8"))


def test_a_printed_command_can_be_pasted():
    put({"a.ini": SIMULATED + "expect = ops_per_second < 0\n", ODD + "/b.ini": SIMULATED}, Path(folder))
    output = run("--fail-fast", "a.ini", ODD + "/b.ini", codes=(3,)).stderr
    command = output.partition(b"to run it: ")[2].splitlines()[0].decode("utf-8")
    true(command and not {"\t", "\x01"} & set(command), command)
    subprocess.run(["sh", "-c", command], cwd=folder, check=True, capture_output=True,
                   env=os.environ | dict(PATH=f"{os.path.dirname(PROGRAM)}:{os.environ['PATH']}"))
    true(LATEST.resolve().name.startswith("b-"), LATEST.resolve().name)
    put({"a b.ini": SIMULATED}, Path(folder))
    true(b"--against 'a b.ini' FILE" in run("--against", "a b.ini", codes=(2,)).stderr, "the hint is not quoted")


if __name__ == "__main__":
    main(in_folder)
