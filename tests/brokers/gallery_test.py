"""Each example of the gallery, as it stands there: its tests, its drawing, and a run against servers."""
import contextlib
import functools
import hmac
import json
import os
import shutil
import subprocess
import sys
from unittest import mock

import amqp1_servers
import bridge
import databases
import ibm_oracle
import jms
import mqi
import servers
import web
from routes import file, route

GALLERY = servers.HERE / "../../examples/gallery"


class Gallery(web.Case):
    @classmethod
    @functools.cache
    def up(cls, kind):
        server = cls.enterClassContext(kind.shared())
        os.environ[f"{(kind.script if kind.__module__ == 'databases' else kind.type).upper()}_URL"] = server.url()
        return server

    def example(self, *options, **environ):
        """That of the name of the test."""
        shutil.copytree(GALLERY / self.id().split(".test_")[-1].replace("_", "-"), self.folder, dirs_exist_ok=True)
        with mock.patch.dict(os.environ, POSTGRES_URL="", REDIS_URL=""):
            tested, drawn = self.bridge("test", "routes.yaml"), self.bridge("graph", "routes.yaml", "--format", "svg")
        self.assertEqual((tested.returncode, tested.stderr + drawn.stderr), (0, ""), tested.stdout)
        self.assertEqual(drawn.stdout, (self.folder / "routes.svg").read_text())
        self.enterContext(mock.patch.dict(os.environ, environ))  # the drawing shows the defaults
        running = self.start("run", "routes.yaml", *options)
        running.state = "state"
        return running

    def drained(self, *names):
        running = self.example("--drain")
        self.assert_ended(running)
        return [list(map(json.loads, self.lines(name))) for name in names]

    def service(self, source):
        self.until_state(self.host(r=route(source, {"static": {"body": "done ${gen:counter}"}})))

    def test_none_is_left_out(self):
        names = [one.name for one in GALLERY.iterdir() if (one / "README.md").exists()]
        self.assertEqual([hasattr(self, "test_" + name.replace("-", "_")) for name in names], [True] * 22)

    def test_etl_dead_letters(self):
        good, bad = self.drained("orders.jsonl", "rejected.jsonl")
        self.assertEqual(([(row["id"], row["total"]) for row in good], [row["payload"]["id"] for row in bad]), ([(1, 19.9), (4, 120)], ["3"]))

    def test_once_only(self):
        for _ in range(2):
            self.assertEqual([tuple(row.values()) for row in self.drained("notifications.jsonl")[0]], [("shop", 1), ("app", 1), ("shop", 2)])

    def test_anomaly_alerts(self):
        self.assertEqual([(row["sensor"], row["celsius"]) for row in self.drained("alerts.jsonl")[0]], [("fridge", 19)])

    def test_order_join(self):
        self.assertEqual(self.drained("ship.jsonl", "follow-up.jsonl"),
                         [[{"order": {"item": "book"}, "payment": {"amount": 20}}], [{"order": {"item": "lamp"}}]])

    def test_fan_out(self):
        kafka, rabbit, nats = map(self.up, (servers.Kafka, servers.Rabbit, servers.Nats))
        self.send(["1"], kafka.output("orders"))
        self.assertEqual(self.drained("archive.jsonl", "not-indexed.jsonl"), [[1], []])
        self.assertEqual(self.received(rabbit.input("billing")) + self.received(nats.input("search", subject="search.orders")), ["1", "1"])

    def test_request_gateway(self):
        self.service(self.up(servers.Rabbit).input("charges", create=True))
        caller = self.up(servers.Nats).output("gateway", subject="payments.charge", jetstream=False, request_reply=True)
        self.until_state(self.example(), name="payments")
        for payment in "aab":
            self.send([json.dumps({"payment_id": payment})], {"request": {"to": caller, "forward_to": file("out")}})
        self.assertEqual(self.lines(), ["done 0", "done 0", "done 1"])

    def test_webhook_to_kafka(self):
        kafka, body = self.up(servers.Kafka), b'{"repository":{"full_name":"acme/shop"}}'
        self.until_state(self.example(LISTEN=f"127.0.0.1:{self.port}"), name="webhooks")
        headers = {"x-github-event": "push", "x-hub-signature-256": "sha256=" + hmac.digest(b"example-secret", body, "sha256").hex()}
        self.assertEqual([self.post(one, headers, "/github").status for one in (body, body + b" ")], [202, 401])
        self.assertEqual([one["metadata"]["key"] for one in self.received(kafka.input("github-events"), "envelope_json")], ["acme/shop"])

    def test_rabbitmq_to_rest(self):
        answers = {"/orders/1": [503, 200], "/orders/2": [400]}
        service = self.stub(lambda h: h.reply(answers[h.path].pop(0)))
        self.send(['{"id":1}', '{"id":2}'], self.up(servers.Rabbit).output("placed-orders"))
        running = self.example("--drain", API_URL=service.url)
        self.assertEqual((running.end(), running.ledgers()["orders"]["delivered"]), (3, 1), running.text)
        self.assertEqual(["status 400" in one["error"] for one in self.dead_letters(running)], [True])

    def test_http_to_nats(self):
        nats = self.up(servers.Nats)
        self.until_state(self.example(LISTEN=f"127.0.0.1:{self.port}"), name="quotes")
        self.assertEqual(self.post(b"{}", {}, "/quote").status, 500)
        self.service(nats.input("prices", subject="prices.quote", jetstream=False))
        self.assertEqual(self.post(b"{}", {}, "/quote").body, b"done 0")

    def test_idempotent_load(self):
        loaded = self.up(servers.MongoDb).input("invoices", database="shop", consume="snapshot")
        self.send(['{"number":17,"total":"2.5"}'] * 2, self.up(servers.Kafka).output("invoices"))
        self.drained()
        self.assertEqual(list(map(json.loads, self.received(loaded))), [{"_id": "17", "number": "17", "total": 2.5, "currency": "EUR"}])

    def test_kafka_to_ibmmq(self):
        self.service(self.up(servers.QueueManager).input("TRANSFERS"))
        self.send(["TRANSFER"], self.up(servers.Kafka).output("transfers"))
        self.drained()
        self.assertEqual(self.received(self.up(servers.Kafka).input("transfer-results")), ["done 0"])

    def test_ibmmq_requeue(self):
        manager = self.up(servers.QueueManager)
        for queue in ("SYSTEM.DEAD.LETTER.QUEUE", "ORDERS"):
            manager.queue(queue)
        program = self.enterContext(contextlib.closing(mqi.Program()))
        header = ibm_oracle.shared().write_header("MQDLH", Reason=2053, DestQName="ORDERS", DestQMgrName="QM1", Format="MQSTR")
        program.put("SYSTEM.DEAD.LETTER.QUEUE", header + b"order", format=b"MQDEAD")
        self.assertEqual(self.drained("parked.jsonl"), [[]])
        self.assertEqual(program.get("ORDERS")["data"], b"order")

    def test_jms_to_kafka(self):
        self.up(amqp1_servers.Artemis)
        for topic in ("quotes", "quotes.replies"):
            self.prepare(topic, self.up(servers.Kafka))
        self.until_state(self.example(), name="requests")
        service = self.enterContext(subprocess.Popen([sys.executable, self.folder / "quote_service.py"]))
        self.addCleanup(service.kill)
        client = [*jms.JAVA, "-cp", amqp1_servers.JMS_CLASSPATH, self.folder / "QuoteClient.java"]
        self.assertEqual(subprocess.check_output(client, text=True, timeout=300), "quote-1: 5970 cents\n")

    def test_edge_spool(self):
        kafka, mqtt = self.up(servers.Kafka), self.up(servers.Mosquitto)
        with kafka.frozen():
            running = self.until_state(self.example(), name="collect")
            self.send("123", mqtt.output("sensors/hall"))
            self.until(lambda: self.status(running, "collect")["delivered"] == 3)
        self.until(lambda: self.status(running, "collect_buffer")["delivered"] == 3)
        self.assert_all(self.received(kafka.input("readings")), list("123"))

    def test_enrichment(self):
        nats = self.up(servers.Nats)
        self.send(['{"_id":"ada"}'], self.up(servers.MongoDb).output("customers", database="shop", format="raw"))
        self.send(['{"customer_id":"ada"}', '{"customer_id":"\\"bo"}'], nats.output("placed", subject="placed.orders"))
        self.assertEqual(self.drained("unknown-customers.jsonl"), [[{"customer_id": '"bo', "customer": None}]])
        self.assertEqual(self.received(nats.input("enriched", subject="enriched.orders")), ['{"customer_id":"ada","customer":{"_id":"ada"}}'])

    def create_table(self, *servers_to_prepare):
        readme = GALLERY / self.id().split(".test_")[-1].replace("_", "-") / "README.md"
        for server in servers_to_prepare:
            server.sql(readme.read_text().split("```sql")[1].split("```")[0])

    def use_aws(self, server):
        login = {"AWS_ACCESS_KEY_ID": server.login["access_key"], "AWS_SECRET_ACCESS_KEY": server.login["secret_key"]}
        self.enterContext(mock.patch.dict(os.environ, login, AWS_ENDPOINT_URL=server.url()))
        return server

    def test_outbox(self):
        postgres, kafka = self.up(databases.Postgres), self.up(servers.Kafka)
        self.create_table(postgres)
        postgres.sql("INSERT INTO outbox (topic, order_id, event) VALUES ('paid', '17', '{\"total\": 20}')")
        self.drained()
        self.assertEqual([(one["payload"], one["metadata"]["key"]) for one in self.received(kafka.input("shop-paid"), "envelope_json")], [({"total": 20}, "17")])
        self.assertEqual(postgres.sql("SELECT * FROM outbox"), [])

    def test_mirror_table(self):
        postgres, mirror = self.up(databases.Postgres), self.enterContext(databases.Sqlite())
        (self.folder / "mirror.db").symlink_to(mirror.folder / "data.db")
        self.create_table(postgres, mirror)
        for change in ("INSERT INTO customers VALUES (1, 'Ada'), (2, 'Bo')", "DELETE FROM customers WHERE id = 1"):
            postgres.sql(change)
            self.drained()
            self.assertEqual(mirror.sql("SELECT * FROM customers"), postgres.sql("SELECT * FROM customers"))

    def test_redis_workers(self):
        redis = self.up(databases.Redis)
        self.send(['{"mail":"a"}'] * 2, redis.output("signups"))
        self.drained()
        self.assertEqual(self.received(redis.input("welcome-mails")), ['{"mail":"a"}'])

    def test_sqs_to_table(self):
        postgres = self.up(databases.Postgres)
        self.create_table(postgres)
        self.send(['{"id":"a","amount":5,"via":"card"}'] * 2 + ['{"id":"b","amount":-1}'], self.use_aws(self.up(databases.Moto)).output("payments"))
        self.drained()
        self.assertEqual(postgres.sql("SELECT * FROM payments"), [("a", 5, {"via": "card"})])

    def test_ledger(self):
        import confluent_kafka

        postgres, kafka = self.up(databases.Postgres), self.up(servers.Kafka)
        self.create_table(postgres)
        self.send(['{"account":"ada","cents":500}'] * 2, kafka.output("postings"))
        self.drained()
        with contextlib.closing(confluent_kafka.Consumer({"bootstrap.servers": kafka.url(), "group.id": "ledger"})) as group:
            partitions = group.list_topics("postings").topics["postings"].partitions
            group.commit(offsets=[confluent_kafka.TopicPartition("postings", n, 0) for n in partitions], asynchronous=False)
        running = self.example("--drain")
        self.assertEqual((running.end(), running.ledgers()["ledger"]["received"]), (0, 2), running.text)
        self.assertEqual(postgres.sql("SELECT * FROM balances"), [("ada", 1000)])

    def test_kafka_archive(self):
        minio = self.use_aws(self.up(databases.Minio))
        self.send(["1", "2"], self.up(servers.Kafka).output("clicks"))
        running = self.example("--drain", BUCKET="bucket")
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.received(minio.input("clicks", format="envelope_json", compression="zstd")), ["1", "2"])

    def test_kafka_to_parquet(self):
        from parquet_oracles import pa, pq

        minio = self.use_aws(self.up(databases.Minio))
        self.send(['{"page":"home"}'], self.up(servers.Kafka).output("views"))
        running = self.example("--drain", BUCKET="bucket", KAFKA_URL=self.up(servers.Kafka).url())
        self.assertEqual(running.end(), 0, running.text)
        ((key, content),) = [item for item in minio.objects("views").items() if item[0].endswith(".parquet")]
        self.assertRegex(key, r"^year=\d{4}/month=\d\d/day=\d\d/part-kafka-views-")
        self.assertEqual(pq.read_table(pa.BufferReader(content)).to_pylist(), [{"page": "home", "price": None, "at": None}])


if __name__ == "__main__":
    bridge.main()
