"""For tests that run performance_test in a scratch directory."""
import json
import os
import shutil
import subprocess

from runner import BUILD, SCRATCH

PROGRAM = BUILD + "/performance_test"
folder = SCRATCH + "/folder"


def execute(*arguments, **environment):
    return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, check=False, cwd=folder,
                          stdin=subprocess.DEVNULL, env={**os.environ, **environment})


def status_under_faults(directory):
    """The exit status that is due for a suite in which chance decides whether faults happen, hit jobs and lose them."""
    with open(os.path.join(folder, directory, "answer.json"), encoding="utf-8") as file:
        return {"LOST": 3, "UNDECIDED": 4}.get(json.load(file)["verdict"], 0)


def unwrapped(text):
    """The text with one space between words, so that no assertion depends on line breaks."""
    return " ".join(text.split())


def expectation_verdicts(text, expectations):
    """PASS or FAIL for each of the comma-separated expectations, as the text reports it."""
    return " ".join("PASS" * (f"{limit} is met " in unwrapped(text)) + "FAIL" * (f"FAIL {limit} is not met " in unwrapped(text))
                    for limit in expectations.split(", "))


def table_rows(markdown):
    """The rows that `show --format md` prints, each as a dictionary from heading to cell."""
    headings, _, *rows = ([cell.strip() for cell in line.strip("|").split("|")]
                          for line in markdown.splitlines() if line.startswith("|"))
    return [dict(zip(headings, row)) for row in rows]


def in_folder(test):
    """The fixture that gives each test an empty `folder`."""
    shutil.rmtree(folder, ignore_errors=True)
    os.mkdir(folder)
    test()
