"""Runs the plugins in MQB_OLD_PLUGINS, so that every struct of the ABI crosses the boundary in both directions."""

import json
import os
import pathlib
import shutil
import subprocess

import bridge

OLD = pathlib.Path(os.environ["MQB_OLD_PLUGINS"])
LINES = [str(n) for n in range(1, 1001)]
ROWS = [f'{{"n":{line}}}' for line in LINES]


def file(path):
    return {"file": {"path": path, "format": "lines"}}


class OldPlugins(bridge.Case):
    def assert_copies(self, source, target, lines=ROWS, duplicates=0):
        self.write("in", "".join(f"{line}\n" for line in lines + lines[:duplicates]))
        self.write("routes.json", json.dumps({"routes": {"r": {"input": source, "output": target, "batch_size": 64}}}))
        running = self.start("run", "routes.json", "--drain", *(f"--plugin={library}" for library in OLD.glob("*.so")))
        self.assertEqual(running.end(), 0, running.text)
        self.assertNotIn("warning", running.text.lower())
        self.assertEqual((self.folder / "out").read_text().split(), lines)
        ledger = running.ledgers()["r"]
        self.assert_exact(ledger)
        self.assertEqual((ledger["delivered"], ledger["duplicate"]), (len(lines), duplicates))

    def test_an_endpoint_in_c(self):
        self.assert_copies({"tiny": {"to": len(LINES)}}, file("out"), LINES)

    def test_an_endpoint_that_calls_nested_endpoints(self):
        self.assert_copies({"nesting": {"from": file("in")}}, {"nesting": {"to": file("out")}})

    def test_a_middleware_on_both_sides_of_old_endpoints(self):
        passing = {"steps": [{"passing": {}}]}
        self.assert_copies({"nesting": {"from": file("in") | passing}} | passing, {"nesting": {"to": file("out") | passing}} | passing)

    def test_a_store_that_calls_a_nested_store(self):
        once = {"deduplication": {"store": {"mortal": {"real": {"old": {}}}}, "key": "${payload:n}", "ttl": "10m"}}
        self.assert_copies(file("in") | {"steps": [once]}, file("out"), duplicates=300)

    def test_the_template_of_4fd0147c_as_input_and_output(self):
        self.assert_copies({"starter": {"path": "in"}}, {"starter": {"path": "out"}})

    def test_the_template_of_4fd0147c_runs_its_route_and_keeps_its_position(self):
        for name in ("routes.yaml", "in.txt"):
            shutil.copy(OLD.parent / "starter" / name, self.folder)
        for expected in ((self.folder / "in.txt").read_text(), ""):
            done = self.bridge("run", "routes.yaml", "--strict", "--plugin", OLD / "libmqb_starter.so")
            self.assertEqual((done.returncode, done.stdout), (0, expected), done.stderr)

    def test_the_surface_of_the_template_of_4fd0147c_is_read(self):
        described = self.bridge("describe", "starter", "--plugin", OLD / "libmqb_starter.so")
        self.assertIn("Reads and writes the lines of a file.", described.stdout)

    def test_the_table_of_needs_is_read(self):
        # A copy of the program finds no other plugins. Hashing them all takes minutes under a sanitizer.
        command = [shutil.copy(bridge.BINARY, self.folder), "plugins", "--plugin", OLD / "libmqb_old.so"]
        environment = bridge.environment() | {"MQB_PLUGIN_PATH": ""}
        listed = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=bridge.PATIENCE, check=True)
        self.assertIn("the library of an old vendor", listed.stdout)


class ReleasedSurface(bridge.Case):
    """The plugin declares its options under other names than those of the manual, and has rules for both editions of its release."""

    def setUp(self):
        super().setUp()
        self.write("in", "a\n")

    def call(self, *arguments, code=0):
        done = self.bridge(*arguments, "--plugin", OLD / "libmqb_surfaced.so")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def define(self, name="r", source=None, **output):
        ends = {"input": {"surfaced": {"path": "in"} | (source or {})}, "output": {"surfaced": {"path": "out"} | output}}
        return self.write("routes.json", json.dumps({"routes": {name: ends}}))

    def test_it_receives_its_own_names_and_units(self):
        routes = self.define(source={"group": "g"}, request_timeout="5s", linger="2m", tags=["x", "y"], case="upper", prefix="n:")
        self.assertIn("received 5000 ms, 120 s and the tags x,y", self.call("run", routes, "--drain"))
        self.assertEqual(((self.folder / "out").read_text(), (self.folder / "in.g").read_text()), ("N:A\n", "2"))

    def test_only_the_rules_of_the_second_edition_apply(self):
        for _ in range(2):
            self.assertNotIn("warning", self.call("run", self.define(), "--drain"))
        self.assertEqual(((self.folder / "out").read_text(), (self.folder / "in.r").read_text()), ("> a\n", "2"))
        self.assertIn("surfaced.linger: is missing", self.call("check", self.define(request_timeout="2m"), code=2))

    def test_a_replaced_name_is_an_error_that_names_its_successor(self):
        for option, value, advice in (("request_timeout_ms", 5000, "request_timeout"), ("shouts", True, "case"), ("workers", 2, "remove")):
            with self.subTest(option):
                self.assertRegex(self.call("check", self.define(**{option: value}), code=2), f"surfaced.{option}: .*{advice}")

    def test_its_position_is_guarded(self):
        self.call("run", self.define(), "--drain")
        self.assertIn('set "group: r"', self.call("run", self.define("renamed"), "--drain", code=2))

    def test_the_text_of_a_warning_rule_says_that_its_position_is_in_the_state_directory(self):
        self.call("run", self.define(), "--drain")
        self.assertNotIn("is not in the backup", self.call("state", "backup", "routes.json", "--to", "backup"))

    def test_describe_shows_the_names_of_the_manual(self):
        described = self.call("describe", "surfaced", "--all")
        for name in ("group", "request_timeout", "linger", "tags", "case"):
            self.assertRegex(described, rf"(?m)^ *{name}\b")
        self.assertNotRegex(described, r"(?m)^ *(cursor_id|request_timeout_ms|linger_secs|shouts|workers)\b")


if __name__ == "__main__":
    bridge.main()
