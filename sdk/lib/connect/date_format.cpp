#include "date_format.hpp"

#include "record.hpp"
#include "settings.hpp"

#include <algorithm>

namespace mqb::connect {

namespace {

// The calendar functions count from 1 March of the year 0, so that a leap day ends its year.
constexpr std::int64_t gregorian_epoch = 719'468;
constexpr std::int64_t julian_epoch = 719'470;
constexpr std::int64_t first_gregorian_day = -141'427;
constexpr std::int64_t first_day = -719'164;

struct calendar_date {
    std::int64_t year = 1970, month = 1, day = 1;
};

calendar_date date_of(std::int64_t days) {
    if (days < first_day) throw sdk::rejected("a date before the year 1 cannot be formatted");
    std::int64_t rest = days + julian_epoch;
    std::int64_t centuries = 0;
    if (days >= first_gregorian_day) {
        centuries = (4 * (days + gregorian_epoch) + 3) / 146'097;
        rest = days + gregorian_epoch - 146'097 * centuries / 4;
    }
    const std::int64_t years = (4 * rest + 3) / 1461;
    rest -= 1461 * years / 4;
    const std::int64_t months = (5 * rest + 2) / 153;
    return {100 * centuries + years + months / 10, (months + 2) % 12 + 1, rest - (153 * months + 2) / 5 + 1};
}

std::int64_t days_of(const calendar_date& date) {
    if (date.year < 1 || date.year > 999'999) throw sdk::rejected("the year of a date is not between 1 and 999999");
    const std::int64_t months = date.year * 12 + date.month - 3;
    const std::int64_t years = months / 12;
    const std::int64_t julian = 1461 * years / 4 + (153 * (months % 12) + 2) / 5 + date.day - 1;
    const std::int64_t gregorian = julian - years / 100 + years / 400 - gregorian_epoch;
    return gregorian >= first_gregorian_day ? gregorian : julian - julian_epoch;
}

// For `Y`, a week belongs to the year of its Saturday, as in the locale en_US.
std::int64_t date_part(char letter, std::int64_t ms) {
    const std::int64_t days = day_of(ms);
    const std::int64_t seconds = ms_of_day(ms) / 1000;
    switch (letter) {
        case 'y': return date_of(days).year;
        case 'Y': return date_of(days + (9 - days % 7) % 7).year;
        case 'M': return date_of(days).month;
        case 'd': return date_of(days).day;
        case 'H': return seconds / 3600;
        case 'h': return (seconds / 3600 + 11) % 12 + 1;
        case 'm': return seconds / 60 % 60;
        case 's': return seconds % 60;
        default: return ms_of_day(ms) % 1000;
    }
}

bool is_zone(char letter) noexcept { return letter == 'X' || letter == 'Z'; }
bool is_year(char letter) noexcept { return letter == 'y' || letter == 'Y'; }

[[noreturn]] void reject_date() { throw sdk::rejected("a string does not match `format`"); }

bool skip_character(std::string_view& text, char character) {
    if (!text.starts_with(character)) return false;
    text.remove_prefix(1);
    return true;
}

std::int64_t take_digits(std::string_view& text, std::size_t max_count) {
    const std::string_view digits = text.substr(0, std::min(text.find_first_not_of("0123456789"), max_count));
    const auto number = parse_number<std::int32_t>(digits);
    if (!number) reject_date();
    text.remove_prefix(digits.size());
    return *number;
}

std::int64_t take_zone_minutes(std::string_view& text, char letter, std::size_t width) {
    if (letter == 'X' && skip_character(text, 'Z')) return 0;
    const bool is_negative = skip_character(text, '-');
    if (!is_negative && !skip_character(text, '+')) reject_date();
    std::int64_t minutes = 60 * take_digits(text, 2);
    if (letter == 'X' && width == 3 && !skip_character(text, ':')) reject_date();
    if (letter == 'Z' || width > 1) minutes += take_digits(text, 2);
    return is_negative ? -minutes : minutes;
}

}  // namespace

date_format::date_format(std::string_view pattern, std::string_view key) {
    bool is_quoted = false;
    while (!pattern.empty()) {
        const char letter = pattern.front();
        const bool is_letter = (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z');
        std::size_t width = pattern.starts_with("''") ? 2 : 1;
        if (letter == '\'' && width == 1) {
            is_quoted = !is_quoted;
        } else if (is_quoted || !is_letter) {
            tokens_.push_back({letter, 0});
        } else {
            width = std::min(pattern.find_first_not_of(letter), pattern.size());
            const bool is_known = std::string_view("yYMdHhmsSXZ").find(letter) != std::string_view::npos;
            if (!is_known || (letter == 'M' && width > 2))
                throw setting_error(
                    key, sdk::join("has ", pattern.substr(0, width), "; only y, Y, MM, d, H, h, m, s, S, X and Z are supported"));
            tokens_.push_back({letter, width});
        }
        pattern.remove_prefix(width);
    }
    if (is_quoted) throw setting_error(key, "has a quote that is not closed");
}

bool date_format::can_parse() const noexcept {
    return std::ranges::none_of(
        tokens_, [](token part) { return part.width != 0 && (part.letter == 'Y' || (part.letter == 'y' && part.width < 3)); });
}

std::string date_format::format(std::int64_t ms) const {
    std::string text;
    for (const auto [letter, width] : tokens_) {
        if (width == 0) {
            text += letter;
        } else if (is_zone(letter)) {
            text += letter == 'X' ? "Z" : "+0000";
        } else {
            const std::int64_t number = date_part(letter, ms);
            const std::string digits = std::to_string(is_year(letter) && width == 2 ? number % 100 : number);
            text.append(width - std::min(width, digits.size()), '0').append(digits);
        }
    }
    return text;
}

std::int64_t date_format::parse(std::string_view text) const {
    if (!can_parse()) throw sdk::rejected("`format` needs the year as yyyy to read a string");
    calendar_date date;
    std::int64_t hours = 0, minutes = 0, seconds = 0, ms = 0, zone_minutes = 0;
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
        const auto [letter, width] = tokens_[i];
        if (width == 0) {
            if (!skip_character(text, letter)) reject_date();
            continue;
        }
        while (skip_character(text, ' ')) {}
        if (is_zone(letter)) {
            zone_minutes = take_zone_minutes(text, letter, width);
            continue;
        }
        const bool precedes_number = i + 1 < tokens_.size() && tokens_[i + 1].width != 0 && !is_zone(tokens_[i + 1].letter);
        const std::int64_t number = take_digits(text, precedes_number ? width : text.size());
        switch (letter) {
            case 'y': date.year = number; break;
            case 'M': date.month = number; break;
            case 'd': date.day = number; break;
            case 'H': hours = number; break;
            case 'h': hours = number == 12 ? 0 : number; break;
            case 'm': minutes = number; break;
            case 's': seconds = number; break;
            default: ms = number;
        }
    }
    return days_of(date) * day_ms + ((hours * 60 + minutes - zone_minutes) * 60 + seconds) * 1000 + ms;
}

}  // namespace mqb::connect
