#!/usr/bin/env bash
# run.sh [BUILD_DIR]: what a stranger does. Installs the product from a build tree, makes plugins outside of the tree against the
# installed package with GCC, with Clang and in plain C, drops them into a directory, and runs them in routes with no rebuild of the
# host. Builds an application with a route in it. Then breaks two plugins, and the other routes still run.
set -euo pipefail
tree=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
build=${1:-$tree/build/release}
[[ $build == /* ]] || build=$PWD/$build
work=$(mktemp -d --suffix=' installed') # with a space, on purpose
trap 'rm -rf "$work"' EXIT
passed=0
fail() {
  echo "installed: FAILED: $1" >&2
  [[ ! -f ${2-} ]] || sed 's/^/    /' "$2" >&2
  exit 1
}
ok() { passed=$((passed + 1)) && echo "installed: ok: $1"; }

cmake --install "$build" --prefix "$work/prefix" >"$work/install.log" 2>&1 || fail "cmake --install" "$work/install.log"
host=$work/prefix/bin/mqbridge
"$host" --version >/dev/null || fail "the installed program does not start"
ok "the product is installed"

mkdir "$work/plugins"
# outside NAME C_COMPILER CXX_COMPILER: builds the project in $work/NAME and drops what it made.
outside() {
  cmake -S "$work/$1" -B "$work/$1/build" -DCMAKE_C_COMPILER="$2" -DCMAKE_CXX_COMPILER="$3" -DCMAKE_BUILD_TYPE=Release \
    -DCMAKE_PREFIX_PATH="$work/prefix" -DMQB_SDK_LIB="$tree/sdk/lib" -DMQB_STATIC_LIBRARIES="$tree/build/libraries" \
    >"$work/$1.log" 2>&1 || fail "$1 does not configure" "$work/$1.log"
  cmake --build "$work/$1/build" -j "$(nproc)" >>"$work/$1.log" 2>&1 || fail "$1 does not build" "$work/$1.log"
  local made
  made=$(find "$work/$1/build" -name "libmqb_$1.so")
  [[ -n $made ]] || fail "$1 made no library" "$work/$1.log"
  [[ $(nm -D --defined-only "$made" | awk '$2 != "A" {print $3}' | sed 's/@.*//') == mqb_plugin_v1 ]] || fail "$1 exports more than its door"
  cp "$made" "${made%.so}.json" "$work/plugins/"
}
for compiler in gcc clang; do
  "$host" new plugin "made_by_$compiler" "$work/made_by_$compiler" >/dev/null
done
outside made_by_gcc gcc g++
ok "GCC builds the starter plugin against the installed package"
outside made_by_clang clang-22 clang++-22
ok "Clang builds it too"
mkdir "$work/tiny"
cp "$tree/tests/c-plugin/tiny.c" "$work/tiny/"
cat >"$work/tiny/CMakeLists.txt" <<'EOT'
cmake_minimum_required(VERSION 4.4)
project(tiny LANGUAGES C)
find_package(mqbridge-sdk REQUIRED)
mqb_add_plugin(tiny SOURCES tiny.c)
EOT
outside tiny gcc g++
ok "a project in C alone builds the C plugin"

cp "$tree/tests/c-plugin/conformance.json" "$work/tiny/"
for plugin in made_by_gcc made_by_clang tiny; do
  "$host" conformance "$work/plugins/libmqb_$plugin.so" --config "$work/$plugin/conformance.json" >"$work/kit.log" 2>&1 ||
    fail "the kit on $plugin" "$work/kit.log"
done
ok "the kit passes all three"

for plugin in ${MQB_OUTSIDE-zeromq}; do
  cp -r "$tree/plugins/$plugin" "$work/$plugin"
  outside "$plugin" gcc g++
  "$host" describe "$plugin" --plugin "$work/plugins/libmqb_$plugin.so" >"$work/$plugin.log" 2>&1 || fail "$plugin does not load" "$work/$plugin.log"
  ok "the plugin $plugin builds from its folder alone"
done

MQB_TEST_PREFIX=$work/prefix MQB_BINARY=$host MQB_TEST_PLUGINS=$work/prefix/lib/mqbridge/plugins MQB_TEST_BUILD=$build \
  PYTHONPATH=$tree/tests/support /usr/bin/python3 -B "$tree/tests/installed/components_test.py" \
  >"$work/components.log" 2>&1 || fail "the optional components of the SDK" "$work/components.log"
ok "the optional components build, and the guide's HTTP sink runs"

cp -r "$tree/examples/format-plugin" "$work/framed"
outside framed clang-22 clang++-22
installed=$work/prefix/lib/mqbridge/plugins
mv "$work"/plugins/libmqb_framed.* "$installed/"
MQB_BINARY=$host MQB_TEST_PLUGINS=$installed MQB_TEST_BUILD=$build PYTHONPATH=$tree/tests/support \
  /usr/bin/python3 -B "$tree/tests/format-plugin/format_plugin_test.py" >"$work/framed.log" 2>&1 || fail "the example format" "$work/framed.log"
ok "the example format builds, and works in file, object_store and http"

mkdir "$work/embed"
cp -r "$tree"/examples/embed-{direct,endpoint,route} "$work/embed"
cat >"$work/embed/CMakeLists.txt" <<'EOT'
cmake_minimum_required(VERSION 4.4)
project(examples LANGUAGES C CXX)
find_package(mqbridge 0.1 REQUIRED)
add_subdirectory(embed-direct)
add_subdirectory(embed-endpoint)
add_subdirectory(embed-route)
EOT
cmake -S "$work/embed" -B "$work/embed/build" -G Ninja -DCMAKE_PREFIX_PATH="$work/prefix" >"$work/embed.log" 2>&1 &&
  cmake --build "$work/embed/build" -j "$(nproc)" >>"$work/embed.log" 2>&1 || fail "the embedding examples do not build" "$work/embed.log"
prints() { # EXAMPLE TEXT
  MQB_PLUGIN_PATH=$work/prefix/lib/mqbridge/plugins "$work/embed/build/embed-$1/embed_$1" >"$work/embed.txt" 2>"$work/embed.log" ||
    fail "the example embed-$1" "$work/embed.log"
  [[ $(<"$work/embed.txt") == *"$2"* ]] || fail "the output of embed-$1" "$work/embed.txt"
}
prints route $'{"id": 1, "amount": 250}\n{"id": 3, "amount": 101}\norders stopped: received 3, delivered 2, filtered 1'
prints direct 'hello world'
prints endpoint $'order 1\norder 2\norder 3\nbilling completed: delivered 3, left 0'
ok "three embedding examples build and run"

cp -r "$tree/tests/installed/application" "$tree/examples/embed-typed" "$work/"
for application in application embed-typed; do
  cmake -S "$work/$application" -B "$work/$application/build" -G Ninja -DCMAKE_PREFIX_PATH="$work/prefix" >"$work/embed.log" 2>&1 &&
    cmake --build "$work/$application/build" >>"$work/embed.log" 2>&1 || fail "$application does not build" "$work/embed.log"
done
without_path() { env -u MQB_PLUGIN_PATH -u MQB_PLUGIN_DIR "$@" >"$work/embed.log" 2>&1 || fail "$1" "$work/embed.log"; }
cp "$work/prefix/lib/mqbridge/plugins/libmqb_memory.so" "$work/own_channels.so"
without_path "$work/application/build/application" "$work/own_channels.so"
without_path "$work/embed-typed/build/embed_typed"
ok "an application finds the plugins of its package, and its own types hide them"

version=$("$host" --version | cut -d' ' -f2)
for later in 0.9.0 2.0.0; do
  mkdir -p "$work/$later/lib"
  cp -r "$work/prefix/lib/cmake" "$work/$later/lib/"
  ln -s "$work/prefix/include" "$work/$later/include"
  ln -s "$work/prefix"/lib/*.a "$work/$later/lib/"
  sed -i "s/${version//./\\.}/$later/g" "$work/$later"/lib/cmake/*/*-config*.cmake
  cmake -S "$work/embed" -B "$work/$later/build" -DCMAKE_PREFIX_PATH="$work/$later" >"$work/later.log" 2>&1 &&
    grep -qF "mqbridge_DIR:PATH=$work/$later/" "$work/$later/build/CMakeCache.txt" ||
    fail "find_package(mqbridge 0.1) does not accept release $later" "$work/later.log"
done
ok "find_package(mqbridge 0.1) accepts later releases"

for compiler in gcc clang; do
  mkdir "$work/jobs_for_$compiler"
  for job in $(seq 1 1000); do printf %s "$job" >"$work/jobs_for_$compiler/$job.job"; done
done
cat >"$work/routes.yaml" <<EOT
routes:
  from_gcc: {input: {made_by_gcc: {path: $work/jobs_for_gcc}}, output: {file: {path: $work/gcc.txt, format: lines}}}
  from_clang: {input: {made_by_clang: {path: $work/jobs_for_clang}}, output: {file: {path: $work/clang.txt, format: lines}}}
  from_c: {input: {tiny: {to: 1000}}, output: {file: {path: $work/c.txt, format: lines}}}
EOT
run() { "$host" run --drain --state-dir "$work/state" --plugin-dir "$work/plugins:$work/prefix/lib/mqbridge/plugins" "$work/routes.yaml" >"$work/run.log" 2>&1; }
run || fail "a run with three plugins of strangers" "$work/run.log"
cmp <(seq 1 1000) "$work/c.txt" || fail "what the C plugin sent is not what arrived" "$work/run.log"
cmp <(seq 1 1000) <(sort -n "$work/gcc.txt") || fail "the plugin built by GCC" "$work/run.log"
cmp <(seq 1 1000) <(sort -n "$work/clang.txt") || fail "the plugin built by Clang" "$work/run.log"
ok "all three run in routes of the installed host"

# One loses its door, one is cut: each is named, the third runs.
objcopy --strip-all "$work/plugins/libmqb_made_by_gcc.so" 2>/dev/null || true
sed -i 's/mqb_plugin_v1/mqb_plugin_v9/g' "$work/plugins/libmqb_made_by_gcc.so"
truncate -s 4096 "$work/plugins/libmqb_made_by_clang.so"
rm "$work/c.txt"
if run; then fail "a run with two broken plugins ended with 0" "$work/run.log"; fi
cmp <(seq 1 1000) "$work/c.txt" || fail "the healthy route did not end" "$work/run.log"
for plugin in made_by_gcc made_by_clang; do
  grep -q "libmqb_$plugin.so" "$work/run.log" || fail "libmqb_$plugin.so is not named" "$work/run.log"
done
ok "broken plugins are named, the healthy route runs"
echo "installed: $passed steps passed"
