"""The object_store output with many partitions, event times, the position index and Parquet."""

import json
import random
import shutil
import threading
import time
import unittest

import bridge
import databases
import durable
import servers
from aws_stub import Stub
from routes import LONG, Case, file, numbers, route

HOURLY = {"rolling": {"every": "1h"}}
BY_EVENT_TIME = {"date_partition_time": "${payload:at}", "date_partition_style": "hive"}


def events(count, first=0):
    """They cycle through three days."""
    return [json.dumps({"n": n, "at": f"2026-01-0{n % 3 + 1}T10:00:00Z"}) for n in range(first, first + count)]


def query(sql, folder):
    import parquet_oracles

    return parquet_oracles.query(sql.replace("TABLE", f"read_parquet('{folder}/**/*.parquet', union_by_name = true)"))


class Local(Case):
    errors, assert_fails = durable.Queue.errors, durable.Queue.assert_fails
    format = "jsonl"

    def setUp(self):
        super().setUp()
        self.store = self.folder / "store"

    def output(self, **more):
        return {"object_store": {"url": f"file://{self.store}", "format": self.format, "fsync": "off"} | HOURLY | more}

    def objects(self):
        return sorted(self.store.rglob(f"*.{self.format}"))

    def rows(self):
        return sorted(line for path in self.objects() for line in path.read_text().splitlines())


class Partitions(Local):
    def cycle(self, count, prefixes):
        rows = [f'{{"k":{n % prefixes},"n":{n}}}' for n in range(count)]
        running = self.send(rows, self.output(key_prefix="${payload:k}", date_partition=False))
        self.assertTrue(self.rows() == sorted(rows))
        return running

    def test_each_of_300_prefixes_gets_one_object(self):
        self.cycle(3000, 300)
        self.assertEqual(len(self.objects()), 300)

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_most_objects_stay_open_beyond_the_limit(self):
        self.assertIn("more than 10,000 objects are open", self.cycle(30300, 10100).text)
        self.assertLess(len(self.objects()), 11000)

    def upload(self, put, count, **more):
        stub = self.enterContext(Stub(lambda call: put(call) if call.command == "PUT" else call.reply("<ListBucketResult/>")))
        options = {"url": "s3://bucket/p", "endpoint_url": stub.url, "key_prefix": "${payload:}"} | databases.Aws.login
        return self.send(numbers(count), self.output(**options | more))

    def test_objects_are_uploaded_concurrently_up_to_the_limit(self):
        together, connections = threading.Barrier(4, timeout=20), set()

        def put(call):
            connections.add(call.client_address)
            try:
                together.wait()
            finally:
                call.reply()

        self.upload(put, 12, concurrency=4)
        self.assertEqual((together.broken, len(connections)), (False, 4))

    def test_a_failed_upload_neither_loses_nor_repeats_the_others(self):
        stored, errors = [], {b"3\n": [("SlowDown", 503)] * 4, b"5\n": [("KeyTooLongError", 400)] * 9}

        def put(call):
            if errors.get(call.body):
                code, status = errors[call.body].pop()
                return call.reply(f"<Error><Code>{code}</Code></Error>", status)
            stored.append(int(call.body))
            return call.reply()

        running = self.upload(put, 20)
        self.assertEqual((sorted(stored), len(self.errors(running))), ([n for n in range(20) if n != 5], 1))

    def test_the_event_time_selects_the_directory(self):
        times = ["2026-01-01T00:30:00+01:00", 1769853600000, "2026-01-31T10:59:59Z", 1769853600, None]
        running = self.send([json.dumps({"at": at}) for at in times], self.output(date_partition_unit="hour", **BY_EVENT_TIME))
        self.assertEqual(
            [(str(path.parent.relative_to(self.store)), path.read_text().count("\n")) for path in self.objects()],
            [("year=2025/month=12/day=31/hour=23", 1), ("year=2026/month=01/day=31/hour=10", 2)],
        )
        self.assertRegex("\n".join(self.errors(running)), 'date_partition_time: "1769853600" is not.*\n.*date_partition_time: .*no value')

    def test_each_object_is_a_whole_json_array(self):
        self.send(events(6), self.output(format="json_array", **BY_EVENT_TIME))
        arrays = [json.loads(path.read_text()) for path in sorted(self.store.rglob("*.json"))]
        self.assertEqual([[row["n"] for row in array] for array in arrays], [[0, 3], [1, 4], [2, 5]])

    def test_a_url_that_looks_like_one_object_gets_a_warning(self):
        self.assertIn("not one object", self.send(["1"], self.output(url=f"file://{self.store}/a.jsonl")).text)
        self.assertNotIn("not one object", self.send(["1"], self.output(url=f"file://{self.store}/a.jsonl/")).text)

    def test_hive_directories_are_escaped_unless_that_is_turned_off(self):
        for options, name, warns in (
            ({}, "c=a%3Fb", False),
            ({"escape_partitions": False}, "c=a?b", False),
            ({"escape_partitions": None}, "c=a?b", True),
        ):
            running = self.send(['{"c":"a?b"}'], self.output(key_prefix="c=${payload:c}", date_partition=False, **options))
            self.assertEqual((self.objects()[0].parent.name, "set escape_partitions" in running.text), (name, warns))
            shutil.rmtree(self.store)

    def test_hive_columns_replace_no_field_and_need_an_object(self):
        self.send(['{"c":1}', "{ }", "[]"], self.output(key_prefix="c=x"))
        running = self.drain({"object_store": {"url": f"file://{self.store}", "format": "jsonl"}}, file("out"))
        self.assertEqual((self.lines(), len(self.errors(running))), (['{"c":1}', '{"c":"x"}'], 1))

    def test_options_without_effect_are_refused(self):
        for options, text in (
            ({"position_index": True}, "needs name_by"),
            ({"date_partition": False} | BY_EVENT_TIME, "needs date_partition"),
            ({"date_partition_unit": "hour", "name_by": "source_position"}, "the keys have no date"),
        ):
            self.assertIn(text, self.check({"static": "x"}, self.output(**options)).stderr)


class PositionIndex(Local):
    def archive(self, rows, options=BY_EVENT_TIME, **more):
        """Each row's `n` is its Kafka offset. Returns the number of duplicates."""
        position = {"mqb.src.kafka_topic": "t", "mqb.src.kafka_partition": "0", "mqb.src.kafka_offset": "${payload:n}"}
        target = self.output(name_by="source_position", **options) | {"steps": [{"metadata": {"set": position | more}}]}
        self.write("in", "".join(f"{row}\n" for row in rows))
        self.running = self.drain(file("in", source_metadata=False), target)  # the output would prefer the file's own positions
        return self.running.ledgers()["r"]["duplicate"]

    def stored(self):
        return sorted(json.loads(row)["n"] for row in self.rows())

    def test_interleaved_partitions_get_whole_objects_and_no_repeats(self):
        self.assertEqual((self.archive(events(300)), len(self.objects())), (0, 3))
        self.assertEqual((self.archive(events(300, 100)), self.stored()), (200, list(range(400))))
        self.assertEqual(len(self.received({"object_store": {"url": f"file://{self.store}", "format": "lines"}})), 400)

    def test_an_object_that_a_crash_left_out_is_written_again(self):
        self.archive(events(30))
        self.objects()[1].unlink()
        self.assertEqual((self.archive(events(30)), self.stored()), (20, list(range(30))))

    def test_a_position_in_a_gap_is_not_a_duplicate(self):
        self.archive(events(30)[::2])
        self.assertEqual((self.archive(events(30)), self.stored()), (15, list(range(30))))

    def test_a_repeat_of_an_open_object_is_recognized(self):
        self.assertEqual((self.archive(events(20) + events(20, 10)), self.stored()), (10, list(range(30))))

    def test_positions_that_are_far_apart_are_recognized(self):
        rows = [events(1, n)[0] for n in (0, 900_001, 1_800_001, 5_000_001)]
        self.assertEqual([self.archive(part) for part in (rows, rows[2:3], rows[3:])], [0, 1, 1])

    def test_another_prefix_or_a_recreated_topic_is_written(self):
        self.archive(events(6))
        self.assertEqual(self.archive(events(6), BY_EVENT_TIME | {"key_prefix": "other"}), 0)
        self.assertEqual(self.archive(events(6), timestamp="2199-01-01T00:00:00Z"), 0)

    def test_a_damaged_page_is_named_and_loses_nothing(self):
        self.archive(events(9)[::2])
        (page,) = (self.store / "_mqbridge/positions").iterdir()
        page.write_text(page.read_text().replace("0,6", "0-6"))
        self.assertEqual(self.archive(events(9)), 0)
        self.assertIn(f"{page.name} is damaged", self.running.text)

    def test_without_the_index_gaps_end_objects_and_its_objects_cover_nothing(self):
        self.archive(events(300)[::2], {})
        self.assertEqual((self.archive(events(300)[1::2], {"position_index": None}), len(self.objects())), (0, 151))
        self.assertIn("set position_index: true", self.running.text)


class Parquet(Local):
    format = "parquet"

    def test_duckdb_reads_hive_partitions_with_the_compression_inside(self):
        self.send(events(9), self.output(compression="zstd", **BY_EVENT_TIME))
        self.assertEqual(query("select day::int, sum(n) from TABLE group by 1 order by 1", self.store), [(1, 9), (2, 12), (3, 15)])
        self.assertEqual(query(f"select distinct compression from parquet_metadata('{self.objects()[0]}')", self.store), [("ZSTD",)])

    def test_a_column_keeps_its_type_over_partitions_and_restarts(self):
        target = self.output(key_prefix="p=${payload:k}")
        self.send(['{"k":1,"v":9007199254740993}'], target)
        (error,) = self.errors(self.send(['{"k":2,"v":"text"}', '{"k":3,"v":2,"new":true}'], target))
        self.assertRegex(error, r"\bv\b")
        self.assertEqual(query("select v, new from TABLE order by k", self.store), [(9007199254740993, None), (2, True)])

    def test_the_schema_is_learned_from_an_existing_object(self):
        self.send(['{"v":1}'], self.output())
        shutil.rmtree(self.store / "_mqbridge")
        self.assertEqual(len(self.errors(self.send(['{"v":"text"}', '{"v":2}'], self.output()))), 1)
        self.assertEqual(query("select v from TABLE order by v", self.store), [(1,), (2,)])

    def test_transfer_fails_for_a_mistyped_name(self):
        for name, code in (
            ("typo.parquet?format=parquet", 1),
            ("typo.parquet", 1),
            ("typo*.csv", 1),
            ("typo.csv?format=csv", 1),
            ("typo.csv?must_exist=false", 0),
        ):
            self.assertFalse((self.folder / "copy.parquet").exists(), name)
            done = self.bridge("transfer", f"local-store://{self.store}/{name}", "copy.parquet", "--drain")
            self.assertEqual((done.returncode, "no object at or below" in done.stderr), (code, code == 1), done.stderr)

    def test_hive_columns_of_pyarrow_are_added_or_reported(self):
        from parquet_oracles import pa, pq

        rows = [{"id": n, "inner": {"c": "x" * 20_000}, "c": ("de", 'a/"ü%', None)[n % 3]} for n in range(900)]
        pq.write_to_dataset(pa.Table.from_pylist(rows), self.store, partition_cols=["c"])
        source = {"url": f"file://{self.store}", "format": "parquet"}
        self.assertEqual(
            self.drain({"object_store": source | {"partition_columns": None}}, None).text.count('lack the partition column "c"'), 1
        )
        running = self.drain({"object_store": source}, file("out"))
        self.assertNotIn(" warn", running.text)
        self.assertTrue(sorted(map(json.loads, self.lines()), key=lambda row: row["id"]) == rows)

    def test_hive_values_read_back_unchanged_in_duckdb(self):
        values = ["50%25", "x?y#z", "a=b", "ü +", None]
        target = self.output(key_prefix='p=${expr:c ?? "__HIVE_DEFAULT_PARTITION__"}', date_partition_style="hive")
        running = self.send([json.dumps({"n": n, "c": value, "year": 1999}) for n, value in enumerate(values)], target)
        self.assertEqual(query("select p from TABLE order by n", self.store), [(value,) for value in values])
        self.assertEqual(running.text.count("replace the field `year`"), 1)

    def test_a_damaged_saved_schema_is_named(self):
        self.send(['{"v":1}'], self.output())
        (self.store / "_mqbridge/parquet-schema").write_text("{")
        self.assert_fails(self.append(['{"v":2}']), self.output(), "parquet-schema cannot be used")

    def test_a_new_column_after_the_first_row_group_begins_a_new_object(self):
        rows = [json.dumps({"n": n, "text": "x" * 1000} | ({"late": n} if n >= 2500 else {})) for n in range(3000)]
        self.write("in", "\n".join(rows) + "\n")
        target = self.output(name_by="source_position", format_options={"row_group_bytes": "1MiB"})
        for _ in range(2):
            self.drain(file("in"), target)
        self.assertEqual((query("select count(*), count(late) from TABLE", self.store), len(self.objects())), ([(3000, 500)], 2))


class Kills(Case):
    def test_kafka_to_parquet_on_minio_survives_20_kills_without_loss_or_repeats(self):
        kafka, minio = self.enterContext(servers.Kafka()), self.enterContext(databases.Minio())
        topic = self.prepare(server=kafka)[1]
        layouts = {"plain": {}, "hive": BY_EVENT_TIME}
        routes = {
            name: route(
                kafka.input(self.name, group=name, consumer_options=[["group.instance.id", "only"]]),
                minio.output(name, format="parquet", name_by="source_position", rolling={"every": "1s", "max_bytes": "32KiB"}, **options),
            )
            for name, options in layouts.items()
        }
        s3, chance, replays = minio.client("s3"), random.Random(1), dict.fromkeys(layouts, 0)

        def keys(name):
            pages = s3.get_paginator("list_objects_v2").paginate(Bucket="bucket", Prefix=name)
            return [entry["Key"] for page in pages for entry in page.get("Contents", []) if entry["Key"].endswith(".parquet")]

        kills, step = 20, 20_000
        for kill in range(kills):
            self.send(events(step, kill * step), topic)
            before = {name: len(keys(name)) for name in layouts}
            running = self.host(**routes)
            self.until(lambda before=before: all(len(keys(name)) > before[name] for name in layouts))
            time.sleep(chance.uniform(0, 0.1))
            running.process.kill()
            running.end()
            for name in layouts:
                replays[name] += f"already in s3://bucket/{name}" in running.text
        running = self.host("--drain", **routes)
        self.assertEqual(running.end(), 0, running.text)

        total = kills * step
        for name in layouts:
            for key in keys(name):
                (self.folder / key).parent.mkdir(parents=True, exist_ok=True)
                (self.folder / key).write_bytes(s3.get_object(Bucket="bucket", Key=key)["Body"].read())
            found = query("select count(*), count(distinct n), min(n), max(n) from TABLE", self.folder / name)
            print(f"{name}: {found[0][0]} rows in {len(keys(name))} objects; {replays[name]} restarts met stored positions")
            self.assertEqual(found, [(total, total, 0, total - 1)])
            self.assertGreater(replays[name], 0, "no kill fell between an upload and its commit")
        self.assertEqual(query("select count(*) from TABLE where day::int != n % 3 + 1", self.folder / "hive"), [(0,)])


if __name__ == "__main__":
    bridge.main()
