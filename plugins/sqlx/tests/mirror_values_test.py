"""Each edge value of each column type reaches a created table unchanged, through the snapshot and through the stream."""

import json

import bridge
import mirror_columns
import routes
from mirror_test import MySql, Postgres, rows_from_mysql, rows_from_postgres


class Values(routes.Case):
    def mirror(self, source, target, read_rows):
        values = source.workload.values
        columns = {"id": "INT"} | {f"c{number}": declared for number, declared in enumerate(values)}
        source.sql(f"CREATE TABLE t ({', '.join(map(' '.join, columns.items()))}, PRIMARY KEY (id))")
        capture = source.capture()
        output = target.table("${metadata:cdc.table}", mirror=True, create=True)
        config = self.write("mirror.json", json.dumps({"routes": {"r": routes.route(capture, output)}}))
        count = max(map(len, values.values()))
        for keys in (range(count), range(count, 2 * count)):
            source.sql(
                *(f"INSERT INTO t VALUES ({key}, {', '.join(edges[key % len(edges)] for edges in values.values())})" for key in keys)
            )
            running = self.start("run", config, "--drain")
            self.assert_ended(running)
        expected, actual = (sorted(read_rows(server, "t", columns)) for server in (source, target))
        for rows in zip(expected, actual, strict=True):
            self.assertEqual([cells for cells in zip(columns.values(), *rows, strict=True) if cells[1] != cells[2]], [])

    def test_postgres_to_postgres_without_its_user_defined_types(self):
        with Postgres() as source, Postgres() as target:
            source.sql(*mirror_columns.POSTGRES_TYPES)
            self.mirror(source, target, rows_from_postgres)

    def test_mysql_to_mysql(self):
        with MySql() as source, MySql() as target:
            self.mirror(source, target, rows_from_mysql)

    def test_mysql_to_postgres(self):
        with MySql() as source, Postgres() as target:
            self.mirror(source, target, rows_from_mysql)


if __name__ == "__main__":
    bridge.main()
