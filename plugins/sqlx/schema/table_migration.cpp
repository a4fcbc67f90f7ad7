#include "table_migration.hpp"

#include "dialects/dialects.hpp"
#include "dialects/mariadb_columns.hpp"
#include "sqlite_rebuild.hpp"

#include <mqb/base/hex.hpp>

#include <set>

namespace mqb::sqlx::schema {

namespace {

// DDL takes no parameters.
std::string constant_sql(const dialect& language, value given) {
    if (given.kind == type::binary) {
        const std::string digits = base::to_hex(given.data);
        return language == postgres_dialect() ? postgres_constant("\\x" + digits) : sdk::join("X'", digits, '\'');
    }
    if (given.data.find('\0') != std::string_view::npos) throw sdk::rejected("a default cannot have a NUL character");
    if (language == postgres_dialect()) return postgres_constant(given.data);
    if (given.kind == type::boolean) return given.data == "true" ? "1" : "0";
    if (given.kind != type::text && given.kind != type::json && broker::number_in<std::uint64_t>(given.data))
        return std::string(given.data);
    std::string text;
    for (const char c : given.data) text.append(c == '\\' && language.traits.has_backslash_escapes ? 2 : 1, c);
    return delimited_name(text, '\'');
}

// MySQL allows only an expression as the default of a large type, and does not store its quotes and backslashes reliably.
std::string default_sql_of(const sql_type& declared, value given) {
    const dialect& language = *declared.language;
    const bool is_large = declared.name.ends_with("text") || declared.name.ends_with("blob") || declared.group == family::json;
    if (language != mariadb_dialect() || !is_large) return constant_sql(language, given);
    if (given.data.empty()) return "('')";
    return sdk::join(declared.group == family::binary ? "(X'" : "(CONVERT(X'", base::to_hex(given.data),
                     declared.group == family::binary ? "')" : "' USING utf8mb4))");
}

// MySQL has no USING. This assignment gives text the spelling that the new type reads, and can be repeated. Empty if none is needed.
std::string mariadb_respelling(const std::string& name, const sql_type& wanted) {
    switch (wanted.group) {
        case family::boolean: return sdk::join(name, " = (", name, " = 'true') WHERE ", name, " IN ('true', 'false')");
        case family::timestamp: return sdk::join(name, " = TRIM(TRAILING 'Z' FROM TRIM(TRAILING '+00' FROM ", name, "))");
        case family::json: return sdk::join(name, " = JSON_QUOTE(", name, ") WHERE NOT JSON_VALID(", name, ')');
        default: return {};
    }
}

}  // namespace

std::optional<std::string> refusal_of(const std::function<void()>& work) {
    try {
        work();
        return {};
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        return failed.what();
    }
}

enum_type enum_type::of(connection& database, const column& described) {
    if (database.language != postgres_dialect()) return {};
    statement query = database.sql(
        "SELECT enumtypid::regtype::text, enumlabel FROM pg_type t JOIN pg_enum ON enumtypid IN (t.oid, typelem) WHERE t.oid = "
        "to_regtype(");
    enum_type found;
    for (const auto& row : database.rows(query << value{type::text, described.base_type} << ") ORDER BY enumsortorder")) {
        found.name = row[0];
        found.labels.push_back(row[1]);
    }
    return found;
}

bool table_migration::is_empty() const { return database_.rows(database_.sql("SELECT 1 FROM ") << table_.sql_name << " LIMIT 1").empty(); }

bool table_migration::has_referrers() const { return !database_.rows(language_.referrers_query(table_) << " LIMIT 1").empty(); }

void table_migration::alter(std::string_view clause) {
    editor_.run_unchecked(sdk::join("ALTER TABLE ", table_.sql_name, ' ', clause));
    refresh();
}

void table_migration::rebuild(const table_description& wanted) {
    rebuild_sqlite_table(editor_, database_, wanted, database_.foreign_keys(table_));
    refresh();
}

void table_migration::rebuild_with(const column& changed) {
    table_description wanted = table_;
    *std::ranges::find(wanted.columns, changed.name, &column::name) = changed;
    rebuild(wanted);
}

void table_migration::add_column(new_column added, value initial) {
    if (!initial.is_null()) added.default_sql = default_sql_of(added.declared, initial);
    editor_.add_column(table_, added);
    refresh();
}

void table_migration::rename_column(const column& current, std::string_view name) {
    if (const std::string_view problem = language_.name_problem(name); !problem.empty())
        throw sdk::rejected("the name ", broker::quoted(name), ' ', problem);
    alter(sdk::join("RENAME COLUMN ", language_.quote(current.name), " TO ", language_.quote(name)));
}

void table_migration::drop_column(const column& current) {
    const std::string clause = "DROP COLUMN " + language_.quote(current.name);
    drop_own_foreign_keys(&current);
    alter(clause);
}

void table_migration::allow_null(const column& current) {
    if (language_ == postgres_dialect()) return alter(sdk::join("ALTER ", language_.quote(current.name), " DROP NOT NULL"));
    if (language_ == mariadb_dialect()) return redefine(current, [&] { return mariadb_nullable_ddl(database_, table_, current); });
    column changed = current;
    changed.is_nullable = true;
    rebuild_with(changed);
}

void table_migration::widen(const column& current, const sql_type& wider, const dialect& source) {
    edit_column([&] { editor_.widen_column(table_, current, wider, source); });
}

void table_migration::redefine(const column& current, const std::function<std::string()>& make_ddl) {
    edit_column([&] { language_.without_foreign_key_checks(database_, [&] { editor_.redefine_column(table_, current, make_ddl); }); });
}

// A refusal counts only if no other session has altered the columns.
void table_migration::edit_column(const std::function<void()>& edit) {
    try {
        edit();
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::rejected || database_.require_table(table_.location.text()).columns == table_.columns) throw;
        throw sdk::retry_later(failed.what());
    }
    refresh();
}

void table_migration::convert(const column& current, const sql_type& wanted) {
    const std::string name = language_.quote(current.name);
    const std::string declared = language_.column_type_sql(database_, wanted);
    if (language_ == mariadb_dialect()) {
        const std::string respelling = type_of_column(language_, current).group == family::text ? mariadb_respelling(name, wanted) : "";
        if (!respelling.empty()) editor_.run(sdk::join("UPDATE ", table_.sql_name, " SET ", respelling));
        const std::string comment = constant_sql(language_, {type::text, mariadb_column_comment(database_, table_, current)});
        return alter(sdk::join("MODIFY ", name, ' ', declared, current.is_nullable ? "" : " NOT NULL", " COMMENT ", comment));
    }
    if (language_ == sqlite_dialect()) {
        column changed = current;
        changed.declared_type = declared;
        return rebuild_with(changed);
    }
    const std::string clause = sdk::join("ALTER ", name, " DROP DEFAULT, ALTER ", name, " TYPE ", declared);
    if (wanted.group == family::text && !wanted.is_array) return alter(clause);  // an explicit cast would cut long values off
    const auto cast = [&] { alter(sdk::join(clause, " USING ", name, "::", declared)); };
    if (wanted.group != family::json) return cast();
    if (refusal_of(cast)) alter(sdk::join(clause, " USING to_jsonb(", name, ')'));
}

void table_migration::add_numbering(const column& current) {
    const std::string name = language_.quote(current.name);
    if (language_ == postgres_dialect())
        return alter(sdk::join("ALTER ", name, " SET NOT NULL, ALTER ", name, " ADD GENERATED BY DEFAULT AS IDENTITY"));
    // The others would number the existing NULLs.
    if (table_.primary_key != std::vector{current.name}) throw sdk::rejected("it is not the whole primary key");
    if (language_ == mariadb_dialect()) return redefine(current, [&] { return mariadb_numbering_ddl(database_, table_, current); });
    column changed = current;
    changed.declared_type = "INTEGER";
    rebuild_with(changed);
}

// It goes backwards, so that each label can be placed before its successor.
bool table_migration::add_labels(const column& current, std::span<const std::string> labels) {
    const enum_type existing = enum_type::of(database_, current);
    if (existing.name.empty()) return false;
    std::set<std::string> unmatched(existing.labels.begin(), existing.labels.end());
    bool has_added = false;
    std::string place;
    for (auto label = labels.rbegin(); label != labels.rend(); ++label) {
        const std::string constant = constant_sql(language_, {type::text, *label});
        if (unmatched.erase(*label) == 0) {
            editor_.run(sdk::join("ALTER TYPE ", existing.name, " ADD VALUE IF NOT EXISTS ", constant, place));
            has_added = true;
        }
        place = " BEFORE " + constant;
    }
    return has_added && !unmatched.empty();
}

std::string table_migration::key_removal() const {
    if (language_ == postgres_dialect()) {
        statement query = database_.sql("SELECT conname FROM pg_constraint WHERE contype = 'p' AND conrelid = to_regclass(");
        const text_rows found = database_.rows(query << value{type::text, table_.sql_name} << ")");
        if (found.empty()) throw outdated_table_error();
        return "DROP CONSTRAINT " + language_.quote(found[0][0]);
    }
    // AUTO_INCREMENT and both ends of a foreign key need an index.
    const bool needs_index =
        table_.find(table_.primary_key.front())->has_default || has_referrers() || !database_.foreign_keys(table_).empty();
    return needs_index ? "DROP PRIMARY KEY, ADD INDEX " + language_.name_list(table_.primary_key) : "DROP PRIMARY KEY";
}

void table_migration::replace_key(std::span<const std::string> names) {
    if (language_.traits.alters_constraints) {
        std::vector<std::string> clauses;
        if (!table_.primary_key.empty()) clauses.push_back(key_removal());
        if (!names.empty()) clauses.push_back("ADD PRIMARY KEY " + language_.name_list(names));
        return alter(joined(clauses));
    }
    table_description wanted = table_;
    wanted.primary_key.assign(names.begin(), names.end());
    for (column& member : wanted.columns)
        if (std::ranges::count(names, member.name) != 0) member.is_nullable = false;
    const std::vector<std::string> former_key = table_.primary_key;
    rebuild(wanted);
    if (former_key.empty() || !has_referrers()) return;
    editor_.index_referenced_columns(table_, former_key);
    refresh();
}

void table_migration::replace_foreign_keys(std::span<const foreign_key> references) {
    rebuild_sqlite_table(editor_, database_, table_, references);
    refresh();
}

void table_migration::drop_own_foreign_keys(const column* used) {
    const auto is_selected = [&](const foreign_key& reference) {
        if (used != nullptr && std::ranges::count(reference.columns, used->name) == 0) return false;
        if (language_.traits.alters_constraints) return is_own_foreign_key(reference);
        return reference.changes_children();  // SQLite's keys have no names
    };
    std::vector<foreign_key> references = database_.foreign_keys(table_);
    if (language_.traits.alters_constraints) {
        for (const foreign_key& reference : references)
            if (is_selected(reference)) editor_.drop_foreign_key(table_, reference);
    } else if (std::erase_if(references, is_selected) != 0) {
        refusal_of([&] { replace_foreign_keys(references); });  // such a table is the operator's
    }
}

void table_migration::drop_table() {
    if (language_ == sqlite_dialect()) return drop_sqlite_table(editor_, database_, table_);
    for (const auto& row : database_.rows(database_.sql(language_.text.references_query))) {
        if (table_id{row[3], row[4]} != table_.location) continue;
        const table_description child = database_.require_table(table_id{row[0], row[1]}.text());
        for (const foreign_key& reference : database_.foreign_keys(child))
            if (reference.parent == table_.location && is_own_foreign_key(reference)) editor_.drop_foreign_key(child, reference);
    }
    editor_.run("DROP TABLE " + table_.sql_name);
}

}  // namespace mqb::sqlx::schema
