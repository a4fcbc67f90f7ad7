// route_file: the routes and settings of one file, before its plugins are known.
#pragma once

#include "core/route.hpp"
#include "host/config/endpoint_shape.hpp"
#include "host/config/references.hpp"
#include "host/config/route_options.hpp"

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace mqb::config {

// The setting `replicas`.
struct replica_setting {
    std::uint32_t count = 0;  // 0: not declared
    bool only_warns = false;
    std::optional<std::vector<std::string>> permanent_paths = {};  // each ends with a slash; unset: every path is permanent
};

struct route_shape {
    core::route_definition definition;  // without its endpoints
    route_options options;
    endpoint_shape input;
    endpoint_shape output;
    std::optional<endpoint_shape> dead_letters;
    position at;                  // of its name
    std::string path;             // "routes.orders", or empty for a lone route
    bool states_edition = false;  // its file has `edition: 2`
    bool is_named = true;
    bool is_copy = false;          // of the command `transfer`
    bool keeps_unmatched = false;  // its filter must not destroy the messages that do not match
    bool is_publisher = false;     // an application sends to its output and gets the responses; the input is a placeholder
    replica_setting replicas = {};

    // Several hosts run it at the same time.
    [[nodiscard]] bool is_replicated() const noexcept { return replicas.count > 1 && options.enabled && !options.exclusive; }
    // Of a forwarder: the route that writes its input, and what the input of that route says about the messages.
    std::string feeder = {};
    std::set<std::string> input_facts = {};
};

// A setting that is validated later, against the schema of a plugin.
struct service_setting {
    node_ptr value;  // null: not set
    place where;
};

// The keys beside the routes.
struct settings {
    std::vector<std::string> plugins;  // files, as with --plugin
    std::string state_dir;
    std::string log_level;
    std::string log_format;
    service_setting admin = {}, metrics_addr = {}, coordinator = {}, journal = {}, otel = {}, state = {};
    service_setting memory_limit = {};  // a valid size, "auto" or "none"
    service_setting replicas = {};      // validated by declare_replicas
    std::optional<bool> is_state_dir_permanent = {};
    service_setting required_plugins = {};  // of one file; validated by check_required_plugins
};

struct route_file {
    std::string name;
    settings set;
    std::vector<route_shape> routes;
    bool is_translated = false;       // it was read in the dialect of mq-bridge
    std::string dialect_reason = {};  // why, as a clause that can follow "because"
    node_ptr unmarked_tree = {};      // of a file that shows no sign of either language
};

// Tells every error that needs no plugin. Names under `endpoints` go to `names`.
[[nodiscard]] route_file read_route_tree(std::string name, const node& root, const std::string& path, references& names, findings& to,
                                         std::vector<std::string>& secrets);

}  // namespace mqb::config
