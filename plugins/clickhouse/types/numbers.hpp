// Checks numbers against numeric columns, on their digits. Each function appends JSON or throws misfit.
#pragma once

#include "column_type.hpp"
#include "misfit.hpp"

#include <cstdint>

namespace mqb::clickhouse {

// digits × 10^exponent. The digits neither begin nor end with 0, so zero has none.
struct exact_number {
    explicit exact_number(std::string_view text);
    bool operator==(const exact_number&) const = default;

    std::int64_t whole_digits() const noexcept { return static_cast<std::int64_t>(digits.size()) + exponent; }
    char digit_at(std::int64_t power) const noexcept;

    std::string digits;
    std::int64_t exponent = 0;
    bool is_negative = false;
};

void append_integer(std::string& json, const column_type& type, std::string_view text);
void append_decimal(std::string& json, const column_type& type, std::string_view text, excess_digits policy);
void append_floating(std::string& json, int bits, std::string_view text, excess_digits policy);

}  // namespace mqb::clickhouse
