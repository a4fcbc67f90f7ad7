// Reads the option `expression_file` of a step, and notices changes to the files that route files include.
#pragma once

#include "host/config/endpoint_shape.hpp"

#include <string>
#include <vector>

namespace mqb::config {

// Replaces the option with `expression`, so that checks, reloads and restarts all use the text that was loaded.
void inline_expression_file(typed_config& step, findings& to);

// Call it before the file is read. Any thread.
void remember_included_file(const std::string& path);

// The files that have changed since this process first tried to read them. Reading a further file leaves the result as it is. Any thread.
[[nodiscard]] std::vector<std::string> changed_included_files();

// Differs after any change to the file. It follows symbolic links, so it also changes when Kubernetes swaps a ConfigMap.
[[nodiscard]] std::string file_stamp(const std::string& path);

}  // namespace mqb::config
