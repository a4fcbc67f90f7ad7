"""Steps on sdk::simple_step in real routes, on both sides, with the embedded store. step_plugin.cpp has their commands."""

import contextlib
import json
import os
import signal

import bridge

LIBRARY = os.environ["MQB_STEP_PLUGIN"]
OBEY = {"obey": {"store": "kept"}}
HINDER = {"hinder": {}}
LINGER = {"linger": {}}
MORTAL_STORE = bridge.BUILD / "tests/stateful/libmqb_mortal.so"


class OnInput(bridge.Case):
    side = "input"

    def route(self, steps, **keys):
        route = {"input": {"file": {"path": "in.txt"}}, "output": {"file": {"path": "out.txt"}}, **keys}
        route[self.side]["steps"] = steps
        return route

    def prepare(self, lines, steps, **keys):
        with (self.folder / "in.txt").open("a") as file:
            file.writelines(line + "\n" for line in lines)
        self.write("out.txt", "")
        self.write("routes.json", json.dumps({"routes": {"r": self.route(steps, **keys)}}))

    def output(self):
        return (self.folder / "out.txt").read_text().splitlines()

    def drain(self, lines, steps=(OBEY,), failure=0, flags=(), **keys):
        """Appends the lines to the input, and returns those that this run has written."""
        self.prepare(lines, steps, **keys)
        self.last_run = self.start("run", "routes.json", "--drain", "--plugin", LIBRARY, *flags)
        self.assert_ended(self.last_run, failure)
        return self.output()

    def open_gate(self):
        """Waits until the step `hinder` reads the FIFO `gate`, where it holds its message until the result is closed."""
        opened = []

        def has_reader():
            self.last_run.wait_a_moment()
            with contextlib.suppress(OSError):
                opened.append(os.open(self.folder / "gate", os.O_WRONLY | os.O_NONBLOCK))
            return opened

        self.until(has_reader)
        return os.fdopen(opened[0], "w")

    def counts(self, *names):
        return [self.last_run.ledgers()["r"][name] for name in names]

    def test_it_keeps_changes_drops_splits_and_fails_messages(self):
        lines = ["keep", "change new", "drop", "split a b", "reject", "last"]
        self.assertEqual(self.drain(lines, [{"obey": {}}]), ["keep", "new", "a", "b", "last"])
        self.assertEqual(self.counts("received", "delivered", "filtered", "dead_lettered"), [6, 4, 1, 1])
        self.assertIn("obey: as asked", self.last_run.text)

    def test_its_metadata_replaces_the_entry_with_that_key(self):
        self.assertEqual(self.drain(["tag first second"], [{"obey": {}}, {"obey": {}}]), ["tag=second;"])

    def test_parts_respect_the_batch_size_and_fail_their_whole(self):
        lines = [f"split a{n} b{n}" for n in range(20)] + ["split fine refuse"]
        written = self.drain(lines, [{"obey": {}}, HINDER], batch_size=3)
        self.assertEqual(written, [f"{part}{n}" for n in range(20) for part in "ab"] + ["fine"])
        self.assertEqual(self.counts("delivered", "dead_lettered"), [20, 1])

    def test_a_missing_declaration_or_store_fails_the_route_with_the_fix(self):
        self.drain(["split a b"], [{"undeclared": {}}], failure=1)
        self.assertIn("must declare `static constexpr bool splits = true;`", self.last_run.text)
        self.write("in.txt", "")
        self.drain(["get a", "get b"], [{"obey": {}}], failure=1)
        self.assertIn("the step needs a store; set its option `store`", self.last_run.text)

    def test_counts_are_exact_across_batches_workers_and_runs(self):
        lines = [f"count k{n % 7}" for n in range(3000)]
        expected = [f"count k{n % 7}={n // 7 + 1}" for n in range(3000)]
        self.assertCountEqual(self.drain(lines[:2000], batch_size=50, concurrency=4), expected[:2000])
        self.assertCountEqual(self.drain(lines[2000:], batch_size=50, concurrency=4), expected[2000:])

    def test_counts_are_exact_across_stops(self):
        self.assert_exact_across_stops([OBEY])

    def assert_exact_across_stops(self, steps):
        self.prepare(["count a"] * 20_000, steps, batch_size=20)
        for _ in range(3):
            size = (self.folder / "out.txt").stat().st_size
            running = self.start("run", "routes.json", "--plugin", LIBRARY)
            self.until(lambda size=size: (self.folder / "out.txt").stat().st_size > size or len(self.output()) == 20_000)
            self.assertTrue(running.wait_for("file to file"))
            running.process.terminate()
            self.assertEqual(running.end(), 0, running.text)
        self.assert_ended(self.bridge("run", "routes.json", "--drain", "--plugin", LIBRARY))
        self.assertEqual(self.output(), [f"count a={n + 1}" for n in range(20_000)])

    def test_a_get_sees_earlier_puts_and_erasures_and_can_depend_on_another(self):
        self.assertEqual(self.drain(["put a b", "put b c", "put x y", "follow a"])[-1], "c")
        self.assertEqual(self.drain(["follow a", "erase b", "follow a", "get x"]), ["c", "erase b", "none", "y"])
        self.assertEqual(self.drain(["get b", "put b again"])[0], "none")
        self.assertEqual(self.drain(["get b"]), ["again"])

    def test_the_keys_when_and_on_error_apply(self):
        step = OBEY | {"when": "$text != 'count skipped'", "on_error": "pass"}
        lines = ["count a", "count skipped", "spoil a", "first b", "first b", "split x y", "count a"]
        self.assertEqual(self.drain(lines, [step]), ["count a=1", "count skipped", "spoil a", "first b", "x", "y", "count a=2"])
        self.assertEqual(self.drain(["spoil a", "first b", "get a"], [OBEY | {"on_error": "drop"}]), ["2"])

    def test_a_key_that_no_store_takes_fails_only_its_message(self):
        self.assertEqual(self.drain(["get", "get " + "k" * 1025, "get k"]), ["none"])
        self.assertEqual(self.counts("dead_lettered"), [2])

    def test_the_puts_of_a_failed_message_are_undone(self):
        self.assertEqual(self.drain(["count a", "spoil a", "count a", "count b refuse"], [OBEY, HINDER]), ["count a=1", "count a=2"])
        self.assertEqual(self.drain(["get a", "get b"], [OBEY, HINDER]), ["2", "none"])

    def test_a_message_that_is_retried_behind_the_step_counts_once(self):
        self.assertCountEqual(self.drain(["count a once", "count b busy"], [OBEY, HINDER]), ["count a once=1", "count b busy=1"])
        self.assertEqual(self.drain(["get a", "get b"], [OBEY, HINDER]), ["1", "1"])

    def test_a_repeat_is_not_dropped_for_a_message_that_fails(self):
        lines = ["first a refuse", "first a 2", "first b 1", "first b 2"]
        self.assertCountEqual(self.drain(lines, [OBEY, HINDER]), ["first a 2", "first b 1"])
        self.assertEqual(self.drain(["first a 3", "first b 3"], [OBEY, HINDER]), [])

    def test_a_kill_before_the_delivery_stores_nothing(self):
        self.prepare(["first a never"], [OBEY, HINDER])
        running = self.start("run", "routes.json", "--plugin", LIBRARY)
        self.assertTrue(running.wait_for("hinder: never"), running.text)
        running.signal_until_end(signal.SIGKILL)
        self.assertEqual(self.drain([]), ["first a never"])

    def test_counts_are_exact_if_the_store_loses_its_connection_before_or_after_a_call(self):
        flags = ("--plugin", MORTAL_STORE)
        for moment in range(1, 5):  # around the read and the write; see tests/stateful/mortal.cpp
            step = {"obey": {"store": {"mortal": {"real": "kept", "step": moment}}}}
            self.assertEqual(self.drain(["count a"], [step], flags=flags), [f"count a={moment}"])
            self.assertIn("failures", json.dumps(self.last_run.ledgers()))
        self.assertEqual(self.drain(["get a"], [step], flags=flags), ["4"])

    def test_an_unexpected_exception_uses_the_attempts_of_its_message(self):
        for keys in ({}, {"require": ["ordered"]}):
            with self.subTest(keys):
                self.assertEqual(self.drain(["a", "always", "b"], [HINDER], max_deliveries=2, **keys), ["a", "b"])
                self.assertEqual(self.counts("dead_lettered"), [1])

    def test_an_ordered_route_waits_for_a_retried_message(self):
        lines = ["a", "b once", "c", "d busy", "e"]
        self.assertEqual(self.drain(lines, [HINDER], require=["ordered"]), lines)

    def test_a_second_writer_fails_a_route_instead_of_losing_a_put(self):
        shared = {"obey": {"store": {"sqlite": {"path": "shared.db", "table": "shared"}}}}
        os.mkfifo(self.folder / "gate")
        self.prepare(["count a gate"], [shared, HINDER])
        self.last_run = self.start("run", "routes.json", "--drain", "--plugin", LIBRARY)
        with self.open_gate():
            self.write("other.txt", "count a\n")
            other = {"input": {"file": {"path": "other.txt"}}, "steps": [shared], "output": {"null": {}}}
            self.write("other.json", json.dumps({"routes": {"other": other}}))
            self.assert_ended(self.bridge("run", "other.json", "--drain", "--plugin", LIBRARY, "--state-dir", "other"))
        self.assert_ended(self.last_run, failure=1)
        self.assertIn("obey: another writer has changed a key of the store", self.last_run.text)
        self.assertEqual(self.drain([], [shared]), ["count a gate=2"])

    def test_it_can_follow_a_middleware_that_completes_its_settles_later(self):
        steps = [LINGER, OBEY, LINGER, HINDER]
        lines = ["count a", "drop", "reject", "split x y", "count b once", "count c refuse"]
        self.assertCountEqual(self.drain(lines, steps), ["count a=1", "x", "y", "count b once=1"])
        self.assertEqual(self.counts("delivered", "filtered", "dead_lettered"), [3, 1, 2])
        self.assertIn("obey: as asked", self.last_run.text)
        self.assertEqual(self.drain(["get a", "get b", "get c"], steps), ["1", "1", "none"])

    def test_a_stop_waits_for_settles_that_complete_later(self):
        self.assert_exact_across_stops([LINGER, OBEY, LINGER, HINDER])


class OnOutput(OnInput):
    side = "output"
    # Only an input is settled.
    test_it_can_follow_a_middleware_that_completes_its_settles_later = None
    test_a_stop_waits_for_settles_that_complete_later = None


if __name__ == "__main__":
    bridge.main()
