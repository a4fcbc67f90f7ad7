// Converts the rows and keys of changes to BSON. Errors: rejected.
#pragma once

#include "document.hpp"
#include "json/document.hpp"

namespace mqb::mongodb {

// From plain JSON. Each number is an exact_number.
document document_of_row(json::document_pool& json, std::string_view row);
// From Extended JSON that may have the version 1 forms of binary data and regular expressions, as Debezium writes them.
document document_of_legacy_json(std::string_view text);

}  // namespace mqb::mongodb
