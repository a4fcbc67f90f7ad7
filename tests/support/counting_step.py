"""A step that keeps a counter in its state directory, and appends the count to each payload."""

import sys

# It speaks the child protocol of release 0.5.0. Do not adapt it to a later host.
PROGRAM = """
import json, pathlib, socket, struct, msgpack

host = socket.socket(fileno=3).makefile("rwb")
while length := host.read(4):
    request = msgpack.unpackb(host.read(struct.unpack(">I", length)[0]))
    reply = {}
    if request["op"] == "open":
        increment, counter = json.loads(request["config"])["by"], pathlib.Path(request["state_dir"], "counter")
        count = int(counter.read_text()) if counter.exists() else 0
        reply = {"protocol": request["protocol"]}
    elif request["op"] == "process":
        reply = {"results": []}
        for message in request["messages"]:
            count += increment
            reply["results"].append([{"payload": message["payload"] + b" %d" % count}])
        counter.write_text(str(count))
    frame = msgpack.packb(reply)
    host.write(struct.pack(">I", len(frame)) + frame)
    host.flush()
"""


def counter(by, **options):
    """The step, for a test that has written PROGRAM to counter.py."""
    return {"command": {"run": [sys.executable, "counter.py"], "protocol": 1, "options": {"by": by}} | options}
