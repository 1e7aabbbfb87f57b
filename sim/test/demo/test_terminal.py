"""The demo on a terminal. Each case plays a shell with job control, which unlike bash never repairs the terminal."""
import contextlib
import fcntl
import os
import resource
import select
import signal
import struct
import subprocess
import sys
import termios

sys.dont_write_bytecode = True

from runner import BUILD, main, process_state, same, true, until

ENDLESS = "--producers=1", "--consumers=1", "--items=10000", "--produce-time=50ms", "--consume-time=0ms"
BRIEF = "--producers=1", "--consumers=1", "--items=2", "--produce-time=50ms", "--consume-time=0ms"
HIDE, SHOW, UP, ROW = "\033[?25l", "\033[?25h", "A\r", "producer 1  ["


class Terminal:
    def __init__(self):
        self.master, self.slave = os.openpty()
        fcntl.ioctl(self.slave, termios.TIOCSCTTY, 0)
        fcntl.ioctl(self.slave, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
        os.set_blocking(self.master, False)
        self.settings, self.output = termios.tcgetattr(self.slave), ""

    def start(self, options, foreground=True, own_group=True):
        def prepare():
            if own_group:
                os.setpgid(0, 0)
            if foreground:
                os.tcsetpgrp(self.slave, os.getpgrp())
            for number in signal.SIGTTOU, signal.SIGTSTP, signal.SIGQUIT, signal.SIGHUP:
                signal.signal(number, signal.SIG_DFL)
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

        self.demo = subprocess.Popen([f"{BUILD}/producer_consumer", *options], stdin=subprocess.DEVNULL, stdout=self.slave,
                                     stderr=self.slave, env=os.environ | {"TERM": "xterm"}, preexec_fn=prepare)

    def read(self):
        with contextlib.suppress(BlockingIOError):
            while True:
                self.output += os.read(self.master, 65536).decode()
        return self.output

    def shows(self, text, times=1):
        """Wait for the text, and return all output since the previous call."""
        until(lambda: self.read().count(text) >= times, lambda: f"{text!r} in {self.output!r}", 60)
        output, self.output = self.output, ""
        return output

    def type(self, keys):
        os.write(self.master, keys.encode())

    def is_restored(self):
        same(termios.tcgetattr(self.slave), self.settings)

    def ends(self, status):
        until(lambda: (self.read(), self.demo.poll())[1] is not None, "the demo exits", 60)
        same(self.demo.returncode, status, self.read())
        self.is_restored()

    def suspend(self):
        self.type("\032")
        until(lambda: process_state(self.demo.pid) == "T", "the demo stops", 60)
        self.shows(SHOW)
        self.is_restored()


def test_typed_keys_are_not_echoed_and_reach_the_shell(terminal):
    terminal.start(ENDLESS)
    terminal.shows(ROW)
    terminal.type("typed\n")
    until(lambda: select.select([terminal.slave], [], [], 0)[0], "the terminal has processed the keys", 60)
    true("typed" not in terminal.shows(ROW, 3), "the keys were echoed")
    terminal.demo.terminate()
    terminal.ends(143)
    os.tcsetpgrp(terminal.slave, os.getpgrp())
    same(os.read(terminal.slave, 100), b"typed\n")


def test_every_ending_restores_the_terminal(terminal):
    def kill_children():
        with open(f"/proc/{terminal.demo.pid}/task/{terminal.demo.pid}/children") as children:
            for child in children.read().split():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(child), signal.SIGKILL)

    for options, end, status in ((BRIEF, lambda: None, 0), (ENDLESS, lambda: terminal.demo.terminate(), 143),
                                 (ENDLESS, kill_children, 1), (ENDLESS, lambda: terminal.type("\034"), -signal.SIGQUIT)):
        terminal.start(options)
        output = terminal.shows(ROW)
        end()
        terminal.ends(status)
        output += terminal.shows("")
        true(output.rindex(SHOW) > output.rindex(HIDE), output)


def test_a_suspended_demo_returns_the_terminal_and_then_starts_a_new_frame(terminal):
    terminal.start(ENDLESS)
    terminal.shows(ROW)
    for _ in range(2):
        terminal.suspend()
        os.killpg(terminal.demo.pid, signal.SIGCONT)
        before_frame = terminal.shows(ROW).partition(ROW)[0]
        true(HIDE in before_frame and UP not in before_frame, repr(before_frame))
        true(not termios.tcgetattr(terminal.slave)[3] & termios.ECHO, "the echo is on")
    terminal.type("\003")
    terminal.ends(130)


def test_ctrl_z_without_job_control_keeps_the_frame(terminal):
    signal.signal(signal.SIGTSTP, signal.SIG_IGN)
    terminal.start(ENDLESS, own_group=False)
    terminal.shows(ROW)
    terminal.type("\032")
    until(lambda: ROW in terminal.read().partition(HIDE)[2], "the next frame", 60)
    true(UP in terminal.output.partition(HIDE)[2].partition(ROW)[0], repr(terminal.output))
    terminal.demo.terminate()
    terminal.ends(143)


def test_in_the_background_the_demo_prints_lines_and_leaves_the_terminal_alone(terminal):
    terminal.start(ENDLESS, foreground=False)
    true("\033" not in terminal.shows(" put item "), "a control sequence")
    terminal.is_restored()
    os.tcsetpgrp(terminal.slave, terminal.demo.pid)
    terminal.shows(ROW)
    terminal.suspend()
    os.tcsetpgrp(terminal.slave, os.getpgrp())
    os.killpg(terminal.demo.pid, signal.SIGCONT)
    true("\033" not in terminal.shows(" put item "), "a control sequence after bg")
    terminal.demo.terminate()
    terminal.ends(143)


def on_a_terminal(test):
    # A process can start a session only if it does not lead a process group.
    os.setpgid(0, os.getpgid(os.getppid()))
    os.setsid()
    for number in signal.SIGTTOU, signal.SIGHUP:
        signal.signal(number, signal.SIG_IGN)
    test(Terminal())


if __name__ == "__main__":
    main(on_a_terminal)
