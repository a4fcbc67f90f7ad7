"""Crosses formats, compressions and encodings with following, resuming, deleting and moving. The manual's table is the result.

Without MQB_LONG, each combination of a format and a compression has one of the encodings instead of all.
"""

import base64
import itertools
import json
import os
import pathlib
import struct
import subprocess
from dataclasses import dataclass
from functools import cache
from typing import Any

import bridge
from routes import LONG, Case

Options = dict[str, Any]
PAGE = pathlib.Path(os.environ["MQB_TEST_DOCS"]).parent / "plugins/file/README.md"
ENCRYPTION = {"key": base64.b64encode(bytes(range(32))).decode()}
TEXT_FORMATS = ["lines", "jsonl", "json_array", "csv", "tsv", "envelope"]
FORMATS = [*TEXT_FORMATS, "fixed", "rdw", "counted", "whole"]  # `counted` is the format plugin of the tests
STORAGE = {"": "plain", ".gz": "compressed", ".zst": "compressed", ".lz4": "compressed", ".enc": "encrypted"}
ENCODINGS = {"utf-8": b"", "utf-8-sig": b"\xef\xbb\xbf", "utf-16-le": b"\xff\xfe", "windows-1251": b""}  # with the byte order mark
MODES: dict[str, Options] = {"follow": {"resume": False}, "resume": {"resume": True}, "delete": {"delete": True}, "move_to": {}}
FIRST, SECOND = ["яa", "яb"], ["яc", "яd"]


@cache
def compressed(extension: str, content: bytes) -> bytes:
    program = {".gz": "gzip", ".zst": "zstd", ".lz4": "lz4"}[extension]
    return subprocess.run([program, "-c"], input=content, check=True, capture_output=True).stdout


@dataclass(frozen=True)
class Cell:
    format: str
    extension: str
    encoding: str
    is_pattern: bool
    mode: str

    @property
    def name(self) -> str:
        return "_".join([self.format, self.extension[1:], self.encoding, "many" if self.is_pattern else "one", self.mode])

    @property
    def appends(self) -> bool:
        """Whether the second part is appended to the first file, instead of being a new one."""
        removes_file = self.mode == "move_to" or (self.mode == "delete" and self.is_pattern)
        return not removes_file and self.format not in ("json_array", "counted", "whole")

    def route(self) -> Options:
        path = f"{self.name}/" if self.is_pattern else f"{self.name}/a{self.extension}"
        source = {"path": path, "format": self.format} | MODES[self.mode]
        if self.mode == "move_to":
            source["move_to"] = f"{self.name}.done"
        if self.format == "whole" or self.mode == "move_to" or (self.mode == "delete" and self.is_pattern):
            source["stable_for"] = "20ms"
        if self.format == "fixed":
            source["record_bytes"] = 3
        if self.extension == ".enc":
            source["encryption"] = ENCRYPTION
        if self.encoding == "windows-1251":
            source["encoding"] = self.encoding
        return {"input": {"file": source}, "output": {"file": {"path": f"{self.name}.out", "format": "envelope", "fsync": "off"}}}

    def content(self, words: list[str], starts_file: bool) -> bytes:
        if self.format not in TEXT_FORMATS:
            prefix = {"rdw": struct.pack(">HH", 7, 0), "counted": b"\3"}.get(self.format, b"")
            return b"".join(prefix + word.encode() for word in words)
        line = {"jsonl": '"%s"\n', "envelope": '{"message_id":1,"payload":"%s"}\n', "csv": "%s\r\n"}.get(self.format, "%s\n")
        text = json.dumps(words, ensure_ascii=False) if self.format == "json_array" else "".join(line % word for word in words)
        if starts_file and self.format in ("csv", "tsv"):
            text = line % "word" + text
        return (ENCODINGS[self.encoding] if starts_file else b"") + text.encode(self.encoding.removesuffix("-sig"))

    def payloads(self, words: list[str], stored: bytes) -> list[bytes]:
        form = {"jsonl": '"%s"', "json_array": '"%s"', "csv": '{"word":"%s"}', "tsv": '{"word":"%s"}'}.get(self.format, "%s")
        return [stored] if self.format == "whole" else [(form % word).encode() for word in words]


def all_cells() -> list[Cell]:
    cells = []
    for turn, (form, extension) in enumerate(itertools.product(FORMATS, STORAGE)):
        encodings = list(ENCODINGS) if LONG else [list(ENCODINGS)[turn % len(ENCODINGS)]]
        for encoding, is_pattern, mode in itertools.product(encodings if form in TEXT_FORMATS else ["utf-8"], (False, True), MODES):
            cells.append(Cell(form, extension, encoding, is_pattern, mode))
    return cells


def table(works: dict[Cell, bool]) -> str:
    """Formats with the same results share a row. Encodings and the three compressions must not differ."""
    results: dict[tuple[str, str, bool, str], set[bool]] = {}
    for cell, result in works.items():
        results.setdefault((cell.format, STORAGE[cell.extension], cell.is_pattern, cell.mode), set()).add(result)
    assert all(len(found) == 1 for found in results.values()), results
    rows: dict[tuple[str, ...], list[str]] = {}
    for storage, form in itertools.product(dict.fromkeys(STORAGE.values()), FORMATS):
        marks = [{mode: True in results[form, storage, is_pattern, mode] for mode in MODES} for is_pattern in (False, True)]
        columns = [", ".join(mode for mode in MODES if mark[mode]) or "none" for mark in marks]
        rows.setdefault((storage, *columns), []).append("a plugin's" if form == "counted" else f"`{form}`")
    lines = ["| Storage | Format | One file | A pattern or directory |", "|---|---|---|---|"]
    for (storage, *columns), forms in rows.items():
        lines.append("| " + " | ".join([storage, "all" if len(forms) == len(FORMATS) else ", ".join(forms), *columns]) + " |")
    return "\n".join(lines) + "\n"


class Modes(Case):
    def routes_file(self, cells: list[Cell]) -> pathlib.Path:
        return self.write("routes.json", json.dumps({"routes": {cell.name: cell.route() for cell in cells}}))

    def refusals(self, cells: list[Cell]) -> dict[str, str]:
        findings = json.loads(self.bridge("check", "--json", self.routes_file(cells)).stdout)["findings"]
        return {finding["path"].split(".")[1]: finding["text"] for finding in findings if finding["severity"] == "error"}

    def encrypted(self, content: bytes, is_envelope: bool) -> bytes:
        """As the output writes it. A file in a plugin's format is one envelope, without the size before it."""
        name = "sealed-" + content.hex()[:200]
        if not (self.folder / name).exists():
            (self.folder / "clear").write_bytes(content)
            binary = {"format": "fixed", "record_bytes": len(content)}
            self.drain({"file": {"path": "clear"} | binary}, {"file": {"path": name, "encryption": ENCRYPTION} | binary})
        return (self.folder / name).read_bytes()[8 if is_envelope else 0 :]

    def add(self, cell: Cell, words: list[str]) -> list[bytes]:
        """Stores the words, and returns the payloads that they must become."""
        appends = cell.appends and words is SECOND
        content = cell.content(words, not appends)
        if cell.extension == ".enc":
            content = self.encrypted(content, cell.format == "counted")
        elif cell.extension:
            content = compressed(cell.extension, content)
        path = self.folder / cell.name / (("b" if words is SECOND and cell.is_pattern and not appends else "a") + cell.extension)
        path.parent.mkdir(exist_ok=True)
        if appends:
            with path.open("ab") as stored:
                stored.write(content)
        else:
            (self.folder / "staged").write_bytes(content)
            (self.folder / "staged").rename(path)
        return cell.payloads(words, content)

    def delivered(self, cell: Cell) -> list[bytes]:
        envelopes = map(json.loads, self.lines(f"{cell.name}.out"))
        return [base64.b64decode(one["payload_base64"]) if "payload_base64" in one else one["payload"].encode() for one in envelopes]

    def wait_for(self, running: bridge.Running, expected: dict[Cell, list[bytes]]) -> None:
        waiting = set(expected)

        def has_all() -> bool:
            waiting.difference_update([cell for cell in waiting if len(self.delivered(cell)) >= len(expected[cell])])
            return running.wait_a_moment() and not waiting

        try:
            self.until(has_all)
        except AssertionError:
            self.fail({cell.name: [line for line in running.text.splitlines() if cell.name in line] for cell in waiting})

    def run_cells(self, cells: list[Cell], restarts: bool) -> None:
        expected = {cell: self.add(cell, FIRST) for cell in cells}
        running = self.start("run", self.routes_file(cells))
        self.wait_for(running, expected)
        if restarts:
            self.stop(running)
        for cell in cells:
            expected[cell] += self.add(cell, SECOND)
        if restarts:
            running = self.start("run", "routes.json")
        self.wait_for(running, expected)
        self.stop(running)
        for cell in cells:
            with self.subTest(cell.name):
                self.assertEqual(self.delivered(cell), expected[cell])
                if cell.mode == "move_to" or (cell.mode == "delete" and not cell.appends):
                    self.assertEqual(list((self.folder / cell.name).iterdir()), [])
                if cell.mode == "move_to":
                    self.assertEqual(len(list((self.folder / f"{cell.name}.done").iterdir())), 2)

    def test_each_cell_works_or_is_refused_with_the_alternative(self) -> None:
        cells = all_cells()
        refusals = self.refusals(cells)
        for name, text in refusals.items():
            self.assertRegex(text, r"; (use|remove) ", name)
        for mode in MODES:
            accepted = [cell for cell in cells if cell.mode == mode and cell.name not in refusals]
            for start in range(0, len(accepted), 100):
                self.run_cells(accepted[start : start + 100], restarts=mode != "follow")
        generated = table({cell: cell.name not in refusals for cell in cells})
        print(f"{len(cells)} cells, of which {len(refusals)} are refused:\n{generated}")
        self.assertTrue(generated in PAGE.read_text(), f"copy this table to {PAGE}")


if __name__ == "__main__":
    bridge.main()
