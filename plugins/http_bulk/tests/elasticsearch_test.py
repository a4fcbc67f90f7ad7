"""The elasticsearch output on real servers. A gateway in front of the server produces the faults that the server cannot."""

import json
import os
import subprocess
import uuid
from unittest import mock

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import bridge
import routes
import search_servers
from aws_stub import Stub


def envelope(message):
    """Takes a payload, or a payload and its metadata."""
    payload, metadata = message if isinstance(message, tuple) else (message, {})
    text = payload if isinstance(payload, str) else json.dumps(payload)
    return json.dumps({"message_id": uuid.uuid4().hex, "payload": text, "metadata": metadata})


def change(operation, row, key=("id",), table="t", **details):
    details["key"] = {column: row[column] for column in key}
    metadata = {f"postgres.{name}": json.dumps(value) for name, value in details.items()}
    return row, metadata | {"postgres.operation": operation, "postgres.schema": "public", "postgres.table": table}


def event(code, key, after=None, **metadata):
    payload = {"op": code, "after": after, "source": {"connector": "postgresql", "schema": "public", "table": "t"}}
    return payload, {"key": json.dumps(key)} | metadata


def tombstone(key, **metadata):
    return "", {"mqb.kafka.tombstone": "true", "key": key} | metadata


def rows(*ids):
    return [{"id": number} for number in ids]


def key_change(old, new, position):
    row, metadata = change("update", {"id": new}, old_key={"id": old}, unchanged=["large"])
    return row, metadata | {"cdc.position": f"{position}2"}


TRUNCATE = change("truncate", {}, key=())


class Output(routes.Case):
    def setUp(self):
        super().setUp()
        self.addCleanup(self.server.request, "DELETE", f"/{self.name}*")

    def launch(self, messages, route=None, **options):
        """Sets `key: id` for documents without metadata. A captured change brings its own key."""
        if any(not isinstance(message, tuple) for message in messages) and options.get("format") != "debezium":
            options = {"key": "id"} | options
        path = self.write(f"in{next(self.hosts)}", "".join(envelope(message) + "\n" for message in messages))
        source = routes.file(path, format="envelope_text")
        return self.host("--drain", r=routes.route(source, self.server.output(self.name, **options), **route or {}))

    def finish(self, running, reasons=(), code=0):
        """Expects one dead letter for each pattern in `reasons`."""
        self.assert_ended(running, code)
        letters = self.dead_letters(running)
        self.assertEqual(len(letters), len(reasons), letters)
        for reason in reasons:
            self.assertRegex(str(letters), reason)
        return running

    def deliver(self, messages, reasons=(), code=0, **options):
        return self.finish(self.launch(messages, **options), reasons, code)

    def create_index(self, **types):
        self.server.call("PUT", f"/{self.name}", {"mappings": {"properties": {name: {"type": kind} for name, kind in types.items()}}})

    def assert_stored(self, documents, suffix=""):
        expected = documents if isinstance(documents, dict) else {str(document["id"]): document for document in documents}
        self.assertEqual(self.server.documents(self.name + suffix), expected)

    def gateway(self, *first_answers):
        """Each of `first_answers` handles one request to _bulk. All others reach the server."""
        answers = iter(first_answers)
        relay = self.server.relay
        return self.enterContext(Stub(lambda call: (next(answers, relay) if "_bulk" in call.path else relay)(call)))


class OnBothServers:
    def test_each_item_is_delivered_retried_or_dead_lettered_by_its_own_status(self):
        self.create_index(n="long")
        self.server.call("PUT", f"/{self.name}-full")
        documents = [{"id": 1, "to": self.name}, {"id": 2, "to": self.name, "n": "x"}, {"id": 3, "to": f"{self.name}-full"}]
        with self.server.blocked(f"{self.name}-full"):
            running = self.launch(documents, index="${payload:to}")
            running.wait_for("status 429")
        self.finish(running, ["mapper_parsing_exception"])
        self.assert_stored(documents[:1])
        self.assert_stored(documents[2:], "-full")

    def test_a_closed_index_a_write_block_and_a_missing_pipeline_are_outages(self):
        self.create_index()
        with self.server.blocked(self.name, "write"):
            running = self.launch(rows(1))
            running.wait_for("status 403")
        self.finish(running)
        self.server.call("POST", f"/{self.name}/_close")
        running = self.launch(rows(2))
        running.wait_for("index_closed_exception")
        self.server.call("POST", f"/{self.name}/_open")
        self.finish(running)
        running = self.launch(rows(3), pipeline=f"{self.name}&")
        running.wait_for("pipeline with id")
        self.server.call("PUT", f"/_ingest/pipeline/{self.name}%26", {"processors": []})
        self.finish(running)
        self.assert_stored(rows(1, 2, 3))

    def test_a_line_break_never_starts_another_action(self):
        self.create_index(id="keyword")
        odd = {"id": 'a"}}\n{"delete":{"_id":"1"}}', "text": "x\ny"}
        bad = ['{"id":2}\n{"delete":{"_id":"1"}}', '{"id":3},"upsert":{}', '{"id":4,"a":[tru]}', '{"id":"a\nb"}', "[1]", ""]
        for mode in ("index", "update"):
            self.deliver([{"id": 1}, *bad, json.dumps(odd, indent=2) + "\r\n"], ["not one JSON object"] * len(bad), mode=mode)
            self.assert_stored([{"id": 1}, odd])
        self.deliver(bad[:1], ["the `split` step separates lines"])

    def test_a_bad_id_or_index_fails_only_its_message(self):
        good = rows("é" * 256, 2**70)
        self.create_index(id="keyword")
        messages = [(row, {"to": self.name}) for row in [*rows("x" * 513, "", None), {"id": 5, "_id": 5}, *good]]
        messages += [({"id": 6}, {"to": name}) for name in (f"{self.name}A", f"{self.name}*", f"{self.name},b", "_all")]
        self.deliver(messages, ["513 bytes", "no id", "no id", "metadata field", *["index: "] * 4], index="${metadata:to}", key="id")
        self.assert_stored(good)

    def test_an_older_version_a_repeated_create_and_a_missing_document_are_successes(self):
        self.deliver([change("delete", {"id": 9})])
        newest = {"id": 1, "v": 5}
        messages = [newest, {"id": 1, "v": 4}, {"id": 2, "v": 3}, change("delete", {"id": 2, "v": 3}), change("delete", {"id": 1, "v": 2})]
        running = self.deliver([*messages, {"id": 3, "v": -1}, {"id": 3}], ["version_field"] * 2, version_field="v")
        self.assertEqual(self.counts(running)["version_conflicts"], 2)
        self.deliver([{"id": 1}, change("delete", {"id": 9})], mode="create")
        self.assert_stored([newest])
        self.deliver([({"id": 1}, {"v": "5"})], version_field="${metadata:v}", version_type="external_gte", key="id")
        self.assert_stored(rows(1))

    def test_a_time_is_a_version(self):
        times = ["2026-01-31T10:00:00Z", "2026-01-31 10:00:00.000000001", "2026-01-31T10:30:00+01:00", "2026-02-01", "9999-01-01T00:00:00Z"]
        self.deliver([{"id": 1, "v": "text"}])  # maps the field as text
        self.deliver([{"id": 1, "v": time} for time in times], ["version_field"] * 2, version_field="v")
        self.assert_stored([{"id": 1, "v": times[1]}])

    def test_update_merges_and_index_removes_fields(self):
        self.deliver([{"id": 1, "a": 1}, {"id": 1, "b": 2}], mode="update")
        self.assert_stored([{"id": 1, "a": 1, "b": 2}])
        self.deliver(rows(1))
        self.assert_stored(rows(1))

    def test_a_fraction_in_an_integer_field_is_reported(self):
        running = self.deliver([{"id": 1, "a": {"price": 1}, "rate": 0.5}, {"id": 2, "a": {"price": 1.9}, "rate": 1.5}])
        self.assertRegex(running.text, "a.price.* has an integer type")
        self.assertEqual(running.text.count("has an integer type"), 1)

    def test_a_mirror_applies_key_changes_unchanged_values_and_truncates(self):
        messages = [
            TRUNCATE,
            change("insert", {"id": 9}),
            TRUNCATE,
            change("insert", {"id": 1, "large": "L", "details": {"a": 1}}),
            change("update", {"id": 1, "details": {"b": 2}}, unchanged=["large"]),
            change("update", {"id": 2}, old_key={"id": 1}, unchanged=["large", "details"]),
            change("update", {"id": 3}, unchanged=["large"]),
            change("insert", {"b": 1, "a": "x"}, key="ba"),
            change("insert", {"b": 2, "a": "x"}, key="ba"),
            change("delete", {"b": 2, "a": "x"}, key="ab"),
        ]
        running = self.deliver(messages, mirror=True)
        self.assert_stored({"2": {"id": 2, "large": "L", "details": {"b": 2}}, "3": {"id": 3}, '{"a":"x","b":1}': {"a": "x", "b": 1}})
        self.assertEqual(self.counts(running)["rows_with_lost_cells"], 1)

    def test_repeated_key_changes_keep_each_unchanged_value_with_its_row(self):
        self.deliver([{"id": number, "large": f'"{number}"\n'} for number in range(1, 5)])
        swap = [key_change(1, 9, 1), key_change(2, 1, 2), key_change(9, 2, 3)]
        for _ in range(2):
            self.deliver([*swap, change("delete", {"id": 4}), key_change(3, 4, 4)], mirror=True)
            self.assert_stored([{"id": new, "large": f'"{old}"\n'} for old, new in ((1, 2), (2, 1), (3, 4))])

    def test_conformance(self):
        config = self.server.output(self.name, key="id")["elasticsearch"]
        quirks = {"json_payload": True, "payload": '{"id":"message-${N}"}', "patience_ms": 30000}
        path = self.write("conformance.json", json.dumps({"endpoint": "elasticsearch", "config": config, "quirks": quirks}))
        command = [bridge.BINARY, "conformance", bridge.PLUGINS / "libmqb_http_bulk.so", "--config", path, "--limit", "90000"]
        done = subprocess.run(command, cwd=self.folder, env=bridge.environment(), stdout=subprocess.PIPE, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertGreaterEqual(done.stdout.count("\npass"), 10, done.stdout)


class Elasticsearch(OnBothServers, Output):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(search_servers.Elasticsearch())


class OpenSearch(OnBothServers, Output):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(search_servers.OpenSearch.shared())

    def test_a_data_stream_needs_create_and_stores_a_redelivered_message_once(self):
        self.server.call("PUT", f"/_index_template/{self.name}", {"index_patterns": [self.name], "data_stream": {}})
        self.addCleanup(self.server.request, "DELETE", f"/_data_stream/{self.name}")
        entry = {"@timestamp": "2024-01-02T03:04:05Z"}
        self.assertIn("set mode: create", self.deliver([entry], code=1, key=None).text)
        source = routes.file(self.write("log", envelope([entry, entry]) + "\n"), format="envelope_text") | {"steps": [{"split": {}}]}
        for _ in range(2):
            self.drain(source, self.server.output(self.name, mode="create"))
        self.assertEqual(list(self.server.documents(self.name).values()), [entry, entry])

    def test_the_options_of_mq_bridge_select_the_id_and_the_operation(self):
        messages = [{"a": {"b": 1}}, {"a": {"b": 2}, "op": "update"}, {"a": {"b": 2}, "op": "DELETE"}, {"op": "truncate"}, {"id": 3}]
        self.deliver(messages, ["on_truncate", "no id"], key="a.b", operation="${payload:op}", compression="gzip")
        self.assert_stored({"1": messages[0]})

    def test_templates_give_the_id_and_the_routing(self):
        self.deliver(
            [{"shop": "a", "n": 1}, {"shop": "a"}], ["key"], key="${payload:shop}/${payload:n}", routing="${payload:shop}"
        )
        self.assertEqual([(hit["_id"], hit["_routing"]) for hit in self.server.hits(self.name)], [("a/1", "a")])

    def test_a_tombstone_deletes_the_document_of_its_key_on_request(self):
        keys = ["a", "7", '{"x":1,"y":2}']
        self.deliver([({"n": 1}, {"key": key}) for key in [*keys, "kept"]] + list(map(tombstone, keys)), on_delete="delete")
        self.deliver([tombstone("kept")], ["on_delete"])
        self.deliver([tombstone("kept"), change("delete", {"id": "kept"})], on_delete="ignore")
        self.assert_stored({"kept": {"n": 1}})

    def test_a_debezium_key_change_keeps_an_unchanged_value(self):
        leaving = {"__debezium.newkey": '{"id":2}'}
        messages = [
            event("r", {"id": 1}, {"id": 1, "large": "L"}),
            {"ts_ms": 1},
            event("d", {"id": 1}, **leaving),
            tombstone('{"id":1}', **leaving),
            event("c", {"id": 2}, {"id": 2, "large": "__debezium_unavailable_value"}, **{"__debezium.oldkey": '{"id":1}'}),
        ]
        self.deliver(messages, format="debezium")
        self.assert_stored([{"id": 2, "large": "L"}])

    def test_the_values_of_a_captured_event_are_decoded(self):
        encodings = {"cdc.encodings": '{"id":"plain","day":"date","price":"decimal(2)"}'}
        self.deliver([event("c", {"id": 1}, {"id": 1, "day": 19724, "price": "BNI="}, **encodings)], format="debezium", decode_values=True)
        self.assert_stored([{"id": 1, "day": "2024-01-02", "price": 12.34}])

    def test_the_placeholder_in_a_flattened_record(self):
        rows = [{"id": 1, "txt": "long"}, {"id": 1, "txt": "__debezium_unavailable_value", "n": 2}]
        self.assertIn("flattened: true", self.deliver(rows, key="id").text)
        self.deliver(rows, key="id", format="debezium", flattened=True)
        self.assert_stored([{"id": 1, "txt": "long", "n": 2}])

    def test_a_restart_inside_a_key_change_keeps_an_unchanged_value(self):
        self.deliver([{"id": 1, "large": "L"}])
        captured = [
            change("delete", {"id": 1}, new_key={"id": 2}),
            change("update", {"id": 2}, old_key={"id": 1}, old_key_deleted=True, unchanged=["large"]),
        ]
        for part, (row, metadata) in enumerate(captured):
            self.deliver([(row, metadata | {"cdc.position": f"7{part}"})], mirror=True)
        self.assert_stored([{"id": 2, "large": "L"}])
        events = [
            event("d", {"id": 2}, **{"__debezium.newkey": '{"id":3}'}),
            event("c", {"id": 3}, {"id": 3, "large": "__debezium_unavailable_value"}, **{"__debezium.oldkey": '{"id":2}'}),
        ]
        for payload, metadata in events:
            payload["source"]["lsn"] = 8
            self.deliver([(payload, metadata)], mirror=True, format="debezium")
        self.assert_stored([{"id": 3, "large": "L"}])

    def test_repeated_key_changes_keep_unchanged_values_without_mirror(self):
        for mode in ("index", "update"):
            options = {"mode": mode, "index": self.name + mode}
            self.deliver([{"id": 1, "large": "A"}, {"id": 2, "large": "B"}], **options)
            for _ in range(2):
                self.deliver([key_change(1, 9, 1), key_change(2, 1, 2), key_change(9, 2, 3)], **options)
                self.assert_stored([{"id": 1, "large": "B"}, {"id": 2, "large": "A"}], mode)

    def test_a_key_change_takes_no_value_from_a_row_whose_deletion_was_ignored(self):
        for option, deletion in (("on_delete", change("delete", {"id": 2})), ("on_truncate", TRUNCATE)):
            self.deliver([{"id": 2, "large": "stale"}, deletion, {"id": 1, "large": "L"}, key_change(1, 2, option)], **{option: "ignore"})
            self.assertEqual(self.server.documents(self.name)["2"], {"id": 2, "large": "L"})

    def test_a_key_change_without_a_position_is_reported(self):
        running = self.deliver([{"id": 1, "large": "L"}, change("update", {"id": 2}, old_key={"id": 1}, unchanged=["large"])])
        self.assertIn("has no position", running.text)

    def test_a_merge_into_a_missing_document_counts_its_lost_values(self):
        updates = [change("update", row, unchanged=["large"]) for row in rows(1, 2)]
        running = self.deliver([{"id": 1, "large": "L"}, *updates], mode="update")
        self.assertEqual(self.counts(running).get("rows_with_lost_cells"), 1)
        self.assert_stored([{"id": 1, "large": "L"}, {"id": 2}])

    def test_a_debezium_update_that_can_change_its_index_is_reported(self):
        payload, metadata = event("u", {"id": 1}, {"id": 1, "k": "b"})
        for prefix, body in (("", payload), ("payload.", {"schema": None, "payload": payload})):
            for path, is_reported in (("after.k", True), ("after.id", False), ("source.table", False)):
                running = self.deliver([(body, metadata)], format="debezium", index=f"{self.name}${{payload:{prefix}{path}}}")
                self.assertEqual("an update can change" in running.text, is_reported, prefix + path)

    def test_a_version_guards_against_the_late_request_of_a_killed_host(self):
        gateway = self.gateway(lambda _: None)
        versions = [{"id": 1, "v": 1}, {"id": 1, "v": 2}]
        running = self.launch(versions[:1], url=gateway.url, version_field="v")
        self.until(lambda: gateway.seen)
        running.close()
        self.deliver(versions, version_field="v")
        late = self.server.call("POST", gateway.seen[0].path, gateway.seen[0].body)
        self.assertEqual(late["items"][0]["index"]["status"], 409)
        self.assert_stored(versions[1:])

    def test_saved_key_changes_are_hidden_and_expire(self):
        self.deliver([{"id": 1, "large": "L"}, key_change(1, 2, 1)], mirror=True)
        self.assertEqual(self.server.documents("mqb_key*"), {})
        recent = self.server.documents("mqb_key_changes")
        self.assertTrue(recent)
        self.server.call("PUT", f"/mqb_key_changes/_doc/{self.name}?refresh=true", {"saved_at": 1})
        self.deliver([key_change(2, 3, 2)], mirror=True)
        remaining = self.server.documents("mqb_key_changes")
        self.assertNotIn(self.name, remaining)
        self.assertLess(recent.keys(), remaining.keys())

    def test_a_mirror_that_may_not_save_key_changes_warns(self):
        gateway = self.enterContext(Stub(lambda call: call.reply("", 403) if "mqb_key" in call.path else self.server.relay(call)))
        running = self.deliver([{"id": 1, "large": "L"}, key_change(1, 2, 1)], mirror=True, url=gateway.url)
        self.assertIn("cannot use the index mqb_key_changes", running.text)
        self.assert_stored([{"id": 2, "large": "L"}])

    def test_a_timed_out_write_is_reported_unless_versions_guard_it(self):
        for options, is_reported in (({}, True), ({"version_field": "id"}, False)):
            gateway = self.gateway(lambda _: None, *[lambda call: call.reply({"items": [{"index": {"status": 201}}]})] * 20)
            running = self.deliver(rows(1), url=gateway.url, request_timeout="500ms", **options)
            self.assertEqual(("writes_abandoned" in self.counts(running), "applies it late" in running.text), (is_reported,) * 2)

    def test_objects_with_different_fields_are_different_ids(self):
        self.deliver(rows({"user": 1}, {"order": 1}))
        self.assertCountEqual(self.server.documents(self.name), ['{"user":1}', '{"order":1}'])

    def test_a_mirror_warns_of_an_address_that_is_not_the_key(self):
        row = {"id": 1, "k": "b"}
        for message, options, warning in (
            (change("update", row), {"index": self.name + "${payload:k}"}, "index: an update can change"),
            (change("update", row), {"key": "k"}, "set old_row"),
            (change("insert", row, key=row), {"key": "k"}, "only a part of"),
            ((row, {"postgres.operation": "insert"}), {"infer_id": True}, "has no key"),
        ):
            with self.subTest(warning):
                self.assertIn(warning, self.deliver([message], mirror=True, **options).text)
        running = self.deliver([change("update", row)], mirror=True, key="id", index=self.name + "${payload:id}")
        self.assertNotIn("document", running.text)

    def test_key_identifies_the_rows_of_a_table_without_a_key(self):
        self.deliver([({"k": 1}, {"postgres.operation": "insert"})], mirror=True, key="k")
        self.assert_stored({"1": {"k": 1}})

    def test_the_id_of_a_mongodb_document_moves_out_of_its_source(self):
        document = {"_id": {"$oid": "65f0" * 6}, "n": 1}
        self.deliver([(document, {"mongodb.operation": "insert", "mongodb.document_id": json.dumps(document["_id"])})], mirror=True)
        self.assert_stored({"65f0" * 6: {"n": 1}})

    def test_a_mirror_stops_at_a_change_that_it_cannot_apply(self):
        self.create_index(id="long")
        for bad, reason in ((change("insert", {"id": "x"}), "mapper_parsing"), (change("insert", {"id": 2}, table="u"), "several tables")):
            self.assertRegex(self.deliver([change("insert", {"id": 1}), bad], code=1, mirror=True).text, f"the mirror stops.*{reason}")

    def test_a_retried_item_does_not_overtake_a_later_change(self):
        def refuse_first_item(call):
            result = self.server.call("POST", call.path, call.body.split(b"\n", 2)[2])
            call.reply({"items": [{"index": {"status": 429}}, *result["items"]]})

        for count in (3, 30):
            versions = [{"id": 1, "n": n} for n in range(count)]
            self.deliver(versions, url=self.gateway(refuse_first_item).url, route={"batch_size": 3, "concurrency": 4})
            self.assert_stored(versions[-1:])

    def test_a_response_that_is_cut_short_or_has_the_wrong_count_confirms_nothing(self):
        item = {"index": {"status": 201}}
        bodies = [
            json.dumps({"items": [item] * 2})[:-2],
            {"items": [item]},
            {"items": [item] * 3},
            {"items": [{"index": {}}] * 2},
            "<html>",
        ]
        for number, body in enumerate(bodies):
            self.deliver(rows(2 * number, 2 * number + 1), url=self.gateway(lambda call, body=body: call.reply(body)).url)
        self.assert_stored(rows(*range(10)))

    def test_a_request_that_is_too_large_is_halved(self):
        gateway = self.enterContext(Stub(lambda call: call.reply("", 413) if len(call.body) > 200 else self.server.relay(call)))
        self.deliver([*rows(*range(10)), {"id": 10, "text": "x" * 200}, {"id": 11}], ["413"], url=gateway.url)
        self.assert_stored(rows(*range(10), 11))

    def test_signatures_equal_those_of_botocore(self):
        self.enterContext(mock.patch.dict(os.environ, AWS_EC2_METADATA_DISABLED="true"))
        keys = {"access_key": "AKIDEXAMPLE", "secret_key": "secret/+key", "session_token": "token"}
        for service in ("es", "aoss"):
            gateway = self.gateway()
            auth = {"aws_sigv4": {"region": "eu-west-1", "service": service} | keys}
            self.deliver([{"id": 1, "a b": 0.5}, TRUNCATE], url=gateway.url, index=f"{self.name}+é", auth=auth, mirror=True)
            signer = botocore.auth.SigV4Auth(botocore.credentials.Credentials(*keys.values()), service, "eu-west-1")
            self.assertGreaterEqual(len(gateway.seen), 4)
            for call in gateway.seen:
                parts = dict(part.strip().split("=") for part in call.headers["authorization"].split(" ", 1)[1].split(","))
                request = botocore.awsrequest.AWSRequest(call.command, gateway.url + call.path, data=call.body)
                self.assertEqual(call.headers["x-amz-content-sha256"], signer.payload(request))
                for name in parts["SignedHeaders"].split(";"):
                    request.headers[name] = call.headers[name]
                request.context["timestamp"] = call.headers["x-amz-date"]
                signature = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
                self.assertEqual((parts["Credential"], parts["Signature"]), (signer.scope(request), signature), call.path)
                self.assertEqual(request.headers["x-amz-security-token"], "token")

    def test_transfer_takes_a_uri(self):
        done = self.bridge(
            "transfer", self.write("in.jsonl", '{"id":1}\n'), f"opensearch://127.0.0.1:{self.server.port}/{self.name}?key=id", "--drain"
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_stored(rows(1))

    def test_options_that_contradict_each_other_are_refused(self):
        cases = [
            ({"index": "Orders"}, "lower case"),
            ({"mirror": True, "mode": "update"}, "mirror: needs mode: index"),
            ({"version_field": "v", "mode": "create"}, "version_field: needs mode: index"),
            ({"version_type": "external"}, "needs version_field"),
            ({"generate_ids": True, "key": "n"}, "generate_ids"),
        ]
        self.assert_refused(("output", fields, text) for fields, text in cases)


if __name__ == "__main__":
    bridge.main()
