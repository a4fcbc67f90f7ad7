"""Kafka as the source."""

import json

import bridge
import confluent_kafka
import ends
import pair
from ledger import Ledger
from log_history import History


class KafkaLog(ends.KafkaSource):
    def input(self):
        """A dynamic member leaves at a stop, so that the group can be rewound."""
        return self.config("consumer", {}, topic=self.name, group=self.name)

    def rewind(self):
        consumer = confluent_kafka.Consumer(self.settings | {"group.id": self.name})
        offsets = [confluent_kafka.TopicPartition(self.name, number, 0) for number in range(self.partitions)]
        consumer.commit(offsets=offsets, asynchronous=False)
        consumer.close()


class KafkaToMariaDb(pair.Pair):
    source_kind = ends.KafkaSource
    output_kind = ends.MariaDbOutput


class KafkaHistory(History, pair.Harness):
    source_kind = KafkaLog


class KafkaMetadataLimit(pair.Harness):
    source_kind = KafkaLog
    output_kind = ends.SqliteOutput

    def assert_drain_commits(self):
        self.send(20)
        self.drain()
        self.assertNotIn("were not committed", self.host.text)
        self.assert_delivered(self.host.ledgers()["r"], 20)

    def test_offsets_are_committed_if_the_broker_refuses_their_marks(self):
        self.prepare()
        self.assert_drain_commits()
        with self.source.offline(), open(self.source.server.folder / "extra.conf", "a") as config:
            config.write("offset.metadata.max.bytes=20\n")
        self.assert_drain_commits()
        self.assert_drain_commits()


class KafkaPostings(KafkaLog):
    def expire(self):
        self.server.delete_records(self.name, 70)

    def compact(self):
        admin = confluent_kafka.admin.AdminClient(self.settings)
        settings = {"cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"}
        topic = confluent_kafka.admin.ConfigResource("topic", self.name, settings)
        admin.alter_configs([topic])[topic].result()

    def has_offset(self, offset):
        consumer = confluent_kafka.Consumer(self.settings | {"group.id": "test", "enable.auto.commit": False})
        consumer.assign([confluent_kafka.TopicPartition(self.name, 0, offset)])
        record = consumer.poll(bridge.PATIENCE)
        consumer.close()
        return record.offset() == offset


class KafkaLedger(Ledger, pair.Harness):
    source_kind = KafkaPostings
    first_position = "/0 now begins at offset 70"

    def input(self):
        return {"kafka": {"url": self.source.server.url(), "topic": self.source.name, "group": self.source.name}}

    def test_compaction_and_transaction_markers_are_no_gap(self):
        producer = confluent_kafka.Producer(self.source.settings | {"transactional.id": self.source.name})
        producer.init_transactions(bridge.PATIENCE)
        filtered = json.dumps({"account": "a0", "cents": 0})

        def transact(payloads, finish=producer.commit_transaction):
            producer.begin_transaction()
            for payload in payloads:
                producer.produce(self.source.name, payload, key=payload, partition=0)
            producer.flush(bridge.PATIENCE)
            finish(bridge.PATIENCE)

        def is_compacted():
            transact([filtered])
            return not self.source.has_offset(11)

        self.source.compact()
        transact(self.postings(10))
        self.assert_drain_is_exact()
        self.sink.back_up()
        transact([filtered, *self.postings(10)])
        transact([json.dumps({"account": "aborted", "cents": 1})], producer.abort_transaction)
        self.wait("the compaction", is_compacted)
        transact(self.postings(10))
        self.assert_drain_is_exact()
        self.sink.restore()
        self.assert_drain_is_exact(has_loss=True)

    def test_a_host_without_state_learns_of_the_loss_when_it_gets_the_partition(self):
        self.lose_postings()
        self.send(20)
        self.host_name = "second"
        self.input_options["topic"] = f"^{self.source.name}.*"
        self.launch()
        self.settle()
        self.stop()
        self.assertEqual(self.sink.read(), self.balances)
