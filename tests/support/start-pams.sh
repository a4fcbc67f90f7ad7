#!/bin/bash
# start-pams.sh DIR PORT [QUEUE…]: creates the MessageQ group of tests/pams with these empty multireader queues. No process runs.
set -euo pipefail
mkdir -p "$1"
python3 - "$(dirname "$0")/../pams/schema.sql" "$@" <<'EOT'
import sqlite3, sys
schema, folder, _, *queues = sys.argv[1:]
bus = sqlite3.connect(f"{folder}/bus.db", timeout=60, isolation_level=None)
bus.execute("PRAGMA synchronous = OFF")
if not bus.execute("SELECT 1 FROM sqlite_schema").fetchall():
    bus.executescript(open(schema).read())
bus.execute("UPDATE bus SET state = 1")
for name in queues:
    bus.execute("INSERT OR IGNORE INTO queues (name) VALUES (?)", [name])
    bus.execute("DELETE FROM messages WHERE queue = (SELECT number FROM queues WHERE name = ?)", [name])
EOT
