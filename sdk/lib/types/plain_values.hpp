// Rewrites encoded values into their plain forms, so that an output needs to know only those.
#pragma once

#include "notation.hpp"

namespace mqb::types {

bool has_encodings(const field& root) noexcept;
field without_encodings(field root);

// Appends `json` with every value plain. All else is copied, including a date, a time or a boolean that is plain already.
// Throws type_error, which names the field.
void append_plain(std::string& to, std::string_view json, const field& root);

// What a typed output keeps in a schema_cache.
class schema {
public:
    // Throws type_error.
    explicit schema(std::string_view notation);

    // It has no encodings.
    const field& root() const noexcept { return plain_; }
    // `payload` itself, or its plain form in `scratch`. Throws type_error.
    std::string_view plain_payload(std::string_view payload, std::string& scratch) const;

private:
    field encoded_;
    field plain_;
    bool has_encodings_;
};

}  // namespace mqb::types
