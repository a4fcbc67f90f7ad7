"""Files through Python's json: JSON lines, and envelopes."""

import base64
import json
import uuid

import rules
from parts import Message, compact_json

from peers import byte_pairs, scratch_directory, text_pairs

start_server = scratch_directory


class Client:
    stores = True
    options = {}

    def __init__(self, directory, name):
        path = directory / f"{name}.jsonl"
        self.file = path.open("a+b", buffering=0)
        self.offset = 0
        self.input = self.output = {"file": {"path": str(path)} | self.options}

    def new_lines(self):
        self.file.seek(self.offset)
        lines = self.file.read().split(b"\n")[:-1]
        self.offset += sum(len(line) + 1 for line in lines)
        return lines

    def close(self):
        self.file.close()


class Sender(Client):
    def send(self, message):
        self.file.write(message.payload + b"\n")


class Receiver(Client):
    def poll(self):
        return [Message(line) for line in self.new_lines()]


class EnvelopeSender(Client):
    options = {"format": "envelope"}

    def send(self, message):
        headers = [pair for name, values in rules.by_name(message.headers).items() for pair in rules.numbered_texts(name, values)]
        envelope = {"message_id": str(uuid.uuid4()), "metadata": dict(text_pairs(headers))}
        if rules.is_text(message.payload):
            envelope["payload"] = message.payload.decode()
        else:
            envelope["payload_base64"] = base64.b64encode(message.payload).decode()
        self.file.write(compact_json(envelope) + b"\n")


class EnvelopeReceiver(Client):
    options = {"format": "envelope"}

    def poll(self):
        for envelope in map(json.loads, self.new_lines()):
            payload = envelope["payload"].encode() if "payload" in envelope else base64.b64decode(envelope["payload_base64"])
            yield Message(payload, byte_pairs(envelope.get("metadata", {}).items()))
