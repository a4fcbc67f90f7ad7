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
    std::string problem;         // why it cannot be used; the members below names_package are then unset
    bool is_missing = false;     // no plugin offers it
    bool names_package = false;  // `problem` says what to install
    std::shared_ptr<const schema> options;
    std::uint32_t sides = 0;
    bool compresses = false;
    bool is_appendable = false;
    std::function<core::result<void>(const std::string& options, const std::string& compression, std::uint32_t side)> check;
};

// Why a type cannot be used. For a missing one, the text says where the host has looked.
struct type_problem {
    std::string text;
    bool suggests_name = false;  // the text has a near match among the plugins
};
using type_problems = std::map<std::string, type_problem>;  // by the name of the type

// Filled before files are checked; outlives the routes.
struct known_types {
    core::CustomEndpointFactory endpoints;
    core::CustomMiddlewareFactory middlewares;
    core::CustomHandlerFactory handlers;
    core::CustomStoreFactory stores;
    // Offered by something that cannot be used: the routes that need it fail, the others run.
    type_problems broken_endpoints;
    type_problems broken_middlewares;
    type_problems broken_handlers;
    type_problems broken_stores;
    // Offered by nothing: an error of the file.
    type_problems missing_endpoints;
    type_problems missing_middlewares;
    type_problems missing_handlers;
    type_problems missing_stores;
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
