#include "selection.hpp"

#include <mysqld_error.h>

namespace mqb::sqlx::mysql {

namespace {

// Debezium's lists ignore case.
bool is_same_name(const capture_settings& settings, std::string_view left, std::string_view right) {
    return left == right || (settings.is_debezium() && left.size() == right.size() && lower_case(left) == lower_case(right));
}

bool is_match(const capture_settings& settings, const table_name& pattern, const table_name& name) {
    return is_same_name(settings, pattern.table, name.table) && is_same_name(settings, pattern.database, name.database);
}

}  // namespace

selection::selection(sdk::host_ref host, const capture_settings& settings, const server& origin, connection& database)
    : host_(host), settings_(settings), database_(database), is_mariadb_(origin.is_mariadb()), folds_names_(origin.folds_table_names()) {
    for (const std::string& text : settings.listed_tables()) {
        const std::size_t dot = text.find('.');
        const table_name pattern =
            folded({dot == std::string::npos ? origin.default_database() : text.substr(0, dot), text.substr(dot + 1)});
        patterns_.insert(pattern);
        if (pattern.database == "*")
            has_all_databases_ = true;
        else if (!selects({pattern.database, {}}))
            databases_.push_back(pattern.database);
    }
}

table_name selection::folded(const table_name& name) const {
    return folds_names_ ? table_name{lower_case(name.database), lower_case(name.table)} : name;
}

bool selection::is_in_all_databases(std::string_view database) const {
    constexpr std::string_view system_databases[] = {"information_schema", "mysql", "performance_schema", "sys"};
    return has_all_databases_ && std::ranges::count(system_databases, database) == 0;
}

std::vector<std::string> selection::databases() const {
    if (!has_all_databases_ && !settings_.is_debezium()) return databases_;
    std::vector<std::string> names;
    for (const auto& row : database_.rows(database_.sql("SELECT schema_name FROM information_schema.schemata")))
        if (selects({row.at(0), {}})) names.push_back(row[0]);
    for (const std::string& listed : databases_)
        if (std::ranges::none_of(names, [&](const std::string& name) { return is_same_name(settings_, name, listed); }))
            names.push_back(listed);
    return names;
}

// Capturing the table of a checkpoint store would turn each saved position into another change.
bool selection::selects(const table_name& name) const {
    const table_name stored = folded(name);
    const bool is_whole = is_in_all_databases(stored.database);
    const auto is_its_database = [&](const std::string& database) { return is_same_name(settings_, database, stored.database); };
    if (stored.table.empty()) return is_whole || std::ranges::any_of(databases_, is_its_database);
    const auto is_listed = [&](const table_name& entry) {
        const auto matches = [&](const table_name& pattern) { return is_match(settings_, pattern, entry); };
        return patterns_.contains(entry) || (settings_.is_debezium() && std::ranges::any_of(patterns_, matches));
    };
    if (is_listed(stored)) return true;
    return (is_whole || is_listed({stored.database, "*"})) && !stored.table.starts_with("mqb_checkpoints_");
}

std::vector<table_name> selection::list_where(std::string_view condition) const {
    std::vector<table_name> tables;
    for (const std::string& name : databases()) {
        statement query = database_.sql("SELECT table_name FROM information_schema.tables WHERE table_schema = ");
        for (const auto& row : database_.rows(query << value{type::text, name} << " AND " << condition))
            if (selects({name, row.at(0)})) tables.push_back({name, row[0]});
    }
    return tables;
}

// The catalog omits tables that the user may not read. The server checks privileges before it looks for a table, so the name * tests
// those on the whole database.
void selection::require_readable(const table_name& pattern) const {
    try {
        database_.rows(database_.sql(sdk::join("SELECT * FROM ", sql_name(pattern), " LIMIT 0")));
    } catch (const sql_error& error) {
        if (has_code(error, ER_TABLEACCESS_DENIED_ERROR) || has_code(error, ER_COLUMNACCESS_DENIED_ERROR))
            throw sdk::bad_config("the user may not read all captured tables; grant SELECT ON ", pattern.text(), ", or change `tables`");
        if (!has_code(error, ER_NO_SUCH_TABLE) && !has_code(error, ER_BAD_DB_ERROR)) throw;
    }
}

void selection::check() {
    const std::vector<table_name> existing = list_where("table_type <> 'VIEW'");
    for (const table_name& pattern : patterns_) {
        require_readable(pattern);
        const auto matches = [&](const table_name& name) {
            if (pattern.database == "*") return true;
            return is_match(settings_, pattern, folded({name.database, pattern.table == "*" ? "*" : name.table}));
        };
        if (std::ranges::any_of(existing, matches)) continue;
        if (settings_.consume == capture_mode::snapshot) throw sdk::bad_config("tables: there is no table ", pattern.text());
        warn_once(sdk::join("there is no table ", pattern.text(), "; it will be captured once it is created"));
    }
    for (const table_name& name : existing) inspect(database_, name);
}

std::optional<catalog_table> selection::inspect(connection& session, const table_name& name) {
    std::optional<catalog_table> table = read_catalog(session, is_mariadb_, name);
    if (table) warn_of_limits(name, *table);
    return table;
}

void selection::warn_of_limits(const table_name& name, const catalog_table& table) {
    if (!table.can_be_captured()) return warn_once(sdk::join(name.text(), " is not captured, because its type is ", table.table_type));
    if (table.engine != "InnoDB" && settings_.consume != capture_mode::capture_new)
        warn_once(
            sdk::join(name.text(), " uses ", table.engine, " instead of InnoDB, so its snapshot is exact only while it is not written"));
    if (settings_.consume == capture_mode::snapshot) return;
    if (table.definition.key.empty())
        warn_once(name.text() + " has no primary key, so its changes have no key and its snapshot cannot resume; add one");
    for (const events::cascading_key& key : table.definition.foreign_keys)
        warn_once(sdk::join("the server does not log changes that cascade from ", key.schema, '.', key.table, " to ", name.text(),
                            " (ON UPDATE ", key.on_update, " ON DELETE ", key.on_delete,
                            "); a mirror needs both tables and the same foreign key"));
}

void selection::warn_once(const std::string& text) {
    constexpr std::size_t max_remembered = 10'000;
    if (warnings_.size() == max_remembered) warnings_.clear();
    if (warnings_.insert(text).second) host_.warning(text);
}

}  // namespace mqb::sqlx::mysql
