"""The package dmonitor depends on every program that its unit and its maintainer scripts run."""
import re
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True

from runner import ROOT, Skip, main, same

DEBIAN = ROOT / "debian"
SHELL_WORDS = {"set", "[", "echo", "exit", "true", ":", "fi", "esac", "done", "case", "for"}
# Programs that need no dependency: the package's own, and systemctl, which runs only if /run/systemd/system exists.
PRESENT = {"/usr/bin/monitor_server", "systemctl"}


def commands(script):
    """The first word of each simple command, including those in command substitutions."""
    found = set()
    script = re.sub(r"(?m)^\s*#.*", "", script)
    while inner := re.search(r"\$\(([^()]*)\)", script):
        found |= commands(inner[1])
        script = script.replace(inner[0], "")
    # remove strings and case patterns
    script = re.sub(r"(?m)^\s*[^\s(]*\)", "", re.sub(r"\"[^\"]*\"|'[^']*'|\\\n|>&", "", script))
    for command in re.split(r"[\n;|&]", script):
        found.update(re.sub(r"^\s*((if|then|elif|else|while|until|do|exec|!|\w+=\S*)(\s+|$))*", "", command).split()[:1])
    return found - SHELL_WORDS


def output(*command):
    return subprocess.run(command, capture_output=True, text=True).stdout


def is_declared(program):
    path = (shutil.which(program, path="/usr/sbin:/usr/bin:/sbin:/bin") or "/missing").removeprefix("/usr")
    owners = re.findall(r"(?m)^([^\s:]+):", output("dpkg-query", "--search", path, "/usr" + path))
    depends = re.findall(r"(?ms)^Package: dmonitor$.*?^Depends:(.*?)^\S", (DEBIAN / "control").read_text())[0]
    return any(owner in re.split(r"[\s,]+", depends) or output("dpkg-query", "-Wf", "${Essential}", owner) == "yes"
               for owner in owners)


def test_commands_are_found():
    same(commands('if a; then X=1 b "c; d" | e; fi\ncase $(f "$(g)") in\n*"(h)") i ;;\nesac'), set("abefgi"))


def test_every_program_is_essential_or_a_dependency():
    if not all(map(shutil.which, ("dpkg-query", "/usr/sbin/adduser", "/bin/kill"))):
        raise Skip("dpkg, adduser or procps is not installed")
    programs = set(re.findall(r"(?m)^Exec\w+=[-@:+!]*(\S+)", (DEBIAN / "dmonitor.service").read_text()))
    for script in *DEBIAN.glob("dmonitor.pre*"), *DEBIAN.glob("dmonitor.post*"):
        programs |= commands(script.read_text()) if script.suffix != ".debhelper" else set()
    assert {"/bin/kill", "adduser", "readlink", "rm"} <= programs, programs
    same([program for program in programs - PRESENT if not is_declared(program)], [])


if __name__ == "__main__":
    main()
