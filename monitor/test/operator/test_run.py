"""Tests of `dmonitor run`, the lock for shell scripts."""
import fcntl
import os
import pty
import select
import signal
import subprocess
import sys
import termios
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

sys.dont_write_bytecode = True

from relay import Relay
from runner import BUILD, Skip, main, same, until
from serving import options, status, with_server

TOOL = os.path.join(BUILD, "dmonitor")
import dmonitor


def command(server, *words, **how):
    return subprocess.run([TOOL, "--server", server.tcp, *words], capture_output=True, text=True, timeout=30, **how)


def stdout(server, *words, exit_status=0, **how):
    done = command(server, *words, **how)
    same((done.returncode, done.stderr), (exit_status, ""), " ".join(words))
    return done.stdout


def await_queued(server, monitor, count=1):
    until(lambda: status(server, monitor)["line_length"] == count, f"{count} in line for {monitor}")


class Job:
    """A `dmonitor run` process, whose command prints its parent's process ID when it is ready."""

    def __init__(self, via, *words, **how):
        self.process = subprocess.Popen([TOOL, "--server", via.tcp, "run", *words], text=True, start_new_session=True,
                                        **{"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **how})
        self.guard, self.starter = self.process.pid, int(self.line())
        with open(f"/proc/{self.starter}/stat") as stat:
            self.holder = int(stat.read().rpartition(")")[2].split()[1])
        self.group = -self.guard

    def line(self):
        return self.process.stdout.readline().strip()

    def send(self, number, *targets):
        for target in targets:
            os.kill(getattr(self, target), number)

    def finish(self):
        """Close the command's input; return the exit status and the remaining output."""
        output, errors = self.process.communicate(timeout=30)
        return self.process.returncode, output, errors


# The command and a descendant in another session lock the file $0, and survive SIGTERM.
STUBBORN = """exec 9>"$0" 8<&0; flock 9
trap 'echo term' TERM
setsid sh -c 'trap "" TERM; echo $0; exec cat' $PPID <&8 &
until wait; do :; done"""


def stubborn(server, name, *words, via=None):
    return Job(via or server, *words, name, "sh", "-c", STUBBORN, os.path.join(server.folder, name))


def successor(server, name, *words):
    """Run another command under the monitor. Returns "overlap" if the previous command still locks its file, followed by
    DMONITOR_ABANDONED or "clean"."""
    script = 'flock -n "$0" true || echo overlap; echo "${DMONITOR_ABANDONED-clean}"'
    return stdout(server, "run", *words, name, "sh", "-c", script, os.path.join(server.folder, name)).split()


def side_by_side(scenario, cases):
    with ThreadPoolExecutor(len(cases)) as pool:
        list(pool.map(scenario, cases))


@options("--journal", "FOLDER/journal", "--sync", "process")
def test_the_command_is_gone_before_the_lease_expires(server):
    stops = {"holder": ["holder"], "group": ["group"], "all": ["guard", "holder", "starter"]}

    def scenario(fault):
        relay = Relay(server.tcp)
        job = stubborn(server, fault, "--lease", "2", "--kill-after", "60" if fault == "patient" else "0.5", via=relay)
        if fault in stops:
            job.send(signal.SIGSTOP, *stops[fault])
        elif fault == "tunnel":
            relay.down = True
            relay.disconnect()
        else:
            relay.silent = True
        same(successor(server, fault), ["1"], fault)
        job.send(signal.SIGCONT, "guard")
        code, output, errors = job.finish()
        same((code, output, "the lease of 2 s is running out" in errors), (1, "term\n", True), f"{fault}: {errors}")
        same("round trips" in errors, True, errors)
        same("--kill-after 60 needs a --lease of at least 120" in errors, fault == "patient", errors)

    side_by_side(scenario, ["partition", "tunnel", "patient", *stops])


def test_without_a_usable_proc_the_command_is_still_gone_before_the_lease_expires(server):
    """A shell, not `dmonitor run`, is process 1 of the new PID namespace. When process 1 exits, the kernel kills all others,
    which would hide a failure to kill the command."""
    if subprocess.run(["unshare", "-Urmpf", "mount", "-t", "tmpfs", "none", "/proc"], capture_output=True).returncode != 0:
        raise Skip("a run without /proc needs user namespaces")
    setups = {"missing": "mount -t tmpfs none /proc", "foreign": "true"}
    script = """import fcntl, signal, sys
fcntl.flock(file := open(sys.argv[1], "w"), fcntl.LOCK_EX)
signal.signal(signal.SIGTERM, lambda *_: print("term", flush=True))
print("ready", flush=True)
sys.stdin.read()"""

    def scenario(name):
        relay = Relay(server.tcp)
        with subprocess.Popen(["unshare", "-Urmpf", "sh", "-c", setups[name] + '; "$@"; exit $?', "-", TOOL, "--server", relay.tcp,
                               "run", "--lease", "2", name, sys.executable, "-S", "-c", script, os.path.join(server.folder, name)],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            same(process.stdout.readline(), "ready\n")
            relay.silent = True
            same(successor(server, name), ["1"], name)
            output, errors = process.communicate(timeout=30)
        same((process.returncode, output, "warning: /proc is missing or" in errors), (1, "term\n", True), errors)

    side_by_side(scenario, list(setups))


def test_a_run_that_is_stopped_in_the_entry_queue_passes_the_monitor_on(server):
    def is_stopped(process):
        with open(f"/proc/{process}/stat") as stat:
            return stat.read().rpartition(")")[2].split()[0] == "T"

    for crash, flag in (False, "clean"), (True, "1"):
        owner = Job(server, "m", "sh", "-c", "echo $PPID; exec cat")
        with subprocess.Popen([TOOL, "--server", server.tcp, "run", "--lease", "3600", "m", "echo", "ran"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True) as process:
            try:
                await_queued(server, "m")
                holder = int(status(server, "m")["line"][0]["id"].split("-")[-2])
                with open(f"/proc/{holder}/task/{holder}/children") as children:
                    starter = int(children.read())
                os.killpg(process.pid, signal.SIGSTOP)
                until(lambda: is_stopped(starter), "the run is stopped")
                if crash:
                    owner.send(signal.SIGKILL, "guard")
                    same(owner.line(), "", "the command is terminated before its input ends")
                owner.finish()
                same(successor(server, "m", "--timeout", "10"), [flag])
            finally:
                os.killpg(process.pid, signal.SIGCONT)
            same((process.communicate(timeout=30)[0], process.returncode), ("ran\n", 0))


def test_an_unconfirmed_release_causes_a_warning(server):
    relay = Relay(server.tcp)
    job = Job(relay, "--lease", "2", "m", "sh", "-c", "echo $PPID; exec cat")
    relay.silent = True
    code, _, errors = job.finish()
    same((code, "warning: the server did not confirm the release of m" in errors), (0, True), errors)
    same(successor(server, "m"), ["1"])


def test_a_revoked_key_is_named_as_the_cause_of_a_loss(server):
    def keygen(*words):
        subprocess.run([TOOL, "keygen", *words], cwd=server.folder, check=True, capture_output=True)

    for words in ["keys"], ["keys", "ann"], ["keys", "bob"]:
        keygen(*words)
    with subprocess.Popen([server.program, "--bind", "curve+tcp://127.0.0.1:*?keys=keys"], cwd=server.folder, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as guarded:
        try:
            endpoint = guarded.stdout.readline().split()[1].partition("?")[0]
            job = Job(SimpleNamespace(tcp=f"{endpoint}?keys={server.folder}/ann.keys"), "m", "sh", "-c", "echo $PPID; exec cat")
            keygen("--revoke", "keys", "ann")
            guarded.send_signal(signal.SIGHUP)
            same(job.process.wait(20), 1)
            errors = job.finish()[2]
            same("lost monitor m" in errors and "key" in errors, True, errors)
        finally:
            guarded.terminate()


def test_a_short_outage_disturbs_neither_the_command_nor_its_release(server):
    relay = Relay(server.tcp)
    job = Job(relay, "m", "sh", "-c", "echo $PPID; read line; echo $line")
    relay.down = True
    relay.disconnect()
    until(lambda: relay.refused >= 3, "dmonitor tries to reconnect")
    same(stdout(server, "run", "--try", "m", "true", exit_status=1), "")
    print("alive", file=job.process.stdin, flush=True)
    same(job.line(), "alive")
    until(lambda: not os.path.exists(f"/proc/{job.starter}"), "the command has exited")
    relay.down = False
    same(job.finish(), (0, "", ""))
    same(successor(server, "m", "--try"), ["clean"])


def test_a_killed_run_frees_the_monitor_after_its_command_and_counts_as_a_crash(server):
    def scenario(victims):
        name = "-".join(victims)
        job = stubborn(server, name, "--lease", "3600", "--kill-after", "0.3")
        job.send(signal.SIGKILL, *victims)
        same(successor(server, name), ["1"], name)
        same(job.finish()[0], -signal.SIGKILL, name)

    side_by_side(scenario, [["guard"], ["holder"], ["starter"], ["group"], ["holder", "guard"], ["starter", "holder"]])


def test_a_run_without_spare_descriptors_still_terminates_descendants(server):
    """Raise the descriptor limit until `dmonitor run` just starts, and so has none to spare. It must still kill `sleep`, which
    would otherwise keep the output pipes open until the timeout."""
    for limit in range(4, 32):
        done = subprocess.run(["prlimit", f"--nofile={limit}", TOOL, "--server", server.tcp, "run", "m", "sh", "-c",
                               "setsid -f sleep 40; kill -9 $$"], capture_output=True, timeout=30)
        if done.returncode == 128 + signal.SIGKILL:
            return
    same(done.stderr, b"", "no limit was sufficient")


def test_the_command_does_not_outlive_all_processes_of_run(server):
    job = Job(server, "m", "sh", "-c", "trap '' TERM HUP; echo $PPID; exec cat")
    job.send(signal.SIGSTOP, "guard", "holder", "starter")
    job.send(signal.SIGKILL, "starter", "holder", "guard")
    same(bool(select.select([job.process.stdout], [], [], 20)[0]), True, "the command closes its output")
    same(job.finish()[:2], (-signal.SIGKILL, ""))


def test_behind_a_proxy_a_crash_is_reported_without_waiting_for_the_lease(server):
    job = stubborn(server, "m", "--lease", "3600", "--kill-after", "0", via=Relay(server.tcp))
    job.send(signal.SIGKILL, "guard")
    same(successor(server, "m"), ["1"])
    job.finish()


@options("--resume-ms", "50")
def test_a_crash_is_reported_under_the_grace_rule(server):
    for victim in "guard", "holder":
        job = stubborn(server, "m", "--lease", "3600", "--kill-after", "0.2")
        job.send(signal.SIGKILL, victim)
        same(successor(server, "m"), ["1"], victim)
        job.finish()


def test_only_the_next_command_that_runs_learns_of_a_crash(server):
    show = ["sh", "-c", 'echo "${DMONITOR_ABANDONED-clean}"']
    stdout(server, "run", "m", "false", exit_status=1)
    same(command(server, "run", "m", "/no/such/program").returncode, 127)
    same(successor(server, "m"), ["clean"])
    stdout(server, "run", "m", "sh", "-c", "kill -9 $$", exit_status=128 + 9)
    same(command(server, "run", "m", "/no/such/program").returncode, 127)
    same(stdout(server, "run", "m", "sh", "-c", 'echo $DMONITOR_ABANDONED; "$@"', "-", TOOL, "--server", server.tcp, "run",
                "inner", *show), "1\nclean\n")
    same(successor(server, "m"), ["clean"])


# A program that prints each signal it receives. Tests send SIGQUIT as an end marker, to check that the previous signal arrived
# only once.
LISTENER = """
import os, signal
numbers = {signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, signal.SIGUSR1, signal.SIGUSR2}
signal.pthread_sigmask(signal.SIG_BLOCK, numbers)
print(os.getppid(), flush=True)
while (received := signal.sigtimedwait(numbers, 30)) and received.si_signo != signal.SIGINT:
    print(signal.Signals(received.si_signo).name, flush=True)
"""


def listener(server, name, **how):
    return Job(server, name, sys.executable, "-S", "-c", LISTENER, **how)


def receives_once(job, number):
    same(job.line(), number.name)
    job.send(signal.SIGQUIT, "guard")
    same(job.line(), "SIGQUIT", f"after {number.name}")


def end_listener(job):
    job.send(signal.SIGINT, "guard")
    same(job.finish(), (0, "", ""))


def test_each_signal_reaches_the_command_once(server):
    def scenario(target):
        job = listener(server, target)
        for number in signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2, signal.SIGTERM:
            job.send(number, target)
            receives_once(job, number)
        end_listener(job)

    side_by_side(scenario, ["guard", "holder", "group"])


def test_a_terminal_hang_up_reaches_the_command_once(server):
    outer, inner = pty.openpty()
    job = listener(server, "m", stdin=inner, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
    os.close(inner)
    os.close(outer)
    receives_once(job, signal.SIGHUP)
    end_listener(job)


def test_inherited_signal_state_is_passed_on_and_does_not_disturb_run(server):
    def ignore():
        for number in signal.SIGCHLD, signal.SIGHUP, signal.SIGINT, signal.SIGUSR1, signal.SIGRTMIN:
            signal.signal(number, signal.SIG_IGN)

    def block():
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())

    show = ["grep", "^Sig[BI]", "/proc/self/status"]
    for prepare in ignore, block:
        same(stdout(server, "run", "m", *show, preexec_fn=prepare), subprocess.check_output(show, text=True, preexec_fn=prepare))
        stdout(server, "run", "m", "sh", "-c", "exit 7", exit_status=7, preexec_fn=prepare)
        job = listener(server, "m", preexec_fn=prepare)
        job.send(signal.SIGUSR1, "guard")
        receives_once(job, signal.SIGUSR1)
        end_listener(job)
    with dmonitor.Lock("m", server.ipc):
        process = subprocess.Popen([TOOL, "--server", server.tcp, "run", "m", "true"], preexec_fn=ignore)
        await_queued(server, "m")
        process.send_signal(signal.SIGHUP)
    same(process.wait(20), 0, "nohup in the entry queue")


def test_invalid_times_are_refused(server):
    for option, value, wanted in (("--lease", "0.1", "from 0.2 to 3600 seconds"), ("--lease", "20000", "from 0.2 to 3600 seconds"),
                                  ("--lease", "nan", "a number of seconds"), ("--kill-after", "-1", "a number of seconds")):
        done = command(server, "run", option, value, "m", "echo", "no")
        shown = value if wanted.startswith("from") else f'"{value}"'
        same((done.returncode, done.stdout, f"{option} must be {wanted}, not {shown}" in done.stderr), (2, "", True), done.stderr)


def test_run_is_a_lock_for_scripts(server):
    same(stdout(server, "run", "m", "--", "sh", "-c", "echo $DMONITOR_TOKEN").strip().isdigit(), True)
    same(command(server, "run", "m", "--", "sh", "-c", "exit 7").returncode, 7)
    same(command(server, "run", "m", "--", "sh", "-c", "kill -9 $$").returncode, 128 + 9)
    same(command(server, "run", "m", "--", "/no/such/program").returncode, 127)
    with dmonitor.Lock("m", server.ipc):
        same(stdout(server, "run", "--try", "m", "--", "echo", "no", exit_status=1), "")
        same(stdout(server, "run", "--timeout", "0.1", "--busy-status", "9", "m", "--", "echo", "no", exit_status=9), "")
    same(stdout(server, "run", "--try", "m", "--", "echo", "yes"), "yes\n")


def test_a_command_that_has_lost_its_monitor_is_terminated(server):
    process = subprocess.Popen([TOOL, "--server", server.tcp, "run", "m", "--", "sleep", "50"],
                               stderr=subprocess.PIPE, text=True)
    owner = until(lambda: status(server, "m")["owner"], "it runs")
    stdout(server, "evict", owner["id"])
    errors = process.communicate(timeout=20)[1]
    same((errors.startswith("dmonitor: lost monitor m; terminating the command (this client was evicted"), process.returncode),
         (True, 1), errors)


def test_killing_run_terminates_all_descendants(server):
    """Every descendant inherits stdout, so EOF shows that all have exited. The monitor must stay held until then."""
    script = """
(trap 'dmonitor run --try m true; echo "busy: $?"; exit' TERM; echo ready; while :; do sleep 0.01; done) &
sleep 50
echo "the script goes on"
"""
    environment = {**os.environ, "PATH": BUILD + ":" + os.environ["PATH"], "DMONITOR_SERVER": server.tcp}

    def end(signal_of):
        process = subprocess.Popen(["dmonitor", "run", "m", "sh", "-c", script], stdout=subprocess.PIPE, text=True,
                                   env=environment, start_new_session=True)
        same(process.stdout.readline(), "ready\n")
        signal_of(process)
        same(process.stdout.read(), "busy: 1\n")
        return process.wait(20)

    def kill_holder(process):
        holder = int(status(server, "m")["owner"]["id"].split("-")[-2])
        same(holder != process.pid, True)
        os.kill(holder, signal.SIGKILL)

    same(end(subprocess.Popen.terminate), 128 + signal.SIGTERM)
    same(end(subprocess.Popen.kill), -signal.SIGKILL)
    same(end(kill_holder), -signal.SIGKILL)
    same(stdout(server, "run", "m", "echo", "free"), "free\n")


def test_background_processes_outlive_a_finished_command(server):
    script = "exec 3<&0; (read line <&3; echo $line) & exit 5"
    with subprocess.Popen([TOOL, "--server", server.tcp, "run", "m", "sh", "-c", script],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True) as process:
        same(process.wait(20), 5)
        same(process.communicate("later\n")[0], "later\n")


def test_at_a_terminal_a_command_reads_and_is_interrupted_with_the_script_around_it(server):
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # the parent process may have ignored SIGINT
    child, terminal = pty.fork()
    if child == 0:
        os.execvpe("bash", ["bash", "-c", "dmonitor run m -- sh -c 'cat; echo on'; echo on"],
                   {**os.environ, "PATH": BUILD + ":" + os.environ["PATH"], "DMONITOR_SERVER": server.tcp})
    os.write(terminal, b"typed\n")
    output = b""
    while output.count(b"typed") < 2:  # the terminal's echo, and cat's
        output += os.read(terminal, 100)
    os.write(terminal, b"\x03")
    try:
        while True:
            output += os.read(terminal, 100)
    except OSError:  # all processes have closed the terminal
        pass
    same((b"on" in output, os.waitpid(child, 0)[1]), (False, signal.SIGINT), output)


def test_a_queued_run_can_be_interrupted(server):
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    with dmonitor.Lock("m", server.ipc):
        process = subprocess.Popen([TOOL, "--server", server.tcp, "run", "m", "true"])
        await_queued(server, "m")
        process.send_signal(signal.SIGINT)
        same(process.wait(20), -signal.SIGINT)
        await_queued(server, "m", 0)


def test_run_does_not_wait_for_itself(server):
    program = [TOOL, "--server", server.tcp, "run"]
    done = command(server, "run", "a", "--", *program, "b", "--", *program, "a", "--", "echo", "no")
    same((done.returncode, done.stdout, "waiting for it would deadlock" in done.stderr), (1, "", True), done.stderr)
    same(stdout(server, "run", "a", "--", *program, "aa", "--", "echo", "yes"), "yes\n")


def test_set_and_unset_do_not_wait_for_an_enclosing_run(server):
    for endpoint in server.tcp, server.tcp.replace("127.0.0.1", "localhost"), server.ipc:
        for words in ["set", "a", "v", "1"], ["unset", "a", "v"], ["run", "a", "true"]:
            done = command(server, "run", "a", "timeout", "10", TOOL, "--server", endpoint, *words)
            same((done.returncode, done.stderr),
                 (1, "dmonitor: an enclosing 'dmonitor run' already holds a; waiting for it would deadlock\n"))
    stdout(server, "run", "a", TOOL, "--server", server.tcp, "set", "b", "v", "1")


def test_run_is_known_by_its_command(server):
    same("  sh, for " in stdout(server, "run", "m", "sh", "-c", f"'{BUILD}/dmonitor' --server {server.tcp} show m; true"),
         True)


if __name__ == "__main__":
    main(with_server, jobs=2)
