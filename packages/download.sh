#!/usr/bin/env bash
# download.sh NAME SHA256[,SHA256…] FILE SOURCE…
#
# Downloads the package NAME to FILE from the first source that has it, unless FILE is already correct. Content with another checksum is
# an error. Give several checksums if the sources pack the same files differently. A source is one of:
#   URL                fetched with curl
#   debian:pool/PATH   fetched from the Debian mirror that apt uses
#   npm:NAME@VERSION   fetched from the registry that npm uses
#   wheel:NAME==VERSION  the manylinux_2_28 wheel for Python 3.11 and this processor, fetched from the index that pip uses
set -euo pipefail

die() {
  echo "dev: $*" >&2
  exit 1
}

(($# >= 4)) || die "usage: download.sh NAME SHA256 FILE SOURCE…"
name=$1 checksums=$2 file=$3

checksum_of() { sha256sum <"$1" | cut -d' ' -f1; }
is_pinned() { [[ ,$checksums, == *",$(checksum_of "$1"),"* ]]; }

debian_mirror() {
  # shellcheck disable=SC2016 # apt expands this
  apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Component: main' | grep -E '/debian(\.list)?/$' | sed -n 1p
}

fetch() { # SOURCE TARGET
  local mirror
  case $1 in
    debian:*)
      if ! mirror=$(debian_mirror); then
        echo "this system has no Debian mirror"
        return 1
      fi
      /usr/lib/apt/apt-helper -qq -o APT::Sandbox::User="$(id -un)" download-file "$mirror${1#debian:}" "$2"
      ;;
    npm:*) (cd "$scratch" && npm pack --loglevel error --ignore-scripts "${1#npm:}" && mv ./*.tgz "$2") ;;
    wheel:*)
      python3 -m pip download --quiet --no-deps --only-binary :all: --python-version 3.11 --platform "manylinux_2_28_$(uname -m)" \
        --dest "$scratch" "${1#wheel:}" && mv "$scratch"/*.whl "$2"
      ;;
    *) curl --fail --silent --show-error --location --retry 2 --connect-timeout 20 --speed-limit 1000 --speed-time 60 --output "$2" "$1" ;;
  esac
}

if [[ -f $file ]] && is_pinned "$file"; then exit 0; fi
file=$(realpath -m "$file")
mkdir -p "${file%/*}" || die "cannot download $name: ${file%/*} is not writable."
scratch=$(mktemp -d -p "${file%/*}") || die "cannot download $name: ${file%/*} is not writable."
trap 'rm -rf "$scratch"' EXIT

failures=
for source in "${@:4}"; do
  rm -f "$scratch/download"
  if ! fetch "$source" "$scratch/download" >"$scratch/log" 2>&1; then
    failures+=$'\n'"  $source: $(head -n 1 "$scratch/log")"
    continue
  fi
  is_pinned "$scratch/download" ||
    die "the download of $name from $source was altered: its SHA-256 is $(checksum_of "$scratch/download"), not ${checksums//,/ or }.
It was discarded. Check your proxy or mirror, or save the correct file as $file, and try again."
  mv "$scratch/download" "$file"
  exit 0
done
die "cannot download $name:$failures
Check the network, or save the file as $file, and try again."
