// Gives a mirrored table the foreign keys whose actions its source does not log.
#pragma once

#include "options/config.hpp"
#include "source_table.hpp"
#include "table_editor.hpp"

namespace mqb::sqlx::schema {

// It borrows all its members for one message. Errors: those of table_editor.
struct cascades {
    sdk::host_ref host;
    const config& settings;
    connection& database;
    const source_table& source;
    const changes::change& change;

    // The source's keys with the target's names for their parents.
    std::vector<foreign_key> wanted_by(const table_id& child) const;
    // Adds the missing keys, and drops those of its own that the source no longer has. Returns whether it added any.
    bool follow(const table_description& child) const;

private:
    table_id parent_in_target(const table_id& child, const table_id& source_parent) const;
    bool retire(const table_description& child, const foreign_key& existing, bool has_other_actions) const;
    void prepare_parent(const foreign_key& reference) const;
};

}  // namespace mqb::sqlx::schema
