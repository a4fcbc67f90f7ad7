// Stores the last valid version of each separate route file in the state directory.
#pragma once

#include "core/result.hpp"

#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace mqb::host {

struct recorded_file {
    std::optional<std::string> text = {};    // as it was last applied, before variables are expanded
    std::optional<std::string> failed = {};  // a later text that passes the checks of a start, but that a reload has refused

    bool operator==(const recorded_file&) const = default;
};
using file_record = std::map<std::string, recorded_file>;  // by absolute path

// A missing record is empty.
[[nodiscard]] core::result<file_record> read_file_record(const std::filesystem::path& state_directory);
[[nodiscard]] core::result<void> write_file_record(const std::filesystem::path& state_directory, const file_record& record);

}  // namespace mqb::host
