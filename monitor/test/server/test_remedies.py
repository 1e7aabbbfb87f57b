"""The commands in the server's messages work in a shell, whatever characters their paths contain."""
import os
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import Program
from runner import BUILD, main, same

ODD = "it's a $file'"


def paste(pattern, program):
    subprocess.run(re.search(pattern, program.said)[0], shell=True, check=True, env={"PATH": f"{BUILD}:{os.defpath}"})


def start_and_stop():
    server = Program("monitor_server", "--bind", "tcp://127.0.0.1:*", "--journal", ODD)
    server.until("listening")
    server.process.terminate()
    server.ends(0)
    return server


def test_the_command_that_skips_the_holdoff():
    start_and_stop()
    os.rename(shutil.copy(ODD, "copy"), ODD)
    paste(r"monitor_server --journal .*", start_and_stop())
    assert "granting no monitor" not in start_and_stop().said


def test_the_command_that_protects_a_key_file():
    Program("dmonitor", "keygen", ODD).ends(0)
    os.chmod(ODD, 0o644)
    server = Program("monitor_server", "--bind", f"curve+tcp://127.0.0.1:*?keys={ODD}")
    server.process.wait()
    paste(r"chmod 600 [^,]*", server)
    same(os.stat(ODD).st_mode & 0o777, 0o600)


def in_directory(test):
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        test()


if __name__ == "__main__":
    main(in_directory)
