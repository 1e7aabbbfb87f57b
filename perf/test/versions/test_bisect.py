"""The manual's commands find a slowdown by 10 % in the history of a Python and a C library, and its commit."""
import re
from pathlib import Path

from checking import folder, in_folder, unwrapped
from repositories import (C_ENGINE, C_ENGINE_BUILD, C_LIBRARY_BUILD, INSTALLED, PYTHON_ENGINE, c_library, commit, put,
                          python_library, scenario, shell)
from runner import ROOT, main, same

PAGE = (ROOT / "docs/regressions.md").read_text()
RUN = "performance_test run --metric CPU/op"  # other load disturbs the throughput, but not this metric


def bisection_finds(culprit, options=""):
    log = shell(re.search(r"```sh\n([^`]*git bisect run[^`]*)```", PAGE)[1].replace("performance_test run", f"{RUN} {options}"))
    same(re.findall(r"(\w+) is the first '?bad'? commit", log), [culprit], log)
    same(shell("git status --short --untracked-files=no --branch"), "## main")


def find_slowdown(source, library, benchmark):
    """Only the last commit has the benchmark, and one of the others is broken."""
    commit({".gitignore": "*.so\nresults\n", source: library(200)})
    shell("git tag v1.0")
    history = [commit({source: "(" if number == 3 else library(220 if number >= 5 else 200), "NEWS": str(number)})
               for number in range(8)]
    commit(benchmark)

    text = unwrapped(shell(f"{RUN} --against v1.0 bench/mine.ini", code=3))
    change = float(re.search(r"CPU/op \S+ \S+ ([-+.\d]+) %", text)[1])
    assert "REGRESSED" in text and 7 < change < 13, text

    bisection_finds(history[5])


def test_a_python_library():
    put({"quicklock.py": python_library(200)}, INSTALLED)
    find_slowdown("src/quicklock.py", python_library,
                  {"bench/mine.py": PYTHON_ENGINE, "bench/mine.ini": scenario("file = mine.py", "path = ../src")})


def test_a_c_library():
    find_slowdown("src/quick.c", c_library, {
        "bench/engine.c": C_ENGINE,
        "bench/mine.ini": scenario("file = mine.so", "path = ../src", f"build = {C_LIBRARY_BUILD} && {C_ENGINE_BUILD}")})


def test_a_nested_submodule_that_is_later_moved_and_removed():
    inner, outer = Path(folder, "inner"), Path(folder, "outer")
    commit({"quicklock.py": python_library(100)}, inner)
    commit({"README": ""}, outer)
    shell("git submodule -q add ../inner src && git commit -qm add", outer)
    commit({"bench/mine.py": PYTHON_ENGINE, "bench/mine.ini": scenario("file = mine.py", "path = ../lib/src")})
    shell("git submodule -q add ../outer first && git submodule -q update --init --recursive && ln -s first lib")
    commit({})
    shell("git tag v1.0 && git mv first second && ln -sfn second lib")
    commit({})

    commit({"quicklock.py": python_library(800)}, inner)
    shell("git -C src pull -q && git commit -qam update", outer)
    shell("git -C second pull -q && git -C second submodule -q update")
    culprit = commit({})
    shell("git rm -q second lib")
    commit({"lib/src/quicklock.py": python_library(800)})
    bisection_finds(culprit, "--no-plots --threshold 100%")


if __name__ == "__main__":
    main(in_folder)
