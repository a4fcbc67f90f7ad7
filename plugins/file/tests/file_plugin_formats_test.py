"""The file endpoint with format plugins. Python encodes and decodes the files at the other end."""

import gzip
import json
import resource
import signal
import struct
import subprocess

import bridge
from file_routes import saved_offset

GROUP = {"group": "g"}
REPEATING = {"resume": False}
END = b"\xff" * 4


def encode(records):
    return b"FRM1" + b"".join(struct.pack(">I", len(record)) + record.encode() for record in records) + END


def decode(content):
    assert content.startswith(b"FRM1") and content.endswith(END)
    records, offset = [], 4
    while offset != len(content) - 4:
        end = offset + 4 + struct.unpack_from(">I", content, offset)[0]
        records.append(content[offset + 4 : end].decode())
        offset = end
    return records


def rows(count, start=0):
    return [json.dumps({"id": number, "key": f"k{number % 3}"}) for number in range(start, start + count)]


def size_limit(size):
    def apply():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))

    return apply


class Routes(bridge.Case):
    FORMAT = "framed"

    def route(self, source, target, **options):
        self.write("route.json", json.dumps({"routes": {"r": {"input": {"file": source}, "output": {"file": target}} | options}}))

    def writes(self, source=None, route=None, **target):
        target = {"path": f"out.{self.FORMAT}", "format": self.FORMAT} | target
        self.route({"path": "in", "format": "lines"} | (source or {}), target, **(route or {}))

    def reads(self, route=None, **source):
        self.route({"path": f"in.{self.FORMAT}", "format": self.FORMAT} | source, {"path": "out", "format": "lines"}, **(route or {}))

    def feed(self, records):
        with (self.folder / "in").open("a") as file:
            file.writelines(record + "\n" for record in records)

    def launch(self, *arguments, **how):
        running = bridge.Running(self.folder, ["run", "route.json", *arguments], **how)
        self.addCleanup(running.close)
        return running

    def drain(self, fails=False):
        running = self.launch("--drain")
        self.assertIn(running.end(), (1, 2) if fails else (bridge.drain_code(running.text),), running.text)
        self.log = running.text
        return None if fails else running.ledgers()["r"]

    def stop(self, running):
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)

    def content(self, name):
        path = self.folder / name
        return path.read_bytes() if path.exists() else b""

    def files(self, pattern):
        return [decode(path.read_bytes()) for path in sorted(self.folder.glob(pattern))]

    def stored(self, pattern="out*.framed"):
        return [record for records in self.files(pattern) for record in records]

    def lines(self):
        return self.content("out").decode().splitlines()

    def acknowledged(self):
        return saved_offset(self.folder)

    def run_until_acknowledged(self):
        running = self.launch()
        self.until(lambda: running.wait_a_moment() and self.acknowledged() == len(self.content("in")))
        return running

    def kill_after_progress(self, measure):
        before = measure()
        running = self.launch()
        self.until(lambda: running.wait_a_moment() and measure() > before)
        running.close()

    def assert_same(self, actual, expected):
        self.assertTrue(actual == expected, f"{len(actual)} records instead of {len(expected)}: {actual[:3]}")

    def assert_no_hidden_files(self):
        self.assertEqual(list(self.folder.glob(".*")), [])


class OneFile(Routes):
    def test_a_file_outgrows_the_window_and_is_never_replaced(self):
        self.feed(rows(20_000))
        self.writes(REPEATING, route={"max_in_flight_bytes": 65536})
        self.assert_delivered(self.drain(), 20_000)
        self.feed(["more"])
        self.drain(fails=True)
        self.assertIn("already exists", self.log)
        self.assert_same(self.stored(), rows(20_000))
        self.assert_no_hidden_files()

    def test_order_and_concurrency_give_one_file(self):
        self.feed(rows(5000))
        for options in ({"require": ["ordered"]}, {"concurrency": 4}):
            self.write("out.framed", "")
            self.writes(REPEATING, route=options)
            self.drain()
            self.assert_same(self.stored(), rows(5000))

    def test_messages_after_an_early_flush_join_the_file(self):
        self.feed(rows(10))
        buffer = {"buffer": {"max_messages": 7, "every": "10m"}}
        target = {"file": {"path": "out.framed", "format": "framed"}, "steps": [buffer]}
        self.writes(GROUP, {"output": target, "batch_size": 7})
        running = self.launch()
        self.until(self.acknowledged)
        self.assertEqual(self.bridge("pause", "r").returncode, 0)
        self.until(self.stored)
        self.feed(rows(7, 10))
        self.assertEqual(self.bridge("resume", "r").returncode, 0)
        self.assertTrue(running.wait_for("written again"))
        self.stop(running)
        self.assertEqual(self.stored(), rows(17))

    def test_an_empty_input_gives_a_file_without_records_or_fails(self):
        self.feed([])
        self.writes(REPEATING)
        self.drain()
        self.assertEqual(self.files("out.framed"), [[]])
        (self.folder / "out.framed").unlink()
        (self.folder / ".out.framed.tmp").mkdir()
        self.drain(fails=True)
        self.assertIn("cannot write 'out.framed'", self.log)

    def test_a_refused_record_is_one_dead_letter(self):
        self.feed(["a", "12345", "b", "1234567890", "c"])
        self.writes(path="out.gz", compression="auto", format_options={"max_record_bytes": 4}, max_message_bytes=8)
        self.assertEqual(self.drain()["dead_lettered"], 2)
        self.assertEqual(decode(gzip.decompress(self.content("out.gz"))), ["a", "b", "c"])

    def test_kills_lose_nothing(self):
        self.writes(GROUP, {"batch_size": 50})
        for run in range(8):
            self.feed(rows(2000, 2000 * run))
            self.kill_after_progress(self.acknowledged)
            self.assertEqual(self.files("out*"), [])
        self.drain()
        self.assert_same(list(dict.fromkeys(self.stored())), rows(16_000))
        self.assert_no_hidden_files()

    def interrupt(self):
        self.feed(rows(10))
        self.writes(GROUP)
        self.run_until_acknowledged().close()
        return self.folder / ".out.framed.journal"

    def test_a_restart_without_new_messages_finishes_the_file(self):
        journal = self.interrupt()
        journal.write_bytes(journal.read_bytes() + journal.read_bytes()[:40])
        self.assertEqual(self.bridge("check", "--connect", "route.json").returncode, 0)
        self.assertEqual(self.files("out*"), [])
        running = self.launch()
        self.assertTrue(running.wait_for("interrupted run"))
        self.stop(running)
        self.assertEqual(self.stored(), rows(10))

    def test_a_journal_that_is_damaged_or_no_longer_fits_is_kept(self):
        journal = self.interrupt()
        content = journal.read_bytes()
        self.writes(GROUP, format_options={"max_record_bytes": 4})
        self.drain(fails=True)
        self.assertIn("no longer fits", self.log)
        self.assertEqual(journal.read_bytes(), content)
        journal.write_bytes(content.replace(b"k1", b"k9", 1))
        self.drain(fails=True)
        self.assertIn("'.out.framed.journal' is damaged at byte 0", self.log)
        self.assertEqual(journal.stat().st_size, len(content))

    def test_an_input_that_starts_again_is_not_duplicated(self):
        self.interrupt()
        self.writes(REPEATING)
        other = self.write("out.framed", "other")
        self.drain(fails=True)
        self.assertIn("to 'out.framed.interrupted-TIME'", self.log)
        other.unlink()
        self.drain()
        self.assertEqual(self.stored(), rows(10))
        self.assertEqual(self.stored("out.framed.interrupted-*"), rows(10))

    def test_a_name_that_was_taken_meanwhile_fails_and_keeps_the_records(self):
        self.feed(rows(10))
        self.writes(GROUP)
        running = self.run_until_acknowledged()
        other = self.write("out.framed", "other")
        running.process.terminate()
        self.assertEqual(running.end(), 1, running.text)
        self.assertEqual(other.read_text(), "other")
        other.unlink()
        self.drain()
        self.assertEqual(self.stored(), rows(10))

    def test_standard_streams(self):
        self.route({"path": "-", "format": "framed"}, {"path": "-", "format": "framed"})
        content = encode(rows(20_000))
        command = [bridge.BINARY, "run", "route.json"]
        result = subprocess.run(
            command, cwd=self.folder, env=bridge.environment(), input=content, capture_output=True, timeout=60, check=False
        )
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assert_same(result.stdout, content)

    def test_unsafe_options_are_refused(self):
        self.feed(["a"])
        self.writes(GROUP, path="-")
        self.drain(fails=True)
        self.assertIn("a crash would lose", self.log)
        self.writes(encryption={"key": "A" * 43 + "="})
        self.drain(fails=True)
        self.assertIn("encryption: cannot be combined", self.log)
        self.reads(delete=True)
        self.drain(fails=True)
        self.assertIn("delete: cannot be combined", self.log)


class Series(Routes):
    def test_size_and_keep(self):
        records = [f"{number:010}" for number in range(1001)]
        self.feed(records)
        self.writes(GROUP, {"batch_size": 7}, rolling={"max_bytes": 1000, "keep": 3, "every": "3650d"})
        running = self.launch()
        self.until(lambda: self.acknowledged() >= 11 * 990)
        self.stop(running)
        self.assertEqual(self.files("out*"), [records[800:900], records[900:1000], records[1000:]])
        self.assert_no_hidden_files()

    def test_only_complete_files_are_acknowledged_and_a_stop_finishes_the_rest(self):
        self.feed(["aa", "bb", "cc"])
        self.writes(GROUP, {"batch_size": 1}, rolling={"max_bytes": 4, "every": "3650d"})
        running = self.launch()
        self.until(lambda: self.acknowledged() >= 6)
        self.assertEqual((self.acknowledged(), self.files("out*")), (6, [["aa", "bb"]]))
        self.stop(running)
        self.assertEqual((self.acknowledged(), self.files("out*")), (9, [["aa", "bb"], ["cc"]]))

    def test_an_input_that_waits_for_acknowledgements_continues_with_a_warning(self):
        self.feed(rows(100))
        self.writes(GROUP, {"batch_size": 1, "send_window": 2}, rolling={"every": "3650d"})
        self.assertTrue(self.launch().wait_for("such as `max_in_flight`"))
        self.assertEqual(self.files("out*")[0], rows(2))

    def test_age_finishes_a_file(self):
        self.feed(rows(3))
        self.writes(GROUP, rolling={"every": "1s"})
        self.run_until_acknowledged()
        self.assertEqual(self.stored(), rows(3))

    def test_the_budget_and_the_window_finish_a_file(self):
        self.feed(rows(10_000))
        for name, options in (("a", {"max_in_flight_bytes": 100_000}), ("b", {"batch_size": 1}), ("c", {"concurrency": 4})):
            self.writes(REPEATING, route=options, path=f"{name}.framed", rolling={"every": "3650d"})
            self.kill_after_progress(lambda name=name: len(self.stored(f"{name}-*")) >= 5000)

    def test_a_template_gives_files_for_each_value(self):
        (self.folder / "out").mkdir()
        self.write("out/file", "")
        self.feed([*rows(3000), "{}", '{"key":"file"}', '{"key":".."}'])
        self.writes(path="out/${payload:key}/data.framed")
        self.assertEqual(self.drain()["dead_lettered"], 3)
        for key in range(3):
            self.assert_same(self.stored(f"out/k{key}/data-*Z.framed"), rows(3000)[key::3])

    def test_kills_lose_nothing(self):
        self.writes(GROUP, {"batch_size": 50}, rolling={"max_bytes": 5000})
        for run in range(8):
            self.feed(rows(2000, 2000 * run))
            self.kill_after_progress(self.acknowledged)
            self.assertLessEqual(set(self.content("in")[: self.acknowledged()].decode().splitlines()), set(self.stored()))
        self.drain()
        self.assert_same(list(dict.fromkeys(self.stored())), rows(16_000))

    def test_parts_have_each_record_once_after_kills(self):
        options = {"name_by": "source_position", "rolling": {"max_bytes": 5000}, "format_options": {"max_record_bytes": 50}}
        self.writes(path="parts", **options)
        for run in range(8):
            self.feed([*rows(2000, 2000 * run), "x" * 51])
            self.kill_after_progress(lambda: len(list(self.folder.glob("parts/*.framed"))))
        self.assertEqual(self.drain()["dead_lettered"], 8)
        self.assert_same(self.stored("parts/*"), rows(16_000))

    def test_a_failed_write_is_retried(self):
        self.feed(rows(10_000))
        for name, options in (("one", {}), ("many", {"rolling": {"max_bytes": 150_000}})):
            self.writes(REPEATING, route={"require": ["ordered"]}, path=f"{name}.framed", **options)
            running = self.launch("--drain", preexec_fn=size_limit(100_000))
            self.assertTrue(running.wait_for("File too large"), running.text)
            resource.prlimit(running.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY,) * 2)
            self.assertEqual(running.end(), 0, running.text)
            self.assert_same(self.stored(f"{name}*"), rows(10_000))


class Reading(Routes):
    def test_two_stars_match_every_depth_and_each_file_once(self):
        for name in ("t", "t/a", "t/a/b/c", "t/.hidden"):
            (self.folder / name).mkdir(parents=True)
            (self.folder / name / "x.framed").write_bytes(encode([name]))
        (self.folder / "t/a/loop").symlink_to("..")
        for pattern in ("t/**/*.framed", "**/x.framed", "t/**"):
            self.write("out", "")
            self.reads(path=pattern, **REPEATING)
            self.drain()
            self.assertEqual(sorted(self.lines()), ["t", "t/a", "t/a/b/c"])

    def put(self, name, content):
        (self.folder / ".new").write_bytes(content)
        (self.folder / ".new").rename(self.folder / name)

    def test_a_group_reads_each_file_of_a_pattern_once(self):
        self.put("b.framed.gz", gzip.compress(encode(["c"])))
        self.put("a.framed", encode(["a", "b"]))
        self.put("empty.framed", encode([]))
        self.reads(path="*.framed*", compression="auto", **GROUP)
        self.drain()
        (self.folder / "a.framed").rename(self.folder / "z.framed")
        self.put("a.framed", encode(["d"]))
        self.drain()
        (self.folder / "a.framed").write_bytes(encode(["e"]))
        self.drain()
        self.assertEqual(self.lines(), list("abcde"))

    def test_a_group_resumes_inside_a_file_after_kills(self):
        self.put("in.framed", encode(rows(20_000)))
        target = {"file": {"path": "out", "format": "lines"}, "steps": [{"limiter": {"messages_per_second": 500}}]}
        self.reads({"batch_size": 5, "output": target}, **GROUP)
        for _ in range(3):
            self.kill_after_progress(lambda: len(self.lines()) // 200)
        self.reads(**GROUP)
        self.assertLess(self.drain()["received"], 20_000)
        self.assert_same(list(dict.fromkeys(self.lines())), rows(20_000))

    def test_new_files_are_followed(self):
        self.put("old.framed", encode(["old"]))
        self.reads(path="*.framed", mode="subscribe")
        running = self.launch()
        self.assertTrue(running.wait_for("waits for new files"))
        self.put("a.framed", encode(["new"]))
        self.until(self.lines)
        self.stop(running)
        self.assertEqual(self.lines(), ["new"])

    def test_a_damaged_file_is_named(self):
        self.put("in.framed", encode(["a", "bbbb"])[:-6])
        self.reads()
        self.drain(fails=True)
        self.assertIn("'in.framed' cannot be read", self.log)
        (self.folder / "out").unlink(missing_ok=True)
        self.put("z.framed", encode(["c"]))
        self.reads(path="*.framed", **GROUP)
        self.drain(fails=True)
        self.assertEqual(json.loads((self.folder / "summary.json").read_text())["routes"]["r"]["dead_lettered"], 1)
        self.assertIn("'in.framed' cannot be read", self.log)
        self.assertEqual(self.drain()["received"], 0)
        self.assertEqual(self.lines(), ["a", "c"])

    def test_the_checkpoint_command(self):
        self.put("in.framed", encode(list("abc")))
        self.reads(read_from_tail=True, **GROUP)
        self.assertEqual(self.drain()["received"], 0)
        self.assertEqual(self.bridge("checkpoint", "set", "r", "route.json", "--to", "2").returncode, 0)
        self.drain()
        self.assertRegex(self.bridge("checkpoint", "show", "r", "route.json").stdout, r"\bend\b")
        self.assertEqual(self.bridge("checkpoint", "reset", "r", "route.json").returncode, 0)
        self.reads(**GROUP)
        self.drain()
        self.assertEqual(self.lines(), list("cabc"))

    def test_source_positions_tell_apart_the_files_of_one_path(self):
        source = {"path": "in.framed", "format": "framed"}
        self.writes(source, path="parts", name_by="source_position")
        for records in ("ab", "cd"):
            self.put("in.framed", encode(records))
            self.drain()
            self.drain()
        self.assertEqual(sorted(self.stored("parts/*")), list("abcd"))


class Appendable(Routes):
    FORMAT = "counted"

    def test_a_partial_batch_is_removed_before_appending(self):
        self.write("out.counted", "\x01a")
        self.feed(["bb"] * 50_000)
        self.writes(GROUP, {"batch_size": 50_000})
        running = self.launch(preexec_fn=size_limit(100_000))
        self.assertTrue(running.wait_for("File too large"), running.text)
        running.close()
        self.drain()
        self.assert_same(self.content("out.counted"), b"\x01a" + b"\x02bb" * 50_000)

    def test_a_group_continues_in_a_file_that_has_grown(self):
        self.reads(**GROUP)
        for content in ("\x01a", "\x01a\x01b", "\x01c\x01d\x01e"):
            self.write("in.counted", content)
            self.drain()
        self.assertEqual(self.lines(), list("abcde"))


if __name__ == "__main__":
    bridge.main()
