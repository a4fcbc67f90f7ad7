// Reads the file that the option `schema_file` names.
#pragma once

#include <string>

namespace mqb::schema_registry {

// Without a byte order mark. Throws sdk::bad_config.
std::string read_schema_text(const std::string& path);

}  // namespace mqb::schema_registry
