"""Tests of tls+tcp:// in the library, through the Python package."""
import asyncio
import concurrent.futures
import ctypes
import errno
import importlib.util
import os
import shutil
import subprocess
import sys
import threading

sys.dont_write_bytecode = True

from certificates import Server, files, make_certificates, permit, replace, with_certificates
from relay import Relay
from runner import Skip, fork, main, same, true, until

import dmonitor
import dmonitor.aio
from dmonitor._library import Options, library

JOURNAL = "--journal", "journal", "--sync", "process", "--lease-ms", "60000", "--restart-grace-ms", "60000"


def test_threads_and_tasks(programs):
    endpoint = Server(programs).at + files("ann")
    queue, items = dmonitor.WorkQueue(2, name="q", server=endpoint), [os.urandom(3 ** power) for power in range(13)] * 4

    async def take():
        return await asyncio.gather(*(dmonitor.aio.WorkQueue(2, name="q", server=endpoint).get() for _ in items))

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        puts = pool.map(lambda item: queue.put(item, timeout=20), items)
        true(sorted(asyncio.run(take())) == sorted(items), "all items are intact")
        list(puts)


def run_python(programs, code):
    endpoint = Server(programs).at + files("ann")
    done = subprocess.run([sys.executable, "-c", code], env={**programs.environment, "DMONITOR_SERVER": endpoint},
                          capture_output=True, text=True, timeout=60)
    same((done.returncode, done.stderr), (0, ""))


def test_gevent(programs):
    if importlib.util.find_spec("gevent") is None:
        raise Skip("python3-gevent is not installed")
    run_python(programs, """from gevent import monkey, spawn; monkey.patch_all()
import dmonitor
queue = dmonitor.Queue(1)
getter = spawn(queue.get)
spawn(queue.put, 7)
assert getter.get() == 7""")


def test_exit_after_the_program_has_initialised_openssl(programs):
    """dmonitor_disconnect() must be safe after OpenSSL's exit handler has run. Exit handlers run in reverse order of
    registration, so the script registers dmonitor_disconnect() as one before it initialises OpenSSL."""
    run_python(programs, """import ctypes, os
from dmonitor._library import library
libc = ctypes.CDLL(None)
libc.malloc.restype = ctypes.c_void_p
session = ctypes.c_void_p.from_address(libc.malloc(8))
getattr(libc, "__cxa_atexit")(library.dmonitor_disconnect, ctypes.byref(session), None)
import ssl
ssl.create_default_context()
assert library.dmonitor_connect(os.environ["DMONITOR_SERVER"].encode(), None, ctypes.byref(session)) == 0""")


def connect(endpoint, **options):
    session = ctypes.c_void_p()
    same(library.dmonitor_connect(endpoint.encode(), ctypes.byref(Options(**options)), ctypes.byref(session)), 0)
    return session


def test_fork_during_handshakes(programs):
    endpoint, done = Server(programs).at + files("ann"), threading.Event()

    def connect_once():
        return library.dmonitor_disconnect(ctypes.byref(connect(endpoint)))

    def keep_connecting():
        while not done.is_set():
            connect_once()

    with dmonitor.Lock("m", endpoint), concurrent.futures.ThreadPoolExecutor() as pool:
        busy = pool.submit(keep_connecting)
        statuses = [os.waitpid(fork(connect_once), 0)[1] for _ in range(30)]
        done.set()
        busy.result()
    same(statuses, [0] * 30)


def test_sessions_survive_a_failover_and_reread_their_files(programs):
    shutil.copy("ca.pem", "trusted.pem")
    spare = Server(programs)
    programs.end()
    first = Server(programs, *JOURNAL)
    endpoint = f"{first.at},{spare.at}{files('ann', 'trusted')}"
    poller, polled = connect(endpoint, poll_interval_ms=5), ctypes.c_void_p()
    same(library.dmonitor_open(poller, b"polled", 0, ctypes.byref(polled)) or library.dmonitor_enter(polled), 0)
    with dmonitor.DistributedMonitor("m", endpoint) as monitor:
        first.process.kill()
        first.process.wait()
        second = Server(programs, *JOURNAL, name="renewed", ca="other", at=spare.at)
        second.logs("the client rejected the certificate")
        os.chdir("/")  # the library must still find the TLS files, whose paths are relative
        replace(programs.folder + "/ann", programs.folder + "/renewed")
        shutil.copy(programs.folder + "/other.pem", programs.folder + "/trusted.pem")
        monitor.variables["v"] = 1
    same(library.dmonitor_exit(polled), 0)
    os.chdir(programs.folder)
    os.remove("ann.key")
    with monitor:
        second.process.kill()
        second.process.wait()
        Server(programs, *JOURNAL, name="renewed", ca="other", at=spare.at)
        same(monitor.variables["v"], 1, "the previous files serve while the new ones are invalid")


def test_a_revoked_client_learns_the_cause(programs):
    permit("cert ann")
    server = Server(programs, keys=True)
    lock = dmonitor.Lock("m", server.at + files("ann"))
    lock.acquire()
    permit()
    server.reload()
    for function, number in (lock.release, errno.ESTALE), (lock.acquire, errno.EACCES):
        try:
            function()
            raise AssertionError("it succeeded")
        except dmonitor.Error as error:
            same((error.errno, "matches no cert line" in str(error)), (number, True), str(error))


def test_a_damaged_record_causes_a_reconnection(programs):
    damage = []
    relay = Relay(Server(programs, "--lease-ms", "60000").at,
                  replies=lambda data: data[:-16] + bytes(16) if damage and damage.pop() else data)
    with dmonitor.Lock("m", relay.endpoint + files("ann")):
        damage.append(True)
    until(lambda: not damage and relay.accepted > 1, "the client reconnects")


if __name__ == "__main__":
    main(with_certificates, setup=make_certificates, jobs=2)
