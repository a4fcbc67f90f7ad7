#include "publisher.hpp"

namespace mqb::websocket {

sdk::status publisher::send(sdk::send_call& call) {
    loop_.post([this, operation = call.later()]() mutable {
        sending_ = std::move(operation);
        next_ = 0;
        if (sending_->flushes())
            flush();
        else
            send_next();
    });
    return sdk::status::pending;
}

void publisher::cancel(std::uint64_t operation) {
    cancel_connect(operation);
    loop_.post([this, operation] {
        if (!sending_ || sending_.id() != operation) return;
        if (!sending_->flushes()) ++other_writes_;
        end_send(sdk::status::cancelled, "the send was cancelled");
    });
}

void publisher::on_joined(channel& one, const handshake& /*request*/) {
    connection_ = one.id;
    other_writes_ = settings_.on_connect.size();
}

void publisher::on_left(channel& /*one*/, std::string_view why) {
    lost_because_ = why;
    if (sending_) end_send(sdk::status::disconnected, why);
}

void publisher::on_tick(net::clock::time_point /*now*/) {
    if (discarded_ != 0) log_.count("received_and_discarded", std::exchange(discarded_, 0));
}

void publisher::on_written(channel& /*of*/) {
    if (other_writes_ > 0) return void(--other_writes_);
    sending_->done(next_++);
    send_next();
}

// Closing a socket with unsent data could lose that data, so the last send waits until the server has read everything.
void publisher::flush() {
    channel* const to = find(connection_);
    if (to != nullptr && has_unconfirmed_) return to->flush();
    sending_.complete(sdk::status::done);
}

void publisher::on_flushed(channel& /*of*/) {
    if (sending_ && sending_->flushes()) has_unconfirmed_ = false, sending_.complete(sdk::status::done);
}

void publisher::send_next() {
    if (next_ == sending_->size()) return sending_.complete(sdk::status::done);
    channel* const to = find(connection_);
    if (to == nullptr) return sending_.complete(sdk::status::disconnected, lost_because_);
    has_unconfirmed_ = true;
    to->send(frame::of((*sending_)[next_]));
}

void publisher::end_send(sdk::status answer, std::string_view why) {
    if (sending_->flushes()) {
        log_.warn(sdk::join("the last messages may not have arrived: ", why));
        return sending_.complete(sdk::status::done);
    }
    sending_->uncertain(next_);
    sending_.complete(answer, why);
}

}  // namespace mqb::websocket
