"""An emulated x86-64 machine without a network, which boots Debian's kernel and runs init.sh."""
import lzma
import re
import shutil
import subprocess
from pathlib import Path

from runner import BUILD, ROOT, Skip

SOURCES, PACKAGES = Path(__file__).resolve().parent, Path(BUILD, "guest")  # unpack.sh fills the latter
MODULES = "virtio_pci", "virtio_blk", "crc32c_generic", "ext4", "xfs"


def check_requirements():
    for program in "qemu-system-x86_64", "mkfs.ext4", "mkfs.xfs":
        if not shutil.which(program):
            raise Skip(f"{program} is not installed")
    if not PACKAGES.exists():
        raise Skip("the guest's kernel is missing; make check-extras downloads it on Debian for amd64")


def read_modules():
    """Return the contents of MODULES and their dependencies in load order, except those that are built into the kernel."""
    paths, modules = {path.name.split(".")[0].replace("-", "_"): path for path in PACKAGES.rglob("*.ko*")}, {}

    def add(name):
        if name in paths and name not in modules:
            data = paths[name].read_bytes()
            data = lzma.decompress(data) if paths[name].suffix == ".xz" else data
            for dependency in re.search(rb"\0depends=([^\0]*)", data)[1].decode().replace("-", "_").split(","):
                add(dependency)
            modules[name] = data

    for name in MODULES:
        add(name)
    return modules.values()


def build_initramfs():
    """Create the file "initramfs" in the current directory."""
    root, busybox = Path("root"), next(PACKAGES.glob("**/bin/busybox"))
    for directory in "bin", "dev", "proc", "modules":
        (root / directory).mkdir(parents=True)
    shutil.copy(SOURCES / "init.sh", root / "init")
    shutil.copy(busybox, root / "bin")
    for command in (["strip", "-o", "bin/monitor_server", f"{BUILD}/monitor_server"],
                    ["cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", "no_sync.so", SOURCES / "no_sync.c"],
                    ["cc", "-s", "-O1", "-iquote", ROOT, "-pthread", "-o", "bin/client", SOURCES / "client.c",
                     f"{BUILD}/libdmonitor.a", "-lzmq", "-lcjson", "-lm"]):
        subprocess.run(command, cwd=root, check=True)
    needed = subprocess.check_output(["ldd", "bin/monitor_server", "bin/client"], cwd=root, text=True)
    # The loader needs its cache to find libraries outside the standard directories, such as the compiler's.
    for library in {"etc/ld.so.cache", *re.findall(r"/(\S+) \(0x", needed)}:
        (root / library).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy("/" + library, root / library)
    for index, data in enumerate(read_modules()):
        (root / f"modules/{index:02}.ko").write_bytes(data)
    with open("initramfs", "wb") as archive:
        subprocess.run([busybox, "cpio", "-o", "-H", "newc"], cwd=root, stdout=archive, check=True, text=True,
                       input="".join(f"{path.relative_to(root)}\n" for path in sorted(root.rglob("*"))))


def start(disks, **environment):
    """Boot the machine with these variables for init.sh. Returns QEMU's process, whose output is the console."""
    kernel_options = ["console=ttyS0 quiet loglevel=3 panic=-1 random.trust_cpu=on",
                      "mitigations=off cryptomgr.notests tsc=reliable init_on_alloc=0 audit=0",  # these save time
                      *(f"{name}={value}" for name, value in environment.items())]
    command = ["qemu-system-x86_64", "-accel", "tcg", "-cpu", "qemu64,+rdrand", "-m", "384", "-nodefaults", "-nic", "none",
               "-display", "none", "-serial", "stdio", "-no-reboot",
               "-icount", "shift=3",  # the guest's clock counts instructions, so a busy host does not make leases expire
               "-rtc", "base=2024-01-01,clock=vm",  # every boot has the same date, so the clock cannot make tokens increase
               "-kernel", next(PACKAGES.glob("**/vmlinuz*")), "-initrd", "initramfs", "-append", " ".join(kernel_options)]
    for disk in disks:
        disk.power_on()
        command += ["-drive", disk.drive]
    return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0)
