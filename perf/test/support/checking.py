"""For tests that run performance_test in a scratch directory."""
import os
import shutil
import subprocess

from runner import BUILD, SCRATCH

PROGRAM = BUILD + "/performance_test"
folder = SCRATCH + "/folder"


def execute(*arguments, **environment):
    return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, check=False, cwd=folder,
                          stdin=subprocess.DEVNULL, env={**os.environ, **environment})


def in_folder(test):
    """The fixture that gives each test an empty `folder`."""
    shutil.rmtree(folder, ignore_errors=True)
    os.mkdir(folder)
    test()
