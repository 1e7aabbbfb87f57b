"""The locker of program_call.ini. It only calls the harness."""
import os
import socket


def call() -> bytes:
    with socket.socket(socket.AF_UNIX) as harness:
        harness.connect(os.environ["DMONITOR_ENGINE_SOCKET"])
        harness.sendall(b"\n")
        return harness.makefile("rb").readline().strip()


while call():
    call()
