#include "host/server/plans/local_files.hpp"

#include <boost/json/parse.hpp>

#include <filesystem>

namespace mqb::host {

namespace {

// Empty if there is no string at `pointer`.
std::string string_in_document(std::string_view document, const char* pointer) {
    boost::system::error_code ignored;
    const boost::json::value root = boost::json::parse({document.data(), document.size()}, ignored);
    const boost::json::value* const found = root.find_pointer(pointer, ignored);
    return found != nullptr && found->is_string() ? found->get_string().c_str() : "";
}

}  // namespace

std::optional<std::string> local_file_of(const core::endpoint_definition& endpoint, const config::known_types& types) {
    const std::string path = string_in_document(endpoint.config, "/path");
    const auto factory = types.endpoints.find(endpoint.type);
    if (path.empty() || !factory || string_in_document(factory->schema(), "/properties/path/x-mqb-uri") != "path") return std::nullopt;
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
