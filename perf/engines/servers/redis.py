#!/usr/bin/env python3
"""redis.py: a Redis server for one run."""

import signal

import serve


def run(program: str) -> None:
    """The same for a server that has Redis's options and protocol; its package is called like it."""
    def launch(place, log):
        command = [program, "--port", str(place.port), "--bind", place.host, "--dir", place.folder]
        endpoint = place.endpoint
        if place.transport == "ipc":
            command += ["--unixsocket", place.path("socket")]
            endpoint = "ipc://" + place.path("socket")
        if place.relaxed:
            command += ["--save", ""]
        server = serve.start(command, log, stop_signal=signal.SIGTERM)
        return server, endpoint, lambda: serve.answers(place, b"PING\r\n", b"+PONG")

    # its child that writes a snapshot would outlive it if it were killed
    serve.run(launch, program, program, signal.SIGTERM)


if __name__ == "__main__":
    run("redis-server")
