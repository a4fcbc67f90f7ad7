#include "host/config/other_writers.hpp"

#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/option_text.hpp"
#include "host/config/shared_copies.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <format>

namespace mqb::config {

namespace {

// Adds pairs of a database and a table.
void add_tables(const core::endpoint_definition& output, std::set<std::pair<std::string, std::string>>& tables) {
    for (const core::nested_definition& branch : output.nested)
        if (!branch.store) add_tables(branch.endpoint, tables);
    const std::string table = option_text(output.config, "table");
    const bool writes_one_table = !table.empty() && table.find("${") == std::string::npos;
    if (writes_one_table && option_text(output.config, "lookup_query").empty()) tables.emplace(database_of(output), table);
}

// Otherwise only the source's catalog can tell, which `check --connect` reads.
bool names_table(const core::route_definition& mirror, const std::string& table) {
    const std::string target = option_text(mirror.output.config, "table");
    if (target != "${metadata:cdc.table}") return target == table;
    const auto is_table = [&](const boost::json::value& item) {
        return item.is_string() && ('.' + std::string{item.get_string()}).ends_with('.' + table);
    };
    const boost::json::value options = core::lenient::parse(mirror.input.config);
    return options.is_object() && std::ranges::any_of(options.get_object(), [&](const auto& option) {
               const bool lists_tables = option.key() == "tables" || option.key() == "publication_tables";
               return lists_tables && option.value().is_array() && std::ranges::any_of(option.value().get_array(), is_table);
           });
}

}  // namespace

table_writers table_writers_of(const std::vector<planned_route>& routes) {
    table_writers writers;
    for (const planned_route& route : routes) {
        std::set<std::pair<std::string, std::string>> tables;
        if (route.is_enabled && !route.has_mirror_output) add_tables(route.definition.output, tables);
        for (const auto& [database, table] : tables) writers[database].emplace_back(route.definition.name, table);
    }
    return writers;
}

void name_other_writers(planned_route& mirror, const route_shape& shape, const table_writers& others, const known_types& types,
                        findings& found) {
    core::endpoint_definition& output = mirror.definition.output;
    if (!mirror.is_enabled || !mirror.has_mirror_output) return;
    if (!core::description_of(types.endpoints.find(output.type)).options().contains("other_writers")) return;
    const bool has_template = option_text(output.config, "table").find("${") != std::string::npos;
    boost::json::array writers;
    if (const auto in_database = others.find(database_of(output)); in_database != others.end()) {
        for (const auto& [route, table] : in_database->second) {
            writers.emplace_back(std::format("{}:{}", route, table));
            const std::string text = std::format("the route {} also writes to the table {}", route, table);
            if (names_table(mirror.definition, table))
                found.warning(shape.output.what.at, shape.output.path,
                              text + ", so `verify --repair` would delete that route's rows; give that route another table");
            else if (has_template)
                mirror.limits.push_back(output.path + '.' + output.type + ": " + text +
                                        "; if that is mirrored, its repairs need an operator");
        }
    }
    if (writers.empty()) return;
    boost::json::value options = core::lenient::parse(output.config);
    options.as_object()["other_writers"] = std::move(writers);
    output.config = boost::json::serialize(options);
}

}  // namespace mqb::config
