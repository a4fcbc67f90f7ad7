#include "value_writer.hpp"

#include "events/json_text.hpp"
#include "geometry.hpp"
#include "temporal.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::sqlx::events::debezium {

namespace {

fidelity append_boolean(std::string& to, std::string_view text) {
    if (text.empty()) return fidelity::impossible;
    append(to, text[0] == 't' || text[0] == '1' || text[0] == '\1');
    return fidelity::exact;
}

fidelity append_vector(std::string& to, std::string_view text) {
    text_scanner scanner(text);
    scanner.expect("[");
    to += '[';
    do {
        separate(to);
        scanner.require(append_real(to, scanner.until(",]")) == fidelity::exact);
    } while (scanner.skip(","));
    scanner.expect("]");
    to += ']';
    return scanner.is_complete() ? fidelity::exact : fidelity::impossible;
}

}  // namespace

fidelity value_writer::append_value(std::string& to, const field_type& field, value cell) {
    const std::size_t start = to.size();
    const fidelity result = field.is_array ? append_array(to, field, cell.data) : append_scalar(to, field, cell);
    if (result == fidelity::impossible) to.resize(start);
    return result;
}

fidelity value_writer::append_scalar(std::string& to, const field_type& field, value cell) {
    const std::string_view text = field.is_money ? plain_amount(cell.data, scalar_) : cell.data;
    switch (field.kind) {
        case encoding::string:
            if (cell.kind == type::binary) return append_binary(to, encoding::base64, cell);
            append_json_string(to, text);
            return fidelity::exact;
        case encoding::boolean: return append_boolean(to, text);
        case encoding::integer: return append_integer(to, text);
        case encoding::real: return append_real(to, text);
        case encoding::decimal: return decimals_.append_fixed(to, text, field.scale);
        case encoding::variable_decimal: return decimals_.append_variable(to, text);
        case encoding::decimal_string: return append_decimal_string(to, text, field.scale);
        case encoding::base64:
        case encoding::hex: return append_binary(to, field.kind, cell);
        case encoding::postgres_bits: return append_postgres_bits(to, text, field.scale == 0);
        case encoding::mysql_bits:
            scalar_.assign(text.rbegin(), text.rend());
            append_base64_string(to, scalar_);
            return fidelity::exact;
        case encoding::date: return append_date(to, text);
        case encoding::time: return append_time(to, text, field.scale);
        case encoding::timestamp: return append_timestamp(to, text, field.scale);
        case encoding::zoned_time: return append_zoned_time(to, text);
        case encoding::zoned_timestamp: return append_zoned_timestamp(to, text, field.scale);
        case encoding::duration: return append_duration(to, text);
        case encoding::interval: return append_interval(to, text);
        case encoding::hstore: return append_hstore(to, text);
        case encoding::vector: return append_vector(to, text);
        case encoding::postgres_point: return append_postgres_point(to, text, scalar_);
        case encoding::postgis_geometry: return append_postgis_geometry(to, text, scalar_);
        case encoding::mysql_point: return append_mysql_point(to, text);
        case encoding::mysql_geometry: return append_mysql_geometry(to, text);
    }
    return fidelity::impossible;
}

fidelity value_writer::append_array(std::string& to, const field_type& field, std::string_view text) {
    text_scanner scanner(text);
    const bool has_bounds = !scanner.until("{").empty();  // [0:1]={1,2}
    const fidelity result = append_dimension(to, field, scanner, 1);
    if (!scanner.is_complete()) return fidelity::impossible;
    return has_bounds ? std::max(result, fidelity::approximate) : result;
}

fidelity value_writer::append_dimension(std::string& to, const field_type& field, text_scanner& scanner, int dimension) {
    fidelity worst = fidelity::exact;
    scanner.require(dimension <= max_dimensions_);
    scanner.expect("{");
    to += '[';
    while (scanner.has_more() && !scanner.is_at('}')) {
        separate(to);
        const fidelity item = scanner.is_at('{') ? append_dimension(to, field, scanner, dimension + 1) : append_element(to, field, scanner);
        worst = std::max(worst, item);
        if (!scanner.skip(",")) break;
    }
    scanner.expect("}");
    to += ']';
    return worst;
}

fidelity value_writer::append_element(std::string& to, const field_type& field, text_scanner& scanner) {
    if (scanner.is_at('"')) return append_scalar(to, field, {type::text, scanner.quoted(element_)});
    const std::string_view text = scanner.until(",}");
    if (text != "NULL") return append_scalar(to, field, {type::text, text});
    to += "null";
    return fidelity::exact;
}

fidelity value_writer::append_binary(std::string& to, encoding kind, value cell) {
    const std::string_view bytes = cell.kind == type::binary ? cell.data : postgres_value(type::binary, cell.data, scalar_).data;
    if (kind == encoding::base64) {
        append_base64_string(to, bytes);
        return fidelity::exact;
    }
    to += '"';
    base::append_hex(to, bytes);
    to += '"';
    return fidelity::exact;
}

// The bits as a little-endian number without leading zeros.
fidelity value_writer::append_postgres_bits(std::string& to, std::string_view digits, bool is_varying) {
    const std::size_t count = digits.size() - std::min(digits.find('1'), digits.size());
    scalar_.assign((count + 7) / 8, '\0');
    for (std::size_t bit = 0; bit < count; ++bit)
        if (digits[digits.size() - 1 - bit] == '1') scalar_[bit / 8] = static_cast<char>(scalar_[bit / 8] | 1 << bit % 8);
    append_base64_string(to, scalar_);
    return is_varying && count != digits.size() ? fidelity::approximate : fidelity::exact;
}

// From `"a"=>"1", "b"=>NULL` to a string that holds a JSON object.
fidelity value_writer::append_hstore(std::string& to, std::string_view text) {
    text_scanner scanner(text);
    scalar_ = '{';
    while (scanner.has_more()) {
        separate(scalar_);
        append_json_string(scalar_, scanner.quoted(unquoted_));
        scanner.expect("=>");
        scalar_ += ':';
        if (scanner.skip("NULL"))
            scalar_ += "null";
        else
            append_json_string(scalar_, scanner.quoted(unquoted_));
        scanner.skip(", ");
    }
    scalar_ += '}';
    append_json_string(to, scalar_);
    return scanner.is_complete() ? fidelity::exact : fidelity::impossible;
}

}  // namespace mqb::sqlx::events::debezium
