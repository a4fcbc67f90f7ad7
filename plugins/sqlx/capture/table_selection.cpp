#include "table_selection.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::sqlx {

table_selection::table_selection(sdk::host_ref host, const capture_config& settings, connection& database)
    : host_(host), settings_(settings), database_(database) {
    if (!settings.names_tables()) return;
    std::vector<std::string> names;
    for (const std::string& name : settings.listed_tables()) names.push_back(postgres_dialect().quote_table(name));
    if (names.empty()) return;
    listed_ = joined(names, ",");

    const std::set<std::string> published = published_oids();
    std::vector<std::string> unpublished = names;
    const text_rows family = add_listed_tables();
    for (const auto& row : family)
        if (published.contains(row[1])) std::erase(unpublished, row[0]);
    for (const auto& row : family)
        if (std::ranges::contains(unpublished, row[0])) unpublished_.push_back(row);
    has_others_ = !std::ranges::includes(oids_, published);
    if (unpublished.empty()) return;
    const std::string problem = sdk::join("the existing publication ", broker::quoted(settings.publication), " does not list ",
                                          joined(unpublished), "; change it with ALTER PUBLICATION");
    // A migration may have replaced the tables of a mirror that has run before.
    const statement slot = database.sql("SELECT 1 FROM pg_replication_slots WHERE slot_name = ") << value{type::text, settings.slot_name};
    if (unpublished.size() == names.size() && (!settings.repair || database.rows(slot).empty()))
        throw sdk::bad_config(problem, ", or capture all of its tables with postgres_cdc and without the option tables");
    host.warning(problem);
}

bool table_selection::lacks_existing_table(const std::function<bool(const table_id&)>& was_captured) const {
    std::set<std::string> known;
    for (const auto& row : unpublished_)
        if (was_captured({row[2], row[3]})) known.insert(row[0]);
    return std::ranges::any_of(unpublished_, [&](const auto& row) { return row[4] != "true" && !known.contains(row[0]); });
}

std::set<std::string> table_selection::published_oids() {
    std::set<std::string> oids;
    for (const published_table& table : published_tables(database_, settings_.publication)) oids.insert(std::to_string(table.oid));
    return oids;
}

std::vector<published_table> table_selection::tables() {
    std::vector<published_table> selected = published_tables(database_, settings_.publication);
    std::erase_if(selected,
                  [&](const published_table& table) { return is_excluded(settings_, table.id) || is_excluded(settings_, table.root); });
    if (listed_.empty()) return selected;
    add_listed_tables();
    std::erase_if(selected, [&](const published_table& table) { return !oids_.contains(std::to_string(table.oid)); });
    return selected;
}

// Returns a row for each listed table and each of its descendants, which begins with the listed name and the OID.
text_rows table_selection::add_listed_tables() {
    // Debezium's lists ignore case.
    constexpr std::string_view any_case = R"(LEFT JOIN (pg_class t JOIN pg_namespace s ON s.oid = relnamespace) )"
                                          R"(ON relkind IN ('r', 'p') AND lower(nspname || '.' || relname) = lower(replace(n, '"', '')) )";
    statement query = database_.sql("WITH RECURSIVE family(listed, member) AS (SELECT n, coalesce(");
    if (settings_.is_debezium()) query << "t.oid::regclass, ";
    query << "to_regclass(n), to_regclass(lower(n)))::oid FROM unnest(string_to_array(" << value{type::text, listed_} << ", ',')) n ";
    if (settings_.is_debezium()) query << any_case;
    query << "UNION SELECT listed, inhrelid FROM pg_inherits JOIN family ON inhparent = member) "
             "SELECT listed, member, nspname, relname, member IS NULL OR relkind = 'p' OR relhassubclass FROM family "
             "LEFT JOIN pg_class c ON c.oid = member LEFT JOIN pg_namespace s ON s.oid = relnamespace";
    text_rows family = database_.rows(query);
    for (const auto& row : family) {
        oids_.insert(row[1]);
        names_.emplace(row[2], row[3]);
        if (row[4] == "true") may_have_lost_tables_ = true;
    }
    return family;
}

std::string table_selection::signature() const {
    std::string text = has_others_ ? ' ' + listed_ : "";
    if (!settings_.exclude_tables.empty()) text += " without " + joined(settings_.exclude_tables, ",");
    if (settings_.repair) text += " repair";
    return text;
}

void table_selection::classify(relation& table) {
    const std::string oid = std::to_string(table.oid);
    const bool exists = find_root(database_, table);
    table.is_excluded = is_excluded(settings_, {table.schema, table.name}) || is_excluded(settings_, {table.root_schema, table.root_name});
    table.is_selected = false;
    if (table.is_excluded) return;
    const auto matches = [&] { return has_name(table) || oids_.contains(oid); };
    if (!matches()) add_listed_tables();
    table.is_selected = matches();
    if (table.is_selected || !may_have_lost_tables_) return;
    // The catalog shows neither the parent of a dropped or detached partition, nor the former members of the publication.
    if (!exists && !has_others_)
        table.is_selected = true;
    else if (!exists || !published_oids().contains(oid))
        undecidable_.insert(table.oid);
}

bool table_selection::admits(const relation& table) {
    if (table.is_selected) return true;
    if (table.is_excluded) return false;
    if (undecidable_.erase(table.oid) != 0)
        broker::report_gap(
            host_, sdk::join("the changes of the table ", table.schema, '.', table.name, " are skipped, although it may have been part of ",
                             listed_, " before it was dropped or left the publication"));
    else if (!std::exchange(has_warned_, true))
        host_.warn(sdk::join("the changes of ", table.schema, '.', table.name, " and of any other table in the publication ",
                             broker::quoted(settings_.publication), " are skipped, because the route names only ", listed_));
    return false;
}

}  // namespace mqb::sqlx
