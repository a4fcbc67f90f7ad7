"""A stateless step gives the same messages, dead letters, warnings and counts on all cores as on one."""

import base64
import json
import os
import re
import shutil
import subprocess
from collections.abc import Sequence
from typing import Any

import bridge

COUNT = 4000
TEXT = "some text " * 8
# Every 500th is invalid. Steps warn of the first case of a kind, so each case differs.
ROWS = [json.dumps({"id": n if n % 500 != 499 else f"bad{n}", "text": TEXT}) for n in range(COUNT)]
VALID = COUNT - COUNT // 500
JSON_SCHEMA = json.dumps({"type": "object", "required": ["id", "text"], "properties": {"id": {"type": "integer"}}})
Steps = list[dict[str, Any]]


class StatelessSteps(bridge.Case):
    def results(self, lines: Sequence[str], ends: dict[str, Any], schemas: dict[str, str], cores: set[int]) -> dict[str, Any]:
        """The schema files change after the first message, before any helper exists."""
        shutil.rmtree(self.folder / "state", ignore_errors=True)
        output = self.write("out", "")
        for name, text in schemas.items():
            self.write(name, text)
        self.write("routes.json", json.dumps({"routes": {"r": ends}}))
        running = bridge.Running(self.folder, ["run", "routes.json", "--drain"], stdin=subprocess.PIPE,
                                 preexec_fn=lambda: os.sched_setaffinity(0, cores))
        self.addCleanup(running.close)
        with running.process.stdin as source:
            source.write(f"{lines[0]}\n".encode())
            source.flush()
            self.until(lambda: output.stat().st_size > 0 or not running.wait_a_moment())
            for name, text in schemas.items():
                self.write(name, text.replace("text", "other"))
            source.write("".join(f"{line}\n" for line in lines[1:]).encode())
        running.end()
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["state"], ledger["received"]), ("completed", len(lines)), running.text)
        letters = self.bridge("dlq", "list", "--json").stdout
        return {
            "messages": [json.loads(line) | {"message_id": 1} for line in output.read_text().splitlines()],
            "errors": sorted(re.findall(r'"error": ?"((?:[^"\\]|\\.)*)"', letters)),
            "warnings": re.findall(r" warning (.*\(logged once\))", running.text),
            "counts": {name: ledger[name] for name in bridge.COUNTERS},
        }

    def on_side(self, side: str, steps: Steps, source_format: str = "lines") -> dict[str, Any]:
        ends: dict[str, Any] = {"input": {"file": {"path": "/dev/stdin", "format": source_format}},
                                "output": {"file": {"path": "out", "format": "envelope"}}}
        ends[side]["steps"] = steps
        return ends

    def assert_as_on_one_core(self, steps: Steps, schemas: dict[str, str], lines: Sequence[str] = ROWS,
                              valid: int = VALID) -> dict[str, Any]:
        cores = os.sched_getaffinity(0)
        for side in ("input", "output"):
            serial = self.results(lines, self.on_side(side, steps), schemas, {min(cores)})
            parallel = self.results(lines, self.on_side(side, steps), schemas, cores)
            self.assertEqual((len(serial["messages"]), len(serial["errors"])), (valid, serial["counts"]["dead_lettered"]))
            for part in ("counts", "errors", "warnings"):
                self.assertEqual(parallel[part], serial[part], side)
            for message, expected in zip(parallel["messages"], serial["messages"], strict=True):
                self.assertEqual(message, expected, side)
        return parallel

    def assert_converts(self, name: str, option: str, file: str, schema: str) -> None:
        steps = [{name: {"to": name, option: file}}, {name: {"to": "json", option: file, "source_types": True}}]
        self.assert_as_on_one_core(steps, {file: schema})

    def assert_reversible(self, step: dict[str, Any], lines: Sequence[str]) -> list[bytes]:
        """Returns the payloads that the step writes on an output."""
        cores = os.sched_getaffinity(0)
        written = self.results(lines, self.on_side("output", [step]), {}, cores)["messages"]
        envelopes = [json.dumps(message) for message in written]
        envelopes.insert(COUNT // 2, json.dumps({"message_id": 1, "payload": "damaged", "metadata": {}}))
        read = self.results(envelopes, self.on_side("input", [step], "envelope"), {}, cores)
        self.assertEqual(len(read["errors"]), 1)
        for message, line in zip(read["messages"], lines, strict=True):
            self.assertEqual(message["payload"], line)
        return [base64.b64decode(message["payload_base64"]) for message in written]

    def test_json_schema(self) -> None:
        step = {"json_schema": {"schema_file": "s.json"}}
        self.assert_as_on_one_core([step], {"s.json": JSON_SCHEMA})
        self.assert_as_on_one_core([step | {"when": "id != 'bad999'", "on_error": "drop"}], {"s.json": JSON_SCHEMA}, valid=VALID + 1)

    def test_transform(self) -> None:
        self.assert_as_on_one_core([{"transform": {"schema_file": "s.json", "validate": False}}], {"s.json": JSON_SCHEMA})

    def test_xml(self) -> None:
        lines = [f"<r{n}><a>{TEXT}</a><b/>{'<a/>' if n >= 2000 else ''}{'<' if n % 500 == 499 else ''}</r{n}>" for n in range(COUNT)]
        steps = [{"xml": {"to": "json", "mixed_content": "group"}}, {"xml": {"to": "xml"}}]
        lines[2000:] = [line.replace("<b/>", f"<p{n}:b/>") for n, line in enumerate(lines[2000:], 2000)]
        [warning] = self.assert_as_on_one_core(steps, {}, lines)["warnings"]
        self.assertIn("p2000:b", warning)

    def test_avro(self) -> None:
        fields = [{"name": "id", "type": "int"}, {"name": "text", "type": "string"}]
        self.assert_converts("avro", "schema_file", "s.avsc", json.dumps({"type": "record", "name": "Row", "fields": fields}))

    def test_protobuf(self) -> None:
        self.assert_converts("protobuf", "schema_file", "s.proto", 'syntax = "proto3"; message Row { int32 id = 1; string text = 2; }')

    def test_copybook(self) -> None:
        self.assert_converts("copybook", "layout_file", "s.cpy", "01 row.\n 05 id PIC 9(6).\n 05 text PIC X(80).\n")

    def test_msgpack(self) -> None:
        steps = [{"types": {"id": "int64"}}, {"msgpack": {"to": "msgpack"}}, {"msgpack": {"to": "json"}}]
        self.assert_as_on_one_core(steps, {})

    def test_compression(self) -> None:
        larger_than_a_helpers_limit = "x" * (9 << 20)
        self.assert_reversible({"compression": {"algorithm": "gzip"}}, [*ROWS[:3000], larger_than_a_helpers_limit, *ROWS[3000:]])

    def test_encryption(self) -> None:
        step = {"encryption": {"key": base64.b64encode(bytes(range(32))).decode(), "key_id": "k", "cipher": "aes256gcm"}}
        nonces = {envelope[4:16] for envelope in self.assert_reversible(step, ROWS)}
        self.assertEqual(len(nonces), COUNT)


if __name__ == "__main__":
    bridge.main()
