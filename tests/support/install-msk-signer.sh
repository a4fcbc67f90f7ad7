#!/bin/bash
# Installs AWS's MSK token signer for Python into MQB_BROKER_CACHE. It runs on Debian's boto3.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

package=aws-msk-iam-sasl-signer-python==1.0.2
target=$MQB_BROKER_CACHE/msk-signer
[ "$(cat "$target.done" 2>/dev/null)" != "$package" ] || exit 0
echo "dev: installing $package into $target"
rm -rf "$target"
PIP_ROOT_USER_ACTION=ignore python3 -m pip install --quiet --disable-pip-version-check --no-deps --target "$target" "$package" ||
  die "cannot download $package"
echo "$package" >"$target.done"
