"""The runner on real databases. The test takes the host's side of the protocol, so it chooses the event after which the runner ends."""

import contextlib
import io
import json
import socket
import socketserver
import struct
import subprocess
import threading

import msgpack

import bridge
import captured
from captured import insert


def change(message):
    operation = json.loads(message["payload"])["op"] if message["payload"] else "tombstone"
    return operation, json.loads(message["metadata"]["key"])["id"]


class Case(bridge.Case):
    child = None

    def attempt(self, **request):
        """Ends the last runner, and returns the next one's reply to `open`."""
        self.end()
        words = json.loads((bridge.PLUGINS / "debezium.plugin.json").read_text())["run"]
        ours, theirs = socket.socketpair()
        with ours, theirs:
            ours.settimeout(bridge.PATIENCE)
            self.link = ours.makefile("rwb")
            self.child = subprocess.Popen(["sh", "-c", 'exec "$@" 3<&0 </dev/null', "sh", *words], cwd=bridge.PLUGINS, stdin=theirs)
        self.addCleanup(self.end)
        return self.call(
            "open", **{"config": json.dumps(self.options), "state_dir": str(self.folder), "max_frame_bytes": 1 << 20} | request
        )

    def restart(self, **request):
        self.assertNotIn("error", self.attempt(**request))

    def end(self):
        if self.child:
            self.link.close()
            self.child.wait(bridge.PATIENCE)

    def call(self, operation, **request):
        frame = msgpack.packb({"op": operation} | request)
        self.link.write(struct.pack(">I", len(frame)) + frame)
        self.link.flush()
        return msgpack.unpackb(self.link.read(struct.unpack(">I", self.link.read(4))[0]))

    def receive(self, holds):
        """The first reply for which `holds` is true."""

        def has_arrived():
            self.reply = self.call("receive", max_messages=1, max_bytes=1 << 20, wait_ms=50)
            return holds(self.reply)

        self.until(has_arrived)
        return self.reply

    def message(self):
        reply = self.receive(lambda reply: reply.get("messages") != [])
        self.assertNotIn("error", reply)
        return reply["messages"][0]

    def read_until(self, last):
        """Acknowledges each message, and returns the changes."""
        changes = []
        while last not in changes:
            changes.append(change(self.message()))
            self.call("ack")
        return changes

    def assert_refused(self, reply, text):
        self.assertIn(text, reply.get("error", ""))
        self.assertTrue(reply["permanent"], reply)


class Capture:
    def begin(self):
        self.server.sql(insert([0]))
        self.restart()
        self.read_until(("r", 0))
        self.server.sql(insert([1]))
        self.read_until(("c", 1))

    def test_an_interrupted_snapshot_is_repeated_and_a_finished_one_is_not(self):
        self.server.sql(insert([1, 2, 3]))
        self.restart()
        self.read_until(("r", 2))
        self.restart()
        self.assertEqual(self.read_until(("r", 3)), [("r", 1), ("r", 2), ("r", 3)])
        self.end()
        self.server.sql(insert([4]))
        self.restart()
        self.assertEqual(self.read_until(("c", 4)), [("c", 4)])

    def test_the_rest_of_a_half_acknowledged_change_is_delivered(self):
        self.begin()
        self.server.sql("UPDATE items SET id = 2 WHERE id = 1", "DELETE FROM items WHERE id = 0", insert([3, 4, 5]), insert([6]))
        self.read_until(("tombstone", 1))
        for following, last in ((("c", 2), ("d", 0)), (("tombstone", 0), ("c", 3)), (("c", 4), ("c", 6))):
            self.restart()
            self.assertIn(following, self.read_until(last))

    def test_an_unacknowledged_event_returns_with_the_columns_of_its_time(self):
        self.begin()
        self.server.sql("INSERT INTO items VALUES (2, NULL, NULL)", "ALTER TABLE items DROP day", insert([3]))
        self.message()
        self.message()
        self.restart()
        reply = self.receive(lambda reply: ("c", 2) in map(change, reply["messages"]))
        self.assertEqual(json.loads(reply["messages"][0]["payload"])["after"], {"id": 2, "price": None, "day": None})
        self.assertEqual(json.loads(self.message()["payload"])["after"], {"id": 3, "price": "ZA=="})

    def test_it_takes_over_at_start_offsets_and_refuses_a_lost_position(self):
        self.begin()
        self.end()
        state = self.folder / "capture.json"
        self.options["start_offsets"] = json.dumps({"offsets": json.loads(state.read_text())["offsets"]})
        state.unlink()
        self.server.sql("CREATE TABLE other (id int)", insert([2]))
        if self.options["connector"] == "mysql":
            self.restart()
            self.assertIn("restarts once", self.receive(lambda reply: reply.get("messages") != [])["error"])
        self.restart()
        self.assertNotIn(("r", 0), self.read_until(("c", 2)))
        self.end()
        self.server.sql(insert([4]))
        self.lose_position()
        for _ in range(2):
            self.assert_refused(self.attempt(), "no longer available")


class Postgres(captured.Postgres, Capture, Case):
    def test_rows_that_share_a_log_position_or_precede_an_earlier_commit_are_delivered(self):
        self.begin()
        with contextlib.closing(self.server.session()) as link:
            link.cursor().execute("BEGIN")
            link.cursor().copy_from(io.StringIO("3\n4\n5\n"), "items", columns=["id"])
            self.server.sql(insert([2]))
            link.cursor().execute("COMMIT")
        self.server.sql(insert([6]))
        self.read_until(("c", 2))
        self.restart()
        self.assertIn(("c", 3), self.read_until(("c", 4)))
        commit = "SELECT pg_replication_slot_advance('debezium', '0/0'::pg_lsn + {})"
        self.end()
        self.until(lambda: self.server.sql("SELECT active FROM pg_replication_slots") == [(False,)])
        (saved,) = json.loads((self.folder / "capture.json").read_text())["offsets"]
        self.server.sql(commit.format(saved["offset"]["lsn_commit"]))  # as the runner would soon do, past the position of the rows
        self.restart()
        self.assertIn(("c", 5), self.read_until(("c", 6)))

    def test_the_slot_advances_and_an_oversized_event_keeps_the_position(self):
        self.begin()
        (position,) = self.server.sql("SELECT pg_current_wal_lsn()")[0]
        self.server.sql("CREATE TABLE other (id int)", "INSERT INTO other VALUES (1)")
        self.receive(lambda _: self.server.sql(f"SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn > '{position}'"))
        self.restart(max_frame_bytes=200)
        self.server.sql(insert([2]))
        self.assert_refused(self.receive(lambda reply: "error" in reply), "Raise max_message_bytes")
        self.restart()
        self.read_until(("c", 2))


class MySql(captured.MySql, Capture, Case):
    def test_without_a_snapshot_no_change_is_sent_before_the_start_is_saved(self):
        self.options["properties"] |= {"snapshot.mode": "no_data", "poll.interval.ms": 3000}  # one poll can bring the start and a change
        self.restart()
        self.until(lambda: self.server.sql("SELECT 1 FROM information_schema.processlist WHERE LEFT(command, 6) = 'Binlog'"))
        self.server.sql(insert([1]))
        self.assertEqual(change(self.message()), ("c", 1))
        self.child.kill()
        self.assertTrue((self.folder / "capture.json").exists())
        self.restart()
        self.assertEqual(change(self.message()), ("c", 1))


class WithoutDatabase(Case):
    def setUp(self):
        super().setUp()
        self.connections = []
        listener = self.enterContext(socketserver.TCPServer(("127.0.0.1", 0), lambda *request: self.connections.append(request)))
        threading.Thread(target=listener.serve_forever).start()
        self.addCleanup(listener.shutdown)
        self.port = listener.server_address[1]

    def test_each_connector_loads_and_reports_a_closed_connection_as_an_outage(self):
        for connector in ("sqlserver", "oracle", "db2"):
            with self.subTest(connector):
                self.connections.clear()
                self.options = captured.options(connector, self.port) | {"password": "hidden"}
                self.options["properties"]["driver.loginTimeout"] = 2
                reply = self.attempt()
                self.assertFalse(reply["permanent"], reply)
                self.assertTrue(self.connections, reply)

    def test_bad_options_and_damaged_state_are_refused(self):
        self.options = captured.options("sqlserver", self.port)
        self.assert_refused(self.attempt(drain=True), "without --drain")
        self.assert_refused(self.attempt(state_dir=""), "--state-dir")
        for key in ("offset.storage", "transforms", "snapshot.mode", "table.whitelist", "column.mask.with.chars"):
            self.options["secret_properties"] = {key: "wrong"}
            self.assert_refused(self.attempt(), key)
        foreign = json.dumps({"offsets": [{"partition": {"server": "other"}, "offset": {"lsn": 1}}]})
        for content, text in (("", "has no offsets"), ("{", "is not JSON"), (foreign, 'topic.prefix "other"')):
            self.write("capture.json", content)
            self.assert_refused(self.attempt(), text)


if __name__ == "__main__":
    bridge.main()
