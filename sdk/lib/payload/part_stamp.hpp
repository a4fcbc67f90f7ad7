// Stamps the messages that a middleware makes of one. With equal stamps, an exactly-once output would write only the first.
#pragma once

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/stamp.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::payload {

// Does nothing if `whole` has no stamp. Call it after copying metadata into `part`.
inline void stamp_part(sdk::metadata_view whole, std::uint64_t index, sdk::metadata_block& part,
                       std::optional<std::uint32_t> numbering = {}) {
    const auto stamp = sdk::stamp_of(whole);
    if (!stamp) return;
    if (index > UINT32_MAX) throw sdk::bad_config("exactly_once allows at most 2^32 parts of one message");
    sdk::stamp_writer().write_part(part, *stamp, static_cast<std::uint32_t>(index), numbering);
}

}  // namespace mqb::payload
