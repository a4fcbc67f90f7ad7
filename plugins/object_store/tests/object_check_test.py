"""`check` reports the outputs for files and objects that could only fail when they run."""

from typing import Any

import bridge
from routes import Case, file, route

POSITIONED = file("in")


class Check(Case):
    def outputs(self, **options: Any) -> list[dict[str, Any]]:
        store = {"url": f"file://{self.folder}/store/", "format": "lines"}
        return [file("parts", **options), {"object_store": store | options}]

    def assert_check_refuses(self, source: dict[str, Any], target: dict[str, Any], text: str) -> None:
        result = self.check(source, target)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn(text, result.stderr)

    def test_an_input_without_positions_is_refused(self) -> None:
        for source in ({"sled": {"path": "queue"}}, {"dir_spool": {"path": "spool"}}, {"mqtt": {"url": "localhost", "topic": "t"}}):
            for target in self.outputs(name_by="source_position"):
                self.assert_check_refuses(source, target, "needs the positions of a file or Kafka input")

    def test_positions_that_a_step_sets_are_used(self) -> None:
        self.send(["7"], {"dir_spool": {"path": "spool"}})
        position = {"mqb.src.kafka_topic": "t", "mqb.src.kafka_partition": "0", "mqb.src.kafka_offset": "${payload}"}
        self.drain({"dir_spool": {"path": "spool"}}, file("parts", name_by="source_position"), steps=[{"metadata": {"set": position}}])
        self.assertEqual([path.read_text() for path in (self.folder / "parts").iterdir()], ["7\n"])

    def test_positions_that_are_probably_missing_cause_a_warning(self) -> None:
        self.write("in", "[1,2]\n")
        for target in self.outputs(name_by="source_position"):
            self.assertNotIn("position", self.check(POSITIONED, target).stderr)
            running = self.host("--drain", r=route(POSITIONED, target, steps=[{"split": {}}]))
            self.assertEqual(running.end(), 1)
            self.assertIn("cannot name the messages of split", running.text)

    def test_a_compression_that_the_format_cannot_have_is_refused(self) -> None:
        for target in self.outputs(format="xml", compression="snappy"):
            self.assert_check_refuses(POSITIONED, target, "use gzip, zstd or lz4")
        for path, name, compression in (("parts", "xml", "gzip"), ("parts.gz", "parquet", "auto")):
            self.assert_check_refuses(POSITIONED, file(path, format=name, compression=compression, name_by="source_position"), "compressed")


if __name__ == "__main__":
    bridge.main()
