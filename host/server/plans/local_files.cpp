#include "host/server/plans/local_files.hpp"

#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"

#include <filesystem>

namespace mqb::host {

std::optional<std::string> local_file_of(const core::endpoint_definition& endpoint, const config::known_types& types) {
    const std::string path = core::lenient::text(core::lenient::parse(endpoint.config), "path");
    const auto* const option = core::description_of(types.endpoints.find(endpoint.type)).options().if_contains("path");
    if (path.empty() || option == nullptr || core::lenient::text(*option, "x-mqb-uri") != "path") return std::nullopt;
    std::error_code failed;
    const std::filesystem::path absolute = std::filesystem::absolute(path, failed);
    if (failed) return std::nullopt;
    return endpoint.type + ' ' + absolute.lexically_normal().string();
}

std::vector<std::string> local_files_of(const core::route_definition& route, const config::known_types& types) {
    std::vector<std::string> files;
    const auto collect = [&](const core::endpoint_definition& endpoint) {
        if (auto file = local_file_of(endpoint, types)) files.push_back(std::move(*file));
    };
    visit_endpoints(route.input, collect);
    visit_endpoints(route.output, collect);
    if (route.dead_letters.endpoint) visit_endpoints(*route.dead_letters.endpoint, collect);
    return files;
}

}  // namespace mqb::host
