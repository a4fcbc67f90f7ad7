#include "converter.hpp"

#include "java_text.hpp"
#include "json/text.hpp"

#include <mqb/sdk/base64.hpp>

#include <algorithm>

namespace mqb::connect {

namespace {

bool has_kind_of(const json_value& value, const data_schema& schema) {
    const std::string_view type = schema.type;
    const bool is_real = type == "float" || type == "double";
    const bool has_string_keys = schema.keys && schema.keys->type == "string";
    switch (value.kind) {
        case json_kind::null: return schema.is_optional || !schema.default_value.is(json_kind::null);
        case json_kind::boolean: return type == "boolean";
        case json_kind::number: return type.starts_with("int") || is_real || (type == "bytes" && schema.name == decimal_name);
        case json_kind::text:
            return is_real ? value.text == "NaN" || value.text.ends_with("Infinity") : type == "string" || type == "bytes";
        case json_kind::array: return type == "array" || (type == "map" && !has_string_keys);
        case json_kind::object: return type == "struct" || has_string_keys;
    }
    return false;
}

// Checks a value against its schema, and establishes the invariant of `datum`. Missing fields and defaults can make a small record
// very large, so their size is limited.
class conformer {
public:
    explicit conformer(bool fills_defaults) : fills_defaults_(fills_defaults) {}
    std::size_t bytes() const noexcept { return bytes_; }

    void conform(json_value& value, const data_schema& schema, std::string_view name) {
        if (fills_defaults_ && value.is(json_kind::null)) value = schema.default_value;
        charge(value.text.size());
        if (!has_kind_of(value, schema))
            throw sdk::rejected('"', name, "\" is ", sdk::name_of(value.kind), ", but its schema requires the type ", schema.type);
        if (value.is(json_kind::null)) return;
        if (schema.type == "struct") return conform_struct(value, schema);
        for (sdk::json_member& member : value.members) {
            charge(member.name.size());
            conform(member.value, *schema.items, name);
        }
        for (json_value& item : value.items) {
            if (schema.keys && item.items.size() != 2) throw sdk::rejected("an entry of the map \"", name, "\" is not a pair");
            if (schema.keys) conform(item.items[0], *schema.keys, name);
            conform(schema.keys ? item.items[1] : item, *schema.items, name);
        }
    }

private:
    void charge(std::size_t bytes) {
        bytes_ += bytes + sizeof(json_value);
        if (bytes_ > 256 << 20) throw sdk::rejected("the record needs more than 256 MiB with its missing fields and defaults");
    }

    void conform_struct(json_value& value, const data_schema& schema) {
        arrange_members(value, schema);
        for (std::size_t i = 0; i < schema.fields.size(); ++i) {
            charge(schema.fields[i].name.size());
            conform(value.members[i].value, *schema.fields[i].schema, schema.fields[i].name);
        }
    }

    bool fills_defaults_;
    std::size_t bytes_ = 0;
};

void decode_decimals(json_value& value, const schema_ptr& schema) {
    if (schema->name == decimal_name && value.is(json_kind::text)) value = json_of(json_kind::number, display_text({schema, value}));
    for (std::size_t i = 0; i < value.members.size(); ++i)
        decode_decimals(value.members[i].value, schema->items ? schema->items : schema->fields[i].schema);
    for (json_value& item : value.items) {
        if (schema->keys) decode_decimals(item.items[0], schema->keys);
        decode_decimals(schema->keys ? item.items[1] : item, schema->items);
    }
}

void name_entries(json_value& value, const data_schema& schema) {
    for (std::size_t i = 0; i < value.members.size(); ++i)
        name_entries(value.members[i].value, schema.items ? *schema.items : *schema.fields[i].schema);
    for (json_value& item : value.items) {
        name_entries(schema.keys ? item.items[1] : item, *schema.items);
        if (!schema.keys) continue;
        name_entries(item.items[0], *schema.keys);
        json_value entry = json_of(json_kind::object);
        entry.members.push_back({"key", std::move(item.items[0])});
        entry.members.push_back({"value", std::move(item.items[1])});
        item = std::move(entry);
    }
}

}  // namespace

datum datum_reader::read(std::optional<std::string_view> bytes, form source) {
    if (!bytes) return {};
    if (source == form::connect_json) return read_with_schema(*bytes);
    if (source == form::json) return {nullptr, json_.read(*bytes)};
    if (source != form::bytes) {
        if (!sdk::is_utf8(*bytes)) throw sdk::rejected("it is not UTF-8; use the form bytes");
        return {make_schema("string", source != form::line), json_of(json_kind::text, std::string(*bytes))};
    }
    datum data{make_schema("bytes", true), json_of(json_kind::text)};
    sdk::append_base64(data.value.text, *bytes);
    return data;
}

datum datum_reader::read_with_schema(std::string_view text) {
    const json::nodes members = children_of(splitter_.read(text, "it"));
    const json::node schema = json::member(members, "schema");
    const json::node payload = json::member(members, "payload");
    if (members.size() != 2 || !schema.exists() || !payload.exists())
        throw sdk::rejected("it is not a JSON object with exactly `schema` and `payload`; for plain JSON, use the form json");
    datum data;
    if (!schema.is_null()) data.schema = cached_schema(schema.raw);
    data.value = json_.read(payload.raw);
    if (data.schema) conformer(false).conform(data.value, *data.schema, "payload");
    return data;
}

schema_ptr datum_reader::cached_schema(std::string_view text) {
    constexpr std::size_t max_cached_bytes = 1 << 20;
    if (const auto found = schemas_.find(text); found != schemas_.end()) return found->second;
    if (cached_bytes_ > max_cached_bytes) {
        schemas_.clear();
        cached_bytes_ = 0;
    }
    conformer defaults(false);
    const auto conform_default = [&](data_schema& part) { defaults.conform(part.default_value, part, "default"); };
    schema_ptr schema = std::make_shared<data_schema>(types::read_connect_schema(json_.read(text), {.on_default = conform_default}));
    cached_bytes_ += text.size() + defaults.bytes();
    schemas_.emplace(text, schema);
    return schema;
}

std::optional<std::string> write_datum(const datum& data, form target) {
    const bool is_json = target == form::json || target == form::connect_json;
    if (data.is_null() && (!data.schema || !is_json)) return std::nullopt;
    if (target == form::string || target == form::line) return display_text(data);
    if (target == form::bytes) {
        if (data.has_type("string")) return data.value.text;
        if (!data.has_type("bytes") || data.has_name(decimal_name)) throw sdk::rejected("only bytes and strings can be written as bytes");
        return decoded_bytes(data.value);
    }
    std::string json;
    if (target == form::connect_json)
        json = data.schema ? types::connect_record_prefix(*data.schema, json::append_jackson_string) : R"({"schema":null,"payload":)";
    append_json(json, data.value);
    if (target == form::connect_json) json += '}';
    return json;
}

void make_decimals_numeric(datum& data) {
    if (data.schema) decode_decimals(data.value, data.schema);
}

void name_map_entries(datum& data) {
    if (!data.schema || data.is_null()) return;
    name_entries(data.value, *data.schema);
    data.schema = nullptr;
}

void fill_all_defaults(datum& data) {
    if (data.schema) conformer(true).conform(data.value, *data.schema, "payload");
}

}  // namespace mqb::connect
