#include "core/middlewares/pacing/limited_consumer.hpp"

#include "core/call_relay.hpp"

#include <utility>

namespace mqb::core {

limited_consumer::limited_consumer(consumer& inner, std::shared_ptr<rate_limit> limit, timers& clock, chain_links* links)
    : passing_consumer(inner), limit_(std::move(limit)), clock_(clock), membership_(links, *this) {
    read_.owner = this;
    read_.done = [](call& completed, status result) noexcept {
        limited_consumer& owner = *static_cast<inner_receive&>(completed).owner;
        owner.take_result();
        owner.complete(result);
    };
}

status limited_consumer::receive(receive_call& request) {
    request_ = &request;
    is_cancelled_ = false;
    request.messages = {};
    request.batch = nullptr;
    const status result = read_when_due();
    if (result != status::pending) request_ = nullptr;
    return result;
}

status limited_consumer::read_when_due() {
    const std::uint64_t now = clock_.now_steady();
    rate_limit::grant allowed{now, request_->max_messages};
    if (!is_unlimited_) allowed = limit_->peek({request_->max_messages, backlog_since_.value_or(now)}, now);
    if (allowed.due > now) {
        timer_.start_at(allowed.due);
        return status::pending;
    }
    read_.started_at = now;
    prepare_relay(read_, *request_);
    read_.max_messages = allowed.count;
    const status result = inner_.receive(read_);
    if (result != status::pending) take_result();
    return result;
}

void limited_consumer::on_timer() {
    const status result = is_cancelled_ ? status::cancelled : read_when_due();
    if (result != status::pending) complete(result);
}

void limited_consumer::take_result() {
    std::swap(request_->texts, read_.texts);
    request_->messages = read_.messages;
    request_->batch = read_.batch;

    const std::uint64_t now = clock_.now_steady();
    if (!backlog_since_ || now - read_.started_at >= rate_limit::window_ns) backlog_since_ = now;
    if (!read_.messages.empty()) limit_->charge({read_.messages.count, *backlog_since_}, now);
    if (read_.messages.count < read_.max_messages) backlog_since_.reset();
}

void limited_consumer::complete(status result) {
    receive_call& request = *std::exchange(request_, nullptr);
    request.done(request, result);
}

void limited_consumer::end_paces() {
    is_unlimited_ = true;
    timer_.cancel();
}

void limited_consumer::cancel(call& request) {
    if (&request != request_) return inner_.cancel(request);
    is_cancelled_ = true;
    backlog_since_.reset();
    if (timer_.is_pending())
        timer_.cancel();
    else
        inner_.cancel(read_);
}

}  // namespace mqb::core
