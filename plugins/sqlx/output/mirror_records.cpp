#include "mirror_records.hpp"

#include "mirror_logs.hpp"

namespace mqb::sqlx {

namespace {

// The last part of `cdc.source` names the slot or the checkpoint.
std::string_view database_of_source(std::string_view source) { return source.substr(0, source.rfind('/')); }

}  // namespace

void mirror_records::open(connection& database, batch_writer* writer) {
    has_table_ = writer != nullptr || database.describe(mirror_table_name).has_value();
    database_ = &database;
    writer_ = writer;
}

connection& mirror_records::idle_database() { return writer_ != nullptr ? writer_->drain() : *database_; }

std::string mirror_records::label_of(mirror::entry_kind kind) const {
    if (kind == mirror::entry_kind::cut_over) return sdk::join(cut_over_label, path_);
    return sdk::join(kind == mirror::entry_kind::record ? table_state_label : "table-verdict ", path_);
}

std::string mirror_records::row_id(const std::string& label, const std::string& key) const {
    return broker::hex_of(sdk::stamp_hash_of(sdk::join(label, '\n', route_, '\n', key)).data());
}

std::vector<std::string> mirror_records::load(mirror::entry_kind kind) { return load_entries(label_of(kind)); }

std::vector<std::string> mirror_records::load_entries(const std::string& label) {
    if (!has_table_) return {};
    statement query = database_->sql("SELECT source_table FROM ");
    query << mirror_table_name << " WHERE route = " << value{type::text, route_} << " AND source = " << value{type::text, label}
          << " AND target IS NULL";
    std::vector<std::string> entries;
    idle_database().query(query, [&](columns, values row) { entries.emplace_back(row[0].data); });
    return entries;
}

void mirror_records::save(mirror::entry_kind kind, const std::string& key, const std::string& json) {
    if (!has_table_) return;
    const std::string label = label_of(kind);
    const std::string id = row_id(label, key);
    idle_database().query(upsert_of(label, id, json));
}

statement mirror_records::upsert_of(const std::string& label, const std::string& id, const std::string& json) const {
    const std::array<std::string, 1> key_columns{"id"};
    const std::array<std::string, 1> changed{"source_table"};
    statement upsert = database_->sql("INSERT INTO ");
    upsert << mirror_table_name << " (id, route, source, source_table) VALUES (" << value{type::text, id} << ", "
           << value{type::text, route_} << ", " << value{type::text, label} << ", " << value{type::text, json} << ")"
           << database_->language.upsert_clause(key_columns, changed);
    return upsert;
}

void mirror_records::erase(mirror::entry_kind kind, const std::string& key) {
    const std::string id = row_id(label_of(kind), key);
    statement removal = database_->sql("DELETE FROM ");
    removal << mirror_table_name << " WHERE id = " << value{type::text, id};
    idle_database().query(removal);
}

std::string mirror_records::reset_advice() const {
    return sdk::join("drain the route and run DELETE FROM ", mirror_table_name, " WHERE route = '", route_, "' in the target");
}

mirror::repair_policy mirror_records::policy_for(const config& options) const {
    const write_policy writes = options.policy();
    return {.repairs = options.repair,
            .saves_rows = options.save_rows,
            .ignores_deletes = writes.deletes == delete_policy::ignore,
            .archives = writes.truncates == truncate_policy::ignore || options.on_partition_drop == mirror::partition_policy::keep,
            .drops_tables = options.drop_tables,
            .reset_advice = reset_advice(),
            .resume_advice = sdk::join("run DELETE FROM ", mirror_table_name, " WHERE route = '", route_, "' AND source = '",
                                       label_of(mirror::entry_kind::cut_over), "' in the target"),
            .other_writers = options.other_writers.value_or(std::vector<std::string>())};
}

// A route that has written the table before was allowed to, as after a cut-over by a version that did not record it.
std::string mirror_records::direction_refusal(const std::string& name, std::string_view mirror_of) {
    if (mirror_of.empty() || name.empty()) return {};
    connection& database = idle_database();
    const std::optional<table_description> table = database.describe(name);
    std::string refusal = sqlx::direction_refusal(database, table ? table->location : table_id::parse(name), mirror_of);
    if (!refusal.empty() && table && survey(*table, {}, {}).was_mirrored) refusal.clear();
    return refusal;
}

void mirror_records::bypass_writer(const std::function<void()>& work) {
    batch_writer* const writer = std::exchange(writer_, nullptr);
    try {
        work();
    } catch (...) {
        writer_ = writer;
        throw;
    }
    writer_ = writer;
}

mirror::table_survey mirror_records::survey(const table_description& table, std::string_view source, std::string_view source_table) {
    connection& database = idle_database();
    mirror::table_survey found;
    found.has_rows = !database.rows(database.sql("SELECT 1 FROM ") << table.sql_name << " LIMIT 1").empty();
    found.has_key = !table.primary_key.empty();
    if (!has_table_) return found;
    const std::string name = table.location.text();
    statement query = database.sql("SELECT route, source, source_table FROM ");
    query << mirror_table_name << " WHERE target = " << value{type::text, name};
    for (const auto& row : database.rows(query)) {
        const std::string& route = row.at(0);
        const std::string& its_source = row.at(1);
        const std::string& its_table = row.at(2);
        if (route == route_) found.was_mirrored = true;
        if (database_of_source(its_source) == database_of_source(source) && its_table == source_table) continue;
        found.rival = sdk::join("several sources have filled it: the route ", broker::quoted(route), " has written ", its_table, " of ",
                                broker::quoted(its_source), " to it; if that source is gone, delete its rows in ", mirror_table_name,
                                ", after which a repair deletes the rows that came from it");
    }
    return found;
}

}  // namespace mqb::sqlx
