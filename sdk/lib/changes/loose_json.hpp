// Repairs the texts in Debezium's records that only resemble JSON.
#pragma once

#include "json/document.hpp"

#include <string>
#include <string_view>

namespace mqb::changes {

// Kafka Connect writes a key into a header with control characters unescaped, and dates and times unquoted.
std::string json_of_header(std::string_view text);
// MongoDB's connector writes NaN and the infinities as bare words.
std::string json_of_document(std::string_view text);
// Absent if the key is plain text. Throws rejected for a malformed object, which would otherwise match no row.
json::node read_key(json::document_pool& documents, std::string_view key);

}  // namespace mqb::changes
