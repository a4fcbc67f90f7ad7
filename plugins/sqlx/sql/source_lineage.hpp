// How a mirror recognizes the changes of a MySQL capture that has changed servers or gone back, and so numbers them anew.
#pragma once

#include <mqb/metadata.h>

#include <cstdint>
#include <string_view>

namespace mqb::sqlx {

// "ORIGIN FIRST NUMBER SECONDS ID": the change's GTID has this origin and number, and the capture has passed those from FIRST up to it.
// SECONDS is the time of its statement, and ID the folded_id of the message as it was captured.
inline constexpr std::string_view binlog_change_key = "mqb.src.mysql_change";

// Requires 16 bytes.
inline std::uint64_t folded_id(const std::uint8_t* id) noexcept { return mqb_get_le(id, 8) ^ mqb_get_le(id + 8, 8); }

// Such a capture's `cdc.source` is its first one, a plus sign and a random number.
inline std::string_view lineage_of(std::string_view source) noexcept { return source.substr(0, source.find('+', source.rfind('/'))); }

}  // namespace mqb::sqlx
