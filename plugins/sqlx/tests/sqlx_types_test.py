"""The types that tables and captures give their rows, and the columns and values that an output makes of a message's types."""

import json
import re
import unittest
import uuid

import binlog_servers
import bridge
import databases
from routes import Case, file

UUID = "123e4567-e89b-12d3-a456-426614174000"
NANOSECONDS = "2026-01-31T10:00:00.123456789Z"
LOCAL = "2026-01-31 10:00:00.123"
INTERVAL = {"months": -14, "days": 2, "milliseconds": 3001}

# A type, a value, its column in PostgreSQL, MariaDB and SQLite, and the stored text in each or in all.
TARGETS = [
    ("int8", -128, "smallint|tinyint(4)|smallint", "-128"),
    ("int64", str(-(2**63)), "bigint|bigint(20)|bigint", str(-(2**63))),
    ("uint64", 2**64 - 1, "numeric(20,0)|bigint(20) unsigned|text", str(2**64 - 1)),
    ("double not null", 0, "double precision|double|double", "0|0|0.0"),
    ("float", 0.1, "real|float|double", "0.1"),
    ("decimal(9,2) as unscaled", "BNI=", "numeric(9,2)|decimal(9,2)|numeric(9,2)", "12.34"),
    ("decimal", "1.10", "numeric|longtext|text", "1.10"),
    ("binary", "aGk=", "bytea|longblob|blob", r"\x6869|hi|hi"),
    ("binary as hex", "6869", "bytea|longblob|blob", r"\x6869|hi|hi"),
    ("uuid", UUID, "uuid|char(36)|text", UUID),
    ("date as days", 1, "date|date|date", "1970-01-02"),
    ("time(ms)", None, "time(3) without time zone|time(3)|text", "None"),
    ("timestamp(ms)", LOCAL + "+00", "timestamp(3) with time zone|datetime(3)|datetime", f"{LOCAL}+00|{LOCAL}|{LOCAL}+00"),
    ("local_timestamp", LOCAL + "456", "timestamp without time zone|datetime(6)|datetime", LOCAL + "456"),
    ("timestamp(ns)", NANOSECONDS, "text|longtext|datetime", NANOSECONDS),
    ("interval", INTERVAL, "interval|longtext|json text", "-1 years -2 mons +2 days 00:00:03.001" + f"|{json.dumps(INTERVAL)}" * 2),
    (["binary"], ["aGk=", None], "bytea[]|longtext|json text", r'{"\\x6869",NULL}|["aGk=", null]|["aGk=", null]'),
    ([["int32"]], [[1], []], "jsonb|longtext|json text", "[[1], []]"),
    ({"a": "boolean as number"}, {"a": 1}, "jsonb|longtext|json text", '{"a": true}|{"a":true}|{"a":true}'),
    ("unknown", 1, "bigint|bigint(20)|bigint", "1"),
]


class Tables:
    cast = "TEXT"
    formatted = {}  # noqa: RUF012

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def columns(self, table):
        return {name: declared.lower() for name, declared in self.server.sql(self.catalog.format(table))}

    def texts(self, table):
        cells = ", ".join(f"CAST({name} AS {self.cast})" for name in self.columns(table))
        return [list(map(str, row)) for row in self.server.sql(f"SELECT {cells} FROM {table} ORDER BY 1")]

    def write_typed(self, *rows, **options):
        """Each row is its types and its values. Returns the errors."""
        messages = [
            {"message_id": str(uuid.uuid4()), "payload": json.dumps(row), "metadata": {"mqb.types": json.dumps(types)}}
            for types, row in rows
        ]
        self.write("typed", "".join(json.dumps(message) + "\n" for message in messages))
        running = self.drain(file("typed", format="envelope"), self.server.table(self.name, **options))
        return [record["error"] for record in self.dead_letters(running)]

    def types_from(self, source):
        output = f"types{next(self.hosts)}"
        self.drain(source, file(output, format="envelope"))
        return [json.loads(json.loads(line)["metadata"]["mqb.types"]) for line in self.lines(output)]

    def run_route(self, **route):
        routes = self.write("route.json", json.dumps({"routes": {self.name: route}}))
        done = self.bridge("run", routes, "--drain", "--state-dir", "state")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def create_source(self):
        columns = ", ".join(f"c{n} {row[0]}" for n, row in enumerate(self.sources))
        self.server.sql(f"CREATE TABLE {self.name} (id BIGINT PRIMARY KEY, {columns})")
        self.insert_source(1)
        return {"id": "int64"} | {f"c{n}": row[2] for n, row in enumerate(self.sources)}

    def with_default_formats(self, types):
        """`sources` has the types of timestamps as text, and of bits as bytes."""
        return types | {f"c{n}": self.formatted[row[0]] for n, row in enumerate(self.sources) if row[0] in self.formatted}

    def insert_source(self, key):
        self.server.sql(f"INSERT INTO {self.name} VALUES ({key}, {', '.join(row[1] for row in self.sources)})")

    def test_a_created_table_has_the_types_of_the_message(self):
        types, row = ({f"c{n}": case[part] for n, case in enumerate(TARGETS)} for part in (0, 1))
        self.assertEqual(self.write_typed((types, row), create=True), [])
        self.assertEqual(list(self.columns(self.name).values()), [case[2].split("|")[self.index] for case in TARGETS])
        self.assertEqual(self.texts(self.name), [[(case[3].split("|") * 3)[self.index] for case in TARGETS]])

    def test_changed_types_extend_the_table(self):
        old, new = {"id": "int16"}, {"id": "int64", "day": "date"}
        rows = (old, {"id": 1}), (new, {"id": 2**31, "day": None}), ({"id": "int"}, {"id": 4}), (old, {"id": 3})
        (error,) = self.write_typed(*rows, create=True)
        self.assertIn("mqb.types", error)
        self.assertEqual(self.texts(self.name), [["1", "None"], [str(2**31), "None"], ["3", "None"]])

    def test_a_timestamp_without_an_offset_needs_a_declared_zone(self):
        rows = ({"t": "timestamp"}, {"t": LOCAL}), ({"t": "timestamp as utc"}, {"t": LOCAL})
        (error,) = self.write_typed(*rows, create=True)
        self.assertIn("has no offset", error)
        self.assertEqual(len(self.texts(self.name)), 1)

    def test_nested_values_have_the_forms_of_their_types(self):
        types = {"id": "int32", "h": {"n": ["int32"], "b": "boolean", "s": "string"}}
        values = {"n": ["1", " 007", ""], "b": "0", "s": "1"}, "", {"n": ["1.5"]}
        (error,) = self.write_typed(*((types, {"id": n, "h": value}) for n, value in enumerate(values)), create=True)
        self.assertRegex(error, r'column "h" \(.+"n" has a string .* int32')
        (_, full), (_, blank) = self.texts(self.name)
        self.assertEqual((json.loads(full), blank), ({"n": [1, 7, None], "b": False, "s": "1"}, "None"))

    def test_a_field_that_is_never_set_gets_its_column(self):
        types = {"id": "int32", "unset": "date", "unlisted": "date"}
        self.assertEqual(self.write_typed((types, {"id": 1}), create=True, fields=["id", "unset"]), [])
        self.assertEqual(list(self.columns(self.name).items())[1:], [("unset", "date")])

    def test_an_existing_column_keeps_its_encoding(self):
        self.server.sql(f"CREATE TABLE {self.name} (n BIGINT, h TEXT, u {self.blob})")
        types = {"n": "timestamp as ms", "h": "binary as hex", "u": "uuid"}
        self.assertEqual(self.write_typed((types, {"n": 5, "h": "ff", "u": UUID}), create=True), [])
        self.assertEqual(self.server.sql(f"SELECT n, h, length(u) FROM {self.name}"), [(5, "ff", 16)])

    def test_each_table_input_gives_types(self):
        expected = self.with_default_formats(self.create_source())
        self.server.sql(f"CREATE VIEW {self.name}_v AS SELECT * FROM {self.name}")
        query = {"select_query": f"SELECT * FROM {self.name}", "delete_after_read": True}
        cursor = {"cursor_column": "id", "single_writer": True}
        for suffix, options in (("", {"read_once": True}), ("_v", {"read_once": True}), ("", cursor), ("", query)):
            self.assertEqual(self.types_from(self.server.table(self.name + suffix, source_types=True, **options)), [expected])


class Servers(Tables):
    def test_a_value_that_does_not_fit_names_the_field_and_both_types(self):
        self.server.sql(f"CREATE TABLE {self.name} (t TIME(6), n SMALLINT, s VARCHAR(2), d DATE)")
        types = {"t": "time(ns)", "n": "uint64", "s": "string", "d": "date as days"}
        errors = self.write_typed(*((types, row) for row in ({"t": "10:00:00.000000001"}, {"n": 2**63}, {"s": "abc"}, {"d": True})))
        patterns = r"time\(6\).*field .t. .*time\(ns\)", "smallint.*uint64", r"\(2\).*string", 'field "d".*date as days'
        for error, pattern in zip(errors, patterns, strict=True):
            self.assertRegex(error, pattern)

    def test_refusals_of_the_server_and_of_decoding_name_both_types(self):
        self.server.sql(f"CREATE TABLE {self.name} (d DATE)")
        cases = [("int64", 1704164645123), ("string", "soon"), ("timestamp", LOCAL), ("timestamp", 240102), ("timestamp as ms", True)]
        errors = self.write_typed(*(({"d": kind}, {"d": value}) for kind, value in cases))
        self.assertCountEqual(
            [re.search("type .?(int64|string|timestamp)|$", error)[1] for error in errors], [kind[:9] for kind, _ in cases]
        )
        for error in errors:
            self.assertRegex(error, r'the column "d" (has the type date|\(date\))')

    def test_snapshots_and_changes_have_the_types_of_the_table(self):
        expected = self.create_source()
        capture = self.capture(source_types=True, timestamps="text")
        self.run_route(input=capture, output=file("out", format="envelope"))
        self.insert_source(2)
        self.server.sql(f"ALTER TABLE {self.name} ADD late DATE", f"DELETE FROM {self.name} WHERE id = 1")
        self.run_route(input=capture, output=file("out", format="envelope"))
        types = [json.loads(json.loads(line)["metadata"]["mqb.types"]) for line in self.lines("out")]
        self.assertEqual(types[:3], [expected, expected, expected | {"late": "date"}])

    def test_a_table_is_copied_with_its_types(self):
        self.create_source()
        copy = self.name + "_copy"
        self.run_route(input=self.server.table(self.name, read_once=True), output=self.server.table(copy, create=True))
        self.assertEqual(list(self.columns(copy).values())[:5], list(self.columns(self.name).values())[:5])
        self.assertEqual(self.texts(copy)[0][:5], self.texts(self.name)[0][:5])

    def test_a_mirror_keeps_the_declarations_of_unchanged_fields(self):
        self.server.sql(
            f"CREATE TABLE {self.name} (id INT PRIMARY KEY, kept VARCHAR(7), price DECIMAL(9,2), n INT, born INT, gone INT)",
            f"INSERT INTO {self.name} VALUES (1, 'a', 1.5, 3, 1, 0)",
        )
        steps = [{"transform": 'set(rename(omit($root, "gone"), "price", "cost"), "n", n / 2)'}, {"types": {"born": "date as days"}}]
        copy = self.name + "_copy"
        self.run_route(input=self.capture(), steps=steps, output=self.server.table(copy, create=True, mirror=True))
        source, target = self.columns(self.name), self.columns(copy)
        self.assertEqual([target["kept"], target["cost"], target["born"]], [source["kept"], source["price"], "date"])
        self.assertCountEqual(self.texts(copy)[0], ["1", "a", "1.50", "1.5", "1970-01-02"])

    def test_a_renamed_key_that_changes_is_reported_or_split(self):
        self.server.sql(f"CREATE TABLE {self.name} (id INT PRIMARY KEY)", f"INSERT INTO {self.name} VALUES (1)")
        copy = self.name + "_copy"
        route = {"steps": [{"transform": 'rename($root, "id", "k")'}], "output": self.server.table(copy, create=True, mirror=True, key="k")}
        for key in ("1", "2"):
            self.run_route(input=self.capture(split_key_change=True), **route)
            self.assertEqual(self.texts(copy), [[key]])
            self.server.sql(f"UPDATE {self.name} SET id = id + 1")
        self.assertIn("set split_key_change", self.run_route(input=self.capture(), **route))


class PostgreSql(Servers, Case):
    kind, index, blob = databases.Postgres, 0, "BYTEA"
    formatted = {}  # noqa: RUF012
    catalog = (
        "SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = '{}'::regclass AND attnum > 0 ORDER BY attnum"
    )
    sources = (
        ("numeric(9,2)", "1", "decimal(9,2)"),
        ("timestamp(3)", f"'{LOCAL}'", "local_timestamp(ms)"),
        ("timestamptz", "'infinity'", "timestamp(us)"),
        ("bytea", "'hi'", "binary"),
        ("numeric", "'NaN'", "decimal"),
        ("numeric(3,-2)", "100", "decimal(5,0)"),
        ("numeric(2,5)", "0", "decimal(5,5)"),
        ("real", "0.1", "float"),
        ("price", "1", "decimal(5,1)"),
        ("price[]", "'{1}'", "string"),
        ("jsonb", "'1'", "json"),
        ("uuid", f"'{UUID}'", "uuid"),
        ("time", "'24:00'", "time"),
        ("timetz", "'10:00+02'", "string"),
        ("interval day", "'1'", "string"),
        ("bit(2)", "'10'", "string"),
    )

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server.sql("CREATE DOMAIN price AS numeric(5,1)", "ALTER USER mqb SET TimeZone = 'UTC'")

    def capture(self, **options):
        return {"postgres_cdc": {"url": self.server.url(), "tables": [self.name]} | options}

    def test_a_rename_is_reported_without_a_key(self):
        self.server.sql(f"CREATE TABLE {self.name} AS SELECT 1 a, 1 b", f"ALTER TABLE {self.name} REPLICA IDENTITY FULL")
        output = self.server.table(self.name + "_copy", create=True, mirror=True)
        route = {"input": self.capture(), "steps": [{"transform": 'rename($root, "a", "c")'}], "output": output}
        self.assertNotIn("the wrong row", self.run_route(**route))
        self.server.sql(f"UPDATE {self.name} SET b = 2")
        self.assertIn("the wrong row", self.run_route(**route))

    def test_the_json_null_of_a_new_row_does_not_apply_to_the_old_row(self):
        self.server.sql(f"CREATE TABLE {self.name} AS SELECT 1 a, NULL::jsonb j", f"ALTER TABLE {self.name} REPLICA IDENTITY FULL")
        route = {"input": self.capture(), "output": self.server.table(self.name + "_copy", create=True, mirror=True)}
        self.run_route(**route)
        self.server.sql(f"UPDATE {self.name} SET j = 'null'")
        self.run_route(**route)
        self.assertEqual(self.texts(self.name + "_copy"), [["1", "null"]])

    def test_a_declared_number_in_a_string_gives_no_warning(self):
        source = file(self.write("in.jsonl", '{"n":"007","b":"1"}\n'))
        steps = [{"types": {"n": "decimal(9,2)", "b": "boolean"}}]
        self.assertNotIn("spelling", self.run_route(input=source, steps=steps, output=self.server.table(self.name, create=True)))

    def test_signed_years_keep_their_era(self):
        row = {"d": "-0001-03-01", "t": "+10000-01-01T00:00:00Z"}
        self.assertEqual(self.write_typed(({"d": "date", "t": "timestamp"}, row), create=True), [])
        self.assertEqual(self.texts(self.name), [["0002-03-01 BC", "10000-01-01 00:00:00+00"]])


@unittest.skipIf(binlog_servers.IS_MYSQL, "the expected declarations are MariaDB's")
class MariaDb(Servers, Case):
    kind, index, blob, cast = binlog_servers.LoggingServer, 1, "BINARY(16)", "CHAR"
    formatted = {"timestamp(6) NULL": "timestamp(us)", "bit(9)": "uint64"}  # noqa: RUF012
    catalog = "SELECT column_name, column_type FROM information_schema.columns WHERE table_name = '{}' ORDER BY ordinal_position"
    sources = (
        ("decimal(9,2)", "1", "decimal(9,2)"),
        ("datetime(3)", f"'{LOCAL}'", "local_timestamp(ms)"),
        ("bigint unsigned", str(2**64 - 1), "uint64"),
        ("time(6)", "'-838:00:00'", "time"),
        ("timestamp(6) NULL", f"'{LOCAL}'", "timestamp(us) as utc"),
        ("decimal(5,0) unsigned", "1", "decimal(5,0)"),
        ("mediumint zerofill", "1", "uint32"),
        ("boolean", "1", "boolean"),
        ("year", "2026", "int16"),
        ("float", "0.1", "float"),
        ("json", "'1'", "json"),
        ("uuid", f"'{UUID}'", "uuid"),
        ("inet6", "'::1'", "string"),
        ("enum('a')", "'a'", "string"),
        ("bit(9)", "1", "binary"),
        ("binary(2)", "NULL", "binary"),
    )

    def capture(self, **options):
        return {"mysql_cdc": {"url": self.server.url(), "tables": [self.name]} | options}


class Sqlite(Tables, Case):
    kind, index, blob = databases.Sqlite, 2, "BLOB"
    catalog = "SELECT name, type FROM pragma_table_info('{}')"
    sources = (
        ("tinyint", "1000", "int64"),
        ("decimal(9,2)", "1", "double"),
        ("varchar(1)", "'abc'", "string"),
        ("blob", "NULL", "binary"),
        ("boolean", "1", "boolean"),
        ("datetime", "0", "unknown"),
    )

    def test_a_value_that_contradicts_its_column_loses_the_type(self):
        self.server.sql(f"CREATE TABLE {self.name} (n INT)", f"INSERT INTO {self.name} VALUES (1), ('x'), (x'00'), (2)")
        types = self.types_from(self.server.table(self.name, read_once=True, source_types=True))
        self.assertEqual([row["n"] for row in types], ["int64", "unknown", "binary", "int64"])


if __name__ == "__main__":
    bridge.main()
