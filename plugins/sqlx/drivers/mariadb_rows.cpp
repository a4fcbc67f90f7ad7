#include "mariadb_rows.hpp"

#include <charconv>

namespace mqb::sqlx {

namespace {

bool has_attribute(const MYSQL_FIELD& field, mariadb_field_attr_t which, std::string_view expected) {
    MARIADB_CONST_STRING text{};
    return mariadb_field_attr(&text, &field, which) == 0 && std::string_view(text.str, text.length) == expected;
}

type type_of_field(const MYSQL_FIELD& field) {
    constexpr unsigned binary_charset = 63;
    if (has_attribute(field, MARIADB_FIELD_ATTR_FORMAT_NAME, "json")) return type::json;
    switch (field.type) {
        case MYSQL_TYPE_TINY: return field.length == 1 ? type::boolean : type::integer;
        case MYSQL_TYPE_SHORT:
        case MYSQL_TYPE_INT24:
        case MYSQL_TYPE_LONG:
        case MYSQL_TYPE_LONGLONG:
        case MYSQL_TYPE_YEAR: return type::integer;
        case MYSQL_TYPE_NEWDECIMAL:
        case MYSQL_TYPE_FLOAT:
        case MYSQL_TYPE_DOUBLE: return type::number;
        case MYSQL_TYPE_DATETIME: return type::timestamp;
        case MYSQL_TYPE_TIMESTAMP: return type::utc_timestamp;
        case MYSQL_TYPE_DATE:
        case MYSQL_TYPE_TIME: return type::text;
        case MYSQL_TYPE_JSON: return type::json;
        default: return field.charsetnr == binary_charset ? type::binary : type::text;
    }
}

std::string declaration_of_field(const MYSQL_FIELD& field, type kind) {
    if (kind == type::json) return "json";
    if (kind == type::boolean) return "boolean";
    const bool is_unsigned = (field.flags & UNSIGNED_FLAG) != 0;
    const std::string_view sign = is_unsigned ? " unsigned" : "";
    switch (field.type) {
        case MYSQL_TYPE_TINY: return sdk::join("tinyint", sign);
        case MYSQL_TYPE_SHORT: return sdk::join("smallint", sign);
        case MYSQL_TYPE_INT24:
        case MYSQL_TYPE_LONG: return sdk::join("int", sign);
        case MYSQL_TYPE_LONGLONG: return sdk::join("bigint", sign);
        case MYSQL_TYPE_YEAR: return "year";
        case MYSQL_TYPE_NEWDECIMAL: {
            const unsigned punctuation = (is_unsigned ? 0U : 1U) + (field.decimals == 0 ? 0U : 1U);
            return sdk::join("decimal(", field.length - punctuation, ',', field.decimals, ')');
        }
        case MYSQL_TYPE_FLOAT: return "float";
        case MYSQL_TYPE_DOUBLE: return "double";
        case MYSQL_TYPE_DATE: return "date";
        case MYSQL_TYPE_TIME: return sdk::join("time(", field.decimals, ')');
        case MYSQL_TYPE_DATETIME: return sdk::join("datetime(", field.decimals, ')');
        case MYSQL_TYPE_TIMESTAMP: return sdk::join("timestamp(", field.decimals, ')');
        case MYSQL_TYPE_BIT: return sdk::join("bit(", field.length, ')');
        case MYSQL_TYPE_NULL: return {};
        default: break;
    }
    if (kind == type::binary) return "longblob";
    return has_attribute(field, MARIADB_FIELD_ATTR_DATA_TYPE_NAME, "uuid") ? "uuid" : "longtext";
}

}  // namespace

std::vector<column> result_columns(MYSQL_STMT* handle) {
    const broker::owned<MYSQL_RES, mysql_free_result> described(mysql_stmt_result_metadata(handle));
    std::vector<column> all;
    for (unsigned i = 0; described && i < mysql_num_fields(described.get()); ++i) {
        const MYSQL_FIELD& field = *mysql_fetch_field_direct(described.get(), i);
        const type kind = type_of_field(field);
        all.push_back({{field.name, field.name_length}, kind, declaration_of_field(field, kind)});
    }
    return all;
}

mariadb_rows::mariadb_rows(MYSQL_STMT* handle, bool has_numeric_bits)
    : handle_(handle), names_(result_columns(handle)), buffers_(names_.size()), bindings_(names_.size()), row_(names_.size()),
      has_numeric_bits_(has_numeric_bits) {
    constexpr int mysql_vector = 242;
    for (std::size_t i = 0; i < names_.size(); ++i) {
        // The library does not know this type, and would lose its place in the row. It is sent like a BLOB.
        if (static_cast<int>(handle->fields[i].type) == mysql_vector) handle->fields[i].type = MYSQL_TYPE_BLOB;
        bindings_[i].buffer_type = MYSQL_TYPE_STRING;
        bindings_[i].buffer = buffers_[i].text.data();
        bindings_[i].buffer_length = buffers_[i].text.size();
        bindings_[i].length = &buffers_[i].size;
        bindings_[i].is_null = &buffers_[i].is_null;
    }
}

// Binding discards the current row, so a buffer that has grown is bound only before the next one.
mariadb_rows::outcome mariadb_rows::fetch() {
    if (!is_bound_ && mysql_stmt_bind_result(handle_.get(), bindings_.data()) != 0) return outcome::error;
    is_bound_ = true;
    const int state = mysql_stmt_fetch(handle_.get());
    if (state == MYSQL_NO_DATA) return outcome::end;
    if (state == 1) return outcome::error;
    for (unsigned i = 0; i < row_.size(); ++i)
        if (!read_cell(i)) return outcome::error;
    library_row_.clear();
    for (unsigned i = 0; i < row_.size(); ++i) {
        if (row_[i].is_null()) continue;
        const enum_field_types field_type = handle_->fields[i].type;
        if (field_type == MYSQL_TYPE_FLOAT && !correct_float(i)) return outcome::error;
        if (field_type == MYSQL_TYPE_BIT && has_numeric_bits_) convert_bits(i);
    }
    return outcome::row;
}

bool mariadb_rows::read_cell(unsigned index) {
    cell_buffer& buffer = buffers_[index];
    value& cell = row_[index];
    cell = {};
    if (buffer.is_null != 0) return true;
    if (buffer.size > buffer.text.size()) {
        buffer.text.resize(buffer.size);
        bindings_[index].buffer = buffer.text.data();
        bindings_[index].buffer_length = buffer.text.size();
        is_bound_ = false;
        if (mysql_stmt_fetch_column(handle_.get(), &bindings_[index], index, 0) != 0) return false;
    }
    cell = {names_[index].kind, {buffer.text.data(), buffer.size}};
    if (cell.kind != type::boolean) return true;
    if (cell.data == "0" || cell.data == "1")
        cell.data = cell.data == "1" ? "true" : "false";
    else
        cell.kind = type::integer;
    return true;
}

// The library prints six digits. Its text is kept where that is exact.
bool mariadb_rows::correct_float(unsigned index) {
    float exact = 0;
    MYSQL_BIND binding{};
    binding.buffer_type = MYSQL_TYPE_FLOAT;
    binding.buffer = &exact;
    binding.buffer_length = sizeof exact;
    if (mysql_stmt_fetch_column(handle_.get(), &binding, index, 0) != 0) return false;
    const std::string_view text = row_[index].data;
    float printed = 0;
    std::from_chars(text.data(), text.data() + text.size(), printed);
    if (printed == exact) return true;
    // The shortest text of the largest FLOAT is above it, and the server would refuse that.
    const bool is_largest = std::abs(exact) == std::numeric_limits<float>::max();
    char digits[32];
    const auto written =
        is_largest ? std::to_chars(digits, std::end(digits), double{exact}) : std::to_chars(digits, std::end(digits), exact);
    replace_cell(index, type::number, std::string(digits, written.ptr));
    return true;
}

void mariadb_rows::convert_bits(unsigned index) {
    const std::uint64_t number = number_of_bits(row_[index].data);
    if (handle_->fields[index].length == 1)
        replace_cell(index, type::boolean, number != 0 ? "true" : "false");
    else
        replace_cell(index, type::integer, std::to_string(number));
}

void mariadb_rows::replace_cell(unsigned index, type kind, std::string text) {
    if (library_row_.empty()) library_row_ = row_;
    buffers_[index].corrected = std::move(text);
    row_[index] = {kind, buffers_[index].corrected};
}

}  // namespace mqb::sqlx
