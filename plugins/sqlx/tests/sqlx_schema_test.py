"""Tables that the sqlx output creates and extends, and the values that it converts."""

import contextlib
import json
import uuid
from decimal import Decimal

import bridge
import databases
import mysql_migration
from routes import Case, file, route


def change(row, types, dialect="postgres", table="t", operation="insert", **definition):
    """A captured change with `column_types`. The first column is the key. A type is its text, or the members of a column."""
    columns = [{"name": name} | (declared if isinstance(declared, dict) else {"type": declared}) for name, declared in types.items()]
    definition = {"dialect": dialect, "key": [columns[0]["name"]], "columns": columns} | definition
    metadata = {f"{dialect}.operation": operation, f"{dialect}.table": table, "cdc.table": table, "cdc.columns": json.dumps(definition)}
    return {"message_id": str(uuid.uuid4()), "payload": json.dumps(row), "metadata": metadata}


class Tables:
    """What holds on every database."""

    kind = None

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def create(self, columns):
        self.server.sql(f"CREATE TABLE {self.name} ({columns})")

    def rows(self, columns="*", suffix=""):
        return self.server.sql(f"SELECT {columns} FROM {self.name}{suffix} ORDER BY 1")

    def texts(self, column):
        return [str(value) for _, value in self.rows(f"id, {column}")]

    def write_rows(self, rows, **options):
        lines = [row if isinstance(row, str) else json.dumps(row) for row in rows]
        return self.send(lines, self.server.table(self.name, **options))

    def apply(self, changes, suffix="", code=0, **options):
        self.write("changes", "".join(json.dumps(message) + "\n" for message in changes))
        target = self.server.table(self.name + suffix, create=True, **options)
        return self.drain(file("changes", format="envelope"), target, code)

    def assert_rejected(self, running, *patterns):
        errors = [record["error"] for record in self.dead_letters(running)]
        self.assertEqual(len(errors), len(patterns), errors)
        for pattern in patterns:
            self.assertRegex("\n".join(errors), pattern)

    def test_records_create_and_extend_a_table(self):
        rows = [{"id": 1, "n": 7, "late": None}, {"id": 2, "n": 1.25, "late": "007", "ok": True}, {"id": 1, "n": 2**53 + 1}]
        running = self.write_rows(rows, create=True, key="id")
        self.assert_rejected(running)
        self.assertEqual(self.rows(), [(1, 2**53 + 1, None, None), (2, 1.25, "007", True)])
        self.assertEqual(self.counts(running), {})

    def test_a_value_that_may_be_encoded_fails_until_it_is_declared(self):
        self.create("id int, day text")
        steps = [{"types": {"day": "date as days"}}, {"transform": "{id: id, day: day ?? 'never'}"}]
        rows, target = ['{"id":1,"day":19000}'], self.server.table(self.name)
        self.assert_rejected(self.send(rows, target, steps=steps), r"\$\.day is either an encoded value")
        self.assertEqual(self.rows(), [])
        self.assert_rejected(self.send(rows, target, steps=[*steps, {"types": {"day": "date as days"}}]))
        self.assertEqual(self.texts("day"), ["2022-01-08"])

    def test_keys_that_differ_in_case_accents_or_spaces_stay_apart(self):
        keys = ["a", "A", "ä", "a ", "😀", "😁"]
        self.write_rows([{"id": key} for key in keys], create=True, key="id")
        self.assertCountEqual(self.texts("id AS k"), keys)

    def test_names_are_quoted_whole_and_limited_in_number(self):
        odd = "a\"b`c'); --?"
        rows = [{"id": 1, odd: 2}, {"id": 2, "x" * 300: 1}, {"id": 3, "": 1}, {"id": 4, "b": 1, "c": 1}, {"id": 5, odd: 6}]
        running = self.write_rows(rows, create=True, max_columns=3)
        self.assert_rejected(running, "is longer than", "is empty", "max_columns")
        self.assertEqual(self.rows(), [(1, 2), (5, 6)])

    def test_fields_beyond_the_limit_go_to_the_extra_column(self):
        self.write_rows([{"id": 1, "b": 2}], create=True, max_columns=2, extra_column="rest")
        self.assertRegex(self.texts("rest")[0], "{.b.: ?2}")

    def test_a_malformed_type_is_rejected(self):
        types = ["int); DROP TABLE t; --", "int DEFAULT 5", "int, b int", "varchar('a')", '"open']
        running = self.apply([change({"id": 1, "v": 1}, {"id": "integer", "v": text}) for text in [*types, "integer"]])
        self.assert_rejected(running, *["which is not a type"] * len(types))
        self.assertEqual(self.rows(), [(1, 1)])

    def test_columns_are_widened_and_never_narrowed_or_dropped(self):
        narrow = {"id": "smallint", "t": "character varying(2)", "n": "numeric(6,1)", "at": "timestamp(0) without time zone"}
        wide = {"id": "bigint", "t": "text", "n": "numeric(4,3)", "at": "timestamp without time zone"}
        old = {"id": 1, "t": "ab", "n": 12345.5, "at": "2026-01-02 03:04:05"}
        new = {"id": 2**40, "t": "x" * 300, "n": 0.125, "at": "2026-01-02 03:04:05.000006"}
        last = change({"id": 2}, {"id": "smallint"})
        self.assert_rejected(self.apply([change(old, narrow), change(new, wide), change(old, narrow), last]))
        self.assertEqual(self.rows("id, t, n"), [(1, "ab", 12345.5), (2, None, None), (2**40, new["t"], 0.125)])
        self.assertEqual(self.texts("at"), [old["at"], "None", new["at"]])

    def test_a_float_is_widened_before_it_receives_a_double(self):
        values = [(0.5, "real"), (0.1, "double precision"), (0.1 + 0.2, "double precision")]
        self.apply([change({"id": key, "f": number}, {"id": "integer", "f": declared}) for key, (number, declared) in enumerate(values)])
        self.assertEqual(self.rows(), [(0, 0.5), (1, 0.1), (2, 0.1 + 0.2)])

    def test_types_that_the_target_lacks_keep_their_values(self):
        types = {"id": "integer", "e": {"type": 'shop."Mood"', "base_type": "enum"}, "p": "pair", "n": "numeric"}
        types["d"] = {"type": "picture", "base_type": "bytea"}
        self.assert_rejected(self.apply([change({"id": 1, "e": "ok", "p": "(1,a)", "n": 10**70 + 1, "d": "AP8="}, types)]))
        [(_, mood, pair, number, picture)] = self.rows()
        self.assertEqual((mood, pair, int(number), bytes(picture)), ("ok", "(1,a)", 10**70 + 1, b"\0\xff"))

    def test_a_connect_schema_gives_the_types(self):
        price = {"field": "price", "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal", "parameters": {"scale": "2"}}
        day = {"field": "born", "type": "int32", "name": "org.apache.kafka.connect.data.Date"}
        schema = {"type": "struct", "fields": [{"field": "id", "type": "int32"}, price, day]}
        record = {"schema": schema, "payload": {"id": 1, "price": "BNI=", "born": 1}}
        self.assert_rejected(self.write_rows([record], create=True, format="debezium", key="id"))
        self.assertEqual((self.texts("price"), self.texts("born")), (["12.34"], ["1970-01-02"]))

    def test_another_key_in_the_source_is_refused(self):
        types = {"id": "integer", "part": "integer"}
        running = self.apply([change({"id": 1, "part": 1}, types), change({"id": 1, "part": 2}, types, key=["id", "part"])])
        self.assert_rejected(running, "could merge rows")
        self.assertEqual(self.rows(), [(1, 1)])

    def test_cascading_foreign_keys_of_mysql_are_created(self):
        link = {"columns": ["parent"], "table": "p", "referenced": ["id"], "on_update": "RESTRICT", "on_delete": "CASCADE"}

        def child(key, parent):
            return change({"id": key, "parent": parent}, {"id": "int", "parent": "int"}, "mysql", "c", foreign_keys=[link])

        def parent(key, operation="insert"):
            return change({"id": key, "v": 0}, {"id": "int", "v": "int"}, "mysql", "p", operation)

        changes = [child(1, None), parent(7), parent(8), child(2, 7), child(3, 8), parent(7, "delete")]
        self.apply(changes, "_${metadata:cdc.table}", mirror=True)
        self.assertEqual((self.rows(suffix="_p"), self.rows(suffix="_c")), ([(8, 0)], [(1, None), (3, 8)]))
        self.assertIn("needs that foreign key", self.apply([child(1, None)], code=1, mirror=True).text)

    def test_json_null_differs_from_null(self):
        messages = [change({"id": key, "doc": None}, {"id": "integer", "doc": "jsonb"}) for key in (1, 2)]
        messages[0]["metadata"]["cdc.json_nulls"] = '["doc"]'
        self.apply(messages)
        self.assertEqual(self.rows("id, doc IS NULL"), [(1, False), (2, True)])

    def test_date_order_reads_other_dates(self):
        self.create("id INT, born DATE")
        rows = [{"id": key, "born": text} for key, text in enumerate(["03.04.2026", "3/4/26", "2026-04-03", "04/13/2026"])]
        self.assert_rejected(self.write_rows(rows, date_order="dmy"), '"born".*date_order')
        self.assertEqual(self.texts("born"), ["2026-04-03"] * 3)


class Servers(Tables):
    datetime = "DATETIME"

    def test_an_ambiguous_date_is_rejected_or_gives_a_warning(self):
        self.create("id INT, born DATE")
        self.assertNotIn("date_order", self.write_rows([{"id": 1, "born": "2026-04-03"}]).text)
        self.assert_rejected(self.write_rows([{"id": 2, "born": "03.04.26"}]), '"born".*ISO 8601')
        self.assertRegex(self.write_rows([{"id": 2, "born": "03.04.26"}], date_order=None).text, '"born".*set date_order')

    def test_an_offset_is_converted_to_utc(self):
        self.create(f"id INT, at {self.datetime}")
        texts = ["2026-01-01T12:00:00+02:00", "2026-01-01 15:45+0545", "2025-12-31 23:00:00-11", "2026-01-01T10:00:00Z"]
        self.write_rows([{"id": 1, "at": text} for text in texts])
        self.assertEqual(self.texts("at"), ["2026-01-01 10:00:00"] * 4)

    def test_an_integer_column_takes_only_whole_numbers(self):
        self.create("n BIGINT")
        running = self.write_rows([f'{{"n":{text}}}' for text in ("3.0", "4e2", "9007199254740993.0", "1.5", '"abc"', "1e19")])
        self.assertEqual(self.rows(), [(3,), (400,), (2**53 + 1,)])
        self.assert_rejected(running, '"n".*"1.5"', '"n".*"abc"', 'out of range for the column "n"')

    def test_rounding_is_counted_or_rejected(self):
        self.create(f"n DECIMAL(5,2), f FLOAT4, at {self.datetime}(3), born DATE")
        exact = {"n": "1.2300", "f": 52.520008, "at": "2026-01-02 03:04:05.123000", "born": "2026-01-02 00:00:00"}
        rounded = [{"n": 1.234}, {"f": 16777217}, {"at": "2026-01-02 03:04:05.1234"}, {"born": "2026-01-02 03:04:05"}]
        self.assertEqual(self.counts(self.write_rows([exact, *rounded], on_rounding="warn")), {"rounded_values": 4})
        self.assert_rejected(self.write_rows([exact, *rounded]), *[f'"{name}".*would round' for name in exact])
        self.assertEqual(len(self.rows()), 6)

    def start_blocked_writer(self, row):
        [(waiting,)] = self.server.sql(self.count_of_waiting_sessions)
        target = self.server.table(self.name, create=True)
        running = self.host("--drain", r=route(self.append([json.dumps(row)], f"in{row['id']}"), target))
        self.until(lambda: self.server.sql(self.count_of_waiting_sessions) == [(waiting + 1,)])
        return running

    def test_a_writer_does_not_narrow_the_column_that_another_has_just_widened(self):
        self.create("id INT PRIMARY KEY, n INT")
        with contextlib.closing(self.server.session()) as application:
            application.cursor().execute("BEGIN")
            application.cursor().execute(f"DELETE FROM {self.name}")
            writers = [self.start_blocked_writer(row) for row in ({"id": 1, "n": 1.5}, {"id": 2, "n": 2**40})]
        self.assertEqual([writer.end() for writer in writers], [0, 0])
        self.assertEqual(self.rows(), [(1, 1.5), (2, 2**40)])
        self.assertEqual([writer.text.count("ALTER TABLE") for writer in writers], [1, 0])

    def test_widening_keeps_the_other_attributes_of_a_column(self):
        self.create("id INT, n SMALLINT NOT NULL DEFAULT 7")
        running = self.write_rows([{"id": 1, "n": 0.1}, {"id": 2}, {"id": 3, "n": None}, {"id": 4, "n": "x"}], create=True)
        self.assert_rejected(running, "null", "needs a number")
        self.assertEqual(self.rows(), [(1, Decimal("0.1")), (2, 7)])

    def migrate(self, *steps, dialect="postgres"):
        """Mirrors a row for each pair of a type and a value."""
        rows = [change({"id": key, "v": value}, {"id": "int", "v": declared}, dialect) for key, (declared, value) in enumerate(steps)]
        return self.apply(rows, mirror=True)

    def test_migration_from_char_ends_the_padding(self):
        self.migrate(("char(5)", "abcde"), ("varchar(5)", "a "), dialect="postgres" if isinstance(self, PostgreSql) else "mysql")
        self.assertEqual(self.texts("v"), ["abcde", "a "])

    def test_migration_adds_a_primary_key(self):
        types = {"id": "integer", "v": "integer"}
        update = change({"id": 1, "v": 2}, types, operation="update")
        update["metadata"]["postgres.key"] = '{"id":1}'
        self.apply([change({"id": 1, "v": 1}, types, key=[]), update], mirror=True)
        self.assertEqual(self.rows(), [(1, 2)])

    def test_an_unsigned_value_widens_the_bigint_of_a_connect_schema(self):
        schema = {"type": "struct", "fields": [{"field": "id", "type": "int64"}]}
        self.write_rows([{"schema": schema, "payload": {"id": 2**64 - 1}}], create=True, format="debezium")
        self.assertEqual(self.rows(), [(2**64 - 1,)])

    def test_a_string_is_not_respelled(self):
        rows = [{"id": 1, "ok": True}, {"id": "007"}, {"id": 2, "ok": "no"}, {"id": "3", "ok": "false"}]
        self.assert_rejected(self.write_rows(rows, create=True), '"007".*alter it to text', '"ok".*"no"')
        self.assertEqual(self.rows(), [(1, True), (3, False)])
        self.assertEqual(self.counts(self.write_rows([{"id": "007"}], create=True, on_rounding="warn")), {"rounded_values": 1})

    def test_a_missing_schema_is_created(self):
        self.assert_rejected(self.apply([change({"id": 1}, {"id": "integer"})], ".t"))
        self.assertEqual(self.rows(suffix=".t"), [(1,)])

    def test_labels_and_bits_of_mysql_are_extended(self):
        old = change({"id": 1, "e": "it's", "b": "BQ=="}, {"id": "int", "e": "enum('it''s')", "b": "bit(3)"}, "mysql")
        new = change({"id": 2, "e": "a\\", "b": "A/8="}, {"id": "int", "e": r"enum('a\\')", "b": "bit(10)"}, "mysql")
        self.assert_rejected(self.apply([old, new]))
        self.assertEqual(self.rows("id, e, b = b'0000000101', b = b'1111111111'"), [(1, "it's", 1, 0), (2, "a\\", 0, 1)])


class PostgreSql(Servers, Case):
    kind = databases.Postgres
    datetime = "TIMESTAMP"
    count_of_waiting_sessions = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"

    def test_widening_does_not_round_the_values_of_a_migration_that_it_waited_for(self):
        self.create("id INT PRIMARY KEY, n INT")
        self.server.sql(f"INSERT INTO {self.name} VALUES (1, 150)")
        with contextlib.closing(self.server.session()) as migration:
            migration.cursor().execute(f"BEGIN; ALTER TABLE {self.name} ALTER n TYPE numeric USING n / 100.0")
            writer = self.start_blocked_writer({"id": 2, "n": 2**40})
            migration.cursor().execute("COMMIT")
        self.assertEqual((writer.end(), self.rows()), (0, [(1, 1.5), (2, 2**40)]))

    def test_migration_to_another_kind_of_type_gives_a_warning(self):
        self.assertIn("is boolean, but integer in the source", self.migrate(("boolean", True), ("integer", 1)).text)

    def test_domains_are_read_as_their_base_types(self):
        self.server.sql("CREATE DOMAIN image AS bytea", "CREATE DOMAIN icon AS image", "CREATE DOMAIN timezone_name AS text")
        self.create("a image, b icon, z timezone_name, list bytea[]")
        self.write_rows([{"a": "XHg0MQ==", "b": "AP8=", "z": "", "list": ["AP8="]}])
        self.assertEqual(self.rows("a::text, b::text, z, list[1]::text"), [(r"\x5c783431", r"\x00ff", "", r"\x00ff")])

    def test_zero_dates_and_nul_characters_are_rejected_or_replaced(self):
        self.create("id INT, born DATE, t TEXT")
        rows = [{"id": 1, "born": "0000-00-00"}, {"id": 2, "t": "a\0b"}]
        self.assert_rejected(self.write_rows(rows), '"born".*zero date.*on_invalid_value', '"t".*NUL')
        self.assertEqual(self.counts(self.write_rows(rows, on_invalid_value="replace")), {"replaced_values": 2})
        self.assertEqual(self.rows(), [(1, None, None), (2, None, "a\ufffdb")])

    def test_rounding_in_money_intervals_arrays_and_ranges_is_reported(self):
        cases = [
            ("money", "-$1,234.560", 1.234),
            ("money[]", '{"$1,234.56"}', ["$1.005"]),
            ("interval", "1 year 2 mons -3 days +04:05:06.000007", "00:00:00.0000001"),
            ("interval", "1.5 years 0.1 days", "1.01 years"),
            ("interval(0)", "P1MT0.5M", "1500 ms"),
            ("interval day to second(2)", "1 02:03:04.56", "PT0.125S"),
            ("interval hour to minute", "1.5 hours", "01:02:03"),
            ("interval day", "2 weeks", "48 hours"),
            ("interval year", "24 months", "1-2"),
            ("numeric(4,1)[]", "[0:1]={1.50,NULL}", '{{1},{"1.25"}}'),
            ("real[]", "{0.1,NaN}", "{16777217}"),
            ("varchar(2)[]", '{ab , "a,"}', '{"ab "}'),
            ("timestamp[]", '{"2026-01-02 03:04:05Z"}', '{"2026-01-02 03:04:05+02"}'),
            ("daterange", "[2026-01-02,infinity)", "[2026-01-02 03:04,)"),
            ("tstzmultirange", "{[2026-01-02 03:04+02,)}", "{[2026-01-02 03:04:05.1234567,)}"),
            ("daterange[]", "{empty}", r'{"[\"2026-01-02 03:04\",)"}'),
        ]
        self.create(", ".join(f"c{number} {case[0]}" for number, case in enumerate(cases)))
        exact, rounded = ([{f"c{number}": case[index]} for number, case in enumerate(cases)] for index in (1, 2))
        self.assert_rejected(self.write_rows(exact))
        self.assertEqual(self.counts(self.write_rows(rounded, on_rounding="warn")), {"rounded_values": len(cases)})

    def test_fields_that_differ_in_case_get_their_own_columns(self):
        self.write_rows([{"a": 1}, {"A": 3, "a": 2}], create=True)
        self.assertEqual(self.rows(), [(1, None), (2, 3)])

    def test_a_long_table_name_does_not_reach_the_table_with_its_prefix(self):
        fitting = "t" * (63 - len(self.name))
        steps = [(1, fitting, "insert"), (2, fitting + "x", "insert"), (1, fitting + "x", "delete")]
        changes = [change({"id": key}, {"id": "integer"}, "postgres", table, operation) for key, table, operation in steps]
        running = self.apply(changes, "${metadata:cdc.table}")
        self.assertTrue(self.dead_letters(running))
        self.assertEqual(self.rows(suffix=fitting), [(1,)])

    def test_the_owner_of_an_append_only_table_widens_it(self):
        self.create("id INT, n INT")
        self.server.sql(f"CREATE ROLE {self.name}", f"ALTER TABLE {self.name} OWNER TO {self.name}")
        self.server.sql(f"REVOKE UPDATE, DELETE, TRUNCATE ON {self.name} FROM {self.name}")
        self.write_rows([{"id": 1, "n": 1.5}], create=True, url=self.server.url() + f"?options=-crole%3D{self.name}")
        self.assertEqual(self.rows(), [(1, 1.5)])

    def test_a_missing_privilege_fails_the_route(self):
        self.server.sql("CREATE ROLE guest")
        running = self.apply([change({"id": 1}, {"id": "integer"})], code=1, url=self.server.url() + "?options=-crole%3Dguest")
        self.assertRegex(running.text, "permission denied.*CREATE TABLE")


class MariaDb(Servers, Case):
    kind = databases.MariaDb
    count_of_waiting_sessions = mysql_migration.WAITING_SESSIONS

    def widen_during(self, clauses):
        self.create("id INT PRIMARY KEY, n INT, exact DECIMAL(20,2) DEFAULT 1.5")
        target = self.server.table(self.name, create=True)
        self.host(r=route(self.append([json.dumps({"id": 1, "n": 1})]), target))
        self.until(self.rows)
        with mysql_migration.running(self, self.server, self.name, clauses):
            self.append([json.dumps({"id": 2, "n": 2**40})])
        self.until(lambda: len(self.rows()) == 2)

    def test_widening_does_not_round_the_values_of_a_migration_that_it_waited_for(self):
        self.widen_during("DROP n, CHANGE exact n DECIMAL(20,2)")
        self.assertEqual(self.rows(), [(1, 1.5), (2, 2**40)])

    def test_widening_keeps_the_comment_of_a_migration_that_it_waited_for(self):
        self.widen_during("MODIFY n INT COMMENT 'cents'")
        self.assertRegex(self.server.sql(f"SHOW CREATE TABLE {self.name}")[0][1], "bigint.* COMMENT 'cents'")

    def test_migration_of_a_collation_keeps_keys_apart(self):
        keys = {"A": "utf8mb4_general_ci", "a": "utf8mb4_bin"}
        rows = [change({"id": key}, {"id": {"type": "varchar(5)", "collation": name}}, "mysql") for key, name in keys.items()]
        self.apply(rows, mirror=True)
        self.assertEqual(self.rows(), [("A",), ("a",)])

    def test_an_oversized_table_names_the_remedy(self):
        types = {f"c{number}": "varchar(255)" for number in range(70)}
        self.assert_rejected(self.apply([change(dict.fromkeys(types, "a"), types)]), "define the table yourself")

    def test_a_refused_table_of_the_bridge_names_the_privileges(self):
        self.create("id INT PRIMARY KEY")
        self.server.sql("CREATE USER writer", f"GRANT SELECT, INSERT ON {self.name} TO writer")
        target = self.server.table(self.name, url=self.server.url(user="writer"))
        running = self.drain(self.append([json.dumps({"id": 1})]), target, code=1, require=["exactly_once"])
        self.assertIn("(error 1142); if it exists, grant SELECT, INSERT, UPDATE and DELETE on it", running.text)

    def test_migration_to_utf8mb4(self):
        old, new = ({"type": "text", "collation": name} for name in ("latin1_swedish_ci", "utf8mb4_general_ci"))
        self.migrate((old, "ü"), (new, "😀"), dialect="mysql")
        self.assertEqual(self.texts("v"), ["ü", "😀"])

    def test_migration_of_labels(self):
        steps = [("enum('x','y')", "x"), ("enum('X','z','y')", "z"), ("enum('X','z','y')", ""), ("enum('X','z','?')", "😀")]
        self.migrate(*[({"type": text, "collation": "utf8mb4_general_ci"}, value) for text, value in steps], dialect="mysql")
        self.assertEqual(self.texts("v"), ["X", "z", "", "😀"])

    def test_migration_of_an_automatic_timestamp(self):
        self.create("id int PRIMARY KEY, v timestamp DEFAULT now() ON UPDATE now()")
        self.migrate(("timestamp(3)", "2026-01-02 03:04:05.678"), dialect="mysql")
        self.assertEqual(self.texts("v"), ["2026-01-02 03:04:05.678000"])

    def test_bits_take_booleans_numbers_and_base64(self):
        self.create("id INT, b BIT(1)")
        running = self.write_rows([{"id": key, "b": bit} for key, bit in enumerate([True, 1, "AQ==", "1", False, 2])])
        self.assertEqual(self.texts("b + 0"), ["1", "1", "1", "1", "0"])
        self.assert_rejected(running, '"b"')

    def test_a_mirror_keeps_zero_dates_and_the_largest_float(self):
        types = {"id": "int", "at": "timestamp", "f": "float"}
        self.apply([change({"id": 1, "at": "0000-00-00 00:00:00", "f": 3.4028235e38}, types, "mysql")], mirror=True)
        self.assertEqual(self.rows("at, f > 3.4e38"), [("0000-00-00 00:00:00", 1)])

    def test_numbers_and_dates_that_only_postgres_has_are_rejected_or_replaced(self):
        self.create("f DOUBLE, n DECIMAL(5,2), born DATE, at DATETIME")
        rows = [{"f": "-Infinity"}, {"n": "NaN"}, {"born": "infinity"}, {"born": "0044-03-15 BC"}, {"at": "12000-01-02 00:00:00"}]
        self.assert_rejected(self.write_rows(rows), *[f'"{name}".*cannot store.*on_invalid_value' for [name] in rows])
        self.assertEqual(self.counts(self.write_rows(rows, on_invalid_value="replace")), {"replaced_values": 5})
        self.assertEqual(self.rows(), [(None,) * 4] * 5)

    def test_a_key_that_ignores_case_merges_no_records(self):
        self.create("id VARCHAR(9) COLLATE utf8mb4_general_ci UNIQUE, v INT")
        keys = ["a", "A", "ä", "a ", "b", "b"]
        running = self.write_rows([{"id": key, "v": number} for number, key in enumerate(keys)], key="id")
        self.assert_rejected(running, *["differs only in case"] * 3)
        self.assertEqual(self.rows(), [("a", 0), ("b", 5)])

    def test_a_change_of_another_spelling_leaves_the_row_alone(self):
        self.create("id CHAR(9) COLLATE utf8mb4_general_ci PRIMARY KEY, v INT, needed INT NOT NULL")
        types = {"id": "text", "v": "integer", "needed": "integer"}
        changes = [change({"id": key, "v": 1, "needed": 1}, types) for key in ("a", "b ", "c")]
        changes += [change({"id": "A", "v": 2}, types, operation="update")]
        changes += [change({"id": key}, types, operation="delete") for key in ("A", "b ")]
        changes += [change({"id": "C", "v": 3, "needed": 1}, types, operation="update")]
        changes[-1]["metadata"]["postgres.old_row"] = '{"id":"c"}'
        self.assert_rejected(self.apply(changes, key="id"), "'needed' cannot be null")  # the update finds no row
        self.assertEqual(self.rows("id, v"), [("a", 1), ("C", 3)])

    def test_keys_are_merged_only_if_the_source_has_the_same_collation(self):
        self.create("id VARCHAR(9) COLLATE utf8mb4_general_ci PRIMARY KEY, v INT")
        for collation, errors, value in (("utf8mb4_bin", ["differs only in case"], 0), ("utf8mb4_general_ci", [], 1)):
            types = {"id": {"type": "varchar(9)", "collation": collation}, "v": "int"}
            running = self.apply([change({"id": key, "v": number}, types, "mysql") for number, key in enumerate("aA")])
            self.assert_rejected(running, *errors)
            self.assertEqual(self.rows(), [("a", value)])


class MySql(MariaDb):
    kind = databases.MySql

    def test_rounding_inside_a_document_is_counted(self):
        self.create("doc JSON")
        rows = ['{"doc":[0.1,"\\"0.12345678901234567890123"]}', '{"doc":[0.12345678901234567890123]}']
        self.assertEqual(self.counts(self.write_rows(rows, on_rounding="warn")), {"rounded_values": 1})


class Sqlite(Tables, Case):
    kind = databases.Sqlite

    def test_text_for_a_former_integer_column_is_not_changed(self):
        values = [(1, "integer"), ("007", "text"), ("1.10", "text"), ("8", "text"), ("x", "text"), ("", "text")]
        running = self.apply([change({"id": key, "v": v}, {"id": "integer", "v": declared}) for key, (v, declared) in enumerate(values)])
        self.assert_rejected(running, '"007" as a number', '"1.10" as a number')
        self.assertEqual(self.texts("v"), ["1", "8", "x", ""])

    def test_changes_by_affinity_are_counted(self):
        self.create("n NUMERIC, s STRING, born DATE, doc JSON")
        rows = [{"n": "1.50", "s": "7", "doc": "007"}, {"n": "007"}, {"s": "1e5"}, {"born": "2026.10"}, {"doc": 10**30 + 1}]
        self.assertEqual(self.counts(self.write_rows(rows, on_rounding="warn")), {"rounded_values": 4})

    def test_a_schema_is_refused(self):
        self.assertIn("SQLite has no schemas", self.apply([change({"id": 1}, {"id": "integer"})], ".t", code=1).text)

    def test_a_number_beyond_a_double_is_rejected(self):
        self.assert_rejected(self.write_rows([{"n": 1}, {"n": 10**30 + 1}], create=True), '"n".*would round.*TEXT column')


if __name__ == "__main__":
    bridge.main()
