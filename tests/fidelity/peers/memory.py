"""The IPC socket has no client library, so these peers follow the wire format in plugins/memory/README.md."""

import collections
import contextlib
import io
import socket
import struct
import threading
import uuid

from clients import take_all
from parts import Message

from peers import scratch_directory

HELLO = b"\x81\xa7mqb.ack\x01"
ARRAY, MAP, STRING, BYTES = "array", "map", "string", "bytes"
# The MessagePack types that have a length: the first byte, and the number of bytes in the length.
SIZED = {0xDC: (ARRAY, 2), 0xDD: (ARRAY, 4), 0xDE: (MAP, 2), 0xDF: (MAP, 4), 0xD9: (STRING, 1), 0xDA: (STRING, 2), 0xDB: (STRING, 4),
         0xC4: (BYTES, 1), 0xC5: (BYTES, 2), 0xC6: (BYTES, 4)}
start_server = scratch_directory


def head(kind, length):
    return bytes([next(first for first, form in SIZED.items() if form == (kind, 4))]) + struct.pack(">I", length)


def string(value):
    return head(STRING, len(value)) + value


def framed(body):
    return struct.pack(">I", len(body)) + body


def unpack(stream):
    """A map becomes a list of pairs, and a string stays bytes."""
    first = stream.read(1)[0]
    if first in SIZED:
        kind, length = SIZED[first][0], int.from_bytes(stream.read(SIZED[first][1]))
    else:
        kind, length = {0x8: (MAP, first & 15), 0x9: (ARRAY, first & 15), 0xA: (STRING, first & 31), 0xB: (STRING, first & 31)}[first >> 4]
    if kind == MAP:
        return [(unpack(stream).decode(), unpack(stream)) for _ in range(length)]
    return [unpack(stream) for _ in range(length)] if kind == ARRAY else stream.read(length)


class Client:
    def __init__(self, directory, name):
        self.path = str(directory / name)
        self.socket = socket.socket(socket.AF_UNIX)
        self.input = self.output = {"memory": {"topic": f"ipc://{self.path}"}}

    def close(self):
        self.socket.close()


class Sender(Client):
    stores = False
    is_connected = False

    def send(self, message):
        if not self.is_connected:
            self.socket.connect(self.path)
            self.socket.sendall(framed(HELLO))
            self.is_connected = True
        metadata = head(MAP, len(message.headers)) + b"".join(string(name.encode()) + string(value) for name, value in message.headers)
        payload = head(BYTES, len(message.payload)) + message.payload
        self.socket.sendall(framed(head(ARRAY, 1) + head(ARRAY, 3) + string(str(uuid.uuid4()).encode()) + payload + metadata))


class Receiver(Client):
    """A thread serves the output, which would otherwise report a stall."""

    def __init__(self, directory, name):
        super().__init__(directory, name)
        self.arrived = collections.deque()
        self.socket.bind(self.path)
        self.socket.listen()
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        with contextlib.suppress(OSError):  # close() ends accept()
            while True:
                link, _ = self.socket.accept()
                with link, link.makefile("rb") as stream:
                    self.read_batches(link, stream)

    def read_batches(self, link, stream):
        number = 0
        while length := stream.read(4):
            body = stream.read(int.from_bytes(length))
            if body == HELLO:
                link.sendall(framed(HELLO))
                continue
            self.arrived.extend(Message(*fields) for _, *fields in unpack(io.BytesIO(body)))
            number += 1
            link.sendall(framed(b"\x91\xce" + struct.pack(">I", number)))

    def poll(self):
        return take_all(self.arrived)

    def close(self):
        self.socket.shutdown(socket.SHUT_RDWR)
        super().close()
