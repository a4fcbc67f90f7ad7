"""Our capture beside Debezium's MongoDB connector, and our output behind it."""

import json

import bridge
import debezium
import mongodb_workload as workload
import pymongo
import servers
from routes import Case


def comparable(key, value, headers):
    """Without the differences that the plugin's README lists."""
    record = json.loads(value) if value else None
    if record:
        event = record.get("payload", record)
        source = event["source"]
        event["ts_ms"] = source["version"] = None
        source["snapshot"] = {None: "false", "last": "true"}.get(source["snapshot"], source["snapshot"])
        if event["op"] == "r":
            source.update(ts_ms=None, ts_us=None, ts_ns=None)
    return key, record, {name: name.endswith("runId") or text for name, text in headers.items() if name.startswith("__debezium")}


class Debezium(Case):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDbChanges())
        cls.kafka = cls.enterClassContext(servers.Kafka())
        cls.connect = cls.enterClassContext(debezium.Connect(cls.kafka))
        cls.database = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), w="majority")).d

    def compare(self, has_schemas):
        collection, topic = self.database[self.name], f"shop.d.{self.name}"
        source = self.server.input(self.name, start="earliest", format="debezium", topic_prefix="shop", connect_schema=has_schemas)
        settings = {
            "connector.class": "io.debezium.connector.mongodb.MongoDbConnector",
            "mongodb.connection.string": f"mongodb://127.0.0.1:{self.server.port}/?replicaSet=tests",
            "collection.include.list": collection.full_name,
            "topic.prefix": "shop",
            "topic.creation.default.partitions": 1,
            "topic.creation.default.replication.factor": 1,
        }

        def theirs():
            return debezium.records(self.kafka, "shop").get(topic, [])

        workload.fill(collection)
        self.connect.add(self.name, settings | debezium.converters(has_schemas))
        self.addCleanup(self.connect.remove, self.name)
        ours = self.received(source, "envelope_text")
        self.connect.until(lambda: len(theirs()) >= len(ours))
        workload.change(collection)
        ours += self.received(source, "envelope_text")
        self.connect.until(lambda: r"\"end\"" in theirs()[-1]["key"])

        for line, record in zip(ours, theirs(), strict=True):
            self.assertEqual(line["metadata"]["cdc.topic"], topic)
            wanted = comparable(record["key"], record["value"], record["headers"])
            self.assertEqual(comparable(line["metadata"]["key"], line["payload"], line["metadata"]), wanted)
        self.drain(self.kafka.input(topic), self.server.output(self.name + "_copy", format="debezium", mirror=True))
        self.assertEqual(workload.contents(self.database[self.name + "_copy"]), workload.contents(collection))

    def test_events_without_schemas_equal_those_of_debezium_and_are_applied(self):
        self.compare(has_schemas=False)

    def test_events_with_schemas_equal_those_of_debezium_and_are_applied(self):
        self.compare(has_schemas=True)


if __name__ == "__main__":
    bridge.main()
