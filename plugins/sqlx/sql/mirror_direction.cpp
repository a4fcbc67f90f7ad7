#include "mirror_direction.hpp"

#include "mirror/json_form.hpp"
#include "mirror/table_record.hpp"

#include <set>

namespace mqb::sqlx {

namespace {

struct original_table {
    std::string route;
    std::string origin;  // as marker::origin, but a MariaDB server may lack its address
    std::string table;   // SCHEMA.TABLE

    bool operator==(const original_table&) const = default;
};

}  // namespace

}  // namespace mqb::sqlx

template <>
struct mqb::mirror::json_form<mqb::sqlx::original_table> {
    static void members(auto& value, const auto& visit) {
        visit("route", value.route);
        visit("origin", value.origin);
        visit("table", value.table);
    }
};

namespace mqb::sqlx {

namespace {

struct position_row {
    explicit position_row(const std::vector<std::string>& cells)
        : route(cells.at(0)), target(cells.at(1)), source(cells.at(2)), source_table(cells.at(3)) {}

    const std::string& route;
    const std::string& target;
    const std::string& source;
    const std::string& source_table;  // in a row without a target, its JSON entry
};

// The last part of `cdc.source` names the slot or the checkpoint.
std::string origin_in_source(std::string_view source) {
    return sdk::join(source.starts_with("postgres/") ? "" : "mysql/", source.substr(0, source.rfind('/')));
}

// By route and SCHEMA.TABLE. Only markers have an exact origin.
std::map<std::pair<std::string, std::string>, std::string> recorded_origins(const text_rows& positions) {
    std::map<std::pair<std::string, std::string>, std::string> origins;
    for (const auto& cells : positions) {
        const position_row row(cells);
        if (!row.source.starts_with(table_state_label)) continue;
        try {
            const mirror::table_record record = mirror::decode_record(row.source_table);
            if (!record.origin.empty()) origins[{row.route, sdk::join(record.schema, '.', record.table)}] = record.origin;
        } catch (const sdk::failure&) {  // NOLINT(bugprone-empty-catch): the row of its position names the origin too
        }
    }
    return origins;
}

void add_originals(const text_rows& positions, std::map<std::string, std::vector<original_table>>& originals) {
    std::set<std::string> ended_routes;
    for (const auto& cells : positions)
        if (const position_row row(cells); row.source.starts_with(cut_over_label)) ended_routes.insert(row.route);
    const auto origins = recorded_origins(positions);
    for (const auto& cells : positions) {
        const position_row row(cells);
        if (row.target.empty() || ended_routes.contains(row.route)) continue;
        const auto recorded = origins.find({row.route, row.source_table});
        const original_table original{row.route, recorded != origins.end() ? recorded->second : origin_in_source(row.source),
                                      row.source_table};
        std::vector<original_table>& known = originals[row.target];
        if (std::ranges::count(known, original) == 0) known.push_back(original);
    }
}

// As SCHEMA.TABLE. A table that does not exist yet may have no schema.
std::string full_name_of(connection& database, const table_id& table) {
    if (!table.schema.empty()) return sdk::join(table.schema, '.', table.name);
    const text_rows schema = database.rows(database.sql("SELECT ") << database.language.text.default_schema);
    return sdk::join(schema.at(0).at(0), '.', table.name);
}

bool is_origin(connection& database, const std::string& origin) {
    const std::string_view query = database.language.text.origin_query;
    if (query.empty()) return false;
    const auto is_its_name = [&](const std::string& name) { return !name.empty() && (origin == name || origin.starts_with(name + '/')); };
    const text_rows names = database.optional_rows(database.sql(query));
    return !names.empty() && std::ranges::any_of(names.front(), is_its_name);
}

}  // namespace

mirrored_copies read_mirrored_copies(connection& source) {
    statement schemas = source.sql("SELECT table_schema FROM information_schema.tables WHERE table_name = ");
    schemas << value{type::text, mirror_table_name};
    std::map<std::string, std::vector<original_table>> originals;
    for (const auto& schema : source.optional_rows(schemas)) {
        const table_id positions{schema.at(0), std::string(mirror_table_name)};
        statement query = source.sql("SELECT route, target, source, source_table FROM ");
        query << source.language.quote_table(positions.text()) << " WHERE route IS NOT NULL ORDER BY id";
        add_originals(source.optional_rows(query), originals);
    }
    mirrored_copies copies;
    for (const auto& [table, list] : originals) copies[table] = mirror::to_json_form(list);
    return copies;
}

std::string direction_refusal(connection& target, const table_id& table, std::string_view mirror_of) {
    const std::string name = full_name_of(target, table);
    for (const original_table& original : mirror::from_json_form<std::vector<original_table>>(mirror_of, mirror_of_key)) {
        if (original.table != name || !is_origin(target, original.origin)) continue;
        return sdk::join("the source is itself a mirror of the target's table ", original.table, ", filled by the route ",
                         broker::quoted(original.route),
                         ", so the two URLs are probably swapped. If so, drop any replication slot that this ",
                         "route has created. To reverse the direction on purpose, ",
                         "first cut that route over (docs/tasks/mirror-a-database.md#cut-over). If that is impossible, run DELETE FROM ",
                         mirror_table_name, " WHERE route = '", original.route,
                         "' in the source; the target then loses the changes that the mirror lacks");
    }
    return {};
}

}  // namespace mqb::sqlx
