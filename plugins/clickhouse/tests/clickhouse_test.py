"""The clickhouse endpoint against a real server."""

import decimal
import http.server
import json
import signal
import threading
import urllib.parse
import uuid

import bridge
import clickhouse_server

DEDUPLICATING = "ORDER BY tuple() SETTINGS non_replicated_deduplication_window = 100"


def ids(numbers):
    return [{"id": number} for number in numbers]


class Endpoint(clickhouse_server.Case):
    def proxy(self, change):
        """Returns a URL. `change(parameters, request, response)` returns the response body, or None to close the connection."""
        server = self.server

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                request = self.rfile.read(int(self.headers["Content-Length"]))
                status, headers, body = server.post(self.path, request, {"Content-Encoding": self.headers.get("Content-Encoding", "")})
                body = change(dict(urllib.parse.parse_qsl(self.path[2:])), request, body)
                if body is None:
                    return
                self.send_response_only(status)
                for name, value in headers.items():
                    if name.startswith("X-ClickHouse"):
                        self.send_header(name, value)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=proxy.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(proxy.shutdown)
        return server.url(port=proxy.server_port)

    def stored(self):
        return [row[0] for row in self.sql("SELECT id FROM $T ORDER BY id")]

    def await_rows(self, host, expected):
        self.until(lambda: host.wait_a_moment() and self.stored() == expected)

    def assert_reasons(self, reasons, *fragments):
        self.assertEqual(len(reasons), len(fragments), reasons)
        for reason, fragment in zip(reasons, fragments, strict=True):
            self.assertIn(fragment, reason)

    def envelopes(self, *messages):
        lines = [json.dumps({"message_id": str(uuid.UUID(int=1)), "metadata": {}} | message) + "\n" for message in messages]
        return {"file": {"path": str(self.write("envelopes.jsonl", "".join(lines))), "format": "envelope_json", "resume": False}}

    def read(self, **options):
        return self.drain(input=self.server.input(self.table, **options))

    # Inserts

    def test_trap1_equal_batches_are_all_stored_even_with_one_message_id(self):
        self.create("id UInt8", DEDUPLICATING)
        self.drain(input=self.envelopes(*({"payload": row} for row in ids([1, 2, 1]))), output=self.output(), batch_size=1, send_window=1)
        self.assertEqual(self.stored(), [1, 1, 2])

    def test_trap1_deduplicate_redeliveries_drops_only_equal_ids_with_equal_rows(self):
        self.create("id UInt8", DEDUPLICATING)
        source = self.envelopes({"payload": {"id": 1}}, {"payload": {"id": 2}}, {"payload": {"id": 1}, "message_id": str(uuid.UUID(int=2))})
        for _ in range(2):
            self.drain(input=source, output=self.output(deduplicate_redeliveries=True), batch_size=1)
            self.assertEqual(self.stored(), [1, 1, 2])

    def test_trap1_an_insert_whose_response_is_lost_is_stored_once(self):
        self.create("id UInt8, mark String", DEDUPLICATING)
        responses = [None, b"__exception__\r\n", b"", b"<html>\n", b"", None]

        def lose(parameters, _, body):
            return responses.pop(0) if responses and "insert_deduplication_token" in parameters else body

        self.append(ids([*range(5), 300, *range(5, 50)]))
        output = self.output(url=self.proxy(lose), columns={"id": "${payload:id}", "mark": "${gen:uuid}"})
        self.drain(output=output, batch_size=10, send_window=1)
        self.assertEqual((self.stored(), responses), (list(range(50)), []))
        self.assert_reasons(self.reasons(), '"300" is out of range')

    def test_trap1_combined_batches_whose_response_is_lost_are_stored_once(self):
        self.create("id UInt16", DEDUPLICATING)
        lost = set()

        def lose_once(parameters, request, body):
            token = parameters.get("insert_deduplication_token")
            if request.count(b'{"id":') <= 5 or token in lost or len(lost) == 3:
                return body
            lost.add(token)
            return None

        self.append(ids([*range(22), -1, *range(22, 400)]))
        self.drain(output=self.output(url=self.proxy(lose_once), compression="none"), batch_size=5, send_window=12)
        self.assertEqual((self.stored(), len(lost)), (list(range(400)), 3))
        self.assert_reasons(self.reasons(), "-1 is out of range")

    def test_trap2_a_value_that_would_change_is_a_dead_letter(self):
        self.create("id UInt8, i Int32, d Decimal(9, 2), t DateTime, ms DateTime64(3), day Date, n UInt8, a Array(Tuple(x UInt8))")
        misfits = {"id": 300, "i": 3000000000, "d": 1.239, "t": 1700000000000, "ms": 1700000000, "day": "1950-01-01", "n": None}
        reasons = self.insert([*({name: value} for name, value in misfits.items()), {"a": [{"x": 1}, {"x": -1}]}])
        self.assert_reasons(reasons, *(f'column "{name}"' for name in [*misfits, "a[1].x"]))
        self.assertEqual(self.stored(), [])

    def test_trap2_an_integer_that_a_json_array_would_round_is_a_dead_letter(self):
        self.create("id UInt8, v JSON")
        misfits = [[2**53 + 1, 0.5], [-1, 2**64 - 1], [[2**53 + 1], [0.5]]]
        arrays = [[2**53 + 1, -1], [1, 2**64 - 1], [1, 0.5], [{"n": 2**53 + 1}, {"n": 0.5}]]
        reasons = self.insert([{"id": number, "v": {"a": array}} for number, array in enumerate(misfits + arrays)])
        self.assert_reasons(reasons, *['column "v"'] * len(misfits))
        self.assertEqual(self.sql("SELECT v FROM $T ORDER BY id"), [[{"a": array}] for array in arrays])

    def test_an_empty_cell_is_null_where_the_type_has_no_empty_value(self):
        self.create("id UInt8, n Nullable(Int32), day Nullable(Date), s Nullable(String)")
        self.assert_reasons(self.insert([{"id": 1, "n": "", "day": "", "s": ""}, {"id": ""}]), 'column "id"')
        self.assertEqual(self.sql("SELECT * FROM $T"), [[1, None, None, ""]])

    def test_halving_continues_after_a_lost_response(self):
        self.create("id UInt8, CONSTRAINT positive CHECK id > 0", DEDUPLICATING)
        sizes = []

        def lose_third(parameters, request, body):
            if "insert_deduplication_token" not in parameters:
                return body
            sizes.append(request.count(b'{"id":'))
            return None if len(sizes) == 3 else body

        self.assert_reasons(self.insert(ids(range(16)), url=self.proxy(lose_third), compression="none"), "positive")
        self.assertEqual((sizes[:7], self.stored()), ([16, 8, 4, 4, 4, 2, 1], list(range(1, 16))))

    def test_trap3_unknown_fields_and_second_rows_are_dead_letters(self):
        self.create("id UInt8, m UInt8 MATERIALIZED 1")
        reasons = self.insert([{"di": 1}, '{"id":1}{"id":2}', '{"id":1},{"id":2}', '{"id":1,"id":2}', [1], {"m": 1}, {"id": 7}])
        self.assert_reasons(reasons, 'column "di"', "not valid JSON", "not valid JSON", "repeats", "not a JSON object", 'column "m"')
        self.assertEqual(self.stored(), [7])

    def test_trap4_a_row_that_the_server_refuses_leaves_the_others_stored_once(self):
        self.create("id UInt8, CONSTRAINT lucky CHECK id != 13")
        self.assert_reasons(self.insert(ids(range(20)), username="writer"), "lucky")
        self.assertEqual(self.stored(), [number for number in range(20) if number != 13])

    def test_rows_that_a_failing_view_repeats_are_reported(self):
        self.create("id UInt8, s String")
        self.sql("CREATE MATERIALIZED VIEW $T_view ENGINE = MergeTree ORDER BY n AS SELECT toUInt32(s) AS n FROM $T")
        self.append([{"id": number, "s": "x" if number == 5 else "1"} for number in range(16)])
        host = self.drain(output=self.output())
        self.assertIn("duplicates in the table", host.text)
        self.assertGreaterEqual(host.ledgers()["r"]["counts"]["possible_duplicates"], len(self.stored()) - 16)
        self.assertEqual(self.sql("SELECT count() FROM $T_view"), [[15]])
        self.assert_reasons(self.reasons(), "may have stored the row")

    def test_a_row_that_fails_with_an_unknown_code_uses_attempts_alone(self):
        self.create("id UInt8, pattern String, matches UInt8 MATERIALIZED match(toString(id), pattern)")
        self.append([{"id": number, "pattern": "(" if number == 2 else "a"} for number in range(6)])
        self.drain(output=self.output(), max_deliveries=2)
        self.assertEqual(self.stored(), [0, 1, 3, 4, 5])
        self.assert_reasons(self.reasons(), "CANNOT_COMPILE_REGEXP")

    def test_trap4_too_many_partitions_split_the_batch(self):
        self.create("id UInt8", "PARTITION BY id ORDER BY id")
        self.assertEqual(self.insert(ids(range(10)), settings={"max_partitions_per_insert_block": 3}), [])
        self.assertEqual(self.stored(), list(range(10)))

    def test_trap4_a_missing_table_and_too_many_parts_hold_the_messages(self):
        responses = []
        url = self.proxy(lambda _, __, body: responses.append(body) or body)
        self.append(ids([1, 2]))
        host = self.launch(output=self.output(url=url), batch_size=1)
        self.until(lambda: b"UNKNOWN_TABLE" in b"".join(responses))
        self.create("id UInt8", "ORDER BY id SETTINGS max_parts_in_total = 1")
        self.until(lambda: b"TOO_MANY_PARTS" in b"".join(responses))
        self.sql("ALTER TABLE $T RESET SETTING max_parts_in_total")
        self.await_rows(host, [1, 2])

    def test_trap6_an_insert_waits_for_storage_with_each_compression(self):
        self.create("id UInt8")
        requests = []
        url = self.proxy(lambda parameters, _, body: requests.append(parameters) or body)
        for number, compression in enumerate(["none", "gzip", "zstd", "lz4"]):
            self.insert(ids([number]), url=url, compression=compression, async_insert=bool(number % 2))
            names = ["async_insert", "wait_for_async_insert", "distributed_foreground_insert", "wait_end_of_query"]
            self.assertEqual([requests[-1][name] for name in names], [str(number % 2), "1", "1", "1"])
        self.assertEqual(self.stored(), [0, 1, 2, 3])
        report = self.bridge("check", self.route_file(output=self.output(async_insert=True, wait_for_async_insert=False)))
        self.assertIn("at most once", report.stdout)

    def test_the_output_follows_alter_table(self):
        self.create("id UInt16, old UInt8")
        host = self.launch(output=self.output(on_unknown_field="ignore"))
        self.append([{"id": 1, "new": 5}])
        self.await_rows(host, [1])
        steps = [
            ("ADD COLUMN new UInt8", [{"id": 2, "new": 6}]),
            ("MODIFY COLUMN id UInt8", ids([300, 3])),
            ("DROP COLUMN old", ids([4])),
            ("MODIFY COLUMN id UInt32", ids([70000])),
        ]
        for change, rows in steps:
            self.sql("ALTER TABLE $T " + change)
            expected = [*self.stored(), rows[-1]["id"]]
            self.append(rows)
            self.await_rows(host, expected)
        host.process.send_signal(signal.SIGTERM)
        host.end()
        self.assertEqual(self.sql("SELECT id, new FROM $T WHERE new > 0"), [[2, 6]])
        self.assert_reasons(self.reasons(), 'column "id" (UInt8): 300')

    def test_options_accept_nulls_and_excess_digits_but_no_overflow(self):
        self.create("id UInt8 DEFAULT 9, d Decimal(9, 2), t DateTime, e UInt8 EPHEMERAL, n Nullable(UInt8) DEFAULT e + 1")
        rows = [{"id": None, "d": 1.239, "t": "2024-01-01T00:00:00.9Z", "e": 4}, {"id": 256}, {"id": None}]
        self.assert_reasons(self.insert(rows, null_as_default=True, allow_precision_loss=True), "out of range")
        expected = [[9, 0, "1970-01-01T00:00:00Z", 1], [9, decimal.Decimal("1.23"), "2024-01-01T00:00:00Z", 5]]
        self.assertEqual(self.sql("SELECT * FROM $T ORDER BY d"), expected)

    def test_columns_take_templates_and_record_deletes(self):
        self.create("id UInt8, tags Array(String), `o p` Nullable(String), origin String")
        deletion = {"payload": {"id": 1, "tags": ["a"]}, "metadata": {"postgres.operation": "delete"}}
        self.drain(input=self.envelopes(deletion), output=self.output())
        columns = {"id": "${payload:id}", "tags": "${payload:tags}", "o p": "${metadata:postgres.operation}", "origin": "shop"}
        source = self.envelopes(deletion, {"payload": {"id": 2, "tags": []}}, {"payload": {"tags": []}})
        self.drain(input=source, output=self.output(columns=columns))
        self.assertEqual(self.sql("SELECT * FROM $T ORDER BY id"), [[1, ["a"], "delete", "shop"], [2, [], None, "shop"]])
        self.assert_reasons(self.reasons(), "a captured delete", 'column "id": ${payload:id} has no value')

    def test_a_row_without_its_unchanged_value_is_reported(self):
        self.create("id UInt8, large Nullable(String)")
        changes = [{"payload": {"id": 1}, "metadata": {"postgres.unchanged": f'["{name}"]'}} for name in ("large", "other")]
        changes += [{"payload": {"id": 2, "large": value}} for value in ("__debezium_unavailable_value", "x")]
        for options in ({}, {"columns": {"id": "${payload:id}", "large": "${payload:large}"}}):
            host = self.drain(input=self.envelopes(*changes), output=self.output(**options))
            self.assertIn("REPLICA IDENTITY FULL", host.text)
            self.assertEqual(host.ledgers()["r"]["counts"]["rows_with_lost_cells"], 2)
        self.assertEqual(len(self.stored()), 8)

    def test_check_tests_the_login_the_table_and_the_permission(self):
        self.create("id UInt8")
        cases = {
            "AUTHENTICATION_FAILED": {"username": "reader", "password": "wrong"},
            "READONLY": {"username": "reader", "password": "p:w"},
            "UNKNOWN_TABLE": {"table": "absent"},
            "no writable column": {"columns": {"absent": "x"}},
            "sets async_insert itself": {"settings": {"async_insert": 1}},
            "inside quotes": {"lookup_query": "SELECT '${payload:id}'"},
            "": {"username": "writer"},
        }
        for error, options in cases.items():
            report = self.bridge("check", "--connect", self.route_file(output=self.output(**options)))
            self.assertIn(error, report.stdout + report.stderr)
            self.assertEqual(report.returncode != 0, bool(error), report)
        self.assertEqual(self.stored(), [])

    def test_transfer_moves_a_table_unchanged(self):
        self.create("id UInt64, t DateTime64(6, 'Asia/Tokyo'), d Decimal(38, 9), f Float64, s String")
        self.sql("INSERT INTO $T SELECT bitNot(number), now64(6), '12345678901234567.5', 1 / number, repeat('\n/', 600000) FROM numbers(4)")
        self.sql("CREATE TABLE $T_copy AS $T")
        place = f"127.0.0.1:{self.server.port}/mqb?table={self.table}"
        source = f"clickhouse://reader:p%3Aw@{place}&cursor_column=id&max_response_bytes=4000000"
        result = self.bridge("transfer", "--drain", source, f"clickhouse://{place}_copy")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.sql("SELECT sum(sipHash64(*)) FROM $T_copy"), self.sql("SELECT sum(sipHash64(*)) FROM $T"))

    # The cursor input

    def test_equal_cursor_values_and_identical_rows_span_pages(self):
        self.create("id UInt8, n UInt32", "ORDER BY id")
        self.sql("INSERT INTO $T SELECT intDiv(number, 4000), if(number < 2500, 0, number) FROM numbers(9000)")
        for _ in range(2):
            self.read()
            self.assertEqual(sorted(row["n"] for row in self.lines()), [0] * 2500 + list(range(2500, 9000)))

    def test_later_rows_with_the_last_cursor_value_are_read_once(self):
        self.create("id UInt8, n UInt32")
        host = self.launch(input=self.server.input(self.table))
        for count in (20, 40):
            self.sql(f"INSERT INTO $T SELECT 1, number FROM numbers({count - 20}, 20)")
            self.until(lambda count=count: host.wait_a_moment() and len(self.lines()) >= count)
        host.process.send_signal(signal.SIGTERM)
        self.assertEqual(host.end(), 0)
        self.sql("INSERT INTO $T SELECT 1 + (number >= 60), number FROM numbers(39, 41)")
        self.read()
        self.assertEqual(sorted(row["n"] for row in self.lines()), sorted([39, *range(80)]))

    def test_each_type_of_cursor_resumes(self):
        cursors = {
            "DateTime('Europe/Berlin')": (1729992600, 1729992601),  # in the hour that occurs twice
            "Nullable(DateTime64(9))": ("'2024-01-01 00:00:00.000000001'", "'2024-01-01 00:00:00.000000002'"),
            "LowCardinality(String)": (r"'a\t\\N`\''", "'b'"),
            "Decimal(38, 2)": ("'-1.25'", "'-1.24'"),
            "Date": ("'2024-01-01'", "'2024-01-02'"),
        }
        for index, (kind, values) in enumerate(cursors.items()):
            self.table += "x"
            self.create(f"id {kind}, n UInt8")
            for number, value in enumerate(values):
                self.sql(f"INSERT INTO $T VALUES ({value}, {number})")
                self.assertNotIn("not read", self.read(select_columns="n").text)
            self.assertEqual(self.lines(), [{"n": 0}, {"n": 1}] * (index + 1), kind)

    def test_a_row_below_the_cursor_is_reported_once_and_a_set_position_reads_it(self):
        self.create("id UInt8")
        self.sql("INSERT INTO $T VALUES (1), (5)")
        self.read()
        self.sql("INSERT INTO $T VALUES (2), (3), (6)")
        self.assertIn("2 rows of the table", self.read().text)
        self.assertNotIn("rows of the table", self.read().text)
        result = self.bridge("checkpoint", "set", "r", "routes.json", "--to", "int:1")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertNotIn("rows of the table", self.read().text)
        self.assertEqual(self.lines(), ids([1, 5, 6, 2, 3, 5, 6]))

    def test_a_table_that_is_reloaded_below_the_cursor_is_reported_once(self):
        self.create("id UInt8")
        self.sql("INSERT INTO $T SELECT number FROM numbers(10)")
        self.read()
        self.sql("TRUNCATE TABLE $T")
        self.sql("INSERT INTO $T VALUES (1), (2)")
        self.assertIn("ends below the cursor value 9", self.read().text)
        self.assertNotIn("below", self.read().text)

    def test_min_age_leaves_recent_rows(self):
        self.create("id DateTime, n UInt8")
        self.sql("INSERT INTO $T VALUES (now() - 7200, 1), (now(), 2)")
        self.read(min_age="1h", select_columns="n")
        self.assertEqual(self.lines(), [{"n": 1}])

    def test_trap5_a_result_that_fails_late_yields_no_rows(self):
        self.create("id UInt8")
        self.sql("INSERT INTO $T VALUES (1), (2), (3)")
        endings = [b"\r\n__exception__\r\nCode: 395\r\n", b'"2"\t1\t{"id']

        def fail_late(_, __, body):
            return body.splitlines(keepends=True)[0] + endings.pop() if endings and b'{"id"' in body else body

        self.read(url=self.proxy(fail_late))
        self.assertEqual((self.lines(), endings), (ids([1, 2, 3]), []))

    # Lookups

    def test_a_lookup_binds_its_values(self):
        self.create("id UInt64, name String")
        self.sql(r"INSERT INTO $T VALUES (18446744073709551615, 'a'), (2, 'O\'Neil\t\\N&=%`')")
        query = f"SELECT id FROM {self.table} " + "WHERE name IN (${payload:who.0}) OR id = ${expr:id} -- it's a comment"
        self.append([{"who": ["O'Neil\t\\N&=%`"]}, {"id": 2**64 - 1}, {"who": ["') OR 1 --"]}, {"id": "x"}, {}])
        source = self.output(lookup_query=query, username="reader", password="p:w")
        self.drain(output={"file": {"path": "out.jsonl", "format": "lines"}, "steps": [{"lookup": {"from": source, "into": "row"}}]})
        self.assertEqual([line["row"] for line in self.lines()], [{"id": 2}, {"id": 2**64 - 1}, None, None])
        self.assert_reasons(self.reasons(), "TYPE_MISMATCH")

    def lookup_output(self, condition):
        source = self.output(lookup_query=f"SELECT id FROM {self.table} WHERE {condition}")
        return {"file": {"path": "out.jsonl", "format": "lines"}, "steps": [{"lookup": {"from": source, "into": "row"}}]}

    def test_a_lookup_binds_long_decimals_and_arrays(self):
        self.create("id UInt8, d Decimal(30, 2)")
        self.sql("INSERT INTO $T VALUES (1, '12345678901234567.89'), (2, '12345678901234567.88'), (3, '1.5')")
        self.append(['{"d":12345678901234567.88}', {"d": 1.5}, {"ids": [9, None, 2]}, {"ids": [9, "3"]}, {"ids": []}])
        self.drain(output=self.lookup_output("d = ${payload:d} OR id IN (${payload:ids})"))
        self.assertEqual(self.reasons(), [])
        self.assertEqual([line["row"] for line in self.lines()], [*ids([2, 3, 2, 3]), None])

    def test_a_lookup_with_a_syntax_error_fails_the_route(self):
        self.append([{}])
        host = self.launch("--drain", output=self.lookup_output("1 FORMAT CSV"))
        self.assertNotEqual(host.end(), 0)
        self.assertIn("Syntax error", host.text)
        self.assertEqual(self.reasons(), [])


if __name__ == "__main__":
    bridge.main()
