// The values of a JSON object or array as SQL values. No number is converted.
#pragma once

#include "json/document.hpp"
#include "types/type.hpp"
#include "value.hpp"

namespace mqb::sqlx {

struct json_field {
    std::string_view name;
    value parsed;
    std::string_view raw;                    // as written
    const types::field* declared = nullptr;  // by the message
};

// An object or an array has the type `json`.
value sql_value_of(const json::node& source) noexcept;

// Nested JSON goes to the database as it is written.
constexpr json::options json_levels(std::uint32_t levels) noexcept { return {.rules = base::json_rules::forwarding, .levels = levels}; }

// Threads: one.
class json_fields {
public:
    // The result is valid until the next call, also if `json` is not. Throws rejected unless that is one object.
    std::span<const json_field> read_object(std::string_view json);

private:
    std::string text_;
    json::document document_{json_levels(1)};
    std::vector<json_field> fields_;
};

}  // namespace mqb::sqlx
