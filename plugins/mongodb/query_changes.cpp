#include "query_changes.hpp"

#include <map>

namespace mqb::mongodb {

namespace {

// An update whose document has vanished is followed by its delete.
bool is_update(value event) {
    const std::string_view operation = event["operationType"].bytes();
    return (operation == "update" || operation == "replace") && event["fullDocument"].has_members();
}

std::string id_bytes(value id) { return std::string(value(document{{"_id", id}}).bytes()); }

// `current` is the document if it matches.
document judged(value event, value current) {
    document result;
    event.each([&](std::string_view name, value member) {
        if (name == "fullDocument") member = current;
        if (name == "operationType" && !current.exists()) member = "delete";
        if (name == "updateDescription" && !current.exists()) member = value();
        result.add(name, member);
    });
    return result;
}

}  // namespace

document query_changes::further_events() const {
    document events{{"operationType", document{{"$in", document::array({"update", "replace"})}}}};
    value(query_).each([&](std::string_view field, value condition) {
        if (field == "_id" || field.starts_with("_id.")) events.add(sdk::join("documentKey.", field), condition);
    });
    return events;
}

query_changes::read_event query_changes::next(mongoc_change_stream_t* stream, const client& server) {
    if (ahead_.empty()) {
        read_ahead(stream);
        judge_updates(server);
    }
    read_event first = std::move(ahead_.front());
    ahead_.pop_front();
    return first;
}

// A steady trickle of changes never leaves the stream empty, so the time is limited too.
void query_changes::read_ahead(mongoc_change_stream_t* stream) {
    constexpr std::size_t max_events = 500, max_bytes = 4 << 20;
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(20);
    for (std::size_t bytes = 0; ahead_.size() < max_events && bytes < max_bytes;) {
        const bson_t* raw = nullptr;
        const bool has_event = mongoc_change_stream_next(stream, &raw);
        if (bson_error_t error; !has_event && mongoc_change_stream_error_document(stream, &error, nullptr)) fail(error);
        const bson_t* const token = mongoc_change_stream_get_resume_token(stream);
        ahead_.push_back({has_event ? document::copy_of(value(raw)) : document(), token ? document::copy_of(value(token)) : document()});
        if (!has_event || value(raw)["operationType"].bytes() == "invalidate" || std::chrono::steady_clock::now() >= deadline) return;
        bytes += raw->len;
    }
}

void query_changes::judge_updates(const client& server) {
    document ids = document::array();
    for (const read_event& one : ahead_)
        if (is_update(one.event)) ids.push(one.event["documentKey._id"]);
    if (ids.is_empty()) return;

    std::map<std::string, document> matching;
    const document updated{{"_id", document{{"$in", ids}}}};
    cursor found = server.find(config_.collection, {{"$and", document::array({query_, updated})}});
    for (value one; (one = found.next()).exists();) matching.emplace(id_bytes(one["_id"]), document::copy_of(one));
    for (read_event& one : ahead_) {
        if (!is_update(one.event)) continue;
        const auto match = matching.find(id_bytes(one.event["documentKey._id"]));
        one.event = judged(one.event, match == matching.end() ? value() : value(match->second));
    }
}

}  // namespace mqb::mongodb
