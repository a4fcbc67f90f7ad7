#include "times.hpp"

#include "conversion/json_reader.hpp"
#include "numbers.hpp"

#include <date/tz.h>

#include <array>
#include <optional>

namespace mqb::clickhouse {

namespace {

constexpr std::array<int, 10> powers_of_ten = {1, 10, 100, 1'000, 10'000, 100'000, 1'000'000, 10'000'000, 100'000'000, 1'000'000'000};

struct written_time {
    std::int64_t seconds = 0;   // since 1970, on the clock that the time was written in
    int ticks = 0;              // the fraction of a second, in the column's unit
    std::optional<int> offset;  // seconds east of UTC
};

constexpr std::int64_t start_of(date::year_month_day day) { return date::sys_seconds(date::sys_days(day)).time_since_epoch().count(); }

// Reads YYYY-MM-DD[(T| )hh:mm[:ss[.f]][Z|±hh[[:]mm]]].
class time_scanner {
public:
    explicit time_scanner(std::string_view text) : rest_(text) {}

    written_time read(int scale, excess_digits policy) {
        written_time time;
        time.seconds = start_of(read_day());
        if (skip('T') || skip(' ')) {
            time.seconds += 3600 * read_number(2, 23);
            require(skip(':'));
            time.seconds += 60 * read_number(2, 59);
            if (skip(':')) {
                time.seconds += read_number(2, 59);
                if (skip('.')) time.ticks = read_fraction(scale, policy);
            }
            time.offset = read_offset();
        }
        require(rest_.empty());
        return time;
    }

private:
    static void require(bool condition) {
        if (!condition) throw misfit("is not a date or time such as 2026-01-31 or 2026-01-31T10:00:00Z");
    }
    bool is_at_digit() const { return !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '9'; }
    bool skip(char character) {
        if (!rest_.starts_with(character)) return false;
        rest_.remove_prefix(1);
        return true;
    }
    int read_number(int width, int maximum) {
        int number = 0;
        for (int index = 0; index < width; ++index) {
            require(is_at_digit());
            number = number * 10 + (rest_.front() - '0');
            rest_.remove_prefix(1);
        }
        require(number <= maximum);
        return number;
    }
    date::year_month_day read_day() {
        const int year = read_number(4, 9999);
        require(skip('-'));
        const int month = read_number(2, 12);
        require(skip('-'));
        const date::year_month_day day = date::year(year) / month / read_number(2, 31);
        require(day.ok());
        return day;
    }
    int read_fraction(int scale, excess_digits policy) {
        require(is_at_digit());
        int ticks = 0;
        for (int index = 0; index < scale; ++index) ticks = ticks * 10 + (is_at_digit() ? read_number(1, 9) : 0);
        while (is_at_digit())
            if (read_number(1, 9) != 0) lose_precision(policy);
        return ticks;
    }
    std::optional<int> read_offset() {
        if (skip('Z')) return 0;
        const bool is_west = skip('-');
        if (!is_west && !skip('+')) return std::nullopt;
        int seconds = 3600 * read_number(2, 23);
        if (skip(':') || is_at_digit()) seconds += 60 * read_number(2, 59);
        return is_west ? -seconds : seconds;
    }

    std::string_view rest_;
};

// An integer counts the column's ticks, and a number with a point counts seconds.
written_time time_of_number(const column_type& type, std::string_view text, excess_digits policy) {
    exact_number number(text);
    if (type.scale > 0 && text.find('.') == text.npos && !number.digits.empty()) {
        const bool looks_like_coarser_unit = number.whole_digits() <= std::max(10, type.scale + 7);
        if (looks_like_coarser_unit)
            throw misfit("would be a time near 1970, because an integer counts the column's unit; write the time as a string");
        number.exponent -= type.scale;
    }
    if (number.whole_digits() > 11) throw misfit("is out of range");
    if (number.exponent < -type.scale) lose_precision(policy);
    std::int64_t seconds = 0;
    for (int power = 10; power >= 0; --power) seconds = seconds * 10 + (number.digit_at(power) - '0');
    int ticks = 0;
    for (int power = -1; power >= -type.scale; --power) ticks = ticks * 10 + (number.digit_at(power) - '0');
    if (!number.is_negative) return {seconds, ticks, 0};
    if (ticks == 0) return {-seconds, 0, 0};
    return {-seconds - 1, powers_of_ten.at(static_cast<std::size_t>(type.scale)) - ticks, 0};
}

constexpr std::int64_t seconds_per_day = 86400;

std::int64_t offset_in_zone(std::int64_t local_seconds, const std::string& zone) {
    if (zone == "UTC" || zone == "Etc/UTC") return 0;
    // Zone files list transitions until 2037, and the calendar repeats after 28 years.
    while (local_seconds >= start_of(date::year(2038) / 1 / 1)) local_seconds -= (28 * 365 + 7) * seconds_per_day;
    date::local_info period{};
    try {
        period = date::locate_zone(zone)->get_info(date::local_seconds(std::chrono::seconds(local_seconds)));
    } catch (const std::runtime_error&) { throw misfit("has no offset, and this host lacks the time zone " + zone + " (install tzdata)"); }
    if (period.result == date::local_info::nonexistent) throw misfit("does not exist in the time zone " + zone);
    return period.first.offset.count();
}

void append_time_part(std::string& json, char separator, std::int64_t number, int width) {
    std::array<char, 10> text = {separator};
    for (auto index = static_cast<std::size_t>(width); index > 0; --index) {
        text.at(index) = static_cast<char>('0' + number % 10);
        number /= 10;
    }
    json.append(text.data(), static_cast<std::size_t>(width) + 1);
}

bool is_in_wide_range(std::int64_t seconds) {
    return seconds >= start_of(date::year(1900) / 1 / 1) && seconds < start_of(date::year(2300) / 1 / 1);
}

}  // namespace

void append_date(std::string& json, const column_type& type, std::string_view text, excess_digits policy) {
    const std::int64_t seconds = time_scanner(text).read(0, policy).seconds;
    if (seconds % seconds_per_day != 0) lose_precision(policy);
    const bool fits = type.size == 16 ? seconds >= 0 && seconds / seconds_per_day <= UINT16_MAX : is_in_wide_range(seconds);
    if (!fits) throw misfit("is out of range");
    json.append(1, '"').append(text.substr(0, 10)).append(1, '"');
}

void append_timestamp(std::string& json, const column_type& type, std::string_view text, excess_digits policy) {
    const bool is_number = conversion::is_json_number(text);
    const written_time time = is_number ? time_of_number(type, text, policy) : time_scanner(text).read(type.scale, policy);
    const std::int64_t utc = time.seconds - (time.offset ? time.offset.value() : offset_in_zone(time.seconds, type.zone));
    const std::int64_t max_seconds = (INT64_MAX - time.ticks) / powers_of_ten.at(static_cast<std::size_t>(type.scale));
    // A local time stays local, so that the server's rules for the zone apply.
    const std::int64_t sent = time.offset ? utc : time.seconds;
    const auto fits = [&](std::int64_t seconds) {
        return type.size == 32 ? seconds >= 0 && seconds <= UINT32_MAX : is_in_wide_range(seconds) && seconds <= max_seconds;
    };
    if (!fits(utc) || !fits(sent)) throw misfit("is out of range");

    const date::year_month_day day(date::floor<date::days>(date::sys_seconds(std::chrono::seconds(sent))));
    const std::int64_t second_of_day = sent - start_of(day);
    append_time_part(json, '"', static_cast<int>(day.year()), 4);
    append_time_part(json, '-', static_cast<unsigned>(day.month()), 2);
    append_time_part(json, '-', static_cast<unsigned>(day.day()), 2);
    append_time_part(json, 'T', second_of_day / 3600, 2);
    append_time_part(json, ':', second_of_day / 60 % 60, 2);
    append_time_part(json, ':', second_of_day % 60, 2);
    if (type.scale > 0) append_time_part(json, '.', time.ticks, type.scale);
    json += time.offset ? "Z\"" : "\"";
}

}  // namespace mqb::clickhouse
