#include "target_check.hpp"

#include "dialects/dialects.hpp"
#include "sql/capacity.hpp"
#include "table_migration.hpp"

namespace mqb::sqlx::schema {

namespace {

struct target_checker {
    const table_model& model;
    const config& settings = model.settings;
    connection& database = model.database;
    const bool adapts = settings.repair && model.policy.widens_columns;
    std::vector<mirror::finding> findings = {};

    void warn(std::string text) { findings.push_back({mirror::finding::level::warning, std::move(text)}); }
    // A step may remove the cause.
    void fail(std::string text) {
        if (!model.predicts_rows) return warn(std::move(text));
        findings.push_back({mirror::finding::level::error, std::move(text)});
    }

    void check_creation(const table_id& table) {
        if (!model.policy.creates_tables)
            return warn("the target has no such table, so a row would stop it; create it, or set create: true");
        check_table_id(database.language, table);
        const bool has_schema = table.schema.empty() || database.language.has_schema(database, table.schema);
        if (database.language != postgres_dialect()) return;
        statement query =
            database.sql(has_schema ? "SELECT 1 WHERE has_schema_privilege(" : "SELECT 1 WHERE has_database_privilege(current_database()");
        if (has_schema) database.language.append_schema(query, table.schema);
        if (database.rows(query << "::text, 'CREATE')").empty())
            fail(sdk::join("the user may not create it; grant CREATE on the target's ", has_schema ? "schema" : "database"));
    }

    void check_dates(const column_facts& facts, const column* target) {
        if (!facts.has_zero_dates && facts.default_sql.find("0000-00-00") == std::string::npos) return;
        if (database.language.unstorable_date("0000-00-00").empty() || settings.on_invalid_value == invalid_value_policy::replace) return;
        const family group =
            target != nullptr ? type_of_column(database.language, *target).group : model.source.columns.at(facts.name).base.group;
        if (group != family::date && group != family::timestamp) return;
        const std::string problem = sdk::join("the column ", broker::quoted(facts.name), facts.has_zero_dates ? " has" : " defaults to",
                                              " a zero date, which the target cannot store; set on_invalid_value: replace to write NULL");
        if (facts.has_zero_dates) return fail(problem);
        warn(problem);
    }

    void check_addition(const std::string& field) {
        if (settings.extra_column) return;
        const std::string title = "the column " + broker::quoted(field);
        if (!model.policy.adds_columns) {
            if (model.policy.rejects_unknown_fields) fail(title + " is missing in the target; add it, or set create: true");
        } else if (const std::string_view problem = database.language.name_problem(field); !problem.empty()) {
            fail(sdk::join("the name of ", title, ' ', problem, "; rename the field, or set extra_column"));
        }
    }

    void check_type(const column_facts& facts, const column& target) {
        const sql_type current = type_of_column(database.language, target);
        const sql_type wanted = model.column_for(facts.name).declared;
        const bool is_narrower = widened(current, wanted).has_value();
        const bool is_kept_as_text = current.group == family::text && wanted.group != family::binary;
        const bool is_converted = !is_kept_as_text && database.language.traits.enforces_types && current.group != wanted.group &&
                                  model.has_other_kind(target, facts.name);
        if (is_narrower ? !model.policy.widens_columns && current.group == wanted.group : is_converted)
            warn(sdk::join("the column ", broker::quoted(target.name), " is ", target.declared_type,
                           ", which can refuse the source's values; alter it to ", wanted.sql()));
        if (facts.labels.empty() || adapts) return;
        const enum_type existing = enum_type::of(database, target);
        for (const std::string& label : facts.labels)
            if (!existing.name.empty() && std::ranges::count(existing.labels, label) == 0)
                return warn(sdk::join("the type ", existing.name, " lacks the label ", broker::quoted(label), "; add it"));
    }

    void check_constraints(const table_description& table) {
        if (adapts) return;
        const bool gains_key = table.primary_key.empty() && settings.create && database.language.traits.alters_constraints;
        if (model.has_other_key(table, false) && !gains_key) {
            const std::string problem =
                sdk::join("the source identifies rows by (", joined(model.source.key), "); give the target that primary key, or set `key`");
            if (table.unique_keys.empty() || settings.create)
                fail(problem);
            else
                warn(problem);
        }
        for (const column& target : table.columns)
            if (model.refuses_null(table, target))
                warn(sdk::join("the column ", broker::quoted(target.name), " is NOT NULL, but ",
                               model.facts_of(target) != nullptr ? "not in the source" : "the source lacks it", "; drop that constraint"));
    }

    void check(const std::string& name) {
        const std::optional<table_description> table = database.describe(name);
        if (!table) check_creation(table_id::parse(name));
        std::size_t additions = 0;
        for (const column_facts& facts : model.source.facts) {
            if (!model.is_written(facts.name)) continue;
            const column* const target = table ? model.column_of(*table, facts.name) : nullptr;
            check_dates(facts, target);
            if (!model.predicts_rows) continue;
            if (target != nullptr) {
                check_type(facts, *target);
                continue;
            }
            ++additions;
            if (table || model.policy.adds_columns) check_addition(facts.name);
        }
        const std::size_t width = additions + (table ? table->columns.size() : 0);
        if (additions > 0 && width > settings.max_columns && settings.create && !settings.extra_column)
            fail(sdk::join("it needs ", width, " columns; raise max_columns"));
        if (table && model.predicts_rows) check_constraints(*table);
    }
};

}  // namespace

std::vector<mirror::finding> check_target(const table_model& model, const std::string& name) {
    target_checker checker{model};
    checker.check(name);
    return std::move(checker.findings);
}

std::optional<mirror::finding> check_key_cycles(connection& database) {
    if (database.language != postgres_dialect()) return {};
    const text_rows found = database.rows(database.sql(
        "WITH RECURSIVE link AS (SELECT conrelid child, confrelid parent FROM pg_constraint WHERE contype = 'f' AND conrelid <> confrelid "
        "AND NOT starts_with(conname, 'mqb_') AND current_setting('session_replication_role') <> 'replica'), "
        "path AS (TABLE link UNION SELECT path.child, link.parent FROM path JOIN link ON link.child = path.parent) "
        "SELECT string_agg(child::regclass::text, ', ' ORDER BY child) FROM path WHERE child = parent"));
    if (found.at(0).at(0).empty()) return {};
    try {
        database.rows(database.sql(database.language.text.foreign_key_bypass));
        return {};
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
    }
    return mirror::finding{
        mirror::finding::level::warning,
        sdk::join("the target's tables ", found[0][0],
                  " refer to each other, so a row can arrive before its parent; drop these foreign keys until the cut-over, or ",
                  database.language.text.foreign_key_bypass_grant, " to the user")};
}

}  // namespace mqb::sqlx::schema
