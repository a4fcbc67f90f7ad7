#!/usr/bin/env bash
# library.sh RECIPE: builds a library once into the user's cache, and links build/libraries/NAME to the result.
#
# A plugin lists its recipes in the manifest field Static-Libraries or Shared-Libraries. A recipe is a shell file NAME.sh that defines:
#   version           the library's version
#   sha256, sources   the arguments of download.sh for an archive
#   unpack ARCHIVE    optional; the default unpacks a tar archive without its top directory
#   build PREFIX      runs in the unpacked archive; it installs lib/, include/ and licenses/ in PREFIX
# The files NAME-patches/*.patch beside the recipe, joined by blank lines, are the standard input of `build`.
# PREFIX/version is written last, and marks a complete build.
set -euo pipefail
tree=$(cd "$(dirname "$0")/.." && pwd)
cache=$(realpath -m "${XDG_CACHE_HOME:-$HOME/.cache}/mqbridge")

die() {
  echo "dev: $*" >&2
  exit 1
}

name=$(basename "$1" .sh)
patch_directory=${1%.sh}-patches
version='' sha256='' sources=()
unpack() { tar --extract --no-same-owner --strip-components 1 --file "$1"; }
# shellcheck source=/dev/null
. "$1"

patches() {
  local patch separator=''
  for patch in "$patch_directory"/*.patch; do
    [[ -f $patch ]] || continue
    printf %s "$separator"
    cat "$patch"
    separator=$'\n'
  done
}

# Systems that share a home directory must not share a build.
key=$({ cat "$1" && patches && uname -m && ${CC:-cc} --version | sed -n 1p; } | sha256sum | cut -c1-12)
prefix=$cache/libraries/$name-$version-$key

build_once() {
  local archive=$cache/downloads/$name-$version
  "$tree/packages/download.sh" "$name $version" "$sha256" "$archive" "${sources[@]}"
  echo "dev: building $name $version into $prefix" >&2
  rm -rf "$prefix"
  mkdir -p "$prefix"/{lib,include,licenses}
  scratch=$(mktemp -d) # not in the cache, whose path may contain a space
  trap 'rm -rf "$scratch"' EXIT
  # Testing the subshell's status directly would turn errexit off inside it.
  set +e
  (
    set -e
    cd "$scratch"
    unpack "$archive"
    build "$prefix"
  ) < <(patches) >"$prefix.log" 2>&1
  local status=$?
  set -e
  ((status == 0)) || die "cannot build $name $version. The end of $prefix.log is:
$(tail -n 20 "$prefix.log")"
  echo "$version" >"$prefix/version"
}

mkdir -p "$tree/build/libraries" 2>/dev/null || die "cannot write to $tree/build. Work in a clone that belongs to you."
mkdir -p "$cache/libraries" 2>/dev/null || die "cannot build $name in $cache. Set XDG_CACHE_HOME to a writable directory."
exec 9>"$prefix.lock"
if ! flock --nonblock 9; then
  echo "dev: waiting for another build of $name" >&2
  flock 9
fi
if [[ ! -s $prefix/version ]]; then build_once; fi
ln -sfn "$prefix" "$tree/build/libraries/$name"
