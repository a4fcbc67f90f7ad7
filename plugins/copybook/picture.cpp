#include "picture.hpp"

#include "lexer.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::copybook {

namespace {

bool has_any(std::string_view symbols, std::string_view wanted) { return symbols.find_first_of(wanted) != std::string_view::npos; }

constexpr std::size_t max_number_symbols = 127;

// Expands repetitions as far as a number can need them, and adds their full length to `length`.
std::string expand_symbols(std::string_view text, std::size_t& length) {
    std::string symbols;
    while (!text.empty()) {
        const char symbol = text.front();
        text.remove_prefix(1);
        std::size_t count = 1;
        if (text.starts_with('(')) {
            const std::size_t close = text.find(')');
            const std::string digits(text.substr(1, close - 1));
            count = close <= 10 && is_digits(digits) ? std::stoul(digits) : 0;
            if (count == 0) throw sdk::bad_config("a repetition must be a positive number in parentheses");
            text.remove_prefix(close + 1);
        }
        symbols.append(std::min(count, max_number_symbols), symbol);
        length += count;
    }
    return symbols;
}

// Rewrites the digits that can be suppressed as Z.
void mark_suppression(std::string& symbols, picture& result) {
    if (has_any(symbols, "*")) result.fill = '*';
    std::ranges::replace(symbols, '*', 'Z');
    for (const char symbol : {'$', '+', '-'}) {
        if (std::ranges::count(symbols, symbol) < 2) continue;
        const std::size_t first = symbols.find(symbol);
        if (has_any(symbols, "Z") || symbols.find_first_of("9.V") < first)
            throw sdk::bad_config("a floating sign or currency symbol is misplaced");
        std::ranges::replace(symbols, symbol, 'Z');
        symbols[first] = 'F';
        result.floating_symbol = symbol;
    }
}

void count_digits(std::string_view symbols, picture& result) {
    bool is_fraction = false;
    bool has_trailing_scale = false;
    for (const char symbol : symbols) {
        if (symbol == '.' || symbol == 'V') {
            if (is_fraction) throw sdk::bad_config("it has two decimal points; check `decimal_comma`");
            is_fraction = true;
        } else if (symbol == 'P' && result.digits == 0) {
            is_fraction = true;
            ++result.scale;
        } else if (symbol == 'P') {
            if (is_fraction) throw sdk::bad_config("P cannot follow decimal places");
            has_trailing_scale = true;
            --result.scale;
        } else if (symbol == '9' || symbol == 'Z') {
            if (has_trailing_scale) throw sdk::bad_config("P must be before or after all digits");
            ++result.digits;
            if (is_fraction) ++result.scale;
        }
        if (symbol != 'V' && symbol != 'P') result.mask += symbol;
    }
    if (result.digits == 0 || result.digits > max_digits) throw sdk::bad_config("a number must have 1 to ", max_digits, " digits");
    result.length = result.mask.size();
}

// A separator before the last one or two digits was meant as the decimal point.
bool has_misplaced_separator(std::string_view mask) {
    const std::size_t separator = mask.rfind(',');
    if (separator == std::string_view::npos) return false;
    const auto digits = std::ranges::count_if(mask.substr(separator), [](char symbol) { return symbol == '9' || symbol == 'Z'; });
    return digits == 1 || digits == 2;
}

}  // namespace

void swap_decimal_marks(std::string& text) noexcept {
    for (char& symbol : text) {
        if (symbol == '.' || symbol == ',') symbol = symbol == '.' ? ',' : '.';
    }
}

picture parse_picture(std::string_view text, bool has_decimal_comma) {
    picture result;
    std::string symbols = expand_symbols(text, result.length);
    const auto has_only = [&symbols](std::string_view allowed) { return symbols.find_first_not_of(allowed) == std::string::npos; };
    if (has_any(symbols, "XA") && has_only("XA9B0/")) return result;
    result.is_external_float = has_any(symbols, "E") && has_only("+-9.,E");
    if (result.is_external_float) return result;
    if (has_any(symbols, "N") && has_only("NB0/")) {
        result.type = category::national_text;
        return result;
    }
    if (result.length > max_number_symbols) throw sdk::bad_config("it is too long for a number");
    if (has_decimal_comma) swap_decimal_marks(symbols);
    const std::string_view suffix = symbols.ends_with("CR") ? "CR" : symbols.ends_with("DB") ? "Db" : "";
    symbols.resize(symbols.size() - suffix.size());
    const bool has_operational_sign = symbols.starts_with('S') && suffix.empty();
    if (has_operational_sign) symbols.erase(0, 1);
    if (!has_only(has_operational_sign ? "9VP" : "9VPZ*$+-.,B0/"))
        throw sdk::bad_config("it has a symbol that is misplaced or not supported");
    symbols += suffix;
    result.type = has_only("9VP") ? category::number : category::edited_number;
    result.is_signed = has_operational_sign || has_any(symbols, "+-CD");
    mark_suppression(symbols, result);
    count_digits(symbols, result);
    if (has_misplaced_separator(result.mask)) throw sdk::bad_config("its last separator looks like a decimal point; check `decimal_comma`");
    return result;
}

}  // namespace mqb::copybook
