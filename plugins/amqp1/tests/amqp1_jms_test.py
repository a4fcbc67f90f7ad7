"""Message bodies and fields of AMQP 1.0, with Qpid JMS and Qpid Proton at the other end."""

import base64
import contextlib
import datetime
import json
import uuid

import amqp1_servers
import bridge
import jms
import proton
import routes

PROPERTIES = {
    "flag": ("Boolean", "true"),
    "tiny": ("Byte", "-7"),
    "small": ("Short", "300"),
    "amount": ("Integer", "150"),
    "total": ("Long", "5"),
    "rate": ("Float", "0.1"),
    "price": ("Double", "2.0"),
    "code": "007",
    "nothing": None,
}
VALUES = PROPERTIES | {"letter": ("Character", "é"), "blob": b"\0\xff"}
VALUES_AS_JSON = dict(zip(VALUES, [True, -7, 300, 150, 5, 0.1, 2.0, "007", None, "é", "AP8="], strict=True))
SERIALIZED_HI = b"\xac\xed\x00\x05t\x00\x02hi"
BODIES = [
    ("text", "Grüße 😀"),
    ("text", ""),
    ("text", None),
    ("text", "long " * 60_000),
    ("bytes", b"\0\xff"),
    ("bytes", b""),
    ("object", "hi"),
    ("map", VALUES),
    ("map", {}),
    ("stream", list(VALUES.values())),
    ("stream", []),
]


def bodies_of(messages):
    return [(message["kind"], message["body"]) for message in messages]


def with_metadata(endpoint, values):
    return endpoint | {"steps": [{"metadata": {"set": values}}]}


class Messages:
    bodies = BODIES

    def setUp(self):
        super().setUp()
        self.second_name = self.name + "b"
        self.input, self.output = self.server.input(self.name), self.server.output(self.second_name)
        self.source, self.target = self.server.address(self.name), self.server.address(self.second_name)
        self.client = self.enterContext(contextlib.closing(jms.Client(self.server)))

    def send_every_body_and_field(self):
        fields = {
            "type": "Order",
            "priority": 3,
            "ttl": 3_600_000,
            "correlation_id": "order-17",
            "reply_to": "answers",
            "properties": PROPERTIES | {"JMSXGroupID": "g", "JMSXGroupSeq": ("Integer", "2")},
        }
        messages = [fields | {"kind": kind, "body": body} for kind, body in self.bodies]
        messages += [{"body": "x", "delivery_mode": jms.NON_PERSISTENT, "reply_to": "topic:answers"}]
        messages += [
            {"body": "x", "correlation_id": typed} for typed in ("ID:AMQP_ULONG:17", "ID:AMQP_BINARY:00FF", f"ID:AMQP_UUID:{uuid.uuid4()}")
        ]
        return self.client.send(self.source, messages)

    def assert_arrive_unchanged(self, sent):
        received = {message["message_id"]: message for message in self.client.receive(self.target, len(sent))}
        for message in sent:
            self.assertEqual(received[message["message_id"]], message | {"destination": self.target})

    def test_every_body_and_field_crosses_a_route_unchanged(self):
        sent = self.send_every_body_and_field()
        self.assertEqual(self.counts(self.drain(self.input, self.output)), {})
        self.assert_arrive_unchanged(sent)

    def test_every_body_and_field_survives_a_file(self):
        sent = self.send_every_body_and_field()
        archive = {"file": {"path": "archive", "format": "envelope"}}
        self.drain(self.input, archive)
        self.drain(archive, self.output)
        self.assert_arrive_unchanged(sent)

    def test_a_route_reads_each_body(self):
        bodies = [("text", "é"), ("bytes", b"\0\xff"), ("object", "hi"), ("map", VALUES), ("stream", list(VALUES.values()))]
        self.client.send(self.source, [{"kind": kind, "body": body} for kind, body in bodies])
        self.drain(self.input, routes.file("out"))
        payloads = (self.folder / "out").read_bytes().splitlines()
        self.assertEqual(payloads[:3], ["é".encode(), b"\0\xff", SERIALIZED_HI])
        self.assertEqual(list(map(json.loads, payloads[3:])), [VALUES_AS_JSON, list(VALUES_AS_JSON.values())])

    def test_a_route_reads_each_field(self):
        fields = {"type": "Order", "priority": 7, "correlation_id": "c", "reply_to": "answers"}
        properties = {"JMSXGroupID": "g", "amount": ("Integer", "150")}
        [sent] = self.client.send(self.source, [fields | {"body": "1", "ttl": 3_600_000, "properties": properties}])
        metadata = self.received(self.input, "envelope_json")[0]["metadata"]
        expected = fields | {
            "priority": "7",
            "persistent": "true",
            "amount": "150",
            "amqp1.group_id": "g",
            "amqp1.message_id": sent["message_id"],
        }
        self.assertEqual({key: metadata[key] for key in expected}, expected)
        times = [round(datetime.datetime.fromisoformat(metadata[key]).timestamp() * 1000) for key in ("timestamp", "expiry")]
        self.assertEqual(times, [sent["timestamp"], sent["expiration"]])

    def test_a_route_writes_each_body(self):
        samples = [
            ("auto", b"plain", ("bytes", b"plain")),
            ("text", "é".encode(), ("text", "é")),
            ("bytes", b"\xff", ("bytes", b"\xff")),
            ("object", SERIALIZED_HI, ("object", "hi")),
            ("map", b'{"n":1,"big":5000000000}', ("map", {"n": ("Integer", "1"), "big": ("Long", "5000000000")})),
            ("stream", b'[1.5,"a",null]', ("stream", [("Double", "1.5"), "a", None])),
        ]
        for body_type, payload, expected in samples:
            (self.folder / body_type).write_bytes(payload + b"\n")
            self.drain(routes.file(body_type), self.server.output(self.second_name, body_type=body_type))
            self.assertEqual(bodies_of(self.client.receive(self.target, 1)), [expected])
        self.server.send(self.name, [proton.Message(b"", inferred=True)])
        self.drain(self.input, with_metadata(self.output, {"amqp1.body_type": "none"}))
        self.assertEqual(bodies_of(self.client.receive(self.target, 1)), [("none", None)])

    def test_the_metadata_of_ibm_mq_gives_the_body_type_and_the_group(self):
        domain = "ibmmq.property.mcd.Msd"
        samples = [
            ({"ibmmq.format": "MQSTR"}, b"a", ("text", "a")),
            ({domain: "jms_bytes", "content_type": "text/plain"}, b"a", ("bytes", b"a")),
            ({domain: "jms_text", "JMSXGroupID": "g", "JMSXGroupSeq": "2"}, b"a", ("text", "a")),
        ]
        for index, (metadata, payload, expected) in enumerate(samples):
            (self.folder / f"in{index}").write_bytes(payload + b"\n")
            self.drain(routes.file(f"in{index}"), with_metadata(self.output, metadata))
            arrived = self.client.receive(self.target, 1)
            self.assertEqual(bodies_of(arrived), [expected])
        self.assertEqual(arrived[0]["properties"], {"JMSXGroupID": "g", "JMSXGroupSeq": ("Integer", "2")})

    def test_a_route_writes_each_field(self):
        fields = {"type": "Order", "correlation_id": "c", "reply_to": "answers"}
        times = {"timestamp": "2001-09-09T01:46:40Z", "expiry": "2096-10-02T07:06:40Z"}
        metadata = fields | times | {"priority": "7", "amount": "150", "content_type": "application/json"}
        output = self.server.output(
            self.second_name, message_id="ID:${payload:id}", key="id", property_types={"amount": "short"}
        )
        self.send(['{"id":"a"}'], with_metadata(output, metadata))
        expected = fields | {
            "kind": "text",
            "body": '{"id":"a"}',
            "message_id": "ID:a",
            "destination": self.target,
            "delivery_mode": jms.PERSISTENT,
            "priority": 7,
            "timestamp": 1_000_000_000_000,
            "expiration": 4_000_000_000_000,
            "properties": {"amount": ("Short", "150"), "JMSXGroupID": "a"},
        }
        self.assertEqual(self.client.receive(self.target, 1), [expected])

    def test_a_transformed_map_keeps_the_types_of_its_remaining_fields(self):
        self.client.send(self.source, [{"kind": "map", "body": VALUES}])
        kept = ["small", "rate", "price", "blob"]
        self.drain(self.input, self.output | {"steps": [{"transform": {"mapping": {name: name for name in kept}}}]})
        self.assertEqual(bodies_of(self.client.receive(self.target, 1)), [("map", {name: VALUES[name] for name in kept})])

    def test_the_parts_of_a_split_have_their_own_ids(self):
        self.client.send(self.source, [{"body": "[1,2]"}])
        self.drain(self.input | {"steps": [{"split": {}}]}, self.output)
        parts = self.client.receive(self.target, 2)
        self.assertEqual(bodies_of(parts), [("text", "1"), ("text", "2")])
        self.assertNotEqual(parts[0]["message_id"], parts[1]["message_id"])

    def test_a_reply_has_the_body_type_and_id_that_its_requester_expects(self):
        requests = [{"body": "x", "correlation_id": "ID:AMQP_ULONG:17"}, {"kind": "map", "body": {}}, {"kind": "bytes", "body": b"x"}]
        sent = self.client.send(self.source, [request | {"reply_to": self.target} for request in requests])
        self.drain(self.input, {"static": {"body": '{"a":"b"}'}})
        replies = self.client.receive(self.target, 3)
        self.assertEqual(bodies_of(replies), [("text", '{"a":"b"}'), ("map", {"a": "b"}), ("bytes", b'{"a":"b"}')])
        self.assertEqual([reply["correlation_id"] for reply in replies], ["ID:AMQP_ULONG:17", sent[1]["message_id"], sent[2]["message_id"]])

    def test_types_that_jms_lacks_cross_a_route_unchanged(self):
        scalars = {"u": uuid.uuid4(), "t": proton.timestamp(1001), "l": proton.ulong(2**64 - 1), "s": proton.symbol("s")}
        body = {
            proton.symbol("a"): proton.Array(proton.UNDESCRIBED, proton.Data.SHORT, proton.short(1)),
            5: proton.Described(proton.symbol("d"), [scalars]),
        }
        sent = proton.Message(body, id=uuid.uuid4(), properties=scalars, annotations={proton.symbol("x-mine"): proton.ubyte(1)}, ttl=3600)
        self.server.send(self.name, [sent])
        self.drain(self.input, self.output)
        [received] = self.server.receive(self.second_name, 1)
        for field in ("body", "id", "properties", "ttl"):
            self.assertEqual(repr(getattr(received, field)), repr(getattr(sent, field)))
        self.assertEqual(repr(received.annotations["x-mine"]), "ubyte(1)")

    def test_a_malformed_body_is_dead_lettered_alone_with_its_bytes(self):
        malformed = b"\x00Sw\xa1\x02\xff\xfe"
        with contextlib.closing(self.server.connect()) as connection:
            link = self.server.sender(connection, self.name).link
            for encoded in (b"\x00Su\xa0\x01A\x00Su\xa0\x01B", malformed, b"\x00Sw\xa1\x01C"):
                delivery = link.delivery(link.delivery_tag())
                link.stream(encoded)
                link.advance()
                connection.wait(lambda delivery=delivery: delivery.settled)
        running = self.drain(self.input, routes.file("out"))
        self.assertEqual(self.lines(), ["AB", "C"])
        [letter] = self.dead_letters(running)
        self.assertRegex(letter["error"], "amqp-value section at byte .*, a string is not UTF-8")
        shown = json.loads(self.bridge("dlq", "show", letter["id"], "--json", "--state-dir", running.state).stdout)
        self.assertTrue(base64.b64decode(shown["payload_base64"]).endswith(malformed))


class Artemis(Messages, routes.Case):
    bodies = (*BODIES, ("none", None))  # RabbitMQ refuses this one from Qpid JMS

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(amqp1_servers.Artemis.shared())

    def test_a_selector_works_behind_a_route(self):
        messages = [
            {"body": amount, "type": "Order", "properties": PROPERTIES | {"amount": ("Integer", amount)}} for amount in ("99", "101")
        ]
        self.client.send(self.source, messages)
        self.drain(self.input, self.output)
        selected = self.client.receive(self.target, 1, "amount > 100 AND flag AND code = '007' AND JMSType = 'Order'")
        self.assertEqual(bodies_of(selected), [("text", "101")])


class Rabbit4(Messages, routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(amqp1_servers.Rabbit4.shared())


if __name__ == "__main__":
    bridge.main()
