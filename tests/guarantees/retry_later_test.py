"""retry_later_test.py ADAPTER: messages with a long backoff wait in the store, and keep the order of their keys through kills.

With MQB_LONG, 1 % of 100,000 messages with 10,000 keys fail twice, the backoff is 20 seconds, and the host is killed ten times.
"""

import datetime
import importlib
import json
import random
import sys
import time
import types
from typing import Any

import bridge
import databases
import flaky_child
import promise
import verdict
from cell import SEED
from endpoint import FIRST_PASSWORD
from link import Link
from routes import LONG

ADAPTER = sys.argv.pop(1)
SOURCES = {"amqp": "Queue", "kafka": "Group", "mqtt": "Session", "nats": "JetStream"}
MESSAGES, KEYS, FAILURES, KILLS = (100_000, 10_000, 2, 10) if LONG else (600, 60, 1, 2)
BACKOFF = 20 if LONG else 5.1  # seconds; a shorter one than five stays in the route
CLOCK_RESOLUTION = 0.002


class RetryLater(bridge.Case):
    """It has the attributes that an adapter expects of a cell. A failing message keeps failing until `release`."""

    side = "input"
    fault = types.SimpleNamespace(name="retry_later", method=None)
    secrets = {"password": FIRST_PASSWORD}

    @classmethod
    def setUpClass(cls) -> None:
        cls.adapter = importlib.import_module(f"adapters.{ADAPTER}")
        cls.link = cls.enterClassContext(Link())
        cls.server = cls.enterClassContext(cls.adapter.serve(cls.link))
        cls.link.target = cls.link.target or cls.server.port

    def setUp(self) -> None:
        super().setUp()
        self.random = random.Random(SEED)
        self.write("password", FIRST_PASSWORD)
        self.source = getattr(self.adapter, SOURCES[ADAPTER])(self)
        self.source.create()
        self.log = self.enterContext(open(self.write("attempts", ""), "rb"))
        self.hold = self.write("attempts.held", "")
        self.hosts: list[bridge.Running] = []
        self.attempts: list[flaky_child.Attempt] = []
        self.delivered: set[int] = set()
        self.stored: list[tuple[int, str, float]] = []  # the number of attempts until then, a message's id, and its due time
        self.written = 0
        self.failing: set[int] = set()

    def configure(self, source: dict[str, Any], **settings: object) -> None:
        backoff = f"{BACKOFF * 1000:.0f}ms"
        route = {
            "input": source,
            "order_by": "${payload:k}",
            "steps": [{"retry": {"max_attempts": 1000, "initial_interval": backoff, "max_interval": backoff, "jitter": 0}}],
            "output": flaky_child.output(self.folder / "attempts", "failures", is_in_order=True),
            "reconnect_interval": "300ms",
        }
        self.write("routes.json", json.dumps(json.loads(promise.route_file({"r": route})) | settings))
        (report,) = json.loads(self.command("check", "--json", "routes.json"))["routes"]
        self.assertEqual((report["ordered"], report["long_backoff"]["waits_in"]), (True, "store"), report)

    def command(self, *words: str) -> str:
        result = self.bridge(*words)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout

    def launch(self, state: str = "state") -> bridge.Running:
        self.hosts.append(self.start("run", "routes.json", "--state-dir", state))
        return self.hosts[-1]

    def status(self, state: str = "state") -> dict[str, Any]:
        result = self.bridge("status", "--json", "--state-dir", state)
        return json.loads(result.stdout)["routes"].get("r", {}) if result.returncode == 0 else {}

    def send(self, count: int) -> None:
        numbers = range(self.written, self.written + count)
        self.written += count
        messages = ({"n": number, "k": number % KEYS, "failures": FAILURES * (number in self.failing)} for number in numbers)
        self.source.write_backlog([json.dumps(message) for message in messages])

    def read_attempts(self) -> int:
        data = self.log.read()
        self.log.seek(data.rfind(b"\n") + 1 - len(data), 1)
        new = flaky_child.parse(data)
        self.attempts += new
        self.delivered.update(attempt.number for attempt in new if attempt.has_succeeded)
        return len(self.attempts)

    def wait(self, event: str, condition: Any, interval: float = 0.01) -> None:
        deadline = time.monotonic() + bridge.PATIENCE
        while True:
            self.read_attempts()
            if condition():
                return
            logs = [host.text for host in self.hosts if host.process.stderr.closed or host.wait_a_moment()]
            self.assertLess(time.monotonic(), deadline, f"waited in vain for {event}; MQB_SEED={SEED}\n{''.join(logs)[-5000:]}")
            time.sleep(interval)

    def look_at_store(self, *where: str) -> list[dict[str, Any]]:
        waiting = json.loads(self.command("dlq", "waiting", "--json", *where))
        position = self.read_attempts()
        for message in waiting:
            if message["attempts"] > 0 and not message["behind"]:
                due = datetime.datetime.fromisoformat(message["next_attempt"]).timestamp()
                self.stored.append((position, message["source"]["message_id"].replace("-", ""), due))
        return waiting

    def release(self) -> None:
        self.hold.unlink(missing_ok=True)

    def finish(self, *where: str) -> None:
        """Waits for all messages, and checks their order."""
        self.wait("the last message", lambda: not self.look_at_store(*where) and len(self.delivered) == self.written, BACKOFF / 10)
        self.assertEqual(self.delivered, set(range(self.written)))
        late = verdict.overtaken([attempt.number for attempt in self.attempts if attempt.has_succeeded], KEYS)
        self.assertFalse(verdict.ranges(late), f"these messages arrived behind later ones of their keys; MQB_SEED={SEED}")
        self.assertEqual(json.loads(self.command("dlq", "list", "--json", *where)), [])

    def assert_no_retry_is_early(self) -> None:
        """A kill can come between a failure and its storing, and the source then redelivers at once. So two attempts are compared if
        one host has made both, and an attempt is compared with the due time that the store had before."""
        due_by_child: dict[tuple[int, int], float] = {}
        due_in_store: dict[str, float] = {}
        stored = list(reversed(self.stored))
        for position, attempt in enumerate(self.attempts):
            while stored and stored[-1][0] <= position:
                _, identity, due_in_store[identity] = stored.pop()
            due = max(due_by_child.pop((attempt.child, attempt.number), 0), due_in_store.pop(attempt.message_id, 0))
            self.assertGreater(attempt.at, due - CLOCK_RESOLUTION, f"{attempt} is early; MQB_SEED={SEED}")
            if not attempt.has_succeeded:
                due_by_child[attempt.child, attempt.number] = attempt.at + BACKOFF

    def test_waiting_messages_survive_kills_in_the_order_of_their_keys(self) -> None:
        if LONG:
            self.failing = set(self.random.sample(range(MESSAGES), MESSAGES // 100))
        else:  # of different keys, so that their backoffs overlap
            self.failing = {self.random.randrange(MESSAGES // KEYS) * KEYS + key for key in range(MESSAGES // 100)}
        self.configure(self.source.input(), permanent_state_dir=True)
        host = self.launch()
        self.wait("the subscription", lambda: self.status().get("state") == "running")
        host.process.terminate()
        self.assertEqual(host.end(), 0, host.text)
        for _ in range(KILLS):
            goal = self.read_attempts() + self.random.randint(1, MESSAGES // KILLS // 2)
            self.send(MESSAGES // KILLS)
            host = self.launch()
            self.wait("the moment of a kill", lambda goal=goal: len(self.attempts) >= goal)
            host.close()
            if self.look_at_store():
                self.release()
        self.launch()
        self.wait("a message in the store", lambda: self.look_at_store() or self.stored, 0.1)
        self.release()
        self.finish()
        self.assert_no_retry_is_early()
        numbers = {attempt.message_id: attempt.number for attempt in self.attempts}
        seen = {numbers[identity] for _, identity, _ in self.stored}
        self.assertLessEqual(seen, self.failing)
        self.assertGreaterEqual(len(seen), 0.95 * len(self.failing) if LONG else 1, "the failing messages that were seen in the store")

    if ADAPTER == "amqp":

        def test_a_message_that_waits_in_memory_keeps_its_backoff_across_a_reconnect(self) -> None:
            output = flaky_child.output(self.folder / "attempts", "failures", is_in_order=False)
            route = {"input": self.source.input(), "steps": [{"retry": {"initial_interval": "1h"}}], "output": output}
            self.write("routes.json", promise.route_file({"r": route | {"reconnect_interval": "300ms"}}))
            self.failing = {0}
            self.launch()
            self.send(1)
            self.wait("the waiting message", lambda: self.status().get("waiting", {}).get("in_memory") == 1, 0.1)
            self.link.reset()
            self.wait("its redelivery", lambda: self.status().get("received", 0) > 1, 0.1)
            self.send(1)
            self.wait("the next message", lambda: 1 in self.delivered)
            self.assertEqual([attempt.number for attempt in self.attempts], [0, 1])
            self.assertEqual(self.status()["waiting"]["in_memory"], 1)

    if ADAPTER == "kafka":

        def test_a_group_of_two_hosts_keeps_the_order_across_rebalances(self) -> None:
            state = {"url": self.enterContext(databases.Postgres()).url()}
            quick = {"heartbeat.interval.ms": "500"}
            self.configure(self.source.config("consumer", quick, topic=self.source.name, group=self.source.name), state=state, replicas=2)
            self.failing = set(range(max(KEYS // 100, 6)))  # of both partitions
            first = self.launch("first")
            self.send(2 * KEYS)
            self.wait("the waiting messages", lambda: len(self.look_at_store("routes.json")) >= 2 * len(self.failing), 0.1)

            def second_has_a_partition() -> bool:
                self.send(KEYS // 10)
                return self.status("second").get("delivered", 0) > 0

            self.launch("second")
            self.wait("the first rebalance", second_has_a_partition, 0.5)
            self.send(2 * KEYS)
            self.wait("the keys that flow", self.has_delivered_other_keys)
            first.process.terminate()
            self.assertIn(first.end(), (0, 1), first.text)  # 1 if it has returned messages that were being retried
            self.send(2 * KEYS)
            self.wait("the second rebalance", self.has_delivered_other_keys)
            self.release()
            self.send(2 * KEYS)
            self.finish("routes.json")

    def has_delivered_other_keys(self) -> bool:
        waiting_keys = {number % KEYS for number in self.failing}
        return all(number in self.delivered or number % KEYS in waiting_keys for number in range(self.written))


if __name__ == "__main__":
    bridge.PATIENCE = 600 if LONG else 120
    bridge.main()
