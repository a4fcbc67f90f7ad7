"""mongodb with missing sources, servers that lack features, plain JSON and time series."""

import contextlib
import datetime
import json
import socket
import threading
import unittest
import uuid

import bridge
import bson
import proxy
import pymongo
import servers
from database_options import SOURCE, Case


class WithServer(Case):
    server = None

    def setUp(self):
        super().setUp()
        self.client = self.enterContext(pymongo.MongoClient(self.server.url(), w="majority", uuidRepresentation="standard"))
        self.collection = self.client.d[self.name]

    def endpoint(self, **options):
        return {"mongodb": {"url": self.server.url(), "database": "d", "collection": self.name} | options}

    def connect(self, source):
        result = self.bridge("check", "--connect", "--strict", self.route_file(source))
        return result.returncode, result.stdout + result.stderr


def setUpModule():
    WithServer.server = unittest.enterModuleContext(servers.MongoDb())


class Sources(WithServer):
    def test_a_missing_database_or_collection_is_reported(self):
        self.client.d.other.insert_one({})
        cases = [
            ({}, f'the collection "d.{self.name}" does not exist'),
            ({"consume": "snapshot"}, f'the collection "d.{self.name}" does not exist'),
            ({"database": "misspelt"}, 'the database "misspelt" does not exist'),
        ]
        for options, text in cases:
            with self.subTest(options):
                code, output = self.connect(self.endpoint(**options))
                self.assertEqual((code != 0, text in output), (True, True), output)
                self.run_file(self.route_file(self.endpoint(resume=False, **options)))
                self.assertEqual(self.running.text.count(text), 1, self.running.text)

    def test_a_queue_logs_the_collection_that_it_creates(self):
        for count in (1, 0):
            self.run_file(self.route_file(self.endpoint(consume="delete")))
            self.assertEqual(self.running.text.count(f"created the collection 'd.{self.name}'"), count)

    def test_a_wildcard_gets_a_warning(self):
        self.assert_check(self.route_file(self.endpoint(collection="orders_*")), "taken literally")

    def test_check_sends_the_filter_and_the_pipeline(self):
        self.collection.insert_one({})
        wrong = '{"a": {"$no": 1}}'
        events = {"format": "change_event", "start": "latest", "event_filter": wrong}
        for options in ({"consume": "snapshot", "receive_query": wrong}, events):
            code, output = self.connect(self.endpoint(**options))
            self.assertEqual((code, "unknown operator" in output), (1, True), output)

    def test_a_connection_error_has_the_common_form(self):
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        foreign = self.enterContext(socket.create_server(("127.0.0.1", 0)))

        def hang_up():
            with contextlib.suppress(OSError):
                while True:
                    foreign.accept()[0].close()

        threading.Thread(target=hang_up, daemon=True).start()
        self.addCleanup(foreign.shutdown, socket.SHUT_RDWR)
        cases = [
            (closed.getsockname()[1], "", "Connection refused"),
            (foreign.getsockname()[1], "", "the server did not complete the MongoDB handshake"),
            (self.server.port, "?replicaSet=other", "no primary responded"),
        ]
        for port, query, reason in cases:
            source = self.endpoint(url=f"mongodb://127.0.0.1:{port}/{query}", connect_timeout="1s")
            running = self.start("run", self.route_file(source), "--state-dir", "state")
            self.assertTrue(running.wait_for(f"cannot connect to 127.0.0.1:{port}: .*\n"))
            running.close()
            self.assertIn(f"cannot connect to 127.0.0.1:{port}: {reason}", running.text)
            self.assertNotIn("serverSelectionTimeoutMS", running.text)

    def test_plain_json_has_strings_in_payloads_and_keys(self):
        key, token = bson.ObjectId(), uuid.uuid4()
        time = datetime.datetime(1969, 12, 31, 23, 59, 59, 125000)
        fields = {"at": [time], "price": bson.Decimal128("1.50"), "token": token, "data": b"\xff", "count": bson.Int64(1)}
        self.collection.insert_one({"_id": key} | fields)
        target = {"file": {"path": "out", "format": "envelope_text"}}
        (message,) = self.run_file(self.route_file(self.endpoint(extended_json="plain", deletes="event"), target))
        expected = {"_id": str(key), "at": ["1969-12-31T23:59:59.125Z"], "price": "1.50", "token": str(token), "data": "/w==", "count": 1}
        self.assertEqual(json.loads(message["payload"]), expected)
        self.assertEqual(json.loads(message["metadata"]["key"]), {"_id": str(key)})

    def test_every_format_of_an_input_is_accepted(self):
        for name in ("envelope", "envelope_json", "envelope_text", "text", "raw", "payload"):
            self.assert_check(self.route_file(self.endpoint(format=name)))


class DocumentDb(WithServer):
    """A proxy misspells the options that DocumentDB lacks, so that MongoDB refuses them as unknown fields."""

    def setUp(self):
        super().setUp()
        self.front = self.enterContext(proxy.Proxy())
        self.front.target = self.server.port
        self.front.rewrite = self.hide_options
        self.refused = set()

    def hide_options(self, data):
        for name, misspelt in ((b"\x03startAfter\0", b"\x03startAfteR\0"), (b"\x03min\0", b"\x03miN\0")):
            if name in data:
                self.refused.add(name[1:-1])
            data = data.replace(name, misspelt)
        return data.replace(b"startAfteR'", b"startAfter'")

    def capture(self, **options):
        return self.endpoint(url=self.server.url(port=self.front.port), **options)

    def fail_next_stream(self, code):
        data = {"failCommands": ["aggregate"], "appName": "mqbridge", "errorCode": code}
        self.client.admin.command("configureFailPoint", "failCommand", mode={"times": 1}, data=data)

    def test_a_capture_resumes_its_snapshot_and_its_changes(self):
        ids = [1, 2, 3, "a", "b"]
        self.collection.insert_many({"_id": one} for one in ids)
        self.assertEqual(self.connect(self.capture())[0], 0)
        target = self.scripted({}, {}, {"answer": "refused"})
        stopping = self.route_file(self.capture(), target, batch_size=1, send_window=1, on_error="stop")
        self.assertEqual(self.start("run", stopping, "--drain", "--state-dir", "state").end(), 1)
        path = self.route_file(self.capture())
        self.assertEqual([row["_id"] for row in self.run_file(path)], ids[2:])
        self.collection.insert_one({"_id": 0})
        self.assertEqual(self.run_file(path), [{"_id": 0}])
        self.assertEqual(self.refused, {b"startAfter", b"min"})

    def test_its_code_for_an_expired_token_is_lost_history(self):
        self.collection.insert_one({"_id": 1})
        self.run_file(self.route_file(self.capture()))
        self.fail_next_stream(136)
        code, output = self.connect(self.capture())
        self.assertEqual((code, "since the stored position are lost" in output), (1, True), output)
        self.fail_next_stream(136)
        self.run_file(self.route_file(self.capture(on_gap="start_from_now")))
        self.assertEqual(self.counts(self.running), {"source_gaps": 1})

    def test_a_server_without_change_streams_stops_the_route_before_its_snapshot(self):
        self.collection.insert_one({"_id": 1})
        self.front.rewrite = lambda data: data.replace(b"updateLookup", b"updateLookuP")
        running = self.start("run", self.route_file(self.capture()), "--drain", "--state-dir", "state")
        self.assertEqual((running.end(), self.lines()), (1, []))
        self.assertIn("cannot capture the changes", running.text)


class Atlas(WithServer):
    """The proxy of a shared cluster refuses with the code 8000. Ours gives the server's forced failure that proxy's words."""

    FORCED = b"Failing command via 'failCommand' failpoint"

    def refusing(self, command, text):
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        front.rewrite = lambda data: data.replace(self.FORCED, text.ljust(len(self.FORCED)))
        data = {"failCommands": [command], "appName": "mqbridge", "errorCode": 8000}
        self.client.admin.command("configureFailPoint", "failCommand", mode="alwaysOn", data=data)
        self.addCleanup(self.client.admin.command, "configureFailPoint", "failCommand", mode="off")
        return self.route_file(self.endpoint(url=self.server.url(port=front.port)))

    def test_a_capture_runs_where_collections_cannot_be_listed(self):
        self.collection.insert_one({"_id": 1})
        self.assertEqual(self.run_file(self.refusing("listCollections", b"Unallowed argument")), [{"_id": 1}])

    def test_a_missing_privilege_stops_the_route(self):
        self.collection.insert_one({"_id": 1})
        running = self.start("run", self.refusing("find", b"user is not allowed to do action [find]"), "--state-dir", "state")
        self.assertEqual(running.end(), 1, running.text)
        self.assertIn("error 8000: user is not allowed to do action [find]", running.text)


class TimeSeries(WithServer):
    def series(self, ttl=None, **settings):
        return self.endpoint(time_series={"time_field": "at"} | settings, **({"ttl": ttl} if ttl else {}))

    def stored_times(self):
        return [row["at"].isoformat() for row in self.collection.find().sort("at")]

    def test_the_collection_is_created_and_times_become_dates(self):
        times = ["2099-01-01T01:00:00+01:00", {"$date": "2099-01-02T00:00:00Z"}, "2099-01-03T00:00:00.123456Z"]
        unclear = [1000, "2099-01-01 00:00:00", "soon", None]
        self.store([{"at": time, "sensor": "a"} for time in times + unclear], self.series("1h", meta_field="sensor", granularity="hours"))
        options = self.collection.options()
        self.assertEqual([options["timeseries"][name] for name in ("timeField", "metaField", "granularity")], ["at", "sensor", "hours"])
        self.assertEqual(options["expireAfterSeconds"], 3600)
        self.assertEqual(self.stored_times(), ["2099-01-01T00:00:00", "2099-01-02T00:00:00", "2099-01-03T00:00:00.123000"])
        self.assertEqual(self.running.ledgers()["r"]["dead_lettered"], len(unclear))
        self.assertRegex(self.running.text, "(?s)created the time-series collection.*are cut off")

    def test_lenient_time_reads_milliseconds_and_utc(self):
        self.store([{"at": 1000}, {"at": "1970-01-01 00:00:02"}], self.series(lenient_time=True))
        self.assertEqual(self.stored_times(), ["1970-01-01T00:00:01", "1970-01-01T00:00:02"])

    def test_an_existing_collection_with_other_settings_is_reported(self):
        cases = [({}, "is not a time-series"), ({"timeseries": {"timeField": "at"}}, "another metaField")]
        for options, text in cases + [({"timeseries": {"timeField": "at", "metaField": "m"}}, None)]:
            self.collection.drop()
            self.client.d.create_collection(self.name, **options)
            self.assert_check(self.route_file(SOURCE, self.series(meta_field="m")), None)
            self.store([], self.series(meta_field="m"))
            self.assertEqual("time_series does not change" in self.running.text, text is not None)
            self.assertIn(text or "", self.running.text)

    def test_an_endpoint_without_the_option_names_the_kind_of_collection(self):
        self.client.d.create_collection(self.name, timeseries={"timeField": "at"})
        self.store([{"at": "2099-01-01T00:00:00Z"}], self.endpoint())
        self.assertIn("set time_series.time_field", self.running.text)
        self.assertIn("a time-series collection has no change stream", self.connect(self.endpoint())[1])

    def test_bad_settings(self):
        series = {"time_series": {"time_field": "at"}}
        rows = [
            (self.endpoint(key="id", **series), "cannot be combined with time_series"),
            (self.endpoint(format="envelope", **series), "needs format: raw"),
            (self.series(time_field="a.b"), "top-level field"),
        ]
        self.assert_defaults("output", rows)
        inserts = self.endpoint(collection="other") | {"steps": [{"filter": "meta['mongodb.operation'] == 'insert'"}]}
        self.assert_defaults("output", [(self.series(), {"format": "raw", "on_delete": None})], source=inserts)


if __name__ == "__main__":
    bridge.main()
