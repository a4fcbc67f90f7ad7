#include "layout_watch.hpp"

#include "column_edits.hpp"
#include "mirror/json_form.hpp"
#include "omissions.hpp"

template <>
struct mqb::mirror::json_form<mqb::sqlx::numbered_column> {
    static void members(auto& column, const auto& visit) {
        visit("number", column.number);
        visit("name", column.name);
    }
};

template <>
struct mqb::mirror::json_form<mqb::sqlx::laid_out_table> {
    static void members(auto& table, const auto& visit) {
        visit("schema", table.id.schema);
        visit("name", table.id.name);
        visit("root_schema", table.root.schema);
        visit("root_name", table.root.name);
        visit("oid", table.oid);
        visit("columns", table.layout);
        visit("leftovers", table.leftovers);
        visit("is_removed", table.is_removed);
        visit("successor", table.successor);
    }
};

namespace mqb::sqlx {

namespace {

constexpr const char* unplaced_columns = "its columns have changed in a way that the log does not show";

void add_leftover(laid_out_table& table, const std::string& name) {
    if (std::ranges::count(table.leftovers, name) == 0) table.leftovers.push_back(name);
}

void announce_leftovers(laid_out_table& table, snapshots::engine& engine) {
    mirror::marker definition;
    for (const std::string& name : std::exchange(table.leftovers, {}))
        if (find_name(table.layout, name) == nullptr) definition.edits.push_back({mirror::column_edit::kind::drop, name});
    if (!definition.edits.empty()) engine.announce({table.id.schema, table.id.name}, std::move(definition));
}

// Of the table that has this name now, unless it is a partition.
std::optional<std::uint64_t> present_oid(connection& database, const table_id& table) {
    statement query = database.sql(
        "SELECT c.oid FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace "
        "WHERE relkind IN ('r', 'p') AND NOT relispartition AND nspname = ");
    const text_rows rows = database.rows(query << value{type::text, table.schema} << " AND relname = " << value{type::text, table.name});
    return rows.empty() ? std::nullopt : broker::number_in<std::uint64_t>(rows[0][0]);
}

// A publication lists tables by their OIDs. Returns false unless the route names this table and may alter the publication.
bool publish_successor(connection& database, const capture_config& settings, const published_table& table) {
    const auto is_its_name = [&](const std::string& text) {
        const table_id listed = table_id::parse(text);
        return listed.name == table.id.name && (listed.schema.empty() || listed.schema == table.id.schema);
    };
    if (!settings.create_publication || settings.comparison || std::ranges::none_of(settings.listed_tables(), is_its_name)) return false;
    try {
        if (!settings.publish_keyless_tables) require_replica_identities(database, settings, {&table, 1});
        database.transaction([&] {
            database.execute("SET LOCAL lock_timeout = '200ms'");
            database.execute(
                sdk::join("ALTER PUBLICATION ", postgres_dialect().quote(settings.publication), " ADD TABLE ", table.id.text()));
        });
    } catch (const sdk::failure& error) {
        if (error.answer == sdk::status::disconnected) throw;
        return false;
    }
    return true;
}

}  // namespace

layout_watch::layout_watch(const capture_config& settings, connection& database, capture_record& record)
    : settings_(settings), database_(database), record_(record) {
    const std::string text = record.load();
    if (text.empty()) return;
    const auto saved = mirror::from_json_form<std::vector<laid_out_table>>(text, "the checkpoint of the columns", {.bytes = text.size()});
    for (const laid_out_table& table : saved)
        if (!is_excluded(settings, table.id)) tables_.emplace(table.id.text(), table);
}

void layout_watch::save() {
    constexpr std::ptrdiff_t max_removed = 256;
    if (!std::exchange(is_changed_, false)) return;
    const auto is_forgettable = [&](const auto& entry) { return entry.second.is_removed && !readings_.contains(entry.first); };
    if (std::ranges::count_if(tables_, is_forgettable) > max_removed) std::erase_if(tables_, is_forgettable);
    std::vector<laid_out_table> saved;
    saved.reserve(tables_.size());
    for (const auto& [name, table] : tables_) saved.push_back(table);
    record_.save(mirror::to_json_form(saved));
}

bool layout_watch::knows(const table_id& table) const {
    return std::ranges::any_of(tables_, [&](const auto& entry) { return entry.second.id == table || entry.second.root == table; });
}

void layout_watch::await(const std::string& name, std::optional<column_layout> layout) {
    const auto earlier = readings_.find(name);
    if (earlier != readings_.end() && earlier->second.layout == layout) return;
    readings_[name] = {flushed_position(database_), std::move(layout)};
}

void layout_watch::note_catalog(const published_table& table, const table_shape& before, const table_shape& after,
                                snapshots::engine& engine) {
    const std::string name = table.id.text();
    const column_layout layout = layout_of(after, after);
    if (!tables_.contains(name)) {
        tables_[name] = {table.id, table.root, oid_of(before), layout_of(before, after)};
        is_changed_ = true;
    }
    laid_out_table& mirrored = tables_.at(name);
    if (mirrored.oid != table.oid || mirrored.root != table.root || mirrored.is_removed) {
        leave_root(mirrored, engine);
        engine.repair(table.id, mirror::pass_cause::missed_changes, "it was replaced or moved");
        skip_to(mirrored, layout);
        // Another table may be a restored dump, so the mirror may have the only values of the columns that it lacks.
        if (mirrored.oid != table.oid) mirrored.leftovers.clear();
        mirrored.oid = table.oid;
        mirrored.root = table.root;
        mirrored.is_removed = false;
    }
    if (mirrored.layout == layout && mirrored.leftovers.empty())
        readings_.erase(name);
    else
        await(name, layout);
}

void layout_watch::note_captured(std::span<const published_table> captured, snapshots::engine& engine) {
    std::set<std::string> names;
    for (const published_table& table : captured) names.insert(table.id.text());
    for (auto& [name, table] : tables_) {
        if (names.contains(name)) continue;
        const std::uint64_t oid = present_oid(database_, table.id).value_or(table.oid);
        if (oid != table.oid && publish_successor(database_, settings_, {table.id, static_cast<std::uint32_t>(oid)}))
            engine.repair(table.id, mirror::pass_cause::replaced_table, "it was replaced, and is added to the publication again");
        else if (!table.is_removed)
            await(name, {});
        else if (oid != table.oid && oid != table.successor)
            announce_removal(table, engine);
    }
    save();
}

void layout_watch::follow(const relation& table, snapshots::engine& engine) {
    const std::string name = qualified_name(table);
    if (!tables_.contains(name) || tables_.at(name).is_removed) {
        tables_[name] = {.id = {table.schema, table.name}, .oid = table.oid};
        await(name, {});
    }
    laid_out_table& mirrored = tables_.at(name);
    const auto pending = readings_.find(name);
    const std::optional<column_layout> present = pending == readings_.end() ? mirrored.layout : pending->second.layout;
    std::optional<column_layout> layout;
    if (present && mirrored.oid == table.oid) layout = layout_between(mirrored.layout, *present, table);
    if (layout) {
        edit_columns(mirrored, *layout, engine);
        return save();
    }
    if (mirrored.oid == table.oid)
        for (const relation_column& column : table.columns) add_leftover(mirrored, column.name);
    is_changed_ = true;
    if (present) {
        engine.repair(mirrored.id, mirror::pass_cause::replaced_table, unplaced_columns);
        skip_to(mirrored, *present);
        await(name, present);
    }
    save();
}

void layout_watch::reach(lsn position, snapshots::engine& engine) {
    for (const auto& [name, pending] : readings_) {
        if (pending.position > position) continue;
        laid_out_table& table = tables_.at(name);
        if (pending.layout) {
            edit_columns(table, *pending.layout, engine);
            announce_leftovers(table, engine);
        } else {
            announce_removal(table, engine);
        }
        is_changed_ = true;
    }
    std::erase_if(readings_, [&](const auto& entry) { return entry.second.position <= position; });
    save();
}

void layout_watch::announce_to_all(const mirror::marker& notice, snapshots::engine& engine) const {
    for (const auto& [name, table] : tables_)
        if (!table.is_removed && table.root.name.empty()) engine.announce({table.id.schema, table.id.name}, notice);
}

// Partitions that are captured one by one would each repeat the edits of their root.
void layout_watch::edit_columns(laid_out_table& table, const column_layout& layout, snapshots::engine& engine) {
    if (table.layout == layout) return;
    std::optional<std::vector<mirror::column_edit>> edits = edits_between(table.layout, layout);
    const bool has_drop = edits && std::ranges::count(*edits, mirror::column_edit::kind::drop, &mirror::column_edit::action) != 0;
    if (!edits || (has_drop && defers_drops()) || !table.root.name.empty()) {
        engine.repair(table.id, mirror::pass_cause::replaced_table, unplaced_columns);
        return skip_to(table, layout);
    }
    for (mirror::column_edit& edit : *edits) {
        if (edit.action != mirror::column_edit::kind::add) continue;
        const auto old_value = value_of_old_rows(database_, static_cast<std::uint32_t>(table.oid), edit.column, settings_);
        if (!old_value) engine.repair(table.id, mirror::pass_cause::changed_rows, "a column was added with a default");
        edit.value = old_value.value_or("");
    }
    engine.announce({table.id.schema, table.id.name}, {.edits = std::move(*edits)});
    table.layout = layout;
    is_changed_ = true;
}

// A pass brings the new columns.
void layout_watch::skip_to(laid_out_table& table, const column_layout& layout) {
    for (const numbered_column& column : table.layout) add_leftover(table, column.name);
    std::erase_if(table.leftovers, [&](const std::string& name) { return find_name(layout, name) != nullptr; });
    table.layout = layout;
    is_changed_ = true;
}

void layout_watch::announce_removal(laid_out_table& table, snapshots::engine& engine) {
    const std::optional<std::uint64_t> oid = present_oid(database_, table.id);
    const bool is_replaced = oid && *oid != table.oid;
    table.is_removed = true;
    table.successor = oid.value_or(0);
    is_changed_ = true;
    if (!table.root.name.empty()) return leave_root(table, engine);
    mirror::marker notice{.kind = mirror::marker_kind::drop, .reason = "it was dropped or renamed"};
    if (oid) {
        notice.kind = is_replaced ? mirror::marker_kind::set_aside : mirror::marker_kind::doubt;
        notice.reason = sdk::join(is_replaced ? "the table that has replaced it is not" : "it is no longer",
                                  " captured; if the publication lacks it, run ALTER PUBLICATION ",
                                  postgres_dialect().quote(settings_.publication), " ADD TABLE ", table.id.text());
    }
    engine.announce({table.id.schema, table.id.name}, std::move(notice));
}

void layout_watch::leave_root(const laid_out_table& table, snapshots::engine& engine) const {
    if (table.root.name.empty()) return;
    const std::string reason = "a partition was removed";
    for (const published_table& sibling : published_tables(database_, settings_.publication))
        if (sibling.root == table.root) return engine.repair(sibling.id, mirror::pass_cause::removed_partition, reason);
    engine.announce({table.root.schema, table.root.name}, {.kind = mirror::marker_kind::doubt, .reason = reason});
}

}  // namespace mqb::sqlx
