"""An etcd of several members on this machine: its ports, and the commands that start them."""
import os
import runpy

# Not imported through sys.path, where redis.py and its neighbours would hide packages of those names.
free_port = runpy.run_path(os.path.dirname(os.path.abspath(__file__)) + "/../../../perf/engines/servers/serve.py")["free_port"]


def free_ports(count):
    return [free_port() for _ in range(count)]


def commands(folder, ports, *options, also=""):
    """One for each of the ports, where clients come; `also` is where else they may."""
    def place(port):
        return f"http://127.0.0.1:{port}"
    peers = free_ports(len(ports))
    cluster = ",".join(f"m{number}={place(peer)}" for number, peer in enumerate(peers))
    return [["etcd", "--name", f"m{number}", "--data-dir", f"{folder}/m{number}", "--initial-cluster", cluster,
             "--listen-client-urls", place(port) + also, "--advertise-client-urls", place(port) + also,
             "--listen-peer-urls", place(peer), "--initial-advertise-peer-urls", place(peer), *options]
            for number, (port, peer) in enumerate(zip(ports, peers))]
