#!/usr/bin/env bash
# toolchain.sh ROOT PART…: installs the tools that Debian has only in older versions into the Debian system in ROOT, and makes them its
# defaults. It replaces programs in ROOT/usr/local/bin, so it is meant for a container or a chroot. It needs root and micromamba.
#
# The parts are gcc, gcc-arm64 (a cross compiler), python (with CMake) and node.
set -euo pipefail
gcc_version=16.2.0 python_version=3.15 cmake_version=4.4 node_version=26
home=/opt/mqbridge-toolchain

die() {
  echo "dev: $*" >&2
  exit 1
}

(($# >= 2)) || die "usage: toolchain.sh ROOT PART…"
root=$(realpath "$1")
root=${root%/}
bin=$root/usr/local/bin
command -v micromamba >/dev/null || die "installing the toolchain needs micromamba in the PATH."
[[ -w $bin ]] || die "cannot write to $bin. Install the toolchain as root."
case $(uname -m) in
  x86_64) platform=linux-64 clang_target=x86_64-pc-linux-gnu ;;
  aarch64) platform=linux-aarch64 clang_target=aarch64-unknown-linux-gnu ;;
  *) die "conda-forge has no toolchain for $(uname -m)." ;;
esac

create() { # DIRECTORY ARGUMENT…
  rm -rf "$root$home/${1:?}"
  micromamba create --quiet --yes --prefix "$root$home/$1" --relocate-prefix "$home/$1" --override-channels --channel conda-forge "${@:2}" ||
    die "cannot install ${*:2}"
}

# The compiler gets Debian's headers and libraries. It searches its own directory first, so that must hold none of conda-forge's.
create_compiler() { # DIRECTORY PLATFORM PROCESSOR COMMAND_PREFIX PACKAGE…
  local name debian=$3-linux-gnu flags=--sysroot=/
  if [[ -n $4 ]]; then flags+=" -idirafter /usr/include/$debian -B/usr/lib/$debian -Wl,-rpath-link,/lib/$debian:/usr/lib/$debian"; fi
  create "$1" --no-deps {gcc_impl,gxx_impl,libgcc-devel,libstdcxx-devel}_"$2=$gcc_version" {binutils,ld}_impl_"$2" "${@:5}"
  for name in gcc g++ cc c++; do
    rm -f "$bin/$4$name"
    printf '#!/bin/sh\nexec %s %s "$@"\n' "$home/$1/bin/$3-conda-linux-gnu-$name" "$flags" >"$bin/$4$name"
    chmod 755 "$bin/$4$name"
  done
}

install_gcc() {
  local target directory
  target=$(uname -m)-conda-linux-gnu
  create_compiler gcc "$platform" "$(uname -m)" '' {libgcc,libstdcxx,libsanitizer}"=$gcc_version"
  echo "$home/gcc/lib" >"$root/etc/ld.so.conf.d/00-mqbridge-toolchain.conf"
  ldconfig -r "$root/"
  # Clang reads this file beside itself, and clang-tidy beside the compiler of a build.
  for directory in "$root/usr/lib/llvm-22/bin" "$bin"; do
    mkdir -p "$directory"
    echo "--gcc-install-dir=$home/gcc/lib/gcc/$target/$gcc_version" >"$directory/$clang_target.cfg"
  done
}

# CMake comes from PyPI. conda-forge's would find the libraries of its own environment.
install_python() {
  local name
  create python "python=$python_version" pip
  "$root$home/python/bin/python3" -m pip install --quiet --root-user-action ignore "cmake~=$cmake_version.0"
  ln -sf "$home/python/bin/python3" "$bin/"
  for name in cmake cpack ctest; do ln -sf "$home/python/lib/python$python_version/site-packages/cmake/data/bin/$name" "$bin/"; done
}

install_node() {
  create node "nodejs=$node_version"
  ln -sf "$home"/node/bin/{node,npm,npx} "$bin/"
  ln -sfn "$home/node/include/node" "$root/usr/local/include/node"
}

for part in "${@:2}"; do
  case $part in
    gcc | python | node) "install_$part" ;;
    gcc-arm64) create_compiler gcc-arm64 linux-aarch64 aarch64 aarch64-linux-gnu- ;;
    *) die "the toolchain has no part '$part'." ;;
  esac
done
