#include "table_editor.hpp"

namespace mqb::sqlx::schema {

namespace {

constexpr std::string_view own_key_prefix = "mqb_";

}  // namespace

bool is_own_foreign_key(const foreign_key& reference) { return reference.name.starts_with(own_key_prefix); }

void check_table_id(const dialect& language, const table_id& table) {
    std::string_view problem = language.name_problem(table.name);
    if (problem.empty() && !table.schema.empty()) problem = language.name_problem(table.schema);
    if (!problem.empty()) throw sdk::rejected("cannot create the table ", broker::quoted(table.name), ": its name ", problem);
}

table_description table_editor::create(const std::string& name, std::span<const new_column> definitions, std::span<const std::string> key,
                                       std::span<const foreign_key> references) {
    std::vector<std::string> parts;
    for (const new_column& added : definitions)
        parts.push_back(column_sql(added) + (std::ranges::count(key, added.name) != 0 ? " NOT NULL" : ""));
    if (!key.empty()) parts.push_back("PRIMARY KEY " + language_.name_list(key));
    for (const foreign_key& reference : references) parts.push_back(foreign_key_sql(reference));
    const bool is_folded = language_.traits.folds_unquoted_names && !name.starts_with('"');
    const std::string stored_name = is_folded ? lower_case(name) : name;
    create_schema(table_id::parse(stored_name).schema);
    try {
        run(sdk::join("CREATE TABLE ", language_.quote_table(stored_name), " (", joined(parts), ')', language_.text.table_options));
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected || !database_.describe(name)) throw;
    }
    return database_.require_table(name);
}

// IF NOT EXISTS would need the privilege even for a schema that exists.
void table_editor::create_schema(const std::string& name) {
    if (name.empty() || language_.has_schema(database_, name)) return;
    try {
        run("CREATE SCHEMA " + language_.quote(name));
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected || !language_.has_schema(database_, name)) throw;
    }
}

void table_editor::add_column(const table_description& table, const new_column& added) {
    run(sdk::join("ALTER TABLE ", table.sql_name, " ADD COLUMN ", column_sql(added)));
}

void table_editor::widen_column(const table_description& table, const column& current, const sql_type& wider, const dialect& source) {
    redefine_column(table, current, [&] { return language_.widening_ddl(database_, table, current, wider, source); });
}

void table_editor::redefine_column(const table_description& table, const column& current, const std::function<std::string()>& make_ddl) {
    const std::string ddl = make_ddl();
    const auto check = [&] {
        require_unchanged(table, current);
        // MySQL's statement also repeats attributes that the description lacks, such as the comment.
        if (make_ddl() != ddl) throw sdk::retry_later("the table ", table.sql_name, " is being altered");
    };
    report(ddl, [&] { language_.run_checked_ddl(database_, table, check, ddl); });
}

// The type that was wider than the described one can be narrower than a newer one, and the server would round the stored values.
void table_editor::require_unchanged(const table_description& table, const column& described) {
    const std::optional<table_description> latest = database_.describe(table.location.text());
    if (!latest) throw sdk::retry_later("the table ", table.sql_name, " is being altered");
    const column* const found = latest->find(described.name);
    if (found == nullptr || *found != described)
        throw sdk::rejected("another session has just altered the column ", broker::quoted(described.name), " of ", table.sql_name);
}

void table_editor::add_primary_key(const table_description& table, std::span<const std::string> names) {
    run_unchecked(sdk::join("ALTER TABLE ", table.sql_name, " ADD PRIMARY KEY ", language_.name_list(names)));
}

void table_editor::index_referenced_columns(const table_description& table, std::span<const std::string> names) {
    if (std::ranges::any_of(table.unique_keys, [&](const auto& unique) { return std::ranges::equal(unique, names); })) return;
    run(language_.parent_index_ddl(table, names));
}

void table_editor::add_foreign_key(const table_description& table, const foreign_key& reference) {
    if (!language_.traits.alters_constraints)
        throw sdk::rejected(language_.traits.name, " cannot add a foreign key; create the table ", table.sql_name, " with ",
                            foreign_key_sql(reference));
    const std::string clause = foreign_key_sql(reference);
    const std::string name = sdk::join(own_key_prefix, broker::hex_of(sdk::id_from_text(table.sql_name + clause).data()));
    run_unchecked(sdk::join("ALTER TABLE ", table.sql_name, " ADD CONSTRAINT ", name, ' ', clause, language_.text.unchecked_constraint));
    // Each cascade would scan the table.
    const bool is_indexed = !table.primary_key.empty() && table.primary_key.front() == reference.columns.front();
    if (language_.traits.needs_foreign_key_index && !is_indexed)
        run(sdk::join("CREATE INDEX IF NOT EXISTS ", name, " ON ", table.sql_name, ' ', language_.name_list(reference.columns)));
}

void table_editor::drop_foreign_key(const table_description& table, const foreign_key& reference) {
    run(sdk::join("ALTER TABLE ", table.sql_name, " DROP ", language_.text.foreign_key_noun, ' ', language_.quote(reference.name)));
}

std::string table_editor::column_sql(const new_column& added) {
    if (const std::string_view problem = language_.name_problem(added.name); !problem.empty())
        throw sdk::rejected("cannot create the column ", broker::quoted(added.name), ": its name ", problem,
                            "; rename the field, or set extra_column");
    const std::string definition = sdk::join(language_.quote(added.name), ' ', language_.column_type_sql(database_, added.declared));
    return added.default_sql.empty() ? definition : sdk::join(definition, " DEFAULT ", added.default_sql);
}

std::string table_editor::foreign_key_sql(const foreign_key& reference) const {
    return sdk::join("FOREIGN KEY ", language_.name_list(reference.columns), " REFERENCES ", language_.quote_table(reference.parent.text()),
                     ' ', language_.name_list(reference.parent_columns), " ON UPDATE ", reference.on_update, " ON DELETE ",
                     reference.on_delete);
}

void table_editor::run_unchecked(const std::string& ddl) {
    language_.without_foreign_key_checks(database_, [&] { run(ddl); });
}

void table_editor::run(const std::string& ddl) {
    report(ddl, [&] { language_.run_ddl(database_, ddl); });
}

void table_editor::report(const std::string& ddl, const std::function<void()>& execution) {
    try {
        execution();
    } catch (const sql_error& failed) {
        if (failed.answer == sdk::status::disconnected || failed.answer == sdk::status::retry) throw;
        const ddl_error_cause cause = language_.cause_of_ddl_error(failed);
        const std::string_view advice =
            cause == ddl_error_cause::size ? "; define the table yourself, with shorter key columns and TEXT for other strings" : "";
        throw sdk::failure(cause == ddl_error_cause::configuration ? failed.answer : sdk::status::rejected,
                           sdk::join("create: ", failed.what(), advice, ", in: ", ddl));
    }
    host_.info("create: ", ddl);
}

}  // namespace mqb::sqlx::schema
