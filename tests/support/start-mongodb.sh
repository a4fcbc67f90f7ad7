#!/bin/bash
# start-mongodb.sh DIR PORT: mongod as a replica set of one node. DIR/extra.conf has arguments.
# MQB_MONGODB_ALONE  no replica set
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$MONGODB_PREFIX/bin:$PATH
need mongod
mkdir -p "$DIR/data"
[ -n "${MQB_MONGODB_ALONE-}" ] || replication=(--replSet tests --oplogSize 2000)
[ "${MQB_SERVERS-}" = oldest ] || quick_stop=(--setParameter shutdownTimeoutMillisForSignaledShutdown=100)
# shellcheck disable=SC2046 # meant to be split
launch mongod --bind_ip 127.0.0.1 --port "$PORT" --nounixsocket --dbpath "$DIR/data" --wiredTigerCacheSizeGB 0.5 --quiet "${replication[@]}" \
  --setParameter enableTestCommands=1 --setParameter diagnosticDataCollectionEnabled=false \
  "${quick_stop[@]}" $(cat "$DIR/extra.conf" 2>/dev/null)
wait_ready "$RECOVERY_SECONDS" port_open "$PORT"
[ -n "${MQB_MONGODB_ALONE-}" ] || wait_ready "$RECOVERY_SECONDS" /usr/bin/python3 -c "
import pymongo
admin = pymongo.MongoClient('127.0.0.1', $PORT, directConnection=True).admin
if 'setName' not in admin.command('isMaster'):
    admin.command('replSetInitiate', {'_id': 'tests', 'members': [{'_id': 0, 'host': '127.0.0.1:$PORT'}]})
exit(not admin.command('isMaster')['ismaster'])"
echo "MQB_TEST_MONGODB=mongodb://127.0.0.1:$PORT" >"$DIR/env"
