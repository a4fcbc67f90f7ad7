"""Routes from Debezium's engine in the real host: kills, and the routes of the importer and the manual."""

import contextlib
import json
import os
import pathlib
import re
import signal
import socket

import bridge
import captured
import connect_importing
import databases
from captured import insert

KILLS = 10
ROWS = 500


def descendants(pid):
    for listing in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for child in map(int, listing.read_text().split()):
                yield child
                yield from descendants(child)


class Kills:
    def test_a_table_is_copied_exactly_through_ten_kills_of_the_child_and_ten_of_the_host(self):
        target = self.enterContext(databases.Postgres())
        target.sql(captured.TABLE)
        self.server.sql("INSERT INTO items VALUES (-1, 12.34, '2024-01-02')")
        del self.options["properties"]["include.schema.changes"]
        self.options["properties"]["no.such.name"] = "hidden"
        route = {
            "batch_size": 20,
            "input": {"debezium": self.options | {"connect_schema": True}},
            "output": target.table("items", key="id", format="debezium"),
        }
        path = self.write("routes.yaml", json.dumps({"routes": {"items": route}}))
        running = self.start("run", path)

        def deliver(ids):
            self.server.sql(insert(ids))
            self.until(lambda: running.wait_a_moment() and target.sql(f"SELECT 1 FROM items WHERE id = {ids[0]}"))

        self.until(lambda: running.wait_a_moment() and list(self.folder.rglob("capture.json")))
        for turn in range(2 * KILLS):
            first = turn * ROWS
            deliver(range(first, first + ROWS))
            self.server.sql(f"DELETE FROM items WHERE id = {first + 1}", f"UPDATE items SET id = -id WHERE id = {first + 2}")
            if turn % 2:
                running.close()
                running = self.start("run", path)
            else:
                (child,) = (pid for pid in descendants(running.process.pid) if os.readlink(f"/proc/{pid}/exe").endswith("/java"))
                os.kill(child, signal.SIGKILL)
        deliver([2 * KILLS * ROWS])
        query = "SELECT * FROM items ORDER BY id"
        self.assertEqual(target.sql(query), self.server.sql(query))
        self.server.sql("TRUNCATE TABLE items")
        self.assertTrue(running.wait_for(r"A truncate of \S+items is skipped"), running.text)
        self.assertEqual(re.findall(r"does not define ([\w.]+)", running.text), ["no.such.name"])
        self.assertNotIn("dead letter", running.text)


class Postgres(captured.Postgres, Kills, bridge.Case):
    pass


class MySql(captured.MySql, Kills, bridge.Case):
    pass


class Checks(connect_importing.Case):
    def test_imported_routes_pass_the_check(self):
        for name in ("SqlServer", "Oracle", "Db2"):
            with self.subTest(name):
                self.imported({"connector.class": name, "topic.prefix": "shop", "database.port": 9, "driver.keyStorePassword": "hidden"})

    def test_the_check_of_the_manual_s_route_says_what_is_untested(self):
        (route,) = re.findall(r"(?s)```yaml\n(.*?)```", (pathlib.Path(__file__).resolve().parents[1] / "README.md").read_text())
        self.write(".env", "DB_PASSWORD=hidden\n")
        done = self.bridge("check", self.write("routes.yaml", route))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("never been tested against SQL Server", done.stdout + done.stderr)
        self.assertRegex(done.stdout, "at least once.*, ordered")

    def test_a_drain_and_a_misspelt_property_fail_the_route(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        options = captured.options("sqlserver", listener.getsockname()[1])
        options["properties"]["column.exlcude.list"] = "dbo.items.price"
        route = {"input": {"debezium": options}, "output": {"file": {"path": "out.jsonl"}}}
        path = self.write("routes.yaml", json.dumps({"routes": {"items": route}}))
        for flags, text in ((["--drain"], "without --drain"), ([], "Did you mean column.exclude.list?")):
            done = self.bridge("run", path, *flags)
            self.assertNotEqual(done.returncode, 0, done.stderr)
            self.assertIn(text, done.stderr)


if __name__ == "__main__":
    bridge.main()
