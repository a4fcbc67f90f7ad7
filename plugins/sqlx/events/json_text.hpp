// Small steps of writing JSON into a string.
#pragma once

#include "sql/value.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/text.hpp>

namespace mqb::sqlx::events {

// Appends strings and numbers as they are.
template <class... Parts>
void append(std::string& to, const Parts&... parts) {
    (sdk::detail::append_part(to, parts), ...);
}

inline std::string json_string(std::string_view text) {
    std::string json;
    append_json_string(json, text);
    return json;
}

inline void append_base64_string(std::string& to, std::string_view bytes) {
    to += '"';
    sdk::append_base64(to, bytes);
    to += '"';
}

// Precedes each item of an open array or object.
inline void separate(std::string& to) {
    if (to.back() != '[' && to.back() != '{') to += ',';
}

}  // namespace mqb::sqlx::events
