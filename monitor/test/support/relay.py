"""A TCP relay on loopback that can delay, throttle, edit and drop data, and break connections."""
import asyncio
import socket
import struct
import threading

UP, DOWN = 0, 1
PACKET_BYTES = 2900


class Relay:
    """Forwards connections to `endpoint`. Connecting takes one round trip, as in TCP.

    The functions `requests` and `replies` return what to forward in place of the data, or None to close the connection.
    While `silent` is set, nothing passes, not even a close. While `down` is set, new connections are closed at once.
    With `bytes_per_second`, all connections share that bandwidth in each direction, behind one unlimited FIFO buffer.
    `carried` counts the bytes that have been delivered UP, to the server, and DOWN."""

    def __init__(self, endpoint, rtt_ms=0, requests=bytes, replies=bytes, bytes_per_second=None):
        self.bytes_per_second, self.carried, self.busy_until = bytes_per_second, [0, 0], [0, 0]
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
        await asyncio.gather(self._forward(near_reader, far_writer, self.requests, UP),
                             self._forward(far_reader, near_writer, self.replies, DOWN))

    def _arrival(self, direction, size):
        """Return the time at which `size` more bytes leave the relay. Times strictly increase, because asyncio may reorder
        callbacks that are due at the same time."""
        duration = size / self.bytes_per_second if self.bytes_per_second else 0
        self.busy_until[direction] = max(self.busy_until[direction] + 1e-6, self.loop.time()) + duration
        return self.busy_until[direction] + self.delay

    def _deliver(self, writer, direction, data):
        if not writer.is_closing():
            self.carried[direction] += len(data)
            writer.write(data)

    async def _forward(self, reader, writer, edit, direction):
        try:
            while (data := await reader.read(65536)) and (data := edit(data)) is not None:
                step = PACKET_BYTES if self.bytes_per_second else len(data) + 1
                for at in range(0, 0 if self.silent else len(data), step):
                    packet = data[at:at + step]
                    self.loop.call_at(self._arrival(direction, len(packet)), self._deliver, writer, direction, packet)
        except OSError:
            pass
        if not self.silent:
            self.loop.call_at(self._arrival(direction, 0), writer.close)
