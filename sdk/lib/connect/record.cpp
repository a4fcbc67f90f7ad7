#include "record.hpp"

#include <mqb/sdk/base64.hpp>

#include <algorithm>
#include <map>

namespace mqb::connect {

json_value json_of(json_kind kind, std::string text) {
    json_value value;
    value.kind = kind;
    value.text = std::move(text);
    return value;
}

json_value json_integer(std::int64_t number) { return json_of(json_kind::number, std::to_string(number)); }

json_value json_boolean(bool flag) {
    json_value value = json_of(json_kind::boolean);
    value.boolean = flag;
    return value;
}

std::shared_ptr<data_schema> make_schema(std::string_view type, bool is_optional, std::string_view name) {
    const types::presence use = is_optional ? types::presence::optional : types::presence::required;
    return std::make_shared<data_schema>(type, use, name, name.empty() ? 0 : 1);
}

datum optional_string(std::string text) {
    static const schema_ptr schema = make_schema("string", true);
    return {schema, json_of(json_kind::text, std::move(text))};
}

std::int64_t integer_of(const json_value& value) {
    const auto number = value.as_integer<std::int64_t>();
    if (!number) throw sdk::rejected("found ", sdk::name_of(value.kind), " that is not a 64-bit integer");
    return *number;
}

std::string decoded_bytes(const json_value& value) {
    std::string bytes(value.text.size(), '\0');
    const auto size = sdk::read_base64(bytes.data(), value.text, sdk::base64_rule::lenient);
    if (!size) throw sdk::rejected("a value of the type bytes is not base64");
    bytes.resize(*size);
    return bytes;
}

std::optional<std::int64_t> instant_of(const datum& data) {
    if (data.has_name(time_name) || data.has_name(timestamp_name)) return integer_of(data.value);
    if (!data.has_name(date_name)) return std::nullopt;
    const auto days = data.value.as_integer<std::int32_t>();
    if (!days) throw sdk::rejected("a Date is not a 32-bit integer");
    return *days * day_ms;
}

void fill_default(datum& data) {
    if (data.is_null() && data.schema) data.value = data.schema->default_value;
}

void arrange_members(json_value& value, const data_schema& schema) {
    if (std::ranges::equal(value.members, schema.fields, {}, &sdk::json_member::name, &schema_field::name)) return;
    std::map<std::string, json_value> members;
    for (sdk::json_member& member : value.members) members.emplace(std::move(member.name), std::move(member.value));
    value.members.clear();
    for (const schema_field& field : schema.fields) value.members.push_back({field.name, std::exchange(members[field.name], {})});
}

structure::structure(datum whole, bool fills_defaults) : schema_(whole.schema) {
    if (!schema_) {
        if (!whole.value.is(json_kind::object)) throw sdk::rejected("expected an object, but found ", sdk::name_of(whole.value.kind));
        for (sdk::json_member& member : whole.value.members) add(std::move(member.name), {nullptr, std::move(member.value)});
        return;
    }
    if (!whole.has_type("struct")) throw sdk::rejected("expected a struct, but found the type ", schema_->type);
    whole.value.members.resize(schema_->fields.size());
    fields.reserve(schema_->fields.size());
    for (std::size_t i = 0; i < schema_->fields.size(); ++i) {
        add(schema_->fields[i].name, {schema_->fields[i].schema, std::move(whole.value.members[i].value)});
        if (fills_defaults && !whole.is_null()) fill_default(fields.back().data);
    }
}

structure structure::without_fields(bool has_schema) {
    return {{has_schema ? make_schema("struct", false) : nullptr, json_of(json_kind::object)}, false};
}

datum* structure::find(std::string_view name) {
    const auto found = std::ranges::find(fields, name, &field::name);
    return found == fields.end() ? nullptr : &found->data;
}

datum structure::get(std::string_view name) {
    if (const datum* const found = find(name)) return *found;
    if (schema_) throw sdk::rejected("the schema has no field \"", name, '"');
    return {};
}

datum structure::finish(bool keeps_optional) {
    json_value object = json_of(json_kind::object);
    object.members.reserve(fields.size());
    std::map<std::string_view, std::size_t> positions;
    for (field& item : fields) {
        const auto [position, is_new] = positions.emplace(item.name, object.members.size());
        if (!is_new && schema_) throw sdk::rejected("the result has two fields named \"", item.name, '"');
        if (is_new) object.members.push_back({item.name, {}});
        object.members[position->second].value = std::move(item.data.value);
    }
    if (!schema_) return {nullptr, std::move(object)};
    auto schema = std::make_shared<data_schema>(*schema_);
    schema->is_optional = keeps_optional && schema_->is_optional;
    schema->default_value = {};
    schema->fields.clear();
    for (field& item : fields) schema->fields.push_back({std::move(item.name), std::move(item.data.schema)});
    return {std::move(schema), std::move(object)};
}

}  // namespace mqb::connect
