#include "schema_watch.hpp"

#include <set>

namespace mqb::sqlx {

namespace {

// The server refuses SET UNLOGGED for a table that a publication names, but not for its partitions.
bool can_become_unlogged(connection& database, const table_id& table) {
    statement query = database.sql(
        "SELECT 1 FROM pg_publication_rel JOIN pg_class c ON c.oid = prrelid JOIN pg_namespace s ON s.oid = relnamespace "
        "WHERE relkind = 'r' AND nspname = ");
    query << value{type::text, table.schema} << " AND relname = " << value{type::text, table.name};
    return database.rows(query).empty();
}

// A partition that was attached before may have lost rows while it was detached.
mirror::pass_cause cause_of_attachment(const table_shape& before, const table_shape& after) {
    constexpr std::string_view prefix = "attached ";
    for (const auto& [key, transaction] : after) {
        if (!key.starts_with(prefix) || !before.contains("file " + key.substr(prefix.size()))) continue;
        if (!before.contains(key) || before.at(key) != transaction) return mirror::pass_cause::missed_changes;
    }
    return mirror::pass_cause::changed_rows;
}

}  // namespace

// The record is a JSON object with a member for each table, and one that maps the selection to `last_older_oid_`.
schema_watch::schema_watch(sdk::host_ref host, const capture_config& settings, connection& database, capture_record& record,
                           layout_watch* layouts)
    : host_(host), settings_(settings), database_(database), record_(record), layouts_(layouts),
      selection_(sdk::join("selection ", settings.publication, ' ', settings.names_tables() ? joined(settings.listed_tables()) : "",
                           joined(settings.exclude_tables))) {
    const std::string text = record.load();
    const sdk::json_value saved = text.empty() ? sdk::json_value{} : sdk::parse_json(text, {.bytes = text.size()});
    std::string last_oid;
    for (const sdk::json_member& member : saved.members) {
        if (member.name == selection_) last_oid = member.value.text;
        for (const sdk::json_member& entry : member.value.members) shapes_[member.name].emplace(entry.name, entry.value.text);
    }
    if (last_oid.empty()) last_oid = database.rows(database.sql("SELECT max(oid) FROM pg_class")).at(0).at(0);
    last_older_oid_ = broker::number_in<std::uint32_t>(last_oid).value_or(UINT32_MAX);
}

bool schema_watch::add_new(std::span<const published_table> tables) {
    std::vector<published_table> added;
    for (const published_table& table : tables)
        if (!shapes_.contains(table.id.text())) added.push_back(table);
    if (added.empty()) return false;
    auto shapes = read_shapes(database_, added, settings_.publication);
    for (const published_table& table : added) shapes_[table.id.text()] = std::move(shapes[table.oid]);
    if (has_checked_) save();
    return true;
}

bool schema_watch::has_shape(const table_id& table) const {
    const auto known = shapes_.find(table.text());
    return known != shapes_.end() && known->second.size() > 1;
}

void schema_watch::check(std::span<const published_table> tables, snapshots::engine& engine) {
    bool must_save = !std::exchange(has_checked_, true);
    auto shapes = read_shapes(database_, tables, settings_.publication);
    for (const published_table& table : tables) {
        const auto known = shapes_.find(table.id.text());
        table_shape& present = shapes[table.oid];
        if (known == shapes_.end() || present.empty()) continue;
        for (const schema_change& change : compare_shapes(known->second, present)) respond(table.id, change, engine);
        if (has_attached_rows(database_, known->second, present))
            respond(table.id,
                    {schema_change::effect::stale_values, "a partition was attached", cause_of_attachment(known->second, present)}, engine);
        if (layouts_ != nullptr) layouts_->note_catalog(table, known->second, present, engine);
        if (known->second != present) must_save = true;
        known->second = std::move(present);
    }
    if (layouts_ != nullptr) layouts_->save();
    if (must_save) save();
}

bool schema_watch::is_streamed_since_creation(const published_table& table) const {
    if (!table.is_pristine || table.oid <= last_older_oid_) return false;
    const auto is_attached = [](const auto& entry) { return entry.first.starts_with("attached ") || entry.first.starts_with("loaded "); };
    return std::ranges::none_of(shapes_.at(table.id.text()), is_attached);
}

// The catalog does not show a name that a column had only between two checks, or only in the transaction that created its table.
void schema_watch::check_columns(const relation& table, snapshots::engine& engine) const {
    const auto known = shapes_.find(qualified_name(table));
    if (known == shapes_.end() || settings_.repair || settings_.schema_change_policy() != schema_change_action::snapshot) return;
    const table_shape& shape = known->second;
    const column_layout layout = layout_of(shape, {});
    const auto is_known = [&](const relation_column& column) {
        return find_name(layout, column.name) != nullptr || shape.contains("dropped " + column.name) || shape.contains("dropped ");
    };
    if (std::ranges::all_of(table.columns, is_known)) return;
    respond({table.schema, table.name}, {schema_change::effect::stale_values, "a column was renamed or dropped"}, engine);
}

// Nor does it show a partition that came and went between two checks. A partitioned table has no file.
bool schema_watch::check_partition(const published_table& root, const relation& table, snapshots::engine& engine) const {
    const auto known = shapes_.find(root.id.text());
    if (known == shapes_.end()) return false;
    const table_shape& shape = known->second;
    const auto file = shape.find(sdk::join("file ", root.oid));
    if (file == shape.end() || file->second != "0") return false;
    if (shape.contains(sdk::join("file ", table.oid))) return table.oid != root.oid;
    respond(root.id, {schema_change::effect::none, "a partition was removed", mirror::pass_cause::removed_partition}, engine);
    return false;
}

void schema_watch::check_successor(const published_table& former, snapshots::engine& engine) const {
    const auto known = shapes_.find(former.id.text());
    if (known == shapes_.end()) return;
    const std::uint32_t oid = oid_of(known->second);
    if (oid == 0 || oid == former.oid) return;
    respond(former.id, {schema_change::effect::stale_keys, "it was replaced by another table of the same name"}, engine);
}

void schema_watch::respond(const table_id& table, const schema_change& change, snapshots::engine& engine) const {
    using effect = schema_change::effect;
    if (settings_.repair) {
        const bool is_harmless = change.result == effect::unknown && !can_become_unlogged(database_, table);
        if (change.cause && !is_harmless) engine.repair(table, *change.cause, change.description);
        return;
    }
    if (change.result == effect::none) return;
    const std::string event = sdk::join("the table ", table.schema, '.', table.name, " has changed: ", change.description);
    if (change.result == effect::leftover) return host_.warning(event, "; a copy of the table keeps its data");
    const schema_change_action policy = settings_.schema_change_policy();
    if (change.result == effect::unknown) {
        if (policy != schema_change_action::warn && can_become_unlogged(database_, table))
            host_.warning(event,
                          ". This is harmless after TRUNCATE, VACUUM FULL or CLUSTER. After SET UNLOGGED, changes are missing: "
                          "empty the table's copy, which loses any rows that only it has, and run `mqbridge snapshot`");
        return;
    }
    if (policy == schema_change_action::snapshot && change.result == effect::stale_values) {
        host_.info(event, "; its rows are read again");
        return engine.read_again(table);
    }
    const std::string problem = event + ". The server logs no rows for this, so those that were delivered are out of date. ";
    const std::string_view repair = change.result == effect::stale_keys
                                        ? "recreate the table's copy, which loses any rows that only it has, and run `mqbridge snapshot`"
                                        : "run `mqbridge snapshot`";
    if (policy != schema_change_action::warn)
        throw sdk::bad_config(problem, "The position is kept: continue once with on_schema_change: warn, then ", repair);
    host_.warning(problem, "To deliver them again, ", repair);
}

void schema_watch::check_removed(std::span<const published_table> captured) {
    constexpr std::size_t max_removed = 1024;
    std::set<std::string> names;
    for (const published_table& table : captured) names.insert(table.id.text());
    if (shapes_.size() > names.size() + max_removed) std::erase_if(shapes_, [](const auto& entry) { return entry.second.size() <= 1; });
    bool must_save = false;
    for (auto& [name, shape] : shapes_) {
        if (names.contains(name) || shape.size() <= 1) continue;
        if (!settings_.repair)
            host_.warning("the table ", name, " was dropped or renamed, or is no longer captured; a copy of it keeps its rows");
        std::erase_if(shape, [](const auto& entry) { return entry.first != "table"; });
        must_save = true;
    }
    if (must_save) save();
}

void schema_watch::save() {
    row_encoder document;
    row_encoder entries;
    document.clear();
    document.add(selection_, {type::text, std::to_string(last_older_oid_)});
    for (const auto& [name, shape] : shapes_) {
        entries.clear();
        for (const auto& [key, text] : shape) entries.add(key, {type::text, text});
        document.add(name, {type::json, entries.finish()});
    }
    record_.save(std::string(document.finish()));
}

}  // namespace mqb::sqlx
