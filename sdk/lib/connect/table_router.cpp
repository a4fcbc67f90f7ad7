// Debezium's ByLogicalTableRouter, which merges the topics of several tables and renames their schemas.
#include "factories.hpp"
#include "pattern.hpp"

namespace mqb::connect {

namespace {

void rename_schema(datum& data, std::string name) {
    auto schema = std::make_shared<data_schema>(*data.schema);
    schema->name = std::move(name);
    data.schema = std::move(schema);
}

class table_router {
public:
    explicit table_router(settings& properties)
        : topics_(properties.required("topic.regex"), "topic.regex"), tables_(properties.text("key.field.regex", ".*"), "key.field.regex"),
          key_field_(properties.text("key.field.name", "__dbz__physicalTableIdentifier")),
          extends_key_(properties.flag("key.enforce.uniqueness", true)) {
        topics_.set_replacement(properties.required("topic.replacement"), "topic.replacement");
        const std::string table_name = properties.find("key.field.regex") ? properties.required("key.field.replacement") : "$0";
        tables_.set_replacement(table_name, "key.field.replacement");
        properties.choice("schema.name.adjustment.mode", {"none"});
    }

    bool operator()(record& item) const {
        if (!topics_.matches(item.topic)) return true;
        std::string table = item.topic;
        tables_.rewrite(table);
        topics_.rewrite(item.topic);
        if (!item.key.is_null()) rewrite_key(item, std::move(table));
        if (item.value.is_null() || !is_change_event(item)) return true;
        structure event(std::move(item.value), false);
        for (auto& [name, data] : event.fields)
            if (name == "before" || name == "after") rename_schema(data, item.topic + ".Value");
        item.value = event.finish(true);
        rename_schema(item.value, item.topic + ".Envelope");
        return true;
    }

private:
    void rewrite_key(record& item, std::string table) const {
        if (!item.key.schema) throw sdk::rejected("the key has no schema");
        structure key(std::move(item.key), false);
        if (extends_key_) key.add(key_field_, {make_schema("string", false), json_of(json_kind::text, std::move(table))});
        item.key = key.finish(true);
        rename_schema(item.key, item.topic + ".Key");
    }

    pattern topics_, tables_;
    std::string key_field_;
    bool extends_key_;
};

}  // namespace

step by_logical_table_router(settings& properties, record_part) {
    return {table_router(properties), access::key | access::value | access::reads_topic | access::writes_topic};
}

}  // namespace mqb::connect
