// Form: how several messages stand in one payload.
//
//   mqb            := "MQB1" version:u8 reserved:u8 flags:u16 count record*        version 1; reserved 0; flags little-endian
//   record         := [id] size payload [count (size key size value)*]             with the flag ids; with the flag metadata
//   count, size    := LEB128 of at most 64 bits
//   id             := 16 bytes, those of the message from the last to the first
//   benthos_binary := count:u32 (size:u32 payload)*                                big-endian
#pragma once

#include <cstdint>
#include <string_view>

namespace mqb::packing {

enum class form { mqb, benthos_binary };

inline constexpr std::string_view magic = "MQB1";
inline constexpr std::uint8_t version = 1;
inline constexpr std::uint16_t flag_metadata = 1, flag_ids = 2;

inline constexpr std::string_view count_key = "mqb.pack.count";
// A payload that is null is an empty one with this key and the value `true`.
inline constexpr std::string_view tombstone_key = "mqb.kafka.tombstone", tombstone_value = "true";
// The position at the source of one hop, which is never passed on.
inline constexpr std::string_view source_prefix = "mqb.src.";

}  // namespace mqb::packing
