#include "core/tables/table_report.hpp"

#include "core/text/lenient_json.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace mqb::core::table_report {

namespace {

using lenient::text;

std::size_t state_rank(const boost::json::value& table) {
    const auto* const state = std::ranges::find(states, text(table, "state"));
    return state == states.end() ? 0 : static_cast<std::size_t>(state - states.begin());
}

void merge_table(const boost::json::value& table, boost::json::value& merged) {
    const bool prevails = state_rank(table) > state_rank(merged);
    const bool explains = state_rank(table) == state_rank(merged) && text(merged, "reason").empty();
    const std::string wanted_passes = text(merged, "wanted_pass") + text(table, "wanted_pass");
    boost::json::object& members = merged.get_object();
    for (const auto& entry : table.get_object()) members.emplace(entry.key(), entry.value());
    if (prevails) members["state"] = text(table, "state");
    if (prevails || explains) members["reason"] = text(table, "reason");
    if (!wanted_passes.empty()) members["wanted_pass"] = wanted_passes;
}

}  // namespace

std::string name(const boost::json::value& table) {
    const std::string schema = text(table, "schema");
    return schema.empty() ? text(table, "table") : schema + '.' + text(table, "table");
}

boost::json::object merge(std::span<const std::string> responses) {
    std::map<std::pair<std::string, std::string>, boost::json::value> by_name;
    boost::json::array findings;
    for (const std::string& response : responses) {
        const boost::json::value report = lenient::parse(response);
        for (const boost::json::value& finding : lenient::items(report, "findings")) findings.push_back(finding);
        for (const boost::json::value& table : lenient::items(report, "tables")) {
            if (!table.is_object()) continue;
            const std::pair key{text(table, "schema"), text(table, "table")};
            boost::json::value& merged = by_name[key];
            if (merged.is_null())
                merged = boost::json::object{{"schema", key.first}, {"table", key.second}, {"state", "in_step"}, {"reason", ""}};
            merge_table(table, merged);
        }
    }
    boost::json::array tables;
    for (auto& [key, table] : by_name) tables.push_back(std::move(table));
    return {{"tables", std::move(tables)}, {"findings", std::move(findings)}};
}

}  // namespace mqb::core::table_report
