"""Section 7 of behaviour.md: the other middlewares."""
import base64
import json
import uuid

from rows import FIRST_ID, MARKED_RAW, Like, Row, envelope, saying
from scratch import ENVELOPES, IN, KEY, file

DLQ = {"dlq": {"endpoint": file("dead", format="normal")}}
JOINED_BY_COUNT = [
    envelope('[{"v":1},"text"]', {"order": "o1", "part": "a"}),
    envelope('[{"v":3}]', {"order": "o2", "part": "a"}),
    envelope('[{"payload_base64":"/wA="}]', {"order": "default", "part": "z"}),
]
JOINED_BY_BRANCH = [envelope('{"a":{"v":1},"b":"text"}', {"order": "o1", "part": "a", "join_branches": "a,b", "join_complete": "true"})]
BY_BRANCH = {"branch_by": "part", "required": ["a", "b"], "on_timeout": "discard"}
FOUND = {"lookup.found": "false", "lookup.extra.rate.found": "true", "lookup.extra.text.found": "true", "lookup.extra.none.found": "false"}
LOOKED_UP = [(json.loads(line) | {"extra": {"rate": {"rate": 2}, "text": "plain text", "none": None}}, MARKED_RAW | FOUND) for line in IN]
# The first two of env.jsonl in a pack. The peer writes metadata in any order.
PACKED = [b'\x07{"v":1}\x02\x05order\x02o1\x04part\x01a', b"\x04text\x02\x05order\x02o1\x04part\x01b"]


def fault(mode, **fields):
    return {"random_panic": {"mode": mode, **fields}}


def retry(attempts):
    return {"retry": {"max_attempts": attempts, "initial_interval_ms": 1}}


def faulty(s, *middlewares, format="raw", **keys):
    return s.drain(file("in.jsonl"), file("out", *middlewares, format=format), allow_fault_injection=True, **keys)


def with_entry(records, key):
    return [(record["payload"], record["metadata"].get(key)) for record in records]


def order_of_lists(s):
    def mapping(**keys):
        return {"transform": {"mapping": keys}}
    source = file(s.put("in", IN[:1]), mapping(seen="second"), mapping(second="id"))
    return s.drain(source, file("out", mapping(last="mid"), mapping(mid="seen"))).lines()


def dlq_below_retry(s):
    output = file("out", fault("timeout"), DLQ, retry(2))
    s.drain_imported({"input": file("in.jsonl"), "output": output, "allow_fault_injection": True}, code=3, max_deliveries=2)
    return s.lines(), s.lines("dead"), s.ledger(), s.dead_letters()


def joined(s, **fields):
    join = {"weak_join": {"group_by": "order", "expected_count": 2, "timeout_ms": 300, **fields}}
    return s.drain(file("env.jsonl", join, format="normal"), file("out", format="normal")).records()


def deduplicated(s):
    s.drain(file("in.jsonl", {"deduplication": {"store": "memory://", "ttl_seconds": 60, "key": "${payload:name}"}}), file("out"))
    return s.lines(), s.ledger()


def physical(s, count, middleware):
    """Payload and metadata of the one message that a middleware makes of the first so many of env.jsonl."""
    (record,) = s.drain(file(s.put("in", ENVELOPES[:count]), format="normal"), file("out", middleware, format="normal")).records()
    return record["payload"].encode() if "payload" in record else base64.b64decode(record["payload_base64"]), record["metadata"]


def bound_metadata(s):
    payload, _ = physical(s, 1, {"encryption": {"key": KEY, "authenticate_metadata": ["order"]}})
    s.drain(file("out", {"encryption": {"key": KEY}}, format="normal"), file("opened"))
    return payload[:10], s.lines("opened"), s.dead_letters()


def not_compressed(s):
    ledgers = [s.drain(file("in.jsonl", {"compression": {"on_error": way}}), file("out")).ledger() for way in ("fail", "drop")]
    return ledgers, s.lines(), s.dead_letters()


def looked_up(s):
    return [(json.loads(record["payload"]), record["metadata"]) for record in s.records("out27.jsonl")]


def german_aggregates(s):
    return [record for record in s.golden("28-aggregate.yaml").records("out28.jsonl") if record["country"] == "DE"]


def third_aggregate(s):
    stats = german_aggregates(s)[2]["stats"]
    return json.dumps({name: stats[name] for name in ("avg", "e", "n", "sd", "total")})


def refused_on_an_input(middleware):
    return lambda s: s.attempt(file("in.jsonl", middleware), file("out"))


ROWS = [
    Row("output list", order_of_lists, ['{"last":1}']),
    Row("[fault timeout once", lambda s: faulty(s, fault("timeout", trigger_on_message=1), retry(3), format="normal").records(),
        [envelope(line, MARKED_RAW | {"mq_bridge.retry.attempt": "2"}) for line in IN]),
    Row("[fault timeout always", lambda s: with_entry(faulty(s, fault("timeout"), retry(2), DLQ).records("dead"), "mq_bridge.dlq.error"),
        [(line, Like("^retryable error: Retries exhausted after 2 attempts: retryable error: ")) for line in IN]),
    Row("[fault, dlq, retry]", dlq_below_retry, ([], [], {"dead_lettered": 5}, [saying("Retries exhausted after 2 attempts")] * 5),
        differs="the dlq is empty, but the messages are retried indefinitely or until `max_deliveries` dead-letters them"),
    Row("fault non-retryable",
        lambda s: (faulty(s, fault("json_format_error", trigger_on_message=1), batch_size=2).lines(), s.dead_letters()),
        (IN[2:], [saying("json_format_error")] * 2), differs="those 2 are dead letters, the rest is written; exit 0"),
    Row("mq_bridge.dlq.route", lambda s: with_entry(faulty(s, fault("json_format_error"), DLQ).records("dead"), "mq_bridge.dlq.route"),
        [(line, "r") for line in IN], differs="the name of the route"),
    Row("weak_join count 2", joined, JOINED_BY_COUNT,
        differs='the same joins, but bytes ff 00 become `{"payload_base64":"/wA="}`, and the oldest group is flushed first'),
    Row("weak_join branch", lambda s: joined(s, **BY_BRANCH), JOINED_BY_BRANCH),
    Row("weak_join with ack on_receive", lambda s: joined(s, ack="on_receive", **BY_BRANCH), JOINED_BY_BRANCH, differs="the route ends"),
    Row("deduplication by name", deduplicated, (IN[:4], {"delivered": 4, "duplicate": 1}), differs="the same rows, without a warning"),
    Row("pack mqb of two", lambda s: physical(s, 2, {"pack": {"format": "mqb"}})[0],
        bytes.fromhex("4d514231 01 00 0300 02") + uuid.UUID(FIRST_ID).bytes[::-1] + PACKED[0] + (2).to_bytes(16, "little") + PACKED[1]),
    Row("pack, drop_message_id", lambda s: physical(s, 2, {"pack": {"drop_message_id": True}})[0],
        bytes.fromhex("4d514231 01 00 0100 02") + PACKED[0] + PACKED[1]),
    Row("benthos_binary of 4", lambda s: physical(s, 4, {"pack": {"format": "benthos_binary"}})[0],
        bytes.fromhex("00000004 00000007 7b2276223a317d 00000004 74657874 00000007 7b2276223a337d 00000002 ff00")),
    Row("physical message", lambda s: physical(s, 2, {"pack": {}})[1], {"mqb.pack.count": "2"}),
    Row("encryption with authenticate_metadata", bound_metadata, (b"\x02\x00\x07default", [], [saying("was encrypted with authenticate_metadata")]),
        differs="the same envelope; a message that cannot be decrypted is dead-lettered"),
    Row("compression on plain input", not_compressed,
        ([{"dead_lettered": 5}, {"discarded": 5}], [], [saying("Unknown frame descriptor")] * 5),
        differs="dead letters, exit 0 / discarded and counted, exit 0"),
    Row("buffer on a file input", refused_on_an_input({"buffer": {"max_messages": 2, "max_delay_ms": 5}}),
        (2, saying("buffer: cannot be used on this input"))),
    Row("lookup of", lambda s: looked_up(s.golden("27-lookup.yaml")), LOOKED_UP),
    Row("aggregate fields", third_aggregate,
        '{"avg": 89.83333333333333, "e": 83.85714285714286, "n": 3, "sd": 65.23483220897661, "total": 269.5}'),
    Row("aggregate expression", lambda s: [(r["run"], r["prev"]) for r in german_aggregates(s)], [(1, None), (2, 1), (3, 2)]),
    Row("aggregate key without a token",
        refused_on_an_input({"aggregate": {"consistency": "single_writer", "key": "all", "into": "x", "fields": {"n": "count"}}}),
        (2, Like(r"r\.input\.middlewares\[0\]\.aggregate.*token"))),
    Row("unknown field inside static", lambda s: s.attempt({"static": {"body": "x", "rwa": True}}, None),
        (2, Like('r.input.static.rwa: unknown key .*did you mean "raw"')), differs="a route file error, which suggests `raw`"),
]
