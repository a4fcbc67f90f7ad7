"""Drains messages with ids and metadata through one route."""

import json

import bridge

ID = "01890000-0000-7000-8000-000000000001"
TOMBSTONE = {"mqb.kafka.tombstone": "true"}


class Case(bridge.Case):
    def route(self, step=None, output=None, **options):
        source = {"file": {"path": "in.jsonl", "format": "envelope"}, "steps": [step] if step else []}
        route = {"input": source, "output": output or {"file": {"path": "out.jsonl", "format": "envelope"}}} | options
        self.write("r.json", json.dumps({"routes": {"r": route}}))

    def drain(self, messages, step=None, *, strict=False, code=0, **options):
        """A message is a payload or (payload, metadata). Returns such pairs, and sets `log`, `ledger` and `errors`."""
        self.setUp()
        pairs = [message if isinstance(message, tuple) else (message, {}) for message in messages]
        self.write("in.jsonl", "".join(json.dumps({"message_id": ID, "payload": text, "metadata": meta}) + "\n" for text, meta in pairs))
        self.route(step, **options)
        running = self.start("run", "r.json", "--drain", *["--strict"] * strict)
        self.assert_ended(running, code)
        self.log, self.ledger = running.text, running.ledgers()["r"]
        self.assert_exact(self.ledger)
        letters = json.loads(self.bridge("dlq", "list", "--json").stdout) if self.ledger["dead_lettered"] else []
        self.errors = [letter["error"] for letter in letters]
        path = self.folder / "out.jsonl"
        records = map(json.loads, path.read_text().splitlines() if path.exists() else [])
        return [(record["payload"], record.get("metadata", {})) for record in records]

    def check(self, step=None, code=2, **options):
        self.route(step, **options)
        done = self.bridge("check", "r.json")
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr
