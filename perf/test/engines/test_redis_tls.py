"""The Redis engines with link = tls, and the engines that lack a link."""
import contextlib
import csv
import os
import pathlib
import shutil
import subprocess
import sys

from checking import execute, folder, in_folder
from external_runs import cells, run, scenario, write
from runner import ROOT, Skip, main, same, true

TLS = "engine = redis; link = tls; durability = relaxed; "


def need_redis():
    if not shutil.which("redis-server") or "no engine redis" in execute("help", "engines").stdout:
        raise Skip("Redis is not installed")


def succeeds(keys):
    rows = run(keys)
    same(set(cells(rows, "status", "link", "transport")), {("ok", "tls", "tls+tcp")})
    return rows


@contextlib.contextmanager
def existing_server():
    """Yield the endpoint of a server that trusts the certificate file `good`, but not `bad`."""
    for name in "good", "bad":
        subprocess.run(["openssl", "req", "-x509", "-nodes", "-newkey", "ed25519", "-subj", f"/CN={name}", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", name, "-out", name], cwd=folder, check=True, capture_output=True)
    bind = "tls+tcp://127.0.0.1:*?ca={0}&cert={0}&key={0}".format(f"{folder}/good")
    with subprocess.Popen([sys.executable, "-B", ROOT / "perf/engines/servers/redis.py", "--bind", bind, "--folder", folder],
                          stdout=subprocess.PIPE, text=True) as server:
        try:
            yield server.stdout.readline().split()[1]
        finally:
            server.terminate()


def redis_cli(endpoint, *command):
    return subprocess.check_output(["redis-cli", "-p", endpoint.rpartition(":")[2], "--tls", "--cacert", "good", "--cert", "good",
                                    "--key", "good", *command], cwd=folder)


def test_items_and_batches_that_exceed_the_socket_buffer_arrive():
    need_redis()
    rows = succeeds(TLS + "items = 100; capacity = 100; payload = 64 KiB; batch = 1, 100")
    true(all(row["audit"] == "ok" and float(row["messages_per_operation"]) > 0 for row in rows), rows)


def test_workers_reconnect_after_faults_behind_a_slow_network():
    need_redis()
    succeeds("engine = redis; link = tls; durability = process; ack = yes; faults = cut+server; fault_interval = 100 ms; "
             "duration = 500 ms; lease = 300 ms; rtt = 1 ms; mode = open; rate = 100/s")


def test_an_existing_server_is_verified_and_cleaned_up():
    need_redis()
    with existing_server() as endpoint:
        succeeds(f"engine = redis; items = 3; server = {endpoint}?ca=good&cert=good&key=good")
        same(redis_cli(endpoint, "dbsize"), b"0\n")
        for server, cause in ((f"{endpoint}?ca=bad&cert=good&key=good", "the server's certificate is invalid"),
                              (f"{endpoint}?ca=good&cert=bad&key=bad", "the server rejected the certificate"),
                              (endpoint.replace("127.0.0.1", "localhost") + "?ca=good&cert=good&key=good", "wrong name"),
                              (endpoint, '"ca=" is missing')):
            row, = run(f"engine = redis; items = 3; server = {server}", status=1)
            true(cause in row["status_reason"], row["status_reason"])


def test_a_server_may_waive_the_client_certificate_but_not_tls_1_3():
    need_redis()
    with existing_server() as endpoint:
        for setting, authority, cause in (("tls-auth-clients yes", "good", "requires cert="), ("tls-auth-clients no", "good", ""),
                                          ("tls-auth-clients no", "bad", "the server's certificate is invalid"),
                                          ("tls-protocols TLSv1.2", "good", "TLS 1.3 is required")):
            same(redis_cli(endpoint, "config", "set", *setting.split()), b"OK\n")
            row, = run(f"engine = redis; items = 3; server = {endpoint}?ca={authority}", status=1 if cause else 0)
            true(cause in row["status_reason"], row["status_reason"])


def test_tables_name_the_engines_without_the_link():
    run("engine = monitor, local, toy; link = tls; items = 3; engine_options = n=1")
    for options in [], ["--systems"], ["--systems", "--format", "md"]:
        text = " ".join(execute("show", *options, "out/latest").stdout.split())
        true("link = tls, except for local, toy." in text and text.count("link = tls") == 1, text)
        true("default settings" not in text, "one engine's options split the scenario")


def test_a_server_without_tls_is_not_supported():
    need_redis()
    write("bin/redis-server", f'#!/bin/sh\ncase "$*" in *--tls-port*) exit 1 ;; esac\nexec {shutil.which("redis-server")} "$@"\n')
    os.chmod(f"{folder}/bin/redis-server", 0o755)
    rows = run("engine = redis; link = plain, tls; items = 3", PATH=f"{folder}/bin:{os.environ['PATH']}")
    same(cells(rows, "status"), [("ok",), ("not supported",)])
    true(rows[1]["status_reason"].endswith("BUILD_TLS=yes, or set link = plain"), rows[1]["status_reason"])


def store_as_old(row):
    """Copy the latest results to old/, as if a release that ignored link = tls had measured them."""
    old = shutil.copytree(f"{folder}/out/latest", pathlib.Path(folder, "old"), dirs_exist_ok=True)
    (old / "resolved.ini").write_text((old / "resolved.ini").read_text().replace("link = plain", "link = tls"))
    with open(old / "performance_results_distributed.csv", "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([row, {**row, "link": "", "transport": "tcp"}.values()])


def test_results_in_which_redis_ignored_the_link_stay_plain_and_keep_their_plan():
    need_redis()
    row, = run("engine = redis; items = 3; expect = ops_per_second > 0")
    same(row["link"], "plain")
    store_as_old(row)
    same(execute("show", "old").stdout, execute("show", "out/latest").stdout)


def test_a_baseline_that_ignores_the_link_is_not_comparable():
    need_redis()
    store_as_old(*succeeds(TLS + "items = 3"))
    compared = execute("compare", "-o", "-", "old", "out/latest").stdout
    true("one of the builds ignores link = tls" in compared, compared)


def test_an_ignored_link_gets_one_warning():
    need_redis()
    for keys, count in (("engine = monitor, toy; link = tls", 1), ("engine = local; link = tls", 1),
                        ("engine = monitor, redis; link = curve", 1), ("engine = redis; link = zeromq, tls", 1),
                        ("engine = redis; link = tls; server = tcp://127.0.0.1:9", 1),
                        ("engine = redis; link = plain, tls; server = tls+tcp://127.0.0.1:9", 1),
                        ("engine = redis, redis-poll, redis-lease, valkey; link = plain, tls", 0),
                        ("engine = monitor, nats; link = plain, tls; skip = engine=nats link=tls", 0)):
        scenario(keys)
        done = execute("plan", "a.ini")
        same((done.returncode, done.stderr.count("warning: link")), (0, count), keys + done.stderr)


if __name__ == "__main__":
    main(in_folder)
