"""The logical types, their extreme values, and what each system calls them."""

import datetime as dt
import json
import math
import uuid
from decimal import Decimal

# The lowest and the highest value that every system holds.
VALUES = {
    "boolean": (False, True),
    "int16": (-(2**15), 2**15 - 1),
    "int32": (-(2**31), 2**31 - 1),
    "int64": (-(2**63), 2**63 - 1),
    "uint64": (0, 2**64 - 1),
    "float": (-(2.0**-126), (2 - 2.0**-23) * 2.0**127),
    "double": (0.0, 1.7976931348623157e308),
    "decimal(38,10)": (Decimal("-0.0000000001"), Decimal("9999999999999999999999999999.9999999999")),
    "string": ("", "é\"'\\\n\U0001f600"),
    "binary": (b"", bytes(range(256))),
    "uuid": (uuid.UUID(int=0), uuid.UUID("ffffffff-ffff-4fff-bfff-fffffffffffe")),
    "date": (dt.date(1900, 1, 1), dt.date(2299, 12, 31)),
    "time": (dt.time.min, dt.time.max),
    "timestamp": (dt.datetime(1970, 1, 1, 0, 0, 1, 1, dt.UTC), dt.datetime(2038, 1, 19, 3, 14, 7, 999999, dt.UTC)),
    "local_timestamp": (dt.datetime(1900, 1, 1, 0, 0, 0, 1), dt.datetime(2299, 12, 31, 23, 59, 59, 999999)),
    "json": ([], {"a": [1, None, "é"]}),
    "[int64]": ([], [-(2**63), 2**63 - 1]),
    '{"*": string}': ({}, {"": "a", "b.c": ""}),
    "{n: int32}": ({"n": 0}, {"n": -(2**31)}),
}


class JsonNull:
    """The JSON value, whereas None is NULL."""


def json_text(value):
    return json.dumps(None if value is JsonNull else value)


# Values that some systems lack.
EDGES = {
    "NaN": ("double", math.nan),
    "Infinity": ("double", -math.inf),
    "The smallest `double`": ("double", 5e-324),
    "U+0000 in a string": ("string", "a\0b"),
    "JSON's `null`, apart from NULL": ("json", JsonNull),
    "A date in the year 1": ("date", dt.date.min),
    "A timestamp in the year 9999": ("local_timestamp", dt.datetime.max),
}

# Each system reads these of its types as the logical type, and creates them for it.
PARQUET = {
    "boolean": "bool",
    "int16": "int16",
    "int32": "int32",
    "int64": "int64",
    "uint64": "uint64",
    "float": "float",
    "double": "double",
    "decimal(38,10)": "decimal128(38, 10)",
    "string": "string",
    "binary": "binary",
    "uuid": "extension<arrow.uuid>",
    "date": "date32[day]",
    "time": "time64[us]",
    "timestamp": "timestamp[us, tz=UTC]",
    "local_timestamp": "timestamp[us]",
    "json": "extension<arrow.json>",
    "[int64]": "list<int64>",
    '{"*": string}': "map<string, string>",
    "{n: int32}": "struct<n: int32>",
}
AVRO = {
    "boolean": "boolean",
    "int32": "int",
    "int64": "long",
    "float": "float",
    "double": "double",
    "decimal(38,10)": "decimal(38,10)",
    "string": "string",
    "binary": "bytes",
    "uuid": "uuid",
    "date": "date",
    "time": "time-micros",
    "timestamp": "timestamp-micros",
    "local_timestamp": "local-timestamp-micros",
    "json": "string",
    "[int64]": "array<long>",
    '{"*": string}': "map<string>",
    "{n: int32}": "record<int>",
}
POSTGRES = {
    "boolean": "boolean",
    "int16": "smallint",
    "int32": "integer",
    "int64": "bigint",
    "float": "real",
    "double": "double precision",
    "decimal(38,10)": "numeric(38,10)",
    "string": "text",
    "binary": "bytea",
    "uuid": "uuid",
    "date": "date",
    "time": "time without time zone",
    "timestamp": "timestamp with time zone",
    "local_timestamp": "timestamp without time zone",
    "json": "jsonb",
}
MARIADB = {
    "boolean": "tinyint(1)",
    "int16": "smallint",
    "int32": "int",
    "int64": "bigint",
    "uint64": "bigint unsigned",
    "float": "float",
    "double": "double",
    "decimal(38,10)": "decimal(38,10)",
    "string": "longtext",
    "binary": "longblob",
    "date": "date",
    "time": "time(6)",
    "local_timestamp": "datetime(6)",
}
SQLITE = {"boolean": "boolean", "int64": "bigint", "double": "double", "string": "text", "binary": "blob", "json": "json text"}
CLICKHOUSE = {
    "boolean": "Bool",
    "int16": "Int16",
    "int32": "Int32",
    "int64": "Int64",
    "uint64": "UInt64",
    "float": "Float32",
    "double": "Float64",
    "decimal(38,10)": "Decimal(38, 10)",
    "string": "String",
    "uuid": "UUID",
    "date": "Date32",
    "timestamp": "DateTime64(6, 'UTC')",
    "[int64]": "Array(Int64)",
    '{"*": string}': "Map(String, String)",
    "{n: int32}": "Tuple(n Int32)",
}
NESTED = ("[int64]", '{"*": string}', "{n: int32}")

READ = {
    "Parquet": PARQUET,
    "Avro": AVRO,
    "PostgreSQL": POSTGRES,
    "MariaDB": MARIADB | {"timestamp": "timestamp(6)"},
    "SQLite": SQLITE,
    "ClickHouse": CLICKHOUSE,
    "Protobuf": {
        "boolean": "bool",
        "int32": "sint32",
        "int64": "int64",
        "uint64": "uint64",
        "float": "float",
        "double": "double",
        "string": "string",
        "binary": "bytes",
        "[int64]": "repeated int64",
        '{"*": string}': "map<string, string>",
    },
    "Copybook": {
        "int16": "S9(4) COMP-5",
        "int32": "S9(9) COMP-5",
        "int64": "S9(18) COMP-5",
        "uint64": "9(18) COMP-5",
        "decimal(38,10)": "S9(28)V9(10) COMP-3",
        "string": "X(16)",
    },
}
CREATED = {
    "Parquet": PARQUET,
    "Avro": AVRO | {"int16": "int", "uint64": "decimal(20,0)"},
    "PostgreSQL": POSTGRES | dict.fromkeys(NESTED, "jsonb") | {"uint64": "numeric(20,0)", "[int64]": "bigint[]"},
    "MariaDB": MARIADB | dict.fromkeys(("json", *NESTED), "longtext") | {"uuid": "char(36)", "timestamp": "datetime(6)"},
    "SQLite": SQLITE
    | dict.fromkeys(NESTED, "json text")
    | dict.fromkeys(("uint64", "decimal(38,10)", "uuid", "time"), "text")
    | dict.fromkeys(("timestamp", "local_timestamp"), "datetime")
    | {"int16": "smallint", "int32": "int", "float": "double", "date": "date"},
    "ClickHouse": CLICKHOUSE | dict.fromkeys(("binary", "time", "json"), "String") | {"local_timestamp": "DateTime64(6, 'UTC')"},
}
LACKED_EDGES = {
    "PostgreSQL": ("U+0000 in a string",),
    "MariaDB": ("NaN", "Infinity"),
    "ClickHouse": ("A date in the year 1", "A timestamp in the year 9999"),
}
