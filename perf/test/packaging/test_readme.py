"""The README's study of a trace."""
import os
import shlex

from checking import execute, folder, in_folder
from external_runs import code_blocks, write
from runner import ROOT, main, same, true


def test_its_scenario_gives_the_answer_that_it_shows():
    os.symlink(ROOT / "configs", f"{folder}/configs")
    write("mine.ini", code_blocks("README.md", "ini")[0])
    command, answer = code_blocks("README.md", "console")[0].splitlines()
    done = execute(*shlex.split(command, comments=True)[2:], COLUMNS="200")
    same(done.returncode, 0, done.stderr)
    true(answer in " ".join(done.stdout.split()), done.stdout)


if __name__ == "__main__":
    main(in_folder)
