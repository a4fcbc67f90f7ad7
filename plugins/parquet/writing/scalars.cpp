#include "writing/scalars.hpp"

#include "writing/cells.hpp"
#include "writing/fixed_values.hpp"
#include "writing/misfit.hpp"
#include "writing/times.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/uuid_text.hpp>

#include <arrow/util/float16.h>

namespace mqb::parquet_format {

namespace {

[[noreturn]] void refuse_kind(const json::node& value) { throw misfit(std::string("is ") + sdk::name_of(value.kind)); }

std::string_view string_of(const json::node& value) {
    if (value.kind != sdk::json_kind::text) refuse_kind(value);
    return value.text;
}

// Such a column may stand for a wider decimal than Parquet has, or for several types of a source.
std::string_view text_in(const field& column, const json::node& value) {
    const bool is_literal = value.is_number() || value.kind == sdk::json_kind::boolean;
    return column.is_stated && is_literal ? value.text : string_of(value);
}

bool is_blank(std::string_view text) { return text.find_first_not_of(' ') == std::string_view::npos; }

// An inferred type converts no string to a number or a boolean. The keys of a map are the only required columns without a declaration.
bool converts_string(const field& column, const json::node& value) {
    if (!value.is_string() || column.type.kind == type_kind::string) return false;
    return (column.origin == type_origin::declared || column.is_stated || column.is_required) && !is_blank(value.text);
}

exact_number number_of(const field& column, const json::node& value) {
    if (value.kind != sdk::json_kind::number) refuse_kind(value);
    const exact_number number = exact_number::parse(value.text).value();
    if (column.is_inferring() && column.range.with(number) != column.range) throw misfit("would need a decimal of more than 38 digits");
    return number;
}

bool boolean_of(const json::node& value) {
    if (value.kind != sdk::json_kind::boolean) refuse_kind(value);
    return value.text == "true";
}

int128 whole_number_of(const field& column, const json::node& value) {
    if (value.is_number() && !column.is_inferring()) {
        std::int64_t integer = 0;
        const auto [end, error] = std::from_chars(value.text.begin(), value.text.end(), integer);
        if (error == std::errc() && end == value.text.end()) return integer;
    }
    return number_of(column, value).scaled(max_precision, 0);
}

int128 integer_of(const field& column, const json::node& value) {
    constexpr std::int64_t max_in_double = std::int64_t{1} << 53;
    const int128 integer = whole_number_of(column, value);
    const int128 count = int128{1} << column.type.width;
    const int128 minimum = column.type.kind == type_kind::signed_integer ? -count / 2 : 0;
    if (integer < minimum || integer >= minimum + count) throw misfit("is out of range");
    if (integer < -max_in_double || integer > max_in_double) column.has_extreme_value->store(true, std::memory_order_relaxed);
    return integer;
}

std::optional<double> non_finite_of(const field& column, const json::node& value) {
    if (value.kind != sdk::json_kind::text) return std::nullopt;
    if (column.is_inferring() && column.range.with_non_finite() != column.range) return std::nullopt;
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

// Some typed sources print a large floating-point number as its shortest digits followed by zeros.
exact_number as_floating(exact_number number) {
    number.is_integer_literal = false;
    return number;
}

double double_of(const field& column, const json::node& value) {
    if (const std::optional<double> special = non_finite_of(column, value)) return *special;
    const exact_number number = number_of(column, value);
    const double nearest = number.nearest_double();
    // The range of a provisional column has been checked.
    if (column.is_inferring() || number.fits_double()) return nearest;
    if (column.is_stated && as_floating(number).fits_double()) return nearest;
    if ((column.is_stated || column.origin == type_origin::declared) && is_long_form_of(nearest, number)) return nearest;
    throw misfit("would lose digits");
}

bool is_same_double(double value, const exact_number& number) {
    return value == number.nearest_double() && as_floating(number).fits_double();
}

float float_of(const field& column, const json::node& value) {
    if (const std::optional<double> special = non_finite_of(column, value)) return static_cast<float>(*special);
    const exact_number number = number_of(column, value);
    float nearest = 0;
    if (std::from_chars(number.text.begin(), number.text.end(), nearest).ec != std::errc()) throw misfit("is out of range");
    if (number.fits_float() || is_long_form_of(static_cast<double>(nearest), number)) return nearest;
    if (column.is_stated && as_floating(number).fits_float()) return nearest;
    if (column.is_stated && is_same_double(static_cast<double>(nearest), number)) return nearest;
    throw misfit("would lose digits");
}

arrow::util::Float16 half_float_of(const field& column, const json::node& value) {
    if (const std::optional<double> special = non_finite_of(column, value)) return arrow::util::Float16::FromDouble(*special);
    const exact_number number = number_of(column, value);
    const auto nearest = arrow::util::Float16::FromDouble(number.nearest_double());
    if (!nearest.is_finite()) throw misfit("is out of range");
    if (is_same_double(nearest.ToDouble(), number) || is_long_form_of(nearest.ToDouble(), number)) return nearest;
    throw misfit("would lose digits");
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

void put_floating(column_buffer& column, const json::node& value) {
    const field& definition = *column.definition;
    if (definition.type.width == 64) return column.put(double_of(definition, value));
    if (definition.type.width == 32) return column.put(float_of(definition, value));
    column.put(half_float_of(definition, value).ToLittleEndian());
}

void put_decimal(column_buffer& column, const exact_number& number) {
    const value_type& type = column.definition->type;
    if (type.width > max_precision) return put_wide_decimal(column, number.text);
    put_integer(column, number.scaled(type.width, type.scale));
}

void put_binary(column_buffer& column, std::string_view bytes) {
    if (column.definition->type.width != 0) return put_fixed_binary(column, bytes);
    column.put_bytes(bytes);
}

void put_value(column_buffer& column, const json::node& value) {
    const field& definition = *column.definition;
    switch (definition.type.kind) {
        case type_kind::boolean: return column.put(boolean_of(value));
        case type_kind::signed_integer:
        case type_kind::unsigned_integer: return put_integer(column, integer_of(definition, value));
        case type_kind::floating: return put_floating(column, value);
        case type_kind::decimal: return put_decimal(column, number_of(definition, value));
        case type_kind::string: return column.put_bytes(text_in(definition, value));
        case type_kind::json: return column.put_bytes(value.raw);
        case type_kind::binary: return put_binary(column, binary_of(string_of(value)));
        case type_kind::uuid: return column.put(uuid_of(string_of(value)));
        case type_kind::date: return column.put(parse_date(string_of(value), definition));
        case type_kind::time: return put_integer(column, parse_time(string_of(value), definition));
        case type_kind::timestamp:
        case type_kind::local_timestamp: return column.put(parse_timestamp(value, definition));
        case type_kind::interval: return put_interval(column, value);
        default: refuse_kind(value);
    }
}

}  // namespace

bool is_null_in(const field& column, const json::node& value) {
    if (value.kind == sdk::json_kind::null) return true;
    if (!value.is_string()) return false;
    const bool is_stated_scalar = column.is_stated && column.type.kind != type_kind::null && !column.type.is_nested();
    if (column.origin != type_origin::declared && !is_stated_scalar) return false;
    return storage_of(column.type) != storage::bytes && is_blank(value.text);
}

void put_scalar(column_buffer& column, const json::node& value) {
    if (!converts_string(*column.definition, value)) return put_value(column, value);
    std::string buffer;
    put_value(column, convert_cell(value, column.definition->type.kind, buffer));
}

}  // namespace mqb::parquet_format
