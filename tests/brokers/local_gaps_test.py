"""The file and dir_spool inputs count each gap once."""

import bridge
from routes import Case, file, route


class Gaps(Case):
    def counts_after_retention(self, source):
        """Removes two listed files while the route is blocked on a pipe that nobody reads."""
        (self.folder / "d").mkdir()
        paths = [self.write(f"d/{n:02}.bin", "x" * 200_000 + "\n") for n in range(40)]
        running = self.host("--drain", r=route(source, file("-"), batch_size=1, max_in_flight_bytes=1 << 20))
        self.assertTrue(running.wait_until(lambda: running.output_size))
        for path in paths[37:39]:
            path.unlink()
        self.assertEqual((running.end(), running.ledgers()["r"]["delivered"]), (3, 38), running.text)
        self.assertRegex(running.text, r"not everything arrived: .*(gaps? in the source|missed messages)")
        return self.counts(running)


class File(Gaps):
    def test_files_that_are_removed_before_they_are_read(self):
        self.assertEqual(self.counts_after_retention(file("d/*")), {"source_gaps": 1})

    def test_a_file_that_is_replaced_between_runs(self):
        for text, counts in (("a\nb\n", {}), ("c\n", {"source_gaps": 1}), ("c\nd\n", {})):
            source = file(self.write("in", text), group="g", position_in_state_dir=False)
            self.assertEqual(self.counts(self.drain(source, file("out"))), counts)
        self.assertEqual(self.lines(), list("abcd"))

    def test_a_longer_copy_that_replaces_a_match_is_continued(self):
        self.write("a.log", "a\n" * 8)
        running = self.host(r=route(file("*.log"), file("out")))
        for count, text in ((8, "b\nc\n" * 4), (16, "b\nc\n" * 4 + "d\n")):
            self.until(lambda count=count: len(self.lines()) == count)
            self.write("next", text).rename(self.folder / "a.log")
        self.until(lambda: "d" in self.lines())
        self.stop(running)
        self.assertEqual(self.lines(), list("a" * 8 + "bc" * 4 + "d"))


class Spool(Gaps):
    def test_a_kept_chunk_that_grows_is_reported(self):
        (self.folder / "d").mkdir()
        self.write("d/5.bin", "a")
        running = self.host(r=route({"dir_spool": {"path": "d", "drain_on_read": False}}, file("out")))
        for count, name, text in ((1, "d/1.bin", "early"), (2, "d/5.bin", "ab")):
            self.until(lambda count=count: len(self.lines()) == count)
            self.write("next", text).rename(self.folder / name)
        self.until(lambda: self.lines() == ["a", "early", "ab"])
        self.stop(running)
        self.assertIn("chunk 5.bin has changed", running.text)
        self.assertEqual(self.counts(running), {"chunks_changed": 1})

    def test_chunks_that_are_removed_before_they_are_read(self):
        counts = self.counts_after_retention({"dir_spool": {"path": "d"}})
        self.assertEqual(counts, {"source_gaps": 1, "messages_missed": 2, "chunks_vanished": 2})


if __name__ == "__main__":
    bridge.main()
