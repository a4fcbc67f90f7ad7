"""kafka against Apache Kafka."""
import base64
import datetime
import json
import os
import time
from unittest import mock

import confluent_kafka as kafka
from confluent_kafka import admin

import bridge
import bridging
import contract
import proxy
import routes
import servers
from routes import LONG, file, numbers, route


class Kafka(contract.Contract, routes.Case):
    forbidden_values = ("a b", "a/b", "é")

    @classmethod
    def setUpClass(cls):
        cls.proxy = cls.enterClassContext(proxy.Proxy())
        cls.server = cls.enterClassContext(servers.Kafka("group.min.session.timeout.ms=1000").also_behind(cls.proxy))
        cls.client = {"bootstrap.servers": cls.server.url(), "log_level": 0}

    def subscriber(self, number):
        return self.server.input(self.name, group=f"{self.name}-{number}")

    def until_subscribed(self, responders, names):
        for name in names:
            self.assertTrue(responders.wait_for(f"{name}.*partitions assigned"))

    def administer(self, what, *items):
        client = admin.AdminClient(self.client)
        for answer in getattr(client, what)(list(items)).values():
            answer.result(bridge.PATIENCE)

    def topic(self, suffix="", partitions=1, **config):
        self.administer("create_topics", admin.NewTopic(self.name + suffix, partitions, 1, config={k.replace("_", "."): v for k, v in config.items()}))
        self.until(lambda: self.name + suffix in admin.AdminClient(self.client).list_topics(timeout=10).topics)
        return self.name + suffix

    def produce(self, records, **config):
        producer = kafka.Producer(self.client | config)
        for record in records:
            producer.produce(self.name, **record if isinstance(record, dict) else {"value": record})
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def reader(self):
        consumer = kafka.Consumer(self.client | {"group.id": self.name, "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10})
        self.addCleanup(consumer.close)
        return consumer

    def records(self, topic):
        consumer, found = self.reader(), []
        consumer.assign([kafka.TopicPartition(topic, 0, 0)])
        while not (one := consumer.poll(bridge.PATIENCE)).error():
            found.append((one.key(), one.value(), one.timestamp(), one.headers()))
        return found

    def committed(self):
        return self.reader().committed([kafka.TopicPartition(self.name, 0)], bridge.PATIENCE)[0].offset

    def stop_competitor(self, running):
        """A commit that crosses a rebalance is refused for its generation: then messages go back, which the exit code says."""
        running.process.terminate()
        code, ledger = running.end(), running.ledgers()["r"]
        self.assertEqual((code, ledger["state"]), (int(ledger["returned"] > 0), "stopped"), running.text)

    def test_C001_a_rebalance_loses_nothing_of_a_batch_that_is_being_collected(self):
        window, sent = {"steps": [{"buffer": {"max_messages": 10000, "every": "5s" if LONG else "1s"}}]}, []

        def grows(name):
            size = len(self.lines(name))
            self.until(lambda: sent.extend(more := numbers(10, len(sent))) or self.append(more) and len(self.lines(name)) > size)

        self.until_state(self.host(r=route(self.append([]), self.server.output(self.name, partitions=8))))
        hosts = []
        for name in "ab":
            hosts.append(self.host(r=route(self.server.input(self.name), file(name) | window, send_window=1000)))
            grows(name)
        self.stop_competitor(hosts[1])
        grows("a")
        self.until(lambda: len(set(self.lines("a", "b"))) == len(sent))
        self.stop_competitor(hosts[0])
        self.assertIn("partitions revoked: 4", hosts[0].text)
        self.assert_all(self.lines("a", "b"), sent, most_repeats=len(sent) // 2)

    def test_a_first_batch_that_fails_is_not_confirmed_by_the_success_of_the_second(self):
        topic, refused = self.topic().encode(), []

        def refuse_once(data):
            """The broker answers as it does for a partition that it is still creating."""
            if b"first record" not in data or refused:
                return data
            refused.append(data)
            return data.replace(topic, topic.upper(), 1)

        self.enterContext(mock.patch.multiple(self.proxy, rewrite=refuse_once, delay=0.05))
        options = [["batch.num.messages", "1"], ["compression.type", "none"]]
        self.send(["first record", "second record"], self.server.output(self.name, url=self.server.url(port=self.proxy.port), producer_options=options))
        self.assertEqual((len(refused), sorted(one[1] for one in self.records(self.name))), (1, [b"first record", b"second record"]))

    def test_C003_nothing_is_committed_past_a_message_that_fails(self):
        source = self.server.input(self.topic(), consumer_options=[["group.instance.id", "one"]])
        self.produce(numbers(10))
        target = {"switch": {"when": [{"if": "$root == 3", "to": self.scripted(*[{"answer": "again"}] * 1000)}], "default": file("out")}}
        running = self.host(r=route(source, target))
        self.until(lambda: len(self.sends()) > 4 and self.committed() >= 3)
        running.close()
        self.assertEqual((len(self.lines()), self.committed()), (9, 3))
        self.assertEqual(self.received(source), numbers(7, 3))

    def test_C007_C009_null_empty_binary_and_repeated_stay_bit_for_bit(self):
        source = self.server.input(self.topic())
        headers = [("h", b"1"), ("h", b"2"), ("bin", b"\xff\xfe\0A"), ("empty", b""), ("nul", None), ("key", b"no key"), ("mqb.error", b"none")]
        self.produce([{"key": k, "value": v} for k, v in [("a", None), ("b", b""), ("c", "null"), (None, "x"), (b"", "y")]]
                     + [{"key": b"\0\0\0\0\7\xff", "value": b"\0\1\2", "headers": headers}])
        self.drain(source, {"fanout": [self.server.output(self.topic("-out")), file("envelopes", format="envelope")]})
        wanted = self.records(self.name)
        self.assertEqual((len(wanted), wanted[5][3]), (6, headers))
        self.assertEqual(self.records(self.name + "-out"), wanted)
        self.drain(file("envelopes", format="envelope"), self.server.output(self.topic("-back")))
        self.assertEqual([one[:3] for one in self.records(self.name + "-back")], [one[:3] for one in wanted])

    def test_a_record_with_more_headers_than_a_message_takes_is_a_dead_letter(self):
        source = self.server.input(self.topic())
        self.produce([{"value": "many", "headers": [("h", b"")] * 5000}, "behind it"])
        (letter,) = self.dead_letters(self.drain(source, file("out")))
        self.assertEqual((self.lines(), "more than 4080 headers" in letter["error"]), (["behind it"], True))

    def test_C010_a_record_that_is_too_large_fails_alone(self):
        lines = [f"{n:0100}" for n in range(9)]
        large = base64.b85encode(os.urandom(2400)).decode()
        for suffix, options in (("-known", []), ("-unknown", [["message.max.bytes", "100000"]])):
            with self.subTest(suffix):
                topic = self.topic(suffix, max_message_bytes="2000")
                target = self.server.output(topic, producer_options=[["linger.ms", "100"], *options])
                running = self.send(lines[:4] + [large] + lines[4:], target, max_deliveries=1)
                self.assertEqual([one[1].decode() for one in self.records(topic)], lines)
                (letter,) = self.dead_letters(running)
                self.assertRegex(letter["error"], "3000 bytes.*the limit is 2000")
                self.assertLessEqual(letter["attempts"], 3)

    def test_H10_the_error_names_the_option_that_lets_a_compressible_record_pass(self):
        topic, line = self.topic(max_message_bytes="2000"), "x" * 6000
        (letter,) = self.dead_letters(self.send([line], self.server.output(topic)))
        self.assertIn("message.max.bytes in producer_options", letter["error"])
        self.assertNotIn("Broker:", letter["error"])
        self.send([line], self.server.output(topic, producer_options=[["message.max.bytes", "100000"]]))
        self.assertEqual([one[1].decode() for one in self.records(topic)], [line])

    def test_C012_a_topic_that_is_deleted_is_named_and_used_again(self):
        options = [] if LONG else [["topic.metadata.refresh.interval.ms", "500"], ["topic.metadata.propagation.max.ms", "500"]]
        running = self.host(r=route(self.server.input(self.topic(), consumer_options=options), file("out")),
                            w=route(self.append(numbers(5)), self.server.output(self.name, create=False, producer_options=options)))
        self.until(lambda: self.committed() == 5)
        self.administer("delete_topics", self.name)
        self.until(lambda: self.name in (self.status(running)["cause"] or ""))
        self.append(numbers(5, 5))
        self.until(lambda: self.name in (self.status(running, "w")["cause"] or ""))
        self.topic()
        self.until(lambda: set(self.lines()) == set(numbers(10)))
        self.stop(self.until_state(running))

    def test_C014_markers_of_transactions_are_no_lag_and_a_drain_ends(self):
        source = self.server.input(self.topic())
        producer = kafka.Producer(self.client | {"transactional.id": self.name})
        producer.init_transactions(bridge.PATIENCE)
        for lines, end in ((numbers(100), producer.commit_transaction), (numbers(10, 100), producer.abort_transaction)):
            producer.begin_transaction()
            for line in lines:
                producer.produce(self.name, line)
            producer.flush()
            end(bridge.PATIENCE)
        running = self.host(r=route(source, file("out")))
        self.until(lambda: self.committed() == 112 and self.status(running)["lag"] == {"messages": 0})
        self.assertEqual(self.lines(), numbers(100))
        self.assertEqual(self.received(self.subscriber(1)), numbers(100))

    def test_C015_an_output_that_stalls_does_not_cost_the_membership(self):
        interval, session, stall = (10000, 6000, 25000) if LONG else (3000, 3000, 6000)
        source = self.server.input(self.topic(), consumer_options=[["max.poll.interval.ms", str(interval)], ["session.timeout.ms", str(session)]])
        self.produce(numbers(20))
        running = self.drain(source, self.scripted({}, {}, {"delay_ms": stall}), batch_size=1, send_window=1)
        self.assertEqual(([payload for _, payload in self.sends()], running.text.count("partitions ")), (numbers(20), 1), running.text)

    def test_C017_every_codec_is_read_and_what_cannot_be_is_not_passed(self):
        source = self.server.input(self.topic())
        for n, codec in enumerate(("none", "gzip", "snappy", "lz4", "zstd")):
            self.produce(numbers(1000, 1000 * n), **{"compression.type": codec})
        self.assertEqual(self.received(source), numbers(5000))
        segment = self.server.folder / "data" / f"{self.name}-0" / f"{0:020}.log"
        size = segment.stat().st_size
        self.produce(["unreadable"])
        self.produce(["behind it"])
        with open(segment, "r+b") as log:
            log.seek(size + 22)  # the codec among the attributes of a batch
            log.write(b"\5")
        running = self.drain(self.server.input(self.name, consumer_options=[["check.crcs", "false"]]), file("out"), code=1)
        self.assertRegex(running.text, "offset 5000.*codec.*librdkafka has gzip")
        self.assertEqual((self.lines(), self.committed()), ([], 5000))
        self.administer("delete_topics", self.name)

    def test_several_topics_source_metadata_and_the_key(self):
        first, second, out = self.topic(), self.topic("-2"), self.topic("-out")
        self.produce(["a"])
        self.send(["b"], self.server.output(second, message_id_header="always"))
        self.drain(self.server.input(self.name, topic=[first, second], source_metadata=True), self.server.output(out, key_metadata="mqb.src.kafka_topic"))
        self.assertEqual(sorted((one[1], one[0].decode(), "mq_bridge.message_id" in dict(one[3] or [])) for one in self.records(out)),
                         [(b"a", first, False), (b"b", second, True)])

    def test_without_a_group_a_pattern_gets_what_comes_from_now_on(self):
        self.topic()
        self.produce(["old"])
        running = self.host(r=route(self.server.input(f"^{self.name[:-1]}.$", group=None, resume=False, start="latest"), file("out")))
        self.until(lambda: self.produce(["new"]) or self.lines())
        self.stop(running)
        self.assertEqual(set(self.lines()), {"new"})

    def test_a_pattern_can_have_the_digits_and_groups_of_java(self):
        self.name += "-17x2"
        self.topic()
        self.produce(["found"])
        pattern = "^(?:" + self.name.replace("-17x2", r")-\d+[[:alpha:]\d]{2}$")
        running = self.host(r=route(self.server.input(pattern, group=self.name), file("out")))
        self.until(lambda: running.wait_a_moment() and self.lines())
        self.stop(running)
        self.assertEqual(self.lines(), ["found"])

    def placed(self, topic):
        """Of each record: partition, key and value."""
        consumer, found = self.reader(), []
        partitions = len(consumer.list_topics(topic, bridge.PATIENCE).topics[topic].partitions)
        consumer.assign([kafka.TopicPartition(topic, number, 0) for number in range(partitions)])
        while partitions:
            one = consumer.poll(bridge.PATIENCE)
            partitions -= bool(one.error())
            found += [] if one.error() else [(one.partition(), one.key(), one.value())]
        return sorted(found, key=lambda record: record[0])

    def test_M05_a_recreated_topic_has_new_ids(self):
        source = self.server.input(self.topic()) | {"steps": [{"deduplication": {"store": "keys", "ttl": "1h"}}]}
        self.produce(numbers(3))
        self.assertEqual(self.received(source), numbers(3))
        self.assertEqual(self.received(source | self.subscriber(1)), [])
        self.administer("delete_topics", self.name)
        self.until(lambda: self.name not in admin.AdminClient(self.client).list_topics(timeout=10).topics)
        self.topic()
        self.produce(numbers(4, 10))
        self.assertEqual(self.received(source), numbers(4, 10))

    def test_M05_keys_that_the_first_release_stored_still_match(self):
        once = {"steps": [{"deduplication": {"store": "keys", "ttl": "1h"}}]}
        self.topic()
        self.produce(numbers(3))
        ids = [row["message_id"].replace("-", "") for row in self.received(self.subscriber(1), "envelope_text")]
        self.append(json.dumps({"message_id": one[:16] + "000000" + one[22:], "payload": "x"}) for one in ids[:2])
        self.assertEqual(len(self.received(file("in", format="envelope_text") | once)), 2)
        self.assertEqual(self.received(self.subscriber(2) | once), ["2"])

    def test_M21_options_of_the_route_displace_conflicting_defaults(self):
        self.send(["x"], self.server.output(self.name, producer_options=[["max.in.flight", "100"]]))
        self.assertEqual(self.received(self.server.input(self.name, consumer_options=[["message.max.bytes", "10000000"]])), ["x"])

    def test_a_long_retry_backoff_is_not_shortened(self):
        running = self.send(["x"], self.server.output(self.name, producer_options=[["retry.backoff.ms", "1100"]]))
        self.assertNotIn("retry.backoff.max.ms", running.text)

    @routes.only_newest(servers.Kafka)
    def test_M21_the_group_protocol_of_kafka_4(self):
        self.send(numbers(5), self.server.output(self.name))
        self.assert_all(self.received(self.server.input(self.name, consumer_options=[["group.protocol", "consumer"]])), numbers(5))

    def test_M21_a_broker_without_lz4_gets_uncompressed_records(self):
        topic, payload = self.topic().encode(), "x" * 2000
        unknown, partition_0 = topic.upper(), b"\2\0\0\0\0"  # a compact array of one partition

        def refuse_compressed(data):
            """A compressed batch goes to an unknown topic, and the error of that becomes UNSUPPORTED_FOR_MESSAGE_FORMAT."""
            if b"\x04\x22\x4d\x18" in data:
                return data.replace(topic, unknown, 1)
            return data.replace(unknown + partition_0 + b"\0\3", topic + partition_0 + b"\0\x2b")

        self.enterContext(mock.patch.object(self.proxy, "rewrite", refuse_compressed))
        url = self.server.url(port=self.proxy.port)
        self.assertIn("without compression", self.send([payload], self.server.output(self.name, url=url)).text)
        self.assertEqual([one[1].decode() for one in self.records(self.name)], [payload])
        chosen = self.server.output(self.name, url=url, producer_options=[["compression.type", "lz4"]])
        self.assertIn("try another compression.type", self.send([payload], chosen, code=1).text)

    def test_M22_a_key_keeps_the_partition_that_java_gives_it(self):
        self.topic(partitions=6)
        self.produce([{"key": key, "value": key} for key in numbers(100)], partitioner="murmur2_random")
        self.drain(self.server.input(self.name), self.server.output(self.topic("-out", 6)))
        self.assertEqual(self.placed(self.name + "-out"), self.placed(self.name))

    def test_Q04_a_transfer_prints_lines_and_moves_no_position(self):
        self.topic(partitions=1)
        self.produce(["a", "b"])
        source = f"kafka://{self.server.input(self.name)['kafka']['url']}/{self.name}"
        for _ in range(2):
            done = self.bridge("transfer", source, "-", "--drain")
            self.assertEqual((done.returncode, done.stdout), (0, "a\nb\n"), done.stderr)

    def test_F01_topics_are_created_up_to_a_limit_and_the_key_is_a_template(self):
        lines = bridging.orders("a", "b", "c", "a")
        (letter,) = self.dead_letters(self.send(lines, self.templated_output(max_destinations=2, key="app")))
        self.assertIn("raise max_destinations", letter["error"])
        self.assertEqual([one[1:] for one in self.placed(self.name + "_a")], [(b"a", lines[0].encode()), (b"a", lines[3].encode())])
        running = self.send(bridging.orders(*"uvwxyz", "b"), self.templated_output(max_destinations=2, create=False))
        self.assertEqual((len(self.dead_letters(running)), len(self.placed(self.name + "_b"))), (6, 2))

    def test_F05_a_mirror_keeps_partitions(self):
        self.topic(partitions=3)
        self.produce([{"partition": n % 3, "value": str(n)} for n in range(300)])
        keep = {"partition": "${metadata:mqb.src.kafka_partition}"}
        self.drain(self.server.input(self.name, source_metadata=True), self.server.output(self.topic("-out", 3), **keep))
        self.assertEqual(self.placed(self.name + "-out"), self.placed(self.name))
        running = self.drain(self.server.input(self.name, group="other", source_metadata=True), self.server.output(self.topic("-few", 2), **keep))
        self.assertIn("has only 2 partitions", self.dead_letters(running)[0]["error"])
        self.assertEqual((running.ledgers()["r"]["delivered"], running.ledgers()["r"]["dead_lettered"]), (200, 100))

    def test_start_applies_until_the_group_has_an_offset(self):
        self.topic()
        now = int(datetime.datetime.now().timestamp())
        self.produce([{"value": str(n), "timestamp": (now - 100 + 10 * n) * 1000} for n in range(5)])
        third = datetime.datetime.fromtimestamp(now - 85, datetime.timezone(datetime.timedelta(hours=2))).isoformat()
        sources = [(self.server.input(self.name, group=f"{self.name}-{first}", start=start), first)
                   for start, first in (("earliest", 0), (third, 2), (3, 3), ("latest", 5))]
        for source, first in sources:
            self.assertEqual(self.received(source), numbers(5 - first, first))
        self.produce(["new"])
        self.assertEqual([self.received(source) for source, _ in sources], [["new"]] * 4)
        self.assertEqual(self.received(self.server.input(self.name, group=None, resume=False, start=4)), ["4", "new"])

    def test_E06_records_that_retention_deleted_are_counted(self):
        source = self.server.input(self.topic())
        self.produce(numbers(3))
        self.received(source)
        self.produce(numbers(4, 3))
        self.server.delete_records(self.name, 5)
        running = self.drain(source, file("out"))
        self.assertEqual((self.lines(), self.counts(running)), (["5", "6"], {"source_gaps": 1, "messages_missed": 2}))
        self.assertIn("deleted 2 records from offset 3 on", running.text)

    def test_E09_delivery_pauses_while_commits_do_not_reach_the_broker(self):
        self.topic()
        self.produce(numbers(15000))
        source = self.server.input(self.name, max_uncommitted=500) | {"steps": [{"limiter": {"messages_per_second": 2000}}]}
        running = self.host(r=route(source, file("out"), batch_size=10))
        self.until(self.lines)
        with self.server.frozen():
            at_freeze = len(self.lines())
            time.sleep(1.5)  # long enough to deliver 3000 prefetched records
            running.close()
        self.assertLessEqual(len(self.lines()) - at_freeze, 500 + 10 * (8 + 2))

    def test_acks_1_weakens_the_guarantee(self):
        self.assert_weakened(self.append(["x"]), self.server.output(self.name, producer_options=[["acks", "1"]]), "acks=1")

    def test_sizes_around_the_limit(self):
        target = self.server.output(self.topic(max_message_bytes="2000"), producer_options=[["compression.type", "none"]])
        self.assert_sizes_around(2000, self.server.input(self.name), target, overhead=200)

    def test_bad_input(self):
        self.assert_refused([("output", {"topic": "a b"}, '"a b" is not a valid topic name'), ("output", {"topic": "a,b"}, "an output takes one name"),
                             ("input", {"consumer_options": [["fetch.min.byte", "1"]]}, "fetch.min.byte"),
                             ("input", {"consumer_options": [["enable.auto.commit", "true"]]}, "must be false")])
        self.assertIn(f'topic "{self.name}" does not exist', self.drain(self.server.input(self.name), None, code=1).text)


if __name__ == "__main__":
    bridge.main()
