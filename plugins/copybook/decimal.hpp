// An exact number as the digits that a field stores. The field's picture has the scale.
#pragma once

#include <string>
#include <string_view>

namespace mqb::copybook {

struct decimal {
    std::string digits;  // without leading zeros, so zero has none
    bool is_negative = false;

    void clear() noexcept {
        digits.clear();
        is_negative = false;
    }
    void push_digit(char digit) {
        if (digit != '0' || !digits.empty()) digits += digit;
    }
    // Counted from the left in a field of `width` digits, which must be enough.
    char digit_at(std::size_t position, std::size_t width) const noexcept {
        const std::size_t zeros = width - digits.size();
        return position < zeros ? '0' : digits[position - zeros];
    }

    // Never rounds: throws sdk::rejected if the text is not a number or has digits beyond the scale.
    void parse(std::string_view text, int scale);
    void append_json(int scale, std::string& json) const;
    // Negative, zero or positive, for two numbers of one scale.
    int compare(const decimal& other) const noexcept;
};

}  // namespace mqb::copybook
