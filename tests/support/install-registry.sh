#!/bin/bash
# install-registry.sh: installs Apicurio Registry from Maven, and fastavro from PyPI, into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
home=$MQB_BROKER_CACHE/registry
[ ! -e "$home.done" ] || exit 0
need mvn
echo "dev: installing Apicurio Registry into $home"
rm -rf "$home"
mkdir -p "$home"
cd "$home"
mvn -B -q dependency:copy -Dartifact=io.apicurio:apicurio-registry-app:2.3.1.Final:tar.gz:all -DoutputDirectory=.
tar xf ./*.tar.gz
rm ./*.tar.gz
/usr/bin/python3 -m venv venv
venv/bin/pip install --quiet --no-compile --disable-pip-version-check --target python fastavro==1.12.1
rm -r venv
touch "$home.done"
