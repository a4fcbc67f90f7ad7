#include "query_changes.hpp"

#include <map>

namespace mqb::mongodb {

namespace {

bool is_delete(value event) { return event["operationType"].bytes() == "delete"; }

// The key omits the fields of the shard key that the document lacks.
bool has_shard_key(value event) {
    bool is_found = false;
    event["documentKey"].each([&](std::string_view name, value) { is_found = is_found || name != "_id"; });
    return is_found;
}

// The server moves a document to another shard in a transaction.
bool is_in_transaction(value event) { return event["txnNumber"].exists(); }

std::string encoded(value field) { return std::string(value(document{{"v", field}}).bytes()); }

// Whether the document was deleted and then inserted under the same shard key. That insert is behind the delete in the stream.
bool is_inserted_again(value event, value current) {
    bool is_same = is_delete(event) && !is_in_transaction(event);
    event["documentKey"].each(
        [&](std::string_view name, value field) { is_same = is_same && encoded(field) == encoded(current[std::string(name).c_str()]); });
    return is_same;
}

document rewritten(value event, value operation, value current) {
    document result;
    event.each([&](std::string_view name, value member) {
        if (name == "operationType") member = operation;
        if (name != "fullDocument" && (name != "updateDescription" || current.exists())) result.add(name, member);
    });
    result.add("fullDocument", current);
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
        correct_events(server);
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

// The format change_event delivers the server's own events, whose keys include the shard key.
bool query_changes::is_in_doubt(value event) const {
    const bool keeps_events = config_.format == form::change_event;
    if (is_delete(event)) return is_through_mongos_ && !keeps_events && (has_shard_key(event) || is_in_transaction(event));
    const std::string_view operation = event["operationType"].bytes();
    if (operation != "update" && operation != "replace") return false;
    if (event["fullDocument"].has_members()) return config_.deletes_unmatched;
    return has_shard_key(event) && (!keeps_events || config_.full_document == "only");
}

void query_changes::correct_events(const client& server) {
    document ids = document::array();
    for (const read_event& one : ahead_)
        if (is_in_doubt(one.event)) ids.push(one.event["documentKey._id"]);
    if (ids.is_empty()) return;

    std::map<std::string, document> matching;
    const document in_doubt{{"_id", document{{"$in", ids}}}};
    cursor found = server.find(config_.collection, {{"$and", document::array({query_, in_doubt})}});
    for (value one; (one = found.next()).exists();) matching.emplace(encoded(one["_id"]), document::copy_of(one));
    for (read_event& one : ahead_) {
        if (!is_in_doubt(one.event)) continue;
        const auto match = matching.find(encoded(one.event["documentKey._id"]));
        if (match == matching.end()) {
            if (config_.deletes_unmatched) one.event = rewritten(one.event, "delete", value());
        } else if (!is_inserted_again(one.event, match->second)) {
            one.event = rewritten(one.event, is_delete(one.event) ? value("replace") : one.event["operationType"], match->second);
        }
    }
}

}  // namespace mqb::mongodb
