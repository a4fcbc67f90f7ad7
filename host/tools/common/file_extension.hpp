// The extension of a file name, for commands that choose a format by it.
#pragma once

#include <mqb/base/text.hpp>

#include <filesystem>
#include <string>

namespace mqb::host {

// ".csv" for "a/B.CSV"; empty if there is none.
[[nodiscard]] inline std::string lower_case_extension(const std::string& path) {
    return base::lower_case(std::filesystem::path{path}.extension().string());
}

}  // namespace mqb::host
