"""Kafka as the source."""

import confluent_kafka
import ends
import pair
from log_history import History


class KafkaLog(ends.KafkaSource):
    def input(self):
        """A dynamic member leaves at a stop, so that the group can be rewound."""
        return self.config("consumer", {}, topic=self.name, group_id=self.name)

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
