// The extension of a file name, for commands that choose a format by it.
#pragma once

#include <cctype>
#include <filesystem>
#include <string>

namespace mqb::host {

// ".csv" for "a/B.CSV"; empty if there is none.
[[nodiscard]] inline std::string lower_case_extension(const std::string& path) {
    std::string out = std::filesystem::path{path}.extension().string();
    for (char& c : out) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return out;
}

}  // namespace mqb::host
