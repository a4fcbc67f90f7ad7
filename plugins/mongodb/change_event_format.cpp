#include "change_event_format.hpp"

#include "extended_json.hpp"
#include "java_json.hpp"

namespace mqb::mongodb {

namespace {

java_style event_style(const config& settings) {
    if (settings.event_json == "simplified") return java_style::simplified_event;
    return settings.event_json == "canonical" ? java_style::canonical_event : java_style::legacy_event;
}

}  // namespace

// The capture must see an invalidation to open the stream again.
document change_event_pipeline(const config& settings) try {
    if (!settings.event_filter) return document::array();
    const parsed_json filter(settings.event_filter.value());
    const document alternatives = document::array({filter.object(), document{{"operationType", "invalidate"}}});
    return document::array({document{{"$match", document{{"$or", alternatives}}}}});
} catch (const sdk::failure& error) { throw sdk::bad_config("event_filter: ", error.what()); }

document snapshot_event(const config& settings, value stored) {
    return {
        {"_id", document{{"_id", stored["_id"]}, {"copyingData", true}}},
        {"operationType", "insert"},
        {"documentKey", document{{"_id", stored["_id"]}}},
        {"fullDocument", stored},
        {"ns", document{{"db", settings.database}, {"coll", settings.collection}}},
    };
}

bool has_record(const config& settings, value event) {
    if (settings.full_document != "only" || event["fullDocument"].has_members()) return true;
    return settings.has_tombstones() && event["operationType"].bytes() == "delete";
}

std::string write_change_event(const config& settings, broker::arrival& head, value event) {
    const java_style style = event_style(settings);
    const document token{{"_id", event["_id"]}};
    const value key = event["documentKey"].exists() ? event["documentKey"] : value(token);
    head.text(broker::keys::key, java_json(key, style));
    const value content = settings.full_document == "only" ? event["fullDocument"] : event;
    return content.exists() ? java_json(content, style) : "";
}

}  // namespace mqb::mongodb
