#include "cron.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <string>
#include <vector>

namespace mqb::timing {

namespace {

struct cron_field {
    std::string_view label;
    unsigned first, last;
    std::string_view names = {};  // three letters for each value
};
constexpr cron_field second_field{"second", 0, 59};
constexpr cron_field minute_field{"minute", 0, 59};
constexpr cron_field hour_field{"hour", 0, 23};
constexpr cron_field day_field{"day of the month", 1, 31};
constexpr cron_field month_field{"month", 1, 12, "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC"};
constexpr cron_field weekday_field{"day of the week", 0, 7, "SUNMONTUEWEDTHUFRISAT"};
constexpr cron_field occurrence_field{"number after #", 1, 5};

// The rarest date, 29 February on a given weekday, recurs within 40 years.
constexpr std::chrono::days search_limit{41 * 366};

// Empty parts are kept.
std::vector<std::string_view> split(std::string_view text, std::string_view separators) {
    std::vector<std::string_view> parts;
    while (true) {
        const std::size_t end = text.find_first_of(separators);
        parts.push_back(text.substr(0, end));
        if (end == std::string_view::npos) return parts;
        text.remove_prefix(end + 1);
    }
}

std::string_view expand_shorthand(std::string_view name) {
    if (name == "@HOURLY") return "0 * * * *";
    if (name == "@DAILY" || name == "@MIDNIGHT") return "0 0 * * *";
    if (name == "@WEEKLY") return "0 0 * * 0";
    if (name == "@MONTHLY") return "0 0 1 * *";
    if (name == "@YEARLY" || name == "@ANNUALLY") return "0 0 1 1 *";
    throw std::invalid_argument("expected @hourly, @daily, @weekly, @monthly or @yearly; for another period, use interval");
}

// Six fields, of which the first is the second.
std::vector<std::string_view> split_fields(std::string_view text) {
    if (text.find("TZ=") != std::string_view::npos) throw std::invalid_argument("put the time zone in the option timezone");
    std::vector<std::string_view> fields = split(text.starts_with('@') ? expand_shorthand(text) : text, " \t\n");
    std::erase(fields, std::string_view{});
    if (fields.size() == 5) fields.insert(fields.begin(), "0");
    if (fields.size() == 6) return fields;
    throw std::invalid_argument(
        "expected 5 fields (minute, hour, day of the month, month, day of the week), or 6 with the second first, but found " +
        std::to_string(fields.size()));
}

unsigned parse_value(std::string_view text, const cron_field& field) {
    for (unsigned index = 0; index * 3 < field.names.size(); ++index)
        if (text == field.names.substr(index * 3, 3)) return field.first + index;
    unsigned number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const bool is_number = error == std::errc{} && end == text.data() + text.size();
    if (is_number && number >= field.first && number <= field.last) return number;
    std::string expected = std::to_string(field.first) + " to " + std::to_string(field.last);
    if (!field.names.empty()) expected += " or a name such as " + std::string{field.names.substr(0, 3)};
    throw std::invalid_argument("the " + std::string{field.label} + " must be " + expected + ", not \"" + std::string{text.substr(0, 20)} +
                                '"');
}

bool is_wildcard(std::string_view text) { return text.starts_with('*') || text.starts_with('?'); }

// `*`, `A` or `A-B`, with an optional `/STEP`.
cron::value_set parse_range(std::string_view item, const cron_field& field) {
    const std::size_t slash = item.find('/');
    const bool has_step = slash != std::string_view::npos;
    const std::string step_label = "step of the " + std::string{field.label};
    const unsigned step = has_step ? parse_value(item.substr(slash + 1), {step_label, 1, field.last - field.first + 1}) : 1;
    const std::string_view range = item.substr(0, slash);
    unsigned first = field.first;
    unsigned last = field.last;
    if (range != "*" && range != "?") {
        const std::size_t dash = range.find('-');
        first = parse_value(range.substr(0, dash), field);
        if (dash != std::string_view::npos)
            last = parse_value(range.substr(dash + 1), field);
        else if (!has_step)
            last = first;
    }
    const bool ends_on_sunday = &field == &weekday_field && first > 0 && last == 0;
    if (ends_on_sunday) last = 7;
    if (first > last)
        throw std::invalid_argument("the range " + std::string{range.substr(0, 20)} + " of the " + std::string{field.label} +
                                    " runs backwards; write two ranges with a comma between them");
    cron::value_set values;
    for (unsigned value = first; value <= last; value += step) values.set(value);
    return values;
}

cron::value_set parse_list(std::string_view text, const cron_field& field) {
    cron::value_set values;
    for (const std::string_view item : split(text, ",")) values |= parse_range(item, field);
    return values;
}

}  // namespace

cron::cron(std::string_view expression) {
    const std::string upper_case = base::upper_case(expression);
    const std::vector<std::string_view> fields = split_fields(upper_case);
    seconds_ = parse_list(fields[0], second_field);
    minutes_ = parse_list(fields[1], minute_field);
    hours_ = parse_list(fields[2], hour_field);
    for (const std::string_view item : split(fields[3], ",")) add_day(item);
    months_ = parse_list(fields[4], month_field);
    for (const std::string_view item : split(fields[5], ",")) add_weekday(item);
    needs_both_days_ = is_wildcard(fields[3]) || is_wildcard(fields[5]);
    has_fixed_times_ = !is_wildcard(fields[1]) && !is_wildcard(fields[2]);
    (void)first_match({});
}

void cron::add_day(std::string_view item) {
    if (item == "L")
        has_last_day_ = true;
    else
        days_ |= parse_range(item, day_field);
}

void cron::add_weekday(std::string_view item) {
    if (item.size() > 1 && item.ends_with('L')) {
        item.remove_suffix(1);
        last_weekdays_.set(parse_value(item, weekday_field) % 7);
    } else if (const std::size_t hash = item.find('#'); hash != std::string_view::npos) {
        const unsigned weekday = parse_value(item.substr(0, hash), weekday_field) % 7;
        const unsigned occurrence = parse_value(item.substr(hash + 1), occurrence_field) - 1;
        weekdays_.set(7 * occurrence + weekday);
    } else {
        value_set week = parse_range(item, weekday_field);
        if (week[7]) week.set(0);
        for (std::size_t occurrence = 0; occurrence < occurrence_field.last; ++occurrence) weekdays_ |= week << (7 * occurrence);
    }
}

bool cron::matches(std::chrono::local_days day) const {
    const std::chrono::year_month_day date{day};
    if (!months_[static_cast<unsigned>(date.month())]) return false;
    const auto number = static_cast<unsigned>(date.day());
    const auto month_length = static_cast<unsigned>((date.year() / date.month() / std::chrono::last).day());
    const unsigned weekday = std::chrono::weekday{day}.c_encoding();
    const unsigned occurrence = (number - 1) / 7;
    const bool is_day = days_[number] || (has_last_day_ && number == month_length);
    const bool is_weekday = weekdays_[7 * occurrence + weekday] || (last_weekdays_[weekday] && number + 7 > month_length);
    return needs_both_days_ ? is_day && is_weekday : is_day || is_weekday;
}

std::optional<std::chrono::seconds> cron::first_time_of_day(std::chrono::seconds from) const {
    auto second = static_cast<unsigned>(from.count());
    while (second < 24 * 3600) {
        if (!hours_[second / 3600])
            second += 3600 - second % 3600;
        else if (!minutes_[second / 60 % 60])
            second += 60 - second % 60;
        else if (!seconds_[second % 60])
            ++second;
        else
            return std::chrono::seconds{second};
    }
    return std::nullopt;
}

std::chrono::local_seconds cron::first_match(std::chrono::local_seconds from) const {
    for (auto day = std::chrono::floor<std::chrono::days>(from); day < from + search_limit; day += std::chrono::days{1}) {
        if (!matches(day)) continue;
        const auto time = first_time_of_day(std::max(from - day, std::chrono::seconds{0}));
        if (time) return day + *time;
    }
    throw std::invalid_argument("no date matches; check the day and the month");
}

}  // namespace mqb::timing
