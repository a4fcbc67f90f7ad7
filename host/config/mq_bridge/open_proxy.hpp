// Finds a translated `http` output whose credentials an anonymous caller could use for a request of its own choice.
#pragma once

#include "core/nested.hpp"
#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <span>

namespace mqb::config::mq_bridge {

// An endpoint or a middleware, with its options in mq-bridge's language.
struct written_component {
    std::string route, path;
    core::side side;
    entry written;
    bool is_endpoint = false, is_in_lookup = false;
};

// Requests reach an output within their route, and through any other route that may read an output that they reach.
void report_open_proxies(std::span<const written_component> all, bool is_warning, findings& to);

}  // namespace mqb::config::mq_bridge
