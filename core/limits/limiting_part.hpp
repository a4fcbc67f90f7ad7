// A part of a route, and how much of the route's recent time it has taken.
#pragma once

#include <string>

namespace mqb::core {

struct limiting_part {
    std::string kind;  // "input", "step" or "output"
    std::string path;  // as in "steps[1]"
    std::string type;  // as in "lookup"
    unsigned percent = 0;
};

}  // namespace mqb::core
