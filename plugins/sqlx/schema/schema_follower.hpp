// Changes a mirrored table as the markers of its capture say, whether or not it has rows.
#pragma once

#include "mirror/marker.hpp"
#include "options/config.hpp"
#include "sql/connection.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlx::schema {

struct follow_result {
    std::optional<table_description> table = {};  // nothing: it is missing, and only a row can create it
    std::string pass_reason = {};                 // why its rows now need a pass; empty if they do not
    bool has_other_key = false;                   // the source's changes cannot find their rows until a pass has ended
};

// Each statement is planned from the target's catalog, so any call can be repeated after a crash. An edit whose effect the catalog
// cannot prove is left to a pass. Each call can outdate the descriptions of the table and of its parents.
// `name` is the result of the template of `table`, and `message` is the marker.
// Threads: that of the connection, which must be idle and outside a transaction. Errors: those of table_editor.
struct schema_follower {
    sdk::host_ref host;
    const config& settings;
    connection& database;

    follow_result define(const std::string& name, sdk::message_view message, const mirror::marker& content) const;
    // For a copy or a repair, before its work table is created. It includes define().
    follow_result begin(const std::string& name, sdk::message_view message, const mirror::marker& content) const;
    // At the end of a repair, before the comparison: gives the table the source's key. If its rows violate
    // that key, the table has no primary key until end().
    table_description prepare_repair(const std::string& name, sdk::message_view message, const mirror::marker& content) const;
    // Once the rows are equal: sets the key and the types that the old rows have prevented.
    // `keeps_rows`: the table has rows that its source lacks, whose values no cast may change.
    void end(const std::string& name, sdk::message_view message, const mirror::marker& content, bool keeps_rows) const;
    // Returns whether the table is gone. It stays without `drop_tables`.
    bool drop(const std::string& name) const;
};

}  // namespace mqb::sqlx::schema
