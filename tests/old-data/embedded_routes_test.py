"""An application, here one in Python, opens a state directory that release 0.5.0 wrote."""

import json
import os
import pathlib
import shutil
import subprocess
import sys

import bridge
import old_routes_test

PROGRAM = """
import json, sys
import mqbridge

mqbridge.configure(state_dir="state", **json.loads(sys.argv[1]))
mqbridge.Route.from_file("routes.json").run()
"""


class Application(old_routes_test.Case):
    def setUp(self):
        super().setUp()
        self.restore(None, "Origins.directory")
        shutil.copytree(pathlib.Path(__file__).resolve().parents[2] / "bindings/python/mqbridge", self.folder / "mqbridge")
        subprocess.run(["cmake", "--install", bridge.BUILD, "--component", "python", "--prefix", self.folder], check=True)

    def run_route(self, name, code=0, **options):
        self.write("routes.json", json.dumps({"routes": {name: old_routes_test.copying(name) | {"exit_on_empty": True}}}))
        command = [os.environ.get("MQB_TEST_PYTHON", sys.executable), "-c", PROGRAM, json.dumps(options)]
        done = subprocess.run(
            command, cwd=self.folder, env=bridge.environment(), capture_output=True, text=True, timeout=bridge.PATIENCE, check=False
        )
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def test_a_route_needs_the_option_once_and_keeps_its_position(self):
        self.feed_all(20)
        self.assertRegex(self.run_route("stated", code=1), r"an earlier release has run.*configure\(edition=2\)")
        self.assertEqual(self.lines("stated.jsonl"), ["10"])
        self.run_route("stated", edition=2)
        self.feed_all(30)
        self.run_route("stated")
        self.drain("stated")
        self.assertEqual(self.lines("stated.jsonl"), ["10", "20", "30"])

    def test_a_new_route_needs_no_option_and_frees_no_other_route(self):
        for _ in range(2):
            self.run_route("new")
        self.drain("new")
        self.assertEqual(self.lines("new.jsonl"), ["10"])
        self.run_route("unstated", code=1)


if __name__ == "__main__":
    bridge.main()
