"""Tests that the programs print results to stdout and everything else to stderr, and of their behaviour when stdout is full,
closed, or a pipe without a reader."""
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


def test_errors_go_only_to_stderr():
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
            result = execute(folder, "performance_test", *words.split())
            assert result.returncode in (1, 2), (words, result)
            assert result.stdout == "" and result.stderr != "", (words, result)
        # The readable results go to stdout, and the error about the missing file goes to stderr.
        result = execute(folder, "performance_test", "show", "--format", "csv", RESULTS, "nowhere")
        assert result.returncode == 1 and result.stdout.startswith('"suite"') and "nowhere" not in result.stdout, result
        assert result.stderr == "nowhere: cannot read the file: No such file or directory\n", result


def run_into(output, folder, words, **options):
    """Run a program with `output` as its stdout. Returns its exit status and stderr."""
    result = subprocess.run([os.path.join(BUILD, words[0]), *words[1:]], stdout=output, stderr=subprocess.PIPE, text=True,
                            check=False, cwd=folder, stdin=subprocess.DEVNULL, **options)
    return result.returncode, result.stderr


def run_unread(folder, *words):
    """Run a program whose stdout is a pipe without a reader."""
    reader, writer = os.pipe()
    os.close(reader)
    try:
        return run_into(writer, folder, words)
    finally:
        os.close(writer)


def write_suites(folder, *names):
    for name in names:
        with open(os.path.join(folder, name + ".ini"), "w") as file:
            file.write("[suite]\nrepetitions = 2\n[scenario a]\nengine = null\nitems = 100\n")


def whole_results(folder):
    """Return a tuple per results directory: the first letter of its name, its number of successful runs, whether the manifest
    reports two such runs, and whether summary.csv exists."""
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


def test_a_full_stdout_is_reported_with_its_cause():
    with tempfile.TemporaryDirectory() as folder, open("/dev/full", "w") as full:
        write_suites(folder, "a")
        run_a = ("performance_test", "run", "--no-plots", "a.ini")
        for words in [*PRINTING, run_a, ("monitor_check", "--help")]:
            status, errors = run_into(full, folder, words)
            assert status in (1, 2) and "stdout: No space left on device\n" in errors, (words, status, errors)
        assert whole_results(folder) == [("a", 2, True, True)], whole_results(folder)


def test_a_printing_command_exits_quietly_on_a_broken_pipe():
    with tempfile.TemporaryDirectory() as folder:
        write_suites(folder, "a")
        for words in PRINTING:
            status, errors = run_unread(folder, *words)
            assert status in (-signal.SIGPIPE, 128 + signal.SIGPIPE) and errors == "", (words, status, errors)


def test_a_measurement_continues_on_a_broken_pipe():
    with tempfile.TemporaryDirectory() as folder:
        write_suites(folder, "a", "b")
        status, errors = run_unread(folder, "performance_test", "run", "a.ini", "b.ini")
        assert status == 0 and "stdout" not in errors, (status, errors)
        assert len(glob.glob(f"{folder}/results/[ab]-*/charts/throughput.svg")) == 2
        assert whole_results(folder) == [("a", 2, True, True), ("b", 2, True, True)], whole_results(folder)
        status, errors = run_unread(folder, "performance_test", "compare", "--no-plots", "-o", "c.csv", RESULTS, RESULTS)
        assert os.path.exists(os.path.join(folder, "c.csv")) and "stdout" not in errors, (status, errors)


def test_no_file_takes_the_place_of_a_closed_output():
    with tempfile.TemporaryDirectory() as folder:
        write_suites(folder, "a")
        status, errors = run_into(None, folder, ("performance_test", "run", "--no-plots", "a.ini"),
                                  preexec_fn=lambda: os.close(1))
        assert status == 0 and "stdout" not in errors, (status, errors)
        assert whole_results(folder) == [("a", 2, True, True)], whole_results(folder)
        for name in os.listdir(os.path.join(folder, "results", "latest")):
            with open(os.path.join(folder, "results", "latest", name)) as file:
                assert "min..max" not in file.read(), name
        for words in (("performance_test", "show", RESULTS), ("producer_consumer", "--items", "1")):
            status, errors = run_into(None, folder, words, preexec_fn=lambda: os.close(1))
            assert status == 1 and errors == words[0] + ": cannot write to stdout: Bad file descriptor\n", (status, errors)


if __name__ == "__main__":
    main(no_program_left)
