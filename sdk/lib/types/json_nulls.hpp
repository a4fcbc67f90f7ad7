// Tells the JSON value `null` from a missing value, which a payload writes in the same way.
// The null of a field is the JSON value if the message gives that field the type `json not null`.
#pragma once

#include "type.hpp"

#include <algorithm>

namespace mqb::types {

// The nulls of one payload that are JSON values. It borrows the payload.
struct json_nulls {
    std::string_view payload = {};
    std::vector<std::size_t> offsets = {};  // ascending

    // `value` is empty or a part of the payload.
    bool contains(std::string_view value) const noexcept {
        if (offsets.empty() || value.empty()) return false;
        return std::ranges::binary_search(offsets, static_cast<std::size_t>(value.data() - payload.data()));
    }
};

inline bool has_null_as_value(const field& described) noexcept {
    return described.is_required && described.type == value_type{type_kind::json};
}

// Makes the fields with these nulls `json not null`. Returns a warning if the types cannot express one, and otherwise nothing.
std::string mark_json_nulls(field& root, const json_nulls& nulls);
// For a source that omits missing values, so that each null of a `json` field is a JSON value. Returns `notation`,
// or its marked form in `scratch`.
std::string_view with_all_nulls_marked(std::string_view notation, std::string_view payload, std::string& scratch);

}  // namespace mqb::types
