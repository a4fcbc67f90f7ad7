"""Random records are written in each format and read back. Each arrives unchanged, or is refused for a reason that its test lists."""

import base64
import json
import os
import random
import re

import bridge

SEED = int(os.environ.get("MQB_SEED", "1"))
SCALE = 20 if os.environ.get("MQB_LONG") else 1
PARTS = (
    *("", "a", "b", "name", "two words", "0", "-5", "1e3", "true", "null", "é", "日本", "😀", "\ufeff", "\u2028"),
    *(",", ", ", ";", "|", "\t", " ", "\n", "\r", "\r\n", '"', "'", "\\", ":", "#", "# ", "#Fields: ", "sep=", "<", "&", "]]>", "{", "]"),
    *("=", "=1+1", "+49 30 1234", "@ada", "-", "'=", "''-x", "\x01", "\x00"),
)
BYTES = (*(part.encode() for part in PARTS), b"\xff", b"\xff\xfe", b"\x1f\x8b\x08", b"\x1c\x0d", b"\x1c", b"PAR1\x15")

DIVIDED = "the payload contains the delimiter"
EMPTY = "the payload is an empty line"
FIRST = "the first record of a file starts with"
AMBIGUOUS_HEADER = r"error (\w+): failed: .* the CSV header can be line 1 or"
CSV_REFUSALS = ("the row equals the header, also in its quotes", "would be read as Excel's separator line", "contains NUL")


def envelope(payload):
    return json.dumps({"message_id": "1", "payload_base64": base64.b64encode(payload).decode()}) + "\n"


def payloads_in(path):
    lines = path.read_bytes().split(b"\n")[:-1] if path.exists() else []
    return [payload_of(json.loads(line)) for line in lines]


def payload_of(record):
    return base64.b64decode(record["payload_base64"]) if "payload_base64" in record else record["payload"].encode()


class RoundTrip(bridge.Case):
    def setUp(self):
        super().setUp()
        self.chance = random.Random(SEED)

    def text(self, most=3):
        return "".join(self.chance.choices(PARTS, k=self.chance.randint(0, most)))

    def bytes(self, most=3):
        return b"".join(self.chance.choices(BYTES, k=self.chance.randint(0, most)))

    def value(self, depth=2):
        kind = self.chance.randrange(7 if depth else 5)
        if kind == 5:
            return [self.value(depth - 1) for _ in range(self.chance.randrange(3))]
        if kind == 6:
            return {self.text(): self.value(depth - 1) for _ in range(self.chance.randrange(3))}
        return (self.text(), self.chance.randint(-(10**30), 10**30), self.chance.random(), True, None)[kind]

    def encoded(self, value, **options):
        return json.dumps(value, ensure_ascii=self.chance.random() < 0.5, **options).encode()

    def drain(self, routes):
        path = self.write("routes.json", json.dumps({"routes": routes}))
        running = self.start("run", "--drain", path)
        running.end()
        states = {name: ledger["state"] for name, ledger in running.ledgers().items()}
        for name in re.findall(AMBIGUOUS_HEADER, running.text):
            # Only an input that has to detect the separator may ask. It then gets the option that its error names.
            options = routes[name]["input"]["file"]
            csv = options.get("csv", {})
            self.assertEqual(csv.keys() & {"separator", "skip_rows"}, set(), running.text)
            self.drain({name: routes[name] | {"input": {"file": options | {"csv": csv | {"skip_rows": 0}}}}})
            states[name] = "completed"
        self.assertEqual(states, dict.fromkeys(routes, "completed"), running.text)
        return running

    def check(self, files, options, refusals=(), decode=lambda payload: payload, reading=None):
        """`files` has the payloads of each file. One run writes them all, and another reads them back."""
        writing, reading_back = {}, {}
        for number, payloads in enumerate(files):
            for name in ("stored", "refused", "back"):
                (self.folder / f"{name}{number}").unlink(missing_ok=True)
            self.write(f"sent{number}", "".join(map(envelope, payloads)))
            stored = {"path": f"stored{number}"} | options
            writing[f"w{number}"] = {
                "input": {"file": {"path": f"sent{number}", "format": "envelope", "resume": False}},
                "output": {"file": stored},
                "dead_letters": {"endpoint": {"file": {"path": f"refused{number}", "format": "envelope"}}},
            }
            reading_back[f"r{number}"] = {
                "input": {"file": stored | {"resume": False} | (reading or {})},
                "output": {"file": {"path": f"back{number}", "format": "envelope"}},
                "on_error": "stop",
            }
        self.drain(writing)
        self.drain(reading_back)
        accepted = 0
        for number, payloads in enumerate(files):
            expected, path = list(payloads), self.folder / f"refused{number}"
            for letter in map(json.loads, path.read_bytes().split(b"\n")[:-1] if path.exists() else []):
                self.assertTrue(any(reason in json.dumps(letter["metadata"]) for reason in refusals), letter)
                expected.remove(payload_of(letter))
            stored = (self.folder / f"stored{number}").read_bytes()[:500]
            self.assertEqual(list(map(decode, payloads_in(self.folder / f"back{number}"))), list(map(decode, expected)), (options, stored))
            accepted += len(expected)
        self.assertGreater(accepted, sum(map(len, files)) / 2)

    def typed_records(self):
        def record():
            return {
                "text": self.text(),
                "count": self.chance.randint(-(2**63), 2**63 - 1),
                "ratio": self.chance.random(),
                "flag": self.chance.random() < 0.5,
                "list": [self.text() for _ in range(self.chance.randint(1, 3))],
                "nested": {"text": self.text()},
            }

        return [[self.encoded(record()) for _ in range(200 * SCALE)]]


class BuiltIn(RoundTrip):
    def byte_files(self):
        return [[self.bytes() for _ in range(20 * SCALE)] for _ in range(12)]

    def test_lines(self):
        for options in ({}, {"delimiter": "0x00"}, {"delimiter": "0x1c0d"}):
            self.check(self.byte_files(), {"format": "lines"} | options, (DIVIDED, EMPTY, FIRST))

    def test_envelopes(self):
        for name in ("envelope", "envelope_text"):
            self.check(self.byte_files(), {"format": name})

    def test_binary_records(self):
        self.check(self.byte_files(), {"format": "rdw"})
        fixed = [[payload.ljust(6, b"\n")[:6] for payload in payloads] for payloads in self.byte_files()]
        self.check(fixed, {"format": "fixed", "record_bytes": 6}, (FIRST,))

    def test_json_keeps_its_values(self):
        for name in ("jsonl", "json_array", "envelope_json"):
            files = [[self.encoded(self.value(), indent=self.chance.choice((None, 1))) for _ in range(20 * SCALE)] for _ in range(12)]
            self.check(files, {"format": name}, decode=json.loads)

    def table(self):
        """Some rows are empty, or equal the header."""
        names = list(dict.fromkeys(self.text(2) for _ in range(self.chance.choice((1, 1, 2, 2, 3, 5)))))
        kinds = (lambda name: self.text(),) * 6 + (lambda name: name, lambda name: "")
        return [self.encoded({name: cell(name) for name in names}) for cell in self.chance.choices(kinds, k=8)]

    def test_csv_keeps_its_text(self):
        for _ in range(SCALE):
            self.check([self.table() for _ in range(60)], {"format": "csv"}, CSV_REFUSALS, json.loads)
            self.check([self.table() for _ in range(20)], {"format": "tsv"}, CSV_REFUSALS, json.loads)
            semicolons = {"format": "csv", "csv": {"separator": ";"}}
            self.check([self.table() for _ in range(20)], semicolons, CSV_REFUSALS, json.loads, reading={"csv": {"comment": "#"}})


class Sending(bridge.Case):
    def run_route(self, source, target):
        route = {"input": {"file": source}, "output": target}
        return self.bridge("run", "--drain", self.write("r.json", json.dumps({"routes": {"r": route}})))

    def send(self, payloads, target):
        self.write("in", "".join(map(envelope, payloads)))
        return self.run_route({"path": "in", "format": "envelope", "resume": False}, target)


class Lines(Sending):
    """What `lines` cannot carry is refused, except where the route asks for it."""

    LARGE = b"x" * (1 << 20) + b"\nx"

    def test_a_file_refuses_what_would_be_divided_or_dropped(self):
        self.send([b"\xef\xbb\xbfa", b"<a>\n<b/>\n</a>", b"", self.LARGE, b"\xff\x00", b"\xef\xbb\xbfb"], {"file": {"path": "out.txt"}})
        self.assertEqual((self.folder / "out.txt").read_bytes(), b"\xff\x00\n\xef\xbb\xbfb\n")
        letters = self.bridge("dlq", "list", "--json").stdout
        self.assertEqual([letters.count(reason) for reason in (FIRST, DIVIDED, EMPTY, "`verbatim: true`")], [1, 2, 1, 4])

    def test_verbatim_and_standard_output_write_every_payload(self):
        self.send([b"a\nb", b"", self.LARGE], {"file": {"path": "out.txt", "verbatim": True}})
        self.assertEqual((self.folder / "out.txt").read_bytes(), b"a\nb\n\n" + self.LARGE + b"\n")
        self.assertEqual(self.send([b"a\nb", b""], {"stdout": {}}).stdout, "a\nb\n\n")

    def test_joined_records_and_kept_empty_lines_are_written_as_they_were_read(self):
        text = "1 failed\n  at main\n\n2 done\n"
        self.write("in.log", text)
        for number, options in enumerate(({"record_start": r"^\d"}, {"keep_empty_lines": True})):
            self.assert_ended(self.run_route({"path": "in.log", "resume": False} | options, {"file": {"path": f"{number}.log"}}))
            self.assertEqual((self.folder / f"{number}.log").read_text(), text)

    def test_a_route_in_the_dialect_of_mq_bridge_reads_and_writes_as_mq_bridge_does(self):
        def copy(source, target):
            route = {"input": {"file": {"path": "in", "format": source}}, "output": {"file": {"path": target, "format": target}}}
            self.assert_ended(self.bridge("run", "--drain", "--dialect", "mq-bridge", self.write("r.json", json.dumps({"r": route}))))
            return (self.folder / target).read_text()

        self.write("in", json.dumps({"message_id": "1", "payload": "a\nb"}) + "\n")
        self.assertEqual(copy("text", "raw"), "a\nb\n")
        table = "a,b\n,\na,b\n'=1,=2\n#1,x\n"
        self.write("in", table)
        self.assertEqual(copy("csv", "csv"), table)


class Objects(Sending):
    def test_an_object_refuses_what_would_be_divided_or_dropped(self):
        for name, options, expected in (("a", {}, "c\n"), ("b", {"verbatim": True}, "a\nb\n\nc\n")):
            (self.folder / name).mkdir()
            self.send([b"a\nb", b"", b"c"], {"object_store": {"url": f"file://{self.folder}/{name}", "format": "lines"} | options})
            self.assertEqual("".join(path.read_text() for path in sorted((self.folder / name).rglob("*")) if path.is_file()), expected)


class Xml(RoundTrip):
    def test_text_and_attributes(self):
        def record():
            return {"@id": self.text(), "name": self.text(), "nested": {"@kind": self.text(), "item": [self.text(), self.text()]}}

        self.check(
            [[self.encoded(record()) for _ in range(200 * SCALE)]],
            {"format": "xml"},
            ("a character that XML 1.0 does not allow",),
            json.loads,
        )


class Avro(RoundTrip):
    def test_typed_records(self):
        self.check(self.typed_records(), {"format": "avro"}, decode=json.loads)


class Parquet(RoundTrip):
    def test_typed_records(self):
        self.check(self.typed_records(), {"format": "parquet"}, decode=json.loads)


if __name__ == "__main__":
    bridge.main()
