// Writes values exactly as Connect does, because Kafka partitions and compacts by the bytes of a key. The functions throw rejected.
#pragma once

#include "record.hpp"

namespace mqb::connect {

void append_json(std::string& json, const json_value& value);
// A float or a double in Java's notation, such as 1.0E7.
json_value json_real(double number, bool is_float);
// The digits of a Decimal, without an exponent.
std::string decimal_digits(const datum& data);
// What StringConverter writes, such as Struct{id=1}.
std::string display_text(datum data);
// What the default converter for headers writes. Cast writes the same for a scalar.
std::optional<std::string> header_text(const datum& data);

}  // namespace mqb::connect
