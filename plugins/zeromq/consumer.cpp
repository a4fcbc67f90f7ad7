#include "consumer.hpp"

#include "support/owned_payload.hpp"

#include <mqb/sdk/broker/plain_headers.hpp>

namespace mqb::zeromq {

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    if (with.ack) return all.acknowledges(sdk::settles::message).keeps_position();
    if (with.is(pattern::rep) || with.is(pattern::router)) all.takes(MQB_REPLY);
    if (with.wraps_replies() || with.is(pattern::router)) all.takes(MQB_REPLY_MORE);
    return all.takes(MQB_ACK).emptied_at_stop();
}

// Each message that is read makes room for another, so the count has a limit. A peer that awaits a response notices the loss itself.
void consumer::count_unread() noexcept try {
    if (config_.is_check || config_.is_answered()) return;
    constexpr std::int64_t max_counted_unread = 1000;
    std::int64_t unread = has_next_ ? 1 : 0;
    while (unread < max_counted_unread && connection_->data().receive(frames_, 0)) ++unread;
    if (unread != 0) host().count("messages_lost", unread);
} catch (const std::exception& error) { host().warning("cannot count the unread messages: ", error.what()); }

void consumer::close() noexcept {
    if (connection_) count_unread();
    reader_.begin(framing::raw, {});
    has_next_ = false;
    current_.reset();
    connection_.reset();
}

pollfd consumer::watched() {
    if (connection_->is_ready(ZMQ_POLLIN) && is_asked()) hurry();
    return connection_->watched();
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    for (; (has_next_ = has_next_ || read_next()) && to.takes(call, reader_.payload.size()); has_next_ = false) {
        if (config_.is(pattern::router) && !config_.ack) reader_.head.any(routing_id_key, current_->way_back[0]);
        const bool is_dead_letter = !reader_.head.fault().empty();  // it is the only copy of the frames
        if (topic_ && (config_.source_metadata || is_dead_letter)) reader_.head.any(broker::keys::origin, *topic_);
        add_message(to);
        if (receipts.emplace_back(current_)) ++current_->unsettled;
    }
    if (!receipts.empty()) quiet_since_ = broker::clock::now();
}

void consumer::add_message(sdk::batch& to) {
    if (std::optional<frame_reference> frame = frames_.share(reader_.payload))
        support::add_arrival(to, reader_.head, reader_.payload, *frame, reader_.payload.size());
    else
        reader_.head.add_to(to, reader_.payload);
}

bool consumer::read_next() {
    constexpr int most_empty = 1000;  // arrays in a row: the host has its turn too
    for (int tries = 0; !reader_.next(); ++tries) {
        if (current_) settle_one(std::exchange(current_, nullptr));
        if (tries == most_empty || (ends_at_ && broker::clock::now() > *ends_at_)) return false;
        if (!connection_->data().receive(frames_, config_.max_message_bytes + 255)) return false;  // a routing id is no part of it
        begin_message();
    }
    return true;
}

void consumer::begin_message() {
    frame_views body = frames_.all();
    if (config_.is(pattern::rep) || config_.is(pattern::router)) {
        // The routing id; of a question also all up to an empty frame, as REP does it.
        const auto empty = config_.is_answered() ? std::find(body.begin(), body.end() - 1, "") : body.begin();
        const auto end = (empty + 1 == body.end() ? body.begin() : empty) + 1;
        current_ = std::make_shared<question>();
        current_->way_back.assign(body.begin(), end);
        body = {end, body.end()};
    }
    topic_ = config_.is(pattern::sub) && body.size() > 1 ? std::optional(body.front()) : std::nullopt;
    const std::size_t skipped = topic_ && config_.format != framing::multipart ? 1 : 0;
    if (frames_.is_cut())
        reader_.begin_broken(body.subspan(skipped, std::min<std::size_t>(body.size(), 1)),
                             sdk::join("a message of ", frames_.bytes(), " bytes exceeds max_message_bytes (", config_.max_message_bytes,
                                       ") or ", frames::most, " frames; only its first frame is kept"));
    else if (config_.payload_frame || config_.format == framing::plain)
        begin_plain(body, skipped);
    else
        reader_.begin(config_.format, body.subspan(skipped));
}

// `skipped` is 1 if the first frame is a topic, and no part.
void consumer::begin_plain(frame_views body, std::size_t skipped) {
    if (!config_.payload_frame) {
        const frame_views data = body.subspan(skipped);
        // Empty frames before the data are delimiters, such as that of a REQ peer.
        if (data.size() <= 1 || std::ranges::all_of(data.first(data.size() - 1), &std::string_view::empty))
            return reader_.begin(config_.format, data);
        return reader_.begin_broken(data, sdk::join("a message has ", body.size(), " frames; set payload_frame to the number of the one ",
                                                    "that is the payload, from 0 to ", body.size() - 1));
    }
    const int wanted = *config_.payload_frame;
    const std::ptrdiff_t index = wanted < 0 ? std::ssize(body) + wanted : wanted;
    if (index < 0 || index >= std::ssize(body))
        return reader_.begin_broken(body.subspan(skipped), sdk::join("payload_frame is ", wanted, ", but a message has only ", body.size(),
                                                                     body.size() == 1 ? " frame" : " frames"));
    if (index == 0) skipped = 0;
    reader_.begin(config_.format, body.subspan(skipped), static_cast<std::size_t>(index) - skipped);
}

// A socket has no end: a pause stands for it.
bool consumer::is_drained() { return broker::clock::now() - quiet_since_ >= (ends_at_ ? tick : 10 * tick); }

void consumer::address(const question& to) {
    writer_.clear();
    for (const std::string& frame : to.way_back) writer_.add(frame);
}

void consumer::reply(const receipt& of, sdk::message_view, sdk::message_view answer) {
    if (config_.wraps_replies()) return append_item(of->answers, answer);
    if (config_.is(pattern::rep)) {
        writer_.clear();
        writer_.add(config_.format, answer);
        return of->reply_frames.assign(writer_.all().begin(), writer_.all().end());
    }
    address(*of);
    writer_.add(config_.format, answer);
    if (connection_->data().send(writer_.all()) != socket::outcome::sent)
        throw sdk::rejected("the requester has disconnected or is not reading");
}

void consumer::give_back(const receipt& of) {
    if (of) of->has_failed = true;
    settle_one(of);
}

// A REQ peer cannot ask again until it has a response, so a request without a reply gets an empty one.
void consumer::add_response(question& to) {
    if (config_.ack) return writer_.add(std::string(to.has_failed ? nack_word : ack_word));
    if (config_.wraps_replies()) return writer_.add('[' + to.answers + ']');
    if (to.reply_frames.empty()) return writer_.add("");
    for (std::string& frame : to.reply_frames) writer_.add(std::move(frame));
}

// REP has no word for a failure: who has asked times out.
void consumer::settle_one(const receipt& of) {
    if (!of || --of->unsettled != 0 || !config_.is_answered() || (of->has_failed && !config_.ack)) return;
    address(*of);
    add_response(*of);
    if (connection_->data().send(writer_.all()) != socket::outcome::sent && !config_.ack)
        drop_reply("the requester has disconnected or is not reading");
}

}  // namespace mqb::zeromq
