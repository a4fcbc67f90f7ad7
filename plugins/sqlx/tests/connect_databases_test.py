"""Routes that mqbridge-connect-import writes for Debezium and JDBC connectors, on real databases."""

import concurrent.futures
import contextlib
import datetime
import decimal
import itertools
import json
import pathlib
import subprocess
import threading

import bridge
import confluent_kafka
import databases
import debezium
import debezium_workload
import servers
from connect_importing import STRINGS
from routes import Case, file, route

JDBC_SOURCE = {"connector.class": "io.confluent.connect.jdbc.JdbcSourceConnector", "mode": "incrementing", "incrementing.column.name": "id"}
JDBC_SINK = {"connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector"}
DEBEZIUM_SINK = {"connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector"}
POSTGRES = {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "database.user": "mqb", "database.dbname": "postgres"}
MYSQL = {"connector.class": "io.debezium.connector.mysql.MySqlConnector", "database.user": "root"}


def struct(**values):
    fields = [{"type": "int32" if isinstance(value, int) else "string", "optional": True, "field": name} for name, value in values.items()]
    return json.dumps({"schema": {"type": "struct", "fields": fields}, "payload": values})


class DatabaseCase(Case):
    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(databases.Postgres())
        cls.mariadb = cls.enterClassContext(databases.MariaDb(debezium_workload.MARIADB_OPTIONS))


class Rows(DatabaseCase):
    def assert_encodings(self, server, cases, **options):
        """Each case has an SQL type and value, and Connect's type and value."""
        columns = ", ".join(f"c{index} {case[0]}" for index, case in enumerate(cases))
        server.sql(f"CREATE TABLE {self.name} ({columns})", f"INSERT INTO {self.name} VALUES ({', '.join(case[1] for case in cases)})")
        [record] = map(json.loads, self.received(server.table(self.name, read_once=True, connect_record="with_schema", **options)))
        types = [field.get("name", field["type"]).split(".")[-1] for field in record["schema"]["fields"]]
        self.assertEqual(list(zip(types, record["payload"].values(), strict=True)), [case[2:] for case in cases if case[2:]])
        self.assertEqual(record["schema"]["name"], self.name)

    common = (
        ("smallint", "1", "int16", 1),
        ("bigint", "NULL", "int64", None),
        ("decimal(10,2)", "12.34", "Decimal", "BNI="),
        ("date", "'2024-01-02'", "Date", 19724),
        ("time(3)", "'00:00:01.5'", "Time", 1500),
        ("json", "'[1]'", "string", "[1]"),
    )

    def test_postgres_values_get_connects_types(self):
        self.assert_encodings(
            self.postgres,
            [
                *self.common,
                ("timestamptz", "'1970-01-01 01:00:02.0039+01'", "Timestamp", 2003),
                ("boolean", "true", "boolean", True),
                ("bytea", "'abc'", "bytes", "YWJj"),
                ("int[]", "'{1}'"),
                ("real", "1.5", "float", 1.5),
            ],
        )

    def test_mysql_values_get_connects_types(self):
        self.assert_encodings(
            self.mariadb,
            [
                *self.common,
                ("datetime", "'1970-01-01 00:00:02'", "Timestamp", 2000),
                ("boolean", "true", "int8", 1),
                ("int unsigned", "4294967295", "int64", 2**32 - 1),
                ("year", "1971", "Date", 365),
                ("bit", "1", "int8", 1),
            ],
            numeric_mapping="best_fit",
        )

    def test_sqlite_values_get_connects_types(self):
        self.assert_encodings(
            self.enterContext(databases.Sqlite()),
            [
                ("INTEGER", "7", "int64", 7),
                ("VARCHAR(9)", "'a'", "string", "a"),
                ("REAL", "1.5", "double", 1.5),
                ("TIMESTAMP", "'1970-01-01 00:00:02'", "Timestamp", 2000),
            ],
        )

    def test_best_fit_chooses_the_narrowest_type(self):
        widths = {2: 8, 3: 16, 4: 16, 5: 32, 9: 32, 10: 64, 18: 64}
        cases = [(f"numeric({digits})", "7", f"int{bits}", 7) for digits, bits in widths.items()]
        cases += [("numeric(19)", "7", "Decimal", "Bw=="), ("numeric(4,2)", "1.25", "double", 1.25)]
        self.assert_encodings(self.postgres, cases, numeric_mapping="best_fit")

    def test_lost_microseconds_are_counted_with_one_warning_for_each_column(self):
        row = "('2024-01-02 03:04:05.000001', '03:04:05.1234', '2024-01-02 03:04:05.123', '1.23456')"
        for server, timestamp in ((self.postgres, "timestamptz"), (self.mariadb, "datetime(6)")):
            server.sql(f"CREATE TABLE {self.name} (a {timestamp}, b time(6), c {timestamp}, d text)")
            server.sql(f"INSERT INTO {self.name} VALUES {row}, {row}")
            ended = self.drain(server.table(self.name, read_once=True, connect_record="without_schema"), file("out"))
            self.assertEqual((ended.text.count("loses its microseconds"), self.counts(ended).get("times_truncated")), (2, 4))

    def test_a_value_that_would_change_stops_the_route(self):
        for server, value in ((self.postgres, "1.5::numeric"), (self.mariadb, "CAST(18446744073709551615 AS UNSIGNED)")):
            server.sql(f"CREATE TABLE {self.name} AS SELECT 1 AS id, {value} AS amount")
            ended = self.drain(server.table(self.name, cursor_column="id", connect_record="without_schema"), file("out"), code=1)
            self.assertRegex(ended.text, "amount. does not fit its Connect type")
            self.assertEqual(self.lines(), [])

    def test_each_pass_reads_the_current_rows_and_columns(self):
        for table, key in (("keyed", "PRIMARY KEY"), ("keyless", "")):
            self.postgres.sql(f"CREATE TABLE {table} (id int {key})", f"INSERT INTO {table} VALUES (1)")
            source = self.postgres.table(table, read_once=True, reread_interval="50ms", connect_record="without_schema")
            self.assertEqual(self.received(source), ['{"id":1}'], "a drain makes one pass")
            running = self.host(r=route(source, file(table)))
            self.until(lambda table=table: self.lines(table).count('{"id":1}') > 1)
            self.postgres.sql(f"ALTER TABLE {table} ADD day date DEFAULT '1970-01-03'")
            self.until(lambda table=table: '{"id":1,"day":2}' in self.lines(table))
            self.stop(running)


class ImportCase(DatabaseCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.kafka = cls.enterClassContext(servers.Kafka.shared())
        cls.jdbc = {"connection.url": f"jdbc:postgresql://127.0.0.1:{cls.postgres.port}/postgres?user=mqb"}

    def translate(self, config):
        settings = debezium.converters(True) | {"bootstrap.servers": self.kafka.url()}
        worker = self.write("worker.properties", "".join(f"{key}={value}\n" for key, value in settings.items()))
        connector = self.write("connector.json", json.dumps({"name": self.name} | config))
        program = pathlib.Path(bridge.BINARY).with_name("mqbridge-connect-import")
        return subprocess.run([program, connector, "--worker", worker], capture_output=True, text=True, check=False)

    def imported(self, config):
        done = self.translate(config)
        self.assertEqual(done.returncode, 0, done.stderr)
        return self.write(f"routes{next(self.hosts)}.yaml", done.stdout)

    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def produce(self, topic, *records):
        self.prepare(topic, self.kafka)
        producer = confluent_kafka.Producer({"bootstrap.servers": self.kafka.url()})
        for key, value in records:
            producer.produce(topic, value, key, partition=0)
        self.assertEqual(producer.flush(60), 0)


class Imported(ImportCase):
    def capture(self, server):
        return {"database.hostname": "127.0.0.1", "database.port": str(server.port), "topic.prefix": self.name} | debezium.converters(False)

    def operations(self):
        return {
            topic.split(".", 1)[1]: [item["value"] and json.loads(item["value"])["op"] for item in items]
            for topic, items in debezium.records(self.kafka, self.name).items()
        }

    def test_a_slot_of_another_decoder_is_continued_in_a_copy_with_the_matching_tables(self):
        tables = ("order_a", "preorder_a")
        self.postgres.sql(
            "CREATE SCHEMA shop",
            *(f"CREATE TABLE shop.{table} (id int PRIMARY KEY)" for table in tables),
            "CREATE PUBLICATION dbz_publication FOR TABLES IN SCHEMA shop",
            "SELECT pg_create_logical_replication_slot('debezium', 'test_decoding')",
            *(f"INSERT INTO shop.{table} VALUES (1); DELETE FROM shop.{table}" for table in tables),
            "SELECT pg_logical_emit_message(true, 'p', 'x')",
            "SELECT pg_copy_logical_replication_slot('debezium', 'debezium_pgoutput', false, 'pgoutput')",
        )
        patterns = {"table.include.list": r"shop\.ORDER_.*", "schema.exclude.list": "audit"}
        self.succeed("run", self.imported(POSTGRES | self.capture(self.postgres) | patterns), "--drain")
        self.assertEqual(self.operations(), {"shop.order_a": ["c", "d", None], "message": ["m"]})

    def test_a_mysql_capture_starts_at_the_given_gtids(self):
        self.mariadb.sql("CREATE TABLE kept (id int PRIMARY KEY)", "CREATE TABLE hidden (id int)", "INSERT INTO kept VALUES (1)")
        [(gtids,)] = self.mariadb.sql("SELECT @@gtid_binlog_pos")
        self.mariadb.sql("INSERT INTO hidden VALUES (1)", "DELETE FROM kept")
        self.write(".env", f"{self.name.upper()}_GTIDS={gtids}\n")
        config = {
            "database.include.list": "mqb",
            "table.exclude.list": "mqb.hidden",
            "tombstones.on.delete": "false",
            "database.ssl.mode": "disabled",
        }
        self.succeed("run", self.imported(MYSQL | self.capture(self.mariadb) | config), "--drain")
        self.assertEqual(self.operations(), {"mqb.kept": ["d"]})

    def test_without_a_list_all_mysql_databases_but_the_servers_own_are_captured(self):
        self.mariadb.sql("CREATE DATABASE early", "CREATE TABLE early.a (id int PRIMARY KEY)", "INSERT INTO early.a VALUES (1)")
        routes = self.imported(MYSQL | self.capture(self.mariadb) | {"database.exclude.list": "mqb"})
        routes.write_text("".join(line for line in routes.read_text().splitlines(True) if "start_gtids:" not in line))
        self.succeed("run", routes, "--drain")
        self.mariadb.sql("CREATE DATABASE late")
        for table in ("late.b", "mysql.b"):
            self.mariadb.sql(f"CREATE TABLE {table} (id int PRIMARY KEY)", f"INSERT INTO {table} VALUES (1)")
        self.succeed("run", routes, "--drain")
        operations = self.operations()
        self.assertEqual((sorted(operations), operations["early.a"]), (["early.a", "late.b"], ["r"]))
        self.assertIn("c", operations["late.b"])

    def test_a_jdbc_source_continues_at_an_offset_and_a_sink_inserts_its_records(self):
        self.postgres.sql(
            "CREATE SCHEMA sales",
            "CREATE TABLE sales.sold (id serial PRIMARY KEY, price numeric(6,2), at timestamp)",
            "INSERT INTO sales.sold (price, at) VALUES (1, '2024-01-01'), (12.34, '2024-01-03')",
            "CREATE TABLE sold_copy (number serial PRIMARY KEY, price numeric, at timestamp)",
        )
        source = JDBC_SOURCE | {"connection.url": self.jdbc["connection.url"] + "&currentSchema=sales", "table.whitelist": "sold"}
        source |= {"topic.prefix": self.name + ".", "timestamp.column.name": "at"}
        for mode, position in (("incrementing", "1"), ("timestamp+incrementing", "text:2024-01-02 00:00:00")):
            routes = self.imported(source | {"mode": mode})
            self.succeed("checkpoint", "set", self.name, routes, "--to", position)
            self.succeed("run", routes, "--drain")
        topic = self.name + ".sold"
        self.assertEqual([record["key"] for record in debezium.records(self.kafka, self.name)[topic]], [None, None])
        sink = {"topics": topic, "table.name.format": "sold_copy", "fields.whitelist": "price,at"}
        self.succeed("run", self.imported(JDBC_SINK | self.jdbc | sink), "--drain")
        self.assertEqual(
            self.postgres.sql("SELECT price, at::date FROM sold_copy"), [(decimal.Decimal("12.34"), datetime.date(2024, 1, 3))] * 2
        )

    def test_a_sink_fills_the_key_column_from_the_record_key_in_a_table_for_each_topic(self):
        topics = [self.name + "-A", self.name + "-B"]
        for topic in topics:
            self.produce(topic, ("7", struct(n=1)), ("b", struct(n=2)), ("7", struct(n=3)), ("b", None))
        sink = {"topics": ",".join(topics), "insert.mode": "upsert", "pk.mode": "record_key", "pk.fields": "code", "delete.enabled": "true"}
        sink |= {"auto.create": "true", "key.converter": "org.apache.kafka.connect.storage.StringConverter"}
        self.succeed("run", self.imported(JDBC_SINK | self.jdbc | sink), "--drain")
        for topic in topics:
            self.assertEqual(self.postgres.sql(f'SELECT code, n FROM "{topic}"'), [("7", 3)])

    def test_a_sink_without_evolution_stops_at_a_record_that_does_not_fit(self):
        for suffix, misfit in (("a", struct(v="long")), ("b", struct(v="x", extra=1))):
            table = self.name + suffix
            self.postgres.sql(f"CREATE TABLE {table} (v varchar(1))")
            self.produce(table, (None, struct(v="a")), (None, misfit), (None, struct(v="c")))
            routes = self.imported(JDBC_SINK | self.jdbc | {"name": table, "topics": table, "auto.create": "true"})
            self.assertIn(f"topic {table}, partition 0, offset 1", self.bridge("run", routes, "--drain").stderr)
            self.assertEqual(self.postgres.sql(f"SELECT * FROM {table}"), [("a",)])
            self.postgres.sql(f"ALTER TABLE {table} ALTER v TYPE text, ADD extra int")
            self.succeed("run", routes, "--drain")
            self.assertEqual(self.postgres.sql(f"SELECT count(DISTINCT v) FROM {table}"), [(3,)])

    def test_a_table_list_ignores_case_and_missing_tables_in_the_connectors_publication(self):
        self.postgres.sql('CREATE TABLE "Cased" AS SELECT 1 AS id', 'CREATE PUBLICATION cased FOR TABLE "Cased"')
        config = {
            "plugin.name": "pgoutput",
            "slot.name": "cased",
            "publication.name": "cased",
            "table.include.list": "public.cased,public.later",
        }
        routes = self.imported(POSTGRES | self.capture(self.postgres) | config)
        self.succeed("run", routes, "--drain")
        self.postgres.sql('INSERT INTO "Cased" VALUES (2)')
        self.succeed("run", routes, "--drain")
        self.assertEqual(self.operations(), {"public.Cased": ["r", "c"]})

    def pgoutput(self, name):
        return POSTGRES | self.capture(self.postgres) | {"plugin.name": "pgoutput", "slot.name": name, "publication.name": name}

    def test_a_postgres_table_list_selects_each_spelling(self):
        self.postgres.sql('CREATE TABLE "Twin" AS SELECT 1 AS id', "CREATE TABLE twin AS SELECT 1 AS id")
        self.postgres.sql('CREATE PUBLICATION twins FOR TABLE "Twin", twin')
        self.succeed("run", self.imported(self.pgoutput("twins") | {"table.include.list": "public.twin"}), "--drain")
        self.assertEqual(self.operations(), {"public.Twin": ["r"], "public.twin": ["r"]})

    def test_a_mysql_table_list_selects_each_spelling(self):
        self.addCleanup(self.mariadb.sql, "DROP DATABASE Other")
        tables = ("mqb.Twin", "mqb.twin", "Other.Item")
        self.mariadb.sql("CREATE DATABASE Other", *(f"CREATE TABLE {table} (id int PRIMARY KEY)" for table in tables))
        [(gtids,)] = self.mariadb.sql("SELECT @@gtid_binlog_pos")
        self.write(".env", f"{self.name.upper()}_GTIDS={gtids}\n")
        self.mariadb.sql(*(f"INSERT INTO {table} VALUES (1)" for table in tables))
        self.succeed(
            "run", self.imported(MYSQL | self.capture(self.mariadb) | {"table.include.list": "absent.a,mqb.twin,other.item"}), "--drain"
        )
        self.assertEqual(self.operations(), {table: ["c"] for table in tables})

    def test_a_jdbc_table_outside_the_search_path_fails_with_its_full_name(self):
        self.postgres.sql("CREATE SCHEMA aside", "CREATE TABLE aside.far (id serial PRIMARY KEY)")
        for mode in ("incrementing", "bulk"):
            done = self.bridge("run", self.imported(JDBC_SOURCE | self.jdbc | {"table.whitelist": "far", "mode": mode}), "--drain")
            self.assertNotEqual(done.returncode, 0)
            self.assertRegex(done.stderr, "did you mean .aside.far")

    def test_a_mysql_jdbc_source_waits_for_a_late_commit(self):
        self.mariadb.sql(
            "CREATE TABLE slow (id serial PRIMARY KEY)", "INSERT INTO slow VALUES ()", "SET GLOBAL innodb_lock_wait_timeout = 1"
        )
        self.addCleanup(self.mariadb.sql, "SET GLOBAL innodb_lock_wait_timeout = DEFAULT")
        source = JDBC_SOURCE | {"connection.url": f"jdbc:mysql://127.0.0.1:{self.mariadb.port}/mqb?user=root", "table.whitelist": "slow"}
        routes = self.imported(source | {"topic.prefix": self.name + "."})
        with contextlib.closing(self.mariadb.session()) as link:
            link.cursor().execute("BEGIN")
            link.cursor().execute("INSERT INTO slow VALUES ()")
            self.mariadb.sql("INSERT INTO slow VALUES ()")
            running = self.start("run", routes, "--drain")
            running.wait_for("Lock wait timeout")
            link.commit()
        self.assertEqual(running.end(), 0, running.text)
        [records] = debezium.records(self.kafka, self.name).values()
        self.assertEqual([json.loads(record["value"])["payload"]["id"] for record in records], [1, 2, 3])
        self.assertNotRegex(running.text, "at most once|skip")
        self.assertIn("at least once", self.bridge("check", routes).stdout)
        refusal = self.translate(source | {"mode": "timestamp", "timestamp.column.name": "at"})
        self.assertRegex(refusal.stderr, "error: .*timestamp.delay.interval.ms")

    def test_a_logical_message_passes_an_outbox_route_with_strings(self):
        self.postgres.sql("CREATE TABLE outbox (id text PRIMARY KEY, aggregatetype text, aggregateid text, payload text)")
        config = {
            "table.include.list": "public.outbox",
            "transforms": "o",
            "transforms.o.type": "io.debezium.transforms.outbox.EventRouter",
        }
        config["transforms.o.route.topic.replacement"] = self.name + ".events"
        config |= {key: value for key, value in self.pgoutput("outbox").items() if "converter" not in key}
        routes = self.imported(config | STRINGS)
        self.succeed("run", routes, "--drain")
        self.postgres.sql("SELECT pg_logical_emit_message(true, 'p', 'x')", "INSERT INTO outbox VALUES ('1', 'a', 'k', 'paid')")
        self.succeed("run", routes, "--drain")
        records = debezium.records(self.kafka, self.name)
        self.assertEqual([record["value"] for record in records[self.name + ".events"]], ["paid"])
        self.assertIn("message=Struct{prefix=p,content=eA==}", records[self.name + ".message"][0]["value"])

    def test_snapshot_mode_always_reads_the_rows_once_at_each_start(self):
        self.postgres.sql("CREATE TABLE again (id int PRIMARY KEY)", "INSERT INTO again VALUES (1), (2)")
        config = {"plugin.name": "pgoutput", "slot.name": "again", "publication.name": "again", "table.include.list": "public.again"}
        routes = self.imported(POSTGRES | self.capture(self.postgres) | config | {"snapshot.mode": "always"})
        self.succeed("run", routes, "--drain")
        self.postgres.sql("DELETE FROM again WHERE id = 1")
        self.succeed("run", routes, "--drain")
        self.assertEqual(self.operations(), {"public.again": ["r", "r", "d", None, "r"]})

    def test_a_sink_without_quotes_creates_lower_case_columns_and_reports_a_placeholder(self):
        self.produce(
            self.name,
            (None, struct(rowId=1)),
            (None, struct(rowId=1, firstName="a")),
            (None, struct(rowId=1, firstName="__debezium_unavailable_value")),
        )
        sink = {"topics": self.name, "auto.create": "true", "auto.evolve": "true", "quote.sql.identifiers": "never"}
        sink |= {"insert.mode": "upsert", "pk.mode": "record_value", "pk.fields": "rowId"}
        self.assertIn("Debezium's placeholder", self.bridge("run", self.imported(JDBC_SINK | self.jdbc | sink), "--drain").stderr)
        self.assertEqual(self.postgres.sql(f"SELECT rowid, firstname FROM {self.name}"), [(1, "a")])

    def test_what_would_change_the_data_is_refused_by_name_and_no_password_is_printed(self):
        source, sink = JDBC_SOURCE | self.jdbc | {"table.whitelist": "a"}, JDBC_SINK | self.jdbc | {"topics": "a"}
        mysql = MYSQL | self.capture(self.mariadb) | {"database.include.list": "mqb"}
        cases = [
            (source, "query", "SELECT 1"),
            (source, "db.timezone", "Europe/Rome"),
            (sink, "insert.mode", "update"),
            (sink, "delete.enabled", "true"),
            (sink, "connection.url", "jdbc:oracle:thin:ada/hunter2@localhost"),
            (sink, "connection.url", "jdbc:mysql://ada:hunter2@localhost/a"),
            (sink, "connection.url", "jdbc:mysql://localhost/a?password=x&hunter2"),
            (mysql, "column.exclude.list", "mqb.a.card"),
            (mysql, "table.include.list", "(?!a).*"),
        ]
        for config, key, value in cases:
            with self.subTest(value):
                done = self.translate(config | {key: value})
                self.assertEqual((done.returncode, done.stdout), (2, ""))
                self.assertIn(key, done.stderr)
                self.assertNotIn("hunter2", done.stderr)
        self.assertNotIn("hunter2", self.imported(sink | {"connection.url": "jdbc:mysql://localhost/a?password=hunter2"}).read_text())


class Avro(ImportCase):
    def test_an_imported_source_and_its_sinks_copy_a_table(self):
        from schema_registry_test import Registry  # its clients are installed only with that plugin

        registry = self.enterContext(Registry())
        avro = {}
        for part in ("key", "value"):
            avro |= {
                f"{part}.converter": "io.confluent.connect.avro.AvroConverter",
                f"{part}.converter.schema.registry.url": registry.url(),
            }
        source = POSTGRES | {"database.hostname": "127.0.0.1", "database.port": str(self.postgres.port), "plugin.name": "pgoutput"}
        source |= {"topic.prefix": self.name, "table.include.list": "public.item", "time.precision.mode": "connect"}
        sink = self.jdbc | {"topics": self.name + ".public.item", "insert.mode": "upsert", "delete.enabled": "true"}
        flat = JDBC_SINK | {"name": self.name + "_flat", "table.name.format": "flat", "pk.mode": "record_key", "auto.create": "true"}
        flat |= {"auto.evolve": "true", "transforms": "u", "transforms.u.type": "io.debezium.transforms.ExtractNewRecordState"}
        whole = DEBEZIUM_SINK | {"name": self.name + "_whole", "collection.name.format": "whole"}
        whole |= {"primary.key.mode": "record_key", "schema.evolution": "basic"}
        files = [self.imported(config | avro) for config in (source, sink | flat, sink | whole)]
        self.postgres.sql("CREATE TABLE item (id int PRIMARY KEY, price numeric(8,2), day date, at timestamp(3), raw bytea, note text)")
        for changes in (
            "INSERT INTO item SELECT n, -12.34, '2024-01-02', '2024-01-02 03:04:05.678', '\\x00ff', 'é' FROM generate_series(1, 3) n",
            "SELECT pg_logical_emit_message(true, 'p', 'x'); DELETE FROM item WHERE id = 1; UPDATE item SET note = NULL WHERE id = 2",
            "ALTER TABLE item ADD is_paid boolean; UPDATE item SET id = 4, is_paid = true WHERE id = 3",
        ):
            self.postgres.sql(changes)
            for routes in files:
                self.succeed("run", routes, "--drain")
            original, *copies = (self.postgres.sql(f"SELECT to_jsonb(t) FROM {table} t ORDER BY id") for table in ("item", "flat", "whole"))
            self.assertEqual(copies, [original] * 2)


class RealConnect(ImportCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.connect = cls.enterClassContext(debezium.Connect(cls.kafka))

    def rows(self, table):
        if self.postgres.sql(f"SELECT to_regclass('{table}')") == [(None,)]:
            return []
        return self.postgres.sql(f"SELECT to_jsonb(t) FROM {table} t ORDER BY 1")

    @contextlib.contextmanager
    def traffic(self, server):
        """Most rows are never changed again, so a lost change stays visible."""
        has_ended = threading.Event()

        def write():
            with contextlib.closing(server.session()) as link:
                for number in itertools.count(1):
                    cursor = link.cursor()
                    cursor.execute(f"INSERT INTO orders VALUES ({number}, {number}.25, 'é{number}', '2024-01-02')")
                    change = ("UPDATE orders SET note = NULL", "DELETE FROM orders", "UPDATE orders SET id = -id")[number % 3]
                    cursor.execute(f"{change} WHERE id = {number // 2} AND {number} % 4 = 0")
                    if has_ended.wait(0.02):
                        return

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                yield
            finally:
                has_ended.set()
                writer.result()

    def take_over(self, server, schema):
        source, sink, copy = self.name, self.name + "_sink", f"{self.name}_{schema}_orders"

        def rows(database, table):
            return database.sql(f"SELECT id, price, note, day FROM {table} ORDER BY id")

        def await_new_rows():
            [(last,)] = server.sql("SELECT max(id) FROM orders")
            self.connect.until(lambda: any(row["id"] > last + 20 for (row,) in self.rows(copy)), 120)

        def replace(name):
            routes = self.imported(self.connect.request("GET", f"/connectors/{name}/config"))
            self.connect.request("PUT", f"/connectors/{name}/stop")
            self.connect.until(lambda: not self.connect.request("GET", f"/connectors/{name}/status")["tasks"])
            gtids = self.connect.request("GET", f"/connectors/{source}/offsets")["offsets"][0]["offset"].get("gtids")
            self.write(".env", f"{source.upper()}_GTIDS={gtids}\n{sink.upper()}_CONNECTION_PASSWORD=unused\n")
            running = self.start("run", routes, "--state-dir", name)
            await_new_rows()
            return running

        server.sql(
            "CREATE TABLE orders (id int PRIMARY KEY, price decimal(10,2), note text, day date)", "INSERT INTO orders (id) VALUES (0)"
        )
        settings = {"table.include.list": f"{schema}.orders", "topic.creation.default.partitions": 3}
        self.connect.capture(source, server, has_schemas=True, settings=settings)
        self.connect.until(lambda: debezium.records(self.kafka, source))
        self.connect.sink(sink, [f"{source}.{schema}.orders"], self.postgres)
        with self.traffic(server):
            await_new_rows()
            hosts = [replace(source), replace(sink)]
        self.until(lambda: rows(self.postgres, copy) == rows(server, "orders"))
        for running in hosts:
            self.stop(running)
        self.assertEqual(rows(self.postgres, copy), rows(server, "orders"))
        [records] = debezium.records(self.kafka, source).values()
        events = [json.loads(record["value"])["payload"] for record in records if record["value"]]
        self.assertEqual({event["op"] for event in events if event["source"]["version"] == "mqbridge"}, set("cud"), "no second snapshot")
        places = {(json.loads(record["key"])["payload"]["id"], record["partition"]) for record in records}
        self.assertEqual(len(places), len(dict(places)), "each key stays in its partition")
        self.assertLess(hosts[1].ledgers()[sink]["received"], len(records), "the sink continues in its group")

        if isinstance(server, databases.Postgres):
            self.connect.request("PATCH", f"/connectors/{source}/config", {"offset.mismatch.strategy": "trust_slot"})
        server.sql("UPDATE orders SET note = 'while nothing runs' WHERE id = 0")
        for name in (source, sink):
            self.connect.request("PUT", f"/connectors/{name}/resume")
            # A standalone worker can deadlock if two connectors resume at once.
            self.connect.until(lambda name=name: self.connect.request("GET", f"/connectors/{name}/status")["tasks"])
        self.connect.until(lambda: rows(self.postgres, copy) == rows(server, "orders"), 120)
        for name in (source, sink):
            self.connect.remove(name)

    def test_imported_routes_replace_a_postgres_source_and_a_sink_under_traffic(self):
        self.take_over(self.enterContext(databases.Postgres()), "public")

    def test_imported_routes_replace_a_mariadb_source_and_a_sink_under_traffic(self):
        self.take_over(self.mariadb, "mqb")

    def test_each_key_mode_gives_the_rows_of_debeziums_sink(self):
        self.produce(
            self.name + ".Items", *((struct(k=key), struct(id=number % 2, n=number, note="x")) for number, key in enumerate("abca"))
        )
        modes = {
            "none": {"insert.mode": "insert", "field.include.list": "n"},
            "kafka": {},
            "record_key": {},
            "record_value": {"primary.key.fields": "id"},
        }
        sink = DEBEZIUM_SINK | self.jdbc | debezium.converters(True) | {"connection.username": "mqb", "connection.password": "unused"}
        self.produce(self.name + ".empty")
        sink |= {"topics": f"{self.name}.Items,{self.name}.empty", "schema.evolution": "basic", "insert.mode": "upsert"}
        for mode, settings in modes.items():
            config = sink | settings | {"primary.key.mode": mode}
            theirs, ours = (f"{owner}_{mode}_{self.name}_items" for owner in ("theirs", "ours"))
            self.connect.add(self.name + mode, config | {"collection.name.format": f"theirs_{mode}_${{topic}}"})
            config |= {"name": ours, "connection.password": "", "collection.name.format": f"ours_{mode}_${{topic}}"}
            self.succeed("run", self.imported(config), "--drain")
            self.connect.until(lambda table=theirs: any(row["n"] == 3 for (row,) in self.rows(table)))
            self.connect.remove(self.name + mode)
            self.assertEqual(self.rows(ours), self.rows(theirs), mode)


if __name__ == "__main__":
    bridge.main()
