"""Samples of the records, tokens and stamps by which an input recognizes its source. Each class has those of one plugin."""

import json
import re
import socket
import urllib.parse

import bridge
import databases
import samples
import servers
import web
from samples import ONCE, fnv1a_64, former_defaults

TABLE = {"sqlx": {"url": "sqlite://data.db", "table": "t", "columns": "auto"}}


class Case(samples.Case):
    if samples.RELEASE == "02685801":
        archive = samples.Case.archive.with_name("02685801-sources.tar.gz")


class Amqp1(Case):
    def test_record_of_a_subscription(self):
        """The record reveals that the new server lacks the subscription. Once that exists, the record must match its topic and selector."""
        import amqp1_servers

        server = self.enterContext(amqp1_servers.Artemis.shared())
        source = server.input("unused", topic="old-data", subscription="orders", client_id="old-data", selector="amount > 1")
        del source["amqp1"]["queue"]

        def write():
            self.finish(source)
            return self.source_of_record()

        self.move_record(self.restore(write), server.port)
        (record,) = (self.folder / "state").rglob("source-*")
        released = record.read_bytes()
        self.finish(source)
        self.addCleanup(server.manage, "broker", "destroyQueue", "old-data.orders", True, False)
        self.assertEqual(self.gaps, 1, self.log)
        record.write_bytes(released)
        self.assert_continues(source)


class MongoDb(Case):
    def test_resume_tokens(self):
        """The tokens are those of an idle capture, which hold only a time. No other server accepts the token of an event."""
        import pymongo
        from bson import json_util

        server = self.enterContext(servers.MongoDb())
        database = self.enterContext(pymongo.MongoClient(server.url(), w="majority")).d
        database.t.insert_one({"_id": 1})
        database.other.insert_one({})  # moves the cluster time past the last change of t
        places = {"collection": None, "file": "saved.json"}
        capture = {"url": server.url(), "database": "d", "collection": "t", "start": "latest"}
        sources = [{"mongodb": capture | {"group": name, "checkpoint_store": place}} for name, place in places.items()]

        def write():
            for source in sources:
                self.assertEqual(self.finish(source), [])
            return json_util.dumps(database.mqb_cursors_t.find(), json_options=json_util.CANONICAL_JSON_OPTIONS)

        cursors = self.restore(write)
        last_write = database.command("isMaster")["lastWrite"]["opTime"]["ts"]
        now = last_write.time << 32 | last_write.inc

        def at_current_time(text):
            text = re.sub(r'"82[0-9A-F]{16}', f'"82{now:016X}', text)
            return re.sub(r'"(time|oplog_mark)":\d{19}', rf'"\1":{now}', text)

        database.mqb_cursors_t.insert_many(json_util.loads(at_current_time(cursors)))
        for path in [self.folder / "saved.json", *self.folder.rglob("source-*")]:
            path.write_text(at_current_time(path.read_text()))
        database.t.insert_one({"_id": 2})
        database.other.insert_one({})  # a capture that starts afresh then misses that change
        for source in sources:
            self.assert_continues(source, '{"_id":2}')


class Redis(Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(databases.Redis())
        self.source = self.server.input("é", **former_defaults(group=None))
        # A route that has named another group may return to the first only by naming it.
        self.named_source = self.server.input("é", **{"group": "orders"} | former_defaults(group="mq-bridge-é"))
        self.server.command("XGROUP", "CREATE", "é", "mqbridge-incarnation", f"{2**63 - 1}-7", "MKSTREAM")

    def add_entries(self, *ids):
        for sequence, value in enumerate(ids, 1):
            self.server.command("XADD", "é", f"5-{sequence}", "payload", json.dumps({"id": value}))

    def write_sample(self):
        self.sqlite("CREATE TABLE t (id INT)")
        self.add_entries(1, 2)
        self.finish(self.source, TABLE, **ONCE)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,)])

    def test_stamps_skip_the_same_entries(self):
        self.restore(self.write_sample)
        self.add_entries(1, 2, 3)
        self.finish(self.source, TABLE, **ONCE)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,)])

    def test_another_group_adopts_the_stamps_once_the_operator_has_chosen(self):
        self.restore(None, "stamps_skip_the_same_entries")
        self.add_entries(1, 2, 3)
        renamed = self.server.input("é", group="renamed")
        self.finish(renamed, {"sqlx": TABLE["sqlx"] | {"on_new_reader": "stop"}}, code=1, **ONCE)
        self.assertRegex(self.log, "on_new_reader: skip.* new exactly_once_scope")
        for source in (renamed, self.named_source):
            self.finish(source, {"sqlx": TABLE["sqlx"] | {"on_new_reader": "skip"}}, **ONCE)
            self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,)])

    def test_a_group_that_begins_after_the_stamps_continues_and_can_be_redelivered(self):
        self.restore(None, "stamps_skip_the_same_entries")
        self.add_entries(1, 2, 3)
        for action in ("CREATE", "SETID"):
            self.server.command("XGROUP", action, "é", "later", "5-2")
            self.finish(self.server.input("é", group="later"), TABLE, **ONCE)
        self.finish(self.named_source, TABLE, **ONCE)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,)])

    def test_by_default_a_group_skips_what_another_group_has_written(self):
        self.restore(None, "stamps_skip_the_same_entries")
        self.add_entries(1, 2, 3)
        self.finish(self.server.input("é", group="renamed"), TABLE, **ONCE)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,)], self.log)

    def test_guard_refuses_another_entry_at_an_old_position(self):
        self.restore(self.write_sample)
        self.add_entries(1, 20, 3)
        self.finish(self.source, TABLE, code=1, **ONCE)
        self.assertIn("remove the files stamped-*", self.log)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,)])


def nats_consumer_request(server, action, body=""):
    """Returns the configuration of the consumer `d` of the stream `orders`."""
    with socket.create_connection(("127.0.0.1", server.port), bridge.PATIENCE) as link, link.makefile("rb") as lines:
        link.sendall(b'CONNECT {"verbose":false}\r\nSUB me 1\r\n')
        link.sendall(f"PUB $JS.API.CONSUMER.{action}.orders.d me {len(body)}\r\n{body}\r\n".encode())
        header = next(line for line in lines if line.startswith(b"MSG"))
        response = lines.read(int(header.split()[-1]))
    return json.loads(response)["config"]


class Nats(Case):
    def test_stamps_refuse_another_message_at_an_old_position(self):
        """A stamp has the time at which the server stored the message, so a new server cannot deliver the same message again."""
        server = self.enterContext(servers.Nats())
        source = server.input("orders", durable="d")

        def fill_stream(name, row):
            self.finish(source)
            self.finish(self.feed(row, name=name), server.output("orders"), name="fill")

        def write():
            self.sqlite("CREATE TABLE t (id INT)")
            fill_stream("old", {"id": 1})
            self.finish(source, TABLE, **ONCE)
            config = nats_consumer_request(server, "INFO")
            return config["description"]

        description = self.restore(write)
        fill_stream("new", {"id": 2})
        config = nats_consumer_request(server, "INFO")
        update = {"stream_name": "orders", "config": config | {"description": description}}
        nats_consumer_request(server, "DURABLE.CREATE", json.dumps(update))
        self.finish(source, TABLE, code=1, **ONCE)
        self.assertIn("has new messages at old positions", self.log)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,)])


class HttpBulk(Case, web.Case):
    def assert_listing_continues(self, style, **options):
        """`style` ends the text whose hash identifies the listing: the number of the cursor's style, and its pointer."""
        items = [{"id": 1}, {"id": 2}]

        def serve(handler):
            query = urllib.parse.parse_qs(handler.path.partition("?")[2])
            start = int(query.get("after", [0])[0])
            handler.reply(200, json.dumps(items[start:]).encode())

        url = self.stub(serve).url
        path = "/items?after={cursor}"
        source = {"http_bulk": {"url": url, "read": {"path": path, "group": "c"} | options}}

        def write():
            self.assertEqual(len(self.finish(source)), 2)
            return url

        def identity(address):
            return str(fnv1a_64(f"{address}{path}\n\n{style}".encode()))

        old_url = self.restore(write)
        self.replace_in_state("positions.json", identity(old_url), identity(url))
        items.append({"id": 3})
        self.assert_continues(source, '{"id":3}')

    def test_item_position(self):
        self.assert_listing_continues("5/id", cursor={"item": "/id"})

    def test_offset_position(self):
        self.assert_listing_continues("7")


if __name__ == "__main__":
    bridge.main()
