"""embedded.py handle|publish|consume FILE COUNT: the sweep's works through the Python package. FILE has COUNT lines."""

import importlib
import itertools
import sys

mqbridge = importlib.import_module("mqbridge")

BATCH = 256
action, path, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
source = {"file": {"path": path}}
mqbridge.configure(state_dir="state")

if action == "handle":
    route = mqbridge.Route.from_config({"input": source, "output": {"null": {}}, "exit_on_empty": True}, "r")
    route.with_handler(lambda message: message.json() | {"seen": True}).run()
elif action == "publish":
    with mqbridge.Publisher.from_config({"null": {}}) as publisher, open(path, "rb") as lines:
        while batch := list(itertools.islice(lines, BATCH)):
            publisher.send_batch(batch)
else:
    with mqbridge.Consumer.from_config({"file": {"path": path, "resume": False}}) as consumer:
        while count > 0:
            count -= len([message.payload for message in consumer.poll(BATCH)])
            consumer.commit()
