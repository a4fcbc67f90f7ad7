#include "references.hpp"

namespace mqb::sqlx::snapshots {

namespace {

template <class Node>
std::set<Node> reachable_from(const Node& start, const std::multimap<Node, Node>& edges) {
    std::set<Node> reached;
    std::vector<Node> unvisited{start};
    while (!unvisited.empty()) {
        const auto [first, last] = edges.equal_range(unvisited.back());
        unvisited.pop_back();
        for (auto edge = first; edge != last; ++edge)
            if (reached.insert(edge->second).second) unvisited.push_back(edge->second);
    }
    return reached;
}

}  // namespace

references::references(connection& database) {
    for (const auto& row : database.rows(database.sql(database.language.text.references_query))) {
        const std::string child = table_id{row[0], row[1]}.text();
        const std::string parent = table_id{row[3], row[4]}.text();
        parents_.emplace(child, parent);
        referring_columns_.emplace(column_id{parent, lower_case(row[5])}, column_id{child, lower_case(row[2])});
    }
}

std::set<std::string> references::ancestors(const std::string& table) const { return reachable_from(table, parents_); }

// Outside a cycle, a table has more ancestors than each of its parents.
void references::sort_parents_first(std::vector<std::string>& tables) const {
    std::map<std::string, std::size_t> counts;
    for (const std::string& table : tables) {
        const std::set<std::string> all = ancestors(table);
        counts[table] = all.size() - all.count(table);
    }
    std::ranges::stable_sort(tables, {}, [&](const std::string& table) { return counts.at(table); });
}

std::map<std::string, references::new_values> references::cascades(const events::table_definition& table,
                                                                   const events::change& update) const {
    std::map<std::string, new_values> effects;
    if (update.what != events::operation::update || referring_columns_.empty()) return effects;
    const std::string name = table_id{table.schema, table.name}.text();
    for (std::size_t i = 0; i < update.before.size(); ++i) {
        const value cell = update.after[i];
        if (update.before[i].data == cell.data && update.before[i].is_null() == cell.is_null()) continue;
        for (const auto& [child, child_column] : reachable_from(column_id{name, lower_case(table.columns[i].name)}, referring_columns_))
            effects[child].emplace(child_column, cell);
    }
    return effects;
}

}  // namespace mqb::sqlx::snapshots
