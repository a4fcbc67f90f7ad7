// yaml_writer: writes a document tree as block YAML that reads back as the same tree. Aliases are written out.
#pragma once

#include "host/config/node.hpp"

#include <string>

namespace mqb::config {

[[nodiscard]] std::string yaml_text(const node& root);

}  // namespace mqb::config
