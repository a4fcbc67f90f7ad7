"""One table of cases for every output that skips written source positions. Each case runs one route for each output of a plugin."""

import datetime
import json
import os
import re
import shutil
import subprocess
import time

import bridge
import servers
from routes import Case, file

LONG_AGO_MS = 1_600_000_000_000
HOUR_MS = 3_600_000
BY_POSITION = {"name_by": "source_position"}
AS_KAFKA = {
    "mqb.src.kafka_topic": "t",
    "mqb.src.kafka_partition": "0",
    "mqb.src.kafka_offset": "${payload:offset}",
    "timestamp": "${payload:time}",
}


def values(letter, count, first=0):
    return [f"{letter}{number}" for number in range(first, first + count)]


def now_ms():
    return int(time.time() * 1000)


class Files:
    """`framed` is a plugin's format, which has its own writer."""

    def outputs(self):
        return {name: {"file": {"path": name, "format": name} | BY_POSITION} for name in ("jsonl", "framed")}


class Objects:
    names_automatically = False

    def outputs(self):
        options = {"ranges": BY_POSITION | {"position_index": False}, "index": BY_POSITION}
        if self.names_automatically:
            options["auto"] = {}
        common = {"format": "jsonl", "fsync": "off"}
        return {name: {"object_store": {"url": f"file://{self.folder}/{name}/"} | common | more} for name, more in options.items()}


class Routes(Case):
    def configure(self, source, **more):
        routes = {name: {"input": source(name), "output": output} | more for name, output in self.outputs().items()}
        return self.write("routes.json", json.dumps({"routes": routes}))

    def run_routes(self, source, **more):
        done = self.bridge("run", self.configure(source, **more), "--drain")
        self.assert_ended(done)
        return done.stderr

    def parts(self, name):
        return sorted((self.folder / name).glob("part-*"))

    def written(self):
        contents = {name: b"".join(path.read_bytes() for path in self.parts(name) if path.suffix != ".tmp") for name in self.outputs()}
        return {name: sorted(re.findall(r'"value": ?"(\w+)"', content.decode("latin-1"))) for name, content in contents.items()}

    def assert_written(self, expected):
        self.assertEqual(self.written(), dict.fromkeys(self.outputs(), sorted(expected)))

    def until_written(self, running, expected):
        self.until(lambda: running.wait_a_moment() and self.written() == dict.fromkeys(self.outputs(), sorted(expected)))

    def lose_state(self):
        shutil.rmtree(self.folder / "state")

    def until_parts_are_old(self):
        """A part holds the records of the second after it."""
        newest = max(path.stat().st_ctime for name in self.outputs() for path in self.parts(name))
        self.until(lambda: time.time() > newest + 1.01)


class RecordTimes:
    """The input does not identify its log, so only the times of the records tell."""

    def records(self, names, time_ms):
        stamp = datetime.datetime.fromtimestamp(time_ms // 1000, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        return [json.dumps({"value": name, "offset": int(name[1:]), "time": stamp}) + "\n" for name in names]

    def copy_records(self, records, **more):
        self.write("in", "".join(records))
        source = file("in", source_metadata=False, detect_replacement=False)  # the outputs would prefer the file's own positions
        return self.run_routes(lambda _: source | {"steps": [{"metadata": {"set": AS_KAFKA}}]}, **more)

    def test_a_redelivery_is_not_written_whatever_its_batches(self):
        self.copy_records(self.records(values("a", 5), LONG_AGO_MS), batch_size=2)
        log = self.copy_records(self.records(values("a", 7), LONG_AGO_MS), batch_size=3)
        self.assert_written(values("a", 7))
        self.assertEqual(log.count("not written again"), len(self.outputs()))

    def test_later_records_at_the_same_positions_get_parts_of_their_own(self):
        self.copy_records(self.records(values("a", 3), LONG_AGO_MS))
        for count, letter in enumerate("bc", 1):
            self.copy_records(self.records(values(letter, 3), now_ms() + count * HOUR_MS))
        self.assert_written(values("a", 3) + values("b", 3) + values("c", 3))

    def test_a_new_log_that_is_shorter_than_the_old_one_is_written_once_and_can_grow(self):
        self.copy_records(self.records(values("a", 6), LONG_AGO_MS))
        self.until_parts_are_old()
        created_ms = now_ms() + 1000
        for count in (2, 4, 8):
            self.copy_records(self.records(values("b", count), created_ms))
        self.assert_written(values("a", 6) + values("b", 8))

    def test_a_log_that_is_truncated_before_its_part_is_complete(self):
        old = self.records(values("a", 5), LONG_AGO_MS)
        new = self.records(values("b", 4, first=3), LONG_AGO_MS + 1000)
        self.copy_records(old + new + old[:2] + new)
        self.assert_written(values("a", 5) + values("b", 4, first=3))


class ReplacedFiles:
    def source(self, _):
        return file("in")

    def fill(self, names, name="in"):
        return self.write(name, "".join(json.dumps({"value": value}) + "\n" for value in names))

    def copy(self, names):
        self.fill(names)
        self.run_routes(self.source)

    def test_a_file_that_is_overwritten_is_written_once_and_can_grow(self):
        for names in (values("a", 3), values("b", 2), values("b", 2), values("b", 5), values("c", 5)):
            self.copy(names)
        self.assert_written(values("a", 3) + values("b", 5) + values("c", 5))

    def test_a_file_that_differs_only_in_its_middle_is_another(self):
        old = values("a", 1000)
        new = [*old[:500], "b500", *old[501:]]
        self.copy(old)
        self.copy(new)
        self.assert_written(old + new)

    def test_a_longer_copy_of_a_file_is_the_same_source(self):
        self.copy(values("a", 3))
        self.fill(values("a", 5), "longer").rename(self.folder / "in")
        self.run_routes(self.source)
        self.assert_written(values("a", 5))

    def test_a_json_array_that_grows_is_the_same_source(self):
        for names in (values("a", 2), values("a", 4), values("b", 3)):
            self.write("in", json.dumps([{"value": name} for name in names]))
            self.run_routes(lambda _: file("in", format="json_array"))
        self.assert_written(values("a", 4) + values("b", 3))

    def test_a_compressed_file_of_a_pattern_is_replaced(self):
        for names in (values("a", 3), values("a", 3), values("b", 3)):
            subprocess.run(["gzip", "--force", "--no-name", self.fill(names)], check=True)
            self.run_routes(lambda _: file("*.gz"))
        self.assert_written(values("a", 3) + values("b", 3))

    def test_a_file_that_was_replaced_during_a_run_continues_after_a_restart(self):
        self.fill(values("a", 5))
        running = self.start("run", self.configure(self.source))
        self.until_written(running, values("a", 5))
        self.fill(values("b", 2), "next").rename(self.folder / "in")
        self.until_written(running, values("a", 5) + values("b", 2))
        self.stop(running)
        self.copy(values("b", 4))
        self.assert_written(values("a", 5) + values("b", 4))

    def test_a_file_that_ends_with_a_malformed_record_is_recognized(self):
        for names in (values("a", 2), values("a", 2), values("b", 2)):
            self.fill(names)
            self.append(["{"])
            self.run_routes(lambda _: file("in", format="jsonl"), batch_size=1)
        self.assert_written(values("a", 2) + values("b", 2))

    def test_a_damaged_checksum_repeats_the_file_once(self):
        self.copy(values("a", 2))
        for entry in self.folder.glob("state/instances/*/input/contents"):
            entry.write_text("damaged" * 10)
        for _ in range(2):
            self.copy(values("a", 2))
        self.assert_written(2 * values("a", 2))

    def test_a_last_line_that_was_half_written_is_written_again_in_full(self):
        lines = "".join(json.dumps({"value": name}) + "\n" for name in values("a", 3))
        logs = []
        for size in (lines.index("a1") + 1, lines.index("a1") + 2, len(lines) - 1, len(lines), len(lines)):
            self.write("in", lines[:size])
            logs.append(self.run_routes(self.source))
        self.assert_written(values("a", 3))
        self.assertEqual(["record 2 was incomplete" in log for log in logs], [False, True, True, False, False])

    def test_standard_input_is_a_new_source_in_each_run(self):
        for name, output in self.outputs().items():
            self.write("routes.json", json.dumps({"routes": {name: {"input": file("-"), "output": output}}}))
            for letter in "ab":
                lines = self.fill(values(letter, 3)).read_bytes()
                command = [bridge.BINARY, "run", "routes.json", "--drain"]
                options = {"cwd": self.folder, "env": bridge.environment(), "timeout": bridge.PATIENCE}
                done = subprocess.run(command, input=lines, capture_output=True, check=False, **options)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual(done.stderr.count(b"set `detect_replacement: false`"), 1, done.stderr)
        self.assert_written(values("a", 3) + values("b", 3))


class RecreatedTopics:
    names_automatically = True

    def setUp(self):
        import confluent_kafka.admin

        super().setUp()
        self.kafka = confluent_kafka
        self.server = self.enterContext(servers.Kafka.shared())
        self.client = {"bootstrap.servers": self.server.url()}
        self.admin = confluent_kafka.admin.AdminClient(self.client)
        self.options = {}

    def source(self, route):
        options = self.options or {"group": f"{self.name}-{route}"}
        positions = {"source_metadata": True} if route == "auto" else {}  # only an explicit name_by turns it on
        return {"kafka": {"url": self.server.url(), "topic": self.name} | positions | options}

    def has_topic(self):
        return self.name in self.admin.list_topics(timeout=bridge.PATIENCE).topics

    def create_topic(self, names, **fields):
        """It replaces the existing one."""
        if self.has_topic():
            self.admin.delete_topics([self.name])[self.name].result(bridge.PATIENCE)
            self.until(lambda: not self.has_topic())
        topic = self.kafka.admin.NewTopic(self.name, 1, 1, config={"retention.ms": "-1"})
        self.admin.create_topics([topic])[self.name].result(bridge.PATIENCE)
        self.until(self.has_topic)
        producer = self.kafka.Producer(self.client | {"enable.idempotence": True})
        for name in names:
            producer.produce(self.name, json.dumps({"value": name}), **fields)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def test_a_recreated_topic_is_written_whole(self):
        for names in (values("a", 3), values("b", 5)):
            self.create_topic(names)
            self.run_routes(self.source)
        self.assert_written(values("a", 3) + values("b", 5))

    def test_a_recreated_topic_is_recognized_without_the_state_directory(self):
        self.create_topic(values("a", 3))
        self.run_routes(self.source)
        self.lose_state()
        self.until_parts_are_old()
        self.create_topic(values("b", 3))
        self.run_routes(self.source)
        self.assert_written(values("a", 3) + values("b", 3))

    def test_a_topic_that_is_refilled_with_old_timestamps_is_written_once(self):
        self.options = {"resume": False}
        for names in (values("a", 3), values("b", 5)):
            self.create_topic(names, timestamp=LONG_AGO_MS)
            for _ in range(2):
                self.run_routes(self.source)
        self.assert_written(values("a", 3) + values("b", 5))

    def test_a_topic_that_is_recreated_during_a_run_is_written_whole(self):
        self.create_topic(values("a", 5), timestamp=LONG_AGO_MS)
        running = self.start("run", self.configure(self.source))
        self.until_written(running, values("a", 5))
        self.create_topic(values("b", 3), timestamp=LONG_AGO_MS)
        self.until_written(running, values("a", 5) + values("b", 3))


class LocalToFiles(RecordTimes, ReplacedFiles, Files, Routes):
    def test_records_from_a_clock_that_is_ahead_are_written_once(self):
        """An object's time cannot be set, so this holds only for files."""
        created_ms = now_ms() + HOUR_MS
        for count in (3, 5):
            self.copy_records(self.records(values("a", count), created_ms))
        self.assert_written(values("a", 5))

    def test_a_part_whose_name_is_taken_gets_a_number(self):
        for count, letter in enumerate("ab"):
            self.copy_records(self.records(values(letter, 3), now_ms() + count * HOUR_MS))
        endings = [path.name.rpartition("-")[2].lstrip("0") for path in self.parts("jsonl")]
        self.assertEqual(endings, ["2.2.jsonl", "2.jsonl"])

    def test_records_that_an_earlier_release_skipped_are_written_when_they_are_read_again(self):
        self.copy_records(self.records(values("a", 3), LONG_AGO_MS))
        for name in self.outputs():
            os.utime(self.parts(name)[0], (0, LONG_AGO_MS // 1000))
        new = self.records(values("b", 5), LONG_AGO_MS + HOUR_MS)
        self.copy_records(new[3:])
        self.copy_records(new)
        self.assert_written(values("a", 3) + values("b", 5))

    def test_deleted_files_are_forgotten_and_their_paths_count_as_new(self):
        route = {"input": file("*.in"), "output": self.outputs()["jsonl"]}
        self.write("routes.json", json.dumps({"routes": {"r": route}}))

        def pass_through(names):
            paths = [self.fill([name], f"{name[:4]}.in") for name in names]
            self.assertEqual(self.bridge("run", "routes.json", "--drain").returncode, 0)
            for path in paths:
                path.unlink()

        for names in (["path1"], values("a", 550), values("b", 550)):
            pass_through(names)
        (journal,) = (self.folder / "state").glob("instances/*/input/contents")
        self.assertNotIn(b"path.in", journal.read_bytes())
        pass_through(["path2"])
        self.assertEqual(self.written()["jsonl"][-2:], ["path1", "path2"])

    def test_detect_replacement_says_when_it_has_no_effect(self):
        for has_metadata in (False, True):
            done = self.check(file("in", detect_replacement=True, source_metadata=has_metadata), file("out"))
            self.assertEqual("has no effect" in done.stderr, not has_metadata, done.stderr)


class LocalToObjects(RecordTimes, ReplacedFiles, Objects, Routes):
    pass


class KafkaToFiles(RecreatedTopics, Files, Routes):
    def test_brokers_that_give_no_topic_id_are_read_with_one_warning(self):
        """librdkafka's mock cluster names a controller that does not exist, so a topic cannot be described."""
        producer = self.kafka.Producer({"test.mock.num.brokers": 1})
        for name in values("a", 3):
            producer.produce(self.name, json.dumps({"value": name}), partition=0)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)
        (broker,) = producer.list_topics(timeout=bridge.PATIENCE).brokers.values()
        self.options = {"url": f"127.0.0.1:{broker.port}", "resume": False, "connect_timeout": "2s"}
        log = self.run_routes(self.source)
        self.assert_written(values("a", 3))
        self.assertEqual(log.count("cannot fetch the id of the topic"), len(self.outputs()), log)


class KafkaToObjects(RecreatedTopics, Objects, Routes):
    pass


if __name__ == "__main__":
    bridge.main()
