"""Obtaining packages harms nothing. The real apt and dpkg work on a temporary root, and systemctl is a stand-in."""
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from runner import ROOT, Skip, main, same, true

DIRECTORIES = ("etc/apt/apt.conf.d etc/apt/preferences.d etc/apt/sources.list.d var/lib/dpkg/info var/lib/dpkg/updates "
               "var/lib/apt/lists/partial var/cache/apt/archives/partial var/log/apt").split()
# As debhelper generates it, except that no command is conditional.
SERVER_POSTINST = """set -e
update-rc.d test-server defaults
invoke-rc.d test-server start
if deb-systemd-helper --quiet was-enabled test-server.service; then deb-systemd-helper enable test-server.service; fi
deb-systemd-invoke restart test-server.service
systemctl start test-server.service"""
SERVER_FILES = {"lib/systemd/system/test-server.service": "[Install]\nWantedBy=multi-user.target",
                "etc/init.d/test-server": "### BEGIN INIT INFO\n# Default-Start: 2\n# Default-Stop: 0\n### END INIT INFO",
                "DEBIAN/postinst": SERVER_POSTINST}


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


class System:
    def __init__(self, work):
        self.work, self.root = work, work / "root"
        for name in DIRECTORIES:
            (self.root / name).mkdir(parents=True)
        (work / "mirror").mkdir()
        (self.root / "var/lib/dpkg/status").touch()
        (self.root / "etc/apt/sources.list").write_text(f"deb [trusted=yes] file:{work}/mirror ./\n")

        # Programs of the real system that the scripts look for must not be found.
        (work / "bin").mkdir()
        for program in pathlib.Path("/usr/bin").iterdir():
            if program.name not in ("gnuplot", "systemctl", "deb-systemd-invoke"):
                (work / "bin" / program.name).symlink_to(program)
        started = f'echo "$0 $*" >>{work}/started'
        write_script(work / "bin/systemctl", f'[ "$SYSTEMD_OFFLINE" = 1 ] || {started}')
        write_script(work / "sbin/invoke-rc.d", started)
        write_script(work / "sbin/deb-systemd-invoke", started)
        write_script(work / "sbin/needrestart", f'[ -n "$NEEDRESTART_SUSPEND" ] || {started}')

        path = f"{work}/sbin:{work}/bin:/usr/sbin:/sbin"
        (work / "apt.conf").write_text(
            f'Dir "{self.root}/"; Dir::State::status "{self.root}/var/lib/dpkg/status"; DPkg::Path "{path}";\n'
            f'DPkg::Options {{ "--root={self.root}"; "--log={work}/dpkg.log"; "--force-script-chrootless"; }};\n'
            f'DPkg::Post-Invoke {{ "{work}/sbin/needrestart"; }}; APT::Sandbox::User "root";\n')
        self.environment = {"APT_CONFIG": f"{work}/apt.conf", "DPKG_ADMINDIR": f"{self.root}/var/lib/dpkg",
                            "PATH": f"{path}:{self.root}/usr/bin", "TMPDIR": str(work)}

    def run(self, *command, status=0):
        done = subprocess.run(command, cwd=ROOT, env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True)
        same(done.returncode, status, done.stdout)
        return done.stdout

    def offer(self, name, fields="", files={}, version=1):
        tree, archive = self.work / f"{name}_{version}", self.work / f"mirror/{name}_{version}_all.deb"
        control = f"Package: {name}\nVersion: {version}\nArchitecture: all\nMaintainer: none\nDescription: none\n{fields}".strip()
        (tree / "DEBIAN").mkdir(parents=True)
        (tree / "DEBIAN/control").write_text(control + "\n")
        for path, text in files.items():
            write_script(tree / path, text)
        self.run("dpkg-deb", "-Znone", "--build", tree, archive)
        with open(self.work / "mirror/Packages", "a") as index:
            index.write(f"{control}\nFilename: ./{archive.name}\nSize: {archive.stat().st_size}\n"
                        f"SHA256: {hashlib.sha256(archive.read_bytes()).hexdigest()}\n\n")
        return archive

    def preinstall(self, *package, **keywords):
        self.run("dpkg", f"--root={self.root}", f"--log={self.work}/dpkg.log", "--force-script-chrootless", "--install",
                 self.offer(*package, **keywords))

    def install(self, *names, status=0):
        return self.run("sh", ".ci/install-packages", *names, status=status)

    def installed(self):
        lines = self.run("dpkg-query", "-W", "-f", "${db:Status-Status} ${Package}\n").splitlines()
        return {line.split()[1] for line in lines if line.startswith("installed ")}

    def enabled(self):
        return sorted(path.name for pattern in ("etc/systemd/system/*/*", "etc/rc?.d/S*") for path in self.root.glob(pattern))


def test_another_provider_is_enough(system):
    system.preinstall("make-guile", "Provides: other, make (= 4.3)")
    system.preinstall("libcurl4-gnutls-dev", "Provides: libcurl-dev")
    system.preinstall("postgresql-14")
    wanted = "make", "libcurl4-openssl-dev", "postgresql", "gnuplot-nox"
    same(system.install("--list", *wanted).split(), ["gnuplot-nox"])
    write_script(system.work / "bin/gnuplot", "")
    same(system.install(*wanted), "")


def test_a_conflict_removes_nothing_and_blocks_no_other_package(system):
    system.preinstall("own-tool", files={"usr/bin/test-tool": ""})
    system.preinstall("own-library")
    system.offer("test-tool", "Conflicts: own-tool")
    system.offer("test-library", "Conflicts: own-library")
    system.offer("test-user", "Depends: test-library")
    system.offer("harmless")
    system.install("test-tool")
    output = system.install("test-tool", "test-user", "harmless", status=1)
    true("Not installing test-user, because apt would remove: own-library" in output, output)
    same(system.installed(), {"own-tool", "own-library", "harmless"})


def test_a_new_server_is_neither_started_nor_enabled(system):
    system.offer("test-server", files=SERVER_FILES)
    system.install("test-server")
    same((system.installed(), list(system.work.glob("started")), system.enabled()), ({"test-server"}, [], []))
    system.preinstall("test-server", files=SERVER_FILES, version=2)
    same(system.enabled(), [], "the user's next upgrade leaves it disabled")


def test_an_upgraded_server_stays_enabled_and_is_not_restarted(system):
    system.preinstall("test-server", files=SERVER_FILES)
    (system.work / "started").unlink()
    system.offer("test-server", files=SERVER_FILES | {"DEBIAN/preinst": "invoke-rc.d test-server stop"}, version=2)
    system.offer("test-client", "Depends: test-server (>= 2)")
    system.install("test-client")
    same((list(system.work.glob("started")), system.enabled()), ([], ["S01test-server", "test-server.service"]))


def test_a_local_mirror_is_unpacked_unless_it_is_damaged(system):
    system.offer("good", files={"usr/bin/good": ""})
    damaged = system.offer("damaged", files={"usr/bin/damaged": "old"})
    damaged.write_bytes(damaged.read_bytes().replace(b"\nold\n", b"\nnew\n"))
    system.run("sh", ".ci/unpack-packages", system.work / "deps", "good", "damaged")
    same(os.listdir(system.work / "deps/root/usr/bin"), ["good"])


def on_a_system(test):
    if os.getuid() != 0 or not shutil.which("apt-get"):
        raise Skip("this needs root and apt")
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as work:
        test(System(pathlib.Path(work)))


if __name__ == "__main__":
    main(on_a_system)
