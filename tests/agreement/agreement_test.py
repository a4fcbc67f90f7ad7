"""Runs the tables through each component that reads their values. A class is one plugin or server, and a test is one table."""

import json
import re
from decimal import Decimal

import bridge
import clickhouse_server
import databases
import routes
import servers
from routes import file, route
from tables import NUMBERS, TIMESTAMPS, Refused, milliseconds

ACCEPTED = object()  # the result of a reader that does not show the value


class Case(routes.Case):
    def assert_agrees(self, reader, table, results, resolution=None):
        for row, result in zip(table, results, strict=True):
            expected = row.expected_of(reader)
            with self.subTest(reader=reader, text=row.text):
                if isinstance(expected, Refused):
                    self.assertIsInstance(result, Refused)
                    self.assertIn(expected.message, result.message)
                elif result is not ACCEPTED:
                    self.assertEqual(result, expected - expected % resolution if resolution else expected)

    def through(self, table, output, stored, *steps, template='{{"n":{n},"v":{text}}}'):
        """Sends one message for each row. `stored()` returns pairs of n and the value; every other row must be a dead letter."""
        self.write("in", "".join(template.format(n=n, text=row.text) + "\n" for n, row in enumerate(table)))
        self.write("out", "")
        running = self.host("--drain", r=route(file("in"), output, steps=list(steps), batch_size=1))
        running.end()
        self.assertEqual(running.ledgers()["r"]["state"], "completed", running.text)
        results = dict(stored())
        missing = [n for n in range(len(table)) if n not in results]
        letters = sorted(self.dead_letters(running), key=lambda letter: letter["id"])
        results |= {n: Refused(letter["error"]) for n, letter in zip(missing, letters, strict=True)}
        return [results[n] for n in range(len(table))]

    def records(self, convert, name="out"):
        return [(record["n"], convert(record["v"])) for record in (json.loads(line, parse_float=Decimal) for line in self.lines(name))]

    def as_option(self, table, command):
        """`command(string)` runs the program."""
        runs = [command(json.loads(row.text)) for row in table]
        return [ACCEPTED if done.returncode == 0 else Refused(done.stderr) for done in runs]


class Host(Case):
    def evaluated(self, table, expression, convert):
        return self.through(table, file("out"), lambda: self.records(convert), {"transform": f"{{n: n, v: {expression}}}"})

    def test_timestamps_in_parse_date(self):
        self.assert_agrees("parseDate", TIMESTAMPS, self.evaluated(TIMESTAMPS, 'toEpoch(parseDate(v), "ms")', int))

    def test_timestamps_in_d(self):
        self.assert_agrees("d", TIMESTAMPS, self.evaluated(TIMESTAMPS, "d(v).timestamp()", int))

    def test_numbers(self):
        self.assert_agrees("expression", NUMBERS, self.evaluated(NUMBERS, "number(v)", Decimal))

    def test_timestamps_in_aggregate_are_those_of_d(self):
        step = {"consistency": "single_writer", "key": "${payload:n}", "time": "v", "into": "state", "fields": {"events": "count"}}
        results = self.through(TIMESTAMPS, file("out"), lambda: self.records(lambda _: ACCEPTED), {"aggregate": step})
        self.assert_agrees("d", TIMESTAMPS, results)

    def test_timestamps_in_dlq_since(self):
        state = self.send(["x"], file("out")).state
        results = self.as_option(TIMESTAMPS, lambda text: self.bridge("dlq", "list", "--state-dir", state, "--since", text))
        self.assert_agrees("dlq_since", TIMESTAMPS, results)


class Window(Case):
    def windows(self, table, convert, **options):
        window = {"group_by": ["n"], "partitions": 1, "in_memory": True} | options
        return self.through(table, file("out"), lambda: self.records(convert), {"window": window})

    def test_timestamps(self):
        options = {"size": "1ms", "time": "v", "start_field": "v", "fields": {"events": "count"}}
        # In order of time, so that no event is late.
        table = sorted(TIMESTAMPS, key=lambda row: 0 if isinstance(row.result, Refused) else row.expected_of("window"))
        self.assert_agrees("window", table, self.windows(table, milliseconds, **options))

    def test_numbers(self):
        self.assert_agrees("window", NUMBERS, self.windows(NUMBERS, Decimal, size="1d", fields={"v": "sum(v)"}))


class LineProtocol(Case):
    def test_timestamps(self):
        def points():
            return [map(int, re.fullmatch(r"m n=(\d+)i? (-?\d+)", line).groups()) for line in self.lines()]

        step = {"line_protocol": {"to": "line_protocol", "measurement": "m", "time_key": "v", "precision": "ms"}}
        self.assert_agrees("line_protocol", TIMESTAMPS, self.through(TIMESTAMPS, file("out"), points, step))


class Copybook(Case):
    def test_numbers(self):
        layout = "01 R.\n 05 n PIC 9(4).\n 05 v PIC S9(21)V9(10) COMP-3.\n"
        steps = [{"copybook": {"to": to, "layout": layout}} for to in ("copybook", "json")]
        self.assert_agrees("copybook", NUMBERS, self.through(NUMBERS, file("out"), lambda: self.records(Decimal), *steps))


class Parquet(Case):
    def column(self, table, kind, convert):
        def rows():
            self.drain(file("out.parquet", format="parquet"), file("out"))
            return self.records(convert)

        return self.through(table, file("out.parquet", format="parquet", format_options={"schema": {"n": "int32", "v": kind}}), rows)

    def test_timestamps(self):
        self.assert_agrees("parquet", TIMESTAMPS, self.column(TIMESTAMPS, "timestamp(ms)", milliseconds))

    def test_numbers(self):
        self.assert_agrees("parquet", NUMBERS, self.column(NUMBERS, "decimal(31,10)", Decimal))


class ObjectStore(Case):
    def test_timestamps(self):
        store = self.folder / "store"

        def hours():
            for path in store.glob("*/*/*/*/*"):
                hour = milliseconds("{}-{}-{}T{}:00Z".format(*path.relative_to(store).parts[:4]))
                yield from ((json.loads(line)["n"], hour) for line in path.read_text().splitlines())

        options = {"url": f"file://{store}", "format": "lines", "date_partition_time": "${payload:v}", "date_partition_unit": "hour"}
        self.assert_agrees("object_store", TIMESTAMPS, self.through(TIMESTAMPS, {"object_store": options}, hours), resolution=3_600_000)


class Start(Case):
    def assert_start_agrees(self, reader, kind, **options):
        self.assert_agrees(reader, TIMESTAMPS, self.as_option(TIMESTAMPS, lambda text: self.check({kind: options | {"start": text}}, None)))


class Kafka(Start):
    def test_timestamps(self):
        self.assert_start_agrees("kafka_start", "kafka", url="127.0.0.1:9092", topic="t", group="g")


class Redis(Start):
    def test_timestamps(self):
        self.assert_start_agrees("redis_start", "redis_streams", url="redis://127.0.0.1", stream="s")


class Avro(Case):
    @classmethod
    def setUpClass(cls):
        from schema_registry_test import Registry  # it needs the Avro and Protobuf clients, which the other classes do not

        cls.server = cls.enterClassContext(Registry())

    def field(self, table, kind, convert):
        fields = [{"name": "n", "type": "int"}, {"name": "v", "type": kind}]
        self.server.register(self.name, {"type": "record", "name": "Row", "fields": fields})
        registry = {"url": self.server.url()}

        def decoded():
            self.drain(file("encoded", format="envelope") | {"steps": [{"schema_registry": registry}]}, file("out"))
            return self.records(convert)

        encoder = {"steps": [{"schema_registry": registry | {"subject": self.name}}]}
        return self.through(table, file("encoded", format="envelope") | encoder, decoded)

    def test_timestamps(self):
        self.assert_agrees("avro", TIMESTAMPS, self.field(TIMESTAMPS, {"type": "long", "logicalType": "timestamp-millis"}, milliseconds))

    def test_numbers(self):
        kind = {"type": "bytes", "logicalType": "decimal", "precision": 31, "scale": 10}
        self.assert_agrees("avro", NUMBERS, self.field(NUMBERS, kind, Decimal))


class MongoDb(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDb())

    def test_timestamps(self):
        import pymongo

        def documents():
            with pymongo.MongoClient(self.server.url(), tz_aware=True) as client:
                return [(document["n"], milliseconds(document["v"].isoformat())) for document in client.d[self.name].find()]

        template = '{{"n":{n},"v":{{"$date":{text}}}}}'
        results = self.through(TIMESTAMPS, self.server.output(self.name, format="raw"), documents, template=template)
        self.assert_agrees("mongodb", TIMESTAMPS, results)


class Tables:
    """For an SQL server. A subclass has `reader`, `create`, `timestamp`, `as_milliseconds` and `output()`."""

    def column(self, table, kind, selection, convert):
        self.server.sql(self.create.format(self.name, kind))

        def rows():
            return [(n, convert(value)) for n, value in self.server.sql(f"SELECT n, {selection} FROM {self.name}")]

        return self.through(table, self.output(), rows)

    def test_timestamps(self):
        self.assert_agrees(self.reader, TIMESTAMPS, self.column(TIMESTAMPS, self.timestamp, self.as_milliseconds, int))

    def test_numbers(self):
        self.assert_agrees(self.reader, NUMBERS, self.column(NUMBERS, "Decimal(31,10)", "v", Decimal))


class ClickHouse(Tables, Case):
    reader, timestamp, as_milliseconds = "clickhouse", "DateTime64(3, 'UTC')", "toUnixTimestamp64Milli(v)"
    create = "CREATE TABLE {} (n UInt8, v {}) ENGINE = MergeTree ORDER BY n"

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(clickhouse_server.RelayedClickHouse())

    def output(self):
        return self.server.output(self.name)


class Sqlx(Tables):
    create = "CREATE TABLE {} (n INT PRIMARY KEY, v {})"

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_type())

    def output(self):
        return self.server.table(self.name)


class Postgres(Sqlx, Case):
    server_type = databases.Postgres
    reader, timestamp, as_milliseconds = "postgres", "TIMESTAMPTZ(3)", "extract(epoch FROM v) * 1000"


class MariaDb(Sqlx, Case):
    server_type = databases.MariaDb
    reader, timestamp, as_milliseconds = "mariadb", "DATETIME(3)", "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', v) DIV 1000"


if __name__ == "__main__":
    bridge.main()
