"""With `state`, checkpoints and stores are on a real PostgreSQL, and survive the loss of a host's disk."""

import json
import signal

import bridge
import databases
import deployment
from routes import file, route

SOURCE = file("in", group="g", position_in_state_dir=True)  # also in exclusive and exactly-once routes
COPY = route(SOURCE, file("out"))


class Placement(deployment.Case):
    def checkpoint(self, *words: str) -> list[dict]:
        """Runs the command as on a machine that has never run the route."""
        done = self.bridge("checkpoint", *words, "--json", "--state-dir", "operator.state")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return json.loads(done.stdout)["checkpoints"]

    def wait_until_saved(self) -> None:
        end = str((self.folder / "in").stat().st_size)
        self.until(lambda: "files/r" in self.stored())
        self.until(lambda: [one["position"] for one in self.checkpoint("show", "a.json") if one["route"] == "r"] == [end])

    def drain_on(self, disk: str, code: int = 0) -> str:
        done = self.bridge("run", "routes.json", "--drain", "--state-dir", disk)
        self.assert_ended(done, code)
        return done.stderr

    def test_a_checkpoint_survives_the_disk(self) -> None:
        self.append(["1", "2"])
        host = self.add_host("a", {"r": COPY})
        self.wait_until_saved()
        self.destroy(host)
        self.append(["3"])
        self.restart(host)
        self.wait_until_saved()
        self.assertEqual(self.lines(), ["1", "2", "3"])

    def test_a_stop_saves_the_position_of_an_isolated_route_and_an_old_disk_is_outdated(self) -> None:
        self.configure({"r": COPY | {"isolate": True}})
        for number, disk in enumerate(["first", "second", "first"]):
            self.append([number])
            self.drain_on(disk)
        self.assertEqual(self.lines(), ["0", "1", "2"])

    def test_a_route_runs_only_once_its_starting_point_is_on_the_server(self) -> None:
        self.assertEqual(self.bridge("pause", "other", *self.state_options).returncode, 0)  # creates the table
        is_upload = f"NEW.deployment = '{self.deployment}' AND NEW.table_name = 'files/r'"
        self.postgres.sql(
            "CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5); RETURN NEW; END'",
            f"CREATE TRIGGER delay BEFORE INSERT ON mqb_state FOR EACH ROW WHEN ({is_upload}) EXECUTE FUNCTION delay()",
        )
        self.append(["old"])
        host = self.add_host("a", {"r": route({"file": SOURCE["file"] | {"start": "latest"}}, file("out"))})
        self.until(lambda: host.status().get("state") == "running")
        self.destroy(host)
        self.assertIn("files/r", self.stored())
        self.append(["new"])
        self.restart(host)
        self.until(lambda: self.lines() == ["new"])

    def test_a_local_checkpoint_is_adopted(self) -> None:
        for number, (settings, disk) in enumerate([({}, "first"), (self.shared, "first"), (self.shared, "second")]):
            self.settings = settings
            self.configure({"r": COPY})
            self.append([number])
            self.drain_on(disk)
        self.assertEqual(self.lines(), ["0", "1", "2"])

    def test_checkpoint_commands_change_the_server(self) -> None:
        self.configure({"r": COPY})
        self.append(["1", "2"])
        self.drain_on("disk")
        self.configure({"r": COPY | {"enabled": False}}, "disabled.json")
        (changed,) = self.checkpoint("set", "r", "disabled.json", "--to", "2")
        self.assertIn("state:files/r/input", changed["location"])
        self.drain_on("disk")
        self.checkpoint("reset", "r", "disabled.json")
        self.drain_on("disk")
        self.assertEqual(self.lines(), ["1", "2", "2", "1", "2"])

    def test_only_a_route_with_a_checkpoint_waits_for_the_server(self) -> None:
        self.append(["1"])
        self.append(["x"], "other")
        with self.postgres.down():
            host = self.add_host("a", {"r": COPY, "free": route(file("other", position_in_state_dir=False), file("free"))})
            self.until(lambda: self.lines("free") == ["x"] and host.status().get("cause"))
            self.assertEqual(self.lines(), [])
        self.wait_until_saved()
        with self.postgres.down():
            self.append(["2"])
            self.until(lambda: "cannot save the route's state" in (host.status().get("cause") or ""))
            self.append(["3"])
            self.until(lambda: self.lines() == ["1", "2", "3"])
        self.wait_until_saved()
        self.until(lambda: host.status().get("state") == "running")

    def test_a_stamped_batch_waits_until_its_incarnation_is_saved(self) -> None:
        target = {"sqlx": {"url": "sqlite://out.db?mode=rwc", "table": "t", "create": True}}
        host = self.add_host("a", {"r": route(SOURCE, target, require=["exactly_once"])})
        self.until(lambda: host.status().get("state") == "running")
        self.wait_until_saved()
        with self.postgres.down():
            self.append(["1"])
            self.until(lambda: "cannot save the route's state" in (host.status().get("cause") or ""))
            self.assertEqual(host.status()["received"], 0)
        self.wait_until_saved()
        self.assertEqual(host.status()["received"], 1)

    def test_a_lost_slot_is_replaced_only_after_the_old_progress_has_left_the_server(self) -> None:
        source = self.enterContext(databases.Postgres())
        source.sql("CREATE TABLE t (id INT PRIMARY KEY)", "CREATE PUBLICATION p FOR TABLE t", "INSERT INTO t VALUES (1)")
        capture = {"url": source.url(), "publication": "p", "slot_name": "s", "on_gap": "recreate"}
        host = self.add_host("a", {"r": route({"postgres_cdc": capture}, file("out"))})
        slots = "SELECT slot_name, active_pid IS NOT NULL FROM pg_replication_slots"
        self.until(lambda: source.sql(slots) == [("s", True)])
        self.until(lambda: any(b"postgres_cdc_snapshot:" in block for block in self.stored().get("files/r", {}).values()))
        requests = set()

        def has_asked_twice() -> bool:
            requests.update((self.folder / "a.state/instances/r").glob("upload-*.lock"))
            return len(requests) > 1

        assert host.process
        with self.postgres.down():
            host.process.send_signal(signal.SIGSTOP)
            source.sql("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots")
            self.until(lambda: source.sql(slots) == [("s", False)])
            source.sql("SELECT pg_drop_replication_slot('s')", "INSERT INTO t VALUES (2)")
            host.process.send_signal(signal.SIGCONT)
            self.until(lambda: has_asked_twice() or source.sql(slots))
            self.assertEqual(source.sql(slots), [])
            self.destroy(host)
        self.restart(host)
        self.until(lambda: '{"id":2}' in self.lines())

    def test_files_of_any_size_are_copied_except_local_ones(self) -> None:
        self.configure({"r": COPY})
        host = self.add_host("a", {"r": COPY})
        self.wait_until_saved()
        contents = {"empty": b"", "blocks": bytes(range(256)) * 128, "longer": bytes(range(251)) * 200}
        for name, content in (contents | {"cache.db": b"x"}).items():
            (self.folder / "a.state/instances/r/input" / name).write_bytes(content)
        assert host.process
        host.process.terminate()
        host.process.wait(bridge.PATIENCE)
        self.drain_on("second")
        copied = self.folder / "second/instances/r/input"
        self.assertEqual({name: (copied / name).read_bytes() for name in contents}, contents)
        self.assertFalse((copied / "cache.db").exists())

    def test_another_host_continues_an_open_window(self) -> None:
        def events(*times: str) -> None:
            self.append(json.dumps({"at": f"2020-03-01T10:{time}Z"}) for time in times)

        self.use_etcd()
        window = {"size": "1m", "time": "at", "fields": {"n": "count"}, "partitions": 1, "idle_timeout": "0s", "store": "./windows"}
        definitions = {"r": COPY | {"exclusive": True, "steps": [{"window": window}]}}
        events("00:01", "00:02")
        first = self.add_host("a", definitions)
        self.wait_until_saved()
        self.destroy(first)
        self.add_host("b", definitions)
        events("00:03", "05:00")
        self.until(self.lines)
        self.assertEqual(json.loads(self.lines()[0])["n"], 3)
        self.assertIn("store/windows/mqb_state_r", self.stored())
        self.assertFalse((self.folder / "windows").exists())

    def test_a_new_host_notices_a_renamed_route(self) -> None:
        self.append(["1"])
        self.configure({"r": COPY})
        self.drain_on("first")
        self.configure({"renamed": COPY})
        self.assertIn('would abandon the position "g" of the route "r"', self.drain_on("second", code=2))

    def test_check_names_a_checkpoint_that_stays_local(self) -> None:
        timer = {"interval": "1s", "group": "c"}
        for options, is_local in [(timer, False), (timer | {"checkpoint_store": "ticks.json"}, True)]:
            self.configure({"r": route({"timer": options}, file("out"))})
            done = self.bridge("check", "routes.json")
            self.assertEqual((done.returncode, "does not put on the server" in done.stderr), (0, is_local), done.stderr)


if __name__ == "__main__":
    bridge.main()
