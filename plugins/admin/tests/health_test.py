"""The health of routes, as `status`, `top`, the metrics, the alert rules and the admin API show it."""

import datetime
import json
import re
import subprocess
import threading

import bridge
import operations
import servers
import web
from operations import AUTHORIZED, TREE, copying, with_steps
from routes import file, route

HIDDEN = "an error that may quote a message; see it with mqbridge status"
RETRY_LATER = {"retry": {"max_attempts": 5, "initial_interval": "1h", "max_interval": "1h"}}


class Case(operations.Case):
    def setUp(self):
        super().setUp()
        self.is_corrected = threading.Event()
        self.stub = web.Stub(self.respond)
        self.addCleanup(self.stub.close)

    def respond(self, handler):
        """A message is the status that it gets."""
        handler.reply(200 if self.is_corrected.is_set() else int(handler.seen.body), b"cannot connect to private-value")

    def posting(self, name, *statuses, steps=(), **more):
        output = {"http": {"url": self.stub.url, "retry_statuses": [409]}}
        return route(self.append(map(str, statuses), f"{name}.in"), with_steps(output, *steps), **more)

    def routes(self):
        return json.loads(self.bridge("status", "--json").stdout)["routes"]

    def wait_for_health(self, name, value):
        self.until(lambda: self.route_status(name)["health"]["value"] == value)
        return self.route_status(name)["health"]


class Agreement(Case):
    def alerting_routes(self):
        """Those for which an alert fires if the current metrics stay for 20 minutes."""
        series = [{"series": name, "values": f"{value}x20"} for name, value in self.metrics().items() if "_bucket" not in name]
        for one in series:
            if one["series"].startswith("mqbridge_route_stalled_seconds"):
                one["values"] = "10+60x20"
        firing = {"expr": 'count by (route) (ALERTS{alertstate="firing"})', "eval_time": "20m", "exp_samples": []}
        rules = [str(TREE / "packaging/monitoring/alerts.yml")]
        test = {"rule_files": rules, "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [firing]}]}
        command = ["promtool", "test", "rules", self.write("alerts.test.json", json.dumps(test))]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return set(re.findall(r'\{route="(\w+)"\}', done.stdout + done.stderr))  # it lists the samples that were not expected

    def top(self):
        title, _, *rows = self.bridge("top", "--count", "1", "--interval", "0.1").stdout.strip().splitlines()
        return title, rows

    def top_shows_the_reasons(self):
        rows = {row.split()[0]: row for row in self.top()[1]}
        return all(status["health"]["reason"] in rows[name] for name, status in self.routes().items())

    def test_every_view_shows_the_same_health(self):
        limited = with_steps({"null": {}}, {"limiter": {"messages_per_second": 20}})
        unreachable = {"http": {"url": f"http://127.0.0.1:{servers.free_port()}"}}
        cases = {
            "busy": (route({"static": "x"}, limited, batch_size=1), "ok", False),
            "quiet": (copying(), "idle", False),
            "rare": (self.posting("rare", *[200] * 60, 400), "idle", False),
            "done": (route({"static": {"body": "x", "count": 1}}, {"null": {}}), "ended", False),
            "refused": (self.posting("refused", 400, 400), "dead_lettering", True),
            "isolated": (self.posting("isolated", 400, isolate=True), "dead_lettering", True),
            "diverted": (self.posting("diverted", 400, steps=[{"dlq": {"endpoint": file("diverted")}}]), "dead_lettering", True),
            "stuck": (self.posting("stuck", 200, 500), "stalled", True),
            "no_source": (copying("missing", "nothing"), "disconnected", True),
            "no_destination": (route(self.append(["x"], "unsent"), unreachable), "disconnected", True),
            "waiting": (self.posting("waiting", 409, steps=[RETRY_LATER]), "retrying", True),
            "held": (copying("in", "held"), "paused", True),
            "broken": (self.posting("broken", 400, on_error="stop"), "failed", True),
        }
        self.serve({name: case[0] for name, case in cases.items()}, "--on-route-failure", "wait")
        self.bridge("pause", "held")
        expected = {name: case[1:] for name, case in cases.items()}
        values = {name: value for name, (value, _) in expected.items()}
        troubled = {name for name, (_, needs_attention) in expected.items() if needs_attention}

        def health_in(routes):
            return {name: (status["health"]["value"], status["health"]["needs_attention"]) for name, status in routes.items()}

        self.until(lambda: health_in(self.routes()) == expected)
        self.assertEqual(health_in(operations.routes_at(self.port)), expected)
        self.assertEqual(health_in(json.loads(self.get("/api/details").text)["routes"]), expected)

        status = self.bridge("status").stdout
        self.assertEqual(dict(line.split()[:2] for line in status.splitlines()[2 : 2 + len(cases)]), values)
        self.assertEqual(set(re.findall(r"(?m)^(\w+): needs attention for ", status)), troubled)

        title, rows = self.top()
        self.assertEqual(dict(row.split()[:2] for row in rows), values)
        self.assertEqual({row.split()[0] for row in rows[: len(troubled)]}, troubled)
        self.assertTrue(title.endswith(f"need attention: {len(troubled)}"), title)
        self.until(self.top_shows_the_reasons)  # a reason changes as outcomes leave the last 30 seconds

        current = "\n".join(name for name, value in self.metrics().items() if value == 1)
        self.assertEqual(dict(re.findall(r'mqbridge_route_health\{route="(\w+)",health="(\w+)"', current)), values)
        self.assertEqual(set(re.findall(r'mqbridge_route_needs_attention\{route="(\w+)"', current)), troubled)
        self.assertEqual(self.alerting_routes(), troubled)

        self.assertEqual([self.get(path).status for path in ("/healthz", "/readyz?route=refused", "/readyz?route=stuck")], [200] * 3)


class Changes(Case):
    def test_a_route_recovers_when_a_message_or_a_replay_is_delivered(self):
        self.serve({name: self.posting(name, 400) for name in ("flowing", "replayed", "silent")})
        before = {name: self.wait_for_health(name, "dead_lettering") for name in ("flowing", "replayed", "silent")}
        self.is_corrected.set()
        self.append(["400"], "flowing.in")
        self.assertEqual(self.bridge("dlq", "replay", "--route", "replayed").returncode, 0)
        self.until(lambda: not any(self.route_status(name)["health"]["needs_attention"] for name in ("flowing", "replayed")))
        self.assertEqual(self.route_status("silent")["health"], before["silent"])

    def test_stored_messages_count_after_a_restart(self):
        self.settings["permanent_state_dir"] = True
        definitions = {"r": self.posting("r", 409, steps=[RETRY_LATER])}
        running = self.serve(definitions)
        self.wait_for_route(postponed=1, in_flight=0)
        self.stop(running)
        self.serve(definitions)
        self.assertEqual(self.wait_for_health("r", "retrying")["reason"], "1 message waits for another attempt")

    def test_a_route_shows_the_stall_of_its_replay(self):
        self.serve({"r": self.posting("r", 400)})
        self.wait_for_route(dead_lettered=1)
        self.stub.script = web.Handler.hang
        self.addCleanup(bridge.Running(self.folder, ["dlq", "replay", "--route", "r"], summary=False).close)
        self.assertEqual(self.wait_for_health("r", "stalled")["reason"], "its replay is held up, because the output does not respond")
        replay = self.route_status("r (replay)")
        self.assertEqual((replay["replay_of"], replay["stall"]["waits_for"]), ("r", "response"))

    def test_a_pause_is_pending_until_the_route_connects(self):
        self.serve({"r": copying("missing")})
        self.wait_for_route(state="reconnecting")
        for command, is_pending in (("pause", True), ("resume", False), ("pause", True)):
            self.bridge(command, "r")
            self.assertEqual(self.route_status().get("pause_requested", False), is_pending)
        self.assertIn("\nr: a pause is requested\n", self.bridge("status").stdout)
        self.append([], "missing")
        self.wait_for_health("r", "paused")
        self.assertNotIn("pause_requested", self.route_status())

    def test_the_status_has_the_time_of_the_host(self):
        self.serve({"r": copying()})
        before = datetime.datetime.now(datetime.UTC)
        now = datetime.datetime.fromisoformat(json.loads(self.get("/api/details").text)["host"]["now"])
        self.assertTrue(before <= now <= datetime.datetime.now(datetime.UTC), now)


class WithoutTheToken(Case):
    def test_a_failure_to_connect_is_shown(self):
        port, closed = servers.free_port(), servers.free_port()
        target = {"http": {"url": f"http://127.0.0.1:{closed}"}}
        self.serve({"r": route({"http": {"listen": f"127.0.0.1:{port}"}}, target)})
        self.wait_for_route(state="running")
        self.assertGreaterEqual(operations.fetch(port, "/", method="POST", body="x").status, 500)
        health = self.wait_for_health("r", "retrying")
        self.assertEqual(health["error"], f"output: cannot connect to 127.0.0.1:{closed}: Connection refused")
        self.assertEqual(self.route_status()["cause"], health["error"])

    def test_the_failure_of_a_route_that_has_read_nothing_is_shown(self):
        self.serve({"r": copying("missing") | {"startup_timeout": "100ms"}, "other": copying(target="other")}, "--on-route-failure", "wait")
        self.assertIn("not connected within 100 ms", self.wait_for_health("r", "failed")["error"])

    def test_the_response_of_a_server_is_hidden_and_the_token_is_named_only_if_there_is_one(self):
        definitions = {"r": self.posting("r", 400, on_error="stop"), "other": copying()}
        running = self.serve(definitions, "--on-route-failure", "wait")
        self.assertEqual(self.wait_for_health("r", "failed")["error"], HIDDEN + " or with the token")
        self.assertNotIn("private-value", self.get("/routes").text + self.get("/api/details").text)
        self.assertIn("private-value", json.loads(self.get("/routes", AUTHORIZED).text)["routes"]["r"]["health"]["error"])
        self.stop(running, code=1)
        del self.settings["admin"]["token"]
        self.serve(definitions, "--on-route-failure", "wait")
        self.assertEqual(self.wait_for_health("r", "failed")["error"], HIDDEN)


if __name__ == "__main__":
    bridge.main()
