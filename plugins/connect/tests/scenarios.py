"""Connector settings and the records that are run through them. Names that start with `legacy` are for Debezium 2.7."""

import json

JSON = "org.apache.kafka.connect.json.JsonConverter"
STRING = "org.apache.kafka.connect.storage.StringConverter"
STANDARD = "org.apache.kafka.connect.transforms."
UNWRAP = "io.debezium.transforms.ExtractNewRecordState"
OUTBOX = "io.debezium.transforms.outbox.EventRouter"
NO_SCHEMAS = {"key.converter.schemas.enable": "false", "value.converter.schemas.enable": "false"}
KEEP_NULLS = {"value.converter.replace.null.with.default": "false"}
STRINGS = {"key.converter": STRING, "value.converter": STRING}
SCENARIOS = {}


def typed(kind, **more):
    return {"type": kind, "optional": True} | more


def logical(kind, name, **more):
    return typed(kind, name="org.apache.kafka.connect.data." + name, version=1, **more)


def struct(name, /, **fields):
    members = [(typed(kind) if isinstance(kind, str) else kind) | {"field": field} for field, kind in fields.items()]
    return {"type": "struct", "fields": members, "optional": True, "name": name}


def wrapped(schema, payload):
    return json.dumps({"schema": schema, "payload": payload}, separators=(",", ":"))


def record(schema, payload, topic="shop.public.orders", timestamp=1735500000123, **headers):
    key = wrapped(struct("Key", id="int32", region="string"), {"id": 7, "region": "eu"})
    value = None if schema is None and payload is None else wrapped(schema, payload)
    return {"topic": topic, "key": key, "value": value, "timestamp": timestamp, "headers": headers}


def event(schema, op, before, after):
    blocks = {"source": struct("Source", table=typed("string", optional=False), ts_ms="int64", snapshot=typed("string", default="false"))}
    blocks["transaction"] = struct("block", id="string")
    envelope = struct("shop.Envelope", before=schema, after=schema, **blocks, op="string", ts_ms="int64")
    source = {"table": "orders", "ts_ms": 5, "snapshot": None}
    return record(envelope, {"before": before, "after": after, "source": source, "transaction": None, "op": op, "ts_ms": 1700000000000})


def step(kind, **settings):
    return {"type": kind if "." in kind else STANDARD + kind} | {key.replace("_", "."): value for key, value in settings.items()}


def chain(*steps):
    config = {"key.converter": JSON, "value.converter": JSON, "transforms": ",".join(f"t{n}" for n in range(len(steps)))}
    return config | {f"transforms.t{n}.{key}": value for n, settings in enumerate(steps) for key, value in settings.items()}


def predicate(kind, **settings):
    config = {"predicates": "p", "predicates.p.type": f"{STANDARD}predicates.{kind}"}
    return config | {f"predicates.p.{key}": value for key, value in settings.items()}


def add(name, records, *steps, config=KEEP_NULLS):
    SCENARIOS[name] = {"config": chain(*steps) | config, "records": records}


ORDER = struct(
    "shop.orders.Value",
    id=typed("int32", optional=False),
    name="string",
    state=typed("string", default="new"),
    weight="double",
    paid="boolean",
    price=logical("bytes", "Decimal", parameters={"scale": "2"}),
    day=logical("int32", "Date"),
    seen=logical("int64", "Timestamp"),
    blob="bytes",
    tags={"type": "array", "items": typed("string"), "optional": True},
    address=struct("Address", city=typed("string", optional=False), zip=typed("int32", default=1)),
)
FULL = {"id": 300, "name": 'é😀"\\\b\x1f', "state": "sent", "weight": 2.5, "paid": True, "price": "+y4=", "day": 19724}
FULL |= {"seen": 1704157445120, "blob": "aGk=", "tags": ["a", None], "address": {"city": "Oslo", "zip": None}}
SPARSE = dict.fromkeys(FULL) | {"id": -1}
TOMBSTONE = record(None, None, topic="other", trace="1")
TYPED = [record(ORDER, FULL, trace="1", keep="2"), record(ORDER, SPARSE)]
ROWS = [*TYPED, record(None, FULL), record(None, {"id": 1})]
ALL = [*ROWS, TOMBSTONE, record(ORDER, None), record(typed("string"), "text")]

MAPS = [
    record({"type": "map", "keys": typed(keys), "values": typed("int8", default=3), "optional": False}, entries)
    for keys, entries in (("string", {"a": None}), ("int32", [[1, None]]))
]
add(
    "defaults",
    [*ROWS, *MAPS, record(ORDER, {"extra": 1, "id": 2}), record(ORDER, {})],
    config={"value.converter.replace.null.with.default": "true"},
)
add("value_without_schema", [*ROWS, TOMBSTONE], config={"value.converter.schemas.enable": "false"})
add("numeric_decimals", ROWS, config=NO_SCHEMAS | {"value.converter.decimal.format": "NUMERIC"})
PRINTABLE = FULL | {"day": None, "seen": None, "blob": None}
add("strings", [record(ORDER, PRINTABLE), record(None, {f"field{n}": n / 4 for n in range(30)}), *ALL[1:]], config=STRINGS)
add(
    "bytes",
    TYPED,
    step("ExtractField$Value", field="blob"),
    config={"value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter"},
)

add("insert", ALL, step("InsertField$Value", topic_field="topic!", static_field="origin", static_value="$5 ${x}"))
add("insert_existing", ALL, step("InsertField$Value", static_field="name", static_value="7"))
add("sink_insert_time", ALL, step("InsertField$Value", timestamp_field="at", partition_field="partition?"))
add("replace", ALL, step("ReplaceField$Value", exclude="blob, tags", renames="name:title,id:number"))
add("replace_include", ALL, step("ReplaceField$Value", include="state,id", replace_null_with_default="false"))
add("replace_key", ROWS, step("ReplaceField$Key", renames="id:order"))
add("mask", ROWS, step("MaskField$Value", fields="id,name,state,weight,paid,day,seen,tags,absent"))
add("mask_replacement", ROWS, step("MaskField$Value", fields="id,name,weight", replacement="42"))
add("mask_struct", ROWS, step("MaskField$Value", fields="address"))
add("to_key", [*TYPED, TOMBSTONE], step("ValueToKey", fields="name,id,price,state"))
add("to_plain_key", ALL, step("ValueToKey", fields="id"), step("ExtractField$Key", field="id"), config={"key.converter": STRING})
NAMES = ["tenant", "id", "region", "größe", "名前", "😀", "Aa", "BB", "order_id", "z", "line", "sku", "day"]
WIDE = dict.fromkeys(NAMES, 1) | {"region": [dict.fromkeys(NAMES[:8], 2)]}
add("schemaless_key", [record(None, 1) | {"key": wrapped(None, WIDE)}], step("HoistField$Key", field="k"))
for count in (2, 3, 4, 7, 13):
    add(f"to_schemaless_key_{count}", [record(None, WIDE)], step("ValueToKey", fields=",".join(NAMES[:count])))
TAGS = typed("map", keys=typed("string"), values=typed("int32"))
TAGGED = struct("Tagged", tags=TAGS, all=typed("array", items=TAGS))
TAG_VALUES = {"tags": dict.fromkeys(NAMES, 1), "all": [dict.fromkeys(NAMES[:8], 2)]}
add("map_in_key", [record(None, 1) | {"key": wrapped(TAGGED, TAG_VALUES)}], step("HoistField$Key", field="k"))
add("map_to_key", [record(TAGGED, TAG_VALUES)], step("ValueToKey", fields="tags,all"))
add("hoist", ALL, step("HoistField$Value", field="line"), step("HoistField$Key", field="k"))
add("extract", ALL, step("ExtractField$Value", field="state"))
add("extract_plain", ALL, step("ExtractField$Value", field="address"), config=NO_SCHEMAS)
add("extract_path", ALL, step("ExtractField$Value", field="address.zip", field_syntax_version="V2"))
add("schema_name", ALL, step("SetSchemaMetadata$Value", schema_name="Order", schema_version="3"))
add("flatten", ALL, step("Flatten$Value", delimiter="_"))
for operation in ("copy", "move"):
    names = "id,name,state,weight,paid,price,day,seen,blob,tags"
    add(f"header_{operation}", ALL, step("HeaderFrom$Value", fields=names, headers=names.upper(), operation=operation))
LITERALS = ["my app", "12", "true", "1.1", "2.25", "1.2.3", "v1, v2", "a:b", "2024-01-02", "truely", "nullable", "7 up"]
add("insert_header", TYPED, *(step("InsertHeader", header=f"h{n}", value_literal=text) for n, text in enumerate(LITERALS)))
add("drop_headers", TYPED, step("DropHeaders", headers="trace,absent"))

SCALARS = [record(None, value) for value in (0, 300, -(2**40), 0.5, -1e10, 1e30, 1.5e-5, True, "TRUE", "+12", "300", "1.5", "x", [1])]
SCALARS += [record(typed("float"), 0.1), record(typed("double", default=2.5), 3), TOMBSTONE]
for target in ("int8", "int16", "int32", "int64", "float32", "float64", "boolean", "string"):
    add(f"cast_{target}", SCALARS, step("Cast$Value", spec=target))
    spec = ",".join(f"{name}:{target}" for name in ("id", "weight", "paid", "price", "day", "seen", "absent"))
    add(f"cast_fields_{target}", ALL, step("Cast$Value", spec=spec))

INSTANTS = [
    record(typed("int64"), ms) for ms in (0, -1, 951782400000, 1735500000123, -12219292800001, -62135596800000, 253402300799999, None)
]
add(
    "time_text",
    INSTANTS,
    step("TimestampConverter$Value", target_type="string", format="yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX yy YYYY M d h Z ''"),
)
for target in ("Date", "Time", "Timestamp", "unix"):
    add(f"time_{target}", INSTANTS, step("TimestampConverter$Value", target_type=target))
for unit in ("seconds", "microseconds", "nanoseconds"):
    add(f"time_to_{unit}", ALL, step("TimestampConverter$Value", field="seen", target_type="unix", unix_precision=unit))
    add(f"time_from_{unit}", INSTANTS[:4], step("TimestampConverter$Value", target_type="Timestamp", unix_precision=unit))
add("time_of_date", ALL, step("TimestampConverter$Value", field="day", target_type="string", format="dd/MM/yyyy"))
TEXTS = [
    "2024-01-02T03:04:05.120Z",
    "2024-13-32T25:04:05.123456-02:30 rest",
    "0001-01-01T00:00:00.0Z",
    "2024-01-02",
    "20240102 1205+0100",
    "",
]
for n, layout in enumerate(("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", "yyyy-MM-dd")):
    add(f"time_parse_{n}", [record(None, text) for text in TEXTS], step("TimestampConverter$Value", target_type="unix", format=layout))
add("time_parse_compact", [record(None, TEXTS[4])], step("TimestampConverter$Value", target_type="unix", format="yyyyMMdd hhmmZ"))

TOPICS = [TYPED[1], TOMBSTONE]
add("route", TOPICS, step("RegexRouter", regex=r"([^.]+)\.(?<schema>\w+)\.(.*)", replacement=r"$3_${schema}\-$10"))
add("route_lazy", TOPICS, step("RegexRouter", regex=r"shop(.*?)", replacement="x$0"))
add(
    "sink_route_time",
    TOPICS,
    step("TimestampRouter"),
    step("TimestampRouter", topic_format="${timestamp}.${topic}", timestamp_format="YYYY-MM"),
)
add("filter_tombstones", ALL, step("Filter", predicate="p"), config=predicate("RecordIsTombstone"))
add("filter_header", TOPICS, step("Filter", predicate="p", negate="true"), config=predicate("HasHeaderKey", name="trace") | KEEP_NULLS)
add(
    "if_topic",
    TOPICS,
    step("ExtractField$Key", field="id", predicate="p"),
    config=predicate("TopicNameMatches", pattern="shop.*|oth") | KEEP_NULLS,
)

EVENTS = [event(ORDER, "c", None, FULL), event(ORDER, "u", FULL, SPARSE), event(ORDER, "d", SPARSE, None), TOMBSTONE]
EVENTS += [event(ORDER, "t", None, None), TYPED[0], record(None, {"op": "c", "after": {"id": 1}})]
ADDED = {"add_fields": "op,table,source.ts_ms,ts_ms:at,id,snapshot", "add_headers": "op,source.table", "add_headers_prefix": "x-"}
add("unwrap", EVENTS, step(UNWRAP), config=NO_SCHEMAS)
add("unwrap_route", EVENTS, step(UNWRAP, route_by_field="state"))
add("unwrap_nulls", EVENTS, step(UNWRAP, delete_tombstone_handling_mode="rewrite", replace_null_with_default="false"))
for mode in ("drop", "tombstone", "rewrite", "rewrite-with-tombstone", "delete-to-tombstone"):
    add(f"unwrap_{mode}", EVENTS, step(UNWRAP, delete_tombstone_handling_mode=mode, **ADDED))
add("legacy_tombstones", EVENTS, step(UNWRAP, drop_tombstones="false"))
for mode in ("drop", "rewrite", "none"):
    add(f"legacy_{mode}", EVENTS, step(UNWRAP, delete_handling_mode=mode, **ADDED))
MERGE = step("io.debezium.transforms.ByLogicalTableRouter", topic_regex=r"(shop|other).*", topic_replacement="$1-all")
add("merge", [*EVENTS, EVENTS[0] | {"topic": "x"}], MERGE)
add("merge_same_key", EVENTS, MERGE | {"key.enforce.uniqueness": "false"})
add("merge_named", EVENTS, MERGE | {"key.field.name": "shard", "key.field.regex": r".*\.(.*)", "key.field.replacement": "$1"})

BOX = struct(
    "shop.outbox.Value",
    id="string",
    aggregatetype="string",
    aggregateid=typed("string", default="0"),
    type=typed("string", default="Any"),
    payload=typed("string", name="io.debezium.data.Json", version=1),
    at=typed("int64", name="io.debezium.time.MicroTimestamp"),
)
ENTRY = {"id": "e1", "aggregatetype": "Order", "aggregateid": "7", "type": "Created", "payload": '{"a": 1}', "at": 1600000000123456}
PAYLOADS = [None, " ", "text", "{", "{}", "[]", "[1,2]", '{"a":null,"b":[],"c":{"d":1.5,"e":5000000000,"f":true},"g":["x",null]}']
PAYLOADS += ['{"mixed":[1,"x"]}', '{"a":[[1],[2]]}', '{"a":[null]}']
PAYLOADS += ['{"a":[{"z":1,"c":{"y":1}},{"z":2,"c":{"y":2}}]}', '{"a":[{"z":1}]}']
PAYLOADS += ['{"a":[{"n":1.5},{"n":2}]}', '{"a":[1.5,2]}']
ENTRIES = [event(BOX, "c", None, ENTRY), event(BOX, "u", ENTRY, ENTRY), event(BOX, "d", ENTRY, None), TOMBSTONE, EVENTS[0]]
ENTRIES += [event(BOX, "r", None, ENTRY | {"payload": payload}) for payload in PAYLOADS]
add("outbox", ENTRIES[:8], step(OUTBOX))
add("outbox_strings", ENTRIES[:8], step(OUTBOX, route_tombstone_on_empty_payload="true", table_op_invalid_behavior="fatal"), config=STRINGS)
add("outbox_placement", ENTRIES[:8], step(OUTBOX, table_fields_additional_placement="type:header:eventType,at:envelope,id:envelope:event"))
add(
    "outbox_columns",
    ENTRIES[:8],
    step(
        OUTBOX,
        table_field_event_key="id",
        table_field_event_id="at",
        table_field_event_timestamp="at",
        route_by_field="type",
        route_topic_replacement="${routedByValue}.events",
    ),
)
UNSET = event(BOX, "c", None, ENTRY | {"aggregateid": None, "type": None})
add("outbox_defaults", [UNSET], step(OUTBOX, table_fields_additional_placement="type:header,type:envelope"), config=STRINGS)
for behavior in ("ignore", "optional_bytes"):
    add(f"outbox_expand_{behavior}", ENTRIES, step(OUTBOX, table_expand_json_payload="true", table_json_payload_null_behavior=behavior))
# Debezium merges the schemas of unlike objects in no defined order, so only the values are compared.
UNLIKE = ['{"lines":[{"a":1},{"b":"x","a":2}]}', '{"a":[{"b":{"c":1}},{"b":null}]}', '{"a":[{"z":1,"c":1},{"m":1,"c":2},{"d":1}]}']
UNLIKE_ENTRIES = [event(BOX, "c", None, ENTRY | {"payload": payload}) for payload in UNLIKE]
add("outbox_unlike", UNLIKE_ENTRIES, step(OUTBOX, table_expand_json_payload="true"), config=NO_SCHEMAS)
