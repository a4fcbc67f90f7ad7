#include "core/stateful/aggregate_fields.hpp"

#include "core/expressions/json_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

namespace mqb::core {

namespace {

constexpr double no_number = std::numeric_limits<double>::quiet_NaN();

std::string_view without_blanks(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

// The shortest text that reads as the same number; `whole` stands behind one without a fraction.
void append_double(std::string& to, double number, std::string_view whole = {}) {
    if (!std::isfinite(number)) return void(to += "null");
    char text[32];
    const bool is_whole = std::abs(number) < 1e15 && static_cast<double>(static_cast<std::int64_t>(number)) == number;
    const char* end =
        (is_whole ? std::to_chars(text, std::end(text), static_cast<std::int64_t>(number)) : std::to_chars(text, std::end(text), number))
            .ptr;
    to.append(text, static_cast<std::size_t>(end - text));
    if (is_whole) to += whole;
}

// A whole number has the same form as with append_double.
void append_decimal(std::string& to, const expressions::decimal& number, std::string_view whole = {}) {
    char buffer[expressions::decimal_text_size];
    const std::string_view text{buffer, expressions::write_decimal(number, buffer)};
    to += text;
    if (text.size() - (number.is_negative ? 1 : 0) <= 15 && text.find_first_of(".e") == std::string_view::npos) to += whole;
}

double nearest_double(const expressions::decimal& number) {
    char buffer[expressions::decimal_text_size];
    return number_in(expressions::value::of(std::string_view{buffer, expressions::write_decimal(number, buffer)})).value_or(no_number);
}

std::optional<expressions::decimal> decimal_in(const expressions::value& v) {
    const auto read = [](std::string_view text) -> std::optional<expressions::decimal> {
        expressions::decimal number;
        return expressions::read_decimal(text, number) == expressions::reading::number ? std::optional{number} : std::nullopt;
    };
    if (v.what != expressions::kind::raw_number && !v.is_text()) return {};
    const std::string_view text = without_blanks(v.view());
    if (const auto number = read(text)) return number;
    // A string may leave out the digits on one side of the point, as in ".5".
    const std::size_t point = text.find('.');
    if (!v.is_text() || point == std::string_view::npos || !number_in(v)) return {};
    return read(text.ends_with('.') ? std::string{text.substr(0, point)} : std::string{text}.insert(point, 1, '0'));
}

// As in the step `window`, a sum that does not fit otherwise loses its decimal places after the 18th.
std::optional<expressions::decimal> fitted_sum(const expressions::decimal& first, const expressions::decimal& second) noexcept {
    constexpr int exact_places = 18;
    if (const auto total = expressions::sum(first, second)) return total;
    const auto left = expressions::rounded(first, exact_places, expressions::rounding::half_away);
    const auto right = expressions::rounded(second, exact_places, expressions::rounding::half_away);
    return left && right ? expressions::sum(*left, *right) : std::nullopt;
}

// 0: it is none.
double milliseconds_in(std::string_view text) {
    constexpr std::pair<std::string_view, double> units[] = {{"ms", 1}, {"s", 1e3}, {"m", 6e4}, {"h", 36e5}, {"d", 864e5}};
    for (const auto& [name, ms] : units)
        if (text.ends_with(name))
            return std::max(number_in(expressions::value::of(text.substr(0, text.size() - name.size()))).value_or(0), 0.0) * ms;
    return 0;
}

}  // namespace

std::optional<double> number_in(const expressions::value& v) {
    if (v.what != expressions::kind::raw_number && !v.is_text()) return {};
    const std::string_view text = without_blanks(v.view());
    double out = 0;
    const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), out);
    return failed == std::errc{} && end == text.data() + text.size() && std::isfinite(out) ? std::optional{out} : std::nullopt;
}

result<void> aggregate_fields::add(const std::string& name, std::string_view call) {
    struct form {
        std::string_view name;
        function what;
        std::string_view arguments;
    };
    constexpr std::string_view plain = "(path)", smoothed = "(path, alpha or half-life)";
    constexpr form forms[] = {{"count", function::count, ""},
                              {"sum", function::sum, plain},
                              {"min", function::min, plain},
                              {"max", function::max, plain},
                              {"last", function::last, plain},
                              {"mean", function::mean, plain},
                              {"stddev", function::stddev, plain},
                              {"variance", function::variance, plain},
                              {"ema", function::mean, smoothed},
                              {"ema_stddev", function::stddev, smoothed},
                              {"ema_variance", function::variance, smoothed},
                              {"decayed_count", function::count, "(half-life)"},
                              {"decayed_sum", function::sum, "(path, half-life)"}};
    call = without_blanks(call);
    const std::size_t open = std::min(call.find('('), call.size());
    const form* const known = std::ranges::find(forms, without_blanks(call.substr(0, open)), &form::name);
    if (known == std::end(forms)) {
        std::string text = "unknown function; available functions:";
        for (const form& one : forms) text.append(&one == forms ? " " : ", ").append(one.name).append(one.arguments);
        return failure{status::bad_config, std::move(text)};
    }
    const bool has_path = known->what != function::count, has_weight = known->arguments.ends_with("half-life)");
    std::string_view rest = call.ends_with(')') ? call.substr(open + 1, call.size() - open - 2) : std::string_view{};
    bool is_good = (open == call.size() || call.ends_with(')')) && std::ranges::count(rest, ',') == (has_path && has_weight ? 1 : 0);
    field made;
    made.what = known->what;
    if (has_path) {
        made.path = payload_path::read(without_blanks(rest.substr(0, rest.find(','))));
        rest = has_weight ? rest.substr(rest.find(',') + 1) : std::string_view{};
    }
    made.half_life_ms = milliseconds_in(without_blanks(rest));
    if (known->arguments == smoothed) made.keeps = 1 - number_in(expressions::value::of(rest)).value_or(0);
    is_good &=
        has_path == made.path.has_value() && (has_weight ? made.half_life_ms > 0 || (made.keeps >= 0 && made.keeps < 1) : rest.empty());
    if (!is_good)
        return failure{status::bad_config,
                       "expected " + std::string{known->name}.append(known->arguments) +
                           (has_weight ? "; a half-life needs a unit (ms, s, m, h or d), and alpha must be above 0 and at most 1" : "")};
    std::ranges::remove_copy(call, std::back_inserter(made.text), ' ');
    expressions::append_json(made.name, name);
    expressions::append_json(made.call, made.text);
    made.at = std::exchange(width_, width_ + made.width());
    if (has_path && !has_weight && made.what <= function::mean) made.exact_at = exact_count_++;
    all_.push_back(std::move(made));
    return {};
}

bool aggregate_fields::fades() const noexcept {
    return std::ranges::any_of(all_, [](const field& f) { return f.half_life_ms > 0; });
}

std::string aggregate_fields::read_inputs(const expressions::json_document& payload, std::span<input> to) const {
    for (std::size_t i = 0; i < all_.size(); ++i) {
        const field& f = all_[i];
        to[i] = {};
        if (!f.path) continue;
        const expressions::value found = f.path->in(payload);
        const auto number = number_in(found);
        if (!number) return "the field \"" + f.path->text() + "\" is missing or is not a number";
        const auto exact = f.exact_at ? decimal_in(found) : expressions::decimal{};
        if (!exact) return "the field \"" + f.path->text() + "\" has more than 38 digits";
        to[i] = {*number, *exact};
    }
    return {};
}

void aggregate_fields::field::fade(state& of, double factor) const noexcept {
    double* const n = &of.numbers[at];
    n[0] *= factor;
    if (width() > 1) n[1] *= factor * factor, n[2] *= factor, n[3] *= factor;
}

// False: the sum has too many digits.
bool aggregate_fields::field::update_exact(state& of, const expressions::decimal& number, bool is_late) const noexcept {
    expressions::decimal& kept = of.exact[*exact_at];
    if (what == function::sum || what == function::mean) {
        const auto total = fitted_sum(kept, number);
        if (total) kept = *total;
        return total.has_value();
    }
    const bool is_first = std::isnan(std::exchange(of.numbers[at], 0));
    const int direction = what == function::min ? -1 : 1;
    if (is_first || (what == function::last ? !is_late : direction * expressions::compare(number, kept) > 0)) kept = number;
    return true;
}

void aggregate_fields::advance(state& of, double time_ms) const {
    for (const field& f : all_)
        if (f.half_life_ms > 0 && time_ms > of.time_ms()) f.fade(of, std::exp2((of.time_ms() - time_ms) / f.half_life_ms));
    if (!(time_ms < of.time_ms())) of.time_ms() = time_ms;
}

bool aggregate_fields::update(state& of, std::span<const input> inputs, double time_ms) const {
    const bool is_late = time_ms < of.time_ms();
    for (std::size_t i = 0; i < all_.size(); ++i) {
        const field& f = all_[i];
        if (f.exact_at && !f.update_exact(of, inputs[i].exact, is_late)) return false;
        const double x = inputs[i].approximate;
        const double weight = is_late && f.half_life_ms > 0 ? std::exp2((time_ms - of.time_ms()) / f.half_life_ms) : 1;
        double* const n = &of.numbers[f.at];
        if (f.what < function::mean && !f.exact_at) n[0] += weight * x;
        if (f.what < function::mean || weight == 0) continue;
        // West, "Updating mean and variance estimates", CACM 22(9), 1979
        f.fade(of, f.keeps);
        const double distance = n[0] > 0 ? x - n[2] / n[0] : 0;
        n[0] += weight, n[1] += weight * weight, n[2] += weight * x;
        n[3] += std::max(weight * distance * (x - n[2] / n[0]), 0.0);
    }
    return std::all_of(of.numbers.begin() + 1, of.numbers.end(), [](double one) { return std::isfinite(one); });
}

void aggregate_fields::write_result(const state& of, std::string& to) const {
    to.clear();
    for (const field& f : all_) {
        const double* const n = &of.numbers[f.at];
        ((to += to.empty() ? '{' : ',') += f.name) += ':';
        if (f.exact_at && f.what != function::mean && !std::isnan(n[0])) {
            append_decimal(to, of.exact[*f.exact_at], ".0");
            continue;
        }
        double value = n[0];
        if (f.what == function::mean) value = n[0] > 0 ? n[2] / n[0] : no_number;
        if (f.what == function::mean && f.exact_at && n[0] >= 1) {
            const auto mean = expressions::quotient(of.exact[*f.exact_at], expressions::decimal::of(static_cast<std::int64_t>(n[0])));
            if (mean) value = nearest_double(*mean);
        }
        if (f.what > function::mean) value = n[0] * n[0] > n[1] * (1 + 1e-12) ? n[3] / (n[0] - n[1] / n[0]) : no_number;
        append_double(to, f.what == function::stddev ? std::sqrt(value) : value,
                      f.what == function::count && f.half_life_ms == 0 ? "" : ".0");
    }
    to += '}';
}

void aggregate_fields::write_state(const state& of, std::string& to) const {
    to.clear();
    for (const field& f : all_) {
        ((to += to.empty() ? '{' : ',') += f.call) += ':';
        for (std::size_t i = 0; i < f.width(); ++i) {
            to += i == 0 ? '[' : ',';
            if (f.exact_at && i == f.exact_part())
                append_decimal(to, of.exact[*f.exact_at]);
            else
                append_double(to, of.numbers[f.at + i]);
        }
        to += ']';
    }
    if (!std::isnan(of.numbers[0])) append_double(to += ",\"time\":", of.numbers[0]);
    to += '}';
}

bool aggregate_fields::read_state(std::string_view json, expressions::json_document& reader, state& to) const {
    if (!json.empty() && (!reader.read(json).empty() || !reader.is_object(0))) return false;
    to.numbers.assign(width_, 0);
    to.exact.assign(exact_count_, {});
    to.time_ms() = json.empty() ? no_number : number_in(reader.member_of(0, "time")).value_or(no_number);
    for (const field& f : all_) {
        if (f.what == function::min || f.what == function::max || f.what == function::last) to.numbers[f.at] = no_number;
        const std::uint32_t list = json.empty() ? 0 : reader.place_of_member(0, f.text);
        for (std::size_t i = 0; list != 0 && i < f.width(); ++i) {
            const expressions::value stored = reader.is_list(list) ? reader.element_of(list, i) : expressions::value{};
            const auto number = number_in(stored);
            const auto exact = decimal_in(stored);
            if (!number || !exact) return false;
            to.numbers[f.at + i] = *number;
            if (f.exact_at && i == f.exact_part()) to.exact[*f.exact_at] = *exact;
        }
    }
    return true;
}

}  // namespace mqb::core
