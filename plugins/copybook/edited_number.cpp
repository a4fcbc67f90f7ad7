#include "edited_number.hpp"

namespace mqb::copybook {

namespace {

// What a symbol other than a digit shows.
char shown_symbol(char symbol, bool is_negative) {
    switch (symbol) {
        case '+': return is_negative ? '-' : '+';
        case '-':
        case 'C':
        case 'R':
        case 'D': return is_negative ? symbol : ' ';
        case 'b': return is_negative ? 'B' : ' ';
        case 'B':
        case 'F': return ' ';
        default: return symbol;
    }
}

}  // namespace

bool read_edited(const picture& format, std::string_view text, decimal& number) {
    bool has_digit = false;
    for (std::size_t position = 0; position < text.size(); ++position) {
        const char symbol = format.mask[position];
        const char letter = text[position];
        const auto shows = [letter](char candidate) {
            return letter == shown_symbol(candidate, false) || letter == shown_symbol(candidate, true);
        };
        const bool is_digit_position = symbol == '9' || symbol == 'Z';
        if (is_digit_position && letter >= '0' && letter <= '9') {
            number.push_digit(letter);
            has_digit = true;
            continue;
        }
        const bool is_floating = format.floating_symbol != 0 && shows(format.floating_symbol);
        const bool is_suppressed = !has_digit && symbol != '9' && (letter == format.fill || is_floating);
        if (!is_suppressed && (is_digit_position || !shows(symbol))) return false;
        if (letter == '-' || letter == 'C' || letter == 'D') number.is_negative = true;
    }
    return true;
}

// Suppression runs from the first Z or F to the first significant digit or the point. A floating symbol takes its last position.
void write_edited(const picture& format, const decimal& number, std::string& text) {
    text.clear();
    if (number.digits.empty() && format.mask.find('9') == std::string::npos) {
        for (const char symbol : format.mask) text += symbol == '.' && format.fill == '*' ? '.' : format.fill;
        return;
    }
    std::size_t digits = 0;
    bool is_significant = false;
    bool is_suppressing = false;
    for (const char symbol : format.mask) {
        char letter = shown_symbol(symbol, number.is_negative);
        if (symbol == '9' || symbol == 'Z') {
            letter = number.digit_at(digits, format.digits);
            const bool is_fraction = static_cast<int>(format.digits - digits) <= format.scale;
            if (symbol == '9' || letter != '0' || is_fraction) is_significant = true;
            ++digits;
        }
        if (symbol == '.') is_significant = true;
        if (is_significant && is_suppressing && format.floating_symbol != 0)
            text.back() = shown_symbol(format.floating_symbol, number.is_negative);
        is_suppressing = !is_significant && (is_suppressing || symbol == 'Z' || symbol == 'F');
        text += is_suppressing ? format.fill : letter;
    }
}

}  // namespace mqb::copybook
