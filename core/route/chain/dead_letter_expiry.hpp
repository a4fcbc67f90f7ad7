// Keeps a dead letter from expiring by the rule of its original.
//
// An output lists the metadata by which its server expires a message in `expiry_keys` of its surface. Where a message becomes a dead
// letter, or is read for a replay, these entries are copied to mq_bridge.dlq.original.KEY. Next to the output, each one that still equals
// its copy is removed. So the steps between can read the original value, and a value that they set stays.
#pragma once

#include "core/metadata_edit.hpp"
#include "core/route.hpp"

#include <memory>
#include <span>
#include <string>
#include <vector>

namespace mqb::core {

enum class letter_path : std::uint8_t { to_destination, replay };

// The keys to remove next to an output, and those to record for it and for the endpoints inside it.
[[nodiscard]] std::vector<std::string> expiry_keys_of(const endpoint_definition& output, const CustomEndpointFactory& types,
                                                      letter_path path);
[[nodiscard]] std::vector<std::string> expiry_keys_within(const endpoint_definition& output, const CustomEndpointFactory& types,
                                                          letter_path path);

// Of an entry that `plain_headers` has marked as the sender's own header. A destination of dead letters ignores that mark.
enum class marked_headers : std::uint8_t { kept, recorded };

// Null if there is nothing to record.
[[nodiscard]] counted_block with_expiry_recorded(const buffer& metadata, std::span<const std::string> keys, marked_headers headers);

// Without keys, both return `output`.
[[nodiscard]] std::unique_ptr<publisher> recording_expiry(std::unique_ptr<publisher> output, std::vector<std::string> keys);
[[nodiscard]] std::unique_ptr<publisher> removing_recorded_expiry(std::unique_ptr<publisher> output, std::vector<std::string> keys);

}  // namespace mqb::core
