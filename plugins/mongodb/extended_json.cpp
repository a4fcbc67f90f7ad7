#include "extended_json.hpp"

#include <mqb/base/json_string.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/utf8.hpp>
#include <mqb/sdk/uuid.hpp>

namespace mqb::mongodb {

namespace {

constexpr int deepest = 256;  // the server stops at 200

void append_text(std::string& to, std::string_view text) {
    if (!base::append_checked_json_string(to, text)) throw sdk::rejected("it contains a string that is not valid UTF-8");
}

// With the spaces of libbson, because the id of a message depends on its payload.
void append_object_id(std::string& to, const bson_oid_t& id) {
    char digits[25];
    bson_oid_to_string(&id, digits);
    to.append(R"({ "$oid" : ")").append(digits, 24).append(R"(" })");
}

void append_by_libbson(std::string& to, value one, bool is_canonical) {
    constexpr std::string_view before = R"({ "v" : )", behind = " }";
    std::size_t size = 0;
    const broker::owned<char, bson_free> text(
        (is_canonical ? bson_as_canonical_extended_json : bson_as_relaxed_extended_json)(document{{"v", one}}.get(), &size));
    if (!text || size <= before.size() + behind.size() || !sdk::is_utf8({text.get(), size}))
        throw sdk::rejected("it contains a string that is not valid UTF-8");
    to.append(text.get() + before.size(), size - before.size() - behind.size());
}

// The string that stands for a value in the plain style. Nothing for the types that keep their relaxed form.
std::optional<std::string> plain_text(value one) {
    const auto& raw = one.raw().value;
    char digits[BSON_DECIMAL128_STRING] = {};
    std::string text;
    switch (one.raw().value_type) {
        case BSON_TYPE_OID: bson_oid_to_string(&raw.v_oid, digits); return digits;
        case BSON_TYPE_DECIMAL128: bson_decimal128_to_string(&raw.v_decimal128, digits); return digits;
        case BSON_TYPE_DATE_TIME: sdk::append_rfc3339(text, sdk::time_point::from_ms(raw.v_datetime)); return text;
        case BSON_TYPE_BINARY:
            if (one.is_uuid()) return sdk::uuid_text(raw.v_binary.data);
            sdk::append_base64(text, one.bytes());
            return text;
        default: return std::nullopt;
    }
}

// libbson has no form that is both readable and exact: relaxed, a small int64 comes back as int32, and 0.1 has twenty digits.
void append_value(std::string& to, value one, json_style style, int depth) {
    const bool is_canonical = style == json_style::canonical;
    const auto& is = one.raw().value;
    if (depth > deepest) throw sdk::rejected("it is nested more than ", deepest, " levels deep");
    if (one.has_members()) {
        const bool is_array = one.is(BSON_TYPE_ARRAY);
        const std::size_t first = (to += is_array ? '[' : '{').size();
        one.each([&](std::string_view key, value member) {
            if (to.size() != first) to += ',';
            if (!is_array) append_text(to, key), to += ':';
            append_value(to, member, style, depth + 1);
        });
        to += is_array ? ']' : '}';
    } else if (one.is(BSON_TYPE_UTF8)) {
        append_text(to, one.bytes());
    } else if (one.is(BSON_TYPE_BOOL) || one.is(BSON_TYPE_NULL)) {
        to += one.is(BSON_TYPE_NULL) ? "null" : is.v_bool ? "true" : "false";
    } else if (!is_canonical && (one.is(BSON_TYPE_INT32) || one.is(BSON_TYPE_INT64))) {
        const bool would_shrink = style == json_style::exact && one.is(BSON_TYPE_INT64) && std::in_range<std::int32_t>(one.number());
        to += would_shrink ? sdk::join(R"({"$numberLong":")", one.number(), "\"}") : std::to_string(one.number());
    } else if (!is_canonical && one.is(BSON_TYPE_DOUBLE) && std::isfinite(is.v_double)) {
        char digits[32];
        const std::string_view shortest(digits, std::to_chars(digits, std::end(digits), is.v_double).ptr);
        to.append(shortest).append(shortest.find_first_of(".e") == shortest.npos ? ".0" : "");
    } else if (const auto text = style == json_style::plain ? plain_text(one) : std::nullopt) {
        append_text(to, text.value());
    } else if (one.is(BSON_TYPE_OID)) {
        append_object_id(to, is.v_oid);
    } else {
        constexpr std::int64_t year_10000_ms = 253'402'300'800'000;
        append_by_libbson(to, one,
                          is_canonical || one.is(BSON_TYPE_CODEWSCOPE) || one.is(BSON_TYPE_DBPOINTER) || one.is(BSON_TYPE_SYMBOL) ||
                              (one.is(BSON_TYPE_DATE_TIME) && is.v_datetime >= year_10000_ms));
    }
}

}  // namespace

void append_json(std::string& to, value any, json_style style) { append_value(to, any, style, 0); }

std::string json_of(value any, json_style style) {
    std::string text;
    append_value(text, any, style, 0);
    return text;
}

}  // namespace mqb::mongodb
