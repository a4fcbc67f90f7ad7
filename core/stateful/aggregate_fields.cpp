#include "core/stateful/aggregate_fields.hpp"

#include "core/expressions/json_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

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
    all_.push_back(std::move(made));
    return {};
}

bool aggregate_fields::fades() const noexcept {
    return std::ranges::any_of(all_, [](const field& f) { return f.half_life_ms > 0; });
}

std::string aggregate_fields::read_inputs(const expressions::json_document& payload, std::span<double> to) const {
    for (std::size_t i = 0; i < all_.size(); ++i) {
        const auto number = all_[i].path ? number_in(all_[i].path->in(payload)) : 1;
        if (!number) return "the field \"" + all_[i].path->text() + "\" is missing or is not a number";
        to[i] = *number;
    }
    return {};
}

void aggregate_fields::field::fade(state& of, double factor) const noexcept {
    of[at] *= factor;
    if (width() > 1) of[at + 1] *= factor * factor, of[at + 2] *= factor, of[at + 3] *= factor;
}

void aggregate_fields::advance(state& of, double time_ms) const {
    for (const field& f : all_)
        if (f.half_life_ms > 0 && time_ms > of[0]) f.fade(of, std::exp2((of[0] - time_ms) / f.half_life_ms));
    if (!(time_ms < of[0])) of[0] = time_ms;
}

bool aggregate_fields::update(state& of, std::span<const double> inputs, double time_ms) const {
    const bool is_late = time_ms < of[0];
    for (std::size_t i = 0; i < all_.size(); ++i) {
        const field& f = all_[i];
        const double x = inputs[i], weight = is_late && f.half_life_ms > 0 ? std::exp2((time_ms - of[0]) / f.half_life_ms) : 1;
        double* const n = &of[f.at];
        switch (f.what) {
            case function::count:
            case function::sum: n[0] += weight * x; break;
            case function::min: n[0] = std::fmin(n[0], x); break;
            case function::max: n[0] = std::fmax(n[0], x); break;
            case function::last: n[0] = is_late && !std::isnan(n[0]) ? n[0] : x; break;
            case function::mean:
            case function::stddev:
            case function::variance: {  // West, "Updating mean and variance estimates", CACM 22(9), 1979
                if (weight == 0) break;
                f.fade(of, f.keeps);
                const double distance = n[0] > 0 ? x - n[2] / n[0] : 0;
                n[0] += weight, n[1] += weight * weight, n[2] += weight * x;
                n[3] += std::max(weight * distance * (x - n[2] / n[0]), 0.0);
            }
        }
    }
    return std::all_of(of.begin() + 1, of.end(), [](double one) { return std::isfinite(one); });
}

void aggregate_fields::write_result(const state& of, std::string& to) const {
    to.clear();
    for (const field& f : all_) {
        const double* const n = &of[f.at];
        double value = n[0];
        if (f.what == function::mean) value = n[0] > 0 ? n[2] / n[0] : no_number;
        if (f.what > function::mean) value = n[0] * n[0] > n[1] * (1 + 1e-12) ? n[3] / (n[0] - n[1] / n[0]) : no_number;
        ((to += to.empty() ? '{' : ',') += f.name) += ':';
        append_double(to, f.what == function::stddev ? std::sqrt(value) : value,
                      f.what == function::count && f.half_life_ms == 0 ? "" : ".0");
    }
    to += '}';
}

void aggregate_fields::write_state(const state& of, std::string& to) const {
    to.clear();
    for (const field& f : all_) {
        ((to += to.empty() ? '{' : ',') += f.call) += ':';
        for (std::size_t i = 0; i < f.width(); ++i) append_double(to += i == 0 ? '[' : ',', of[f.at + i]);
        to += ']';
    }
    if (!std::isnan(of[0])) append_double(to += ",\"time\":", of[0]);
    to += '}';
}

bool aggregate_fields::read_state(std::string_view json, expressions::json_document& reader, state& to) const {
    if (!json.empty() && (!reader.read(json).empty() || !reader.is_object(0))) return false;
    to.assign(width_, 0);
    to[0] = json.empty() ? no_number : number_in(reader.member_of(0, "time")).value_or(no_number);
    for (const field& f : all_) {
        if (f.what == function::min || f.what == function::max || f.what == function::last) to[f.at] = no_number;
        const std::uint32_t list = json.empty() ? 0 : reader.place_of_member(0, f.text);
        for (std::size_t i = 0; list != 0 && i < f.width(); ++i) {
            const auto number = reader.is_list(list) ? number_in(reader.element_of(list, i)) : std::nullopt;
            if (!number) return false;
            to[f.at + i] = *number;
        }
    }
    return true;
}

}  // namespace mqb::core
