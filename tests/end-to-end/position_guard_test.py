"""The host's record of positions, with file inputs."""

import json
import subprocess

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


class Unnamed(bridge.Case):
    def setUp(self):
        super().setUp()
        self.write("in.txt", "1\n")

    def define(self, path, target, name=None, **keys):
        route = {"input": {"file": {"path": "in.txt"}}, "output": {"file": {"path": target}}} | keys
        (self.folder / path).parent.mkdir(exist_ok=True)
        return self.write(path, json.dumps({"routes": {name: route}} if name else route))

    def drain(self, *paths, code=0):
        """The names of the routes, or the log of a refusal."""
        done = self.bridge("run", *paths, "--drain", "--summary", "-")
        self.assertEqual(done.returncode, code, done.stderr)
        return list(json.loads(done.stdout)["routes"]) if done.stdout else done.stderr

    def text(self, name):
        return (self.folder / name).read_text()

    def test_the_routes_of_two_files_each_read_everything(self):
        paths = [self.define(f"{name}.json", f"{name}.txt") for name in "ab"]
        names = [self.drain(path) for path in paths]
        self.assertEqual((self.text("a.txt"), self.text("b.txt"), names), ("1\n", "1\n", [["a"], ["b"]]))
        self.assertEqual(self.drain(*paths), ["a", "b"])

    def test_a_file_does_not_take_the_name_of_a_transfer(self):
        self.assertEqual(self.drain(self.define("copy.json", "a.txt")), ["route"])

    def test_a_file_of_the_same_name_cannot_take_the_position(self):
        self.drain(self.define("a/load.json", "a.txt"))
        self.assertRegex(self.drain(self.define("b/load.json", "b.txt"), code=2), r"would continue at the position of .*/a/load.json")
        self.drain(self.define("b/load.json", "b.txt", name="other"))
        self.assertEqual(self.text("b.txt"), "1\n")

    def test_a_renamed_file_does_not_abandon_its_position(self):
        self.drain(self.define("a.json", "a.txt"))
        renamed = (self.folder / "a.json").rename(self.folder / "b.json")
        self.assertIn('name the route "a" again', self.drain(renamed, code=2))

    def test_a_position_and_dead_letters_under_the_former_name_are_adopted(self):
        self.write("in.txt", "1\nlong\n")
        output = {"file": {"path": "a.txt", "max_message_bytes": 2}}
        self.drain(self.define("a.json", None, name="route", output=output), code=3)
        with open(self.folder / "in.txt", "a") as source:
            source.write("2\n")
        self.assertEqual(self.drain(self.define("b.json", "b.txt")), ["b"])
        self.assertEqual(self.drain(self.define("a.json", "a.txt")), ["route"])
        self.assertEqual(self.bridge("dlq", "replay", "a.json").returncode, 0)
        self.assertEqual(self.text("a.txt"), "1\n2\nlong\n")

    def test_a_copy_in_another_directory_does_not_abandon_a_position_under_the_former_name(self):
        self.drain(self.define("v1/load.json", "a.txt", name="route"))
        self.assertIn('with the name "route" to continue', self.drain(self.define("v2/load.json", "a.txt"), code=2))

    def test_standard_input_does_not_name_the_route(self):
        with open(self.define("a.json", "a.txt")) as routes:
            command = [bridge.BINARY, "check", "--json", "/dev/stdin"]
            done = subprocess.run(command, cwd=self.folder, env=bridge.environment(), stdin=routes, capture_output=True,
                                  timeout=bridge.PATIENCE, check=False)
        self.assertEqual([route["name"] for route in json.loads(done.stdout)["routes"]], ["route"])

    def test_state_without_a_position_is_adopted_by_one_file(self):
        source = {"static": {"body": "1", "count": 1}}
        self.drain(self.define("a.json", "a.txt", name="route", input=source))
        names = [self.drain(self.define(f"{name}.json", f"{name}.txt", input=source)) for name in "aba"]
        self.assertEqual(names, [["route"], ["b"], ["route"]])

    def test_a_name_that_other_hosts_share_does_not_depend_on_the_file(self):
        path = self.define("a.json", "a.txt", state={"url": "sqlite://state.db"})
        self.assertEqual([route["name"] for route in json.loads(self.bridge("check", "--json", path).stdout)["routes"]], ["route"])


if __name__ == "__main__":
    bridge.main()
