"""Runs each page of the manual's parts Start and Tasks on real servers. Arguments that end in .md select pages.

A page without servers runs again with its advice applied. With the argument `advice`, every page runs only in that form.
"""

import json
import pathlib
import sys

import bridge
import confluent_kafka
import databases
import page_runner
import servers
from page_runner import ROOT, page_advice, page_blocks

# Pages use the same names for topics and tables, so each gets new servers.
SERVERS = {
    "kafka": ("9092", servers.Kafka),
    "kafka2": ("9093", servers.Kafka),
    "rabbitmq": ("5672", servers.Rabbit),
    "nats": ("4222", servers.Nats),
    "mqtt": ("1883", servers.Mosquitto),
    "mongodb": ("27017", servers.MongoDb),
    "postgres": ("5432", databases.Postgres),
    "s3": ("9000", databases.Minio),
}


def await_producer_ids(port):
    """A new broker refuses its first request for a producer id, which the client logs as a warning."""
    producer = confluent_kafka.Producer({"bootstrap.servers": f"127.0.0.1:{port}", "transactional.id": "manual"})
    producer.init_transactions(bridge.PATIENCE)


class Pages(page_runner.Case):
    def start_server(self, name):
        printed_port, kind = SERVERS[name]
        server = self.enterContext(kind())
        self.ports[printed_port] = server.port
        if kind is servers.Kafka:
            await_producer_ids(server.port)
        elif kind is databases.Postgres:
            [(rules,)] = server.sql("CREATE USER app SUPERUSER", "CREATE DATABASE shop OWNER app", "SHOW hba_file")
            with server.down():
                pathlib.Path(rules).write_text("host all,replication all 127.0.0.1/32 trust\n")
        elif kind is databases.Minio:
            server.client("s3").create_bucket(Bucket="archive")
            self.environment |= {"AWS_ACCESS_KEY_ID": server.login["access_key"], "AWS_SECRET_ACCESS_KEY": server.login["secret_key"]}

    def run_page(self, page):
        path = page.path
        if test := page.markers.get("run by"):
            self.assertIn(path.name, (ROOT / test).read_text(), f"{test} does not read {path}")
            return
        for name in page.markers.get("servers", "").split():
            self.start_server(name)
        self.follow(page)
        if path.name == "getting-started.md":
            self.assert_quiet_bridge()
        elif path.name == "test-a-route.md":
            self.assertIn("1 passed, 0 failed", self.printed_by("mqbridge test"))

    def assert_quiet_bridge(self):
        self.assertIn("at least once", self.printed_by("check bridge.yaml"))
        self.assertNotIn("warning", self.printed_by("check bridge.yaml") + self.printed_by("amqp://"))
        self.assertEqual(json.loads(self.shell("mqbridge dlq list --json").stdout), [])


def main():
    pages = [pathlib.Path(word).resolve() for word in sys.argv if word.endswith(".md")]
    only_advice = "advice" in sys.argv
    sys.argv = [word for word in sys.argv if not word.endswith(".md") and word != "advice"]
    for part in () if pages else ("Start", "Tasks"):
        listed = [page for page in page_blocks.pages_of_part(part) if page.is_relative_to(ROOT / "docs")]
        assert listed, f"docs/README.md lists no page under {part}"
        pages += listed
    for page in map(page_blocks.parse_page, pages):
        name = "test_" + page.path.stem.replace("-", "_")
        if not only_advice:
            setattr(Pages, name, lambda self, page=page: self.run_page(page))
        if (only_advice or "servers" not in page.markers) and (advised := page_advice.with_advice(page)):
            setattr(Pages, name + "_with_its_advice", lambda self, page=advised: self.run_page(page))
    bridge.main()


if __name__ == "__main__":
    main()
