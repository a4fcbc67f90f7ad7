// Carries the details of a decoded record to the encoder, in the message's metadata.
#pragma once

#include "codec.hpp"

#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::schema_registry {

// Sets `result` to `metadata` with these details in place of earlier ones. Throws invalid if that exceeds the limits of a message.
void write_details(sdk::metadata_view metadata, std::uint32_t schema_id, const record_details& details, sdk::metadata_block& result,
                   std::string_view notation = {});
// It borrows from `metadata`.
encoding_hints read_hints(sdk::metadata_view metadata);
// An encoded record shows its types itself. None: `metadata` has nothing that an output would publish.
std::optional<sdk::metadata_block> without_hints(sdk::metadata_view metadata);

// The record's key. None: it is null or absent. Throws invalid.
std::optional<std::string> read_key(sdk::metadata_view metadata);
encoding_hints read_key_hints(sdk::metadata_view metadata);
// Both throw as write_details does.
sdk::metadata_block with_decoded_key(sdk::metadata_view metadata, std::string_view json, const record_details& details);
sdk::metadata_block with_encoded_key(sdk::metadata_view metadata, const std::optional<std::string>& record);

}  // namespace mqb::schema_registry
