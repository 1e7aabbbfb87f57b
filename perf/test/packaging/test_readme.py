"""Tests of two examples in the README: the benchmark matrix and the replay of a trace."""
import shlex
import shutil

from checking import execute, folder, in_folder
from external_runs import code_blocks, write
from runner import ROOT, main, same, true


def test_its_matrix_names_the_effect_of_each_key():
    write("matrix.ini", code_blocks("README.md", "ini")[0])
    done = execute("run", "--no-plots", "--set", "clock=virtual", "--repetitions", "2", "matrix.ini")
    same(done.returncode, 0, done.stderr)
    answer = done.stdout.split("\n\n")[1]
    true("producers = " in answer and "capacity = " in answer, done.stdout)


def test_its_search_gives_the_answer_that_it_shows():
    shutil.copy(ROOT / "configs/synthetic-access.log", f"{folder}/my.log")
    example = code_blocks("README.md", "console")[0].replace("configs/synthetic-access.log", "my.log")
    command, answer = example.replace("\\\n", "").splitlines()
    true(answer.startswith("You need"), answer)
    done = execute(*shlex.split(command, comments=True)[2:], COLUMNS="200")
    same(done.returncode, 0, done.stderr)
    true(answer in " ".join(done.stdout.split()), done.stdout)


if __name__ == "__main__":
    main(in_folder)
