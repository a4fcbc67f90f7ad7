"""Runs payloads through a format middleware."""

import base64
import dataclasses
import json
import pathlib
import re
import uuid
from collections.abc import Sequence
from typing import Any

import web
import yaml
from routes import file

Payload = str | bytes


@dataclasses.dataclass
class Rejected:
    reason: str


def as_bytes(payload: Payload) -> bytes:
    return payload.encode() if isinstance(payload, str) else payload


class Case(web.Case):
    middleware: str

    def step(self, endpoint: dict[str, Any], **options: Any) -> dict[str, Any]:
        return endpoint | {"steps": [{self.middleware: options}]}

    def convert(self, payloads: Sequence[Payload], side: str = "input", **options: Any) -> list[bytes | Rejected | None]:
        """One result for each payload; None if it was dropped. Sets `self.log`."""
        envelopes = [{"message_id": n + 1, "payload": list(as_bytes(payload)), "metadata": {}} for n, payload in enumerate(payloads)]
        self.write("in", "".join(json.dumps(envelope) + "\n" for envelope in envelopes))
        self.write("out", "")
        ends = {"input": file("in", format="envelope"), "output": file("out", format="envelope")}
        ends[side] = self.step(ends[side], **options)
        running = self.host("--drain", r=ends)
        running.end()
        self.log = running.text
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["state"], ledger["received"]), ("completed", len(payloads)), self.log)

        results: list[bytes | Rejected | None] = [None] * len(payloads)
        for message in self.messages():
            payload = base64.b64decode(message["payload_base64"]) if "payload_base64" in message else as_bytes(message["payload"])
            results[uuid.UUID(message["message_id"]).int - 1] = payload
        if ledger["dead_lettered"]:
            letters = sorted(self.dead_letters(running), key=lambda letter: letter["id"])
            missing = [n for n, result in enumerate(results) if result is None]
            for n, letter in zip(missing, letters, strict=True):
                results[n] = Rejected(letter["error"])
        return results

    def assert_converts(self, rows: Sequence[tuple[Payload, Payload | Rejected]], **options: Any) -> None:
        """Each row has a payload, and its result or a part of the reason for its rejection."""
        for (payload, wanted), result in zip(rows, self.convert([row[0] for row in rows], **options), strict=True):
            with self.subTest(payload[:200]):
                if isinstance(wanted, Rejected):
                    assert isinstance(result, Rejected), result
                    self.assertIn(wanted.reason, result.reason)
                else:
                    self.assertEqual(result, as_bytes(wanted))

    def assert_check_reports(self, code: int, text: str, **options: Any) -> None:
        done = self.check(self.step({"static": "x"}, **options), None)
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertIn(text, done.stderr)

    def assert_readme_examples(self) -> None:
        """Runs the table rows that have options, a payload and a result."""
        page = (pathlib.Path(__file__).parents[2] / "plugins" / self.middleware / "README.md").read_text()
        rows = re.findall(r"^\| `(to: .*?)` \| `(.*?)` \| `(.*?)` \|$", page, re.MULTILINE)
        self.assertGreater(len(rows), 3)
        for options, payload, result in rows:
            self.assert_converts([(payload, result)], **yaml.safe_load("{" + options + "}"))
