"""Section 1 of behaviour.md: the formats and modes of files."""
import gzip
import json

from rows import FRESH, MARKED_RAW, Like, Row, envelope, small_id
from scratch import IN, KEY, file

SPACED = '{"b":1, "a":[1, 2]}'
OBJECT = '{"message_id":"zz","payload":%s,"metadata":{"k":"v"}}' % SPACED
ARRAY = '{"message_id":7,"payload":[104,105]}'
BINARY = '{"message_id":"10","payload_base64":"/wA="}'
BOTH = '{"message_id":1,"payload":"a","payload_base64":"/wA="}'
NUMBER = '{"message_id":5,"payload":1.50}'
ZZ = "0880955f-d5ab-1be9-5aa0-733055c74bcd"
MARKED_BYTES = {"mq_bridge.payload_bytes": "1"}
PART = Like(r"^part-file-in\.jsonl-[0-9a-f]{16}-0{10}-0{20}-0{19}4\.bin$")


def written_as(*lines):
    """What normal, json, text and raw write of these lines; a number with a fraction is ("number", its digits)."""
    def observe(s):
        formats = ["normal", "json", "text", "raw"]
        s.drain(file(s.put("in", lines), format="normal"), {"fanout": [file(name, format=name) for name in formats]})
        records = [json.loads(line, parse_float=lambda digits: ("number", digits)) for name in formats[:3] for line in s.lines(name)]
        return [*records, s.bytes("raw")]
    return observe


def read(text, **fields):
    """The payloads of a file, and what is left in it."""
    def observe(s):
        s.write("in", text)
        return s.drain(file("in", **fields), file("out")).lines(), s.bytes("in").decode()
    return observe


def metadata_keys(s):
    s.put("in", [json.dumps(envelope("x", dict.fromkeys(keys, "v"), 1)) for keys in ("zam", "mza")])
    return ["".join(record["metadata"]) for record in s.drain(file("in", format="normal"), file("out", format="normal")).records()]


def gzipped(s):
    (s.folder / "in.gz").write_bytes(gzip.compress(s.bytes("in.jsonl")))
    return "in.gz"


def group_offsets(s):
    source = file(s.put("g.in", ["g1", "g2"]), mode="group_subscribe", group_id="G")
    first = s.drain(source, file("out")).bytes("g.in.G.offset")
    with open(s.folder / "g.in", "a") as more:
        more.write("g3\n")
    return first, s.drain(source, file("out")).bytes("g.in.G.offset"), s.lines()


def sealed(s):
    data = s.drain(file("in.jsonl"), file("out", encryption={"cipher": "aes256gcm", "key_id": "k1", "key": KEY})).bytes()
    return len(data) - int.from_bytes(data[:8], "big"), data[8:13].hex(" ")


def parts(s, path):
    s.drain(file("in.jsonl", source_metadata=True), file(path, name_by="source_position"))
    return [(name, s.lines(f"parts/{name}")) for name in s.names("parts")]


ROWS = [
    Row(OBJECT, written_as(OBJECT),
        [*(envelope(payload, {"k": "v"}, ZZ) for payload in (SPACED, json.loads(SPACED), SPACED)), SPACED.encode() + b"\n"],
        differs="the same id, but the payload keeps its spaces"),
    Row(ARRAY, written_as(ARRAY),
        [{"message_id": small_id(7), "payload": "hi"}, envelope([104, 105], MARKED_BYTES, small_id(7)), envelope("hi", {}, small_id(7)),
         b"hi\n"]),
    Row(BINARY, written_as(BINARY),
        [{"message_id": small_id(10), "payload_base64": "/wA="}, *[envelope([255, 0], MARKED_BYTES, small_id(10))] * 2, b"\xff\x00\n"]),
    Row("payload **and** payload_base64", written_as(BOTH),
        [*(envelope(payload, MARKED_RAW, FRESH) for payload in (BOTH, json.loads(BOTH), BOTH)), BOTH.encode() + b"\n"]),
    Row("plain or", written_as("plain", '{"x":1}'),
        [envelope("plain", MARKED_RAW), envelope('{"x":1}', MARKED_RAW),
         envelope(list(b"plain"), MARKED_RAW | MARKED_BYTES), envelope({"x": 1}, MARKED_RAW),
         envelope("plain", MARKED_RAW), envelope('{"x":1}', MARKED_RAW),
         b'plain\n{"x":1}\n']),
    Row(NUMBER, written_as(NUMBER),
        [{"message_id": small_id(5), "payload": "1.50"}, envelope(("number", "1.50"), {}, small_id(5)), envelope("1.50", {}, small_id(5)),
         b"1.50\n"],
        differs="`1.50` in every format"),
    Row("Source format json", lambda s: s.drain(file(s.put("in", [OBJECT, NUMBER, ARRAY]), format="json"), file("out")).lines(),
        [SPACED, "1.50", "[104,105]"]),
    Row("raw source, BOM first", read("\ufeffa\n\nb\nc"), (["a", "b", "c"], "\ufeffa\n\nb\nc")),
    Row("order of metadata keys", metadata_keys, ["zam", "mza"], differs="their original order is kept"),
    Row("delimiter=0x00", lambda s: (s.copy(f"file:{s.put('in', 'ab')}?format=raw", "file:out?format=raw&delimiter=0x00").code, s.bytes()),
        (0, b"a\0b\0")),
    Row(".gz in a copy URI", lambda s: (s.copy(f"file:{gzipped(s)}?format=raw", "file:out?format=raw").code, s.lines()), (0, IN)),
    Row("gz file with compression none", lambda s: s.attempt(file(gzipped(s), compression="none"), file("out")),
        (1, Like("gzip.*compression"))),
    Row("missing input file", lambda s: s.copy("file:none", "file:out"), (1, Like("none.*No such file"))),
    Row("consume + delete, 3 lines", read("a\nb\nc", mode="consume", delete=True), (["a", "b", "c"], "")),
    Row("consume + delete, CSV", read("a,b\n1,2\n", format="csv", mode="consume", delete=True), (['{"a":"1","b":"2"}'], "a,b\n")),
    Row("group_subscribe", group_offsets, (b"00000000000000000006", b"00000000000000000009", ["g1", "g2", "g3"])),
    Row("sealed file", sealed, (8, "01 01 02 6b 31")),
    Row("part name", lambda s: [parts(s, "${PWD}/parts") for _ in range(2)], [[(PART, IN)]] * 2),
    Row("relative one-part directory", lambda s: (parts(s, "parts"), s.ledger(), s.warnings()), ([(PART, IN)], {"delivered": 5}, []),
        differs="the part is written without an error, and 5 are counted"),
]
