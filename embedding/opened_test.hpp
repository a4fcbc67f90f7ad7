// opened_test: bridges of the tests, with and without plugins.
#pragma once

#include "embedding/bridge.hpp"

#include <doctest/doctest.h>

#include <stdlib.h>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <utility>

namespace mqb::embedding::own {

// Libraries of the build; in bridge_test.cpp.
extern const char* const memory_plugin;
extern const char* const file_plugin;

class scratch {
public:
    scratch() {
        std::string name = (std::filesystem::temp_directory_path() / ("embedding_" + std::string(6, 'X'))).string();
        if (!::mkdtemp(name.data())) throw std::runtime_error("no scratch directory");
        path_ = name;
    }
    ~scratch() { std::filesystem::remove_all(path_); }
    [[nodiscard]] std::filesystem::path operator/(const char* name) const { return path_ / name; }

private:
    std::filesystem::path path_;
};

// Only what the tests bring along.
inline bridge_options alone() {
    bridge_options out;
    out.search = plugin_search::only_what_is_named;
    return out;
}

inline bridge_options with_plugins() {
    bridge_options out = alone();
    out.plugin_files = {memory_plugin, file_plugin};
    return out;
}

inline bridge opened(bridge_options options) {
    auto made = bridge::open(std::move(options));
    REQUIRE_MESSAGE(made.has_value(), (made ? std::string{} : made.error().text));
    return std::move(*made);
}

}  // namespace mqb::embedding::own
