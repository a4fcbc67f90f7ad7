// Functions that write and read numbers with separators, in other bases and in printf formats.
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <mqb/base/decimals/digits.hpp>

namespace mqb::core::expressions::text_library {

namespace {

std::string_view integer_digits(const call& c, wide_integer operand, unsigned base, bool is_upper = false) {
    const char* const alphabet = is_upper ? "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ" : "0123456789abcdefghijklmnopqrstuvwxyz";
    auto magnitude = static_cast<u128>(operand < 0 ? -operand : operand);
    text_builder out{c};
    do {
        out.push(alphabet[static_cast<std::size_t>(magnitude % base)]);
        magnitude /= base;
    } while (magnitude != 0);
    if (operand < 0) out.push('-');
    std::ranges::reverse(out.items());
    return out.view();
}

std::string_view fixed_digits(const call& c, const decimal& operand, std::size_t places, std::string_view thousands,
                              std::string_view point) {
    const decimal nearest = rounded(operand, static_cast<int>(places), rounding::half_away).value();
    const std::string_view coefficient = integer_digits(c, static_cast<wide_integer>(nearest.coefficient()), 10);
    const auto trailing_zeros = nearest.is_zero() ? 0 : static_cast<std::size_t>(nearest.exponent + static_cast<std::int64_t>(places));
    text_builder digits{c};
    digits.append_copies("0", places + 1 - std::min(places + 1, coefficient.size() + trailing_zeros));
    digits.append(coefficient);
    digits.append_copies("0", trailing_zeros);

    std::string_view rest = digits.view();
    text_builder out{c};
    if (nearest.is_negative) out.push('-');
    out.append(take_bytes(rest, (rest.size() - places - 1) % 3 + 1));
    while (rest.size() > places) {
        out.append(thousands);
        out.append(take_bytes(rest, 3));
    }
    if (places != 0) out.append(point);
    out.append(rest);
    return out.view();
}

// Reads the decimal mark that follows the thousands separator in the arguments.
std::string_view read_decimal_mark(const call& c, std::size_t i, std::string_view thousands) {
    const std::string_view point = read_nonempty(c, i, thousands == "." ? "," : ".");
    if (point == thousands) reject(c, i, "must differ from the thousands separator");
    return point;
}

value format_number(const call& c) {
    const decimal operand = read_number(c, 0);
    const std::size_t places = read_count(c, 1, 0, decimal::most_digits);
    const std::string_view thousands = read_text(c, 2);
    return value::of(fixed_digits(c, operand, places, thousands, read_decimal_mark(c, 3, thousands)));
}

bool take_minus_or_plus(std::string_view& rest) noexcept {
    const bool is_negative = take_prefix(rest, "-");
    if (!is_negative) take_prefix(rest, "+");
    return is_negative;
}

// Checks the grouping, so that "1,5" is not read as 15 when the separators are mixed up.
value parse_grouped_number(const call& c) {
    std::string_view rest = strip_start(c, strip_end(c, read_text(c, 0), whitespace), whitespace);
    const std::string_view thousands = read_text(c, 1);
    const std::string_view point = read_decimal_mark(c, 2, thousands);
    text_builder digits{c, rest.size()};
    if (take_minus_or_plus(rest)) digits.push('-');
    const std::string_view leading = take_digits(rest);
    digits.append(leading);
    const bool may_be_grouped = !thousands.empty() && !leading.empty() && leading.size() <= 3 && leading[0] != '0';
    while (may_be_grouped && take_prefix(rest, thousands)) {
        const std::string_view triple = take_digits(rest);
        if (triple.size() != 3) reject(c, 0, "must have three digits after each thousands separator");
        digits.append(triple);
    }
    if (take_prefix(rest, point)) {
        digits.push('.');
        digits.append(take_digits(rest));
    }
    decimal parsed;
    const reading status = read_decimal(digits.view(), parsed);
    if (status == reading::too_long) reject(c, 0, "has more than 38 digits");
    if (status != reading::number || !rest.empty()) reject(c, 0, "is not a number with these separators");
    return value::of(parsed);
}

unsigned read_radix(const call& c) {
    const std::size_t base = read_count(c, 1, 10);
    if (base < 2 || base > 36) reject(c, 1, "must be a base from 2 to 36");
    return static_cast<unsigned>(base);
}

value format_int(const call& c) { return value::of(integer_digits(c, read_integer(c, 0), read_radix(c))); }

value parse_int(const call& c) {
    std::string_view rest = strip_start(c, strip_end(c, read_scalar(c, 0, c[0]), whitespace), whitespace);
    const bool is_negative = take_minus_or_plus(rest);
    unsigned base = read_radix(c);
    for (const auto& [letter, prefix_base] : {std::pair{'x', 16u}, std::pair{'o', 8u}, std::pair{'b', 2u}}) {
        const bool has_prefix = rest.size() > 2 && rest[0] == '0' && digit_value(rest[1]) == digit_value(letter);
        if (!has_prefix || (c.size() > 1 && base != prefix_base)) continue;
        base = prefix_base;
        rest.remove_prefix(2);
        break;
    }
    const std::string_view digits = take_digits(rest, base);
    if (digits.empty() || !rest.empty()) reject(c, 0, "is not an integer in base " + std::to_string(base));
    u128 magnitude = 0;
    for (const char digit : digits) {
        if (magnitude > (base::decimals::coefficient_end - 1 - digit_value(digit)) / base) reject(c, 0, "has more than 38 decimal digits");
        magnitude = magnitude * base + digit_value(digit);
    }
    return value::of(decimal::of(magnitude, 0, is_negative));
}

struct printf_field {
    std::string_view flags;
    std::size_t width = 0;
    std::optional<std::size_t> precision;
    char verb = 0;

    [[nodiscard]] bool has_flag(char flag) const noexcept { return flags.find(flag) != npos; }
    [[nodiscard]] bool is_string() const noexcept { return verb == 's' || verb == 'v'; }
};

// Takes what follows a "%".
std::optional<printf_field> take_printf_field(std::string_view& rest) {
    printf_field field;
    field.flags = take_bytes(rest, rest.find_first_not_of("-+0"));
    const std::string_view width = take_digits(rest);
    if (width.size() > 7) return std::nullopt;
    field.width = parse_count(width, workspace::most_memory).value_or(0);
    if (take_prefix(rest, ".")) {
        field.precision = parse_count(take_digits(rest), workspace::most_memory);
        if (!field.precision) return std::nullopt;
    }
    const std::string_view verbs = field.precision ? "svf" : "svfdxXob";
    if (rest.empty() || verbs.find(rest[0]) == npos) return std::nullopt;
    field.verb = take_bytes(rest, 1)[0];
    if (field.verb == 'f' && field.precision.value_or(0) > decimal::most_digits) return std::nullopt;
    return field;
}

// Empty if the format is valid and takes this many values.
std::string printf_problem(std::string_view rest, std::size_t value_count) {
    std::size_t field_count = 0;
    while (rest.find('%') != npos) {
        take_until(rest, "%");
        if (take_prefix(rest, "%")) continue;
        if (!take_printf_field(rest)) return "has an invalid directive; use %s, %d, %f, %x, %X, %o, %b or %%";
        ++field_count;
    }
    if (field_count == value_count) return {};
    return "takes " + std::to_string(field_count) + (field_count == 1 ? " value, not " : " values, not ") + std::to_string(value_count);
}

prepared_data check_printf(const call_site& site) {
    const auto layout = site.literal_text(0);
    const std::string problem = layout ? printf_problem(*layout, site.size() - 1) : "";
    if (!problem.empty()) site.fail(0, "the format " + problem);
    return nullptr;
}

std::string_view printf_text(const call& c, std::size_t i, const printf_field& field) {
    switch (field.verb) {
        case 'f': return fixed_digits(c, read_number(c, i), field.precision.value_or(6), "", ".");
        case 'd': return integer_digits(c, read_integer(c, i), 10);
        case 'x':
        case 'X': return integer_digits(c, read_integer(c, i), 16, field.verb == 'X');
        case 'o': return integer_digits(c, read_integer(c, i), 8);
        case 'b': return integer_digits(c, read_integer(c, i), 2);
        default: return base::first_characters(read_scalar(c, i, c[i]), field.precision.value_or(npos));
    }
}

void append_printf_field(text_builder& out, std::string_view text, const printf_field& field) {
    std::string_view sign = "";
    if (!field.is_string() && field.has_flag('+')) sign = "+";
    if (!field.is_string() && take_prefix(text, "-")) sign = "-";
    const std::size_t missing = field.width - std::min(field.width, sign.size() + base::count_characters(text));
    const bool is_left_aligned = field.has_flag('-');
    if (!is_left_aligned && !field.has_flag('0')) out.append_copies(" ", missing);
    out.append(sign);
    if (!is_left_aligned && field.has_flag('0')) out.append_copies("0", missing);
    out.append(text);
    if (is_left_aligned) out.append_copies(" ", missing);
}

value format_printf(const call& c) {
    std::string_view rest = read_text(c, 0);
    if (const std::string problem = printf_problem(rest, c.size() - 1); !problem.empty()) reject(c, 0, problem);
    text_builder out{c};
    std::size_t next_argument = 1;
    while (true) {
        out.append(take_until(rest, "%"));
        if (rest.empty()) return out.finish();
        if (take_prefix(rest, "%")) {
            out.push('%');
            continue;
        }
        const printf_field field = take_printf_field(rest).value();
        append_printf_field(out, printf_text(c, next_argument++, field), field);
    }
}

constexpr function number_format_table[] = {
    {"formatNumber", 2, 4, false, true, &format_number},
    {"parseNumber", 1, 3, false, true, &parse_grouped_number},
    {"formatInt", 2, 2, false, true, &format_int},
    {"parseInt", 1, 2, false, true, &parse_int},
    {"sprintf", 1, UINT8_MAX, false, true, &format_printf, &check_printf},
};

}  // namespace

std::span<const function> number_format_functions() noexcept { return number_format_table; }

}  // namespace mqb::core::expressions::text_library
