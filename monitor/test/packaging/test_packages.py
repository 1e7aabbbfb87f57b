"""How make obtains packages: with and without root, with and without apt, and on untidy machines. apt and sudo are stand-ins."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from runner import ROOT, Skip, main, same

TOOLS = ("sh make awk sed grep find xargs nproc env tail echo gcc ar as ld pkg-config cat ls mkdir mktemp rm mv cp ln "
         "chmod stat realpath readlink true tar head tr").split()
# All packages but $MISSING are installed. One source is broken. An installation fails if it matches $UNAVAILABLE, or if the lock
# is held and apt may not wait. A download copies the archives in $WORK/mirror.
STAND_INS = {
    "id": "echo $USER_ID",
    "sudo": 'echo "sudo $*" >>$WORK/log; [ "$1" != -n ] || shift; [ "$SUDO" ] && exec "$@"',
    "dpkg-query": '[ "$4" != upgraded:all ] || exec echo installed\n'
                  'for name in $(grep -ho "[a-z][a-z0-9+-]*" Makefile .ci/tests.mk); do\n'
                  'case " $MISSING " in *" $name "*) ;; *) echo "installed $name" ;; esac; done',
    "apt-config": "",
    "apt-get": '''all=$*; case " $* " in
        *" update "*) exit 100 ;;
        *--simulate*) exit ;;
        *--download-only*) echo "download${all##*recommends}" >>$WORK/log; exec cp $WORK/mirror/* $WORK/build/deps/apt/archives ;;
        *${UNAVAILABLE:-none}*) exit 100 ;;
        *Lock::Timeout=[1-9]*) ;;
        *) [ -z "$LOCKED" ] || exit 100 ;;
        esac
        echo "install${all##*recommends}" >>$WORK/log; rm -f $WORK/hidden/csv.h'''}


class Machine:
    def __init__(self, work):
        self.work, self.tools = work, work / "bin"
        self.tools.mkdir()
        for name in TOOLS:
            if path := (name != "gcc" and shutil.which(name, path="/usr/bin:/bin")) or shutil.which(name):
                (self.tools / name).symlink_to(path)
        for name, text in (STAND_INS | {"gnuplot": "", "openssl": ""}).items():
            self.script(name, text)
        (work / "mirror").mkdir()
        (work / "log").write_text("")

    def script(self, name, text):
        (self.tools / name).unlink(missing_ok=True)
        (self.tools / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.tools / name).chmod(0o755)

    def remove(self, *names):
        for name in names:
            (self.tools / name).unlink()

    def hide(self, header):
        """Make a header unusable, until a stand-in installs it or a package with real.h is unpacked."""
        path = self.work / "hidden" / header
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("#include <real.h>\n")

    def offer(self, package, files, links={}):
        """Build a package for the mirror."""
        if not shutil.which("dpkg-deb"):
            raise Skip("dpkg-deb is not installed")
        self.script("dpkg-deb", f'exec {shutil.which("dpkg-deb")} "$@"')
        tree = self.work / package
        control = f"Package: {package}\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n"
        for name, text in (files | links | {"DEBIAN/control": control}).items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            if name in links:
                (tree / name).symlink_to(text)
            else:
                (tree / name).write_text(text)
                (tree / name).chmod(0o755)
        (tree / "DEBIAN").chmod(0o755)
        subprocess.run(["dpkg-deb", "-Znone", "--build", tree, self.work / "mirror"], check=True, capture_output=True)

    def make(self, *goals, **variables):
        environment = {name: value for name, value in os.environ.items() if name.endswith("PATH") or name == "TMPDIR"}
        environment |= {"PATH": str(self.tools), "WORK": str(self.work), "USER_ID": "1000"} | variables
        done = subprocess.run([self.tools / "make", f"B={self.work}/build", "MAKE=:", f"CPPFLAGS=-I{self.work}/hidden", *goals],
                              cwd=ROOT, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return done.returncode, done.stdout

    def actions(self, kind):
        return re.findall(rf"(?m)^{kind} (.*)", (self.work / "log").read_text())


def offer_csv_and_gnuplot(machine):
    machine.hide("csv.h")
    machine.remove("gnuplot")
    machine.offer("libcsv-dev", {"usr/include/real.h": "", "usr/a.h": "", "usr/A.h": ""},
                  {"usr/include/csv.h": "/usr/include/real.h", "usr/bin/installed": "sh", "usr/bin/dangling": "nothing"})
    machine.offer("gnuplot-nox", {"usr/bin/gnuplot-nox": "#!/bin/sh\necho unpacked\n"})
    machine.offer("upgraded", {"usr/lib/libupgraded.so": ""})


def check_unpacked(machine, **variables):
    status, output = machine.make("build-all", MISSING="libcsv-dev gnuplot-nox", **variables)
    same(status, 0, output)
    deps = machine.work / "build/deps"
    same(subprocess.check_output([deps / "bin/gnuplot"], text=True), "unpacked\n")
    names = "include/csv.h", "bin/installed", "bin/dangling", "lib/libupgraded.so"
    same([(deps / "root/usr" / name).exists() for name in names], [True, True, False, False])
    same(machine.make("-s", "missing-performance_test"), (0, ""))
    return output


def test_without_root_missing_packages_are_unpacked_once(machine):
    offer_csv_and_gnuplot(machine)
    check_unpacked(machine, CDPATH=".:/")
    check_unpacked(machine)
    download, = machine.actions("download")
    same(("libcsv-dev gnuplot-nox" in download, "libgsl-dev" in download), (True, False), download)
    same(set(machine.actions("sudo")), {"-n true"}, "nobody is asked for a password")


def test_packages_are_unpacked_if_root_cannot_install_them(machine):
    offer_csv_and_gnuplot(machine)
    output = check_unpacked(machine, USER_ID="0", UNAVAILABLE="install")
    same(("As root" in output, "you need not install anything" in output), (False, True), output)


def test_a_failed_installation_is_not_called_harmless_if_unpacking_fails_too(machine):
    machine.remove("gnuplot")
    status, output = machine.make("build-all", MISSING="gnuplot-nox", USER_ID="0", UNAVAILABLE="install")
    same((status, "need not" in output, re.findall("apt-get install (.*)", output)), (0, False, ["gnuplot-nox"]), output)


def test_packages_are_unpacked_without_symbolic_links(machine):
    offer_csv_and_gnuplot(machine)
    machine.script("ln", f'case $* in *$WORK/build*) exit 1 ;; esac; exec {shutil.which("ln")} "$@"')
    check_unpacked(machine)
    same([path for path in (machine.work / "build").rglob("*") if path.is_symlink()], [])
    same(len(list(machine.work.glob("build/deps/root/usr/[aA].h"))), 1, "such a file system may ignore case")


def test_a_failed_download_names_its_cause(machine):
    machine.hide("csv.h")
    machine.script("apt-get", 'case " $* " in *" update "*) echo "W: no route" ;; *) echo "E: unknown package"; exit 100 ;; esac')
    status, output = machine.make("build-all")
    same((status, "W: no route" in output, "check the network" in output), (2, True, True), output)
    assert "set TMPDIR" in machine.make("build-all", TMPDIR=f"{machine.work}/absent")[1]


def test_headers_decide_and_not_dpkg(machine):
    status, output = machine.make("build-all", MISSING="libcsv-dev libzookeeper-mt-dev")
    same((status, machine.actions("download")), (0, []), output)


def test_an_engine_that_cannot_be_built_is_left_out_and_named(machine):
    machine.hide("hiredis/hiredis.h")
    status, output = machine.make("build-all", MISSING="libhiredis-dev")
    same((status, machine.actions("download")), (0, []), output)
    assert re.search(r"engines: redis\b.* libhiredis-dev", machine.make("list-left-out")[1])
    status, output = machine.make("--dry-run", "all")
    same((status, "redis.so" in output, "performance_test" in output), (0, False, True))


def test_without_apt_only_the_missing_library_is_named(machine):
    machine.remove("apt-get", "dpkg-query")
    same(machine.make("-s", "build-all"), (0, ""))
    machine.hide("csv.h")
    machine.hide("libpq-fe.h")
    status, output = machine.make("build-all")
    same((status, re.findall(r"\S+-dev.*", output)), (2, ["libcsv-dev (<csv.h> and libcsv)"]), output)


def test_a_header_without_its_library_is_missing(machine):
    machine.remove("apt-get", "dpkg-query")
    machine.script("gcc", f'case " $* " in *" -shared "*) case " $* " in *" -lgsl "*) exit 1 ;; esac ;; esac\n'
                          f'exec {os.readlink(machine.tools / "gcc")} "$@"')
    status, output = machine.make("build-all")
    same((status, re.findall(r"\S+-dev", output)), (2, ["libgsl-dev"]), output)


def test_root_and_sudo_install_everything_despite_a_broken_source_and_a_lock(machine):
    for rights in {"USER_ID": "0"}, {"SUDO": "yes"}:
        for goal in "build-all", "packages":
            status, output = machine.make(goal, MISSING="libzookeeper-mt-dev", LOCKED="yes", **rights)
            same(status, 0, output)
    same(machine.actions("install"), ["libzookeeper-mt-dev"] * 4)


def test_root_installs_the_libraries_if_gnuplot_is_unavailable(machine):
    machine.hide("csv.h")
    machine.remove("gnuplot")
    status, output = machine.make("build-all", MISSING="libcsv-dev gnuplot-nox", USER_ID="0", UNAVAILABLE="gnuplot")
    same((status, machine.actions("install")), (0, ["libcsv-dev"]), output)


def test_make_packages_asks_dpkg_and_needs_root(machine):
    machine.remove("sudo")
    status, output = machine.make("packages", MISSING="libzookeeper-mt-dev")
    same((status, re.findall("apt-get install (.*)", output)), (2, ["libzookeeper-mt-dev"]), output)


def test_make_check_needs_a_recent_python(machine):
    machine.remove("apt-get", "dpkg-query")
    (machine.work / "sitecustomize.py").write_text("import sys\nsys.version_info = (3, 9)\n")
    status, output = machine.make("packages-test", PYTHONPATH=str(machine.work))
    same((status, "python3 (version 3.10 or later)" in output, "jq" in output), (2, True, False), output)


def on_a_machine(test):
    with tempfile.TemporaryDirectory() as work:
        test(Machine(pathlib.Path(work)))


if __name__ == "__main__":
    main(on_a_machine)
