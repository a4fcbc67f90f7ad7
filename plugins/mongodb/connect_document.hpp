// Converts a key or a value of Kafka Connect to BSON, with the types that MongoDB's sink connector chooses.
#pragma once

#include "document.hpp"
#include "json/document.hpp"

namespace mqb::mongodb {

// Takes {"schema", "payload"}, in which the schema may be null. A string must contain Extended JSON. Throws rejected.
document document_of_connect_data(json::document_pool& json, std::string_view text, bool is_key = false);

}  // namespace mqb::mongodb
