"""Adds a round trip to a connection without limiting its throughput."""

import contextlib
import queue
import socket
import threading
import time

MAX_HELD_BYTES = 4 << 20  # in each direction


class Lane:
    """One direction. An empty piece is the end of the stream. The lane owns duplicates of both sockets."""

    def __init__(self, source, target, delay):
        self._pieces = queue.SimpleQueue()
        self._room = threading.Condition()
        self._held_bytes = 0
        self._is_broken = False
        threading.Thread(target=self._read, args=(source.dup(), delay), daemon=True).start()
        threading.Thread(target=self._write, args=(target.dup(),), daemon=True).start()

    def _read(self, source, delay):
        with source, contextlib.suppress(OSError):
            while not self._is_broken and (data := source.recv(1 << 18)):
                self._pieces.put((time.monotonic() + delay, data))
                with self._room:
                    self._held_bytes += len(data)
                    self._room.wait_for(lambda: self._is_broken or self._held_bytes < MAX_HELD_BYTES)
                time.sleep(0.001)  # joins small writes
        self._pieces.put((time.monotonic() + delay, b""))

    def _next_due(self):
        due, data = self._pieces.get()
        time.sleep(max(0, due - time.monotonic()))
        return data

    def _write(self, target):
        with target, contextlib.suppress(OSError):
            while data := self._next_due():
                target.sendall(data)
                with self._room:
                    self._held_bytes -= len(data)
                    self._room.notify()
            target.shutdown(socket.SHUT_WR)
        with self._room:
            self._is_broken = True
            self._room.notify()


def distant(connection, round_trip):
    """A socket to use in place of `connection`, `round_trip` seconds away. Shutting `connection` down loses what is on the way to it."""
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        near = socket.create_connection(listener.getsockname())
        far, _ = listener.accept()
    with far:
        for end in (near, far):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        Lane(far, connection, round_trip / 2)
        Lane(connection, far, round_trip / 2)
    return near
