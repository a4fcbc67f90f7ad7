"""The line_protocol middleware, with InfluxDB's Python client and, in the long tier, its server."""

import contextlib
import json
import os
import random
import shutil
import socket
import subprocess
import unittest

import bridge
import conversion
import influxdb
import servers
from conversion import Rejected
from influxdb.line_protocol import make_line
from routes import LONG, file, route

UNPACKED = os.environ.get("XDG_CACHE_HOME", os.path.expanduser("~/.cache")) + "/mqbridge/unpacked"
SERVER_CONFIG = """reporting-disabled = true
reporting-enabled = false
bind-address = "127.0.0.1:{rpc_port}"
[meta]
dir = "{folder}/meta"
[data]
dir = "{folder}/data"
wal-dir = "{folder}/wal"
[monitor]
store-enabled = false
[http]
bind-address = "127.0.0.1:{port}"
"""


def random_points(count, more_in_names=""):
    rng = random.Random(1)

    def text(more):
        return "".join(rng.choices("an ,=\"'#é😀" + more, k=rng.randrange(1, 5)))

    def value():
        number = rng.uniform(-1, 1) * 10 ** rng.randrange(-30, 30)
        return rng.choice([text("\\\n\t"), rng.randrange(-(2**63), 2**63), number, 2.0, True, False])

    return [
        {
            "measurement": f"m{n}" + text(more_in_names),
            "tags": {text(more_in_names) + "t": text(more_in_names) for _ in range(rng.randrange(3))},
            "fields": {text(more_in_names): value() for _ in range(rng.randrange(1, 4))},
            "time": 1772359200 * 10**9 + rng.randrange(10**12),
        }
        for n in range(count)
    ]


def typed(value):
    """Unlike the value itself, it tells 1 from 1.0 and True."""
    return json.dumps(value, sort_keys=True)


class LineProtocol(conversion.Case):
    middleware = "line_protocol"

    def test_the_readme(self):
        self.assert_readme_examples()

    def test_a_write_of_the_client_becomes_one_message_for_each_point(self):
        points = random_points(300)
        source = self.step(self.listener(path="/write"), to="json", newlines="escape")
        self.until_state(self.host(r=route(source, file("out", format="envelope_json"), batch_size=7)))
        with contextlib.closing(influxdb.InfluxDBClient("127.0.0.1", self.port)) as client:
            client.write({"points": points}, expected_response_code=202)
        self.assertEqual([typed(message["payload"]) for message in self.messages()], [typed(point) for point in points])
        self.assertEqual(len({message["message_id"] for message in self.messages()}), len(points))

    def test_lines_equal_those_of_the_client(self):
        """The client also escapes = in a measurement, and capitalizes booleans."""
        points = [point for point in random_points(300) if "=" not in point["measurement"]]
        rows = [(typed(point), make_line(**point).replace("=True", "=true").replace("=False", "=false")) for point in points]
        self.assert_converts(rows, side="output", to="line_protocol", newlines="escape")

    def test_reading(self):
        rows = [
            ("\ufeff# c\r\n\r\n m  a=.5,b=1.,c=007i,d=F  -1 \r\n", '{"measurement":"m","a":0.5,"b":1.0,"c":7,"d":false,"time":-1}'),
            ('m,p=C:\\x s="1\n2\\n"', '{"measurement":"m","p":"C:\\\\x","s":"1\\n2\\\\n"}'),
            ("m a=1\nm a=x", Rejected('line 2: the field "a" is not')),
            ("m a=9223372036854775808i", Rejected("64-bit")),
            ("m a=-1u", Rejected("64-bit")),
            ("m a=NaN", Rejected("64-bit")),
            ("m a=1,5", Rejected('the field "5"')),
            ('m a="x', Rejected("no closing quote")),
            ('m a="x"1', Rejected("after its closing quote")),
            ("m,t= a=1", Rejected('the tag "t"')),
            ("m,t=1", Rejected("no fields")),
            ("m,a=1 a=2", Rejected("occurs twice")),
            ("m a=1 b=2", Rejected("integer timestamp")),
            ("m a=1 1772359200000000000", Rejected("set `precision`")),
            (b"m,t=\xe9 a=1", Rejected("not UTF-8")),
        ]
        self.assert_converts(rows, to="json", flat=True, precision="s")

    def test_a_type_covers_nested_values(self):
        rows = [('{"v":[1,2],"vv":3}', "m v.0=1i,v.1=2,vv=3")]
        self.assert_converts(rows, to="line_protocol", measurement="m", types={"v": "integer", "v.1": "float"})

    def test_a_whole_float_with_an_exponent_gets_a_fraction(self):
        self.assert_converts([("m a=-1e3,b=1e-3", '{"measurement":"m","a":-1000.0,"b":1e-3}')], to="json", flat=True)

    def test_no_points_and_several_points(self):
        self.assertEqual(self.convert(["# comment"], to="json"), [None])
        self.assert_converts([("m a=1\nm a=2", Rejected("an output cannot split"))], side="output", to="json")
        rows = [("m a=1i\nn a=2i\n", '[{"measurement":"m","a":1},{"measurement":"n","a":2}]'), ("", "[]")]
        self.assert_converts(rows, side="output", to="json", flat=True, array=True)

    def test_a_value_cannot_change_the_structure_of_a_line(self):
        rows = [
            ({"host": "a,b=c d", "s": '",x="\\'}, r'm,host=a\,b\=c\ d s="\",x=\"\\"'),
            ({"host": "a\nn", "v": 1}, Rejected('the tag "host" has a line break')),
            ({"host": "a\\", "v": 1}, Rejected("backslash")),
            ({"a\\,b": 1}, Rejected("backslash")),
            ({"s": "a\nn v=1"}, Rejected("set `newlines`")),
            ({"measurement": "#m", "v": 1}, Rejected("comment")),
            ({"n": "1i,x=2"}, Rejected("integer")),
            ({"f": "1,x=2"}, Rejected("float")),
            ({"v": 1, "time": "1\nn v=1"}, Rejected("timestamp")),
        ]
        rows = [(json.dumps({"measurement": "m"} | point), result) for point, result in rows]
        self.assert_converts(rows, to="line_protocol", tags=["host"], types={"n": "integer", "f": "float"})

    def test_no_value_changes_in_silence(self):
        rows = [
            ('[{"n":2.0,"host":""},{"n":"3","v":null}]', "m n=2i\nm n=3i"),
            ('[{"n":2},{"n":2.5}]', Rejected('point 2: the field "n"')),
            ('{"v":9007199254740992}', "m v=9007199254740992"),
            ('{"v":9007199254740993}', Rejected("would lose digits")),
            ('{"v":1e999}', Rejected("64-bit float")),
            ('{"a.b":1,"a":{"b":2}}', Rejected('two values have the path "a.b"')),
            ('{"v":null}', Rejected("no field")),
            ('{"v":1,"time":"2026-02-30T00:00:00Z"}', Rejected("RFC 3339")),
            ('{"v":1,"time":"2026-03-01T00:00:00"}', Rejected("with an offset")),
            ('{"v":1,"time":"2026-03-01 11:00:00.1239+01:00"}', "m v=1 1772359200123"),
            ('{"v":1,"time":1772359200}', Rejected("would be in 1970")),
        ]
        self.assert_converts(rows * 2, to="line_protocol", measurement="m", tags=["host"], types={"n": "integer"}, precision="ms")
        for warning in ('no key "host"', "rounded down"):
            self.assertEqual(self.log.count(warning), 1, self.log)
        rows = [('{"measurement":"m","fields":{"v":1}}', Rejected('"at" is missing')), ('{"v":1}', Rejected("for flat JSON"))]
        self.assert_converts(rows, to="line_protocol", time_key="at")

    def test_http_sends_a_batch_of_lines_in_one_request(self):
        server = self.stub()
        target = self.step({"http": {"url": server.url, "batch_format": "lines"}}, to="line_protocol", measurement="m")
        self.send(['{"v":1}', '[{"v":2},{"v":3}]'], target)
        self.assertEqual(server.bodies(), ["m v=1\nm v=2\nm v=3\n"])
        self.assertEqual(server.requests[0].headers["content-type"], "text/plain; charset=utf-8")

    def test_check(self):
        self.assert_check_reports(2, "must be float, integer", to="line_protocol", types={"n": "int"})
        self.assert_check_reports(2, "comment", to="line_protocol", measurement="#")
        self.assert_check_reports(2, "measurement_key", to="line_protocol", measurement="${payload:kind}")
        self.assert_check_reports(0, "has no effect", to="json", tags=["host"])

    def start_server(self):
        config = self.write("influxdb.conf", SERVER_CONFIG.format(folder=self.folder, port=self.port, rpc_port=servers.free_port()))
        program = shutil.which("influxd") or UNPACKED + "/usr/bin/influxd"
        server = self.enterContext(subprocess.Popen([program, "-config", config], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        self.addCleanup(server.kill)

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0

        self.until(listens)
        client = self.enterContext(contextlib.closing(influxdb.InfluxDBClient("127.0.0.1", self.port, database="test")))
        client.create_database("test")
        return client

    @unittest.skipUnless(LONG, "runs with MQB_LONG=1")
    def test_the_server_stores_every_point_that_is_written_unchanged(self):
        client = self.start_server()
        points = random_points(600, more_in_names="\\")
        options = {"to": "line_protocol", "newlines": "keep"}
        results = self.convert([typed(point) for point in points], on_error="drop", **options)
        points = [point for point, line in zip(points, results, strict=True) if line]
        self.assertGreater(len(points), 200)
        target = {"http": {"url": f"http://127.0.0.1:{self.port}/write?db=test", "batch_format": "lines"}}
        self.send(map(typed, points), self.step(target, **options))
        for point in points:
            with self.subTest(point):
                name = influxdb.line_protocol.quote_ident(point["measurement"])
                rows = list(client.query(f"SELECT * FROM {name}", epoch="ns").get_points())
                self.assertEqual(typed(rows), typed([point["tags"] | point["fields"] | {"time": point["time"]}]))


if __name__ == "__main__":
    bridge.main()
