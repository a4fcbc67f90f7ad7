#!/usr/bin/env bash
# Sends the rows of a CSV file through a broker and into another file. The script starts the broker, which ./dev setup installs.
#   examples/brokers/run.sh kafka|nats|amqp|mqtt|mongodb|ibmmq|zeromq [mqbridge]
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
brokers=$here/../../tests/support
. "$brokers/common.sh"
declare -A servers=([kafka]=kafka [nats]=nats [amqp]=rabbitmq [mqtt]=mosquitto [mongodb]=mongodb [ibmmq]=mqi [zeromq]=none)
[[ -n ${servers[${1-none}]-} ]] || die "name one of: ${!servers[*]}"
program=$(realpath -e "${2-$here/../../build/release/bin/mqbridge}") || die "mqbridge was not found; run ./dev build first"

scratch=$(mktemp -d)
PORT=$(free_port)
export PORT MQB_STATE_DIR=$scratch/state
trap '"$brokers/stop.sh" "$scratch/broker" kill; rm -r "$scratch"' EXIT
cp "$here/$1"/*.yaml "$here/../channels/orders.csv" "$scratch"
cd "$scratch"
# For ibmmq, the simulated queue manager replaces IBM's library.
export MQB_TEST_MQI=$scratch/broker MQB_IBMMQ_LIBRARY=${program%/bin/*}/tests/mqi/libmqic_r.so

if [[ $1 == zeromq ]]; then
  echo "== ZeroMQ has no broker: both routes run concurrently, and the sender exits when the receiver has acknowledged everything"
  broker_dir broker "$PORT"
  launch "$program" run --state-dir receiver receive.yaml
  "$program" run --drain send.yaml
else
  "$brokers/start-${servers[$1]}.sh" broker "$PORT" ORDERS
  echo "== check --connect creates the topic, stream or queue if it is missing"
  "$program" check --connect send.yaml
  "$program" check --connect receive.yaml
  if [[ $1 == mqtt ]]; then
    echo "== an MQTT broker keeps messages for a route from its first run on"
    "$program" run --drain receive.yaml
  fi
  for routes in send.yaml receive.yaml; do
    echo "== mqbridge run --drain $routes"
    "$program" run --drain "$routes"
  done
fi
cat orders.jsonl
"$program" transfer orders.csv direct.jsonl >/dev/null
diff <(sort direct.jsonl) <(sort orders.jsonl)
echo "== all rows have arrived"
