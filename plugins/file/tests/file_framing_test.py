"""Delimiters of several bytes, and records of several lines."""

import bridge
import routes
from routes import file, route

TRACE = "2 failed\nException: x\n    at a.B.c(B.java:1)"
JOINED = {"record_start": r"^\d "}
OUTPUT = file("out", delimiter="<>")


class Framing(routes.Case):
    def records(self):
        path = self.folder / "out"
        return path.read_text().split("<>")[:-1] if path.exists() else []

    def test_each_file_of_a_pattern_delivers_its_last_record_when_idle(self):
        self.write("a.log", f"1 start\n{TRACE}\n")
        self.write("b.log", " orphan\n3 other\n more\n")
        running = self.host(r=route(file("*.log", record_timeout="300ms", **JOINED), OUTPUT))
        self.until(lambda: len(self.records()) >= 4)
        self.stop(running)
        self.assertCountEqual(self.records(), ["1 start", TRACE, " orphan", "3 other\n more"])

    def test_a_restart_does_not_divide_a_record(self):
        source = file("in", record_timeout="1h", position_in_state_dir=False, **JOINED)
        self.append(["1 start", TRACE])
        running = self.host(r=route(source, OUTPUT))
        self.until(self.records)
        self.stop(running)
        self.append([" late"])
        self.drain(source, OUTPUT)
        self.assertEqual(self.records(), ["1 start", TRACE + "\n late"])

    def test_a_long_record_is_rejected_as_a_whole(self):
        self.append(["1 long", *[" line"] * 100_000, "2 short"])
        running = self.host(r=route(file("in", max_message_bytes=100, **JOINED), OUTPUT))
        self.until(lambda: self.records() and self.status(running).get("dead_lettered") == 1)
        self.assertEqual(self.records(), ["2 short"])

    def test_a_long_delimiter_is_read_and_added_to_an_unended_file(self):
        self.write("in", "a|b||||c\nd||e")
        self.write("out", "old>")
        self.drain(file("in", delimiter="0x7c7c"), OUTPUT)
        self.assertEqual(self.records(), ["old>", "a|b", "c\nd", "e"])

    def test_mistakes_are_named(self):
        self.write("in", "")
        for options, text in (
            ({"record_start": "("}, "not a valid regular expression"),
            ({"record_start": "a", "format": "jsonl"}, "needs `format: lines`"),
            ({"record_timeout": "5ms"}, "needs `record_start`"),
            ({"delimiter": "0x123"}, "pairs of hex digits"),
        ):
            with self.subTest(text):
                self.assertIn(text, self.check(file("in", **options), OUTPUT).stderr)


if __name__ == "__main__":
    bridge.main()
