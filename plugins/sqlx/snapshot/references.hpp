// The foreign keys of a server: they order the tables of a snapshot, and show which rows a cascade changes.
#pragma once

#include "capture.hpp"

#include <map>
#include <set>

namespace mqb::sqlx::snapshots {

// Tables are named by table_id::text().
class references {
public:
    using new_values = std::multimap<std::string, value>;  // by the name of the column in lower case

    references() = default;
    explicit references(connection& database);

    // The tables to which it refers, directly or not. A table that is part of a cycle is its own ancestor.
    std::set<std::string> ancestors(const std::string& table) const;
    void sort_parents_first(std::vector<std::string>& tables) const;
    // The values that an update passes on to other rows, by table. A user who can only read does not see the rules of a key on
    // every server, so all keys count as cascading.
    std::map<std::string, new_values> cascades(const events::table_definition& table, const events::change& update) const;

private:
    using column_id = std::pair<std::string, std::string>;  // table and column

    std::multimap<std::string, std::string> parents_;
    std::multimap<column_id, column_id> referring_columns_;
};

}  // namespace mqb::sqlx::snapshots
