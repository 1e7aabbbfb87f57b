"""Tests of a server while it is a standby: its checks at start-up, and signals."""
import os
import re
import shlex
import signal
import socket
import sys

sys.dont_write_bytecode = True

from clients import Push
from journals import MANUAL, Site, etcd_journal, sql
from programs import with_programs
from runner import main, same, until
from serving import status

ENCRYPTED = "curve+tcp://127.0.0.1:*?keys=keys"


def check_mistakes(site):
    site.start().use("m", v=bytes(100))
    for message, options in (("missing", "--bind curve+tcp://127.0.0.1:*?keys=missing"),
                             ("cannot listen on tcp://127.0.0.1", "--bind tcp://127.0.0.1"),
                             ("No such file", "--bind ipc://missing/socket"),
                             ("not a socket", "--bind ipc://keys"),
                             ("--allow-plain", f"--bind {ENCRYPTED} --bind tcp://192.0.2.1:*"),
                             ("is not a state file", "--state keys"),
                             ("cannot use state file", "--state missing/tokens"),
                             ("--max-variable-bytes", "--max-variable-bytes 50")):
        site.refuses(message, "--standby", "--bind", site.tcp, *options.split())
    with site.logs("the takeover will fail"):
        site.stop(site.standby("--bind", "tcp://192.0.2.1:*", "--allow-plain", "--max-variable-bytes", "200"))
    same(site.use("m")["found"], {"v": bytes(100)})


def test_a_standby_for_a_file_reports_mistakes_at_once(programs):
    site = Site(programs)
    check_mistakes(site)
    site.refuses("cannot continue record", "--standby", "--bind", site.tcp, "--record", "record")
    sql("journal", "PRAGMA user_version = 9")
    site.refuses("use a newer release", "--standby", "--bind", site.tcp)


def test_a_standby_for_etcd_reports_mistakes_at_once(programs):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        site = Site(programs, etcd_journal(programs))
        check_mistakes(site)
        with site.logs("Address already in use; the takeover will fail"):
            site.stop(site.standby("--bind", f"tcp://127.0.0.1:{taken.getsockname()[1]}"))
        with site.logs("--sync has no effect with an etcd journal"):
            site.stop(site.standby("--sync", "process"))
        site.stop()


def ping(site, endpoint, client, status=0):
    return site.programs.run("dmonitor", "--server", f"{endpoint}?keys={client}.keys", "ping", status=status)


def check_reload(site):
    """Check that keys reloaded by a standby still apply if the key file is missing at the takeover."""
    standby = site.start().standby("--bind", ENCRYPTED)
    os.remove("keys")
    site.programs.run("dmonitor", "keygen", "keys", "bob")
    with site.logs("reloaded key file"):
        standby.send_signal(signal.SIGHUP)
    os.remove("keys")
    site.stop()
    site.await_active(standby)
    ping(site, standby.stdout.readline().split()[1], "bob")
    site.stop()


def test_a_standby_for_a_file_reloads_its_keys(programs):
    check_reload(Site(programs))


def test_a_standby_for_etcd_reloads_its_keys(programs):
    check_reload(Site(programs, etcd_journal(programs)))


def test_a_takeover_applies_a_revocation(programs):
    site = Site(programs).start("--record", "record")
    programs.run("dmonitor", "keygen", "keys", "bob")
    site.use("m")
    standby = site.standby("--bind", ENCRYPTED, "--record", "record")
    programs.run("dmonitor", "keygen", "--revoke", "keys", "ann")
    site.kill()
    site.await_active(standby)
    endpoint = standby.stdout.readline().split()[1]
    ping(site, endpoint, "bob")
    assert "key" in ping(site, endpoint, "ann", status=1)


def test_a_standby_may_have_other_options(programs):
    site = Site(programs).start("--record", "record")
    with Push(site.tcp, "owner", lease_ms=60000) as owner:
        owner.enter("m")
        for options in "--max-hold-ms 600000", "--tenure-us none --lease-only --max-sessions 1", "--resume-ms 60000":
            standby = site.standby("--restart-grace-ms", "60000", "--record", "record", *options.split())
            site.kill()
            site.await_active(standby)
            same(status(site, "m")["owner"]["id"], "owner")
        site.kill()
        site.start("--record", "record", "--restart-grace-ms", "60000", "--max-hold-ms", "100")
        until(lambda: status(site, "m")["owner"] is None, "the new limit applies to the recovered owner")
    site.stop()
    assert "all rules hold" in programs.run("monitor_check", "record")


def test_the_manuals_standby_takes_over_under_load(programs):
    site = Site(programs)
    section = MANUAL.read_text().split("## Standby servers")[1].split("```")[1].replace("/var/lib/dmonitor/", "")
    first, second = (shlex.split(line) for line in re.findall(r"\$ monitor_server (.*) &", section))
    site.start(*first)
    counting = programs.start("/bin/sh", "-c", 'i=0; until [ -e done ]; do echo $((i += 1)); sleep .01; done | tee sent | "$@"',
                              "sh", os.path.dirname(site.active.args[0]) + "/dmonitor", "--server", site.tcp,
                              "put", "q", "--lines")
    for end in site.kill, site.stop:
        with site.logs("standing by"):
            standby = site.launch(*second)
        before = status(site).get("items_ready", 0)
        until(lambda: status(site).get("items_ready", 0) > before, "items arrive")
        end()
        site.await_active(standby)
    open("done", "w").close()
    programs.finish(counting)
    with open("sent") as sent:
        same(site.cli("take", "q", "--all"), sent.read())


if __name__ == "__main__":
    main(with_programs)
