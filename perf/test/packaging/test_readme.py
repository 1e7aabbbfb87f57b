"""The README's length, and its study of a trace."""
import os
import re
import shlex

from checking import execute, folder, in_folder
from external_runs import write
from runner import ROOT, main, same, true

README = (ROOT / "README.md").read_text("utf-8")


def first_block(language):
    return re.search(rf"^```{language}\n(.*?)^```", README, re.MULTILINE | re.DOTALL)[1]


def test_it_has_at_most_150_lines():
    true(README.count("\n") <= 150, README.count("\n"))


def test_its_scenario_gives_the_answer_that_it_shows():
    os.symlink(ROOT / "configs", f"{folder}/configs")
    write("mine.ini", first_block("ini"))
    command, answer = first_block("console").splitlines()
    done = execute(*shlex.split(command, comments=True)[2:], COLUMNS="200")
    same(done.returncode, 0, done.stderr)
    true(answer in " ".join(done.stdout.split()), done.stdout)


if __name__ == "__main__":
    main(in_folder)
