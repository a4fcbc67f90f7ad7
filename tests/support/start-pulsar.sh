#!/bin/bash
# start-pulsar.sh DIR PORT: a standalone Pulsar on the loopback interface.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
[ -e "$MQB_BROKER_CACHE/pulsar/done" ] || die "Pulsar is missing: run tests/support/install-pulsar.sh"
# The stored data names both ports.
[ -e "$DIR/ports" ] || echo "$(free_port) $(free_port)" >"$DIR/ports"
read -r web_port bookie_port <"$DIR/ports"
printf '%s\n' clusterName=standalone {bind,advertised}Address=127.0.0.1 "brokerServicePort=$PORT" "webServicePort=$web_port" allowLoopback=true \
  listeningInterface=lo managedLedgerDefault{EnsembleSize,WriteQuorum,AckQuorum}=1 diskUsage{,Warn,Lwm}Threshold=0.999 >"$DIR/pulsar.conf"
add_extra "$DIR/pulsar.conf"
launch env --chdir="$DIR" java -XX:TieredStopAtLevel=1 -Xmx512m --add-opens=java.base/{java.io,java.nio,sun.nio.ch,sun.net,jdk.internal.misc}=ALL-UNNAMED \
  -cp "$MQB_BROKER_CACHE/pulsar/lib/*" org.apache.pulsar.PulsarStandaloneStarter -c pulsar.conf -nfw -nss --bookkeeper-port "$bookie_port"
wait_ready "$RECOVERY_SECONDS" curl --fail --noproxy '*' --max-time 10 "http://127.0.0.1:$web_port/admin/v2/namespaces/public/default"
