"""What each protocol can send, and what its receiver must get.

The rules follow the protocols' limits and docs/components/headers-keys-and-ids.md.
A header rule takes a name and its values, and returns the headers that arrive. Each value that it omits must be counted."""

import base64
import collections.abc
import dataclasses
import datetime
import json
import re

from parts import KIB, Message, compact_json

CHANGE_PREFIX = "mongodb."
SOURCE_PREFIX = "mqb.src."


def is_text(value):
    return value.decode(errors="ignore").encode() == value


def as_text(value):
    return value if is_text(value) else base64.b64encode(value)


def is_document(payload):
    try:
        return isinstance(json.loads(payload.decode()), dict)
    except ValueError:
        return False


def rfc3339(time_ms):
    time = datetime.datetime.fromtimestamp(time_ms // 1000, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S")
    return (f"{time}.{time_ms % 1000:03}".rstrip("0").rstrip(".") + "Z").encode()


def by_name(headers):
    """Only the order of the values of one name is defined."""
    values = {}
    for name, value in headers:
        values.setdefault(name, []).append(value)
    return values


def every_value(name, values):
    return [(name, value) for value in values]


def no_value(name, values):
    return []


def every_text(name, values):
    return [(name, as_text(value)) for value in values]


def last_text(name, values):
    return every_text(name, values[-1:])


def numbered_texts(name, values):
    return [(f"mq_bridge.repeated.{number}.{name}", as_text(value)) for number, value in enumerate(values[:-1])] + last_text(name, values)


def amqp_headers(name, values):
    return [] if name in ("CC", "BCC") else [(name, values[-1])]


def nats_headers(name, values):
    if not re.fullmatch("[!-9;-~]+", name):
        return []
    name = re.sub("^Nats-", "mq_bridge.nats.", name)
    lines = [value for value in map(as_text, values) if not re.search(b"[\r\n\0]", value)]
    return [(name, value) if value else ("mq_bridge.empty", name.encode()) for value in lines]


def mqtt_headers(name, values):
    return [(name, value) for value in map(as_text, values) if len(value) < 64 * KIB and not re.search(b"[\0-\x1f]", value)]


def ibmmq_headers(name, values):
    name = name.replace(".", "_DOT_").replace("-", "_HYPHEN_")
    return [(name, values[-1])] if name.isidentifier() and not name.startswith("JMS") else []


def added_by_kafka(message):
    return [("kafka.key_form", b"bytes")] if message.key and not is_text(message.key) else []


def added_by_capture(message):
    return [("mongodb.operation", b"insert"), ("mongodb.document_id", compact_json(json.loads(message.payload)["_id"]))]


@dataclasses.dataclass(frozen=True)
class Protocol:
    id: str
    title: str
    type: str  # of the endpoint
    header_rule: collections.abc.Callable
    cannot_send: tuple = ()  # ids of parts that the protocol lacks, or on which its server would act
    adds: collections.abc.Callable = lambda _: []  # the headers into which an input turns the protocol's own fields
    fields: tuple = ()  # the headers that an output turns into fields
    time_unit_ms: int | None = None  # of the time that a sender can set
    keeps_time: bool = False  # whether an output sets that time
    max_payload: int = 4096 * KIB
    max_headers: int = 128 * KIB
    needs_document: bool = False
    is_envelope: bool = False
    counts: bool = True


NOT_TEXT = ("binary key", "binary header")
PROTOCOLS = {
    protocol.id: protocol
    for protocol in (
        Protocol("kafka", "Kafka", "kafka", every_value, adds=added_by_kafka, fields=("key", "kafka.key_form"), time_unit_ms=1,
                 keeps_time=True, max_payload=1024 * KIB),
        Protocol("nats", "NATS", "nats", nats_headers, (*NOT_TEXT, "lines", "long", "space", "nats"), max_payload=1024 * KIB,
                 max_headers=64 * KIB),
        Protocol("amqp", "AMQP", "amqp", amqp_headers, ("repeated", "amqp"), fields=("priority",), time_unit_ms=1000, keeps_time=True),
        Protocol("mqtt", "MQTT", "mqtt", mqtt_headers, (*NOT_TEXT, "lines", "long")),
        Protocol("ibmmq", "IBM MQ", "ibmmq", ibmmq_headers, ("repeated", "space", "jms"), adds=lambda _: [("priority", b"0")],
                 fields=("priority",), time_unit_ms=10),
        Protocol("zeromq", "ZeroMQ", "zeromq", no_value),
        Protocol("mongodb", "MongoDB", "mongodb", no_value, adds=added_by_capture, needs_document=True),
        Protocol("mongodb_envelope", "MongoDB envelope", "mongodb", last_text, (*NOT_TEXT, "repeated"), time_unit_ms=1, is_envelope=True),
        Protocol("file", "JSON lines", "file", no_value, needs_document=True, counts=False),
        Protocol("file_envelope", "File envelope", "file", numbered_texts, NOT_TEXT, time_unit_ms=1, is_envelope=True),
        Protocol("ipc", "IPC", "memory", every_text, NOT_TEXT, time_unit_ms=1, is_envelope=True),
    )
}


@dataclasses.dataclass
class Outcome:
    message: Message | None = None  # what the receiver gets
    left_out: int = 0
    cause: str | None = None  # a pattern for the error of its dead letter


def can_send(source, part):
    message = part.message
    if part.id in source.cannot_send or len(message.payload) > source.max_payload:
        return False
    if source.needs_document and not is_document(message.payload):
        return False
    if message.time_ms:
        return source.time_unit_ms is not None
    return source.header_rule is not no_value or (message.key is None and not message.headers)


def as_sent(source, message):
    """The message in the terms of its sender. Without a field, the key and an envelope's time are headers."""
    headers, key, time_ms = list(message.headers), message.key, message.time_ms
    if key is not None and "key" not in source.fields:
        headers, key = [("key", key), *headers], None
    if time_ms:
        time_ms -= time_ms % source.time_unit_ms
    if time_ms and source.is_envelope:
        headers.append(("timestamp", rfc3339(time_ms)))
    return Message(message.payload, headers, key, time_ms)


def headers_in_route(source, target, sent):
    """What the target is asked to carry as headers."""
    headers = [(name, value) for name, value in sent.headers if not name.startswith(SOURCE_PREFIX)]
    if target.is_envelope:  # it stores the route's metadata, in which an input has escaped the names with its own prefix
        headers = [(f"{source.type}.header.{name}" if name.startswith(f"{source.type}.") else name, value) for name, value in headers]
    headers += source.adds(sent)
    if sent.key is not None:
        headers.append(("key", sent.key))
    if sent.time_ms and target.is_envelope and not source.is_envelope:
        headers.append(("timestamp", rfc3339(sent.time_ms)))
    if target.id == "mongodb":  # it applies a captured change
        headers = [(name, value) for name, value in headers if not name.startswith(CHANGE_PREFIX)]
    return headers


def outcome_of(source, target, sent):
    if len(sent.payload) > target.max_payload:
        return Outcome(cause=r"\d+ bytes")
    if target.needs_document and not is_document(sent.payload):
        return Outcome(cause="JSON")
    if sum(len(value) for _, value in sent.headers) > target.max_headers:
        return Outcome(cause="header")
    outcome = Outcome(Message(sent.payload))
    if sent.time_ms and target.keeps_time:
        outcome.message.time_ms = sent.time_ms - sent.time_ms % target.time_unit_ms
    for name, values in by_name(headers_in_route(source, target, sent)).items():
        if name == "key" and name in target.fields:
            outcome.message.key = values[-1]
        elif name not in target.fields and not (name == "timestamp" and target.keeps_time):
            arrived = target.header_rule(name, values)
            outcome.message.headers += arrived
            outcome.left_out += len(values) - len(arrived) if target.counts else 0
    return outcome
