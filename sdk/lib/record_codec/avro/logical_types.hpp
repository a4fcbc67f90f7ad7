// The JSON forms of Avro's decimals, dates and times.
#pragma once

#include "schema.hpp"

namespace mqb::schema_registry::avro {

// `bytes`: a big-endian integer in two's complement. Appends a JSON number with exactly `scale` digits after the point. Throws invalid.
void append_decimal(std::string& to, const type& of, std::string_view bytes);
// The reverse. None: the text is no number, or does not fit the type without rounding.
std::optional<std::string> decimal_bytes(const type& of, std::string_view number);

// Appends a JSON string as in RFC 3339, or the number itself if the value has no such form.
void append_temporal(std::string& to, const type& of, std::int64_t value);
// The reverse of the string. None: it is malformed, out of range, or more precise than the type.
// Unless `is_lenient`, only the form of RFC 3339 is read, so that a union with a string keeps other forms as strings.
std::optional<std::int64_t> temporal_value(const type& of, std::string_view text, bool is_lenient);
// The lenient form, also beyond the years 0 to 9999.
std::optional<std::int64_t> temporal_value_in_any_year(const type& of, std::string_view text);
// Why temporal_value refuses the text.
std::string temporal_problem(const type& of, const std::string& text);

// A number such as 3.0 or 1e3. None: it has a fraction or more than 64 bits.
std::optional<std::int64_t> whole_number(std::string_view number);

inline bool is_non_finite(std::string_view text) noexcept { return text == "NaN" || text == "Infinity" || text == "-Infinity"; }
// For float and double. None: the text is no number, or the type does not keep its digits.
template <class Float>
std::optional<Float> exact_float(std::string_view text);

}  // namespace mqb::schema_registry::avro
