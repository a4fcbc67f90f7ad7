"""The directories of steps, which release 0.5.0 named after their positions."""

import bridge
import samples
from counting_step import PROGRAM, counter

STEPS = [counter(1) | {"name": "ones"}, counter(10), {"retry": {}}, counter(100)]


class Steps(samples.Case):
    archive = samples.Case.archive.with_name("811e4341-steps.tar.gz")

    def test_directories_by_position(self):
        def count(steps):
            return self.finish(samples.whole("in"), steps=steps)

        def write():
            self.write("counter.py", PROGRAM)
            self.write("in", "x\n")
            self.assertEqual(count(STEPS), ["x 1 10 100"])

        self.restore(write)
        self.assertEqual(count(STEPS), ["x 2 20 200"])
        self.assertEqual(count([*STEPS[:2], {"filter": "true"}, *STEPS[2:]]), ["x 3 30 300"])

    def test_an_interrupted_adoption_is_completed_and_a_directory_without_a_step_is_kept(self):
        self.restore(None, sample="directories_by_position")
        route = self.folder / "state/instances/orders"
        (route / "input.middlewares%5B1%5D").rename(route / "steps.ones")
        self.assertEqual(self.finish(samples.whole("in"), steps=STEPS[:2]), ["x 2 20"])
        self.assertRegex(self.log, r"it is kept as .*/unused\.output\.middlewares%5B0%5D")
        self.assertTrue((route / "unused.output.middlewares%5B0%5D/counter").exists())


if __name__ == "__main__":
    bridge.main()
