// The `cdc.` metadata that is the same for all messages of a table.
#pragma once

#include "change.hpp"
#include "options.hpp"

#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::sqlx::events {

// The name with an underscore for each character that Kafka does not allow.
std::string topic_name(std::string_view name);

// The value of `cdc.columns`.
std::string definition_json(server_kind server, const table_definition& table);

sdk::metadata_block table_metadata(const format_settings& settings, const stream_identity& stream, const table_definition& table);

}  // namespace mqb::sqlx::events
