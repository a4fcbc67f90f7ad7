// Reads the two lines that loading/crash_naming.cpp writes in the signal handler of an isolated route.
#pragma once

#include <algorithm>
#include <string_view>

namespace mqb::host {

struct crash_report_parts {
    std::string_view cause;     // without the route; empty if the text is no report
    std::string_view location;  // the library and the offset; may be empty
};

[[nodiscard]] inline crash_report_parts parse_crash_report(std::string_view report) noexcept {
    constexpr std::string_view line_prefix = "mqbridge: ";
    constexpr std::string_view route_opening = " (route ";
    const auto take_line = [&]() -> std::string_view {
        const std::string_view line = report.substr(0, report.find('\n'));
        report.remove_prefix(std::min(line.size() + 1, report.size()));
        return line.starts_with(line_prefix) ? line.substr(line_prefix.size()) : std::string_view{};
    };
    const std::string_view first = take_line();
    return {.cause = first.substr(0, first.find(route_opening)), .location = take_line()};
}

}  // namespace mqb::host
