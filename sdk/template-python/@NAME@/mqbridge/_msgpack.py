"""MessagePack without extension types, which the child protocol does not use."""

import struct
from typing import Any

_HEADER = struct.Struct(">BI")
_CONSTANTS = {0xC0: None, 0xC2: False, 0xC3: True}
# The number behind each marker, which is a value or a length.
_NUMBERS = {
    first + offset: (kind, struct.Struct(">" + code))
    for first, kind, codes in (
        (0xC4, "bin", "BHI"),
        (0xCA, "number", "fdBHIQbhiq"),
        (0xD9, "str", "BHI"),
        (0xDC, "array", "HI"),
        (0xDE, "map", "HI"),
    )
    for offset, code in enumerate(codes)
}


class Encoded(bytes):
    """A value that is MessagePack already."""


def encode(value: object) -> bytes:
    if isinstance(value, str):
        text = value.encode(errors="surrogateescape")
        return (bytes([0xA0 + len(text)]) if len(text) < 32 else _HEADER.pack(0xDB, len(text))) + text
    if isinstance(value, bytes):
        return value if isinstance(value, Encoded) else _HEADER.pack(0xC6, len(value)) + value
    if isinstance(value, dict):
        return _HEADER.pack(0xDF, len(value)) + b"".join([encode(key) + encode(item) for key, item in value.items()])
    if isinstance(value, list):
        return _HEADER.pack(0xDD, len(value)) + b"".join(map(encode, value))
    if value is None:
        return b"\xc0"
    if isinstance(value, bool):
        return b"\xc3" if value else b"\xc2"
    return struct.pack(">Bq", 0xD3, value) if isinstance(value, int) else struct.pack(">Bd", 0xCB, value)


def decode(data: bytes) -> Any:
    try:
        value, end = _decode_at(data, 0)
    except (LookupError, TypeError, RecursionError, struct.error) as error:
        raise ValueError("the frame is not valid MessagePack") from error
    if end != len(data):
        raise ValueError("the frame and its MessagePack value have different lengths")
    return value


def _decode_at(data: bytes, at: int) -> tuple[Any, int]:
    marker = data[at]
    at += 1
    if marker < 0x80 or marker >= 0xE0:
        return (marker if marker < 0x80 else marker - 256), at
    if marker < 0xA0:
        kind, number = "map" if marker < 0x90 else "array", marker & 0x0F
    elif marker < 0xC0:
        kind, number = "str", marker & 0x1F
    elif marker in _CONSTANTS:
        return _CONSTANTS[marker], at
    else:
        kind, layout = _NUMBERS[marker]
        (number,) = layout.unpack_from(data, at)
        at += layout.size
    if kind == "str":
        return data[at : at + number].decode(errors="surrogateescape"), at + number
    if kind == "bin":
        return data[at : at + number], at + number
    if kind == "number":
        return number, at
    items = []
    for _ in range(2 * number if kind == "map" else number):
        item, at = _decode_at(data, at)
        items.append(item)
    return (dict(zip(items[::2], items[1::2], strict=True)) if kind == "map" else items), at
