#include "row_decoder.hpp"

#include "json/text.hpp"
#include "placeholder.hpp"
#include "types/plain_values.hpp"
#include "value_text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <bit>

namespace mqb::changes {

namespace {

// The placeholder as text, and its bytes under each binary.handling.mode.
bool is_placeholder_string(const json::node& value) noexcept {
    return value.text == placeholder || value.text == base64_placeholder ||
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

bool is_binary_column(const sql_type& type) noexcept {
    return type.name == "bytea" || type.name.ends_with("blob") || type.name.ends_with("binary");
}

bool is_number_column(const sql_type& type) noexcept {
    constexpr std::string_view names[] = {"smallint", "mediumint", "int", "integer", "bigint", "numeric", "decimal"};
    return std::ranges::count(names, type.name) != 0;
}

bool looks_hexadecimal(std::string_view text) noexcept {
    return !text.empty() && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string plain_value_of(const json::node& value, const types::field& declaration) try {
    std::string plain;
    types::append_plain(plain, value.raw, declaration);
    return plain;
} catch (const types::type_error&) {
    throw sdk::rejected(excerpt(value.raw), " is not of its type ", excerpt(types::notation_of(declaration)));
}

std::string mysql_vector(const json::nodes& elements) {
    std::string bytes;
    for (const json::node& element : elements) append_little_endian(bytes, std::bit_cast<std::uint32_t>(number_of<float>(element)));
    return base64_string(bytes);
}

row_description field_description(row_description known, std::string_view name, std::size_t position) noexcept {
    for (const field_type** part : {&known.schema, &known.declared, &known.captured, &known.source_table})
        if (*part != nullptr) *part = (*part)->find(name, position);
    return known;
}

bool is_encoded(const field_type* type) noexcept { return type != nullptr && type->element_kind() != encoding::plain; }

// A few bytes can describe a decimal or a bit string of thousands of digits.
void limit_expansion(const std::string& decoded, std::size_t encoded_size) {
    constexpr std::size_t allowance = 1 << 20, max_factor = 64;
    if (decoded.size() > allowance + max_factor * encoded_size) throw sdk::rejected("the decoded value is too large");
}

}  // namespace

std::string_view excerpt(std::string_view text) noexcept {
    std::size_t size = 64;
    while (size < text.size() && base::is_utf8_continuation(text[size])) ++size;
    return text.substr(0, size);
}

void assumption_log::report(std::string_view column, std::string_view assumption, std::string_view advice) {
    if (!is_new(assumption)) return;
    reported_.insert(assumption);
    warn_(sdk::join("the field \"", excerpt(column), "\" of a Debezium event ", assumption, advice.empty() ? "" : "; ", advice,
                    "; further such fields are not reported"));
}

decoded_row row_decoder::decode_row(const json::nodes& fields, const row_description& known, bool has_placeholders,
                                    const json::nodes& exact) {
    is_flattened_ = known.is_flattened;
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
        const std::string value = decode_field(field, field_description(known, field.name, i));
        if (value == "null" && !field.is_null()) row.json_nulls.emplace_back(field.name);
        json::begin_member(row.json, field.name);
        row.json += value;
    }
    row.json += '}';
    return row;
}

bool row_decoder::is_text_key() const {
    const std::string& name = column_type_.name;
    const bool is_text = name.empty() || name.ends_with("text") || name.find("char") != std::string::npos;
    return is_text && table_.is_in_key && table_.is_in_key(column_name_);
}

// Hexadecimal digits and JSON are also valid as strings. A text key must match the rows of events that had no cdc.encodings.
bool row_decoder::undoes_captured(encoding kind, bool has_source_column) const {
    if (kind == encoding::plain) return false;
    if (kind == encoding::hex) return is_binary_column(column_type_);
    if (kind == encoding::bytes || has_source_column || settings_.captured_values == decoding::all) return true;
    if (kind == encoding::json || settings_.captured_values == decoding::none) return false;
    if (kind != encoding::geometry && is_text_key()) {
        log_.report(column_name_, "can stay in Debezium's encoding, because its column is a text key",
                    "to store its value, set column_types: true on the capture and refill the table");
        return false;
    }
    return kind == encoding::decimal || !is_number_column(column_type_);
}

const field_type* row_decoder::stated_type(const row_description& known) const {
    if (is_encoded(known.schema)) return known.schema;
    if (is_encoded(known.declared)) return known.declared;
    const encoding kind = known.captured != nullptr ? known.captured->element_kind() : encoding::plain;
    if (known.schema != nullptr && kind != encoding::hex) return known.schema;  // a schema calls the digits a string
    return undoes_captured(kind, known.source_table != nullptr) ? known.captured : known.schema;
}

std::string row_decoder::decode_field(const json::node& field, const row_description& known) try {
    if (field.is_null()) return "null";
    column_name_ = field.name;
    column_type_ = sql_type(table_.type_of ? table_.type_of(field.name) : "");
    basis_ = basis::statement;
    is_described_ =
        known.captured != nullptr || (known.declared != nullptr && known.declared->declaration->type.kind != types::type_kind::unknown);
    if (const field_type* const type = stated_type(known)) return decode_value(field, *type);

    basis_ = known.source_table != nullptr ? basis::source_column : basis::target_column;
    if (is_described_) basis_ = basis::plain_value;
    if (known.source_table != nullptr) return decode_value(field, *known.source_table);
    if (is_encoded(known.captured) && settings_.captured_values == decoding::none)
        log_.report(column_name_, "is stored in Debezium's encoding", "set decode_values: true to store its value");
    if (basis_ == basis::target_column && column_type_.name.empty())
        log_.report(column_name_, "has no Connect schema and no column, so a decimal would stay base64 text, and a date or time a number",
                    "declare such fields in a `types` step");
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
        case encoding::geometry: return basis_ == basis::plain_value && value.is_string() ? std::string(value.raw) : decode_geometry(value);
        case encoding::hex: return plain_value_of(value, {.type = {types::type_kind::binary, 0, 0, types::encoding::hex}});
        case encoding::declared: return plain_value_of(value, *type.declaration);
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
        if (value.is_string() && type.is_assumed && basis_ != basis::plain_value) return decimal_text(bytes_in(value), 0);
    }
    if (value.kind == sdk::json_kind::boolean && column_type_.name == "bit" && table_.server != origin::mysql)
        return json::string_of(value.raw == "true" ? "1" : "0");
    // MariaDB's connector describes JSON as an ordinary string.
    if (source_ == origin::mysql && column_type_.name.starts_with("json")) return decode_json(value);
    constexpr std::size_t unlikely_digits = 16;  // in base64
    const bool is_known_as_base64 = type.kind == encoding::bytes || is_described_;
    if (!is_known_as_base64 && is_binary_column(column_type_) && looks_hexadecimal(value.string()))
        report_guess("is read as base64 although it looks hexadecimal", "binary as hex", value.text.size() >= unlikely_digits);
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
        const field_type* const inner = type.kind == encoding::structure ? type.find(child.name, i) : &type.children.front();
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
        if (basis_ == basis::plain_value) return std::string(base::is_json_number(text) ? text : value.raw);
        const bool may_be_base64 = text.size() % 4 == 0 && text.find_first_of(".-") == std::string_view::npos;
        if (base::is_json_number(text) && !may_be_base64) return std::string(text);
    }
    if (!type.scale) throw sdk::rejected("the scale of the decimal is unknown; ", declaration_advice("decimal(10,2) as unscaled"));
    if (basis_ == basis::target_column)
        report_guess("has no Connect schema, and is read as a decimal with its column's scale, which must be the source's",
                     sdk::join("decimal(", column_type_.precision.value_or(19), ',', type.scale.value(), ") as unscaled"));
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
    if (basis_ != basis::statement && !text.ends_with("infinity")) check_assumed_unit(ticks, type);
    return json::string_of(text);
}

void row_decoder::check_assumed_unit(std::int64_t ticks, const field_type& type) const {
    constexpr std::int64_t year_1973_ms = 94'694'400'000, year_2100_ms = 4'102'444'800'000, year_10000_ms = 253'402'300'800'000;
    constexpr std::string_view in_ms = "local_timestamp(ms) as ms", in_us = "local_timestamp(us) as us";
    constexpr std::string_view assumption =
        "has no Connect schema, and gets its time unit from its column's precision, which must be the source's";
    const bool is_in_ms = type.scale == 3;
    const bool uses_target = basis_ != basis::source_column;
    if (type.kind == encoding::time) {
        if (uses_target) report_guess(assumption, is_in_ms ? "time(ms) as ms" : "time(us) as us");
        return;
    }
    if (uses_target && ticks / (is_in_ms ? 1 : 1000) >= year_10000_ms) {
        if (is_in_ms) throw sdk::rejected(ticks, " milliseconds are after the year 9999; ", declaration_advice(in_us));
        report_guess("is read as a time after the year 9999, but probably counts nanoseconds", "local_timestamp(ns) as ns", true);
    }
    if (!is_in_ms && std::abs(ticks) >= year_1973_ms && std::abs(ticks) < year_2100_ms)
        report_guess("is read as a time in late 1969 or early 1970, but probably counts milliseconds", in_ms, true);
    if (uses_target) report_guess(assumption, is_in_ms ? in_ms : in_us);
}

void row_decoder::report_guess(std::string_view assumption, std::string_view likely_type, bool is_suspect) const {
    const bool is_rejected =
        settings_.guesses == guess_policy::reject || (is_suspect && settings_.guesses == guess_policy::reject_suspects);
    if (is_rejected) throw sdk::rejected("it ", assumption, "; ", declaration_advice(likely_type), ", or set on_unknown_encoding: guess");
    if (log_.is_new(assumption)) log_.report(column_name_, assumption, declaration_advice(likely_type));
}

std::string row_decoder::declaration_advice(std::string_view likely_type) const {
    std::string declaration = json::string_of(likely_type);
    if (column_type_.is_array) declaration = sdk::join('[', declaration, ']');
    declaration = sdk::join('{', json::string_of(excerpt(column_name_)), ": ", declaration, '}');
    if (!is_flattened_) declaration = sdk::join("{after: ", declaration, '}');
    return sdk::join("declare the source's type in a step such as `types: ", declaration, '`');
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
