// The whole API for applications that embed mqbridge, in one namespace. docs/extend/embedding.md is its guide.
#pragma once

#include "core/handlers/typed_handlers.hpp"
#include "core/route/losses.hpp"
#include "embedding/bridge.hpp"
#include "embedding/simple_endpoint.hpp"

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include <utility>
#include <vector>

namespace mqbridge {

// Bridges and routes
using mqb::core::failure;
using mqb::core::log_level;
using mqb::core::losses_of;
using mqb::core::result;
using mqb::core::route_snapshot;
using mqb::core::route_state;
using mqb::core::status;
using mqb::embedding::bridge;
using mqb::embedding::bridge_options;
using mqb::embedding::deployment;
using mqb::embedding::endpoint;
using mqb::embedding::middleware;
using mqb::embedding::option_map;
using mqb::embedding::plugin_search;
using mqb::embedding::route;

// Messages, and endpoints without a route
using mqb::core::became;
using mqb::core::disposition;
using mqb::core::from_json;
using mqb::core::json_mistake;
using mqb::core::send_result;
using mqb::core::to_json;
using mqb::embedding::consumer;
using mqb::embedding::message;
using mqb::embedding::open_options;
using mqb::embedding::publisher;
using mqb::embedding::received_batch;
using mqb::embedding::sent;
using mqb::embedding::verdict;

// Handlers
using mqb::core::batch_handler;
using mqb::core::blocking;
using mqb::core::command_handler;
using mqb::core::event_handler;
using mqb::core::handled;
using mqb::core::handled_list;
using mqb::core::handler_options;
using mqb::core::message_view;
using mqb::core::typed_handlers;

// Endpoints of the application
using mqb::embedding::received_many;
using mqb::embedding::received_one;
using mqb::embedding::simple_endpoint;
using mqb::embedding::simple_functions;

// The result of a handler that publishes any number of messages.
[[nodiscard]] inline handled publish(const std::vector<message>& messages) {
    std::vector<mqb::core::owned_message> published;
    published.reserve(messages.size());
    for (const message& one : messages) published.emplace_back(one.raw());
    return {std::move(published)};
}

}  // namespace mqbridge
