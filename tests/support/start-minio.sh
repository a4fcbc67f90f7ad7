#!/bin/bash
# start-minio.sh DIR PORT: MinIO with the key testkey and the secret testsecret. It uses TLS if DIR/certs has a certificate.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$PATH:$MQB_BROKER_CACHE/minio/bin
need minio
mkdir -p "$DIR/data" "$DIR/certs"
scheme=http
[ ! -e "$DIR/certs/public.crt" ] || scheme=https
export MINIO_ROOT_USER=testkey MINIO_ROOT_PASSWORD=testsecret MINIO_UPDATE=off MINIO_BROWSER=off MINIO_CALLHOME_ENABLE=off
launch minio server "$DIR/data" --address "127.0.0.1:$PORT" --certs-dir "$DIR/certs" --quiet
wait_ready "$RECOVERY_SECONDS" curl -fsSk --noproxy '*' "$scheme://127.0.0.1:$PORT/minio/health/cluster"
