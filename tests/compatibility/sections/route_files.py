"""The golden route files: `check` says what EXPECT.tsv wants, and those that need no server are run to their end."""
import gzip
import json
import math
import shutil
import statistics

from config_golden_test import DIALECT, GOLDEN, MISSING, WHEN, expected_of, said
from rows import MARKED_RAW, Like, Line, Row, Section, envelope
from scratch import IN, KEY, MORE, file
from sections import tables
from sections.middlewares import JOINED_BY_BRANCH, JOINED_BY_COUNT, LOOKED_UP, looked_up

WRAPPED = [envelope(line, MARKED_RAW) for line in IN]
DEAD = {"mq_bridge.dlq.error": Like("^non-retryable error: "), "mq_bridge.dlq.route": "fails",
        "mq_bridge.dlq.timestamp_ms": Like(r"^\d{13}$"), "mq_bridge.dlq.source.file_path": "in.jsonl",
        "mq_bridge.dlq.source.file_line": Like(r"^\d$"), "mq_bridge.dlq.source.file_record": Like(r"^\d$")}


def with_ids(*ids):
    return [IN[number - 1] for number in ids]


def every_file_field(s):
    s.drain(file("out09d.enc", compression="lz4", encryption={"key_id": "k1", "key": KEY}), file("opened"))
    unpacked = gzip.decompress(s.bytes("out09c.jsonl.gz")).decode().splitlines()
    return s.records("out09a.jsonl"), s.lines("out09b.jsonl"), s.bytes("in.jsonl.g9.offset"), unpacked, s.lines("opened")


def stored_objects(s):
    """The two routes run at once, so `get` may end before `put` has written. A further drain continues at its position."""
    store = {"url": f"local-store://{s.folder}/store13/", "format": "raw", "compression": "zstd", "cursor_id": "g13", "checkpoint_store": "store13-cursor.json"}
    return s.drain({"s3": store}, file("out13.jsonl")).lines("out13.jsonl"), len(list(s.folder.glob("store13/year=*/month=*/day=*/*.rows")))


def answers(s):
    return [(record["payload"].replace(record["message_id"], "ID"), record["metadata"]) for record in s.records("out17.jsonl")]


def aggregated(s):
    """Of the fading deviation and variance no values of the peer are known: one has to be the root of the other."""
    records = s.records("out28.jsonl")
    for record in records:
        deviation, variance = record["stats"].pop("es"), record["stats"].pop("ev")
        assert (deviation, variance) == (None, None) if record["stats"]["n"] == 1 else math.isclose(deviation ** 2, variance)
    return [record | {"stats": rounded(record["stats"])} for record in records]


def rounded(stats):
    return {name: value and round(value, 9) for name, value in stats.items()}


def aggregate_of(line, amounts):
    count = len(amounts)
    variance = statistics.variance(amounts) if count > 1 else None
    stats = {"n": count, "total": sum(amounts), "hi": max(amounts), "lo": min(amounts), "last": amounts[-1],
             "avg": statistics.fmean(amounts), "var": variance, "sd": variance and math.sqrt(variance),
             "e": statistics.fmean(amounts, [2 ** place for place in range(count)])}
    return json.loads(line) | {"stats": rounded(stats), "run": count, "prev": count - 1 or None}


# By the number of a file: what is looked at after its run, and what that has to be.
RUNS = {
    1: (lambda s: s.lines("out01.jsonl"), IN),
    2: (lambda s: (s.lines("out02.jsonl"), "never-out.jsonl" in s.names(".")), (IN, False)),
    3: (lambda s: (s.records("out03.jsonl"), s.ledger("03-single-route")), (WRAPPED, {"delivered": 5})),
    4: (lambda s: s.records("out04.jsonl"), [envelope(json.loads(line), MARKED_RAW) for line in IN]),
    6: (lambda s: s.lines("out06.jsonl"), IN),
    7: (lambda s: [s.ledger(route) for route in "abcde"], [{"delivered": 5}] * 5),
    8: (lambda s: (s.lines("out08.jsonl"), s.lines("b-out08.jsonl")), (IN, IN)),
    9: (every_file_field, (WRAPPED, IN, b"00000000000000000267", IN, IN)),
    10: (lambda s: [s.lines(f"parts10/{name}") for name in s.names("parts10")], [IN]),
    11: (lambda s: (s.lines("out11a.csv"), s.lines("out11b.csv"), len(s.dead_letters())),
         (["name\tid", "Ann; B\t1", "Bob\t2"], ["id|name|name_2", "1|Ann; B|x"], 2)),
    12: (lambda s: (s.records("out12.jsonl"), list(s.folder.glob("spool12/*/*")), "FINISHED" in s.names("spool12")), (WRAPPED, [], True)),
    13: (stored_objects, (IN, 1)),
    14: (lambda s: [s.ledger(route) for route in "abc"], [{"delivered": 5}, {}, {"delivered": 5}]),
    15: (lambda s: s.lines("out15.jsonl"), IN),
    16: (lambda s: [s.lines(f"out16-{name}.jsonl") for name in ("all", "big-de", "big", "small", "raw")],
         [IN, with_ids(1), with_ids(4), with_ids(2, 3, 5), IN]),
    17: (answers, [('{"seen":"ID","amount":%s,"name":"%s"}' % values, {"content-type": "application/json", "x-from": "static"})
                   for values in [(150, "Ada"), (60, "Bo"), (20.5, "Cy"), (120, ""), (99, "Ada")]]),
    18: (lambda s: (s.lines("out18a.txt"), s.records("out18b.jsonl")),
         (["hello"] * 3, [envelope("n=%d r=5 lit=${payload:x} keep=${other:x}" % n, {"k": "v"}) for n in range(4)])),
    19: (lambda s: s.lines("out19.jsonl"), IN + MORE),
    20: (lambda s: s.lines("out20.jsonl"),
         ['{"id":%d,"who":{"name":"%s"},"amount":%s,"double":%s,"src":"raw","tier":"standard"}' % values
          for values in [(1, "Ada", 150, 300), (2, "Bo", 60, 120), (3, "Cy", 20.5, 41.0), (4, "nobody", 120, 240)]] + with_ids(5)),
    21: (lambda s: s.lines("out21.jsonl"), with_ids(1, 2, 4, 5)),
    22: (lambda s: (s.lines("out22.jsonl"), s.records("dead22.jsonl")), ([], [envelope(line, MARKED_RAW | DEAD) for line in IN])),
    23: (lambda s: ([(r["payload"], r["metadata"].get("mqb.id")) for r in s.records("out23.jsonl")], s.lines("out23b.jsonl")),
         (list(zip(IN, ["DE-Ada", "FR-Bo", "DE-Cy", None])), with_ids(1, 2, 4))),
    24: (lambda s: (s.records("out24a.jsonl"), s.records("out24b.jsonl")), (JOINED_BY_COUNT, JOINED_BY_BRANCH)),
    25: (lambda s: s.lines("out25.jsonl"), IN),
    26: (lambda s: s.lines("out26.jsonl"), IN),
    27: (looked_up, LOOKED_UP),
    28: (aggregated, list(map(aggregate_of, IN, [[150], [60], [150, 20.5], [120], [150, 20.5, 99]]))),
    29: (lambda s: (tables.queue_table(s), len(tables.sql(s, "g29b.db", "SELECT * FROM t"))), (tables.QUEUE_TABLE, 5)),
    30: (lambda s: (tables.cursor(s), tables.columns(s)), (tables.CURSOR, tables.COLUMNS)),
    31: (lambda s: s.drain({"sled": {"path": "sled31", "tree": "q", "read_from_start": True}}, file("out")).lines(), IN),
}
NEED_SERVERS = {32, 33, 34, 35, 36, 37, 38}  # 32 needs a client; plugins/http/tests runs it
DIFFERS = {
    22: "a dead letter also has its origin, in `mq_bridge.dlq.source.*`",
    5: "`consumers` and `publishers` are refused, with the advice to write them as routes",
    11: "the two rows that lack a cell are dead letters",
    24: "both routes end; in mq-bridge the second one never does",
}


def line_of(name):
    number = int(name[:2])
    is_run = WHEN[name] == "first" and number not in NEED_SERVERS
    look, written = RUNS[number] if is_run else (None, None)

    def observe(s):
        shutil.copy(GOLDEN / name, s.folder)
        if number in (29, 30):
            tables.prepare(s)
        return said(*s.command("check", name, *DIALECT)), look(s.golden(name)) if is_run else None

    row = Row(name, observe, (expected_of(name), written), DIFFERS.get(number, ""), ", ".join(sorted(MISSING.get(name, []))))
    return Line(f"[{name}](../../tests/golden/{name})", "checked and run" if is_run else "checked", row)


NOTE = ("mq-bridge loads each of these files. The test runs those that need no server and asserts their output. For files 12 and 25, "
        "mq-bridge writes the same output and keeps running, whereas mqbridge stops when the spool is done (`stop_on_done`).")
SECTION = Section("Route files", [NOTE], ("File", "Test"), [line_of(name) for name in WHEN])
