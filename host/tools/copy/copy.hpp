// copy: what `mqbridge transfer` and `mqbridge copy` do: one route made of two URIs.
#pragma once

#include "host/runtime/type_lookup.hpp"
#include "host/server/exit_code.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace mqb::host {

struct copy_options {
    bool is_of_mq_bridge = false;  // the command is `copy`, which has mq-bridge's URIs, flags and exit codes
    std::string source;
    std::string target;
    plugin_options plugins;
    std::optional<std::string> filter;
    bool discards_unmatched = false;  // a filter may be used on a source that removes what is read
    std::uint64_t limit = 0;          // messages that are read, or for `copy`, that pass the source's steps; 0: no limit
    bool drain = false;
    bool append = false;                       // a plain target path may already have content
    std::optional<double> wait;                // seconds of silence that end it; for `copy`, only before the first message
    std::optional<std::uint32_t> concurrency;  // none: as in a route file
    std::optional<std::uint32_t> batch_size;
    std::string summary;    // a file; "-": standard output
    std::string state_dir;  // empty: none, and what cannot be delivered ends the copy
    strictness strict = strictness::by_default;
    bool quiet = false;  // no progress
    std::string log_level;
    std::string log_format;
    bool resume = false, no_resume = false;

    // Begins the error messages. The route is named "copy" under either command.
    [[nodiscard]] const char* command() const noexcept { return is_of_mq_bridge ? "copy" : "transfer"; }
};
[[nodiscard]] int copy(const copy_options& options);

}  // namespace mqb::host
