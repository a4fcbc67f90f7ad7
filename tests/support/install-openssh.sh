#!/bin/bash
# Unpacks Debian's OpenSSH server into MQB_BROKER_CACHE, because installing it would start a login service. Running it again is cheap.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
home=$MQB_BROKER_CACHE/openssh
[ ! -e "$home/done" ] || exit 0
echo "dev: unpacking OpenSSH into $home"
mkdir -p "$home"
cd "$home"
apt-get -qq download openssh-server openssh-client libnss-wrapper libwrap0
for package in *.deb; do dpkg-deb -x "$package" .; done
rm ./*.deb
touch "$home/done"
