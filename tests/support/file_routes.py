"""A base for tests that drain one file into another, and read the output, the warnings and the dead letters."""

import json
import pathlib

import bridge

GROUP = {"group": "g"}
BESIDE = GROUP | {"position_in_state_dir": False}  # the position of `in` is then in `in.g.offset`


def saved_offset(folder: pathlib.Path, state: str = "state") -> int:
    """The position of the only file input that keeps one in the state directory, or 0."""
    paths = list(folder.glob(f"{state}/**/*.offset"))
    assert len(paths) <= 1, paths
    return int(paths[0].read_text() or 0) if paths else 0


class Files(bridge.Case):
    def routes(self, source, target=None, **more):
        """The input reads envelopes unless it has a format. Each drain replaces its file, so it resumes only on request."""
        defaults = {"path": "in", "format": "envelope"} | ({} if source.keys() & {"group", "mode"} else {"resume": False})
        route = {"input": {"file": defaults | source}, "output": {"file": {"path": "out", "format": "lines"} | (target or {})}}
        return self.write("r.json", json.dumps({"routes": {"r": route | more}}))

    def drain(self, content, source, target=None, keep=False):
        """The text of the output. The log is in self.log and the ledger in self.ledger."""
        (self.folder / "in").write_bytes(content.encode() if isinstance(content, str) else content)
        if not keep:
            (self.folder / "out").unlink(missing_ok=True)
        running = self.start("run", "--drain", self.routes(source, target))
        self.code, self.log, self.ledger = running.end(), running.text, running.ledgers()["r"]
        self.assert_exact(self.ledger)
        return self.output()

    def output(self):
        return (self.folder / "out").read_bytes().decode() if (self.folder / "out").exists() else ""

    def rows(self):
        return [json.loads(line) for line in self.output().split("\n")[:-1]]

    def read(self, content, format="csv", **options):
        self.drain(content, {"format": format} | options)
        return self.rows()

    def warnings(self):
        return [line for line in self.log.splitlines() if "warn" in line.lower() and "file " in line]

    def assert_warns(self, *parts):
        self.assertEqual(len([line for line in self.warnings() if all(part in line for part in parts)]), 1, self.log)

    def letters(self):
        return self.bridge("dlq", "list", "--json").stdout

    def assert_rejected(self, count, *parts):
        self.assertEqual(self.ledger["dead_lettered"], count, self.log)
        for part in parts:
            self.assertIn(json.dumps(part, ensure_ascii=False)[1:-1], self.letters())
