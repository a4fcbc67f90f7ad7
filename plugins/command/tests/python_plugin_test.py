"""Follows "Writing a plugin in Python" as a new user would."""

import json
import os
import pathlib
import re
import runpy
import shlex
import shutil
import uuid
import venv
from unittest import mock

import bridge

GUIDE = (pathlib.Path(os.environ["MQB_TEST_DOCS"]) / "extend/writing-a-python-plugin.md").read_text()


def blocks(language):
    return re.findall(rf"```{language}\n(.*?)```", GUIDE, re.S)


NEW, _, COPY, RUN, CONFORMANCE = blocks("sh")[0].splitlines()
QUEUE, _, STEP = blocks("python")
UNREACHABLE = """
import mqbridge

class Output:
    def __init__(self, route_name, config):
        raise ConnectionError("cannot connect to " + config["url"])

mqbridge.serve(output=Output)
"""
FAILING_STEP = """
import mqbridge

class Step:
    def __init__(self, route_name, config):
        pass

    def on_receive(self, messages):
        if any(message.text() == "bad" for message in messages):
            raise ConnectionResetError("closed")
        return messages

mqbridge.serve(step=Step)
"""


class PythonPlugin(bridge.Case):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.succeed(NEW)
        self.folder /= "jobs"

    def succeed(self, command):
        done = self.bridge(*shlex.split(command)[1:])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def declare(self, **keys):
        self.write("jobs.plugin.json", json.dumps(json.loads(blocks("json")[0]) | keys))

    def test_the_input_of_the_guide_has_under_50_lines_and_conforms(self):
        self.assertEqual((self.folder / "jobs/__main__.py").read_text(), QUEUE)
        self.assertEqual([(self.folder / "jobs.plugin.json").read_text()], blocks("json"))
        self.assertLess(len(QUEUE.splitlines()), 50)
        with mock.patch.object(bridge, "PATIENCE", 600):
            report = self.succeed(CONFORMANCE + " --limit 120000")
        for case in ("receive", "free_unsettled", "round_trip"):
            self.assertRegex(report, rf"\bpass\b.*\b{case}\b")

    def test_the_project_has_copies_of_the_files_that_the_template_links_to(self):
        binding = pathlib.Path(os.environ["MQB_TEST_DOCS"]).parent / "bindings/python/mqbridge"
        self.assertEqual([path for path in self.folder.rglob("*") if path.is_symlink()], [])
        for name in ("_errors.py", "_json.py", "_message.py"):
            self.assertEqual((self.folder / "jobs/mqbridge" / name).read_text(), (binding / name).read_text())

    def test_the_password_in_the_authority_of_a_uri_is_masked(self):
        self.declare(schema={"type": "object", "properties": {"url": {"type": "string", "x-mqb-uri": "authority"}}})
        self.write("jobs/__main__.py", UNREACHABLE)
        for password in ("hunter2pw", "pw1"):
            running = self.start("transfer", "in.txt", f"jobs://bob:{password}@127.0.0.1:4730", "--plugin", "jobs.plugin.json")
            self.assertTrue(running.wait_for(r"cannot connect to .*@127\.0\.0\.1:4730"), running.text)
            self.assertNotIn(password, running.text)
            running.close()

    def test_acknowledged_messages_are_not_read_again(self):
        self.succeed(COPY)
        self.assertEqual([self.succeed(RUN), self.succeed(RUN)], ["first line\nsecond line\n", ""])

    def test_a_child_that_dies_with_a_batch_loses_nothing(self):
        crash = "        if os.path.exists('crash'):\n            os.remove('crash')\n            os._exit(1)\n"
        self.write("jobs/__main__.py", "import os\n" + QUEUE.replace("        if rows:\n", crash + "        if rows:\n"))
        marker = self.write("crash", "")
        self.succeed(COPY)
        self.assertEqual(self.succeed(RUN), "first line\nsecond line\n")
        self.assertFalse(marker.exists())

    def test_an_installed_plugin_uses_its_virtual_environment(self):
        self.succeed(COPY)
        venv.create(self.folder / "venv", symlinks=True)
        (next(self.folder.glob("venv/lib/*/site-packages")) / "client.py").touch()
        self.write("jobs/__main__.py", "import client\n" + QUEUE)
        self.declare(run=[str(self.folder / "venv/bin/python"), "-B", "./jobs"])
        (self.folder / "installed").mkdir(0o755)
        for name in ("jobs", "jobs.plugin.json"):
            shutil.move(self.folder / name, self.folder / "installed")
        self.assertEqual(self.succeed("mqbridge run routes.yaml --plugin-dir installed"), "first line\nsecond line\n")

    def test_the_step_of_the_guide_fails_a_bad_message_alone(self):
        self.write("jobs/__main__.py", STEP)
        self.declare(step={"schema": {"type": "object"}})
        self.write("orders.jsonl", '{"price":2}\n{"price":2,"count":3}\n')
        route = {"exit_on_empty": True, "input": {"file": {"path": "orders.jsonl"}}, "steps": [{"jobs": {}}], "output": {"stdout": {}}}
        self.write("routes.yaml", json.dumps({"routes": {"totals": route}}))
        done = self.bridge(*shlex.split(RUN)[1:])
        self.assertEqual((done.returncode, json.loads(done.stdout)), (3, {"price": 2, "count": 3, "total": 6}), done.stderr)
        self.assertIn("KeyError", self.succeed("mqbridge dlq list --json"))

    def test_a_message_that_fails_its_whole_batch_with_a_network_error_is_one_dead_letter(self):
        self.write("jobs/__main__.py", FAILING_STEP)
        self.declare(step={"schema": {"type": "object"}})
        self.write("orders.txt", "a\nbad\nb\nc\n")
        route = {"exit_on_empty": True, "input": {"file": {"path": "orders.txt", "format": "lines"}}, "steps": [{"jobs": {}}]}
        route |= {"output": {"file": {"path": "out", "format": "lines"}}, "reconnect_interval": "10ms"}
        self.write("routes.yaml", json.dumps({"routes": {"totals": route}}))
        done = self.bridge(*shlex.split(RUN)[1:])
        self.assertEqual((done.returncode, (self.folder / "out").read_text()), (3, "a\nb\nc\n"), done.stderr)
        self.assertIn("ConnectionResetError", self.succeed("mqbridge dlq list --json"))

    def test_ids_are_those_of_the_host(self):
        id_bytes = runpy.run_path(str(self.folder / "jobs/mqbridge/_native.py"))["id_bytes"]
        sample = uuid.UUID(int=2**127 + 255)
        texts = ["7", "+007", "0xFf", "0x", "-1", "é", "1" * 32, str(2**128), str(sample), sample.urn, sample.hex, f"{{{sample}}}"]
        self.write("ids", "".join(json.dumps({"message_id": text, "payload": "x"}) + "\n" for text in texts))
        self.succeed("mqbridge transfer file:ids?format=envelope_json file:out?format=envelope_json --drain")
        found = [uuid.UUID(json.loads(line)["message_id"]).bytes for line in (self.folder / "out").read_text().splitlines()]
        self.assertEqual(found, list(map(id_bytes, texts)))


if __name__ == "__main__":
    bridge.main()
