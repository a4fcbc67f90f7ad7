"""The matrix of fidelity: each part of a message arrives as rules.py says, between the usual clients of each pair of protocols.

Each pair is a route of its own, so that its counters and dead letters are its own. MQB_SEED changes the messages."""

import contextlib
import dataclasses
import functools
import hashlib
import importlib
import json
import os
import re
import unittest

import bridge
import parts
import routes
import rules

PARTS = parts.all_parts(int(os.environ.get("MQB_SEED", "1")))
ID_HEADER = "mq_bridge.message_id"  # tests/replies/headers_test.py covers the ids
# An envelope also stores the metadata that describes the source's transport.
TRANSPORT_ENTRY = re.compile(r"amqp_message_id|persistent|ibmmq\..*|mq_bridge\.original_format")


@functools.cache
def server_of(type):
    return unittest.enterModuleContext(importlib.import_module(f"peers.{type}").start_server())


def abbreviated(value):
    return value if len(value) <= 100 else value[:30] + f"… {len(value)} bytes, {hashlib.sha256(value).hexdigest()}".encode()


def compared_form(message, has_time):
    headers = rules.by_name((name, abbreviated(value)) for name, value in message.headers if name != ID_HEADER)
    return {"headers": headers, "key": message.key, "time_ms": message.time_ms if has_time else None}


def without_transport(message, has_time):
    headers = [(name, value) for name, value in message.headers if not TRANSPORT_ENTRY.fullmatch(name)]
    if ("kafka.key_form", b"null") in headers:
        headers.remove(("kafka.key_form", b"null"))
        headers.remove(("key", b""))
    return parts.Message(message.payload, [(name, value) for name, value in headers if has_time or name != "timestamp"])


class Pair:
    """A sender and a receiver, each with a queue of its own."""

    def __init__(self, case, source, target):
        self.source, self.target = rules.PROTOCOLS[source], rules.PROTOCOLS[target]
        self.name = f"{source}_to_{target}"
        number = len(case.pairs)
        self.sender = self.open(case, self.source, "Sender", f"{case.name}i{number}")
        self.receiver = self.open(case, self.target, "Receiver", f"{case.name}o{number}")
        if source == "mongodb" and target in ("file", "zeromq"):  # they could not mark a captured delete
            self.sender.options["consume"] = "snapshot"
            self.source = dataclasses.replace(self.source, adds=lambda _: [])
        self.sent = {part.id: rules.as_sent(self.source, part.message) for part in PARTS if rules.can_send(self.source, part)}
        self.outcomes = {id: rules.outcome_of(self.source, self.target, message) for id, message in self.sent.items()}
        self.arrived = {}  # by payload

    @staticmethod
    def open(case, protocol, role, name):
        kind = getattr(importlib.import_module(f"peers.{protocol.type}"), ("Envelope" if "envelope" in protocol.id else "") + role)
        return case.enterContext(contextlib.closing(kind(server_of(protocol.type), name)))

    def route(self):
        return {"input": self.sender.input, "output": self.receiver.output}

    def send(self):
        for message in self.sent.values():
            self.sender.send(message)

    def poll(self):
        self.arrived.update((abbreviated(message.payload), message) for message in self.receiver.poll())


class Case(routes.Case):
    maxDiff = None

    def run_pairs(self, ids):
        self.pairs = []
        for source, target in ids:
            self.pairs.append(Pair(self, source, target))
        for pair in self.pairs:
            if pair.sender.stores:
                pair.send()
        running = self.host(**{pair.name: pair.route() for pair in self.pairs})
        for pair in self.pairs:
            if not pair.sender.stores:
                self.until(lambda pair=pair: running.wait_a_moment() and self.status(running, pair.name).get("state") == "running")
                pair.send()
        self.until(lambda: self.has_settled(running))
        letters = self.dead_letters(running)
        for pair in self.pairs:
            awaited = len(pair.sent) - sum(letter["route"] == pair.name for letter in letters)
            self.until(lambda pair=pair, awaited=awaited: pair.poll() or len(pair.arrived) >= awaited)
        self.stop(running)
        for pair in self.pairs:
            self.check_messages(pair)
            with self.subTest(pair.name):
                self.check_letters(pair, [letter["error"] for letter in letters if letter["route"] == pair.name])
                self.check_count(pair, running)

    def has_settled(self, running):
        running.wait_a_moment()
        for pair in self.pairs:
            pair.poll()
        done = self.bridge("status", "--json", "--state-dir", running.state)
        statuses = json.loads(done.stdout)["routes"] if done.returncode == 0 else {}
        settled = {name: status["delivered"] + status["dead_lettered"] for name, status in statuses.items()}
        return all(settled.get(pair.name, 0) >= len(pair.sent) for pair in self.pairs)

    def check_messages(self, pair):
        for id, outcome in pair.outcomes.items():
            with self.subTest(pair.name, part=id):
                sent = pair.sent[id]
                message = pair.arrived.get(abbreviated(sent.payload))
                self.assertEqual(message is not None, outcome.message is not None, "whether its payload has arrived")
                if message is None:
                    continue
                if pair.target.is_envelope:
                    message = without_transport(message, sent.time_ms is not None)
                has_time = outcome.message.time_ms is not None
                self.assertEqual(compared_form(message, has_time), compared_form(outcome.message, has_time))

    def check_letters(self, pair, errors):
        causes = [outcome.cause for outcome in pair.outcomes.values() if outcome.cause]
        self.assertEqual(len(errors), len(causes), errors)
        for cause in causes:
            self.assertGreaterEqual(sum(bool(re.search(cause, error)) for error in errors), causes.count(cause), errors)

    def check_count(self, pair, running):
        ledger = running.ledgers()[pair.name]
        expected = sum(outcome.left_out for outcome in pair.outcomes.values())
        counted = ledger.get("counts", {}).get("headers_left_out", 0)
        # On a loaded machine, a confirmation can time out. The route then warns, and counts the headers of each attempt.
        has_retried = re.search(rf" warning {pair.name}[.:](?!.*(was dropped|dead-lettered))", running.text)
        if expected and (has_retried or ledger["received"] > len(pair.sent)):
            self.assertGreaterEqual(counted, expected, ledger)
        else:
            self.assertEqual(counted, expected, ledger)


def test_of(ids):
    return lambda self: self.run_pairs(ids)


def add_case(name, tests):
    globals()[name] = type(name, (Case,), {f"test_{title}": test_of(ids) for title, ids in tests.items()})


add_case("all_pairs", {f"from_{source}": [(source, target) for target in rules.PROTOCOLS] for source in rules.PROTOCOLS})
for own in ("amqp", "ibmmq", "kafka", "mongodb_envelope", "nats", "zeromq"):
    ids = [(own, own), (own, "mqtt"), ("mqtt", own), (own, "file_envelope"), ("file_envelope", own)]
    if own == "mongodb_envelope":
        ids += [("mqtt", "mongodb"), ("mongodb", own)]
    if own == "nats":  # the host's job runs this one, so it also has the plugins without a server
        ids += [("file_envelope", "ipc"), ("ipc", "file_envelope"), ("mqtt", "file"), ("file", "mqtt")]
    add_case(f"on_{rules.PROTOCOLS[own].type}", {"each_part_arrives_or_is_counted": ids})

if __name__ == "__main__":
    bridge.main()
