"""Small git repositories with a library and its benchmark, for the tests of `run --against REVISION`."""
import os
import subprocess
from pathlib import Path

from checking import PROGRAM, folder, unwrapped
from runner import ROOT, same

REPOSITORY = Path(folder, "my repo")
TEMPORARY = Path(folder, "tmp")
INSTALLED = Path(folder, "installed")
ENVIRONMENT = dict(TMPDIR=str(TEMPORARY), PYTHONPATH=str(INSTALLED), LD_LIBRARY_PATH=str(INSTALLED), PYTHONDONTWRITEBYTECODE="",
                   LC_ALL="C", MAKEFLAGS="", GIT_CONFIG_GLOBAL="/dev/null", GIT_CONFIG_NOSYSTEM="1",
                   CPATH=f"{ROOT}/perf/engines",
                   GIT_CONFIG_COUNT="1", GIT_CONFIG_KEY_0="protocol.file.allow", GIT_CONFIG_VALUE_0="always",
                   **{f"GIT_{role}_{part}": "a@example.org" for role in ("AUTHOR", "COMMITTER") for part in ("NAME", "EMAIL")})
SCENARIO = "[scenario s]\nengine = mine\nworkload = lock\nprocesses = 1\nduration = 100 ms\nwarmup_time = 0\n"

PYTHON_ENGINE = """import quicklock
class Client:
    def __init__(self, setup): pass
    def lock(self): quicklock.acquire()
    def unlock(self): pass
"""
C_ENGINE = """#include <dmonitor_engine.h>
void quick_acquire(void);
static int open_lock(const struct dmonitor_engine_setup *setup, void **client) { return 0; }
static int lock(void *client) { quick_acquire(); return 0; }
static int unlock(void *client) { return 0; }
const struct dmonitor_engine dmonitor_engine = { .version = 1, .open = open_lock, .lock = lock, .unlock = unlock };
"""
PROGRAM_ENGINE = """import os, socket, quicklock
def call():
    with socket.socket(socket.AF_UNIX) as link:
        link.connect(os.environ["DMONITOR_ENGINE_SOCKET"])
        link.sendall(b"\\n")
        return link.makefile().readline().strip()
while call():
    quicklock.acquire()
    call()
"""
C_LIBRARY_BUILD = "cc -shared -fPIC -o ../src/libquick.so ../src/quick.c"
C_ENGINE_BUILD = "cc -shared -fPIC -o mine.so engine.c -L../src -lquick"


def python_library(cpu_us):
    """Each call spins until the process has used `cpu_us` of CPU time per call, so other load does not change CPU/op."""
    return f"""import time
due = None
def acquire():
    global due
    due = (due or time.process_time()) + {cpu_us}e-6
    while time.process_time() < due: pass
"""


def c_library(cpu_us):
    return f"""#include <time.h>
void quick_acquire(void) {{ static clock_t due; due = (due ? due : clock()) + {cpu_us}; while (clock() < due); }}
"""


def scenario(*keys):
    return "\n".join(["[engine mine]", "features = lock, serverless", *keys, SCENARIO])


def put(files, top=REPOSITORY):
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def shell(command, cwd=REPOSITORY, code=0):
    TEMPORARY.mkdir(exist_ok=True)
    path = f"{os.path.dirname(PROGRAM)}:{os.environ['PATH']}"
    done = subprocess.run(["bash", "-ec", command], cwd=cwd, env=os.environ | ENVIRONMENT | dict(PATH=path), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    same(done.returncode, code, done.stdout)
    return done.stdout.strip()


def commit(files, top=REPOSITORY):
    put(files, top)
    return shell("git init -q -b main 2>/dev/null; git add .; git commit -q --allow-empty -m change; git rev-parse HEAD", top)


def run(words, code=0, cwd=REPOSITORY):
    output = "" if "--resume" in words else f"-o {folder}/results"
    return unwrapped(shell(f"performance_test run --no-plots {output} {words}", cwd, code))
