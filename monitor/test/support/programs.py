"""A scratch directory in which a test starts the built programs."""
import os
import re
import signal
import socket
import subprocess
import tempfile

from runner import BUILD, Skip

PREFIXES = "", "zeromq+", "curve+"
CLOCK_SHIM = r"""
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec *now)
{
    const long result = syscall(SYS_clock_gettime, clock, now);
    const char *back = getenv("TEST_CLOCK_BACK_S");
    if (clock == CLOCK_REALTIME && back != NULL)
        now->tv_sec -= atol(back);
    const char *step = getenv("TEST_CLOCK_STEP_FILE"); /* its size is a step forwards, in seconds */
    struct stat file;
    if (clock == CLOCK_REALTIME && step != NULL && stat(step, &file) == 0)
        now->tv_sec += file.st_size;
    const char *manual = getenv("TEST_MONOTONIC_CLOCK_FILE"); /* its size is the time, in ms */
    if (clock == CLOCK_MONOTONIC && manual != NULL && stat(manual, &file) == 0)
        *now = (struct timespec){ file.st_size / 1000, file.st_size % 1000 * 1000000 };
    return (int)result;
}
"""


def shim(folder, source):
    """Compile C source into a library, and return the environment variables that preload it."""
    subprocess.run("cc -D_GNU_SOURCE -shared -fPIC -o shim.so -xc -".split(), input=source, text=True, cwd=folder, check=True)
    return {"LD_PRELOAD": folder + "/shim.so", "ASAN_OPTIONS": "verify_asan_link_order=0"}


def clock_shim(folder):
    return shim(folder, CLOCK_SHIM)


class Programs:
    """Starts the built programs in a scratch directory, which holds the server's key file `keys` and the client's `ann.keys`."""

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

    def shim(self, source):
        return shim(self.folder, source)

    def serve(self, endpoint, *options):
        """Start a server and return the endpoint at which it listens."""
        with open(self.folder + "/log", "a") as log:
            server = self.start("monitor_server", "--log", "--bind", endpoint + "?keys=keys" * endpoint.startswith("curve"),
                                *options, *["--in-memory"] * ("--journal" not in options), stderr=log)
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


def with_programs(test):
    """Fixture: call `test` with a Programs object, and then stop the processes that the test has started."""
    with tempfile.TemporaryDirectory() as folder:
        programs = Programs(folder)
        try:
            test(programs)
        finally:
            programs.end()


def mounted(what):
    """A command prefix that mounts a small private file system and then executes its arguments."""
    wrapper = ["unshare", "--user", "--map-root-user", "--mount", "sh", "-ec", what + '\nexec "$@"', "sh"]
    if subprocess.run([*wrapper, "true"], capture_output=True).returncode == 0:
        return wrapper
    raise Skip("no mount namespaces here")


def need_ipv6():
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        raise Skip("this machine has no address ::1") from None


def at(endpoint, host):
    return re.sub("//.*:", f"//{host}:", endpoint)
