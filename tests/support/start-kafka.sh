#!/bin/bash
# start-kafka.sh DIR PORT: one Apache Kafka node (KRaft, broker and controller).
# MQB_KAFKA_HEAP   heap, default 384m (give benchmarks 1g, which also enables the optimising compiler)
# MQB_KAFKA_LISTENER  one more entry of `listeners`
# MQB_KAFKA_SCRAM  a user, as SCRAM-SHA-512=[name=…,password=…]
# MQB_KAFKA_JAVA   extra JVM options
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
jars=$KAFKA_JARS
[ -d "$jars" ] || die "no jars in $jars: run ./dev setup"
controller_port=$(free_port)

cat >"$DIR/server.properties" <<EOF
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:$controller_port
listeners=PLAINTEXT://127.0.0.1:$PORT,CONTROLLER://127.0.0.1:$controller_port${MQB_KAFKA_LISTENER:+,$MQB_KAFKA_LISTENER}
advertised.listeners=PLAINTEXT://127.0.0.1:$PORT
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=$DIR/data
auto.create.topics.enable=false
num.partitions=1
default.replication.factor=1
offsets.topic.replication.factor=1
offsets.topic.num.partitions=4
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=4
# Consumers join a new group at once instead of after 3 s.
group.initial.rebalance.delay.ms=0
# After a kill -9 the node may register again only when its old session has run out (9 s by default).
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
EOF
add_extra "$DIR/server.properties"

java=(java "-Xmx${MQB_KAFKA_HEAP:-384m}" -XX:+UseSerialGC -Xshare:auto -cp "$jars/*"
  -Dorg.slf4j.simpleLogger.defaultLogLevel=warn)
# A test's broker does not live long enough to repay the optimising compiler.
[ -n "${MQB_KAFKA_HEAP:-}" ] || java+=(-XX:TieredStopAtLevel=1)
# The class archive that install-kafka.sh made halves the start; the JVM ignores one that does not fit.
[ ! -e "$jars.jsa" ] || java+=("-XX:SharedArchiveFile=$jars.jsa")
# shellcheck disable=SC2206 # meant to be split
java+=(${MQB_KAFKA_JAVA:-})

if [ ! -e "$DIR/data/meta.properties" ]; then
  "${java[@]}" kafka.tools.StorageTool format -t "${MQB_KAFKA_CLUSTER:-MQBridgeTestCluster_AAA}" -c "$DIR/server.properties" ${MQB_KAFKA_SCRAM:+--add-scram "$MQB_KAFKA_SCRAM"} \
    >>"$DIR/log" 2>&1 || { cat "$DIR/log" >&2; die "cannot format $DIR/data"; }
fi
launch "${java[@]}" kafka.Kafka "$DIR/server.properties"

serves() {
  port_open "$PORT" || return 1
  if command -v kcat >/dev/null; then
    kcat -L -m 5 -b "127.0.0.1:$PORT" | grep -q 'broker 1 at'
  fi
}
wait_ready "$RECOVERY_SECONDS" serves
echo "MQB_TEST_KAFKA=127.0.0.1:$PORT" >"$DIR/env"
