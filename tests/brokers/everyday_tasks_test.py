"""Twelve everyday tasks. Each route has only the options that its task names, so these tests measure the defaults."""

import base64
import contextlib
import functools
import json
import socket
import ssl
import time
import unittest
import urllib.error
import urllib.request

import bridge
import confluent_kafka
import confluent_kafka.admin
import databases
import mirroring
import paho.mqtt.publish
import pika
import servers
import web

ORDERS = [{"id": 1, "total": 20}, {"id": 2, "total": 300}, {"id": 3, "total": 40}]


@functools.cache
def server(kind):
    """Runs from its first use until the end of the suite."""
    return unittest.enterModuleContext(kind.shared())


def parsed(texts):
    return [json.loads(text) for text in texts]


class EverydayTasks(web.Case):
    def define(self, source, target, *steps, **settings):
        route = {"input": source, "output": target} | ({"steps": steps} if steps else {})
        self.write("routes.json", json.dumps({"routes": {self.name: route}} | settings))
        self.command("check", "--strict")

    def command(self, *words):
        done = self.bridge(*words, "routes.json")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assert_quiet(done.stderr)
        return done.stdout

    def run_to_end(self):
        return self.command("run", "--drain", "--strict")

    @contextlib.contextmanager
    def running(self, expected_warning=None):
        host = self.start("run", "routes.json")
        host.state = "state"
        yield self.until_state(host, name=self.name)
        self.stop(host)
        self.assert_quiet(host.text, expected_warning)

    def assert_quiet(self, log, expected_warning=None):
        for line in log.splitlines():
            if not expected_warning or expected_warning not in line:
                self.assertNotRegex(line, r"\b(warn|warning|error)\b", log)

    def topic(self):
        return {"kafka": {"url": server(servers.Kafka).url(), "topic": self.name}}

    def produce(self, rows, key=None):
        options = {"bootstrap.servers": server(servers.Kafka).url()}
        admin = confluent_kafka.admin.AdminClient(options)
        admin.create_topics([confluent_kafka.admin.NewTopic(self.name, 1, 1)])[self.name].result(bridge.PATIENCE)
        producer = confluent_kafka.Producer(options)
        for row in rows:
            producer.produce(self.name, json.dumps(row), key)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def records(self):
        """Everything that the topic holds now."""
        options = {"bootstrap.servers": server(servers.Kafka).url(), "group.id": f"{self.name}-test", "enable.auto.commit": False}
        with contextlib.closing(confluent_kafka.Consumer(options)) as consumer:
            numbers = consumer.list_topics(self.name, bridge.PATIENCE).topics[self.name].partitions
            partitions = [confluent_kafka.TopicPartition(self.name, number, 0) for number in numbers]
            count = sum(mirroring.end_offset(consumer, one) for one in partitions)
            consumer.assign(partitions)
            return consumer.consume(count, bridge.PATIENCE)

    def queue_with(self, rows):
        url = server(servers.Rabbit).url()
        with pika.BlockingConnection(pika.URLParameters(url)) as link:
            channel = link.channel()
            channel.confirm_delivery()
            channel.queue_declare(self.name, durable=True)
            for row in rows:
                channel.basic_publish("", self.name, json.dumps(row))
        return {"amqp": {"url": url, "queue": self.name}}

    def until_delivered(self, host, count):
        self.until(lambda: self.status(host, self.name).get("delivered", 0) >= count)

    def webhook_status(self, row, token, tls=None):
        origin = "https://localhost" if tls else "http://127.0.0.1"
        request = urllib.request.Request(f"{origin}:{self.port}/", json.dumps(row).encode(), {"authorization": f"Bearer {token}"})
        try:
            response = urllib.request.urlopen(request, timeout=bridge.PATIENCE, context=tls)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            return response.status

    def test_write_lines_to_a_topic_and_print_it(self):
        self.write("in.txt", "one\ntwo\nthree\n")
        self.define({"file": {"path": "in.txt"}}, self.topic())
        self.run_to_end()
        topic = self.topic()
        self.name += "_print"
        self.define(topic, {"stdout": {}})
        self.assertCountEqual(self.run_to_end().splitlines(), ["one", "two", "three"])

    def test_print_a_generated_message_each_second(self):
        self.define({"timer": {"interval": "1s", "body": "hello"}}, {"stdout": {}})
        printed = bytearray()
        with self.running() as host:
            host.on_output = printed.extend
            host.wait_until(lambda: printed.count(b"\n") >= 2)
        self.assertRegex(printed.decode(), r"\A(hello\n){2,}\Z")

    def test_follow_access_logs_into_kafka(self):
        lines = [f'127.0.0.1 - - "GET /{n} HTTP/1.1" 200' for n in range(4)]
        self.append(lines[:1], "access-a.log")
        self.define({"file": {"path": "access-*.log"}}, self.topic())
        with self.running() as host:
            self.until_delivered(host, 1)
            self.append(lines[1:2], "access-a.log")
            self.append(lines[2:3], "access-b.log")
            self.until_delivered(host, 3)
        self.append(lines[3:], "access-a.log")
        self.run_to_end()
        self.assertCountEqual([one.value().decode() for one in self.records()], lines)

    def test_webhook_with_a_token_to_jetstream(self):
        nats = server(servers.Nats)
        self.define(
            {"http": {"listen": f"127.0.0.1:{self.port}", "token": "sesame"}},
            {"nats": {"url": nats.url(), "stream": "hooks", "subject": "hooks.new"}},
        )
        with self.running():
            self.assertEqual(self.webhook_status(ORDERS[0], "wrong"), 401)
            self.assertEqual(self.webhook_status(ORDERS[1], "sesame"), 202)
        with socket.create_connection(("127.0.0.1", nats.port), bridge.PATIENCE) as link, link.makefile("rb") as lines:
            link.sendall(b'CONNECT {}\r\nSUB me 1\r\nPUB $JS.API.STREAM.MSG.GET.hooks me 9\r\n{"seq":1}\r\n')
            first = json.loads(next(line for line in lines if line.startswith(b"{")))["message"]
        self.assertEqual((first["subject"], json.loads(base64.b64decode(first["data"]))), ("hooks.new", ORDERS[1]))

    def test_upsert_a_topic_into_postgres(self):
        postgres = server(databases.Postgres)
        postgres.sql("CREATE TABLE totals (id int PRIMARY KEY, total int)")
        self.produce([*ORDERS, {"id": 1, "total": 25}])
        self.define(self.topic(), {"postgres": {"url": postgres.url(), "table": "totals", "key": "id"}})
        self.run_to_end()
        self.assertEqual(postgres.sql("SELECT * FROM totals ORDER BY id"), [(1, 25), (2, 300), (3, 40)])

    def test_capture_a_table_to_kafka(self):
        postgres = server(databases.Postgres)
        postgres.sql("CREATE TABLE orders (id int PRIMARY KEY, total int)", "INSERT INTO orders VALUES (1, 20), (2, 300), (3, 40)")
        self.define({"postgres_cdc": {"url": postgres.url(), "tables": ["orders"]}}, self.topic())
        with self.running() as host:
            self.until_delivered(host, 3)
            postgres.sql("UPDATE orders SET total = 25 WHERE id = 1")
            self.until_delivered(host, 4)
        by_key = {}
        for one in self.records():
            by_key.setdefault(one.key(), []).append(json.loads(one.value()))
        self.assertCountEqual(by_key.values(), [[ORDERS[0], {"id": 1, "total": 25}], [ORDERS[1]], [ORDERS[2]]])

    def test_mqtt_to_a_table_with_a_part_of_the_topic(self):
        mqtt, postgres = server(servers.Mosquitto), server(databases.Postgres)
        postgres.sql("CREATE TABLE readings (sensor text, celsius float)")
        self.define(
            {"mqtt": {"url": mqtt.url(), "topic": "sensors/+/temp"}},
            {"postgres": {"url": postgres.url(), "table": "readings"}},
            {"transform": '{sensor: split(meta["mqb.src.mqtt_topic"], "/")[1], celsius: celsius}'},
        )
        with self.running() as host:
            paho.mqtt.publish.single("sensors/attic/temp", '{"celsius":21.5}', qos=1, hostname="127.0.0.1", port=mqtt.port)
            self.until_delivered(host, 1)
        self.assertEqual(postgres.sql("SELECT * FROM readings"), [("attic", 21.5)])

    def test_queue_to_an_api_with_a_rate_limit_retries_and_replay(self):
        rows = [{"id": n} for n in range(21)]
        failing = rows[5]
        api = self.stub(lambda call: call.reply(500 if json.loads(call.seen.body) == failing else 200))
        self.define(
            self.queue_with(rows), {"http": {"url": api.url}}, {"limiter": {"messages_per_second": 10}}, {"retry": {"max_attempts": 3}}
        )
        began = time.monotonic()
        with self.running(expected_warning="status 500") as host:
            self.until_delivered(host, 20)
            self.until(lambda: self.dead_letters(host))
            before_replay = parsed(api.bodies())
            self.assertCountEqual([row for row in before_replay if row != failing], [row for row in rows if row != failing])
            self.assertGreaterEqual(before_replay.count(failing), 3)  # a failure without a success beside it uses no attempt
            for n, request in enumerate(one for one in api.requests if json.loads(one.body) != failing):
                self.assertGreaterEqual(request.at - began, (n - 1) / 10)
            api.script = web.Handler.reply
            self.command("dlq", "replay", "--route", self.name)
            self.until(lambda: not self.dead_letters(host))
        self.assertEqual(parsed(api.bodies()[len(before_replay) :]), [failing])

    def test_archive_a_topic_in_s3(self):
        minio = server(databases.Minio)
        self.produce(ORDERS)
        self.define(self.topic(), {"s3": {"url": "s3://bucket/archive/", "format": "jsonl"} | minio.service_options()})
        self.run_to_end()
        self.assertCountEqual(parsed(b"".join(minio.objects("archive").values()).splitlines()), ORDERS)

    def test_an_archive_of_a_topic_must_say_whether_it_keeps_keys(self):
        route = {"input": self.topic(), "output": {"object_store": {"url": f"file://{self.folder}/archive/"}}}
        self.write("routes.json", json.dumps({"routes": {"r": route}}))
        done = self.bridge("check", "routes.json")
        self.assertEqual((done.returncode, "write envelope to keep the keys" in done.stderr), (2, True), done.stderr)

    def test_route_by_content_with_a_copy_in_a_file(self):
        redis = server(databases.Redis)
        large, small = ({"redis": {"url": redis.url(), "stream": name}} for name in ("large", "small"))
        switch = {"switch": {"when": [{"if": "total > 100", "to": large}], "default": small}}
        self.define(self.queue_with(ORDERS), {"fanout": [switch, {"file": {"path": "copy.jsonl"}}]})
        self.run_to_end()
        self.assertEqual(parsed(self.lines("copy.jsonl")), ORDERS)
        for stream, wanted in (("large", [ORDERS[1]]), ("small", [ORDERS[0], ORDERS[2]])):
            self.assertEqual(parsed(fields[b"payload"] for _, fields in redis.command("XRANGE", stream, "-", "+")), wanted)

    def test_deduplicate_and_enrich_over_http(self):
        api = self.stub(lambda call: call.reply(200, json.dumps({"path": call.path}).encode()))
        self.define(
            self.queue_with(ORDERS * 2),
            {"file": {"path": "out.jsonl"}},
            {"deduplication": {"key": "${payload:id}", "ttl": "1h", "store": "./seen"}},
            {"lookup": {"from": {"http": {"url": api.url + "/details/${payload:id}"}}, "into": "details"}},
        )
        self.run_to_end()
        self.assertEqual(parsed(self.lines("out.jsonl")), [row | {"details": {"path": f"/details/{row['id']}"}} for row in ORDERS])
        self.assertEqual([(one.method, one.body) for one in api.requests], [("GET", b"")] * 3)

    def test_tls_secrets_metrics_json_logs_and_a_route_test(self):
        servers.make_certificates(self.folder)
        secret = self.write("token", "sesame\n")
        metrics = f"127.0.0.1:{servers.free_port()}"
        tls = {"cert_file": "server.pem", "key_file": "server.key"}
        self.define(
            {"http": {"listen": f"127.0.0.1:{self.port}", "token": f"${{file:{secret}}}", "tls": tls}},
            {"file": {"path": "out.jsonl"}},
            metrics_addr=metrics,
            log={"format": "json"},
            tests=[{"name": "an order", "input": [{"payload": ORDERS[0]}], "expect": {"sent": {"output": [{"payload": ORDERS[0]}]}}}],
        )
        self.assertIn("1 passed", self.command("test"))
        with self.running() as host:
            self.assertEqual(self.webhook_status(ORDERS[0], "sesame", ssl.create_default_context(cafile=self.folder / "ca.pem")), 202)
            self.until_delivered(host, 1)
            with urllib.request.urlopen(f"http://{metrics}/metrics", timeout=bridge.PATIENCE) as page:
                self.assertRegex(page.read().decode(), rf'(?m)^(?=.*delivered).*route="{self.name}".* 1$')
        self.assertEqual(parsed(self.lines("out.jsonl")), ORDERS[:1])
        self.assertEqual({line["level"].lower() for line in parsed(host.text.splitlines())}, {"info"})
        self.assertNotIn("sesame", host.text)


if __name__ == "__main__":
    bridge.main()
