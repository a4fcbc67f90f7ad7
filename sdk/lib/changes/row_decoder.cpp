#include "row_decoder.hpp"

#include "json/text.hpp"
#include "value_text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <bit>

namespace mqb::changes {

namespace {

constexpr std::string_view placeholder = "__debezium_unavailable_value";

// The placeholder as text, and its bytes under each binary.handling.mode.
bool is_placeholder_string(const json::node& value) noexcept {
    return value.text == placeholder || value.text == "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==" ||
           value.text == "5f5f646562657a69756d5f756e617661696c61626c655f76616c7565";
}

bool is_placeholder(const json::node& value) {
    constexpr std::size_t max_size = 1024;
    constexpr std::string_view as_uuid = "b68a35a7-17ad-35b3-af2a-ae46edb4545a";
    constexpr std::string_view as_hstore = R"({"__debezium_unavailable_value":"__debezium_unavailable_value"})";
    if (value.is_string()) return is_placeholder_string(value) || value.text == as_hstore;
    if (value.raw.size() > max_size) return false;
    const json::nodes children = children_of(value);
    if (value.is_object()) return children.size() == 1 && children[0].name == placeholder;
    if (children.size() == 1) return is_placeholder_string(children[0]) || children[0].text == as_uuid;
    const auto is_code_of = [](const json::node& element, char letter) {
        return element.is_number() && element.raw == std::to_string(letter);
    };
    return std::ranges::equal(children, placeholder, is_code_of);
}

std::string base64_string(std::string_view bytes) {
    std::string text;
    sdk::append_base64(text, bytes);
    return json::string_of(text);
}

std::string bytes_in(const json::node& value) {
    std::string bytes;
    if (!value.is_string() || !sdk::broker::decode_base64(value.text, bytes))
        throw sdk::rejected("expected a base64 string, found ", value.exists() ? excerpt(value.raw) : "nothing");
    return bytes;
}

template <class Number>
Number number_of(const json::node& value) {
    Number number{};
    const char* const end = value.raw.data() + value.raw.size();
    const auto result = std::from_chars(value.raw.data(), end, number);
    if (result.ec != std::errc() || result.ptr != end)
        throw sdk::rejected("expected a number of ", 8 * sizeof number, " bits, found ", value.exists() ? excerpt(value.raw) : "nothing");
    return number;
}

void append_little_endian(std::string& bytes, std::uint32_t word) {
    for (int shift = 0; shift < 32; shift += 8) bytes += static_cast<char>(word >> shift);
}

std::string hstore_string(const json::nodes& pairs) {
    std::string text;
    const auto append_quoted = [&](std::string_view part) {
        text += '"';
        for (const char letter : part) {
            if (letter == '"' || letter == '\\') text += '\\';
            text += letter;
        }
        text += '"';
    };
    for (const json::node& pair : pairs) {
        if (!text.empty()) text += ", ";
        append_quoted(pair.name);
        text += pair.is_null() ? "=>NULL" : "=>";
        if (!pair.is_null()) append_quoted(pair.text);
    }
    return json::string_of(text);
}

std::string point_text(const json::nodes& point) { return sdk::join('(', member(point, "x").text, ',', member(point, "y").text, ')'); }

bool is_hex_in_binary_column(const json::node& value, const sql_type& column_type) noexcept {
    const bool is_binary = column_type.name == "bytea" || column_type.name.ends_with("blob") || column_type.name.ends_with("binary");
    return is_binary && !value.string().empty() && value.text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string mysql_vector(const json::nodes& elements) {
    std::string bytes;
    for (const json::node& element : elements) append_little_endian(bytes, std::bit_cast<std::uint32_t>(number_of<float>(element)));
    return base64_string(bytes);
}

// Fields usually come in the order of the schema.
const field_type* child_type(const field_type& parent, std::string_view name, std::size_t position) {
    if (position < parent.children.size() && parent.children[position].name == name) return &parent.children[position];
    const auto found = std::ranges::find(parent.children, name, &field_type::name);
    return found == parent.children.end() ? nullptr : &*found;
}

// A few bytes can describe a decimal or a bit string of thousands of digits.
void limit_expansion(const std::string& decoded, std::size_t encoded_size) {
    constexpr std::size_t allowance = 1 << 20, max_factor = 64;
    if (decoded.size() > allowance + max_factor * encoded_size) throw sdk::rejected("the decoded value is too large");
}

}  // namespace

std::string_view excerpt(std::string_view text) noexcept {
    std::size_t size = 64;
    while (size < text.size() && (text[size] & 0xc0) == 0x80) ++size;
    return text.substr(0, size);
}

decoded_row row_decoder::decode_row(const json::nodes& fields, const field_type* schema, bool has_placeholders, const json::nodes& exact) {
    constexpr std::size_t max_columns = 4096;
    if (std::max(fields.size(), exact.size()) > max_columns) throw sdk::rejected("the row has more than ", max_columns, " fields");
    decoded_row row{"{", {}, {}};
    std::size_t encoded_size = 0;
    for (const json::node& replacement : exact) encoded_size += replacement.raw.size();
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const json::node& field = fields[i];
        limit_expansion(row.json, encoded_size);
        encoded_size += field.name.size() + field.raw.size();
        if (const json::node replacement = member(exact, field.name); replacement.exists()) {
            json::begin_member(row.json, field.name);
            row.json += replacement.raw;
            continue;
        }
        if (has_placeholders && is_placeholder(field)) {
            row.unavailable.emplace_back(field.name);
            continue;
        }
        const std::string value = decode_field(field, schema != nullptr ? child_type(*schema, field.name, i) : nullptr);
        if (value == "null" && !field.is_null()) row.json_nulls.emplace_back(field.name);
        json::begin_member(row.json, field.name);
        row.json += value;
    }
    row.json += '}';
    return row;
}

std::string row_decoder::decode_field(const json::node& field, const field_type* type) try {
    if (field.is_null()) return "null";
    column_name_ = field.name;
    column_type_ = sql_type(table_.type_of ? table_.type_of(field.name) : "");
    uses_target_type_ = type == nullptr;
    if (type != nullptr) return decode_value(field, *type);
    if (column_type_.name.empty())
        on_assumption_(column_name_,
                       "has no Connect schema and no column, so a decimal would stay base64 text, and a date or time a number");
    return decode_value(field, assumed_type(column_type_, source_, table_.server));
} catch (const sdk::failure& error) { throw sdk::rejected("the field \"", excerpt(field.name), "\": ", error.what()); }

std::string row_decoder::decode_value(const json::node& value, const field_type& type) {
    if (value.is_null()) return std::string(value.raw);
    if (value.is_object() && column_type_.name == "hstore") return hstore_string(children_of(value));
    if (value.is_array() && column_type_.name == "vector" && table_.server == origin::mysql) return mysql_vector(children_of(value));
    switch (type.kind) {
        case encoding::decimal: return decode_decimal(value, type);
        case encoding::date:
        case encoding::time:
        case encoding::timestamp: return decode_temporal(value, type);
        case encoding::json: return decode_json(value);
        case encoding::bits: return value.is_string() ? decode_bits(value, type) : decode_plain(value, type);
        case encoding::geometry: return decode_geometry(value);
        case encoding::array:
        case encoding::map:
        case encoding::structure: return decode_children(value, type);
        default: return decode_plain(value, type);
    }
}

std::string row_decoder::decode_plain(const json::node& value, const field_type& type) {
    const bool is_unsigned_column = source_ == origin::mysql && column_type_.name == "bigint" && column_type_.is_unsigned;
    if (is_unsigned_column || type.kind == encoding::unsigned_long) {
        // By default Debezium wraps the upper half of the range around; its precise mode writes a decimal.
        if (value.raw.starts_with('-')) return std::to_string(static_cast<std::uint64_t>(number_of<std::int64_t>(value)));
        if (value.is_string() && type.is_assumed) return decimal_text(bytes_in(value), 0);
    }
    if (value.kind == sdk::json_kind::boolean && column_type_.name == "bit" && table_.server != origin::mysql)
        return json::string_of(value.raw == "true" ? "1" : "0");
    // MariaDB's connector describes JSON as an ordinary string.
    if (source_ == origin::mysql && column_type_.name.starts_with("json")) return decode_json(value);
    if (type.kind != encoding::bytes && is_hex_in_binary_column(value, column_type_))
        on_assumption_(column_name_, "is read as base64 although it looks hexadecimal; binary.handling.mode=hex is not supported");
    if (value.is_object() && type.is_assumed) {
        // These structures identify themselves, because a JSON column arrives as a string.
        const json::nodes members = children_of(value);
        if (members.size() == 2 && member(members, "scale").is_number() && member(members, "value").is_string())
            return decode_decimal(value, type);
        if (member(members, "wkb").exists() && member(members, "srid").exists()) return decode_geometry(value);
    }
    return std::string(value.raw);
}

std::string row_decoder::decode_children(const json::node& value, const field_type& type, int dimension) {
    constexpr int max_dimensions = 6;
    if (dimension > max_dimensions) throw sdk::rejected("an array has more than ", max_dimensions, " dimensions");
    if (!value.is_array() && !value.is_object()) return std::string(value.raw);
    const json::nodes children = children_of(value);
    std::string json(1, value.raw.front());
    for (std::size_t i = 0; i < children.size(); ++i) {
        const json::node& child = children[i];
        const field_type* const inner = type.kind == encoding::structure ? child_type(type, child.name, i) : &type.children.front();
        if (inner == nullptr) throw sdk::rejected("the Connect schema lacks its member \"", excerpt(child.name), '"');
        if (value.is_object())
            json::begin_member(json, child.name);
        else
            json::begin_element(json);
        if (type.kind == encoding::map && value.is_array()) {
            const json::nodes pair = children_of(child);  // the map's keys are not strings
            if (pair.size() != 2) throw sdk::rejected("an entry of the map is not a pair");
            json += sdk::join('[', pair[0].raw, ',', decode_value(pair[1], *inner), ']');
        } else if (type.is_assumed && child.is_array()) {
            json += decode_children(child, type, dimension + 1);
        } else if (type.kind == encoding::array && inner->kind == encoding::json) {
            json += child.raw;  // as text, so that a JSON array is not taken for a further dimension
        } else {
            json += decode_value(child, *inner);
        }
        limit_expansion(json, value.raw.size());
    }
    json += value.raw.back();
    return json;
}

std::string row_decoder::decode_decimal(const json::node& value, const field_type& type) {
    if (value.is_number()) return std::string(value.raw);
    if (value.is_object()) {
        const json::nodes members = children_of(value);
        return decimal_text(bytes_in(member(members, "value")), number_of<std::int32_t>(member(members, "scale")));
    }
    if (type.is_assumed) {
        // The forms of decimal.handling.mode=string and double. Digits that are also base64 are read as base64, the default.
        const std::string_view text = value.text;
        if (text == "NAN" || text == "NaN") return json::string_of("NaN");
        if (text == "POSITIVE_INFINITY" || text == "Infinity") return json::string_of("Infinity");
        if (text == "NEGATIVE_INFINITY" || text == "-Infinity") return json::string_of("-Infinity");
        const bool may_be_base64 = text.size() % 4 == 0 && text.find_first_of(".-") == std::string_view::npos;
        if (base::is_json_number(text) && !may_be_base64) return std::string(text);
    }
    if (!type.scale)
        throw sdk::rejected(
            "the scale of the decimal is unknown; give its column the source's precision and scale, or send Connect schemas");
    if (uses_target_type_)
        on_assumption_(column_name_, "has no Connect schema, and is read as a decimal with its column's scale, which must be the source's");
    constexpr std::size_t bytes_of_1000_digits = 416;
    const std::string unscaled = bytes_in(value);
    const bool has_lost_sign = type.is_assumed && type.scale < 0 && unscaled.size() > bytes_of_1000_digits;
    return decimal_text(unscaled, type.scale.value() + (has_lost_sign ? negative_scale_offset : 0));
}

std::string row_decoder::decode_temporal(const json::node& value, const field_type& type) {
    if (value.is_string()) {
        // time.precision.mode=isostring adds a Z to dates and to times without a zone.
        std::string_view text = value.text;
        const bool may_have_zone = type.kind == encoding::timestamp || (type.kind == encoding::time && type.is_assumed);
        if (!may_have_zone && text.ends_with('Z')) text.remove_suffix(1);
        return type.kind == encoding::time ? json::string_of(text) : json::string_of(with_sql_year(text));
    }
    if (type.kind == encoding::date) return json::string_of(date_text(number_of<std::int32_t>(value)));
    const auto ticks = number_of<std::int64_t>(value);
    const int digits = type.scale.value();
    const std::string text = type.kind == encoding::time ? time_text(ticks, digits) : timestamp_text(ticks, digits);
    if (type.is_assumed && !text.ends_with("infinity")) check_assumed_unit(ticks, type);
    return json::string_of(text);
}

void row_decoder::check_assumed_unit(std::int64_t ticks, const field_type& type) const {
    constexpr std::int64_t year_2000_ms = 946'684'800'000, year_2100_ms = 4'102'444'800'000, year_10000_ms = 253'402'300'800'000;
    if (uses_target_type_)
        on_assumption_(column_name_,
                       "has no Connect schema, and gets its time unit from its column's precision, which must be the source's");
    if (type.kind != encoding::timestamp) return;
    if (uses_target_type_ && type.scale == 3 && ticks >= year_10000_ms)
        throw sdk::rejected(ticks,
                            " milliseconds are after the year 9999; give its column the source's precision, or send Connect schemas");
    if (type.scale == 6 && ticks >= year_2000_ms && ticks < year_2100_ms)
        on_assumption_(column_name_, "is stored as a time in early 1970; if it counts milliseconds, its column needs the precision 3");
}

std::string row_decoder::decode_json(const json::node& value) {
    if (!value.is_string()) return std::string(value.raw);
    const json::node content = content_.try_read(value.text);
    if (!content.exists()) throw sdk::rejected("expected a string that contains JSON, found ", excerpt(value.raw), ": ", content_.fault());
    if (content.is_object() && column_type_.name == "hstore") return hstore_string(children_of(content));
    return std::string(content.raw);
}

// PostgreSQL reads bits as digits, and MySQL as big-endian bytes.
std::string row_decoder::decode_bits(const json::node& value, const field_type& type) const {
    constexpr int max_length = 1 << 16;
    if (type.scale > max_length) throw sdk::rejected("a bit string has at most ", max_length, " bits");
    std::string bytes = bytes_in(value);
    const auto length = static_cast<std::size_t>(column_type_.is_varying ? 0 : std::max(type.scale.value_or(0), 0));
    const bool is_binary = column_type_.name == "bit" ? table_.server == origin::mysql : source_ == origin::mysql;
    if (!is_binary) return json::string_of(bit_text(bytes, length));
    bytes.resize(std::max(bytes.size(), (length + 7) / 8));
    std::ranges::reverse(bytes);
    return base64_string(bytes);
}

// PostGIS reads hexadecimal WKB, and MySQL stores the SRID in front of the WKB.
std::string row_decoder::decode_geometry(const json::node& value) {
    const json::nodes members = children_of(value);
    if (const json::nodes center = children_of(member(members, "center")); !center.empty())
        return json::string_of(sdk::join('<', point_text(center), ',', member(members, "radius").text, '>'));
    const json::node x = member(members, "x");
    const bool is_postgres_point = column_type_.name == "point" ? table_.server != origin::mysql : source_ != origin::mysql;
    if (x.exists() && is_postgres_point) return json::string_of(point_text(members));
    const std::string wkb = bytes_in(member(members, "wkb"));
    if (!x.exists() && source_ != origin::mysql) return json::string_of(base::to_hex(wkb, base::letter_case::upper));
    const json::node srid = member(members, "srid");
    std::string bytes;
    append_little_endian(bytes, srid.is_null() ? 0 : static_cast<std::uint32_t>(number_of<std::int64_t>(srid)));
    return base64_string(bytes + wkb);
}

}  // namespace mqb::changes
