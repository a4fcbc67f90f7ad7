"""`format: whole`: each file is one message."""

import fcntl
import hashlib
import json
import os
import random

import bridge
import deletions
import servers
from routes import Case, file, route

FILES = {"a.txt": b"\xef\xbb\xbfone\r\ntwo\n", "b.pdf": b"\0\xff\n\r\x1a", "c.gz": b"no gzip", "empty": b"", "ü" * 127: b"long name"}
OUTBOX = file("outbox/${metadata:filename}", format="whole")


def inbox(path="inbox/", **options):
    return file(path, **{"format": "whole", "stable_for": "20ms"} | options)


class Directories(Case):
    def put(self, files):
        for name, content in files.items():
            path = self.folder / "inbox" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            (self.folder / "staged").write_bytes(content)
            (self.folder / "staged").rename(path)

    def content(self, name):
        root = self.folder / name
        return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}


class Whole(Directories):
    def test_bytes_and_names_are_kept_and_a_redelivery_replaces_the_file(self):
        self.put(FILES)
        for options, left in (({"compression": "auto"}, FILES), ({"delete": True}, {})):
            self.drain(inbox(**options), OUTBOX)
            self.assertEqual(self.content("outbox"), FILES)
            self.assertEqual(self.content("inbox"), left)

    def test_a_delete_removes_its_file_only_on_request(self):
        deletions.assert_policies(self, lambda name, **more: file(name + "/${metadata:key}", format="whole", **more), self.content)
        self.assertIn("on_delete: needs `format: whole`", self.check(inbox(), file("out", on_delete="delete")).stderr)

    def test_a_group_reads_only_new_changed_and_renamed_files(self):
        source = inbox(position_in_state_dir=False)
        self.put({"a": b"1", "b": b"2", "c": b"3"})
        self.assertEqual(self.received(source), list("123"))
        self.put({"b": b"22", "e": b"4"})
        (self.folder / "inbox/c").rename(self.folder / "inbox/d")
        self.assertEqual(self.received(source), ["22", "3", "4"])

    def test_a_tree_is_moved_including_a_file_that_a_crash_has_hidden(self):
        self.put({"a": b"1", "sub/.b.mqb-taken": b"2"})
        messages = self.received(inbox("inbox/**", move_to="done"), "envelope_text")
        self.assertEqual([message["metadata"]["filename"] for message in messages], ["a", "sub/b"])
        self.assertEqual(self.content("done"), {"a": b"1", "sub/b": b"2"})
        self.assertEqual(self.content("inbox"), {})
        running = self.host("--drain", r=route(inbox("inbox/**", move_to="inbox/done"), OUTBOX))
        self.assertNotEqual(running.end(), 0)
        self.assertIn("use a directory outside", running.text)

    def test_a_check_leaves_the_file_that_a_running_route_is_removing(self):
        self.put({".a.mqb-taken": b"1"})
        self.assertEqual(self.check(inbox(delete=True), None, "--connect").returncode, 0)
        self.assertEqual([path.name for path in (self.folder / "inbox").iterdir()], [".a.mqb-taken"])

    def test_an_oversized_file_is_kept_and_not_read(self):
        self.put({"huge": b"", "small": b"1"})
        with open(self.folder / "inbox/huge", "wb") as sparse:
            sparse.truncate(1 << 36)
        running = self.host("--drain", r=route(inbox(delete=True), OUTBOX))
        running.end()
        (letter,) = self.dead_letters(running)
        self.assertIn("max_message_bytes", json.dumps(letter))
        self.assertEqual(self.content("outbox"), {"small": b"1"})
        self.assertEqual([path.name for path in (self.folder / "inbox").iterdir()], ["huge"])

    def test_a_name_that_is_not_utf8_is_reported(self):
        self.put({os.fsdecode(b"l\xe9"): b"1"})
        running = self.host("--drain", r=route(inbox(), OUTBOX))
        running.end()
        self.assertIn("is not UTF-8", running.text)
        self.assertEqual(self.content("outbox"), {"bOk=": b"1"})

    def test_move_to_must_be_a_directory(self):
        self.put({"a": b"1"})
        self.write("done", "")
        running = self.host("--drain", r=route(inbox(move_to="done"), OUTBOX))
        running.end()
        self.assertIn("move_to: 'done' is not a directory", running.text)

    def test_a_name_cannot_leave_its_directory(self):
        names = ["../escaped", "..", str(self.folder / "escaped"), "", ".mqbridge-1.tmp", "good"]
        source = self.append(json.dumps({"name": name}) for name in names)
        running = self.host("--drain", r=route(source, file("outbox/${payload:name}", format="whole")))
        running.end()
        self.assertEqual(len(self.dead_letters(running)), 5)
        self.assertEqual(list(self.content("outbox")), ["good"])
        self.assertFalse((self.folder / "escaped").exists())

    def test_a_file_is_read_after_its_writer_has_closed_it(self):
        self.put({"a": b"first"})
        with open(self.folder / "inbox/a") as probe:
            try:
                fcntl.fcntl(probe, fcntl.F_SETLEASE, fcntl.F_RDLCK)
            except OSError:
                self.skipTest("the file system has no leases")
        with open(self.folder / "inbox/a", "ab") as writer:
            running = self.host("--drain", r=route(inbox(delete=True), file("out")))
            self.assertTrue(running.wait_for("is open for writing"), running.text)
            writer.write(b" second")
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(self.lines(), ["first second"])

    def test_a_file_that_is_replaced_in_flight_is_not_deleted(self):
        self.put({"a": b"old"})
        with open(self.folder / "a.gz.writing", "w") as claim:
            fcntl.flock(claim, fcntl.LOCK_EX)
            held = file("${metadata:filename}.gz", compression="gzip")
            running = self.host(r=route(inbox(delete=True), {"fanout": [file("out"), held]}))
            self.until(self.lines)
            self.assertEqual(self.content("inbox"), {"a": b"old"})
            self.put({"a": b"newer"})
        self.until(lambda: "newer" in self.lines())
        self.stop(running)

    def test_no_hidden_file_is_dropped_after_a_crash(self):
        self.put({".a.mqb-taken": b"old", "a": b"new", ".mqb-taken/" + "b" * 255: b"long"})
        running = self.drain(inbox(delete=True), file("out"))
        self.assertEqual(self.lines(), ["new", "long"])
        (kept,) = (self.folder / "inbox").iterdir()
        self.assertEqual(kept.read_bytes(), b"old")
        self.assertIn(kept.name, running.text)

    def test_a_plugin_named_whole_takes_precedence(self):
        """The plugin is the test format `counted`, which puts a length before each record."""
        plugin = ("--plugin", bridge.BUILD / "whole-format/libmqb_whole.so")
        stored = file("stored", format="whole")
        for source, target in ((self.append(["a", "bc"]), stored), (stored, file("out"))):
            running = self.host("--drain", *plugin, r=route(source, target))
            self.assertEqual(running.end(), 0, running.text)
        self.assertEqual((self.folder / "stored").read_bytes(), b"\1a\2bc")
        self.assertEqual(self.lines(), ["a", "bc"])

    def test_contradictions_are_refused(self):
        for source, text in (
            (inbox(delete=True, move_to="done"), "remove one of them"),
            (inbox(delete=True, group="g"), "needs no position"),
            (inbox(format_options={}), "only to a format from a plugin"),
            (inbox(compression="gzip"), "one unchanged payload"),
        ):
            with self.subTest(text):
                self.assertIn(text, self.check(source, OUTBOX).stderr)


def checksums(files):
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


class Kills(Directories):
    def test_1000_files_cross_rabbitmq_through_10_kills(self):
        """A file that was deleted before RabbitMQ had it would be missing at the end."""
        source, target = self.prepare(server=self.enterContext(servers.Rabbit()))
        generator = random.Random(75)
        files = {}
        for turn in range(10):
            added = {f"{turn}-{number:02}.bin": generator.randbytes(generator.randrange(20_000)) for number in range(100)}
            self.put(added)
            files |= added
            running = self.host(send=route(inbox(delete=True), target), store=route(source, OUTBOX))
            name = f"{turn}-{generator.randrange(50):02}.bin"
            if turn % 2:
                self.until((self.folder / "outbox" / name).exists)
            else:
                self.until(lambda sent=self.folder / "inbox" / name: not sent.exists())
            running.process.kill()
            running.end()
            visible = {key: content for key, content in self.content("outbox").items() if not key.startswith(".")}
            self.assertLessEqual(checksums(visible).items(), checksums(files).items())
        self.drain(inbox(delete=True), target)
        self.drain(source, OUTBOX)
        self.assertEqual(checksums(self.content("outbox")), checksums(files))
        self.assertEqual(self.content("inbox"), {})


if __name__ == "__main__":
    bridge.main()
