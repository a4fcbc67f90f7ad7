// Lists the payload fields and metadata keys that an expression reads, and how much it relies on each.
#pragma once

#include "core/expressions/code.hpp"

#include <string>
#include <vector>

namespace mqb::core {

// What follows if no message has the field. A suggestion is a similar name that a message does have.
enum class reliance : std::uint8_t {
    optional,     // a warning if there is a suggestion
    expected,     // a warning
    conditional,  // a warning, and it is counted if there is a suggestion
    required      // a warning, and it is counted
};

struct watched_field {
    expressions::path path;  // a metadata key is one step
    bool is_metadata = false;
    reliance level = reliance::optional;
    bool has_case_check = false;  // field_case_check reports a name that differs only in case
};

constexpr std::size_t max_watched_fields = 64;

// Adds each field once, at `level` or lower. A field with a default or a test for null is optional, and one that is read only after
// another condition is at most conditional. The literal paths of `omit($root, …)` are expected.
void add_watched_fields(const expressions::program& expression, reliance level, bool has_case_check, std::vector<watched_field>& fields);

}  // namespace mqb::core
