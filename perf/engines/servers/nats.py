#!/usr/bin/env python3
"""nats.py: a NATS server with JetStream for one run."""

from collections.abc import Callable
from subprocess import Popen, run
from typing import IO

import serve

# Raise max_payload: an item alone may be 1 MiB, which is the default limit for a whole message.
CONFIGURATION = """\
listen: "{address}"
max_payload: 2MB
jetstream {{ store_dir: "{folder}"{sync} }}
"""


def launch(place: serve.Place, log: IO[bytes]) -> tuple[Popen[bytes], str, Callable[[], bool]]:
    sync = ", sync_interval: always" if place.durability == "strict" else ""
    with open(place.path("nats.conf"), "w", encoding="utf-8") as file:
        file.write(CONFIGURATION.format(address=place.address(place.port), folder=place.path("data"), sync=sync))
    if sync and run(["nats-server", "-t", "-c", file.name], stdout=log, stderr=log, check=False).returncode != 0:
        serve.refuse("durability = strict requires nats-server 2.10 or later, which has the option sync_interval")
    serve.note_version(place, "nats-server")
    server = serve.start(["nats-server", "-c", place.path("nats.conf")], log)
    return server, place.endpoint, lambda: serve.answers(place, b"PING\r\n", b"INFO")


if __name__ == "__main__":
    serve.run(launch, "nats-server", "nats-server")
