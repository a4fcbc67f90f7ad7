"""Samples of the journal, disk buffers, backups and the state server's table."""

import base64
import json
import shutil

import bridge
import databases
import samples
from old_databases_test import dump_postgres
from routes import file
from samples import HERE, group

MESSAGES = [
    {"message_id": "01900000-0000-7000-8000-000000000001", "payload": '{"name":"Zoë"}', "metadata": {"tenant": "€"}},
    {"message_id": "01900000-0000-7000-8000-000000000002", "payload_base64": "AP/+gA==", "metadata": {"tenant": "b"}},
    {"message_id": "01900000-0000-7000-8000-000000000003", "payload": "x" * 100_000, "metadata": {"tenant": "c"}},
]


class Journal(samples.Case):
    settings = {"journal": {}}  # noqa: RUF012

    def test_entries(self):
        steps = [{"name": "paid", "filter": "total != 0"}, {"transform": {"expression": "{total: number(total)}"}}]
        totals = {"é": 1, "unpaid": 0, "broken": "x"}

        def entries(key):
            return self.query("trace", key)["entries"]

        def write():
            with self.in_sixty_years():
                self.finish(self.feed(*({"id": key, "total": total} for key, total in totals.items())), steps=steps, trace_key="id")
            return [entries(key)[0] for key in totals]

        released = self.restore(write)
        self.finish(self.feed({"id": "é", "total": 2}, name="new"), steps=steps, trace_key="id")
        self.assertEqual([entry["outcome"] for entry in released], ["delivered", "filtered", "dead_lettered"])
        for before in released:
            (now,) = (entry for entry in entries(before["key"]) if entry["time"] == before["time"])
            self.assertEqual({name: now[name] for name in before}, before)
        self.assertEqual(len(entries("é")), 2)


def envelope_of(message):
    """Without the metadata that readers add."""
    return message | {"metadata": message["metadata"]["tenant"]}


class DiskBuffer(samples.Case):
    def test_backlog(self):
        """The buffer has delivered one message, and holds the others."""
        buffer = {"path": "buffer", "max_age": "36500d"}
        forwarding = {"disk_buffer": buffer | {"to": file("out", format="envelope")}}

        def write():
            self.assertEqual(len(self.finish(self.feed("delivered", name="first"), forwarding)), 1)
            self.finish(self.feed(*MESSAGES, format="envelope"), {"disk_buffer": buffer})

        self.restore(write)
        *backlog, new = map(json.loads, self.finish(self.feed(4, name="new"), forwarding))
        self.assertEqual(list(map(envelope_of, backlog)), list(map(envelope_of, MESSAGES)))
        self.assertEqual((new["payload"], self.gaps), ("4", 0))
        self.assert_continues({"disk_buffer": buffer})


class Waiting(samples.Case):
    """No release has this format yet. Register the class in CMakeLists.txt with the samples of the next one."""

    settings = {"permanent_state_dir": True}  # noqa: RUF012

    def test_queues(self):
        retry = {"retry": {"initial_interval": "1h", "max_interval": "1h"}}
        options = {"order_by": "${payload:key}", "allow_fault_injection": True}
        rows = [{"key": key, "n": number} for number, key in enumerate("aba")]

        def write():
            running = self.launch(self.feed(*rows), steps=[retry, {"random_panic": {"mode": "nack"}}], **options)
            self.until(lambda: running.wait_a_moment() and len(json.loads(self.bridge("dlq", "waiting", "--json").stdout or "[]")) == 3)
            self.stop(running)
            return self.query("dlq", "waiting")

        for before, now in zip(self.restore(write), self.query("dlq", "waiting"), strict=True):
            self.assertEqual({name: now[name] for name in before}, before)
        self.query("dlq", "send-now", "--all")
        sent = map(json.loads, self.finish(self.feed({"key": "a", "n": 3}, name="new"), steps=[retry], **options))
        self.assertEqual([row["n"] for row in sorted(sent, key=lambda row: row["key"])], [0, 2, 3, 1])


class WindowRoute(samples.Case):
    """A route with a checkpoint, a store and a dead letter."""

    source = group(f"{HERE}/in", position_in_state_dir=True)
    window = {"size": "1m", "time": "at", "fields": {"n": "count"}, "partitions": 1, "idle_timeout": "0s", "on_drain": "keep"}  # noqa: RUF012
    steps = ({"window": window | {"store": "windows"}},)

    def count_events(self, *times):
        self.feed(*({"at": time and f"2020-03-01T{time}Z"} for time in times))
        return [json.loads(line)["n"] for line in self.finish(self.source, steps=self.steps)]

    def open_window(self):
        self.assertEqual(self.count_events("10:00:01", "10:00:02", None), [])

    def assert_window_continues(self):
        definition = json.loads(self.define(self.source, steps=self.steps).read_text())
        del definition["edition"]
        refused = self.bridge("run", self.write("plain.json", json.dumps(definition)), "--drain")
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertIn("an earlier release has run this route", refused.stderr)
        self.assertEqual(self.count_events("10:00:03", "10:05:00", "10:05:00"), [3])
        self.assertNotRegex(self.log, "vanished|abandon")
        (letter,) = self.query("dlq", "list", "route.json")
        shown = self.query("dlq", "show", letter["id"], "route.json")
        self.assertEqual(base64.b64decode(shown["payload_base64"]), b'{"at":null}')
        if "state" in self.settings:
            shutil.rmtree(self.folder / "state")  # as on another host
        self.write("route.json", json.dumps(definition))
        accepted = self.bridge("run", "route.json", "--drain")
        self.assertEqual(accepted.returncode, 0, accepted.stderr)

    def run_state_command(self, action, *options):
        done = self.bridge("state", action, "route.json", *options)
        self.assertEqual(done.returncode, 0, done.stderr)


class Backup(WindowRoute):
    def test_directory(self):
        def write():
            self.open_window()
            self.run_state_command("backup", "--to", "backup")
            for name in ("state", "windows"):
                shutil.rmtree(self.folder / name)

        self.restore(write)
        self.define(self.source, steps=self.steps)
        self.run_state_command("restore", "--from", "backup")
        self.assert_window_continues()


class Server(WindowRoute):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())
        cls.settings = {"state": {"url": cls.server.url(), "deployment": "shop"}}

    def setUp(self):
        super().setUp()
        self.server.sql("DROP TABLE IF EXISTS mqb_state")

    def open_window(self):
        """The host does not wait long for the removal of its registration."""
        super().open_window()
        self.server.sql("DELETE FROM mqb_state WHERE table_name = 'hosts'")

    def test_table(self):
        def write():
            self.open_window()
            shutil.rmtree(self.folder / "state")
            return dump_postgres(self.server)

        self.server.sql(*self.restore(write))
        self.assert_window_continues()

    def test_backup(self):
        def write():
            self.open_window()
            self.run_state_command("backup", "--to", "backup")
            shutil.rmtree(self.folder / "state")

        self.restore(write)
        self.define(self.source, steps=self.steps)
        self.run_state_command("restore", "--from", "backup")
        self.assert_window_continues()


if __name__ == "__main__":
    bridge.main()
