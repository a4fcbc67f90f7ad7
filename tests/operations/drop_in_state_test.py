"""A Python input keeps its position in `state_dir` without declaring that, and a real PostgreSQL is the state server."""

import json

import bridge
import deployment
from routes import file, route

PROGRAM = """
import pathlib, mqbridge

class Lines:
    def __init__(self, route_name, config):
        pathlib.Path("started").touch()
        self.position = mqbridge.state_dir() / "position"
        self.read = self.done = int(self.position.read_text()) if self.position.exists() else 0

    def receive_batch(self, max_messages):
        lines = pathlib.Path("in").read_text().splitlines()[self.read :]
        self.read += len(lines)
        return lines

    def commit(self, dispositions):
        self.done += dispositions.count("ack")
        staged = self.position.with_suffix(".new")
        staged.write_text(str(self.done))
        staged.replace(self.position)

mqbridge.serve(input=Lines)
"""
MANIFEST = {"protocol": 1, "version": "1", "licence": "MIT", "run": ["python3", "./jobs"], "input": {"guarantees": ["at_least_once"]}}


class DropInState(deployment.Case):
    def test_an_input_on_a_new_disk_waits_for_its_position(self) -> None:
        self.assertEqual(self.bridge("new", "plugin", "jobs", "--language", "python").returncode, 0)
        self.write("jobs/jobs/__main__.py", PROGRAM)
        plugins = [str(self.write("jobs/jobs.plugin.json", json.dumps(MANIFEST)))]
        routes = {"r": route({"jobs": {}}, file("out"))}
        self.settings = self.shared | {"plugins": plugins}
        self.configure(routes)
        self.append(["1", "2"])
        done = self.bridge("run", "routes.json", "--drain")
        self.assertEqual(done.returncode, 0, done.stderr)

        (self.folder / "started").unlink()
        self.append(["3"])
        with self.postgres.down():
            host = self.add_host("a", routes, plugins=plugins)
            self.until(lambda: host.status().get("cause"))
            self.assertFalse((self.folder / "started").exists())
        self.until(lambda: "3" in self.lines())
        self.assertEqual(self.lines(), ["1", "2", "3"])


if __name__ == "__main__":
    bridge.main()
