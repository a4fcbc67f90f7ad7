#include "connect_document.hpp"

#include "changes/loose_json.hpp"
#include "changes/value_text.hpp"
#include "connect/java_hash.hpp"
#include "json/tree.hpp"
#include "row_document.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <map>

namespace mqb::mongodb {

namespace {

[[noreturn]] void reject_field(const json::node& field, std::string_view expectation) {
    throw sdk::rejected("the field ", sdk::broker::quoted(field.name), " is not ", expectation);
}

// Infinity and NaN are strings.
template <class Number>
Number number_of_field(const json::node& field) {
    Number number = 0;
    const char* const end = field.text.data() + field.text.size();
    const auto result = std::from_chars(field.text.data(), end, number);
    if (result.ec != std::errc() || result.ptr != end) reject_field(field, "a number in the range of its type");
    return number;
}

value double_value(double number) { return bson_value_t{BSON_TYPE_DOUBLE, 0, {.v_double = number}}; }

// A missing schema has an empty type.
class connect_converter {
public:
    explicit connect_converter(bool is_key) : is_key_(is_key) {}

    document container(const json::node& parent, const types::connect_schema& schema, int depth) {
        constexpr int max_depth = 180;
        if (depth > max_depth) throw sdk::rejected("the record is nested more than ", max_depth, " levels deep");
        if (schema.type == "struct") return structure(parent, schema, depth);
        const bool is_declared = schema.type == (parent.is_array() ? "array" : "map");
        const types::connect_schema& child_schema = is_declared ? *schema.items : schema;
        if (!is_declared && !schema.type.empty()) reject_field(parent, "of its declared type, or is a map whose keys are not strings");
        document result = parent.is_array() ? document::array() : document();
        json::nodes children = children_of(parent);
        // MongoDB compares embedded documents, such as an _id, in order. The connect step has already ordered a key.
        if (parent.is_object() && depth > 0 && !is_key_) connect::order_by_hash(children);
        std::size_t index = 0;
        for (const json::node& child : children) {
            const std::string name = parent.is_array() ? std::to_string(index) : std::string(child.name);
            add(result, name, child, child_schema, depth);
            ++index;
        }
        return result;
    }

private:
    document structure(const json::node& parent, const types::connect_schema& schema, int depth) {
        if (!parent.is_object()) reject_field(parent, "an object");
        std::map<std::string_view, json::node> members;
        for (const json::node& child : parent) members[child.name] = child;
        document result;
        for (const auto& [name, field_schema] : schema.fields) {
            const auto entry = members.extract(name);
            if (entry && !entry.mapped().is_null())
                add(result, name, entry.mapped(), *field_schema, depth);
            else
                add_default(result, name, *field_schema, depth);
        }
        if (!members.empty()) reject_field(members.begin()->second, "in the record's schema");
        return result;
    }

    void add_default(document& target, const std::string& name, const types::connect_schema& schema, int depth) {
        if (!schema.has_default()) return add(target, name, {}, schema, depth);
        std::string text;
        types::append_connect_value(text, schema.default_value);
        work_ += text.size();
        json::document parsed;
        json::node fallback = parsed.read(text);
        fallback.name = name;
        add(target, name, fallback, schema, depth);
    }

    void add(document& target, const std::string& name, const json::node& field, const types::connect_schema& schema, int depth) {
        constexpr std::size_t max_work = 256 << 20;  // an array repeats the schema and the defaults of its items
        constexpr std::size_t work_per_value = 16;
        work_ += name.size() + work_per_value;
        if (work_ > max_work) throw sdk::rejected("the record's schema is too large for its number of values");
        if (name.find('\0') != std::string::npos) throw sdk::rejected("BSON does not allow U+0000 in a key");
        if (field.is_object() || field.is_array())
            target.add(name, container(field, schema, depth + 1));
        else
            target.add(name, scalar(field, schema));
    }

    value scalar(const json::node& field, const types::connect_schema& schema) {
        constexpr std::int64_t day_ms = 86'400'000;
        if (field.is_null()) return nullptr;
        const std::string_view name = schema.name;
        if (name == types::connect_decimal) return decimal(field, schema);
        if (name == types::connect_date) return value::date(number_of_field<std::int32_t>(field) * day_ms);
        if (name == types::connect_time || name == types::connect_timestamp) return value::date(number_of_field<std::int64_t>(field));
        const std::string_view type = schema.type;
        if (type == "int64") return number_of_field<std::int64_t>(field);
        if (type.starts_with("int")) return number_of_field<std::int32_t>(field);
        if (type == "float") return double_value(static_cast<double>(number_of_field<float>(field)));
        if (type == "double") return double_value(number_of_field<double>(field));
        if (type == "bytes") return value::binary(sdk::bytes_of(decoded(field)));
        if (field.is_string()) return field.text;
        if (!field.is_number()) return field.raw == "true";
        if (field.raw.find_first_of(".eE") == std::string_view::npos) return number_of_field<std::int64_t>(field);
        return double_value(number_of_field<double>(field));
    }

    value decimal(const json::node& field, const types::connect_schema& schema) {
        constexpr std::size_t max_text = 100;
        constexpr std::string_view expectation = "a decimal of at most 34 digits";
        if (field.text.size() > max_text) reject_field(field, expectation);
        std::string text(field.text);
        if (field.is_string()) {
            const json::node scale{.name = "scale", .text = schema.parameter("scale")};
            text = sdk::join(changes::decimal_text(decoded(field), 0), 'E', -number_of_field<std::int16_t>(scale));
        }
        bson_value_t result{BSON_TYPE_DECIMAL128, 0, {}};
        if (!bson_decimal128_from_string(text.c_str(), &result.value.v_decimal128)) reject_field(field, expectation);
        return result;
    }

    // Valid until the next call.
    std::string_view decoded(const json::node& field) {
        bytes_.clear();
        if (!field.is_string() || !sdk::broker::decode_base64(field.text, bytes_)) reject_field(field, "base64");
        return bytes_;
    }

    bool is_key_;
    std::string bytes_;
    std::size_t work_ = 0;
};

}  // namespace

document document_of_connect_data(json::document_pool& json, connect_schemas& schemas, std::string_view text, bool is_key) {
    json.clear();
    const json::nodes envelope = children_of(json.read(text, "format: connect: the key or value"));
    const json::node schema = json::member(envelope, "schema");
    const json::node payload = json::member(envelope, "payload");
    if (!schema.exists() || !payload.exists()) throw sdk::rejected("format: connect needs a JSON object with `schema` and `payload`");
    if (payload.is_string()) return document_of_legacy_json(changes::json_of_document(payload.text));
    if (!payload.is_object()) throw sdk::rejected("the record's key or value is neither an object nor a string that contains one");
    const auto read_schema = [](std::string_view definition) {
        return types::read_connect_schema(json::read_tree(definition, "the record's schema"), {.is_lenient = true});
    };
    return connect_converter(is_key).container(payload, *schemas.get(schema.raw, read_schema), 0);
}

}  // namespace mqb::mongodb
