"""JetStream as the source."""

import time

import ends
import pair
from log_history import History


class JetStreamLog(ends.JetStreamSource):
    def create(self):
        super().create()
        self.created = time.time()

    def recreate(self):
        self.cell.until(lambda: int(time.time()) > self.created)  # the resolution of a stream's identity
        super().recreate()

    def rewind(self):
        for consumer in self.run(self.streams().consumers_info(self.name)):
            self.run(self.streams().delete_consumer(self.name, consumer.name))


class SharedJetStream(ends.JetStreamSource):
    """Every second sequence has a subject that the input does not read."""

    def create(self):
        super().create()
        self.run(self.streams().update_stream(**self.settings | {"subjects": [self.name, f"other.{self.name}"]}))

    def write(self, payloads):
        streams = self.streams()

        async def publish():
            for payload in payloads:
                await streams.publish(f"other.{self.name}", b"")
                await streams.publish(self.name, payload.encode())

        self.run(publish())


class JetStreamToSqlite(pair.Pair):
    source_kind = SharedJetStream
    output_kind = ends.SqliteOutput


class JetStreamHistory(History, pair.Harness):
    source_kind = JetStreamLog


class JetStreamUpdate(pair.Harness):
    source_kind = JetStreamLog
    output_kind = ends.PostgresOutput

    def test_an_updated_stream_keeps_its_identity_through_a_restart(self):
        """NATS 2.9 then reports the time of its previous start as the creation time."""
        self.prepare()
        source = self.source
        self.wait("another second", lambda: int(time.time()) > source.created)
        source.crash_server()
        source.run(source.streams().update_stream(**source.settings | {"max_msgs": 100_000}))
        self.run_route()
        self.interrupt(1, "commit", self.host.process.kill)
        self.host.end()
        source.crash_server()
        self.run_route()
        self.send(10)
        self.assertEqual(self.finish(), [])


class JetStreamHistoryInKafka(JetStreamHistory):
    output_kind = ends.KafkaOutput
    test_the_stored_positions_of_filtering_replicas_shrink = None  # it reads an SQL table
