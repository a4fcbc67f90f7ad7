// Puts the values of a row in place of the tokens `${row:COLUMN}` in one text of a route.
//
// The text may be an expression, a template, SQL, a path or a command, and nothing says which at this point. So a value is accepted only
// if it has no meaning in any of them at its place: see docs/decisions/0062-rows-are-substituted-as-text.md.
#pragma once

#include "host/config/node.hpp"

#include <expected>
#include <string>
#include <string_view>

namespace mqb::config {

struct row_fault {
    std::string text;
    bool is_about_row = true;  // otherwise the token is wrong for every row
};

[[nodiscard]] bool has_row_token(std::string_view text) noexcept;

// The result still has its variables to expand, so a `$` of the row is doubled.
[[nodiscard]] std::expected<node, row_fault> with_row_values(const node& scalar, const node& row);

// What the filter `json` gives.
[[nodiscard]] std::string row_value_as_json(std::string_view value);

[[nodiscard]] std::expected<std::string, row_fault> route_name_for_row(std::string_view name, const node& row);

}  // namespace mqb::config
