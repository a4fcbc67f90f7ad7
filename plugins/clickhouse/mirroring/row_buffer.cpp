#include "row_buffer.hpp"

#include "json/text.hpp"

namespace mqb::clickhouse::mirroring {

namespace {

// It lists the types that the rows were checked against, and the server refuses it if the table has others.
std::string insert_start_of(const stored_table& table) {
    std::string names;
    std::string types;
    const auto add = [&](const std::string& name, std::string_view type) {
        add_to_list(names, quoted_name(name));
        add_to_list(types, sdk::join(R"({"name":)", json::string_of(name), R"(,"type":)", json::string_of(type), '}'));
    };
    for (const stored_column& column : table.columns) add(column.name, column.declaration);
    add(table.version, "UInt64");
    add(table.deletion_mark, "UInt8");
    return sdk::join("INSERT INTO ", table.name.sql(), " (", names, ") FORMAT JSON\n", R"({"meta":[)", types, R"(],"data":[)");
}

}  // namespace

row_buffer::row_buffer(server& database, stored_table table) : database_(database), table_(std::move(table)) {}

void row_buffer::refresh() {
    std::optional<stored_table> current = describe_table(database_, table_.name);
    if (!current) throw sdk::disconnected("the table ", table_.name.text(), " has been dropped");
    table_ = std::move(current).value();
}

void row_buffer::encode_cell(encoded_row& row, const stored_column& column, const sdk::json_value& value, const types::field* type) const {
    value_rules rules = database_.settings().rules_of(column.name);
    rules.null_as_empty = false;
    append_value(row.cells[index_of(column)], column.name, column.type, value, type, rules);
}

encoded_row row_buffer::encode_key(const incoming& item, const sdk::json_value& fields) const {
    encoded_row row;
    row.cells.resize(table_.columns.size());
    for (const std::string& name : table_.key) {
        const sdk::json_value* const value = fields.find(name);
        if (value == nullptr || value->is(sdk::json_kind::null))
            throw sdk::rejected("the change has no value for the key column ", sdk::broker::quoted(name),
                                "; if a step renames it, set `key`, and split_key_change on the capture");
        encode_cell(row, *table_.find(name), *value, item.type_of(name));
    }
    return row;
}

encoded_row row_buffer::encode(const incoming& item) const {
    encoded_row row = encode_key(item, item.fields());
    row.is_deleted = item.is_removal();
    if (row.is_deleted) return row;
    const std::vector<sdk::json_member>& fields = item.fields().members;
    for (std::size_t index = 0; index < fields.size(); ++index) {
        const sdk::json_member& field = fields[index];
        const stored_column* const column = table_.find(field.name, index);
        const types::field* const type = item.type_of(field.name, index);
        const bool is_null = field.value.is(sdk::json_kind::null);
        if (column == nullptr) {
            if ((is_null && type == nullptr) || ignored_.contains(field.name)) continue;
            throw sdk::rejected("the table has no writable column ", sdk::broker::quoted(field.name), "; add it, or set create: true");
        }
        if (is_null && column->type.kind == type_kind::string && std::ranges::count(item.values().json_nulls, field.name) != 0)
            row.cells[index_of(*column)] = R"("null")";
        else if (row.cells[index_of(*column)].empty())
            encode_cell(row, *column, field.value, type);
    }
    for (const std::string& name : item.values().unchanged) {
        const stored_column* const column = table_.find(name);
        if (column != nullptr && !table_.is_in_key(name)) row.unchanged.push_back(index_of(*column));
    }
    if (item.old_fields() == nullptr) return row;
    row.old_key = encode_key(item, *item.old_fields()).cells;
    if (key_of(row.old_key) == key_of(row.cells)) row.old_key.clear();
    return row;
}

void row_buffer::require_repeatable(const encoded_row& row) const {
    if (row.is_deleted) return;
    for (std::size_t index = 0; index < row.cells.size(); ++index)
        if (row.cells[index].empty() && std::ranges::count(row.unchanged, index) == 0) table_.columns[index].require_constant_default();
}

std::size_t row_buffer::add(encoded_row row) {
    std::size_t bytes = 0;
    for (const std::string& cell : row.cells) bytes += sizeof(std::string) + cell.size();
    if (!row.unchanged.empty()) ++incomplete_rows_;
    encoded_row removal{row.old_key, {}, {}, true};
    rows_.push_back(std::move(row));
    if (!removal.cells.empty() && !database_.settings().ignores_deletes()) rows_.push_back(std::move(removal));
    return bytes;
}

std::string row_buffer::key_of(const std::vector<std::string>& cells) const {
    std::string key;
    for (const std::string& name : table_.key) add_to_list(key, cells[index_of(*table_.find(name))]);
    return key;
}

// What follows FROM. The server prints a key in another form than it was sent in, so each has a number.
std::string row_buffer::key_table(std::span<const std::string> keys) const {
    std::string structure = "_mqb_number UInt32";
    for (const std::string& name : table_.key) add_to_list(structure, sdk::join(quoted_name(name), ' ', table_.find(name)->type.name));
    std::string lines;
    for (std::size_t number = 0; number < keys.size(); ++number) lines += sdk::join('[', number, ',', keys[number], "]\n");
    return sdk::join("format(JSONCompactEachRow, ", quoted_string(structure), ", ", quoted_string(lines), ')');
}

std::string row_buffer::replaced_rows() const {
    std::vector<std::string> keys;
    keys.reserve(rows_.size());
    for (const encoded_row& row : rows_) keys.push_back(key_of(row.cells));
    const std::string key = quoted_names(table_.key);
    return sdk::join('(', key, ") IN (SELECT ", key, " FROM ", key_table(keys), ')');
}

void row_buffer::fetch(std::span<const std::string> keys, const std::set<std::size_t>& columns, cells_by_key& found) try {
    const std::string key = quoted_names(table_.key);
    std::string values;
    for (const std::size_t index : columns)
        values += sdk::join(", ifNull(toJSONString(", quoted_name(table_.columns[index].name), "), 'null')");
    const std::string result =
        database_.execute(sdk::join("WITH _mqb_keys AS (SELECT * FROM ", key_table(keys), ") SELECT _mqb_number", values,
                                    " FROM (SELECT * FROM ", table_.current_rows(), " WHERE (", key, ") IN (SELECT ", key,
                                    " FROM _mqb_keys)) AS _mqb_rows ALL INNER JOIN _mqb_keys USING (", key, ") FORMAT TabSeparatedRaw"));
    for (std::string_view rest = result; !rest.empty();) {
        std::string_view line = take_until(rest, '\n');
        const std::uint64_t number = count_in(std::string(take_until(line, '\t')));
        if (number >= keys.size()) throw sdk::disconnected("the server's result is malformed");
        std::vector<std::string>& cells = found[keys[number]];
        cells.resize(table_.columns.size());
        for (const std::size_t index : columns) cells[index] = take_until(line, '\t');
    }
} catch (const sdk::failure& error) {
    if (error.answer != sdk::status::retry) throw;
    if (keys.size() == 1) throw sdk::rejected("an unchanged value is larger than max_response_bytes");
    fetch(keys.first(keys.size() / 2), columns, found);
    fetch(keys.subspan(keys.size() / 2), columns, found);
}

completion row_buffer::complete() {
    if (std::exchange(incomplete_rows_, 0) == 0) return {};
    completion result;
    result.has_moved_values = std::ranges::any_of(rows_, &encoded_row::moves_unchanged_values);
    cells_by_key latest;  // without cells while the key has no row
    std::vector<std::string> keys;
    std::set<std::size_t> columns;
    for (const encoded_row& row : rows_) {
        columns.insert(row.unchanged.begin(), row.unchanged.end());
        if (!row.unchanged.empty() && latest.try_emplace(earlier_key_of(row)).second) keys.push_back(earlier_key_of(row));
    }
    fetch(keys, columns, latest);
    for (encoded_row& row : rows_) {
        if (!row.unchanged.empty()) {
            const std::vector<std::string>& earlier = latest.at(earlier_key_of(row));
            if (earlier.empty()) continue;
            for (const std::size_t index : row.unchanged) row.cells[index] = earlier[index];
            row.unchanged.clear();
        }
        const auto entry = latest.find(key_of(row.cells));
        if (entry != latest.end()) entry->second = row.is_deleted ? std::vector<std::string>() : row.cells;
    }
    result.dropped_rows = std::erase_if(rows_, [](const encoded_row& row) { return !row.unchanged.empty(); });
    return result;
}

std::uint64_t row_buffer::last_version() {
    if (next_version_ == 0) next_version_ = unused_version(database_, table_);
    return next_version_ + rows_.size() - 1;
}

void row_buffer::insert() {
    if (rows_.empty()) return;
    last_version();
    std::vector<std::string> prefixes;
    prefixes.reserve(table_.columns.size());
    for (const stored_column& column : table_.columns) prefixes.push_back(sdk::join(',', json::string_of(column.name), ':'));
    const std::string version_prefix = sdk::join('{', json::string_of(table_.version), ':');
    const std::string mark_prefix = sdk::join(',', json::string_of(table_.deletion_mark), ':');
    std::string body = insert_start_of(table_);
    for (const encoded_row& row : rows_) {
        json::begin_element(body);
        body.append(version_prefix).append(std::to_string(next_version_));
        ++next_version_;
        for (std::size_t index = 0; index < row.cells.size(); ++index)
            if (!row.cells[index].empty()) body.append(prefixes[index]).append(row.cells[index]);
        body.append(mark_prefix).append(row.is_deleted ? "1}" : "0}");
    }
    body += "]}";
    clear();
    database_.insert(std::move(body));
}

void row_buffer::clear() noexcept {
    rows_ = std::vector<encoded_row>();
    incomplete_rows_ = 0;
}

}  // namespace mqb::clickhouse::mirroring
