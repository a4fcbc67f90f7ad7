#include "key_bypass.hpp"

#include "dialects/dialects.hpp"

namespace mqb::sqlx::schema {

namespace {

// It follows the declaration of `written`. A setting of the transaction carries the definitions to key_restoration.
constexpr std::string_view key_suspension = R"(
    k record;
    restoration text := '';
BEGIN
    PERFORM set_config('session_replication_role', 'replica', true);
EXCEPTION WHEN insufficient_privilege THEN
    FOR k IN SELECT conname, conrelid::regclass child, pg_get_constraintdef(oid) definition FROM pg_constraint
            WHERE contype = 'f' AND (conrelid = ANY(written) OR confrelid = ANY(written)) ORDER BY oid LOOP
        IF NOT starts_with(k.conname, 'mqb_') THEN RAISE; END IF;
        EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', k.child, k.conname);
        restoration := restoration || format('ALTER TABLE %s ADD CONSTRAINT %I %s NOT VALID;', k.child, k.conname, k.definition);
    END LOOP;
    PERFORM set_config('mqb.restoration', restoration, true);
END)";

constexpr std::string_view key_restoration = "DO $$BEGIN EXECUTE coalesce(current_setting('mqb.restoration', true), ''); END$$";

}  // namespace

void bypass_foreign_keys(std::vector<statement>& statements, const std::set<const table_description*>& tables) {
    std::vector<std::string> names;
    names.reserve(tables.size());
    for (const table_description* const table : tables) names.push_back(postgres_constant(table->sql_name));
    const std::string block = sdk::join("DECLARE written oid[] := ARRAY[", joined(names), "]::regclass[];", key_suspension);
    *statements.emplace(statements.begin(), postgres_dialect()) << "DO " << postgres_constant(block);
    statements.emplace_back(postgres_dialect()) << key_restoration;
}

}  // namespace mqb::sqlx::schema
