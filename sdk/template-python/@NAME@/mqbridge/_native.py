"""What messages need from the binding's native module, in Python. A metadata block is a marshalled map with typed values."""

import marshal
import re
import uuid
from typing import Any, TypeVar

Instance = TypeVar("Instance")

_UUID = r"(?:[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})"
_UUID_FORMS = re.compile(r"(urn:uuid:)?(" + _UUID + r"|\{" + _UUID + r"\}|[0-9a-fA-F]{32})")
_NUMBER = re.compile(r"0[xX]0*([0-9a-fA-F]{1,32})|\+?0*([0-9]{1,39})")


def block_of(metadata: dict[str, object] | None) -> bytes:
    return marshal.dumps(metadata) if metadata else b""


def metadata_of(block: bytes) -> dict[str, object]:
    metadata: dict[str, object] = marshal.loads(block) if block else {}
    return metadata


def make_messages(kind: type[Instance], parts: list[bytes | None]) -> list[Instance]:
    messages = []
    for at in range(0, len(parts), 3):
        message: Any = object.__new__(kind)
        message._payload, message._block, message._id = parts[at : at + 3]
        message._metadata = None
        messages.append(message)
    return messages


def _bytes_form(value: object) -> bytes:
    if isinstance(value, str):
        return value.encode(errors="surrogateescape")
    if isinstance(value, bytes):
        return value
    return b"" if value is None else str(value).lower().removesuffix(".0").encode()


def metadata_entries(block: bytes) -> list[tuple[bytes, bytes]]:
    return [(_bytes_form(key), _bytes_form(value)) for key, value in metadata_of(block).items()]


def edit_metadata(block: bytes, changes: list[tuple[bytes, bytes | None]]) -> bytes:
    metadata = metadata_of(block)
    for key, value in changes:
        name = key.decode(errors="surrogateescape")
        if value is None:
            del metadata[name]
            continue
        try:
            metadata[name] = value.decode()
        except UnicodeDecodeError:
            metadata[name] = value
    return block_of(metadata)


def id_bytes(given: object) -> bytes:
    """The host's rule: a UUID or a number of 128 bits is taken as it is, and other text is hashed with FNV-1a."""
    text = given.decode(errors="surrogateescape") if isinstance(given, bytes | bytearray) else given
    if not isinstance(text, str):
        raise TypeError("a message id must be str")
    if _UUID_FORMS.fullmatch(text):
        return uuid.UUID(text).bytes
    if digits := _NUMBER.fullmatch(text):
        number = int(digits[1], 16) if digits[1] else int(digits[2])
        if number < 2**128:
            return number.to_bytes(16, "big")
    number = 0x6C62272E07BB014262B821756295C58D
    for byte in _bytes_form(text):
        number = (number ^ byte) * (2**88 + 0x13B) % 2**128
    return number.to_bytes(16, "big")


def parse_json(text: bytes) -> object:
    """Leaves every text to the json module."""
    return ...


def format_json(value: object) -> bytes | None:
    """Leaves every value to the json module."""
    return None
