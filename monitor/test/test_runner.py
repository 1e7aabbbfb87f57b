"""The runner's selection, output and guards, on small test files."""
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from runner import BUILD, main, same, until

PRELUDE = """import os, subprocess, sys, tempfile, time
import runner
runner.EXIT_SECONDS = 0.1
def daemon():
    print("pid", subprocess.Popen(["sleep", "600"], start_new_session=True).pid, flush=True)
"""
THREE = """
def test_good(): pass
def test_bad(): runner.same(1, 2)
def test_absent(): raise runner.Skip("no package")
runner.main()
"""


def start(folder, code, *words):
    pathlib.Path(folder, "test.py").write_text(PRELUDE + code)
    return subprocess.Popen([sys.executable, "-B", folder + "/test.py", BUILD + "/monitor_server", *words], text=True,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def run(code, *words):
    with tempfile.TemporaryDirectory() as folder, start(folder, code, *words) as process:
        output = re.sub(r" \([\d.]+ s\)", "", process.stdout.read())
        return process.wait(), output


def fails(code, message):
    status, output = run(code)
    assert status == 1 and message in output and output.endswith("0 passed, 1 failed, 0 skipped\n"), output
    assert not any(os.path.exists(f"/proc/{pid}") for pid in re.findall(r"^pid (\d+)", output, re.M)), output


def test_each_case_is_reported():
    status, output = run(THREE)
    same((status, [line for line in output.splitlines() if not line.startswith("    ")]),
         (1, ["run  good", "ok   good", "run  bad", "FAIL bad", "run  absent", "skipped: absent: no package",
              "1 passed, 1 failed, 1 skipped"]))


def test_cases_are_listed_and_selected():
    same(run(THREE, "--list"), (0, "good\nbad\nabsent\n"))
    same(run(THREE, "g*", "good"), (0, "run  good\nok   good\n1 passed, 0 failed, 0 skipped\n"))
    status, output = run(THREE, "good", "other")
    assert status == 1 and "no case matches 'other'" in output and "run  good" not in output, output


def test_a_slow_case_is_omitted_only_on_request_and_unless_it_is_named():
    code = "def test_fast(): pass\n@runner.slow\ndef test_long(): pass\nrunner.main()"
    omitting = "os.environ['DMONITOR_TEST_OMIT_SLOW'] = '1'\n" + code
    same([re.findall(r"^ok +(\w+)", run(*words)[1], re.M) for words in ([code], [omitting], [omitting, "long"])],
         [["fast", "long"], ["fast"], ["long"]])


def test_a_skip_in_the_setup_names_each_case():
    same(run("def setup(): raise runner.Skip('why')\nrunner.main(cases={'a': int, 'b': int}, setup=setup)"),
         (0, "skipped: a: why\nskipped: b: why\n0 passed, 0 failed, 2 skipped\n"))


def test_crashes_hangs_and_leftovers_fail():
    fails("def test_it(): os.kill(os.getpid(), 9)\nrunner.main()", "status -9")
    fails("def test_it(): sys.exit(0)\nrunner.main()", "SystemExit")
    fails("def test_it(): daemon(), time.sleep(600)\nrunner.CASE_SECONDS = 0.2\nrunner.main()", "not done after")
    fails("test_it = daemon\nrunner.main()", "left processes behind")
    fails("test_it = tempfile.mkdtemp\nrunner.main()", "left temporary files behind")


def test_the_server_fixture_checks_the_server_and_the_process_group():
    for body, message in (("os.kill(server.pid, 9), runner.until(lambda: not server.alive(), 'its end')", "the server died"),
                          ("os.write(server.errors.fileno(), b'oops')", "the server's stderr: oops"),
                          ("subprocess.Popen(['sleep', '600'])", "leaves no process behind")):
        fails(f"from serving import with_server\ndef test_it(server): {body}\nrunner.main(with_server)", message)


def test_a_stopped_runner_leaves_nothing():
    """A killed runner must leave no process behind. The runner that runs this test checks for leftover temporary files."""
    for number in signal.SIGTERM, signal.SIGKILL:
        with tempfile.TemporaryDirectory() as folder:
            with start(folder, "def test_it(): daemon(), time.sleep(600)\nrunner.main()") as process:
                pid = next(line for line in process.stdout if line.startswith("pid ")).split()[1]
                process.send_signal(number)
                until(lambda: not os.path.exists(f"/proc/{pid}"), "the case's process is killed")


if __name__ == "__main__":
    main()
