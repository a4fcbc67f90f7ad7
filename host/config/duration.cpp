#include "host/config/duration.hpp"

#include "core/expressions/date_precision.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::config {

std::string duration_spelling(std::int64_t milliseconds) {
    if (milliseconds == 0) return "0s";
    for (const auto& [unit, length] : {std::pair{"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1000}})
        if (milliseconds % length == 0) return std::to_string(milliseconds / length) + unit;
    return std::to_string(milliseconds) + "ms";
}

core::result<std::int64_t> read_duration_option(std::string_view text, const schema& option, std::int64_t unit_ms, std::int64_t step_ms) {
    constexpr double max_duration_ms = 9e15;  // exact as a double
    const auto refuse = [](std::string problem) { return core::failure{core::status::bad_config, std::move(problem)}; };
    const double limit = max_duration_ms / static_cast<double>(unit_ms);
    const auto minimum = static_cast<std::int64_t>(std::clamp(option.minimum.value_or(-limit), -limit, limit));
    const auto maximum = static_cast<std::int64_t>(std::clamp(option.maximum.value_or(limit), -limit, limit));
    const auto duration = core::expressions::read_duration(text);
    if (!duration) return refuse("must be a duration with a unit, such as 500ms, 5s, 10m, 2h or 7d");
    if (*duration % (step_ms * 1'000'000) != 0) {
        if (step_ms == 1) return refuse("must be a whole number of milliseconds");
        return refuse(step_ms == 1000 ? "must be a whole number of seconds" : "must be a multiple of " + duration_spelling(step_ms));
    }
    const auto count = *duration / (unit_ms * 1'000'000);
    if (count < minimum) return refuse("must be at least " + duration_spelling(minimum * unit_ms));
    if (count > maximum) return refuse("must be at most " + duration_spelling(maximum * unit_ms));
    return static_cast<std::int64_t>(count);
}

std::optional<std::int64_t> milliseconds_of(std::string_view text, const schema& option) {
    if (option.duration_step_ms == 0) return std::nullopt;
    const core::result<std::int64_t> count = read_duration_option(text, option, 1, option.duration_step_ms);
    return count ? std::optional{*count} : std::nullopt;
}

std::string written_default(const schema& option) {
    const std::string text = option.standard.value_or("");
    const auto milliseconds = option.duration_step_ms != 0 ? base::parse_integer<std::int64_t>(text) : std::nullopt;
    return milliseconds ? '"' + duration_spelling(*milliseconds) + '"' : text;
}

}  // namespace mqb::config
