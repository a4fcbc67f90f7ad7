"""Routes that mq-bridge 1.3.0 has run continue under mqbridge from the same files. MQB_BENCH_PEERS is a directory with mq-bridge-app:

MQB_BENCH_PEERS=PATH ctest --test-dir build/test -C peers -R handover
"""

import contextlib
import json
import os
import pathlib
import queue
import re
import socket
import subprocess
import urllib.request
import uuid

import bridge
import databases
import routes
import servers

PEER, OURS = "mq-bridge", "mqbridge"
COMMANDS = {
    PEER: [pathlib.Path(os.environ["MQB_BENCH_PEERS"]).resolve() / "mq-bridge-app", "--no-ui", "--no-metrics", "--config"],
    OURS: [bridge.BINARY, "run"],
}
ROWS_PER_STAGE = 200


def id_of(number):
    return str(uuid.UUID(int=0x0189_0A5D_AC96_774B_BCCE << 48 | number))


def rows(first, count):
    envelopes = (
        {"message_id": id_of(n), "payload": f'{{"n":"row-{n}"}}', "metadata": {"tenant": "a"}} for n in range(first, first + count)
    )
    return "".join(json.dumps(envelope) + "\n" for envelope in envelopes)


class Handover:
    """The route `writer` copies a file to the server, and `reader` copies from there to a file. Each has its own route file.

    A subclass gives the reader's input and the writer's output, which leave as much as possible to mq-bridge's defaults."""

    keeps_metadata = True

    def positions(self):
        """The groups, durables, sessions or queues on the server."""
        return []

    def define(self, source, target):
        self.write("writer.json", json.dumps({self.name: {"input": {"file": {"path": "in"}}, "output": target}}))
        self.write("reader.json", json.dumps({self.name: {"input": source, "output": {"file": {"path": "out.jsonl"}}}}))
        self.sent = 0

    def launch(self, program, role, *options):
        homes = {"HOME": str(self.folder), "XDG_RUNTIME_DIR": str(self.folder), "MQB_STATE_DIR": role}
        with open(self.folder / "log", "a") as log:
            print(f"--- the {role} under {program}", file=log, flush=True)
            process = subprocess.Popen(
                [*COMMANDS[program], f"{role}.json", *options],
                cwd=self.folder,
                env=bridge.environment() | homes,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def log(self):
        return (self.folder / "log").read_text()

    def finish(self, process):
        self.assertEqual(process.wait(bridge.PATIENCE), 0, self.log())

    def add_rows(self):
        self.write("in", rows(self.sent, ROWS_PER_STAGE))
        self.sent += ROWS_PER_STAGE

    def row_numbers(self):
        return [int(re.search(r"row-(\d+)", line)[1]) for line in self.lines("out.jsonl")]

    def stop_after_all_rows(self, *processes):
        def has_all():
            self.assertEqual([process.poll() for process in processes], [None] * len(processes), self.log())
            return len(set(self.row_numbers())) >= self.sent

        self.until(has_all)
        for process in processes:
            process.terminate()
            self.finish(process)
        self.assertEqual(sorted(self.row_numbers()), list(range(self.sent)), self.log())

    def prepare_reader(self):
        """Makes the server keep messages for it."""
        self.finish(self.launch(PEER, "reader", "--drain"))

    def run_stage(self, reader, writer):
        self.add_rows()
        self.finish(self.launch(writer, "writer", "--drain"))
        if reader == OURS:
            return self.stop_after_all_rows(self.launch(OURS, "reader"))
        # After a signal, mq-bridge may exit before it has committed what it wrote last.
        self.finish(self.launch(PEER, "reader", "--drain"))
        return self.stop_after_all_rows()

    def test_nothing_is_missing_or_repeated(self):
        self.define(*self.ends())
        self.prepare_reader()
        self.run_stage(PEER, PEER)
        positions = self.positions()
        self.run_stage(OURS, PEER)
        self.run_stage(OURS, OURS)
        self.assertEqual(self.positions(), positions)
        records = [json.loads(line) for line in self.lines("out.jsonl")]
        if self.keeps_metadata:
            self.assertEqual({record["metadata"].get("tenant") for record in records}, {"a"})
        self.assert_same_ids(records)

    def assert_same_ids(self, records):
        self.assertEqual(sorted(record["message_id"] for record in records), [id_of(n) for n in range(self.sent)])

    def test_mq_bridge_reads_what_mqbridge_writes(self):
        self.define(*self.ends())
        self.prepare_reader()
        self.run_stage(PEER, PEER)
        self.run_stage(PEER, OURS)
        records = [json.loads(line) for line in self.lines("out.jsonl")]
        first, second = ((list(json.loads(one["payload"])), sorted(one.get("metadata", {}))) for one in records[::ROWS_PER_STAGE])
        self.assertEqual(second, first)
        self.assert_same_ids(records)


class OnServer(Handover):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.create_server())

    def on_server(self, source=None, target=None, **both):
        both = {"url": self.server.url()} | both
        return {self.server.type: both | (source or {})}, {self.server.type: both | (target or {})}

    def own(self, names):
        found = sorted({name for name in names if self.name in name})
        self.assertEqual(len(found), 1, found)
        return found


class SeenByClient(OnServer):
    """`watch` returns a function that gives the next message as another client sees it."""

    def test_another_client_sees_the_same_messages(self):
        self.define(*self.ends())
        self.prepare_reader()
        next_message = self.watch()
        seen = {}
        for program in (PEER, OURS):
            self.write("in", rows(0, 20))
            self.finish(self.launch(program, "writer", "--drain"))
            seen[program] = sorted((next_message() for _ in range(20)), key=repr)
        self.assertEqual(seen[OURS], seen[PEER])


class Kafka(SeenByClient, routes.Case):
    create_server = servers.Kafka.shared

    def setUp(self):
        from confluent_kafka import admin

        super().setUp()
        self.admin = admin.AdminClient({"bootstrap.servers": self.server.url()})

    def ends(self):
        return self.on_server({"group_id": f"{self.name}-readers"}, topic=self.name)

    def prepare_reader(self):
        self.write("in", "")
        self.finish(self.launch(PEER, "writer", "--drain"))  # creates the topic

    def positions(self):
        return self.own(group.id for group in self.admin.list_groups(timeout=bridge.PATIENCE))

    def partitions(self):
        return self.admin.list_topics(timeout=bridge.PATIENCE).topics[self.name].partitions

    def watch(self):
        import confluent_kafka

        client = confluent_kafka.Consumer({"bootstrap.servers": self.server.url(), "group.id": "unused", "enable.auto.commit": False})
        self.addCleanup(client.close)
        client.assign([confluent_kafka.TopicPartition(self.name, partition, 0) for partition in self.partitions()])

        def next_message():
            record = client.poll(bridge.PATIENCE)
            return record.value(), record.key(), record.partition(), sorted(record.headers())

        return next_message

    def test_a_new_topic_has_as_many_partitions(self):
        self.define(*self.ends())
        self.add_rows()
        self.finish(self.launch(OURS, "writer", "--drain"))
        self.assertEqual(len(self.partitions()), 6)


def monitored(nats, page):
    monitor = re.search("MONITOR=(.*)", (nats.folder / "env").read_text())[1]
    with urllib.request.urlopen(f"{monitor}/{page}", timeout=bridge.PATIENCE) as response:
        return json.load(response)


class Nats(SeenByClient, routes.Case):
    create_server = servers.Nats

    def ends(self):
        return self.on_server(stream=self.name, subject=f"{self.name}.new")

    def positions(self):
        (account,) = monitored(self.server, "jsz?consumers=true")["account_details"]
        (stream,) = (stream for stream in account["stream_detail"] if stream["name"] == self.name)
        (consumer,) = stream["consumer_detail"]
        return [consumer["name"], consumer["created"]]

    def watch(self):
        link = self.enterContext(socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE))
        stream = self.enterContext(link.makefile("rb"))
        link.sendall(f'CONNECT {{"headers":true,"verbose":false}}\r\nSUB {self.name}.> 1\r\nPING\r\n'.encode())
        while not stream.readline().startswith(b"PONG"):
            pass

        def next_message():
            while not (line := stream.readline()).startswith(b"HMSG"):
                self.assertRegex(line, b"^(PING|INFO)")
            _, subject, *_, header_size, size = line.split()
            message = stream.read(int(size) + 2)
            return message[int(header_size) : -2], subject, sorted(message[: int(header_size)].splitlines())

        return next_message


class CoreNats(OnServer, routes.Case):
    """It keeps no backlog, but the readers of both programs must share the messages."""

    create_server = servers.Nats
    test_nothing_is_missing_or_repeated = test_mq_bridge_reads_what_mqbridge_writes = None

    def queue_groups(self):
        return [
            one.get("qgroup") for one in monitored(self.server, "subsz?subs=1").get("subscriptions_list", []) if one["subject"] == self.name
        ]

    def test_both_programs_join_one_queue_group(self):
        self.define(*self.on_server(stream="a.b", subject=self.name, no_jetstream=True))
        for program in (PEER, OURS):
            self.launch(program, "reader")
        self.until(lambda: len(self.queue_groups()) == 2)
        self.assertEqual(self.queue_groups(), ["mq-bridge-a-b"] * 2)


class Amqp(SeenByClient, routes.Case):
    create_server = servers.Rabbit.shared

    def ends(self):
        return self.on_server(queue=self.name)

    def positions(self):
        return self.own(self.server.control("list_queues", "name").split())

    def watch(self):
        import pika

        channel = self.enterContext(pika.BlockingConnection(pika.URLParameters(self.server.url()))).channel()

        def next_message():
            _, properties, body = channel.basic_get(self.name, auto_ack=True)
            return body, vars(properties)

        return next_message


class Mqtt(SeenByClient, routes.Case):
    protocol = "v5"

    @staticmethod
    def create_server():
        return servers.Mosquitto("log_dest stderr")  # unbuffered

    def ends(self):
        self.earlier_log = len(self.server.log())
        return self.on_server(topic=self.name, protocol=self.protocol)

    def positions(self):
        return sorted(set(re.findall(r" as (\S+) \(p\d, c0", self.server.log()[self.earlier_log :])))

    def watch(self):
        from paho.mqtt import client as mqtt

        events = queue.Queue()
        client = mqtt.Client(protocol=mqtt.MQTTv5)
        client.on_subscribe = lambda *_: events.put(None)
        client.on_message = lambda _, __, message: events.put(message)
        client.connect("127.0.0.1", self.server.port)
        client.subscribe(self.name, qos=2)
        client.loop_start()
        self.addCleanup(client.loop_stop)
        self.addCleanup(client.disconnect)
        events.get(timeout=bridge.PATIENCE)

        def next_message():
            message = events.get(timeout=bridge.PATIENCE)
            return json.loads(message.payload), message.qos, message.retain, sorted(getattr(message.properties, "UserProperty", []))

        return next_message


class MqttVersion3(Mqtt):
    protocol = "v3"


class MongoDbQueue(SeenByClient, routes.Case):
    create_server = servers.MongoDb

    def setUp(self):
        import pymongo

        super().setUp()
        self.database = self.enterContext(pymongo.MongoClient(self.server.url()))[self.name]
        self.database.create_collection(self.name)

    def ends(self):
        return self.on_server({"consume": "consumer"}, database=self.name, collection=self.name)

    def watch(self):
        def next_message():
            document = self.database[self.name].find_one_and_delete({})
            return document | {name: type(document[name]) for name in ("insert_order", "created_at")}

        return next_message


class MongoDbCapture(OnServer, routes.Case):
    create_server = servers.MongoDb
    keeps_metadata = False

    def setUp(self):
        import pymongo

        super().setUp()
        self.database = self.enterContext(pymongo.MongoClient(self.server.url()))[self.name]
        self.database.create_collection(self.name)

    def ends(self):
        return self.on_server({"cursor_id": "c"}, {"format": "raw"}, database=self.name, collection=self.name)

    def positions(self):
        others = sorted(set(self.database.list_collection_names()) - {self.name})
        return [(name, document["_id"]) for name in others for document in self.database[name].find()]

    def assert_same_ids(self, records):
        """A capture derives its ids from the changes."""

    def test_a_reset_removes_the_position_that_mq_bridge_has_saved(self):
        self.define(*self.ends())
        self.run_stage(PEER, PEER)
        self.assertEqual(len(self.positions()), 1)
        done = self.bridge("checkpoint", "reset", self.name, "reader.json")
        self.assertEqual((done.returncode, self.positions()), (0, []), done.stderr)


class Redis(OnServer, routes.Case):
    create_server = databases.Redis

    def ends(self):
        return self.on_server(stream=self.name)

    def positions(self):
        import redis

        with redis.Redis(port=self.server.port) as client:
            return self.own(group["name"].decode() for group in client.xinfo_groups(self.name))


class PostgresCapture(OnServer, routes.Case):
    create_server = databases.Postgres
    keeps_metadata = False

    def ends(self):
        self.server.sql(
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots",
            f"CREATE TABLE {self.name} (n text PRIMARY KEY)",
            f"CREATE PUBLICATION {self.name} FOR TABLE {self.name}",
        )
        capture = {"postgres_cdc": {"url": self.server.url(), "publication": self.name}}
        return capture, {"sqlx": {"url": self.server.url(), "table": self.name, "columns": "auto"}}

    def positions(self):
        return self.server.sql("SELECT slot_name FROM pg_replication_slots")

    def assert_same_ids(self, records):
        """A capture derives its ids from the changes."""


class Local(Handover):
    def prepare_reader(self):
        pass


class Files(Local, routes.Case):
    def ends(self):
        return {"file": {"path": "between", "mode": "group_subscribe", "group_id": "g"}}, {"file": {"path": "between"}}

    def positions(self):
        return sorted(self.folder.rglob("*.offset"))


class Spool(Local, routes.Case):
    def ends(self):
        return ({"dir_spool": {"path": "spool"}},) * 2


class Live(Local):
    """Nothing keeps a backlog, so both routes run at once."""

    def run_stage(self, reader, writer):
        reading = self.launch(reader, "reader")
        self.until(self.is_listening)
        self.add_rows()
        self.stop_after_all_rows(self.launch(writer, "writer"), reading)


class ZeroMq(Live, routes.Case):
    def ends(self):
        self.port = servers.free_port()
        url = f"tcp://127.0.0.1:{self.port}"
        return {"zeromq": {"url": url, "socket_type": "pull", "bind": True}}, {"zeromq": {"url": url, "socket_type": "push"}}

    def is_listening(self):
        with contextlib.closing(socket.socket()) as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def assert_same_ids(self, records):
        """The frames have no id."""


class Ipc(Live, routes.Case):
    def ends(self):
        return ({"memory": {"url": f"ipc://{self.folder}/channel.sock"}},) * 2

    def is_listening(self):
        with contextlib.closing(socket.socket(socket.AF_UNIX)) as probe:
            return probe.connect_ex(f"{self.folder}/channel.sock") == 0


if __name__ == "__main__":
    bridge.main()
