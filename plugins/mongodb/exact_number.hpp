// Converts a JSON number to the BSON type that keeps its value.
#pragma once

#include "document.hpp"

namespace mqb::mongodb {

// The first of int32, int64, double and decimal that reads back with the same digits. Throws rejected if none does.
value exact_number(std::string_view text);
// Nothing if the text is not a number, or a decimal would have to round it.
std::optional<value> exact_decimal(std::string_view text);

}  // namespace mqb::mongodb
