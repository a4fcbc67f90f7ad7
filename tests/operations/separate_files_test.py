"""run --separate-files: one team's mistake leaves the routes of the others running."""

import json
import uuid

import bridge
import operations
import servers
from operations import copying
from routes import route

ARGUMENTS = ("run", "host.json", "teams", "--separate-files")
MISSPELT = copying("b", "b2") | {"batch_sise": 1}


def failing():
    """Passes the checks, and fails when it starts."""
    tls = {"cert_file": "none.pem", "key_file": "none.key"}
    return route({"http": {"url": f"127.0.0.1:{servers.free_port()}", "tls": tls}}, {"null": {}})


class SeparateFiles(operations.Case):
    def setUp(self):
        super().setUp()
        self.configure({}, "host.json")
        (self.folder / "teams").mkdir()
        for name in "ab":
            self.append([], name)
            self.team(name, {name: copying(name, name + "1")})

    def team(self, name, definitions, **settings):
        self.write(f"teams/{name}.json", json.dumps(settings | {"routes": definitions}))

    def start_host(self):
        self.running = self.wait_until_serving(self.start(*ARGUMENTS))
        self.until(lambda: self.bridge("status").returncode == 0)
        self.until(lambda: all(status["state"] == "running" for status in operations.routes_at(self.port).values()))

    def restart_host(self):
        self.stop(self.running)
        self.start_host()

    def assert_flows(self, **targets):
        line = uuid.uuid4().hex
        for source in targets:
            self.append([line], source)
        self.until(lambda: all(line in self.lines(target) for target in targets.values()))

    def assert_refused_files(self, *names):
        status = json.loads(self.bridge("status", "--json").stdout)
        self.assertEqual(list(status.get("refused_files", {})), [f"teams/{name}.json" for name in names])
        self.assertEqual(self.metrics()["mqbridge_last_reload_successful"], 0 if names else 1)

    def test_check_names_the_refused_files_and_shows_the_other_routes(self):
        self.assertEqual(self.bridge("check", *ARGUMENTS[1:]).returncode, 0)
        self.team("b", {"b": MISSPELT})
        self.team("c", {"c": copying("c", "c1")}, state_dir="elsewhere")
        done = self.bridge("check", *ARGUMENTS[1:])
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stdout, r"(?s)^a: file to file.*failed: 2 files are refused\n$")
        self.assertRegex(done.stderr, r"(?s)batch_sise.*teams/b\.json: refused.*applies to the whole host")
        report = json.loads(self.bridge("check", *ARGUMENTS[1:], "--json").stdout)
        faulty = {finding["file"] for finding in report["findings"] if finding["severity"] == "error"}
        self.assertEqual((report["ok"], len(report["routes"]), faulty), (False, 1, {"teams/b.json", "teams/c.json"}))
        self.assertIn("no argument is a directory", self.bridge("check", "teams/a.json", "--separate-files").stderr)

    def test_a_misspelt_file_keeps_its_last_valid_version_across_a_restart(self):
        self.start_host()
        self.team("a", {"a": copying("a", "a2")})
        self.team("b", {"b": MISSPELT})
        outcome = json.loads(self.reload("--json", code=1).stdout)
        self.assertEqual((outcome["result"], outcome["changed"], outcome["refused_files"]), ("applied", ["a"], ["teams/b.json"]))
        self.assertRegex(self.reload("teams/a.json").stderr, r"warning: teams/b\.json:1:.*batch_sise")
        self.assert_flows(a="a2", b="b1")
        self.restart_host()
        self.assert_flows(a="a2", b="b1")
        self.assert_refused_files("b")
        self.assertIn("teams/b.json: refused; its last valid version is in effect", self.bridge("status").stdout)
        self.team("b", {"b": copying("b", "b2")})
        self.reload()
        self.assert_flows(b="b2")
        self.assert_refused_files()

    def test_a_copied_file_does_not_take_a_listener_at_a_start(self):
        listening = route({"http": {"url": f"127.0.0.1:{servers.free_port()}"}}, {"null": {}})
        self.team("original", {"original": listening})
        self.start_host()
        self.team("copy", {"copy": listening})
        self.restart_host()
        self.assert_refused_files("copy")
        self.wait_for_route("original", state="running")

    def test_a_failing_route_rolls_back_only_its_file(self):
        self.start_host()
        once = route({"static": {"body": "x", "count": 1}}, copying(target="once")["output"])
        self.team("a", {"a": copying("a", "a2"), "once": once})
        self.team("b", {"b": copying("b", "b2"), "new": failing()})
        outcome = json.loads(self.reload("--json", code=1).stdout)
        self.assertEqual((outcome["added"], outcome["changed"], outcome["failed"]), (["once"], ["a"], []))
        self.assertIn("none.pem", outcome["errors"][0])
        self.assert_flows(a="a2", b="b1")
        self.wait_for_route("once", state="completed")
        self.assertEqual(self.lines("once"), ["x"])
        self.team("a", {"a": copying("a", "a2")})
        self.restart_host()
        self.assert_flows(a="a2", b="b1")
        self.assert_refused_files("b")

    def test_a_conflict_refuses_the_file_that_causes_it(self):
        self.start_host()
        self.team("a", {"b": copying("a", "a2")})
        self.team("b", {"b": copying("b", "b2")})
        self.assertIn("already defined", self.reload(code=1).stderr)
        self.assert_refused_files("a")
        self.assert_flows(a="a1", b="b2")

    def test_a_route_that_has_lost_its_output_is_refused_also_after_a_restart(self):
        self.start_host()
        self.team("a", {"a": copying("a", "a2")})
        self.team("b", {"b": {"input": copying("b")["input"]}})
        self.assertIn("routes.b.output: is missing", self.reload(code=1).stderr)
        self.restart_host()
        self.assert_flows(a="a2", b="b1")

    def test_a_start_keeps_the_version_that_has_an_output(self):
        self.assertEqual(self.bridge(*ARGUMENTS, "--drain").returncode, 0)
        self.team("b", {"b": {"input": self.append(["x"], "b")}})
        done = self.bridge(*ARGUMENTS, "--drain")
        self.assertEqual((done.returncode, self.lines("b1")), (1, ["x"]))
        self.assertIn("routes.b.output: is missing", done.stderr)

    def test_a_start_keeps_the_version_that_has_a_position(self):
        definition = {"input": {"file": {"path": "b", "format": "lines"}}, "output": copying(target="b1")["output"]}
        self.team("b", {"b": definition})
        self.append(["x"], "b")
        self.assertEqual(self.bridge(*ARGUMENTS, "--drain").returncode, 0)
        self.team("b", {"renamed": definition})
        self.append(["y"], "b")
        done = self.bridge(*ARGUMENTS, "--drain")
        self.assertEqual((done.returncode, self.lines("b1")), (1, ["x", "y"]))
        self.assertIn("would abandon", done.stderr)

    def test_a_file_without_a_valid_version_runs_until_a_restart(self):
        self.write(".env", "TARGET_OF_B=b1\n")
        self.team("b", {"b": copying("b", "${TARGET_OF_B}")})
        self.start_host()
        self.write(".env", "")
        self.team("a", {"a": copying("a", "a2")})
        for _ in range(2):
            self.assertIn("its routes keep running", self.reload(code=1).stderr)
        self.assert_flows(a="a2", b="b1")
        self.restart_host()
        self.assertEqual(set(operations.routes_at(self.port)), {"a"})
        self.write(".env", "TARGET_OF_B=b2\n")
        self.reload()
        self.assert_flows(b="b2")

    def test_files_come_and_go_beside_faulty_ones(self):
        self.write("teams/c.json", "{")
        self.team("d", {}, state_dir="elsewhere")
        self.start_host()
        self.assert_refused_files("c", "d")
        (self.folder / "teams/b.json").unlink()
        self.assertIn("state_dir: applies to the whole host", self.reload("host.json", "teams", code=1).stderr)
        self.assertEqual(set(operations.routes_at(self.port)), {"a"})
        (self.folder / "teams").rename(self.folder / "unmounted")
        self.reload(code=1)
        self.assert_flows(a="a1")

    def test_a_drain_reports_a_refused_file_and_a_damaged_record(self):
        self.assertEqual(self.bridge(*ARGUMENTS, "--drain").returncode, 0)
        self.write("state/route-files.json", "[")
        self.team("b", {"b": MISSPELT})
        self.append(["x"], "a")
        done = self.bridge(*ARGUMENTS, "--drain")
        self.assertEqual((done.returncode, self.lines("a1")), (1, ["x"]))
        self.assertIn("route-files.json is damaged", done.stderr)

    def test_the_files_of_the_host_are_not_separate(self):
        self.write("host.json", "{")
        self.assertEqual(self.bridge(*ARGUMENTS).returncode, 2)
        done = self.bridge("run", "teams/a.json", "--separate-files")
        self.assertEqual(done.returncode, 2)
        self.assertIn("no argument is a directory", done.stderr)


if __name__ == "__main__":
    bridge.main()
