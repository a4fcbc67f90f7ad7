"""Which branches of a fanout get a replayed dead letter."""

import contextlib
import json
import sqlite3

import bridge
from dead_letters import Letters

ORDERS = ['{"n":1}', '{"n":2}']


def branch(name, *steps):
    return {"file": {"path": name, "format": "raw"}, "steps": list(steps)}


def requiring(field):
    return {"transform": {"schema": {"type": "object", "required": [field]}}}


def broken(name):
    return branch(name, requiring("absent"))


def fanout(*branches):
    return {"fanout": list(branches)}


class Branches(Letters):
    edition = 2
    source = {"file": {"path": "in", "format": "raw"}}

    def configure(self, output, name="orders", **options):
        routes = {name: {"input": self.source, "output": output} | options}
        document = {"edition": 2, "routes": routes} if self.edition == 2 else {"routes": routes}
        text = json.dumps(document)
        self.write("routes.yaml", text.replace('"raw"', '"lines"') if self.edition == 2 else text)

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
        self.edition = 1
        self.source = {"file": {"path": "in", "format": "text"}}
        options = {"dead_letters": {"replay_to": "failed_branches"}}
        payloads = ['{"n":1}', '{"x":1}']
        lines = [json.dumps({"message_id": 7, "payload": payload}) for payload in payloads]
        self.fail_all(fanout(branch("a"), broken("b")), lines, steps=[requiring("n")])
        self.replay(fanout(branch("a"), branch("b")), **options)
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

    def test_edition_1_repeats_all_branches_and_upgrade_keeps_that(self):
        self.edition = 1
        self.fail_all(fanout(branch("a"), broken("b")))
        self.replay(fanout(branch("a"), broken("b")), left=2)
        result = self.bridge("upgrade", "--write", "routes.yaml")
        self.assertIn("all_branches", (self.folder / "routes.yaml").read_text(), result.stderr)
        self.dlq("replay", "routes.yaml", code=1)
        self.assert_files(a=sorted(ORDERS * 3))


if __name__ == "__main__":
    bridge.main()
