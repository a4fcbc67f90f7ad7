// Writes derived columns as an Avro schema.
#pragma once

#include "column.hpp"

namespace mqb::schema_registry::avro {

struct naming {
    std::string record_name;
    bool sanitizes = false;  // replaces what Avro does not allow in a field's name, instead of refusing it

    // Throws sdk::bad_config.
    naming(const std::optional<std::string>& name, bool sanitize_names);
};

// Nested types are named after their paths, so the versions of a schema resolve against each other. Throws invalid.
std::string print_schema(const column& root, const naming& names);

}  // namespace mqb::schema_registry::avro
