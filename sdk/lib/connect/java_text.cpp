#include "java_text.hpp"

#include "changes/value_text.hpp"
#include "date_format.hpp"
#include "hash_order.hpp"
#include "json/text.hpp"
#include "settings.hpp"

#include <cmath>

namespace mqb::connect {

namespace {

std::int32_t scale_of(const data_schema& schema) {
    const json_value* const parameter = schema.parameters.find("scale");
    const auto scale = parameter ? parse_number<std::int32_t>(parameter->text) : std::nullopt;
    if (!scale) throw sdk::rejected("a Decimal has no valid parameter `scale`");
    return *scale;
}

// BigDecimal uses an exponent for a negative scale and below 10^-6.
std::string big_decimal_text(const datum& data) {
    if (data.value.is(json_kind::number)) return data.value.text;
    std::string digits = changes::decimal_text(decoded_bytes(data.value), 0);
    const std::size_t point = digits.starts_with('-') ? 2 : 1;
    const std::int32_t scale = scale_of(*data.schema);
    const std::int64_t exponent = static_cast<std::int64_t>(digits.size() - point) - scale;
    if (scale >= 0 && exponent >= -6) return decimal_digits(data);
    if (digits.size() > point) digits.insert(point, 1, '.');
    return sdk::join(digits, exponent < 0 ? "E" : "E+", exponent);
}

// Connect chooses the format by the value, whatever its type.
std::string instant_text(std::int64_t ms) {
    static const date_format time("HH:mm:ss.SSS'Z'");
    static const date_format date("yyyy-MM-dd");
    static const date_format timestamp("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'");
    if (ms < day_ms) return time.format(ms);
    return ms % day_ms == 0 ? date.format(ms) : timestamp.format(ms);
}

std::string number_text(const datum& data) {
    const bool looks_real = data.value.text.find_first_of(".eE") != std::string::npos;
    const bool is_real = looks_real || data.has_type("float") || data.has_type("double");
    const auto number = is_real ? data.value.as_double() : std::nullopt;
    return number ? json_real(*number, data.has_type("float")).text : data.value.text;
}

std::string map_text(datum& data) {
    order_members(data.value);
    const schema_ptr schema = data.schema ? data.schema->items : nullptr;
    std::string text;
    for (auto& [name, value] : data.value.members)
        text += sdk::join(text.empty() ? "" : ", ", name, '=', display_text({schema, std::move(value)}));
    return sdk::join('{', text, '}');
}

}  // namespace

void append_json(std::string& json, const json_value& value) { types::append_connect_value(json, value, json::append_jackson_string); }

json_value json_real(double number, bool is_float) {
    if (is_float) number = static_cast<float>(number);
    if (std::isnan(number)) return json_of(json_kind::text, "NaN");
    if (std::isinf(number)) return json_of(json_kind::text, number < 0 ? "-Infinity" : "Infinity");
    const bool is_fixed = number == 0 || (std::abs(number) >= 1e-3 && std::abs(number) < 1e7);
    const auto notation = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
    char buffer[48];
    const auto end = is_float ? std::to_chars(buffer, std::end(buffer), static_cast<float>(number), notation)
                              : std::to_chars(buffer, std::end(buffer), number, notation);
    const std::string_view shortest(buffer, end.ptr);
    const std::size_t exponent = shortest.find('e');
    std::string text(shortest.substr(0, exponent));
    if (text.find('.') == std::string::npos) text += ".0";
    if (!is_fixed) text += sdk::join('E', parse_number<int>(shortest.substr(exponent + 1)).value());
    return json_of(json_kind::number, std::move(text));
}

std::string decimal_digits(const datum& data) {
    if (data.value.is(json_kind::number)) return data.value.text;
    return changes::decimal_text(decoded_bytes(data.value), scale_of(*data.schema));
}

std::string display_text(datum data) {
    if (data.is_null()) return "null";
    if (data.has_name(decimal_name)) return big_decimal_text(data);
    // Java prints only the address of a logical message's content.
    if (data.has_name("io.debezium.connector.postgresql.Message")) {
        structure message(std::move(data), false);
        return sdk::join("Struct{prefix=", message.get("prefix").value.text, ",content=", message.get("content").value.text, '}');
    }
    if (data.has_type("struct")) {
        structure parts(std::move(data), false);
        std::string fields;
        for (auto& [name, item] : parts.fields)
            if (!item.is_null()) fields += sdk::join(fields.empty() ? "" : ",", name, '=', display_text(std::move(item)));
        return sdk::join("Struct{", fields, '}');
    }
    if (data.value.is(json_kind::object)) return map_text(data);
    if (data.has_type("bytes") || data.has_type("map") || instant_of(data))
        throw sdk::rejected("bytes, dates and maps without string keys have no string form; use a JSON form, or Cast the field");
    if (data.value.is(json_kind::array)) {
        const schema_ptr schema = data.schema ? data.schema->items : nullptr;
        std::string items;
        for (json_value& item : data.value.items)
            items += sdk::join(&item == data.value.items.data() ? "" : ", ", display_text({schema, std::move(item)}));
        return sdk::join('[', items, ']');
    }
    if (data.value.is(json_kind::boolean)) return data.value.boolean ? "true" : "false";
    return data.value.is(json_kind::number) ? number_text(data) : data.value.text;
}

std::optional<std::string> header_text(const datum& data) {
    if (data.is_null()) return std::nullopt;
    if (const auto ms = instant_of(data)) return instant_text(*ms);
    if (data.has_type("bytes") && !data.has_name(decimal_name)) return data.value.text;
    if (!data.value.is(json_kind::object) && !data.value.is(json_kind::array)) return display_text(data);
    std::string json;
    append_json(json, data.value);
    return json;
}

}  // namespace mqb::connect
