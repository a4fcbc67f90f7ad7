"""The table of types runs from every typed source to every typed output, through a filter and a rename."""

import datetime as dt
import json
import struct
import uuid
from decimal import Decimal

import manual_page
import typed_files
import typed_tables
from type_table import CREATED, EDGES, LACKED_EDGES, NESTED, READ, VALUES, JsonNull

import binlog_servers
import bridge
import clickhouse_server
import databases
from parquet_oracles import duckdb
from routes import WITHOUT_DELETES, is_capture
from schema_registry_test import Registry, avro, framed, logical, record

FILTERED_ID = 0
EDGE_IDS = {edge: number for number, edge in enumerate(EDGES, 10)}
FROM_TEXT = dict.fromkeys(("json", *NESTED), json.loads) | {
    "uint64": int,
    "double": float,
    "decimal(38,10)": Decimal,
    "uuid": uuid.UUID,
    "date": dt.date.fromisoformat,
    "time": dt.time.fromisoformat,
    "timestamp": dt.datetime.fromisoformat,
    "local_timestamp": dt.datetime.fromisoformat,
}


def comparable(kind, value):
    """Undoes what a client, or a column of a substitute type, does to the form of a value."""
    if kind == "json" and value == "null":
        return JsonNull
    if isinstance(value, str) and kind in FROM_TEXT:
        value = FROM_TEXT[kind](value)
    if isinstance(value, float):
        return "NaN" if value != value else struct.pack(">f" if kind == "float" else ">d", value).hex()
    if isinstance(value, dt.timedelta):
        return (dt.datetime.min + value).time()
    if isinstance(value, dt.datetime) and value.tzinfo:
        return value.astimezone(dt.UTC).replace(tzinfo=None)
    return bytes(value) if isinstance(value, memoryview) else value


def columns_of(source):
    return {"id": "int64"} | {f"c{number}": kind for number, kind in enumerate(VALUES) if kind in READ[source.name]}


def rows_of(source):
    """Nulls and zeros come first, since they mislead inference."""
    columns = columns_of(source)
    low, high = ({name: VALUES[kind][end] for name, kind in columns.items()} for end in (0, 1))
    nulls = {name: low[name] if kind in source.never_null else None for name, kind in columns.items()}
    rows = [high | {"id": FILTERED_ID}, nulls | {"id": 1}, low | {"id": 2}, high | {"id": 3}]
    for edge, (edge_kind, value) in EDGES.items():
        if edge not in LACKED_EDGES.get(source.name, ()):
            rows += [low | {"id": EDGE_IDS[edge], name: value} for name, kind in columns.items() if kind == edge_kind]
    return rows


def renamed(fields):
    return {name if name == "id" else f"new_{name}": value for name, value in fields.items()}


class Conversions(bridge.Case):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.postgres = typed_tables.Postgres(cls.enterClassContext(databases.Postgres("max_wal_senders = 40")))
        cls.mariadb = typed_tables.MariaDb(cls.enterClassContext(binlog_servers.LoggingServer()))
        cls.sqlite = typed_tables.Sqlite(cls.enterClassContext(databases.Sqlite()))
        cls.clickhouse = typed_tables.ClickHouse(cls.enterClassContext(clickhouse_server.RelayedClickHouse()))
        cls.registry = typed_files.RegisteredAvro(cls.enterClassContext(Registry()))
        cls.targets = [typed_files.Parquet(), typed_files.AvroFile(), cls.registry, cls.postgres, cls.mariadb, cls.sqlite, cls.clickhouse]

    def setUp(self):
        super().setUp()
        self.source_path = self.folder / f"t{uuid.uuid4().hex[:8]}"

    def path_of(self, target):
        """Its name is also that of the route."""
        return self.source_path.with_name(f"{self.source_path.name}_{type(target).__name__.lower()}")

    def drain(self, source, endpoint):
        members = renamed({name: name for name in columns_of(source)})
        rename = "{" + ", ".join(f"{new}: {old}" for new, old in members.items()) + "}"
        keeps = f"id != {FILTERED_ID}"
        if is_capture(endpoint):
            keeps += " and " + WITHOUT_DELETES["filter"]
        shared = {"input": endpoint, "steps": [{"filter": keeps}, {"transform": rename}]}
        routes = {self.path_of(target).name: shared | {"output": target.output(self.path_of(target))} for target in self.targets}
        host = self.start("run", self.write("routes.json", json.dumps({"routes": routes})), "--drain")
        host.end()
        self.assertTrue(host.summary_file.exists(), host.text)
        self.assertEqual({ledger["state"] for ledger in host.ledgers().values()}, {"completed"}, host.text)

    def assert_stored(self, source, target, errors):
        columns = renamed(columns_of(source))
        expected = {row["id"]: renamed(row) for row in rows_of(source) if row["id"] != FILTERED_ID}
        refused = [EDGES[edge][0] for edge in LACKED_EDGES.get(target.name, ()) if expected.pop(EDGE_IDS[edge], None)]
        self.assertEqual(len(errors), len(refused), errors)
        for name, kind in columns.items():
            facts = (name, kind, CREATED[target.name][kind])
            self.assertEqual(sum(all(fact in error for fact in facts) for error in errors if kind in refused), refused.count(kind), errors)

        types, rows = target.read(self.path_of(target), columns)
        self.assertEqual(types, {name: CREATED[target.name][kind] for name, kind in columns.items()})
        self.assertCountEqual([row["id"] for row in rows], expected)
        empty = dict(zip(NESTED, ([], {}, {"n": None}), strict=True)) if target.never_null else {}
        for name, kind in columns.items():
            values = {number: empty.get(kind) if row[name] is None else comparable(kind, row[name]) for number, row in expected.items()}
            self.assertEqual({row["id"]: comparable(kind, row[name]) for row in rows}, values, kind)

    def assert_arrives(self, source, endpoint):
        self.drain(source, endpoint)
        letters = json.loads(self.bridge("dlq", "list", "routes.json", "--json").stdout)
        for target in self.targets:
            with self.subTest(type(target).__name__):
                self.assert_stored(source, target, [letter["error"] for letter in letters if letter["route"] == self.path_of(target).name])

    def assert_converts(self, source):
        self.assert_arrives(source, source.source(self.source_path, columns_of(source), rows_of(source)))

    def assert_converts_snapshot(self, source):
        source.source(self.source_path, columns_of(source), rows_of(source))
        self.assert_arrives(source, source.capture(self.source_path))

    def assert_converts_changes(self, source):
        source.create(self.source_path, columns_of(source))
        self.drain(source, source.capture(self.source_path))
        for target in self.targets:
            self.path_of(target).unlink(missing_ok=True)
        source.insert(self.source_path, columns_of(source), rows_of(source))
        self.assert_arrives(source, source.capture(self.source_path))

    def test_parquet(self):
        self.assert_converts(typed_files.Parquet())

    def test_registered_avro(self):
        self.assert_converts(self.registry)

    def test_avro_file(self):
        self.assert_converts(typed_files.AvroFile())

    def test_protobuf(self):
        self.assert_converts(typed_files.Protobuf())

    def test_copybook(self):
        self.assert_converts(typed_files.Copybook())

    def test_clickhouse(self):
        self.assert_converts(self.clickhouse)

    def test_sqlite(self):
        self.assert_converts(self.sqlite)

    def test_postgres_table(self):
        self.assert_converts(self.postgres)

    def test_postgres_snapshot(self):
        self.assert_converts_snapshot(self.postgres)

    def test_postgres_changes(self):
        self.assert_converts_changes(self.postgres)

    def test_mariadb_table(self):
        self.assert_converts(self.mariadb)

    def test_mariadb_snapshot(self):
        self.assert_converts_snapshot(self.mariadb)

    def test_mariadb_changes(self):
        self.assert_converts_changes(self.mariadb)

    def run_routes(self, routes):
        done = self.bridge("run", self.write("routes.json", json.dumps({"routes": routes})), "--drain")
        self.assert_ended(done)
        return done.stderr

    def stored_rows(self, endpoint, *steps):
        """The only row of each target, by its system."""
        paths = {target: self.path_of(target) for target in self.targets}
        self.run_routes({path.name: {"input": endpoint, "steps": steps, "output": target.output(path)} for target, path in paths.items()})
        return {target.name: target.read(path, {"v": "", "j": ""})[1][0] for target, path in paths.items()}

    def test_debezium_events_keep_a_negative_scale_and_a_json_null(self):
        table = self.source_path.name
        self.postgres.server.sql(
            f"CREATE TABLE {table} (id int PRIMARY KEY, v numeric(5,-2), j jsonb)", f"INSERT INTO {table} VALUES (1, -9999900, 'null')"
        )
        capture = self.postgres.capture(self.source_path)
        capture["postgres_cdc"] |= {"format": "debezium", "topic_prefix": "shop"}
        for system, row in self.stored_rows(capture, {"transform": "after"}).items():
            self.assertEqual((row["v"], row["j"]), (-9999900, "null"), system)

    def test_a_zoned_time_and_a_nested_json_null_survive_steps(self):
        duckdb.sql(f"COPY (SELECT '10:00:00+00'::timetz v, {{'j': 'null'::json}} s) TO '{self.source_path}' (FORMAT parquet)")
        source = {"file": {"path": str(self.source_path), "format": "parquet", "resume": False}}
        rows = self.stored_rows(source, {"transform": "{v: v, j: s.j}"}, {"transform": "omit($root, 'x')"}, {"types": {"j": "json"}})
        (rows["Parquet"]["v"],) = duckdb.sql(f"SELECT v FROM read_parquet('{self.path_of(self.targets[0])}')").fetchall()[0]
        for system, row in rows.items():
            self.assertEqual((comparable("time", row["v"]), row["j"]), (dt.time(10, tzinfo=dt.UTC), "null"), system)

    def test_a_list_with_both_kinds_of_null_is_reported(self):
        duckdb.sql(f"COPY (SELECT ['null'::json] kept, ['null'::json, NULL] mixed) TO '{self.folder}/in.parquet'")
        log = self.run_routes({"r": {"input": {"file": {"path": "in.parquet"}}, "output": {"file": {"path": "out.avro"}}}})
        self.assertIn("has both a JSON null and NULL", log)
        self.assertEqual(typed_files.AvroFile().read(self.folder / "out.avro", {})[1], [{"kept": ["null"], "mixed": [None, None]}])

    def test_a_local_timestamp_has_no_zone_in_xml(self):
        columns = {"id": "int64", "at": "local_timestamp"}
        source = self.postgres.source(self.source_path, columns, [{"id": 1, "at": "2024-01-02 03:04:05"}])
        self.run_routes({"r": {"input": source, "output": {"file": {"path": "out.xml"}}}})
        self.assertIn("<at>2024-01-02T03:04:05</at>", (self.folder / "out.xml").read_text())

    def test_a_json_null_in_the_first_row_changes_no_schema(self):
        rows = [{"id": n, "j": value} for n, value in enumerate([JsonNull, None, 1, JsonNull])]
        source = self.targets[0].source(self.source_path, {"id": "int64", "j": "json"}, rows)
        outputs = {self.path_of(target).name: target.output(self.path_of(target)) for target in self.targets}
        outputs |= {kind: {"object_store": {"url": (self.folder / kind).as_uri(), "format": kind}} for kind in ("avro", "parquet")}
        for kind in ("avro", "parquet"):
            (self.folder / kind).mkdir()
        self.run_routes({name: {"input": source, "output": output} for name, output in outputs.items()})
        for target in self.targets:
            stored = target.read(self.path_of(target), {"id": "int64", "j": "json"})[1]
            self.assertCountEqual([row | {"j": comparable("json", row["j"])} for row in stored], rows, target.name)
        for kind in ("avro", "parquet"):
            self.assertEqual(len(list((self.folder / kind).rglob(f"*.{kind}"))), 1)

    def decoded_rows(self, payloads, step):
        source = typed_files.records_input(self.folder / "records", payloads) | {"steps": [step]}
        target = self.folder / f"{next(iter(step))}.avro"
        self.run_routes({"r": {"input": source, "steps": [{"transform": "{v: v, j: j}"}], "output": {"file": {"path": str(target)}}}})
        return [(row["v"], row["j"]) for row in typed_files.AvroFile().read(target, {})[1]]

    def test_split_gives_each_record_its_types(self):
        rows = [{"v": b"a", "j": value} for value in (None, JsonNull, None)]
        self.targets[0].source(self.source_path, {"v": "binary", "j": "json"}, rows)
        stored = self.decoded_rows([self.source_path.read_bytes()], {"split": {"format": "parquet"}})
        self.assertEqual(stored, [(b"a", None), (b"a", "null"), (b"a", None)])

    def test_a_protobuf_null_differs_from_an_unset_value(self):
        schema = 'syntax = "proto3"; import "google/protobuf/struct.proto"; message R { int32 v = 1; google.protobuf.Value j = 2; }'
        self.write("r.proto", schema)
        records = [b"\x08\x01\x12\x02\x08\x00", b"\x08\x02"]
        expected = [(1, "null"), (2, None)]
        self.assertEqual(self.decoded_rows(records, {"protobuf": {"to": "json", "schema_file": "r.proto", "record_name": "R"}}), expected)
        registry = self.registry.registry
        schema_id = registry.register(self.source_path.name, schema, "PROTOBUF")
        records = [framed(schema_id, b"\0" + one) for one in records]
        self.assertEqual(self.decoded_rows(records, {"schema_registry": {"url": registry.url()}}), expected)

    def test_a_registered_date_before_the_year_1_is_reported(self):
        registry, schema = self.registry.registry, record("Row", day=logical("int", "date"))
        payload = framed(registry.register(self.source_path.name, schema), avro(schema, {"day": -735160}))
        source = typed_files.records_input(self.source_path, [payload] * 2) | {"steps": [{"schema_registry": {"url": registry.url()}}]}
        log = self.run_routes({"r": {"input": source, "output": {"file": {"path": "out.jsonl"}}}})
        self.assertEqual(log.count("has its underlying integer"), 1)

    def test_a_local_timestamp_gains_no_zone_in_an_untyped_branch_or_a_lookup(self):
        source = self.postgres.source(self.source_path, {"id": "int64", "at": "local_timestamp"}, [{"id": 1, "at": "2024-01-02 03:04:05"}])
        lookup = {"url": self.postgres.server.url(), "table": self.source_path.name, "lookup_query": "SELECT at FROM {table}"}
        branches = [{"file": {"path": "out.jsonl"}, "steps": [{"lookup": {"from": {"sqlx": lookup}, "into": "found"}}]}]
        self.run_routes({"r": {"input": source, "output": {"fanout": [*branches, {"file": {"path": "out.avro"}}]}}})
        self.assertEqual((self.folder / "out.jsonl").read_text().count('"at":"2024-01-02T03:04:05"'), 2)

    def test_debezium_intervals_and_bits_are_reported(self):
        table, server = self.source_path.name, self.postgres.server
        server.sql(
            f"CREATE TABLE {table} (id int PRIMARY KEY, i interval, b bit(9))",
            f"INSERT INTO {table} VALUES (1, '1 second')",
            f"CREATE TABLE {table}_postgres (LIKE {table})",
        )
        capture = self.postgres.capture(self.source_path)
        capture["postgres_cdc"] |= {"format": "debezium", "topic_prefix": "shop"}
        route = {"input": capture, "steps": [{"transform": "after"}], "output": self.postgres.output(self.path_of(self.postgres))}
        log = self.bridge("run", self.write("routes.json", json.dumps({"routes": {table: route}})), "--drain").stderr
        self.assertEqual(list(server.sql(f"SELECT i::text FROM {table}_postgres")), [])
        for text in ("as microseconds", "as bytes", "a number without a unit"):
            self.assertIn(text, log)

    def test_the_manual_has_the_table(self):
        self.assertEqual(manual_page.PATH.read_text(), manual_page.text(), "run tests/conversions/manual_page.py")


if __name__ == "__main__":
    bridge.main()
