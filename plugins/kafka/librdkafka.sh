# shellcheck shell=bash disable=SC2034
# The recipe for the librdkafka that ./dev links into this plugin; see packages/library.sh.

version=2.14.2
# Debian's mirrors drop superseded versions. Confluent's Node.js client contains the same sources, and Debian's snapshot archive keeps
# the mirror's file under its SHA-1.
sources=(
  "debian:pool/main/libr/librdkafka/librdkafka_$version.orig.tar.gz"
  npm:@confluentinc/kafka-javascript@1.9.1
  https://snapshot.debian.org/file/c17925a33649621fbef639c995a3d98ec53ccfff
)
debian_sha256=4d53568c13717b167d12c7b2a0fe12aeb5d6bfe02de53df5b68f86d870a81b33
npm_sha256=c7d484bb4424a2a5682a02702bf2882db659f91c28cb29008a400eb96b192586
sha256=$debian_sha256,$npm_sha256

# The Node.js client omits librdkafka's CMake files. A feature that is enabled explicitly is an error if its library is missing.
build() {
  if [[ -d deps/librdkafka ]]; then cd deps/librdkafka || return; fi
  patch --strip 1 --batch
  ./configure --no-download --enable-{curl,gssapi,lz4-ext,ssl,zlib,zstd} --disable-debug-symbols \
    --CFLAGS="-g1 -fstack-protector-strong -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2 -ffile-prefix-map=$PWD=librdkafka"
  make -C src -j "$(nproc)" librdkafka.a
  cp src/librdkafka.a "$1/lib/"
  install -D -m 644 src/rdkafka.h "$1/include/librdkafka/rdkafka.h"
  cp LICENSES.txt "$1/licenses/"
}
