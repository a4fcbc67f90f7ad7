"""`mqbridge peek` shows messages, and the server's own client finds positions, consumers and queues unchanged."""

import json
import signal
import socket
import subprocess
import urllib.parse

import bridge
import databases
import proxy
import routes
import servers
from routes import numbers


class Case(routes.Case):
    def peek(self, *arguments):
        done = self.bridge("peek", *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.notes = done.stderr
        return done.stdout.splitlines()

    def assert_no_peek(self, text, *arguments, code=2):
        done = self.bridge("peek", *arguments)
        self.assertEqual((done.returncode, done.stdout), (code, ""), done.stderr)
        self.assertIn(text, done.stderr)

    def watch(self, *arguments):
        """Returns when it has printed something."""
        running = bridge.Running(self.folder, ["peek", *arguments], summary=False)
        self.addCleanup(running.close)
        running.printed = bytearray()
        running.on_output = running.printed.extend
        self.assertTrue(running.wait_until(lambda: running.printed), running.text)
        return running

    def assert_ends_with(self, running, lines):
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(running.printed.decode().splitlines(), lines)

    def files(self):
        return {path: path.is_file() and path.read_bytes() for path in self.folder.rglob("*")}


class Files(Case):
    def test_a_group_keeps_its_position_and_nothing_is_deleted(self):
        self.received(self.append(numbers(3), "in.txt"))
        self.append(numbers(20, 3), "in.txt")
        before = self.files()
        for options in ("", "?group=g", "?delete=true"):
            self.assertEqual(self.peek("in.txt" + options), numbers(10))
        self.assertEqual(self.notes.splitlines()[10:], ["peek: 10 shown, 10 read; stopped at --limit"])  # after ten positions
        self.assertEqual(self.files(), before)

    def test_a_condition_searches_the_whole_source_or_up_to_scan(self):
        self.append(["not JSON", *(f'{{"id":{n}}}' for n in range(2000))], "in.txt")
        self.assertEqual(self.peek("in.txt", "--when", "id > 1500", "--limit", 1), ['{"id":1501}'])
        self.assertIn("--when failed for 1 of the messages", self.notes)
        self.assertEqual(self.peek("in.txt", "--when", "id > 1500", "--scan", 50), [])
        self.assertIn("0 shown, 50 read; stopped at --scan", self.notes)
        self.assert_no_peek("`idd` was absent", "in.txt", "--when", "idd == 1", code=0)
        self.assert_no_peek("--when: ", "in.txt", "--when", "id >")

    def test_payloads_stay_text_and_json_has_the_origin(self):
        (self.folder / "in.txt").write_bytes(b"a\x1b[2J\n\xff\x00\n0123456789\n")
        self.assertEqual(self.peek("in.txt", "--max-bytes", 6), [r"a\x1b[2J", "(base64) /wA=", "012345… (10 B)"])
        first = json.loads(self.peek("in.txt", "--json")[0])
        self.assertEqual((first["payload"], first["size"], first["truncated"]), ("a\x1b[2J", 5, False))
        self.assertIn("mqb.src.file_record", [entry["key"] for entry in first["metadata"]])

    def test_a_terminal_shows_the_position_above_each_payload(self):
        self.append(["a", "b"], "in.txt")
        shown = self.on_terminal("peek", "in.txt").replace("\r", "")
        first, second = (rf"# file_line={n + 1} file_path=\S*in.txt file_record={n}\n" for n in range(2))
        self.assertRegex(shown, rf"^{first}a\n{second}b\npeek: ")
        self.assertNotIn("# file_path", self.on_terminal("peek", "in.txt", "--json"))

    def test_a_malformed_record_is_shown_too(self):
        self.append(["1", "{oops", "3"], "in.jsonl")
        self.assertCountEqual(self.peek("in.jsonl"), ["1", "{oops", "3"])
        self.assertIn("1 message was not valid: ", self.notes)

    def test_follow_ends_at_the_limit_a_signal_or_the_timeout(self):
        self.append(["0"], "in.txt")
        limited, endless = self.watch("in.txt", "--follow", "--limit", 2), self.watch("in.txt", "--follow")
        endless.process.send_signal(signal.SIGINT)
        self.assert_ends_with(endless, ["0"])
        self.append(["1", "2"], "in.txt")
        self.assert_ends_with(limited, ["0", "1"])
        self.assertIn("--timeout", self.bridge("peek", "in.txt", "--follow", "--timeout", 0.1).stderr)

    def test_a_local_queue_keeps_its_messages_and_is_not_created(self):
        self.assert_no_peek("does not exist", "sled:queues")
        self.assertEqual(self.files(), {})
        self.send(numbers(3), {"sled": {"path": "queues"}})
        for _ in range(2):
            self.assertEqual(self.peek("sled:queues?delete_after_read=true"), numbers(3))

    def test_refusals_give_the_reason(self):
        self.assert_no_peek("does not declare", "static:?body=x", "--allow-effects")
        self.assert_no_peek("mqbridge tap", "memory:?topic=t", "--allow-effects")
        self.append(["0"], "in.txt")
        self.assert_no_peek("the step deduplication", "in.txt|deduplication?store=seen&ttl=1h")


class Spool(Case):
    def test_chunks_stay(self):
        self.send(numbers(3), {"dir_spool": {"path": "spool"}})
        before = self.files()
        self.assertEqual(self.peek("dir_spool:spool"), numbers(3))
        self.assert_no_peek("does not exist", "dir_spool:typo")
        self.assertEqual(self.files(), before)


class Objects(Case):
    def test_no_checkpoint_is_written(self):
        (self.folder / "bucket").mkdir()
        self.append(numbers(3), "bucket/a.jsonl")
        before = self.files()
        for store in (f"file://{self.folder}/saved.json", f"sqlite://{self.folder}/saved.db"):
            self.assertEqual(self.peek(f"local-store://{self.folder}/bucket?format=jsonl&group=g&checkpoint_store={store}"), numbers(3))
        self.assertEqual(self.files(), before)


class Kafka(Case):
    def test_the_named_group_keeps_its_offset(self):
        import confluent_kafka as kafka

        server = self.enterContext(servers.Kafka.shared())
        self.send(numbers(20), server.output(self.name, partitions=1))
        client = kafka.Consumer({"bootstrap.servers": server.url(), "group.id": self.name})
        self.addCleanup(client.close)
        self.received(server.input(self.name))
        self.send(numbers(5, 20), server.output(self.name, partitions=1))
        self.assertEqual(self.peek(f"kafka://{server.url()}?topic={self.name}&group={self.name}", "--limit", 99), numbers(25))
        self.assertEqual(client.committed([kafka.TopicPartition(self.name, 0)], bridge.PATIENCE)[0].offset, 20)
        self.assert_no_peek("does not exist", f"kafka://{server.url()}?topic={self.name}x", code=1)
        self.assertNotIn(self.name + "x", client.list_topics(timeout=bridge.PATIENCE).topics)

    def test_each_record_has_its_partition_offset_and_key(self):
        server = self.enterContext(servers.Kafka.shared())
        self.send(['{"id":"a"}', '{"id":"\\u001b"}'], server.output(self.name, partitions=1, key="id"))
        self.assertEqual(len(self.peek(f"kafka://{server.url()}?topic={self.name}")), 2)
        self.assertRegex(self.notes, r"^# .*kafka_partition=0 kafka_offset=0 .*key=a\n# .*kafka_offset=1 .*key=\\x1b\n")


class Nats(Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(servers.Nats())

    def api(self, operation, body=""):
        with socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE) as link, link.makefile("rb") as lines:
            link.sendall(f"CONNECT {{}}\r\nSUB reply 1\r\nPUB $JS.API.{operation} reply {len(body)}\r\n{body}\r\n".encode())
            return json.loads(next(line for line in lines if line.startswith(b"{")))

    def uri(self, stream):
        return f"{self.server.url()}/{stream}.all?stream={stream}"

    def test_the_route_still_gets_every_message(self):
        source = self.server.input("ev", group="billing")
        self.received(source)
        self.send(numbers(30), self.server.output("ev"))
        self.assertEqual(self.peek(self.uri("ev") + "&group=billing"), numbers(10))
        self.assertEqual(self.peek(self.uri("ev") + "&max_in_flight=5", "--limit", 99), numbers(30))
        consumers = self.api("CONSUMER.LIST.ev")["consumers"]
        self.assertEqual([(one["name"], one["delivered"]["consumer_seq"]) for one in consumers], [("billing", 0)])
        self.assertEqual(self.received(source), numbers(30))

    def test_no_stream_is_created_or_emptied(self):
        self.assert_no_peek('the stream "typo" does not exist, and browsing creates none; correct stream', self.uri("typo"), code=1)
        self.assertEqual(self.api("STREAM.NAMES")["total"], 0)
        for retention in ("workqueue", "interest"):
            self.api(f"STREAM.CREATE.{retention}", json.dumps({"name": retention, "subjects": [retention + ".>"], "retention": retention}))
            self.send(numbers(3), self.server.output(retention))
            before = self.api(f"STREAM.INFO.{retention}")["state"]
            self.assert_no_peek("could remove its messages", self.uri(retention), "--allow-effects", code=1)
            self.assertEqual(self.api(f"STREAM.INFO.{retention}")["state"], before)


class Redis(Case):
    def test_groups_stay_as_they_are(self):
        server = self.enterContext(databases.Redis())
        self.send(numbers(12), server.output("ev"))
        server.command("XGROUP", "CREATE", "ev", "billing", "0")
        before = server.command("DUMP", "ev")
        self.assertEqual(self.peek(server.url() + "?stream=ev&group=billing"), numbers(10))
        self.assertEqual(self.peek(server.url() + "?stream=typo"), [])
        self.assertIn('"typo" has no messages to read, or does not exist', self.notes)
        self.assertEqual((server.command("DUMP", "ev"), server.command("DBSIZE")), (before, 1))


class Rabbit(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit.shared())

    def fill(self, kind, count, **options):
        import pika

        self.queue = self.name + kind
        self.send(numbers(count), self.server.output(self.queue, queue_type=kind, **options))
        self.channel = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.server.port))).channel()
        return f"{self.server.url()}?queue={self.queue}"

    def test_a_queue_needs_the_flag_and_only_the_read_messages_are_redelivered(self):
        for kind in ("classic", "quorum"):
            uri = self.fill(kind, 8)
            self.assert_no_peek("marks them as redelivered", uri)
            self.assert_no_peek("is not a stream", uri + "&queue_type=stream", code=1)
            self.assert_no_peek("--follow would keep", uri, "--allow-effects", "--follow")
            self.assertEqual(self.peek(uri, "--allow-effects", "--limit", 3), numbers(3))
            self.until(lambda: self.channel.queue_declare(self.queue, passive=True).method.message_count == 8)
            taken = [self.channel.basic_get(self.queue, auto_ack=True) for _ in range(8)]
            self.assertCountEqual([(int(body), method.redelivered) for method, _, body in taken], [(n, n < 3) for n in range(8)])

    def test_a_search_keeps_the_messages_that_it_skips(self):
        uri = self.fill("classic", 150)
        self.assertEqual(self.peek(uri, "--allow-effects", "--when", "$text == '140'", "--scan", 500), ["140"])
        self.until(lambda: self.channel.queue_declare(self.queue, passive=True).method.message_count == 150)

    def test_a_filtered_transfer_empties_a_queue_only_on_request(self):
        search = ["transfer", self.fill("classic", 10), "-", "--drain", "--filter", "$text == '7'"]
        done = self.bridge(*search)
        self.assertEqual((done.returncode, self.channel.queue_declare(self.queue, passive=True).method.message_count), (2, 10))
        self.assertIn("peek SOURCE --when", done.stderr)
        done = self.bridge(*search, "--discard-unmatched")
        self.assertEqual((done.returncode, done.stdout), (0, "7\n"), done.stderr)

    def test_a_queue_is_not_consumed_as_a_stream_if_the_broker_ignores_the_offset(self):
        self.fill("classic", 3, queue_arguments={"x-message-ttl": 3_600_000})
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        front.rewrite = lambda data: data.replace(b"x-stream-offset", b"x-unknown-field")
        self.assert_no_peek("is not a stream", f"{self.server.url(port=front.port)}?queue={self.queue}&queue_type=stream", code=1)
        self.until(lambda: self.channel.queue_declare(self.queue, passive=True).method.message_count == 3)

    def test_a_stream_needs_no_flag(self):
        uri = self.fill("stream", 300) + "&queue_type=stream"
        self.assertEqual(self.peek(uri, "--limit", 300, "--follow"), numbers(300))
        self.assertEqual(self.peek(uri + "&start=5", "--limit", 2, "--follow"), ["5", "6"])


class Artemis(Case):
    def test_a_queue_gets_its_messages_back(self):
        import amqp1_servers

        server = self.enterContext(amqp1_servers.Artemis.shared())
        self.send(numbers(5), server.output(self.name))
        uri = "amqp1:?" + urllib.parse.urlencode(server.input(self.name)["amqp1"])
        self.assert_no_peek("--allow-effects", uri)
        self.assertEqual(self.peek(uri, "--allow-effects", "--limit", 3), numbers(3))
        self.assertEqual(len(server.receive(self.name, 5)), 5)


class Mqtt(Case):
    def test_a_session_and_its_shared_subscription_keep_their_messages(self):
        server = self.enterContext(servers.Mosquitto())

        def client(program, *words):
            command = [f"mosquitto_{program}", "-h", "127.0.0.1", "-p", str(server.port), "-q", "1", *words]
            return subprocess.run(command, check=True, capture_output=True, text=True, timeout=bridge.PATIENCE).stdout.split()

        session = ("sub", "-c", "-i", "billing", "-t", "$share/g/t")
        client(*session, "-E")
        client("pub", "-t", "t", "-m", "0", "-r")
        running = self.watch(server.url() + "?topic=$share/g/t&group=billing", "--limit", 3)
        for payload in ("1", "2"):
            client("pub", "-t", "t", "-m", payload)
        self.assert_ends_with(running, numbers(3))
        self.assertEqual(client(*session, "-C", "3"), numbers(3))


class Sqs(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Moto())

    def uri(self, queue):
        return f"aws://{queue}?" + urllib.parse.urlencode(self.server.service_options())

    def test_it_stops_although_a_fifo_queue_reports_no_end(self):
        client, url = self.server.client("sqs"), self.server.create_queue("q.fifo", VisibilityTimeout="600")
        client.send_message(QueueUrl=url, MessageBody="0", MessageGroupId="g", MessageDeduplicationId="0")
        self.assertEqual(self.peek(self.uri("q.fifo"), "--allow-effects"), ["0"])
        self.assertIn("may have further messages", self.notes)
        if routes.LONG:  # a stop interrupts an overloaded emulator's request, and then releases nothing
            counts = client.get_queue_attributes(QueueUrl=url, AttributeNames=["All"])["Attributes"]
            self.assertEqual(counts["ApproximateNumberOfMessagesNotVisible"], "0")

    def test_the_messages_are_visible_again_at_once(self):
        client, url = self.server.client("sqs"), self.server.create_queue("q", VisibilityTimeout="600")
        client.send_message_batch(QueueUrl=url, Entries=[{"Id": n, "MessageBody": n} for n in numbers(5)])
        uri = self.uri("q")
        self.assert_no_peek("receive count", uri)
        self.assertEqual(self.peek(uri, "--allow-effects", "--limit", 2), numbers(2))
        counts = {}

        def has_all():
            for one in client.receive_message(QueueUrl=url, MaxNumberOfMessages=10, AttributeNames=["All"]).get("Messages", []):
                counts[one["Body"]] = one["Attributes"]["ApproximateReceiveCount"]
            return len(counts) == 5

        self.until(has_all)
        self.assertEqual([counts[n] for n in numbers(5)], ["2", "2", "1", "1", "1"])


class Tables(Case):
    def test_no_row_is_claimed_and_no_cursor_or_slot_is_created(self):
        server = self.enterContext(databases.Postgres())
        self.send(numbers(3), server.output("jobs"))
        queries = ("SELECT xmin, xmax FROM jobs", "SELECT count(*) FROM pg_class", "TABLE pg_replication_slots", "TABLE pg_publication")
        before = [server.sql(query) for query in queries]
        for options in ("", "delete_after_read=true", "cursor_column=id&group=g", "publication=p&slot_name=s&create_publication=true"):
            self.assertEqual([json.loads(row)["id"] for row in self.peek(f"{server.url()}?table=jobs&{options}")], [1, 2, 3])
        self.assert_no_peek("needs cursor_column", server.url() + "?table=jobs", "--follow")
        self.assertEqual([server.sql(query) for query in queries], before)


class MongoDb(Case):
    def test_no_document_is_claimed_and_no_cursor_is_saved(self):
        import pymongo

        server = self.enterContext(servers.MongoDb())
        database = self.enterContext(pymongo.MongoClient(server.url())).d
        self.send(numbers(3), server.output("jobs"))
        before = list(database.jobs.find())
        uri = server.url() + "&database=d&collection=jobs"
        for options in ("&consume=delete", "&group=g"):
            self.assertCountEqual(self.peek(uri + options), numbers(3))
        self.assertCountEqual(self.peek(uri + "&group=g", "--follow", "--limit", 3), numbers(3))
        self.assertEqual((list(database.jobs.find()), database.list_collection_names()), (before, ["jobs"]))


class IbmMq(Case):
    def test_a_queue_is_browsed(self):
        server = self.enterContext(servers.QueueManager())
        self.send(numbers(12), server.output("Q"))
        before = server.sql("SELECT * FROM messages")
        self.assertEqual(self.peek(f"ibmmq://127.0.0.1:{server.port}?queue_manager=QM1&channel=APP.SVRCONN&queue=Q"), numbers(10))
        self.assertEqual(server.sql("SELECT * FROM messages"), before)


if __name__ == "__main__":
    bridge.main()
