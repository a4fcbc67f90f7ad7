"""The conformance suite on the database and cloud plugins, against their servers."""

import json
import subprocess

import bridge
import databases
from aws_stub import Stub

PATIENT = {"patience_ms": 20000}
PAYLOAD_ONLY = PATIENT | {"keeps_null": True, "keeps_metadata": False, "keeps_types": False}
TEXT_METADATA = PATIENT | {"keeps_id": True, "keeps_types": False}


class Kit(bridge.Case):
    def run_kit(self, plugin, subjects, least_passes, inapplicable=()):
        config = self.write("conformance.json", json.dumps(subjects))
        command = [bridge.BINARY, "conformance", bridge.PLUGINS / f"libmqb_{plugin}.so", "--config", config, "--limit", "90000"]
        done = subprocess.run(command, cwd=self.folder, env=bridge.environment(), stdout=subprocess.PIPE, text=True, check=False)
        print(done.stdout)
        failed = [line.split()[1] for line in done.stdout.splitlines() if line.startswith(("fail ", "crash ", "timeout "))]
        self.assertEqual((failed, done.returncode), (list(inapplicable), int(bool(inapplicable))))
        self.assertGreaterEqual(sum(line.startswith("pass") for line in done.stdout.splitlines()), least_passes)

    @staticmethod
    def endpoint(server, quirks):
        sides = {"consumer": server.input("${TOPIC}")[server.type], "publisher": server.output("${TOPIC}")[server.type]}
        return {"endpoint": server.type, "quirks": quirks} | sides

    @staticmethod
    def store(server):
        return {"store": server.url().split(":")[0], "config": {"url": server.url(), "table": "mqb_${TOPIC}"}, "quirks": PATIENT}

    def test_sqlx(self):
        for kind in (databases.Postgres, databases.MariaDb, databases.Sqlite):
            with self.subTest(kind.__name__), kind() as server:
                subject = self.endpoint(server, PAYLOAD_ONLY)
                subject["consumer"] |= {"poll_interval": "10ms"}
                self.run_kit("sqlx", [subject] + [self.store(server)] * server.has_socket, 30)

    def test_postgres_cdc(self):
        """The sqlx form, so that the suite can write to the captured table."""
        server = self.enterContext(databases.Postgres())
        quirks = PAYLOAD_ONLY | {
            "keeps_null": False,
            "keeps_empty": False,
            "keeps_binary": False,
            "json_payload": True,
            "consumer_first": True,
        }
        statements = "CREATE TABLE ${TOPIC} (n TEXT); CREATE PUBLICATION p${TOPIC} FOR TABLE ${TOPIC}"
        cleanup = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"
        subject = {
            "endpoint": "sqlx",
            "consumer": server.table("${TOPIC}", publication="p${TOPIC}", slot_name="${TOPIC}", checkpoint_store="${SCRATCH}/saved.json")[
                "sqlx"
            ],
            "publisher": server.table("${TOPIC}", columns="auto")["sqlx"],
            "prepare": {"command": f"psql -q -o /dev/null {server.url()} -c '{cleanup}' -c '{statements}'"},
            "quirks": quirks | {"payload": '{"n":"message-${N}"}'},
        }
        self.run_kit("sqlx", [subject], 30, ["sqlx/round_trip_large"])  # that case sends a JSON string, which is not a row

    def test_redis_streams(self):
        server = self.enterContext(databases.Redis())
        self.run_kit("redis_streams", [self.endpoint(server, TEXT_METADATA | {"keeps_null": True}), self.store(server)], 44)

    def test_redis_structures(self):
        server = self.enterContext(databases.Redis())
        quirks = PAYLOAD_ONLY | {"keeps_null": False}
        queue = {"url": server.url(), "list": "${TOPIC}"}
        channel = {"url": server.url(), "channel": "${TOPIC}"}
        subjects = [
            {"endpoint": "redis_list", "consumer": queue | {"redelivery_timeout": "5s"}, "publisher": queue, "quirks": quirks},
            {"endpoint": "redis_pubsub", "config": channel, "quirks": quirks | {"consumer_first": True}},
        ]
        self.run_kit("redis_streams", subjects, 44)

    def test_object_store(self):
        server = self.enterContext(databases.Minio())
        self.run_kit("object_store", [self.endpoint(server, TEXT_METADATA | {"keeps_repeated": False})], 30)

    def test_object_store_whole(self):
        server = self.enterContext(databases.Minio())
        config = server.output("${TOPIC}", format="whole", object_name="a")[server.type]
        self.run_kit("object_store", [{"endpoint": server.type, "sides": ["publisher"], "config": config}], 5)

    def test_azure_blob(self):
        import azurite

        server = self.enterContext(azurite.Azurite())
        self.run_kit("object_store", [self.endpoint(server, TEXT_METADATA | {"keeps_repeated": False})], 30)

    def test_aws(self):
        server = self.enterContext(databases.Moto())
        # The suite expects empty metadata values to survive, which SQS does not accept.
        quirks = PATIENT | {
            "keeps_metadata": False,
            "keeps_types": False,
            "keeps_empty": False,
            "keeps_order": False,
            "max_payload": 100000,
        }
        subject = self.endpoint(server, quirks)
        front = self.enterContext(Stub(lambda call: (server.create_queue(call.path[1:]), call.reply())))
        subject["prepare"] = {"command": f"curl -fsS --noproxy '*' {front.url}/${{TOPIC}}"}
        subject["publisher"]["binary_payload_mode"] = True
        subject["skip"] = {"kill_consumer": "it would wait 30 s for the queue's visibility timeout; the guarantee suite has kills"}
        self.run_kit("aws", [subject], 30)


if __name__ == "__main__":
    bridge.main()
