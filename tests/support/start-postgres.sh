#!/bin/bash
# start-postgres.sh DIR PORT: PostgreSQL with logical decoding, the superuser mqb without a password, and the database postgres.
# MQB_POSTGRES_BIN  the directory of another PostgreSQL than Debian's
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
bin=$(find /usr/lib/postgresql -path '*/bin/postgres' 2>/dev/null | sort -V | tail -n1)
[ -n "$bin" ] || die "PostgreSQL is missing: run ./dev setup"
bin=${MQB_POSTGRES_BIN:-${bin%/*}}
data=$(server_dir postgres)/data
become postgres
if [ ! -e "$data/PG_VERSION" ]; then
  "${AS_USER[@]}" "$bin/initdb" -D "$data" -U mqb --auth=trust --encoding=UTF8 --locale=C.UTF-8 --no-sync >>"$DIR/log" 2>&1 ||
    die "initdb failed: $(tail -n 5 "$DIR/log")"
  add_extra "$data/postgresql.conf"
  printf '%s\n' 'host all,replication mqb 127.0.0.1/32 trust' 'hostssl all ada 127.0.0.1/32 scram-sha-256 clientcert=verify-ca' \
    'host all bob 127.0.0.1/32 scram-sha-256' >"$data/pg_hba.conf"
fi
rm -f "$data/postmaster.pid" # the last server may still be a zombie
launch "${AS_USER[@]}" "$bin/postgres" -D "$data" -p "$PORT" -c listen_addresses=127.0.0.1 -c unix_socket_directories= \
  -c wal_level=logical -c max_replication_slots=40 -c max_prepared_transactions=2
wait_ready "$RECOVERY_SECONDS" "$bin/pg_isready" -q -h 127.0.0.1 -p "$PORT" -U mqb -d postgres
