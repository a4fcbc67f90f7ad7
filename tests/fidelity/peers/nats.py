"""JetStream through nats-py. Its headers are a dict, so repeated ones need an object with items(), and the stored block."""

import base64
import types

import bridge
from clients import nats
from parts import Message

from peers import text_pairs

start_server = nats.start_server


class Client(nats.Client):
    def __init__(self, server, name):
        super().__init__(server)
        self.name = name
        self.streams = self.link.jetstream(timeout=bridge.PATIENCE)
        self.runner.run(self.streams.add_stream(name=name, subjects=[name]))
        self.input = self.output = {"nats": {"url": server.url(), "stream": name, "subject": name}}


class Sender(Client):
    stores = True

    def send(self, message):
        headers = types.SimpleNamespace(items=lambda: text_pairs(message.headers)) if message.headers else None
        reply = self.runner.run(self.link.request(self.name, message.payload, timeout=bridge.PATIENCE, headers=headers))
        assert b'"error"' not in reply.data, reply.data


class Receiver(Client):
    sequence = 0

    def poll(self):
        last = self.runner.run(self.streams.stream_info(self.name)).state.last_seq
        while self.sequence < last:
            self.sequence += 1
            stored = self.runner.run(self.streams.get_msg(self.name, self.sequence))
            lines = [line.partition(b":") for line in base64.b64decode(stored.hdrs or "").split(b"\r\n")[1:] if line]
            yield Message(stored.data or b"", [(name.decode(), value.strip()) for name, _, value in lines])
