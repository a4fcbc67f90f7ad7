// Describes a message, and what a step has changed in it. The caller escapes control characters.
#pragma once

#include "host/tools/test/written_message.hpp"

#include <map>

namespace mqb::host {

// JSON loses its blanks, and binary data becomes base64.
[[nodiscard]] std::string payload_line(const written_message& message);
[[nodiscard]] std::string metadata_line(const written_entry& entry);
// A line for each field or metadata entry that was added (+) or changed (~), and one for all that were removed (-).
void append_changes(const written_message& before, const written_message& after, std::vector<std::string>& lines);

// The members of a JSON object, each as JSON without blanks. Empty for any other payload.
[[nodiscard]] std::map<std::string, std::string> payload_members(const written_message& message);
// JSON allows U+007F to U+009F in a string, but a terminal obeys them and YAML does not allow them.
[[nodiscard]] std::string with_escaped_controls(std::string_view json);

}  // namespace mqb::host
