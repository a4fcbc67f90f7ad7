"""`mqbridge checkpoint`, and what each input does with a damaged or foreign checkpoint."""

import json
import shutil
import subprocess

import bridge
import databases
import servers
from routes import Case, file, route

HOST_STORES = ("sqlite://positions.db", {"embedded": {"path": "positions"}})


class Commands(Case):
    def use(self, source, **more):
        self.write("r.json", json.dumps({"routes": {"r": route(source, file("out"), **more)}}))

    def read(self, *options):
        self.write("out", "")
        done = self.bridge("run", "--drain", "r.json", *options)
        self.assert_ended(done)
        self.log = done.stderr
        return self.lines()

    def checkpoints(self, action, *options, code=0):
        done = self.bridge("checkpoint", action, "r", "r.json", "--json", *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout)["checkpoints"]

    def positions(self):
        return [checkpoint["position"] for checkpoint in self.checkpoints("show")]

    def assert_command_fails(self, code, text, action, *options):
        done = self.bridge("checkpoint", action, "r", "r.json", *options)
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertIn(text, done.stderr)

    def assert_stops(self, problem):
        done = self.bridge("run", "--drain", "r.json")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stderr, problem + ".*`mqbridge checkpoint reset r ")
        self.assertRegex(self.checkpoints("show", code=1)[0]["problem"], problem)

    def assert_round_trip(self, source, lines, after_first):
        self.use(source)
        self.assertEqual((self.positions(), self.read(), self.read()), ([None], lines, []))
        (end,) = self.positions()
        self.assertEqual(self.checkpoints("set", "--to", after_first)[0]["previous"], end)
        self.assertEqual(self.read(), lines[1:])
        self.assertNotIn("not read", self.log)
        self.assertIsNone(self.checkpoints("reset")[0]["position"])
        self.checkpoints("set", "--to", end)
        self.assertEqual(self.read(), [])
        self.checkpoints("reset")
        self.assertEqual(self.read(), lines)


class File(Commands):
    def test_a_position_is_shown_set_and_reset(self):
        source = self.append("abc")
        for in_state in (False, True):
            self.assert_round_trip({"file": source["file"] | {"position_in_state_dir": in_state}}, list("abc"), "2")
        self.assertRegex(self.bridge("checkpoint", "show", "r.json").stdout, r"(?s)^r: input \(file\)\n.*  position  6\n")

    def test_each_file_of_a_pattern_has_a_position(self):
        (self.folder / "d").mkdir()
        self.append("ab", "d/1")
        self.append("cd", "d/2")
        self.use(file("d/*", group="g", position_in_state_dir=False))
        self.assertEqual((self.read(), self.positions()), (list("abcd"), ["4", "4"]))
        self.assert_command_fails(2, "--name", "set", "--to", "2")
        self.checkpoints("set", "--name", "d/2", "--to", "2")
        self.checkpoints("reset", "--name", "d/1")
        self.assertEqual(self.read(), list("abd"))
        self.checkpoints("reset")
        self.assertEqual(self.read(), list("abcd"))

    def test_a_running_route_is_shown_but_not_changed(self):
        routes = {"r": route(self.append("ab"), file("out")), "other": route(self.append([], "other"), None)}
        running = self.start("run", self.write("r.json", json.dumps({"routes": routes})))
        self.until(lambda: self.lines() and self.positions() == ["4"])
        self.assert_command_fails(1, "is running", "set", "--to", "0")
        self.assert_command_fails(1, "already has a reader", "reset", "--state-dir", "elsewhere")
        self.assertEqual(self.bridge("pause", "r").returncode, 0)
        self.assert_command_fails(1, "is running", "reset")
        self.write("r.json", json.dumps({"routes": routes | {"r": routes["r"] | {"enabled": False}}}))
        self.assertEqual(self.bridge("reload").returncode, 0)
        self.checkpoints("set", "--to", "2")
        self.write("r.json", json.dumps({"routes": routes}))
        self.assertEqual(self.bridge("reload").returncode, 0)
        self.until(lambda: self.lines() == list("abb"))
        self.stop(running)

    def test_a_sequence_and_its_endpoints(self):
        for store in (f"file://{self.folder}/phases.json", HOST_STORES[0]):
            endpoints = [file(self.write("first", "a\n"), resume=False), file(self.write("second", "b\n"))]
            self.use({"sequence": {"endpoints": endpoints, "group": "c", "checkpoint_store": store}})
            self.assertEqual((self.read(), self.positions()), (["a", "b"], ["1", "2"]))
            self.assert_command_fails(2, "--endpoint", "set", "--to", "0")
            self.assert_command_fails(2, "from 0 to 1", "set", "--endpoint", "input", "--to", "2")
            self.checkpoints("set", "--endpoint", "input", "--to", "0")
            self.assertEqual(self.read(), ["a"])
            self.checkpoints("reset")
            self.assertEqual(self.positions(), ["0", None])

    def test_bad_input(self):
        self.use(self.append("ab"))
        for position, text in (("1", "not the start of a record"), ("5", "from 0 to 4"), ("x", "byte offset")):
            self.assert_command_fails(2, text, "set", "--to", position)
        self.assert_command_fails(2, "no checkpoint matches", "reset", "--name", "other")
        self.assertIn('no route "s"', self.bridge("checkpoint", "reset", "s", "r.json").stderr)
        self.assertIn("name the route file", self.bridge("checkpoint", "show", "r").stderr)
        self.write("in.g.offset", "x")
        self.assertIn("damaged", self.checkpoints("show", code=1)[0]["problem"])
        self.assertEqual(self.checkpoints("set", "--to", "end")[0]["position"], "4")
        for source in (file("in", resume=False), {"static": "x"}):
            self.use(source)
            self.assertEqual(self.positions(), [])
            self.assert_command_fails(2, "keeps no position", "reset")


class Sqlx(Commands):
    rows = ('{"id":1}', '{"id":2}')

    def setUp(self):
        super().setUp()
        self.server = self.enterContext(databases.Sqlite())
        self.server.sql("CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2)")

    def cursor(self, store, **more):
        return self.server.table("t", **{"cursor_column": "id", "group": "c", "checkpoint_store": store} | more)

    def test_every_kind_of_store(self):
        for store in (None, "saved.json", *HOST_STORES):
            with self.subTest(store):
                self.assert_round_trip(self.cursor(store), list(self.rows), "1")
                self.assertEqual(self.read("--state-dir", "another-host"), [])
        self.assert_command_fails(2, "not an integer", "set", "--to", "int:x")

    def test_the_checkpoint_of_another_database_stops_the_route(self):
        self.use(self.cursor("saved.json"))
        self.read()
        shutil.copy(self.server.folder / "data.db", self.folder / "other.db")
        self.use(self.cursor("saved.json", url="sqlite://other.db"))
        self.assert_stops("another source.*data.db.*other.db")
        self.checkpoints("set", "--to", "1")
        self.assertEqual(self.read(), [self.rows[1]])

    def test_resetting_a_damaged_file_does_not_restart_the_other_routes_in_it(self):
        self.write("saved.json", '{"t:c": "int:1", "t:d": "in')
        for group in "cd":
            self.use(self.cursor("saved.json", group=group))
            self.assert_stops("is damaged")
            self.checkpoints("reset")
            self.assertEqual(self.read(), list(self.rows))
        self.assertIn("int:1", (self.folder / "saved.json.damaged").read_text())

    def test_postgres_cdc_remembers_its_slot_in_a_store(self):
        server = self.enterContext(databases.Postgres())
        server.sql("CREATE TABLE t (id int PRIMARY KEY)", "CREATE PUBLICATION p FOR TABLE t")
        self.use({"postgres_cdc": {"url": server.url(), "publication": "p", "slot_name": "s", "checkpoint_store": server.url()}})
        self.read()
        self.until(lambda: server.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"))
        self.assertIn("on_gap", self.bridge("run", "--drain", "r.json", "--state-dir", "another-host").stderr)
        self.assert_command_fails(2, "slot", "set", "--to", "0/1")
        self.checkpoints("reset")
        self.read()
        server.sql("INSERT INTO t VALUES (1)")
        self.assertEqual(self.read(), [self.rows[0]])


class ObjectStore(Commands):
    def source(self, store):
        (self.folder / "objects").mkdir(exist_ok=True)
        for key in "ab":
            self.write(f"objects/{key}", key + "\n")
        return {"object_store": {"url": f"file://{self.folder}/objects", "format": "lines", "checkpoint_store": store}}

    def test_every_kind_of_store(self):
        for store in (None, f"local-store://{self.folder}/saved", HOST_STORES[0]):
            with self.subTest(store):
                self.assert_round_trip(self.source(store), ["a", "b"], "a")

    def test_a_damaged_position_stops_the_route(self):
        self.use(self.source("saved.json"))
        self.read()
        self.write("saved.json", (self.folder / "saved.json").read_text().replace("horizon", "x"))
        self.assert_stops("is damaged")
        self.checkpoints("set", "--to", "a")
        self.assertEqual(self.read(), ["b"])


class MongoDb(Commands):
    @classmethod
    def setUpClass(cls):
        import pymongo

        cls.server = cls.enterClassContext(servers.MongoDb())
        cls.database = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), w="majority")).d

    def capture(self, **more):
        return {"mongodb": {"url": self.server.url(), "database": "d", "collection": self.name, "start": "latest"} | more}

    def test_every_kind_of_store(self):
        self.database[self.name].insert_many([{"_id": 1}, {"_id": 2}])
        for store in (None, HOST_STORES[0]):
            source = self.server.input(self.name, consume="snapshot", checkpoint_store=store)
            self.assert_round_trip(source, ['{"_id":1}', '{"_id":2}'], '{"index":1,"after":1}')

    def test_a_restore_behind_an_idle_position_is_one_gap(self):
        collection, data = self.database[self.name], self.server.folder / "data"
        collection.insert_one({"_id": 1})
        self.use(self.capture(checkpoint_store=f"file://{self.folder}/position.json"))
        self.read()
        with self.server.down("kill"):
            subprocess.run(["cp", "-a", "--sparse=always", data, self.folder / "backup"], check=True)
        self.database.other.insert_one({})
        self.assertEqual(self.read(), [])
        self.assertNotIn("may be missing", self.log)
        collection.insert_one({"_id": 2})
        with self.server.down("kill"):
            shutil.rmtree(data)
            shutil.move(self.folder / "backup", data)
        collection.insert_one({"_id": 3})
        self.assertEqual((self.read(), self.log.count("may be missing")), (['{"_id":3}'], 1))
        self.assertEqual((self.read(), self.log.count("may be missing")), ([], 0))

    def test_a_position_that_goes_back_or_vanishes_with_its_database_is_one_gap(self):
        collection, cursors = self.database[self.name], self.database["mqb_cursors_" + self.name]
        collection.insert_one({})
        self.use(self.capture())
        self.read()
        backup = cursors.find_one()
        collection.insert_one({})
        self.read()
        faults = (lambda: cursors.replace_one({}, backup), lambda: self.database.client.drop_database("d"))
        for fault, text in zip(faults, ("has gone back", "is gone"), strict=True):
            fault()
            collection.insert_one({})
            self.read()
            self.assertIn(text, self.log)
            self.read()
            self.assertNotIn("may be missing", self.log)
        self.checkpoints("reset")
        self.read()
        self.assertNotIn("may be missing", self.log)

    def test_a_damaged_or_foreign_position_stops_the_route(self):
        collection = self.database[self.name]
        collection.insert_one({})
        self.use(self.capture())
        self.read()
        for number, (change, problem) in enumerate((({"position": 7}, "is damaged"), ({"identity": "replica set x"}, "another source"))):
            self.database["mqb_cursors_" + self.name].update_one({}, {"$set": change})
            self.assert_stops(problem)
            self.checkpoints("set", "--to", "now")
            collection.insert_one({"_id": number})
            self.assertEqual(self.read(), [f'{{"_id":{number}}}'])
        self.assert_command_fails(2, "not a resume token", "set", "--to", '{"token":{"_data":"xyz"}}')


if __name__ == "__main__":
    bridge.main()
