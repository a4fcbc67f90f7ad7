"""One cell of the table: a route between the endpoint under test and a file, and the checks of its promise."""

import contextlib
import json
import os
import random
import time

import bridge
import promise
import verdict
from endpoint import Local, NotApplicable, append_lines, complete_lines, key_of

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32)))
BATCH_SIZE = 10
SEND_WINDOW = 8


class Journal(Local):
    """The other end of the route: a file of envelopes, which have the message ids."""

    oversize = 3000

    def input(self):
        self.path.touch()
        return {"file": {"path": str(self.path), "format": "envelope_text"}}

    def output(self):
        return {"file": {"path": str(self.path), "format": "envelope_text", "max_message_bytes": 2500}}

    def write(self, payloads):
        envelopes = [{"message_id": json.loads(text)["n"] + 1, "payload": text, "metadata": {"key": key_of(text)}} for text in payloads]
        append_lines(self.path, map(json.dumps, envelopes))

    def envelopes(self):
        return [json.loads(line) for line in complete_lines(self.path)]

    def read(self):
        return [envelope["payload"] for envelope in self.envelopes()]


class Cell(bridge.Case):
    """Messages are numbered from 0 as they are written. `expected` holds those that must arrive."""

    server = link = secrets = None  # shared by the cells of an adapter

    def prepare(self, kind, side, fault):
        self.side = side
        self.fault = fault
        self.random = random.Random(SEED)
        self.written = 0
        self.expected = set()
        self.interruptions = 0
        self.host = None
        self.earlier_logs = ""
        self.link.reset()
        self.save_secrets()
        self.endpoint = kind(self)
        self.endpoint.create()
        self.is_transactional = "exactly_once" in kind.requires
        other_end = self.endpoint if self.is_transactional else Journal(self)
        self.source, self.sink = (self.endpoint, other_end) if side == "input" else (other_end, self.endpoint)
        self.options = fault.options | {"require": [*fault.options.get("require", []), *kind.requires]}
        route = self.route() if self.is_transactional else promise.unlimited_route(side, self.config()) | self.options
        self.promise = promise.promise_of(self, route)
        if not self.promise:
            self.skipTest("does not apply: `check` refuses to order this route")

    def config(self):
        return getattr(self.endpoint, self.side)()

    def supports(self, method):
        return not isinstance(getattr(self.endpoint, method), NotApplicable)

    def save_secrets(self):
        for name, value in self.secrets.items():
            self.write("new-secret", value).rename(self.folder / name)

    # The host

    def route(self):
        limits = {"batch_size": BATCH_SIZE, "send_window": SEND_WINDOW, "reconnect_interval": "300ms", "shutdown_timeout": "40s"}
        return {"input": self.source.input(), "output": self.sink.output()} | limits | self.options

    def launch(self, *arguments, **changes):
        if self.host:
            self.earlier_logs += self.host.text
        routes = {"r": self.route() | changes} | self.endpoint.other_routes()
        self.host = self.start("run", self.write("routes.json", promise.route_file(routes)), *arguments)

    def run_route(self, **changes):
        """Starts the host, and returns when the source keeps or delivers what is written."""
        self.launch(**changes)
        self.wait("the start", lambda: self.status().get("state") == "running")
        if not self.promise.is_lossless and "output" not in changes:
            self.probe()

    def kill(self):
        self.has_ended()
        self.host.close()
        self.interrupted()
        if self.side == "input" and not self.endpoint.is_durable:
            self.expected.clear()

    def stop(self):
        self.host.process.terminate()
        code = self.host.end()
        ledger = self.host.ledgers()["r"]
        self.assert_exact(ledger)
        self.assertEqual(code, 1 if ledger["returned"] and code else 0, "the exit code")

    @contextlib.contextmanager
    def stopped(self):
        self.stop()
        yield
        self.launch()

    def has_ended(self):
        if not self.host.process.stderr.closed:
            if self.host.process.poll() is None:
                with contextlib.suppress(AssertionError):  # it is ending just now
                    self.host.wait_a_moment()
            else:
                self.host.end()
        return self.host.process.stderr.closed

    def command(self, *words, code=0):
        result = self.bridge(*words)
        self.assertEqual(result.returncode, code, result.stderr)
        return result.stdout

    def pause(self):
        self.command("pause", "r")
        self.wait("the pause", lambda: self.status().get("state") == "paused")

    def resume(self):
        if self.bridge("resume", "r").returncode != 0:
            self.wait("the end of a route that cannot be resumed", self.has_ended)

    def status(self):
        if self.has_ended():
            return self.host.ledgers()["r"]
        result = self.bridge("status", "--json")
        return json.loads(result.stdout)["routes"].get("r", {}) if result.returncode == 0 else {}

    def count(self, name):
        return self.status().get("counts", {}).get(name, 0)

    def wait(self, event, condition):
        started = time.monotonic()
        while True:
            had_ended = self.host and self.has_ended()
            if result := condition():
                return result
            waited = time.monotonic() - started
            self.assertFalse(had_ended, f"the host ended before {event}")
            self.assertLess(waited, bridge.PATIENCE, f"waited in vain for {event}")
            time.sleep(min(0.02 + waited / 5, 1))

    # The messages

    def send(self, count):
        numbers = range(self.written, self.written + count)
        self.written += count
        self.expected.update(numbers)
        self.source.write([verdict.payload_of(number) for number in numbers])
        return set(numbers)

    def arrived(self):
        return [verdict.number_of(payload) for payload in self.sink.read()]

    def delivered(self):
        arrived = self.arrived()
        if self.sink.keeps_last_value_only:
            return {number for last in arrived for number in range(last, -1, -verdict.KEYS)}
        return set(arrived)

    def missing(self):
        return self.expected - self.delivered()

    def settle(self):
        self.wait("the missing messages", lambda: not self.missing())
        self.wait("the acknowledgements", lambda: self.status().get("in_flight") == 0)

    def transfer(self, count):
        self.send(count)
        self.settle()

    def probe(self):
        """Writes messages, which may be lost, until one arrives or the host ends."""
        probes = set()

        def has_arrived():
            if self.has_ended() or probes & self.delivered():
                return True
            probes.update(self.send(1))
            return False

        self.wait("a new message", has_arrived)
        self.expected -= probes
        return probes

    def interrupted(self):
        """Allows what the promise allows after a fault: a window of duplicates and, if it is at most once, losses."""
        self.interruptions += 1
        if not self.promise.is_lossless:
            self.expected.clear()

    def recover(self):
        self.interrupted()
        if not self.promise.is_lossless:
            self.probe()
        self.transfer(20)

    # The promise

    def verify(self, dead_letters=0):
        self.settle()
        self.stop()
        if self.promise.is_lossless:
            self.assertEqual(self.count("source_gaps"), 0, "a gap was reported, but nothing is missing")
        if self.side == "input" and self.promise.is_lossless and self.endpoint.can_drain:
            self.launch("--drain")  # delivers what the source would redeliver later
            self.assertEqual(self.host.end(), bridge.drain_code(self.host.text), "the exit code of a drain")
        self.assertEqual(len(self.dead_letters()), dead_letters, "dead letters")
        arrived = self.arrived()
        self.assertLess(max(arrived), self.written, "a message that was never written")
        self.verify_repeats(arrived)
        if self.promise.is_ordered:
            self.verify_order(arrived)

    def dead_letters(self):
        return json.loads(self.command("dlq", "list", "--json"))

    def verify_repeats(self, arrived):
        limit = self.interruptions * BATCH_SIZE * (SEND_WINDOW + 2) * self.options.get("concurrency", 1)
        limit += self.source.extra_repeats
        if self.promise.is_once and self.side == "output":
            limit = 0
        self.assertLessEqual(len(arrived) - len(set(arrived)), limit, "duplicates")
        if self.side == "input":
            self.verify_ids(self.sink.envelopes())

    def verify_ids(self, envelopes):
        if self.promise.is_once and self.endpoint.is_durable:
            pairs = {(verdict.number_of(envelope["payload"]), envelope["message_id"]) for envelope in envelopes}
            self.assertEqual(len(pairs), len({number for number, _ in pairs}), "a redelivered message has a new id")
            self.assertEqual(len(pairs), len({identity for _, identity in pairs}), "different messages have the same id")

    def verify_order(self, arrived):
        is_by_key = self.endpoint.has_lane_per_key or "order_by" in self.options
        late = verdict.overtaken(arrived, verdict.KEYS if is_by_key else 1)
        self.assertFalse(verdict.ranges(late), "these messages arrived behind later ones")
        self.assertEqual(verdict.last_values(arrived), verdict.last_values(sorted(self.expected)), "the last value of each key")

    def report(self):
        """The state of a cell that has failed."""
        lines = [f"MQB_SEED={SEED}, {self.promise}, {self.written} written"]
        with contextlib.suppress(Exception):  # the server may be down
            lines.append(f"missing: {verdict.ranges(sorted(self.missing()))}; arrived: {verdict.ranges(self.arrived())}")
        return "\n".join([*lines, self.earlier_logs + (self.host.text if self.host else "")])
