"""A disk with a volatile write cache, which QEMU reaches through the Network Block Device protocol on a Unix socket."""
import collections
import contextlib
import os
import socket
import struct
import subprocess
import threading

SIZE_BYTES = 512 << 20
SECTOR_BYTES = 1024  # ext4 itself does not survive a torn superblock, which has this size
OPTION_EXPORT_NAME, OPTION_REPLY, OPTION_UNSUPPORTED = 1, 0x3e889045565a9, 1 << 31 | 1
HAS_FLAGS, SEND_FLUSH = 1, 4
READ, WRITE, FLUSH, REPLY = 0, 1, 3, 0x67446698


class Disk:
    """Writes go to the image at once. `unflushed` keeps each sector's earlier versions since the last flush, to undo them."""

    def __init__(self, path, file_system):
        self.image = os.open(path, os.O_RDWR | os.O_CREAT)
        os.ftruncate(self.image, SIZE_BYTES)
        subprocess.run([f"mkfs.{file_system}", "-q", "-b", "4096" if file_system == "ext4" else "size=4096", path], check=True)
        self.listener = socket.create_server(path + ".socket", family=socket.AF_UNIX)
        self.listener.settimeout(120)
        self.drive = f"file=nbd:unix:{path}.socket,format=raw,if=virtio,cache=writeback"

    def power_on(self):
        self.unflushed = collections.defaultdict(list)
        self.flushes_left = None  # once set, the disk completes only this many more flushes that have data to write
        self.stalled = False  # a flush is pending, and will never complete
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def power_off(self, choose):
        """Call this after QEMU has exited. `choose` selects the surviving version of each unflushed sector from a list, oldest
        first. Returns the number of sectors that lost a write."""
        self.thread.join()
        lost = 0
        for offset, older in self.unflushed.items():
            newest = os.pread(self.image, SECTOR_BYTES, offset)
            survivor = choose([*older, newest])
            os.pwrite(self.image, survivor, offset)
            lost += survivor != newest
        return lost

    def serve(self):
        # A short read raises struct.error when QEMU is killed.
        with contextlib.suppress(ConnectionError, struct.error), self.listener.accept()[0] as peer, peer.makefile("rb") as stream:
            negotiate(peer, stream)
            while True:
                _, _, command, handle, offset, length = struct.unpack(">IHHQQI", stream.read(28))
                if command == WRITE:
                    self.write(offset, *struct.unpack(f"{length}s", stream.read(length)))
                elif command == FLUSH and not self.flush():
                    stream.read()
                    return
                peer.sendall(struct.pack(">IIQ", REPLY, 0, handle) + os.pread(self.image, length * (command == READ), offset))

    def write(self, offset, data):
        for sector in range(offset - offset % SECTOR_BYTES, offset + len(data), SECTOR_BYTES):
            self.unflushed[sector].append(os.pread(self.image, SECTOR_BYTES, sector))
        os.pwrite(self.image, data, offset)

    def flush(self):
        """Return whether the flush completes."""
        if self.flushes_left is not None and any(older[0] != os.pread(self.image, SECTOR_BYTES, offset)
                                                 for offset, older in self.unflushed.items()):
            self.stalled = self.flushes_left == 0
            self.flushes_left -= 1
        if not self.stalled:
            self.unflushed.clear()
        return not self.stalled


def negotiate(peer, stream):
    """Perform the "fixed newstyle" handshake, and refuse all extensions."""
    peer.sendall(b"NBDMAGICIHAVEOPT\0\1")
    stream.read(4)
    while True:
        _, option, length = struct.unpack(">QII", stream.read(16))
        stream.read(length)
        if option == OPTION_EXPORT_NAME:
            break
        peer.sendall(struct.pack(">QIII", OPTION_REPLY, option, OPTION_UNSUPPORTED, 0))
    peer.sendall(struct.pack(">QH", SIZE_BYTES, HAS_FLAGS | SEND_FLUSH) + bytes(124))
