"""The library, the Python package and the command of the previous release, built from the git history, use the new server
together with new clients."""
import os
import pickle
import subprocess
import sys

sys.dont_write_bytecode = True

from runner import BUILD, ROOT, SCRATCH, Skip, main, same, until
from serving import with_server
from test_python import dmonitor

COMMIT = "1081d07"  # 0.7.0
PREVIOUS = SCRATCH + "/previous"

# Both releases run this at the same time, on objects that the other one has pickled.
PYTHON_CLIENT = """
from dmonitor import *
def objects():
    import pickle
    queues = Queue(2, serializer=pickle), WorkQueue(2, serializer=pickle)
    return Lock(), Condition(), Semaphore(), BoundedSemaphore(), Barrier(2), Event(), *queues
def work(first, marker, *shared):
    import os
    *locks, barrier, event, queue, jobs = shared
    for lock in locks:
        barrier.wait()
        for _ in range(100):
            with lock:
                os.mkdir(marker)
                event.is_set()
                os.rmdir(marker)
    for number in range(100):
        if first:
            queue.put(number)
            jobs.put(number)
        else:
            assert queue.get() == number
            queue.task_done()
            with jobs.reserve() as job:
                assert job == number
    queue.join()
    jobs.join()
    event.set() if first else event.wait()
"""

# Two copies of this program meet at a barrier. The first puts items, which the second gets.
C_CLIENT = r"""
#include <assert.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "buffer/bounded_buffer.h"
#include "monitor/dmonitor_sync.h"

int main(int argc, char **argv)
{
    const char *names[] = { "memory", "variables", "queue" };
    const int storages[] = { BOUNDED_BUFFER_SHARED_MEMORY, BOUNDED_BUFFER_VARIABLES, BOUNDED_BUFFER_SERVER };
    dmonitor_session *session;
    dmonitor_barrier *barrier;
    dmonitor_semaphore *semaphore;
    dmonitor_rwlock *lock;

    assert(argc == 4 && !dmonitor_connect(argv[1], NULL, &session) && !dmonitor_barrier_open(session, "b", 2, &barrier));
    assert(!dmonitor_semaphore_open(session, "s", 1, &semaphore) && !dmonitor_rwlock_open(session, "l", &lock));
    assert(!dmonitor_barrier_wait(barrier));
    for (int i = 0; i < 100; i++)
        assert(!dmonitor_semaphore_acquire(semaphore, 1) && !mkdir(argv[2], 0700) && !rmdir(argv[2]) &&
               !dmonitor_semaphore_release(semaphore, 1));
    assert(!dmonitor_barrier_wait(barrier));
    for (int i = 0; i < 100; i++)
        assert(!dmonitor_rwlock_write(lock) && !mkdir(argv[2], 0700) && !rmdir(argv[2]) && !dmonitor_rwlock_unlock(lock) &&
               !dmonitor_rwlock_read(lock) && access(argv[2], F_OK) != 0 && !dmonitor_rwlock_unlock(lock));
    for (int i = 0; i < 3; i++) {
        bounded_buffer *buffer;
        size_t size;

        assert(!bounded_buffer_open(session, names[i], 2, sizeof(int), storages[i], &buffer) && !dmonitor_barrier_wait(barrier));
        for (int number = 0, got; number < 100; number++)
            assert(strcmp(argv[3], "put") == 0 ? !bounded_buffer_put(buffer, &number, sizeof(number))
                                               : !bounded_buffer_get(buffer, &got, sizeof(got), &size) && got == number);
        assert(!dmonitor_barrier_wait(barrier) && !bounded_buffer_close(&buffer));
    }
    return dmonitor_barrier_close(&barrier) || dmonitor_semaphore_close(&semaphore) || dmonitor_rwlock_close(&lock) ||
           dmonitor_disconnect(&session);
}
"""


def test_python_programs_of_both_releases_share_objects(server):
    os.environ["DMONITOR_SERVER"] = server.ipc
    marker, ours = server.folder + "/inside", {}
    exec(PYTHON_CLIENT, ours)
    code = f"""{PYTHON_CLIENT}
import dmonitor
assert dmonitor.__version__ != {dmonitor.__version__!r}
Queue(name="old").put(made := objects())
work(True, {marker!r}, *made)
work(False, {marker!r}, *Queue(name="new").get())
Lock("held").acquire()
Event("done").wait()
"""
    old = subprocess.Popen([sys.executable, "-B", "-c", code], env={**os.environ, "PYTHONPATH": f"{PREVIOUS}/build/python"})
    ours["work"](False, marker, *dmonitor.Queue(name="old", serializer=pickle).get(timeout=120))
    dmonitor.Queue(name="new", serializer=pickle).put(made := ours["objects"]())
    ours["work"](True, marker, *made)
    until(dmonitor.Lock("held").locked, "the old program holds the lock")
    dmonitor.Event("done").set()
    same(old.wait(), 0)


def test_a_c_program_works_with_either_library_without_a_rebuild(server):
    for producer, consumer in (f"{PREVIOUS}/build", BUILD), (BUILD, f"{PREVIOUS}/build"):
        clients = [subprocess.Popen([f"{PREVIOUS}/client", server.ipc, server.folder + "/inside", role],
                                    env={**os.environ, "LD_LIBRARY_PATH": library})
                   for library, role in ((producer, "put"), (consumer, "get"))]
        same([client.wait() for client in clients], [0, 0])


def test_the_previous_command_uses_the_new_server(server):
    def command(*words):
        return subprocess.check_output([f"{PREVIOUS}/build/dmonitor", *words], text=True,
                                       env={**os.environ, "DMONITOR_SERVER": server.ipc})

    command("set", "m", "x", "1")
    command("put", "q", "--delay", "3600", "late")
    command("put", "q", "early")
    same((command("get", "m", "x"), command("run", "m", "--", "echo", "ran")), ("1", "ran\n"))
    same((command("take", "q"), command("take", "q", "--delayed")), ("early", "late"))
    assert "dmonitor_grants_total" in command("metrics") and "m" in command("list").split()


def build_previous_release():
    archive = subprocess.run(["git", "archive", COMMIT, "Makefile", ".ci", "perf/bench/benchmarks.mk", "monitor", "buffer",
                              ":!*/test/*"], cwd=ROOT, capture_output=True)
    if archive.returncode != 0:
        raise Skip(f"the history does not have commit {COMMIT}")
    os.mkdir(PREVIOUS)
    subprocess.run(["tar", "x", "-C", PREVIOUS], input=archive.stdout, check=True)
    subprocess.run(["make", "-s", "B=build", "CFLAGS=-O0 -w", "build/python", "build/dmonitor"], cwd=PREVIOUS,
                   env={**os.environ, "MAKEFLAGS": ""}, check=True)
    subprocess.run(["gcc", "-I.", "-xc", "-", "-o", "client", "-Lbuild", "-ldmonitor"], input=C_CLIENT, text=True, cwd=PREVIOUS,
                   check=True)


if __name__ == "__main__":
    main(with_server, setup=build_previous_release)
