// Turns an output with the trait `forwards` into two routes: the written one ends at that output, and a forwarder reads it and sends to
// its option `to` (decision 0050).
#pragma once

#include "host/config/route_file.hpp"

#include <optional>

namespace mqb::config {

struct planned_ends;

struct forwarded_output {
    typed_config reader;  // its place is that of the output
    entry target;
    std::string suffix;  // of the forwarder's name
};

// Removes `to` and `name` from the options. Empty if the output has no such trait or no `to`.
[[nodiscard]] std::optional<forwarded_output> take_forwarding(typed_config& output, std::string_view schema_text, findings& found);

// The forwarders of a written route, which has been planned as `ends`.
[[nodiscard]] std::vector<route_shape> forwarders_of(const route_shape& feeder, const planned_ends& ends, findings& found);

}  // namespace mqb::config
