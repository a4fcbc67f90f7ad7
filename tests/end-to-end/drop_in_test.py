"""Drop-in plugins: a manifest and a program give a type like any other."""
import json
import os
import pathlib
import re
import sys
from typing import Any
from unittest import mock

import bridge

# An output that appends its options and each payload to a file, and a step that makes payloads upper case.
CHILD = """
import json, pathlib, socket, struct, msgpack
pathlib.Path("started").touch()
host = socket.socket(fileno=3).makefile("rwb")
while length := host.read(4):
    request = msgpack.unpackb(host.read(struct.unpack(">I", length)[0]))
    reply = {}
    if request["op"] == "open":
        options = json.loads(request["config"])
        reply = {"error": "no server"} if options.get("label") == "down" else {"protocol": 1, "guarantees": ["at_least_once"]}
    elif request["op"] == "process":
        reply = {"results": [[{"payload": message["payload"].upper()}] for message in request["messages"]]}
    else:
        with open(options["path"], "ab") as out:
            out.writelines(options["label"].encode() + (message["payload"] or b"") + b"\\n" for message in request["messages"])
    frame = msgpack.packb(reply)
    host.write(struct.pack(">I", len(frame)) + frame)
    host.flush()
"""
# An input without an output. With `lossy`, it deletes its jobs before they are acknowledged.
JOBS = """
import pathlib, mqbridge
class Jobs:
    def __init__(self, route_name, config):
        self.path, self.lossy, self.pending = pathlib.Path(config["path"]), config["lossy"], 0
    def receive_batch(self, max_messages):
        jobs = self.path.read_text().splitlines()[self.pending:][:max_messages]
        self.pending += len(jobs)
        if self.lossy:
            self.commit(["ack"] * len(jobs))
        return jobs
    def commit(self, dispositions):
        if done := dispositions.count("ack"):
            self.path.write_text("".join(self.path.read_text().splitlines(True)[done:]))
            self.pending -= done
mqbridge.serve(input=Jobs)
"""
MANIFEST = {
    "protocol": 1, "version": "1.2.3", "licence": "MIT", "run": ["python3", "-B", "./notes"],
    "schema": {"description": "Appends notes.", "type": "object", "additionalProperties": False, "required": ["path"],
               "properties": {"path": {"type": "string", "description": "The notebook."},
                              "label": {"type": "string", "default": "note:", "description": "Starts each line."}}},
    "output": {"guarantees_if": [{"options": {"/label": "note:"}, "guarantees": ["at_least_once"]}]},
    "step": {"schema": {"description": "Shouts.", "type": "object"}},
}


class DropIn(bridge.Case):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}"))
        (self.folder / "more/notes").mkdir(parents=True)
        self.write("more/notes/__main__.py", CHILD)
        self.write("in.txt", "a\nb\n")
        self.install()

    def install(self, **changes: Any) -> None:
        self.write("more/notes.plugin.json", json.dumps(MANIFEST | changes))

    def output_of(self, *arguments: Any, succeeds: bool = True) -> str:
        done = self.bridge(*arguments, "--plugin-dir", "more")
        self.assertEqual(done.returncode == 0, succeeds, done.stdout + done.stderr)
        return str(done.stdout + done.stderr)

    def routes(self, **changes: Any) -> str:
        route = {"input": {"file": {"path": "in.txt", "format": "lines"}}, "output": {"notes": {"path": "out.txt"}}}
        return str(self.write("routes.json", json.dumps({"routes": {"r": route | changes}})))

    def test_listing_describing_and_checking_start_no_program(self) -> None:
        listing = self.output_of("plugins")
        self.assertRegex(listing, r"notes +out +Appends notes\.")
        self.assertRegex(listing, r"notes +in out +Shouts\.")
        self.assertIn("The notebook.", self.output_of("describe", "notes"))
        self.assertIn("at least once", self.output_of("check", self.routes()))
        self.assertIn("at most once", self.output_of("check", self.routes(output={"notes": {"path": "x", "label": "other"}})))
        self.assertIn("lable", self.output_of("check", self.routes(output={"notes": {"path": "x", "lable": ""}}), succeeds=False))
        self.assertFalse((self.folder / "started").exists())

    def test_two_plugins_in_one_route_get_their_own_options(self) -> None:
        self.write("more/shout.plugin.json", json.dumps(MANIFEST))
        self.output_of("run", self.routes(steps=[{"shout": {}}]), "--drain")
        self.assertEqual((self.folder / "out.txt").read_text(), "note:A\nnote:B\n")

    def test_an_isolated_route_finds_the_plugin(self) -> None:
        self.output_of("run", self.routes(isolate=True), "--drain")
        self.assertEqual((self.folder / "out.txt").read_text(), "note:a\nnote:b\n")

    def test_a_forwarded_option_reaches_command(self) -> None:
        schema = {"type": "object", "properties": {"guarantees": {"type": "array", "items": {"type": "string"}}}}
        self.install(schema=schema, output={"forward": ["guarantees"]})
        self.assertIn("at most once", self.output_of("check", self.routes(output={"notes": {}})))
        self.assertIn("at least once", self.output_of("check", self.routes(output={"notes": {"guarantees": ["at_least_once"]}})))

    def test_a_manifest_sets_and_forwards_a_time_limit_in_milliseconds(self) -> None:
        self.write("more/notes/__main__.py", "import time\ntime.sleep(600)\n")
        schema = {"type": "object", "properties": {"connect_timeout_ms": {"type": "integer"}}}
        self.install(schema=schema, output={"connect_timeout_ms": 70, "forward": ["connect_timeout_ms"]})
        for options, limit in (({}, 70), ({"connect_timeout": "90ms"}, 90)):
            running = self.start("run", self.routes(output={"notes": options}), "--plugin-dir", "more")
            self.assertTrue(running.wait_for(f"did not answer within {limit} ms"), running.text)
            running.close()

    def test_what_others_can_replace_is_refused_unless_it_is_named(self) -> None:
        for name in ("more/notes.plugin.json", "more/notes", "more/notes/__main__.py"):
            with self.subTest(name):
                (self.folder / name).chmod(0o757)
                self.assertIn(f"{name} is world-writable", self.output_of("check", self.routes(), succeeds=False))
                self.output_of("check", self.routes(), "--plugin", "more/notes.plugin.json")
                (self.folder / name).chmod(0o755)

    def test_a_bad_manifest_names_its_fault(self) -> None:
        faults: dict[str, dict[str, Any]] = {
            '"run" must be a list': {"run": "notes"},
            "absent, which is missing": {"run": ["./absent"]},
            "is not executable": {"run": ["./notes/__main__.py"]},
            "write ./notes/run": {"run": ["notes/run"]},
            '"ouput" is unknown': {"ouput": {}},
            'unknown setting "guarantee"': {"output": {"guarantee": []}},
            "cannot set or forward run": {"output": {"forward": ["run"]}},
            "only a native plugin": {"schema": {"properties": {"path": {"x-mqb-template": True}}}},
            "without quotes": {"protocol": "1"},
            "description that is not a string": {"schema": {"description": None}},
            "larger than 1 MiB": {"version": "1" * 2**20},
        }
        for text, changes in faults.items():
            with self.subTest(text):
                self.install(**changes)
                self.assertRegex(self.output_of("check", self.routes(), succeeds=False), "notes.plugin.json: .*" + re.escape(text))
        self.write("more/notes.plugin.json", '{\n"run": oops\n}')
        self.assertIn("line 2 is not valid JSON", self.output_of("check", self.routes(), succeeds=False))
        self.output_of("check", self.routes(output={"null": {}}))

    def test_an_unusable_command_plugin_is_named(self) -> None:
        self.write("more/libmqb_command.so", "damaged")
        self.assertRegex(self.output_of("check", self.routes(), succeeds=False), '"notes" cannot be used: .*more/libmqb_command.so: ')

    def test_a_missing_optional_plugin_says_how_to_get_it(self) -> None:
        installed = self.output_of("plugins", "--json")
        for name in ("bento", "debezium"):
            if f"/{name}.plugin.json" not in installed:
                self.assertIn(f"./dev plugin {name}", self.output_of("check", self.routes(input={name: {}}), succeeds=False))

    def test_a_manifest_may_start_with_a_byte_order_mark(self) -> None:
        (self.folder / "more/notes.plugin.json").write_text(json.dumps(MANIFEST), encoding="utf-8-sig")
        self.assertIn("The notebook.", self.output_of("describe", "notes"))

    def test_the_suite_checks_acknowledgements_of_an_input_that_a_command_feeds(self) -> None:
        self.assertEqual(self.bridge("new", "plugin", "jobs", "--language", "python").returncode, 0)
        self.write("jobs/jobs/__main__.py", JOBS)
        manifest = json.loads((self.folder / "jobs/jobs.plugin.json").read_text())
        del manifest["output"]
        manifest["schema"]["properties"]["lossy"] = {"type": "boolean"}
        self.write("jobs/jobs.plugin.json", json.dumps(manifest))
        prepare = {"command": "cat ${MESSAGES} >>${SCRATCH}/jobs"}
        for lossy, result in ((False, r"pass +jobs/free_unsettled"), (True, "was not redelivered")):
            subject = {"endpoint": "jobs", "config": {"path": "${SCRATCH}/jobs", "lossy": lossy}, "prepare": prepare}
            config = self.write("conformance.json", json.dumps(subject | {"quirks": {"patience_ms": 10000}}))
            done = self.bridge("conformance", "jobs/jobs.plugin.json", "--config", config, "--case", "free_unsettled", "--limit", "60000")
            self.assertRegex(done.stdout, result)

    def test_the_conformance_suite_stops_after_a_failed_connect(self) -> None:
        config = self.write("conformance.json", json.dumps({"endpoint": "notes", "config": {"path": "out.txt", "label": "down"}}))
        done = self.bridge("conformance", "more/notes.plugin.json", "--config", config)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertEqual(re.findall(r"(?m)^(?:fail|crash|timeout) +(\S+)", done.stdout), ["notes/connect"], done.stdout)
        self.assertIn("no server", done.stdout)
        self.assertRegex(done.stdout, r"skip +notes/send +connect failed")


if __name__ == "__main__":
    bridge.main()
