"""The seeded messages of the matrix. Each has one part that is hard to carry, and a payload that tells it from the others."""

import dataclasses
import json
import random
import string
import time

KIB = 1024
PREFIXES = ("amqp", "kafka", "mqtt", "nats", "zeromq")


@dataclasses.dataclass
class Message:
    payload: bytes
    headers: list = dataclasses.field(default_factory=list)  # pairs of a name and bytes
    key: bytes | None = None
    time_ms: int | None = None


@dataclasses.dataclass
class Part:
    id: str
    title: str
    message: Message


def compact_json(value):
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False).encode()


def all_parts(seed):
    generator = random.Random(seed)
    parts = []

    def text(size=12):
        return "".join(generator.choices(string.ascii_letters, k=size)).encode()

    def binary(size=12):
        return b"\xff\0" + generator.randbytes(size)

    def add(id, title, payload=None, size=0, **more):
        document = compact_json({"_id": id, "text": "€" + text(64).decode() * (size // 64 + 1)})
        parts.append(Part(id, title, Message(document if payload is None else payload, **more)))

    add("json", "JSON payload")
    add("empty payload", "Empty payload", b"")
    add("binary payload", "Binary payload", binary(4 * KIB))
    add("large", "JSON payload of 512 KiB", size=512 * KIB)
    add("larger", "JSON payload of 2 MiB", size=2048 * KIB)
    add("key", "Key", key=text())
    add("empty key", "Empty key", key=b"")
    add("binary key", "Binary key", key=binary())
    an_hour_ago = int(time.time()) - 3600  # well within the retention of a Kafka topic
    add("time", "Time", time_ms=an_hour_ago * 1000 + generator.randrange(11, 1000))
    add("header", "Header in UTF-8", headers=[("name", "Zoë <&> ".encode() + text())])
    add("empty header", "Empty header", headers=[("blank", b""), ("next", text()), ("last", b"")])
    add("binary header", "Binary header", headers=[("digest", binary())])
    add("repeated", "Repeated header", headers=[("word", text()), ("other", text()), ("word", text()), ("word", text())])
    add("lines", "Header of two lines", headers=[("stack", text() + b"\n" + text())])
    add("long", "Header of 80 KiB", headers=[("token", text(80) * KIB)])
    add("space", "Header `two words`", headers=[("two words", text())])
    add("punctuation", "Header `x-trace.id`", headers=[("x-trace.id", text())])
    add("prefix", "Header `PROTOCOL.origin`", headers=[(f"{prefix}.origin", text()) for prefix in PREFIXES])
    add("nats", "Header `Nats-Schedule`", headers=[("Nats-Schedule", b"@hourly")])
    add("amqp", "Header `CC`", headers=[("CC", text())])
    add("jms", "Header `JMSOrigin`", headers=[("JMSOrigin", text())])
    add("source", "Header `mqb.src.topic`", headers=[("mqb.src.topic", text())])
    return parts
