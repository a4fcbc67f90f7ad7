"""The SQL drivers and table inputs: exact values under unusual server settings, paging, memory, TLS and PgBouncer."""

import base64
import contextlib
import json
import pathlib
import re
import struct
import subprocess
import tempfile

import bridge
import databases
from routes import WITHOUT_OPERATION, Case, file, numbers, route

POSTGRES_SETTINGS = """timezone='Asia/Kathmandu' datestyle='SQL,DMY' intervalstyle=sql_standard bytea_output=escape extra_float_digits=-3
    xmloption=document array_nulls=off default_transaction_isolation=serializable""".replace(" ", "\n")


def printed(case, source):
    output = {"stdout": {}, "steps": [WITHOUT_OPERATION]}
    routes = case.write("print.json", json.dumps({"routes": {"r": {"input": source, "output": output}}}))
    done = case.bridge("run", routes, "--drain", "--state-dir", f"state{next(case.hosts)}")
    case.assertEqual(done.returncode, 0, done.stderr)
    return done.stdout


class Pooler(databases.Sql):
    script = program = "pgbouncer"
    url, session = databases.Postgres.url, databases.Postgres.session

    def __init__(self, postgres, settings=""):
        super().__init__(f"{settings}\n[databases]\npostgres = host=127.0.0.1 port={postgres.port} user=mqb")


class Tables:
    """In SQL text, {t} is the table of the test."""

    def sql(self, *statements):
        return self.server.sql(*(statement.replace("{t}", self.name) for statement in statements))

    def table(self, **options):
        return self.server.table(self.name, **options)

    def cursor(self, column="id", **options):
        """Without a group, it starts at the first row."""
        return self.table(cursor_column=column, single_writer=True, cursor_delay="0s", resume="group" in options, **options)

    def insert(self, rows):
        self.sql("INSERT INTO {t} VALUES " + ",".join(f"({row})" for row in rows))

    def read(self, source):
        return [json.loads(line) for line in self.received(source)]

    def ids(self, source):
        return sorted(row["id"] for row in self.read(source))

    def write_row(self, **row):
        """Through a running route that reads the file `in`."""
        self.append([json.dumps(row)])
        self.until(lambda: self.sql(f"SELECT 1 FROM {{t}} WHERE id = {row['id']}"))

    def test_a_drain_reads_a_plain_table_or_view_once(self):
        self.sql("CREATE TABLE {t} (k INT NOT NULL, id INT NOT NULL, PRIMARY KEY (k, id))", "CREATE VIEW {t}_v AS SELECT k AS id FROM {t}")
        self.insert(f"{n % 2}, {n}" for n in range(2500))
        done = self.bridge("transfer", f"{self.server.url()}?table={self.name}", "d.csv", "--drain")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertCountEqual(self.lines("d.csv"), ["k,id", *(f"{n % 2},{n}" for n in range(2500))])
        running = self.host(r=route(self.server.table(self.name + "_v", read_once=True), file("out")))
        self.assertEqual(running.end(), 0, running.text)
        self.assertCountEqual(self.lines(), ['{"id":0}', '{"id":1}'] * 1250)

    def test_a_column_is_used_as_soon_as_it_is_added(self):
        self.sql("CREATE TABLE {t} (id INT)")
        self.host(r=route(self.append([]), self.table(on_unknown_field="warn"), reconnect_interval="50ms"))
        self.write_row(id=1, v=1)
        self.write_row(id=2, v=2)
        self.sql("ALTER TABLE {t} ADD v INT")
        self.write_row(id=3, v=3)
        self.assertEqual(self.sql("SELECT v FROM {t} WHERE id = 3"), [(3,)])


class PostgresTables(Tables):
    def test_a_row_after_alter_table_is_stored_in_full(self):
        query = "INSERT INTO {table} VALUES (${payload:id}, ${payload:at}, ${payload:n}, ${payload:b})"
        ways = (({}, "XHg0MQ=="), ({"bulk_copy": True}, "XHg0MQ=="), ({"insert_query": query}, r"\x41"))
        for options, encoded in ways:
            self.sql("DROP TABLE IF EXISTS {t}", "CREATE TABLE {t} (id INT, at DATE, n REAL, b TEXT)")
            self.write("in", "")
            running = self.host(r=route(file("in"), self.table(**options)))
            self.write_row(id=1, at="2026-01-01", n=1, b="")
            self.sql("ALTER TABLE {t} ALTER at TYPE timestamptz, ALTER n TYPE float8")
            self.write_row(id=2, at="2026-01-01T12:34:56Z", n=0.123456789012, b="")
            self.assertEqual(self.sql("SELECT id FROM {t} WHERE at = '2026-01-01T12:34:56Z' AND n = 0.123456789012"), [(2,)])
            self.sql("ALTER TABLE {t} ALTER b TYPE bytea USING NULL")
            self.write_row(id=3, at=None, n=None, b=encoded)
            self.assertEqual(self.sql("SELECT encode(b, 'hex') FROM {t} WHERE id = 3"), [("5c783431",)])
            self.stop(running)

    def test_the_defaults_of_the_server_change_no_value(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, i INTERVAL, x XML, a TEXT[], f FLOAT8, at TIMESTAMPTZ, b BYTEA)")
        row = {"id": 1, "i": "-1 days -02:00:00", "x": "text", "a": "{NULL}", "f": 0.1 + 0.2, "at": "2026-03-04T01:00:00Z", "b": "AP8="}
        self.send([json.dumps(row)], self.table())
        self.assertEqual(self.sql("SELECT a[1], extract(epoch FROM i) FROM {t}"), [(None, -26 * 3600)])
        self.assertEqual(self.read(self.cursor()), [row])
        server_style = self.cursor(portable_values=False)
        self.assertEqual(self.read(server_style), [row | {"i": "-1 2:00:00"}])
        self.sql("CREATE TABLE {t}c (LIKE {t})")
        self.assertIn("sql_standard", self.drain(server_style, self.server.table(self.name + "c", portable_values=False)).text)
        self.assertEqual(self.sql("SELECT extract(epoch FROM i) FROM {t}c"), [(-26 * 3600,)])

    def test_an_interval_is_read_as_every_server_understands_it(self):
        self.sql("CREATE TABLE {t} AS SELECT interval '-1 day -2 hours' AS i")
        self.assertEqual(printed(self, self.table(read_once=True)), '{"i":"-1 days -02:00:00"}\n')

    def test_an_input_warns_of_a_json_null(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, j JSONB)")
        for row, warns in (("1, NULL", False), ("2, 'null'", True)):
            self.insert([row])
            self.assertEqual("JSON null" in self.drain(self.cursor(), None).text, warns)

    def test_domains_are_written_as_their_base_type(self):
        self.sql("CREATE DOMAIN {t}_1 AS bytea", "CREATE DOMAIN {t}_2 AS {t}_1", "CREATE TABLE {t} (a {t}_1, b {t}_2)")
        for copies in (False, True):
            self.send([json.dumps({"a": text, "b": text}) for text in ("AP8=", "XHg0MQ==")], self.table(bulk_copy=copies))
            stored = self.sql("DELETE FROM {t} RETURNING encode(a, 'hex'), encode(b, 'hex')")
            self.assertEqual(stored, [("00ff", "00ff"), ("5c783431", "5c783431")])


class PostgreSql(PostgresTables, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres(POSTGRES_SETTINGS))

    def test_a_run_of_wide_rows_takes_bounded_memory(self):
        self.sql(
            "CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT COMPRESSION lz4)",
            "INSERT INTO {t} SELECT n, repeat('x', CASE WHEN n > 1400 THEN 1000000 ELSE 1 END) FROM generate_series(1, 1550) n",
        )
        for source in (self.cursor(), self.table(delete_after_read=True)):
            running = self.host(r=route(source, None, batch_size=2048))
            self.until(lambda running=running: self.status(running).get("received") == 1550)
            peak = re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())
            is_sanitized = re.search("lib[at]san", pathlib.Path(f"/proc/{running.process.pid}/maps").read_text())
            self.stop(running)
            if not is_sanitized:
                self.assertLess(int(peak[1]), 150 << 10)

    def test_a_page_that_is_cut_short_keeps_all_ties(self):
        self.sql("CREATE TABLE {t} AS SELECT n / 2 AS id, round(n / 6, n % 3) AS tie, repeat('x', 1000000) FROM generate_series(0, 13) n")
        self.assertEqual(self.ids(self.cursor("tie")), [n // 2 for n in range(14)])

    def test_reading_once_continues_after_a_lost_connection(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "INSERT INTO {t} SELECT generate_series(1, 3000)")
        source = self.table(read_once=True) | {"steps": [{"limiter": {"messages_per_second": 2000}}]}
        running = self.host(r=route(source, file("out"), batch_size=50))
        self.until(self.lines)
        self.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'mqbridge'")
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.lines(), [f'{{"id":{n}}}' for n in range(1, 3001)], most_repeats=1000)


class Money(Case):
    @classmethod
    def setUpClass(cls):
        locales = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(dir="/tmp")))
        locales.chmod(0o755)  # the server has a user of its own
        for name in ("de_DE", "is_IS"):
            subprocess.run(["localedef", "-i", name, "-f", "ISO-8859-15", locales / name], check=True, umask=0o022)
        server = databases.Postgres()
        server.environ["LOCPATH"] = f"{locales}:/usr/lib/locale"
        cls.server = cls.enterClassContext(server)

    def table(self, locale, **options):
        self.server.sql(f"ALTER USER mqb SET lc_monetary = '{locale}'", f"CREATE TABLE IF NOT EXISTS {self.name} (m MONEY PRIMARY KEY)")
        return self.server.table(self.name, **options)

    def test_an_amount_is_kept_under_a_decimal_comma(self):
        self.drain(file(self.write("in", '{"m":12.34}\n')), self.table("de_DE"))
        self.assertEqual(self.server.sql(f"SELECT m::numeric::text FROM {self.name}"), [("12.34",)])
        capture = {"postgres_cdc": {"url": self.server.url(), "tables": [self.name]}}
        for source in (self.table("de_DE", read_once=True), capture):
            self.assertEqual(printed(self, source), '{"m":"$12.34"}\n')

    def test_a_currency_without_two_decimals_keeps_its_locale(self):
        self.drain(file(self.write("in", '{"m":12}\n')), self.table("is_IS"))
        self.assertEqual(self.server.sql(f"SELECT m::numeric::text FROM {self.name}"), [("12",)])

    def test_a_capture_and_a_mirror_keep_an_amount_without_two_decimals(self):
        mirror = self.table("is_IS", mirror=True)
        self.server.sql(f"CREATE PUBLICATION {self.name} FOR TABLE {self.name}")
        self.send(['{"m":1234}'], mirror)
        options = {"url": self.server.url(), "publication": self.name, "consume": "snapshot", "column_types": True}
        self.assertEqual(self.received({"postgres_cdc": options}), ['{"m":"1.234 kr"}'])
        self.drain({"postgres_cdc": options}, self.server.table("amounts", mirror=True, create=True))
        self.assertEqual(self.server.sql("SELECT m::numeric::text FROM amounts"), [("1234",)])
        log = self.drain({"postgres_cdc": options | {"format": "debezium"}}, file("events"), 1).text
        self.assertIn(f"would misplace the point in {self.name}.m", log)

    def test_a_fraction_is_refused_in_a_currency_without_decimals(self):
        running = self.send(['{"m":12.34}', '{"m":"$12.34"}'], self.table("is_IS"))
        self.assertEqual(len(self.dead_letters(running)), 2)

    def test_a_fraction_is_also_refused_in_an_array_literal(self):
        self.server.sql(f"CREATE TABLE {self.name} (m MONEY[])")
        running = self.send(['{"m":"{1,12.34}"}', '{"m":"{12,NULL,1.234 kr}"}'], self.table("is_IS"))
        self.assertEqual(len(self.dead_letters(running)), 1)
        self.assertEqual(self.server.sql(f"SELECT m::numeric[]::text FROM {self.name}"), [("{12,NULL,1234}",)])

    def test_a_decimal_comma_gives_a_warning_without_portable_values(self):
        self.assertIn("can store 12.34 as 1234", self.send(['{"m":12.34}'], self.table("de_DE", portable_values=False)).text)


class PgBouncer(PostgresTables, Case):
    """The pool has three sessions, and gives each transaction the next one."""

    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(databases.Postgres(POSTGRES_SETTINGS))
        cls.server = cls.enterClassContext(Pooler(cls.postgres, "default_pool_size = 3"))

    def setUp(self):
        super().setUp()
        self.states = self.session_states()

    def session_states(self):
        query = """BEGIN; SELECT (SELECT count(*) FROM pg_prepared_statements), array_agg(name || setting ORDER BY name) FROM pg_settings"""
        with contextlib.ExitStack() as stack:
            cursors = [stack.enter_context(contextlib.closing(self.server.session())).cursor() for _ in range(3)]
            states = []
            for cursor in cursors:
                cursor.execute(query + " WHERE name <> 'application_name'")
                states.append(cursor.fetchall())
            for cursor in cursors:
                cursor.execute("COMMIT")
            return states

    def test_each_route_writes_to_its_own_table(self):
        tables = {f"{self.name}_{n}": list(range(1000 * n, 1000 * n + 200)) for n in range(3)}
        routes = {}
        for number, (name, ids) in enumerate(tables.items()):
            self.sql(f"CREATE TABLE {name} (id INT CHECK (id >= 0))")
            source = self.append([json.dumps({"id": n}) for n in [*ids[:50], -1, *ids[50:]]], name)
            routes[name] = route(source, self.server.table(name, bulk_copy=number == 0), batch_size=7)
        running = self.host("--drain", **routes)
        self.assertEqual((running.end(), len(self.dead_letters(running))), (3, 3), running.text)
        self.assertEqual({name: [n for (n,) in self.sql(f"SELECT id FROM {name} ORDER BY 1")] for name in tables}, tables)
        self.assertEqual(self.session_states(), self.states)

    def test_inputs_lookups_and_stores_leave_nothing_in_the_pool(self):
        source, target = self.prepare()
        deduplication = {
            "deduplication": {"store": f"{self.server.url()}/{self.name}_seen", "key": "${message:payload}", "ttl": "600s"}
        }
        for _ in range(2):
            self.drain(self.append(numbers(50)) | {"steps": [deduplication]}, target)
        cursor = self.table(cursor_column="id", group="c")
        self.assertEqual((self.ids(cursor), self.ids(cursor)), (list(range(1, 51)), []))
        lookup = {"lookup": {"into": "row", "from": self.table(lookup_query="SELECT payload FROM {table} WHERE id = ${payload:id}")}}
        self.send(['{"id":1}'], file("out") | {"steps": [lookup]})
        self.assertEqual(self.lines(), ['{"id":1,"row":{"payload":"MA=="}}'])
        self.assertEqual(self.received(source), numbers(50))
        self.assertEqual(self.session_states(), self.states)

    def test_a_timeout_ends_only_the_transaction_of_the_route(self):
        self.sql("CREATE TABLE {t} (id INT)")
        with contextlib.closing(self.server.session()) as other:
            other.cursor().execute(f"BEGIN; LOCK {self.name} IN SHARE MODE")
            running = self.host("--drain", r=route(self.append(['{"id":1}']), self.table(request_timeout="1s")))
            self.until(lambda: "terminating connection due to administrator command" in self.postgres.log())
            other.cursor().execute("COMMIT")
        self.assertEqual((running.end(), self.sql("SELECT * FROM {t}")), (0, [(1,)]))

    def test_a_capture_names_the_pooler(self):
        for pooler in (self.server, self.enterContext(Pooler(self.postgres, "ignore_startup_parameters = replication"))):
            source = {"postgres_cdc": {"url": pooler.url(), "publication": self.name, "create_publication": True}}
            self.addCleanup(self.sql, "DROP PUBLICATION IF EXISTS {t}")
            self.assertIn("a pooler, such as PgBouncer", self.drain(source, None, code=1).text)
        self.assertEqual((self.sql("SELECT * FROM pg_replication_slots"), self.session_states()), ([], self.states))


class MariaDb(Tables, Case):
    kind, modes = databases.MariaDb, ",EMPTY_STRING_IS_NULL"

    @classmethod
    def setUpClass(cls):
        settings = "--default-time-zone=+05:45 --sql-mode=ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH" + cls.modes
        cls.server = cls.enterClassContext(cls.kind(settings, is_secure=True))

    @contextlib.contextmanager
    def server_defaults(self, **settings):
        with contextlib.closing(self.server.session()) as session:
            session.cursor().execute("SET " + ", ".join(f"GLOBAL {name} = {setting}" for name, setting in settings.items()))
            try:
                yield
            finally:
                session.cursor().execute("SET " + ", ".join(f"GLOBAL {name} = DEFAULT" for name in settings))

    def test_the_defaults_of_the_server_change_no_value(self):
        self.sql("CREATE TABLE {t} (id INT AUTO_INCREMENT PRIMARY KEY, v CHAR(9))")
        rows = [{"id": 0, "v": "unknown"}, {"id": 1, "v": ""}]
        with self.server_defaults(sql_select_limit=1, sql_safe_updates=1, completion_type=2):
            self.send(map(json.dumps, rows), self.table(key="id"))
            self.assertEqual(self.read(self.cursor()), rows)
            self.assertEqual(self.read(self.cursor(portable_values=False)), [row | {"v": row["v"].ljust(9)} for row in rows])
        self.assertIn("trailing spaces", self.drain(self.cursor(portable_values=False), None).text)
        self.assertEqual(self.sql("SELECT id, length(rtrim(v)) FROM {t} WHERE v IS NOT NULL")[0], (0, 7))

    def test_a_query_of_the_route_keeps_the_modes_of_the_server(self):
        self.sql("CREATE TABLE {t} (id INT AUTO_INCREMENT PRIMARY KEY, v INT)")
        self.send(["7", "8"], self.table(insert_query='INSERT INTO {table} ("id", "v") VALUES (0, ${message:payload})'))
        self.assertEqual(self.sql("SELECT * FROM {t}"), [(1, 7), (2, 8)])

    def test_floats_bits_and_invisible_columns_are_read(self):
        self.sql(
            "CREATE TABLE {t} (id INT AUTO_INCREMENT PRIMARY KEY INVISIBLE, f FLOAT, b BIT(1), n BIT(10), d DOUBLE, t TIME(1))",
            "INSERT INTO {t} VALUES (1234567, 1, 1023, 0.30000000000000004, '-00:00:00.1'), (52.520008, 0, 5, -1e300, '838:59:59')",
        )
        expected = [
            {"id": 1, "f": 1234567, "b": True, "n": 1023, "d": 0.1 + 0.2, "t": "-00:00:00.1"},
            {"id": 2, "f": 52.520008, "b": False, "n": 5, "d": -1e300, "t": "838:59:59.0"},
        ]
        self.assertIn("set `bits: number`", self.drain(self.cursor(bits="base64"), file("out")).text)
        self.assertEqual(json.loads(self.lines()[0])["b"], "AQ==")
        for source in (self.cursor(), self.table(read_once=True), self.table(delete_after_read=True)):
            self.assertEqual(self.read(source), expected)

    def test_a_vector_and_the_columns_after_it_are_read(self):
        if not self.sql("SELECT version()")[0][0].startswith("9."):
            self.skipTest("does not apply: this server has no VECTOR type")
        self.sql("CREATE TABLE {t} (v VECTOR(2), id INT PRIMARY KEY)")
        self.insert(f"TO_VECTOR('[{n},2.5]'), {n}" for n in range(5000))
        expected = [{"v": base64.b64encode(struct.pack("<2f", n, 2.5)).decode(), "id": n} for n in range(5000)]
        self.assertEqual(self.read(self.table(select_query="SELECT * FROM {table} WHERE id = 0", delete_after_read=True)), expected[:1])
        self.assertEqual(self.read(self.cursor()), expected[1:])

    def test_message_ids_and_saved_cursors_are_those_of_the_last_release(self):
        self.name = "released"
        self.sql("CREATE TABLE {t} (k ENUM('web','app'), id INT, f FLOAT, b BIT(1), h INT INVISIBLE, PRIMARY KEY (id, k))")
        self.insert(["'web', 1, 1234567, 1", "'app', 2, 1e10, 0"])
        sources = (self.cursor(group="c"), self.table(delete_after_read=True))
        ids = [message["message_id"] for source in sources for message in self.received(source, "envelope_json")]
        saved = self.sql("SELECT saved_position FROM mqb_cursors_released")
        self.assertEqual(json.loads(saved[0][0])["value"], 'row:["int:2","text:app"]')
        self.assertEqual(ids[:2], ["8f1e47a1-9a63-7ace-94ff-084e085f421a", "970d5796-ef3f-1862-7007-b970f68d8a18"])
        self.assertEqual(ids[2:], ["86827323-fe98-34e0-1692-7bdd7c241cf7", "8aea61ff-a59d-6a07-ae33-b070d4d13a2c"])

    def test_pages_follow_the_order_of_each_type_of_key(self):
        keys = {
            "ENUM('web','it''s','1','😀','app')": ["'web'", "'it''s'", "'1'", "'😀'", "'app'"],
            "SET('z','a')": ["0", "'z'", "'a'", "'z,a'"],
            "BIT(10)": ["1", "49", "600"],
            "FLOAT": ["0.1", "0.7", "1234567", "1234568"],
            "VARBINARY(2000)": [f"CONCAT(REPEAT('x', 1500), {n})" for n in range(3)],
            "DECIMAL(30)": [str(10**25 + n) for n in range(3)],
        }
        for declared, values in keys.items():
            with self.subTest(declared):
                self.sql("DROP TABLE IF EXISTS {t}", f"CREATE TABLE {{t}} (k {declared}, id INT, ts INT, PRIMARY KEY (k, id))")
                self.insert(f"{values[n % len(values)]}, {n}, 7" for n in range(110))
                for source in (self.cursor("ts"), self.cursor("k"), self.table(read_once=True)):
                    self.assertEqual(self.ids(source), list(range(110)), source)

    def connect(self, parameters, server=None):
        url = (server or self.server).url() + parameters.replace("DIR", str(self.server.folder))
        done = self.check({"static": "x"}, self.table(url=url, lookup_query="SELECT ${payload:n}"), "--connect")
        return done.stdout + done.stderr if done.returncode else "connected"

    def test_the_tls_modes_are_those_of_mysql(self):
        """The certificate is not for the address 127.0.0.1."""
        outcomes = {
            "?ssl-mode=VERIFY_CA&ssl-ca=DIR/ca.pem": "^connected",
            "": "^connected",
            "?charset=utf8mb4&ssl-mode=required": "^connected",
            "?ssl-mode=VERIFY_CA&ssl-ca=DIR/stranger.pem": "error 2026",
            "?ssl-mode=VERIFY_CA": "error 2026",
            "?ssl-mode=VERIFY_IDENTITY&ssl-ca=DIR/ca.pem": "error 2026",
            "?ssl-mode=disabled": "set ssl-mode=required",
        }
        with self.server_defaults(require_secure_transport=1):
            for parameters, outcome in outcomes.items():
                self.assertRegex(self.connect(parameters), outcome, parameters)

    def test_a_ca_file_without_a_mode_connects_with_a_warning(self):
        self.sql("CREATE TABLE {t} (id INT)")
        target = self.table(url=f"{self.server.url()}?ssl-ca={self.server.folder}/stranger.pem")
        self.assertIn("ssl-ca has no effect", self.send(['{"id":1}'], target).text)

    def test_an_insert_query_warns_of_a_zero_that_may_be_renumbered(self):
        self.sql("CREATE TABLE {t} (id INT AUTO_INCREMENT PRIMARY KEY, paid INT)")
        for column in ("id", "paid"):
            running = self.send(['{"n":0}'], self.table(insert_query=f"INSERT INTO {{table}} ({column}) VALUES (${{payload:n}})"))
            self.assertEqual("AUTO_INCREMENT" in running.text, column == "id")

    def test_required_tls_sends_no_login_to_a_server_without_it(self):
        with databases.MariaDb("--skip-ssl --general-log --log-output=TABLE") as plain:
            for parameters in ("?ssl-mode=required", "?ssl-mode=verify_ca&ssl-ca=DIR/ca.pem"):
                self.assertIn("does not support TLS", self.connect(parameters, plain))
            logins = "SELECT count(*) FROM mysql.general_log WHERE command_type = 'Connect' AND argument LIKE '%TCP/IP'"
            self.assertEqual(plain.sql(logins), [(1,)])


class MySql(MariaDb):
    kind, modes = databases.MySql, ""
    test_required_tls_sends_no_login_to_a_server_without_it = None


class Sqlite(Tables, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Sqlite())

    def test_a_null_in_the_primary_key_skips_no_row(self):
        self.sql("CREATE TABLE {t} (k TEXT, id INT, ts INT, PRIMARY KEY (k, id))")
        self.insert(f"{n % 2 or 'NULL'}, {n}, 7" for n in range(100))
        self.assertEqual(self.ids(self.cursor("ts")), list(range(100)))


class Redaction(Case):
    def test_a_user_name_stays_in_errors_and_a_password_does_not(self):
        server = self.enterContext(databases.Postgres())
        for login, shown in ("capture", "capture"), ("capture:capture", "***"):
            source = {"postgres": {"url": f"postgres://{login}@127.0.0.1:{server.port}/postgres", "table": "t", "read_once": True}}
            routes = self.write("routes.json", json.dumps({"routes": {"r": route(source, file("out"))}}))
            done = self.bridge("check", "--connect", routes)
            self.assertIn(f'user "{shown}"', done.stdout + done.stderr)


if __name__ == "__main__":
    bridge.main()
