// Writes BSON as MongoDB's Java driver does for Debezium. A key must have the same bytes to reach the same partition.
#pragma once

#include "document.hpp"

namespace mqb::mongodb {

enum class java_style : std::uint8_t {
    whole_document,  // Extended JSON version 1
    key,             // relaxed version 2
    updated_fields,  // the same, with a space after each comma
    // The three formatters of MongoDB's own connector, which also write that space.
    legacy_event,
    canonical_event,
    simplified_event,
};

// Throws rejected for a string that is not UTF-8.
std::string java_json(value content, java_style style);

}  // namespace mqb::mongodb
