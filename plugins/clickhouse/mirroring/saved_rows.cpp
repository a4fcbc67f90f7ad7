#include "saved_rows.hpp"

namespace mqb::clickhouse::mirroring {

namespace {

std::string column_definitions_of(const stored_table& table) {
    std::string definitions;
    for (const stored_column& column : table.columns)
        add_to_list(definitions, sdk::join(quoted_name(column.name), ' ', column.declaration));
    return definitions;
}

// The restored rows get a version that the route's next change reaches.
mirror::saved_table saved_table_report(server& database, const stored_table& target, const table_name& name) {
    std::string names;
    for (const std::vector<std::string>& column : database.select("DESCRIBE TABLE " + name.sql()))
        if (target.find(column.at(0)) != nullptr) add_to_list(names, quoted_name(column[0]));
    const std::string version = sdk::join("(SELECT max(", quoted_name(target.version), ") + 1 FROM ", target.name.sql(), ')');
    return {.table = name.text(),
            .rows = count_in(database.scan("SELECT count() FROM " + name.sql()).at(0).at(0)),
            .restore = sdk::join("INSERT INTO ", target.name.sql(), " (", names, ", ", quoted_names({target.version, target.deletion_mark}),
                                 ") SELECT ", names, ", ", version, ", 0 FROM ", name.sql()),
            .remove = "DROP TABLE " + name.sql()};
}

}  // namespace

saved_rows::saved_rows(server& database, const stored_table& target, std::uint64_t time_ms)
    : database_(database),
      target_(target), name_{target.name.database, mirror::saved_table_name(target.name.name, time_ms, column_definitions_of(target))} {}

bool saved_rows::save(std::string_view condition) const {
    const std::string rows = sdk::join(target_.current_rows(), " WHERE ", condition);
    const std::string key = quoted_names(target_.key);
    const bool is_new = database_.select("EXISTS TABLE " + name_.sql()).at(0).at(0) == "0";
    if (is_new && database_.scan(sdk::join("SELECT 1 FROM ", rows, " LIMIT 1")).empty()) return false;
    if (is_new)
        database_.execute(sdk::join("CREATE TABLE IF NOT EXISTS ", name_.sql(), " (", column_definitions_of(target_),
                                    ") ENGINE = MergeTree ORDER BY (", key,
                                    ") SETTINGS allow_nullable_key = 1, fsync_after_insert = 1, fsync_part_directory = 1"));
    std::string names;
    for (const stored_column& column : target_.columns) add_to_list(names, quoted_name(column.name));
    database_.execute(sdk::join("INSERT INTO ", name_.sql(), " SELECT ", names, " FROM ", rows, " AND (", key, ") NOT IN (SELECT ", key,
                                " FROM ", name_.sql(), ')'));
    return is_new;
}

mirror::saved_table saved_rows::report() const { return saved_table_report(database_, target_, name_); }

std::vector<mirror::saved_table> list_saved_tables(server& database, const stored_table& target) {
    const text_rows names = database.select(sdk::join("SELECT name FROM system.tables WHERE database = ", target.name.database_sql(),
                                                      " AND startsWith(name, 'mqb_saved_') ORDER BY name"));
    std::vector<mirror::saved_table> tables;
    for (const std::vector<std::string>& row : names)
        if (mirror::is_saved_table_of(target.name.name, row.at(0)))
            tables.push_back(saved_table_report(database, target, {target.name.database, row[0]}));
    return tables;
}

}  // namespace mqb::clickhouse::mirroring
