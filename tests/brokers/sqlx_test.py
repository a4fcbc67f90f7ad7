"""The sqlx endpoint on PostgreSQL, MariaDB and SQLite."""

import contextlib
import decimal
import json
import time

import bridge
import databases
import durable
from routes import Case, file, numbers, route


def exact(text):
    return json.loads(text, parse_float=decimal.Decimal)


class Tables:
    """What holds on all three databases."""

    kind = None
    serial = "BIGSERIAL PRIMARY KEY"
    timestamp = "TIMESTAMP(6)"
    typed_columns = None
    forbidden_values = ("a.b", 'a"b', "a b", "a;DROP TABLE x")

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def create(self, columns, suffix=""):
        self.server.sql(f"CREATE TABLE {self.name}{suffix} ({columns})")

    def rows(self, columns="*", suffix=""):
        return self.server.sql(f"SELECT {columns} FROM {self.name}{suffix} ORDER BY 1")

    def write_rows(self, rows, **options):
        return self.send(map(json.dumps, rows), self.server.table(self.name, **options))

    def cursor(self, column="id", **more):
        return self.server.table(self.name, **{"cursor_column": column, "cursor_delay": "0s"} | more)

    def read(self, column="id", **more):
        return [exact(line) for line in self.received(self.cursor(column, **more))]

    def ways_to_insert(self):
        return [{}, {"insert_query": "INSERT INTO {table} (id, v) VALUES (${payload:id}, ${payload:v})"}]

    def test_one_bad_row_fails_alone(self):
        self.create("id INTEGER PRIMARY KEY, v INTEGER, CONSTRAINT small CHECK (v < 1000)")
        for options in self.ways_to_insert():
            with self.subTest(options):
                self.server.sql(f"DELETE FROM {self.name}")
                rows = [{"id": n, "v": 5000 if n == 500 else 1} for n in range(1010)]
                running = self.send(map(json.dumps, rows), self.server.table(self.name, **options), batch_size=1000)
                self.assertEqual(self.rows("id"), [(n,) for n in range(1010) if n != 500])
                self.assertEqual(["small" in error for error in self.errors(running)], [True])

    def test_values_survive_both_ways(self):
        self.create(self.typed_columns)
        self.create(self.typed_columns, "_copy")
        line = (
            '{"id":9223372036854775807,"amount":12345678901234567890.0123456789,"at":"2026-01-31T10:00:00.856665Z","bytes":"AP9cClx4",'
            '"doc":{"a":[1,"\\n",null]},"flag":true,"ratio":0.1,"words":"tab\\t \\\\N \'q\' \\"ü😀\\""}'
        )
        empty = dict.fromkeys(exact(line)) | {"id": -9223372036854775808}
        wanted = [empty, exact(line)]
        if self.kind is databases.MariaDb:  # DATETIME has no zone
            wanted[1]["at"] = wanted[1]["at"].removesuffix("Z")
        if self.kind is databases.Sqlite:  # it has no decimal type, so the column is text
            wanted[1]["amount"] = str(wanted[1]["amount"])
        for options in self.ways_to_insert():
            if "insert_query" in options:
                continue
            with self.subTest(options):
                self.server.sql(f"DELETE FROM {self.name}", f"DELETE FROM {self.name}_copy")
                self.assertEqual(self.errors(self.send([line, json.dumps(empty)], self.server.table(self.name, **options))), [])
                self.assertEqual(self.read(resume=False), wanted)
                self.assertEqual(bytes(self.rows("id, bytes")[1][1]), b"\0\xff\\\n\\x")
                self.drain(self.cursor(resume=False), self.server.table(self.name + "_copy", **options))
                self.assertEqual(
                    self.server.sql(f"SELECT count(*) FROM {self.name} a JOIN {self.name}_copy b USING (id, amount, at, bytes, words)"),
                    [(1,)],
                )

    def test_csv_cells_are_converted_and_empty_ones_are_null(self):
        self.create("id INTEGER PRIMARY KEY, n INTEGER, day DATE, flag BOOLEAN, t TEXT")
        self.write("in.csv", "ID,n,day,flag,t\n1,,,,\n2,5,2026-01-31,true,x\n")
        self.drain(file("in.csv", format="csv"), self.server.table(self.name))
        self.assertEqual([list(row.values()) for row in self.read()], [[1, None, None, None, ""], [2, 5, "2026-01-31", True, "x"]])

    def test_long_values_are_read_whole_in_any_column(self):
        self.create("id INTEGER PRIMARY KEY, a TEXT, b TEXT, c TEXT")
        rows = [
            {"id": n, "a": "a" * size, "b": None if n == 1 else "b" * 2 * size, "c": "c"}
            for n, size in enumerate((511, 512, 513, 30000, 1))
        ]
        self.write_rows(rows)
        self.assertTrue(self.read() == rows)

    def test_names_and_values_are_never_spliced_into_sql(self):
        self.create("id INTEGER PRIMARY KEY, name TEXT, rest TEXT")
        attack = "x'); DROP TABLE t; -- \\"
        self.write_rows([{"id": 1, "NAME": attack, attack: 2}], extra_column="rest")
        query = "INSERT INTO {table} (id, name, rest) VALUES (${payload:a.1.id}, ${payload:name}, ${metadata:none}) /* '${x' */"
        self.write_rows([{"a": [0, {"id": 2}], "name": attack}], insert_query=query)
        self.assertEqual(self.rows(), [(1, attack, json.dumps({attack: 2}, separators=",:")), (2, attack, None)])

    def test_a_field_without_a_column_is_counted_or_rejected_and_a_new_column_is_used(self):
        self.create("id INTEGER PRIMARY KEY, v INTEGER DEFAULT 7")
        lenient = self.server.table(self.name, on_unknown_field="warn")
        running = self.host(r=route(self.append(['{"id":1,"w":1}', "[1]", "no", '{"x":1}']), lenient))
        self.until(lambda: self.status(running).get("dead_lettered") == 3 and self.rows())
        self.server.sql(f"ALTER TABLE {self.name} ADD COLUMN u INTEGER")
        self.append(['{"id":2,"u":5,"v":null}'])
        self.until(lambda: self.rows() == [(1, 7, None), (2, None, 5)])
        self.stop(running)
        self.assertEqual((self.counts(running), '"w" is dropped' in running.text), ({"rows_with_lost_cells": 2}, True))
        strict = self.write_rows([{"id": 3, "w": 1}])
        self.assertRegex(self.errors(strict)[0], 'no column for the field "w"')

    def test_an_upsert_keeps_the_last_value_of_each_key(self):
        self.create("a INTEGER, b VARCHAR(9), v INTEGER, PRIMARY KEY (a, b)")
        running = self.write_rows([{"a": n % 7, "b": "k", "v": n} for n in range(3000)] + [{"a": 1}], key="b, a")
        self.assertEqual(self.rows(), sorted((n % 7, "k", n) for n in range(2993, 3000)))
        self.assertRegex(self.errors(running)[0], 'no value for the key column "b"')
        self.assert_fails(self.append([]), self.server.table(self.name, key="v"), "no primary key or unique index")

    def test_a_lookup_responds_with_the_first_row(self):
        self.create("id INTEGER PRIMARY KEY, name TEXT")
        self.server.sql(f"INSERT INTO {self.name} VALUES (1, 'Ada')")
        asked = self.server.table(self.name, lookup_query="SELECT name FROM {table} WHERE id IN (${payload:id})")
        self.send(['{"id":1}', '{"id":2}'], file("out") | {"steps": [{"lookup": {"into": "who", "from": asked}}]})
        self.assertEqual(self.lines(), ['{"id":1,"who":{"name":"Ada"}}', '{"id":2,"who":null}'])

    def test_a_lookup_without_any_value_is_reported(self):
        self.create("id INTEGER PRIMARY KEY, name TEXT")
        asked = self.server.table(self.name, lookup_query="SELECT name FROM {table} WHERE id = ${metadata:id}")
        self.assertIn("no value for any token", self.send(['{"id":1}'], asked).text)

    def test_a_missing_table_fails_the_route(self):
        self.server.sql("CREATE TABLE IF NOT EXISTS other (n INTEGER)")
        self.assert_fails(self.append(["x"]), self.server.table(self.name, columns=None),
                          r"does not exist; create it, or set create: true")
        self.assert_fails(self.cursor(), None, "does not exist")
        self.assert_fails(self.append(["x"]), self.server.table("other", columns=None), "columns: auto")
        running = self.host(r=route(self.append(['{"n":1}']), self.server.table(self.name + "_${payload:n}")))
        self.until(lambda: self.status(running).get("dead_lettered") == 3)

    def test_a_cursor_resumes_inside_a_tie_and_inside_its_null_rows(self):
        times = ["00.856665", "00.856665", "01.000001", "01.000001", "02.5"]
        rows = ", ".join(f"({n}, '2026-01-01 00:00:{time}')" for n, time in enumerate(times))
        for key in ("PRIMARY KEY", ""):
            with self.subTest(key):
                self.name += "k"
                self.create(f"id INTEGER {key}, at {self.timestamp} NULL")
                self.server.sql(f"INSERT INTO {self.name} VALUES {rows}, (5, NULL), (6, NULL)")
                got = []
                for accepted in (1, 2, 2):
                    self.write("script.log", "")
                    output = self.scripted(*[{"answer": "done"}] * accepted, *[{"answer": "again"}] * 1000)
                    running = self.host(r=route(self.cursor("at"), output, batch_size=1))
                    self.until(lambda count=accepted, host=running: host.wait_a_moment() and len(self.sends()) > count + 1)
                    self.until(lambda count=accepted, host=running: self.status(host).get("delivered") == count)  # the cursor is saved
                    running.close()
                    got += [json.loads(payload)["id"] for _, payload in self.sends()[:accepted]]
                self.drain(self.cursor("at"), file(self.name))
                got += [json.loads(line)["id"] for line in self.lines(self.name)]
                self.assert_all(got, range(7), most_repeats=2)
                self.server.sql(f"INSERT INTO {self.name} VALUES (8, '2020-01-01 00:00:00')")
                self.assertEqual(self.read("at"), [])
                self.server.sql(f"INSERT INTO {self.name} VALUES (9, NULL)")
                self.assertEqual(self.counts(self.drain(self.cursor("at"), None, code=3)), {"source_gaps": 1, "messages_missed": 1})
                self.assertEqual(self.read("at"), [])

    def test_a_cursor_waits_out_the_second_of_a_coarse_timestamp(self):
        self.create("id INTEGER PRIMARY KEY, at TIMESTAMP(0) DEFAULT CURRENT_TIMESTAMP")
        self.until_state(
            self.host(r=route(self.cursor("at", cursor_delay=None, single_writer=True, poll_interval="5ms"), file("out")))
        )
        for n in range(8, 0, -1):
            self.server.sql(f"INSERT INTO {self.name} (id) VALUES ({n})")
            time.sleep(0.05)
        self.until(lambda: len(self.lines()) == 8)

    def test_a_cursor_beyond_all_rows_and_a_queue_without_a_unique_id_are_reported(self):
        self.create("id INTEGER")
        self.server.sql(f"INSERT INTO {self.name} VALUES (9)")
        self.read()
        self.server.sql(f"UPDATE {self.name} SET id = 1")
        self.assertIn("is beyond all rows", self.drain(self.cursor(), None).text)
        self.assert_weakened(self.server.table(self.name, delete_after_read=True), None, "no unique index")

    def test_a_queue_deletes_no_row_that_shares_its_id(self):
        self.create("id INTEGER, v INTEGER")
        self.write_rows([{"id": 1, "v": n} for n in range(3)])
        running = self.drain(self.server.table(self.name, delete_after_read=True), None, code=1, batch_size=1)
        self.assertEqual((len(self.rows()), 'have the id "1"' in running.text), (3, True))

    def test_an_upsert_does_not_overwrite_a_row_with_another_key(self):
        self.create("id INTEGER PRIMARY KEY, mail VARCHAR(9) UNIQUE, v INTEGER")
        running = self.write_rows([{"id": n, "mail": "a", "v": v} for v, n in enumerate((1, 1, 2))], key="id")
        self.assertEqual((self.rows(), len(self.errors(running))), ([(1, "a", 1)], 1))

    def test_a_cursor_pages_through_many_equal_values(self):
        self.create("n INTEGER, v INTEGER")
        self.write_rows([{"n": n, "v": n // 700} for n in range(3000)])
        self.assertEqual(sorted(row["n"] for row in self.read("v")), list(range(3000)))

    def test_each_place_for_a_cursor_keeps_it(self):
        self.create(f"id {self.serial}, v INTEGER")
        places = ["marks", f"file://{self.folder}/a/marks.json"] + [self.server.url() + "/far"] * self.server.has_socket
        for count in (2, 3):
            self.write_rows([{"v": count}] * count)
            for place in places:
                self.assertEqual([row["v"] for row in self.read(checkpoint_store=place)], [count] * count)
        self.assert_fails(self.cursor("v", checkpoint_store="marks"), None, "belongs to another source")
        self.assertEqual(self.lag_while_stalled(self.cursor(resume=False, single_writer=True))["messages"], 4)

    def test_an_outbox_without_leases_delivers_whole_rows_once(self):
        self.create(f"id {self.serial}, v INTEGER")
        self.write_rows([{"v": n} for n in range(2000)])
        odd = self.server.table(
            self.name, delete_after_read=True, select_query="SELECT * FROM {table} WHERE v % 2 = 1 ORDER BY id LIMIT $1"
        )
        self.assertEqual([json.loads(line)["v"] for line in self.received(odd)], list(range(1, 2000, 2)))
        rest = self.received(self.server.table(self.name, delete_after_read=True))
        self.assertEqual((rest[0], len(rest), self.rows()), ('{"id":1,"v":0}', 1000, []))

    def test_two_inputs_share_a_queue_and_a_lease_outlasts_a_slow_output(self):
        source, target = self.prepare()
        self.send(numbers(20), target)
        slow = file("slow") | {"steps": [{"delay": {"delay": "4500ms"}}]}
        first = self.host(r=route(source, slow, batch_size=5, send_window=1, max_in_flight_bytes=1))
        self.until(lambda: self.status(first).get("in_flight"))
        self.drain(source, file("out"))
        self.assert_all(self.lines("slow", "out"), numbers(20))

    def test_a_created_table_is_logged_once(self):
        source = self.server.table(self.name + "_in", create=True, delete_after_read=True)
        target = self.server.table(self.name + "_out", columns=None, create=True)
        for count in (1, 0):
            log = self.drain(source, target).text
            self.assertEqual([log.count(f"created the table '{self.name}_{side}'") for side in ("in", "out")], [count, count], log)

    def test_transfer_takes_a_uri(self):
        self.create("id INTEGER PRIMARY KEY")
        self.write("in.jsonl", '{"id":1}\n{"id":2}\n')
        self.transfer("in.jsonl", f"{self.server.url()}?table={self.name}")
        self.assertEqual(self.transfer(f"{self.server.url()}?table={self.name}&delete_after_read=true", "-"), ['{"id":1}', '{"id":2}'])


class Servers(Tables, durable.Database):
    def test_a_deadlock_is_retried(self):
        self.create("id INTEGER PRIMARY KEY, v INTEGER")
        self.server.sql(f"INSERT INTO {self.name} VALUES " + ", ".join(f"({n}, 0)" for n in range(50)))
        with contextlib.closing(self.server.session()) as link:
            other = link.cursor()
            for statement in ("BEGIN", *self.survives_deadlocks, f"UPDATE {self.name} SET v = 9 WHERE id >= 2"):
                other.execute(statement)
            target = self.server.table(self.name, key="id")
            running = self.host("--drain", r=route(self.append(['{"id":1,"v":1}', '{"id":2,"v":1}']), target))
            self.until(lambda: self.server.sql(self.lock_waits)[0][0])
            other.execute(f"UPDATE {self.name} SET v = 9 WHERE id = 1")
            other.execute("COMMIT")
        self.assertEqual((running.end(), self.errors(running), self.rows()[1:3]), (0, [], [(1, 1), (2, 1)]))

    def test_a_wrong_type_fails_alone(self):
        self.create("id INTEGER PRIMARY KEY, v INTEGER NOT NULL, t VARCHAR(3), b " + self.binary)
        bad = [{"v": "x"}, {"v": 2**40}, {"v": None}, {}, {"v": 1, "t": "long"}, {"v": 1, "b": "?"}, {"v": 1, "id": 0}]
        rows = [{"id": n} | row for n, row in enumerate([{"v": 1}, *bad, {"v": 2}])]
        running = self.write_rows(rows)
        self.assertEqual((self.rows("v"), len(self.errors(running))), ([(1,), (2,)], len(bad)))

    def test_a_widened_column_rejects_nothing(self):
        self.create("id INTEGER PRIMARY KEY, v INTEGER")
        running = self.host(r=route(self.append(['{"id":1,"v":1}']), self.server.table(self.name)))
        self.until(self.rows)
        self.server.sql(f"ALTER TABLE {self.name} {self.widens}")
        self.append([json.dumps({"id": 2, "v": 2**40})])
        self.until(lambda: running.wait_a_moment() and self.rows() == [(1, 1), (2, 2**40)])


class PostgreSql(Servers, Case):
    kind, binary, widens = databases.Postgres, "BYTEA", "ALTER v TYPE BIGINT"
    typed_columns = "id BIGINT PRIMARY KEY, amount NUMERIC, at TIMESTAMPTZ, bytes BYTEA, doc JSONB, flag BOOL, ratio FLOAT8, words TEXT"
    survives_deadlocks = ("SET LOCAL deadlock_timeout = '1h'",)
    lock_waits = "SELECT count(*) FROM pg_locks WHERE NOT granted"

    def ways_to_insert(self):
        return [*super().ways_to_insert(), {"bulk_copy": True}]

    def test_a_deadlock_is_retried(self):
        """PostgreSQL looks for a deadlock only once, so the test has to complete it within the bridge's deadlock_timeout."""
        self.server.sql("ALTER ROLE mqb SET deadlock_timeout = '2s'")
        self.addCleanup(self.server.sql, "ALTER ROLE mqb RESET deadlock_timeout")
        super().test_a_deadlock_is_retried()

    def test_a_failed_batch_leaves_no_open_transaction(self):
        self.create("id INTEGER PRIMARY KEY, t TEXT, tags TEXT[], words TSVECTOR, twice INTEGER GENERATED ALWAYS AS (2 * id) STORED")
        rows = [
            {"id": 1, "tags": ['a"\\', None], "twice": 0},
            {"id": 1},
            {"id": 2, "t": "a\0b"},
            {"id": 3, "t": "x"},
            {"id": 4, "words": "'"},
        ]
        for options in ({}, {"bulk_copy": True}):
            self.server.sql(f"DELETE FROM {self.name}")
            source = self.append(map(json.dumps, rows), f"in{len(options)}")
            running = self.host(r=route(source, self.server.table(self.name, **options)))
            self.until(
                lambda host=running: host.wait_a_moment()
                and [self.status(host).get(name) for name in ("delivered", "dead_lettered")] == [2, 3]
            )
            self.assertEqual(self.server.sql("SELECT pid FROM pg_stat_activity WHERE state LIKE 'idle in%'"), [])
            self.assertEqual(self.rows("id, t, tags, twice"), [(1, None, ['a"\\', None], 2), (3, "x", None, 6)])

    def test_a_cursor_waits_for_an_earlier_transaction(self):
        self.create("id BIGSERIAL PRIMARY KEY, at TIMESTAMPTZ DEFAULT now(), v TEXT")
        late = f"INSERT INTO {self.name} (v) VALUES ('late')"
        for column, before, after in (
            ("id", [late], ["COMMIT"]),
            ("id", [late, "PREPARE TRANSACTION 'p'"], ["COMMIT PREPARED 'p'"]),
            ("at", ["SELECT 1"], [late, "COMMIT"]),
        ):
            with self.subTest(column=column, before=before), contextlib.closing(self.server.session()) as link:
                self.server.sql(f"DELETE FROM {self.name}")
                self.write("out", "")
                for statement in ("BEGIN", *before):
                    link.cursor().execute(statement)
                self.server.sql(f"INSERT INTO {self.name} (v) VALUES ('early')")
                running = self.host("--drain", r=route(self.cursor(column, resume=False), file("out")))
                waiting = "SELECT pid FROM pg_stat_activity WHERE application_name = 'mqbridge' AND query LIKE '%pg_locks%'"
                self.until(lambda query=waiting: self.lines() or self.server.sql(query))
                for statement in after:
                    link.cursor().execute(statement)
                self.assertEqual((running.end(), [json.loads(line)["v"] for line in self.lines()]), (0, ["late", "early"]))

    def assert_must_accept_loss(self, source, reason):
        self.assertRegex(self.drain(source, None, code=1).text, reason + r".*write require: \[at_most_once\]")
        self.assertRegex(self.drain(source, None, code=1, require=["at_least_once"]).text, "requires at_least_once, but .*" + reason)
        self.assertRegex(self.drain(source, None, require=["at_most_once"]).text, "delivery is not at least once: .*" + reason)

    def test_a_date_is_a_safe_cursor_only_if_it_is_unique(self):
        self.create("day DATE NOT NULL")
        self.assert_must_accept_loss(self.cursor("day"), "is a date")
        self.server.sql(f"ALTER TABLE {self.name} ADD PRIMARY KEY (day)")
        self.drain(self.cursor("day"), None)

    def test_a_cached_sequence_weakens_the_guarantee(self):
        self.create("id BIGINT GENERATED ALWAYS AS IDENTITY (CACHE 20)")
        self.assert_must_accept_loss(self.cursor(), "CACHE 20")
        self.assert_weakened(self.cursor(resume=False), None, "CACHE 20")

    def test_a_standby_is_skipped_for_writing_and_weakens_a_cursor(self):
        self.prepare()
        standby = self.enterContext(databases.standby_of(self.server))
        waiting = self.host(r=route(self.append(["x"]), standby.output(self.name)))
        self.assertTrue(waiting.wait_for("read-only"))
        self.send(["x"], self.server.output(self.name, url=f"{standby.url()},{self.server.url()}"))
        self.assertEqual((len(self.rows()), self.status(waiting)["dead_lettered"]), (1, 0))
        saving = self.host(r=route(standby.table(self.name, cursor_column="id"), None))
        self.assertTrue(saving.wait_for("set checkpoint_store"))
        self.assert_must_accept_loss(
            standby.table(self.name, cursor_column="id", checkpoint_store=f"file://{self.folder}/at.json"), "standby"
        )

    def test_check_connect_finds_a_missing_privilege(self):
        self.prepare()
        self.server.sql("CREATE USER bob PASSWORD 'b'", f"GRANT SELECT ON {self.name} TO bob")
        bob = {"url": self.server.url(user="bob:b")}
        done = self.check(self.server.input(self.name, **bob), self.server.output(self.name, **bob), "--connect")
        self.assertEqual((done.returncode, (done.stdout + done.stderr).count("permission denied")), (1, 2), done.stdout)

    def test_a_password_parameter_is_redacted(self):
        source = self.cursor(url="postgres://h/d?password=S3cr3t1&sslpassword=S3cr3t2")
        shown = self.bridge("explain", self.write("routes.json", json.dumps({"routes": {"r": route(source, None)}}))).stdout
        self.assertEqual(("password=" in shown, "S3cr3t" in shown), (True, False))

    def test_check_names_mistakes(self):
        self.assert_refused(
            [
                ("output", {"url": "oracle://h/d"}, "must begin with postgres://"),
                ("output", {"url": "postgres://h/d?tabel=t"}, "tabel"),
                ("output", {"table": "a" * 64}, "is not NAME or SCHEMA.NAME"),
                ("output", {"table": "a b", "insert_query": "INSERT INTO {table} VALUES (?)"}, "is not NAME or SCHEMA.NAME"),
                ("output", {"key": "id"}, "key: needs columns: auto"),
                ("output", {"insert_query": "INSERT INTO t VALUES ('${payload:a}')"}, "remove the quotes"),
                ("output", {"insert_query": "INSERT INTO t VALUES (${gen:uuid})"}, "${gen:uuid} is not"),
                ("output", {"url": "sqlite://f", "bulk_copy": True}, "requires PostgreSQL"),
                ("input", {"publication": "p", "cursor_column": "id"}, "cannot be combined"),
                ("input", {"group": "c", "checkpoint_store": "postgres://h/d"}, "checkpoint_store: must be"),
            ]
        )


class MariaDb(Servers, Case):
    kind, binary, widens = databases.MariaDb, "BLOB", "MODIFY v BIGINT"
    serial, timestamp = "BIGINT AUTO_INCREMENT PRIMARY KEY", "DATETIME(6)"
    typed_columns = (
        "id BIGINT PRIMARY KEY, amount DECIMAL(30,10), at DATETIME(6), bytes BLOB, doc JSON, flag BOOL, ratio DOUBLE, words TEXT"
    )
    survives_deadlocks = ()  # InnoDB rolls back the smaller transaction
    lock_waits = "SELECT variable_value > 0 FROM information_schema.global_status WHERE variable_name = 'innodb_row_lock_current_waits'"

    def cursor(self, column="id", **more):
        return super().cursor(column, **{"single_writer": True} | more)

    def test_a_cursor_is_at_most_once_unless_there_is_a_single_writer(self):
        self.assertRegex(self.check(super().cursor(), None).stderr, "can lose messages .* on MariaDB a cursor skips")
        self.assertIn("at least once", self.check(self.cursor(single_writer=True), file("out")).stdout)

    def test_a_day_that_does_not_exist_is_a_dead_letter(self):
        self.create("id INTEGER PRIMARY KEY, at DATETIME")
        rows = [{"id": day, "at": f"2024-02-{day}T23:30:00-01:00"} for day in (29, 30)]
        running = self.send(map(json.dumps, rows), self.server.table(self.name))
        self.assertEqual(self.rows("id, MONTH(at), DAY(at)"), [(29, 3, 1)])
        self.assertIn("2024-02-30", self.errors(running)[0])

    def test_a_row_larger_than_the_packet_limit_fails_alone(self):
        source, target = self.prepare()
        self.server.sql("SET GLOBAL max_allowed_packet = 1048576")
        self.addCleanup(self.server.sql, "SET GLOBAL max_allowed_packet = DEFAULT")
        running = self.send(["a", "x" * 900_000, "y" * 900_000, "x" * 1_048_570, "z"], target)
        self.assertEqual([len(line) for line in self.received(source)], [1, 900_000, 900_000, 1])
        self.assertRegex(self.errors(running)[0], "the server accepts")

    def test_a_read_only_server_is_waited_for(self):
        _, target = self.prepare()
        self.server.sql("SET GLOBAL read_only = 1")
        running = self.host("--drain", r=route(self.append(["x"]), target))
        has_noticed = running.wait_for("read-only")
        self.server.sql("SET GLOBAL read_only = 0")
        self.assertEqual((has_noticed, running.end(), len(self.rows())), (True, 0, 1))


class Sqlite(Tables, durable.FastQueue, Case):
    kind, serial = databases.Sqlite, "INTEGER PRIMARY KEY"
    typed_columns = "id INTEGER PRIMARY KEY, amount TEXT, at DATETIME, bytes BLOB, doc JSON, flag BOOLEAN, ratio REAL, words TEXT"

    def test_a_locked_database_is_waited_for(self):
        _, target = self.prepare()
        with contextlib.closing(self.server.session()) as link:
            link.execute("BEGIN IMMEDIATE")
            running = self.host("--drain", r=route(self.append(["x"]), target))
            self.assertTrue(running.wait_for("locked"))
        self.assertEqual((running.end(), len(self.rows())), (0, 1))


class Sled(durable.FastQueue, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Sled())

    def test_only_delete_after_read_removes_messages(self):
        self.send(numbers(3), self.server.output(self.name))
        self.assertEqual(self.received(self.server.output(self.name, start="latest")), [])
        for _ in range(2):
            self.assertEqual(self.received(self.server.output(self.name)), numbers(3))
        self.assertEqual(self.lag_while_stalled(self.server.output(self.name))["messages"], 2)
        self.assertEqual(self.transfer(f"sled://{self.server.folder}/queues?tree={self.name}&delete_after_read=true", "-"), numbers(3))
        self.assertEqual(self.received(self.server.input(self.name)), [])


if __name__ == "__main__":
    bridge.main()
