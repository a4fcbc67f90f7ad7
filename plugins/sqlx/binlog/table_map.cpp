#include "table_map.hpp"

#include <algorithm>

namespace mqb::sqlx::binlog {

namespace {

using column_group = std::vector<logged_column*>;

table_name read_table_name(byte_reader& input) {
    input.bytes(8);  // the id and flags
    table_name name;
    name.database = input.packed_bytes();
    input.byte();
    name.table = input.packed_bytes();
    input.byte();
    return name;
}

// CHAR, ENUM and SET share one type. The first byte is the real one, with two bits of the length folded into it.
void read_fixed_string_type(byte_reader& input, logged_column& column) {
    const unsigned first = input.byte();
    column.type = static_cast<column_type>(first | 0x30);
    column.length = (~first & 0x30) << 4 | input.byte();
    if (column.type == column_type::fixed_string) {
        column.width = column.length > 255 ? 2 : 1;
        return;
    }
    column.width = column.length;
    require_valid(column.type == column_type::enumeration || column.type == column_type::set, "string type");
}

// Returns false for an unknown type.
bool read_type_parameters(byte_reader& input, logged_column& column) {
    using enum column_type;
    column.is_compressed = column.type == compressed_blob || column.type == compressed_varchar;
    if (column.is_compressed) column.type = column.type == compressed_blob ? blob : varchar;
    switch (column.type) {
        case tinyint: column.width = 1; break;
        case smallint: column.width = 2; break;
        case mediumint: column.width = 3; break;
        case integer: column.width = 4; break;
        case bigint: column.width = 8; break;
        case date:
        case year: break;
        case float32:
        case float64:
        case blob:
        case geometry:
        case vector:
        case json: column.width = input.byte(); break;
        case timestamp:
        case datetime:
        case time:
            column.scale = input.byte();
            require_valid(column.scale <= 6, "time precision");
            break;
        case varchar:
            column.length = input.little(2);
            column.width = column.length > 255 ? 2 : 1;
            break;
        case bit:
            column.length = input.byte();
            column.length += 8 * input.little(1);
            break;
        case decimal:
            column.length = input.byte();
            column.scale = input.byte();
            break;
        case fixed_string: read_fixed_string_type(input, column); break;
        default: return false;
    }
    require_valid(column.width <= 8, "column width");
    return true;
}

column_group columns_of_types(table_map& table, std::initializer_list<column_type> types) {
    column_group group;
    for (logged_column& column : table.columns)
        if (std::ranges::find(types, column.type) != types.end()) group.push_back(&column);
    return group;
}

column_group string_columns(table_map& table, bool is_mariadb) {
    using enum column_type;
    return columns_of_types(table, {fixed_string, varchar, blob, is_mariadb ? geometry : vector});
}

// Unlike the other bitmaps, this one begins with the highest bit of each byte.
void read_signs(byte_reader input, table_map& table) {
    using enum column_type;
    const column_group group = columns_of_types(table, {tinyint, smallint, mediumint, integer, bigint, year, float32, float64, decimal});
    const std::string_view bitmap = input.bytes((group.size() + 7) / 8);
    for (std::size_t i = 0; i < group.size(); ++i) group[i]->is_unsigned = has_bit(bitmap, i ^ 7);
}

void read_collations(byte_reader input, const column_group& group) {
    for (logged_column* const column : group) column->collation = input.packed();
    require_valid(input.empty(), "list of collations");
}

void read_default_collation(byte_reader input, const column_group& group) {
    const std::uint64_t usual = input.packed();
    for (logged_column* const column : group) column->collation = usual;
    while (!input.empty()) {
        const std::size_t exception = input.packed();
        require_valid(exception < group.size(), "list of collations");
        group[exception]->collation = input.packed();
    }
}

void read_labels(byte_reader input, const column_group& group) {
    for (logged_column* const column : group)
        for (std::uint64_t count = input.packed(); count > 0; --count) column->labels.emplace_back(input.packed_bytes());
}

void read_key(byte_reader input, table_map& table, bool has_prefixes) {
    while (!input.empty()) {
        table.key.push_back(input.packed());
        require_valid(table.key.back() < table.columns.size(), "primary key");
        if (has_prefixes) input.packed();
    }
}

void read_optional_field(byte_reader& input, table_map& table, bool is_mariadb) {
    enum : std::uint8_t { signs = 1, default_collation, collations, names, set_labels, enum_labels };
    enum : std::uint8_t { key = 8, key_with_prefixes, default_label_collation, label_collations };
    using enum column_type;
    const std::uint8_t field = input.byte();
    byte_reader content(input.packed_bytes());
    switch (field) {
        case signs: return read_signs(content, table);
        case default_collation: return read_default_collation(content, string_columns(table, is_mariadb));
        case collations: return read_collations(content, string_columns(table, is_mariadb));
        case set_labels: return read_labels(content, columns_of_types(table, {set}));
        case enum_labels: return read_labels(content, columns_of_types(table, {enumeration}));
        case key:
        case key_with_prefixes: return read_key(content, table, field == key_with_prefixes);
        case default_label_collation: return read_default_collation(content, columns_of_types(table, {enumeration, set}));
        case label_collations: return read_collations(content, columns_of_types(table, {enumeration, set}));
        case names:
            for (logged_column& column : table.columns) column.name = content.packed_bytes();
            break;
        default: break;  // the others do not affect values
    }
}

}  // namespace

table_name table_map::parse_name(std::string_view body) {
    byte_reader input(body);
    return read_table_name(input);
}

table_map table_map::parse(std::string_view body, bool is_mariadb) {
    constexpr std::size_t max_columns = 4096;
    byte_reader input(body);
    table_map table{read_table_name(input), {}, {}};
    const std::string_view types = input.packed_bytes();
    require_valid(!types.empty() && types.size() <= max_columns, "number of columns");
    byte_reader parameters(input.packed_bytes());
    const std::string_view nullable = input.bytes((types.size() + 7) / 8);
    for (std::size_t i = 0; i < types.size(); ++i) {
        logged_column& column = table.columns.emplace_back();
        column.type = static_cast<column_type>(types[i]);
        column.is_nullable = has_bit(nullable, i);
        if (!read_type_parameters(parameters, column))
            throw unreadable(sdk::join("column ", i + 1, " of ", table.name.text(), " has the unsupported type ",
                                       static_cast<int>(column.type), "; ALTER TABLE ... FORCE converts the time types of old versions"));
    }
    while (!input.empty()) read_optional_field(input, table, is_mariadb);
    if (table.columns[0].name.empty())
        throw unreadable(sdk::join("rows of ", table.name.text(), " were logged without column names; set binlog_row_metadata = FULL"));
    return table;
}

}  // namespace mqb::sqlx::binlog
