"""Writes JSON, including the standard types that the json module refuses."""

import datetime
import decimal
import json
import re
import uuid

from . import _native

# The json module cannot write given digits as a number. A Decimal passes through it as a string with this prefix, which is never output.
_NUMBER_PREFIX = uuid.uuid4().hex
_MARKED_NUMBER = re.compile(f'"{_NUMBER_PREFIX}([^"]+)"')


def _as_string(value: object) -> str:
    if isinstance(value, datetime.date | datetime.time):
        return value.isoformat()
    if isinstance(value, uuid.UUID):
        return str(value)
    if isinstance(value, decimal.Decimal):
        if not value.is_finite():
            raise ValueError(f"JSON has no number for {value!r}")
        return _NUMBER_PREFIX + decimal.Decimal.__str__(value)
    raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")


_encoder = json.JSONEncoder(separators=(",", ":"), allow_nan=False, ensure_ascii=False, default=_as_string)


def encode_json(value: object) -> bytes:
    return _native.format_json(value) or _MARKED_NUMBER.sub(r"\1", _encoder.encode(value)).encode()
