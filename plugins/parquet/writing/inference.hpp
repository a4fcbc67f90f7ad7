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

// Adds fields anywhere in one schema, within its limits.
class member_adder {
public:
    explicit member_adder(const field& schema) : field_count_(count_fields(schema)) {}

    // Throws misfit.
    field& find_or_add(field& parent, std::string_view name);

private:
    std::size_t field_count_;
};

// The column has held only nulls.
void give_first_type(field& column, const value_type& type);
// Adds the row's new fields and widens provisional types, where that is possible. The row may still not fit. Throws misfit at max_fields.
void widen(field& schema, const json::node& row, bool infers_fractions);
// Makes provisional types final. A column that has held only {} becomes `json`, which takes whatever comes later.
frozen_columns freeze(field& schema);
// Takes over the fields of an earlier file that the schema lacks or has only provisionally.
void inherit(field& schema, const field& earlier);

}  // namespace mqb::parquet_format
