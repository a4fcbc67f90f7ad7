#include "stored_table.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::clickhouse::mirroring {

namespace {

constexpr std::string_view creation_comment = "A mirror of mqbridge";

// The server quotes a name only if it must.
bool is_name_of(std::string_view printed, std::string_view column) { return printed == column || printed == quoted_name(column); }

// Splits at the commas outside quotes and brackets, and stops at a bracket that it has not opened.
std::vector<std::string> list_items(std::string_view list) {
    std::vector<std::string> items(1);
    char quote = 0;
    int depth = 0;
    bool is_escaped = false;
    for (const char character : list) {
        if (quote != 0) {
            if (character == quote && !is_escaped) quote = 0;
            is_escaped = character == '\\' && !is_escaped;
        } else if (character == '`' || character == '\'') {
            quote = character;
        } else if (character == '(' || character == ')') {
            depth += character == '(' ? 1 : -1;
        }
        if (depth < 0) break;
        if (quote == 0 && depth == 0 && character == ',')
            items.emplace_back();
        else if (quote != 0 || character != ' ')
            items.back() += character;
    }
    return items;
}

// A replicated engine has further arguments before these two.
std::pair<std::string, std::string> version_and_mark(std::string_view engine) {
    const std::string_view name = take_until(engine, '(');
    const std::vector<std::string> arguments = list_items(engine);
    if (!name.ends_with("ReplacingMergeTree") || arguments.size() < 2) return {};
    return {arguments[arguments.size() - 2], arguments.back()};
}

std::vector<std::string> key_columns_in(std::string_view sorting_key, const stored_table& table) {
    std::vector<std::string> key;
    for (const std::string& item : list_items(sorting_key.substr(sorting_key.starts_with('(') ? 1 : 0))) {
        const auto column = std::ranges::find_if(table.columns, [&](const stored_column& entry) { return is_name_of(item, entry.name); });
        if (column == table.columns.end())
            throw sdk::rejected("the table ", table.name.text(), " must be sorted by the columns of its source's key, without expressions");
        key.push_back(column->name);
    }
    return key;
}

// It has only literals, and the conversions with which a mirror writes them.
bool is_constant(std::string_view sql) {
    constexpr std::string_view words[] = {"NULL", "true", "false", "CAST", "base64Decode", "parseDateTime64BestEffort"};
    while (!sql.empty()) {
        std::size_t size = 1;
        if (sql.front() == '\'') {
            while (size < sql.size() && sql[size] != '\'') size += sql[size] == '\\' ? 2U : 1U;
            ++size;
        } else if (const std::string_view word = sql.substr(0, sql.find_first_of("' ,()[]-")); !word.empty()) {
            const bool is_number = word.front() >= '0' && word.front() <= '9';
            if (!is_number && std::ranges::count(words, word) == 0) return false;
            size = word.size();
        }
        sql.remove_prefix(std::min(size, sql.size()));
    }
    return true;
}

}  // namespace

void stored_column::require_constant_default() const {
    if (is_constant(default_sql)) return;
    throw sdk::rejected("some rows omit the column ", sdk::broker::quoted(name),
                        ", whose default a comparison cannot repeat; write that field in all rows or in none, or drop the default");
}

const stored_column* stored_table::find(std::string_view column, std::size_t likely_index) const {
    if (likely_index < columns.size() && columns[likely_index].name == column) return &columns[likely_index];
    const auto found = std::ranges::find(columns, column, &stored_column::name);
    return found == columns.end() ? nullptr : &*found;
}

std::optional<stored_table> describe_table(server& database, const table_name& name) {
    const text_rows entries =
        database.select(sdk::join("SELECT engine_full, sorting_key, partition_key, comment FROM system.tables ",
                                  "WHERE database = ", name.database_sql(), " AND name = ", quoted_string(name.name)));
    if (entries.empty()) return std::nullopt;
    const std::vector<std::string>& entry = entries.front();
    const auto [version, mark] = version_and_mark(entry.at(0));
    stored_table table;
    table.name = name;
    table.is_partitioned = !entry.at(2).empty();
    table.is_created = entry.at(3) == creation_comment;
    for (const std::vector<std::string>& column : database.select("DESCRIBE TABLE " + name.sql())) {
        if (!column.at(2).empty() && column[2] != "DEFAULT") continue;
        if (is_name_of(version, column[0]) && column[1] == "UInt64")
            table.version = column[0];
        else if (is_name_of(mark, column[0]) && column[1] == "UInt8")
            table.deletion_mark = column[0];
        else
            table.columns.push_back({column[0], column[1], parse_type(column[1], database.zone()), column.at(3)});
    }
    if (table.version.empty() || table.deletion_mark.empty())
        throw sdk::rejected("the table ", name.text(),
                            " cannot apply deletes; create it with the columns `_version UInt64, _deleted UInt8` ",
                            "and ENGINE = ReplacingMergeTree(_version, _deleted), or let the route create it");
    table.key = key_columns_in(entry[1], table);
    return table;
}

std::string creation_of(const table_name& name, std::vector<new_column> columns, const std::vector<std::string>& key) {
    for (const std::string& part : key) {
        const auto column = std::ranges::find(columns, part, &new_column::name);
        if (column == columns.end())
            throw sdk::rejected("the row lacks the key column ", sdk::broker::quoted(part), "; if a step renames it, set `key`");
        column->type = parse_type(column->type, "UTC").name;  // without Nullable
    }
    const auto unused_name = [&](std::string column) {
        while (std::ranges::count(columns, column, &new_column::name) != 0) column += '_';
        return column;
    };
    const std::string version = unused_name("_version");
    const std::string mark = unused_name("_deleted");
    std::string definitions;
    for (const new_column& column : columns) definitions += sdk::join(quoted_name(column.name), ' ', column.type, ", ");
    return sdk::join("CREATE TABLE IF NOT EXISTS ", name.sql(), " (", definitions, version, " UInt64, ", mark,
                     " UInt8) ENGINE = ReplacingMergeTree(", version, ", ", mark, ") ORDER BY (", quoted_names(key),
                     ") SETTINGS fsync_after_insert = 1, fsync_part_directory = 1 COMMENT ", quoted_string(creation_comment));
}

void drop_table(server& database, const table_name& name) { database.execute("DROP TABLE IF EXISTS " + name.sql()); }

bool has_rows(server& database, const stored_table& table) {
    return !database.scan(sdk::join("SELECT 1 FROM ", table.current_rows(), " LIMIT 1")).empty();
}

std::uint64_t unused_version(server& database, const stored_table& table) {
    const text_rows result =
        database.scan(sdk::join("SELECT max(", quoted_name(table.version), "), toUnixTimestamp64Nano(now64(9)) FROM ", table.name.sql()));
    const std::uint64_t highest = std::max(count_in(result.at(0).at(0)), count_in(result[0].at(1)));
    if (highest > UINT64_MAX - (1ULL << 48U))
        throw sdk::rejected("the table ", table.name.text(), " has a row whose version leaves no room for later ones; delete that row");
    return highest + 1;
}

std::string quoted_names(const std::vector<std::string>& names) {
    std::string list;
    for (const std::string& name : names) add_to_list(list, quoted_name(name));
    return list;
}

}  // namespace mqb::clickhouse::mirroring
