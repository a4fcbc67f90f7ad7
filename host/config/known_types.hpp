// known_types: what the names of endpoints, middlewares, handlers and stores in route files stand for in this process.
#pragma once

#include "core/handlers/handler_factory.hpp"
#include "core/registry.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace mqb::config {

struct schema;

// The result of looking up a format plugin.
struct known_format {
    std::string problem;      // why it cannot be used; the members below is_missing are then unset
    bool is_missing = false;  // no plugin offers it
    std::shared_ptr<const schema> options;
    std::uint32_t sides = 0;
    bool compresses = false;
    bool is_appendable = false;
    std::function<core::result<void>(const std::string& options, const std::string& compression, std::uint32_t side)> check;
};

// Filled before files are checked; outlives the routes.
struct known_types {
    core::CustomEndpointFactory endpoints;
    core::CustomMiddlewareFactory middlewares;
    core::CustomHandlerFactory handlers;
    core::CustomStoreFactory stores;
    // Offered by something that cannot be used: the routes that need it fail, the others run.
    std::map<std::string, std::string> broken_endpoints;  // name, why
    std::map<std::string, std::string> broken_middlewares;
    std::map<std::string, std::string> broken_handlers;
    std::map<std::string, std::string> broken_stores;
    // Offered by nothing: an error of the file.
    std::map<std::string, std::string> missing_endpoints;  // name, where was looked and near matches
    std::map<std::string, std::string> missing_middlewares;
    std::map<std::string, std::string> missing_handlers;
    std::map<std::string, std::string> missing_stores;
    std::map<std::string, known_format> formats;
};

// Names that something is to be found for.
struct type_names {
    std::set<std::string> endpoints;
    std::set<std::string> middlewares;
    std::set<std::string> handlers;
    std::set<std::string> stores = {};
    std::set<std::string> formats = {};
    [[nodiscard]] bool empty() const noexcept {
        return endpoints.empty() && middlewares.empty() && handlers.empty() && stores.empty() && formats.empty();
    }
};

}  // namespace mqb::config
