// Finds the usual causes of YAML and JSON syntax errors, which the parsers report only by their symptoms.
#pragma once

#include "host/config/tree_builder.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace mqb::config {

// The error to report when yaml-cpp fails with `message` at the byte `offset`.
[[nodiscard]] unreadable explain_yaml_error(std::string_view text, std::size_t offset, const std::string& message);

// The first comment, trailing comma or foreign character outside of the strings of a JSON text.
[[nodiscard]] std::optional<unreadable> find_json_extension(std::string_view text);

// A warning about an unquoted YAML scalar that contains what looks like syntax but is not; empty if there is none.
[[nodiscard]] std::string_view lookalike_in(std::string_view scalar);

// Whether a comment starts inside the brackets or quotes of an unquoted scalar. `source` is the file from the scalar on.
[[nodiscard]] bool is_cut_by_comment(std::string_view scalar, std::string_view source);

}  // namespace mqb::config
