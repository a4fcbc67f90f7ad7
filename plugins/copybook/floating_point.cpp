#include "floating_point.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <bit>
#include <cmath>

namespace mqb::copybook {

namespace {

// The hexadecimal format has a sign bit, seven bits of a biased exponent of 16, and a fraction below 1.
constexpr int exponent_bias = 64;

int fraction_width(std::size_t size) { return static_cast<int>(8 * size - 8); }

long double hex_float_value(std::uint64_t bits, int width) {
    const std::uint64_t head = bits >> width;
    const int exponent = static_cast<int>(head & 0x7F) - exponent_bias;
    const long double magnitude = std::ldexp(static_cast<long double>(bits - (head << width)), 4 * exponent - width);
    return head > 0x7F ? -magnitude : magnitude;
}

std::optional<std::uint64_t> hex_float_bits(long double value, int width) {
    if (value == 0) return 0;
    int exponent = (std::ilogb(value) >> 2) + 1;
    auto fraction = static_cast<std::uint64_t>(std::llround(std::ldexp(std::fabs(value), width - 4 * exponent)));
    if (fraction >> width != 0) {
        fraction >>= 4;
        ++exponent;
    }
    if (exponent < -exponent_bias || exponent >= exponent_bias) return std::nullopt;
    const int head = exponent + exponent_bias + (value < 0 ? 0x80 : 0);
    return static_cast<std::uint64_t>(head) << width | fraction;
}

template <class Float>
Float parse_float(std::string_view text) {
    if (text.starts_with('+')) text.remove_prefix(1);
    Float value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc() || end != text.data() + text.size() || !std::isfinite(value))
        throw sdk::rejected(sdk::broker::quoted(text), " is not a number in the range of the field");
    return value;
}

template <class Float>
void append_ieee(Float value, std::string& json) {
    if (!std::isfinite(value)) throw sdk::rejected("the value is infinite or not a number, which JSON cannot express");
    json += sdk::join(value);
}

}  // namespace

void append_float(std::uint64_t bits, std::size_t size, float_format format, std::string& json) {
    if (format == float_format::ieee && size == 4) return append_ieee(std::bit_cast<float>(static_cast<std::uint32_t>(bits)), json);
    if (format == float_format::ieee) return append_ieee(std::bit_cast<double>(bits), json);
    const int width = fraction_width(size);
    const long double value = hex_float_value(bits, width);
    std::array<char, 40> buffer{};
    std::string_view text;
    for (int precision = size == 4 ? 6 : 15; precision <= 21; ++precision) {
        text = {buffer.data(),
                std::to_chars(buffer.data(), buffer.data() + buffer.size(), value, std::chars_format::general, precision).ptr};
        if (hex_float_bits(parse_float<long double>(text), width) == hex_float_bits(value, width)) break;
    }
    json += text;
}

std::uint64_t float_bits(std::string_view text, std::size_t size, float_format format) {
    if (format == float_format::ieee && size == 4) return std::bit_cast<std::uint32_t>(parse_float<float>(text));
    if (format == float_format::ieee) return std::bit_cast<std::uint64_t>(parse_float<double>(text));
    const std::optional<std::uint64_t> bits = hex_float_bits(parse_float<long double>(text), fraction_width(size));
    if (!bits) throw sdk::rejected(sdk::broker::quoted(text), " is not a number in the range of the field");
    return *bits;
}

}  // namespace mqb::copybook
