"""A step that decodes each message and sends its payload back."""

import gc
import importlib
import socket
import struct

msgpack = importlib.import_module("msgpack")  # it has no type stubs

gc.disable()  # no message is part of a cycle
host = socket.socket(fileno=3)
stream = host.makefile("rb")
while length := stream.read(4):
    request = msgpack.unpackb(stream.read(struct.unpack(">I", length)[0]))
    if request["op"] == "open":
        frame = msgpack.packb({"protocol": 1})
    else:
        frame = msgpack.packb({"results": [[{"payload": message["payload"]}] for message in request["messages"]]})
    host.sendall(struct.pack(">I", len(frame)) + frame)
