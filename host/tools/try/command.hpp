// `mqbridge try` runs a route on sample messages between mocks, and shows what each step does.
#pragma once

#include "host/runtime/type_lookup.hpp"

#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

struct try_options {
    std::string file;
    std::string sample;  // "-": standard input
    std::string route;
    std::string format;                 // of the sample; empty: by its name and content
    std::vector<std::string> metadata;  // KEY=VALUE
    std::vector<std::string> replies;   // [STEP=]PAYLOAD or [STEP=]@FILE
    std::vector<std::string> skipped_steps;
    std::optional<std::string> test_name;
    std::size_t limit = 100;
    plugin_options plugins;
    bool watch = false;
    bool full = false;
    bool json = false;
};

// Returns the exit code. The parts of this command report bad input by throwing std::invalid_argument.
[[nodiscard]] int try_route(const try_options& options);

}  // namespace mqb::host
