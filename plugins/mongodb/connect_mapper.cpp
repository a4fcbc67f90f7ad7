#include "connect_mapper.hpp"

#include "changes/loose_json.hpp"
#include "row_document.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::mongodb {

namespace {

// With $eq, a value cannot act as an operator or a pattern.
document filter_by_key(value key) {
    constexpr std::size_t max_key_bytes = 8 << 10;
    if (!key["_id"].exists()) throw sdk::rejected("the message has no _id where `id_from` or its event's documentKey should provide it");
    if (key.bytes().size() > max_key_bytes) throw sdk::rejected("the _id exceeds ", max_key_bytes, " bytes");
    require_storable(document::copy_of(key));
    document filter;
    key.each([&](std::string_view name, value field) { filter.add(name, document{{"$eq", field}}); });
    return filter;
}

// An array is shortened in a write of its own, because one update cannot also set its elements.
std::vector<change_write> update_writes(value key, value description) {
    if (!description["updatedFields"].has_members()) throw sdk::rejected("the update has neither fullDocument nor updateDescription");
    if (description["disambiguatedPaths"].bytes().size() > value(document()).bytes().size())
        throw sdk::rejected("the update has ambiguous field names; capture it with its full document");
    require_storable(document::copy_of(description));
    document truncations;
    description["truncatedArrays"].each([&](std::string_view, value array) {
        truncations.add(array["field"].bytes(), document{{"$each", document::array()}, {"$slice", array["newSize"]}});
    });
    document removals;
    description["removedFields"].each([&](std::string_view, value name) { removals.add(name.bytes(), ""); });
    const document assignments = document::copy_of(description["updatedFields"]);
    document update;
    if (!assignments.is_empty()) update.add("$set", assignments);
    if (!removals.is_empty()) update.add("$unset", removals);

    std::vector<change_write> result;
    if (!truncations.is_empty())
        result.push_back({.filter = filter_by_key(key), .replacement = document{{"$push", truncations}}, .is_update = true});
    if (!update.is_empty()) result.push_back({.filter = filter_by_key(key), .replacement = std::move(update), .is_update = true});
    return result;
}

}  // namespace

std::vector<change_write> connect_mapper::writes(sdk::message_view message) {
    if (broker::is_tombstone(message)) {
        if (config_.format == form::change_event || config_.on_delete == "ignore") return {};
        if (!config_.on_delete) throw sdk::rejected("the message is a tombstone; set on_delete to delete or ignore");
    }
    if (config_.format == form::change_event) return event_writes(message);
    std::vector<change_write> result;
    result.push_back(record_write(message));
    return result;
}

std::vector<change_write> connect_mapper::event_writes(sdk::message_view message) {
    json_.clear();
    const std::string_view payload = base::without_byte_order_mark(message.text());
    const std::string_view text = payload.starts_with('"') ? json_.read(payload).text : payload;
    const document event = document_of_legacy_json(changes::json_of_document(text));
    const std::string_view operation = event["operationType"].bytes();
    const value key = event["documentKey"];
    std::vector<change_write> result;
    if (operation.empty()) throw sdk::rejected("the payload is not a change event, because it has no operationType");
    if (operation == "delete") {
        if (config_.on_delete != "ignore") result.push_back({filter_by_key(key)});
    } else if (event["fullDocument"].is(BSON_TYPE_DOCUMENT)) {
        document replacement = document::copy_of(event["fullDocument"]);
        require_storable(replacement);
        result.push_back({filter_by_key(key), std::move(replacement)});
    } else if (operation == "update") {
        return update_writes(key, event["updateDescription"]);
    } else if (operation == "insert" || operation == "replace") {
        throw sdk::rejected("the change event has no object in fullDocument");
    } else {
        host_.count("changes_not_applied", 1);
        if (!std::exchange(has_warned_of_events_, true))
            host_.warn(sdk::join("the event ", broker::quoted(operation), " was skipped. Further ones are counted as changes_not_applied"));
    }
    return result;
}

document connect_mapper::id_of(sdk::message_view message, const document& content) {
    if (config_.id_from == "value" || (content["_id"].exists() && !config_.overwrite_id)) return {{"_id", content["_id"]}};
    if (!config_.takes_id_from_key()) {
        bson_value_t id{BSON_TYPE_OID, 0, {}};
        bson_oid_init(&id.value.v_oid, nullptr);
        return {{"_id", id}};
    }
    const auto entry = message.metadata().get(broker::keys::key);
    if (!entry || entry->value().empty()) throw sdk::rejected("id_from: the message has no key");
    const document key = document_of_connect_data(json_, schemas_, entry->value(), /*is_key=*/true);
    return {{"_id", config_.id_from == "key" ? key["_id"] : value(key)}};
}

change_write connect_mapper::record_write(sdk::message_view message) {
    if (broker::is_tombstone(message)) return {filter_by_key(id_of(message, document()))};
    const document content = document_of_connect_data(json_, schemas_, message.text());
    const document id = id_of(message, content);
    document replacement = document::copy_of(id);
    value(content).each([&](std::string_view name, value field) {
        if (name != "_id") replacement.add(name, field);
    });
    require_storable(replacement);
    return {filter_by_key(id), std::move(replacement)};
}

}  // namespace mqb::mongodb
