"""The faults of a route that ends in an SQL mirror. Its table has no key, so each repeat shows."""

import databases
from binlog_servers import LoggingServer
from stored_positions import SqliteTable, other_end, require_plugin, verify_once


class MirrorTable(SqliteTable):
    serial = "INT"

    def output(self):
        return self.table(mirror=True)


def require_mirror(cell, *types):
    name = next((name for name in cell.config() if name in types), None)
    if name is None or not cell.endpoint.is_durable or cell.is_transactional:
        cell.skipTest(f"does not apply: a mirror has this fault only with the saved position of {', '.join(types)}")
    require_plugin(cell, "sqlx")
    if name != "kafka":
        cell.server.sql(f"ALTER TABLE {cell.source.name} DROP COLUMN id")
    cell.sink = other_end(cell, MirrorTable, databases.Sqlite())
    return name


def target_restored(cell):
    """The source delivers what the backup lacks again. A replication slot cannot, so the mirror repairs its table."""
    name = require_mirror(cell, "kafka", "mysql_cdc", "postgres_cdc")
    cell.run_route()
    cell.transfer(20)
    cell.sink.back_up()
    cell.transfer(40)
    cell.sink.restore()
    if name != "postgres_cdc":
        verify_once(cell)
        return
    cell.send(20)
    cell.assertTrue(cell.host.wait_for("was repaired: it had 40 missing, 0 extra and 0 different rows"), cell.host.text)
    cell.wait("the new rows", lambda: not cell.missing())
    cell.assertCountEqual(cell.arrived(), range(80))


def source_failover(cell):
    """The primary stops while the mirror is inside a transaction. Only MySQL's replicas have positions of their own."""
    require_mirror(cell, "mysql_cdc")
    primary = cell.server
    replica = cell.enterContext(LoggingServer(server_id=2))
    replica.sql(primary.sql(f"SHOW CREATE TABLE {cell.source.name}")[0][1])
    replica.follow(primary)
    replica.sql("START REPLICA")
    capture = {"url": f"{primary.url()},{replica.url()}", "tables": [cell.source.name]}
    cell.run_route(input={"mysql_cdc": capture, "steps": [{"limiter": {"messages_per_second": 300}}]})
    cell.send(1500)
    cell.wait("the replica", lambda: cell.arrived() and replica.gtids() == primary.gtids())
    replica.sql("STOP REPLICA")
    with primary.down():
        cell.source.server = replica
        verify_once(cell)
    cell.assertNotIn("another server, slot", cell.host.text)
