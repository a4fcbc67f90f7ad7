"""A user's ALTER TABLE on MySQL or MariaDB that a bridge has to wait for."""

import concurrent.futures
import contextlib

WAITING_SESSIONS = "SELECT count(*) FROM information_schema.processlist WHERE state RLIKE '(metadata|User) lock'"


@contextlib.contextmanager
def running(case, server, table, clauses):
    """It ends after the block, once another session waits for it. As during a long copy, the table can be read but not written."""
    with contextlib.closing(server.session()) as migration, concurrent.futures.ThreadPoolExecutor() as pool:
        with contextlib.closing(server.session()) as obstacle:
            obstacle.cursor().execute("BEGIN")
            obstacle.cursor().execute(f"DELETE FROM {table}")
            result = pool.submit(migration.cursor().execute, f"ALTER TABLE {table} {clauses}, ALGORITHM=COPY")
            case.until(lambda: server.sql(WAITING_SESSIONS) == [(1,)])
            yield
            case.until(lambda: server.sql(WAITING_SESSIONS) == [(2,)])
        result.result()
