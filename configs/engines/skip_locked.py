"""A job queue in a PostgreSQL table, with FOR UPDATE SKIP LOCKED. Idle consumers wait with LISTEN.

With ack = yes, the transaction that deletes a job stays open during the work, so a crash returns the job to the queue.

Packages     python3-psycopg2, and postgresql for server = spawn
Features     ack
Environment  PGUSER and PGDATABASE (default postgres), PGPASSWORD, PGSSLMODE and libpq's other variables
"""
import glob
import os
import pwd
import select
import shutil
import subprocess
from typing import IO, Any, Callable

import psycopg2  # type: ignore

USER = os.environ.get("PGUSER", "postgres")
DATABASE = os.environ.get("PGDATABASE", "postgres")


class Client:
    def __init__(self, setup: Any) -> None:
        if setup.options:
            raise ValueError(f"cannot use {', '.join(setup.options)}: this engine has no options")
        self.connection = psycopg2.connect(host=setup.host, port=setup.port, user=USER, dbname=DATABASE)
        self.connection.autocommit = True
        self.cursor = self.connection.cursor()
        self.table = setup.name
        self.begin = "BEGIN;" if setup.ack else ""
        # Concurrent CREATE TABLE IF NOT EXISTS statements can fail, so they take a lock.
        self.cursor.execute(f"SELECT pg_advisory_xact_lock(hashtext('{self.table}'));"
                            f"CREATE TABLE IF NOT EXISTS {self.table} (id bigserial PRIMARY KEY, item bytea NOT NULL)")
        if setup.role == "consumer":
            self.cursor.execute(f"LISTEN {self.table}")

    def put(self, item: bytes) -> None:
        self.cursor.execute(f"INSERT INTO {self.table} (item) VALUES (%s); NOTIFY {self.table}", [item])

    def get(self, timeout: float) -> bytes | None:
        self.connection.notifies.clear()
        self.cursor.execute(f"{self.begin} DELETE FROM {self.table} WHERE id = "
                            f"(SELECT id FROM {self.table} ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING item")
        if row := self.cursor.fetchone():
            return bytes(row[0])
        if self.begin:
            self.cursor.execute("ROLLBACK")
        if not self.connection.notifies:
            select.select([self.connection], [], [], timeout)
            self.connection.poll()
        return None  # the harness calls get again

    def ack(self) -> None:
        self.cursor.execute("COMMIT")

    def remove(self) -> None:
        self.cursor.execute(f"DROP TABLE {self.table}")

    def close(self) -> None:
        self.connection.close()


# The rest of this file is needed only for server = spawn.

def launch(place: Any, log: IO[bytes]) -> tuple[subprocess.Popen[bytes], str, Callable[[], bool]]:
    # Debian keeps the server's programs out of PATH.
    packaged = max(glob.glob("/usr/lib/postgresql/*/bin/postgres"), default="postgres")
    postgres = shutil.which("postgres") or packaged
    programs = os.path.dirname(os.path.realpath(postgres)) + "/"
    data = os.path.join(place.folder, "data")
    options: dict[str, Any] = {"cwd": place.folder, "stdout": log, "stderr": log}
    if os.geteuid() == 0:  # PostgreSQL refuses to run as root
        nobody = pwd.getpwnam("nobody")
        os.chown(place.folder, nobody.pw_uid, nobody.pw_gid)
        options |= {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}
    if not os.path.exists(data):  # first start; a restart reuses the data directory
        place.version = "PostgreSQL " + subprocess.check_output([postgres, "--version"], text=True).split()[2]
        subprocess.run([programs + "initdb", "-D", data, "-U", USER, "--auth=trust", "--no-sync", "--no-locale"],
                       check=True, **options)
        if DATABASE != "postgres":
            subprocess.run([programs + "postgres", "--single", "-D", data, "postgres"],
                           input=f'CREATE DATABASE "{DATABASE}"'.encode(), check=True, **options)
    settings = {"listen_addresses": place.host, "port": place.port, "unix_socket_directories": "",
                "max_connections": max(100, place.clients + 20), "fsync": place.durability in ("default", "strict"),
                "synchronous_commit": place.durability != "relaxed"}
    server = subprocess.Popen([programs + "postgres", "-D", data, *(f"--{name}={value}" for name, value in settings.items())],
                              **options)

    def ready() -> bool:
        return subprocess.run([programs + "pg_isready", "-q", "-h", place.host, "-p", str(place.port)]).returncode == 0

    return server, f"tcp://{place.host}:{place.port}", ready
