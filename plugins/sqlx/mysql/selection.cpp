#include "selection.hpp"

#include "access.hpp"

namespace mqb::sqlx::mysql {

namespace {

// Debezium's lists ignore case.
bool is_same_name(const capture_settings& settings, std::string_view left, std::string_view right) {
    return left == right || (settings.is_debezium() && left.size() == right.size() && lower_case(left) == lower_case(right));
}

bool is_match(const capture_settings& settings, const table_name& pattern, const table_name& name) {
    return is_same_name(settings, pattern.table, name.table) && is_same_name(settings, pattern.database, name.database);
}

// Of gh-ost and pt-online-schema-change.
bool is_work_table(std::string_view name) {
    constexpr std::string_view endings[] = {"_gho", "_ghc", "_ghk", "_del", "_new", "_old"};
    return name.starts_with('_') && std::ranges::any_of(endings, [&](std::string_view ending) { return name.ends_with(ending); });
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
    if (settings_.excludes(stored.database, stored.table)) return false;
    if (is_listed(stored)) return true;
    if (!is_whole && !is_listed({stored.database, "*"})) return false;
    if (!settings_.repair || !is_work_table(stored.table)) return !stored.table.starts_with("mqb_checkpoints_");
    const std::string note = stored.text() + " is left out as the work table of a migration; to capture it, name it in `tables`";
    if (is_first_mention(note)) host_.info(note);
    return false;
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

void selection::require_readable(const table_name& pattern) {
    if (read_obstacle(database_, pattern).empty()) return;
    const std::string problem = "the user may not read all captured tables; grant SELECT ON " + pattern.text() + ", or change `tables`";
    if (!settings_.repair || pattern.table == "*") throw sdk::bad_config(problem);
    warn_once(problem);
}

std::map<table_name, std::string> selection::hidden_tables(std::span<const table_name> visible) const {
    std::map<table_name, std::string> hidden;
    for (const table_name& name : patterns_) {
        if (name.table == "*" || !selects(name) || std::ranges::count(visible, name) > 0) continue;
        std::string obstacle = read_obstacle(database_, name);
        if (!obstacle.empty()) hidden.emplace(name, std::move(obstacle));
    }
    return hidden;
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
        if (settings_.mode() == capture_mode::snapshot) throw sdk::bad_config("tables: there is no table ", pattern.text());
        warn_once(sdk::join("there is no table ", pattern.text(), "; it will be captured once it is created"));
    }
    for (const table_name& name : existing) inspect(database_, name);
}

std::optional<catalog_table> selection::inspect(connection& session, const table_name& name) {
    std::optional<catalog_table> table;
    try {
        table = read_catalog(session, is_mariadb_, name);
    } catch (const sql_error& error) {
        const bool is_for_snapshot = &session != &database_;
        if (!settings_.repair || is_for_snapshot || !is_access_denied(error)) throw;
    }
    if (table) warn_of_limits(name, *table);
    return table;
}

void selection::warn_of_limits(const table_name& name, const catalog_table& table) {
    if (!table.can_be_captured()) return warn_once(sdk::join(name.text(), " is not captured, because its type is ", table.table_type));
    if (table.engine != "InnoDB" && settings_.mode() != capture_mode::capture_new)
        warn_once(
            sdk::join(name.text(), " uses ", table.engine, " instead of InnoDB, so its snapshot is exact only while it is not written"));
    if (settings_.mode() == capture_mode::snapshot) return;
    if (table.definition.key.empty())
        warn_once(name.text() + " has no primary key, so its changes have no key and its snapshot cannot resume; add one");
    for (const events::cascading_key& key : table.definition.foreign_keys)
        warn_once(sdk::join("the server does not log changes that cascade from ", key.schema, '.', key.table, " to ", name.text(),
                            " (ON UPDATE ", key.on_update, " ON DELETE ", key.on_delete,
                            "); a mirror needs both tables and the same foreign key"));
    if (settings_.column_types || settings_.repair) note_cascade_gap(name, table);
}

void selection::note_cascade_gap(const table_name& name, const catalog_table& table) {
    std::string& gap = cascade_gaps_[name];
    gap.clear();
    for (const events::cascading_key& key : table.definition.foreign_keys) {
        const table_name parent{key.schema, key.table};
        if (selects(parent)) continue;
        gap = sdk::join(parent.text(), " is not captured, so a mirror of ", name.text(),
                        " misses the changes that cascade from it; capture both tables, or repair regularly with verify_interval");
        warn_once(gap);
    }
}

bool selection::is_first_mention(const std::string& text) const {
    constexpr std::size_t max_remembered = 10'000;
    if (warnings_.size() == max_remembered) warnings_.clear();
    return warnings_.insert(text).second;
}

void selection::warn_once(const std::string& text) {
    if (is_first_mention(text)) host_.warning(text);
}

}  // namespace mqb::sqlx::mysql
