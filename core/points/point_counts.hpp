// What a point of a route has counted.
#pragma once

#include <cstdint>
#include <string>

namespace mqb::core {

// A message that is retried counts again.
struct point_counts {
    std::uint64_t received = 0;
    std::uint64_t passed = 0;   // went on or was delivered; includes `skipped`, and failures that `on_error: pass` let through
    std::uint64_t skipped = 0;  // by `when`
    std::uint64_t dropped = 0;
    std::uint64_t failed = 0;
};

struct point_summary {
    std::string path, name, type;
    point_counts counts;
};

}  // namespace mqb::core
