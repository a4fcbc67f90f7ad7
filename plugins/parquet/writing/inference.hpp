// The ways in which a schema grows.
#pragma once

#include "json/document.hpp"
#include "writing/schema.hpp"

namespace mqb::parquet_format {

// Dotted paths.
struct frozen_columns {
    std::vector<std::string> added;
    std::vector<std::string> empty_objects;
};

// Adds the row's new fields and widens provisional types, where that is possible. The row may still not fit. Throws misfit at max_fields.
void widen(field& schema, const json::node& row);
// Makes provisional types final. A column that has held only {} becomes `json`, which takes whatever comes later.
frozen_columns freeze(field& schema);
// Takes over the fields of an earlier file that the schema lacks or has only provisionally.
void inherit(field& schema, const field& earlier);

}  // namespace mqb::parquet_format
