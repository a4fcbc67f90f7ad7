"""Runs mqbridge-connect-import, and the routes that it prints."""

import json
import pathlib
import re
import subprocess

import yaml

import bridge

IMPORT = pathlib.Path(bridge.BINARY).with_name("mqbridge-connect-import")
STRING = "org.apache.kafka.connect.storage.StringConverter"
BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter"
JSON = "org.apache.kafka.connect.json.JsonConverter"
STRINGS = {"key.converter": STRING, "value.converter": STRING}


def properties(settings):
    return "".join(f"{key}={value}\n" for key, value in settings.items())


class Case(bridge.Case):
    def run_import(self, *arguments, stdin=""):
        options = {"capture_output": True, "text": True, "timeout": bridge.PATIENCE}
        return subprocess.run([IMPORT, *arguments], cwd=self.folder, input=stdin, check=False, **options)

    def attempt(self, content, worker=None, name="connector"):
        """`content` is a file's text or bytes, or a value to write as JSON."""
        text = content if isinstance(content, str | bytes) else json.dumps(content)
        (self.folder / name).write_bytes(text if isinstance(text, bytes) else text.encode())
        options = ["--worker", self.write("worker.properties", properties(worker)).name] if worker else []
        return self.run_import(name, *options)

    def imported(self, content, worker=None, name="connector", **variables):
        """Writes and checks routes.yaml, sets `result`, and returns the routes."""
        self.result = self.attempt(content, worker, name)
        self.assertEqual(self.result.returncode, 0, self.result.stderr)
        self.write("routes.yaml", self.result.stdout)
        listed = dict.fromkeys(re.findall(r"(?m)^#   (\w+):", self.result.stdout), "localhost")
        self.write(".env", properties(listed | variables))
        checked = self.bridge("check", "routes.yaml")
        self.assertEqual(checked.returncode, 0, checked.stderr + self.result.stdout)
        return yaml.safe_load(self.result.stdout)["routes"]

    def refused(self, content, worker=None, name="connector"):
        result = self.attempt(content, worker, name)
        self.assertEqual((result.returncode, result.stdout), (2, ""), result.stderr)
        return "\n".join(line for line in result.stderr.splitlines() if line.startswith("error: "))

    def drain_routes(self, code=0):
        running = self.start("run", "routes.yaml", "--drain")
        self.assert_ended(running, code)
