#!/bin/bash
# start-redis.sh DIR PORT: Redis, which flushes each write to disk before it replies.
# MQB_REDIS_SERVER  another program than redis-server, such as Valkey
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need redis-server
mkdir -p "$DIR/data"
printf '%s\n' "port $PORT" 'bind 127.0.0.1' "dir $DIR/data" 'appendonly yes' 'appendfsync always' 'save ""' >"$DIR/redis.conf"
add_extra "$DIR/redis.conf"
has_loaded() { redis-cli -p "$PORT" ping | grep -Eq 'PONG|NOAUTH'; }
launch "${MQB_REDIS_SERVER:-redis-server}" "$DIR/redis.conf"
wait_ready "$RECOVERY_SECONDS" has_loaded
