// A column as a field of Debezium's events, with the values that stand in for unknown ones.
#pragma once

#include "field_type.hpp"

namespace mqb::sqlx::events::debezium {

// The strings are JSON.
struct column_field {
    column_field(const column_definition& column, server_kind server, const format_settings& settings);

    field_type type;
    std::string name;
    std::string default_value;  // empty if the schema has none
    std::string filler;         // for a value that the server did not log, or that the encoding cannot hold
    std::string placeholder;    // for a large value that an update left unchanged; empty if the type has none
    bool is_optional;
    bool is_key = false;
};

}  // namespace mqb::sqlx::events::debezium
