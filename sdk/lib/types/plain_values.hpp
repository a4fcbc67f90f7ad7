// Rewrites encoded values into their plain forms, so that an output needs to know only those.
#pragma once

#include "json_nulls.hpp"
#include "notation.hpp"

namespace mqb::types {

bool has_encodings(const field& root) noexcept;
// Whether it has encodings or a field of the type `json not null`.
bool needs_decoding(const field& root) noexcept;
field without_encodings(field root);
// For a target without a zoned time of day: the plain form of each `time as utc` becomes a string that ends in `Z`.
field with_zoned_times_as_text(field root);

// Appends `json` with every value plain. All else is copied, including a date, a time or a boolean that is plain already.
// `nulls` receives the JSON nulls in `to`. Throws type_error, which names the field.
void append_plain(std::string& to, std::string_view json, const field& root, json_nulls* nulls = nullptr);

// What a typed output keeps in a schema_cache.
class schema {
public:
    // Throws type_error.
    explicit schema(std::string_view notation);

    // It has no encodings, and a zoned time is a string.
    const field& root() const noexcept { return plain_; }
    // `payload` itself, or its plain form in `scratch`. Throws type_error.
    std::string_view plain_payload(std::string_view payload, std::string& scratch, json_nulls* nulls = nullptr) const;

private:
    field encoded_;
    field plain_;
    bool needs_decoding_;
};

}  // namespace mqb::types
