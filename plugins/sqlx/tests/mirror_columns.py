"""Column types of PostgreSQL and MySQL, each with SQL expressions for values at its edges."""

import decimal
import json
import struct
from collections import namedtuple

TEXTS = ["''", "' a '", "'NULL'", "'it''s \"x\"'", "'ü€😀'", "'1.50'", "'{\"a\":1}'"]
JSONS = ["'null'", "'\"text\"'", "'[]'", "'7'", "'true'", """'{"b": [1, 2.5, null], "a": "ü", "n": 9007199254740993}'"""]
TOASTED = "(SELECT string_agg(md5(g::text), '') FROM generate_series(1, 300) g)"

POSTGRES_TYPES = ["CREATE TYPE mood AS ENUM ('sad', 'ok')", "CREATE DOMAIN picture AS bytea", "CREATE TYPE pair AS (n int, t text)"]
POSTGRES = {
    "smallint": ["-32768", "0"],
    "integer": ["2147483647"],
    "bigint": ["9223372036854775807", "-9007199254740993"],
    "numeric": ["1.500", "'NaN'", "'-Infinity'", "1e40", "-1e-30"],
    "numeric(10,2)": ["-12.34", "0"],
    "real": ["52.520008", "'Infinity'", "'-0'"],
    "double precision": ["0.30000000000000004", "'NaN'", "'5e-324'"],
    "money": ["-1234.56"],
    "boolean": ["true", "false"],
    "text": [*TEXTS, r"E'\\N\t\n\r\x01'", TOASTED],
    "varchar(12)": TEXTS,
    "char(10)": TEXTS,
    "bytea": ["''", r"'\x00ff5c7834'", TOASTED + "::bytea"],
    "date": ["'2026-03-04'", "'0044-03-15 BC'", "'infinity'"],
    "time": ["'24:00'", "'01:02:03.000004'"],
    "timetz": ["'01:02:03+05:45'"],
    "timestamp": ["'2026-03-29 02:30:00.123456'", "'-infinity'", "'12000-01-02'"],
    "timestamp(3)": ["'1969-12-31 23:59:59.999'"],
    "timestamptz": ["'2026-10-25 02:30'", "'1800-01-02 03:04'", "'0044-03-15 BC'"],
    "interval": ["'1 year 2 months -3 days +04:05:06.7'", "'-1 day -2 hours'"],
    "uuid": ["'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"],
    "json": [*JSONS, """'{"a": 1,  "a": 2}'"""],
    "jsonb": JSONS,
    "jsonpath": ["'$.a[*]'"],
    "xml": ["'<a b=\"1\">x</a>'", "'fragment'"],
    "inet": ["'192.0.2.1/24'", "'::1'"],
    "cidr": ["'192.0.2.0/24'"],
    "macaddr": ["'08:00:2b:01:02:03'"],
    "macaddr8": ["'08:00:2b:01:02:03:04:05'"],
    "bit(1)": ["'1'"],
    "bit(10)": ["'0000000101'"],
    "varbit": ["''", "'001'"],
    "point": ["'(0.1,-2)'"],
    "line": ["'{1,2,3}'"],
    "lseg": ["'(0,0),(1,1)'"],
    "box": ["'(0,0),(1,1)'"],
    "path": ["'[(0,0),(1,1)]'"],
    "polygon": ["'(0,0),(1,1),(2,0)'"],
    "circle": ["'<(0,0),2>'"],
    "tsvector": ["''", "'a:1 b:2'"],
    "tsquery": ["'a & !b'"],
    "int4range": ["'empty'", "'[1,)'"],
    "tstzrange": ["'[2026-03-04,2026-04-03)'"],
    "datemultirange": ["'{[2026-03-04,2026-04-03)}'"],
    "oid": ["4294967295"],
    "pg_lsn": ["'16/B374D848'"],
    "integer[]": ["'{}'", "'{{1,NULL},{3,4}}'", "'[0:1]={1,2}'"],
    "text[]": ["ARRAY['NULL', NULL, 'a,\"b', '']"],
    "bytea[]": [r"ARRAY['\x00ff'::bytea]"],
    "mood": ["'ok'"],
    "mood[]": ["'{ok,sad}'"],
    "picture": [r"'\x5c783431'"],
    "pair": ["'(1,\"a b\")'", "'(,)'"],
}

# How each server prints a column that comes from MySQL, and how to make the two texts comparable.
Form = namedtuple("Form", "mysql postgres parse")
NUMBER = Form("{} + 0", "{}", decimal.Decimal)
FLOAT = Form("CAST({} AS DOUBLE)", "{}::float8", lambda text: struct.pack("f", float(text)))
DOUBLE = Form("{}", "{}", float)
BIT = Form("{} + 0", "{}::int", int)
TEXT = Form("HEX(CONVERT({} USING utf8mb4))", "encode(convert_to({}::text, 'UTF8'), 'hex')", bytes.fromhex)
JSON = TEXT._replace(parse=lambda text: json.dumps(json.loads(bytes.fromhex(text)), sort_keys=True))
BYTES = Form("HEX({})", "encode({}, 'hex')", bytes.fromhex)
INSTANT = Form("DATE_FORMAT({}, '%Y%m%d%H%i%s%f')", "to_char({}, 'YYYYMMDDHH24MISSUS')", str)
DURATION = Form("TIME_FORMAT({}, '%H:%i:%s.%f')", "{}", lambda text: (text[0] == "-", *map(decimal.Decimal, text.split(":"))))

MYSQL = {
    "TINYINT": (NUMBER, ["-128"]),
    "BOOLEAN": (BIT, ["0", "1", "5"]),
    "SMALLINT UNSIGNED": (NUMBER, ["65535"]),
    "MEDIUMINT": (NUMBER, ["-8388608"]),
    "INT(10) UNSIGNED ZEROFILL": (NUMBER, ["4294967295", "7"]),
    "BIGINT": (NUMBER, ["-9223372036854775808"]),
    "BIGINT UNSIGNED": (NUMBER, ["18446744073709551615"]),
    "DECIMAL(65,30)": (NUMBER, ["-0.000000000000000000000000000001", "12345678901234567890123456789012345.5"]),
    "FLOAT": (FLOAT, ["1234567", "52.520008"]),
    "DOUBLE": (DOUBLE, ["0.30000000000000004", "-1e300"]),
    "BIT(1)": (BIT, ["0", "1"]),
    "BIT(10)": (BIT, ["5", "1023"]),
    "CHAR(100)": (TEXT, TEXTS),
    "VARCHAR(300)": (TEXT, TEXTS),
    "VARCHAR(9) CHARACTER SET latin1": (TEXT, ["'ü€'"]),
    "VARCHAR(12) CHARACTER SET utf16": (TEXT, TEXTS),
    "LONGTEXT": (TEXT, [*TEXTS, "REPEAT('ü', 40000)", "x'5c4e090a0d01'"]),
    "BINARY(4)": (BYTES, ["x'ff'", "x'00000020'"]),
    "VARBINARY(9)": (BYTES, ["''", "x'ff00'"]),
    "BLOB": (BYTES, ["'AP8='", "x'00ff5c'"]),
    "ENUM('web','it''s','1')": (TEXT, ["'web'", "'it''s'", "'1'"]),
    "SET('a','b','ü')": (TEXT, ["''", "'a,ü'"]),
    "JSON": (JSON, JSONS),
    "YEAR": (NUMBER, ["2155", "0"]),
    "DATE": (INSTANT, ["'1000-03-04'"]),
    "DATETIME": (INSTANT, ["'9999-12-31 23:59:59'"]),
    "DATETIME(6)": (INSTANT, ["'2026-03-29 02:30:00.000001'"]),
    "TIMESTAMP(3) NULL": (INSTANT, ["'2026-10-25 02:30:00.12'"]),
    "TIME(1)": (DURATION, ["'-01:02:03.5'", "'838:59:59'", "'-00:00:00.1'"]),
    "GEOMETRY": (BYTES, ["POINT(1, 2)"]),
}
