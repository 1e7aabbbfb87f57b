#!/usr/bin/env python3
"""beanstalkd.py: a beanstalkd server for one run. By default it keeps its jobs only in memory."""

from collections.abc import Callable
from subprocess import Popen
from typing import IO

import serve

ITEM_MAX_BYTES = 1 << 20


def launch(place: serve.Place, log: IO[bytes]) -> tuple[Popen[bytes], str, Callable[[], bool]]:
    binlog = {"process": ["-b", place.folder], "strict": ["-b", place.folder, "-f0"]}.get(place.durability, [])
    serve.note_version(place, "beanstalkd", "-v")
    server = serve.start(["beanstalkd", "-l", place.host, "-p", str(place.port), "-z", str(ITEM_MAX_BYTES), *binlog], log)
    return server, place.endpoint, lambda: serve.answers(place, b"list-tube-used\r\n", b"USING")


if __name__ == "__main__":
    serve.run(launch, "beanstalkd", "beanstalkd")
