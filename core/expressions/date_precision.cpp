#include "core/expressions/date_precision.hpp"

namespace mqb::core::expressions {

namespace {

constexpr nanosecond_count max_nanoseconds = nanosecond_count{1'000'000'000'000} * 1'000'000'000'000;
constexpr std::size_t max_duration_size = 128;
constexpr std::string_view amount_characters = "0123456789.";

std::string_view take_front(std::string_view& text, std::size_t size) noexcept {
    const std::string_view front = text.substr(0, size);
    text.remove_prefix(front.size());
    return front;
}

bool add_duration_part(std::string_view amount, std::string_view unit_name, nanosecond_count& total) noexcept {
    const auto length = fixed_unit_length(unit_name);
    decimal count;
    if (!length || read_decimal(amount, count) != reading::number) return false;
    const auto part = exact_nanoseconds(count, *length);
    total += part.value_or(0);
    return part && total <= max_nanoseconds;
}

bool add_named_parts(std::string_view text, nanosecond_count& total) noexcept {
    do {
        const std::string_view amount = take_front(text, text.find_first_not_of(amount_characters));
        take_front(text, text.find_first_not_of(' '));
        const std::string_view name = take_front(text, text.find_first_of("0123456789 "));
        take_front(text, text.find_first_not_of(' '));
        if (!add_duration_part(amount, name, total)) return false;
    } while (!text.empty());
    return true;
}

// `letters` lists the units that may occur, in their order.
bool add_iso_parts(std::string_view text, std::string_view letters, nanosecond_count& total) noexcept {
    for (const char letter : letters) {
        const std::size_t end = text.find_first_not_of(amount_characters);
        if (end == std::string_view::npos || text[end] != letter) continue;
        const auto name = static_cast<char>(letter - 'A' + 'a');
        if (!add_duration_part(text.substr(0, end), {&name, 1}, total)) return false;
        text.remove_prefix(end + 1);
    }
    return text.empty();
}

bool add_iso_duration(std::string_view text, nanosecond_count& total) noexcept {
    if (text.empty() || text.ends_with('T')) return false;
    const std::string_view date_part = take_front(text, text.find('T'));
    take_front(text, 1);
    return add_iso_parts(date_part, "WD", total) && add_iso_parts(text, "HMS", total);
}

}  // namespace

nanosecond_count since_epoch(const value::moment& date) noexcept {
    return nanosecond_count{date.time} * ns_per_millisecond + date.nanoseconds;
}

std::optional<value::moment> precise_date(nanosecond_count time, zone z) noexcept {
    const nanosecond_count whole_ms = whole_units(time, ns_per_millisecond);
    if (whole_ms < first_moment || whole_ms >= end_of_moments) return std::nullopt;
    const auto rest = static_cast<std::int32_t>(time - whole_ms * ns_per_millisecond);
    return value::moment{static_cast<std::int64_t>(whole_ms), z, rest, true};
}

int nanosecond_of_second(const value::moment& date) noexcept {
    const std::int64_t millisecond = (date.time % 1000 + 1000) % 1000;
    return static_cast<int>(millisecond * ns_per_millisecond) + date.nanoseconds;
}

nanosecond_count whole_units(nanosecond_count time, nanosecond_count length) noexcept {
    return (time < 0 ? time - length + 1 : time) / length;
}

decimal decimal_of_count(nanosecond_count count) noexcept {
    return decimal::of(static_cast<u128>(count < 0 ? -count : count), 0, count < 0);
}

std::optional<nanosecond_count> exact_nanoseconds(const decimal& count, std::int64_t unit_length) noexcept {
    if (count.is_zero()) return 0;
    const auto scaled = product(count, decimal::of(unit_length));
    if (!scaled) return std::nullopt;
    auto magnitude = static_cast<nanosecond_count>(scaled->coefficient());
    std::int32_t exponent = scaled->exponent;
    for (; exponent < 0 && magnitude % 10 == 0; ++exponent) magnitude /= 10;
    for (; exponent > 0 && magnitude <= max_nanoseconds; --exponent) magnitude *= 10;
    if (exponent != 0 || magnitude > max_nanoseconds) return std::nullopt;
    return count.is_negative ? -magnitude : magnitude;
}

std::optional<std::int64_t> fine_unit_length(std::string_view name) noexcept {
    if (name == "us" || name == "µs" || name == "microsecond" || name == "microseconds") return 1000;
    if (name == "ns" || name == "nanosecond" || name == "nanoseconds") return 1;
    return std::nullopt;
}

std::optional<std::int64_t> fixed_unit_length(std::string_view name) noexcept {
    switch (unit_named(name).value_or(unit::year)) {
        case unit::millisecond: return ns_per_millisecond;
        case unit::second: return ns_per_second;
        case unit::minute: return ns_per_second * 60;
        case unit::hour: return ns_per_second * 3600;
        case unit::day: return ns_per_second * 86'400;
        case unit::week: return ns_per_second * 86'400 * 7;
        default: return fine_unit_length(name);
    }
}

std::optional<nanosecond_count> read_duration(std::string_view text) noexcept {
    if (text.size() > max_duration_size) return std::nullopt;
    if (text == "0") return 0;
    const bool is_negative = text.starts_with('-');
    if (is_negative || text.starts_with('+')) text.remove_prefix(1);
    nanosecond_count total = 0;
    const bool is_duration = text.starts_with('P') ? add_iso_duration(text.substr(1), total) : add_named_parts(text, total);
    if (!is_duration) return std::nullopt;
    return is_negative ? -total : total;
}

std::string duration_text(nanosecond_count duration) {
    std::string text = duration < 0 ? "-" : "";
    nanosecond_count rest = duration < 0 ? -duration : duration;
    for (const char* const name : {"d", "h", "m"}) {
        const std::int64_t length = fixed_unit_length(name).value();
        if (rest >= length) text.append(std::to_string(static_cast<std::int64_t>(rest / length))).append(name);
        rest %= length;
    }
    if (rest == 0 && !text.empty()) return text;
    text += std::to_string(static_cast<std::int64_t>(rest / ns_per_second));
    if (const auto fraction = static_cast<std::int64_t>(rest % ns_per_second); fraction != 0) {
        text.append(".").append(std::to_string(ns_per_second + fraction), 1);
        text.erase(text.find_last_not_of('0') + 1);
    }
    return text + 's';
}

}  // namespace mqb::core::expressions
