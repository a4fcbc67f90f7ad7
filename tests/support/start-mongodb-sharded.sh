#!/bin/bash
# start-mongodb-sharded.sh DIR PORT: mongos, a config server and the shards "a" and "b", each a replica set of one node. Nothing balances them.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$MONGODB_PREFIX/bin:$PATH
need mongos

[ -e "$DIR/ports" ] || echo "$(free_port) $(free_port) $(free_port)" >"$DIR/ports"
read -r config a b <"$DIR/ports"
common=(--bind_ip 127.0.0.1 --nounixsocket --quiet --setParameter diagnosticDataCollectionEnabled=false)

# A change stream returns an event only when every node's oplog has passed its time. An idle node writes to it every 10 s by default.
# A transaction waits only 5 ms for a lock by default, which a busy machine exceeds.
start_node() {
  mkdir -p "$DIR/$1"
  launch mongod "${common[@]}" --replSet "$1" --port "$2" --dbpath "$DIR/$1" --wiredTigerCacheSizeGB 0.25 --oplogSize 200 \
    --setParameter periodicNoopIntervalSecs=1 --setParameter orphanCleanupDelaySecs=0 \
    --setParameter maxTransactionLockRequestTimeoutMillis=5000 "$3"
}

launch mongos "${common[@]}" --port "$PORT" --configdb "config/127.0.0.1:$config"
start_node config "$config" --configsvr
start_node a "$a" --shardsvr
start_node b "$b" --shardsvr
wait_ready "$RECOVERY_SECONDS" /usr/bin/python3 -c "
import pymongo
for name, port in ('config', $config), ('a', $a), ('b', $b):
    admin = pymongo.MongoClient('127.0.0.1', port, directConnection=True).admin
    if 'setName' not in admin.command('isMaster'):
        admin.command('replSetInitiate', {'_id': name, 'configsvr': name == 'config', 'members': [{'_id': 0, 'host': f'127.0.0.1:{port}'}]})
admin = pymongo.MongoClient('127.0.0.1', $PORT).admin
admin.command('addShard', 'a/127.0.0.1:$a')
admin.command('addShard', 'b/127.0.0.1:$b')
admin.command('balancerStop')"
echo "MQB_TEST_MONGODB=mongodb://127.0.0.1:$PORT" >"$DIR/env"
