"""Routes recover from passing faults, and the log and the status say so."""

import json
import os
import re
import subprocess

import bridge
import databases
import operations
from operations import copying
from routes import file, route

IDLE = route({"memory": {"topic": "t"}}, {"null": {}})


class Database(operations.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE TABLE {self.name} (id bigint PRIMARY KEY)")
        self.load = route(copying()["input"], self.server.table(self.name, columns="auto", key="id"), reconnect_interval="200ms")

    def order(self, number):
        self.append([json.dumps({"id": number})])

    def wait_for_rows(self, count):
        self.until(lambda: self.server.sql(f"SELECT id FROM {self.name} ORDER BY id") == [(n,) for n in range(count)])

    def hide_table(self):
        self.server.sql(f"ALTER TABLE {self.name} RENAME TO {self.name}_hidden")

    def restore_table(self):
        self.server.sql(f"ALTER TABLE {self.name}_hidden RENAME TO {self.name}")

    def break_under_traffic(self, definitions, *options):
        running = self.serve(definitions, *options)
        self.order(0)
        self.wait_for_route(delivered=1)
        self.hide_table()
        self.order(1)
        self.assertTrue(running.wait_for("r: failed: .*does not exist"), running.text)
        return running

    def assert_restarts(self, **keys):
        running = self.break_under_traffic({"r": self.load | keys, "other": IDLE})
        running.wait_for("(?s)r: restarting in 1 s.*r: restarting in 2 s")
        self.until(lambda: self.metrics()['mqbridge_route_state{route="r",state="failed"}'] == 1)  # the alert rules use these two
        self.assertGreaterEqual(self.metrics()['mqbridge_events_total{route="r",event="restarts"}'], 1)
        self.restore_table()
        self.wait_for_rows(2)
        running.wait_for(r"r: running again, \d+ s after it failed")
        self.stop(running)
        ledger = running.ledgers()["r"]
        self.assert_exact(ledger)
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (2, 0))
        self.assertGreaterEqual(ledger["counts"]["restarts"], 2)

    def test_a_route_that_has_worked_restarts_with_backoff(self):
        self.assert_restarts()

    def test_an_isolated_route_restarts(self):
        self.assert_restarts(isolate=True)

    def test_pause_cancels_the_restart(self):
        self.break_under_traffic({"r": self.load, "other": IDLE})
        self.until(lambda: "r: restarts at " in self.bridge("status").stdout and self.bridge("pause", "r").returncode == 0)
        self.until(lambda: (status := self.route_status())["state"] in ("failed", "paused") and not status["next_try"])
        self.restore_table()
        self.assertEqual(self.bridge("resume", "r").returncode, 0)
        self.wait_for_rows(2)

    def assert_waits_for_resume(self, running, reason, rows):
        running.wait_for(f"r: not restarted, because {reason}.*mqbridge resume r")
        self.wait_for_route(state="failed", next_try=None)
        self.restore_table()
        self.assertEqual(self.bridge("resume", "r").stdout, "r: resuming\n")
        self.wait_for_rows(rows)

    def test_resume_starts_a_route_that_never_connected(self):
        self.hide_table()
        self.order(0)
        self.assert_waits_for_resume(self.serve({"r": self.load, "other": IDLE}), "it has never connected", 1)

    def test_on_error_stop_waits(self):
        running = self.break_under_traffic({"r": self.load | {"on_error": "stop"}, "other": IDLE})
        self.assert_waits_for_resume(running, "it has on_error: stop", 2)

    def test_an_input_without_a_position_is_not_read_again_unasked(self):
        running = self.break_under_traffic({"r": self.load | {"input": file("in", resume=False)}, "other": IDLE})
        self.assert_waits_for_resume(running, "its input keeps no position", 2)

    def test_an_option_turns_restarts_off(self):
        running = self.break_under_traffic({"r": self.load, "other": IDLE}, "--on-route-failure", "wait")
        self.assert_waits_for_resume(running, "of --on-route-failure wait", 2)

    def test_an_option_makes_the_host_exit_but_not_for_a_rollback(self):
        running = self.serve({"r": self.load, "other": IDLE}, "--on-route-failure", "exit")
        self.wait_for_route(state="running")
        self.configure({"r": self.load | {"output": self.server.table("missing", columns="auto")}, "other": IDLE})
        self.reload(code=1)
        self.order(0)
        self.wait_for_route(delivered=1)
        self.hide_table()
        self.order(1)
        self.assertEqual(running.end(), 1)
        self.assertEqual({name: ledger["state"] for name, ledger in running.ledgers().items()}, {"r": "failed", "other": "stopped"})

    def test_a_host_whose_only_route_fails_exits(self):
        self.assertEqual(self.break_under_traffic({"r": self.load}).end(), 1)

    def test_an_outage_ends_with_its_counts_and_a_recovery_line(self):
        isolated = self.load | {"input": file("in", group="child"), "isolate": True}
        running = self.serve({"r": self.load, "child": isolated})
        self.until(lambda: operations.responds(self.port, "/readyz"))
        for outage in range(2):
            running.text = ""
            with self.server.down():
                self.order(outage)
                for name in ("r", "child"):
                    running.wait_for(rf"warning {name}\.output.*refused")
                    self.wait_for_repeats(name)
            for name in ("r", "child"):
                running.wait_for(rf"info {name}: output\.sqlx reconnected after")
                self.assertRegex(running.text, rf"{name}\.output.*refused.*more times\)\n(.*\n)*.*{name}: output\.sqlx reconnected")
                self.wait_for_route(name, delivered=outage + 1)
        self.assertRegex(self.bridge("status").stdout, r"r: warning: output.*refused.* \(\d+s ago\)")
        self.stop(running)
        self.assertNotIn("refused", running.text.rpartition("reconnected after")[2])

    def wait_for_repeats(self, name):
        times = set()

        def has_repeated():
            times.add(json.loads(self.get("/routes", operations.AUTHORIZED).text)["routes"][name]["warning_times"][0])
            return len(times) > 3

        self.until(has_repeated)


class FullStore(operations.Case):
    def test_a_route_resumes_when_the_state_disk_has_space(self):
        if subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("needs the right to mount, for a small file system")
        source = file("in", position_in_state_dir=False)  # so that only the store of dead letters needs the disk
        self.configure({"r": copying(max_message_bytes=10) | {"input": source}})
        script = 'mkdir disk && mount -t tmpfs -o size=8m,mode=700 none disk && exec "$0" run routes.json --state-dir disk/state'
        host = self.spawn("unshare", "--mount", "env", f"MQB_PLUGIN_PATH={bridge.PLUGINS}", "sh", "-c", script, bridge.BINARY)
        self.until(lambda: operations.responds(self.port, "/readyz"))
        ballast = f"/proc/{host.pid}/cwd/disk/ballast"
        with open(ballast, "wb", buffering=0) as out:
            self.assertLess(out.write(bytes(8 << 20)), 8 << 20)
        self.append(["x" * 1000])
        self.wait_for_route(state="paused", dead_lettered=0)
        self.append(["short"])
        os.remove(ballast)
        self.wait_for_route(state="running", dead_lettered=1, delivered=1)
        self.assertEqual(self.lines(), ["short"])

    def test_a_purge_resumes_only_routes_that_wait_for_the_store(self):
        def limited(name, **limits):
            return route(file("in", group=name), file(name, max_message_bytes=10), dead_letters=limits)

        definitions = {name: limited(name, max_bytes=12_000) for name in ("held", "r", "child")}
        definitions["child"]["isolate"] = True
        running = self.serve({"streak": limited("streak", stop_after=1)} | definitions)
        for expected in ({"dead_lettered": 1}, {"state": "paused"}):
            self.append(["x" * 10_000])
            for name in (*definitions, "streak"):
                self.wait_for_route(name, **expected)
        self.bridge("pause", "held")
        self.bridge("dlq", "purge", "--all")
        for name in ("r", "child"):
            self.wait_for_route(name, state="running", dead_lettered=2)
        running.process.terminate()
        running.end()
        self.assertCountEqual(re.findall(r"(\w+): resumed", running.text), ["r", "child"])


if __name__ == "__main__":
    bridge.main()
