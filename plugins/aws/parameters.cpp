#include "parameters.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/utf8.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>

namespace mqb::aws {

namespace {

bool is_decimal_number(std::string_view text) noexcept {
    if (text.starts_with('+')) text.remove_prefix(1);
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && end == text.data() + text.size() && std::isfinite(number);
}

}  // namespace

bool is_allowed_text(std::string_view text) noexcept {
    const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 && c != '\t' && c != '\n' && c != '\r'; };
    return sdk::is_utf8(text) && std::ranges::none_of(text, is_control) && text.find("\xEF\xBF\xBE") == std::string_view::npos &&
           text.find("\xEF\xBF\xBF") == std::string_view::npos;
}

bool is_attribute_type(std::string_view type) noexcept {
    const std::string_view base = type.substr(0, type.find('.'));
    if (base != "String" && base != "Number" && base != "Binary") return false;
    return type.size() <= 256 && is_allowed_text(type);
}

bool fits_attribute_type(std::string_view type, std::string_view value) noexcept {
    if (type.starts_with("Number")) return is_decimal_number(value);
    return type.starts_with("Binary") || is_allowed_text(value);
}

std::optional<int> parse_delay(std::string_view seconds) noexcept {
    const std::optional<int> delay = sdk::broker::number_in<int>(seconds);
    if (!delay || *delay < 0 || *delay > 900) return std::nullopt;
    return delay;
}

}  // namespace mqb::aws
