#include "postgres_text.hpp"

#include "sql/capacity.hpp"
#include "sql/literals.hpp"
#include "sql/scanner.hpp"

#include <numeric>
#include <utility>

namespace mqb::sqlx {

namespace {

// An interval's units, as PostgreSQL converts their fractions.
constexpr std::int64_t second_us = 1'000'000, minute_us = 60 * second_us, hour_us = 60 * minute_us, day_us = 24 * hour_us,
                       month_us = 30 * day_us, year_us = 12 * month_us;

// 0 if the word is no unit.
std::int64_t interval_unit_us(std::string_view word) {
    constexpr std::pair<std::string_view, std::int64_t> prefixes[] = {
        {"us", 1},        {"mic", 1},        {"ms", 1000},     {"milli", 1000},     {"mil", 1000 * year_us},
        {"mo", month_us}, {"m", minute_us},  {"s", second_us}, {"h", hour_us},      {"dec", 10 * year_us},
        {"d", day_us},    {"w", 7 * day_us}, {"y", year_us},   {"c", 100 * year_us}};
    for (const auto& [prefix, length] : prefixes)
        if (word.starts_with(prefix)) return length;
    return 0;
}

std::int64_t interval_step_us(const sql_type& column_type) {
    std::int64_t step = interval_unit_us(column_type.last_interval_field);
    if (step > second_us) return step;
    step = second_us;
    const std::int64_t digits = column_type.modifiers.empty() ? 6 : column_type.modifiers.front();
    for (std::int64_t i = 0; i < digits && step > 1; ++i) step /= 10;
    return step;
}

// Whether count × unit is a multiple of step.
bool is_whole_steps(const base::decimal_digits& count, std::int64_t unit, std::int64_t step) {
    const std::int64_t common = std::gcd(unit, step);
    std::int64_t divisor = step / common;
    unit /= common;
    for (std::int64_t i = 0; i < -count.exponent; ++i) {
        if (divisor > INT64_MAX / 200) return false;
        const std::int64_t factor = std::gcd(unit, 10);
        unit /= factor;
        divisor *= 10 / factor;
    }
    std::int64_t remainder = 0;
    for (std::int64_t power = count.whole_digits() - 1; power >= std::min<std::int64_t>(count.exponent, 0); --power)
        remainder = (remainder * 10 + (count.digit_at(power) - '0')) % divisor;
    return remainder == 0;
}

// Months, days and the time are stored apart. Nothing carries upwards, and a fraction of a year stops at months.
bool rounds_interval_part(const base::decimal_digits& count, std::int64_t unit, std::int64_t step) {
    if (count.is_zero()) return false;
    if (step >= day_us && unit < std::min(step, month_us)) return true;
    return !is_whole_steps(count, unit, unit >= year_us ? std::max(step, month_us) : step);
}

bool rounds_interval(std::int64_t step, const std::string& text) {
    const bool is_iso = text.starts_with('p');
    const std::size_t iso_time_start = text.find('t');
    std::int64_t implied_unit = 0;  // by the separator before a number, as in 1-2 and 03:04:05
    for (scanner input{text}; !input.rest.empty();) {
        const bool is_in_iso_date = is_iso && text.size() - input.rest.size() < iso_time_start;
        const auto count = parse_decimal(input.take_while([](char c) { return c == '.' || base::is_digit(c); }));
        if (!count) {
            input.take(1);
            continue;
        }
        std::int64_t unit = std::exchange(implied_unit, 0);
        if (input.skip(":")) {
            if (unit == 0) unit = hour_us;
            implied_unit = unit / 60;
            scanner next = input;
            next.digits();
            if (next.skip(".")) implied_unit = second_us;
        } else if (unit == 0 && input.skip("-")) {
            unit = year_us;
            implied_unit = month_us;
        }
        input.skip_spaces();
        if (unit == 0) unit = is_in_iso_date && input.skip("m") ? month_us : interval_unit_us(input.rest);
        if (rounds_interval_part(count.value(), unit == 0 ? std::max(step, second_us) : unit, step)) return true;
    }
    return false;
}

bool rounds_money(std::string text) {
    constexpr std::int64_t cent_digits = 2;
    if (text.find(',', text.find('.')) != std::string::npos) return false;  // the point separates thousands
    std::erase_if(text, [](char c) { return c == '$' || c == ',' || c == '(' || c == ')'; });
    const std::optional<base::decimal_digits> amount = parse_decimal(text);
    return amount && !amount->is_exact_at(cent_digits);
}

// Empty unless the bounds of such a range can be rounded.
std::string_view range_bound_type(std::string_view name) {
    if (name == "daterange" || name == "datemultirange") return "date";
    if (name == "tsrange" || name == "tsmultirange") return "timestamp";
    return name == "tstzrange" || name == "tstzmultirange" ? "timestamptz" : "";
}

bool drops_offset(const sql_type& column_type, std::string_view text) {
    const std::optional<base::scanned_time> moment = column_type.name == "timestamp" ? parse_time(text) : std::nullopt;
    return moment && moment->offset.value_or(0) != 0;
}

// Also consumes the delimiter after it.
std::string take_literal_element(scanner& input) {
    std::string element;
    std::size_t significant_size = 0;
    bool is_quoted = false;
    input.skip_spaces();
    while (!input.rest.empty() && (is_quoted || !input.skip_one_of("{}[](),"))) {
        if (input.skip("\"")) {
            is_quoted = !is_quoted;
            continue;
        }
        const bool is_escaped = input.skip("\\");
        element += input.take(1);
        if (is_quoted || is_escaped || !element.ends_with(' ')) significant_size = element.size();
    }
    element.resize(significant_size);
    return element;
}

}  // namespace

bool postgres_rounds_value(const sql_type& column_type, std::string_view text) {
    switch (column_type.group) {
        case family::decimal:
        case family::real: return fit_of_number(column_type, text) == fit::rounded;
        case family::date:
        case family::time:
        case family::timestamp: return fit_of_time(column_type, text) == fit::rounded || drops_offset(column_type, text);
        case family::text: return cuts_spaces(column_type, text);
        default: break;
    }
    if (column_type.name == "money") return rounds_money(std::string(text));
    if (column_type.name == "interval") return rounds_interval(interval_step_us(column_type), lower_case(text));
    const std::string_view bound = range_bound_type(column_type.name);
    return !bound.empty() && postgres_rounds_elements(make_type(*column_type.language, bound), text);
}

bool postgres_rounds_elements(const sql_type& element_type, std::string_view literal) {
    bool is_rounded = false;
    visit_postgres_elements(element_type, literal,
                            [&](std::string_view element) { is_rounded = is_rounded || postgres_rounds_value(element_type, element); });
    return is_rounded;
}

void visit_postgres_elements(const sql_type& element_type, std::string_view literal, const std::function<void(std::string_view)>& visit) {
    scanner input{literal};
    if (element_type.is_array) input.take(literal.find('{'));  // the bounds, as in [0:1]={1,2}
    while (!input.rest.empty()) visit(take_literal_element(input));
}

}  // namespace mqb::sqlx
