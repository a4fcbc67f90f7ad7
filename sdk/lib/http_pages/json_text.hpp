// Cursors as JSON text, so that no number is converted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::http_pages {

// A copy of equal length in which invalid UTF-8 and unpaired surrogates are replaced. Empty if there are none.
std::string mask_invalid_text(std::string_view json);
// A copy of equal length with digits for the words NaN and Infinity, which Python writes. An item with one must not fail its page.
std::string mask_non_finite(std::string_view json);

// The normal form of a cursor. Throws rejected for one that a checkpoint could not hold.
std::string storable_json(std::string_view json);
// The content of a string, nothing for null, and any other value as it is.
std::string plain_text(std::string_view json);
// Throws rejected unless the value and the sum are 64-bit integers.
std::string add_to_integer(std::string_view json, std::int64_t increment);

}  // namespace mqb::http_pages
