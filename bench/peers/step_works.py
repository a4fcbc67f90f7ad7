"""Steps on orders of 1 kB from file to file, beside Bento. It works in batches, which is much faster than its default."""

import dataclasses
import hashlib
import json
import pathlib
from collections.abc import Callable
from typing import Any

from file_works import LINE_BLOCK_BYTES, Work, real_messages
from measuring import Config

SIZE, BENTO_BATCH = 1000, 512
BLOCKS, BENTO_BLOCKS = 30, 5
UNIQUE_MESSAGES = 100_000

DROP_FAILED: Config = {"catch": [{"mapping": "root = deleted()"}]}  # Bento would pass such a message on unchanged

Order = dict[str, Any]


def json_object(**properties: Config) -> Config:
    return {"type": "object", "required": list(properties), "properties": properties}


def avro_record(name: str, /, **fields: object) -> Config:
    return {"type": "record", "name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


TEXT: Config = {"type": "string"}
COUNT: Config = {"type": "integer", "minimum": 0}
JSON_SCHEMA = json_object(
    id=COUNT,
    amount={"type": "number"},
    customer=json_object(country=TEXT | {"minLength": 2, "maxLength": 2}, name=TEXT),
    items={"type": "array", "minItems": 1, "items": json_object(cents=COUNT, qty=COUNT, sku=TEXT | {"pattern": "^P[0-9]+$"})},
    note=TEXT,
)
AVRO_ITEM = avro_record(
    "Item", cents="int", qty="int", sku="string", stock=avro_record("Stock", lot="string", state="string"), title="string"
)
AVRO_SCHEMA = avro_record(
    "Order",
    id="long",
    amount="double",
    customer=avro_record("Customer", country="string", name="string"),
    items={"type": "array", "items": AVRO_ITEM},
    note="string",
)
PROTO = """syntax = "proto3";
message Customer { string country = 1; string name = 2; }
message Stock { string lot = 1; string state = 2; }
message Item { int32 cents = 1; int32 qty = 2; string sku = 3; Stock stock = 4; string title = 5; }
message Order { optional int32 id = 1; optional double amount = 2; Customer customer = 3; repeated Item items = 4; string note = 5; }
"""


@dataclasses.dataclass
class Task:
    steps: list[Config]
    processors: list[Config]  # of Bento
    result: Callable[[Order], Order] = dict
    caches: list[Config] = dataclasses.field(default_factory=list)  # of Bento; with them, only a tenth of the messages come twice
    bento_environment: tuple[str, ...] = ()


def order_line(number: int) -> str:
    """All its items have the same fields, so that one Avro record describes them."""
    order = json.loads(real_messages.line(number, SIZE))
    del order["items"][0]
    line = json.dumps(order, separators=(",", ":"))
    filler: str = order["customer"]["name"] * SIZE
    return line[:-2] + filler[: SIZE - 1 - len(line)] + '"}\n'


def renamed(order: Order) -> Order:
    kept = {name: value for name, value in order.items() if name not in ("note", "amount")}
    return kept | {"customer": {"country": order["customer"]["country"]}, "total": order["amount"]}


def summary(order: Order) -> Order:
    return {
        "id": order["id"],
        "name": order["customer"]["name"].upper(),
        "skus": ",".join(item["sku"] for item in order["items"]),
        "cents": sum(item["cents"] * item["qty"] for item in order["items"]),
    }


def hashed(order: Order) -> Order:
    return order | {"customer": order["customer"] | {"name": hashlib.sha256(order["customer"]["name"].lower().encode()).hexdigest()}}


def transform(expression: str, mapping: str, result: Callable[[Order], Order]) -> Task:
    return Task([{"transform": expression}], [{"mapping": mapping}], result)


def there_and_back(step: str, options: Config, bento_options: Config, *bento_environment: str) -> Task:
    steps: list[Config] = [{step: options | {"to": target}} for target in (step, "json")]
    processors: list[Config] = [{step: bento_options | {"operator": operator}} for operator in ("from_json", "to_json")]
    return Task(steps, processors, bento_environment=bento_environment)


TASKS = {
    "Transform: remove and rename": transform(
        'rename(omit($root, "note", "customer.name"), "amount", "total")',
        'root = this.without("note", "customer.name", "amount")\nroot.total = this.amount',
        renamed,
    ),
    "Transform: join and sum": transform(
        '{id: id, name: upper(customer.name), skus: join(map(items, #.sku), ","), cents: sumBy(items, #.cents * #.qty)}',
        'root.id = this.id\nroot.name = this.customer.name.uppercase()\nroot.skus = this.items.map_each(item -> item.sku).join(",")\n'
        "root.cents = this.items.map_each(item -> item.cents * item.qty).sum()",
        summary,
    ),
    "Transform: hash a field": transform(
        'set($root, "customer.name", sha256(lower(customer.name)))',
        'root = this\nroot.customer.name = this.customer.name.lowercase().hash("sha256").encode("hex")',
        hashed,
    ),
    "`json_schema`": Task([{"json_schema": {"schema": JSON_SCHEMA}}], [{"json_schema": {"schema": json.dumps(JSON_SCHEMA)}}]),
    "Protobuf and back": there_and_back(
        "protobuf", {"schema_file": "schemas/order.proto", "record_name": "Order"}, {"message": "Order", "import_paths": ["schemas"]}
    ),
    "Avro and back": there_and_back(
        "avro",
        {"schema_file": "schemas/order.avsc"},
        {"encoding": "binary", "schema": json.dumps(AVRO_SCHEMA)},
        "BENTO_USE_NUMBER=false",  # otherwise it cannot encode the numbers
    ),
    "`deduplication` with a store": Task(
        [{"deduplication": {"key": "${payload:id}", "ttl": "1d", "store": "state/seen"}}],
        [{"dedupe": {"cache": "seen", "key": "${! this.id }"}}],
        caches=[{"label": "seen", "file": {"directory": "state"}}],
    ),
}


def work(task: Task) -> Work:
    pathlib.Path("schemas").mkdir(exist_ok=True)
    pathlib.Path("schemas/order.proto").write_text(PROTO)
    pathlib.Path("schemas/order.avsc").write_text(json.dumps(AVRO_SCHEMA))
    lines = [order_line(number) for number in range(UNIQUE_MESSAGES if task.caches else LINE_BLOCK_BYTES // SIZE)]
    splitting: list[Config] = [{"mapping": "root = content().trim()"}, {"unarchive": {"format": "lines"}}]
    bento: Config = {
        "input": {"file": {"paths": ["bento-in"], "scanner": {"chunker": {"size": BENTO_BATCH * SIZE}}}},
        "pipeline": {"processors": [*splitting, *task.processors, DROP_FAILED]},
        "cache_resources": task.caches,
    }
    expected = [task.result(json.loads(line)) for line in lines]
    blocks = (1, 1) if task.caches else (BLOCKS, BENTO_BLOCKS)
    lines += lines[::10] if task.caches else []
    block = "".join(lines).encode()
    return Work("in", bento, block, len(lines), expected, steps=task.steps, bento_environment=task.bento_environment, blocks=blocks)
