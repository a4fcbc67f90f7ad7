// Reads a schema from the file that an option names. The functions throw sdk::bad_config, whose text starts with the option.
#pragma once

#include <string>
#include <string_view>

namespace mqb::types {

std::string read_schema_file(std::string_view option, const std::string& path);
// For the option `schema_file`: UTF-8 without a byte order mark.
std::string read_schema_text(const std::string& path);

}  // namespace mqb::types
