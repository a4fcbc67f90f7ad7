// Converts the rows and keys of changes to BSON. Errors: rejected.
#pragma once

#include "changes/json_nodes.hpp"
#include "document.hpp"

namespace mqb::mongodb {

// From plain JSON. A number becomes the first of int32, int64, double, decimal and string that keeps its digits.
document document_of_row(changes::json_parser& json, std::string_view row);
// From Extended JSON that may have the version 1 forms of binary data and regular expressions, as Debezium writes them.
document document_of_legacy_json(std::string_view text);

}  // namespace mqb::mongodb
