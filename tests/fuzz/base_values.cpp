// Reads any bytes as a time, a number, two's complement, a URL and a JSON string. What is accepted is read the same after it has been printed.
#include "check.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/json_escapes.hpp>
#include <mqb/base/json_scanner.hpp>
#include <mqb/base/json_string.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/time_scanner.hpp>
#include <mqb/base/time_zone.hpp>
#include <mqb/base/twos_complement.hpp>
#include <mqb/base/url.hpp>

namespace {

namespace base = mqb::base;

void check_time(std::string_view text) {
    const base::scanned_time clock = base::scan_time_of_day(text);
    check(clock ? clock.second_of_day <= base::seconds_per_day : clock.position <= text.size());
    const base::scanned_time time = base::scan_time(text);
    if (!time) return check(time.position <= text.size());
    if (std::abs(base::date_of(time.days).year) == 999'999'999) return;  // in UTC, the year can have ten digits
    std::string printed;
    base::append_utc_time(printed, time.utc_seconds(), time.nanoseconds());
    const base::scanned_time again = base::scan_time(printed);
    check(again && again.utc_seconds() == time.utc_seconds() && again.utc_ticks(9) == time.utc_ticks(9));
}

void check_number(std::string_view text) {
    const auto number = base::scan_number(text);
    if (!number || std::abs(number->exponent) > 1000) return;
    const base::decimal_digits digits = number->digits();
    std::string unscaled = digits.is_negative ? "-" : "";
    digits.append_unscaled(unscaled, -digits.exponent);
    std::string printed;
    base::append_scaled(printed, unscaled, -digits.exponent);
    check(base::is_json_number(printed) && base::scan_number(printed).value().digits() == digits);
}

void check_twos_complement(std::string_view bytes) {
    const std::string integer = base::twos_complement_text(bytes);
    std::string_view digits = integer;
    const bool is_negative = base::take_character(digits, '-');
    std::string shortest;
    base::append_twos_complement(shortest, digits, is_negative);
    check(bytes.empty() || bytes.ends_with(shortest));
    check(base::twos_complement_text(shortest) == integer);
}

void check_url(std::string_view text) {
    const base::url_parts parts = base::split_url(text);
    std::string joined(parts.scheme);
    joined.append(parts.has_scheme ? "://" : "").append(parts.user_info).append(parts.host).append(parts.path).append(parts.query);
    check(joined == text);
    check(base::percent_decoded(text).size() <= text.size());
    check(base::percent_decoded(base::percent_encoded(text)) == text);
}

void check_json_string(std::string_view text) {
    std::string json;
    const bool is_utf8 = base::append_checked_json_string(json, text);
    check(is_utf8 == static_cast<bool>(base::scan_json(json)));
    std::string restored(json.size(), ' ');
    check(std::string_view(restored.data(), base::put_unescaped(restored.data(), std::string_view(json).substr(1, json.size() - 2))) ==
          text);
}

void check_time_zone(std::string_view file) {
    const auto zone = base::time_zone::parse("", file);
    if (!zone) return;
    for (const std::int64_t time : {-9'000'000'000L, 0L, 1'800'000'000L, 250'000'000'000L}) {
        const base::zone_period period = zone->period_at(time);
        check(period.begin <= time && time < period.end);
        const base::local_offset local = zone->offset_of_local(time);
        check(std::abs(local.offset) <= 26 * 3600);
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    check_time(text);
    check_number(text);
    check_twos_complement(text.substr(0, 200));
    check_url(text);
    check_json_string(text);
    check_time_zone(text);
    return 0;
}
