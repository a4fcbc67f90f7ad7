// `mqbridge peek URI`: prints the messages of a source and leaves them there (docs/operate/peeking-at-a-source.md).
#pragma once

#include "host/runtime/type_lookup.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace mqb::host {

struct peek_options {
    std::string source;
    plugin_options plugins;
    std::optional<std::string> condition;
    std::uint64_t limit = 0;  // printed messages; 0: the default
    std::uint64_t scan = 0;   // read messages; 0: the default
    std::size_t max_bytes = 4096;
    std::optional<double> timeout;  // seconds
    bool follows = false;
    bool allows_effects = false;
    bool json = false;
};

[[nodiscard]] int peek(const peek_options& options);

}  // namespace mqb::host
