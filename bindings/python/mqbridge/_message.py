"""Messages, and their form in the native module."""

import json
import uuid
from collections.abc import Iterable, Mapping
from typing import Any

from . import _native
from ._json import encode_json

Parts = list[bytes | None]  # the payload, the metadata block and the id of each message


class Message:
    """A payload with metadata and an id. It owns its data, so it stays valid after its batch."""

    __slots__ = ("_block", "_id", "_metadata", "_payload")
    _payload: bytes | None
    _block: bytes
    _id: bytes
    _metadata: dict[str, str] | None  # once it has been asked for

    def __init__(self, payload: bytes | str, metadata: Mapping[str, str] | None = None, id: str | None = None) -> None:
        """An id that is not a UUID or a number is hashed. Without one, the route assigns it."""
        self._payload, self._block, self._id = _as_bytes(payload), b"", b"" if id is None else _native.id_bytes(id)
        self._metadata = dict(metadata) if metadata else None

    @classmethod
    def from_json(cls, data: Any, metadata: Mapping[str, str] | None = None, id: str | None = None) -> "Message":
        return cls(encode_json(data), metadata, id)

    @property
    def payload(self) -> bytes:
        """Empty for a tombstone."""
        return self._payload or b""

    @property
    def is_tombstone(self) -> bool:
        return self._payload is None

    @property
    def metadata(self) -> dict[str, str]:
        """Changes to it are sent with the message. Entries that are not changed keep their types."""
        if self._metadata is None:
            self._metadata = _decode(self._block)
        return self._metadata

    @property
    def id(self) -> str | None:
        return str(uuid.UUID(bytes=self._id)) if self._id else None

    def text(self) -> str:
        return self.payload.decode()

    def json(self) -> Any:
        value = _native.parse_json(self._payload or b"")
        return json.loads(self.text().removeprefix("\ufeff")) if value is ... else value

    def with_payload(self, payload: bytes | str) -> "Message":
        """A copy with the same metadata and id."""
        copy = Message.__new__(Message)
        copy._payload, copy._block, copy._id = _as_bytes(payload), self._block, self._id
        copy._metadata = None if self._metadata is None else self._metadata.copy()
        return copy

    def with_json(self, data: Any) -> "Message":
        return self.with_payload(encode_json(data))

    def __repr__(self) -> str:
        return f"Message({self._payload!r}, {self.metadata!r}, id={self.id!r})"


def _as_bytes(payload: object) -> bytes:
    if type(payload) is bytes:
        return payload
    if isinstance(payload, str):
        return payload.encode()
    if isinstance(payload, bytes | bytearray | memoryview):
        return bytes(payload)
    raise TypeError(f"a payload must be bytes or str, not {type(payload).__name__}; for JSON use from_json or with_json")


def _decode(block: bytes) -> dict[str, str]:
    entries = _native.metadata_entries(block) if block else ()
    return {key.decode(errors="surrogateescape"): value.decode(errors="surrogateescape") for key, value in entries}


def _encode(text: object) -> bytes:
    if not isinstance(text, str):
        raise TypeError(f"metadata keys and values must be str, not {type(text).__name__}")
    return text.encode(errors="surrogateescape")


def _block_of(message: Message, wanted: dict[str, str]) -> bytes:
    before = _decode(message._block)
    if before == wanted:
        return message._block
    changes: list[tuple[bytes, bytes | None]] = [(_encode(key), None) for key in before if key not in wanted]
    changes += [(_encode(key), _encode(value)) for key, value in wanted.items() if key not in before or before[key] != value]
    return _native.edit_metadata(message._block, changes)


def parts_of(message: Message) -> tuple[bytes | None, bytes, bytes]:
    return message._payload, message._block if message._metadata is None else _block_of(message, message._metadata), message._id


def pack(messages: Iterable[Message]) -> Parts:
    return [part for message in messages for part in parts_of(message)]


def unpack(parts: Parts) -> list[Message]:
    return _native.make_messages(Message, parts)


def as_message(value: object, like: Message | None = None) -> Message:
    """Bytes and str are the payload, and any other value is JSON. It gets the metadata and the id of `like`."""
    if isinstance(value, Message):
        return value
    try:
        payload = _as_bytes(value if isinstance(value, bytes | str | bytearray | memoryview) else encode_json(value))
    except TypeError as error:
        raise TypeError(f"expected a Message, bytes, str or a JSON value: {error}") from None
    return Message(payload) if like is None else like.with_payload(payload)
