#include "writing/scalars.hpp"

#include "writing/cells.hpp"
#include "writing/misfit.hpp"
#include "writing/times.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/uuid_text.hpp>

namespace mqb::parquet_format {

namespace {

[[noreturn]] void refuse_kind(const json::node& value) { throw misfit(std::string("is ") + sdk::name_of(value.kind)); }

std::string_view string_of(const json::node& value) {
    if (value.kind != sdk::json_kind::text) refuse_kind(value);
    return value.text;
}

// Only a declared type converts a string to a number or a boolean.
bool converts_string(const field& column, const json::node& value) {
    return value.kind == sdk::json_kind::text && column.origin == type_origin::declared;
}

exact_number number_of(const field& column, const json::node& value) {
    if (value.kind != sdk::json_kind::number) refuse_kind(value);
    const exact_number number = exact_number::parse(value.text).value();
    if (column.origin == type_origin::provisional && column.range.with(number) != column.range)
        throw misfit("would need a decimal of more than 38 digits");
    return number;
}

bool boolean_of(const json::node& value) {
    if (value.kind != sdk::json_kind::boolean) refuse_kind(value);
    return value.text == "true";
}

int128 integer_of(const field& column, const json::node& value) {
    const int128 integer = number_of(column, value).scaled(max_precision, 0);
    const int128 count = int128{1} << column.type.width;
    const int128 minimum = column.type.kind == type_kind::signed_integer ? -count / 2 : 0;
    if (integer < minimum || integer >= minimum + count) throw misfit("is out of range");
    return integer;
}

std::optional<double> non_finite_of(const field& column, const json::node& value) {
    if (value.kind != sdk::json_kind::text) return std::nullopt;
    if (column.origin == type_origin::provisional && column.range.with_non_finite() != column.range) return std::nullopt;
    return parse_non_finite(value.text);
}

// Some producers print more digits of a double than are needed, such as 0.10000000000000001.
bool is_long_form_of(double value, const exact_number& number) {
    if (number.digits > max_precision) return false;
    const std::int64_t digits = number.is_integer_literal ? number.digits + number.exponent : number.digits;
    std::array<char, 320> text;
    const char* const end = std::to_chars(text.begin(), text.end(), value, std::chars_format::scientific, static_cast<int>(digits) - 1).ptr;
    const exact_number printed = exact_number::parse({text.data(), end}).value();
    return printed.digits == number.digits && printed.coefficient == number.coefficient && printed.exponent == number.exponent;
}

double double_of(const field& column, const json::node& value) {
    if (const std::optional<double> special = non_finite_of(column, value)) return *special;
    const exact_number number = number_of(column, value);
    const double nearest = number.nearest_double();
    // The range of a provisional column has been checked.
    if (column.origin == type_origin::provisional || number.fits_double()) return nearest;
    if (column.origin == type_origin::declared && is_long_form_of(nearest, number)) return nearest;
    throw misfit("would lose digits");
}

float float_of(const field& column, const json::node& value) {
    if (const std::optional<double> special = non_finite_of(column, value)) return static_cast<float>(*special);
    const exact_number number = number_of(column, value);
    float nearest = 0;
    if (std::from_chars(number.text.begin(), number.text.end(), nearest).ec != std::errc()) throw misfit("is out of range");
    if (!number.fits_float() && !is_long_form_of(static_cast<double>(nearest), number)) throw misfit("would lose digits");
    return nearest;
}

std::string binary_of(std::string_view text) {
    std::string bytes(text.size(), '\0');
    const std::optional<std::size_t> size = sdk::read_base64(bytes.data(), text);
    if (!size) throw misfit("is not base64");
    bytes.resize(*size);
    return bytes;
}

std::array<std::uint8_t, 16> uuid_of(std::string_view text) {
    std::array<std::uint8_t, 16> bytes{};
    if (text.size() != sdk::uuid_text_size || !sdk::get_uuid(text.data(), bytes.data())) throw misfit("is not a UUID");
    return bytes;
}

void put_integer(column_buffer& column, int128 value) {
    switch (storage_of(column.definition->type)) {
        case storage::int32: return column.put(static_cast<std::int32_t>(value));
        case storage::int64: return column.put(static_cast<std::int64_t>(value));
        default: return column.put_int128(value);
    }
}

void put_value(column_buffer& column, const json::node& value) {
    const field& definition = *column.definition;
    const column_type& type = definition.type;
    switch (type.kind) {
        case type_kind::boolean: return column.put(boolean_of(value));
        case type_kind::signed_integer:
        case type_kind::unsigned_integer: return put_integer(column, integer_of(definition, value));
        case type_kind::float32: return column.put(float_of(definition, value));
        case type_kind::float64: return column.put(double_of(definition, value));
        case type_kind::decimal: return put_integer(column, number_of(definition, value).scaled(type.width, type.scale));
        case type_kind::string: return column.put_bytes(string_of(value));
        case type_kind::json: return column.put_bytes(value.raw);
        case type_kind::binary: return column.put_bytes(binary_of(string_of(value)));
        case type_kind::uuid: return column.put(uuid_of(string_of(value)));
        case type_kind::date: return column.put(parse_date(string_of(value)));
        case type_kind::time: return column.put(parse_time(string_of(value), type.scale));
        case type_kind::timestamp:
        case type_kind::local_timestamp: return column.put(parse_timestamp(value, type));
        default: refuse_kind(value);
    }
}

}  // namespace

bool is_null_in(const field& column, const json::node& value) {
    if (value.kind == sdk::json_kind::null) return true;
    if (!converts_string(column, value) || storage_of(column.type) == storage::bytes) return false;
    return value.text.find_first_not_of(' ') == std::string_view::npos;
}

void put_scalar(column_buffer& column, const json::node& value) {
    if (!converts_string(*column.definition, value)) return put_value(column, value);
    std::string buffer;
    put_value(column, convert_cell(value, column.definition->type.kind, buffer));
}

}  // namespace mqb::parquet_format
