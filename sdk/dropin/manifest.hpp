// The file NAME.plugin.json of a drop-in plugin (docs/extend/drop-in-plugins.md).
#pragma once

#include <boost/json/value.hpp>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::dropin {

struct role {
    boost::json::object settings;        // options of `command`
    std::vector<std::string> forwarded;  // options of the plugin that also set those of `command`

    [[nodiscard]] bool operator==(const role&) const = default;
};

// The plugin's endpoint or its step.
struct component {
    std::uint32_t kind = 0;
    boost::json::object schema;
    std::map<std::uint32_t, role> roles;  // by side

    [[nodiscard]] std::uint32_t sides() const noexcept;
    [[nodiscard]] bool operator==(const component&) const = default;
};

struct manifest {
    std::string name, version, licence;
    std::vector<std::filesystem::path> files;  // those that `run` names, absolute
    std::vector<component> components;
    std::string text = {};                      // as it was read
    std::string oldest_host = {}, tested = {};  // empty: not stated

    [[nodiscard]] bool operator==(const manifest&) const = default;
};

// Both throw std::runtime_error, whose text does not name the manifest. Only the second touches files.
[[nodiscard]] manifest parse_manifest(std::string_view text, const std::string& name, const std::filesystem::path& directory);
[[nodiscard]] manifest read_manifest(const std::filesystem::path& file);

}  // namespace mqb::dropin
