#include "core/expressions/library/timestamps.hpp"

#include "core/expressions/date_argument.hpp"
#include "core/expressions/date_format.hpp"
#include "core/wall_time.hpp"

namespace mqb::core::expressions::functions {

namespace timestamps {
namespace {

constexpr std::uint64_t steps_per_date = 8;

// Why a string is not a valid argument, or an empty string. The same rule runs at load for a literal, and at run time.
using rule = std::string (*)(std::string_view);

std::optional<dst_choice> choice_named(std::string_view name) {
    if (name == "compatible") return dst_choice::compatible;
    if (name == "earlier") return dst_choice::earlier;
    if (name == "later") return dst_choice::later;
    if (name == "reject") return dst_choice::reject;
    return std::nullopt;
}

std::string choice_problem(std::string_view name) {
    return choice_named(name) ? "" : R"(expected "compatible", "earlier", "later" or "reject")";
}

std::string zone_problem(std::string_view name) {
    return zone_named(name) ? "" : "the time zone is not known on this system; use a name such as \"Europe/Berlin\"";
}

std::string unit_problem(std::string_view name) {
    return fixed_unit_length(name) ? "" : R"(the unit must be "ns", "us", "ms", "s", "m", "h", "d" or "w")";
}

std::string period_problem(std::string_view period) {
    return read_duration(period).value_or(0) > 0 ? "" : R"(the period must be a positive duration such as "15m")";
}

std::string directive_problem(std::string_view pattern) {
    if (pattern.find('%') == std::string_view::npos) return R"(the format has no directive; write it as in "%Y-%m-%d %H:%M:%S")";
    return formatted(value::moment{}, pattern) ? "" : "the format has an unknown % specifier";
}

std::optional<std::string> write_date(const value::moment& instant, std::string_view pattern) {
    if (pattern == "rfc3339" || pattern == "iso8601") return date_text(instant);
    if (pattern == "rfc2822") return formatted(instant, "%a, %d %b %Y %T %z");
    if (pattern.find('%') == std::string_view::npos) return std::nullopt;
    return formatted(instant, pattern);
}

std::string write_format_problem(std::string_view pattern) { return write_date({}, pattern) ? "" : directive_problem(pattern); }

std::string literal_problem(const call_site& site, std::size_t index, rule problem_of) {
    const auto literal = site.literal_text(index);
    return literal ? problem_of(*literal) : "";
}

// The rules apply to consecutive arguments, beginning with `First`.
template <std::size_t First, rule... Rules>
std::shared_ptr<const void> check_literals(const call_site& site) {
    std::size_t index = First;
    for (const rule problem_of : {Rules...}) {
        const std::string problem = literal_problem(site, index, problem_of);
        if (!problem.empty()) site.fail(index, problem);
        ++index;
    }
    return nullptr;
}

std::shared_ptr<const void> check_parse_literals(const call_site& site) {
    const value* const formats = site.literal(1);
    if (formats != nullptr && formats->what == kind::list) {
        for (const value& pattern : formats->elements_view()) {
            const std::string problem = parse_format_problem(pattern.is_text() ? pattern.view() : "");
            if (!problem.empty()) site.fail(1, problem);
        }
    }
    return check_literals<1, parse_format_problem, zone_problem, choice_problem>(site);
}

std::string_view checked_text(const call& c, std::size_t index, rule problem_of) {
    const std::string_view argument = text_argument(c, index);
    const std::string problem = problem_of(argument);
    if (!problem.empty()) c.by.fail(c.at, problem);
    return argument;
}

[[noreturn]] void reject_subject(const call& c, std::string_view problem) {
    std::string report = "\"";
    report.append(c.by.described(c.by.argument_node(c.at, 0))).append("\" ").append(problem);
    c.by.fail(c.at, report);
}

std::string explanation(const parsed_date& failed) {
    std::string report{failed.problem};
    if (failed.offset) report.append(" at character ").append(std::to_string(*failed.offset + 1));
    return report;
}

// How far the text fitted the format.
std::size_t progress(const parsed_date& failed) { return failed.fits_format ? SIZE_MAX : failed.offset.value_or(SIZE_MAX); }

value::moment date_subject(const call& c) {
    if (c[0].what == kind::date && c[0].flag) return c[0].date;
    if (c[0].is_number()) reject_subject(c, R"(is a number; fromEpoch(x, "ms") converts one to a date)");
    if (!c[0].is_text()) reject_subject(c, "is not a valid date");
    const std::string_view source = c.by.text_of(c[0]);
    c.by.spend(c.at, steps_per_date + source.size());
    const parsed_date result = parse_date(source, "rfc3339");
    if (result.problem.empty()) return result.date;
    reject_subject(c, "is not an RFC 3339 date: " + explanation(result) + R"(; parseDate(x, "%d/%m/%Y") reads another format)");
}

std::int64_t length_argument(const call& c) { return c.size() > 1 ? *fixed_unit_length(checked_text(c, 1, unit_problem)) : ns_per_second; }

// A number or a numeric string, followed by its unit.
nanosecond_count amount_subject(const call& c) {
    decimal amount;
    if (c[0].is_number())
        amount = c.by.number_of(c.at, c[0]);
    else if (!c[0].is_text() || c.by.read_number(c.at, c.by.text_of(c[0]), amount) != reading::number)
        reject_subject(c, "is not a number");
    const auto total = exact_nanoseconds(amount, length_argument(c));
    if (!total) reject_subject(c, "is too large or finer than a nanosecond; check the unit, or round it");
    return *total;
}

value date_result(const call& c, nanosecond_count instant, zone z) {
    const auto result = precise_date(instant, z);
    if (!result) c.by.fail(c.at, "the result of " + c.by.described(c.at) + " would be outside the years 0 to 9999; check the unit");
    return value::of(*result);
}

// In whole microseconds, which SQL columns store without rounding.
value current_date(const call& c) { return date_result(c, wall_time_ns() / 1000 * 1000, c.size() > 0 ? zone_argument(c, 0) : nullptr); }

value date_from_text(const call& c) {
    if (c.size() == 1) return value::of(date_subject(c));
    const std::string_view source = text_argument(c, 0);
    const zone z = c.size() > 2 ? zone_argument(c, 2) : nullptr;
    const dst_choice choice = c.size() > 3 ? choice_named(checked_text(c, 3, choice_problem)).value() : dst_choice::compatible;
    const std::span<const value> formats = c[1].is_list() ? c.by.elements_of(c.at, c[1]) : c.arguments.subspan(1, 1);
    parsed_date furthest{.problem = "the list of formats is empty", .offset = 0};
    for (const value& candidate : formats) {
        const std::string_view pattern = candidate.is_text() ? c.by.text_of(candidate) : "";
        c.by.spend(c.at, steps_per_date + source.size() + pattern.size());
        const std::string problem = parse_format_problem(pattern);
        if (!problem.empty()) c.by.fail(c.at, problem);
        const parsed_date result = parse_date(source, pattern, z, choice);
        if (result.problem.empty()) return value::of(result.date);
        if (progress(result) >= progress(furthest)) furthest = result;
    }
    reject_subject(c, "is not a date: " + explanation(furthest));
}

value date_to_text(const call& c) {
    value::moment instant = date_subject(c);
    if (c.size() > 2) instant.zone = zone_argument(c, 2);
    const std::string_view pattern = text_argument(c, 1);
    c.by.spend(c.at, steps_per_date + 4 * pattern.size());
    const auto result = write_date(instant, pattern);
    if (!result) c.by.fail(c.at, directive_problem(pattern));
    return value::of(c.by.memory().copy(*result));
}

value from_epoch(const call& c) { return date_result(c, amount_subject(c), nullptr); }

value to_epoch(const call& c) {
    const nanosecond_count instant = since_epoch(date_subject(c));
    return value::of(decimal_of_count(whole_units(instant, length_argument(c))));
}

value floor_date(const call& c) {
    const value::moment instant = date_subject(c);
    const std::string_view period = text_argument(c, 1);
    c.by.spend(c.at, period.size());
    const nanosecond_count length = read_duration(period).value_or(0);
    if (length <= 0) c.by.fail(c.at, period_problem(period));
    return date_result(c, whole_units(since_epoch(instant), length) * length, instant.zone);
}

value duration_from_text(const call& c) {
    const std::string_view source = text_argument(c, 0);
    c.by.spend(c.at, steps_per_date + source.size());
    const auto total = read_duration(source);
    if (!total) reject_subject(c, R"(is not a duration such as "1h30m", "0.5s" or "PT90M", in units from nanoseconds to weeks)");
    return value::of(*quotient(decimal_of_count(*total), decimal::of(length_argument(c))));
}

value duration_to_text(const call& c) {
    c.by.spend(c.at, steps_per_date);
    return value::of(c.by.memory().copy(duration_text(amount_subject(c))));
}

constexpr std::array<function, 8> timestamp_functions = {{
    {"now", 0, 1, false, false, &current_date, &check_literals<0, zone_problem>},
    {"parseDate", 1, 4, false, true, &date_from_text, &check_parse_literals},
    {"formatDate", 2, 3, false, true, &date_to_text, &check_literals<1, write_format_problem, zone_problem>},
    {"fromEpoch", 2, 2, false, true, &from_epoch, &check_literals<1, unit_problem>},
    {"toEpoch", 2, 2, false, true, &to_epoch, &check_literals<1, unit_problem>},
    {"floorDate", 2, 2, false, true, &floor_date, &check_literals<1, period_problem>},
    {"parseDuration", 1, 2, false, true, &duration_from_text, &check_literals<1, unit_problem>},
    {"formatDuration", 1, 2, false, true, &duration_to_text, &check_literals<1, unit_problem>},
}};

}  // namespace
}  // namespace timestamps

std::span<const function> of_timestamps() noexcept { return timestamps::timestamp_functions; }

std::shared_ptr<const void> warn_of_bad_date(const call_site& site) {
    const auto zone_text = site.literal_text(1);
    const auto source = site.literal_text(0);
    if (zone_text && !zone_named(*zone_text))
        site.warn(1, R"(the second argument of d must be a known time zone; parseDate(x, "%d.%m.%Y", "Europe/Berlin") takes a format)");
    else if (source && *source != "now" && !read_date(*source, nullptr))
        site.warn(0, "d gives an invalid date for this string" + date_fault_note(*source) + R"(; parseDate(x, "%d/%m/%Y") takes a format)");
    return nullptr;
}

std::shared_ptr<const void> warn_of_bad_zone(const call_site& site) {
    const std::string problem = timestamps::literal_problem(site, 1, timestamps::zone_problem);
    if (!problem.empty()) site.warn(1, problem);
    return nullptr;
}

std::shared_ptr<const void> warn_of_bad_format(const call_site& site) {
    const std::string problem = timestamps::literal_problem(site, 1, timestamps::directive_problem);
    if (!problem.empty()) site.warn(1, problem);
    return nullptr;
}

}  // namespace mqb::core::expressions::functions
