#include "work_table.hpp"

#include "drivers/drivers.hpp"
#include "syntax.hpp"

namespace mqb::sqlx::repair {

namespace {

std::string name_hash(std::string_view text) { return broker::hex_of(sdk::id_from_text(text).data()).substr(16); }

// MySQL's catalog also lists the tables of routes that write to other databases.
std::string work_prefix(connection& database, std::string_view owner) {
    const text_rows schema = run_once(database, sdk::join("SELECT ", database.language.text.default_schema));
    return sdk::join("mqb_work_", name_hash(sdk::join(schema.at(0).at(0), '/', owner)), '_');
}

const column& required_column(const table_description& target, std::string_view name) {
    const column* const found = target.find(name);
    if (found == nullptr) throw sdk::rejected("the table ", target.sql_name, " has no column ", broker::quoted(name));
    return *found;
}

// 'TEXT', which PostgreSQL follows with a cast. MariaDB prints some characters as `?`, and a strict session refuses its zero dates.
bool is_string_constant(std::string_view sql) {
    if (!sql.starts_with('\'') || has_any_part(sql, {"\\", "?", "-00"})) return false;
    std::size_t end = sql.find('\'', 1);
    while (end != std::string_view::npos && sql.substr(end).starts_with("''")) end = sql.find('\'', end + 2);
    return end != std::string_view::npos && (end + 1 == sql.size() || sql.substr(end).starts_with("'::"));
}

// Empty unless the default is a constant. MySQL prints a string without quotes, so it can look like a number.
std::string default_clause(const column& original) {
    const std::string& sql = original.default_sql;
    const bool is_scalar = original.kind == type::integer || original.kind == type::number || original.kind == type::boolean;
    const bool is_constant = is_string_constant(sql) || (is_scalar && (is_json_number(sql) || sql == "true" || sql == "false"));
    return is_constant && !original.is_generated ? " DEFAULT " + sql : "";
}

bool has_computed_default(const column& original) {
    return original.has_default && !original.is_generated && !original.default_sql.starts_with("NULL") && default_clause(original).empty();
}

}  // namespace

table_id work_table_id(connection& database, std::string_view owner, const table_id& target) {
    return {target.schema, work_prefix(database, owner) + name_hash(target.name)};
}

void drop_work_table(connection& database, const table_id& work) {
    for (const std::string_view suffix : {displaced_suffix, suspects_suffix, std::string_view()})
        drop_own_table(database, companion_name(database.language, work, suffix), lifetime::durable);
}

void drop_work_tables(connection& database, std::string_view owner) {
    const std::string prefix = work_prefix(database, owner);
    const std::string_view tables = syntax::of(database.language).text.tables_query;
    for (const auto& row : run_once(database, sdk::join("SELECT s, t FROM (", tables, ") listed WHERE t LIKE '", prefix, "%'"))) {
        const table_id found{row[0], row[1]};
        drop_own_table(database, database.language.quote_table(found.text()), lifetime::durable);
    }
}

std::vector<std::string> work_key(const config& options, const table_description& target, std::span<const std::string> source_key) {
    std::vector<std::string> key = options.key_columns();
    const bool is_automatic = key.empty() || (key == std::vector<std::string>{"auto"} && target.find("auto") == nullptr);
    if (is_automatic) key.assign(source_key.begin(), source_key.end());
    for (std::string& name : key) {
        const column* const found = target.find(name);
        if (found == nullptr) return target.primary_key;
        name = found->name;
    }
    return key;
}

std::unique_ptr<connection> connect_for_comparison(const config& options, support::interrupter& cancellation) {
    constexpr int statement_timeout_ms = 6 * 3'600'000;
    const server_settings& usual = options;
    server_settings patient = usual;
    patient.query_timeout_ms = std::max(usual.query_timeout_ms, statement_timeout_ms);
    std::unique_ptr<connection> database = connect_to(patient, access::write, cancellation);
    syntax::of(database->language).prepare_session(*database, usual.query_timeout_ms);
    database->language.prepare_mirror_session(*database, options.create);
    database->language.request_durable_commits(*database, false);
    return database;
}

work_table work_table::create(connection& database, const table_id& id, const table_description& target, std::span<const std::string> key,
                              lifetime life) {
    work_table work({database.language.quote_table(id.text()), {}, {}, {}, id, {}, target.money}, life);
    for (const std::string& name : key) {
        const column& original = required_column(target, name);
        work.table_.primary_key.push_back(original.name);
        work.append_column(original);
    }
    if (key.empty())
        work.append_column({.name = "mqb_placeholder", .kind = type::integer, .declared_type = "smallint", .base_type = "smallint"});
    else
        work.table_.unique_keys.push_back(work.table_.primary_key);
    work.create_on_server(database, {});
    return work;
}

std::optional<work_table> work_table::open(connection& database, const table_id& id) {
    std::optional<table_description> table = database.describe(id.text());
    if (!table) return {};
    return work_table(std::move(*table), lifetime::durable);
}

// MySQL's catalog does not show temporary tables, so their descriptions are derived from the target's.
void work_table::create_on_server(connection& database, std::span<const std::string> constraints) {
    const dialect& language = database.language;
    std::vector<std::string> parts;
    parts.reserve(table_.columns.size());
    for (const column& member : table_.columns)
        parts.push_back(sdk::join(language.quote(member.name), ' ', type_for(language, member),
                                  member.is_nullable ? " NULL" + default_clause(member) : " NOT NULL"));
    if (!table_.primary_key.empty()) parts.push_back("PRIMARY KEY " + language.name_list(table_.primary_key));
    parts.insert(parts.end(), constraints.begin(), constraints.end());

    drop_own_table(database, table_.sql_name, life_);
    const std::string_view command = life_ == lifetime::session ? "CREATE TEMPORARY TABLE " : "CREATE TABLE ";
    run_once(database, sdk::join(command, table_.sql_name, " (", joined(parts), ')', language.text.table_options));
    if (life_ == lifetime::session) return;
    const std::string_view identity = syntax::of(language).text.full_identity;
    if (table_.primary_key.empty() && !identity.empty()) run_once(database, sdk::join("ALTER TABLE ", table_.sql_name, identity));
    table_ = database.require_table(table_.location.text());
}

// SQLite cannot add a foreign key, so the table is created again.
void work_table::copy_cascades(connection& database, const table_description& target) {
    const dialect& language = database.language;
    std::vector<std::string> constraints;
    std::vector<std::string> indexes;
    for (const foreign_key& reference : database.foreign_keys(target)) {
        if (!reference.changes_children()) continue;
        for (const std::string& name : reference.columns) append_column(required_column(target, name));
        const bool is_recursive = reference.parent == target.location;
        const std::string referred = language.name_list(reference.parent_columns);
        if (is_recursive && reference.parent_columns != table_.primary_key) {
            for (const std::string& name : reference.parent_columns) append_column(required_column(target, name));
            constraints.push_back((language.traits.has_inline_indexes ? "INDEX " : "UNIQUE ") + referred);
        }
        const std::string name = sdk::join(table_.location.name, '_', indexes.size());
        const std::string referring = language.name_list(reference.columns);
        const std::string parent = is_recursive ? table_.sql_name : language.quote_table(reference.parent.text());
        constraints.push_back(sdk::join("CONSTRAINT ", name, " FOREIGN KEY ", referring, " REFERENCES ", parent, ' ', referred,
                                        " ON UPDATE ", reference.on_update, " ON DELETE ", reference.on_delete));
        indexes.push_back(sdk::join("CREATE INDEX ", name, " ON ", table_.sql_name, ' ', referring));
    }
    if (constraints.empty()) return;
    language.without_foreign_key_checks(database, [&] { create_on_server(database, constraints); });
    if (language.traits.has_inline_indexes) return;
    for (const std::string& ddl : indexes) run_once(database, ddl);
}

bool work_table::fits(const table_description& target, std::span<const json_field> fields) const {
    if (target_version_ != target.version) return false;
    auto next = table_.columns.begin();  // the columns after the key are usually in the order of the fields
    for (const json_field& field : fields) {
        if (next == table_.columns.end() || next->name != field.name) next = std::ranges::find(table_.columns, field.name, &column::name);
        if (next != table_.columns.end()) {
            ++next;
            continue;
        }
        const column* const original = target.find(field.name);
        if (original != nullptr && !has_column(*original)) return false;
    }
    return true;
}

void work_table::fit(connection& database, const table_description& target, std::span<const json_field> fields,
                     const std::optional<std::string>& extra_column) {
    const dialect& language = database.language;
    work_table fitted = *this;
    std::vector<std::string> edits;
    for (const column& member : table_.columns) {
        const column* const original = target.find(member.name);
        if (original == nullptr || type_for(language, *original) == type_for(language, member)) continue;
        std::string edit = syntax::of(language).type_change(language.quote(member.name), type_for(language, *original));
        if (edit.starts_with("MODIFY") && member.is_nullable) edit += default_clause(*original);
        if (!edit.empty()) edits.push_back(std::move(edit));
    }
    const auto include = [&](std::string_view name) {
        const column* const original = target.find(name);
        if (original == nullptr || fitted.has_column(*original)) return;
        if (has_computed_default(*original) && !run_once(database, sdk::join("SELECT 1 FROM ", table_.sql_name, " LIMIT 1")).empty())
            refuse_omission(original->name);
        edits.push_back(sdk::join("ADD COLUMN ", language.quote(original->name), ' ', type_for(language, *original), " NULL",
                                  default_clause(*original)));
        fitted.append_column(*original);
    };
    for (const json_field& field : fields) include(field.name);
    if (extra_column) include(*extra_column);

    if (language.traits.is_server && !edits.empty()) edits = {joined(edits)};
    for (const std::string& edit : edits) run_once(database, sdk::join("ALTER TABLE ", table_.sql_name, ' ', edit));
    if (life_ == lifetime::durable && !edits.empty()) fitted.table_ = database.require_table(table_.location.text());
    table_ = std::move(fitted.table_);
    target_version_ = target.version;
    computed_.clear();
    for (std::size_t index = 0; index < table_.columns.size(); ++index) {
        const column* const original = target.find(table_.columns[index].name);
        if (original != nullptr && has_computed_default(*original)) computed_.push_back(index);
    }
}

void work_table::refuse_omission(std::string_view name) {
    throw sdk::rejected("some rows omit the column ", broker::quoted(name),
                        ", whose default a comparison cannot repeat; write that field in all rows or in none, or drop the default");
}

std::string work_table::type_for(const dialect& language, const column& original) const {
    const bool is_in_key = std::ranges::count(table_.primary_key, original.name) != 0;
    return syntax::of(language).type_like(original, is_in_key ? table_.primary_key.size() : 0);
}

bool work_table::has_column(const column& original) const { return std::ranges::count(table_.columns, original.name, &column::name) != 0; }

void work_table::append_column(const column& original) {
    if (has_column(original)) return;
    table_.columns.push_back({.name = original.name,
                              .kind = original.kind,
                              .declared_type = original.declared_type,
                              .is_nullable = std::ranges::count(table_.primary_key, original.name) == 0,
                              .element_kind = original.element_kind,
                              .base_type = original.base_type,
                              .default_sql = original.is_generated ? "" : original.default_sql,
                              .collation = original.collation});
}

}  // namespace mqb::sqlx::repair
