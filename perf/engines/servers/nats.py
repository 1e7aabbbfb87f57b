#!/usr/bin/env python3
"""nats.py: a NATS server with JetStream for one run."""

from collections.abc import Callable
from subprocess import Popen
from typing import IO

import serve

# An item may have 1 MiB, which is the default for all of a message.
CONFIGURATION = """\
listen: "{address}"
max_payload: 2MB
jetstream {{ store_dir: "{folder}" }}
"""


def launch(place: serve.Place, log: IO[bytes]) -> tuple[Popen[bytes], str, Callable[[], bool]]:
    with open(place.path("nats.conf"), "w", encoding="utf-8") as file:
        file.write(CONFIGURATION.format(address=place.address(place.port), folder=place.path("data")))
    server = serve.start(["nats-server", "-c", place.path("nats.conf")], log)
    return server, place.endpoint, lambda: serve.answers(place, b"PING\r\n", b"INFO")


if __name__ == "__main__":
    serve.run(launch, "nats-server", "nats-server")
