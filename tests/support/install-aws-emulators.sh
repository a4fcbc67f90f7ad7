#!/bin/bash
# install-aws-emulators.sh: installs MinIO from conda-forge and moto from PyPI into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
if [ ! -e "$MQB_BROKER_CACHE/moto.done" ]; then
  echo "dev: installing moto into $MQB_BROKER_CACHE/moto"
  rm -rf "$MQB_BROKER_CACHE/moto"
  python3 -m venv "$MQB_BROKER_CACHE/moto"
  "$MQB_BROKER_CACHE/moto/bin/pip" install --quiet --no-compile --disable-pip-version-check 'moto[s3,sns,sqs]==5.2.7' flask flask-cors
  touch "$MQB_BROKER_CACHE/moto.done"
fi

if [ -e "$MQB_BROKER_CACHE/minio.done" ] || command -v minio >/dev/null; then exit 0; fi
if ! command -v micromamba >/dev/null; then
  [ -z "${CI-}" ] || die "needs micromamba, or minio in the PATH"
  echo "dev: with neither micromamba nor minio in the PATH, the tests of S3 are skipped" >&2
  exit 0
fi
echo "dev: installing MinIO into $MQB_BROKER_CACHE/minio"
rm -rf "$MQB_BROKER_CACHE/minio"
micromamba create --quiet --yes --prefix "$MQB_BROKER_CACHE/minio" --channel conda-forge minio-server >/dev/null
touch "$MQB_BROKER_CACHE/minio.done"
