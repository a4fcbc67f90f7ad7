# shellcheck shell=bash
# Creates a bare Debian system in $system and runs commands in it. Sourced by the scripts beside it; needs root and mmdebstrap.
#
# MQB_BARE_SUITE: bookworm (Debian 12, the default) or trixie (Debian 13).
# MQB_BARE_KEEP=DIR keeps the system there and uses it again; it is then no longer bare.

suite=${MQB_BARE_SUITE-bookworm}
system=${MQB_BARE_KEEP-}

create_system() { # PACKAGE,…
  local tool proxy
  for tool in mmdebstrap unshare chroot; do
    command -v "$tool" >/dev/null || { echo "tests/bare: needs $tool" >&2 && exit 1; }
  done
  if [[ -z $system ]]; then
    system=$(mktemp -d)
    # Mounts exist only in the namespace of each command, so this removes nothing but files.
    trap 'rm -rf --one-file-system "$system"' EXIT
  fi
  [[ -x $system/usr/bin/apt-get ]] || mmdebstrap --quiet --variant=minbase --include="ca-certificates,$1" "$suite" "$system"
  chmod 755 "$system"
  cp -L /etc/resolv.conf /etc/hosts "$system/etc/"
  # Maven needs the certificates that this machine trusts; Java imports them when it is installed.
  cp -r /usr/local/share/ca-certificates "$system/usr/local/share/"
  chroot "$system" update-ca-certificates >/dev/null
  proxy=$(apt-config dump Acquire::http::Proxy Acquire::https::Proxy 2>/dev/null || true)
  [[ -z $proxy ]] || echo "$proxy" >"$system/etc/apt/apt.conf.d/90proxy"
}

# add_toolchain PART…: the parts are those of packages/toolchain.sh, which needs micromamba.
add_toolchain() { packages/toolchain.sh "$system" "$@"; }

# inside DIRECTORY COMMAND_LINE: processes that the command leaves behind end with its namespace.
inside() {
  # shellcheck disable=SC2016
  unshare --mount --pid --fork --kill-child bash -c '
    mount --make-rprivate / && mount -t proc proc "$1/proc" && mount --rbind /dev "$1/dev" && mount -t tmpfs tmpfs "$1/dev/shm" &&
      exec chroot "$1" /usr/bin/env -i -C "$2" PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 \
        DEBIAN_FRONTEND=noninteractive bash -e -o pipefail -c "$3"' bare "$system" "$1" "$2" </dev/null
}
