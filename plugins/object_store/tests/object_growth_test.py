"""Objects that change after they were read: only what is new is delivered."""

import gzip
import json
import os
import re

import azurite
import bridge
import proxy
from routes import Case, file, numbers, route


def text_of(lines):
    return "".join(f"{line}\n" for line in lines)


class Directory(Case):
    def source(self, **options):
        defaults = {"format": "lines", "group": "c", "checkpoint_store": "saved.json", "poll_interval": "20ms"}
        return {"object_store": {"url": f"file://{self.folder}/{self.name}/"} | defaults | options}

    def put(self, content, key="a"):
        """Each version gets a time of its own."""
        (self.folder / self.name).mkdir(exist_ok=True)
        staged = self.folder / "staged"
        staged.write_bytes(content.encode() if isinstance(content, str) else content)
        os.utime(staged, (0, next(self.hosts)))
        return staged.rename(self.folder / self.name / key)

    def assert_versions(self, *versions, truncated=None, **options):
        """Each is the content and the payloads that it adds. No id may occur twice. The drain of version `truncated` fails."""
        self.name += "x"
        ids = []
        for number, (content, expected) in enumerate(versions):
            self.put(content)
            messages = self.received(self.source(**options), "envelope_text", code=int(number == truncated))
            payloads = [message["payload"] for message in messages]
            self.assertTrue(payloads == expected, f"{options}, version {number}: {payloads[:5]}")
            ids += [message["message_id"] for message in messages]
        self.assertEqual(len(ids), len(set(ids)))

    def test_each_format_continues_after_its_last_record(self):
        first, second = gzip.compress(b"a\n"), gzip.compress(b"b\n")
        self.assert_versions(("a\n", ["a"]), ("a\n", []), ("a\nb\n", ["b"]), ("a\nc\nd\n", list("acd")), ("a\n", ["a"]))
        self.assert_versions(("n\n", []), ("n\n1\n", ['{"n":"1"}']), ("n\n1\n2\n", ['{"n":"2"}']), format="csv")
        self.assert_versions(("[1\n]\n", ["1"]), ("[1,2]", ["2"]), ("[1,2]", []), ("[1,23]", ["23"]), format="json_array")
        self.assert_versions((first, ["a"]), (first + second[:5], []), (first + second, ["b"]), truncated=1, compression="gzip")
        self.assert_versions(("1\n".encode("utf-16"), ["1"]), ("1\n2\n".encode("utf-16"), ["2"]), format="jsonl")
        self.assert_versions((b"\x01a", ["a"]), (b"\x01a\x01b", ["b"]), format="counted")

    def test_a_last_record_is_delivered_again_only_if_it_has_grown(self):
        self.assert_versions(("a", ["a"]), ("a\nb", ["b"]), ("a\nbc\nd", ["bc", "d"]), ("a\nbc\nd\n", []), ("a\nbc\nd\nd", ["d"]))
        self.assert_versions(('1\n{"a"', ["1"]), ('1\n{"a":2}\n3\n', ['{"a":2}', "3"]), format="jsonl")

    def test_an_edit_anywhere_in_a_large_object_is_noticed(self):
        lines = [f"{n:099999}" for n in range(45)]
        edited = [*lines[:20], "x" * 99999, *lines[21:], "new"]
        self.assert_versions((text_of(lines), lines), (text_of([*lines, "new"]), ["new"]), (text_of(edited), edited))

    def test_a_redelivery_from_a_longer_version_keeps_its_id(self):
        self.put("a\nb\nc\n")
        original = self.received(self.source(group="other", checkpoint_store="other.json"), "envelope_text")
        running = self.host(r=route(self.source(), self.scripted({}, *[{"answer": "again"}] * 1000), batch_size=1, send_window=1))
        saved = self.folder / "saved.json"
        self.until(lambda: saved.exists() and re.search(r"partial\W+\d+ 1\b", saved.read_text()))
        running.close()
        self.put("a\nb\nc\nd\n")
        *repeated, new = self.received(self.source(), "envelope_text")
        self.assertEqual((repeated, new["payload"]), (original[1:], "d"))

    def test_an_object_that_was_seen_deleted_is_new(self):
        for _ in range(2):
            path = self.put("a\n")
            self.assertEqual(self.received(self.source()), ["a"])
            path.unlink()
            self.assertEqual(self.received(self.source()), [])

    def test_the_lag_is_known_before_the_output_connects(self):
        self.put("a\nb\n")
        source = self.source()
        del source["object_store"]["checkpoint_store"]
        self.until_early_lag(source, lambda lag: lag == {"bytes": 4})

    def test_many_other_objects_neither_displace_a_growing_one_nor_fill_the_checkpoint(self):
        self.assert_versions(("a\n", ["a"]), ("a\nb\n", ["b"]))
        for number in range(1300):
            self.put("", f"other{number}")
        self.received(self.source())
        marks = (self.folder / "saved.json").read_text().partition("marks")[2]
        self.assertLess(len(marks.split()), 13 * 1250)
        self.put("a\nb\nc\n")
        self.assertEqual(self.received(self.source()), ["c"])

    def warns_of_repeat(self, **options):
        return "delivered again in full" in self.drain(self.source(**options), file("out")).text

    def test_a_recompressed_object_is_repeated_with_a_warning(self):
        for content, warns in ((b"a\n", False), (b"a\nb\n", True)):
            self.put(gzip.compress(content))
            self.assertEqual(self.warns_of_repeat(compression="gzip"), warns)
        self.assertEqual(self.lines(), list("aab"))

    def test_an_object_without_a_digest_is_repeated_with_a_warning(self):
        self.put("x\n", "last")
        self.assertFalse(self.warns_of_repeat(on_change="reread"))
        for key, content, warns in (("first", "a", False), ("last", "xy", True), ("last", "xyz", False)):
            self.put(text_of(content), key)
            self.assertEqual(self.warns_of_repeat(), warns, content)
        self.assertEqual(self.lines(), list("xaxyz"))

    def test_auto_reads_a_rewritten_object_again_and_warns(self):
        source = self.source(on_change="auto")
        self.put("a\n")
        running = self.host(r=route(source, file("out")))
        self.until(self.lines)
        self.put("a\nb\n")
        self.until(lambda: self.lines() == list("aab"))
        self.stop(running)
        self.assertIn("set on_change: continue", running.text)


class Azure(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(azurite.Azurite())

    def append_blob(self):
        blob = self.server.container.get_blob_client(f"{self.name}/PT1H.json")
        blob.create_append_blob()
        return blob

    def test_ten_appends_of_ten_lines_are_100_messages(self):
        blob = self.append_blob()
        running = self.host(r=route(self.server.input(self.name, format="jsonl"), file("out")))
        for first in range(0, 100, 10):
            for line in numbers(10, first):
                blob.append_block(line + "\n")
            self.until(lambda last=line: last in self.lines())
        self.stop(running)
        self.assertEqual((self.lines(), self.counts(running)), (numbers(100), {}))

    def test_an_append_blob_continues_at_its_offset_until_it_is_replaced(self):
        traffic = []
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        front.rewrite = lambda data: traffic.append(len(data)) or data
        source = self.server.input(self.name, format="jsonl", endpoint_url=self.server.url(port=front.port))
        blob = self.append_blob()
        blob.append_block("\n".join([json.dumps("x" * 1000)] * 1000))
        self.assertEqual(len(self.received(source)), 1000)
        traffic.clear()
        blob.append_block("\n1")
        self.assertEqual(self.received(source), ["1"])
        self.assertLess(sum(traffic), 100_000)
        self.append_blob().append_block(text_of([json.dumps("y" * 1000)] * 1001))
        self.assertEqual(len(self.received(source)), 1001)

    def test_a_change_of_metadata_repeats_nothing(self):
        source = self.server.input(self.name, format="lines")
        self.append_blob().append_block("a\n")
        self.server.put(f"{self.name}/block", "b\n")
        self.assertEqual(self.received(source), ["a", "b"])
        for key in self.server.list_keys(self.name):
            self.server.container.get_blob_client(key).set_blob_metadata({"seen": "yes"})
        self.assertEqual(self.received(source), [])
        self.server.put(f"{self.name}/block", "c\n")
        self.assertEqual(self.received(source), ["c"])


if __name__ == "__main__":
    bridge.main()
