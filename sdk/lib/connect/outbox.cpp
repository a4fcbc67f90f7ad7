// Debezium's EventRouter, which turns a row of an outbox table into the message that it describes.
#include "factories.hpp"
#include "java_text.hpp"
#include "json/tree.hpp"
#include "pattern.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::connect {

namespace {

using json_values = std::vector<json_value*>;

// Infers one schema for the values at one path of a JSON document, and gives their objects the same members.
class schema_inference {
public:
    explicit schema_inference(bool keeps_nulls) : keeps_nulls_(keeps_nulls) {}

    // Null for a path that is left out.
    schema_ptr infer(json_values values, const std::string& path) {
        charge(path.size());
        std::erase_if(values, [](const json_value* value) { return value->is(json_kind::null); });
        if (values.empty()) return keeps_nulls_ ? make_schema("bytes", true) : nullptr;
        const std::string_view type = inferred_type(*values.front());
        for (const json_value* value : values)
            if (inferred_type(*value) != type) throw sdk::rejected("an array has values of several types");
        if (type == "struct") return infer_struct(values, path);
        if (type == "array") return infer_array(values, path);
        return make_schema(type, true);
    }

private:
    void charge(std::size_t bytes) {
        bytes_ += bytes + sizeof(data_schema);
        if (bytes_ > 256 << 20) throw sdk::rejected("the expanded payload needs more than 256 MiB");
    }

    static std::string_view inferred_type(const json_value& value) {
        constexpr std::string_view types[] = {"null", "boolean", "double", "string", "array", "struct"};
        if (value.as_integer<std::int32_t>()) return "int32";
        return value.as_integer<std::int64_t>() ? "int64" : types[static_cast<std::size_t>(value.kind)];
    }

    schema_ptr infer_array(const json_values& arrays, const std::string& path) {
        json_values items;
        for (json_value* array : arrays)
            for (json_value& item : array->items) items.push_back(&item);
        if (items.empty()) return nullptr;
        auto schema = make_schema("array", true);
        schema->items = infer(std::move(items), path);
        if (!schema->items) throw sdk::rejected("the items of an array have no type");
        return schema;
    }

    schema_ptr infer_struct(const json_values& objects, const std::string& path) {
        std::vector<std::string> names;
        std::map<std::string, json_values> columns;
        for (json_value* object : objects) {
            for (sdk::json_member& member : object->members) {
                if (!columns.contains(member.name)) names.push_back(member.name);
                columns[member.name].push_back(&member.value);
            }
        }
        auto schema = make_schema("struct", true);
        schema->name = path;
        for (const std::string& name : names)
            if (schema_ptr field = infer(columns[name], sdk::join(path, '.', name))) schema->fields.push_back({name, std::move(field)});
        for (json_value* object : objects) {
            for (const schema_field& field : schema->fields) charge(field.name.size());
            arrange_members(*object, *schema);
        }
        return schema;
    }

    bool keeps_nulls_;
    std::size_t bytes_ = 0;
};

struct placed_field {
    std::string column, name;
    bool is_header;
};

std::vector<placed_field> placed_fields(settings& properties) {
    constexpr std::string_view key = "table.fields.additional.placement";
    std::vector<placed_field> fields;
    for (const std::string& entry : split_list(properties.text(key, ""))) {
        const std::vector<std::string> parts = split_list(entry, ':');
        const std::string place = parts.size() == 2 || parts.size() == 3 ? base::lower_case(parts[1]) : "";
        if (place != "header" && place != "envelope")
            throw setting_error(key, "must be a list of COLUMN:header[:NAME] or COLUMN:envelope[:NAME]; partition is not supported");
        fields.push_back({parts[0], parts.size() == 3 ? parts[2] : parts[0], place == "header"});
    }
    return fields;
}

class outbox_router {
public:
    explicit outbox_router(settings& properties)
        : id_column_(properties.text("table.field.event.id", "id")), key_column_(properties.text("table.field.event.key", "aggregateid")),
          payload_column_(properties.text("table.field.event.payload", "payload")),
          time_column_(properties.text("table.field.event.timestamp", "")),
          topic_column_(properties.text("route.by.field", "aggregatetype")),
          topics_(properties.text("route.topic.regex", "(?<routedByValue>.*)"), "route.topic.regex"), fields_(placed_fields(properties)),
          requires_fields_(properties.flag("table.fields.additional.error.on.missing", true)),
          expands_json_(properties.flag("table.expand.json.payload", false)),
          keeps_nulls_(properties.choice("table.json.payload.null.behavior", {"ignore", "optional_bytes"}) != "ignore"),
          writes_tombstones_(properties.flag("route.tombstone.on.empty.payload", false)),
          rejects_updates_(properties.choice("table.op.invalid.behavior", {"warn", "error", "fatal"}) == "fatal") {
        topics_.set_replacement(properties.text("route.topic.replacement", "outbox.event.${routedByValue}"), "route.topic.replacement");
    }

    bool operator()(record& item) const {
        if (item.value.is_null()) return false;
        if (!is_change_event(item)) return true;
        structure event(std::move(item.value), true);
        const std::string operation = event.get("op").value.text;
        if (operation == "u" && rejects_updates_) throw sdk::rejected("a row of the outbox table was updated");
        if (operation == "u") item.warnings.emplace_back("EventRouter skips the updates of an outbox table");
        if (operation == "u" || operation == "d") return false;

        const datum after = event.get("after");
        structure row(after, true);
        const datum topic = row.get(topic_column_);
        if (!topic.has_type("string") || topic.is_null())
            throw sdk::rejected("the column \"", topic_column_, "\" has no string for the topic");
        item.topic = topic.value.text;
        item.key = row.get(key_column_);
        item.timestamp = timestamp_of(row, event);
        item.headers.push_back({"id", header_text(row.get(id_column_))});
        item.value = row.get(payload_column_);
        const bool is_empty = item.value.is_null() || (item.value.has_type("string") && trimmed(item.value.value.text).empty());
        if (expands_json_ && !is_empty) expand(item);
        place_fields(row, after.schema->name, item);
        if (is_empty && writes_tombstones_) item.value = {};
        topics_.rewrite(item.topic);
        return true;
    }

private:
    std::int64_t timestamp_of(structure& row, structure& event) const {
        const datum time = time_column_.empty() ? datum() : row.get(time_column_);
        if (time.is_null()) return integer_of(event.get("ts_ms").value);
        if (time.has_name("io.debezium.time.Timestamp")) return integer_of(time.value);
        if (time.has_name("io.debezium.time.MicroTimestamp")) return integer_of(time.value) / 1000;
        if (time.has_name("io.debezium.time.NanoTimestamp")) return integer_of(time.value) / 1'000'000;
        throw sdk::rejected("the column \"", time_column_, "\" is not a timestamp without a time zone");
    }

    void expand(record& item) const try {
        const std::string& text = item.value.value.text;
        if (!text.starts_with('{')) throw sdk::rejected("the payload is not an object");
        json_value document = json_->read(text);
        schema_ptr schema = schema_inference(keeps_nulls_).infer({&document}, payload_column_);
        item.value = {std::move(schema), std::move(document)};
    } catch (const sdk::failure&) {
        item.warnings.emplace_back("EventRouter did not expand a payload: it needs a JSON object, with one type in each array");
    }

    void place_fields(structure& row, std::string schema_name, record& item) const {
        const std::size_t dot = std::min(schema_name.rfind('.'), schema_name.size());
        auto schema = make_schema("struct", false);
        schema->name = schema_name.insert(dot, sdk::join('.', item.topic));
        structure envelope({schema, {}}, false);
        const bool has_envelope = !std::ranges::all_of(fields_, &placed_field::is_header);
        if (has_envelope) envelope.add("payload", std::exchange(item.value, {}));
        for (const placed_field& field : fields_) {
            if (!requires_fields_ && !row.find(field.column)) continue;
            if (field.is_header)
                item.headers.push_back({field.name, header_text(row.get(field.column))});
            else
                envelope.add(field.name, row.get(field.column));
        }
        if (has_envelope) item.value = envelope.finish();
    }

    std::string id_column_, key_column_, payload_column_, time_column_, topic_column_;
    pattern topics_;
    std::vector<placed_field> fields_;
    bool requires_fields_, expands_json_, keeps_nulls_, writes_tombstones_, rejects_updates_;
    std::shared_ptr<json::tree_reader> json_ = std::make_shared<json::tree_reader>();
};

}  // namespace

step event_router(settings& properties, record_part) {
    return {outbox_router(properties), access::key | access::value | access::reads_topic | access::writes_topic};
}

}  // namespace mqb::connect
