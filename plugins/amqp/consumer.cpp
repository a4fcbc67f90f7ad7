#include "consumer.hpp"

namespace mqb::amqp {

// No NACK: the broker knows no delay, and would bring a message that always fails thousands of times a second (C033).
sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REJECT).takes(MQB_REPLY).takes(MQB_REPLY_MORE).unsettled(with.prefetch_count, 0);
    return with.subscribe_mode ? all : all.acknowledges(sdk::settles::message).keeps_position();
}

// Consuming begins with the first receive: `check --connect` makes no message a redelivered one.
void consumer::open() {
    connection_.open();
    connection_.take_large_frames();
    connection_.declare();
    queue_ = config_.subscribe_mode ? connection_.bind_own_queue() : config_.queue;
    if (config_.no_declare_queue) connection_.messages_in(queue_);
}

void consumer::close() noexcept {
    replies_.close(is_stopping());
    connection_.close(is_stopping());
    is_consuming_ = false;
    backlog_.clear();
    backlog_bytes_ = 0;
    unsettled_.clear();
    acknowledged_.clear();
}

void consumer::serve() {
    try {
        while (replies_.socket() >= 0 && replies_.next()) {}
    } catch (const sdk::failure& failed) {
        host().warning("replies may be lost: ", failed.what());
        replies_.close(false);
    }
    if (is_asked() && !std::exchange(is_consuming_, true)) connection_.consume(queue_, true);
    while (!is_full()) {
        incoming* const one = connection_.next();
        if (!one) return;
        if (one->what == incoming::kind::delivery) backlog_bytes_ += backlog_.emplace_back(std::move(*one)).body.size();
    }
    connection_.keep_alive();
}

void consumer::take(sdk::batch& to, std::vector<std::uint64_t>& tags, const sdk::receive_call& call) {
    for (; !backlog_.empty() && to.takes(call, backlog_.front().body.size()); backlog_.pop_front()) {
        const incoming& one = backlog_.front();
        one.head.add_to(to, one.body).delivery_count(one.is_redelivered ? 0 : 1);
        tags.push_back(one.tag);
        unsettled_.insert(unsettled_.end(), one.tag);
        backlog_bytes_ -= one.body.size();
    }
    if (!tags.empty()) quiet_.restart();
}

// Twice: the first answer may overtake the last deliveries.
bool consumer::is_drained() {
    if (!quiet_.is_due(tick / 2)) return false;
    const bool is_empty = connection_.messages_in(queue_) == 0 && connection_.messages_in(queue_) == 0;
    serve();
    if (!backlog_.empty()) hurry();
    return is_empty && backlog_.empty();
}

bool consumer::record(const std::uint64_t& tag, const sdk::settle_entry& entry) {
    unsettled_.erase(tag);
    entry.disposition() == MQB_REJECT ? connection_.reject(tag, false) : acknowledged_.push_back(tag);
    return true;
}

void consumer::give_back(const std::uint64_t& tag) {
    unsettled_.erase(tag);
    connection_.reject(tag, true);
}

// One frame for all that have nothing unsettled before them.
void consumer::flush() {
    replies_.flush();
    std::ranges::sort(acknowledged_);
    auto behind = unsettled_.empty() ? acknowledged_.end() : std::ranges::lower_bound(acknowledged_, *unsettled_.begin());
    if (behind != acknowledged_.begin()) connection_.acknowledge(behind[-1], true);
    for (; behind != acknowledged_.end(); ++behind) connection_.acknowledge(*behind, false);
    acknowledged_.clear();
    connection_.flush();
}

void consumer::reply(const std::uint64_t&, sdk::message_view question, sdk::message_view answer) {
    const auto address = broker::addressing::of_answer_to(question);
    const std::string queue = broker::reply_address(question);
    if (replies_.socket() < 0) replies_.open();
    try {
        replies_.publish("", queue, false, answer, &address);
    } catch (const sdk::failure& failed) { throw sdk::rejected(failed.what()); }
}

// The answer would come behind all that has no room.
std::optional<std::uint64_t> consumer::lag() {
    return is_full() ? std::nullopt : std::optional(connection_.messages_in(queue_) + backlog_.size());
}

}  // namespace mqb::amqp
