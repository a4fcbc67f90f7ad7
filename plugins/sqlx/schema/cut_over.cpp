#include "cut_over.hpp"

#include "dialects/dialects.hpp"
#include "sequences.hpp"
#include "sql/capacity.hpp"
#include "table_migration.hpp"

namespace mqb::sqlx::schema {

namespace {

using finding_level = mirror::finding::level;

// The index, whether it is unique, and the column, for each column of each index.
statement index_columns_query(const dialect& language, const table_description& table) {
    statement query(language);
    const value name{type::text, table.location.name};
    if (language == postgres_dialect())
        query << "SELECT relname, indisunique::int, attname FROM pg_index JOIN pg_class c ON c.oid = indexrelid "
                 "CROSS JOIN unnest(indkey) WITH ORDINALITY k(number, n) LEFT JOIN pg_attribute ON attrelid = indrelid AND attnum = number "
                 "WHERE indisvalid AND n <= indnkeyatts AND indrelid = to_regclass("
              << value{type::text, table.sql_name} << ") ORDER BY 1, n";
    else if (language == mariadb_dialect())
        query << "SELECT index_name, non_unique = 0, column_name FROM information_schema.statistics WHERE table_name = " << name
              << " AND table_schema = " << value{type::text, table.location.schema} << " ORDER BY 1, seq_in_index";
    else
        query << "SELECT l.name, l.\"unique\", i.name FROM pragma_index_list(" << name
              << ") l, pragma_index_info(l.name) i ORDER BY 1, i.seqno";
    return query;
}

std::vector<column_group> indexes_in_target(connection& database, const table_description& table) {
    std::vector<column_group> indexes{{"", table.primary_key, true}};
    for (const auto& row : database.rows(index_columns_query(database.language, table))) {
        if (indexes.back().name != row[0]) indexes.push_back({row[0], {}, row[1] == "1"});
        indexes.back().columns.push_back(row[2]);
    }
    return indexes;
}

bool have_same_range(const sql_type& first, const sql_type& second) {
    return first.name == second.name && first.size == second.size && first.scale == second.scale && first.is_unsigned == second.is_unsigned;
}

struct table_handover {
    const table_model& model;
    table_migration migration;
    connection& database = model.database;
    std::vector<mirror::finding> findings = {};
    std::vector<std::string> missing = {};

    void set_sequence(const column& target) {
        const column_facts* const facts = model.facts_of(target);
        const bool is_within_mariadb = model.source.server == changes::origin::mysql && database.language == mariadb_dialect();
        if (is_within_mariadb && facts != nullptr && facts->default_sql.starts_with("nextval(")) return;  // it is a standalone sequence
        const bool is_numbered = facts != nullptr && facts->next_value.has_value();
        std::optional<std::string> refusal;
        if (is_numbered && !target.has_default && target.kind == type::integer && model.policy.widens_columns)
            refusal = refusal_of([&] { migration.add_numbering(target); });
        const column* const current = migration.table().find(target.name);
        if (current == nullptr) throw outdated_table_error();
        const std::string source_next = is_numbered ? *facts->next_value : "";
        const std::optional<std::string> next = advance_sequence(database, migration.table(), *current, source_next);
        if (next) {
            std::string text = sdk::join("the next value of ", broker::quoted(target.name), " is ", *next);
            if (is_numbered && source_next.empty())
                text += "; the source's sequence is not readable, so the numbers of deleted rows can return";
            findings.push_back({finding_level::note, std::move(text)});
        } else if (is_numbered) {
            missing.push_back("a sequence for " + broker::quoted(target.name));
            if (refusal)
                findings.push_back({finding_level::note, sdk::join("cannot number ", broker::quoted(target.name), ": ", *refusal)});
        }
    }

    void set_sequences() {
        const std::vector<column> all = migration.table().columns;
        for (const column& target : all) {
            try {
                set_sequence(target);
            } catch (const sdk::failure& failed) {
                if (failed.answer == sdk::status::disconnected) throw;
                findings.push_back(
                    {finding_level::error, sdk::join("cannot set the sequence of ", broker::quoted(target.name), ": ", failed.what())});
            }
        }
    }

    // A wider type holds the same rows, but the application would read other values from it, or lose a limit.
    std::optional<sql_type> missing_type(const column& target, const std::string& field) const {
        const source_column& source = model.source.columns.at(field);
        const sql_type current = type_of_column(database.language, target);
        sql_type wanted = model.column_for(field).declared;
        if (*source.declared.language == database.language) {
            const bool is_replaced = source.declared.group == family::other && wanted.group != family::other;
            if (is_replaced && current.name != source.declared.name) return source.declared;
            const sql_type original = type_of_column(database.language, description_of({field, source.base}));
            const bool is_comparable = original.group != family::other && current.group != family::json;
            if (is_comparable && !have_same_range(current, original)) return source.declared;
        }
        const bool is_narrower = current.group == wanted.group && widened(current, wanted).has_value();
        const bool are_numbers = database.language.traits.enforces_types && current.is_number() && wanted.is_number();
        const bool is_other_number = are_numbers && current.group != wanted.group;
        if (is_narrower || is_other_number || model.has_other_kind(target, field)) return wanted;
        return {};
    }

    void compare_column(const column_facts& facts) {
        const std::string name = broker::quoted(facts.name);
        const column* const target = model.column_of(migration.table(), facts.name);
        if (target == nullptr) return missing.push_back("the column " + name);
        if (const std::optional<sql_type> wanted = missing_type(*target, facts.name))
            missing.push_back(sdk::join("the type ", wanted->sql(), " for ", name));
        if (!facts.is_nullable && target->is_nullable) missing.push_back("NOT NULL on " + name);
        if (facts.is_generated && !target->is_generated) missing.push_back("the expression of " + name);
        const bool has_default = !facts.default_sql.empty() && facts.default_sql != "NULL" && !facts.next_value;
        if (has_default && !target->has_default) missing.push_back(sdk::join("the default ", facts.default_sql, " of ", name));
    }

    void compare_groups(std::span<const column_group> wanted, std::span<const column_group> existing, std::string_view noun) {
        for (const column_group& group : wanted) {
            const auto serves = [&](const column_group& other) {
                const bool has_same_columns = !group.columns.empty() && have_same_names(group.columns, other.columns);
                return (has_same_columns || other.name == group.name) && (other.is_unique || !group.is_unique);
            };
            if (std::ranges::any_of(existing, serves)) continue;
            missing.push_back(sdk::join(group.is_unique ? "the unique " : "the ", noun, ' ', broker::quoted(group.name), " (",
                                        joined(group.columns), ')'));
        }
    }

    void compare() {
        const table_description& table = migration.table();
        for (const column_facts& facts : model.source.facts) compare_column(facts);
        if (model.has_other_key(table, false)) missing.push_back(sdk::join("the primary key (", joined(model.source.key), ')'));
        compare_groups(model.source.indexes, indexes_in_target(database, table), "index");
        std::vector<column_group> references;
        for (const foreign_key& reference : database.foreign_keys(table)) references.push_back({reference.name, reference.columns});
        compare_groups(model.source.references, references, "foreign key");
        if (!missing.empty()) findings.push_back({finding_level::warning, "the target lacks " + joined(missing, "; ")});
        for (const column& target : table.columns)
            if (model.facts_of(target) == nullptr && !target.is_generated)
                findings.push_back({finding_level::note, "only the target has the column " + broker::quoted(target.name)});
    }
};

}  // namespace

std::vector<mirror::finding> cut_over(sdk::host_ref host, const table_model& model, const std::string& name) {
    std::optional<table_description> table = model.database.describe(name);
    if (!table) return {{finding_level::warning, "the target lacks this table"}};
    table_handover handover{model, table_migration(host, model.database, std::move(*table))};
    handover.set_sequences();
    handover.compare();
    return std::move(handover.findings);
}

mirror::finding cut_over_sequence(connection& database, const std::optional<std::string>& name, std::string_view source_next) {
    const std::optional<std::int64_t> number = broker::number_in<std::int64_t>(source_next);
    if (!number)
        return {finding_level::warning, "this sequence is not set, because its next value is unknown; grant SELECT on it in the source"};
    const std::optional<std::string> next = name ? advance_standalone_sequence(database, *name, *number) : std::nullopt;
    if (!next) return {finding_level::warning, sdk::join("the target lacks this sequence; create it with the next value ", *number)};
    return {finding_level::note, "the next value of this sequence is " + *next};
}

}  // namespace mqb::sqlx::schema
