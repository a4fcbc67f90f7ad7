#include "streamed_table.hpp"

#include "binlog/scalars.hpp"

#include <arpa/inet.h>

namespace mqb::sqlx::mysql {

namespace {

using binlog::column_type;
using binlog::logged_column;

std::string_view type_stem(std::string_view declared) { return declared.substr(0, declared.find_first_of("( ")); }

bool is_boolean_type(std::string_view declared) { return declared == "tinyint(1)" || declared == "tinyint(1) unsigned"; }

// A query rounds a DOUBLE(M,D), which the server may have stored as 1.1179999999999999 for 1.118.
std::string rounded_text(std::string_view text, int decimals) {
    double number = 0;
    char digits[400];
    std::from_chars(text.data(), text.data() + text.size(), number);
    std::from_chars(digits, std::to_chars(digits, std::end(digits), number, std::chars_format::fixed, decimals).ptr, number);
    std::string rounded;
    binlog::append_real(rounded, number);
    return rounded;
}

std::string logged_type_name(const logged_column& logged, std::size_t character_size) {
    using enum column_type;
    const bool is_binary = logged.collation == binlog::binary_collation;
    const std::string sign = logged.is_unsigned ? " unsigned" : "";
    const std::string precision = logged.scale > 0 ? sdk::join('(', logged.scale, ')') : "";
    const std::string length = sdk::join('(', (logged.length - (logged.is_compressed ? 1 : 0)) / character_size, ')');
    constexpr std::string_view blob_sizes[] = {"long", "tiny", "", "medium"};
    std::vector<std::string> labels;
    std::ranges::transform(logged.labels, std::back_inserter(labels), sql_string);
    switch (logged.type) {
        case tinyint: return "tinyint" + sign;
        case smallint: return "smallint" + sign;
        case mediumint: return "mediumint" + sign;
        case integer: return "int" + sign;
        case bigint: return "bigint" + sign;
        case float32: return "float" + sign;
        case float64: return "double" + sign;
        case decimal: return sdk::join("decimal(", logged.length, ',', logged.scale, ')', sign);
        case bit: return "bit" + length;
        case year: return "year";
        case date: return "date";
        case time: return "time" + precision;
        case datetime: return "datetime" + precision;
        case timestamp: return "timestamp" + precision;
        case fixed_string: return (is_binary ? "binary" : "char") + length;
        case varchar: return (is_binary ? "varbinary" : "varchar") + length;
        case enumeration: return "enum(" + joined(labels, ",") + ')';
        case set: return "set(" + joined(labels, ",") + ')';
        case json: return "json";
        case geometry: return "geometry";
        case vector: return "vector";
        default: return sdk::join(blob_sizes[logged.width % 4], is_binary ? "blob" : "text");
    }
}

// Whether a column of the declared type is logged in this way.
bool is_logged_as(std::string_view declared, const logged_column& logged, std::string_view logged_type) {
    const auto has = [&](std::string_view part) { return declared.find(part) != std::string_view::npos; };
    if (declared == logged_type) return true;
    if (declared == "json") return logged.collation != binlog::binary_collation && logged.labels.empty();
    if (declared == "uuid" || declared == "inet6") return logged_type == "binary(16)";
    if (declared == "inet4") return logged_type == "binary(4)";
    if (logged.type == column_type::geometry) return has("geom") || has("point") || has("linestring") || has("polygon");
    if (type_stem(declared) != type_stem(logged_type)) return false;
    if (logged.type == column_type::year) return true;
    if (has(" unsigned") != logged.is_unsigned || has("time")) return false;
    return logged_type.find('(') == std::string_view::npos || declared.starts_with(logged_type);
}

// Unlike inet_ntop, MariaDB also abbreviates a single group of zeros.
std::string address_text(std::string_view bytes) {
    char buffer[INET6_ADDRSTRLEN] = {};
    ::inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), buffer, sizeof buffer);
    std::string text = buffer;
    const std::size_t zero = sdk::join(':', text, ':').find(":0:");
    if (zero == std::string::npos || text.find("::") != std::string::npos) return text;
    return text.replace(zero, 1, zero == 0 || zero + 1 == text.size() ? ":" : "");
}

// MariaDB appends a column for each unique index on long values, and MySQL for each index on an expression.
bool is_internal_column(std::string_view name) { return name.starts_with("DB_ROW_HASH_") || name.starts_with("!hidden!"); }

}  // namespace

streamed_table::streamed_table(binlog::table_map logged, const events::table_definition& current, character_sets& sets)
    : map_(std::move(logged)), definition_{map_.name.database, map_.name.table} {
    std::size_t count = map_.columns.size();
    while (count > 1 && is_internal_column(map_.columns[count - 1].name)) --count;
    for (logged_column& stored : std::span(map_.columns).first(count)) add_column(stored, current, sets.find(stored.collation));
    definition_.key = std::ranges::is_permutation(map_.key, current.key) ? current.key : map_.key;
    std::erase_if(definition_.key, [&](std::size_t index) { return index >= count; });
    definition_.has_full_old_rows = true;
    const auto is_logged = [&](const std::string& name) { return std::ranges::count(map_.columns, name, &logged_column::name) > 0; };
    for (const events::cascading_key& key : current.foreign_keys)
        if (std::ranges::all_of(key.columns, is_logged)) definition_.foreign_keys.push_back(key);
}

void streamed_table::add_column(logged_column& logged, const events::table_definition& current, const collation& order) {
    for (std::string& label : logged.labels) order.characters.convert(label);
    events::column_definition defined{logged.name, logged_type_name(logged, order.characters.max_character_size())};
    const auto known = std::ranges::find(current.columns, logged.name, &events::column_definition::name);
    if (known != current.columns.end() && is_logged_as(known->declared_type, logged, defined.declared_type)) defined = *known;
    defined.labels = logged.labels;
    defined.is_nullable = logged.is_nullable;
    if (logged.collation != binlog::binary_collation) defined.collation = order.name;
    conversions_.push_back(conversion_for(logged, defined.declared_type, order.characters));
    definition_.columns.push_back(std::move(defined));
}

streamed_table::conversion streamed_table::conversion_for(const logged_column& logged, const std::string& declared_type,
                                                          character_set& characters) {
    if (logged.collation != binlog::binary_collation && logged.labels.empty())
        return {.characters = &characters, .target = declared_type == "json" ? form::json : form::text};
    if (is_boolean_type(declared_type)) return {.target = form::boolean};
    if (declared_type == "uuid") return {.target = form::uuid};
    if (declared_type.starts_with("inet")) return {.target = form::address};
    if (declared_type.starts_with("double("))
        return {.decimals = std::stoi(declared_type.substr(declared_type.find(',') + 1)), .target = form::rounded};
    return {};
}

value streamed_table::convert_cell(value cell, const conversion& rule, std::string& buffer) {
    switch (rule.target) {
        case form::text: return {type::text, rule.characters->to_utf8(cell.data, buffer)};
        case form::json: return {type::json, rule.characters->to_utf8(cell.data, buffer)};
        case form::uuid: buffer = binlog::uuid_text(cell.data); return {type::text, buffer};
        case form::address: buffer = address_text(cell.data); return {type::text, buffer};
        case form::rounded: buffer = rounded_text(cell.data, rule.decimals); return {type::number, buffer};
        case form::boolean:
            if (cell.data != "0" && cell.data != "1") return cell;
            return {type::boolean, cell.data == "1" ? "true" : "false"};
        default: return cell;
    }
}

values streamed_table::convert(binlog::row_image& row) const {
    if (row.cells.empty()) return {};
    row.cells.resize(conversions_.size());
    for (std::size_t i = 0; i < row.cells.size(); ++i)
        if (!row.cells[i].is_null()) row.cells[i] = convert_cell(row.cells[i], conversions_[i], row.buffers[i]);
    return row.cells;
}

snapshot_numbers::snapshot_numbers(const events::table_definition& table) {
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        const std::string& declared = table.columns[i].declared_type;
        if (type_stem(declared) == "tinyint" && !is_boolean_type(declared)) tiny_integers_.push_back(i);
        if (type_stem(declared) == "float") floats_.push_back(i);
        if (type_stem(declared) == "double") doubles_.push_back(i);
    }
    row_.buffers.resize(table.columns.size());
}

template <class Real>
void snapshot_numbers::reprint(std::size_t index) {
    value& cell = row_.cells[index];
    Real number = 0;
    if (cell.is_null() || std::from_chars(cell.data.data(), cell.data.data() + cell.data.size(), number).ec != std::errc()) return;
    row_.buffers[index].clear();
    binlog::append_real(row_.buffers[index], number);
    cell.data = row_.buffers[index];
}

values snapshot_numbers::operator()(values row) {
    row_.cells.assign(row.begin(), row.end());
    for (const std::size_t index : floats_) reprint<float>(index);
    for (const std::size_t index : doubles_) reprint<double>(index);
    for (const std::size_t index : tiny_integers_)
        if (row[index].kind == type::boolean) row_.cells[index] = {type::integer, row[index].data == "true" ? "1" : "0"};
    return row_.cells;
}

}  // namespace mqb::sqlx::mysql
