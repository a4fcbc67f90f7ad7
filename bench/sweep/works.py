"""What the sweep measures. A work prepares its files beside the messages in `in.jsonl`, and returns a command."""

import dataclasses
import functools
import json
import pathlib
import subprocess
from collections.abc import Callable, Iterator

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = "in.jsonl"

Config = dict[str, object]
Command = list[str]


@dataclasses.dataclass
class Input:
    programs: pathlib.Path
    messages: int

    def mqbridge(self, *arguments: object) -> Command:
        return [str(word) for word in (self.programs / "mqbridge", *arguments)]


@dataclasses.dataclass
class Work:
    name: str
    prepare: Callable[[Input], Command]
    grows: tuple[str, ...] = ("messages", "bytes")
    share: float = 1  # of the usual number of messages


def record(name: str, **fields: object) -> Config:
    return {"type": "record", "name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


FLAT = {"transform": "{id: id, amount: amount, name: customer.name, note: note}"}
LIST = {"transform": "{id: id, items: map(items, {cents: #.cents, sku: #.sku}), note: note}"}
FILES = {
    "order.avsc": json.dumps(
        record("Order", id="long", items={"type": "array", "items": record("Item", cents="long", sku="string")}, note="string")
    ),
    "order.proto": 'syntax = "proto3";\nmessage Order { message Item { int64 cents = 1; string sku = 2; }\n'
    "int64 id = 1; repeated Item items = 2; string note = 3; }\n",
}
SCHEMA = {"type": "object", "required": ["id"], "properties": {"items": {"type": "array", "items": {"required": ["sku", "cents"]}}}}
RANDOM_KEY = "${expr:md5(string(id))}"
STATE = {"key": RANDOM_KEY, "into": "totals", "fields": {"n": "count", "spent": "sum(amount)"}}
SECRET = {"key": "A" * 43 + "="}


def there_and_back(step: str, **options: object) -> list[Config]:
    return [{step: {"to": target} | options} for target in (step, "json")]


STEPS: dict[str, list[object]] = {
    "none": [],
    "aggregate": [{"aggregate": STATE | {"consistency": "single_writer"}}],
    "aggregate with a store": [{"aggregate": STATE | {"store": "totals"}}],
    "avro": [LIST, *there_and_back("avro", schema_file="order.avsc")],
    "buffer": [{"buffer": {"max_messages": 500, "every": "10ms"}}],
    "cache": [{"cache": {"store": "cache", "key": RANDOM_KEY, "set": {"field": "customer"}}}],
    "copybook": [{"transform": "{ID: id}"}, *there_and_back("copybook", layout="01 PART. 05 ID PIC 9(9).")],
    "deduplication": [{"deduplication": {"key": RANDOM_KEY, "ttl": "1d", "store": "memory://"}}],
    "deduplication with a store": [{"deduplication": {"key": RANDOM_KEY, "ttl": "1d", "store": "seen"}}],
    "echo_guard": [{"echo_guard": {"name": "sweep"}}],
    "filter": [{"filter": "amount > 500 and some(items, #.qty > 2)"}],
    "filter with 5,000 literals": [{"filter": f"id in {list(range(0, 10_000, 2))}"}],
    "hop_limit": [{"hop_limit": {"max": 10}}],
    "id": [{"id": {"template": "${payload:id}"}}],
    "json_schema": [{"json_schema": {"schema": SCHEMA}}],
    "limiter": [{"limiter": {"messages_per_second": 100_000_000}}],
    "line_protocol": [FLAT, {"line_protocol": {"to": "line_protocol", "measurement": "orders", "tags": ["name"]}}],
    "log": [{"log": {"message": "order ${payload:id}"}}],
    "lookup": [{"lookup": {"from": {"static": "1"}, "into": "answer"}}],
    "metadata": [{"metadata": {"set": {"customer": "${payload:customer.name}"}}}],
    "metric": [{"metric": {"name": "orders_total", "labels": {"country": "${payload:customer.country}"}}}],
    "msgpack": [*there_and_back("msgpack")],
    "protobuf": [LIST, *there_and_back("protobuf", schema_file="order.proto", record_name="Order")],
    "split": [{"split": {"path": "items"}}],
    "three transforms": [{"transform": f"set($root, '{name}', amount * 2)"} for name in "abc"],
    "types": [{"types": {"amount": "decimal(18,2)"}}],
    "unique_id": [{"unique_id": {"id": "${payload:id}"}}],
    "weak_join": [
        {"metadata": {"set": {"pair": "${expr:floor(id / 2)}"}}},
        {"weak_join": {"group_by": "pair", "expected_count": 2, "timeout": "1s"}},
    ],
    "window": [{"window": {"size": "1s", "group_by": ["id"], "fields": {"n": "count"}, "store": "windows"}}],
    "xml": [*there_and_back("xml", root="order")],
}
OUTPUT_STEPS: dict[str, object] = {
    "compression": {"algorithm": "zstd"},
    "cookie_jar": {},
    "dlq": {"endpoint": {"null": {}}},
    "encryption": SECRET,
    "pack": {},
    "retry": {},
    "timeout": {"timeout": "1m"},
}
OUTPUTS: dict[str, Config] = {
    "fanout": {"fanout": [{"null": {}}, {"file": {"path": "out.jsonl"}}]},
    "switch": {"switch": {"when": [{"if": "amount > 500", "to": {"null": {}}}], "default": {"file": {"path": "out.jsonl"}}}},
    "files by key": {"file": {"path": "out/${expr:id % 500}.jsonl"}},
}
FUNCTIONS = {
    "arrays": "[sumBy(items, #.cents), zip(items, reverse(items)), chunk(items, 3), reduce(items, [], (all, x) => append(all, x.sku))]",
    "sorting": "[sortBy(items, #.cents), groupBy(items, #.qty), distinct(words(note)), countBy(words(note), #)]",
    "sets": "skus = map(items, #.sku); [difference(skus, skus[1:]), union(skus, skus), count(items, #.sku in skus)]",
    "lookups": "bySku = keyBy(items, #.sku); map(items, (x, i) => [bySku[x.sku].qty, get(bySku, x.sku).qty, items[i].qty])",
    "objects": "o = keyBy(items, #.sku); [mergeDeep(o, o) == o, flattenKeys(o), mapKeys(o, lower(#)), removeNulls($root)]",
    "paths": "o = keyBy(items, #.sku); [pick(o, keys(o)), omit($root, '**.lot'), update($root, 'items[*].qty', # + 1)]",
    "strings": "[upper(note), replace(note, 'a', 'b'), join(split(note, ' '), '-'), reduce(words(note), '', (all, x) => all + x)]",
    "patterns": "[findAll(note, 'b[a-z]+'), replacePattern(note, 'e+', '3'), matches(note, 'zz$')]",
    "numbers": "map(items, formatNumber(round(#.cents / 100 * #.qty, 2), 2))",
    "dates": "map(items, parseDate(formatDate(fromEpoch(#.cents * 86400, 's'), '%Y-%m-%d')))",
    "encodings": "[urlDecode(urlEncode(note)), htmlEscape(note), parseJson(toJson($root))]",
    "hashes": "[sha256(note), crc32(note), map(items, md5(#.sku))]",
    "ids": "map(items, [uuid(), uuidV5(#.sku)])",
    "parsers": "[parseCsv(toCsv(words(note))), parseKeyValue(toKeyValue(mapValues(keyBy(items, #.sku), #.cents)))]",
}
# By name: the file's name, its options, and the steps before it is written.
FORMATS: dict[str, tuple[str, Config, list[object]]] = {
    **{name: (f"data.{name}", {}, []) for name in ("txt", "jsonl", "json", "jsonl.gz", "jsonl.zst", "jsonl.lz4")},
    **{name: (f"data.{name}", {}, [FLAT]) for name in ("csv", "tsv", "parquet", "avro", "xml")},
    "envelope": ("data", {"format": "envelope"}, []),
}


def route_file(route: Config, name: str = "routes.json", **more: object) -> str:
    for file, text in FILES.items():
        pathlib.Path(file).write_text(text)
    standard: Config = {"input": {"file": {"path": SOURCE}}, "output": {"null": {}}}
    pathlib.Path(name).write_text(json.dumps({"routes": {"r": standard | route}} | more))
    return name


def drain(route: Config, given: Input) -> Command:
    return given.mqbridge("run", "--drain", route_file(route))


def read_format(file: Config, steps: list[object], given: Input) -> Command:
    writer = route_file({"steps": steps, "output": {"file": file}}, "writer.json")
    subprocess.run(given.mqbridge("run", "--drain", "--state-dir", "writer", writer), check=True, capture_output=True)
    return drain({"input": {"file": file}}, given)


def check_routes(given: Input) -> Command:
    route = {"input": {"static": "1"}, "steps": [FLAT], "output": {"null": {}}}
    return given.mqbridge("check", route_file({}, routes={f"r{number}": route for number in range(given.messages // 200 + 1)}))


def test_route(given: Input) -> Command:
    with open(SOURCE) as lines:
        messages = [{"payload": json.loads(line)} for line, _ in zip(lines, range(given.messages // 100 + 1), strict=False)]
    tests = [{"name": f"t{number}", "input": [one], "expect": {"settled": ["delivered"]}} for number, one in enumerate(messages)]
    return given.mqbridge("test", route_file({"steps": [FLAT]}, tests=tests))


def evaluate(given: Input) -> Command:
    with open(SOURCE) as lines:
        pathlib.Path("all.json").write_text(f"[{','.join(lines.readlines()[: given.messages // 10 + 1])}]")
    return given.mqbridge("eval", "countBy($root, #.customer.country)", "@all.json")


COMMANDS: dict[str, Callable[[Input], Command]] = {
    "transfer": lambda given: given.mqbridge("transfer", SOURCE, "out.json", "--filter", "amount > 500"),
    "peek": lambda given: given.mqbridge("peek", SOURCE, "--limit", given.messages),
    "try": lambda given: given.mqbridge("try", route_file({"steps": [FLAT]}), SOURCE, "--limit", given.messages // 100 + 1),
    "check": check_routes,
    "test": test_route,
    "eval": evaluate,
}


def embedded(language: str, action: str, given: Input) -> Command:
    program = {
        "c++": [str(given.programs / "bench_embedded")],
        "python": ["python3", str(HERE / "embedded.py")],
        "node": ["node", str(HERE / "embedded.cjs")],
    }[language]
    return [*program, action, SOURCE, str(given.messages)]


def all_works() -> Iterator[Work]:
    for name, steps in STEPS.items():
        yield Work(f"step {name}", functools.partial(drain, {"steps": steps}))
    yield Work("step command", functools.partial(drain, {"steps": [{"command": {"run": ["cat"]}}]}), share=0.01)  # a process for each
    for name, options in OUTPUT_STEPS.items():
        yield Work(f"step {name}", functools.partial(drain, {"output": {"null": {}, "steps": [{name: options}]}}))
    for name, output in OUTPUTS.items():
        yield Work(f"output {name}", functools.partial(drain, {"output": output}))
    for name, expression in FUNCTIONS.items():
        yield Work(f"functions {name}", functools.partial(drain, {"steps": [{"transform": expression}]}))
    for name, (path, file_options, steps) in FORMATS.items():
        file: Config = {"path": path, **file_options}
        yield Work(f"write {name}", functools.partial(drain, {"steps": steps, "output": {"file": file}}))
        yield Work(f"read {name}", functools.partial(read_format, file, steps))
    for name, prepare in COMMANDS.items():
        yield Work(f"command {name}", prepare, ("messages",) if name == "check" else ("messages", "bytes"))
    for language in ("c++", "python", "node"):
        for action in ("handle", "publish", "consume"):
            yield Work(f"{language} {action}", functools.partial(embedded, language, action))
