#include "consumer.hpp"

#include "net/credential_names.hpp"
#include "net/headers.hpp"

namespace mqb::websocket {

consumer::consumer(const sdk::context& made, const config& with)
    : sdk::consumer(made), hub(made, with, with.mode == "listen"), queue_([this] {
          if (has_paused_.exchange(false)) loop_.post([this] { resume_paused(); });
      }),
      max_queued_bytes_(std::clamp<std::uint64_t>(made.byte_budget(), 64U << 10, 64U << 20)) {}

// The host accepts a count from the loop, but not from the thread that frees the endpoint.
consumer::~consumer() {
    const auto count_unread = [this] {
        if (queue_.size() != 0) log_.count("messages_lost", static_cast<std::int64_t>(queue_.size()));
    };
    if (loop_.is_running()) loop_.call(count_unread);
    stop();
}

// The protocol has no acknowledgements, so acknowledges() is not declared. A client is not drained at a stop, because the host would
// wait for a server that is down.
sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    return with.mode == "listen" ? all.emptied_at_stop() : all;
}

void consumer::settle(sdk::settle_call& call) {
    const std::vector<receipt>& receipts = queue::pool::of(call)->extra;
    std::vector<std::pair<std::uint64_t, frame>> replies;
    std::vector<std::uint64_t> settled;
    for (const sdk::settle_entry entry : call) {
        const receipt& origin = receipts[entry.index()];
        if (entry.reply() != nullptr) replies.emplace_back(origin.connection, frame::of(sdk::message_view(entry.reply())));
        if (entry.is_final() && origin.number != 0) settled.push_back(origin.number);
    }
    if (!replies.empty() || !settled.empty())
        loop_.post([this, replies = std::move(replies), settled = std::move(settled)]() mutable {
            for (const std::uint64_t number : settled) forget(number);
            for (auto& [id, reply] : replies) {
                if (channel* const to = find(id))
                    to->send(std::move(reply));
                else
                    ++dropped_replies_;
            }
        });
    call.all_ok();
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() != "input.stopping") return sdk::status::unsupported;
    loop_.post([this] {
        is_stopping_ = true;
        stop_accepting();
        queue_.set_exhausted(true);
    });
    return sdk::status::done;
}

void consumer::cancel(std::uint64_t operation) {
    queue_.cancel(operation);
    cancel_connect(operation);
}

void consumer::on_joined(channel& one, const handshake& request) {
    sender& from = senders_[one.id];
    const remote_url remote = is_server_ ? remote_url{} : settings_.remote();
    net::add_value(from.metadata, "ws_path", is_server_ ? request.path : remote.target.substr(0, remote.target.find('?')));
    if (!request.query.empty()) net::add_value(from.metadata, "ws_query", net::masked_query(request.query, settings_.keep_names));
    from.metadata.text("ws_peer_addr", is_server_ ? request.peer : remote.authority);
    for (const sdk::metadata_entry header : request.headers.view()) {
        if (net::equals_ignoring_case(header.key(), settings_.message_id_header)) from.first_id = header.value();
        add_header(from.metadata, header.key(), header.value());
    }
    had_message_ = true;
}

// The prefix keeps a header from passing for metadata that an output acts on.
void consumer::add_header(sdk::metadata_block& metadata, std::string_view name, std::string_view value) {
    if (name == "authorization" && requires_authorization()) return;
    const bool is_credential = net::is_credential_header(name) || net::is_credential_name(name);
    if (!is_credential || net::is_listed(name, settings_.keep_names)) return net::add_value(metadata, sdk::join("ws_header.", name), value);
    if (net::is_credential_header(name) || has_warned_of_credential_ || is_stopped()) return;
    has_warned_of_credential_ = true;
    log_.warn(
        sdk::join("the header \"", name,
                  "\" looks like a credential and is dropped. If the route needs it, add the name to keep_names; this is reported once"));
}

void consumer::forget(std::uint64_t number) {
    const auto entry = unsettled_.extract(number);
    if (!entry) return;
    const auto origin = senders_.find(entry.mapped().connection);
    if (origin != senders_.end()) --origin->second.tracked;
}

// The host knows only the messages that it has received, so the report for one that is still queued waits.
void consumer::report_departures() {
    if (!has_departures_ || is_stopped()) return;
    has_departures_ = false;
    const std::uint64_t last_received = last_number_ - queue_.size();
    for (auto next = unsettled_.begin(); next != unsettled_.end();) {
        const auto entry = next++;
        if (senders_.contains(entry->second.connection)) continue;
        if (entry->first > last_received) {
            has_departures_ = true;
            return;
        }
        log_.sender_gone(sdk::uuid_text(entry->second.id.data()));
        unsettled_.erase(entry);
    }
}

void consumer::on_left(channel& one, std::string_view why) {
    if (senders_.at(one.id).tracked > 0) has_departures_ = true;
    senders_.erase(one.id);
    report_departures();
    if (is_server_)
        log_.debug("a connection has ended: ", why);
    else if (!is_stopping_ && !is_stopped())
        queue_.fail(sdk::disconnected(why));
}

// A drain ends after a second without messages.
void consumer::on_tick(net::clock::time_point now) {
    report_departures();
    if (dropped_replies_ != 0) log_.count("replies_dropped", std::exchange(dropped_replies_, 0));
    if (std::exchange(had_message_, false) || !paused_.empty()) last_message_ = now;
    if (!is_stopping_) queue_.set_exhausted(now - last_message_ >= std::chrono::seconds(1));
}

void consumer::on_message(channel& of, frame message) {
    if (is_stopping_) {
        log_.count("messages_lost", 1);
        if (!is_stopped() && !std::exchange(has_warned_of_stop_, true)) log_.warn("messages that arrive after the stop has begun are lost");
        return of.pause();
    }
    sender& from = senders_.at(of.id);
    net::incoming one{std::move(message.payload), {}, std::nullopt};
    one.metadata.reserve(from.metadata.buffer().size + 32);
    one.metadata.text("ws_message_type", message.is_text ? "text" : "binary").append(from.metadata.view());
    if (!from.first_id.empty()) one.id = sdk::id_from_text(from.count == 0 ? from.first_id : sdk::join(from.first_id, ':', from.count));
    ++from.count;
    had_message_ = true;
    receipt origin{of.id, 0};
    ++last_number_;
    if (constexpr std::size_t max_tracked = 16; from.tracked < max_tracked) {
        if (!one.id) sdk::make_uuid(one.id.emplace().data());
        origin.number = last_number_;
        unsettled_[origin.number] = {of.id, *one.id};
        ++from.tracked;
    }
    if (queue_.push(std::move(one), origin)) loop_.post([this] { queue_.flush(); });
    if (is_full()) pause(of);
}

// The queue is examined again, because the route may have emptied it before the flag was set.
void consumer::pause(channel& one) {
    one.pause();
    paused_.push_back(one.id);
    has_paused_ = true;
    if (!is_full()) loop_.post([this] { resume_paused(); });
}

void consumer::resume_paused() {
    has_paused_ = true;
    if (is_full()) return;
    has_paused_ = false;
    for (const std::uint64_t id : std::exchange(paused_, {}))
        if (channel* const one = find(id)) one->resume();
}

bool consumer::is_full() const noexcept { return queue_.size() >= settings_.routed_queue_capacity || queue_.bytes() >= max_queued_bytes_; }

}  // namespace mqb::websocket
