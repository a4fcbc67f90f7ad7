// Turns the options that a file gives a component into those that its plugin receives, with the defaults that depend on the route.
#pragma once

#include "host/config/known_types.hpp"
#include "host/config/route_file.hpp"
#include "host/config/surface/reader_position.hpp"

#include <set>

namespace mqb::config {

struct rule_context;

// What the rules of one component can know about the others.
struct route_facts {
    std::set<std::string> input;
    std::set<std::string> output;
    std::set<std::string> steps;  // their types
    bool reads_source = false;    // some option mentions the metadata mqb.src.…
    bool is_ordered = false;      // as written, or by default
    bool is_repeatable = true;    // a table can be sent through the route again, with its markers
};

// The place of an endpoint inside other components.
struct nesting {
    std::vector<std::string> within;      // each as TYPE.OPTION, such as "lookup.from", from the outermost
    std::vector<std::string> siblings;    // the keys of the map that holds the endpoint
    std::vector<std::string> steps = {};  // the types of the endpoint's own
};

class resolver {
public:
    resolver(const known_types& types, const references& names, findings& found) : types_(types), names_(names), found_(found) {}

    void collect_formats_in(type_names& wanted) { wanted_ = &wanted; }

    // Null for endpoints that no route refers to. The route outlives the calls for it.
    void start_route(const route_shape* route);
    // Resolves the endpoint and its steps, but not the endpoints inside them.
    void resolve(endpoint_shape& endpoint, core::side which, const nesting& place);
    void resolve(typed_config& component, std::string_view schema_text, core::side which, const nesting& place = {});

    [[nodiscard]] const route_facts& facts() const noexcept { return facts_; }
    [[nodiscard]] std::vector<reader_position> take_positions() { return std::exchange(positions_, {}); }

private:
    void survey(endpoint_shape endpoint, core::side which, std::set<std::string>& facts, std::vector<std::string> open);
    void survey_nested(const node& value, const schema& against, const std::function<void(const node&, const schema&)>& visit);
    void survey_step(typed_config step, core::side which);
    void expand_stream(typed_config& endpoint, core::side which, findings& found) const;
    [[nodiscard]] rule_context context_of(const typed_config& component, core::side which, const nesting& place) const;
    [[nodiscard]] bool is_plugin_format(const std::string& name) const;

    const known_types& types_;
    const references& names_;
    findings& found_;
    type_names* wanted_ = nullptr;

    // Of the current route.
    const route_shape* route_ = nullptr;
    route_facts facts_;
    std::size_t surveyed_ = 0;
    std::size_t nested_inputs_ = 0;
    std::vector<reader_position> positions_;
};

}  // namespace mqb::config
