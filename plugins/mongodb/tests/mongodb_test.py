"""mongodb against mongod."""
import datetime
import json
import os
import struct
import time
import uuid

import bson
import pymongo
from bson.raw_bson import RawBSONDocument

import bridge
import contract
import routes
import servers
from routes import LONG, file, numbers, route


class MongoDb(contract.Contract, routes.Case):
    forbidden_values = ("a$b",)

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDb())

    def setUp(self):
        super().setUp()
        self.db = self.enterContext(pymongo.MongoClient(self.server.url(), uuidRepresentation="standard", w="majority")).d
        self.own = self.db[self.name]

    def subscriber(self, number):
        return self.capture("latest", resume=False)

    def capture(self, how=None, **more):
        reading = {"consume": "snapshot"} if how == "snapshot" else {"consume": None, "start": how}
        return self.server.input(self.name, **reading | more)

    def raw(self, suffix="", **more):
        return self.server.output(self.name + suffix, format="raw", **more)

    def documents(self, source):
        return list(map(json.loads, self.received(source)))

    def fail_command(self, command, times=1, **how):
        self.db.client.admin.command("configureFailPoint", "failCommand", mode={"times": times}, data={"failCommands": [command], "appName": "mqbridge"} | how)

    def test_the_lag_is_known_before_the_output_connects(self):
        source, target = self.prepare()
        self.send(numbers(5), target)
        self.until_early_lag(source, lambda lag: lag == {"messages": 5})
        self.assertEqual(self.received(source), numbers(5))

    def test_a_position_that_is_lost_fails_once_or_is_one_warning(self):
        self.own.insert_many({"_id": n} for n in range(3))
        self.assertEqual(len(self.received(self.capture())), 3)
        self.fail_command("aggregate", errorCode=286)
        running = self.host("--drain", r=route(self.capture(), None), other=route(self.append(numbers(3)), file("other")))
        self.assertEqual((running.end(), self.lines("other")), (1, numbers(3)))
        self.assertRegex(running.ledgers()["r"]["cause"], "on_gap: start_from_now.*286")
        self.own.insert_one({"_id": "in the gap"})
        self.fail_command("aggregate", errorCode=286)
        running = self.host(r=route(self.capture(on_gap="start_from_now"), file("out")))
        self.assertTrue(running.wait_for("there is a gap"))
        self.own.insert_one({"_id": 3})
        self.until(self.lines)
        self.stop(running)
        self.assertEqual((self.lines(), running.text.count("there is a gap")), (['{"_id":3}'], 1))
        self.assertEqual(running.ledgers()["r"]["counts"], {"source_gaps": 1})

    def test_a_reconnect_releases_its_claims_without_scanning_the_queue(self):
        source = self.server.input(self.name, lease="1h")
        self.db.command("profile", 2)
        self.addCleanup(self.db.command, "profile", 0)
        applied_but_failed = {"writeConcernError": {"code": 91, "errmsg": "shutting down"}}
        for command, how in (("delete", {"closeConnection": True}), ("update", applied_but_failed)):
            with self.subTest(command):
                self.own.insert_many({"_id": n} for n in range(300))
                self.fail_command(command, **how)
                running = self.host("--drain", r=route(source, file(command), batch_size=10))
                running.end()  # 1 if messages were returned to the source
                self.assertEqual(running.ledgers()["r"]["state"], "completed")
                self.assertEqual({json.loads(line)["_id"] for line in self.lines(command)}, set(range(300)))
                self.assertEqual(self.own.count_documents({}), 0)
        releases = list(self.db.system.profile.find({"ns": self.own.full_name, "command.u.$unset": {"$exists": True}}))
        self.assertEqual({one["planSummary"] for one in releases}, {"IXSCAN { _id: 1 }"})

    def test_a_change_that_holds_sixteen_megabytes_twice_arrives_whole(self):
        source, large = self.capture("latest"), "x" * ((16 << 20) - 200)
        self.received(source)
        self.own.insert_many({"_id": n} for n in (1, 2, 3))
        self.own.replace_one({"_id": 3}, {"x": large})
        self.own.update_one({"_id": 3}, {"$unset": {"x": 1}, "$set": {"y": large}})
        self.own.insert_many({"_id": n} for n in (4, 5))
        self.assertEqual([(one.pop("_id"), *((key, value == large) for key, value in one.items())) for one in self.documents(source)],
                         [(1,), (2,), (3,), (3, ("x", True)), (3, ("y", True)), (4,), (5,)])

    def test_every_type_is_the_same_after_json(self):
        self.own.insert_one({"date": datetime.datetime(2025, 1, 2, 3, 4, 5, 6000), "old": datetime.datetime(1960, 1, 1), "decimal": bson.Decimal128("0.1000"), "large": 9007199254740993,
                             "small": bson.Int64(1), "int": 1, "reals": [1.0, 0.1, 1e300, 1e22, float("nan"), -0.0, float("-inf")], "uuid": uuid.uuid4(), "bytes": b"", "at": bson.Timestamp(1, 2),
                             "regex": bson.Regex("a.", "i"), "null": None, "text": 'ë\0"', "": {"a": [[], {}]}, "ends": [bson.MinKey(), bson.MaxKey()], "code": [bson.Code("f"), bson.Code("g", {"a": 1})]})
        as_bytes = self.db.with_options(bson.CodecOptions(RawBSONDocument))
        for style in ("exact", "canonical"):
            self.drain(self.capture("snapshot", resume=False, extended_json=style), {"fanout": [file(style), self.raw(style + "1")]})
            self.drain(file(style), self.raw(style + "2"))
            self.assertEqual([as_bytes[self.name + style + n].find_one().raw for n in "12"], [as_bytes[self.name].find_one().raw] * 2)
        self.assertIn('"small":{"$numberLong":"1"},"int":1,"reals":[1.0,0.1,', self.lines("exact")[0])
        self.send(['{"ts":{"$date":"2025-10-13T09:13:52Z"}}'], self.raw("-date"))
        self.assertEqual(self.db[self.name + "-date"].find_one()["ts"], datetime.datetime(2025, 10, 13, 9, 13, 52))

    def test_a_document_without_a_stored_id_gets_the_hash_of_its_collection_and_payload(self):
        def id_of(payload):
            value = 0x6C62272E07BB014262B821756295C58D
            for byte in (self.own.full_name + payload).encode():
                value = (value ^ byte) * (2**88 + 0x13B) % 2**128
            return str(uuid.UUID(int=value))

        stored = [{"_id": bson.ObjectId(f"{n:024x}"), "text": "é" * (n * 37 % 50)} for n in range(8)]
        self.own.insert_many(stored)
        payloads = ['{"_id":{ "$oid" : "%s" },"text":"%s"}' % (one["_id"], one["text"]) for one in stored]
        for name, source in (("snapshot", self.capture("snapshot", resume=False)), ("queue", self.server.input(self.name))):
            with self.subTest(name):
                self.drain(source, {"file": {"path": name, "format": "envelope_text"}})
                envelopes = map(json.loads, self.lines(name))
                self.assertEqual([(one["payload"], one["message_id"]) for one in envelopes], [(one, id_of(one)) for one in payloads])

    def test_a_string_is_escaped_wherever_its_special_character_is(self):
        texts = ["x" * before + special + "y" * (40 - before) for special in '"\\\n\0\x1fé' for before in range(41)]
        self.own.insert_many({"_id": n, "text": text} for n, text in enumerate(texts))
        expected = [json.dumps({"_id": n, "text": text}, ensure_ascii=False, separators=(",", ":")) for n, text in enumerate(texts)]
        self.assertEqual(self.received(self.capture("snapshot", resume=False)), expected)

    def test_a_duplicate_in_the_middle_of_a_batch_is_alone(self):
        lines = [json.dumps({"_id": n}) for n in range(1, 11)]
        for policy, counter in (("ignore", "duplicate"), ("refuse", "dead_lettered")):
            self.own.delete_many({}), self.own.insert_one({"_id": 3, "old": True})
            ledger = self.send(lines, self.raw(on_duplicate=policy), batch_size=5).ledgers()["r"]
            self.assertEqual((ledger["delivered"], ledger[counter], self.own.distinct("_id"), self.own.distinct("_id", {"old": True})), (9, 1, list(range(1, 11)), [3]))
        self.own.delete_many({"old": None})
        self.assertIn("dup key: { _id: 3 }", self.drain(self.append(lines), self.raw(), code=1, batch_size=5, on_error="stop").text)
        self.assertEqual(self.received(self.append([]))[-8:], lines[2:])

    def test_a_pool_that_is_used_up_says_so_and_a_stop_ends(self):
        target = self.server.output(self.name, url=self.server.url() + "&maxPoolSize=2&waitQueueTimeoutMS=2000")
        running = self.host(**{name: route(self.append([], name), target, shutdown_timeout="3s") for name in "abcdefgh"})

        def write(n):
            for name in "abcdefgh":
                self.append([name + str(n)], name)

        write(0)
        self.until(lambda: self.own.count_documents({}) == 8)
        self.assertFalse(os.path.exists(f"/dev/shm/mongoc-{running.process.pid}"))
        with self.server.frozen():
            write(1)
            self.assertTrue(running.wait_for("busy for waitQueueTimeoutMS"))
            time.sleep(18 if LONG else 0)
        self.until(lambda: self.own.count_documents({}) == 16)
        self.assertEqual(len(self.own.distinct("payload")), 16)
        for name in "abcdefgh":  # a write that timed out may be stored before it is retried
            self.until(lambda: (now := self.status(running, name))["delivered"] + now["duplicate"] == 2)
        with self.server.frozen():
            write(2)
            self.until(lambda: self.status(running, "h")["in_flight"] == 1)
            self.stop(running, code=1)

    def test_eight_writers_share_two_connections(self):
        """Under ThreadSanitizer a report is another exit code."""
        target = self.raw(url=self.server.url() + "&maxPoolSize=2&waitQueueTimeoutMS=60000")
        source = {"static": {"body": "{}", "raw": True}, "steps": [{"limiter": {"messages_per_second": 50}}]}
        running = self.host(**{name: route(source, target, batch_size=10) for name in "abcdefgh"})
        for seconds in range(2, 302 if LONG else 3):
            self.until(lambda: running.wait_a_moment() and self.own.estimated_document_count() >= 400 * seconds or time.sleep(0.2))
        self.stop(running)
        self.assertEqual(self.own.count_documents({}), sum(one["delivered"] for one in running.ledgers().values()))

    def test_stored_forms(self):
        row = {"message_id": str(uuid.uuid4()), "payload": '{"a":1}', "metadata": {"k": "v"}}
        self.append([json.dumps(row)])
        for form, payload, more in (("envelope", b'{"a":1}', {}), ("envelope_json", {"a": 1}, {"type": "json"}), ("envelope_text", '{"a":1}', {"type": "text"})):
            self.drain(file("in", format="envelope_text"), self.server.output(self.name, format=form, ttl="600s"))
            stored = self.own.find_one()
            self.assertEqual((type(stored.pop("insert_order")), type(stored.pop("created_at")), stored),
                             (uuid.UUID, datetime.datetime, {"_id": uuid.UUID(row["message_id"]), "payload": payload, "metadata": {"k": "v"} | more, "locked_until": None}))
            self.assertEqual(self.received(self.server.input(self.name), "envelope_text"), [row | {"metadata": {"k": "v"} | more}])
        self.assertEqual(self.own.index_information()["created_at_1"]["expireAfterSeconds"], 600)
        self.drain(file("in", format="envelope_text"), self.raw("-capped", capped_size_bytes=4096, key="${metadata:k}-${payload:a}"))
        self.assertEqual((self.db[self.name + "-capped"].options()["capped"], self.db[self.name + "-capped"].find_one()), (True, {"_id": "v-1", "a": 1}))

    def test_a_cap_that_an_existing_collection_lacks_is_reported(self):
        self.append(['{"a":1}'])
        self.db.create_collection(self.name + "-plain")
        self.db.create_collection(self.name + "-capped", capped=True, size=8192)
        self.db.create_collection(self.name + "-smaller", capped=True, size=4096.0)
        self.db.create_collection(self.name + "-rounded", capped=True, size=5000)
        for suffix, warnings in (("-plain", 1), ("-smaller", 1), ("-rounded", 0), ("-capped", 0), ("-new", 0)):
            log = self.drain(file("in"), self.raw(suffix, capped_size_bytes=5000)).text
            self.assertEqual(log.count("capped_size_bytes has no effect"), warnings, log)
            self.assertEqual(self.db[self.name + suffix].count_documents({}), 1)

    def answers(self, lines, metadata_key, **fields):
        self.write("out", "")
        self.send(lines, {"request": {"to": self.raw(**fields), "on_error": "pass", "forward_to": file("out", format="envelope_text")}})
        return [(row["metadata"].get(metadata_key), row["payload"]) for row in map(json.loads, self.lines())]

    def test_outcomes_and_lookups_answer(self):
        self.own.create_index("u", unique=True)
        lines = ['{"id":"a","u":1}', '{"id":"a","u":1}', '{"id":"b","u":1}', '{"u":2}']
        self.assertEqual(self.answers(lines, "mongodb.outcome", key="id", report_outcome=True), list(zip(["inserted", "existed", None, None], lines)))
        keys, find = [json.dumps({"k": key}) for key in ("a", 'a","id":"a')], '{"_id": "${payload:k}"}'
        self.assertEqual(self.answers(keys, "mongodb.found", find=find), [("true", '{"_id":"a","id":"a","u":1}'), ("false", "")])
        self.assertEqual(self.answers(keys, "mongodb.found", aggregate_query=f'[{{"$match": {find}}}, {{"$count": "n"}}]'), [("true", '{"n":1}'), ("false", "")])
        self.assertEqual(self.answers(['{"k":"c"}'] * 2, "mongodb.found", find=find, update='{"$inc": {"n": 1}}'), [("true", f'{{"_id":"c","n":{n}}}') for n in (1, 2)])

    def test_a_snapshot_goes_on_where_it_was_over_ids_of_any_type_and_then_come_the_changes(self):
        ids = [1, 2, "a", "b", {"x": 1}]
        for store in (None, "/others", "file://" + str(self.folder / "at.json"), self.server.url().replace("/?", "/far/away?")):
            with self.subTest(store):
                self.own.drop(), self.own.insert_many([{"_id": one, "v": 1} for one in ids] + [{"_id": 3, "v": 0}])
                source = self.capture(checkpoint_store=store, receive_query='{"$or": [{"v": {"$gt": 0}}]}')
                self.drain(source, self.scripted({}, {}, {"answer": "refused"}), code=1, batch_size=1, send_window=1, on_error="stop")
                self.own.update_one({"_id": 1}, {"$set": {"v": 2}}), self.own.insert_one({"_id": 0, "v": 0}), self.own.delete_one({"_id": 2})
                self.assertEqual([(row["metadata"]["mongodb.operation"], json.loads(row["payload"])) for row in self.received(source, "envelope_text")],
                                 [("insert", {"_id": one, "v": 1}) for one in ids[2:]] + [("update", {"_id": 1, "v": 2}), ("delete", {"_id": 2})])
        self.own.drop(), self.own.insert_one({"_id": "anew", "v": 1})
        self.assertEqual((self.documents(source), self.documents(source)), ([{"_id": "anew", "v": 1}], []))

    def test_a_lease_is_renewed_while_the_output_takes_long(self):
        self.own.insert_many([{"_id": 1, "for": "us"}, {"_id": 2}])
        source = self.server.input(self.name, receive_query='{"for": "us"}')
        running = self.host("--drain", r=route(source, self.scripted({"delay_ms": 6000})))
        self.until(self.sends)
        self.assertEqual((self.received(source), running.end(), self.sends()[0][1], list(self.own.find())), ([], 0, '{"_id":1,"for":"us"}', [{"_id": 2}]))

    def test_what_only_looks_like_extended_json_stays_what_it_is(self):
        lines = ['{"_id":1,"a":{"$oid":"aaaaaaaaaaaaaaaaaaaaaaaa","$regularExpression":{}}}', '{"_id":2,"a":{"$type":"Order"}}']
        self.send(lines + ['{"_id":{"$date":"1969-12-31T23:30:00.5-01:00"},"n":18446744073709551615}'], self.raw())
        self.assertEqual(self.documents(self.server.input(self.name)),
                         [*map(json.loads, lines), {"_id": {"$date": "1970-01-01T00:30:00.500Z"}, "n": {"$numberDecimal": "18446744073709551615"}}])

    def test_another_payload_under_the_same_id_is_no_duplicate(self):
        self.append(json.dumps({"message_id": 1, "payload": text}) for text in "aab")
        ledger = self.drain(file("in", format="envelope_text"), self.server.output(self.name)).ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["duplicate"], ledger["dead_lettered"]), (1, 1, 1))

    def test_a_document_that_takes_no_claim_holds_nobody_up(self):
        self.db.create_collection(self.name, validator={"$or": [{"_id": {"$ne": 3}}, {"claim_token": None}]}).insert_many({"_id": n} for n in range(9))
        self.assertIn("without a claim", self.drain(self.server.input(self.name), file("out"), batch_size=2).text)
        self.assertEqual((self.lines(), self.own.count_documents({})), ([f'{{"_id":{n}}}' for n in range(9)], 0))

    def test_no_primary_and_a_failed_write_concern_lose_nothing(self):
        for how in ({"errorCode": 10107}, {"closeConnection": True}, {"writeConcernError": {"code": 64, "errmsg": "waiting for replication timed out"}}):
            self.fail_command("insert", times=2, **how)
            self.assertIn("warning r", self.send(numbers(3), self.server.output(self.name)).text)
            self.assertEqual(self.received(self.server.input(self.name)), numbers(3))

    def test_what_bson_does_not_take_fails_alone(self):
        wrong = ['{"a":' + "1" * 35 + "}", '{"a":{"$oid":"zzzzzzzzzzzzzzzzzzzzzzzz"}}', '{"a":{"$numberDecimal":"x"}}', '{"a":{"$date":"2025-02-31T00:00:00Z"}}',
                 '{"a":{"$regularExpression":{}}}', "[1]", "{", '{"a":1},"b":2', '{"a":1}}{"b":2', '{"_id":[1]}', '{"a":{"$date":"soon"}}', '{"a\\u0000":1}', '{"a":' * 999 + "1" + "}" * 999, json.dumps({"x": "x" * (16 << 20)})]
        self.append(['{"_id":1}', *wrong, '{"_id":3}'])
        errors = [one["error"] for one in self.dead_letters(self.drain(file("in", max_message_bytes="32 MiB"), self.raw()))]
        self.assertEqual((len(errors), sum("the document limit of 16777216" in one for one in errors)), (len(wrong), 1), errors)
        self.own.insert_one(RawBSONDocument(struct.pack("<i5si3si3s", 23, b"\x10_id", 2, b"\2t", 2, b"\xff")))
        (letter,) = self.dead_letters(self.drain(self.server.input(self.name), file("out")))
        self.assertEqual((self.lines(), "not valid UTF-8" in letter["error"]), (['{"_id":1}', '{"_id":3}'], True))

    def test_permissions_certificates_as_logins_and_a_server_without_changes(self):
        server = self.enterContext(servers.MongoDb(is_secure=True))
        with server.client(username="ada", password=servers.PASSWORD) as client:
            client["$external"].command("createUser", "CN=client", roles=[{"role": "read", "db": "d"}])
        login = {"url": server.url("localhost") + "&authMechanism=MONGODB-X509", "tls": {"ca_file": f"{server.folder}/ca.pem", "cert_file": f"{server.folder}/client.both"}}
        for ends, text in (((server.input("c", consume="snapshot", resume=False, **login), None), None), ((server.input("c", **login), None), "action remove on d.c"),
                           ((server.input("c", consume="snapshot", **login), None), "action insert on d.mqb_cursors_c"),
                           (({"static": "x"}, server.output("c", **login)), "action insert on d.c"), ((server.input("c", consume=None, **login), None), "needs a replica set")):
            done = self.check(*ends, "--connect")
            self.assertEqual((done.returncode, (text or "") in done.stdout + done.stderr), (int(bool(text)), True), done.stdout + done.stderr)

    def server_list(self, *ports):
        return "mongodb://" + ",".join(f"127.0.0.1:{port}" for port in (*ports, self.server.port)) + "/?replicaSet=tests"

    def test_changes_are_filtered_with_the_collation_of_the_collection(self):
        self.db.create_collection(self.name, collation={"locale": "en", "strength": 2})
        source = self.capture(receive_query='{"s":"paid"}')
        for n in range(2):
            self.own.insert_many([{"_id": n, "s": "PAID"}, {"s": "open"}])
            self.assertEqual(self.documents(source), [{"_id": n, "s": "PAID"}])

    def test_throttling_is_retried(self):
        self.own.insert_one({"_id": 1})
        for code in (261, 16500):
            self.fail_command("find", errorCode=code)
            self.assertEqual(self.documents(self.capture("snapshot", resume=False)), [{"_id": 1}])

    def test_an_auth_mechanism_takes_its_user_from_the_options(self):
        self.db.client.admin.command("createUser", self.name, pwd=servers.PASSWORD, roles=["root"])
        url = self.server.url() + "&authMechanism=SCRAM-SHA-256"
        for password, code in ((servers.PASSWORD, 0), ("wrong", 1)):
            done = self.check({"static": "x"}, self.server.output(self.name, url=url, username=self.name, password=password), "--connect")
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)

    def test_a_change_has_its_time(self):
        source = self.capture("latest")
        self.assertEqual(self.received(source), [])
        self.own.insert_one({"_id": 1})
        stamped = self.received(source, "envelope_text")[0]["metadata"]
        self.assertAlmostEqual(datetime.datetime.fromisoformat(stamped["timestamp"]).timestamp(), time.time(), delta=bridge.PATIENCE)

    def test_bad_input(self):
        self.assert_refused([("input", {"url": "http://a"}, "not a valid connection string"), ("output", {"url": "mongodb://a/?w=0"}, "w=0"), ("input", {"url": "mongodb://a/?tsl=true"}, "does not know"),
                             ("input", {"receive_query": "{a"}, "receive_query: it is not valid Extended JSON"), ("output", {"collection": "a$"}, "is not a valid collection name"),
                             ("input", {"group": "c", "checkpoint_store": "s3://a/b/c"}, 'no plugin offers the store "s3"'),
                             ("input", {"group": "c", "checkpoint_store": "mongodb://a/b"}, "checkpoint_store: must be"), ("output", {"update": "{}"}, "needs find")])
        self.assertIn("unknown operator", self.drain(self.server.input(self.name, receive_query='{"a": {"$no": 1}}'), None, code=1).text)


if __name__ == "__main__":
    bridge.main()
