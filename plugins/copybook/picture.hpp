// The meaning of a PICTURE string.
#pragma once

#include <string>
#include <string_view>

namespace mqb::copybook {

inline constexpr std::size_t max_digits = 38;

enum class category { text, national_text, number, edited_number };

struct picture {
    category type = category::text;
    std::size_t length = 0;  // in characters
    std::size_t digits = 0;
    int scale = 0;  // the value is the digits divided by ten to this power
    bool is_external_float = false;
    bool is_signed = false;

    // Of an edited number: a symbol for each character. `Z` is any digit that can be suppressed, and `F` starts a floating string.
    // The decimal point is `.` and the separator `,`, also with a decimal comma. The last letter of `DB` is `b`.
    std::string mask;
    char floating_symbol = 0;
    char fill = ' ';
};

// `text` is in upper case. Throws sdk::failure.
picture parse_picture(std::string_view text, bool has_decimal_comma);

// Exchanges commas and points.
void swap_decimal_marks(std::string& text) noexcept;

}  // namespace mqb::copybook
