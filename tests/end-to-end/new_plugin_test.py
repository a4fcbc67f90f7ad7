"""What `mqbridge new plugin` writes builds outside the tree, against the installed SDK, and runs in a route."""
import json
import os
import pathlib
import re
import subprocess

import bridge


class NewPlugin(bridge.Case):
    def call(self, *words):
        done = subprocess.run(list(map(str, words)), cwd=self.folder, capture_output=True, text=True, timeout=300)
        self.assertEqual(done.returncode, 0, f"{words}\n{done.stdout}\n{done.stderr}")

    def follow(self, page, heading, folder):
        """Runs the first shell block after the heading as it is printed; returns its output."""
        block = re.search(r"```sh\n(.*?)```", page.read_text().partition(heading)[2], re.S)[1]
        environment = bridge.environment() | {"PATH": f"{self.folder}/prefix/bin:{os.environ['PATH']}"}
        del environment["MQB_PLUGIN_PATH"]
        done = subprocess.run(["bash", "-e", "-c", block], cwd=folder, env=environment, capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, 0, f"{block}\n{done.stdout}\n{done.stderr}")
        return done.stdout

    def follow_readme(self, name, flag):
        self.assertEqual(self.bridge("new", "plugin", name, flag).returncode, 0)
        return self.follow(self.folder / name / "README.md", f"# {name}", self.folder / name)

    def test_each_template_builds_conforms_and_runs_as_documented(self):
        self.call("cmake", "--install", bridge.BUILD, "--prefix", self.folder / "prefix")
        guide = pathlib.Path(os.environ["MQB_TEST_DOCS"]) / "extend/writing-a-plugin.md"
        report = self.follow(guide, "## Generate a plugin", self.folder)
        self.assertTrue(report.endswith("first line\nsecond line\n"), report)
        self.assertRegex(report, r"(?m)^pass +pulsar/free_unsettled ")
        self.assertIn("input:\n  pulsar:\n    path: jobs\n", report)
        self.assertEqual(list((self.folder / "pulsar/jobs").iterdir()), [])

        self.assertRegex(self.follow_readme("outbox", "--output"), r"(?m)^pass +outbox/send ")
        self.assertEqual([file.read_text() for file in sorted((self.folder / "outbox/jobs").iterdir())], ["first line", "second line"])

        report = self.follow_readme("number", "--step")
        self.assertRegex(report, r"(?ms)^pass +number/middleware_consumer .*^pass +number/middleware_publisher ")
        records = [json.loads(line) for line in report.splitlines()[-3:]]
        self.assertEqual([(record["user"], record["count"]) for record in records], [("ann", 1), ("bob", 1), ("ann", 2)])
        self.run_both_ways()

    def run_both_ways(self):
        lines = "".join(f"line {i}\n" for i in range(200))
        self.write("in.txt", lines)
        libraries = ["--plugin", "pulsar/build/libmqb_pulsar.so", "--plugin", "outbox/build/libmqb_outbox.so"]
        for name, route in {
            "writes": {"input": {"file": {"path": "in.txt"}}, "output": {"outbox": {"path": "queue"}}},
            "reads": {"input": {"pulsar": {"path": "queue"}}, "output": {"file": {"path": "out.txt"}}},
        }.items():
            self.write("routes.json", json.dumps({"routes": {name: route}}))
            running = self.start("run", "routes.json", "--drain", *libraries)
            self.assertEqual(running.end(), 0, running.text)
            self.assert_delivered(running.ledgers()[name], 200)
        self.assertEqual((self.folder / "out.txt").read_text(), lines)

    def test_a_project_has_its_name_everywhere_and_is_not_overwritten(self):
        for name, flags in [("plain", []), ("sink", ["--output"]), ("counter", ["--step"])]:
            self.assertEqual(self.bridge("new", "plugin", name, *flags).returncode, 0)
            for file in filter(pathlib.Path.is_file, (self.folder / name).rglob("*")):
                self.assertNotIn("@NAME@", str(file) + file.read_text())
        self.assertIn("simple_input", (self.folder / "plain/plugin.cpp").read_text())
        again = self.bridge("new", "plugin", "plain")
        self.assertEqual(again.returncode, 1)
        self.assertIn("already exists", again.stderr)

    def test_two_templates_at_once_are_refused(self):
        done = self.bridge("new", "plugin", "both", "--input", "--output")
        self.assertEqual((done.returncode, list(self.folder.iterdir())), (2, []))
        self.assertIn("choose either --input or --output", done.stderr)


if __name__ == "__main__":
    if os.environ.get("MQB_SANITIZED"):
        print("not under sanitizers")
    else:
        bridge.main()
