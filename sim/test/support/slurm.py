"""A private Slurm cluster with one node, for tests of batch scripts. It needs root.

    def test_job():
        with Slurm() as slurm:
            job = slurm.submit("#!/bin/sh\\nexit 3\\n")
            same(slurm.wait(job), ["FAILED"], slurm.output())

    main(setup=need_slurm)

Entering moves the calling case into a new network namespace with only loopback, so daemons and jobs may use fixed ports."""
import contextlib
import ctypes
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile

from joining import CLONE_NEWNET, ip, need_namespaces, until
from runner import BUILD, Skip, living_processes, true

CLONE_NEWUTS = 0x04000000
PATH = f"{BUILD}:{os.environ['PATH']}:/usr/sbin"
CONFIGURATION = """\
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
AuthInfo=socket={state}/munge
StateSaveLocation={state}
SlurmdSpoolDir={state}/spool
SlurmctldPidFile={state}/slurmctld.pid
SlurmdPidFile={state}/slurmd.pid
MailProg=/bin/true
MpiDefault=none
ProctrackType=proctrack/pgid
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs={cpus}
PartitionName=test Nodes=localhost Default=YES
"""


def need_slurm():
    """The setup of a test file. Its PID namespace ensures that no daemon or job outlives the test."""
    if not all(shutil.which(program, path=PATH) for program in ("slurmctld", "slurmd", "sbatch", "munged")):
        raise Skip("Slurm is not installed (packages slurmctld, slurmd, slurm-client and munge)")
    need_namespaces()


def isolate_network():
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET | CLONE_NEWUTS) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a network namespace")
    socket.sethostname("localhost")
    ip("link", "set", "lo", "up")
    ip("address", "add", "127.0.0.2/8", "dev", "lo")  # Slurm resolves with AI_ADDRCONFIG, which does not count 127.0.0.1


def kill_step_daemons():
    """A step that starts while its job ends can leave a slurmstepd behind. Only this cluster's share the network namespace."""
    for pid, _, _ in living_processes():
        with contextlib.suppress(OSError):
            is_ours = os.readlink(f"/proc/{pid}/ns/net") == os.readlink("/proc/self/ns/net")
            if is_ours and pathlib.Path(f"/proc/{pid}/comm").read_text() == "slurmstepd\n":
                os.kill(pid, signal.SIGKILL)


class Slurm:
    """Runs `cpus` tasks at a time. Slurm's commands work in the environment `env`. Jobs start in `directory`, which is on their
    PATH, as is the build."""

    def __init__(self, cpus=4):
        self.cpus = cpus

    def __enter__(self):
        isolate_network()
        with contextlib.ExitStack() as stack:
            self.state = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
            self.directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
            self.env = {name: value for name, value in os.environ.items() if not name.startswith(("SLURM", "SBATCH", "SQUEUE"))}
            self.env |= {"SLURM_CONF": f"{self.state}/slurm.conf", "PATH": f"{self.directory}:{PATH}"}
            self._configure()
            stack.callback(kill_step_daemons)
            self._start(stack, "munged", "--foreground", f"--socket={self.state}/munge",
                        *(f"--{kind}-file={self.state}/munge.{kind}" for kind in ("key", "pid", "seed")))
            until((self.state / "munge.pid").exists, self.log)
            self._start(stack, "slurmctld", "-D")
            self._start(stack, "slurmd", "-D")
            until(lambda: self.run("sinfo", "--noheader", "--format=%T") == "idle", self.log)
            stack.callback(self._cancel_all)
            self.cleanup = stack.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def _configure(self):
        self.state.chmod(0o755)  # munged requires a socket that all users can reach
        (self.state / "spool").mkdir()
        (self.state / "munge.key").touch(0o600)
        (self.state / "munge.key").write_bytes(os.urandom(128))
        (self.state / "slurm.conf").write_text(CONFIGURATION.format(state=self.state, cpus=self.cpus))
        # The cgroup/v2 plugin would ask systemd for a scope. Older versions cannot disable it, but cgroup/v1 stays unused.
        version = int(re.search(r"\d+", self.run("slurmd", "-V"))[0])
        (self.state / "cgroup.conf").write_text(f"CgroupPlugin={'disabled' if version >= 24 else 'cgroup/v1'}\n")

    def _start(self, stack, *command):
        with open(self.state / "log", "a") as log:
            daemon = stack.enter_context(subprocess.Popen(command, env=self.env, cwd=self.state, stdout=log, stderr=log))
        stack.callback(daemon.terminate)

    def _cancel_all(self):
        self.run("scancel", "--partition=test")
        until(lambda: not self.run("squeue", "--noheader"), self.log)

    def log(self):
        """The end of the daemons' log."""
        return (self.state / "log").read_text()[-4000:]

    def run(self, *command, stdin=""):
        """Run a command that must succeed, and return its output."""
        done = subprocess.run(command, env=self.env, cwd=self.directory, input=stdin, capture_output=True, text=True)
        true(done.returncode == 0, f"{command} exited with {done.returncode}: {done.stderr}")
        return done.stdout.strip()

    def submit(self, script, *options):
        """Submit the text of a batch script, and return the job ID."""
        return self.run("sbatch", "--parsable", *options, stdin=script)

    def states(self, job):
        """A list with the job's state, or with that of each task of an array."""
        return self.run("squeue", "--noheader", "--array", "--states=all", "--sort=i", "--format=%T", f"--jobs={job}").split()

    def wait(self, job):
        """Wait until the job has released its CPUs, and return its states."""
        until(lambda: not self.run("squeue", "--noheader", f"--jobs={job}"), lambda: f"the end of job {job}: {self.output()}")
        return self.states(job)

    def output(self):
        """The output of all jobs."""
        return "".join(path.read_text() for path in sorted(self.directory.glob("slurm-*.out")))
