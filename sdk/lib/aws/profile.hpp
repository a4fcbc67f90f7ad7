// The environment variables and the shared configuration files of AWS tools.
#pragma once

#include "signature.hpp"

namespace mqb::aws {

// The first of these variables that is set and not empty.
std::optional<std::string> environment(std::initializer_list<const char*> names);
// Nothing if the file cannot be read. At most 1 MiB is read.
std::optional<std::string> read_small_file(const std::string& path);

// The settings in a section of an INI file, with lower-case names; a nested one is PARENT.NAME. Nothing if there is no such section.
std::optional<parameters> read_section(std::string_view text, std::string_view section);
// From both ~/.aws/config and ~/.aws/credentials; the second takes precedence.
std::optional<parameters> read_profile(const std::string& name);
// The section [services NAME] of ~/.aws/config.
std::optional<parameters> read_services(const std::string& name);

}  // namespace mqb::aws
