"""The faults in which a message becomes a dead letter, and the output under test receives it."""

import datetime
import json

import promise
import verdict
from cell import Journal
from endpoint import append_lines

EXPIRY_KEYS = {
    "amqp": ("expiry", "amqp.expiration"),
    "amqp1": ("expiry", "amqp1.ttl"),
    "ibmmq": ("expiry", "JMSExpiration", "ibmmq.property.jms.Exp"),
    "kafka": ("timestamp",),
    "mqtt": ("expiry",),
    "nats": ("Nats-TTL",),
}
REFUSES = {"file": {"path": "refused", "format": "envelope_text", "max_message_bytes": 10}}
NOT_ALL_ARRIVED = 3  # the exit code


def run_to_end(cell, route, *command, code=0):
    cell.command(*command, cell.write("letters.json", promise.route_file({"letters": route})), "--state-dir", "letters", code=code)


def time_in(hours):
    return f"{datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours):%Y-%m-%dT%H:%M:%SZ}"


def dead_letter_expiry(cell):
    """From dead_letters.endpoint, the dlq step and a replay, it arrives with a record of its original's rule, and without the rule."""
    output = cell.config()
    name = next(iter(output))
    if name not in EXPIRY_KEYS or not cell.endpoint.is_main:
        cell.skipTest("does not apply: messages have no expiry of their own, or the main configuration covers it")
    values = {"expiry": time_in(1), "timestamp": time_in(-99), "amqp.expiration": "3600000", "amqp1.ttl": "3600000", "Nats-TTL": "1h"}
    if name == "ibmmq":
        output[name]["properties"] = True
        values |= dict.fromkeys(("JMSExpiration", "ibmmq.property.jms.Exp"), "4000000000000")
    rules = {key: values[key] for key in EXPIRY_KEYS[name]}
    arrivals = Journal(cell)
    cell.run_route(input=cell.endpoint.input(), output=arrivals.output())
    failing = {"input": cell.source.input(), "output": REFUSES}
    ways = [{"dead_letters": {"endpoint": output}}, {"output": REFUSES | {"steps": [{"dlq": {"endpoint": output}}]}}, {}]
    for number, way in enumerate(ways):
        append_lines(cell.source.path, [json.dumps({"message_id": number + 1, "payload": verdict.payload_of(number), "metadata": rules})])
        run_to_end(cell, failing | way, "run", "--drain", code=NOT_ALL_ARRIVED)
    run_to_end(cell, failing | {"output": output}, "dlq", "replay")
    cell.wait("the dead letters", lambda: len(arrivals.read()) == len(ways))
    for envelope in arrivals.envelopes():
        metadata = envelope["metadata"]
        for key, value in rules.items():
            if key == "timestamp":
                cell.assertGreater(metadata[key], value)
            else:
                cell.assertNotIn(key, metadata)
            cell.assertEqual(metadata.get("mq_bridge.dlq.original." + key), value, metadata)


def replay_to_failed_branch(cell):
    """The output is the healthy branch of a fanout, so it gets nothing from a replay."""
    if cell.is_transactional or not cell.promise.is_lossless or cell.endpoint.other_routes():
        cell.skipTest("does not apply: the output needs a route of its own, or does not confirm messages")
    cell.run_route(output={"fanout": [cell.config(), REFUSES]})
    cell.transfer(5)
    cell.stop()
    corrected = Journal(cell)
    route = cell.route() | {"output": {"fanout": [cell.config(), corrected.output()]}}
    cell.command("dlq", "replay", cell.write("replay.json", promise.route_file({"r": route})))
    cell.assertCountEqual(map(verdict.number_of, corrected.read()), range(5))
    cell.run_route()
    cell.transfer(5)
    cell.verify()
