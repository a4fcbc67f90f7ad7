// translator: turns the tree of a route file of mq-bridge 1.3 into that of a file in our language. Nodes keep their positions.
#pragma once

#include "core/nested.hpp"
#include "host/config/dialect.hpp"
#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <functional>
#include <string>

namespace mqb::config::mq_bridge {

struct translation_options {
    mq_bridge_form form = mq_bridge_form::program;
    std::string path = {};  // of the root, for findings
    // Set if the tree's variables are not expanded yet. Expands a scalar on which the result depends, or reports why not and returns null.
    std::function<node_ptr(const node_ptr& scalar, const std::string& path)> expand = {};
    std::string advice = "to use an option of mqbridge, first convert the file without it: mqbridge import FILE";
    std::string lone_route = "route";    // the name of a route that has none in the file
    bool warns_of_open_proxies = false;  // instead of refusing them, for a result that the user reads and can edit
};

// After an error, the result lacks what could not be translated.
[[nodiscard]] node_ptr translate(const node_ptr& root, const translation_options& options, findings& to);

struct route_ends {
    node_ptr source, target;
};

// The same for the input and the output of a route without a name.
[[nodiscard]] route_ends translate_ends(const route_ends& ends, const translation_options& options, findings& to);

// The same for one endpoint outside a route, which gets no default that needs a route's name.
[[nodiscard]] node_ptr translate_endpoint(const node_ptr& endpoint, core::side side, const translation_options& options, findings& to);

}  // namespace mqb::config::mq_bridge
