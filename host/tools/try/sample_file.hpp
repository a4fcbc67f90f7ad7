// Reads the sample of `mqbridge try`. Formats other than JSON and text are left to the `file` endpoint.
#pragma once

#include "host/config/plan.hpp"
#include "host/tools/test/written_message.hpp"
#include "host/tools/try/command.hpp"

#include <map>

namespace mqb::host {

struct sample_content {
    std::vector<written_message> messages;  // at least one, unless all are malformed
    std::vector<std::string> warnings;
    std::map<std::size_t, std::string> malformed = {};  // why the input refuses a record, by its number from 1
};

// The options by which the route's input reads records, such as `csv`, apply to the sample too.
[[nodiscard]] sample_content read_sample(const try_options& options, const config::planned_route& route);

}  // namespace mqb::host
