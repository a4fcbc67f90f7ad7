"""The host's record of positions, with file inputs."""

import json

import bridge


class Guard(bridge.Case):
    def setUp(self):
        super().setUp()
        self.write("in.txt", "a\n")

    def define(self, *names, path="routes.json", **options):
        source = {"file": {"path": "in.txt", "format": "lines"} | options}
        routes = {name: {"input": source, "output": {"file": {"path": f"{name}.txt", "format": "lines"}}} for name in names}
        return self.write(path, json.dumps({"routes": routes}))

    def drain(self, path, code=0):
        done = self.bridge("run", path, "--drain")
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def test_a_renamed_route_is_refused_each_time_until_it_starts_anew(self):
        self.drain(self.define("old"))
        for _ in range(2):
            refusal = self.drain(self.define("new"), code=2)
            self.assertRegex(refusal, r'routes.json:1:\d+: .*name the route "old" again. To start with a new position, set "group\w*: new"')
        self.drain(self.define("new", group="old"), code=2)  # the position is in the directory of the old route
        self.assertFalse((self.folder / "new.txt").exists())
        self.drain(self.define("new", group="new"))
        self.drain(self.define("new"))
        self.assertEqual((self.folder / "new.txt").read_text(), "a\n")

    def test_further_routes_and_other_files_start(self):
        for names, path in ((["a"], "1.json"), (["a", "b"], "1.json"), (["c"], "2.json"), (["a"], "1.json"), (["a", "d"], "1.json")):
            self.assertNotIn("warning", self.drain(self.define(*names, path=path)))
        self.drain(self.define("renamed", path="2.json"), code=2)

    def test_a_reload_is_checked_and_recorded(self):
        running = self.start("run", self.define("a"))
        self.until(lambda: self.bridge("status").returncode == 0)
        self.define("a", "b")
        self.assertEqual(self.bridge("reload").returncode, 0)
        self.define("a", "c")
        self.assertNotEqual(self.bridge("reload").returncode, 0)
        self.assertTrue(running.wait_for('would abandon the position "b"'))
        self.assertEqual(set(json.loads(self.bridge("status", "--json").stdout)["routes"]), {"a", "b"})

    def test_a_damaged_record_is_reported_and_replaced(self):
        path = self.define("r")
        self.drain(path)
        for damage in ("", "[]", '{"routes": {"r": [{"name": 1}]}}'):
            self.write("state/readers.json", damage)
            self.assertIn("readers.json is damaged", self.drain(path))
        self.assertNotIn("warning", self.drain(path))


if __name__ == "__main__":
    bridge.main()
