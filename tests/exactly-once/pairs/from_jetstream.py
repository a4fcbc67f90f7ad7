"""JetStream as the source."""

import pathlib
import re
import signal
import time

import ends
import pair
from ledger import Ledger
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

    def suspend(self):
        self.wait("a freeze without a lock", self.suspend_unless_locking)

    def suspend_unless_locking(self):
        """Each attempt to write takes a read lock first. A host that is frozen with it would hold up the other one."""
        super().suspend()
        inode = (self.sink.server.folder / "data.db").stat().st_ino
        descriptors = pathlib.Path(f"/proc/{self.host.process.pid}/fdinfo").iterdir()
        has_lock = any(re.search(rf"^lock:.*:{inode} ", entry.read_text(), re.MULTILINE) for entry in descriptors)
        if has_lock:
            self.host.process.send_signal(signal.SIGCONT)
        return not has_lock


class JetStreamHistory(History, pair.Harness):
    source_kind = JetStreamLog

    def test_a_wider_subject_stops_the_route_before_it_repeats_messages(self):
        self.prepare()
        self.deliver(20)
        self.options = {"input": self.source.config(stream=self.source.name, subject="*", group="wider")}
        self.launch("--drain")
        self.assertEqual(self.host.end(), 1, self.report())
        self.assertRegex(self.host.text, "another filter.*second route.*new exactly_once_scope")
        self.options = {}
        self.deliver(20)
        self.assertEqual(self.finish(), [])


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


class JetStreamLedger(Ledger, pair.Harness):
    source_kind = JetStreamLog
    first_position = "the stream now begins at sequence 191"

    def input(self):
        return self.source.config(stream=self.source.name)

    def test_a_work_queue_stops_the_route_and_keeps_its_messages(self):
        source = self.source
        source.settings["retention"] = "workqueue"
        source.recreate()
        self.lose_postings()
        self.send(10)
        self.assert_stops_before_writing("the stream now begins at sequence 201")
        self.assertEqual(source.run(source.streams().stream_info(source.name)).state.messages, 10)

    def test_a_new_consumer_keeps_the_identity_of_an_updated_stream(self):
        source = self.source
        self.deliver(20)
        self.wait("another second", lambda: int(time.time()) > source.created)
        source.crash_server()
        source.run(source.streams().update_stream(**source.settings | {"max_msgs": 100_000}))
        source.crash_server()
        self.input_options["group"] = "renamed"
        self.deliver(20)

    def test_a_user_who_may_not_create_the_consumer_does_not_delete_it(self):
        source = self.source
        self.deliver(20)
        self.sink.back_up()
        denied = f'["$JS.API.CONSUMER.DURABLE.CREATE.{source.name}.*", "$JS.API.CONSUMER.CREATE.{source.name}.>"]'
        config = source.server.folder / "extra.conf"
        with source.offline():
            config.write_text(config.read_text().replace('"denied.*"', denied))
        self.deliver(20)
        self.assertNotIn("Violation", self.host.text)
        self.sink.restore()
        self.assert_stops_before_writing("may not delete and create .* at sequence 21")
        self.assertEqual(len(source.run(source.streams().consumers_info(source.name))), 1)
