#include "core/expressions/date_format.hpp"

#include "core/wall_time.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstdlib>

namespace mqb::core::expressions {

namespace {

constexpr std::string_view format_mismatch = "the text does not match the format";
constexpr std::string_view upper_case_letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

// What a text says, before it is checked against the calendar.
struct date_fields {
    int year = -1;  // -1: not given
    int month = 1, day = 1;
    int hour = 0, minute = 0, second = 0, nanosecond = 0;
    int year_day = 0;  // 0: not given
    int weekday = -1;  // 0 and 7 are Sunday; -1: not given
    bool has_12_hours = false;
    bool is_afternoon = false;
    bool is_epoch_negative = false;
    std::optional<int> utc_offset;  // seconds
    std::optional<std::int64_t> epoch_second;
    std::string_view abbreviation;
    std::size_t day_position = 0;  // in the text
};

// Each function consumes what it reads. One that returns false has set `problem`.
class date_scanner {
public:
    explicit date_scanner(std::string_view text) : rest(text), size_(text.size()) {}

    bool read_all(std::string_view format) {
        const bool is_read = format == "rfc2822" ? read_rfc2822() : read(format);
        return is_read && require(rest.empty(), "unexpected text after the date");
    }

    std::string_view rest;
    std::string_view problem;
    date_fields fields;

private:
    bool require(bool condition, std::string_view otherwise) {
        if (!condition) problem = otherwise;
        return condition;
    }
    [[nodiscard]] bool has_digit(std::size_t index) const { return index < rest.size() && rest[index] >= '0' && rest[index] <= '9'; }
    [[nodiscard]] std::size_t count_digits(std::size_t limit) const {
        std::size_t count = 0;
        while (count < limit && has_digit(count)) ++count;
        return count;
    }
    [[nodiscard]] std::int64_t peek_number(std::size_t digits) const {
        std::int64_t result = 0;
        for (const char digit : rest.substr(0, digits)) result = result * 10 + (digit - '0');
        return result;
    }
    // Ignores the case of letters.
    bool accept(std::string_view word) {
        if (!base::equals_ignoring_case(rest.substr(0, word.size()), word)) return false;
        rest.remove_prefix(word.size());
        return true;
    }
    bool accept_spaces() {
        const std::size_t count = std::min(rest.find_first_not_of(" \t"), rest.size());
        rest.remove_prefix(count);
        return count != 0;
    }

    // Leading zeros are optional only where the number has no digit next to it, so that "2026111" is not guessed.
    bool read_number(int& field, std::size_t width, int min, int max, std::string_view expected) {
        const std::size_t digits = count_digits(width);
        const bool follows_number = rest.data() == number_end_;
        const std::size_t min_digits = follows_number ? width : 1;
        field = static_cast<int>(peek_number(digits));
        if (!require(digits >= min_digits && field >= min && field <= max, expected)) return false;
        rest.remove_prefix(digits);
        number_end_ = rest.data();
        return true;
    }
    bool read_padded(int& field, std::size_t width, int max, std::string_view expected) {
        return require(count_digits(width) == width, expected) && read_number(field, width, 0, max, expected);
    }

    bool read_name(int& field, std::span<const char* const> names, std::string_view expected) {
        field = 0;
        for (const std::string_view name : names) {
            ++field;
            if (accept(name) || accept(name.substr(0, 3))) return true;
        }
        return require(false, expected);
    }

    bool read_fraction(const date_directive& directive) {
        if (directive.flag == '.' && !accept(".")) return require(directive.digits == 0, "expected a fraction of a second");
        const std::size_t digits = count_digits(directive.digits != 0 ? directive.digits : 10);
        if (!require(digits != 0 && digits >= directive.digits, "expected more digits in the fraction of a second")) return false;
        if (!require(digits <= 9, "the fraction of a second has more than 9 digits")) return false;
        fields.nanosecond = static_cast<int>(peek_number(digits));
        for (std::size_t place = digits; place < 9; ++place) fields.nanosecond *= 10;
        rest.remove_prefix(digits);
        return true;
    }

    bool read_offset() {
        constexpr std::string_view expected = "expected an offset such as Z or +01:00";
        fields.utc_offset = 0;
        if (accept("Z")) return true;
        const bool is_west = accept("-");
        if (!require(is_west || accept("+"), expected)) return false;
        int hours = 0;
        int minutes = 0;
        if (!read_padded(hours, 2, 23, expected)) return false;
        const bool has_minutes = accept(":") || has_digit(0);
        if (has_minutes && !read_padded(minutes, 2, 59, expected)) return false;
        fields.utc_offset = (is_west ? -60 : 60) * (hours * 60 + minutes);
        return true;
    }

    bool read_zone() {
        if (rest.starts_with('+') || rest.starts_with('-')) return read_offset();
        if (accept("UTC") || accept("GMT") || accept("UT") || accept("Z")) {
            fields.utc_offset = fields.utc_offset.value_or(0);
            return true;
        }
        fields.abbreviation = rest.substr(0, rest.find_first_not_of(upper_case_letters));
        rest.remove_prefix(fields.abbreviation.size());
        return require(!fields.abbreviation.empty(), "expected an offset or the abbreviation of a time zone");
    }

    bool read_epoch() {
        fields.is_epoch_negative = accept("-");
        const std::size_t digits = count_digits(18);
        fields.epoch_second = fields.is_epoch_negative ? -peek_number(digits) : peek_number(digits);
        rest.remove_prefix(digits);
        return require(digits != 0, "expected seconds since 1970");
    }

    bool read_directive(const date_directive& directive) {
        if (directive.letter == 'd' || directive.letter == 'e' || directive.letter == 'j') fields.day_position = size_ - rest.size();
        switch (directive.letter) {
            case 'Y': return read_padded(fields.year, 4, 9999, "expected a year of four digits");
            case 'y':
                if (!read_padded(fields.year, 2, 99, "expected a year of two digits")) return false;
                fields.year += fields.year < 69 ? 2000 : 1900;
                return true;
            case 'm': return read_number(fields.month, 2, 1, 12, "expected a month from 01 to 12");
            case 'e': accept(" "); [[fallthrough]];
            case 'd': return read_number(fields.day, 2, 1, 31, "expected a day from 01 to 31");
            case 'j': return read_number(fields.year_day, 3, 1, 366, "expected a day of the year from 001 to 366");
            case 'B':
            case 'b':
            case 'h': return read_name(fields.month, month_names, "expected the English name of a month");
            case 'A':
            case 'a': return read_name(fields.weekday, weekday_names, "expected the English name of a weekday");
            case 'u': return read_number(fields.weekday, 1, 1, 7, "expected a weekday from 1 to 7");
            case 'w': return read_number(fields.weekday, 1, 0, 6, "expected a weekday from 0 to 6");
            case 'H': return read_number(fields.hour, 2, 0, 23, "expected an hour from 00 to 23");
            case 'I': fields.has_12_hours = true; return read_number(fields.hour, 2, 1, 12, "expected an hour from 01 to 12");
            case 'p': fields.is_afternoon = accept("PM"); return require(fields.is_afternoon || accept("AM"), "expected AM or PM");
            case 'M': return read_number(fields.minute, 2, 0, 59, "expected a minute from 00 to 59");
            case 'S': return read_number(fields.second, 2, 0, 59, "expected a second from 00 to 59");
            case 'f': return read_fraction(directive);
            case 'F': return read("%Y-%m-%d");
            case 'T': return read("%H:%M:%S");
            case 'R': return read("%H:%M");
            case 's': return read_epoch();
            case 'z': return read_offset();
            case 'Z': return read_zone();
            default: return require(accept("%"), format_mismatch);
        }
    }

    bool read(std::string_view format) {
        while (!format.empty()) {
            const std::string_view character = format.substr(0, 1);
            format.remove_prefix(1);
            bool is_read = true;
            if (character == "%")
                is_read = read_directive(take_directive(format));
            else if (character != " ")
                is_read = require(accept(character), format_mismatch);
            else if (!format.starts_with(' '))
                is_read = require(accept_spaces(), "expected a space");
            if (!is_read) return false;
        }
        return true;
    }

    bool read_rfc2822() {
        if (!has_digit(0) && !read("%a, ")) return false;
        if (!read("%d %b %Y %R")) return false;
        if (!read(accept(":") ? "%S %Z" : " %Z")) return false;
        const bool has_comment = rest.starts_with(" (") && rest.ends_with(')');
        if (has_comment) rest = {};
        return true;
    }

    std::size_t size_;
    const char* number_end_ = nullptr;
};

parsed_date date_at_second(std::int64_t epoch_second, const date_fields& fields, zone z) {
    const auto result = precise_date(nanosecond_count{epoch_second} * ns_per_second + fields.nanosecond, z);
    if (!result) return {.problem = "the date is outside the years 0 to 9999"};
    return {*result};
}

// The offsets of a day before and a day after give two candidates. Both are real in an overlap, and neither is in a gap.
parsed_date resolve_local_time(std::int64_t local, const date_fields& fields, zone z, dst_choice choice) {
    const auto offset_at = [z](std::int64_t time) { return zone_offset(z, time * 1000); };
    const auto is_real = [&](std::int64_t time) {
        if (time + offset_at(time) != local) return false;
        return fields.abbreviation.empty() || fields.abbreviation == zone_letters(z, time * 1000);
    };
    const std::int64_t by_old_offset = local - offset_at(local - 86'400);
    const std::int64_t by_new_offset = local - offset_at(local + 86'400);
    const bool is_old_real = is_real(by_old_offset);
    const bool is_new_real = by_new_offset != by_old_offset && is_real(by_new_offset);
    if (is_old_real != is_new_real) return date_at_second(is_old_real ? by_old_offset : by_new_offset, fields, z);
    if (!is_old_real && !fields.abbreviation.empty())
        return {.problem = "the time zone does not use this abbreviation at that time; pass the zone as the third argument of parseDate"};
    switch (choice) {
        case dst_choice::compatible: return date_at_second(by_old_offset, fields, z);
        case dst_choice::earlier: return date_at_second(std::min(by_old_offset, by_new_offset), fields, z);
        case dst_choice::later: return date_at_second(std::max(by_old_offset, by_new_offset), fields, z);
        case dst_choice::reject: break;
    }
    return {.problem = is_old_real ? "the time zone repeats this local time" : "the time zone skips this local time"};
}

// Of last year, this year and the next, the one in which the day exists and is nearest to today.
int nearest_year(const date_fields& fields) {
    namespace chrono = std::chrono;
    const chrono::sys_days today{chrono::days{wall_time_ns() / ns_per_second / base::seconds_per_day}};
    const int this_year = static_cast<int>(chrono::year_month_day{today}.year());
    int nearest = this_year;
    chrono::days distance = chrono::days::max();
    for (int year = this_year - 1; year <= this_year + 1; ++year) {
        const chrono::year_month_day civil = chrono::year{year} / fields.month / fields.day;
        if (!civil.ok() || chrono::abs(chrono::sys_days{civil} - today) >= distance) continue;
        distance = chrono::abs(chrono::sys_days{civil} - today);
        nearest = year;
    }
    return nearest;
}

parsed_date resolve_fields(const date_fields& fields, zone z, dst_choice choice) {
    // strftime counts the fraction forwards, and a decimal number counts it backwards.
    if (fields.is_epoch_negative && fields.nanosecond != 0)
        return {.problem = R"(a fraction after negative seconds is ambiguous; read a decimal number with fromEpoch(x, "s"))"};
    if (fields.epoch_second) return date_at_second(*fields.epoch_second, fields, z);
    const std::chrono::year_month_day civil = std::chrono::year{fields.year} / fields.month / fields.day;
    const bool lacks_leap_day = fields.year_day == 366 && !is_leap_year(fields.year);
    if (!civil.ok() || lacks_leap_day) return {.problem = base::no_such_day, .offset = fields.day_position, .fits_format = true};
    std::chrono::sys_days midnight = civil;
    if (fields.year_day != 0) midnight = std::chrono::sys_days{civil.year() / 1 / 1} + std::chrono::days{fields.year_day - 1};
    if (fields.weekday >= 0 && std::chrono::weekday{static_cast<unsigned>(fields.weekday)} != std::chrono::weekday{midnight})
        return {.problem = "the date falls on another weekday"};
    const int hours = fields.has_12_hours ? fields.hour % 12 + (fields.is_afternoon ? 12 : 0) : fields.hour;
    const std::int64_t local =
        std::int64_t{midnight.time_since_epoch().count()} * 86'400 + hours * 3600 + fields.minute * 60 + fields.second;
    if (fields.utc_offset) return date_at_second(local - *fields.utc_offset, fields, z);
    return resolve_local_time(local, fields, z, choice);
}

// Whether the last hyphen follows a date or a bare hour, as in 2026-03-01-10:30 and 2026-03-01 10-15.
bool has_ambiguous_offset(std::string_view text) {
    const std::string_view local = text.substr(0, text.rfind('-'));
    const base::scanned_time time = base::scan_time(local);
    if (local.size() == text.size() || !time) return false;
    return !time.has_clock || local.find_last_of("Tt_ ") == local.size() - 3;
}

// It refuses what another format could read differently, because a list of formats or `try` takes the first that fits.
parsed_date parse_iso8601(std::string_view text, zone z, dst_choice choice) {
    date_fields fields;
    base::scanned_time time = scan_date(text);
    const std::size_t letters = text.find_last_not_of(upper_case_letters) + 1;
    if (!time && time.position == letters && letters < text.size()) {
        const base::scanned_time local = scan_date(text.substr(0, letters));
        if (local && local.has_clock && !local.offset) {
            time = local;
            fields.abbreviation = text.substr(letters);
        }
    }
    if (!time) return {.problem = time.problem, .offset = time.position, .fits_format = time.problem == base::no_such_day};
    if (const std::size_t slash = text.find('/'); slash != std::string_view::npos)
        return {.problem = "a date with slashes needs a format such as %Y/%m/%d", .offset = slash};
    if (time.offset.value_or(0) < 0 && has_ambiguous_offset(text))
        return {.problem = "an offset needs a time with minutes before it", .offset = text.rfind('-')};
    fields.nanosecond = static_cast<int>(time.nanoseconds());
    const bool is_far_out = std::abs(time.local_seconds()) > 2 * end_of_moments / 1000;  // beyond any time zone's rules
    if (time.offset || is_far_out) return date_at_second(time.utc_seconds(), fields, z);
    return resolve_local_time(time.local_seconds(), fields, z, choice);
}

}  // namespace

base::scanned_time scan_date(std::string_view text) noexcept {
    base::scanned_time time = base::scan_time(text);
    if (!time) return time;
    const auto refuse = [&time](const char* problem, std::size_t position) {
        time.problem = problem;
        time.position = position;
    };
    if (time.fraction.size() > 9) {
        refuse("the fraction of a second has more than 9 digits", static_cast<std::size_t>(time.fraction.data() - text.data()));
    } else if (time.second_of_day == base::seconds_per_day && !time.is_leap_second) {
        refuse("expected an hour from 00 to 23", text.find_first_of("Tt_ ", text.find_first_of("0123456789")) + 1);
    }
    return time;
}

value invalid_date_of(std::string_view text, zone z) noexcept {
    const base::scanned_time time = scan_date(text);
    const bool has_note = !time && time.position != 0 && time.position <= INT32_MAX;
    if (!has_note) return value::of(value::moment{0, z, 0, false}, false);
    return value::of(value::moment{std::bit_cast<std::int64_t>(time.problem), z, static_cast<std::int32_t>(time.position), false}, false);
}

std::string date_fault_note(const value::moment& invalid) {
    if (invalid.nanoseconds == 0) return {};
    base::scanned_time time;
    time.problem = std::bit_cast<const char*>(invalid.time);
    time.position = static_cast<std::size_t>(invalid.nanoseconds);
    return " (" + time.fault() + ')';
}

std::string date_fault_note(std::string_view text) { return date_fault_note(invalid_date_of(text, nullptr).date); }

date_directive take_directive(std::string_view& format) noexcept {
    const auto take = [&format] {
        if (format.empty()) return '\0';
        const char first = format.front();
        format.remove_prefix(1);
        return first;
    };
    date_directive directive{take()};
    if (directive.letter == '-' || directive.letter == ':' || directive.letter == '.') {
        directive.flag = directive.letter;
        directive.letter = take();
    }
    if (directive.letter >= '1' && directive.letter <= '9') {
        directive.digits = static_cast<std::size_t>(directive.letter - '0');
        directive.letter = take();
    }
    if (directive.letter == 'L' || directive.letter == 'N') {
        if (directive.digits == 0) directive.digits = directive.letter == 'L' ? 3 : 9;
        directive.letter = 'f';
    }
    if ((directive.flag == '.' || directive.digits != 0) && directive.letter != 'f') return {};
    if (directive.flag == ':' && directive.letter != 'z') return {};
    if (directive.flag == '-' && std::string_view{"mdejHIMSV"}.find(directive.letter) == std::string_view::npos) return {};
    return directive;
}

std::string parse_format_problem(std::string_view format) {
    if (format == "rfc3339" || format == "iso8601" || format == "rfc2822") return {};
    if (format.find('%') == std::string_view::npos)
        return R"(a format is "rfc3339", "rfc2822", or has directives as in "%d.%m.%Y %H:%M"; a time zone is the third argument)";
    constexpr std::string_view known = "YymedjBbhAauwHIpMSfFTRszZ%";
    std::array<bool, known.size()> is_used{};
    for (std::size_t start = format.find('%'); start != std::string_view::npos; start = format.find('%')) {
        format.remove_prefix(start + 1);
        const char letter = take_directive(format).letter;
        const std::size_t index = known.find(letter);
        if (letter <= ' ' || letter > '~') return "the format has a malformed % directive";
        if (index == std::string_view::npos) return std::string{"the directive %"} + letter + " cannot be parsed";
        if (is_used[index] && letter != '%') return std::string{"the format has %"} + letter + " twice";
        is_used[index] = true;
    }
    const auto has_any = [&](std::string_view letters) {
        return std::ranges::any_of(letters, [&](char letter) { return is_used[known.find(letter)]; });
    };
    if (!has_any("YyFs") && !has_any("de")) return "the format needs a year (%Y), or a month and a day, which take the nearest year";
    if (has_any("de") && !has_any("mBbh")) return "the format has a day but no month; %m is the month and %M the minute";
    if (has_any("I") != has_any("p")) return "%I and %p must be used together; %H is the hour from 00 to 23";
    if (has_any("s") && has_any("HR")) return "%s is the seconds since 1970; %S is the second of the minute";
    return {};
}

parsed_date parse_date(std::string_view text, std::string_view format, zone z, dst_choice choice) {
    if (format == "rfc3339" || format == "iso8601") return parse_iso8601(text, z, choice);
    date_scanner scanner{text};
    if (!scanner.read_all(format)) return {.problem = scanner.problem, .offset = text.size() - scanner.rest.size()};
    if (scanner.fields.year < 0 && !scanner.fields.epoch_second) scanner.fields.year = nearest_year(scanner.fields);
    return resolve_fields(scanner.fields, z, choice);
}

}  // namespace mqb::core::expressions
