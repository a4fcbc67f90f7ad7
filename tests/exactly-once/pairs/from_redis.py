"""Redis Streams as the source."""

import ends
import pair
from adapters import redis_streams
from ledger import Ledger
from log_history import History


class RedisLog(redis_streams.Stream):
    def input(self):
        return {"redis_streams": super().input()["redis_streams"] | {"group": "g", "redelivery_timeout": "2s"}}

    def rewind(self):
        self.client.xgroup_setid(self.name, "g", "0")


class NumberedRedisLog(RedisLog):
    """Its ids count the entries, so they repeat in a recreated or restored stream."""

    def write(self, payloads):
        pipeline = self.client.pipeline()
        for payload in payloads:
            pipeline.xadd(self.name, {"payload": payload}, id="1-*")
        pipeline.execute()


class RedisToPostgres(pair.Pair):
    source_kind = RedisLog
    output_kind = ends.PostgresOutput


class RedisHistory(History, pair.Harness):
    source_kind = NumberedRedisLog

    def test_a_restored_stream_that_grows_later_stops_the_route(self):
        self.restore_older_log()
        self.drain()
        self.send(10)
        self.assert_stops_until_scope_changes()

    def test_the_error_counts_the_entries_that_were_skipped_between_samples(self):
        self.restore_older_log()
        self.host_name = "second"
        self.deliver(3)
        self.send(77)
        self.launch("--drain")
        self.assertNotEqual(self.host.end(), 0, self.report())
        self.assertIn("Up to 3 new messages were skipped before, from position 1-20;", self.host.text)
        self.source.client.xgroup_setid(self.source.name, "g", "1-19")
        self.scope = "restored"
        self.drain()
        self.assertEqual(self.finish(), [])

    def test_generated_ids_continue_after_a_restore(self):
        self.restore_older_log()
        self.source.write = super(NumberedRedisLog, self.source).write
        self.deliver(80)
        self.assertEqual(self.finish(), [])


class RedisLedger(Ledger, pair.Harness):
    source_kind = RedisLog
    first_position = "the stream now begins at the entry"

    def input(self):
        return {"redis_streams": {"url": self.source.server.url(), "stream": self.source.name, "group": "g"}}

    def test_pending_entries_follow_the_lost_ones(self):
        self.input_options |= {"consumer_name": "only"}
        self.lose_postings()
        self.send(20)
        self.source.client.xreadgroup("g", "only", {self.source.name: ">"})
        self.assert_drain_is_exact(has_loss=True)
        self.assertEqual(self.host.ledgers()["r"]["received"], 120)
