"""redis_family.py: code shared by redis.py and valkey.py. It is not in redis.py, as `import redis` would find the plug-in
redis.so."""

import signal
import subprocess
from typing import IO, Callable

import serve


def run(program: str) -> None:
    """Run a server with Redis's options and protocol. Its package has the same name as the program."""
    def launch(place: serve.Place, log: IO[bytes]) -> tuple[subprocess.Popen, str, Callable[[], bool]]:
        command = [program, "--port", str(place.port), "--bind", place.host, "--dir", place.folder]
        endpoint = place.endpoint
        if place.transport == "ipc":
            command += ["--unixsocket", place.path("socket")]
            endpoint = "ipc://" + place.path("socket")
        if place.relaxed:
            command += ["--save", ""]
        if place.durability in ("process", "strict"):
            command += ["--appendonly", "yes", "--appendfsync", "always" if place.durability == "strict" else "everysec"]
        serve.note_version(place, program)
        server = serve.start(command, log, stop_signal=signal.SIGTERM)
        return server, endpoint, lambda: serve.answers(place, b"PING\r\n", b"+PONG")

    # Stop the server with SIGTERM. After SIGKILL, a child that is writing a snapshot would keep running.
    serve.run(launch, program, program, signal.SIGTERM)
