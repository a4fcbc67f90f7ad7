"""Three hosts lose their disks again and again, PostgreSQL crashes, and a host freezes. Nothing may be missing."""

import collections
import json
import os
import random
import signal
import time

import bridge
import deployment
import pika
import servers
from routes import LONG, file, route

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32)))
GROUPS = range(5 if LONG else 2)  # of six routes each
KILLS = 20 if LONG else 3
BURST = 105 if LONG else 25  # messages for each route; it ends inside a window
WINDOW_SECONDS = 10  # with one event for each
LATENESS = 3000  # covers all events, because the broker redelivers those of a frozen host behind newer ones
EPOCH = 1_700_000_040
RESULTS = ("windows", "queue_windows", "rows", "accepted", "answers")


class Diskless(deployment.Case):
    def setUp(self):
        super().setUp()
        print(f"MQB_SEED={SEED}", flush=True)
        self.random = random.Random(SEED)
        self.rabbit = self.enterContext(servers.Rabbit.shared())
        address = pika.ConnectionParameters("127.0.0.1", self.rabbit.port, heartbeat=0, stack_timeout=bridge.PATIENCE)
        self.link = self.enterContext(pika.BlockingConnection(address))
        self.channel = self.link.channel()
        self.arrived = collections.defaultdict(list)
        self.sent = 0
        self.postgres.sql("CREATE TABLE source_rows (n bigint PRIMARY KEY)")
        self.append([], "events")
        self.definitions = {}
        for group in GROUPS:
            for kind in (*RESULTS, "events", "mixed", "requests", "service", "replies"):
                self.channel.queue_declare(self.queue(kind, group), durable=True)
            for kind in RESULTS:
                self.channel.basic_consume(self.queue(kind, group), self.on_result, auto_ack=True)
            self.channel.basic_consume(self.queue("service", group), self.on_request, auto_ack=True)
            self.definitions |= self.routes_of(group)
        self.exclusive = {name for name, definition in self.definitions.items() if definition.get("exclusive")}
        self.use_etcd()

    def queue(self, kind, group):
        return f"{self.name}.{kind}{group}"

    def on_result(self, _channel, delivery, properties, body):
        self.arrived[delivery.routing_key].append((json.loads(body), properties))

    def on_request(self, channel, _delivery, properties, body):
        channel.basic_publish("", properties.reply_to, body, pika.BasicProperties(correlation_id=properties.correlation_id))

    def routes_of(self, group):
        def amqp(kind):
            return self.rabbit.output(self.queue(kind, group))

        events = file("events", group=f"g{group}", position_in_state_dir=True)
        window = {"size": f"{WINDOW_SECONDS}s", "time": "at", "id": "${payload:n}", "partitions": 1, "idle_timeout": "0s"}
        window |= {"fields": {"n": "min(n)", "count": "count"}, "store": "windows"}
        queue_window = window | {"allowed_lateness": f"{LATENESS}s"}
        rows = {"url": self.postgres.url(), "table": "source_rows", "cursor_column": "n", "single_writer": True}
        rows |= {"group": f"c{group}", "checkpoint_store": "embedded://cursors"}
        index = {"store": f"sqlite://index.db?table=index{group}"}
        service = amqp("service") | {"steps": [{"association": index | {"reply_queue": self.queue("replies", group)}}]}
        requester = {"amqp": {"url": self.rabbit.url(), "routing_key": "${metadata:mqb.src.association_to}"}}
        placement = {"exclusive": True} if group % 2 else {}
        definitions = {
            "window": route(events, amqp("windows"), steps=[{"window": window}], exclusive=True),
            "queue_window": route(amqp("events"), amqp("queue_windows"), steps=[{"window": queue_window}], exclusive=True),
            "cursor": route({"sqlx": rows}, amqp("rows"), exclusive=True),
            "mixed": route(amqp("mixed"), amqp("accepted"), steps=[{"transform": "{n: n}"}], **placement),
            "requests": route(amqp("requests"), service, **placement),
            "replies": route(amqp("replies"), requester | {"steps": [{"association_reply": index}]}, **placement),
        }
        return {f"{name}{group}": definition | {"batch_size": 5} for name, definition in definitions.items()}

    def add_events(self, numbers):
        events = [json.dumps({"n": n, "at": EPOCH + n}) for n in numbers]
        self.append(events, "events")
        for event in events:
            for group in GROUPS:
                self.channel.basic_publish("", self.queue("events", group), event)

    def are_events_acknowledged(self):
        queues = [self.queue("events", group) for group in GROUPS]
        self.link.sleep(0.2)
        if any(self.channel.queue_declare(queue, passive=True).method.message_count for queue in queues):
            return False
        rows = self.rabbit.control("list_queues", "name", "messages").splitlines()  # includes the unacknowledged ones
        return all(f"{queue}\t0" in rows for queue in queues)

    def feed(self, with_rows=True):
        """Returns while the hosts are probably still at work. Rows that are left out follow with the next burst."""
        numbers = range(self.sent, self.sent + BURST)
        self.sent += BURST
        for n in numbers:
            body = json.dumps({"n": n})
            for group in GROUPS:
                request = pika.BasicProperties(reply_to=self.queue("answers", group), correlation_id=str(n))
                self.channel.basic_publish("", self.queue("requests", group), body, request)
                self.channel.basic_publish("", self.queue("mixed", group), body if n % 5 else "x" * (n + 1))  # known by its size
        if with_rows:
            self.postgres.sql(f"INSERT INTO source_rows SELECT generate_series(0, {self.sent - 1}) ON CONFLICT DO NOTHING")
        self.add_events(numbers)
        self.link.sleep(self.random.uniform(0, 0.15))

    def held_by(self, *hosts):
        return self.exclusive & {name for host in hosts for name, status in host.routes().items() if status["state"] == "running"}

    def wait_for_takeover(self, hosts):
        self.until(lambda: self.held_by(*hosts) == self.exclusive and all(host.routes() for host in hosts))

    def freeze_busiest(self, hosts):
        *others, busiest = sorted(hosts, key=lambda host: len(self.held_by(host)))
        self.feed()
        busiest.process.send_signal(signal.SIGSTOP)
        self.wait_for_takeover(others)
        self.feed()
        busiest.process.send_signal(signal.SIGCONT)

    def missing(self):
        self.link.sleep(0.2)
        listed = self.bridge("dlq", "list", "--json", *self.state_options)
        self.assertEqual(listed.returncode, 0, listed.stderr)
        letters = {(letter["route"], letter["size"]) for letter in json.loads(listed.stdout)}
        everything = set(range(self.sent))
        rejected = set(range(0, self.sent, 5))
        starts = set(range(0, self.sent, WINDOW_SECONDS))
        expected = (starts, starts, everything, everything - rejected, everything)
        gaps = {}
        for group in GROUPS:
            gaps["letters", group] = {n for n in rejected if (f"mixed{group}", n + 1) not in letters}
            for kind, numbers in zip(RESULTS, expected, strict=True):
                gaps[kind, group] = numbers - {body["n"] for body, _ in self.arrived[self.queue(kind, group)]}
        return {place: sorted(numbers) for place, numbers in gaps.items() if numbers}

    def assert_complete(self):
        deadline = time.monotonic() + 2 * bridge.PATIENCE
        while gaps := self.missing():
            self.assertLess(time.monotonic(), deadline, "\n".join([f"missing: {gaps}", *self.lines("host.log")[-60:]]))
        for group in GROUPS:
            for body, _ in self.arrived[self.queue("windows", group)] + self.arrived[self.queue("queue_windows", group)]:
                self.assertEqual((body["n"] % WINDOW_SECONDS, body["count"]), (0, min(WINDOW_SECONDS, self.sent - body["n"])), body)
            for body, properties in self.arrived[self.queue("answers", group)]:
                self.assertEqual(properties.correlation_id, str(body["n"]))

    def test_hosts_without_disks_lose_nothing(self):
        hosts = [self.add_host(name, self.definitions, replicas=3) for name in "abc"]
        for kill in range(KILLS):
            self.wait_for_takeover(hosts)
            if kill == KILLS // 3:
                self.feed()
                with self.postgres.down("kill"):
                    self.feed(with_rows=False)
            if kill == 2 * KILLS // 3:
                self.freeze_busiest(hosts)
            self.feed()
            victim = hosts[kill % len(hosts)]
            self.destroy(victim)
            self.restart(victim)
        self.wait_for_takeover(hosts)
        self.until(self.are_events_acknowledged)
        closing_time = self.sent + WINDOW_SECONDS + LATENESS
        self.add_events([closing_time, closing_time + 1])  # one event alone does not make event time leap
        self.assert_complete()
        results = [(queue, body["n"]) for queue, messages in self.arrived.items() for body, _ in messages]
        distinct = len(set(results))
        print(f"{len(self.definitions)} routes, {KILLS} kills, {self.sent} messages for each route")
        print(f"{distinct} distinct results, {len(results) - distinct} duplicates")


if __name__ == "__main__":
    bridge.main()
