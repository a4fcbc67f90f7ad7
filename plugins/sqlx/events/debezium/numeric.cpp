#include "numeric.hpp"

#include "events/json_text.hpp"
#include "text_scanner.hpp"

#include <mqb/base/twos_complement.hpp>

#include <cmath>

namespace mqb::sqlx::events::debezium {

namespace {

std::string_view without_zerofill(std::string_view text) noexcept {
    while (text.size() > 1 && text[0] == '0' && text[1] != '.') text.remove_prefix(1);
    return text;
}

// Servers print no exponent, and one could stand for any number of digits.
std::optional<base::scanned_number> scan_plain_number(std::string_view text) noexcept {
    const std::optional<base::scanned_number> number = base::scan_number(text);
    return number && !number->has_exponent ? number : std::nullopt;
}

}  // namespace

fidelity append_integer(std::string& to, std::string_view text) {
    if (text == "true") text = "1";
    if (text == "false") text = "0";
    text = without_zerofill(text);
    to += text;
    return is_json_number(text) ? fidelity::exact : fidelity::impossible;
}

void append_double(std::string& to, double number) {
    if (std::isnan(number)) return append_json_string(to, "NaN");
    if (std::isinf(number)) return append_json_string(to, number < 0 ? "-Infinity" : "Infinity");
    const bool is_plain = number == 0 || (std::abs(number) >= 1e-3 && std::abs(number) < 1e7);
    char buffer[40];
    const char* const end =
        std::to_chars(buffer, std::end(buffer), number, is_plain ? std::chars_format::fixed : std::chars_format::scientific).ptr;
    text_scanner scanner(std::string_view(buffer, static_cast<std::size_t>(end - buffer)));
    const std::string_view mantissa = scanner.until("e");
    to += mantissa;
    if (mantissa.find('.') == std::string_view::npos) to += ".0";
    if (!scanner.skip("e")) return;
    const int sign = scanner.sign();
    append(to, 'E', sign * scanner.number(3));
}

fidelity append_real(std::string& to, std::string_view text) {
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return fidelity::impossible;
    append_double(to, number);
    return fidelity::exact;
}

fidelity append_decimal_string(std::string& to, std::string_view text, int scale) {
    if (text == "NaN" || text.ends_with("Infinity")) {
        const std::string_view infinity = text.starts_with('-') ? "NEGATIVE_INFINITY" : "POSITIVE_INFINITY";
        append_json_string(to, text == "NaN" ? "NAN" : infinity);
        return fidelity::equivalent;
    }
    text = without_zerofill(text);
    if (!is_json_number(text)) return fidelity::impossible;
    append(to, '"', text);
    const std::size_t point = text.find('.');
    const int decimals = point == std::string_view::npos ? 0 : static_cast<int>(text.size() - point - 1);
    if (decimals < scale) to.append(decimals == 0 ? "." : "").append(static_cast<std::size_t>(scale - decimals), '0');
    to += '"';
    return fidelity::exact;
}

std::string_view plain_amount(std::string_view money, std::string& buffer) {
    constexpr std::string_view digits = "0123456789";
    const std::size_t last = money.find_last_of(digits);
    if (last == std::string_view::npos || last < 3 || money.find_last_not_of(digits, last) != last - 2) return {};
    if (money[last - 2] != '.' && money[last - 2] != ',') return {};
    buffer = money.find_first_of("-(") == std::string_view::npos ? "" : "-";
    for (const char character : money)
        if (base::is_digit(character)) buffer += character;
    return buffer.insert(buffer.size() - 2, 1, '.');
}

fidelity decimal_writer::append_fixed(std::string& to, std::string_view text, int scale) {
    const std::optional<base::scanned_number> written = scan_plain_number(text);
    if (!written) return fidelity::impossible;
    const base::decimal_digits number = written->digits();
    if (!number.is_exact_at(scale)) return fidelity::impossible;
    append_unscaled(to, number, scale);
    return fidelity::exact;
}

fidelity decimal_writer::append_variable(std::string& to, std::string_view text) {
    const std::optional<base::scanned_number> written = scan_plain_number(text);
    if (!written) return fidelity::impossible;
    const base::decimal_digits number = written->digits();
    const std::int64_t scale = std::max<std::int64_t>(-number.exponent, 0);
    append(to, "{\"scale\":", scale, ",\"value\":");
    append_unscaled(to, number, scale);
    to += '}';
    return scale == std::ssize(written->fraction) ? fidelity::exact : fidelity::equivalent;
}

void decimal_writer::append_unscaled(std::string& to, const base::decimal_digits& number, std::int64_t scale) {
    digits_.clear();
    number.append_unscaled(digits_, scale);
    bytes_.clear();
    base::append_twos_complement(bytes_, digits_, number.is_negative);
    append_base64_string(to, bytes_);
}

}  // namespace mqb::sqlx::events::debezium
