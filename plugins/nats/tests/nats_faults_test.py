"""JetStream under retention, crashes and full streams, with nats-py at the other end."""

import asyncio
import contextlib
import importlib
import shutil
import signal
import sys
import time

import bridge
import broker_faults
import servers
from proxy import Proxy
from routes import LONG, file, numbers, route

sys.path.append(f"{servers.CACHE}/clients")
nats = importlib.import_module("nats")


class JetStream(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats())

    def ask(self, request):
        async def connected():
            async with await nats.connect(self.server.url(), connect_timeout=bridge.PATIENCE) as client:
                return await request(client.jetstream(timeout=bridge.PATIENCE))

        return asyncio.run(connected())

    def create(self, **limits):
        self.ask(lambda api: api.add_stream(name=self.name, subjects=[f"{self.name}.>"], **limits))

    def publish(self, payloads, token="all"):
        async def publish_all(api):
            for payload in payloads:
                await api.publish(f"{self.name}.{token}", payload.encode())

        self.ask(publish_all)

    def source(self, **options):
        return self.server.input(self.name, group="d", ack_wait="10m", **options)

    def test_retention_overtakes_a_connected_reader(self):
        target = self.enterContext(servers.Nats())
        running = self.resume(self.source(stream_max_messages=50, max_in_flight=5), target.output(self.name), max_in_flight_bytes=1)
        self.until_state(running)
        with target.down():
            self.publish(numbers(45))
            self.assertTrue(running.wait_for("near its limit of 50 messages, beyond which it drops unread messages"))
            # An open pull would fetch one message for each that the stream drops.
            self.until(lambda: self.ask(lambda api: api.consumer_info(self.name, "d")).num_waiting == 0)
            self.publish(numbers(55, 45))
            self.assertTrue(running.wait_for(r"discarded \d+ messages"))
            self.publish(numbers(100, 100))
        self.until(lambda: self.ask(lambda api: api.consumer_info(self.name, "d")).ack_floor.stream_seq == 200)
        self.stop(running)
        counts = self.counts(running)
        arrived = set(self.received(target.input(self.name)))
        self.assertEqual(counts, {"source_gaps": 1, "messages_missed": 200 - len(arrived)})
        self.assertEqual(self.drain_again(self.source()), ([], {}))

    def test_messages_in_flight_that_retention_removes_before_a_crash_are_counted(self):
        self.create(max_msgs=10)
        self.publish(numbers(10))
        running = self.stall(self.source(), 10)
        self.until(lambda: '"unsettled":10' in self.state_file("source-*").read_text())
        running.close()
        self.publish(numbers(10, 10))
        self.assertEqual(self.drain_again(self.source()), (numbers(10, 10), {"source_gaps": 1, "messages_missed": 10}))

    def test_other_subjects_and_other_hosts_cause_no_gap(self):
        self.create(max_msgs=20)
        for payload in "ab":
            self.publish(numbers(15), "other")
            self.publish([payload])
            self.assertEqual(self.drain_again(self.source()), ([payload], {}))
        for _ in range(2):
            self.publish(numbers(15))
            self.assertEqual(self.received(self.source()), numbers(15))
        self.assertEqual(self.drain_again(self.source()), ([], {}))

    def test_an_idle_input_passes_other_subjects_before_they_are_purged(self):
        self.create()
        link = self.enterContext(Proxy())
        traffic = bytearray()
        link.target, link.rewrite = self.server.port, lambda piece: traffic.extend(piece) or piece
        running = self.resume(self.source(url=self.server.url(port=link.port)))
        self.until(lambda: b"MSG.NEXT" in traffic)
        self.publish(["x"], "other")
        traffic.clear()
        record = self.state_file("source-*")
        # One query finds that the consumer has skipped the message, and the next that the stream still has it.
        self.until(lambda: traffic.count(b'"last_seq":1,') >= 2 or traffic.count(b'"expires":5000000000') > 4)
        self.ask(lambda api: api.purge_stream(self.name))
        self.publish(["y"])
        self.until(lambda: '"last_sequence":2,' in record.read_text())
        self.stop(running)
        self.assertEqual(self.counts(running), {})

    def test_a_recreated_stream_is_reported_once_and_read_from_its_start(self):
        source = self.source(start="latest")
        self.drain_again(source)
        self.publish(numbers(3))
        self.assertEqual(self.drain_again(source), (numbers(3), {}))
        self.ask(lambda api: api.delete_stream(self.name))
        self.create()
        self.publish(numbers(5, 3))
        self.assertEqual(self.drain_again(source), (numbers(5, 3), {"source_gaps": 1}))
        self.assertEqual(self.drain_again(source), ([], {}))

    def test_a_restored_stream_is_reported_although_it_has_grown_again(self):
        self.server = self.enterContext(servers.Nats())
        self.create()
        self.publish(["kept"])
        self.drain_again(self.source())
        with self.server.down():
            shutil.copytree(self.server.folder / "data", self.folder / "backup")
        self.publish(numbers(3))
        self.drain_again(self.source())
        with self.server.down():
            shutil.rmtree(self.server.folder / "data")
            shutil.copytree(self.folder / "backup", self.server.folder / "data")
        self.publish(numbers(5, 3))
        self.assertEqual(self.drain_again(self.source()), (numbers(5, 3), {"source_gaps": 1}))

    def test_a_created_stream_keeps_every_message(self):
        count = 1_050_000 if LONG else 3
        self.write("in.txt", "x\n" * count)
        url = f"{self.server.url()}/{self.name}.all?stream={self.name}"
        done = self.bridge("transfer", "in.txt", url, "--drain")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.drain({"nats": {"url": self.server.url(), "stream": self.name + "-read", "subject": self.name + "-read.all"}}, None)
        streams = [self.ask(lambda api, name=name: api.stream_info(name)) for name in (self.name, self.name + "-read")]
        self.assertEqual(streams[0].state.messages, count)
        for config in (stream.config for stream in streams):
            self.assertEqual((config.max_msgs, config.max_bytes, config.max_msgs_per_subject, config.max_age), (-1, -1, -1, 0))

    def test_at_least_once_reports_the_limits_of_an_existing_stream_and_keeps_them(self):
        self.create(max_msgs=1000, max_bytes=100_000, max_age=3600)
        required = {"require": ["at_least_once"]}
        for running in (self.send(["x"], self.server.output(self.name), **required), self.drain(self.source(), None, **required)):
            self.assertEqual(running.text.count("limits (max_msgs: 1000, max_bytes: 100000, max_age: 3600s)"), 1, running.text)
        self.assertNotIn("drops messages", self.send(["x"], self.server.output(self.name)).text)
        self.assertEqual(self.ask(lambda api: api.stream_info(self.name)).config.max_msgs, 1000)
        self.ask(lambda api: api.update_stream(name=self.name, subjects=[f"{self.name}.>"], max_msgs=1000, discard="new"))
        self.assertNotIn("drops messages", self.send(["x"], self.server.output(self.name), **required).text)

    def test_check_names_a_limit_only_if_the_route_sets_one(self):
        limit = {"stream_max_messages": 50}
        for options, text in (({}, None), (limit, "keeps 50 messages"), (limit | {"stream_retention": "work_queue"}, "refuses writes")):
            done = self.check({"static": "x"}, {"nats": {"url": "nats://localhost", "stream": "s", "subject": "s"} | options})
            self.assertEqual((done.returncode, done.stderr, "limit:" in done.stdout), (0, "", bool(text)), done.stdout)
            self.assertIn(text or "", done.stdout)

    def test_a_check_does_not_join_the_queue_group_of_a_running_route(self):
        link = self.enterContext(Proxy())
        traffic = bytearray()
        link.target, link.rewrite = self.server.port, lambda piece: traffic.extend(piece) or piece
        source = {"nats": {"url": self.server.url(port=link.port), "subject": self.name, "jetstream": False}}
        self.assertEqual(self.check(source, None, "--connect").returncode, 0)
        self.assertRegex(traffic.decode(), rf"SUB {self.name} +\d+\r")
        self.assertNotIn(b"mq-bridge-r", traffic)

    def test_a_check_leaves_no_temporary_consumer_that_would_block_a_work_queue(self):
        self.create(retention="workqueue")
        self.publish(["kept"])
        self.assertEqual(self.check(self.server.input(self.name, resume=False), None, "--connect").returncode, 0)
        self.assertEqual(self.received(self.source()), ["kept"])

    def test_a_full_work_queue_refuses_writes_and_no_message_is_blamed(self):
        target = self.server.output(self.name, stream_retention="work_queue", stream_max_messages=50)
        writer = self.host("--drain", r=route(self.append(numbers(200)), target, max_deliveries=1))
        self.assertTrue(writer.wait_for("maximum messages exceeded"), writer.text)
        reader = self.resume(self.source())
        self.assertEqual((writer.end(), self.dead_letters(writer)), (0, []))
        self.until(lambda: len(self.lines()) >= 200)
        self.stop(reader)
        self.assertEqual((sorted(self.lines(), key=int), self.counts(reader)), (numbers(200), {}))

    def test_an_existing_stream_is_not_altered(self):
        self.create()
        running = self.send(["x"], self.server.output(self.name, stream_retention="work_queue"))
        self.assertIn("stream_retention has no effect", running.text)
        self.assertEqual(self.ask(lambda api: api.stream_info(self.name)).config.retention, "limits")

    def test_the_newest_value_is_delivered_last_after_a_crash(self):
        self.create()
        self.publish(["created"])
        self.stall(self.source(), 1).close()
        self.publish(["paid"])
        running = self.resume(self.source(), require=["ordered"])
        self.assertTrue(running.wait_for("duplicates any that another client still holds.*pending_first: false"))
        self.until_delivered(running, "paid")
        self.assertEqual(self.lines(), ["created", "paid"])

    def test_a_replica_without_pending_first_duplicates_nothing(self):
        self.create()
        self.publish(numbers(2))
        self.stall(self.source(), 2).close()
        self.publish(numbers(3, 2))
        self.assert_competes(self.source(pending_first=False), numbers(3, 2))

    def test_a_busy_competitor_keeps_its_messages(self):
        self.create()
        self.publish(numbers(2000))
        self.check(self.source(), None, "--connect")

        async def compete(api):
            """Each pull is served at once, so the input never sees an open one."""
            subscription = await api.pull_subscribe_bind("d", self.name)
            await subscription.fetch(1, timeout=bridge.PATIENCE)
            running = self.resume(self.source(), require=["ordered"])
            while not self.lines():
                with contextlib.suppress(asyncio.TimeoutError):
                    await subscription.fetch(1, timeout=1)
                await asyncio.sleep(0.03)
            return running

        running = self.ask(compete)
        self.stop(running)
        self.assertNotIn("0", self.lines())
        self.assertRegex(running.text, "another client reads.*pending_first: false")

    def test_pending_messages_come_first_after_each_crash(self):
        self.create()
        self.publish(numbers(300))
        self.stall(self.source(), 300).close()
        self.publish(numbers(5, 300))
        self.stall(self.source(), 1, require=["ordered"], batch_size=10, max_in_flight_bytes=1).close()
        running = self.resume(self.source(), require=["ordered"])
        self.until_delivered(running, "304")
        self.assertEqual(self.lines(), numbers(305))
        self.assertIn("not ordered", self.check(self.source(), file("out")).stdout)

    def test_the_order_survives_a_redelivery_to_a_dead_pull(self):
        """NATS 2.9 then reports a delivered sequence below the last pending message."""
        self.create()
        self.publish(numbers(4))
        self.check(self.source(), None, "--connect")

        async def abandon_pull():
            async with await nats.connect(self.server.url(), connect_timeout=bridge.PATIENCE) as client:
                api = client.jetstream(timeout=bridge.PATIENCE)
                inbox = await client.subscribe(client.new_inbox())
                await client.publish(f"$JS.API.CONSUMER.MSG.NEXT.{self.name}.d", b'{"batch":5}', reply=inbox.subject)
                held = [await inbox.next_msg(bridge.PATIENCE) for _ in range(4)]
                self.assertEqual((await api.consumer_info(self.name, "d")).num_waiting, 1)
                await inbox.unsubscribe()
                for message in held:  # queues them as the end of ack_wait would
                    await client.request(message.reply, b"-NAK", timeout=bridge.PATIENCE)

        asyncio.run(abandon_pull())
        self.publish(numbers(2, 4))
        running = self.resume(self.source(), require=["ordered"])
        self.until_delivered(running, "5")
        self.assertEqual(self.lines(), numbers(6))

    def test_messages_that_expire_while_the_host_is_suspended_do_not_follow_later_ones(self):
        target = self.enterContext(servers.Nats())
        source = self.server.input(self.name, group="d", ack_wait="500ms", connect_timeout="1m")
        running = self.until_state(self.resume(source, target.output(self.name), require=["ordered"]))

        def is_redelivered_after_a_suspension():
            running.process.send_signal(signal.SIGSTOP)
            time.sleep(1)
            running.process.send_signal(signal.SIGCONT)
            self.status(running)
            return self.ask(lambda api: api.consumer_info(self.name, "d")).delivered.consumer_seq > 5

        with target.down():
            self.publish(numbers(5))
            self.until(lambda: self.status(running)["in_flight"] > 0)
            self.until(is_redelivered_after_a_suspension)
        self.until(lambda: self.ask(lambda api: api.consumer_info(self.name, "d")).num_ack_pending == 0)
        self.stop(running)
        self.assertEqual(self.received(target.input(self.name)), numbers(5))

    def test_check_connect_reports_a_missing_stream_and_what_it_creates(self):
        target = self.server.output(self.name, stream=None)
        done = self.check({"static": "x"}, target, "--connect")
        self.assertEqual(done.returncode, 1)
        self.assertIn("no stream stores the subject", done.stdout + done.stderr)
        self.assert_reports_creating(self.source(), None, f"the stream '{self.name}'", "the consumer 'd'")
        self.assertEqual(self.check({"static": "x"}, target, "--connect").returncode, 0)

    def test_pipelined_order_survives_a_full_stream_a_refusal_and_another_writer(self):
        self.create(retention="workqueue", discard="new", max_bytes=20_000, max_msg_size=4000)
        payloads = {writer: [f"{writer}{n}".ljust(3000 if n % 7 == 0 else 0, ".") for n in range(100)] for writer in "ab"}
        target = self.server.output(self.name, pipeline_ordered=True)
        sources = {name: self.append([*lines[:50], "x" * 5000, *lines[50:]], name) for name, lines in payloads.items()}
        writers = self.host("--drain", **{name: route(source, target, require=["ordered"]) for name, source in sources.items()})
        self.assertTrue(writers.wait_for("maximum bytes exceeded"), writers.text)
        stored = [self.ask(lambda api, n=n: api.get_msg(self.name, n)) for n in range(1, 11)]
        self.assertTrue(any("Nats-Expected-Last-Msg-Id" in message.headers for message in stored))
        self.resume(self.source())
        self.assertEqual((writers.end(), len(self.dead_letters(writers))), (3, 2))
        self.until(lambda: len(self.lines()) >= 200)
        self.assertEqual({name: [line for line in self.lines() if line.startswith(name)] for name in "ab"}, payloads)

    def test_an_output_recreates_a_deleted_stream(self):
        running = self.until_state(self.resume(self.append([]), self.server.output(self.name), max_deliveries=1))
        self.ask(lambda api: api.delete_stream(self.name))
        self.append(["x"])
        self.until(lambda: self.status(running)["delivered"] == 1)
        self.assertEqual(self.received(self.source()), ["x"])

    def test_an_output_uses_a_stream_that_another_client_creates_at_the_same_time(self):
        def lose_the_race(piece):
            if b"PUB $JS.API.STREAM.CREATE." in piece:
                self.create(max_msgs=10)
            # The server reports an overlap instead of a used name only within a moment that a test cannot choose.
            return piece.replace(b'"err_code":10058', b'"err_code":10065')

        link = self.enterContext(Proxy())
        link.target, link.rewrite = self.server.port, lose_the_race
        self.send(["x"], self.server.output(self.name, url=self.server.url(port=link.port)))
        stream = self.ask(lambda api: api.stream_info(self.name))
        self.assertEqual((stream.config.max_msgs, stream.state.messages), (10, 1))

    def test_an_output_stops_if_another_stream_has_its_subjects(self):
        self.create()
        running = self.send(["x"], self.server.output(self.name, stream=self.name + "-other"), code=1)
        self.assertIn("subjects overlap with an existing stream", running.text)


if __name__ == "__main__":
    bridge.main()
