"""The option `on_delete` of the outputs with `format: whole`."""

import json
from collections.abc import Callable
from typing import Any

from message_case import TOMBSTONE
from routes import Case, file

CHANGES: list[tuple[str, str, dict[str, str]]] = [
    ("a", "1", {}),
    ("b", "2", {}),
    ("a", "", TOMBSTONE),
    ("never", "", TOMBSTONE),
    ("c", "3", {}),
    ("c", "{}", {"postgres.operation": "delete"}),
    ("b", "", TOMBSTONE),
    ("b", "4", {}),
    ("empty", "", {}),
]
RESULTS = {
    "delete": {"b": b"4", "empty": b""},
    "ignore": {"a": b"1", "b": b"4", "c": b"3", "empty": b""},
    "unset": {"a": b"1", "b": b"4", "c": b"3", "empty": b""},
}


def assert_policies(case: Case, output: Callable[..., dict[str, Any]], content: Callable[[str], dict[str, bytes]]) -> None:
    """`output` gets a directory and options, and names each file by the metadata `key`."""
    envelopes = (
        {"message_id": str(number), "payload": payload, "metadata": {"key": key} | metadata}
        for number, (key, payload, metadata) in enumerate(CHANGES, start=1)
    )
    source = file(case.write("changes", "".join(json.dumps(envelope) + "\n" for envelope in envelopes)), format="envelope_text")
    for policy, expected in RESULTS.items():
        options = {} if policy == "unset" else {"on_delete": policy}
        running = case.drain(source, output(policy, **options), 3 if policy == "unset" else 0, require=["ordered"])
        case.assertEqual(content(policy), expected)
        case.assertEqual(len(case.dead_letters(running)), 4 if policy == "unset" else 0)
