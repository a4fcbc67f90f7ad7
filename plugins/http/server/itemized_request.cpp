#include "server/itemized_request.hpp"

#include "mapping.hpp"

namespace mqb::http {

itemized_request::itemized_request(setup request, const request_head& head, std::string_view format_name, item_format default_reply_format)
    : exchange(std::move(request)),
      reply_format_(item_format_of(net::value_of(head.headers.view(), "accept")).value_or(default_reply_format)) {
    std::string stream_id(net::value_of(message_.metadata.view(), keys::correlation_id));
    if (stream_id.empty()) {
        sdk::message_id fresh;
        sdk::make_uuid(fresh.data());
        stream_id = sdk::uuid_text(fresh.data());
    }
    // The items have ids of their own.
    sdk::metadata_block base;
    base.append_without(message_.metadata.view(), [&](std::string_view key) { return key == owner_->id_header(); });
    message_.metadata = stream_metadata(base.view(), stream_id, format_name);
}

bool itemized_request::work() {
    is_deferred_ = false;
    advance();
    resume_reading();
    return true;
}

void itemized_request::forget(std::uint64_t index) noexcept {
    if (const auto entry = unsettled_.extract(index)) unsettled_bytes_ -= entry.mapped().bytes;
}

std::vector<sdk::message_id> itemized_request::unsettled_ids() const {
    constexpr std::size_t max_ids = 16384;  // each becomes an event, and the host drops a flood of those
    std::vector<sdk::message_id> ids;
    for (const auto& [index, entry] : unsettled_) {
        if (ids.size() == max_ids) break;
        ids.push_back(entry.id);
    }
    return ids;
}

void itemized_request::add_outcome(std::uint64_t index, outcome result) {
    const int status = result.answer.status;
    if (owner_->settings().is_retryable(status)) return finish(std::move(result.answer));
    if (status >= 300) ++rejected_;
    if (result.is_reply) {
        reply_bytes_ += result.answer.body.size() + bytes_per_reply;
        if (reply_bytes_ > owner_->settings().max_message_bytes)
            return finish(text_response(500, "The replies exceed the limit max_message_bytes"));
        replies_.emplace(index, std::move(result.answer.body));
    }
    defer();
}

void itemized_request::advance() {
    if (is_finished()) return;
    restart_timeout();
    if (!is_deferred_ && !has_all_items_) has_all_items_ = queue_items();
    if (is_finished() || !reserve(held_bytes() + reply_bytes_)) return;
    if (has_all_items_ && (unsettled_.empty() || owner_->settings().fire_and_forget)) finish(summary());
}

void itemized_request::defer() {
    if (!std::exchange(is_deferred_, true)) owner_->defer(shared_from_this());
}

// An output may hold many messages before it settles one. A request therefore exceeds its share for as long as the route takes
// them, which max_in_flight_bytes limits.
bool itemized_request::waits_for_route() {
    const bool exceeds_share = unsettled_.size() >= service::backlog_messages || unsettled_bytes_ >= owner_->backlog_bytes();
    is_backlogged_ = exceeds_share && owner_->has_backlog();
    if (!is_backlogged_ || std::exchange(awaits_queue_, true)) return is_backlogged_;
    owner_->after_backlog(shared_from_this(), [this] {
        awaits_queue_ = false;
        defer();
    });
    return true;
}

bool itemized_request::ensure_room() {
    if (!owner_->is_open())
        finish(service::stopping());
    else if (owner_->is_overloaded())
        finish(service::overloaded());
    return !is_finished();
}

void itemized_request::enqueue(net::incoming message) {
    if (!message.id) sdk::make_uuid(message.id.emplace().data());
    unsettled_[count_] = {*message.id, message.bytes()};
    unsettled_bytes_ += message.bytes();
    owner_->enqueue(std::move(message), {shared_from_this(), count_++, deadline_, codec::compression::none});
}

response itemized_request::summary() const {
    if (owner_->settings().fire_and_forget) return service::accepted();
    if (rejected_ > 0) return text_response(422, sdk::join(rejected_, " of ", count_, " messages were dead-lettered or rejected"));
    if (replies_.empty()) return text_response(202, sdk::join(count_, count_ == 1 ? " message processed" : " messages processed"));
    response all{200, {}, {}, {}};
    all.headers.text("content-type", reply_format_ == item_format::sse ? "text/event-stream" : "application/x-ndjson");
    for (const auto& [index, reply] : replies_) append_reply(all.body, reply);
    return all;
}

// A line break in a reply cannot start another item.
void itemized_request::append_reply(std::string& to, std::string_view reply) const {
    const bool is_sse = reply_format_ == item_format::sse;
    if (is_sse) to += "data: ";
    char previous = 0;
    for (const char c : reply) {
        if (c != '\n' && c != '\r')
            to += c;
        else if (c == '\r' || previous != '\r')
            to += is_sse ? "\ndata: " : " ";
        previous = c;
    }
    to += is_sse ? "\n\n" : "\n";
}

}  // namespace mqb::http
