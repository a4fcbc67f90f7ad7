#include "field_type.hpp"

#include "types/plain_values.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <algorithm>

namespace mqb::changes {

namespace {

std::optional<int> modifier_after(std::string_view type, char opening) {
    const std::size_t start = type.find_first_of("-0123456789", type.find(opening));
    if (start == std::string_view::npos) return {};
    type.remove_prefix(start);
    return sdk::broker::number_in<int>(type.substr(0, type.find_first_of(" ,)")));
}

field_type assumed_scalar(const sql_type& type, origin source_server, origin target_server) {
    const auto assume = [](encoding kind, std::optional<int> scale = {}) { return field_type{{}, {}, scale, kind, true}; };
    const std::string& name = type.name;
    const int default_precision = target_server == origin::mysql || name == "datetime" ? 0 : 6;
    const int digits = type.precision.value_or(default_precision) <= 3 ? 3 : 6;
    if (name == "numeric" || name == "decimal")
        return type.precision ? assume(encoding::decimal, type.scale.value_or(0)) : assume(encoding::decimal);
    if (name == "money") return assume(encoding::decimal, 2);
    if (name == "date") return assume(encoding::date);
    if (name == "time") return assume(encoding::time, source_server == origin::mysql ? 6 : digits);
    if (name == "interval") return assume(encoding::time, 6);
    if (name == "timestamp" || name == "timestamptz" || name == "datetime") return assume(encoding::timestamp, digits);
    if (name == "json" || name == "jsonb" || name == "hstore") return assume(encoding::json);
    if (name == "circle") return assume(encoding::geometry);
    if (name == "bit") return assume(encoding::bits, type.is_varying ? 0 : type.precision);
    if (name == "bigint" && type.is_unsigned && source_server == origin::mysql) return assume(encoding::unsigned_long);
    return assume(encoding::plain);
}

field_type with_dimension(field_type scalar, const sql_type& type) {
    if (!type.is_array) return scalar;
    return {{}, {std::move(scalar)}, {}, encoding::array, true};
}

// Empty unless Debezium writes such a type in this encoding.
std::optional<int> debezium_scale_of(const types::value_type& type) noexcept {
    if (type.kind == types::type_kind::timestamp) return {};
    switch (type.form) {
        case types::encoding::milliseconds: return 3;
        case types::encoding::microseconds: return 6;
        case types::encoding::nanoseconds: return 9;
        case types::encoding::days:
        case types::encoding::text:
        case types::encoding::unscaled: return type.scale;
        default: return {};
    }
}

}  // namespace

const field_type* field_type::find(std::string_view child, std::size_t position) const noexcept {
    if (position < children.size() && children[position].name == child) return &children[position];
    const auto found = std::ranges::find(children, child, &field_type::name);
    return found == children.end() ? nullptr : &*found;
}

encoding encoding_of(types::type_kind kind) noexcept {
    switch (kind) {
        case types::type_kind::binary: return encoding::bytes;
        case types::type_kind::decimal: return encoding::decimal;
        case types::type_kind::date: return encoding::date;
        case types::type_kind::time: return encoding::time;
        case types::type_kind::timestamp:
        case types::type_kind::local_timestamp: return encoding::timestamp;
        case types::type_kind::json: return encoding::json;
        case types::type_kind::list: return encoding::array;
        case types::type_kind::map: return encoding::map;
        case types::type_kind::object: return encoding::structure;
        default: return encoding::plain;
    }
}

field_type declared_type(const types::field& declaration) {
    const types::value_type& type = declaration.type;
    field_type result{declaration.name, {}, debezium_scale_of(type), encoding::plain, true, &declaration};
    for (const types::field& child : declaration.children) result.children.push_back(declared_type(child));
    if (!types::has_encodings(declaration)) return result;
    const bool is_list_of_scalars = type.kind == types::type_kind::list && !declaration.children.front().type.is_nested();
    result.kind = result.scale || is_list_of_scalars ? encoding_of(type.kind) : encoding::declared;
    if (type.kind == types::type_kind::decimal && type.width == 0) result.scale.reset();
    return result;
}

std::optional<field_type> captured_type(std::string_view text) {
    using named_kind = std::pair<std::string_view, encoding>;
    constexpr named_kind kinds[] = {{"plain", encoding::plain},         {"bytes", encoding::bytes}, {"hex", encoding::hex},
                                    {"decimal", encoding::decimal},     {"date", encoding::date},   {"time", encoding::time},
                                    {"timestamp", encoding::timestamp}, {"json", encoding::json},   {"bits", encoding::bits},
                                    {"geometry", encoding::geometry}};
    const sql_type type(text);
    const auto* const found = std::ranges::find(kinds, type.name, &named_kind::first);
    if (found == std::end(kinds)) return {};
    const bool has_unit = type.precision == 3 || type.precision == 6 || type.precision == 9;
    if (type.name.starts_with("time") && !has_unit) return {};
    return with_dimension({{}, {}, type.precision, found->second, true}, type);
}

sql_type::sql_type(std::string_view declared) : precision(modifier_after(declared, '(')), scale(modifier_after(declared, ',')) {
    const std::string text = base::lower_case(declared);
    name = text.substr(0, text.find_first_of(" (["));
    name.erase(0, name.rfind('.') + 1);
    is_array = text.ends_with("[]");
    is_unsigned = text.find(" unsigned") != std::string::npos;
    is_varying = text.find(" varying") != std::string::npos;
}

field_type assumed_type(const sql_type& type, origin source_server, origin target_server) {
    return with_dimension(assumed_scalar(type, source_server, target_server), type);
}

}  // namespace mqb::changes
