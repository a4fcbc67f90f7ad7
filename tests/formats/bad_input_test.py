"""What an input does with a CSV file that is not UTF-8, and with a record that is too large."""

import gzip
import json
import os
import re
import resource
import shutil
import subprocess
import sys

import bridge
from routes import LONG, Case, file

CITIES = [f"city{number}" for number in range(3000)] + ["Москва", "Paris", "Тверь"]
ROWS = [json.dumps({"city": city}, ensure_ascii=False, separators=(",", ":")) for city in CITIES]
EXPORT = "".join(f"{line}\n" for line in ["city", *CITIES]).encode("cp1251")
OTHER_ROW = '{"city":"Zürich"}'
MIB = 1 << 20


class Inputs(Case):
    def routes(self, source, *steps):
        return self.write("routes.json", json.dumps({"routes": {"r": {"input": source, "steps": steps, "output": file("out")}}}))

    def put(self, files):
        """Starts with an empty folder."""
        shutil.rmtree(self.folder)
        (self.folder / "in").mkdir(parents=True)
        for name, content in files.items():
            (self.folder / "in" / name).write_bytes(content)

    def assert_stops_and_continues(self, kind, options, name="a.csv", has_others=True):
        content = gzip.compress(EXPORT) if name.endswith(".gz") else EXPORT
        self.put({name: content} | ({"b.csv": "city\nZürich\n".encode("utf-8-sig")} if has_others else {}))
        others = [OTHER_ROW] if has_others else []
        for run in range(2):
            done = self.bridge("run", "--drain", self.routes({kind: options}))
            self.assertEqual(done.returncode, 1, done.stderr)
            line = "3002" if run == 0 else "[0-9]+( after byte [0-9]+)?"
            self.assertRegex(done.stderr, rf"{name}.*line {line}, .*not valid UTF-8; set `encoding`")
            self.assertTrue(self.lines() == ROWS[:3000] + others, (run, len(self.lines())))
            self.assertTrue((self.folder / "in" / name).exists())
        done = self.bridge("run", "--drain", self.routes({kind: options | {"encoding": "windows-1251"}}))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.lines()[3000:], others + ROWS[3000:])


class File(Inputs):
    def test_a_csv_file_stops_before_invalid_text_and_continues_with_an_encoding(self):
        for options in ({}, {"delete": True}):
            with self.subTest(options):
                self.assert_stops_and_continues("file", {"path": "in/a.csv"} | options, has_others=False)

    def test_the_other_files_of_a_pattern_or_an_inbox_continue(self):
        for options in ({}, {"delete": True, "stable_for": "20ms"}, {"move_to": "done", "stable_for": "20ms"}):
            for name in ("a.csv", "a.csv.gz"):
                with self.subTest(options, name=name):
                    self.assert_stops_and_continues("file", {"path": "in/"} | options, name)
                    self.assertEqual(len(os.listdir(self.folder / "in")), 0 if options else 2)

    def test_rows_that_a_step_holds_are_delivered_before_the_input_fails(self):
        steps = [{"metadata": {"set": {"key": "k"}}}, {"weak_join": {"group_by": "key", "expected_count": 10, "timeout": "1h"}}]
        for options in ({}, {"move_to": "done", "stable_for": "20ms"}):
            with self.subTest(options):
                self.put({"a.csv": b"a\n1\n2\n\xfc\n"})
                done = self.bridge("run", "--drain", self.routes({"file": {"path": "in/a.csv"} | options}, *steps))
                self.assertEqual((done.returncode, self.lines()), (1, ['[{"a":"1"},{"a":"2"}]']), done.stderr)

    def test_a_transfer_fails_and_delivers_no_other_characters(self):
        self.put({"a.csv": EXPORT})
        done = self.bridge("transfer", "in/a.csv", "out.jsonl")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertTrue(self.lines("out.jsonl") == ROWS[:3000])

    def test_a_position_after_rows_that_an_earlier_release_has_guessed_continues(self):
        for header, expected in ((b"a\n", ['{"a":"x"}']), (b"\xe4\n", [])):
            with self.subTest(header):
                self.put({"a.csv": header + b"\xfc\n" + b"x\n" * len(expected), "a.csv.g.offset": b"4"})
                done = self.bridge("run", "--drain", self.routes(file("in/a.csv", format="csv", group="g", position_in_state_dir=False)))
                self.assertEqual((done.returncode, self.lines()), (0, expected), done.stderr)

    def test_a_position_is_not_saved_inside_a_character(self):
        content = "a\nЖук\n".encode("utf-16")
        self.put({})
        for size, expected in ((9, ["a"]), (len(content), ["a", "Жук"])):
            (self.folder / "in/a.log").write_bytes(content[:size])
            done = self.bridge("run", "--drain", self.routes(file("in/a.log")))
            self.assertEqual(self.lines(), expected, done.stderr)
            self.assertEqual("partial record" in done.stderr, size == 9, done.stderr)


class ObjectStore(Inputs):
    def test_a_csv_object_stops_before_invalid_text_and_continues_with_an_encoding(self):
        self.assert_stops_and_continues("object_store", {"url": f"file://{self.folder}/in", "format": "csv"})


# A child inherits the peak memory of the process that starts it, so a small one does that.
MEASURE = "import os, sys; print(os.wait4(os.spawnvp(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0)[2].ru_maxrss, file=sys.stderr)"


class Oversized(Inputs):
    LIMIT = 100 * MIB if LONG else 40 * MIB

    def drain_with_cap(self, name, head, piece, tail):
        """Returns the peak memory in bytes."""
        self.put({})
        with (gzip.open(self.folder / name, "wb", 1) if name.endswith(".gz") else open(self.folder / name, "wb")) as target:
            target.writelines([head, *[piece * (MIB // len(piece))] * (self.LIMIT // MIB + 1), tail])
        routes = {"routes": {"r": {"input": {"file": {"path": name, "max_message_bytes": self.LIMIT}}, "output": {"null": {}}}}}
        drain = [bridge.BINARY, "run", "--drain", self.write("routes.json", json.dumps(routes))]
        done = subprocess.run(
            [sys.executable, "-S", "-c", MEASURE, "timeout", "--signal=KILL", str(bridge.PATIENCE), *drain],
            cwd=self.folder,
            env=bridge.environment(),
            capture_output=True,
            text=True,
            check=True,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_DATA, (256 * MIB, 256 * MIB)),
        )
        self.assertRegex(done.stderr, r"\bcompleted\b")
        return int(re.search(r"(\d+)\n\Z", done.stderr)[1]) * 1024

    def test_refusing_a_record_needs_little_memory(self):
        if os.environ.get("MQB_SANITIZED"):
            self.skipTest("a sanitizer has its own use of memory")
        row = b"1," + b"x" * 1021 + b"\n"
        normal = self.drain_with_cap("a.csv", b"a,b\n", row, b"")
        for name, head, piece, tail, error in (
            ("a.csv", b'a,b\n1,"2\n', row, b"", "line 2, record 1, at byte 4, .* a quote in it is never closed"),
            ("a.log", b"a\n", b"x", b"\nb\n", "record 2, at byte 2, has"),
            ("a.log", "a\n".encode("utf-16"), b"\x2d\x4e", b"", "line 2, record 2, at byte 6, has"),
            ("a.jsonl.gz", b'1\n"', b"x", b'"\n2\n', "line 2, record 2, at byte 2, has"),
            ("a.json", b"[1,{", b"x", b"", "record 2, at byte 3, .* a bracket or a quote in it is never closed"),
        ):
            with self.subTest(name, error=error):
                self.assertLess(self.drain_with_cap(name, head, piece, tail), normal + 36 * MIB)
                (letter,) = json.loads(self.bridge("dlq", "list", "--json").stdout)
                self.assertRegex(letter["error"], error)


if __name__ == "__main__":
    bridge.main()
