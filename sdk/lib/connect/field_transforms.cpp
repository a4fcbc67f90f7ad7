// The transforms that add, remove, rename and move fields.
#include "factories.hpp"
#include "hash_order.hpp"
#include "java_text.hpp"

#include <algorithm>

namespace mqb::connect {

namespace {

structure required_fields(datum whole, bool fills_defaults) {
    if (whole.is_null()) throw sdk::rejected("expected fields, but found null; skip tombstones with the predicate RecordIsTombstone");
    return {std::move(whole), fills_defaults};
}

// A field of InsertField. The suffix ! makes it required, and ? optional.
class inserted_field {
public:
    inserted_field(std::string name, std::string_view type, std::string_view logical_name = {})
        : name_(std::move(name)), schema_(make_schema(type, !name_.ends_with('!'), logical_name)) {
        if (name_.ends_with('!') || name_.ends_with('?')) name_.pop_back();
    }
    bool is_set() const noexcept { return !name_.empty(); }

    void add_text(structure& target, const std::string& text) const {
        if (is_set()) target.add(name_, {schema_, json_of(json_kind::text, text)});
    }
    void add_number(structure& target, std::optional<std::int64_t> number) const {
        if (!is_set() || (!number && !target.has_schema())) return;
        if (!number && !schema_->is_optional) throw sdk::rejected("the record has no value for the required field \"", name_, '"');
        target.add(name_, {schema_, number ? json_integer(*number) : json_value()});
    }

private:
    std::string name_;
    schema_ptr schema_;
};

// Moves the leaves of nested fields into `leaves`.
struct flattener {
    std::string_view delimiter;
    std::vector<structure::field> leaves = {};
    std::size_t name_bytes = 0;

    void add(structure& parent, const std::string& prefix, const data_schema* parent_schema) {
        for (auto& [name, data] : parent.fields) {
            std::string path = prefix.empty() ? name : sdk::join(prefix, delimiter, name);
            name_bytes += path.size();
            if (name_bytes > 64 << 20) throw sdk::rejected("the flattened names need more than 64 MiB");
            if (data.has_type("map")) throw sdk::rejected("the map \"", path, "\" cannot be flattened");
            if (parent_schema) data.schema = inheriting(*data.schema, name, *parent_schema);
            if (!data.has_type("struct") && !data.value.is(json_kind::object)) {
                leaves.push_back({std::move(path), std::move(data)});
                continue;
            }
            const schema_ptr schema = data.schema;
            structure child(std::move(data), true);
            add(child, path, schema.get());
        }
    }

    static schema_ptr inheriting(const data_schema& own, std::string_view name, const data_schema& parent) {
        auto schema = std::make_shared<data_schema>(own);
        schema->is_optional = own.is_optional || parent.is_optional;
        const json_value* const inherited = parent.default_value.find(name);
        if (inherited && own.default_value.is(json_kind::null)) schema->default_value = *inherited;
        return schema;
    }
};

std::vector<std::string> field_path(settings& properties) {
    const std::string field = properties.required("field");
    if (properties.choice("field.syntax.version", {"v1", "v2"}) == "v1") return {field};
    if (field.find('`') != std::string::npos) throw setting_error("field", "has backticks; use one ExtractField for each level instead");
    return split_list(field, '.');
}

}  // namespace

step extract_field(settings& properties, record_part part) {
    const std::vector<std::string> path = field_path(properties);
    const bool fills_defaults = properties.fills_defaults();
    return {[=](record& item) {
        datum& data = item.*part;
        for (const std::string& name : path) {
            if (data.is_null() && !data.schema) break;
            data = structure(std::move(data), fills_defaults).get(name);
        }
        return true;
    }};
}

step flatten(settings& properties, record_part part) {
    const std::string delimiter = properties.text("delimiter", ".");
    return {[=](record& item) {
        if ((item.*part).is_null()) return true;
        const schema_ptr schema = (item.*part).schema;
        structure whole(std::move(item.*part), true);
        flattener flat{delimiter};
        flat.add(whole, "", schema.get());
        whole.fields = std::move(flat.leaves);
        item.*part = whole.finish();
        return true;
    }};
}

step header_from(settings& properties, record_part part) {
    const std::vector<std::string> names = split_list(properties.required("fields"));
    const std::vector<std::string> headers = split_list(properties.required("headers"));
    if (names.size() != headers.size()) throw setting_error("headers", "must have one name for each of `fields`");
    properties.required("operation");
    const bool moves = properties.choice("operation", {"copy", "move"}) == "move";
    const bool fills_defaults = properties.fills_defaults();
    return {[=](record& item) {
        structure whole = required_fields(item.*part, fills_defaults);
        for (std::size_t i = 0; i < names.size(); ++i) item.headers.push_back({headers[i], header_text(whole.get(names[i]))});
        if (!moves) return true;
        std::erase_if(whole.fields, [&](const structure::field& field) { return std::ranges::count(names, field.name) != 0; });
        item.*part = whole.finish();
        return true;
    }};
}

step hoist_field(settings& properties, record_part part) {
    const std::string name = properties.required("field");
    return {[=](record& item) {
        structure wrapper = structure::without_fields((item.*part).schema != nullptr);
        wrapper.add(name, std::move(item.*part));
        item.*part = wrapper.finish();
        return true;
    }};
}

step insert_field(settings& properties, record_part part) {
    const inserted_field topic(properties.text("topic.field", ""), "string");
    const inserted_field partition(properties.text("partition.field", ""), "int32");
    const inserted_field offset(properties.text("offset.field", ""), "int64");
    const inserted_field timestamp(properties.text("timestamp.field", ""), "int64", timestamp_name);
    const inserted_field constant(properties.text("static.field", ""), "string");
    const std::optional<std::string> constant_text = properties.find("static.value");
    if (constant.is_set() != constant_text.has_value()) throw setting_error("static.value", "and static.field must be set together");
    const bool fills_defaults = properties.fills_defaults();
    step result{[=](record& item) {
        if ((item.*part).is_null()) return true;
        if (offset.is_set() && !item.offset) throw sdk::rejected("offset.field needs a kafka input with source_metadata: true");
        structure whole(std::move(item.*part), fills_defaults);
        topic.add_text(whole, item.topic);
        partition.add_number(whole, item.partition);
        offset.add_number(whole, item.offset);
        timestamp.add_number(whole, item.timestamp);
        constant.add_text(whole, constant_text.value_or(""));
        item.*part = whole.finish();
        return true;
    }};
    if (topic.is_set()) result.uses |= access::reads_topic;
    if (partition.is_set() || offset.is_set()) result.uses |= access::position;
    if (timestamp.is_set()) result.uses |= access::timestamp;
    if (result.uses == 0 && !constant.is_set()) throw setting_error("static.field", "or another field to insert is required");
    return result;
}

step replace_field(settings& properties, record_part part) {
    const std::vector<std::string> excluded = split_list(properties.text("exclude", properties.text("blacklist", "")));
    const std::vector<std::string> included = split_list(properties.text("include", properties.text("whitelist", "")));
    setting_map new_names;
    for (const std::string& rename : split_list(properties.text("renames", ""))) {
        const std::size_t colon = rename.find(':');
        if (split_list(rename, ':').size() != 2) throw setting_error("renames", "must be a list of OLD:NEW");
        new_names[rename.substr(0, colon)] = rename.substr(colon + 1);
    }
    const auto is_removed = [=](const structure::field& field) {
        const bool is_included = included.empty() || std::ranges::count(included, field.name) != 0;
        return !is_included || std::ranges::count(excluded, field.name) != 0;
    };
    const bool fills_defaults = properties.fills_defaults();
    return {[=](record& item) {
        if ((item.*part).is_null()) return true;
        structure whole(std::move(item.*part), fills_defaults);
        std::erase_if(whole.fields, std::cref(is_removed));
        for (structure::field& field : whole.fields)
            if (const auto found = new_names.find(field.name); found != new_names.end()) field.name = found->second;
        item.*part = whole.finish();
        return true;
    }};
}

step set_schema_metadata(settings& properties, record_part part) {
    const auto name = properties.find("schema.name");
    const auto version = parse_number<std::int32_t>(properties.text("schema.version", ""));
    if (!version && properties.find("schema.version")) throw setting_error("schema.version", "must be an integer");
    if (!name && !version) throw setting_error("schema.name", "or schema.version is required");
    const bool fills_defaults = properties.fills_defaults();
    return {[=](record& item) {
        datum& data = item.*part;
        if (!data.schema && data.is_null()) return true;
        if (!data.has_type("struct")) throw sdk::rejected("expected a struct with a schema");
        auto schema = std::make_shared<data_schema>(*data.schema);
        if (name) schema->name = *name;
        if (version) schema->version = json_integer(*version);
        if (!data.is_null()) data = structure(std::move(data), fills_defaults).finish();
        data.schema = std::move(schema);
        return true;
    }};
}

step value_to_key(settings& properties, record_part) {
    const std::vector<std::string> names = split_list(properties.required("fields"));
    const bool fills_defaults = properties.fills_defaults();
    const auto apply = [=](record& item) {
        structure value = required_fields(item.value, fills_defaults);
        structure key = structure::without_fields(value.has_schema());
        for (const std::string& name : names) key.add(name, value.get(name));
        item.key = key.finish();
        if (item.key.schema) return true;
        for (sdk::json_member& member : item.key.value.members) order_all_members(member.value);
        order_members(item.key.value, names.size());
        return true;
    };
    return {apply, access::key | access::value};
}

}  // namespace mqb::connect
