"""The msgpack middleware, with Python's msgpack at the other end."""

import base64
import json
import random
import struct

import bridge
import conversion
import msgpack
from conversion import Rejected
from msgpack import ExtType, Timestamp, packb
from routes import file

INTEGERS = [sign * (2**bits + step) for bits in (5, 7, 8, 15, 16, 31, 32, 53, 62) for step in (-1, 0, 1) for sign in (1, -1)]
INTEGERS += [0, -(2**63), 2**63 - 1, 2**63, 2**64 - 1]
FLOATS = [0.0, -0.0, 1.0, 0.1, 1e22, 1e23, 2.0**64, 2.0**-1022, 5e-324, 1.7976931348623157e308]
TIMES = {
    "1970-01-01T00:00:00Z": Timestamp(0),
    "2106-02-07T06:28:16Z": Timestamp(2**32),
    "2026-01-31T10:00:00.000000001Z": Timestamp(1769853600, 1),
    "2514-05-30T01:53:04Z": Timestamp(2**34),
    "1969-12-31T23:59:59.5Z": Timestamp(-1, 500_000_000),
}


def random_value(chance, depth=0):
    size = chance.choice([0, 1, 2, 15, 16] if depth < 2 else [0, 1])
    match chance.randrange(7 if depth < 4 else 5):
        case 0:
            return chance.choice([None, True, False, *FLOATS])
        case 1:
            return chance.choice(INTEGERS)
        case 2:
            return struct.unpack(">d", struct.pack(">Q", chance.randrange(0x7FF << 52)))[0]
        case 3 | 4:
            return "".join(chance.choices('a"\\\n\0ä€😀', k=chance.choice([0, 1, 31, 32, 300])))
        case 5:
            return [random_value(chance, depth + 1) for _ in range(size)]
    return {f"k{n}": random_value(chance, depth + 1) for n in range(size)}


class MessagePack(conversion.Case):
    middleware = "msgpack"

    def through(self, payload, *steps):
        """The resulting payload, or the error."""
        self.write("in", json.dumps({"message_id": 1, "payload": list(conversion.as_bytes(payload))}) + "\n")
        self.write("out", "")
        running = self.drain(file("in", format="envelope"), file("out", format="envelope"), steps=list(steps))
        if running.ledgers()["r"]["dead_lettered"]:
            return self.dead_letters(running)[0]["error"]
        [message] = self.messages()
        return base64.b64decode(message["payload_base64"]) if "payload_base64" in message else message["payload"].encode()

    def encoded(self, value, **types):
        return self.through(json.dumps(value), {"types": types}, {"msgpack": {"to": "msgpack"}})

    def test_both_directions_agree_with_python(self):
        chance = random.Random(4)
        values = [INTEGERS, FLOATS, "x" * 70_000, [0] * 70_000, *(random_value(chance) for _ in range(300))]
        for side in ("input", "output"):
            self.assertEqual(self.convert([json.dumps(value) for value in values], side, to="msgpack"), [packb(value) for value in values])
            decoded = self.convert([packb(value) for value in values], side, to="json")
            self.assertEqual([repr(json.loads(text)) for text in decoded], [repr(value) for value in values])

    def test_what_json_lacks_becomes_a_string(self):
        rows = [(packb(time), f'"{text}"') for text, time in TIMES.items()]
        rows += [
            (packb([b"\0\xff", b""]), '["AP8=",""]'),
            (packb([float("nan"), float("inf"), float("-inf")]), '["NaN","Infinity","-Infinity"]'),
            (packb({-1: 0, 2.5: 0, True: 0, None: 0, b"a": 0}), '{"-1":0,"2.5":0,"true":0,"null":0,"YQ==":0}'),
            (packb(0.1, use_single_float=True), repr(struct.unpack("f", struct.pack("f", 0.1))[0])),
        ]
        self.assert_converts(rows, to="json")

    def test_a_route_that_decodes_and_encodes_keeps_the_types(self):
        value = {"raw": b"\0\xff", "times": [*TIMES.values(), None], "ids": {2**64 - 1: {"sum": b"a"}, 1: {}}, "flags": {True: "a"}}
        value |= {"rates": [0.5, float("inf")], "text": "AP8=", "*": b"", "drop": 1}
        steps = [{"msgpack": {"to": "json"}}, {"transform": 'omit($root, "drop")'}, {"msgpack": {"to": "msgpack"}}]
        result = self.through(packb(value), *steps)
        del value["drop"]
        self.assertEqual(result, packb(value))
        self.assertIn("its outermost array or map has values of different types", self.through(packb(["tag", Timestamp(0)]), *steps))
        self.assertIn('the field "a" has values of different types', self.through(packb({"a": ["AP8=", b"\0\xff"]}), *steps))
        self.assertIn('"a" has keys of different types', self.through(packb({"a": {1: 0, "b": 0}}), *steps))

    def test_declared_types_select_the_encoding(self):
        value = {"raw": "AP8=", "at": "2026-01-31T11:00:00+01:00", "ms": 1500, "ids": {"7": "a"}, "price": 1.25, "ratio": 2, "big": "12"}
        types = {"raw": "binary", "at": "timestamp", "ms": "timestamp(ms) as ms", "ids": {"*(int64)": "string"}}
        types |= {"price": "decimal(9,2)", "ratio": "double", "big": "int64"}
        expected = {"raw": b"\0\xff", "at": Timestamp(1769853600), "ms": Timestamp(1, 500_000_000), "ids": {7: "a"}}
        expected |= {"price": "1.25", "ratio": 2.0, "big": 12}
        self.assertEqual(repr(msgpack.unpackb(self.encoded(value, **types), strict_map_key=False)), repr(expected))
        self.assertIn('$."raw" is not base64', self.encoded({"raw": "?"}, raw="binary"))
        self.assertIn('$."at" is not a time', self.encoded({"at": "soon"}, at="timestamp"))

    def test_a_number_is_never_rounded(self):
        rows = [
            ('{"a":[0,18446744073709551616]}', Rejected('$."a"[1] is not an integer of at most 64 bits')),
            ("-9223372036854775809", Rejected("is not an integer of at most 64 bits")),
            ("0.10000000000000001", packb(0.1)),
            ("1.50000000000000000000", packb(1.5)),
        ]
        rows += [(text, Rejected("a 64-bit float")) for text in ("1e400", "1e-400", "9007199254740993.0", "0.1234567890123456789012")]
        self.assert_converts(rows, to="msgpack")

    def test_what_cannot_be_decoded_is_rejected_with_its_place(self):
        rows = [
            (packb({"a": [1, {"b": ExtType(5, b"x")}]}), 'the extension type 5 at $."a"[1]."b"'),
            (b"\x91\xa1\xff", "a string that is not UTF-8 at $[0]"),
            (packb({"a": {(1,): 2}}), 'a key that is an array or a map at $."a";'),
            (packb({"a": {1: 0, "b": 0, "1": 0}}), 'two keys with the same JSON form at $."a"."1"'),
            (packb(Timestamp(2**40)), "outside the years 1 to 9999"),
            (b"\xd4\xff\0", "a malformed timestamp"),
            (b"\xd7\xff" + b"\xff" * 8, "a malformed timestamp"),
            (b"\x92\x01\xc1", "an invalid type at byte 2"),
            (b"\x01\x02", "more bytes follow its value at byte 1"),
            (b'{"a":1}', "if it is JSON, set `to: msgpack`"),
            (b"", "ends before its value is complete"),
        ]
        self.assert_converts([(payload, Rejected(reason)) for payload, reason in rows], to="json")

    def test_declared_sizes_and_depth_are_bounded(self):
        huge = [bytes([marker]) + b"\xff" * 4 + b"\x01" for marker in (0xC6, 0xC9, 0xDB, 0xDD, 0xDF)]
        rows = [(payload, Rejected("ends before its value is complete")) for payload in (*huge, b"\xdd\xff\xff\xff\xff" * 1000)]
        rows += [(b"\x91" * 999 + b"\x90", "[" * 1000 + "]" * 1000), (b"\x91" * 100_000, Rejected("nested deeper than 1000 levels"))]
        self.assert_converts(rows, to="json")
        many_fields = packb({str(n): b"" for n in range(100_000)})
        self.assert_converts([(many_fields, Rejected("more than 100000 fields"))], to="json", source_types=True)


if __name__ == "__main__":
    bridge.main()
