// Stamps the messages that a middleware makes of one. With equal stamps, an exactly-once output would write only the first.
#pragma once

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/stamp.hpp>
#include <mqb/sdk/status.hpp>

#include <span>

namespace mqb::payload {

// The `contents` of stamp_part(), from the bytes of all parts. They are not read if `whole` has no stamp.
inline std::uint64_t contents_of(sdk::metadata_view whole, std::span<const std::string_view> parts) {
    if (!sdk::stamp_of(whole)) return 0;
    std::uint64_t contents = 0;
    for (const std::string_view part : parts) contents = sdk::extend_fingerprint(contents, part);
    return contents;
}

// Does nothing if `whole` has no stamp. Call it after copying metadata into `part`.
inline void stamp_part(sdk::metadata_view whole, std::uint64_t index, sdk::metadata_block& part, std::uint64_t contents) {
    const auto stamp = sdk::stamp_of(whole);
    if (!stamp) return;
    if (index > UINT32_MAX) throw sdk::bad_config("exactly_once allows at most 2^32 parts of one message");
    sdk::stamp_writer().write_part(part, *stamp, static_cast<std::uint32_t>(index), contents);
}

}  // namespace mqb::payload
