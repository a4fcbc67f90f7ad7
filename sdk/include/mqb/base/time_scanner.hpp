// Reads dates and times as ISO 8601, RFC 3339 and SQL servers write them.
//
//   timestamp := date [("T" | "_" | " ") clock] [zone] ["BC"]
//   date      := YYYY-MM-DD | YYYY/MM/DD | YYYYMMDD
//   clock     := hh [:mm [:ss [fraction]]] | hh mm [ss [fraction]]
//   fraction  := ("." | ",") digits
//   zone      := "Z" | "UTC" | "GMT" | "UT" | ("+" | "-") hh [[:] mm [[:] ss]]
//
// Letters can have either case. Blanks can surround the text and precede the zone and BC. Between separators, a month, day, hour,
// minute or second can have one digit. A year before a - can have a sign and up to nine digits. An offset after a date without a
// clock needs its colon, and one after "_" needs a clock with minutes.
// Each caller has its own rules for the range, the precision, a leap second and a missing offset.
#pragma once

#include <mqb/base/calendar.hpp>
#include <mqb/base/text.hpp>

namespace mqb::base {

// The problem of a text that has the form of a date, such as 2026-02-30.
inline constexpr std::string_view no_such_day = "the calendar has no such day";

// It borrows from the text. After a fault, only `problem` and `position` have a meaning.
struct scanned_time {
    std::int64_t days = 0;               // since 1970, as written
    std::int32_t second_of_day = 0;      // as written; 24:00:00 and 23:59:60 are both 86,400
    std::string_view fraction;           // the digits, as written
    std::optional<std::int32_t> offset;  // seconds east of UTC
    bool has_clock = false;
    bool is_leap_second = false;  // the second is 60, and counts as the first of the next minute
    bool is_compact = false;      // the date has no separators, so the text could also be a number

    const char* problem = nullptr;
    std::size_t position = 0;  // of the fault, in bytes from 0

    explicit operator bool() const noexcept { return problem == nullptr; }
    // Such as "the calendar has no such day at character 9".
    std::string fault() const { return std::string(problem).append(" at character ").append(std::to_string(position + 1)); }

    std::int64_t local_seconds() const noexcept { return days * seconds_per_day + second_of_day; }
    // A missing offset counts as UTC.
    std::int64_t utc_seconds() const noexcept { return local_seconds() - offset.value_or(0); }

    // A tick is 10^-scale seconds, for a scale from 0 to 18. Further digits are cut off.
    std::int64_t fraction_ticks(int scale) const noexcept {
        std::int64_t count = 0;
        if (fraction.empty()) return count;
        for (std::size_t place = 0; place < static_cast<std::size_t>(scale); ++place)
            count = count * 10 + (place < fraction.size() ? fraction[place] - '0' : 0);
        return count;
    }
    std::uint32_t nanoseconds() const noexcept { return static_cast<std::uint32_t>(fraction_ticks(9)); }
    // Whether only zeros are cut off.
    bool is_exact_at(int scale) const noexcept {
        return fraction.find_first_not_of('0', static_cast<std::size_t>(scale)) == std::string_view::npos;
    }
    // Since 1970 in UTC. Nothing if they do not fit.
    std::optional<std::int64_t> utc_ticks(int scale) const noexcept {
        __extension__ const __int128 ticks = static_cast<__int128>(utc_seconds()) * power_of_ten(scale) + fraction_ticks(scale);
        if (ticks < INT64_MIN || ticks > INT64_MAX) return std::nullopt;
        return static_cast<std::int64_t>(ticks);
    }
};

namespace detail {

// Each read_ function consumes what it reads. One that returns false has recorded the fault.
class time_scanner {
public:
    time_scanner(std::string_view text, scanned_time& result) noexcept
        : start_(text.data()), next_(start_), end_(start_ + text.size()), result_(result) {}

    bool read_timestamp() noexcept {
        skip_blanks();
        civil_date date;
        if (!read_date(date)) return false;
        const std::string_view after_date(next_, end_);
        if (take_clock_separator() && !read_clock()) return false;
        const bool is_hour_in_name = after_date.starts_with('_') && next_ - after_date.data() == 3;  // as in 2026-03-01_10-15
        if (is_hour_in_name && (peek() == '-' || peek() == '+')) return fail(next_, "expected a colon and the minutes");
        if (!read_zone()) return false;
        skip_blanks();
        if (next_ != end_ && date.year > 0 && take_word("BC")) date.year = 1 - date.year;
        if (!is_in_calendar(date)) return fail(day_, no_such_day.data());
        result_.days = days_of(date);
        return read_end();
    }

    bool read_time_of_day() noexcept {
        skip_blanks();
        const char* const hour = next_;
        if (!read_clock()) return false;
        const bool has_colon = std::string_view(hour, next_).find(':') != std::string_view::npos;
        if (!has_colon) return fail(hour, "expected a time such as 10:00:00");
        return read_zone() && read_end();
    }

private:
    bool fail(const char* place, const char* problem) noexcept {
        result_.problem = problem;
        result_.position = static_cast<std::size_t>(place - start_);
        return false;
    }
    char peek(std::ptrdiff_t ahead = 0) const noexcept { return end_ - next_ > ahead ? next_[ahead] : '\0'; }
    bool take(char character) noexcept {
        if (peek() != character) return false;
        ++next_;
        return true;
    }
    bool take_word(std::string_view word) noexcept {
        if (!equals_ignoring_case(std::string_view(next_, end_).substr(0, word.size()), word)) return false;
        next_ += word.size();
        return true;
    }
    void skip_blanks() noexcept {
        while (peek() == ' ' || (peek() >= '\t' && peek() <= '\r')) ++next_;
    }
    bool take_clock_separator() noexcept {
        if (peek() == ' ' && is_digit(peek(1))) return take(' ');
        return take('T') || take('t') || take('_');
    }

    // Two digits, or one if `may_be_short`.
    bool read_field(int& field, bool may_be_short, int min, int max, const char* expected) noexcept {
        const char* const first = next_;
        if (!is_digit(peek())) return fail(first, expected);
        field = *next_++ - '0';
        if (is_digit(peek()))
            field = field * 10 + (*next_++ - '0');
        else if (!may_be_short)
            return fail(first, expected);
        return (field >= min && field <= max) || fail(first, expected);
    }

    bool read_date(civil_date& date) noexcept {
        constexpr const char* expected = "expected a date such as 2026-01-31";
        const char* const first = next_;
        const bool is_negative = take('-');
        const bool has_sign = is_negative || take('+');
        std::string_view rest(next_, end_);
        std::string_view year = take_digits(rest);
        const char separator = rest.empty() ? '\0' : rest.front();
        result_.is_compact = year.size() == 8 && separator != '-' && !has_sign;
        if (result_.is_compact) year.remove_suffix(4);
        const bool is_dashed = separator == '-' && year.size() >= 4 && year.size() <= 9;
        const bool is_slashed = separator == '/' && year.size() == 4 && !has_sign;
        if (!is_dashed && !is_slashed && !result_.is_compact) return fail(first, expected);
        date.year = 0;
        for (const char digit : year) date.year = date.year * 10 + (digit - '0');
        if (is_negative) date.year = -date.year;
        next_ += year.size() + (result_.is_compact ? 0 : 1);
        if (!read_field(date.month, true, 1, 12, "expected a month from 01 to 12")) return false;
        if (!result_.is_compact && !take(separator)) return fail(next_, expected);
        day_ = next_;
        return read_field(date.day, true, 1, 31, "expected a day from 01 to 31");
    }

    bool read_clock() noexcept {
        constexpr const char* expected_hour = "expected an hour from 00 to 23";
        const char* const first = next_;
        int hour = 0;
        int minute = 0;
        int second = 0;
        if (!read_field(hour, peek(1) == ':', 0, 24, expected_hour)) return false;
        const bool has_colons = take(':');
        if (has_colons || is_digit(peek())) {
            if (!read_field(minute, has_colons, 0, 59, "expected a minute from 00 to 59")) return false;
            const bool has_second = has_colons ? take(':') : is_digit(peek());
            if (has_second && !read_field(second, has_colons, 0, 60, "expected a second from 00 to 59")) return false;
            if (has_second && !read_fraction()) return false;
        }
        if (hour == 24 && (minute != 0 || second != 0 || !result_.is_exact_at(0))) return fail(first, expected_hour);
        result_.has_clock = true;
        result_.is_leap_second = second == 60;
        result_.second_of_day = hour * 3600 + minute * 60 + second;
        return true;
    }

    bool read_fraction() noexcept {
        if (!take('.') && !take(',')) return true;
        std::string_view rest(next_, end_);
        result_.fraction = take_digits(rest);
        next_ += result_.fraction.size();
        return !result_.fraction.empty() || fail(next_, "expected the digits of a fraction");
    }

    bool read_zone() noexcept {
        skip_blanks();
        if (peek() == '+' || peek() == '-') return read_offset();
        if (next_ == end_) return true;
        if (take('Z') || take('z') || take_word("UTC") || take_word("GMT") || take_word("UT")) result_.offset = 0;
        return true;
    }

    bool read_offset() noexcept {
        constexpr const char* expected = "expected an offset such as Z or +01:00";
        const bool is_west = *next_++ == '-';
        int hours = 0;
        int minutes = 0;
        int seconds = 0;
        if (!read_field(hours, false, 0, 23, expected)) return false;
        const bool has_colons = take(':');
        if (!has_colons && !result_.has_clock) return fail(next_, expected);
        if (has_colons || is_digit(peek())) {
            if (!read_field(minutes, false, 0, 59, expected)) return false;
            const bool has_seconds = result_.has_clock && (has_colons ? take(':') : is_digit(peek()));
            if (has_seconds && !read_field(seconds, false, 0, 59, expected)) return false;
        }
        const int distance = hours * 3600 + minutes * 60 + seconds;
        result_.offset = is_west ? -distance : distance;
        return true;
    }

    bool read_end() noexcept {
        skip_blanks();
        return next_ == end_ || fail(next_, "unexpected text");
    }

    const char* start_;
    const char* next_;
    const char* end_;
    const char* day_ = nullptr;
    scanned_time& result_;
};

}  // namespace detail

// A date with an optional time.
inline scanned_time scan_time(std::string_view text) noexcept {
    scanned_time time;
    detail::time_scanner(text, time).read_timestamp();
    return time;
}

// A clock with colons and an optional zone. `days` is 0.
inline scanned_time scan_time_of_day(std::string_view text) noexcept {
    scanned_time time;
    detail::time_scanner(text, time).read_time_of_day();
    return time;
}

// For the message about a text that may have been meant as a time: the fault in parentheses after a space.
// Empty if the text is a time, or does not begin like one.
inline std::string time_fault_note(std::string_view text) {
    const scanned_time time = scan_time(text);
    if (time || time.position == 0) return {};
    return std::string(" (").append(time.fault()).append(")");
}

}  // namespace mqb::base
