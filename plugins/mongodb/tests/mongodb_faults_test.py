"""The order of mongodb inputs and outputs under crashes and refusals, versioned upserts, and a replaced user."""

import json
import time

import bridge
import pymongo
import servers
from routes import Case, file, route


class Order(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDb())
        cls.database = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), w="majority")).d

    def setUp(self):
        super().setUp()
        self.collection = self.database[self.name]

    def test_the_claims_of_a_crashed_host_come_first(self):
        claim = {"claim_token": "crashed", "locked_until": int(time.time()) + 3600}
        self.collection.insert_many([{"_id": 0}, {"_id": 1} | claim, {"_id": 2}])
        running = self.host("--drain", r=route(self.server.input(self.name), file("out"), require=["ordered"]))
        self.until(self.lines)
        self.collection.update_one({"_id": 1}, {"$set": {"locked_until": 0}})
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual([json.loads(line)["_id"] for line in self.lines()], [0, 1, 2])

    def test_a_replica_without_pending_first_does_not_wait(self):
        self.collection.insert_many([{"_id": 0, "claim_token": "replica", "locked_until": int(time.time()) + 3600}, {"_id": 1}])
        running = self.host(r=route(self.server.input(self.name, pending_first=False), file("out"), require=["ordered"]))
        self.until(self.lines)
        self.stop(running)
        self.assertEqual([json.loads(line)["_id"] for line in self.lines()], [1])
        self.assertIn("not ordered", running.text)

    def test_captured_changes_that_an_insert_discards_are_reported(self):
        for number, operation in enumerate(("insert", "insert", "update", "delete"), 1):
            self.append([json.dumps({"message_id": number, "metadata": {"mongodb.operation": operation}, "payload": '{"_id":1}'})])
        running = self.drain(
            file("in", format="envelope_text"), self.server.output(self.name, format="raw", key="_id", on_duplicate="ignore"), 3
        )
        self.assertEqual(self.counts(running).get("changes_not_applied"), 1)
        self.assertIn("would write a captured delete", self.dead_letters(running)[0]["error"])
        self.assertIn("discarded as a duplicate", running.text)

    def test_an_older_version_or_a_replay_never_wins(self):
        update = '{"$set": {"state": "${payload:state}", "v": ${payload:v}}, "$inc": {"writes": 1}}'
        target = self.server.output(self.name, find='{"order": 1}', update=update, version_field="v")
        changes = [("new", 1), ("paid", 10), ("created", 2), ("again", 10), ("invalid", [11])]
        ledger = self.send([json.dumps({"state": state, "v": version}) for state, version in changes], target).ledgers()["r"]
        self.assertEqual(list(self.collection.find({}, {"_id": 0})), [{"order": 1, "state": "paid", "v": 10, "writes": 2}])
        self.assertEqual((ledger["duplicate"], ledger["dead_lettered"]), (2, 1))
        self.assert_refused([("output", {"version_field": "v"}, "needs update")])

    def insert_commands(self):
        return self.database.command("serverStatus")["metrics"]["commands"]["insert"]["total"]

    def test_an_ordered_route_writes_bulks_and_keeps_its_order_through_failures(self):
        self.database.create_collection(self.name, validator={"n": {"$ne": 150}})
        self.collection.insert_many({"_id": n} for n in range(3))
        failure = {"failCommands": ["insert"], "appName": "mqbridge", "errorCode": 16500}
        self.database.client.admin.command("configureFailPoint", "failCommand", mode={"times": 2}, data=failure)
        before = self.insert_commands()
        target = self.server.output(self.name, format="raw", key="n", on_duplicate="ignore")
        running = self.send([json.dumps({"n": n}) for n in range(300)], target, require=["ordered"], batch_size=50, max_deliveries=1)
        self.assertEqual([stored["_id"] for stored in self.collection.find()], [n for n in range(300) if n != 150])
        self.assertEqual((running.ledgers()["r"]["duplicate"], len(self.dead_letters(running))), (3, 1))
        self.assertLess(self.insert_commands() - before, 30)


class Login(Case):
    def test_a_dropped_user_blames_no_message_and_its_successor_takes_over(self):
        server = self.enterContext(servers.MongoDb(is_secure=True))
        client = self.enterContext(server.client(username="ada", password=servers.PASSWORD))
        for user in ("first", "second"):
            client.admin.command("createUser", user, pwd="secret", roles=[{"role": "readWrite", "db": "d"}])
        tls = {"ca_file": f"{server.folder}/ca.pem", "cert_file": f"{server.folder}/client.both"}
        anonymous = server.output("t", url=server.url("localhost"), tls=tls)
        self.assertIn("requires authentication", self.drain(self.append("x", "other"), anonymous, code=1).text)
        login = {"collection": "$${payload:to}", "username": "${file:" + str(self.write("user", "first")) + "}", "password": "secret"}
        routes = {"r": route(self.append(['{"to":"t"}']), {"mongodb": anonymous["mongodb"] | login})}
        running = self.start("run", self.write("r.json", json.dumps({"routes": routes})))
        self.until(lambda: client.d.t.count_documents({}) == 1)
        client.admin.command("dropUser", "first")
        self.append(['{"to":"t"}'])
        self.assertTrue(running.wait_for("(?i)authenticat"))
        self.write("user", "second")
        self.until(lambda: client.d.t.count_documents({}) == 2)
        self.stop(running)
        self.assertEqual(running.ledgers()["r"]["dead_lettered"], 0)


if __name__ == "__main__":
    bridge.main()
