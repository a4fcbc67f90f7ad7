#include "rows.hpp"

#include "binary_json.hpp"
#include "compression.hpp"
#include "scalars.hpp"

#include <bit>

namespace mqb::sqlx::binlog {

namespace {

// Leaves `input` at the first row, and returns the number of columns.
std::size_t read_rows_header(byte_reader& input, event_type code, const table_name& table) {
    if (code == event_type::partial_update)
        throw unreadable(
            sdk::join("an update of ", table.text(), " was logged with partial JSON values; set binlog_row_value_options = ''"));
    input.bytes(8);  // the table's id and flags
    if (code >= event_type::insert_v2 && code <= event_type::delete_v2) input.bytes(input.little(2) - 2);
    const std::size_t count = input.packed();
    require_valid(count / 8 <= input.rest().size(), "number of columns");
    for (int images = operation_of(code) == row_operation::update ? 2 : 1; images > 0; --images) {
        const std::string_view present = input.bytes((count + 7) / 8);
        for (std::size_t i = 0; i < count; ++i)
            if (!has_bit(present, i))
                throw unreadable(
                    sdk::join("rows of ", table.text(), " were logged without all their columns; set binlog_row_image = FULL"));
    }
    return count;
}

type kind_of_string(const logged_column& logged) { return logged.collation == binary_collation ? type::binary : type::text; }

// The log omits the padding of a BINARY value, which is part of it.
std::string_view read_string(byte_reader& input, const logged_column& logged, std::string& buffer) {
    const std::string_view bytes = input.bytes(input.little(logged.width));
    if (logged.is_compressed && !bytes.empty()) {
        if (bytes[0] == 0) return bytes.substr(1);
        buffer = inflate_block(bytes);
        return buffer;
    }
    if (logged.type != column_type::fixed_string || logged.collation != binary_collation) return bytes;
    buffer = bytes;
    buffer.resize(logged.length);
    return buffer;
}

// 0 is the empty string, which the server stores for an invalid label.
std::string_view enum_label(std::uint64_t number, const logged_column& logged) {
    require_valid(number <= logged.labels.size(), "ENUM value");
    return number == 0 ? std::string_view("") : std::string_view(logged.labels[number - 1]);
}

void append_set_labels(std::string& to, std::uint64_t members, const logged_column& logged) {
    for (const std::string& label : logged.labels) {
        if ((members & 1) != 0) to.append(to.empty() ? "" : ",").append(label);
        members >>= 1;
    }
    require_valid(members == 0, "SET value");
}

value read_cell(byte_reader& input, const logged_column& logged, std::string& buffer) {
    using enum column_type;
    buffer.clear();
    switch (logged.type) {
        case tinyint:
        case smallint:
        case mediumint:
        case integer:
        case bigint:
            if (logged.is_unsigned)
                append_integer(buffer, input.little(logged.width));
            else
                append_integer(buffer, input.little_signed(logged.width));
            return {type::integer, buffer};
        case year: {
            const int stored = input.byte();
            append_integer(buffer, stored == 0 ? 0 : 1900 + stored);
            return {type::integer, buffer};
        }
        case date: {
            const std::uint64_t stored = input.little(3);
            append_date(buffer, stored >> 9, stored >> 5 & 15, stored & 31);
            return {type::text, buffer};
        }
        case float32: append_real(buffer, std::bit_cast<float>(static_cast<std::uint32_t>(input.little(4)))); return {type::number, buffer};
        case float64: append_real(buffer, std::bit_cast<double>(input.little(8))); return {type::number, buffer};
        case decimal: append_decimal(buffer, input, logged.length, logged.scale); return {type::number, buffer};
        case time: append_time(buffer, input, logged.scale); return {type::text, buffer};
        case datetime: append_datetime(buffer, input, logged.scale); return {type::timestamp, buffer};
        case timestamp: append_timestamp(buffer, input, logged.scale); return {type::utc_timestamp, buffer};
        case json: append_binary_json(buffer, input.bytes(input.little(logged.width))); return {type::json, buffer};
        case set: append_set_labels(buffer, input.little(logged.width), logged); return {kind_of_string(logged), buffer};
        case enumeration: return {kind_of_string(logged), enum_label(input.little(logged.width), logged)};
        case bit: return {type::binary, input.bytes((logged.length + 7) / 8)};
        default: return {kind_of_string(logged), read_string(input, logged, buffer)};
    }
}

}  // namespace

row_operation operation_of(event_type code) noexcept {
    switch (code) {
        case event_type::insert_v1:
        case event_type::insert_v2:
        case event_type::compressed_insert: return row_operation::insert;
        case event_type::update_v1:
        case event_type::update_v2:
        case event_type::partial_update:
        case event_type::compressed_update: return row_operation::update;
        case event_type::delete_v1:
        case event_type::delete_v2:
        case event_type::compressed_delete: return row_operation::erase;
        default: return row_operation::none;
    }
}

void require_full_rows(const event& source, const table_name& table) {
    byte_reader input(source.body);
    read_rows_header(input, source.type, table);
}

bool ignores_foreign_keys(const event& source) {
    byte_reader input(source.body);
    input.bytes(6);  // the table's id
    return has_bit(input.bytes(2), 1);
}

row_reader::row_reader(const event& source, const table_map& table)
    : table_(table), input_(source.body), operation_(operation_of(source.type)) {
    require_valid(read_rows_header(input_, source.type, table.name) == table.columns.size(), "number of columns");
    if (source.type < event_type::compressed_insert) return;
    inflated_ = inflate_block(input_.rest());
    input_ = byte_reader(inflated_);
}

bool row_reader::next(row_image& before, row_image& after) {
    if (input_.empty()) return false;
    before.cells.clear();
    after.cells.clear();
    if (operation_ != row_operation::insert) read_image(before);
    if (operation_ != row_operation::erase) read_image(after);
    return true;
}

void row_reader::read_image(row_image& image) {
    const std::size_t count = table_.columns.size();
    const std::string_view nulls = input_.bytes((count + 7) / 8);
    image.cells.resize(count);
    image.buffers.resize(count);
    for (std::size_t i = 0; i < count; ++i)
        if (!has_bit(nulls, i)) image.cells[i] = read_cell(input_, table_.columns[i], image.buffers[i]);
}

}  // namespace mqb::sqlx::binlog
