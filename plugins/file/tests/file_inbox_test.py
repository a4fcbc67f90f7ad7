"""Directories whose files are read as what they are, and deleted or moved when their records are settled."""

import bz2
import collections
import fcntl
import gzip
import json
import lzma
import os
import random
import subprocess
from typing import Any

import bridge
from other_user import OtherUser
from routes import LONG, Case, file, numbers, route

OUT = file("out")


def inbox(path: str = "in/", **options: Any) -> dict[str, Any]:
    return file(path, **{"stable_for": "20ms"} | options)


class Directories(Case):
    def put(self, files: dict[str, bytes]) -> None:
        for name, content in files.items():
            path = self.folder / "in" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            (self.folder / "staged").write_bytes(content)
            (self.folder / "staged").rename(path)

    def names(self, directory: str = "in") -> list[str]:
        return sorted(os.listdir(self.folder / directory))

    def run_once(self, source: dict[str, Any]) -> subprocess.CompletedProcess[str]:
        """A drain that keeps its state."""
        routes = {"routes": {"r": {"input": source, "output": OUT}}}
        return self.bridge("run", "--drain", self.write("routes.json", json.dumps(routes)))


class Inbox(Directories):
    def test_one_bad_record_is_one_dead_letter_and_its_file_is_deleted(self) -> None:
        self.put({"a.jsonl.gz": gzip.compress(b"1\nbad\n") + gzip.compress(b"2\n"), "b.jsonl.gz": gzip.compress(b""), "c.jsonl.gz": b""})
        running = self.drain(inbox("in/*.jsonl.gz", format="jsonl", delete=True), OUT)
        self.assertEqual((self.lines(), self.names()), (["1", "2"], []))
        (letter,) = self.dead_letters(running)
        self.assertIn("in/a.jsonl.gz: line 2, record 2, at byte 2", letter["error"])

    def test_a_move_never_replaces_a_file(self) -> None:
        for row in numbers(3):
            self.put({"a.csv": f"n\n{row}\n".encode()})
            self.drain(inbox("in/*.csv", format="csv", move_to="done"), OUT)
        self.assertEqual(sorted(self.lines(*(f"done/{name}" for name in self.names("done")))), ["0", "1", "2", "n", "n", "n"])
        self.assertRegex(" ".join(self.names("done")), r"^a-\d+\.csv a-\d+\.csv a\.csv$")

    def test_a_truncated_archive_delivers_its_complete_records_once_and_is_kept(self) -> None:
        rows = [str(number * 7919 % 100003) for number in range(20_000)]
        archive = gzip.compress("\n".join(rows).encode())
        self.put({"a.gz": archive[: len(archive) // 2], "b": b"other\n"})
        for _ in range(2):
            done = self.run_once(inbox(delete=True))
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn("'in/a.gz' cannot be read: it ends inside the gzip member that begins at byte 0", done.stderr)
            *delivered, last = self.lines()
            self.assertGreater(len(delivered), 5000)
            self.assertEqual((delivered, last, self.names()), (rows[: len(delivered)], "other", ["a.gz"]))

    def test_an_archive_of_an_unsupported_kind_is_kept(self) -> None:
        self.put({"a.bz2": bz2.compress(b"n\n1\n"), "b.xz": lzma.compress(b"n\n2\n")})
        for name in ("csv", "lines"):
            done = self.run_once(inbox(format=name, delete=True))
            self.assertEqual((done.returncode, self.lines(), self.names()), (1, [], ["a.bz2", "b.xz"]), done.stderr)
            self.assertRegex(done.stderr, "'in/a.bz2'.* is compressed with bzip2")

    def test_a_move_to_another_mount_is_refused_before_any_record(self) -> None:
        self.put({"a": b"1\n"})
        self.write("routes.json", json.dumps({"routes": {"r": route(inbox(move_to="done"), OUT)}}))
        (self.folder / "done").mkdir()
        mounted = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind done done && exec "$@"', "sh"]
        if subprocess.run([*mounted, "true"], cwd=self.folder, check=False).returncode != 0:
            self.skipTest("needs a mount namespace")
        command = [*mounted, os.environ["MQB_BINARY"], "run", "--drain", "routes.json"]
        environment = os.environ | {"MQB_STATE_DIR": str(self.folder / "state")}
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual((done.returncode, self.lines(), self.names()), (1, [], ["a"]), done.stderr)
        self.assertIn("'done' and 'in' are separate mounts", done.stderr)

    def test_a_missing_inbox_is_reported_with_its_own_path(self) -> None:
        self.assertIn("of file source 'in/*.csv'", self.run_once(inbox("in/*.csv", delete=True)).stderr)

    def test_nothing_is_deleted_before_its_records_are_settled(self) -> None:
        self.put(dict.fromkeys("ab", b'{"name":"a"}\n'))
        with open(self.folder / "a.gz.writing", "w") as claim:
            fcntl.flock(claim, fcntl.LOCK_EX)
            held = file("${payload:name}.gz", compression="gzip")
            source = inbox(delete=True)
            running = self.host(r=route(source, {"fanout": [OUT, held]}))
            self.until(self.lines)
            self.assertEqual(self.names(), ["a", "b"])
        self.until(lambda: not self.names())
        self.stop(running)

    def test_a_file_that_is_moved_back_is_read_from_its_beginning(self) -> None:
        rows = numbers(5000)
        self.put({"a": "\n".join(rows).encode()})
        for _ in range(2):
            self.assertEqual(self.run_once(inbox(move_to="done")).returncode, 0)
            (self.folder / "done/a").rename(self.folder / "in/a")
        self.assertEqual(self.lines(), rows * 2)

    def test_a_file_that_expands_beyond_the_limit_is_read_in_bounded_memory_and_kept(self) -> None:
        self.put({"a.gz": gzip.compress(bytes(8 << 20)) * 32 + gzip.compress(b"\nafter\n")})
        source = inbox(delete=True, max_message_bytes=1000)
        running = self.start("run", self.write("routes.json", json.dumps({"routes": {"r": route(source, OUT)}})))
        running.state = "state"
        self.until(self.lines)
        with open(f"/proc/{running.process.pid}/status") as status:
            (peak_kib,) = (int(line.split()[1]) for line in status if line.startswith("VmHWM"))
        self.stop(running)
        done = self.run_once(source)
        self.assertIn("'in/a.gz' is kept, because a record exceeds", done.stderr)
        self.assertEqual((done.returncode, self.lines(), len(self.dead_letters(running)), self.names()), (1, ["after"], 1, ["a.gz"]))
        if not os.environ.get("MQB_SANITIZED"):
            self.assertLess(peak_kib, 100 << 10)

    def test_check_refuses_what_run_refuses(self) -> None:
        for source, text in (
            (inbox(move_to="in"), "use a directory outside"),
            (inbox("in/**", move_to="in/done"), "use a directory outside"),
            (file("in/**/a/**/*"), "use `**` only once"),
            (inbox(delete=True, group="g"), "needs no position"),
            (file("in/a", exclude=["b"]), "needs a `path` with a pattern"),
            (file("in/", format_by_name=True), "remove one of them"),
        ):
            with self.subTest(text):
                done = self.check(source, OUT)
                self.assertEqual(done.returncode, 2)
                self.assertIn(text, done.stderr)


class InboxOfAnotherUser(OtherUser, Inbox):
    """The kernel then does not show the writers of the files."""


class Detection(Directories):
    def test_an_undecodable_file_is_named_counted_and_left_while_the_others_continue(self) -> None:
        for source in (file("in/", format="jsonl"), inbox(format="jsonl", delete=True)):
            with self.subTest(source):
                self.write("out", "")
                self.put({"a": b"1\n", "b": b"PK\3\4 an archive", "c": gzip.compress(b"2\n")[:-4], "d": gzip.compress(b"3\n")})
                running = self.host(r=route(source, OUT))
                self.until(lambda: sorted(self.lines()) == ["1", "2", "3"])
                self.put({"e": b"4\n", "b": b"5\n"})
                self.until(lambda: sorted(self.lines()) == ["1", "2", "3", "4", "5"])
                self.stop(running)
                self.assertRegex(running.text, "'in/b'.* is a ZIP archive")
                self.assertRegex(running.text, "'in/c'.* ends inside the gzip member")
                self.assertEqual(self.counts(running)["source_gaps"], 2)
                self.assertIn("c", self.names())
                (self.folder / "in/e").unlink(missing_ok=True)

    def test_a_transfer_that_skips_a_file_delivers_the_others_and_exits_with_1(self) -> None:
        self.put({"a.csv": b"PK\3\4", "b.csv": b"n\n1\n"})
        done = self.bridge("transfer", "--drain", "file:in/*.csv?format=csv", "file:out?format=lines")
        self.assertEqual((done.returncode, self.lines()), (1, ['{"n":"1"}']), done.stderr)
        self.assertIn("a file was not read completely: file source 'in/a.csv' is a ZIP archive", done.stderr)

    def test_a_configured_compression_is_not_detected(self) -> None:
        self.put({"a": gzip.compress(b"1\n"), "b": b"2\n"})
        for compression, lines in (("none", ["2"]), ("gzip", ["1"])):
            self.assertEqual(self.received(file("in/", compression=compression), code=1), lines)

    def test_each_name_selects_its_format(self) -> None:
        files = {"a.CSV.gz": gzip.compress("n\né\n".encode("utf-16")), "b.json": b"[1,\n2]", "c.log.1": b"a line\n", "d.pdf": b"%PDF\n"}
        for options in ({}, {"delete": True, "stable_for": "20ms"}):
            with self.subTest(options):
                self.write("out", "")
                self.put(files)
                done = self.run_once({"file": {"path": "in/"} | options})
                self.assertEqual((done.returncode, self.lines()), (1, ['{"n":"é"}', "1", "2", "a line"]), done.stderr)
                self.assertRegex(done.stderr, "'in/d.pdf'.* has no extension of a text format")

    def test_check_asks_for_the_format_if_no_name_can_select_it(self) -> None:
        for options in ({"path": "in/*.dat"}, {"path": "in/*.dat*"}, {"path": "in/", "start": "latest"}):
            self.assertIn("has no known extension", self.run_once({"file": options}).stderr)

    def test_excluded_files_are_neither_read_nor_deleted(self) -> None:
        self.put({"a": b"1\n", "a.gz": b"x\n", "old/deep/b": b"x\n", "new/c": b"2\n", "new/d.gz": b"x\n", "new/e": b"x\n"})
        options = {"exclude": ["*.gz", "old/", "in/new/e"]}
        self.assertEqual(self.received(file("in/**", **options)), ["1", "2"])
        self.assertEqual(self.received(inbox("in/**", delete=True, **options)), ["1", "2"])
        self.assertEqual((self.names(), self.names("in/new")), (["a.gz", "new", "old"], ["d.gz", "e"]))

    def test_start_latest_and_checkpoint_set_pass_over_compressed_files(self) -> None:
        source = file("in/", group="g", start="latest")
        self.put({"a.gz": gzip.compress(b"1\n")})
        self.assertEqual(self.run_once(source).returncode, 0)
        self.put({"b.gz": gzip.compress(b"2\n"), "c.gz": gzip.compress(b"3\n")})
        done = self.bridge("checkpoint", "set", "r", "routes.json", "--to", "end", "--name", "in/b.gz")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((self.run_once(source).returncode, self.lines()), (0, ["3"]))


class Kills(Directories):
    def test_gzipped_csv_files_pass_through_kills(self) -> None:
        kills, files_per_turn, rows = (10, 1000, 20) if LONG else (3, 100, 20)
        generator = random.Random(97)
        target = file("out", fsync="off")  # after a slow flush the input reads ahead, and a kill then repeats several files
        self.write("routes.json", json.dumps({"routes": {"r": route(inbox("in/*.csv.gz", format="csv", move_to="done"), target)}}))
        (self.folder / "done").mkdir()
        for turn in range(kills):
            for number in range(turn * files_per_turn, (turn + 1) * files_per_turn):
                text = "file,row\n" + "".join(f"{number},{row}\n" for row in range(rows))
                self.put({f"{number:05}.csv.gz": gzip.compress(text.encode())})
            running = self.start("run", "routes.json")
            moved = self.folder / f"done/{turn * files_per_turn + generator.randrange(files_per_turn // 2):05}.csv.gz"
            self.until(moved.exists)
            running.process.kill()
            running.end()
        done = self.bridge("run", "--drain", "routes.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        total = kills * files_per_turn
        delivered = collections.Counter(self.lines())
        self.assertEqual(set(delivered), {f'{{"file":"{number}","row":"{row}"}}' for number in range(total) for row in range(rows)})
        self.assertEqual((self.names(), len(self.names("done"))), ([], total))
        repeated = {json.loads(line)["file"] for line, count in delivered.items() if count > 1}
        print(f"{total} files, {kills} kills: no row missing, {len(repeated)} files repeated")
        self.assertLessEqual(len(repeated), kills)


if __name__ == "__main__":
    bridge.main()
