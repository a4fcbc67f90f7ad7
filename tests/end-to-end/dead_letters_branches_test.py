"""Which branches of a fanout get a replayed dead letter."""

import contextlib
import json
import re
import sqlite3

import bridge
from dead_letters import Letters

ORDERS = ['{"n":1}', '{"n":2}']


def branch(name, *steps, **options):
    return {"file": {"path": name, "format": "lines"} | options, "steps": list(steps)}


def requiring(field):
    return {"transform": {"schema": {"type": "object", "required": [field]}}}


def broken(name):
    return branch(name, requiring("absent"))


def fanout(*branches):
    return {"fanout": list(branches)}


class Branches(Letters):
    source = {"file": {"path": "in", "format": "lines"}}

    def configure(self, output, name="orders", **options):
        routes = {name: {"input": self.source, "output": output} | options}
        self.write("routes.yaml", json.dumps({"routes": routes}))

    def fail_all(self, output, lines=ORDERS, **options):
        self.write("in", "".join(line + "\n" for line in lines))
        self.configure(output, **options)
        self.bridge("run", "routes.yaml", "--drain")
        self.assertEqual(self.count(), len(lines))

    def replay(self, output, left=0, **options):
        self.configure(output, **options)
        result = self.bridge("dlq", "replay", "routes.yaml")
        self.assertEqual((result.returncode, self.count()), (min(left, 1), left), result.stderr)
        return result

    def assert_files(self, **expected):
        self.assertEqual({name: sorted((self.folder / name).read_text().split()) for name in expected}, expected)

    def test_repeated_replays_go_to_the_failed_branches_alone(self):
        self.fail_all(fanout(branch("a"), fanout(branch("b"), broken("c")), broken("d")))
        self.assertNotIn("receipts", self.bridge("dlq", "show", 1).stdout + json.dumps(self.dlq("list")))
        self.replay(fanout(branch("a"), fanout(branch("b"), broken("c")), broken("d")), left=2)
        self.replay(fanout(branch("a"), fanout(branch("b"), branch("c")), broken("d")), left=2)
        self.replay(fanout(branch("a"), fanout(branch("b"), branch("c")), branch("d")))
        self.assert_files(a=ORDERS, b=ORDERS, c=ORDERS, d=ORDERS)

    def test_a_target_route_neither_uses_nor_leaves_receipts(self):
        self.fail_all(fanout(branch("a"), broken("b")))
        self.configure(fanout(branch("a"), branch("b"), broken("c")), "other")
        self.dlq("replay", "routes.yaml", "--to-route", "other", code=1)
        self.replay(fanout(branch("a"), branch("b")))
        self.assert_files(a=sorted(ORDERS * 2), b=sorted(ORDERS * 2))

    def test_a_moved_branch_is_skipped_and_a_new_one_in_its_place_is_not(self):
        options = {"concurrency": 2, "steps": [requiring("n"), {"retry": {}}]}
        self.fail_all(fanout(branch("a"), broken("b")), **options)
        self.replay(fanout(branch("c"), branch("b"), branch("a")), **options)
        self.assert_files(a=ORDERS, b=ORDERS, c=ORDERS)

    def test_a_running_host_replays_an_isolated_route(self):
        self.fail_all(fanout(branch("a"), broken("b")), isolate=True)
        self.configure(fanout(branch("a"), branch("b")), isolate=True)
        self.start("run", "routes.yaml")
        self.until(lambda: '"running"' in self.bridge("status", "--json").stdout)
        self.dlq("replay")
        self.assert_files(a=ORDERS, b=ORDERS)

    def test_messages_with_one_id_are_told_apart(self):
        self.source = {"file": {"path": "in", "format": "envelope_text"}}
        payloads = ['{"n":1}', '{"x":1}']
        lines = [json.dumps({"message_id": 7, "payload": payload}) for payload in payloads]
        self.fail_all(fanout(branch("a"), broken("b")), lines, steps=[requiring("n")])
        self.replay(fanout(branch("a"), branch("b")))
        self.assert_files(a=payloads, b=payloads)

    def test_an_edited_message_goes_to_all_branches_with_a_warning(self):
        output = fanout(branch("a"), branch("b", requiring("x")))
        self.fail_all(output, ORDERS[:1])
        self.bridge("dlq", "edit", 1, "--payload", '{"x":1}')
        self.assertIn("also goes to the branches that have its earlier form", self.replay(output).stderr)
        self.assert_files(a=['{"n":1}', '{"x":1}'], b=['{"x":1}'])

    def test_a_letter_of_an_earlier_release_or_with_damaged_receipts_goes_to_all_branches(self):
        self.fail_all(fanout(branch("a"), broken("b")))
        with contextlib.closing(sqlite3.connect(self.folder / "state/letters.db")) as store, store:
            store.execute("UPDATE letters SET source = json_remove(source, '$.receipts') WHERE id = 1")
            store.execute("UPDATE letters SET source = json_set(source, '$.receipts', ?) WHERE id = 2", ["z" * 33])
        self.assertIn("goes to all branches", self.replay(fanout(branch("a"), branch("b"))).stderr)
        self.assert_files(a=sorted(ORDERS * 2), b=ORDERS)

    def test_all_branches_get_it_again_on_request(self):
        self.fail_all(fanout(branch("a"), broken("b")))
        self.replay(fanout(branch("a"), branch("b")), dead_letters={"replay_to": "all_branches"})
        self.assert_files(a=sorted(ORDERS * 2), b=ORDERS)

    def test_a_branch_is_skipped_although_its_options_and_steps_have_changed(self):
        self.fail_all(fanout(branch("a"), broken("b")))
        self.replay(fanout(branch("a", requiring("n"), max_message_bytes=1000), branch("b")))
        self.assert_files(a=ORDERS, b=ORDERS)

    def test_branches_with_one_address_are_told_apart_by_their_steps(self):
        first, second = (branch("-", {"transform": {"expression": f"'{name}' + string(n)"}}) for name in ("first", "second"))
        self.fail_all(fanout(first, broken("-")))
        self.assertEqual(re.findall(r"(?:first|second)\d", self.replay(fanout(first, second)).stdout), ["second1", "second2"])

    def test_a_letter_whose_receipts_match_no_branch_needs_force(self):
        self.fail_all(fanout(branch("a"), broken("b")))
        self.assertIn("--force", self.replay(fanout(branch("./a"), branch("b")), left=2).stdout)
        self.assert_files(a=ORDERS, b=[])
        self.dlq("replay", "routes.yaml", "--force")
        self.assert_files(a=sorted(ORDERS * 2), b=ORDERS)

    def test_a_branch_that_is_not_recognised_beside_one_that_is_gets_it_with_a_warning(self):
        self.fail_all(fanout(branch("a"), branch("b"), broken("c")))
        self.assertIn("no longer recognised", self.replay(fanout(branch("a"), branch("./b"), branch("c"))).stderr)
        self.assert_files(a=ORDERS, b=sorted(ORDERS * 2), c=ORDERS)


if __name__ == "__main__":
    bridge.main()
