"""link = tls, with the harness's temporary certificate and with an existing server."""
import contextlib
import csv
import os
import pathlib
import subprocess

from checking import execute, folder, in_folder
from runner import BUILD, ROOT, main, same, true

RESULTS = "latest/performance_results_distributed.csv"


def start(keys, *options, **environment):
    pathlib.Path(folder, "a.ini").write_text(f"[scenario a]\nrepetitions = 1\nitems = 3\n{keys}\n")
    return execute("run", "a.ini", "-o", ".", "--no-plots", *options, **environment)


def rows_of(done):
    same(done.returncode, 0, done.stdout + done.stderr)
    with open(os.path.join(folder, RESULTS), encoding="utf-8") as file:
        return list(csv.DictReader(file))


@contextlib.contextmanager
def existing_server():
    """Start a TLS server whose certificate names only localhost. Yield its port and the endpoint options that name the
    certificate files."""
    subprocess.run(["openssl", "req", "-x509", "-nodes", "-newkey", "ed25519", "-subj", "/CN=a", "-addext",
                    "subjectAltName=DNS:localhost", "-keyout", "key", "-out", "cert"], cwd=folder, check=True, capture_output=True)
    files = "?ca=cert&cert=cert&key=key"
    with subprocess.Popen([f"{BUILD}/monitor_server", "--bind", f"tls+tcp://127.0.0.1:*{files}"], cwd=folder,
                          stdout=subprocess.PIPE, text=True) as server:
        try:
            yield server.stdout.readline().strip().rpartition(":")[2], files
        finally:
            server.terminate()


def test_a_spawned_server_is_measured_directly_and_through_the_proxy():
    rows = rows_of(start("link = tls\nlend = no\ntransport = ipc\nrtt = none, 1 ms\n"
                         "engine = monitor, monitor-poll\npoll_interval = 1 ms"))
    same([(row["link"], row["transport"], row["audit"]) for row in rows], [("tls", "tls+tcp", "ok")] * 4)
    true(all(float(row["messages_per_operation"]) >= 3 for row in rows), "the harness reads the server's status")


def test_server_kills_behind_a_slow_network_lose_and_repeat_nothing():
    rows_of(execute("run", f"{ROOT}/configs/production-restarts.ini", "-o", ".", "--no-plots", "--set", "duration=2 s",
                    "--set", "fault_interval=200 ms"))


def test_an_existing_server_selects_the_link():
    with existing_server() as (port, files):
        done = start(f"server = tls+tcp://localhost:{port}{files}\nlink = curve\nrtt = none, 1 ms")
        same([row["transport"] for row in rows_of(done)], ["tls+tcp"] * 2)
        true("link = curve is ignored: the server of scenario a is encrypted with tls" in done.stderr, done.stderr)


def test_unsupported_uses_are_explained():
    advice = "start a server yourself and set server = tls+tcp://"
    for keys, options, message in (("link = tls\nworkers = joined\nstorage = server", (), advice),
                                   ("link = tls", ("--bind", "tls+tcp://127.0.0.1:*"), advice),
                                   ("link = tls\nclock = virtual", (), "clock = virtual supports only link = plain"),
                                   ("server = tls+tcp://127.0.0.2:1?ca=a&cert=b&key=c\nrtt = 0", (), "the proxy's address")):
        done = start(keys, *options)
        true(done.returncode != 0 and message in done.stderr, done.stderr)
    done = start("link = tls", PATH=folder)
    true(done.returncode == 1 and "the openssl command is not installed" in done.stderr, done.stderr)


if __name__ == "__main__":
    main(in_folder)
