"""The tables and changes on which our events are compared with Debezium's. The table `odd` has the values that Debezium loses."""

from typing import NamedTuple

MARIADB_OPTIONS = "--log-bin=HOME/data/bin --binlog-format=ROW --binlog-row-metadata=FULL --server-id=1"
LARGE = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 70) n)"


class Workload(NamedTuple):
    setup: list  # statements before the snapshot
    changes: list


def typed_table(name, columns):
    """A column is its type and up to three values. The snapshot and the stream both get these rows and one of NULLs."""

    def insert(first_id):
        rows = (", ".join([str(first_id + row), *([*values, *["NULL"] * 4][row] for _, *values in columns)]) for row in range(4))
        return f"INSERT INTO {name} VALUES " + ", ".join(f"({row})" for row in rows)

    definitions = ", ".join(f"c{number} {column[0]}" for number, column in enumerate(columns))
    return Workload([f"CREATE TABLE {name} (id int PRIMARY KEY, {definitions})", insert(1)], [insert(11)])


def required_table(columns):
    """Each column is NOT NULL, once with its value as the default and once without a default."""
    definitions = ", ".join(f"d{n} {kind} NOT NULL DEFAULT {value}, r{n} {kind} NOT NULL" for n, (kind, value) in enumerate(columns))
    row = ", ".join(f"{value}, {value}" for _, value in columns)
    return Workload(
        [f"CREATE TABLE required (id serial PRIMARY KEY, optional int DEFAULT 5, {definitions})"],
        [f"INSERT INTO required VALUES (1, NULL, {row})", "DELETE FROM required"],
    )


def combined(*parts):
    return Workload([item for part in parts for item in part.setup], [item for part in parts for item in part.changes])


COMMON = Workload(
    [
        "CREATE TABLE orders (id int PRIMARY KEY, name varchar(20) NOT NULL, price decimal(10,2), due date, seen timestamp(6) NULL)",
        "INSERT INTO orders VALUES (1, 'a', 1.50, '2024-01-02', '2024-01-02 03:04:05.123456'), (2, 'b', NULL, NULL, NULL)",
        "CREATE TABLE pairs (a varchar(5), b date, c decimal(5,1), v int, PRIMARY KEY (c, a, b))",
        "CREATE TABLE keyless (a int, b text)",
        "CREATE TABLE zz_end (id int PRIMARY KEY)",
    ],
    [
        "BEGIN",
        "INSERT INTO orders VALUES (3, 'é', -12.34, '1969-12-31', NULL), (4, 'd', 0, NULL, NULL)",
        "UPDATE orders SET price = 2.00 WHERE id = 1",
        "COMMIT",
        "UPDATE orders SET id = 5 WHERE id = 3",
        "DELETE FROM orders WHERE id = 2",
        "ALTER TABLE orders ADD note text",
        "UPDATE orders SET note = 'new' WHERE id = 4",
        "INSERT INTO pairs VALUES ('\x1f\t\b\f\x7f', '2024-01-02', 1.5, 1)",
        "UPDATE pairs SET a = 'é/😀'",
        "TRUNCATE pairs",
        "INSERT INTO keyless VALUES (1, 'a')",
        "UPDATE keyless SET b = 'b'",
        "DELETE FROM keyless",
    ],
)
END = Workload([], ["INSERT INTO zz_end VALUES (1)"])
UUID = "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"

POSTGRES_TYPES = [
    ("boolean", "true", "false"),
    ("smallint", "-32768"),
    ("bigint", "9223372036854775807"),
    ("oid", "4294967295"),
    ("real", "1.1", "1e10", "'NaN'"),
    ("float8", "100", "-1.5e-5", "'-Infinity'"),
    ("float8", "12345678.9", "0.001", "0"),
    ("numeric(10,2)", "1.28", "-1.28", "0"),
    ("numeric(50,10)", "1234567890123456789012345678901234567890.0123456789", "-18446744073709551616", "0.0000000001"),
    ("numeric(5)", "255", "-129"),
    ("numeric", "12.3450", "-100", "0.00"),
    ("money", "1234.5", "-0.07"),
    ("text", "E'é\"\\\\\\n'", "''"),
    ("char(3)", "'a'"),
    ("bytea", "'\\x00fffe'", "''"),
    ("bit", "'1'", "'0'"),
    ("bit(10)", "'1000000011'", "'0000000001'", "'0000000000'"),
    ("varbit(20)", "'101'", "'100000000'", "''"),
    ("varbit", "'11'"),
    ("date", "'2024-02-29'", "'0001-01-01'", "'9999-12-31'"),
    ("time", "'03:04:05.123456'", "'00:00'"),
    ("time(3)", "'23:59:59.999'"),
    ("time(0)", "'01:02:03'"),
    ("timetz", "'03:04:05.12+02'", "'23:00:00-05:30'"),
    ("timestamp", "'2024-01-02 03:04:05.123456'", "'1969-12-31 23:59:59.9995'", "'infinity'"),
    ("timestamp(3)", "'2024-01-02 03:04:05.12'", "'-infinity'"),
    ("timestamp(0)", "'2024-01-02 03:04:05'"),
    ("timestamptz", "'2024-01-02 03:04:05.12+02'", "'2024-01-02 00:00Z'", "'infinity'"),
    ("timestamptz(3)", "'2024-01-02 03:04:05.12Z'"),
    ("timestamptz(0)", "'2024-01-02 03:04:05Z'"),
    ("interval", "'1 year 2 mons 3 days 04:05:06.78'", "'-1 day -100:00:00.5'", "'0'"),
    ("json", "'{\"a\":  1}'", "'null'"),
    ("jsonb", "'{\"a\":[1.50]}'"),
    ("xml", "'<a/>'"),
    ("uuid", UUID),
    ("inet", "'10.0.0.1/8'"),
    ("macaddr", "'08:00:2b:01:02:03'"),
    ("int4range", "'[1,5)'"),
    ("tstzrange", "'[2024-01-02 00:00Z,)'"),
    ("point", "'(1,-2.5)'"),
    ("mood", "'ok'"),
    ("amount", "1.5"),
    ("hstore", "'a=>1, \"b c\"=>NULL'", "''"),
    ("ltree", "'a.b'"),
    ("citext", "'Ab'"),
    ("tsvector", "'a b'"),
    ("int[]", "'{1,NULL,3}'", "'{}'"),
    ("text[]", "ARRAY['a b', 'NULL', NULL, '', E'\"\\\\{']"),
    ("boolean[]", "'{t,f}'"),
    ("float8[]", "'{1,2.5}'"),
    ("numeric(10,2)[]", "'{1.5}'"),
    ("numeric[]", "'{1.5}'"),
    ("date[]", "'{2024-01-02}'"),
    ("time[]", "'{03:04:05}'"),
    ("timestamp[]", "'{2024-01-02 03:04:05.12}'"),
    ("timestamptz[]", "'{2024-01-02 03:04:05.12Z}'"),
    ("uuid[]", f"ARRAY[{UUID}::uuid]"),
    ("jsonb[]", "ARRAY['{\"a\":1}'::jsonb]"),
    ("mood[]", "'{ok,sad}'"),
]
POSTGRES_ODD = [
    ("numeric", "'NaN'", "'Infinity'"),
    ("numeric(5,-2)", "1200", "'NaN'"),
    ("int[]", "'{{1,2},{3,4}}'", "'[0:1]={1,2}'"),
    ("date", "'infinity'", "'0044-03-15 BC'", "'-infinity'"),
    ("timestamptz", "'0044-03-15 00:00Z BC'", "'12345-01-01 00:00Z'"),
    ("timestamp", "'0044-03-15 00:00 BC'", "'294276-12-31 00:00'"),
    ("circle", "'<(1,2),3>'"),
    ("varbit", "'001'"),
    ("bytea[]", "ARRAY['\\x00ff'::bytea]"),
    ("interval[]", "'{01:00}'"),
]
POSTGRES_REQUIRED = [
    ("int", "-7"),
    ("boolean", "true"),
    ("float8", "1.5"),
    ("numeric(10,2)", "1.5"),
    ("numeric", "1.5"),
    ("varchar(9)", "'text'"),
    ("text", "md5('a')"),
    ("bytea", "'\\x01'"),
    ("date", "'2024-01-02'"),
    ("time", "'03:04:05'"),
    ("timestamp", "'2024-01-02 03:04:05'"),
    ("timestamptz", "to_timestamp(1)"),
    ("interval", "'1 hour'"),
    ("uuid", UUID),
    ("jsonb", "'[]'"),
    ("mood", "'ok'"),
    ("int[]", "'{1}'"),
]
POSTGRES = combined(
    COMMON,
    Workload(
        [
            *(f"CREATE EXTENSION {name}" for name in ("hstore", "ltree", "citext")),
            "CREATE TYPE mood AS ENUM ('sad', 'ok')",
            "CREATE DOMAIN amount AS numeric(8,3)",
            "ALTER TABLE keyless REPLICA IDENTITY FULL",
            'CREATE TABLE "1 é-x" ("a b" int PRIMARY KEY, v text)',
            'ALTER TABLE "1 é-x" REPLICA IDENTITY FULL',
            "CREATE TABLE large (id int PRIMARY KEY, v int, t text, b bytea, l text[])",
            *(f"ALTER TABLE large ALTER {column} SET STORAGE EXTERNAL" for column in "tbl"),
            "CREATE TABLE stamped (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, u uuid DEFAULT gen_random_uuid(), "
            "a timestamptz DEFAULT now(), b timestamp DEFAULT CURRENT_TIMESTAMP, c date DEFAULT CURRENT_DATE)",
            "CREATE PUBLICATION dbz_publication FOR ALL TABLES",
        ],
        [
            "INSERT INTO \"1 é-x\" VALUES (1, 'a')",
            "UPDATE \"1 é-x\" SET v = 'b'",
            'DELETE FROM "1 é-x"',
            f"INSERT INTO large VALUES (1, 1, {LARGE}, {LARGE}::bytea, ARRAY[{LARGE}])",
            "UPDATE large SET v = 2",
            "INSERT INTO stamped VALUES (DEFAULT, NULL, NULL, NULL, NULL)",
            "SELECT pg_logical_emit_message(false, 'outside', 'a')",
            "SELECT pg_logical_emit_message(true, 'inside', 'b')",
        ],
    ),
    typed_table("odd", POSTGRES_ODD),
    typed_table("types", POSTGRES_TYPES),
    required_table(POSTGRES_REQUIRED),
    END,
)

MYSQL_TYPES = [
    ("boolean", "true", "false"),
    ("tinyint", "-128"),
    ("tinyint unsigned", "255"),
    ("smallint", "-32768"),
    ("smallint unsigned", "65535"),
    ("mediumint unsigned", "16777215"),
    ("int(5) unsigned zerofill", "4294967295", "7"),
    ("bigint", "-9223372036854775808"),
    ("bigint unsigned", "9223372036854775807"),
    ("float", "1.1", "1e10"),
    ("double", "100", "-1.5e-5"),
    ("decimal(10,2)", "1.28", "-1.28", "0"),
    ("decimal(50,10)", "-1234567890123456789012345678901234567890.0123456789"),
    ("char(3)", "'a'"),
    ("text", "'é😀'", "''"),
    ("varchar(5) CHARACTER SET latin1", "'é'"),
    ("binary(3)", "x'01'"),
    ("varbinary(5)", "x'00fffe'", "''"),
    ("blob", "x'00fffe'"),
    ("bit", "1", "0"),
    ("bit(10)", "515", "1", "0"),
    ("date", "'2024-02-29'", "'1900-01-01'"),
    ("time", "'03:04:05'"),
    ("time(6)", "'03:04:05.123456'"),
    ("datetime", "'2024-01-02 03:04:05'"),
    ("datetime(3)", "'1969-12-31 23:59:59.999'"),
    ("datetime(6)", "'2024-01-02 03:04:05.123456'"),
    ("timestamp NULL", "'2024-01-02 03:04:05'"),
    ("timestamp(3) NULL", "'2024-01-02 03:04:05.12'", "'2024-01-02 03:04:05'"),
    ("year", "2024"),
    ("enum('a','b c')", "'b c'"),
    ("set('a','b')", "'a,b'", "''"),
    ("json", "'[1]'"),
    ("point", "POINT(1, -2.5)"),
    ("geometry", "ST_GeomFromText('LINESTRING(0 0,1 1)', 3857)"),
]
MYSQL_ODD = [
    ("bigint unsigned", "18446744073709551615"),
    ("date", "'0000-00-00'", "'2024-00-00'", "'0001-01-01'"),
    ("datetime", "'0000-00-00'"),
    ("timestamp NULL", "'0000-00-00'"),
    ("enum('a,b','c''d')", "'a,b'", "'c''d'"),
    ("json", "'{\"a\": [1, 2.50]}'"),
]
MYSQL_REQUIRED = [
    ("int", "-7"),
    ("boolean", "true"),
    ("double", "1.5"),
    ("decimal(10,2)", "1.5"),
    ("varchar(9)", "'text'"),
    ("bit", "b'1'"),
    ("date", "'2024-01-02'"),
    ("time", "'03:04:05'"),
    ("datetime", "'2024-01-02 03:04:05'"),
    ("enum('a','b')", "'b'"),
]
MYSQL = combined(
    Workload(["SET sql_mode = ''"], ["SET sql_mode = ''"]),
    COMMON,
    Workload(
        ["CREATE TABLE stamped (id int AUTO_INCREMENT PRIMARY KEY, a timestamp NULL DEFAULT now(), b datetime(6) DEFAULT now(6))"],
        ["INSERT INTO stamped VALUES (1, NULL, NULL)"],
    ),
    typed_table("odd", MYSQL_ODD),
    typed_table("types", MYSQL_TYPES),
    required_table(MYSQL_REQUIRED),
    END,
)


class Variant(NamedTuple):
    options: dict  # ours
    settings: dict  # Debezium's


def variants(is_postgres):
    """By topic prefix."""
    if is_postgres:
        exact = Variant({"interval_handling": "string"}, {"interval.handling.mode": "string"})
    else:
        exact = Variant({"bigint_unsigned_handling": "precise"}, {"bigint.unsigned.handling.mode": "precise"})
    return {
        "plain": Variant({}, {}),
        "schemas": Variant({"connect_schema": True, "truncates": "event"}, {"skipped.operations": "none"}),
        "strings": Variant(
            {"connect_schema": True, "decimal_handling": "string", "time_precision": "connect", "binary_handling": "hex"} | exact.options,
            {"decimal.handling.mode": "string", "time.precision.mode": "connect", "binary.handling.mode": "hex"} | exact.settings,
        ),
        "doubles": Variant(
            {"connect_schema": True, "decimal_handling": "double", "time_precision": "adaptive_time_microseconds"}
            | {"binary_handling": "base64", "deletes": "event"},
            {"decimal.handling.mode": "double", "time.precision.mode": "adaptive_time_microseconds"}
            | {"binary.handling.mode": "base64", "tombstones.on.delete": "false"},
        ),
    }
