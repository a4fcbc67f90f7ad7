"""Editing a route's steps gives no step the state of another, and a step can ask for a single instance."""

import json

import bridge
import routes
from counting_step import PROGRAM, counter

KEEP_ALL = {"filter": "true"}


class StepState(routes.Case):
    def setUp(self):
        super().setUp()
        self.write("counter.py", PROGRAM)

    def run_steps(self, *steps, lines=("x",), code=0, **options):
        """Returns the lines that this run has written, or the refusal."""
        self.write("out", "")
        route = routes.route(self.append(lines if code == 0 else []), routes.file("out"), steps=list(steps), **options)
        done = self.bridge("run", self.write("routes.json", json.dumps({"routes": {"r": route}})), "--drain")
        self.assertEqual(done.returncode, code, done.stderr)
        return self.lines() if code == 0 else done.stderr

    def test_named_steps_keep_their_directories_when_steps_are_added_and_moved(self):
        ones, tens = counter(1) | {"name": "ones"}, counter(10) | {"name": "tens"}
        self.assertEqual(self.run_steps(ones, tens), ["x 1 10"])
        self.assertEqual(self.run_steps(ones, tens, KEEP_ALL), ["x 2 20"])
        self.assertEqual(self.run_steps(tens, {"retry": {}}, ones), ["x 30 3"])

    def test_unnamed_steps_keep_their_directories_beside_other_types_and_when_edited(self):
        self.assertEqual(self.run_steps(counter(1), counter(10)), ["x 1 10"])
        self.assertEqual(self.run_steps(KEEP_ALL, counter(1), KEEP_ALL, counter(20), KEEP_ALL), ["x 2 30"])

    def test_an_edit_that_misplaces_a_directory_is_refused_with_a_way_to_keep_it(self):
        self.run_steps(counter(1), counter(10))
        for steps, refusal in (
            ([counter(10)], r'r\.steps\[0\]: would abandon its state in the directory "steps.command-2".*"name: command-2"'),
            ([counter(1), counter(10) | {"name": "tens"}], r'steps\[1\]: would abandon .*"name: command-2"'),
            ([counter(100), counter(1), counter(10)], r"steps\[0\]: would get the state of another step"),
            ([counter(20)], r"steps\[0\]: may get the state of another step"),
        ):
            self.assertRegex(self.run_steps(*steps, code=2), refusal)
        kept = counter(10) | {"name": "command-2"}
        self.assertEqual(self.run_steps(kept), ["x 20"])
        self.assertIn("would get the state of another step", self.run_steps(counter(100), kept, code=2))

    def test_an_edit_that_misplaces_a_table_is_refused_with_a_way_to_keep_it(self):
        def unique(field, store="./keys"):
            return {"deduplication": {"key": f"${{payload:{field}}}", "store": store, "ttl": "1h"}}

        self.run_steps(unique("a"), lines=['{"a":1,"b":1}'])
        refusal = self.run_steps(unique("b"), unique("a"), code=2)
        self.assertRegex(refusal, r'steps\[0\]: would get the state of another step, in the table "mqb_dedup_r"')
        self.assertRegex(refusal, r'steps\[1\]: would abandon its state .*set "table: mqb_dedup_r"')
        steps = unique("b", "embedded://./keys?table=by_b"), unique("a", "embedded://./keys?table=mqb_dedup_r")
        self.assertEqual(self.run_steps(*steps, lines=['{"a":1,"b":2}', '{"a":2,"b":1}']), ['{"a":2,"b":1}'])

    def test_a_single_instance_counts_for_all_workers(self):
        lines = self.run_steps({"retry": {}}, counter(1, single_instance=True), lines=["x"] * 200, concurrency=4, batch_size=5)
        self.assertCountEqual(lines, [f"x {n}" for n in range(1, 201)])


if __name__ == "__main__":
    bridge.main()
