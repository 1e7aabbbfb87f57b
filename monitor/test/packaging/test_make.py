"""The Makefile with several goals, with an old or 32-bit compiler, in a checkout from Windows, and without gnuplot."""
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from runner import BUILD, ROOT, Skip, main, same

TOOLS = "sh make awk sed grep find nproc env tail echo gcc ar as ld pkg-config".split()


def run(*command, cwd=ROOT, **variables):
    done = subprocess.run(command, cwd=cwd, env={**os.environ, "MAKEFLAGS": "", "MAKELEVEL": "0", **variables},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return done.returncode, done.stdout


def nested_goals(work, *goals):
    """Run make -j with a stand-in for the nested make, which fails for `clean`. Return the status and the stand-in's log."""
    (work / "make").write_text(f'#!/bin/sh\necho "start $2" >>{work}/log\n[ "$2" != clean ] || exit 1\n'
                               f'sleep 0.05\necho "end $2" >>{work}/log\n')
    (work / "make").chmod(0o755)
    (work / "log").write_text("")
    status, _ = run("make", "-j4", "--dry-run", f"MAKE={work}/make", f"B={work}/build", *goals)
    return status, (work / "log").read_text().splitlines()


def test_goals_that_could_interfere_run_one_after_the_other(work):
    for goals in ("all", "plots"), ("bench", "check"), ("reference", "all", "lint"):
        same(nested_goals(work, *goals), (0, [f"{event} {goal}" for goal in goals for event in ("start", "end")]))
    same(nested_goals(work, "clean", "all"), (2, ["start clean"]), "a failed goal stops the next one")
    same(nested_goals(work, "library", f"{work}/build/dmonitor"), (0, []), "goals that only build share one make")


def test_an_old_or_missing_compiler_stops_the_build_with_one_message(work):
    as_gcc, as_clang = "gcc -w -U__clang_major__ -D__GNUC__=", "gcc -w -D__GNUC__=4 -D__clang_major__="
    for compiler in f"{as_gcc}15", f"{as_clang}21", "absent-cc":
        for goal in "all", "bench", "check", "deb", "library":
            status, output = run("make", "-j4", f"B={work}", f"CC={compiler}", goal)
            same((status, output.count("needs GCC 16 or clang 22"), list(work.rglob("*.o"))), (2, 1, []), f"{goal}: {output}")
    assert "CC=absent-cc is not installed" in output, output
    for compiler in f"{as_gcc}16", f"{as_gcc}17", f"{as_clang}22":
        same(run("make", "-s", f"B={work}", f"CC={compiler}", "headers"), (0, ""))


def test_what_is_built_needs_no_compiler(_):
    same(run("make", "-s", f"B={BUILD}", "CC=absent-cc", f"{BUILD}/libdmonitor.so"), (0, ""))


def need_m32():
    if platform.machine() != "x86_64":
        raise Skip("gcc -m32 needs x86-64")


def test_a_32_bit_build_stops_with_one_message(work):
    need_m32()
    for arguments in (["CC=gcc -m32"], ["CFLAGS=-m32", "-j4", "-k"], ["CFLAGS=-m32", "bench"],
                      ["CFLAGS=-m32", "-j4", "install", f"PREFIX={work}"], ["CFLAGS=-m32", "-j4", f"{work}/producer_consumer"]):
        status, output = run("make", f"B={work}", *arguments)
        same((status, output.count("\n"), "64-bit" in output, os.listdir(work)), (2, 1, True, []), f"{arguments}: {output}")


def test_the_library_and_the_server_are_not_refused_on_32_bits(work):
    need_m32()
    status, output = run("make", "--dry-run", f"B={work}", "CFLAGS=-m32", "clean", "help", "library", f"{work}/python",
                         "install-lib", "install-python", "install-docs", "install-monitor_server", "install-dmonitor")
    same(status, 0, output[-1000:])


def bench_without_gnuplot(work):
    """Run `make bench` in `work`, with the programs that are already built."""
    tools = work / "bin"
    tools.mkdir()
    for name in filter(shutil.which, TOOLS):
        (tools / name).symlink_to(shutil.which(name))
    for name in "Makefile", ".ci", "monitor", "perf":
        (work / name).symlink_to(ROOT / name)
    (work / "a.ini").write_text("[suite]\nrepetitions = 1\n[scenario a]\nitems = 10\n")
    return run("make", "bench", "MAKE=:", f"B={BUILD}", "CONFIG=a.ini", cwd=work, PATH=str(tools))


def test_bench_without_gnuplot_measures_and_the_charts_can_follow(work):
    if os.path.exists(f"{BUILD}/deps"):
        raise Skip("make would find the unpacked gnuplot")
    status, output = bench_without_gnuplot(work)
    same((status, "PASS" in output, list(work.glob("results/latest/charts/*.svg"))), (0, True, []), output)
    status, output = run("sh", "-c", re.search(r".*performance_test plot.*", output)[0], cwd=work)
    same(status, 0, output)
    assert list(work.glob("results/latest/charts/*.svg")) and "<svg" in (work / "results/latest/report.html").read_text()


def tracked_files():
    status, output = run("git", "ls-files", "-z")
    if status != 0:
        raise Skip("this is not a git checkout")
    return output.split("\0")[:-1]


def test_windows_can_check_out_every_file(_):
    names = tracked_files()
    same([name for name in names if re.search(r'(?i)[<>:"|?*\\]|[. ](/|$)|(^|/)(aux|con|nul|prn|com\d|lpt\d)([./]|$)', name)], [])
    same(len({name.lower() for name in names}), len(names), "no two names differ only in case")


def test_a_checkout_made_on_windows_has_working_scripts(work):
    scripts = [".ci/install-packages", ".ci/run-tests", "perf/engines/servers/redis.py"]
    names = [name for name in tracked_files() if name.startswith(".ci/") or name.endswith(("Makefile", ".mk", "/dmonitor.h"))]
    same(run("git", "-c", "core.autocrlf=true", "checkout-index", f"--prefix={work}/", *{*names, *scripts}), (0, ""))
    for name in scripts:
        (work / name).chmod(0o644)
    same(run("make", "-s", "missing-library", cwd=work), (0, ""))
    for name in scripts:
        same((b"\r" in (work / name).read_bytes(), os.access(work / name, os.X_OK)), (False, True), name)


def test_the_library_is_copied_where_links_fail(work):
    (work / "ln").write_text("#!/bin/sh\nexit 1\n")
    (work / "ln").chmod(0o755)
    shutil.copy(f"{BUILD}/libdmonitor.so", work)
    status, output = run("make", f"B={work}", f"--old-file={work}/libdmonitor.so", f"{work}/python",
                         PATH=f"{work}:{os.environ['PATH']}")
    same(status, 0, output)
    same((work / "python/dmonitor/libdmonitor.so.0").read_bytes(), (work / "libdmonitor.so").read_bytes())


def in_directory(test):
    with tempfile.TemporaryDirectory() as work:
        test(pathlib.Path(work))


if __name__ == "__main__":
    main(in_directory)
