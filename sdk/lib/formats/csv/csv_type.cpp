#include "csv_type.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <cstring>
#include <string_view>

namespace mqb::formats {
namespace {

bool is_digit(char byte) noexcept { return static_cast<unsigned char>(byte - '0') < 10; }

const char* behind_digits(const char* at, const char* end) noexcept {
    while (at < end && is_digit(*at)) ++at;
    return at;
}

// As JSON writes a number.
bool is_number(const char* at, const char* end, char decimal_mark) noexcept {
    if (at < end && *at == '-') ++at;
    const char* const whole = at;
    at = behind_digits(at, end);
    if (at == whole || (*whole == '0' && at - whole > 1)) return false;
    if (at < end && *at == decimal_mark) {
        const char* const fraction = ++at;
        at = behind_digits(at, end);
        if (at == fraction) return false;
    }
    if (at < end && (*at | 0x20) == 'e') {
        if (++at < end && (*at == '+' || *at == '-')) ++at;
        const char* const exponent = at;
        at = behind_digits(at, end);
        if (at == exponent) return false;
    }
    return at == end;
}

char* put(char* to, std::string_view text) noexcept {
    std::memmove(to, text.data(), text.size());
    return to + text.size();
}

}  // namespace

char* make_value(char* const begin, char* end, csv_type type, char decimal_mark) noexcept {
    const char* from = begin;
    while (from < end && *from == ' ') ++from;
    while (from < end && end[-1] == ' ') --end;
    if (from == end) return put(begin, "null");
    std::string_view cell(from, static_cast<std::size_t>(end - from));
    if (type == csv_type::boolean) {
        if (base::equals_ignoring_case(cell, "true") || cell == "1") return put(begin, "true");
        return base::equals_ignoring_case(cell, "false") || cell == "0" ? put(begin, "false") : nullptr;
    }
    if (cell.size() > 1 && cell[0] == '+' && cell[1] != '-') cell.remove_prefix(1);
    if (type == csv_type::number) {
        if (!is_number(cell.data(), end, decimal_mark)) return nullptr;
        char* const made = put(begin, cell);
        if (decimal_mark != '.') std::replace(begin, made, decimal_mark, '.');
        return made;
    }

    const bool is_negative = cell[0] == '-';
    if (is_negative) cell.remove_prefix(1);
    const auto digits = static_cast<std::size_t>(behind_digits(cell.data(), end) - cell.data());
    if (digits == 0) return nullptr;
    if (digits < cell.size()) {
        // `12.0` is 12, but `12.000` may be twelve thousand.
        const std::string_view zeros = cell.substr(digits + 1);
        if (cell[digits] != decimal_mark || zeros.empty() || (zeros.size() == 3 && digits <= 3) ||
            zeros.find_first_not_of('0') != std::string_view::npos)
            return nullptr;
        cell = cell.substr(0, digits);
    }
    while (cell.size() > 1 && cell[0] == '0') cell.remove_prefix(1);
    if (!is_negative || cell == "0") return put(begin, cell);
    char* const made = put(begin + 1, cell);
    *begin = '-';
    return made;
}

}  // namespace mqb::formats
