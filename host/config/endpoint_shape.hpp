// endpoint_shape: what an endpoint in a route file says, before its plugin is known.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <string>
#include <vector>

namespace mqb::config {

struct schema;

// The keys beside the type of a step. Each is null at its default.
struct written_step_keys {
    node_ptr name, when, on_error;

    [[nodiscard]] bool passes_failures() const noexcept { return on_error && on_error->text == "pass"; }
};

// One key that names a type, and the configuration of that type.
struct typed_config {
    std::string type;        // empty: an error was told
    position at;             // of the key
    node_ptr config;         // null: nothing was said
    std::string path;        // in the file: "orders.input.file"
    std::string place = {};  // of a middleware, as its list is written: "orders.input.steps[0]"

    // Set by the resolver, which also replaces `config`.
    std::shared_ptr<const schema> options = {};
    std::uint32_t side = 3;
    bool is_refused = false;                  // an error was reported
    std::string rule_fault = {};              // to report if the configuration is valid
    std::vector<finding> rule_warnings = {};  // likewise
    std::vector<std::string> facts = {};      // its own part of the route's facts

    written_step_keys keys = {};
};

struct endpoint_shape {
    typed_config what;
    std::vector<typed_config> middlewares;
    std::string path;               // in the file: "orders.input"
    std::string referrer = {};      // who refers to it: "routes.yaml:3:12: orders.input.ref"; empty: it stands where it is used
    bool is_empty = false;          // nothing was said, which is the endpoint "null"
    bool has_to_be_said = false;    // set by who reads it: to discard by being empty would be a mistake here
    bool is_omitted = false;        // empty, and not spelled out as `null`
    node_ptr further_options = {};  // the map of the keys beside `ref`; null: there are none
};

// Reads the `steps` list of the endpoint or route at `owner`. A message passes the result from last to first.
[[nodiscard]] std::vector<typed_config> read_middlewares(const entry& list, const std::string& owner, findings& to);

// Reads the value of `input` or `output`. `key_at` is the place of that key.
[[nodiscard]] endpoint_shape read_endpoint(const node& value, position key_at, std::string path, findings& to);

}  // namespace mqb::config
