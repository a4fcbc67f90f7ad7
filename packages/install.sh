# shellcheck shell=bash
# Checks the toolchain, and installs the Debian packages that a command of ./dev needs. Sourced by ./dev, which defines `die`.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/mqbridge

# manifest_field PLUGIN FIELD
manifest_field() { sed -n "s/^$2: //p" "plugins/$1/manifest"; }

all_plugins() {
  local manifest
  for manifest in plugins/*/manifest; do basename "${manifest%/manifest}"; done
}

# require_version NAME MINIMUM COMMAND…: the first version number that the command prints must be at least MINIMUM.
require_version() {
  local found problem
  found=$("${@:3}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | sed -n 1p) || true
  if [[ -n $found ]] && printf '%s\n' "$2" "$found" | sort --check=quiet --version-sort; then return; fi
  problem="'$3' is version $found"
  [[ -n $found ]] || problem="'$3' is missing"
  die "this needs $1 $2 or later, but $problem. Put a newer one first in the PATH; see 'The toolchain' in docs/start/installing.md."
}

require_toolchain() {
  local compiler
  read -ra compiler <<<"${CXX:-c++}"
  if [[ $("${compiler[@]}" --version 2>/dev/null) == *clang* ]]; then
    require_version Clang 22 "${compiler[@]}" -dumpversion
  else
    require_version GCC 16 "${compiler[@]}" -dumpfullversion
  fi
  require_version CMake 4.4 cmake --version
  require_version Python 3.15 python3 --version
}

# wanted_packages NAME…: prints one requirement a line. A NAME is a list in packages/ or a plugin. With the list `test`, plugins add
# the packages of their tests.
wanted_packages() {
  local name
  for name in "$@"; do
    if [[ -f packages/$name.txt ]]; then
      sed 's/#.*//' "packages/$name.txt"
    else
      manifest_field "$name" Build-Depends
      if [[ " $* " == *" test "* ]]; then manifest_field "$name" Test-Depends; fi
    fi
  done | tr , '\n' | tr -d ' ' | awk 'NF && !seen[$0]++'
}

# Debian 12's msgpack headers depend on Boost 1.74, which conflicts with Boost 1.81. They do not use Boost here, so they are unpacked.
# InfluxDB is unpacked so that no service is installed.
must_unpack() {
  [[ $1 == influxdb ]] && return
  [[ $1 == libmsgpack-cxx-dev ]] && grep -qs '^VERSION_CODENAME=bookworm' /etc/os-release
}

unpack_package() {
  echo "dev: unpacking $1 into $cache/unpacked" >&2
  (
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    chmod a+rx "$scratch" && cd "$scratch" && apt-get -o APT::Sandbox::User="$(id -un)" download -qq "$1" &&
      mkdir -p "$cache/unpacked" && dpkg-deb --extract ./*.deb "$cache/unpacked" && touch "$cache/unpacked/$1.done"
  ) || die "cannot download $1 into $cache/unpacked. Check the network, have root run 'apt-get update', and try again."
}

# Prints the first alternative of "a|b" that apt can install.
available_choice() {
  local name
  for name in ${1//|/ }; do
    if [[ $(LC_ALL=C apt-cache policy "$name" 2>/dev/null) =~ Candidate:\ [0-9] ]]; then echo "$name" && return; fi
  done
  return 1
}

apt_install() {
  local root=() names=() line name
  if ((EUID != 0)); then
    if ! command -v sudo >/dev/null || ! sudo true; then
      for line in "$@"; do names+=("$(available_choice "$line" || echo "${line%%|*}")"); done
      die "packages are missing, and installing them needs root or sudo. Have root run this, then try again:
  apt-get update && apt-get install --no-install-recommends ${names[*]}"
    fi
    root=(sudo)
  fi
  "${root[@]}" apt-get update -qq >&2 || die "'apt-get update' failed. Check the network and the apt sources."
  for line in "$@"; do
    name=$(available_choice "$line") ||
      die "the apt sources do not offer ${line//|/ or }. Use Debian 12 or 13, or install the library yourself and build with CMake."
    names+=("$name")
  done
  echo "dev: installing ${names[*]}" >&2
  # Tests start their own brokers, so none of them may start as a service, now or after the next boot.
  (
    policy=/usr/sbin/policy-rc.d
    if [[ ! -e $policy ]]; then
      trap '"${root[@]}" rm -f "$policy"' EXIT
      printf '#!/bin/sh\nexit 101\n' | "${root[@]}" tee "$policy" >/dev/null
      "${root[@]}" chmod +x "$policy"
    fi
    "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -yqq --no-install-recommends "${names[@]}" >/dev/null
  ) || die "apt-get could not install the packages; its error is above."
  for name in "${names[@]}"; do
    if [[ $name =~ ^(mosquitto|krb5-kdc|postgresql|.*-server)$ && -d /run/systemd/system ]]; then
      "${root[@]}" systemctl disable --quiet "${name/mariadb-server/mariadb}" || true
    fi
  done
}

# Without apt, the user installs the packages, and CMake reports a missing library.
require_equivalents() {
  local advice
  advice="Install the equivalents of these Debian packages with your package manager, and run the command again:
$(wanted_packages "$@" | sed 's/|.*//' | xargs | fold -sw 120 | sed 's/^/  /')
Or run it in a Debian 12 or 13 container. MQB_PLUGINS=\"file nats\" ./dev install needs only the libraries of those plugins."
  command -v ninja >/dev/null || die "this system has no apt, and lacks ninja. $advice"
  echo "dev: this system has no apt, so nothing is installed, and the build stops if a library is missing. $advice" >&2
}

install_debian_packages() {
  local line name installed missing=() unpack=()
  installed=" $(dpkg-query -W -f '${Package}=${db:Status-Status} ') "
  while IFS= read -r line; do
    for name in ${line//|/ }; do
      if [[ $installed == *" $name=installed "* || -e $cache/unpacked/$name.done ]]; then continue 2; fi
    done
    if must_unpack "$line"; then unpack+=("$line"); else missing+=("$line"); fi
  done < <(wanted_packages "$@")
  if ((${#missing[@]})); then apt_install "${missing[@]}"; fi
  for name in "${unpack[@]}"; do
    if ((EUID == 0)) && ! available_choice "$name" >/dev/null; then apt-get update -qq >&2; fi
    unpack_package "$name"
  done
}

# install_packages NAME…: installs what wanted_packages names and the system lacks, and builds the plugins' static libraries.
install_packages() {
  local name library
  if [[ " $* " == *" run "* ]]; then require_toolchain; fi
  if command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; then
    install_debian_packages "$@"
  else
    require_equivalents "$@"
  fi
  for name in "$@"; do
    [[ -f plugins/$name/manifest ]] || continue
    for library in $(manifest_field "$name" Static-Libraries) $(manifest_field "$name" Shared-Libraries); do
      packages/library.sh "plugins/$name/$library.sh" || exit
    done
  done
}

# Puts the pinned Ruff and mypy on the PATH.
install_python_linters() {
  local venv=$cache/lint
  if ! cmp -s packages/lint-python.txt "$venv/installed.txt"; then
    echo "dev: installing the Python linters into $venv" >&2
    rm -rf "$venv"
    python3 -m venv "$venv"
    "$venv/bin/pip" install --quiet --disable-pip-version-check -r packages/lint-python.txt || die "pip could not install the linters."
    cp packages/lint-python.txt "$venv/installed.txt"
  fi
  export MQB_LINTERS=$venv/bin
}

# TypeScript and ESLint, in the versions of the Node package's lock file.
install_node_tools() {
  local package=bindings/node
  require_version Node.js 26 node --version
  if ! cmp -s $package/package-lock.json $package/node_modules/installed.json; then
    echo "dev: installing the Node tools into $package/node_modules" >&2
    (cd $package && npm ci --silent --no-audit --no-fund) || die "npm could not install the tools of $package."
    cp $package/package-lock.json $package/node_modules/installed.json
  fi
}
