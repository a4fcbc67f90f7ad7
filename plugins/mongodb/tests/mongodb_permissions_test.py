"""The users of the page's section "Permissions" suffice, and need each of their privileges."""

import base64
import copy
import json
import os
import re

import bridge
import permissions
import pymongo
import servers
from database_options import SOURCE, Case


def commands_in(block):
    """The arguments of createRole and createUser, which the page writes as JavaScript."""
    arguments = re.findall(r"^db\.create(?:Role|User)\((.*?)\)$", block, re.S | re.M)
    return [json.loads(re.sub(r"(\w+):", r'"\1":', text)) for text in arguments]


READER, WRITER = map(commands_in, permissions.permission_blocks("mongodb"))


class Permissions(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDb())
        with pymongo.MongoClient(cls.server.url()) as client:
            client.admin.command("createUser", "admin", pwd=servers.PASSWORD, roles=["root"])
        key = cls.server.folder / "key"
        key.touch(0o600)
        key.write_bytes(base64.b64encode(os.urandom(30)))
        cls.server.stop()
        (cls.server.folder / "extra.conf").write_text(f"--keyFile {key}")
        cls.server.start()
        cls.client = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), username="admin", password=servers.PASSWORD, w="majority"))
        for role, user in (READER, WRITER):
            cls.client.admin.command("createRole", role["role"], privileges=role["privileges"], roles=role["roles"])
            cls.client.admin.command("createUser", user["user"], pwd=user["pwd"], roles=user["roles"])

    def setUp(self):
        super().setUp()
        self.client.drop_database("shop")
        self.orders = self.client.shop.orders
        self.orders.insert_one({"_id": 1})
        self.write("in", '{"_id":2}\n')
        for role, _ in (READER, WRITER):
            self.grant(role, role["privileges"])

    def grant(self, role, privileges):
        self.client.admin.command("updateRole", role["role"], privileges=[one for one in privileges if one["actions"]])

    def endpoint(self, user, **options):
        place = {"url": self.server.url(), "database": "shop", "collection": "orders"}
        return {"mongodb": place | {"username": user["user"], "password": user["pwd"]} | options}

    def reading(self, **options):
        return self.route_file(self.endpoint(READER[1], **options))

    def writing(self, **options):
        return self.route_file(SOURCE, self.endpoint(WRITER[1], **options))

    def test_the_listed_users_suffice(self):
        self.assert_check(self.reading(), None, "--connect")
        self.assertEqual(self.run_file(self.reading()), [{"_id": 1}])
        self.assertIn("created the collection 'mqb_cursors_orders'", self.running.text)
        self.assert_check(self.writing(), None, "--connect")
        self.run_file(self.writing())
        self.assertEqual(self.run_file(self.reading()), [{"_id": 2}])
        self.assertNotIn("warning", self.running.text)
        self.assertEqual(self.running.text.count("the action find on local.oplog.rs"), 1, self.running.text)

    def test_each_privilege_is_needed(self):
        for (role, _), route in ((READER, self.reading), (WRITER, self.writing)):
            for index, privilege in enumerate(role["privileges"]):
                for action in privilege["actions"]:
                    with self.subTest(action=action, resource=privilege["resource"]):
                        reduced = copy.deepcopy(role["privileges"])
                        reduced[index]["actions"].remove(action)
                        self.grant(role, reduced)
                        self.assert_refused(route(), f"actions? [^;]*{action}[^;]* on shop.{privilege['resource']['collection']}")

    def assert_refused(self, path, pattern):
        result = self.bridge("check", "--connect", path)
        self.assertRegex(result.stdout + result.stderr, pattern)
        running = self.start("run", path, "--drain", "--state-dir", "state")
        self.assertEqual((result.returncode, running.end()), (1, 1), running.text)
        self.assertRegex(running.text, pattern)
        self.assertNotIn("does not exist", running.text)
        self.assertNotIn("$clusterTime", running.text)

    def test_a_forbidden_collection_is_not_called_missing(self):
        self.client.shop.secrets.insert_one({})
        self.assert_refused(self.reading(collection="secrets", consume="snapshot", resume=False), "action find on shop.secrets")

    def test_the_further_privileges_suffice_for_a_key_and_a_queue(self):
        orders = {"db": "shop", "collection": "orders"}
        self.grant(WRITER[0], [{"resource": orders, "actions": ["insert", "find", "update", "remove"]}])
        self.grant(READER[0], [{"resource": orders, "actions": ["find", "update", "remove"]}])
        self.assert_check(self.writing(key="_id"), None, "--connect")
        self.run_file(self.writing(key="_id"))
        self.assertEqual(self.run_file(self.reading(consume="delete")), [{"_id": 1}, {"_id": 2}])
        self.assertEqual(self.running.text.count("action createIndex on shop.orders"), 1, self.running.text)


if __name__ == "__main__":
    bridge.main()
