#include "channel_consumer.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::redis_streams {

void channel_consumer::open() {
    broker::reread_secrets(config_);
    server_ = connection::to_primary(config_, cancellation_);
    const std::string_view command = has_patterns_ ? "PSUBSCRIBE" : "SUBSCRIBE";
    const std::vector<std::string> channels = config_.stream.names();
    server_->command({command}, channels);
    for (std::size_t i = 1; i < channels.size(); ++i) server_->await_reply();
    silence_.restart();
}

void channel_consumer::close() noexcept {
    server_.reset();
    next_.reset();
    awaits_pong_ = false;
}

// Anything but a message is the reply to PING, or its refusal.
bool channel_consumer::poll_message() {
    while (!next_) {
        next_ = server_->poll_reply();
        if (!next_) return false;
        silence_.restart();
        if (reply_view(next_.get())[0].text().ends_with("message")) break;
        next_.reset();
        awaits_pong_ = false;
        is_caught_up_ = true;
    }
    return true;
}

void channel_consumer::take(sdk::batch& to, std::vector<std::monostate>& receipts, const sdk::receive_call& call) {
    is_caught_up_ = false;
    try {
        for (; poll_message(); next_.reset()) {
            const reply_view parts(next_.get());
            const std::string_view channel = parts[parts.size() - 2].text();
            const std::string_view payload = parts[parts.size() - 1].text();
            if (!to.takes(call, payload.size())) break;
            head_.clear();
            if (config_.source_metadata) head_.any("mqb.src.redis_channel", channel).any(broker::keys::origin, channel);
            head_.add_to(to, payload);
            receipts.emplace_back();
        }
    } catch (const sdk::failure&) {
        if (receipts.empty()) throw;  // otherwise the next read fails again
    }
    if (receipts.empty() && !is_caught_up_) probe(call.drains());
}

void channel_consumer::probe(bool drains) {
    const bool is_silent = silence_.is_due(std::chrono::milliseconds(config_.command_timeout_ms));
    if (awaits_pong_ && is_silent) throw server_->socket().timed_out();
    if (awaits_pong_ || (!is_silent && !drains)) return;
    server_->queue({"PING"});
    server_->flush();
    awaits_pong_ = true;
    silence_.restart();
}

}  // namespace mqb::redis_streams
