#include "host/config/shared_copies.hpp"

#include "core/captured_change.hpp"
#include "core/middlewares/changes/change_rules.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/option_text.hpp"
#include "host/config/shared_positions.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

// One way from a route's input to an output.
struct writer {
    std::vector<const core::endpoint_definition*> outputs;  // from the outermost one to the leaf
    std::vector<core::middleware_definition*> filters;

    [[nodiscard]] const core::endpoint_definition& leaf() const { return *outputs.back(); }
};

// Empty unless the endpoint names one fixed table.
std::string table_of(const core::endpoint_definition& endpoint) {
    for (const char* const option : {"table", "collection", "index"})
        if (const std::string name = option_text(endpoint.config, option); !name.empty()) return name.contains("${") ? "" : name;
    return {};
}

void add_filters(core::endpoint_definition& endpoint, writer& way) {
    for (core::middleware_definition& step : endpoint.middlewares)
        if (step.type == "filter") way.filters.push_back(&step);
}

void add_writers(core::endpoint_definition& output, writer way, std::vector<writer>& writers) {
    way.outputs.push_back(&output);
    add_filters(output, way);
    if (output.type == "fanout" || output.type == "switch") {
        for (core::nested_definition& branch : output.nested) add_writers(branch.endpoint, way, writers);
    } else if (!table_of(output).empty()) {
        writers.push_back(std::move(way));
    }
}

std::vector<writer> writers_of(core::route_definition& route) {
    writer way;
    add_filters(route.input, way);
    std::vector<writer> writers;
    add_writers(route.output, std::move(way), writers);
    return writers;
}

// A `switch` gives each message to only one of its branches.
bool are_rivals(const writer& one, const writer& other) {
    if (&one.leaf() == &other.leaf() || table_of(one.leaf()) != table_of(other.leaf())) return false;
    if (database_of(one.leaf()) != database_of(other.leaf())) return false;
    const auto fork = std::ranges::mismatch(one.outputs, other.outputs).in1;
    return fork == one.outputs.begin() || (*std::prev(fork))->type == "fanout";
}

std::string condition_of(const core::middleware_definition& filter) {
    const boost::json::value options = core::lenient::parse(filter.config);
    return options.is_string() ? std::string{options.get_string()} : core::lenient::text(options, "expression");
}

// Without the option, the output takes the source's key, of which only the usual names can be assumed.
bool is_key_of(const core::endpoint_definition& output, const std::string& field) {
    const std::string name = field.substr(field.rfind('.') + 1);
    const boost::json::value options = core::lenient::parse(output.config);
    const boost::json::value& key = core::lenient::member(options, "key");
    if (key.is_null()) return name == "id" || name == "_id";
    const std::string text = boost::json::serialize(key);
    return text.contains('"' + name + '"') || text.contains(':' + name + '}');
}

// A filter deletes no row that its key or its metadata excludes, so such a condition can divide a table.
bool has_own_share(const writer& way) {
    return std::ranges::any_of(way.filters, [&](const core::middleware_definition* filter) {
        const auto condition = core::expressions::compile(condition_of(*filter), core::expressions::purpose::filter);
        const auto is_origin = [](const std::string& key) { return !std::ranges::contains(core::operation_keys, key); };
        const auto is_key = [&](const std::string& field) { return is_key_of(way.leaf(), field); };
        return condition &&
               (std::ranges::any_of(condition->metadata_keys(), is_origin) || std::ranges::any_of(condition->payload_paths(), is_key));
    });
}

bool may_delete_rows_of_others(const writer& way) {
    const auto reads_changes = [](const core::middleware_definition* filter) { return filter->config.contains(core::change_format_key); };
    return std::ranges::any_of(way.filters, reads_changes) && !has_own_share(way);
}

// Equal for the ways from one database to one table.
std::string copy_key(const core::endpoint_definition& input, const writer& way) {
    return input.type + '\n' + database_of(input) + '\n' + database_of(way.leaf()) + '\n' + table_of(way.leaf());
}

// True if a filter that it marks is behind a capture.
bool mark_filters(const writer& way, const writer& rival) {
    bool is_certain = false;
    for (core::middleware_definition* filter : way.filters) {
        boost::json::value options = core::lenient::parse(filter->config);
        if (core::lenient::member(options, core::change_format_key).is_null()) continue;
        const auto agrees = [&](const core::middleware_definition* other) { return condition_of(*other) == condition_of(*filter); };
        if (std::ranges::any_of(rival.filters, agrees) || has_own_share(way)) continue;
        boost::json::object& plan = options.as_object()[core::change_format_key].as_object();
        plan["shares_table"] = true;
        is_certain = is_certain || plan.contains("follows_capture");
        filter->config = boost::json::serialize(options);
    }
    return is_certain;
}

// An input that selects its rows itself also turns the updates of the others into deletes.
bool has_rival_query(const core::endpoint_definition& input, const core::endpoint_definition& other) {
    if (core::lenient::member(core::lenient::parse(input.config), "deletes_unmatched") != true) return false;
    const std::string query = option_text(input.config, "receive_query");
    return table_of(input) == table_of(other) && query != option_text(other.config, "receive_query") && !query.contains(R"("_id)");
}

}  // namespace

std::string database_of(const core::endpoint_definition& endpoint) {
    const std::string url = without_credentials(option_text(endpoint.config, "url"));
    return url.substr(0, url.find('?')) + ' ' + option_text(endpoint.config, "database");
}

shared_copy_guard::shared_copy_guard(std::vector<planned_route>& routes) {
    for (planned_route& route : routes) {
        if (!route.is_enabled) continue;
        for (const writer& way : writers_of(route.definition)) {
            std::vector<planned_route*>& others = routes_by_copy_[copy_key(route.definition.input, way)];
            if (others.empty() || others.back() != &route) others.push_back(&route);
        }
    }
}

void shared_copy_guard::guard(planned_route& route, const route_shape& shape, findings& found) const {
    if (!route.is_enabled) return;
    const core::endpoint_definition& input = route.definition.input;
    for (const writer& way : writers_of(route.definition)) {
        if (option_text(way.leaf().config, "on_delete") == "ignore") continue;
        if (!may_delete_rows_of_others(way) && !input.config.contains("deletes_unmatched")) continue;
        for (planned_route* const sharer : routes_by_copy_.at(copy_key(input, way))) {
            planned_route& other = *sharer;
            const core::endpoint_definition& other_input = other.definition.input;
            for (const writer& rival : writers_of(other.definition)) {
                if (!are_rivals(way, rival) || !(mark_filters(way, rival) || has_rival_query(input, other_input))) continue;
                std::string text = "would delete the rows that ";
                text += &other == &route ? "another branch" : "the route " + other.definition.name;
                text += " keeps in ";
                text += table_of(way.leaf());
                text += ", because an update that does not match becomes a delete. ";
                text += core::shared_table_remedy;
                found.error(shape.output.what.at, shape.output.path, std::move(text));
                return;
            }
        }
    }
}

}  // namespace mqb::config
