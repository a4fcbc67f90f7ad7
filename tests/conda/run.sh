#!/usr/bin/env bash
# run.sh [STEP…]: builds as a packager would, with plain CMake and conda-forge's compiler and libraries, and tests the result.
# The steps are setup, configure, build, test and install. The tests' servers and clients are the ones that ./dev installs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
build=$PWD/build/conda
environment=${MQB_CONDA_PREFIX:-$PWD/build/conda-environment}
debian=$build/debian
# The tests of gRPC and Parquet use http and object_store. Of kafka, only the warning about its unpatched library is tested.
plugins="file;memory;mqtt;nats;sqlite;grpc;parquet;http;object_store;kafka"
pkglibdir=lib64/mqbridge

die() {
  echo "dev: $*" >&2
  exit 1
}

with_tools() { PATH=$environment/bin:$PATH PKG_CONFIG_LIBDIR=$environment/lib/pkgconfig:$debian CC=cc CXX=c++ "$@"; }

step_setup() {
  local packages
  command -v micromamba >/dev/null || die "the CI part 'conda' needs micromamba."
  mapfile -t packages < <(grep -v '^#' tests/conda/packages.txt)
  micromamba create --quiet --yes --prefix "$environment" --override-channels --channel conda-forge "${packages[@]}"
  rm -f "$environment/include/iconv.h" # Arrow brings GNU libiconv, which would hide glibc's iconv and lacks some of its character sets
}

# conda-forge has no NATS client. Debian's is linked from a directory of its own, so that no other library of Debian is found.
offer_nats() {
  mkdir -p "$debian"
  ln -sf /usr/include/nats "$(pkg-config --variable=libdir libnats)/libnats.so" "$debian/"
  printf '%s\n' "Name: libnats" "Description: Debian's" "Version: $(pkg-config --modversion libnats)" \
    "Cflags: -I\${pcfiledir}" "Libs: -L\${pcfiledir} -lnats" >"$debian/libnats.pc"
}

step_configure() {
  offer_nats
  with_tools cmake -S . -B "$build" -G Ninja -Wno-author -DCMAKE_BUILD_TYPE=Debug -DCMAKE_{C,CXX}_FLAGS_DEBUG="-O0 -g0" \
    -DCMAKE_PREFIX_PATH="$environment" -DCMAKE_FIND_ROOT_PATH="$environment;$debian" -DCMAKE_FIND_ROOT_PATH_MODE_{INCLUDE,LIBRARY,PACKAGE}=ONLY \
    -DMQB_UNITY=ON -DMQB_PCH=ON -DMQB_USE_CCACHE=OFF -DMQB_PLUGINS="$plugins" -DMQB_SKIP_ROOMS="bindings;examples;tests/fuzz" \
    -DMQB_INSTALL_PKGLIBDIR="$pkglibdir" >/dev/null
}

step_build() { with_tools cmake --build "$build" --parallel "$(nproc)"; }

step_test() {
  local status=0 ctest=("$environment/bin/ctest" --test-dir "$build" --output-on-failure --no-tests=error -j "$((2 * $(nproc)))")
  export JE_ARROW_MALLOC_CONF=background_thread:false # as docs/start/installing.md advises for this build of Arrow
  "${ctest[@]}" -LE '^plugin\.(grpc|parquet|http|object_store|kafka)$' -E '^server\.' || status=$?
  "${ctest[@]}" -L '^plugin\.(grpc|parquet)$' || status=$?
  "${ctest[@]}" -R '^e2e\.kafka_library$' || status=$?
  return "$status"
}

# A plugin that is built elsewhere against the installation is installed where its host finds it.
step_install() {
  local prefix=$build/prefix project=$build/outside
  rm -rf "$prefix" "$project"
  with_tools cmake --install "$build" --prefix "$prefix" >/dev/null
  mkdir "$project"
  cp tests/c-plugin/tiny.c "$project/"
  printf '%s\n' 'cmake_minimum_required(VERSION 4.4)' 'project(tiny LANGUAGES C)' 'find_package(mqbridge-sdk REQUIRED)' \
    'mqb_add_plugin(tiny SOURCES tiny.c)' >"$project/CMakeLists.txt"
  with_tools cmake -S "$project" -B "$project/build" -G Ninja -DCMAKE_INSTALL_PREFIX="$prefix" >/dev/null
  with_tools cmake --build "$project/build" --target install >/dev/null
  MQB_PLUGIN_PATH='' "$prefix/bin/mqbridge" plugins --all >"$build/plugins.txt"
  for name in tiny parquet; do
    grep -qF "$prefix/$pkglibdir/plugins/libmqb_$name.so" "$build/plugins.txt" || die "the installed host does not find the plugin $name."
  done
}

(($#)) || set -- setup configure build test install
for step in "$@"; do
  [[ $(type -t "step_$step") == function ]] || die "there is no step '$step'."
  "step_$step"
done
