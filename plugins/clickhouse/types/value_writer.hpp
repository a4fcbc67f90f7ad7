// Writes a JSON value in the form that a column stores unchanged.
#pragma once

#include "column_type.hpp"
#include "misfit.hpp"
#include "types/type.hpp"

#include <mqb/sdk/json.hpp>

namespace mqb::clickhouse {

struct value_rules {
    excess_digits digits = excess_digits::reject;
    bool null_as_default = false;
    // For created tables, whose containers cannot be Nullable. A null also needs no element in a tuple.
    bool null_as_empty = false;
};

// `source` is the value's type in the message, or null. Returns whether null_as_empty has replaced a null.
// Throws sdk::rejected, which names the column and the place in it. `json` may then end with a part of the value.
bool append_value(std::string& json, std::string_view column, const column_type& type, const sdk::json_value& value,
                  const types::field* source, const value_rules& rules);

// The type of a member of an object or a map. Null if it is unknown.
const types::field* member_type(const types::field* parent, std::string_view name, std::size_t likely_index) noexcept;

// Without blanks, and with numbers as they were written.
void append_compact(std::string& json, const sdk::json_value& value);

}  // namespace mqb::clickhouse
