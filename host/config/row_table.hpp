// Reads the rows for which a route is repeated: an inline list, or a CSV, YAML or JSON file.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

// `source` is the value of `for_each`, whose path is `path`. Each row is a map from its columns to their values; a row that is one
// text has the column "value". Returns at least one row, or nothing after an error.
[[nodiscard]] std::optional<std::vector<node_ptr>> read_rows(const node& source, const std::string& path, findings& to);

// The list of the rows below the header, or null after an error about `to.file()`. The text has LF line endings.
[[nodiscard]] node_ptr read_csv_rows(std::string_view text, const std::string& path, findings& to);

}  // namespace mqb::config
