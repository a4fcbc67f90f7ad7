// Chooses the ClickHouse types of new and widened columns.
#pragma once

#include "column_type.hpp"
#include "types/type.hpp"

#include <mqb/sdk/json.hpp>

namespace mqb::clickhouse {

struct new_column {
    std::string name, type;
};

// One for each member that has a type or a value. `declared` may be null, and `object` need not be an object.
std::vector<new_column> columns_for(const types::field* declared, const sdk::json_value& object);

// The name of a type that holds every value of `current`, and as many of `wanted` as a conversion without loss allows.
std::string widened_type(const column_type& current, const column_type& wanted);

}  // namespace mqb::clickhouse
