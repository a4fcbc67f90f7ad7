#!/bin/bash
# start-rabbitmq.sh DIR PORT: one RabbitMQ node on 127.0.0.1, user guest/guest.
# Own node name, home, data and epmd, so that many can run side by side.
# MQB_RABBITMQ_EPMD  the port of an epmd that is already running, for the nodes of a cluster
# MQB_RABBITMQ_PLUGINS  further plugins to enable, separated by commas
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
# The wrappers in sbin switch to the user rabbitmq; the scripts below run as anyone.
bin=/usr/lib/rabbitmq/bin
if uses_newest rabbitmq; then
  bin=$MQB_BROKER_CACHE/rabbitmq/lib/rabbitmq/sbin
  PATH=$MQB_BROKER_CACHE/rabbitmq/bin:$PATH # for its Erlang
fi
[ -x "$bin/rabbitmq-server" ] || die "rabbitmq-server is missing: run ./dev setup"

export HOME=$DIR/home # holds .erlang.cookie
export ERL_EPMD_ADDRESS=127.0.0.1
export RABBITMQ_NODENAME=mqb$PORT@localhost # names the data folder: keep PORT on a restart
export RABBITMQ_NODE_IP_ADDRESS=127.0.0.1 RABBITMQ_NODE_PORT=$PORT
export RABBITMQ_MNESIA_BASE=$DIR/data RABBITMQ_LOG_BASE=$DIR/logs
export RABBITMQ_CONFIG_FILE=$DIR/rabbitmq RABBITMQ_CONF_ENV_FILE=$DIR/none
export RABBITMQ_ENABLED_PLUGINS_FILE=$DIR/enabled_plugins
export RABBITMQ_PID_FILE=$DIR/rabbitmq.pid
ERL_EPMD_PORT=${MQB_RABBITMQ_EPMD:-$(free_port)}
RABBITMQ_DIST_PORT=$(free_port)
export ERL_EPMD_PORT RABBITMQ_DIST_PORT

mkdir -p "$HOME" "$DIR/data" "$DIR/logs"
: >"$DIR/none"
echo "[rabbitmq_auth_mechanism_ssl${MQB_RABBITMQ_PLUGINS:+,$MQB_RABBITMQ_PLUGINS}]." >"$DIR/enabled_plugins"
cat >"$DIR/rabbitmq.conf" <<EOF
distribution.listener.interface = 127.0.0.1
vm_memory_high_watermark.absolute = 512MB
disk_free_limit.absolute = 50MB
log.console = true
log.console.level = warning
log.file = false
EOF
add_extra "$DIR/rabbitmq.conf"

epmd_pid=
if [ -z "${MQB_RABBITMQ_EPMD:-}" ]; then
  setsid epmd -port "$ERL_EPMD_PORT" -address 127.0.0.1 >>"$DIR/log" 2>&1 </dev/null &
  epmd_pid=$!
fi
launch "$bin/rabbitmq-server"
[ -z "$epmd_pid" ] || save_pid "$epmd_pid"
wait_ready "$RECOVERY_SECONDS" port_open "$PORT" # each rabbitmqctl starts a machine of its own
wait_ready "$RECOVERY_SECONDS" "$bin/rabbitmqctl" --silent await_startup --timeout 5
# What was launched is the shell around the Erlang machine; name the latter.
: >"$DIR/pid"
: >"$DIR/pid.ticks"
save_pid "$(cat "$RABBITMQ_PID_FILE")"
[ -z "$epmd_pid" ] || save_pid "$epmd_pid"
{
  echo "MQB_TEST_AMQP=amqp://guest:guest@127.0.0.1:$PORT"
  # For rabbitmqctl: set -a; . DIR/env; $MQB_RABBITMQCTL ...
  echo "HOME=$HOME"
  echo "PATH=$PATH"
  echo "MQB_RABBITMQCTL=$bin/rabbitmqctl"
  echo "RABBITMQ_NODENAME=$RABBITMQ_NODENAME"
  echo "ERL_EPMD_PORT=$ERL_EPMD_PORT"
} >"$DIR/env"
