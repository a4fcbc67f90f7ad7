"""AMQP 1.0 frames and message sections."""

import struct
import types

import proton

SASL_HEADER = b"AMQP\x03\x01\x00\x00"
AMQP_HEADER = b"AMQP\x00\x01\x00\x00"
HEARTBEAT = b"\x00\x00\x00\x08\x02\x00\x00\x00"
MAX_FRAME_SIZE = 65536

ERROR, ACCEPTED, REJECTED, RELEASED, MODIFIED = 0x1D, 0x24, 0x25, 0x26, 0x27
HEADER, ANNOTATIONS, PROPERTIES, APPLICATION_PROPERTIES, DATA, VALUE = 0x70, 0x72, 0x73, 0x74, 0x75, 0x77

PERFORMATIVES = {
    "open": (0x10, "container_id hostname max_frame_size channel_max idle_timeout out_locales in_locales offered desired properties"),
    "begin": (0x11, "remote_channel next_outgoing_id incoming_window outgoing_window handle_max offered desired properties"),
    "attach": (
        0x12,
        "name handle is_receiver send_mode receive_mode source target unsettled incomplete "
        "delivery_count max_message_size offered desired properties",
    ),
    "flow": (
        0x13,
        "next_incoming_id incoming_window next_outgoing_id outgoing_window handle delivery_count credit available drain echo properties",
    ),
    "transfer": (0x14, "handle delivery_id tag format settled more receive_mode state resume aborted batchable"),
    "disposition": (0x15, "is_receiver first last settled state batchable"),
    "detach": (0x16, "handle closed error"),
    "end": (0x17, "error"),
    "close": (0x18, "error"),
    "sasl_mechanisms": (0x40, "mechanisms"),
    "sasl_init": (0x41, "mechanism response hostname"),
    "sasl_outcome": (0x44, "code data"),
}
KINDS = {code: kind for kind, (code, _) in PERFORMATIVES.items()}


def described(code, *fields):
    return proton.Described(proton.ulong(code), list(fields))


def error(condition, description):
    return described(ERROR, proton.symbol(condition), description, {})


def field(composite, index):
    """Of a described list, which may be null or omit its last fields."""
    return composite.value[index] if composite and index < len(composite.value) else None


def encode(code, value):
    """A described value. It keeps the trailing nulls of a list, as Service Bus does."""
    data = proton.Data()
    data.put_object(value)
    return bytes([0x00, 0x53, code]) + data.encode()


def decode(encoded):
    """The first value, and the bytes that follow it."""
    data = proton.Data()
    size = data.decode(encoded)
    data.rewind()
    data.next()
    return data.get_object(), encoded[size:]


def encode_frame(kind, channel, payload, fields):
    """A plain int is a uint."""
    code, names = PERFORMATIVES[kind]
    values = [fields.get(name) for name in names.split()]
    body = encode(code, [proton.uint(value) if type(value) is int else value for value in values]) + payload
    return struct.pack(">IBBH", 8 + len(body), 2, kind.startswith("sasl"), channel) + body


def decode_frame(encoded):
    """An object with the performative's fields, `kind`, `channel` and `payload`."""
    _, offset, _, channel = struct.unpack_from(">IBBH", encoded)
    performative, payload = decode(encoded[4 * offset :])
    kind = KINDS[performative.descriptor]
    fields = {name: field(performative, index) for index, name in enumerate(PERFORMATIVES[kind][1].split())}
    return types.SimpleNamespace(kind=kind, channel=channel, payload=payload, **fields)


def bare_message(encoded):
    """Removes the header and the annotations."""
    while True:
        section, rest = decode(encoded)
        if section.descriptor >= PROPERTIES:
            return encoded
        encoded = rest


def decode_message(encoded):
    message = proton.Message()
    message.decode(encoded)
    return message
