#!/bin/bash
# start-mqi.sh DIR PORT [QUEUE…]: the queue manager of tests/mqi, with these queues, empty. It is a database: no process runs, and nobody listens.
set -euo pipefail
mkdir -p "$1"
python3 - "$(dirname "$0")/../mqi/schema.sql" "$@" <<'EOT'
import sqlite3, sys
schema, folder, port, *queues = sys.argv[1:]
manager = sqlite3.connect(f"{folder}/manager.db", timeout=60, isolation_level=None)
manager.execute("PRAGMA synchronous = OFF")
if not manager.execute("SELECT 1 FROM sqlite_schema").fetchall():
    manager.executescript(open(schema).read())
manager.execute("UPDATE manager SET state = 0, address = ?", [f"127.0.0.1({port})"])
for name in queues:
    manager.execute("REPLACE INTO queues (name, backout_queue) VALUES (?1, ?1 || '.BACKOUT'), (?1 || '.BACKOUT', '')", [name])
    manager.execute("DELETE FROM messages WHERE queue = ?", [name])
EOT
