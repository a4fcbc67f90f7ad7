// The value checks that replace Valijson's own where those are wrong or unbounded.
#pragma once

#include <re2/re2.h>

#include <bitset>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

// It needs <cstdint> and <string>, and does not include them.
#include <valijson/internal/adapter.hpp>

namespace mqb::json_schema {

using adapter = valijson::adapters::Adapter;

// The types that the keyword `type` allows.
class type_set {
public:
    // False if no type has this name.
    [[nodiscard]] bool add(std::string_view name);
    [[nodiscard]] bool has_type_of(const adapter& value) const;
    // "expected a string or null, found a number"
    [[nodiscard]] std::string mismatch(const adapter& value) const;

private:
    std::bitset<7> allowed_;
};

// Cuts a part of an error to 200 bytes.
[[nodiscard]] std::string shortened(std::string text);

// A number without its sign, as digits × 10^exponent. The digits have no trailing zero. Of a double, its shortest form.
struct decimal {
    std::uint64_t digits = 0;
    int exponent = 0;
};
[[nodiscard]] decimal decimal_of(const adapter& number);

// Valijson accepts 4.5 as a multiple of 2, and rejects 19.99 as a multiple of 0.01. `divisor` is not zero.
[[nodiscard]] bool is_multiple(decimal value, decimal divisor) noexcept;

// Appends a form that is equal for equal JSON values. Valijson compares every pair of elements for uniqueItems.
void append_canonical(std::string& to, const adapter& value);

// Valijson uses std::regex, which can take exponential time and overflow the stack. Check ok() of the result.
[[nodiscard]] std::shared_ptr<const re2::RE2> compile_pattern(std::string_view pattern);

}  // namespace mqb::json_schema
