"""The life of dead letters, in the state directory and on a state server."""

import base64
import json
import shutil
import subprocess

import bridge
import deployment
import operations
from operations import AUTHORIZED, copying, with_steps
from routes import file, route


def long_lines(count):
    return [f"message {number}" for number in range(count)]


class LifeCycle:
    """The cases for both places."""

    state_options = ()

    def dlq(self, *arguments, code=0):
        done = self.bridge("dlq", *arguments, *self.state_options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr if code else done.stdout

    def listed(self, *filters, key="id"):
        return [letter[key] for letter in json.loads(self.dlq("list", "--json", *filters))]

    def payload(self, *arguments):
        return base64.b64decode(json.loads(self.dlq("show", "--json", *arguments))["payload_base64"])

    def refuse(self, lines, name="r", **options):
        self.append(lines, name)
        self.configure({name: copying(name, max_message_bytes=5) | options})
        done = self.bridge("run", "routes.json", "--drain")
        self.assert_ended(done)

    def test_filters_edits_and_failed_replays(self):
        self.refuse(long_lines(300), "other")
        self.refuse(long_lines(2))
        self.assertEqual(self.listed(), list(range(1, 303)))
        self.assertEqual(self.listed("--route", "r"), [301, 302])
        self.assertEqual(self.listed(302, 7, 999), [7, 302])
        self.assertEqual(self.listed("--search", "MESSAGE 299"), [300])
        self.assertEqual(self.listed("--error", "no such text"), [])
        self.assertEqual(self.dlq("purge", "--route", "other", "--limit", 299), "299 dead letters purged\n")

        unedited = self.dlq("show", 301, "--json")
        self.dlq("edit", 301, "--payload", "")
        self.assertEqual((self.payload(301), self.payload(301, "--original")), (b"", b"message 0"))
        self.dlq("edit", 301, "--restore")
        self.assertEqual(self.dlq("show", 301, "--json"), unedited)
        self.dlq("edit", 301, "--payload", "ok")
        self.assertIn("1 of 2 replayed", self.dlq("replay", "--route", "r", "routes.json", code=1))
        self.assertEqual((self.lines(), self.listed(), self.listed(key="attempts")), (["ok"], [300, 302], [1, 2]))

    def test_a_replay_takes_a_target_route(self):
        self.refuse(long_lines(4), "old")
        self.refuse(long_lines(1), "renamed")
        self.configure({"renamed": copying("renamed")})
        self.assertIn("select one with --route", self.dlq("replay", "--to-route", "renamed", "routes.json", code=2))
        self.assertIn("--rate", self.dlq("replay", "--rate", 0, code=2))
        self.dlq("replay", 1, "--to-route", "renamed", "routes.json")
        self.serve({"renamed": copying("renamed")})
        self.wait_for_route("renamed", state="running")
        self.until(lambda: self.metrics().get('mqbridge_orphaned_dead_letters{route="old"}') == 3)
        self.assertEqual(self.dlq("replay", "--route", "old", "--to-route", "renamed", "--rate", 10), "old: 3 of 3 replayed\n")
        self.assertEqual((self.lines(), self.listed(key="route")), (long_lines(4), ["renamed"]))

    def test_retention_counts_what_it_deletes(self):
        limits = {"kept": {}, "young": {"max_age": "30d"}, "r": {"max_age": "1s"}}
        for name in limits:
            self.refuse(long_lines(2), name)
        running = self.serve({name: copying(name, f"{name}.out") | {"dead_letters": limit} for name, limit in limits.items()})
        self.assertTrue(running.wait_for("older than dead_letters.max_age"))
        self.until(lambda: self.metrics().get('mqbridge_dead_letters_expired_total{route="r"}') == 2)
        self.assertEqual(self.listed(key="route"), ["kept", "kept", "young", "young"])


class Local(LifeCycle, operations.Case):
    def test_a_replay_returns_the_space(self):
        self.refuse(["x" * 100_000] * 120)
        self.configure({"r": copying("r")})
        self.dlq("replay", "routes.json")
        self.assertLess((self.folder / "state/letters.db").stat().st_size, 5 << 20)
        self.dlq("purge", "--all")
        self.assertLess((self.folder / "state/letters.db").stat().st_size, 1 << 20)


class Shared(LifeCycle, deployment.Case):
    def test_they_outlive_the_disk_and_any_host_shows_them(self):
        self.refuse(long_lines(20), isolate=True)
        self.assertIn("--state-url", self.bridge("dlq", "list").stderr)
        shutil.rmtree(self.folder / "state")
        self.assertEqual(len(self.listed()), 20)
        self.serve({"r": copying("r")})
        self.until(lambda: self.metrics().get('mqbridge_dead_letters{route="r"}') == 20)
        self.assertIn("message 19", self.get("/api/letter?id=20", AUTHORIZED).text)
        self.dlq("purge", "--all")
        left = {table: list(entries.values()) for table, entries in self.stored().items() if table.startswith("letters")}
        self.assertEqual(left, {"letters/counts": [b"0"], "letters/sizes": [b"0"], "letters/sequence": [b"20"]})

    def test_an_outage_pauses_the_route_until_it_is_over(self):
        self.serve({"r": route(self.append([]), file("out", max_message_bytes=5))})  # its position is not on the server
        self.append(["ok"])  # the first batch would wait for the server
        self.wait_for_route(delivered=1)
        with self.postgres.down():
            self.append(long_lines(1))
            self.wait_for_route(state="paused", dead_lettered=0)
            self.assertEqual(self.get("/metrics").status, 200)
        self.wait_for_route(dead_lettered=1)
        self.assertEqual([self.payload(number) for number in self.listed()], [b"message 0"])

    def test_max_bytes_pauses_the_route_until_a_purge(self):
        self.refuse(["x" * 90_000])
        self.append(["y" * 90_000], "r")
        self.serve({"r": copying("r", max_message_bytes=5) | {"dead_letters": {"max_bytes": 100_000}}})
        self.wait_for_route(state="paused", dead_lettered=0)
        self.dlq("purge", 1)
        self.wait_for_route(dead_lettered=1)
        self.assertEqual([self.payload(number) for number in self.listed()], [b"y" * 90_000])

    def test_an_outdated_fence_stops_new_letters_but_any_host_replays(self):
        def exclusive(target):
            step = {"deduplication": {"store": "./seen", "key": "${message:payload}", "ttl": "10m"}}
            return route(with_steps(file("in", resume=False), step), file(target), exclusive=True)

        self.refuse(long_lines(3), input=file("r"))
        self.use_etcd(lease_seconds=60)
        self.shared["coordinator"]["balance"] = False
        self.append([], "late")
        late = route(file("late", resume=False), file("none", max_message_bytes=5), exclusive=True)
        holder = self.add_host("a", {"r": exclusive("a"), "late": late})
        self.until(lambda: holder.status().get("state") == holder.status("late").get("state") == "running")
        standby = self.add_host("b", {"r": exclusive("b")})
        self.until(lambda: standby.status().get("state") == "standby")
        self.configure({"r": exclusive("c")})
        self.postgres.sql(
            f"UPDATE mqb_state SET version = 1, entry_value = '0' WHERE deployment = '{self.deployment}' AND table_name = 'fences'"
        )
        for number, name in enumerate("abc", 1):  # no host has c.state
            self.dlq("replay", number, "routes.json", "--state-dir", f"{name}.state")
            self.assertEqual(self.lines(name), [f"message {number - 1}"])
        self.append(long_lines(1), "late")
        self.until(lambda: holder.status("late").get("state") == "paused")
        self.assertEqual(self.listed(), [])

    def test_a_host_that_takes_the_route_ends_the_store_writes_of_a_replay(self):
        self.refuse(long_lines(300), input=file("r"))
        self.use_etcd(lease_seconds=60)
        self.append([])
        step = {"deduplication": {"store": "./seen", "key": "${message:payload}", "ttl": "10m"}}
        source = with_steps(file("in", resume=False), step)
        self.configure({"r": route(source, file("out"))})
        slow = bridge.Running(self.folder, ["dlq", "replay", "routes.json", "--rate", 1, "--state-dir", "elsewhere"], summary=False)
        self.addCleanup(slow.close)
        self.until(self.lines)
        self.add_host("a", {"r": route(source, file("a"), exclusive=True)})
        self.assertTrue(slow.wait_for("has taken over the route's state"))
        self.assertEqual(slow.end(), 1)
        self.dlq("replay", "routes.json", "--state-dir", "elsewhere")
        self.assertEqual((set(self.lines()), self.listed()), (set(long_lines(300)), []))

    def test_two_processes_do_not_replay_the_same_letters(self):
        self.refuse(long_lines(300))
        self.configure({"r": copying("r", "slow")}, "slow.json")
        self.configure({"r": copying("r")})
        command = [bridge.BINARY, "dlq", "replay", "slow.json", "--rate", "1", "--state-dir", "elsewhere"]
        slow = subprocess.Popen(command, cwd=self.folder, env=bridge.environment())
        self.addCleanup(lambda: (slow.kill(), slow.wait()))
        self.until(lambda: self.lines("slow"))
        self.assertIn("another process is replaying", self.dlq("replay", "routes.json", code=1))
        slow.terminate()
        slow.wait(bridge.PATIENCE)
        self.dlq("replay", "routes.json")
        self.assertEqual(self.lines("slow", "out"), long_lines(300))


if __name__ == "__main__":
    bridge.main()
