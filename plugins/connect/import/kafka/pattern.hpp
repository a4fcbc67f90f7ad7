// Translates Java's regular expressions for topic and group names.
#pragma once

#include "../properties.hpp"

namespace mqb::connect_import {

/// Returns the POSIX extended form. Refuses the key if there is none, as for a lookahead.
std::string posix_pattern(properties& config, std::string_view key, std::string_view java_pattern);
/// The `^regex` of a kafka input that matches whole names, as Java does.
std::string anchored_pattern(std::string_view pattern);

}  // namespace mqb::connect_import
