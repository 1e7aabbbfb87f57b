#!/usr/bin/env python3
"""etcd.py: an etcd of one member for one run."""

import subprocess

import serve


def knows(option):
    """Whether this version has it."""
    return subprocess.run(["etcd", option, "--version"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                          check=False).returncode == 0


def launch(place, log):
    peers = f"http://{place.address(serve.free_port(place.host))}"
    clients = f"http://{place.address(place.port)}"
    command = ["etcd", "--name", "run", "--data-dir", place.path("data"),
               "--listen-client-urls", clients, "--advertise-client-urls", clients,
               "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
               "--initial-cluster", f"run={peers}",
               # Else a long run, or one with large items, fills the space that etcd allows itself, and the memory:
               # it keeps all changes, and the latest 100,000 twice.
               "--auto-compaction-retention", "5s", "--quota-backend-bytes", str(8 << 30), "--snapshot-count", "1000"]
    for option in "--snapshot-catchup-entries=100", "--experimental-snapshot-catchup-entries=100":
        if knows(option):
            command.append(option)
            break
    if place.unsynced and knows("--unsafe-no-fsync"):
        command += ["--unsafe-no-fsync"]
    health = b"GET /health HTTP/1.0\r\n\r\n"
    serve.note_version(place, "etcd")
    server = serve.start(command, log)
    return server, place.endpoint, lambda: serve.answers(place, health, b'"health":"true"')


if __name__ == "__main__":
    serve.run(launch, "etcd", "etcd-server")
