"""The object_store endpoint on MinIO and on a local directory."""

import base64
import gzip
import hashlib
import json
import re
import unittest
import urllib.parse

import bridge
import databases
import durable
from aws_stub import Stub
from routes import LONG, Case, file, numbers, route

KEY = base64.b64encode(bytes(32)).decode()


def local(path, **more):
    return {"object_store": {"url": f"file://{path}"} | more}


class S3(durable.Served, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Minio())

    def through(self, front, side):
        return getattr(self.server, side)(self.name, endpoint_url=self.server.url(port=front.port), request_timeout="1s")

    def test_keys_have_the_date_and_the_extension_and_each_csv_object_its_header(self):
        options = {"format": "csv", "compression": "gzip", "date_partition_style": "hive", "rolling": {"max_bytes": 8}}
        self.send([json.dumps({"a": n}) for n in range(6)], self.server.output(self.name + "/a b+ü", **options))
        objects = self.server.objects(self.name)
        self.assertEqual([gzip.decompress(content) for content in objects.values()], [b"a\n0\n1\n2\n", b"a\n3\n4\n5\n"])
        self.assertRegex(min(objects), r"^a b\+ü/year=\d{4}/month=\d\d/day=\d\d/[0-9a-f-]{36}\.csv\.gz$")
        date = dict(re.findall(r"(\w+)=(\d+)/", min(objects)))
        rows = map(json.loads, self.received(self.server.input(self.name, format="csv")))
        self.assertEqual(list(rows), [{"a": str(n)} | date for n in range(6)])

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_a_large_object_is_uploaded_in_parts_and_read_in_ranges(self):
        lines = [f"{n:0999}" for n in range(12000)]
        self.send(lines, self.server.output(self.name, format="lines", rolling={"every": "1h"}, part_bytes="5MiB"))
        (listed,) = self.server.client("s3").list_objects_v2(Bucket="bucket", Prefix=self.name)["Contents"]
        self.assertRegex(listed["ETag"], '-3"')
        self.assertTrue(self.received(self.server.input(self.name, format="lines")) == lines)

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_messages_are_acknowledged_when_their_object_is_rolled_by_time(self):
        running = self.host(
            r=route(self.append(numbers(3)), self.server.output(self.name, format="lines", rolling={"every": "2s"}), batch_size=1)
        )
        self.until(lambda: self.status(running).get("delivered"))
        self.assertEqual(list(self.server.objects(self.name).values()), [b"0\n1\n2\n"])

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_a_listing_has_several_pages_and_the_position_can_be_an_object(self):
        self.send(numbers(1100), self.server.output(self.name, rolling={"max_bytes": 1}))
        source = self.server.input(self.name, checkpoint_store="s3://bucket/positions")
        self.assertEqual((self.received(source), self.received(source)), (numbers(1100), []))

    def test_positions_make_a_repeat_harmless_whatever_the_batches(self):
        target = self.server.output(self.name, format="lines", name_by="source_position")
        for count, batch_size, duplicates in ((250, 7, 0), (400, 100, 250)):
            self.write("in", "".join(f"{n}\n" for n in range(count)))
            running = self.drain(file("in"), target, batch_size=batch_size)
            self.assertEqual(running.ledgers()["r"]["duplicate"], duplicates)
            parts = [content for key, content in self.server.objects(self.name).items() if not key.startswith("_mqbridge/")]
            self.assertEqual(b"".join(parts).decode().split(), numbers(count))
        self.assert_fails(file("in", source_metadata=False), target, "source_metadata: true")

    def test_wrong_credentials_and_a_missing_bucket_fail_the_route(self):
        self.assert_fails(self.append(["x"]), self.server.output(self.name, secret_key="wrong"), "SignatureDoesNotMatch")
        self.assert_fails(self.server.input(self.name, url="s3://missing"), None, "NoSuchBucket")

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_tls_verifies_the_server(self):
        server = self.enterContext(databases.Minio(is_secure=True))
        self.assert_fails(self.append(["x"]), server.output(self.name), "certificate")
        tls = {"ca_file": str(server.folder / "ca.pem")}
        self.send(["x"], server.output(self.name, tls=tls))
        self.assertEqual(self.received(server.input(self.name, tls=tls)), ["x"])

    def test_throttling_is_retried(self):
        def script(call):
            is_throttled = call.command == "PUT" and len(stub.seen) < 8
            call.reply("<Error><Code>SlowDown</Code></Error>", 503) if is_throttled else call.reply("<ListBucketResult/>")

        stub = self.enterContext(Stub(script))
        running = self.send(["x"], self.server.output(self.name, endpoint_url=stub.url))
        self.assertEqual((running.ledgers()["r"]["delivered"], "SlowDown" in running.text), (1, True))

    def test_an_upload_that_the_server_cut_short_is_retried(self):
        errors = [("ClientDisconnected", 499), ("IncompleteBody", 400)]

        def script(call):
            code, status = errors.pop() if errors and call.command == "PUT" else (None, None)
            call.reply(f"<Error><Code>{code}</Code></Error>", status) if code else call.reply("<ListBucketResult/>")

        running = self.send(["x"], self.server.output(self.name, endpoint_url=self.enterContext(Stub(script)).url))
        self.assertEqual((running.ledgers()["r"]["delivered"], errors), (1, []))

    def test_a_checksum_is_sent_once_the_bucket_demands_it(self):
        def script(call):
            is_valid = call.command != "PUT" or call.headers["content-md5"] == base64.b64encode(hashlib.md5(call.body).digest()).decode()
            call.reply("<ListBucketResult/>") if is_valid else call.reply("<Error><Code>MissingContentMD5</Code></Error>", 400)

        self.assert_delivered(
            self.send(["x"], self.server.output(self.name, endpoint_url=self.enterContext(Stub(script)).url)).ledgers()["r"], 1
        )

    def test_transfer_takes_a_uri_and_other_clouds_are_refused_by_name(self):
        uri = f"s3://bucket/{self.name}?format=lines&{urllib.parse.urlencode(self.server.service_options())}"
        self.write("in", "a\nb\n")
        self.transfer("file://in?format=lines", uri)
        self.transfer(uri, f"local-store://{self.folder}/store?format=lines&compression=zstd")
        self.assertEqual(self.transfer(f"local-store://{self.folder}/store?format=lines", "-?format=lines"), ["a", "b"])
        self.assertIn("gs:// is not supported yet", self.bridge("transfer", "gs://b/p/", "null:").stderr)
        self.assert_refused([("input", {"checkpoint_store": f"s3://bucket/{self.name}/p"}, "must be outside url")])


class Directory(Case):
    errors, assert_fails, lag_while_stalled = durable.Queue.errors, durable.Queue.assert_fails, durable.Queue.lag_while_stalled

    def setUp(self):
        super().setUp()
        self.store = self.folder / "store"
        self.store.mkdir()

    def source(self, **more):
        return local(self.store, **{"format": "lines", "group": "c", "checkpoint_store": "saved.json", "poll_interval": "20ms"} | more)

    def test_a_late_object_is_read_wherever_its_key_sorts(self):
        for names in ("m", "az", "b"):
            for name in names:
                (self.store / name).write_text(name)
            (self.store / "staged#12").write_text("unfinished")
            self.assertEqual(self.received(self.source()), list(names))
        running = self.until_state(self.host(r=route(self.source(), file("out"))))
        self.write("c", "c").rename(self.store / "c")
        self.until(lambda: self.lines() == ["c"])
        self.stop(running)
        self.assertEqual(self.received(self.source()), [])

    def test_objects_older_than_the_horizon_are_remembered_by_the_last_key(self):
        for name in "ac":
            (self.store / name).write_text(name)
        saved = {
            "format": 1,
            "last_key": base64.b64encode(b"b").decode(),
            "horizon_ms": 2**50,
            "objects": 1,
            "partial": "0 0",
            "recent": "",
        }
        self.write("saved.json", json.dumps({f"file://{self.store}:c": json.dumps(saved)}))
        self.assertEqual(self.lag_while_stalled(self.source()), {"bytes": 1})
        self.assertEqual((self.received(self.source()), self.received(self.source())), (["c"], []))
        (self.store / "b").write_text("late")
        self.assertEqual(self.counts(self.drain(self.source(), None)), {"source_gaps": 1})

    def test_a_damaged_object_is_named_and_the_others_are_read(self):
        whole = gzip.compress(b"first\n")
        for name, content in {
            "1": whole,
            "2": whole[:-5],
            "3": b"plain text",
            "4": whole + b"garbage",
            "5": gzip.compress(b"last\n"),
        }.items():
            (self.store / name).write_bytes(content)
        source = local(self.store, format="lines", compression="gzip")
        running = self.drain(source, file("out"), 1)
        self.assertEqual(
            ([re.search(r"store/(\d) cannot be read", error)[1] for error in self.errors(running)], self.lines()[-1]), (list("234"), "last")
        )
        skipping = self.drain({"s3": source["object_store"] | {"on_decode_error": "skip"}}, None)
        self.assertEqual(self.counts(skipping), {"objects_skipped": 3})
        self.assert_fails({"s3": source["object_store"] | {"on_decode_error": "fail"}}, None, "store/2 cannot be read")

    def test_an_invalid_record_and_an_oversized_object_fail_alone(self):
        (self.store / "1").write_text('{"a":1}\n{"a":\n"' + "x" * 200 + '"\n{"a":2}\n')
        (self.store / "2").write_text("1\n" * 600)
        running = self.drain(self.source(format="jsonl", max_message_bytes=100, max_object_bytes=1000), file("out"), 1)
        self.assertEqual(self.lines(), ['{"a":1}', '{"a":2}'])
        self.assertRegex("\n".join(self.errors(running)), "record 2.*\n.*max_message_bytes.*\n.*max_object_bytes")

    def test_the_route_stops_while_it_skips_an_enormous_record(self):
        zeros = gzip.compress(bytes(16 << 20))
        (self.store / "1").write_bytes(gzip.compress(b"first\n") + zeros * 4096)  # 64 GiB
        running = self.host(r=route(self.source(compression="gzip", max_message_bytes=100), file("out"), batch_size=1))
        self.until(lambda: self.status(running).get("delivered"))
        self.stop(running)
        self.assertEqual(self.lines(), ["first"])

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_reading_continues_after_a_long_skip(self):
        empty_lines = gzip.compress(b"\n" * (1 << 20)) * 64
        (self.store / "1").write_bytes(gzip.compress(b"first") + empty_lines + gzip.compress(b"last") + bytes(20 << 20))
        self.assertEqual(self.received(self.source(compression="gzip")), ["first", "last"])

    def test_an_encrypted_object_needs_its_key(self):
        options = {"format": "jsonl", "compression": "zstd", "encryption": {"key": KEY}}
        self.send(numbers(100), local(self.store, **options))
        self.assertEqual([path.name[36:] for path in self.store.rglob("*.enc")], [".jsonl.zst.enc"])
        self.assertEqual(self.received(local(self.store, **options)), numbers(100))
        wrong = options | {"encryption": {"key": base64.b64encode(b"x" * 32).decode()}}
        self.assertEqual(len(self.errors(self.drain(local(self.store, **wrong), None, 1))), 1)

    def test_a_templated_prefix_cannot_leave_the_store(self):
        rows = [json.dumps({"app": app}) for app in ("web", "..", "../x", "/etc", "", "db", "web")]
        running = self.send(rows, local(self.store, key_prefix="${payload:app}", date_partition=False, format="lines"))
        written = {path.parent.name: len(path.read_text().splitlines()) for path in self.folder.rglob("*.bin")}
        self.assertEqual((written, len(self.errors(running))), ({"web": 2, "db": 1}, 4))

    def test_each_prefix_has_its_own_csv_columns(self):
        self.send(['{"t":"a","x":1}', '{"t":"b","y":2}'], local(self.store, key_prefix="${payload:t}", format="csv"))
        self.assertEqual([path.read_text() for path in sorted(self.store.rglob("*.csv"))], ["t,x\na,1\n", "t,y\nb,2\n"])

    def test_kafka_positions_name_objects_until_the_topic_is_recreated(self):
        def archive(timestamp):
            position = {"mqb.src.kafka_topic": "t", "mqb.src.kafka_partition": "3", "mqb.src.kafka_offset": "${payload:n}"}
            stamped = {"steps": [{"metadata": {"set": position | {"timestamp": timestamp}}}]}
            self.write("in", "".join(json.dumps({"n": n, "at": timestamp}) + "\n" for n in range(5)))
            source = file("in", source_metadata=False)  # the output would prefer the file's own positions
            return self.drain(source, local(self.store, format="lines") | stamped).ledgers()["r"]

        self.assertEqual(
            [archive(time)["duplicate"] for time in ("2020-01-01T00:00:00Z", "2020-01-01T00:00:00Z", "2199-01-01T00:00:00Z")], [0, 5, 0]
        )
        self.assertEqual(
            [bool(re.match(r"part-kafka-t-\w+-\w+-0+3-0{20}-0+4-\d+\.bin$", path.name)) for path in self.store.iterdir()], [True] * 2
        )


if __name__ == "__main__":
    bridge.main()
