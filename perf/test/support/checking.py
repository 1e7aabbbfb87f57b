"""What test scripts share that compare numbers of performance_test with their own: a folder, the program run in it, and a
list of checks that are done one by one."""
import os
import shutil
import subprocess
import sys
import tempfile

PROGRAM = os.path.join(os.path.dirname(os.path.abspath(sys.argv[1])), "performance_test")

folder = tempfile.mkdtemp(prefix="checking-")


def execute(*arguments, **environment):
    return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, check=False, cwd=folder,
                          stdin=subprocess.DEVNULL, env={**os.environ, **environment})


def same(a, b, what=""):
    if a != b:
        raise AssertionError(f"{what}: {a!r} is not {b!r}")


def true(condition, what):
    if not condition:
        raise AssertionError(what)


class Skipped(Exception):
    """What is to be checked cannot be had here."""


def check(functions):
    """Do all; says which fail, and ends the program."""
    passed = failed = skipped = 0
    for function in functions:
        try:
            function()
            passed += 1
            print(f"ok     {function.__name__}")
        except Skipped as reason:
            skipped += 1
            print(f"skipped: {function.__name__}: {reason}")
        except Exception as error:  # pylint: disable=broad-except
            failed += 1
            print(f"FAILED {function.__name__}: {error.__class__.__name__} {error}")
    shutil.rmtree(folder)
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    sys.exit(1 if failed else 0)
