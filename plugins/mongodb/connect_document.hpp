// Converts a key or a value of Kafka Connect to BSON, with the types that MongoDB's sink connector chooses.
#pragma once

#include "document.hpp"
#include "json/document.hpp"
#include "types/connect_schema.hpp"
#include "types/schema_cache.hpp"

namespace mqb::mongodb {

using connect_schemas = types::schema_cache<types::connect_schema>;

// Takes {"schema", "payload"}, in which the schema may be null. A string must contain Extended JSON. Throws rejected.
document document_of_connect_data(json::document_pool& json, connect_schemas& schemas, std::string_view text, bool is_key = false);

}  // namespace mqb::mongodb
