"""Tests that no program prints a password from an endpoint, and that a run's failure reason masks passwords from the
environment."""
import glob
import os
import pathlib
import socket
import subprocess
import sys
import threading

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder
from runner import BUILD, Skip, main, same, true

import dmonitor

PASSWORD = "plum-Tart-41"
ENDPOINTS = [f"{scheme}ann:{PASSWORD}@127.0.0.1:1" for scheme in ("tcp://", "etcds://", "tpc:/", "", "curve+tcp://", "ipc://")]
ENDPOINTS += [f"tcp://{PASSWORD}@127.0.0.1:1", f"tcp://127.0.0.1:1/shop?password={PASSWORD}",
              f"tcp://127.0.0.1:1,tcp://ann:1 /{PASSWORD}@127.0.0.1:2"]


def scenario(keys):
    pathlib.Path(folder, "s.ini").write_text(f"[suite]\nrepetitions = 1\n[scenario s]\nitems = 1\n{keys}\n", encoding="utf-8")
    return "s.ini"


def refused(ended, remedy="must not contain a user name or password"):
    output = ended.stdout + ended.stderr
    true(ended.returncode != 0 and remedy in output and PASSWORD[:4] not in output, f"{ended.args}: {output}")


def run(program, *arguments, **environment):
    return subprocess.run([f"{BUILD}/{program}", *arguments], capture_output=True, text=True, check=False, cwd=folder,
                          env={**os.environ, **environment}, timeout=60)


def test_the_harness_refuses_credentials_without_quoting_them():
    for endpoint in ENDPOINTS:
        refused(execute("run", scenario("server = " + endpoint.replace(PASSWORD, "${WORD}")), WORD=PASSWORD))
        refused(execute("plan", scenario(""), "--set", f"server={endpoint}"))
        refused(execute("run", scenario(""), "--bind", endpoint))
        refused(execute("join", endpoint, "--role", "producer"))
    refused(execute("run", scenario(""), "--server", ENDPOINTS[0]))
    refused(execute("plan", scenario(f"engine = {ENDPOINTS[0]}")))
    refused(execute("plan", scenario(f"server {ENDPOINTS[0]}")), "missing =")
    refused(execute("plan", scenario(""), "--set", f"password={PASSWORD}"), "unknown key")
    refused(execute("plan", scenario("engine_options = login=${A_PASSWORD}"), A_PASSWORD=PASSWORD), "read A_PASSWORD")
    refused(execute("plan", scenario(""), "--set", f"engine_options=password={PASSWORD}"), "environment variable")
    refused(execute("plan", scenario(""), "--set", "engine_options=n=${N}"), "only in a scenario file")
    refused(execute("plan", scenario(""), "--set", f"server=host=db password={PASSWORD}"), "password=***")
    refused(execute("plan", scenario(f"server = host=db password={PASSWORD}")), "password=***")
    same(os.listdir(folder), ["s.ini"])
    pathlib.Path(folder, "s.ini").write_text("[suite]\ndescription = as ${A_TOKEN}\n[scenario s]\nengine = null\nitems = 1\n")
    same(execute("run", "--no-plots", "s.ini", A_TOKEN=PASSWORD).returncode, 0)
    true("description = as ***" in pathlib.Path(folder, "results/latest/resolved.ini").read_text(), "the token is stored")


def test_the_server_the_command_and_the_library_refuse_credentials():
    for scheme in "etcd", "etcds":
        journal = f"{scheme}://ann:{PASSWORD}@127.0.0.1:1"
        refused(run("monitor_server", "--jornal=" + journal))
        if os.path.exists(f"{BUILD}/engines/journal_etcd.so"):  # released servers accept credentials in --journal
            refused(run("monitor_server", "--journal", journal), f"{scheme}://***@127.0.0.1:1")
            refused(run("monitor_server", "--journal", journal + "/name", "--backup", "copy"), "://***@127.0.0.1:1")
    refused(run("monitor_server", "--bind", ENDPOINTS[0]))
    refused(run("dmonitor", "--server", ENDPOINTS[0], "status"))
    refused(run("dmonitor", "status", DMONITOR_SERVER=ENDPOINTS[0]))
    try:
        dmonitor.Lock("lock", server=ENDPOINTS[0]).acquire()
    except (OSError, ValueError) as error:
        true("remove its user name or password" in str(error) and PASSWORD not in str(error), error)
    else:
        true(False, "the library accepts the endpoint")


def test_older_results_with_credentials_still_open():
    same(execute("run", "--no-plots", scenario("engine = local\nexpect = ops_per_second > 1")).returncode, 0)
    resolved = pathlib.Path(folder, "results/latest/resolved.ini")
    resolved.write_text(resolved.read_text().replace("server = spawn", "server = " + ENDPOINTS[0]))
    same(execute("report", "results/latest").returncode, 0)
    true("1 is met" in pathlib.Path(folder, "results/latest/report.html").read_text(), "the expectations are missing")


def test_a_reason_masks_secrets_that_a_server_sends_back():
    if not os.path.exists(f"{BUILD}/engines/etcd.so"):
        raise Skip("this build has no etcd engine")
    body = f'{{"code": 3, "message": "bad {PASSWORD} for amqp://ann:other-word@host"}}'

    def answer(listener):
        try:
            while True:
                with listener.accept()[0] as link:
                    link.recv(4096)
                    link.sendall(f"HTTP/1.1 400 Bad\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        except OSError:
            return

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=answer, args=[listener], daemon=True).start()
        ended = execute("run", "--no-plots", scenario(f"engine = etcd\nserver = tcp://127.0.0.1:{listener.getsockname()[1]}"),
                        MY_TOKEN=PASSWORD)
    refused(ended, "bad *** for amqp://***@host")
    for path in glob.glob(f"{folder}/results/latest/*.*"):
        true(PASSWORD.encode() not in pathlib.Path(path).read_bytes(), path)


if __name__ == "__main__":
    main(in_folder)
