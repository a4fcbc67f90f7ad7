"""The directories of steps, which release 0.5.0 named after their positions."""

import bridge
import samples
from counting_step import PROGRAM, counter


class Steps(samples.Case):
    archive = samples.Case.archive.with_name("811e4341-steps.tar.gz")

    def test_directories_by_position(self):
        steps = [counter(1) | {"name": "ones"}, counter(10), {"retry": {}}, counter(100)]

        def count(steps):
            return self.finish(samples.whole("in"), steps=steps)

        def write():
            self.write("counter.py", PROGRAM)
            self.write("in", "x\n")
            self.assertEqual(count(steps), ["x 1 10 100"])

        self.restore(write)
        self.assertEqual(count(steps), ["x 2 20 200"])
        self.assertEqual(count([*steps[:2], {"filter": "true"}, *steps[2:]]), ["x 3 30 300"])


if __name__ == "__main__":
    bridge.main()
