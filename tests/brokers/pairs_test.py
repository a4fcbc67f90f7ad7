"""`mqbridge transfer` from each broker to each: payloads, ids and canonical keys arrive as they were."""
import contextlib
import datetime
import json
import subprocess
import time
import urllib.parse
import uuid
from unittest import mock

import confluent_kafka
import pika
import zmq

import bridge
import routes
import servers

HEADERS = {"key": "k", "content_type": "text/plain", "correlation_id": "c", "reply_to": "back", "name": "Zoë"}
FIELDS_OF_SOME_BROKERS = {"priority": "5", "type": "t", "timestamp": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}


def rows_with(metadata):
    tombstone = {"payload": "", "metadata": metadata | {"mqb.kafka.tombstone": "true"}}
    bodies = ({"payload": "text"}, {"payload_base64": "/wA="}, {"payload": ""}, tombstone)
    return [{"message_id": str(uuid.uuid4()), "metadata": metadata} | body for body in bodies]


def without(keys, rows):
    return [row | {"metadata": {key: value for key, value in row["metadata"].items() if key not in keys}} for row in rows]


def uri(endpoint):
    ((kind, fields),) = endpoint.items()
    fields = {name: json.dumps(value) if isinstance(value, bool) else value for name, value in fields.items()}
    return f"{kind}://{fields.pop('url').split('//')[-1]}?{urllib.parse.urlencode(fields)}"


class Pairs(routes.Case):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.all = {kind.type: cls.enterClassContext(kind.shared()) for kind in (servers.Rabbit, servers.Kafka, servers.Mosquitto, servers.Nats)}

    def headers_in_kafka(self, source):
        kafka = self.all["kafka"]
        self.assertNotIn("counts", self.drain(source, kafka.output(self.name, partitions=1, message_id_header="never")).ledgers()["r"])
        with contextlib.closing(confluent_kafka.Consumer({"bootstrap.servers": kafka.url(), "group.id": "g", "enable.auto.commit": False})) as reader:
            reader.assign([confluent_kafka.TopicPartition(self.name, 0, 0)])
            return reader.poll(bridge.PATIENCE).headers()

    def test_C031_headers_of_amqp_have_their_text_forms_in_kafka(self):
        source, _ = self.prepare(server=self.all["amqp"])
        forms = {"void": (None, None), "bool": (True, b"true"), "int": (-3, b"-3"), "time": (datetime.datetime(2020, 1, 2), b"2020-01-02T00:00:00Z"),
                 "bytes": (b"\xff\0", b"\xff\0"), "table": ({"a": {"b": "c"}}, b'{"a":{"b":"c"}}'), "array": ([None, None], b"[null,null]")}
        with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.all["amqp"].port)) as link:
            link.channel().basic_publish("", self.name, b"x", pika.BasicProperties(headers={k: v[0] for k, v in forms.items()}, priority=5, type="t"))
        self.assertEqual(dict(self.headers_in_kafka(source)), {k: v[1] for k, v in forms.items()} | {"priority": b"5", "type": b"t"})

    def test_C039_properties_of_mqtt_are_headers_in_kafka(self):
        source, _ = self.prepare(server=self.all["mqtt"])
        properties = [["content-type", "text/plain"], ["response-topic", "back"], ["correlation-data", b"\xff\x10"], ["payload-format-indicator", "1"],
                      ["message-expiry-interval", "600"], ["user-property", "k", "1"], ["user-property", "k", "2"], ["user-property", "x", ""]]
        subprocess.run(["mosquitto_pub", "-L", f"{self.all['mqtt'].url()}/{self.name}", "-V", "5", "-q", "1", "-m", "x",
                        *(word for one in properties for word in ("-D", "publish", *one))], check=True)
        headers = self.headers_in_kafka(source)
        self.assertEqual(headers[-3:], [("k", b"1"), ("k", b"2"), ("x", b"")])
        self.assertEqual(dict(headers[:-3]), {"content_type": b"text/plain", "reply_to": b"back", "correlation_id": b"\xff\x10", "expiry": mock.ANY})

    def test_a_repeated_name_is_counted_where_the_target_keeps_one_value(self):
        mqtt = self.all["mqtt"]
        targets = [("amqp", {}, "word"), ("amqp", {}, "type"), ("kafka", {}, "key"), ("mqtt", {"protocol": "v3", "envelope": True}, "word")]
        for number, (kind, options, name) in enumerate(targets):
            with self.subTest(kind=kind, name=name):
                source, _ = self.prepare(f"{self.name}-{number}", mqtt)
                copy, target = self.prepare(f"{self.name}-copy{number}", self.all[kind])
                properties = [word for value in ("first", "last") for word in ("-D", "publish", "user-property", name, value)]
                subprocess.run(["mosquitto_pub", "-L", f"{mqtt.url()}/{self.name}-{number}", "-V", "5", "-q", "1", "-m", "x", *properties], check=True)
                self.assertEqual(self.counts(self.drain(source, {kind: target[kind] | options})), {"headers_left_out": 1})
                copy[kind] |= {"protocol": "v3"} if options else {}
                (row,) = self.received(copy, "envelope_text")
                self.assertEqual(row["metadata"].get(f"{kind}.header.{name}") or row["metadata"][name], "last")

    def test_C053_the_parts_of_zeromq_are_headers_in_kafka(self):
        with zmq.Context() as context, context.socket(zmq.PUSH) as writer:
            writer.linger = 0
            writer.connect(url := f"ipc://{self.folder}/socket")
            writer.send_multipart([b"topic", b"", b"\0\xff", b"body"])
            self.assertEqual(self.headers_in_kafka({"zeromq": {"listen": url, "format": "multipart"}}),
                             [("zeromq.parts", b"4"), ("zeromq.part.0", b"topic"), ("zeromq.part.1", b""), ("zeromq.part.2", b"\0\xff"),
                              ("zeromq.binary_parts", b"2")])

    def assert_all_pairs_carry(self, rows, added, **options):
        """`added` are the metadata keys that a broker or an input may add."""
        self.append(map(json.dumps, rows))

        def ends(name, server):
            source, target = (end[server.type] | options for end in self.prepare(name, server))
            if server.type == "nats":
                source["group"] = name  # without it, each transfer reads the whole stream
            return {server.type: source}, {server.type: target}

        firsts, seconds = ([ends(self.name + suffix, server) for server in self.all.values()] for suffix in ("a", "b"))
        for source, before in firsts:
            for behind, target in seconds:
                with self.subTest(f"{uri(source)} {uri(target)}"):
                    self.drain(routes.file("in", format="envelope"), before)
                    done = self.bridge("transfer", uri(source), uri(target), "--drain")
                    self.assertEqual(done.returncode, 0, done.stderr)
                    self.assertEqual(without(added, self.received(behind, "envelope")), without(added, rows))

    def test_all_sixteen_carry_ids_keys_and_headers(self):
        rows = rows_with(HEADERS)
        for row in rows:
            row["metadata"] = row["metadata"] | {"message_id": row["message_id"]}  # only an id that a sender gave travels by default
        self.assert_all_pairs_carry(rows, ("amqp_message_id", "persistent", "message_id", "timestamp"))

    def test_all_sixteen_carry_all_metadata_without_plain_headers(self):
        rows = rows_with(HEADERS | FIELDS_OF_SOME_BROKERS)
        self.assert_all_pairs_carry(rows, ("amqp_message_id", "persistent"), plain_headers=False)


if __name__ == "__main__":
    bridge.main()
