"""For tests that run scenarios of external engines."""
import collections
import csv
import os
import re
import shutil

from checking import execute, folder, status_under_faults
from runner import ROOT, same

TOY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "toy_engine.py")


def code_blocks(page, language):
    return re.findall(rf"^```{language}\n(.*?)^```", (ROOT / page).read_text("utf-8"), re.MULTILINE | re.DOTALL)


def write(name, text):
    os.makedirs(os.path.dirname(os.path.join(folder, name)), exist_ok=True)
    with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
        file.write(text)


def scenario(keys, features="ack", file="toy.py"):
    """Write a.ini. Semicolons separate the keys."""
    if file == "toy.py" and not os.path.exists(f"{folder}/toy.py"):
        shutil.copy(TOY, f"{folder}/toy.py")
    write("a.ini", f"[suite]\nrepetitions = 1\n[engine toy]\nfile = {file}\nfeatures = {features}\n[defaults]\nengine = toy\n"
          "[scenario a]\n" + keys.replace("; ", "\n") + "\n")


def read(directory="out/latest", name="performance_results_distributed"):
    with open(f"{folder}/{directory}/{name}.csv", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def check_status(done, status, keys):
    """With faults in `keys`, a `status` of 0 stands for the status of any verdict but FAIL."""
    if status == 0 and "faults =" in keys and done.returncode in (0, 3, 4):
        status = status_under_faults("out/latest")
    same(done.returncode, status, done.stdout + done.stderr)


def run(keys, features="ack", file="toy.py", status=0, **environment):
    scenario(keys, features, file)
    done = execute("run", "-o", "out", "--no-plots", "a.ini", **environment)
    check_status(done, status, keys)
    return read()


def cells(rows, *columns):
    return [tuple(row[column] for column in columns) for row in rows]


def diary(event):
    """Count the lines for `event` in the toy engine's log file, by queue and item."""
    with open(f"{folder}/diary", encoding="ascii") as file:
        return collections.Counter(tuple(words[1:2] + words[3:]) for words in map(str.split, file) if words[0] == event)
