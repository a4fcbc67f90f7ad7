// The file in a state directory that names the positions from which its routes have read.
#pragma once

#include "core/result.hpp"

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace mqb::host {

struct recorded_position {
    std::string source;  // a digest, taken without the credentials
    std::string name;
    std::string file;  // the route file; empty once the route has left it
    bool is_default = false;
    bool is_local = false;
    bool is_translated = false;  // its file was in mq-bridge's dialect

    friend bool operator==(const recorded_position&, const recorded_position&) = default;
};

// By route. A route that ran without a position has an empty list. If its file gives it no name, it has one entry with only that file.
using position_record = std::map<std::string, std::vector<recorded_position>>;

// A route file as the record names it. Symbolic links stay unresolved, because a deployment often changes their targets.
[[nodiscard]] std::filesystem::path recorded_path(const std::string& file);

// `origin` names the text in a failure.
[[nodiscard]] core::result<position_record> parse_position_record(const std::string& text, const std::string& origin);
[[nodiscard]] std::string position_record_text(const position_record& record);

// A missing file is an empty record.
[[nodiscard]] core::result<position_record> read_position_record(const std::filesystem::path& file);
[[nodiscard]] core::result<void> write_position_record(const std::filesystem::path& file, const position_record& record);

}  // namespace mqb::host
