"""An external engine for regression.py: a queue in a FIFO, whose producer and consumer each compute for every item.

The copy named new.py follows the variables of planted_server.c. With PLANTED_SERIAL, its workers also share a lock for that
fraction of the items, and so cannot compute in parallel."""
import fcntl
import os
import select
import tempfile
import time
from typing import Any

PLANTED = os.environ if os.path.basename(__file__) == "new.py" else {}
ROUNDS, SLEEPS, SLEEP_S, SERIAL = (float(PLANTED.get(f"PLANTED_{name}", 0)) for name in ("ROUNDS", "SLEEPS", "SLEEP_S", "SERIAL"))
BASE_ROUNDS = 3000
BLOCK_ITEMS = 500  # the first items of each block are serial
PIPE_BYTES = 16384


class Client:
    def __init__(self, setup: Any) -> None:
        self.path = os.path.join(tempfile.gettempdir(), setup.name)
        try:
            os.mkfifo(self.path)
        except FileExistsError:
            pass
        self.fd = os.open(self.path, os.O_RDWR)
        fcntl.fcntl(self.fd, fcntl.F_SETPIPE_SZ, PIPE_BYTES)
        self.item_bytes = setup.item_bytes
        self.items = 0

    def compute(self) -> None:
        self.items += 1
        is_serial = self.items % BLOCK_ITEMS < SERIAL * BLOCK_ITEMS
        if is_serial:
            fcntl.flock(self.fd, fcntl.LOCK_EX)
        sum(range(BASE_ROUNDS + int(ROUNDS)))
        if is_serial:
            fcntl.flock(self.fd, fcntl.LOCK_UN)

    def put(self, item: bytes) -> None:
        self.compute()
        os.write(self.fd, item)

    def get(self, timeout: float) -> bytes | None:
        if not select.select([self.fd], [], [], timeout)[0]:
            return None
        item = os.read(self.fd, self.item_bytes)
        self.compute()
        if int(self.items * SLEEPS) > int((self.items - 1) * SLEEPS):
            time.sleep(SLEEP_S)
        return item

    def remove(self) -> None:
        os.remove(self.path)
