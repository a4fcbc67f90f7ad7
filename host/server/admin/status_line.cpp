#include "host/server/admin/status_line.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

namespace mqb::host {

std::string service_status_line(std::span<const route_brief> routes, bool was_last_reload_applied) {
    constexpr std::size_t max_names = 3;
    std::map<std::string_view, std::vector<std::string_view>> names_by_state;
    for (const route_brief& brief : routes) names_by_state[brief.state_text()].emplace_back(brief.route->name());
    std::string line = routes.empty() ? "no routes" : "";
    for (auto& [state_name, names] : names_by_state) {
        if (!line.empty()) line += ", ";
        line += fmt::format("{} {}", names.size(), state_name);
        if (state_name == "running") continue;
        if (names.size() > max_names) {
            names.resize(max_names);
            names.emplace_back("...");
        }
        line += fmt::format(" ({})", fmt::join(names, ", "));
    }
    if (!was_last_reload_applied) line += "; the last reload failed";
    return on_one_line(std::move(line));
}

}  // namespace mqb::host
