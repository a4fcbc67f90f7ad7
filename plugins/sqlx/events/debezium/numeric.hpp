// Appends Debezium's JSON for a server's numbers.
#pragma once

#include "field_type.hpp"

#include <mqb/base/decimal.hpp>

namespace mqb::sqlx::events::debezium {

fidelity append_integer(std::string& to, std::string_view text);
// In Java's notation, on which the partition of a key depends.
void append_double(std::string& to, double number);
fidelity append_real(std::string& to, std::string_view text);
fidelity append_decimal_string(std::string& to, std::string_view text, int scale);
// `-$1,234.50` as `-1234.50`, in any locale with two decimal places. Empty for other text.
std::string_view plain_amount(std::string_view money, std::string& buffer);

// Writes the unscaled number as base64 of its shortest big-endian two's complement.
class decimal_writer {
public:
    fidelity append_fixed(std::string& to, std::string_view text, int scale);
    fidelity append_variable(std::string& to, std::string_view text);

private:
    void append_unscaled(std::string& to, const base::decimal_digits& number, std::int64_t scale);

    std::string digits_, bytes_;  // scratch
};

}  // namespace mqb::sqlx::events::debezium
