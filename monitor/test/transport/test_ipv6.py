"""Every program and transport over IPv6.

Where the system allows it, the tests run in their own network and mount namespaces, with their own host names."""
import csv
import glob
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys

sys.dont_write_bytecode = True

from programs import PREFIXES, at, need_ipv6, with_programs
from runner import BUILD, SCRATCH, WRAPPED, Skip, main, rerun_under

HOSTS = "::1 six\n::1 both\n127.0.0.1 both\n2001:db8::9 absent-first\n127.0.0.1 absent-first\n"
UNSHARE = ["unshare", "--net", "--mount", *(["--map-root-user"] if os.geteuid() != 0 else [])]
SET_UP = 'ip link set lo up && ip address add fe80::1/64 dev lo nodad && mount --bind "$0" /etc/hosts'


def need_namespaces():
    if WRAPPED not in os.environ:
        raise Skip("cannot create a network namespace with IPv6")


def reaches(programs, endpoint):
    """Check that the endpoint works with `dmonitor run`, which uses the library, and `dmonitor list`, which uses libzmq."""
    programs.run("dmonitor", "--server", endpoint, "run", "job", "true")
    programs.run("dmonitor", "--server", endpoint, "list")


def bench(programs, scenarios, *options):
    with open(programs.folder + "/suite.ini", "w") as file:
        file.write("[suite]\nrepetitions = 1\n[defaults]\nproducers = 1\nconsumers = 1\n" + scenarios)
    return programs.start("performance_test", "run", "--no-plots", *options, "suite.ini")


def statuses(programs):
    path, = {os.path.realpath(each) for each in glob.glob(programs.folder + "/results/*/performance_results_distributed.csv")}
    with open(path) as file:
        return [row["status"] for row in csv.DictReader(file)]


def test_every_transport(programs):
    need_ipv6()
    for prefix in PREFIXES:
        endpoint = programs.serve(prefix + "tcp://[::1]:*")
        reaches(programs, endpoint)
        reaches(programs, at(endpoint, "localhost"))
        reaches(programs, at(endpoint, "127.0.0.1") + "," + endpoint)


def test_python_finds_localhost_on_ipv6(programs):
    need_ipv6()
    programs.environment["DMONITOR_SERVER"] = at(programs.serve("tcp://[::1]:*"), "localhost")
    programs.run(sys.executable, "-c", "import dmonitor\nwith dmonitor.Lock('job'): pass")


def test_names_lead_to_either_family(programs):
    need_namespaces()
    for prefix in "", "curve+":
        endpoint = programs.serve(prefix + "tcp://six:*")
        reaches(programs, at(endpoint, "six"))
        reaches(programs, at(endpoint, "both"))
        reaches(programs, at(programs.serve(prefix + "tcp://absent-first:*"), "both"))


def test_wildcard_serves_both_families_whatever_the_default(programs):
    need_namespaces()
    with open("/proc/sys/net/ipv6/bindv6only", "w") as default:
        default.write("1")
    endpoints = [programs.serve(prefix + "tcp://[::]:*", "--allow-plain") for prefix in ("", "curve+")]
    with open("/proc/sys/net/ipv6/bindv6only", "w") as default:
        default.write("0")
    for endpoint in endpoints:
        for host in "127.0.0.1", "[::1]", "[fe80::1%lo]":
            reaches(programs, at(endpoint, host))


def test_interface_without_ipv4(programs):
    need_namespaces()
    subprocess.run("ip address add 2001:db8::1/128 dev lo nodad && ip address delete 127.0.0.1/8 dev lo", shell=True, check=True)
    try:
        reaches(programs, programs.serve("tcp://lo:*", "--allow-plain"))
    finally:
        subprocess.run("ip address add 127.0.0.1/8 dev lo", shell=True, check=True)
    # A name must still resolve to 127.0.0.1 now that the host's only non-loopback address is an IPv6 one.
    reaches(programs, at(programs.serve("tcp://127.0.0.1:*"), "both"))


def test_link_local_address_needs_a_zone(programs):
    need_namespaces()
    assert "needs a zone" in programs.run("monitor_server", "--bind", "tcp://[fe80::1]:*", status=1)
    reaches(programs, programs.serve("curve+tcp://[fe80::1%lo]:*"))


def test_demo_and_classics(programs):
    need_ipv6()
    endpoint = at(programs.serve("curve+tcp://[::1]:*"), "localhost")
    programs.run("classics/cyclic_barrier", "--server", endpoint, "--parties", "2", "--rounds", "2")
    demo = programs.start("producer_consumer", "--server", endpoint, "--show-monitor", "--hold-time", "1 h",
                          "--poll-interval", "5 ms", "--producers", "1", "--consumers", "1")
    assert any(re.match(r"monitor: owner: \w+ \d", line) for line in demo.stdout)


def test_demo_invites_workers_by_host_name(programs):
    need_namespaces()
    demo = programs.start("producer_consumer", "--gather", "--bind", "tcp://[::]:*", "--allow-plain",
                          "--producers", "1", "--consumers", "1",
                          "--items", "2", "--produce-time", "0", "--consume-time", "0")
    endpoint = next(line for line in demo.stdout if "--join" in line).split()[4].strip("'")
    assert endpoint.startswith(f"tcp://{socket.gethostname()}:"), endpoint
    workers = [programs.start("producer_consumer", "--join", at(endpoint, "six"), "--role", role)
               for role in ("producer", "consumer")]
    for process in *workers, demo:
        programs.finish(process)


def test_harness_with_links_proxy_and_engines(programs):
    need_ipv6()
    engines = ["zeromq", *(engine for engine, needs in (("redis", "redis-server"), ("syncmanager", "python3"))
                           if shutil.which(needs) and os.path.exists(f"{BUILD}/engines/{engine}.so"))]
    programs.finish(bench(programs, f"""
[scenario links]
items = 20
link = plain, zeromq, curve
[scenario proxy]
faults = delay
duration = 200 ms
[scenario engines]
items = 20
engine = {", ".join(engines)}
""", "--bind", "tcp://[::1]:*", "--allow-undecided"))  # so short a run may have no fault
    assert statuses(programs) == ["ok"] * (4 + len(engines)), statuses(programs)


def test_etcd_address_has_a_default_port(programs):
    need_namespaces()
    if not os.path.exists(BUILD + "/engines/journal_etcd.so"):
        raise Skip("the etcd journal is not built")
    with socket.create_server(("::1", 2379), family=socket.AF_INET6) as etcd:
        etcd.settimeout(20)
        programs.start("monitor_server", "--bind", "tcp://[::1]:*", "--journal", "etcd://[::1]/test")
        assert b"Host: [::1]:2379" in etcd.accept()[0].recv(4096)


def isolate():
    hosts = pathlib.Path(SCRATCH, "hosts")
    hosts.write_text(HOSTS)
    if WRAPPED not in os.environ and shutil.which("unshare"):
        if subprocess.run([*UNSHARE, "sh", "-c", SET_UP, hosts], capture_output=True).returncode == 0:
            rerun_under(*UNSHARE, "sh", "-c", SET_UP + ' && exec "$@"', hosts)


if __name__ == "__main__":
    main(with_programs, setup=isolate)
