"""A scratch directory in which a test starts the built programs, and a runner for such tests."""
import os
import signal
import subprocess
import sys
import tempfile
import time
import traceback

BUILD = os.path.dirname(os.path.abspath(sys.argv[1]))


class Skip(Exception):
    """This machine cannot run the test."""


class Programs:
    """The directory holds the server's key file `keys` and the client's `ann.keys`."""

    def __init__(self, folder):
        self.folder = folder
        self.started = []
        self.environment = {**os.environ, "DMONITOR_KEYS": folder + "/ann.keys", "PYTHONPATH": BUILD + "/python"}
        self.run("dmonitor", "keygen", "keys", "ann")

    def start(self, program, *words, **how):
        how = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, **how}
        self.started.append(subprocess.Popen([os.path.join(BUILD, program), *words], cwd=self.folder, text=True,
                                             env=self.environment, stdin=subprocess.DEVNULL, start_new_session=True, **how))
        return self.started[-1]

    def finish(self, process, status=0):
        output = process.communicate(timeout=60)[0]
        assert process.returncode == status, f"{process.args} ended with {process.returncode}: {output}"
        return output

    def run(self, *words, status=0):
        return self.finish(self.start(*words), status)

    def serve(self, endpoint, *options):
        """Start a server and return the endpoint at which it listens."""
        with open(self.folder + "/log", "a") as log:
            server = self.start("monitor_server", "--log", "--bind", endpoint + "?keys=keys" * endpoint.startswith("curve"),
                                *options, stderr=log)
        line = server.stdout.readline()
        assert line.startswith("listening "), self.log()
        return line.split()[1]

    def log(self):
        with open(self.folder + "/log") as log:
            return log.read()

    def end(self):
        for process in reversed(self.started):
            if process.poll() is None:
                process.terminate()
                try:
                    process.wait(10)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()


def run(module):
    """Run the module's tests, or those named after the server program on the command line."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    passed = failed = skipped = 0
    for name, test in list(vars(module).items()):
        if not name.startswith("test_") or (sys.argv[2:] and name[5:] not in sys.argv[2:]):
            continue
        began = time.monotonic()
        with tempfile.TemporaryDirectory() as folder:
            programs = Programs(folder)
            try:
                test(programs)
                print(f"ok   {name[5:]} ({time.monotonic() - began:.2f} s)", flush=True)
                passed += 1
            except Skip as reason:
                print(f"skipped: {name[5:]}: {reason}", flush=True)
                skipped += 1
            except Exception:
                print(f"FAIL {name[5:]}\n{traceback.format_exc()}", flush=True)
                failed += 1
            finally:
                programs.end()
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    sys.exit(1 if failed else 0)
