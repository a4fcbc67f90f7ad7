#include "dialect.hpp"

#include "capacity.hpp"
#include "guarded_transaction.hpp"
#include "type_mapping.hpp"

namespace mqb::sqlx {

std::string dialect::name_list(std::span<const std::string> names) const {
    std::vector<std::string> parts;
    for (const std::string& name : names) parts.push_back(quote(name));
    return sdk::join('(', joined(parts), ')');
}

std::string_view dialect::name_problem(std::string_view name) const {
    if (name.empty()) return "is empty";
    if (std::ranges::any_of(name, [](char c) { return static_cast<unsigned char>(c) < ' '; })) return "has a control character";
    return name_limit_problem(name);
}

void dialect::append_schema(statement& query, std::string_view schema) const {
    if (schema.empty())
        query << text.default_schema;
    else
        query << value{type::text, schema};
}

std::string dialect::upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const {
    return on_conflict_clause(key, others, {}, {});
}

// An equal version is applied, because two changes can share a timestamp.
std::string dialect::on_conflict_clause(std::span<const std::string> key, std::span<const std::string> others, std::string_view version,
                                        std::string_view stored_version) {
    std::string clause = sdk::join(" ON CONFLICT (", joined(key), ") DO ");
    if (others.empty()) return clause + "NOTHING";
    std::vector<std::string> assignments;
    for (const std::string& name : others) assignments.push_back(sdk::join(name, " = excluded.", name));
    clause += "UPDATE SET " + joined(assignments);
    if (version.empty()) return clause;
    return sdk::join(clause, " WHERE ", stored_version, " IS NULL OR ", stored_version, " <= excluded.", version);
}

std::unique_ptr<guarded_transaction> dialect::guard_transactions(connection& database, const guard_settings& settings) const {
    return std::make_unique<guarded_transaction>(database, settings);
}

void dialect::run_ddl(connection& database, const std::string& ddl) const {
    database.transaction([&] { database.execute(ddl); });
}

void dialect::run_checked_ddl(connection& database, const table_description& table, const std::function<void()>& check,
                              const std::string& ddl) const {
    database.transaction([&] {
        // This only takes the lock. LOCK TABLE needs other privileges than the statement, and refuses a foreign table.
        database.execute(sdk::join("ALTER TABLE ", table.sql_name, " DROP CONSTRAINT IF EXISTS mqb_none"));
        check();
        database.execute(ddl);
    });
}

void dialect::append_expiry_condition(statement& removal, std::string_view /*table*/, value now) const {
    removal << "expires_at <= " << now << " LIMIT 100000";
}

void dialect::for_each_hash_query(const std::string& start, values hashes, const std::function<void(const statement&)>& run) const {
    for_each_key_list(hashes, [&](values keys) {
        statement query(*this);
        query << start << "IN ";
        run(query.in_list(keys));
    });
}

sql_type dialect::type_of(const column& described) const {
    const std::string& name = described.base_type.empty() ? described.declared_type : described.base_type;
    return parse_type(*this, name).value_or(make_type(*this, ""));
}

sql_type dialect::resolved_type(connection& /*database*/, const source_column& source) const { return translated_type(source.base, *this); }

bool dialect::rounds_text(const sql_type& column_type, std::string_view given) const { return cuts_spaces(column_type, given); }

}  // namespace mqb::sqlx
