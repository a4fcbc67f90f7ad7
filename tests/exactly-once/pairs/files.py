"""The file input: a group through faults, and files that change between or during runs."""

import fcntl
import gzip
import json
import os
import shutil
import signal
import sqlite3

import bridge
import ends
import pair
from adapters import file


class FileToPostgres(pair.Pair):
    source_kind = file.Group
    output_kind = ends.PostgresOutput
    freezes = False  # a group is locked by its one reader


def lines(*numbers):
    return "".join(json.dumps({"n": number}) + "\n" for number in numbers)


class ChangingFiles(bridge.Case):
    input_options = {}
    renamed_options = {"group": "renamed"}  # the host refuses to abandon a position unless the file names the new one

    def setUp(self):
        super().setUp()
        self.database = sqlite3.connect(self.folder / "out.db", timeout=bridge.PATIENCE)
        self.addCleanup(self.database.close)
        self.database.execute("CREATE TABLE t (n INT)")
        self.file = self.folder / "in.log"
        self.configure()

    def configure(self, name="r", **options):
        source = {"file": {"path": "in.log", "format": "jsonl"} | self.input_options | options}
        output = {"sqlx": {"url": f"sqlite://{self.folder}/out.db", "table": "t", "exactly_once_scope": "r"}}
        route = {"require": ["exactly_once"], "batch_size": 100, "input": source, "output": output}
        self.write("routes.json", json.dumps({"routes": {name: route}}))

    def launch(self, *arguments):
        host = bridge.Running(self.folder, ["run", "routes.json", *arguments])
        self.addCleanup(host.close)
        return host

    def rows(self):
        return [row[0] for row in self.database.execute("SELECT n FROM t ORDER BY rowid")]

    def assert_drain_adds(self, *numbers):
        before = self.rows()
        host = self.launch("--drain")
        self.assert_ended(host)
        self.assertEqual(self.rows(), before + list(numbers), host.text)

    def append(self, text):
        with self.file.open("a") as stream:
            stream.write(text)

    def freeze(self, host):
        """A host that is frozen while it has locked the checksums or the database would hold up the other one."""
        with open(self.folder / ".mqbridge-stamps/lock", "w") as lock, self.database:
            fcntl.lockf(lock, fcntl.LOCK_EX)
            self.database.execute("BEGIN EXCLUSIVE")
            host.process.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, host.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def test_a_second_run_adds_only_what_was_appended(self):
        self.append(lines(1, 1))
        self.assert_drain_adds(1, 1)
        self.assert_drain_adds()
        self.append("\n" + lines(1, 2))
        self.assert_drain_adds(1, 2)

    def test_another_route_name_group_or_pattern_repeats_nothing(self):
        new_group = {"resume": True, "group": "g"}
        for number, options in enumerate(({}, {"name": "renamed"} | self.renamed_options, new_group, new_group | {"path": "*.log"})):
            self.configure(**options)
            self.append(lines(number))
            self.assert_drain_adds(number)

    def test_two_hosts_agree_on_a_file_that_grows_and_is_truncated(self):
        self.configure(resume=False)  # a group is locked by its one reader
        self.append(lines(1))
        first = self.launch("--state-dir", "first")
        self.until(lambda: self.rows() == [1])
        self.append(lines(2))
        self.until(lambda: self.rows() == [1, 2])
        second = self.launch("--state-dir", "second")
        second.wait_for("already committed")
        self.freeze(second)
        self.file.write_text(lines(3))
        self.until(lambda: first.wait_a_moment() and 3 in self.rows())
        first.process.kill()
        self.append(lines(4))
        second.process.send_signal(signal.SIGCONT)
        self.until(lambda: 4 in self.rows())
        self.assertEqual(self.rows(), [1, 2, 3, 4])
        self.assert_drain_adds()

    def test_a_pattern_that_matches_the_copy_of_a_truncated_file_repeats_nothing(self):
        for name, options in (("a.log", {}), ("b.log", {"resume": True, "group": "g"})):
            self.file = self.folder / name
            self.configure(path=name + "*", **options)
            self.append(lines(1, 2))
            self.assert_drain_adds(1, 2)
            self.append(lines(3))
            shutil.copy(self.file, f"{self.file}.1")
            self.file.write_text(lines(3))
            self.assert_drain_adds(3, 3)
            self.assert_drain_adds()

    def test_a_matching_copy_of_an_intact_file_is_written_with_a_warning(self):
        self.configure(path="in.log*", resume=False)  # with a position, the input first waits for the truncation
        self.append(lines(1))
        self.assert_drain_adds(1)
        shutil.copy(self.file, f"{self.file}.1")
        host = self.launch("--drain")
        self.assertEqual((host.end(), self.rows()), (0, [1, 1]))
        self.assertIn("looks like a copy", host.text)

    def test_a_record_that_gets_its_delimiter_later_is_the_same(self):
        self.configure(format="csv")
        self.append("n\r\n1\r\n2")
        self.assert_drain_adds(1, 2)
        self.append("\r\n")
        self.assert_drain_adds()
        self.append("3\r\n")
        self.assert_drain_adds(3)
        self.assert_drain_adds()

    def test_an_array_can_grow(self):
        self.configure(format="json_array")
        self.file.write_text('[\n{"n":1}\n]\n')
        self.assert_drain_adds(1)
        self.file.write_text('[\n{"n":1},\n{"n":2}\n]\n')
        self.assert_drain_adds(2)

    def test_a_compressed_file_can_grow(self):
        self.configure(compression="gzip")
        for numbers in (range(500), range(3)):
            with gzip.open(self.file, "at") as stream:
                stream.write(lines(*numbers))
            self.assert_drain_adds(*numbers)

    def test_a_file_that_differs_at_its_start_or_its_end_is_new(self):
        for first, last in ((1, 1), (2, 1), (2, 2)):
            numbers = [first] + [0] * 500 + [last]
            self.file.write_text(lines(*numbers))
            self.assert_drain_adds(*numbers)
        self.assert_drain_adds()

    def test_a_recreated_file_with_other_content_is_new(self):
        self.append(lines(1))
        self.assert_drain_adds(1)
        self.file.rename(self.folder / "archived")
        self.append(lines(2))
        self.assert_drain_adds(2)

    def test_the_same_record_after_a_truncation_is_new(self):
        self.append(lines(1, 2))
        host = self.launch()
        self.until(lambda: self.rows() == [1, 2])
        self.file.write_text("")
        host.wait_for("was truncated")
        self.append(lines(1, 2))
        self.until(lambda: self.rows() == [1, 2, 1, 2])
        host.process.kill()
        host.end()
        self.assert_drain_adds()

    def test_without_the_saved_checksums_nothing_is_skipped_or_repeated(self):
        self.append(lines(1, 2))
        self.assert_drain_adds(1, 2)
        shutil.rmtree(self.folder / ".mqbridge-stamps")
        self.assert_drain_adds()
        shutil.rmtree(self.folder / ".mqbridge-stamps", ignore_errors=True)  # an input that has read nothing has not created it
        self.file.write_text(lines(1, 3))
        self.assert_drain_adds(1, 3)

    def test_damaged_checksums_stop_the_route(self):
        self.append(lines(1))
        self.assert_drain_adds(1)
        entry = next(self.folder.rglob(".mqbridge-stamps/[0-9]*"))
        entry.write_text("1 2")
        self.append(lines(2))
        host = self.launch("--drain")
        self.assertEqual((host.end(), self.rows()), (1, [1]), host.text)
        self.assertIn(entry.name, host.text)

    def test_each_file_of_a_pattern_counts_once_under_any_name(self):
        self.configure(path="*.log")
        for number in range(300):
            self.write(f"{number}.log", lines(1))
        self.assert_drain_adds(*[1] * 300)
        (self.folder / "0.log").rename(self.file)
        self.append(lines(2))
        self.assert_drain_adds(2)

    def commit_without_acknowledging(self):
        """Leaves what a kill would: the group's position is behind the rows."""
        self.configure(resume=True, group="g")
        self.append(lines(1))
        self.assert_drain_adds(1)
        position = {path: path.read_bytes() for path in self.folder.glob("in.log.g.offset*")}
        self.append(lines(2))
        self.assert_drain_adds(2)
        for path, content in position.items():
            path.write_bytes(content)
        self.append(lines(3))

    def test_a_group_continues_in_a_renamed_file(self):
        self.commit_without_acknowledging()
        self.file.rename(self.folder / "in.log.1")
        self.append(lines(4))
        self.assert_drain_adds(3, 4)

    def test_a_group_continues_in_the_copy_of_a_truncated_file(self):
        self.commit_without_acknowledging()
        shutil.copy(self.file, self.folder / "in.log.1")
        self.file.write_text(lines(4))
        self.assert_drain_adds(3, 4)

    def test_a_group_continues_in_a_restored_file(self):
        self.commit_without_acknowledging()
        shutil.copy(self.file, self.folder / "backup").rename(self.file)
        self.assert_drain_adds(3)

    def test_a_group_delivers_what_has_replaced_unacknowledged_records(self):
        self.commit_without_acknowledging()
        self.file.write_text(lines(1, 5))
        self.assert_drain_adds(5)

    def test_inputs_without_stable_positions_are_refused(self):
        for options in ({"path": "-", "accept_pipe_loss": True}, {"delete": True}, {"start": "latest", "resume": False}):
            self.configure(**options)
            host = self.launch("--drain")
            self.assertNotEqual(host.end(), 0, options)
            self.assertRegex(host.text, r"exactly_once.*input\.file")


class RereadFiles(ChangingFiles):
    """Each run reads the files from their start, so it notices changes that a saved position cannot show."""

    input_options = {"resume": False}
    renamed_options = {}

    def test_a_file_that_differs_only_in_its_middle_is_new(self):
        for middle in (1, 2):
            numbers = [0] * 500 + [middle] + [0] * 500
            self.file.write_text(lines(*numbers))
            self.assert_drain_adds(*numbers)
        self.assert_drain_adds()

    def test_a_recreated_file_with_the_same_content_is_new(self):
        self.append(lines(1))
        self.assert_drain_adds(1)
        self.file.rename(self.folder / "archived")
        self.append(lines(1))
        self.assert_drain_adds(1)
