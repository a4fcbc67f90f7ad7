# shellcheck shell=bash disable=SC2034
# The recipe for Apache Arrow's C++ libraries; see packages/library.sh. Debian 12 has none, so they come from the Arrow project's own wheel.

version=27.0.0
case $(uname -m) in
  x86_64) has_jemalloc=1 sha256=0502f77ea3847a587be5733d53be2e6ddc5ebebea47e75bd0803b62fc2c0df94 ;;
  aarch64) has_jemalloc=0 sha256=f31c4913cc787c483612727d6464d8925271902d5d54f508f05f04cb30d0b4a4 ;;
  *) die "Apache Arrow has no build for $(uname -m). Leave the plugin parquet out of MQB_PLUGINS." ;;
esac
sources=("wheel:pyarrow==$version")

unpack() { unzip -q "$1"; }

build() {
  cp pyarrow/lib{arrow,parquet}.so."${version%%.*}00" "$1/lib/"
  cp -r pyarrow/include/{arrow,parquet} "$1/include/"
  cp "pyarrow-$version.dist-info"/licenses/{LICENSE,NOTICE}.txt "$1/licenses/"
  # Loading a plugin must not start a thread, but Arrow's jemalloc, which this plugin does not use, starts one. At run time, only the
  # environment can prevent that, so its built-in options are replaced by others of the same length.
  if ((has_jemalloc)); then
    LC_ALL=C sed -i 's/muzzy_decay_ms:1000,background_thread:true/muzzy_decay_ms:999,background_thread:false/' "$1"/lib/libarrow.so.*
    if cmp -s pyarrow/libarrow.so."${version%%.*}00" "$1"/lib/libarrow.so.*; then
      die "libarrow does not contain the expected options of jemalloc. Adapt plugins/parquet/arrow.sh to this version."
    fi
    echo "mqbridge changed the default options of jemalloc in libarrow, so that it starts no background thread." >"$1/licenses/CHANGES.txt"
  fi
  if LC_ALL=C grep -q background_thread:true "$1"/lib/libarrow.so.*; then
    die "libarrow would start a thread of jemalloc. Adapt plugins/parquet/arrow.sh to this version."
  fi
}
