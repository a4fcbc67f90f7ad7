"""Routes that 0.5.0 has run, which start only from a file with `edition: 2`, and the receipts of its fanouts."""

import json
import shutil

import bridge
import databases
import samples
from routes import file
from samples import HERE

REFUSAL = "an earlier release has run this route"
NAMES = ("stated", "unstated", "failing", "separate", "beside", "new", "shown", "set", "later", "renamed")


def copying(name, **output):
    """Release 0.5.0 accepts this with the key and without it, where it keeps no position and writes envelopes."""
    return {"input": file(f"{HERE}/{name}.in"), "output": {"file": {"path": f"{name}.jsonl"} | output}}


# Without the key, that release saved this position beside the file.
BESIDE = {"input": file(f"{HERE}/beside.in", resume=True, group="g"), "output": file("beside.out")}


class Case(samples.Case):
    def feed_all(self, row):
        """Each route has its own file, because a new route on the file of another one looks like a renamed route."""
        for name in NAMES:
            self.feed(row, name=f"{name}.in")

    def save(self, path, *names, states_edition=False, **output):
        document = (
            ({"edition": 2} if states_edition else {}) | self.settings | {"routes": {name: copying(name, **output) for name in names}}
        )
        return self.write(path, json.dumps(document) + "\n")

    def call(self, *arguments, code=0):
        done = self.bridge(*arguments)
        self.assert_ended(done, code)
        return done.stderr

    def drain(self, *names, code=0, **how):
        return self.call("run", self.save("routes.json", *names, **how).name, "--drain", code=code)

    def assert_refused(self, name):
        self.assertIn(f"routes.json: {name}: {REFUSAL}", self.drain(name, code=2))

    def assert_needs_the_key_once(self, name):
        self.assert_refused(name)
        self.drain(name, states_edition=True)
        self.feed_all(20)
        self.drain(name)


class Origins(Case):
    def write_sample(self):
        """The route `stated` has run from a file with the key. The others have run without it, and `failing` has a dead letter."""
        (self.folder / "separate").mkdir()
        self.feed_all(10)
        self.call("run", self.save("stated.json", "stated", states_edition=True), "--drain")
        self.call("run", self.save("unstated.json", "unstated"), "--drain")
        self.call("run", self.save("failing.json", "failing", max_message_bytes=1), "--drain")
        self.call("run", self.write("beside.json", json.dumps({"routes": {"beside": BESIDE}})), "--drain")
        self.save("separate/own.json", "separate")
        self.call("run", "--separate-files", "separate", "--drain")
        for name in ("stated", "unstated", "failing"):
            (self.folder / f"{name}.json").unlink()

    def setUp(self):
        super().setUp()
        self.restore(self.write_sample, None if self._testMethodName == "test_directory" else "directory")

    def contents(self):
        paths = [*(self.folder / "state").rglob("*"), *self.folder.glob("*.jsonl")]
        transient = ("lock", "letters.db-shm", "letters.db-wal")
        return {path: path.is_file() and path.read_bytes() for path in paths if path.name not in transient}

    def test_directory(self):
        self.assert_needs_the_key_once("stated")
        self.assertEqual(self.lines("stated.jsonl"), ["10", "20"])
        self.assert_refused("unstated")

    def test_a_refusal_starts_no_route_and_changes_nothing(self):
        before = self.contents()
        refusal = self.drain("new", "stated", "unstated", code=2)
        self.assertEqual(self.contents(), before)
        self.assertEqual(refusal.count(REFUSAL), 2)
        self.assertRegex(refusal, r'no "edition: 2", .*`mqbridge upgrade --write` of release 0\.5\.0.*had that key.*add it again')
        self.assertNotIn("import", refusal)

    def test_check_refuses_it_only_if_it_would_connect(self):
        self.call("check", self.save("routes.json", "stated"))
        self.assertIn(REFUSAL, self.call("check", "--connect", "routes.json", code=2))
        self.call("check", "--connect", self.save("routes.json", "stated", states_edition=True))
        self.assert_refused("stated")

    def test_a_file_in_the_dialect_of_mq_bridge_is_refused_too(self):
        definition = {
            "unstated": {"input": {"file": {"path": "unstated.in", "format": "raw"}}, "output": {"file": {"path": "unstated.jsonl"}}}
        }
        self.assertIn(REFUSAL, self.call("run", self.write("routes.json", json.dumps(definition)), "--drain", code=2))

    def test_the_key_does_not_let_such_a_file_start(self):
        route = {"input": {"file": {"path": "unstated.in", "format": "raw"}}, "output": {"file": {"path": "unstated.jsonl"}}}
        before = self.contents()
        self.call("run", self.write("routes.json", json.dumps({"edition": 2, "unstated": route})), "--drain", code=2)
        requested = self.write("routes.json", json.dumps({"routes": {"unstated": route}}))
        self.assertIn(REFUSAL, self.call("run", "--dialect", "mq-bridge", requested, "--drain", code=2))
        self.assertEqual(self.contents(), before)

    def test_the_recorded_position_is_still_guarded_and_keeps_its_hash(self):
        def recorded():
            (position,) = json.loads((self.folder / "state/readers.json").read_text())["routes"]["stated"]
            return position | {"file": None}

        before = recorded()
        renamed = self.write("routes.json", json.dumps({"routes": {"renamed": copying("stated")}}))
        self.assertIn('would abandon the position "stated"', self.call("run", renamed, "--drain", code=2))
        self.drain("stated", states_edition=True)
        self.assertEqual(recorded(), before)

    def test_the_key_alone_does_not_move_a_position_that_was_beside_its_file(self):
        routes = self.write("beside.json", json.dumps({"edition": 2, "routes": {"beside": BESIDE}}))
        self.assertRegex(self.call("run", routes, "--drain", code=2), 'would abandon the position "g" .*`mqbridge upgrade --write`')

    def test_a_new_route_never_needs_the_key(self):
        self.save("routes.json", "shown", "set")
        self.call("checkpoint", "show", "routes.json")
        self.call("checkpoint", "reset", "set", "routes.json")
        for _ in range(2):
            self.drain("shown", "set", "new")
            (self.folder / "state/readers.json").unlink()
        self.assert_refused("stated")

    def test_a_disabled_route_is_not_refused_and_still_needs_the_key(self):
        routes = {"stated": copying("stated") | {"enabled": False}, "new": copying("new")}
        for key in ({}, {"edition": 2}):
            self.call("run", self.write("routes.json", json.dumps(key | {"routes": routes})), "--drain")
        self.assert_refused("stated")

    def test_transfer_is_exempt(self):
        (self.folder / "state/instances/copy").mkdir()
        self.call("transfer", "new.in?format=lines", "copy.jsonl", "--state-dir", "state")
        self.assertEqual(self.lines("copy.jsonl"), ["10"])

    def test_a_reload(self):
        running = self.start("run", self.save("routes.json", "new"))
        self.until(lambda: running.wait_a_moment() and self.bridge("status").returncode == 0)
        self.save("routes.json", "new", "stated")
        refused = self.bridge("reload")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn(REFUSAL, refused.stdout + refused.stderr)
        for states_edition in (True, False):
            self.save("routes.json", "new", "stated", states_edition=states_edition)
            self.call("reload")
        self.stop(running)
        self.drain("stated")

    def test_the_last_valid_text_of_a_separate_file(self):
        before = self.lines("separate.jsonl")
        self.save("separate/other.json", "new")
        self.write("separate/own.json", '{"edition": 2, "routes": {"separate": {"inptu": {}}}}\n')
        log = self.call("run", "--separate-files", "separate", "--drain", code=1)
        self.assertIn(REFUSAL, log)
        self.assertIn("own.json: refused; its routes do not run", log)
        self.assertEqual((self.lines("separate.jsonl"), self.lines("new.jsonl")), (before, ["10"]))

    def test_a_replay_needs_the_key_and_does_not_replace_a_run(self):
        self.assertIn(REFUSAL, self.call("dlq", "replay", self.save("routes.json", "failing"), code=2))
        self.call("dlq", "replay", self.save("routes.json", "failing", states_edition=True))
        self.assertEqual(self.lines("failing.jsonl"), ["10"])
        self.assert_refused("failing")

    def test_a_checkpoint_is_not_changed(self):
        self.assertIn(REFUSAL, self.call("checkpoint", "reset", "stated", self.save("routes.json", "stated"), code=2))
        self.call("checkpoint", "show", "routes.json")
        self.assert_needs_the_key_once("stated")
        self.assertEqual(self.lines("stated.jsonl"), ["10", "20"])

    def test_a_backup_keeps_the_origins(self):
        """As in the first releases, the only sign of `unstated` is its empty folder."""
        (self.folder / "state/readers.json").unlink()
        self.drain("new")
        self.call("state", "backup", "routes.json", "--to", "backup")
        self.call("run", self.save("later.json", "later"), "--drain")
        self.drain("unstated", states_edition=True, format="envelope")
        self.call("state", "restore", "routes.json", "--from", "backup", "--force")
        self.assert_refused("unstated")
        self.drain("new", "later")

    def test_a_renamed_route_keeps_its_origin(self):
        self.call("state", "move", self.save("routes.json", "renamed"), "--from-route", "unstated", "--to-route", "renamed")
        self.assert_refused("renamed")
        self.drain("renamed", states_edition=True, format="envelope")
        self.drain("unstated", format="envelope")


class OriginsOnServer(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def test_a_move_keeps_the_origins_in_both_directions(self):
        self.restore(None, "Origins.directory")
        self.call("run", self.save("new.json", "new"), "--drain")
        self.settings = on_server = {"state": {"url": self.server.url(), "deployment": "shop"}}
        self.call("state", "move", self.save("routes.json", "stated", "new"), "--to", "server")
        shutil.rmtree(self.folder / "state")
        self.call("run", self.save("new.json", "new"), "--drain")
        self.assert_needs_the_key_once("stated")
        shutil.rmtree(self.folder / "state")
        self.assert_refused("unstated")
        self.server.sql("DELETE FROM mqb_state WHERE table_name = 'hosts'")  # a host does not wait long for the removal of its registration
        self.call(
            "state", "move", self.write("server.json", json.dumps(on_server | {"routes": {"new": copying("new")}})), "--to", "directory"
        )
        self.settings = {}
        self.drain("stated")
        self.call("run", self.save("new.json", "new"), "--drain")
        self.assert_refused("unstated")
        self.assertEqual((self.lines("stated.jsonl"), self.lines("new.jsonl")), (["10", "20"], ["10", "20"]))


class Receipts(samples.Case):
    def test_fanout(self):
        """The release hashed all options of a branch, under names that have changed since."""

        def fanout(**options):
            return {"fanout": [file("a"), file("b", **options)]}

        self.restore(lambda: self.finish(self.feed(1, 22), fanout(max_message_bytes=1)))
        self.define(samples.whole("in"), fanout())
        held = self.bridge("dlq", "replay", "route.json")
        self.assertEqual((held.returncode, self.lines("a"), self.lines("b")), (1, ["1", "22"], ["1"]), held.stderr)
        self.assertRegex(held.stdout, "an earlier release stored it.*--force")
        forced = self.bridge("dlq", "replay", "route.json", "--force")
        self.assertEqual((forced.returncode, self.lines("a"), self.lines("b")), (0, ["1", "22", "22"], ["1", "22"]), forced.stderr)
        self.assertIn("gets the message again", forced.stderr)


if __name__ == "__main__":
    bridge.main()
