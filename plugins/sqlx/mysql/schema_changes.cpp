#include "schema_changes.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::sqlx::mysql {

namespace {

void remember_dropped(stream_context& context, const std::string& name) {
    constexpr std::size_t max_remembered = 1000;
    std::erase(context.dropped, name);
    if (context.dropped.size() >= max_remembered) context.dropped.erase(context.dropped.begin());
    context.dropped.push_back(name);
}

// Returns whether a new column has the name of a former one, whose values a copy still has.
bool track_column_names(const binlog::table_effect& change, stream_context& context) {
    const std::string prefix = change.name.text() + '.';
    for (const binlog::column_change& column : change.columns)
        if (!column.former_name.empty()) remember_dropped(context, prefix + lower_case(column.former_name));
    std::size_t reused = 0;
    for (const binlog::column_change& column : change.columns) reused += std::erase(context.dropped, prefix + lower_case(column.name));
    return reused > 0;
}

// Returns whether a new table has the name of a former one. With `repair`, that holds for every table of a dropped database.
bool track_table_name(const binlog::table_effect& change, stream_context& context, bool repairs) {
    using enum binlog::effect;
    if (change.what == dropped) remember_dropped(context, change.name.text());
    if (change.what != created && change.what != created_if_missing && change.what != moved_in) return false;
    const std::string database = change.name.database + '.';
    const bool is_in_new_database = std::ranges::count(context.dropped, database) > 0;
    if (!repairs) std::erase(context.dropped, database);
    return std::erase(context.dropped, change.name.text()) > 0 || is_in_new_database;
}

void report_former_columns(const binlog::table_effect& change, const sdk::host_ref& host) {
    for (const binlog::column_change& column : change.columns)
        if (!column.former_name.empty())
            host.warning("the column " + column.former_name + " of " + change.name.text() +
                         " was renamed or dropped; a copy keeps it, with its values and foreign keys");
}

}  // namespace

void schema_changes::follow(const binlog::table_effect& change, stream_context& context) const {
    using enum binlog::effect;
    const std::string name = change.name.table.empty() ? "the database " + change.name.database : change.name.text();
    const bool has_stale_column = track_column_names(change, context);
    const bool is_replaced = track_table_name(change, context, migrations_.has_value());
    if (migrations_) return migrations_->follow(change, has_stale_column || is_replaced);
    switch (has_stale_column ? std::max(change.what, rewritten) : change.what) {
        case column_dropped: return warn_unless_failing("a column of " + name + " was dropped; a copy keeps its values");
        case key_changed: return stop_unless_warning("the primary key of " + name + " was changed");
        case partition_removed:
        case rows_removed: return stop_unless_warning("ALTER TABLE has removed or exchanged rows of " + name + " without logging them");
        case rewritten:
            report_former_columns(change, host_);
            if (policy_ == schema_change_action::snapshot) return snapshot_.read_again({change.name.database, change.name.table});
            return warn_unless_failing("ALTER TABLE may have changed rows of " + name +
                                       " without logging them; `mqbridge snapshot` reads them");
        case dropped: return warn_unless_failing(name + " was dropped or renamed; a copy keeps its rows");
        case created:
        case created_if_missing:
        case moved_in: return follow_new_table(change, is_replaced);
        default: return;
    }
}

// The keys come from the catalog, which can be ahead of the log, so a mirror may have cascaded before the source had the key.
void schema_changes::follow_foreign_keys(const events::table_definition& table) const {
    if (policy_ == schema_change_action::snapshot && !table.foreign_keys.empty()) snapshot_.read_again({table.schema, table.name});
}

bool schema_changes::repair(const table_name& name, const std::string& reason) const {
    if (migrations_) migrations_->repair(name, mirror::pass_cause::lost_changes, reason);
    return migrations_.has_value();
}

void schema_changes::follow_new_table(const binlog::table_effect& change, bool is_replaced) const {
    const table_id table{change.name.database, change.name.table};
    if (is_replaced) stop_unless_warning(change.name.text() + " was replaced by another table; a copy keeps the rows of the old one");
    if (change.what == binlog::effect::created) snapshot_.created(table);
    if (change.what != binlog::effect::moved_in) return;
    if (copies_all_ || policy_ == schema_change_action::snapshot) return snapshot_.read_again(table);
    warn_unless_failing("a table was renamed to " + change.name.text() + "; `mqbridge snapshot` reads its rows");
}

void schema_changes::warn_unless_failing(const std::string& description) const {
    if (policy_ == schema_change_action::fail) return stop_unless_warning(description);
    host_.warning(description);
}

void schema_changes::stop_unless_warning(const std::string& description) const {
    if (policy_ != schema_change_action::warn)
        throw binlog::unreadable(description + "; correct the copy, and continue with on_schema_change: warn");
    broker::report_gap(host_, description);
}

}  // namespace mqb::sqlx::mysql
