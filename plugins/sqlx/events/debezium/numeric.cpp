#include "numeric.hpp"

#include "events/json_text.hpp"
#include "text_scanner.hpp"

#include <cmath>

namespace mqb::sqlx::events::debezium {

namespace {

std::string_view without_zerofill(std::string_view text) noexcept {
    while (text.size() > 1 && text[0] == '0' && text[1] != '.') text.remove_prefix(1);
    return text;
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
        if (character >= '0' && character <= '9') buffer += character;
    return buffer.insert(buffer.size() - 2, 1, '.');
}

fidelity decimal_writer::append_fixed(std::string& to, std::string_view text, int scale) {
    if (!parse(text)) return fidelity::impossible;
    trim_zeros(scale);
    if (scale_ > scale) return fidelity::impossible;
    digits_.append(static_cast<std::size_t>(scale - scale_), '0');
    append_unscaled(to);
    return fidelity::exact;
}

fidelity decimal_writer::append_variable(std::string& to, std::string_view text) {
    if (!parse(text)) return fidelity::impossible;
    const int written_scale = scale_;
    trim_zeros(0);
    append(to, "{\"scale\":", scale_, ",\"value\":");
    append_unscaled(to);
    to += '}';
    return scale_ == written_scale ? fidelity::exact : fidelity::equivalent;
}

bool decimal_writer::parse(std::string_view text) {
    text_scanner scanner(text);
    is_negative_ = scanner.skip("-");
    digits_ = scanner.digits();
    scanner.skip(".");
    const std::string_view fraction = scanner.digits();
    digits_ += fraction;
    scale_ = static_cast<int>(fraction.size());
    return scanner.is_complete() && !digits_.empty();
}

void decimal_writer::trim_zeros(int min_scale) {
    for (; scale_ > min_scale && digits_.ends_with('0'); --scale_) digits_.pop_back();
    if (digits_.empty()) scale_ = min_scale;
}

void decimal_writer::convert_digits() {
    constexpr std::size_t digits_per_word = 9;
    words_.clear();
    for (std::size_t at = 0; at < digits_.size(); at += digits_per_word) {
        std::uint64_t factor = 1, carry = 0;
        for (const char digit : std::string_view(digits_).substr(at, digits_per_word)) {
            factor *= 10;
            carry = carry * 10 + static_cast<std::uint64_t>(digit - '0');
        }
        for (std::uint32_t& word : words_) {
            carry += word * factor;
            word = static_cast<std::uint32_t>(carry);
            carry >>= 32;
        }
        if (carry != 0) words_.push_back(static_cast<std::uint32_t>(carry));
    }
}

void decimal_writer::append_unscaled(std::string& to) {
    convert_digits();
    words_.push_back(0);  // room for the sign
    if (is_negative_) {
        bool carries = true;
        for (std::uint32_t& word : words_) {
            word = ~word + (carries ? 1 : 0);
            carries = carries && word == 0;
        }
    }
    bytes_.clear();
    for (auto word = words_.rbegin(); word != words_.rend(); ++word)
        for (int shift = 24; shift >= 0; shift -= 8) bytes_ += static_cast<char>(*word >> shift);
    std::string_view shortest = bytes_;
    while (shortest.size() > 1 && shortest[0] == ((shortest[1] & 0x80) != 0 ? '\xff' : '\0')) shortest.remove_prefix(1);
    append_base64_string(to, shortest);
}

}  // namespace mqb::sqlx::events::debezium
