#include "host/tools/copy/copy_plan.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/document.hpp"
#include "host/config/dotenv.hpp"
#include "host/config/mq_bridge/expressions.hpp"
#include "host/config/near_match.hpp"
#include "host/config/surface/option_forms.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/shown_options.hpp"
#include "host/config/variables.hpp"
#include "host/server/plans/memory_budget.hpp"
#include "host/tools/copy/copy_files.hpp"
#include "host/tools/copy/copy_schema.hpp"
#include "host/tools/copy/mq_bridge_ends.hpp"
#include "host/tools/copy/uri_reader.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace mqb::host {

namespace {

using config::node;
using config::node_ptr;
using config::shape;

constexpr const char* name = "copy";

// The search for plugins does not know these.
std::string built_in_hint(const std::string& type, bool is_middleware, const config::known_types& types) {
    return config::did_you_mean(type, is_middleware ? types.middlewares.names() : types.endpoints.names());
}

// Opens what a name needs, and answers its schema.
core::result<std::shared_ptr<const config::schema>> schema_of(const std::string& type, bool is_middleware,
                                                              loading::plugin_catalogue& catalogue, config::known_types& types) {
    config::type_names wanted;
    (is_middleware ? wanted.middlewares : wanted.endpoints).insert(type);
    look_up(wanted, catalogue, types);
    std::string_view text;
    if (const auto endpoint = types.endpoints.find(type); endpoint && !is_middleware) {
        text = endpoint->schema();
    } else if (const auto middleware = types.middlewares.find(type); middleware && is_middleware) {
        text = middleware->schema();
    } else {
        for (const auto* reasons : {is_middleware ? &types.missing_middlewares : &types.missing_endpoints,
                                    is_middleware ? &types.broken_middlewares : &types.broken_endpoints})
            if (const auto why = reasons->find(type); why != reasons->end())
                return core::failure{core::status::bad_config, why->second.text + built_in_hint(type, is_middleware, types)};
        return core::failure{core::status::bad_config, "no plugin provides \"" + type + '"'};
    }
    auto out = config::read_schema(text);
    if (!out) return core::failure{core::status::bad_config, '"' + type + "\": " + out.error().text};
    return out;
}

// A key of the route that an option gives.
void add_scalar(const char* option, const char* key, const std::string& text, node& to, config::findings& found) {
    const config::position at{0, 0, found.source(option)};
    auto value = std::make_shared<node>();
    value->what = shape::scalar;
    value->at = at;
    value->text = text;
    to.entries.push_back({key, at, std::move(value)});
}

void add_number(const char* option, const char* key, const std::optional<std::uint32_t>& number, node& to, config::findings& found) {
    if (number) add_scalar(option, key, std::to_string(*number), to, found);
}

// The text as one that says the same where variables are resolved.
std::string without_variables(const std::string& text) {
    std::string out;
    for (const char c : text) out.append(c == '$' ? 2 : 1, c);
    return out;
}

enum class step_place { first, last };

node_ptr with_filter(const node& source, const std::string& expression, step_place place, config::findings& found) {
    const config::position at{0, 0, found.source("--filter")};
    const auto made = [&](shape what) {
        auto out = std::make_shared<node>();
        out->what = what;
        out->at = at;
        return out;
    };
    const auto text = made(shape::scalar);
    text->text = expression;
    text->is_quoted = true;
    const auto filter = made(shape::map);
    filter->entries.push_back({"filter", at, text});
    const auto steps = made(shape::list);
    if (source.entries.size() > 1) steps->items = source.entries.back().value->items;
    steps->items.insert(place == step_place::first ? steps->items.begin() : steps->items.end(), filter);
    auto out = std::make_shared<node>(source);
    out->entries.resize(1);
    out->entries.push_back({"steps", at, steps});
    return out;
}

// For the command's own decisions. The planner translates the names again, and reports their errors.
node with_own_names(node endpoint, const config::schema& options, core::side side, loading::plugin_catalogue& catalogue) {
    config::findings ignored;
    config::entry& written = endpoint.entries.front();
    const auto is_plugin_format = [&](const std::string& format) { return catalogue.find_format(format).has_value(); };
    written.value =
        config::normalised_options(written.value, options, {endpoint.at, "", side}, ignored, {written.key, {}, is_plugin_format});
    return endpoint;
}

// The options that the command has added to `end` come from the plugin's tables, which have its own names.
node_ptr with_common_names(const copy_end& end, const node_ptr& endpoint, core::side side) {
    auto options = std::make_shared<node>(*endpoint->entries.front().value);
    for (config::entry& option : options->entries)
        if (!end.endpoint->entries.front().value->find(option.key)) config::use_common_name(option, *end.options, side);
    auto respelled = std::make_shared<node>(*endpoint);
    respelled->entries.front().value = options;
    return respelled;
}

// The endpoint decides about its built-in formats.
bool may_append(const copy_end& target, const config::known_types& types) {
    const auto plugin = types.formats.find(target.format.selected);
    return plugin == types.formats.end() || !plugin->second.problem.empty() || plugin->second.is_appendable;
}

node_ptr plan_target(const copy_end& from, const copy_end& to, loading::plugin_catalogue& catalogue, config::findings& found) {
    const node_ptr target = with_common_names(to, with_inferred_options(to, from, true), core::publisher_side);
    std::set<std::string> warnings;
    const std::string state = inherited_state(from, to, catalogue, warnings);
    for (const std::string& warning : warnings) found.warning(target->at, "", warning);
    return state.empty() ? target : with_option_default(target, "format_options.initial_state", without_variables(state));
}

// Between files, batches that fit the processor's cache are faster, unless each batch costs a sync, a checkpoint or a file.
bool prefers_small_batches(const node& source, const node& target) {
    const auto is_plain_file = [](const node& endpoint) {
        const auto is_unset = [&](const char* option) {
            const std::string value = file_option(endpoint, option);
            return value.empty() || value == "false";
        };
        return !is_unset("path") && endpoint.entries.size() == 1 &&
               std::ranges::all_of(std::array{"fsync", "group_id", "group", "resume", "delete", "name_by", "idempotency"}, is_unset);
    };
    return is_plain_file(source) && is_plain_file(target);
}

bool has_filter(const core::endpoint_definition& endpoint) {
    return std::ranges::contains(endpoint.middlewares, "filter", &core::middleware_definition::type);
}

bool destroys_unmatched(const config::planned_route& route) {
    return route.removes_messages && (has_filter(route.definition.input) || has_filter(route.definition.output));
}

class copy_planner {
public:
    explicit copy_planner(const copy_options& options) : options_(options), catalogue_(open_catalogue(options.plugins)) {
        config::read_dotenv_file(".env", variables_, plan_.found);
        add_built_in(plan_.types);
    }

    planned_copy plan() && {
        if (options_.is_of_mq_bridge)
            plan_translated();
        else
            plan_transfer();
        return std::move(plan_);
    }

private:
    void plan_translated() {
        auto ends = translate_ends(options_, schemas(), variables_, plan_.found, plan_.secrets);
        plan_.warnings = catalogue_.warnings();
        if (!ends) return;
        if (options_.filter) {
            const node_ptr condition =
                config::mq_bridge::with_text_rules(config::scalar_node(*options_.filter, {}), core::expressions::purpose::filter);
            ends->source = with_filter(*ends->source, condition->text, step_place::first, plan_.found);
        }
        plan_route(ends->source, ends->target, options_.drain || options_.wait);
    }

    void plan_transfer() {
        std::optional<copy_end> from = read_end(options_.source, core::consumer_side);
        const std::optional<copy_end> to = read_end(options_.target, core::publisher_side);
        plan_.warnings = catalogue_.warnings();
        if (!from || !to) return;
        if (options_.wait) from->format.has_must_exist = false;  // the source may still appear
        node_ptr source = expanded(with_common_names(*from, with_inferred_options(*from, *to, false), core::consumer_side), "input");
        const node_ptr target = expanded(plan_target(*from, *to, catalogue_, plan_.found), "output");
        if (options_.filter) source = with_filter(*source, *options_.filter, step_place::last, plan_.found);

        const node input = with_own_names(*source, *from->options, core::consumer_side, catalogue_);
        const bool follows = options_.wait || file_option(input, "mode") == "subscribe";
        plan_.converts_files = (from->argument.path || from->format.is_file_name) && !follows;
        if (!plan_route(source, target, options_.drain || plan_.converts_files)) return;
        if (!options_.discards_unmatched && std::ranges::any_of(plan_.routes, destroys_unmatched))
            plan_.found.error(
                source->at, "",
                "reading removes each message from this source, so the filter would destroy those that do not match. "
                "To look for messages, use `mqbridge peek SOURCE --when EXPRESSION`. To delete the others, add --discard-unmatched");
        if (std::string why = source_problem(from->argument); !why.empty() && !follows) plan_.found.error(source->at, "", std::move(why));
        const std::string path = file_option(input, "path");
        for (const std::string& pattern : from->format.is_plugin() ? patterns_by_depth(path) : std::vector{path})
            if (std::string why = target_problem(to->argument, pattern, options_.append, may_append(*to, plan_.types)); !why.empty())
                return plan_.found.error(target->at, "", std::move(why));
    }

    schema_source schemas() {
        return [this](const std::string& type, bool is_middleware) { return schema_of(type, is_middleware, catalogue_, plan_.types); };
    }

    node_ptr expanded(const node_ptr& endpoint, std::string_view path) {
        return config::expand_variables(endpoint, path, variables_, plan_.found, plan_.secrets);
    }

    // Nothing after an error.
    std::optional<copy_end> read_end(const std::string& text, core::side side) {
        const copy_argument argument = read_copy_argument(text);
        const char* const label = side == core::publisher_side ? "TARGET" : "SOURCE";
        const node_ptr endpoint = uri_reader{schemas(), plan_.found}.read(argument.uri, label, side);
        if (!endpoint) return std::nullopt;
        const auto options = schemas()(endpoint->entries.front().key, false);
        const auto format = infer_format(argument, with_own_names(*endpoint, **options, side, catalogue_), **options, catalogue_);
        if (format) return copy_end{argument, endpoint, *format, *options};
        plan_.found.error(endpoint->at, "", format.error().text);
        return std::nullopt;
    }

    node route_tree(const node_ptr& source, const node_ptr& target) {
        node root;
        root.what = shape::map;
        root.entries = {{"input", source->at, source}, {"output", target->at, target}};
        add_number("--concurrency", "concurrency", options_.concurrency, root, plan_.found);
        add_number("--batch-size", "batch_size", options_.batch_size, root, plan_.found);
        if (!options_.batch_size && prefers_small_batches(*source, *target))
            add_number("TARGET", "batch_bytes", 1U << 20, root, plan_.found);
        if (const auto limit = variables_.find("MQB__MEMORY_LIMIT"); limit != variables_.end() && !limit->second.empty())
            add_scalar(limit->first.c_str(), "memory_limit", limit->second, root, plan_.found);
        return root;
    }

    // The variables of the endpoints are expanded. False after an error.
    bool plan_route(const node_ptr& source, const node_ptr& target, bool drains) {
        const node root = route_tree(source, target);
        config::route_set set;
        plan_.found.in_file(options_.command());
        set.files.push_back(config::read_route_tree(options_.command(), root, "", set.names, plan_.found, plan_.secrets));
        for (config::route_shape& route : set.files.front().routes) {
            route.definition.name = name;
            route.is_named = false;
            route.is_copy = true;
            route.keeps_unmatched = !options_.is_of_mq_bridge && !options_.discards_unmatched;
            route.definition.drain = drains;
        }
        for (auto unknown = set.unknown_names(plan_.types); !unknown.empty(); unknown = set.unknown_names(plan_.types))
            look_up(unknown, catalogue_, plan_.types);
        plan_.routes = config::plan_routes(set, plan_.types, plan_.found, plan_.secrets);
        share_memory(set, plan_.types, plan_.routes, plan_.found);
        if (plan_.found.has_errors()) return false;
        for (const config::planned_route& route : plan_.routes) {
            const std::string option = core::final_commit_option(route.definition.output, plan_.types.endpoints);
            if (!option.empty() && options_.limit != 0)
                plan_.found.error(target->at, "", option + ": needs the whole source; remove --limit");
        }
        return true;
    }

    const copy_options& options_;
    config::environment variables_ = config::process_environment();
    loading::plugin_catalogue catalogue_;
    planned_copy plan_;
};

}  // namespace

planned_copy plan_copy(const copy_options& options) { return copy_planner{options}.plan(); }

bool is_to_standard_output(const core::endpoint_definition& target) {
    return target.config.find("\"/dev/stdout\"") != std::string::npos ||
           std::ranges::any_of(target.nested, [](const core::nested_definition& one) { return is_to_standard_output(one.endpoint); });
}

}  // namespace mqb::host
