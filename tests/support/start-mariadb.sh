#!/bin/bash
# start-mariadb.sh DIR PORT: MariaDB with the user root without a password, and the database mqb.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$PATH:/usr/sbin
need mariadbd
home=$(server_dir mysql)
become mysql
small=(--datadir="$home/data" --tmpdir="$home" --innodb-buffer-pool-size=64M --innodb-log-file-size=32M)
if [ ! -d "$home/data/mysql" ]; then
  "${AS_USER[@]}" mariadb-install-db --no-defaults "${small[@]}" --auth-root-authentication-method=normal --skip-test-db >>"$DIR/log" 2>&1 ||
    die "mariadb-install-db failed: $(tail -n 5 "$DIR/log")"
fi
read -ra extra <<<"$(sed "s|HOME|$home|g" "$DIR/extra.conf" 2>/dev/null)"
launch "${AS_USER[@]}" mariadbd --no-defaults "${small[@]}" --port="$PORT" --bind-address=127.0.0.1 --socket="$home/socket" \
  --skip-name-resolve --character-set-server=utf8mb4 "${extra[@]}"
wait_ready "$RECOVERY_SECONDS" mariadb --no-defaults -u root -S "$home/socket" -e 'CREATE DATABASE IF NOT EXISTS mqb'
