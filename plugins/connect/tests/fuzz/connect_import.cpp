// Reads any bytes as a file of mqbridge-connect-import. The result is an error that names the file, refusals, or valid YAML.
#include <yaml-cpp/yaml.h>

#include "plugins/connect/import/import.hpp"
#include "tests/fuzz/check.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::connect_import;
    try {
        const auto result = import_connectors(read_definitions("site", {reinterpret_cast<const char*>(data), size}));
        check(result.refusals.empty() || result.route_file.find("MISSING:") != std::string::npos);
        if (result.refusals.empty()) check(YAML::Load(result.route_file)["routes"].size() > 0);
    } catch (const bad_file& error) { check(std::string_view(error.what()).starts_with("site")); }
    return 0;
}
