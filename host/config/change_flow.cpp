#include "host/config/change_flow.hpp"

#include "core/captured_change.hpp"
#include "core/expressions/program.hpp"
#include "core/middlewares/changes/change_rules.hpp"
#include "core/schema/component_description.hpp"
#include "core/schema/component_traits.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/surface.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <format>
#include <ranges>

namespace mqb::config {

namespace {

// The operation keys that no component before some place reads or removes. One that does has chosen what a delete means.
struct unhandled_keys {
    std::vector<std::string> possible;  // a message may have them
    std::vector<std::string> certain;   // those of them that the route's input sets
    bool may_arrive = true;             // false while the messages come straight from an input that reads only payloads
    bool has_events = false;            // the input sends changes as events, and no component has tested their operation

    void remove_if(const auto& is_handled) {
        std::erase_if(possible, is_handled);
        std::erase_if(certain, is_handled);
    }
};

// Stands for a format where a step removes the operation, so that a delete would be written as a row.
constexpr std::string_view lost_format = "lost";

bool removes(const core::middleware_definition& step, std::string_view key) {
    if (step.type != "metadata") return false;
    return std::ranges::any_of(core::lenient::texts(core::lenient::parse(step.config), "remove"), [key](std::string_view pattern) {
        return pattern.ends_with('*') ? key.starts_with(pattern.substr(0, pattern.size() - 1)) : key == pattern;
    });
}

// A handler and `$meta` see all entries.
bool handles(const core::middleware_definition& step, std::string_view key) {
    const bool is_handler = step.made_by != nullptr;
    return is_handler || step.config.contains(key) || step.config.contains("$meta") || step.when.contains(key) || removes(step, key);
}

// The options of a `switch` include those of its branches, which are followed one by one.
bool handles(const core::endpoint_definition& output, std::string_view key) {
    if (output.nested.empty()) return output.config.contains(key);
    const boost::json::value options = core::lenient::parse(output.config);
    const auto tests_it = [key](const boost::json::value& branch) { return core::lenient::text(branch, "if").contains(key); };
    return core::lenient::text(options, "metadata_key") == key || std::ranges::any_of(core::lenient::items(options, "when"), tests_it);
}

std::string without_deletes(const std::string& key) { return "meta[\"" + key + R"("] not in ["delete", "truncate"])"; }

// The configuration in the form of a map. A filter can also be just its expression.
boost::json::object filter_options(const core::middleware_definition& filter) {
    boost::json::value options = core::lenient::parse(filter.config);
    return options.is_object() ? std::move(options.get_object()) : boost::json::object{{"expression", options}};
}

bool reads_fields(const boost::json::object& filter) {
    const auto condition = core::expressions::compile(core::lenient::text(filter, "expression"), core::expressions::purpose::filter);
    return condition && condition->needs_payload();
}

// The members of a change event that has its operation in the payload. A delete has no row.
struct event_form {
    std::string_view row;
    std::string_view old_row;
    std::string_view operation;
    std::string_view removals;  // the values of `operation` that remove rows
};

constexpr std::array event_forms = {
    event_form{.row = "after", .old_row = "before", .operation = "op", .removals = R"(["d", "t"])"},
    event_form{.row = "payload.after", .old_row = "payload.before", .operation = "payload.op", .removals = R"(["d", "t"])"},
    event_form{.row = "fullDocument", .old_row = "fullDocumentBeforeChange", .operation = "operationType", .removals = R"(["delete"])"}};

bool reads_member(const core::expressions::program& condition, std::string_view member) {
    return std::ranges::any_of(condition.payload_paths(), [member](std::string_view path) {
        return path.starts_with(member) && (path.size() == member.size() || path[member.size()] == '.' || path[member.size()] == '[');
    });
}

bool provides_for_deletes(std::string_view source) {
    const auto condition = core::expressions::compile(source, core::expressions::purpose::filter);
    if (!condition) return false;
    const auto is_tested = [&](const event_form& form) {
        return reads_member(*condition, form.operation) || reads_member(*condition, form.old_row);
    };
    return std::ranges::any_of(event_forms, is_tested) || source.contains("$tombstone") ||
           std::ranges::any_of(core::operation_keys, [source](std::string_view key) { return source.contains(key); });
}

bool provides_for_deletes(const core::middleware_definition& step) {
    return provides_for_deletes(step.when) ||
           (step.type == "filter" && provides_for_deletes(core::lenient::text(filter_options(step), "expression")));
}

bool provides_for_deletes(const core::endpoint_definition& output) {
    const boost::json::value options = core::lenient::parse(output.config);
    const auto tests_it = [](const boost::json::value& branch) { return provides_for_deletes(core::lenient::text(branch, "if")); };
    return std::ranges::contains(core::operation_keys, core::lenient::text(options, "metadata_key")) ||
           std::ranges::any_of(core::lenient::items(options, "when"), tests_it);
}

// Null unless the filter reads the row of a change event.
const event_form* event_form_of(const boost::json::object& filter) {
    const auto condition = core::expressions::compile(core::lenient::text(filter, "expression"), core::expressions::purpose::filter);
    if (!condition) return nullptr;
    const auto* const found = std::ranges::find_if(event_forms, [&](const event_form& form) { return reads_member(*condition, form.row); });
    return found == event_forms.end() ? nullptr : found;
}

class change_flow {
public:
    change_flow(const planned_ends& ends, const known_types& types, findings& to) : ends_(ends), types_(types), to_(to) {}

    void follow(core::route_definition& route, unhandled_keys keys) {
        keys.may_arrive = ends_.facts.input.contains("capture") || !has_link_without_metadata(route.input);
        own_keys_ = keys.certain.empty() ? keys.possible : keys.certain;
        follow_output(steps_of(route.input), route.output, std::move(keys));
    }

private:
    static std::vector<core::middleware_definition*> steps_of(core::endpoint_definition& endpoint) {
        std::vector<core::middleware_definition*> steps;
        for (core::middleware_definition& step : endpoint.middlewares | std::views::reverse) steps.push_back(&step);
        return steps;
    }

    [[nodiscard]] const typed_config* component_at(const std::string& path) const {
        const auto found = ends_.components.find(path);
        return found == ends_.components.end() ? nullptr : &found->second;
    }

    [[nodiscard]] bool has_fact(const std::string& path, std::string_view fact) const {
        const typed_config* const component = component_at(path);
        return component != nullptr && std::ranges::contains(component->facts, fact);
    }

    // Returns the format in which a step or an output from here on applies deletes. It is empty if none does.
    std::string follow_output(std::vector<core::middleware_definition*> steps, core::endpoint_definition& output, unhandled_keys keys) {
        steps.append_range(steps_of(output));
        std::vector<unhandled_keys> states;
        for (const core::middleware_definition* step : steps) {
            keys.remove_if([step](const std::string& key) { return handles(*step, key); });
            keys.has_events = keys.has_events && !provides_for_deletes(*step);
            states.push_back(keys);
            const core::component_traits traits = core::step_traits(*step, types_.middlewares);
            const bool may_replace_messages = !traits.keeps_payload && traits.in_comparison.empty();
            if (may_replace_messages) keys.certain.clear();
            keys.has_events = keys.has_events && !may_replace_messages;
            keys.may_arrive = keys.may_arrive || may_replace_messages;
        }
        std::string format = follow_endpoint(output, std::move(keys));
        for (const auto [step, state] : std::views::zip(steps, states) | std::views::reverse) {
            const bool removes_operation = std::ranges::any_of(own_keys_, [step](const std::string& key) { return removes(*step, key); });
            if (removes_operation && format != "debezium") format = lost_format;
            if (format.empty() && has_fact(step->path, "applies_deletes")) format = "row";
            if (step->type == "filter") plan_filter(*step, format, state);
        }
        return format;
    }

    std::string follow_endpoint(core::endpoint_definition& output, unhandled_keys keys) {
        keys.remove_if([&output](const std::string& key) { return handles(output, key); });
        keys.has_events = keys.has_events && !provides_for_deletes(output);
        if (has_fact(output.path, "applies_deletes"))
            return core::lenient::text(core::lenient::parse(output.config), "format") == "debezium" ? "debezium" : "row";
        if (is_buffer_of_copy(output)) return "row";

        std::string format;
        const bool has_branches = output.type == "fanout" || output.type == "switch";
        for (core::nested_definition& branch : output.nested) {
            if (!has_branches || branch.store) continue;
            const std::string own = follow_output({}, branch.endpoint, keys);
            if (format.empty() || own == lost_format) format = own;
        }
        if (writes_only_payload(output)) guard(output, keys);
        return format;
    }

    // The output behind a buffer is planned as a route of its own, but its facts count for this route too.
    [[nodiscard]] bool is_buffer_of_copy(const core::endpoint_definition& output) const {
        if (ends_.forwarded.empty() || !ends_.facts.output.contains("applies_deletes")) return false;
        return core::description_of(types_.endpoints.find(output.type)).traits.forwards.has_value();
    }

    [[nodiscard]] bool writes_only_payload(const core::endpoint_definition& output) const {
        return has_fact(output.path, "payload_only") || has_link_without_metadata(output);
    }

    [[nodiscard]] bool has_link_without_metadata(const core::endpoint_definition& endpoint) const {
        const typed_config* const component = component_at(endpoint.path);
        const surface* const declared = component && component->options ? component->options->appearance.get() : nullptr;
        if (declared == nullptr || !declared->link) return false;
        const auto link = evaluate_on(*declared->link, endpoint.config);
        return link && core::lenient::text(*link, "metadata") == "none";
    }

    // An output's own rule says how it can apply deletes.
    static std::string own_remedy(const typed_config& output) {
        for (const surface_rule& rule : output.options->appearance->rules)
            if (rule.text == "applies_deletes" && !rule.description.empty()) return rule.description + ' ';
        return {};
    }

    void guard(core::endpoint_definition& output, const unhandled_keys& keys) {
        if (keys.may_arrive) output.refused_deletes = keys.possible;
        const typed_config* const component = component_at(output.path);
        if (keys.certain.empty() || component == nullptr) return;
        to_.error(component->at, component->path,
                  "would write a captured delete like a row. " + own_remedy(*component) +
                      "To record each change with its operation, set format: debezium on the capture. To read the rows once, set "
                      "consume: snapshot there. To leave out deletes, add the step filter: " +
                      without_deletes(keys.certain.front()) + " (see docs/details/mirrors-in-detail.md#deletions)");
    }

    void plan_filter(core::middleware_definition& filter, const std::string& format, const unhandled_keys& keys) {
        boost::json::object options = filter_options(filter);
        if (!reads_fields(options)) return;
        if (!format.empty() && format != lost_format) {
            boost::json::object plan{{"format", format}};
            if (!keys.certain.empty()) plan["follows_capture"] = true;
            options[core::change_format_key] = std::move(plan);
            filter.config = boost::json::serialize(options);
            return;
        }
        if (!keys.certain.empty()) {
            refuse_filter(filter, "has only its key", without_deletes(keys.certain.front()) + " and …");
        } else if (const event_form* const form = keys.has_events ? event_form_of(options) : nullptr) {
            refuse_filter(
                filter, std::format("has no {}", form->row),
                std::format("$tombstone or {0} in {1} or … to pass deletes, or not $tombstone and {0} not in {1} and … to drop them",
                            form->operation, form->removals));
        }
    }

    void refuse_filter(const core::middleware_definition& filter, std::string_view obstacle, std::string_view example) {
        const typed_config* const component = component_at(filter.path);
        if (component == nullptr) return;
        to_.error(component->at, component->path,
                  std::format("cannot judge a captured delete, which {}, or tell a reader that a row has stopped matching. To keep a "
                              "filtered copy, move the filter to the route that writes the copy. Otherwise test the operation too, as in "
                              "{} (see docs/details/mirrors-in-detail.md#deletions)",
                              obstacle, example));
    }

    const planned_ends& ends_;
    const known_types& types_;
    findings& to_;
    std::vector<std::string> own_keys_;  // the operation keys of the route's capture, or all if it has none
};

}  // namespace

void plan_change_flow(const route_shape& route, core::route_definition& definition, const planned_ends& ends, const known_types& types,
                      findings& to) {
    // A transfer usually ends before its source deletes anything, so there only the delete itself fails.
    const bool may_refuse = !route.is_copy && definition.output.type != "null" && definition.output.type != "response";
    unhandled_keys keys;
    keys.has_events = may_refuse && ends.facts.input.contains("change_events");
    for (const std::string_view key : core::operation_keys) {
        keys.possible.emplace_back(key);
        if (may_refuse && ends.facts.input.contains(keys.possible.back())) keys.certain.emplace_back(key);
    }
    change_flow{ends, types, to}.follow(definition, std::move(keys));
}

}  // namespace mqb::config
