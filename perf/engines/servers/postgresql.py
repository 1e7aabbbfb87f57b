#!/usr/bin/env python3
"""postgresql.py: a PostgreSQL server for one run, with a cluster of its own."""

import glob
import os
import re
import shutil
import signal
import subprocess

import serve

WORKERS = 1024  # connections at once, at least


def program(name):
    """A program of the first PostgreSQL on PATH, or else of the newest one that the distribution keeps out of PATH."""
    if server := shutil.which("postgres"):
        folders = [os.path.dirname(server), os.path.dirname(os.path.realpath(server))]
    else:
        servers = glob.glob("/usr/lib/postgresql/*/bin/postgres") + glob.glob("/usr/pgsql-*/bin/postgres")
        folders = sorted(map(os.path.dirname, servers), key=lambda folder: -float(re.search(r"[\d.]+", folder)[0]))
    return shutil.which(name, path=os.pathsep.join(folders)) or name


def someone():
    """The server refuses to be root's."""
    try:
        return serve.unprivileged("postgres")
    except KeyError:
        return serve.unprivileged("nobody")


def launch(place, log):
    user = someone()
    place.give_to(user)
    data = place.path("data")
    owner = os.environ.get("PGUSER", "postgres")  # as whom the workers come
    if not os.path.exists(data):  # else this is a restart
        serve.note_version(place, program("postgres"))
        try:
            made = serve.start([program("initdb"), "--pgdata", data, "--username", owner, "--auth", "trust",
                                "--no-sync", "--no-locale", "--encoding", "UTF8"], log, user)
        except PermissionError as error:
            if user is None:
                raise
            raise serve.Failure(f"PostgreSQL does not run as root, and the user {user.pw_name} cannot execute {error.filename}; "
                                "permit that, or change PATH") from error
        if made.wait() != 0:
            return made, "", lambda: False
    settings = {"port": place.port, "listen_addresses": place.host, "unix_socket_directories": place.folder,
                "max_connections": max(WORKERS, place.clients) + 20}
    if place.unsynced:
        settings |= {"fsync": "off", "synchronous_commit": "off" if place.relaxed else "on", "full_page_writes": "off"}
    command = [program("postgres"), "-D", data]
    for name, value in settings.items():
        command += ["-c", f"{name}={value}"]
    server = serve.start(command, log, user, stop_signal=signal.SIGQUIT)
    endpoint = place.endpoint
    if place.transport == "ipc":
        endpoint = f"ipc://{place.path('.s.PGSQL.')}{place.port}"
    return server, endpoint, lambda: answers(place)


def answers(place):
    """Whether it takes sessions, not only connections, which it refuses while it starts."""
    ready = [program("pg_isready"), "--quiet", "--host", place.folder, "--port", str(place.port)]
    return subprocess.run(ready, check=False).returncode == 0


if __name__ == "__main__":
    # SIGQUIT: at once, but the shared memory is given back, which SIGKILL would leave.
    serve.run(launch, program("postgres"), "postgresql", signal.SIGQUIT)
