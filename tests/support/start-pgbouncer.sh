#!/bin/bash
# start-pgbouncer.sh DIR PORT: PgBouncer in transaction mode. DIR/extra.conf has further settings and the section [databases].
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$PATH:/usr/sbin
need pgbouncer
settings=$(server_dir postgres)/pgbouncer.ini
become postgres
printf '%s\n' '[pgbouncer]' 'listen_addr = 127.0.0.1' "listen_port = $PORT" 'unix_socket_dir =' 'auth_type = any' \
  'pool_mode = transaction' 'server_round_robin = 1' >"$settings"
add_extra "$settings"
chmod a+r "$settings"
launch "${AS_USER[@]}" pgbouncer "$settings"
wait_ready 60 port_open "$PORT"
