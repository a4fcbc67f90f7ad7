#!/bin/bash
# build.sh DIR: builds the plugin into DIR, which is absolute. GOFLAGS=-tags=small leaves out AWS, Google Cloud and SQL.
set -euo pipefail
target=${1:?usage: build.sh DIR}
cd "$(dirname "$0")"
# shellcheck source=plugins/bento/environment.sh
. ./environment.sh
if ! go list -m >/dev/null; then
  echo "The bento plugin needs Go $(sed -n 's/^go //p' go.mod) or later in the PATH." >&2
  exit 1
fi
mkdir -p "$target/bento"
go build -ldflags='-s -w' -o "$target/bento/mqbridge-bento" .

{
  echo "go $(go env GOVERSION) $(go env GOROOT)"
  go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}' . | sort -u
} | while read -r module version directory; do
  printf '\n======== %s %s\n\n' "$module" "$version"
  texts=$(find -H "$directory" -maxdepth 2 -type f -iregex '.*/\(\(un\)?licen[cs]e\|copying\|notice\|patents\)[^/]*' ! -name '*.go' | sort)
  [ -n "$texts" ] || { echo "$module has no licence file in $directory" >&2; exit 1; }
  xargs -d '\n' cat <<<"$texts"
done >"$target/bento/NOTICES.txt"

version=$(sed -n 's/^#define MQB_SDK_VERSION "\(.*\)"/\1/p' ../../sdk/include/mqb/sdk/version.hpp)
"$target/bento/mqbridge-bento" manifest "$version" >"$target/bento/manifest.new"
mv "$target/bento/manifest.new" "$target/bento.plugin.json"
