// The name under which an input keeps its position, as a `position` rule states it (docs/extend/plugin-surface.md).
#pragma once

#include "host/config/position.hpp"

#include <string>

namespace mqb::config {

struct reader_position {
    std::string source;     // within which the name is unique; it can contain credentials
    std::string name;       // empty: the input keeps no position
    std::string selection;  // readers that share the position must agree on it
    std::string option;     // that sets the name
    bool is_default = false;
    std::string type;
    position at;
    std::string path;
    bool has_one_reader = false;  // a cursor or a slot, which cannot divide the messages as a group does
};

}  // namespace mqb::config
