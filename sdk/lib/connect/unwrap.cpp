// Debezium's ExtractNewRecordState, which replaces a change event with its row.
#include "factories.hpp"
#include "java_text.hpp"

#include <algorithm>

namespace mqb::connect {

namespace {

// An entry of add.fields or add.headers: [BLOCK.]FIELD[:NAME].
struct event_field {
    std::string block, field, new_name;

    std::optional<datum> read(structure& event) const {
        const datum* const parent = event.find(block);
        structure members = parent ? structure(*parent, false) : structure::without_fields(true);
        const datum* found = members.find(field);
        if (!found) found = event.find(field);
        if (!found) return std::nullopt;
        auto schema = std::make_shared<data_schema>(*found->schema);
        schema->is_optional = true;
        schema->default_value = {};
        return datum{std::move(schema), found->value};
    }
};

std::string block_of(std::string_view field) {
    if (field == "op" || field == "ts_ms" || field == "ts_us" || field == "ts_ns") return {};
    return field == "id" || field == "total_order" || field == "data_collection_order" ? "transaction" : "source";
}

std::vector<event_field> event_fields(settings& properties, const std::string& key) {
    const std::string prefix = properties.text(key + ".prefix", "__");
    std::vector<event_field> fields;
    for (const std::string& entry : split_list(properties.text(key, ""))) {
        const std::vector<std::string> names = split_list(entry, ':');
        const std::vector<std::string> path = split_list(names.empty() ? "" : names[0], '.');
        if (path.empty() || path.size() > 2 || names.size() > 2) throw setting_error(key, "must be a list of [BLOCK.]FIELD[:NAME]");
        std::string name = names.back();
        if (names.size() == 1) std::ranges::replace(name, '.', '_');
        fields.push_back({path.size() == 2 ? path[0] : block_of(path[0]), path.back(), prefix + name});
    }
    return fields;
}

class unwrapper {
public:
    explicit unwrapper(settings& properties)
        : fields_(event_fields(properties, "add.fields")), headers_(event_fields(properties, "add.headers")),
          topic_field_(properties.text("route.by.field", "")), fills_defaults_(properties.fills_defaults()) {
        constexpr std::string_view mode_key = "delete.tombstone.handling.mode";
        const bool has_old_settings = properties.find("delete.handling.mode") || properties.find("drop.tombstones");
        std::string mode = properties.choice("delete.handling.mode", {"drop", "rewrite", "none"});
        keeps_tombstones_ = !properties.flag("drop.tombstones", true);
        if (!has_old_settings || properties.find(mode_key)) {
            mode = properties.choice(mode_key, {"tombstone", "drop", "rewrite", "rewrite-with-tombstone", "delete-to-tombstone"});
            keeps_tombstones_ = mode == "rewrite-with-tombstone";
        }
        drops_deletes_ = mode == "drop";
        marks_deletes_ = mode.starts_with("rewrite");
        erases_schema_ = mode == "delete-to-tombstone";
    }

    bool routes() const noexcept { return !topic_field_.empty(); }

    bool operator()(record& item) const {
        if (item.value.is_null()) {
            for (const event_field& entry : headers_)
                if (entry.field == "op") item.headers.push_back({entry.new_name, "d"});
            return keeps_tombstones_;
        }
        if (!is_change_event(item)) return true;
        structure event(std::move(item.value), false);
        for (const event_field& entry : headers_)
            if (const auto data = entry.read(event)) item.headers.push_back({entry.new_name, header_text(*data)});

        item.value = event.get("after");
        const bool is_delete = item.value.is_null();
        datum image = is_delete ? event.get("before") : std::exchange(item.value, {});
        if (image.is_null() || (is_delete && drops_deletes_)) return false;
        structure row(std::move(image), marks_deletes_ && fills_defaults_);
        if (routes()) route(row.get(topic_field_), item);
        if (is_delete && !marks_deletes_) {
            if (erases_schema_) item.value = {};
            return true;
        }
        if (marks_deletes_) row.add("__deleted", optional_string(is_delete ? "true" : "false"));
        for (const event_field& entry : fields_)
            if (auto data = entry.read(event)) row.add(entry.new_name, std::move(*data));
        item.value = row.finish();
        return true;
    }

private:
    static void route(const datum& topic, record& item) {
        if (!topic.has_type("string")) throw sdk::rejected("the field of route.by.field is not a string");
        if (!trimmed(topic.value.text).empty()) item.topic = topic.value.text;
    }

    std::vector<event_field> fields_, headers_;
    std::string topic_field_;
    bool fills_defaults_;
    bool keeps_tombstones_ = false;
    bool drops_deletes_ = false;
    bool marks_deletes_ = false;
    bool erases_schema_ = false;
};

}  // namespace

bool is_change_event(record& item) {
    if (item.value.has_type("struct")) return item.value.schema->name.ends_with(".Envelope");
    item.warnings.emplace_back("Debezium's transforms pass a value without a schema unchanged; they need the form connect_json");
    return false;
}

step extract_new_record_state(settings& properties, record_part) {
    const unwrapper transform(properties);
    return {transform, transform.routes() ? access::value | access::reads_topic | access::writes_topic : access::value};
}

}  // namespace mqb::connect
