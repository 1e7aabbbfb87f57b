"""The README's length, and its study of a trace."""
import os
import shlex

from checking import execute, folder, in_folder
from external_runs import code_blocks, write
from runner import ROOT, main, same, true

README = (ROOT / "README.md").read_text("utf-8")


def test_it_has_at_most_150_lines():
    true(README.count("\n") <= 150, README.count("\n"))


def test_its_scenario_gives_the_answer_that_it_shows():
    os.symlink(ROOT / "configs", f"{folder}/configs")
    write("mine.ini", code_blocks("README.md", "ini")[0])
    command, answer = code_blocks("README.md", "console")[0].splitlines()
    done = execute(*shlex.split(command, comments=True)[2:], COLUMNS="200")
    same(done.returncode, 0, done.stderr)
    true(answer in " ".join(done.stdout.split()), done.stdout)


if __name__ == "__main__":
    main(in_folder)
