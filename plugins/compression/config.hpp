// Config: what a route file may say of compression.
#pragma once

#include "codec/compression.hpp"
#include "payload/part_consumer.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::compressing {

using payload::on_error;

struct config {
    codec::compression algorithm = codec::compression::zstd;
    std::uint64_t max_decompressed_bytes = 0;
    on_error policy = on_error::fail;

    static constexpr auto about = sdk::about("Compresses each payload on an output, and decompresses it on an input.");

    static constexpr auto options() {
        return sdk::options(
            sdk::option("algorithm", &config::algorithm)
                .by_default("zstd")
                .example("zstd")
                .value("none", codec::compression::none)
                .value("gzip", codec::compression::gzip)
                .value("lz4", codec::compression::lz4)
                .value("zstd", codec::compression::zstd)
                .doc("The compression format. `none` leaves payloads unchanged."),
            sdk::option("max_decompressed_bytes", &config::max_decompressed_bytes)
                .by_default(64 << 20)
                .size()
                .at_least(1)
                .doc("The maximum size of a payload after an input has decompressed it. A larger one is handled by `on_error`."),
            sdk::option("on_error", &config::policy)
                .by_default("fail")
                .common()
                .value("fail", on_error::fail)
                .value("drop", on_error::drop)
                .doc("What an input does with a payload that is corrupt, too large or not compressed. `fail` applies the route's error "
                     "policy. `drop` discards and counts it."));
    }
};

}  // namespace mqb::compressing
