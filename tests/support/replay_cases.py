"""Dead letters, replays and parts in an exactly-once route, for any output. Each run reads a file from its start.

A subclass defines written(), and ledger(strict, scope), whose strict form refuses a record with `bad` above 0.
"""

import json
import time

from routes import file, route

SPLIT = {"split": {"path": "items"}}
STRICT = {"transform": {"schema": {"properties": {"bad": {"enum": [0]}}}}}


def by_id(field="id", retention="1h"):
    return {"unique_id": {"id": f"${{payload:{field}}}", "retention": retention}}


def records(*numbers):
    """A negative number makes a bad record."""
    return [{"n": abs(n), "bad": 9 if n < 0 else 0} for n in numbers]


def order(*numbers):
    return {"id": "a", "items": records(*numbers)}


class ReplayCases:
    def given(self, *payloads):
        self.write("in", "".join(json.dumps(payload) + "\n" for payload in payloads))

    def configure(self, *steps, strict=False, scope="s", **options):
        source = file("in", resume=False)  # so that each run redelivers every message
        definition = route(source | {"steps": steps}, self.ledger(strict, scope), require=["exactly_once"])
        self.write("r.json", json.dumps({"routes": {"r": definition | options}}))

    def invoke(self, *arguments, code=0):
        done = self.bridge(*arguments, "--state-dir", "state")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def deliver(self, code=0):
        self.invoke("run", "r.json", "--drain", code=code)

    def replay(self, *options, code=0):
        return self.invoke("dlq", "replay", "--route", "r", "r.json", *options, code=code).stderr

    def edit(self, payload):
        self.invoke("dlq", "edit", "1", "--payload", json.dumps(payload))

    def expect(self, numbers, *errors):
        self.assertEqual(sorted(self.written(len(numbers))), numbers)
        letters = json.loads(self.invoke("dlq", "list", "--json").stdout)
        self.assertEqual(len(letters), len(errors), letters)
        for letter, error in zip(letters, errors, strict=True):
            self.assertIn(error, json.dumps(letter))

    def test_a_redelivery_after_a_replay_is_skipped(self):
        self.given(*records(1, -2, 3))
        self.configure(STRICT)
        self.deliver(code=3)
        self.configure()
        self.replay()
        self.deliver()
        self.expect([1, 2, 3])

    def test_a_replayed_refusal_does_not_return(self):
        self.given(*records(1, -2))
        self.configure(strict=True)
        self.deliver(code=3)
        self.edit(*records(2))
        self.replay()
        self.deliver()
        self.expect([1, 2])

    def test_a_replay_of_what_a_new_scope_has_written_is_skipped_or_kept_if_edited(self):
        self.given(*records(-1, -2, -3, -4, -5, -6))
        self.configure(STRICT)
        self.deliver(code=3)
        self.configure(scope="new", batch_size=1, send_window=1)
        self.deliver()
        self.edit(*records(7))
        self.replay(code=1)
        self.expect([1, 2, 3, 4, 5, 6], "another delivery has written")

    def test_a_route_that_stops_at_a_refusal_continues_after_the_repair(self):
        self.given(*records(1, -2, 3))
        self.configure(strict=True, on_error="stop")
        self.deliver(code=1)
        self.configure(on_error="stop")
        self.deliver()
        self.expect([1, 2, 3])

    def test_no_part_of_a_longer_payload_with_a_known_id_is_written(self):
        self.given(order(1, 2), order(3, 4, 5))
        self.configure(by_id(), SPLIT)
        self.deliver(code=3)
        self.replay("--force", code=1)
        self.expect([1, 2], "different payload")

    def complete_in_two_edits(self, *steps):
        self.given(order(1, -2, -3))
        self.configure(*steps, strict=True)
        self.deliver(code=3)
        self.edit(order(1, 2, -3))
        self.replay(code=1)
        self.assertEqual(self.written(1), [1])
        self.edit(order(2, -3))
        for _ in range(2):
            self.replay("--force", code=1)
        self.edit(order(3))
        self.replay("--force")
        self.expect([1, 2, 3])

    def test_edits_complete_a_split_position(self):
        self.complete_in_two_edits(SPLIT)
        self.deliver()
        self.expect([1, 2, 3])

    def test_edits_complete_a_split_id(self):
        self.complete_in_two_edits(by_id(), SPLIT)

    def test_other_parts_from_a_changed_step_are_a_dead_letter(self):
        self.given({"old": records(1), "new": records(2, 3)})
        for field, code in (("old", 0), ("new", 3)):
            self.configure({"transform": {"expression": f"{{items: {field}}}"}}, SPLIT)
            self.deliver(code)
        self.expect([1], "different steps")

    def test_changing_values_around_the_parts_do_not_matter(self):
        self.given(order(1, 1))
        self.configure(
            {"transform": {"expression": "{items: items, at: now()}"}}, SPLIT, {"transform": {"expression": "{n: n, at: now()}"}}
        )
        self.deliver()
        self.deliver()
        self.expect([1, 1])

    def replay_too_late(self, *steps):
        self.given(order(1, -2))
        self.configure(*steps, strict=True)
        self.deliver(code=3)
        time.sleep(1.1)  # the shortest retention
        self.configure(*steps)
        self.replay(code=1)
        self.expect([1], "may have expired")
        self.edit(order(2))
        self.replay("--force")
        self.expect([1, 2])

    def test_a_late_replay_of_a_split_id_is_refused(self):
        self.replay_too_late(by_id(retention="1s"), SPLIT)

    def test_a_late_replay_of_parts_with_their_own_ids_is_refused(self):
        self.replay_too_late(SPLIT, by_id("n", retention="1s"))
