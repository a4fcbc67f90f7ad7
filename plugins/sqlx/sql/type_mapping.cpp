#include "type_mapping.hpp"

#include "capacity.hpp"
#include "dialect.hpp"

namespace mqb::sqlx {

namespace {

sql_type signed_integer_type(const sql_type& source, const dialect& target) {
    const std::int64_t bits = source.size + (source.is_unsigned ? 1 : 0);
    if (bits > 64) return decimal_type(target, source.whole_digits(), 0);
    if (bits <= 16) return make_type(target, "smallint");
    return make_type(target, bits <= 32 ? "int" : "bigint");
}

}  // namespace

sql_type translated_type(const sql_type& source, const dialect& target) {
    if (*source.language == target && target.is_portable(source)) return source;
    if (source.is_array || source.group == family::other) {
        sql_type result = text_type(target);
        result.is_array = source.is_array && target.traits.has_arrays && source.name == "enum";
        return result;
    }
    if (source.group == family::boolean || source.group == family::date) return make_type(target, source.name);
    if (source.group == family::integer) return signed_integer_type(source, target);
    if (source.group == family::decimal) return decimal_type(target, source.whole_digits(), source.scale);
    return target.nearest_type(source);
}

sql_type inferred_type(value given, const dialect& target) {
    if (given.kind == type::boolean) return make_type(target, "boolean");
    if (given.kind == type::json) return make_type(target, target.text.json_type);
    if (given.kind != type::number) return text_type(target);
    if (broker::number_in<std::int64_t>(given.data)) return make_type(target, "bigint");
    return target.type_for_number(given.data);
}

}  // namespace mqb::sqlx
