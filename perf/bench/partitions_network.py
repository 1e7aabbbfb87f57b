"""A private network of hosts for partitions.py, with partitions and latency.

Each host is a network namespace with a TUN device. A thread forwards, delays or drops the IP packets, so the kernel needs
neither netem nor a firewall.
"""
import collections
import ctypes
import fcntl
import os
import pathlib
import select
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Iterable

DIRECTORY = pathlib.Path("/dev/shm")  # isolate() mounts a private file system here
UNSHARE = ["setpriv", "--pdeathsig", "KILL", "unshare", *(["--map-root-user"] if os.geteuid() else []),
           "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
ISOLATED = "DMONITOR_PARTITIONS_ISOLATED"
TUNSETIFF, IFF_TUN, IFF_NO_PI, PR_SET_PDEATHSIG = 0x400454ca, 0x1, 0x1000, 1


def missing_requirement() -> str | None:
    """Return the reason why this process cannot create the network, if there is one."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    for program in "ip", "mount", "nsenter", "setpriv", "unshare":
        if not shutil.which(program):
            return f"cannot find {program}; install the packages iproute2, mount and util-linux"
    trial = subprocess.run([*UNSHARE, "ip", "tuntap", "add", "mode", "tun"], capture_output=True, text=True)
    if trial.returncode:
        return (f"cannot create namespaces with a TUN device ({trial.stderr.strip()}); run as root (in a container, a "
                "privileged one), or as a user who may create user namespaces and open /dev/net/tun")
    return None


def isolate() -> None:
    """Restart this program as process 1 of new namespaces, and return only there.

    However the original process or its parent exits, the kernel then removes all processes, devices and files of the run.
    """
    if os.getpid() == 1 and ISOLATED in os.environ:
        subprocess.run(["mount", "-t", "tmpfs", "none", DIRECTORY], check=True)
        return
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    # Drop the user's environment: its proxies, credentials and settings do not apply to the private network.
    environment = {"PATH": os.environ["PATH"], ISOLATED: "1"}
    sys.exit(subprocess.call([*UNSHARE, sys.executable, "-u", *sys.argv], env=environment, start_new_session=True))


class Host:
    """A network namespace: a new one, or the current one if `local` is true. Prepend `prefix` to a command to run it there."""

    def __init__(self, name: str, number: int, local: bool = False) -> None:
        self.name, self.address = name, f"192.0.2.{number}"
        self.prefix: list[str] = []
        self.device, interface = os.open("/dev/net/tun", os.O_RDWR), f"tun{number}"
        fcntl.ioctl(self.device, TUNSETIFF, struct.pack("16sH22x", interface.encode(), IFF_TUN | IFF_NO_PI))
        if not local:
            namespace = DIRECTORY / f"{name}.net"
            namespace.touch()
            subprocess.run(["unshare", f"--net={namespace}", "true"], check=True)
            subprocess.run(["ip", "link", "set", interface, "netns", namespace], check=True)
            self.prefix = ["nsenter", f"--net={namespace}"]
        subprocess.run([*self.prefix, "ip", "-batch", "-"], check=True, text=True,
                       input=f"link set lo up\naddress add {self.address}/24 dev {interface}\nlink set {interface} up\n")


class Network:
    """Forwards IP packets between the hosts, with a delay and an optional partition."""

    def __init__(self, hosts: list[Host], round_trip_s: float) -> None:
        self._blocked: set[frozenset[int]] = set()
        threading.Thread(target=self._forward, args=(hosts, round_trip_s / 2), daemon=True).start()

    def cut(self, side: Iterable[Host], other_side: Iterable[Host]) -> None:
        """Silently drop all packets between the two sides."""
        devices = [host.device for host in other_side]
        self._blocked = {frozenset((host.device, device)) for host in side for device in devices}

    def repair(self) -> None:
        self._blocked = set()

    def _forward(self, hosts: list[Host], delay_s: float) -> None:
        devices = {socket.inet_aton(host.address): host.device for host in hosts}
        in_flight: collections.deque[tuple[float, int, bytes]] = collections.deque()
        while True:
            timeout_s = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
            for source in select.select(list(devices.values()), [], [], timeout_s)[0]:
                packet = os.read(source, 2048)
                target = devices.get(packet[16:20])  # the destination in the IPv4 header
                if target is not None and frozenset((source, target)) not in self._blocked:
                    in_flight.append((time.monotonic() + delay_s, target, packet))
            while in_flight and in_flight[0][0] <= time.monotonic():
                os.write(*in_flight.popleft()[1:])
