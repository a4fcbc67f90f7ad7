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
        done = subprocess.run(["bash", "-e", "-c", block], cwd=folder, env=environment, capture_output=True, text=True, timeout=500)
        self.assertEqual(done.returncode, 0, f"{block}\n{done.stdout}\n{done.stderr}")
        return done.stdout

    def test_it_builds_and_runs_in_both_documented_ways(self):
        self.call("cmake", "--install", bridge.BUILD, "--prefix", self.folder / "prefix")
        project = self.folder / "pulsar"
        guide = pathlib.Path(os.environ["MQB_TEST_DOCS"]) / "writing-a-plugin.md"
        self.assertTrue(self.follow(guide, "## Generate a plugin", self.folder).endswith("first line\nsecond line\n"))
        (project / "in.txt.position").unlink()
        self.assertIn("first line\nsecond line\n", self.follow(project / "README.md", "# pulsar", project))
        self.assertEqual((project / "out.txt").read_text(), "first line\nsecond line\n")

        made = self.bridge("new", "plugin", "sample")
        self.assertEqual(made.returncode, 0, made.stderr)
        again = self.bridge("new", "plugin", "sample")
        self.assertEqual(again.returncode, 1)
        self.assertIn("already exists", again.stderr)
        for file in (self.folder / "sample").rglob("*"):
            self.assertNotIn("@NAME@", str(file))
            if file.is_file():
                self.assertNotIn("@NAME@", file.read_text())

        library = project / "build/libmqb_pulsar.so"
        told = self.bridge("describe", "pulsar", "--json", "--plugin", library)
        self.assertEqual(self.bridge("--plugin", library, "describe", "pulsar", "--json").stdout, told.stdout)
        self.assertEqual(told.returncode, 0, told.stderr)
        self.assertEqual(json.loads(told.stdout)["sides"], ["consumer", "publisher"])
        self.assertIn("input:\n  pulsar:\n    path: in.txt\n", self.bridge("describe", "pulsar", "--plugin", library).stdout)
        self.run_both_ways(library)

    def run_both_ways(self, library):
        lines = "".join(f"line {i}\n" for i in range(1000))
        self.write("in.txt", lines)
        for name, route in {
            "writes": {"input": {"file": {"path": "in.txt"}}, "output": {"pulsar": {"path": "lines.txt"}}},
            "reads": {"input": {"pulsar": {"path": "lines.txt"}}, "output": {"file": {"path": "out.txt"}}},
        }.items():
            self.write("routes.json", json.dumps({"routes": {name: route}}))
            running = self.start("run", "routes.json", "--drain", "--plugin", library)
            self.assertEqual(running.end(), 0, running.text)
            self.assert_delivered(running.ledgers()[name], 1000)
        self.assertEqual((self.folder / "out.txt").read_text(), lines)


if __name__ == "__main__":
    if os.environ.get("MQB_SANITIZED"):
        print("not under sanitizers")
    else:
        bridge.main()
