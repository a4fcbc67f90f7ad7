#include "table_model.hpp"

#include "dialects/dialects.hpp"

namespace mqb::sqlx::schema {

namespace {

bool lists_name(std::span<const std::string> names, std::string_view name) {
    return std::ranges::any_of(names, [&](const std::string& listed) { return base::equals_ignoring_case(listed, name); });
}

type value_kind_of(const sql_type& declared) {
    if (declared.is_array) return type::array;
    if (declared.name == declared.language->text.json_type) return type::json;
    switch (declared.group) {
        case family::boolean: return declared.language->traits.has_type_attributes ? type::integer : type::boolean;
        case family::integer: return type::integer;
        case family::decimal:
        case family::real: return type::number;
        case family::binary: return type::binary;
        case family::json: return type::json;
        case family::timestamp: return type::timestamp;
        default: return type::text;
    }
}

// Empty for any other type.
std::string_view first_mariadb_version_with(std::string_view type_name) {
    if (type_name == "inet6") return "100500";
    if (type_name == "uuid") return "100700";
    return type_name == "inet4" ? "101000" : "";
}

}  // namespace

bool is_mariadb_only(const sql_type& declared) {
    return *declared.language == mariadb_dialect() && !first_mariadb_version_with(declared.name).empty();
}

sql_type type_in_target(const config& settings, connection& database, const source_column& source) {
    if (settings.repair && database.language == mariadb_dialect() && is_mariadb_only(source.base)) {
        const std::string probe = sdk::join("SELECT 0 /*M!", first_mariadb_version_with(source.base.name), " + 1 */");
        if (database.rows(database.sql(probe)).at(0).at(0) == "1") return make_type(database.language, source.base.name);
    }
    return database.language.resolved_type(database, source);
}

bool have_same_names(std::span<const std::string> first, std::span<const std::string> second) {
    return first.size() == second.size() && std::ranges::all_of(first, [&](const std::string& name) { return lists_name(second, name); });
}

column description_of(const new_column& added) {
    sql_type declared = added.declared;
    declared.collation.clear();
    column described{added.name, value_kind_of(declared), declared.sql()};
    if (declared.group == family::boolean && described.kind == type::integer) described.declared_type = "tinyint(1)";
    described.base_type = described.declared_type;
    return described;
}

table_model::table_model(const config& options, connection& target, std::string_view definition, bool has_steps)
    : settings(options), policy(options.policy()), database(target),
      source(definition.empty() ? source_table{} : source_table::parse(definition)),
      predicts_rows(!source.facts.empty() && !has_steps && !options.key_from) {}

bool table_model::is_written(std::string_view field) const {
    return settings.fields.empty() || std::ranges::count(settings.fields, field) != 0 || lists_name(settings.key_columns(), field);
}

std::string table_model::column_name(std::string_view field) const {
    return settings.lowercase_columns ? lower_case(field) : std::string(field);
}

const column* table_model::column_of(const table_description& table, std::string_view field) const {
    const column* const found = table.find(field);
    if (found == nullptr || found->name == settings.extra_column) return nullptr;
    return found->name == field || source.find(found->name) == nullptr ? found : nullptr;
}

new_column table_model::column_for(const std::string& field) const {
    const std::size_t key_size = lists_name(source.key, field) ? source.key.size() : 0;
    sql_type resolved = type_in_target(settings, database, source.columns.at(field));
    return {column_name(field), database.language.indexable_type(std::move(resolved), key_size)};
}

bool table_model::may_add(const table_description& table, std::string_view field) const {
    if (!policy.adds_columns || table.columns.size() >= settings.max_columns) return false;
    return field != settings.extra_column && database.language.name_problem(field).empty();
}

const column_facts* table_model::facts_of(const column& target) const {
    const auto is_namesake = [&](const column_facts& facts) { return base::equals_ignoring_case(facts.name, target.name); };
    auto found = std::ranges::find(source.facts, target.name, &column_facts::name);
    if (found == source.facts.end()) found = std::ranges::find_if(source.facts, is_namesake);
    return found == source.facts.end() ? nullptr : &*found;
}

bool table_model::refuses_null(const table_description& table, const column& target) const {
    if (target.is_nullable || target.is_generated || lists_name(table.primary_key, target.name)) return false;
    const column_facts* const facts = facts_of(target);
    if (facts == nullptr) return !target.has_default;
    return facts->is_nullable && !lists_name(source.key, facts->name);
}

bool table_model::has_other_kind(const column& target, const std::string& field) const {
    const dialect& language = database.language;
    const sql_type& declared = source.columns.at(field).base;
    const column expected = description_of(column_for(field));
    const sql_type current = type_of_column(language, target);
    const sql_type wanted = type_of_column(language, expected);
    if (target.is_generated || current == wanted) return false;
    if (is_mariadb_only(current) && current.name == declared.name) return false;
    if (!language.traits.enforces_types)
        return current.group != wanted.group || (expected.kind == type::boolean && target.kind != type::boolean);
    if (current.is_array != wanted.is_array) return true;
    if (*declared.language != language) {
        constexpr family chosen[] = {family::other, family::boolean, family::uuid, family::choice};
        if (std::ranges::count(chosen, current.group) != 0 || current.name == "binary") return false;
        if (wanted.group == family::text && current.group != family::json && current.group != family::binary) return false;
    } else if (current.group == wanted.group) {
        const bool has_variants = current.group == family::other || current.group == family::timestamp;
        return current.name != wanted.name && (has_variants || wanted.name == "jsonb");
    } else if (current.group == family::json && wanted.name == "longtext") {
        return false;  // MariaDB declares JSON as text
    }
    return current.group != wanted.group && !(current.is_number() && wanted.is_number());
}

bool table_model::uses_source_key() const {
    const bool has_chosen_key = settings.key && settings.key_columns() != std::vector<std::string>{"auto"};
    return !has_chosen_key && !settings.key_from && !source.facts.empty();
}

bool table_model::has_other_key(const table_description& table, bool is_exact) const {
    if (!uses_source_key()) return false;
    const auto has_column = [&](const std::string& name) { return table.find(name) != nullptr; };
    if (!predicts_rows && (source.key.empty() || !std::ranges::all_of(source.key, has_column))) return false;
    if (source.key.empty()) return is_exact && !table.primary_key.empty();

    const auto is_filled = [&](const std::string& name) {
        const column* const found = table.find(name);
        return found != nullptr && (!predicts_rows || facts_of(*found) != nullptr);
    };
    if (!std::ranges::all_of(table.primary_key, is_filled) && is_exact) return true;
    const auto serves = [&](const std::vector<std::string>& unique) {
        if (is_exact && predicts_rows && unique.size() != source.key.size()) return false;
        const auto identifies = [&](const std::string& name) {
            return lists_name(unique, name) && (!table.primary_key.empty() || !table.find(name)->is_nullable);
        };
        return std::ranges::all_of(source.key, identifies);
    };
    return std::ranges::none_of(table.unique_keys, serves);
}

}  // namespace mqb::sqlx::schema
