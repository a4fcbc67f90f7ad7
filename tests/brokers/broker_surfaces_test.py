"""The names and the defaults of the options of the smaller broker plugins. Nothing here connects."""

import json

import bridge
import resolving


class Surfaces(bridge.Case):
    def route_file(self, kind, side, options):
        ends = {"input": {"static": "x"}, "output": {"null": {}}, "require": ["at_most_once"]} | {side: {kind: options}}
        return self.write("routes.json", json.dumps({"routes": {"a.b": ends}}))

    def assert_rows(self, kind, base, *rows):
        """A row has a side, the written options, and either the options that they give or a part of the error."""
        for side, written, wanted in rows:
            with self.subTest(side=side, written=written):
                path = self.route_file(kind, side, base | written)
                done = self.bridge("check", "--strict", path)
                if isinstance(wanted, str):
                    self.assertEqual(done.returncode, 2)
                    self.assertIn(wanted, done.stderr)
                    continue
                self.assertEqual(done.returncode, 0, done.stderr)
                options = resolving.resolved(self, path)["routes"]["a.b"][side]["options"]
                self.assertEqual({name: options.get(name) for name in wanted}, wanted)

    def test_nats(self):
        stream = {"stream": "s", "subject": "s.x"}
        self.assert_rows(
            "nats",
            {"url": ["localhost:1", "localhost:2"]},
            ("input", stream, {"url": "localhost:1,localhost:2", "group": "a~2Eb"}),
            ("input", stream | {"durable": "g"}, {"group": "g"}),
            ("input", stream | {"resume": False}, {"group": None, "resume": False}),
            ("input", {"subject": "x", "jetstream": False}, {"group": None, "stream": "a~2Eb"}),
            ("output", stream, {"stream_retention": "limits"}),
            ("output", stream | {"subject": "shop.${payload:a.b}"}, {"stream_subjects": ["shop.>"]}),
            ("output", stream | {"subject": "shop.eu.x-${payload:a}.new"}, {"stream_subjects": ["shop.eu.>"]}),
            ("output", stream | {"subject": "shop.${payload:a}", "stream_subjects": ["shop.a"]}, {"stream_subjects": ["shop.a"]}),
            ("output", stream | {"subject": "s.eu.${payload:a}"}, {"stream_subjects": None}),
            ("output", stream | {"subject": "${payload:a}.new"}, {"stream_subjects": None}),
            ("output", stream | {"subject": "$KV.s.${payload:a}"}, {"stream_subjects": None}),
            ("output", {"subject": "shop.${payload:a}"}, {"stream_subjects": None}),
            ("output", {}, "subject"),
        )

    def test_redis_streams(self):
        self.assert_rows(
            "redis",
            {"url": "redis://localhost"},
            ("input", {"stream": "s"}, {"group": "a.b"}),
            ("input", {"stream": "s", "resume": False}, {"group": None, "resume": False}),
            ("output", {}, "stream: missing"),
        )

    def test_mqtt(self):
        self.assert_rows(
            "mqtt",
            {"url": "mqtt://localhost"},
            ("input", {"topic": "t", "group": "g", "session_expiry": "2h"}, {"client_id": "g", "session_expiry": 7_200_000}),
            ("input", {"topic": "t", "resume": False}, {"resume": False}),
            ("output", {"topic": "t", "protocol": "v3"}, {"envelope": False}),
            ("output", {"topic": "t", "protocol": "v3", "message_id_header": "always"}, {"envelope": True}),
            ("output", {}, "topic"),
        )

    def test_aws(self):
        self.assert_rows(
            "aws",
            {"url": "http://127.0.0.1:9/1/q", "region": "us-east-1"},
            ("output", {"key": "id", "delay": "1m"}, {"key": "${payload:id}", "delay": 60_000}),
            ("output", {"key": "${metadata:k}"}, {"key": "${metadata:k}"}),
        )

    def test_zeromq(self):
        self.assert_rows(
            "zeromq",
            {"listen": "tcp://127.0.0.1:5555"},
            ("input", {}, {"url": "tcp://127.0.0.1:5555", "bind": True}),
            ("input", {"bind": False}, "cannot be combined"),
            ("input", {"username": None, "password": None}, "a credential is written without a value"),
        )

    def test_grpc(self):
        client = {"url": "http://127.0.0.1:50051"}
        server = {"listen": "127.0.0.1:50051"}
        self.assert_rows(
            "grpc",
            {},
            ("input", client | {"headers": {"a": "b"}}, {"group": "a.b"}),
            ("input", client | {"resume": False}, {"group": None}),
            ("input", client | {"resume": False, "group": "g"}, "cannot be combined with resume"),
            ("input", server, {"server_mode": True, "group": None}),
            ("input", server | {"token": None}, "a credential is written without a value"),
        )

    def test_ibmmq(self):
        server = {"url": "localhost:1414", "queue_manager": "QM1", "channel": "C"}
        self.assert_rows(
            "ibmmq",
            server,
            ("input", {"topic": "t"}, {"group": "a.b"}),
            ("input", {"topic": "t", "resume": False}, {"group": None}),
            ("input", {"topic": "t", "subscription": "s"}, {"group": "s"}),
            ("output", {"queue": "Q", "target": None}, 'write "target: mq"'),
            ("output", {"queue": "Q", "target": "mq", "reply_format": None}, 'write "reply_format: none"'),
            ("output", {"queue": "Q"}, "target: is missing"),
            ("input", {}, "name the queue"),
        )
        self.assert_rows(
            "ibmmq_rpc",
            server | {"output_queue": "Q"},
            ("output", {"fields": [{"name": "a", "length": 4}], "length_unit": None}, 'write "length_unit: characters"'),
            ("output", {"request_timeout": "2s"}, {"request_timeout": 2000}),
        )

    def test_messageq(self):
        self.assert_rows("messageq", {"queue": "Q"}, ("output", {"request_timeout": "2s"}, {"request_timeout": 2000}))

    def test_memory(self):
        self.assert_rows("memory", {"topic": "t"}, ("output", {}, {"ack": True}), ("output", {"request_reply": True}, {"ack": False}))
        loop = {"input": {"memory": {"topic": "t"}}, "output": {"memory": {"topic": "t"}}}
        (self.folder / "loop.json").write_text(json.dumps({"routes": {"loop": loop}}))
        self.assertIn('each route would wait for the next; set "ack: false"', self.bridge("check", "loop.json").stderr)


if __name__ == "__main__":
    bridge.main()
