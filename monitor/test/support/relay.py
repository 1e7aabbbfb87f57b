"""A TCP relay on loopback that can delay, edit and drop data, and break connections."""
import asyncio
import socket
import struct
import threading


class Relay:
    """Forwards connections to `endpoint`. Connecting takes one round trip, as in TCP.

    The functions `requests` and `replies` return what to forward in place of the data, or None to close the connection.
    While `silent` is set, nothing passes, not even a close. While `down` is set, new connections are closed at once."""

    def __init__(self, endpoint, rtt_ms=0, requests=bytes, replies=bytes):
        self.requests, self.replies, self.silent, self.down, self.refused = requests, replies, False, False, 0
        prefix, port = endpoint.rsplit(":", 1)
        self.target, self.delay, self.writers, self.tasks, self.accepted = int(port), rtt_ms / 2000, set(), set(), 0
        # This socket keeps the port while the relay is stopped.
        self.reserved = socket.socket()
        self.reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        self.reserved.bind(("127.0.0.1", 0))
        self.port = self.reserved.getsockname()[1]
        self.endpoint = self.tcp = f"{prefix}:{self.port}"
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        self.start()

    def start(self):
        self.listener = self._run(asyncio.start_server(self._serve, "127.0.0.1", self.port, reuse_port=True))

    def stop(self):
        """Refuse new connections, and close the others in an orderly way, as a proxy does when it exits."""
        self._run(self._close(listener=True))

    def disconnect(self):
        """Close all connections in an orderly way."""
        self._run(self._close())

    def reset(self):
        """Reset all connections. New ones work at once."""
        self._run(self._close(reset=True))

    def _run(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result()

    async def _close(self, reset=False, listener=False):
        if listener:
            self.listener.close()
        for writer in self.writers:
            if reset and not writer.is_closing():
                writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            writer.transport.abort()
        self.writers.clear()
        await asyncio.sleep(0)

    async def _serve(self, near_reader, near_writer):
        if self.down:
            self.refused += 1
            return near_writer.close()
        self.accepted += 1
        self.tasks.add(asyncio.current_task())
        self.writers.add(near_writer)
        await asyncio.sleep(2 * self.delay)
        far_reader, far_writer = await asyncio.open_connection("127.0.0.1", self.target)
        self.writers.add(far_writer)
        await asyncio.gather(self._forward(near_reader, far_writer, self.requests),
                             self._forward(far_reader, near_writer, self.replies))

    async def _forward(self, reader, writer, edit):
        try:
            while (data := await reader.read(65536)) and (data := edit(data)) is not None:
                if not self.silent:
                    self.loop.call_later(self.delay, lambda data=data: writer.is_closing() or writer.write(data))
        except OSError:
            pass
        if not self.silent:
            self.loop.call_later(self.delay, writer.close)
