// How a component appears in route files: its rules, its examples, and the common names of a released plugin
// (docs/extend/plugin-surface.md).
#pragma once

#include "core/expressions/program.hpp"
#include "host/config/schema.hpp"

#include <boost/json/object.hpp>

namespace mqb::config {

using optional_expression = std::optional<core::expressions::program>;

// Another way to write an option, for name_adapter.hpp.
struct common_name {
    std::string name;
    std::string option;  // with dots between levels; empty: only rules read the name
    std::uint32_t sides = 3;
    bool replaces = false;                                         // a route file may not use the option's own name, or its own values
    std::int64_t unit_ms = 0;                                      // of a duration: the unit in which the option counts
    bool joins_list = false;                                       // a list becomes its items with commas between them
    std::vector<std::pair<std::string, std::string>> values = {};  // common value, own value
    optional_expression to_own = {};                               // of `value`
    optional_expression from_own = {};                             // null: the own value has another name
    std::vector<std::string> conflicts = {};
    std::string description = {};
    std::string hint = {};                            // ends the error for a replaced name
    std::shared_ptr<const schema> value_schema = {};  // replaces the option's schema for this name
};

struct surface_rule {
    enum class action : std::uint8_t { set_default, ask, error, warning, fact, position };

    action what = action::set_default;
    std::uint32_t sides = 3;
    std::string option;
    std::string text;         // the message, or the name of the fact
    std::string description;  // for `describe`: a sentence that says when the rule applies
    optional_expression condition;
    boost::json::value value;        // of a constant default
    optional_expression expression;  // of a computed default or a position
    bool replaces_null = false;      // a default that applies even if the file spells out null
    bool needs_route_name = false;
    bool is_about_replicas = false;    // it reads route.replicated
    bool reads_route = false;          // needs the facts of the whole route
    std::vector<std::string> sources;  // the top-level names that its expressions read
};

struct surface_example {
    std::uint32_t sides = 3;
    std::vector<std::string> types;  // empty: every name of the component
    boost::json::value options;
};

// Of an option that takes patterns.
struct wildcard_syntax {
    std::string option;
    char separator = '.';
    std::string level;  // matches one level
    std::string rest;   // matches all further levels
};

struct surface {
    std::vector<common_name> names;

    // The rest exists only at the top of a schema.
    bool is_declared = false;  // the schema has x-mqb-surface
    std::string summary;
    std::string shorthand;  // the option that a scalar in place of the map stands for
    std::vector<std::string> common;
    std::vector<surface_example> examples;
    std::vector<surface_rule> rules;
    std::vector<wildcard_syntax> wildcards;
    optional_expression link;  // what the search for cycles needs besides the address

    [[nodiscard]] const common_name* find(std::string_view name, std::uint32_t side) const noexcept;
};

// `keywords` is the JSON of `options`. Null if there is nothing to say. Throws std::exception for a malformed x-mqb-surface.
[[nodiscard]] std::shared_ptr<const surface> read_surface(const boost::json::object& keywords, const schema& options);

// Null if the schema has no property with this dotted name.
[[nodiscard]] const property* find_dotted(const schema& options, std::string_view name) noexcept;

}  // namespace mqb::config
