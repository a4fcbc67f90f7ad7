"""What an operator sees of waiting messages and does with them, in the state directory and on a state server."""

import contextlib
import json
import sqlite3

import bridge
import deployment
import operations
import web
from operations import AUTHORIZED
from routes import file

HOUR = {"retry": {"max_attempts": 3, "initial_interval": "1h", "max_interval": "1h"}}
BY_KEY = {"order_by": "${payload:key}"}


def orders(*names):
    """The key of an order is the first letter of its name."""
    return [json.dumps({"key": name[0], "name": name}) for name in names]


class Placement(operations.Case):
    def plan(self, settings=None, source=None, output=None, **options):
        self.settings = settings or {}
        source = source or file("in", resume=False)
        output = output or {"http": {"url": "http://127.0.0.1:1/"}}
        self.configure({"r": {"input": source, "steps": [HOUR], "output": output} | options})
        done = self.bridge("check", "routes.json", "--json")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return json.loads(done.stdout)["routes"][0]

    def assert_waits(self, planned, place, advice=""):
        backoff = planned["long_backoff"]
        self.assertEqual((backoff["waits_in"], bool(backoff["obstacles"])), (place, place != "store"), backoff)
        self.assertIn(advice, json.dumps(backoff["obstacles"]))

    def test_a_message_is_stored_only_where_the_store_is_known_to_last(self):
        self.assert_waits(self.plan(), "memory", "permanent_state_dir: true")
        self.assertIn("r: retry: it cannot leave, because the state directory is not known", self.bridge("check", "routes.json").stdout)
        self.assertIn("permanent_state_dir", self.bridge("explain", "routes.json").stdout)
        self.assert_waits(self.plan({"permanent_state_dir": True}), "store")
        self.assert_waits(self.plan({"state": {"url": "postgres://127.0.0.1:1/none"}}), "store")
        self.assert_waits(self.plan(source=file("in")), "store")
        self.assert_waits(self.plan(source=file("in", position_in_state_dir=False)), "memory")
        volumes = {"replicas": {"count": 1, "permanent_paths": [f"{self.folder}/data"]}}
        self.assert_waits(self.plan(volumes | {"state_dir": f"{self.folder}/data/state"}), "store")
        self.assertIn("not known to last", self.bridge("check", "routes.json", "--state-dir", f"{self.folder}/other").stdout)
        self.assert_waits(self.plan(volumes | {"state_dir": f"{self.folder}/database"}), "memory")

    def test_replicas_with_keys_need_the_state_server(self):
        replicas = {"permanent_state_dir": True, "replicas": 2}
        self.assert_waits(self.plan(replicas), "store")
        self.assert_waits(self.plan(replicas, **BY_KEY), "memory", "state: {url")

    def test_an_order_without_a_key_keeps_the_message_in_its_step(self):
        ordered = {"source": file("in"), "output": file("out")}
        planned = self.plan(**ordered)
        self.assert_waits(planned, "step", "order_by")
        self.assertTrue(planned["ordered"])
        planned = self.plan(**ordered, ordered=False)
        self.assert_waits(planned, "store")
        self.assertFalse(planned["ordered"])
        self.assert_waits(self.plan(**ordered, **BY_KEY, require=["ordered"]), "store")
        done = self.bridge("check", "routes.json", "--strict")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn("ordered by key", done.stdout)

    def test_replies_and_drains_wait_in_place(self):
        permanent = {"permanent_state_dir": True}
        self.assert_waits(self.plan(permanent, source={"http": {"listen": f"127.0.0.1:{self.port}"}}), "memory", "reply")
        self.assert_waits(self.plan(permanent, exit_on_empty=True), "memory", "drains")

    def test_a_short_backoff_is_not_mentioned(self):
        self.assertNotIn("long_backoff", self.plan(steps=[{"retry": {}}]))


class Operation:
    """The cases for both places."""

    state_options = ()

    def setUp(self):
        super().setUp()
        self.settings |= {"permanent_state_dir": True, "journal": {}}
        self.refused, self.accepted = {"a1"}, []
        self.service = web.Stub(self.respond)
        self.addCleanup(self.service.close)

    def respond(self, handler):
        name = json.loads(handler.seen.body)["name"]
        if name in self.refused:
            return handler.reply(409, handler.seen.body)
        self.accepted.append(name)
        return handler.reply()

    def definition(self, *steps, **options):
        output = {"http": {"url": self.service.url, "retry_statuses": [409]}, "steps": list(steps or [HOUR])}
        return {"input": self.append([]), "output": output, "require": ["ordered"], "trace_key": "name"} | BY_KEY | options

    def command(self, *arguments, code=0):
        done = self.bridge(*arguments, *self.state_options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr if code else done.stdout

    def waiting(self, *filters):
        return json.loads(self.command("dlq", "waiting", "--json", *filters))

    def serve_with_two_waiting(self, definition=None):
        """The order a1 has failed, a2 is behind it, and b1 has passed both."""
        running = self.serve({"r": definition or self.definition()})
        self.append(orders("a1", "a2", "b1"))
        self.wait_for_route(postponed=2, delivered=1, in_flight=0)
        self.assertEqual(self.accepted, ["b1"])
        return running

    def test_status_metrics_and_trace_show_what_waits_and_why(self):
        self.serve_with_two_waiting()
        first, second = self.waiting()
        self.assertEqual([(each["attempts"], each["behind"]) for each in (first, second)], [(1, False), (0, True)])
        self.assertIn("409", first["error"])
        self.assertRegex(self.command("dlq", "waiting"), r"\nw1 +r +in \d+m +1 .*409.*\nw2 +r +behind its key +0 ")
        self.assertIn('"a2"', self.command("dlq", "show", "w2"))
        line = r"r: 2 waiting \(1 behind their keys\); next attempt in \d+m; attempt 1 failed: .*409"
        self.until(lambda: "2 waiting" in self.bridge("status", *self.state_options).stdout)
        self.assertRegex(self.command("status"), line)
        self.assertIn('"a1"', first["error"])
        self.assertNotIn('"a1"', json.loads(self.bridge("status", "--json").stdout)["routes"]["r"]["waiting"]["error"])

        metrics = self.metrics()
        self.assertEqual([metrics[f'mqbridge_waiting_messages{{route="r",waits_for="{cause}"}}'] for cause in ("backoff", "key")], [1, 1])
        self.assertEqual(metrics['mqbridge_messages_settled_total{route="r",outcome="postponed"}'], 2)
        self.assertGreater(metrics['mqbridge_next_attempt_time_seconds{route="r"}'], metrics["mqbridge_start_time_seconds"] + 600)
        self.assertNotIn("409", self.route_status()["waiting"]["error"])
        self.assertIn("409", json.loads(self.get("/api/details", AUTHORIZED).text)["routes"]["r"]["waiting"]["error"])

        self.until(lambda: "postponed" in self.bridge("trace", "a1", "routes.json").stdout)
        self.assertIn(f"next attempt    {first['next_attempt']}", self.bridge("trace", "a1", "routes.json").stdout)

    def test_they_are_no_dead_letters_and_are_sent_now_in_the_order_of_their_key(self):
        self.serve_with_two_waiting(self.definition(dead_letters={"stop_after": 1}))
        self.assertEqual(self.command("dlq", "purge", "--all"), "0 dead letters purged\n")
        self.assertEqual(self.command("dlq", "replay"), "no dead letters\n")
        self.assertIn("is a waiting message", self.command("dlq", "purge", "w1", code=2))
        self.assertIn("--all", self.command("dlq", "send-now", code=2))
        self.assertIn("such as w17", self.command("dlq", "send-now", 1, code=2))
        self.assertIn("no such message", self.command("dlq", "send-now", "w9", code=1))
        self.assertIn("1 will follow earlier messages", self.command("dlq", "send-now", "w2"))

        self.command("dlq", "send-now", "w1")
        self.until(lambda: self.waiting("w1")[0]["attempts"] == 2)
        self.assertIn("***", json.loads(self.bridge("status", "--json").stdout)["routes"]["r"]["waiting"]["error"])
        self.refused.clear()
        self.command("dlq", "send-now", "--all")
        self.until(lambda: not self.waiting())
        self.assertEqual(self.accepted, ["b1", "a1", "a2"])

    def test_giving_up_frees_the_key_and_a_replay_does_not_repeat_the_steps_of_the_input(self):
        definition = self.definition()
        definition["input"]["steps"] = [{"transform": "set($root, 'passes', (passes ?? 0) + 1)"}]
        self.serve_with_two_waiting(definition)
        self.assertEqual(self.command("dlq", "give-up", "w1"), "1 waiting message moved to the dead letters\n")
        self.until(lambda: self.accepted == ["b1", "a2"])
        self.append(["not JSON"])
        self.wait_for_route(dead_lettered=1)
        self.assertEqual([letter["class"] for letter in json.loads(self.command("dlq", "list", "--json"))], ["skipped", "refused"])
        self.refused.clear()
        self.assertIn("r: 1 of 2 replayed", self.command("dlq", "replay", code=1))
        self.assertEqual(json.loads(self.service.requests[-1].body), {"key": "a", "name": "a1", "passes": 1})

    def test_the_live_page_replays_a_message_that_was_given_up(self):
        definition = self.definition()
        definition["input"]["steps"] = [{"transform": "set($root, 'passes', (passes ?? 0) + 1)"}]
        self.serve_with_two_waiting(definition)
        self.command("dlq", "give-up", "--all")
        self.refused.clear()
        response = self.get("/api/replay?route=r&id=1", AUTHORIZED, "POST")
        self.assertEqual(response.status, 200, response.text)
        self.assertEqual(json.loads(self.service.requests[-1].body), {"key": "a", "name": "a1", "passes": 1})

    def test_a_renamed_route_is_reported_and_gets_its_messages_with_state_move(self):
        self.stop(self.serve_with_two_waiting())
        running = self.serve({"new": self.definition()})
        self.assertTrue(running.wait_for('the waiting messages of "r" have no route'))
        self.assertEqual(self.metrics()['mqbridge_orphaned_waiting_messages{route="r"}'], 2)
        rows = json.loads(self.command("state", "list", "routes.json", "--json"))["state"]
        self.assertEqual(
            [(row["route"], row["status"], row["entries"]) for row in rows if row["kind"] == "waiting"], [("r", "no_route", 2)]
        )
        self.stop(running)
        moved = self.command("state", "move", "routes.json", "--from-route", "r", "--to-route", "new", "--force")
        self.assertIn("moved waiting messages: 2", moved)
        self.assertEqual([(each["route"], each["behind"]) for each in self.waiting()], [("new", False), ("new", True)])

    def test_stored_messages_are_sent_after_the_long_backoff_has_been_removed(self):
        self.stop(self.serve_with_two_waiting())
        self.refused.clear()
        self.serve({"r": self.definition({"retry": {}})})
        self.append(orders("a3"))
        self.until(lambda: len(self.waiting()) == 3)
        self.command("dlq", "send-now", "--all")
        self.until(lambda: not self.waiting())
        self.assertEqual(self.accepted, ["b1", "a1", "a2", "a3"])

    def test_another_order_is_refused_until_no_message_waits(self):
        self.stop(self.serve_with_two_waiting())
        changed = {"r": self.definition(order_by="${payload:name}")}
        self.configure(changed)
        self.assertIn("has waiting messages (2), and they were stored under another order", self.command("run", "routes.json", code=2))
        self.command("dlq", "give-up", "--route", "r")
        self.serve(changed)
        self.wait_for_route(state="running")

    def test_a_full_store_pauses_the_route_until_messages_have_left(self):
        self.serve({"r": self.definition(dead_letters={"max_bytes": 100})})
        self.append(orders("a1"))
        self.wait_for_route(postponed=1)
        self.append(orders("a2"))
        self.wait_for_route(state="paused")
        self.assertIn("dead_letters.max_bytes", self.bridge("status").stdout)
        self.refused.clear()
        self.command("dlq", "send-now", "w1")
        self.until(lambda: self.accepted == ["a1", "a2"])
        self.wait_for_route(state="running")

    def test_an_isolated_route_stores_and_sends_them(self):
        self.serve_with_two_waiting(self.definition(isolate=True))
        self.assertEqual(self.route_status()["waiting"]["count"], 2)
        self.refused.clear()
        self.command("dlq", "send-now", "w1")
        self.until(lambda: self.accepted == ["b1", "a1", "a2"])

    def test_a_backup_restores_them(self):
        self.stop(self.serve_with_two_waiting())
        before = self.waiting()
        self.command("state", "backup", "routes.json", "--to", "state.backup")
        self.command("dlq", "give-up", "--all")
        self.assertEqual(self.waiting(), [])
        self.command("state", "restore", "routes.json", "--from", "state.backup", "--force")
        self.assertEqual(self.waiting(), before)


class InDirectory(Operation, operations.Case):
    def test_operators_see_and_skip_messages_that_wait_in_memory(self):
        del self.settings["permanent_state_dir"]
        self.append(orders("a1", "a2", "b1"))
        self.serve({"r": self.definition() | {"input": file("in", resume=False)}})
        self.until(lambda: self.accepted == ["b1"] and self.route_status().get("waiting", {}).get("in_memory") == 2)
        self.assertRegex(self.command("status"), r"r: 2 waiting in memory \(1 behind their keys\); next attempt in \d+m; attempt 1 .*409")
        self.assertIn("***", json.loads(self.command("status", "--json"))["routes"]["r"]["waiting"]["error"])
        self.assertRegex(self.command("dlq", "waiting"), "^r: 2 waiting messages in the host's memory")
        metrics = self.metrics()
        self.assertEqual([metrics[f'mqbridge_waiting_messages{{route="r",waits_for="{cause}"}}'] for cause in ("backoff", "key")], [1, 1])
        self.assertEqual(metrics['mqbridge_waiting_in_memory_messages{route="r"}'], 2)
        self.assertGreater(metrics['mqbridge_next_attempt_time_seconds{route="r"}'], metrics["mqbridge_start_time_seconds"] + 600)

        front = json.loads(self.command("skip", "r", "--json"))["message"]
        self.assertIn('"a1"', front["payload"])
        self.command("skip", "r", front["id"])
        self.until(lambda: self.accepted == ["b1", "a2"])
        (letter,) = json.loads(self.command("dlq", "list", "--json"))
        self.assertEqual((letter["class"], letter["attempts"]), ("skipped", 1))
        self.wait_for_route(in_flight=0)
        self.until(lambda: self.route_status()["waiting"]["count"] == 0)

    def test_a_message_that_cannot_be_decoded_is_named_and_can_be_given_up(self):
        self.stop(self.serve_with_two_waiting())
        (path,) = self.folder.rglob("letters.db")
        with contextlib.closing(sqlite3.connect(path)) as store, store:
            store.execute("UPDATE entries SET value = x'00' WHERE name = 'waiting' AND key = ?", [(1).to_bytes(8, "big")])
        listed = self.bridge("dlq", "waiting")
        self.assertEqual(listed.returncode, 0)
        self.assertIn("\nw2 ", listed.stdout)
        self.assertIn("dlq give-up w1", listed.stderr)
        self.serve({"r": self.definition()})
        self.command("dlq", "give-up", "w1")
        self.until(lambda: self.accepted == ["b1", "a2"])
        self.assertIn('"a1"', self.command("dlq", "show", 1))


class OnServer(Operation, deployment.Case):
    def test_they_move_to_the_directory_and_back(self):
        self.stop(self.serve_with_two_waiting())
        before = [each | {"id": None} for each in self.waiting()]
        self.command("state", "move", "routes.json", "--to", "directory")
        self.assertEqual(self.waiting(), [])
        self.assertEqual([each | {"id": None} for each in json.loads(self.bridge("dlq", "waiting", "--json").stdout)], before)
        self.command("state", "move", "routes.json", "--to", "server")
        self.assertEqual([each | {"id": None} for each in self.waiting()], before)

    def test_two_hosts_send_each_due_message_once(self):
        names = [f"{key}1" for key in "cdefghij"]
        self.refused = set(names)
        hosts = [self.add_host(name, {"r": self.definition() | {"input": self.append([], name)}}) for name in ("one", "two")]
        self.until(lambda: all(host.status().get("state") == "running" for host in hosts))
        self.append(orders(*names), "one")
        self.until(lambda: len(self.waiting()) == len(names))
        self.refused.clear()
        self.command("dlq", "send-now", "--all")
        self.until(lambda: not self.waiting())
        self.assertEqual(sorted(self.accepted), names)


if __name__ == "__main__":
    bridge.main()
