#include "field_type.hpp"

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

}  // namespace

sql_type::sql_type(std::string_view declared) : precision(modifier_after(declared, '(')), scale(modifier_after(declared, ',')) {
    const std::string text = base::lower_case(declared);
    name = text.substr(0, text.find_first_of(" (["));
    name.erase(0, name.rfind('.') + 1);
    is_array = text.ends_with("[]");
    is_unsigned = text.find(" unsigned") != std::string::npos;
    is_varying = text.find(" varying") != std::string::npos;
}

field_type assumed_type(const sql_type& type, origin source_server, origin target_server) {
    field_type scalar = assumed_scalar(type, source_server, target_server);
    if (!type.is_array) return scalar;
    return {{}, {std::move(scalar)}, {}, encoding::array, true};
}

}  // namespace mqb::changes
