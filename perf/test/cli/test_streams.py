"""Tests of what programs say where: results on standard output, which one can pipe, and all else on standard error; and
of what they do when standard output takes nothing, or nobody reads it."""
import csv
import glob
import os
import signal
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import no_program_left
from runner import BUILD, ROOT, main

RESULTS = f"{ROOT}/perf/test/corpus/csv/original"


def execute(folder, *words, **options):
    return subprocess.run([os.path.join(BUILD, words[0]), *words[1:]], capture_output=True, text=True, check=False,
                          cwd=folder, stdin=subprocess.DEVNULL, **options)


def test_who_pipes_a_verb_gets_no_complaint_of_it():
    files = {"bad.ini": "[scenario a]\nitems = x\n", "odd.csv": "a,b\n1,2\n", "cut.csv": '"a', "empty.csv": ""}
    wrong = [
        "show nowhere", "show empty.csv", "show odd.csv", "show cut.csv", "show .", "show --format json nowhere",
        f"show --metric nothing {RESULTS}", f"show --format csv --metric status {RESULTS}", f"show --by nothing {RESULTS}",
        f"show --systems {RESULTS}", f"show --chart nothing {RESULTS}", f"show --chart faults {RESULTS}",
        "compare nowhere nowhere", "compare odd.csv odd.csv", f"compare {RESULTS}", f"compare --metric nothing {RESULTS} {RESULTS}",
        "plot nowhere", "plot odd.csv", f"plot --chart nothing {RESULTS}", f"plot -o odd.csv/charts {RESULTS}",
        "report nowhere", "report odd.csv", f"report -o nowhere/report.html {RESULTS}",
        "merge", "merge nowhere", "merge .", "noise nowhere.ini", "noise .", "noise bad.ini", "noise --pairs 1 bad.ini",
        "check --load nothing", "check nothing", "plan nowhere.ini", "plan bad.ini", "plan --format nothing bad.ini",
        "run nowhere.ini", "run bad.ini", "run --resume nowhere", "run --progress nothing bad.ini", "join", "join nowhere",
        "help nothing", "help columns nothing", "nothing", "--nothing",
    ]
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            with open(os.path.join(folder, name), "w") as file:
                file.write(text)
        for words in wrong:
            ended = execute(folder, "performance_test", *words.split())
            assert ended.returncode in (1, 2), (words, ended)
            assert ended.stdout == "" and ended.stderr != "", (words, ended)
        # What can be shown is, and what cannot is told beside it.
        ended = execute(folder, "performance_test", "show", "--format", "csv", RESULTS, "nowhere")
        assert ended.returncode == 1 and ended.stdout.startswith('"suite"') and "nowhere" not in ended.stdout, ended
        assert ended.stderr == "nowhere: cannot read the file: No such file or directory\n", ended


def say_into(output, folder, words, **options):
    """Status and standard error of a program with that standard output."""
    ended = subprocess.run([os.path.join(BUILD, words[0]), *words[1:]], stdout=output, stderr=subprocess.PIPE, text=True,
                           check=False, cwd=folder, stdin=subprocess.DEVNULL, **options)
    return ended.returncode, ended.stderr


def say_to_nobody(folder, *words):
    """Into a pipe whose reader has had enough."""
    reader, writer = os.pipe()
    os.close(reader)
    try:
        return say_into(writer, folder, words)
    finally:
        os.close(writer)


def write_suites(folder, *names):
    for name in names:
        with open(os.path.join(folder, name + ".ini"), "w") as file:
            file.write("[suite]\nrepetitions = 2\n[scenario a]\nengine = null\n")


def whole_results(folder):
    """Of each run folder: how many good runs its table has, and whether its manifest was finished."""
    found = []
    for entry in sorted(os.scandir(os.path.join(folder, "results")), key=lambda entry: entry.name):
        if entry.name == "latest":
            continue
        with open(os.path.join(entry.path, "performance_results_distributed.csv"), newline="") as file:
            good = sum(row["status"] == "ok" for row in csv.DictReader(file))
        with open(os.path.join(entry.path, "manifest.json")) as file:
            found.append((entry.name[0], good, '"runs_ok":\t2' in file.read(), os.path.exists(entry.path + "/summary.csv")))
    return found


PRINTING = [
    ("performance_test", "show", RESULTS), ("performance_test", "help", "columns"), ("performance_test", "--help"),
    ("performance_test", "plan", "--format=csv", "a.ini"), ("producer_consumer", "--items", "1"), ("producer_consumer", "--help"),
    ("classics/countdown_latch",), ("classics/countdown_latch", "--help"),
]


def test_an_output_that_takes_nothing_is_told_with_its_cause():
    with tempfile.TemporaryDirectory() as folder, open("/dev/full", "w") as full:
        write_suites(folder, "a")
        run_a = ("performance_test", "run", "--no-plots", "a.ini")
        for words in [*PRINTING, run_a, ("monitor_check", "--help")]:
            status, said = say_into(full, folder, words)
            assert status in (1, 2) and "stdout: No space left on device\n" in said, (words, status, said)
        assert whole_results(folder) == [("a", 2, True, True)], whole_results(folder)


def test_who_only_prints_ends_quietly_when_nobody_reads():
    with tempfile.TemporaryDirectory() as folder:
        write_suites(folder, "a")
        for words in PRINTING:
            status, said = say_to_nobody(folder, *words)
            assert status in (-signal.SIGPIPE, 128 + signal.SIGPIPE) and said == "", (words, status, said)


def test_who_measures_goes_on_when_nobody_reads():
    with tempfile.TemporaryDirectory() as folder:
        write_suites(folder, "a", "b")
        status, said = say_to_nobody(folder, "performance_test", "run", "a.ini", "b.ini")
        assert status == 0 and "stdout" not in said, (status, said)
        assert len(glob.glob(f"{folder}/results/[ab]-*/charts/throughput.svg")) == 2
        assert whole_results(folder) == [("a", 2, True, True), ("b", 2, True, True)], whole_results(folder)
        status, said = say_to_nobody(folder, "performance_test", "compare", "--no-plots", "-o", "c.csv", RESULTS, RESULTS)
        assert os.path.exists(os.path.join(folder, "c.csv")) and "stdout" not in said, (status, said)


def test_no_file_takes_the_place_of_a_closed_output():
    with tempfile.TemporaryDirectory() as folder:
        write_suites(folder, "a")
        status, said = say_into(None, folder, ("performance_test", "run", "--no-plots", "a.ini"),
                                preexec_fn=lambda: os.close(1))
        assert status == 0 and "stdout" not in said, (status, said)
        assert whole_results(folder) == [("a", 2, True, True)], whole_results(folder)
        for name in os.listdir(os.path.join(folder, "results", "latest")):
            with open(os.path.join(folder, "results", "latest", name)) as file:
                assert "min..max" not in file.read(), name
        for words in (("performance_test", "show", RESULTS), ("producer_consumer", "--items", "1")):
            status, said = say_into(None, folder, words, preexec_fn=lambda: os.close(1))
            assert status == 1 and said == words[0] + ": cannot write to stdout: Bad file descriptor\n", (status, said)


if __name__ == "__main__":
    main(no_program_left)
