"""An object_store output whose uploads race with those of an earlier attempt, an earlier run or a replica; and listings that race."""

import http.client
import io
import json
import shutil
import unittest

import bridge
import databases
from aws_stub import Stub
from routes import LONG, Case, file, numbers, route

INDEX = "_mqbridge/"


def forward(call, server):
    """Returns the body and the status. The Host header is kept, because it is signed."""
    connection = http.client.HTTPConnection("127.0.0.1", server.port)
    try:
        connection.request(call.command, call.path, call.body, dict(call.headers))
        response = connection.getresponse()
        return response.read().decode(), response.status
    finally:
        connection.close()


class LateUploads(Case):
    def complete_upload_late(self, is_of_index):
        server, delayed = self.enterContext(databases.Minio()), []

        def script(call):
            if call.command == "PUT" and is_down and (INDEX in call.path) == is_of_index:
                delayed.append(front.seen[-1])
                return call.reply("", 504)
            return call.reply(*forward(call, server))

        def stored():
            return b"".join(content for key, content in server.objects(self.name).items() if INDEX not in key).decode().split()

        front, is_down = self.enterContext(Stub(script)), True
        target = server.output(self.name, format="lines", name_by="source_position", endpoint_url=front.url, rolling={"every": "1s"})
        source = self.append(numbers(3))
        running = self.host(r=route(source, target))
        self.until(lambda: delayed)
        self.append(numbers(3, 3))
        self.assertTrue(running.wait_for("504"))
        is_down = False
        self.until(lambda: "5" in stored())
        self.stop(running)
        self.assertEqual(forward(delayed[0], server)[1], 200)
        self.assertEqual(stored(), numbers(6))

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_an_upload_that_completes_after_its_failure_repeats_nothing(self):
        self.complete_upload_late(is_of_index=False)

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_an_index_entry_that_completes_after_its_failure_repeats_nothing(self):
        self.complete_upload_late(is_of_index=True)

    def test_a_late_upload_of_an_earlier_run_is_reported(self):
        store, source = self.folder / "store", file("in")
        for has_index in (False, True):
            target = {"object_store": {"url": f"file://{store}", "name_by": "source_position", "position_index": has_index}}
            self.write("in", "1\n")
            self.assertNotIn("completed late", self.drain(source, target).text)
            (late,) = store.glob("*.jsonl")
            hidden = late.rename(self.folder / "hidden")
            self.append(["2"])
            running = self.host(r=route(source, target))
            self.until(lambda: list(store.glob("*.jsonl")))
            hidden.rename(late)
            self.assertTrue(running.wait_for(f"{late.name} begin with the same messages"))
            self.stop(running)
            self.assertEqual(self.counts(running), {"objects_overlapping": 1})
            shutil.rmtree(store)


class Listings(Case):
    def test_an_object_that_one_listing_omits_is_not_read_again(self):
        server, key, overwrites = self.enterContext(databases.Minio()), f"{self.name}/a", []

        def script(call):
            if "list-type" not in call.path or not overwrites:
                return call.reply(*forward(call, server))
            server.client("s3").delete_object(Bucket="bucket", Key=key)
            listing = forward(call, server)
            server.put(key, overwrites.pop())
            return call.reply(*listing)

        front = self.enterContext(Stub(script))
        server.put(key, "a\n")
        self.host(r=route(server.input(self.name, format="lines", endpoint_url=front.url), file("out")))
        self.until(self.lines)
        overwrites.append("a\nb\n")
        self.until(lambda: "b" in self.lines())
        self.assertEqual(self.lines(), ["a", "b"])


class Replicas(Case):
    def assert_doubles(self, contents, rows):
        from parquet_oracles import pq

        found = [row for content in contents for row in pq.ParquetFile(io.BytesIO(content)).read().to_pylist()]
        self.assertEqual(sorted(map(json.dumps, found)), rows)

    def test_a_running_replica_takes_the_type_that_another_gave_a_new_column(self):
        target = {"object_store": {"url": f"file://{self.folder}/store", "format": "parquet"}}
        running = self.host(r=route(self.append(['{"a":1.5}']), target, max_deliveries=1))
        self.until(lambda: self.status(running).get("delivered") == 1)
        self.send(['{"a":2,"b":0.5}'], target)
        self.append(['{"a":3,"b":1}'])
        self.until(lambda: self.status(running).get("delivered") == 2)
        contents = [path.read_bytes() for path in self.folder.rglob("*.parquet")]
        self.assert_doubles(contents, ['{"a": 1.5}', '{"a": 2.0, "b": 0.5}', '{"a": 3.0, "b": 1.0}'])

    def race(self, server):
        """A rival saves its schema between the output's look at the key and its write."""

        def script(call):
            if call.command == "PUT" and call.path.endswith("parquet-schema"):
                server.put(f"{self.name}/_mqbridge/parquet-schema", b'{"schema":{"v":"double"}}')
            call.reply(*forward(call, server))

        front = self.enterContext(Stub(script))
        options = {"format": "parquet", "endpoint_url": server.url(port=front.server_port), "rolling": {"every": "1h"}}
        self.send(['{"v":2}'], server.output(self.name, **options))
        self.assert_doubles([content for key, content in server.objects(self.name).items() if key.endswith(".parquet")], ['{"v": 2.0}'])

    def test_the_first_schema_wins_on_s3(self):
        self.race(self.enterContext(databases.Minio()))

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_the_first_schema_wins_in_azure(self):
        import azurite

        self.race(self.enterContext(azurite.Azurite()))


if __name__ == "__main__":
    bridge.main()
