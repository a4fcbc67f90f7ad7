#!/bin/bash
# start-mysql.sh DIR PORT: MySQL with the user root without a password, and the database mqb.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
mysqld=$(realpath -e "$MQB_BROKER_CACHE/databases/mysql/bin/mysqld") || die "MySQL is missing: run tests/support/install-current-databases.sh"
home=$(server_dir mysql)
become mysql
small=(--datadir="$home/data" --tmpdir="$home" --innodb-buffer-pool-size=64M --innodb-redo-log-capacity=32M)
if [ ! -d "$home/data/mysql" ]; then
  "${AS_USER[@]}" "$mysqld" --no-defaults "${small[@]}" --initialize-insecure >>"$DIR/log" 2>&1 ||
    die "mysqld --initialize-insecure failed: $(tail -n 5 "$DIR/log")"
fi
read -ra extra <<<"$(sed "s|HOME|$home|g" "$DIR/extra.conf" 2>/dev/null)"
rm -f "$home/socket.lock" # the last server may still be a zombie
launch "${AS_USER[@]}" "$mysqld" --no-defaults "${small[@]}" --port="$PORT" --bind-address=127.0.0.1 --socket="$home/socket" \
  --skip-name-resolve --mysqlx=OFF "${extra[@]}"
wait_ready "$RECOVERY_SECONDS" mariadb --no-defaults -u root -S "$home/socket" -e "CREATE DATABASE IF NOT EXISTS mqb;
  CREATE USER IF NOT EXISTS root@'127.0.0.1'; GRANT ALL ON *.* TO root@'127.0.0.1' WITH GRANT OPTION"
