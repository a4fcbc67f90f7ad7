#include "transform.hpp"

#include "factories.hpp"
#include "pattern.hpp"

#include <algorithm>

namespace mqb::connect {

namespace {

struct transform_class {
    std::string_view name;
    transform_factory* factory;
    bool has_part;
    std::string_view package = "org.apache.kafka.connect.transforms.";
};

constexpr transform_class transform_classes[] = {
    {"ByLogicalTableRouter", by_logical_table_router, false, "io.debezium.transforms."},
    {"Cast", cast, true},
    {"DropHeaders", drop_headers, false},
    {"EventRouter", event_router, false, "io.debezium.transforms.outbox."},
    {"ExtractField", extract_field, true},
    {"ExtractNewRecordState", extract_new_record_state, false, "io.debezium.transforms."},
    {"Filter", filter, false},
    {"Flatten", flatten, true},
    {"HeaderFrom", header_from, true},
    {"HoistField", hoist_field, true},
    {"InsertField", insert_field, true},
    {"InsertHeader", insert_header, false},
    {"MaskField", mask_field, true},
    {"RegexRouter", regex_router, false},
    {"ReplaceField", replace_field, true},
    {"SetSchemaMetadata", set_schema_metadata, true},
    {"TimestampConverter", timestamp_converter, true},
    {"TimestampRouter", timestamp_router, false},
    {"ValueToKey", value_to_key, false},
};

std::string_view without_package(std::string_view type, std::string_view package) {
    return type.starts_with(package) ? type.substr(package.size()) : type;
}

}  // namespace

step make_transform(settings& properties) {
    const std::string type = properties.required("type");
    for (const transform_class& candidate : transform_classes) {
        const std::string_view name = without_package(type, candidate.package);
        if (!name.starts_with(candidate.name)) continue;
        const std::string_view suffix = name.substr(candidate.name.size());
        if (suffix.empty() && candidate.has_part) throw setting_error("type", "needs the suffix $Key or $Value");
        if (suffix.empty()) return candidate.factory(properties, &record::value);
        if (!candidate.has_part || (suffix != "$Key" && suffix != "$Value")) continue;
        step result = candidate.factory(properties, suffix == "$Key" ? &record::key : &record::value);
        result.uses |= suffix == "$Key" ? access::key : access::value;
        return result;
    }
    throw setting_error("type", sdk::join("names ", type, ", which is not supported; rewrite it with the step transform or filter"));
}

step make_predicate(settings& properties) {
    const std::string type = properties.required("type");
    const std::string_view name = without_package(type, "org.apache.kafka.connect.transforms.predicates.");
    if (name == "RecordIsTombstone") return {[](const record& item) { return item.value.is_null(); }, access::value};
    if (name == "HasHeaderKey") {
        const std::string wanted = properties.required("name");
        return {[wanted](const record& item) { return std::ranges::count(item.headers, wanted, &header::name) != 0; }};
    }
    if (name == "TopicNameMatches") {
        const pattern topics(properties.required("pattern"), "pattern");
        return {[topics](const record& item) { return topics.matches(item.topic); }, access::reads_topic};
    }
    throw setting_error("type", sdk::join("names ", type, "; only TopicNameMatches, HasHeaderKey and RecordIsTombstone are supported"));
}

}  // namespace mqb::connect
