"""Children that speak the release's child protocol: its Python template with its own runner, and a program with state."""

import sys

import bridge
import samples

# An input that counts up to its option `to`, and a step that repeats each payload. Do not adapt it to a later host.
CHILD = """
import json, os, pathlib, socket, struct, msgpack

host = socket.socket(fileno=3).makefile("rwb")
while length := host.read(4):
    request = msgpack.unpackb(host.read(struct.unpack(">I", length)[0]))
    reply = {}
    if request["op"] == "open":
        config, position = json.loads(request["config"]), pathlib.Path(request["state_dir"], "position")
        given = int(position.read_text()) if position.exists() else 0
        reply = {"protocol": request["protocol"], "guarantees": request["guarantees"]}
    elif request["op"] == "receive":
        reply = {"messages": [{"payload": str(n + 1)} for n in range(given, config["to"])], "end": given == config["to"]}
        given = config["to"]
    elif request["op"] == "ack":
        position.with_suffix(".new").write_text(str(given))
        os.rename(position.with_suffix(".new"), position)
    elif request["op"] == "process":
        reply = {"results": [[{"payload": message["payload"] * config["times"]}] for message in request["messages"]]}
    frame = msgpack.packb(reply)
    host.write(struct.pack(">I", len(frame)) + frame)
    host.flush()
"""


def child(**options):
    return {"run": [sys.executable, "child.py"], "protocol": 1, "options": options}


class Children(samples.Case):
    def test_python_template(self):
        def call(*arguments):
            done = self.bridge(*arguments, "--drain", "--plugin", "jobs/jobs.plugin.json")
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        def enqueue(row, name):
            self.feed(row, name=name)
            call("transfer", f"file:{name}?format=lines", "jobs:queue.db")

        def write():
            self.assertEqual(self.bridge("new", "plugin", "jobs", "--language", "python").returncode, 0)
            enqueue(1, "old")

        self.restore(write)
        enqueue(2, "new")
        self.assertEqual([call("run", "jobs/routes.yaml", "--strict") for _ in range(2)], ["1\n2\n", ""])

    def test_state_of_a_child(self):
        def count_to(last):
            source = {"command": child(to=last) | {"guarantees": ["at_least_once", "keeps_position"]}}
            return self.finish(source, steps=[{"command": child(times=2)}])

        def write():
            self.write("child.py", CHILD)
            self.assertEqual(count_to(2), ["11", "22"])

        self.restore(write)
        self.assertEqual(count_to(3), ["33"])


if __name__ == "__main__":
    bridge.main()
