"""DuckDB and pyarrow, as tests/support/install-parquet-oracles.sh installs them."""

import importlib
import sys

from servers import CACHE

sys.path.insert(0, f"{CACHE}/parquet-oracles")
sys.modules["numpy"] = None  # pyarrow works without NumPy, but refuses Debian's version, which MkDocs installs
duckdb = importlib.import_module("duckdb")
pa = importlib.import_module("pyarrow")
pq = importlib.import_module("pyarrow.parquet")


def query(sql, *parameters):
    """Returns DuckDB's rows as tuples. DuckDB downloads no extension."""
    with duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1}) as connection:
        return connection.execute(sql, parameters).fetchall()
