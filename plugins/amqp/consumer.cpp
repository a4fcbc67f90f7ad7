#include "consumer.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::amqp {

// No NACK: the broker knows no delay, and would bring a message that always fails thousands of times a second (C033).
sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REJECT).takes(MQB_REPLY).takes(MQB_REPLY_MORE).unsettled(with.prefetch_count, 0);
    if (!with.subscribe_mode && with.queue_type != "stream" && !with.has_single_active_consumer()) {
        all.redelivers_late();
        if (with.pending_first && number_in_url(with.servers().front(), "heartbeat", 10) != 0) all.orders_on_request();
    }
    return with.subscribe_mode ? all : all.acknowledges(sdk::settles::message).keeps_position();
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() != sdk::checkpoint_control::name) return broker::consumer<std::uint64_t>::control(call);
    return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) { return stream_.position().handle(request); });
}

// Consuming begins with the first receive: `check --connect` makes no message a redelivered one.
void consumer::open() {
    broker::reread_secrets(config_);
    connection_.open();
    connection_.take_large_frames();
    const bool binds = config_.subscribe_mode || config_.binds();
    if (binds || config_.exchange_type) topology_.prepare_exchange(config_.exchange);
    queue_ = config_.subscribe_mode ? topology_.declare_temporary_queue() : std::string(config_.queue);
    if (!config_.subscribe_mode) {
        history_.load();
        if (history_.was_read() && topology_.state_of(queue_) == queue_state::absent) history_.note_deleted();
        topology_.prepare_queue(queue_);
    }
    if (config_.no_declare_queue) connection_.messages_in(queue_);
    if (binds) topology_.bind(queue_);
    if (!is_stream_) is_stream_ = !config_.subscribe_mode && topology_.inspect(queue_);
    if (config_.start && !*is_stream_) throw sdk::bad_config("start: the queue \"", queue_, "\" is not a stream");
    for (const std::string& description : topology_.take_created()) report_created(description);
    opened_at_ = broker::clock::now();
    has_logged_wait_ = false;
}

// The broker requeues the messages of a dead connection in their old places, but only when it has missed up to three heartbeats.
// A consumer that outlasts them is a competitor. There is no order beside one, so later connections do not wait.
bool consumer::may_start_consuming() {
    if (!delivers_pending_first_ || *is_stream_) return true;
    const bool has_others = connection_.consumers_of(queue_) != 0;
    const std::chrono::seconds limit(4 * amqp_get_heartbeat(connection_.get()));
    if (!has_others || history_.is_shared() || broker::clock::now() - opened_at_ >= limit) {
        note_competitors(has_others);
        return true;
    }
    if (!std::exchange(has_logged_wait_, true))
        host().info("to keep the order, waiting up to ", limit.count(), " s for another consumer of the queue \"", queue_, "\" to end",
                    broker::pending_first_advice);
    return false;
}

void consumer::note_competitors(bool are_present) {
    history_.note_shared(are_present);
    competitors_counted_.restart();
    if (are_present && !std::exchange(has_warned_of_competitor_, true))
        host().warn(sdk::join("the queue \"", queue_,
                              "\" has another consumer, so messages are delivered in order only if the queue has x-single-active-consumer",
                              broker::pending_first_advice));
}

void consumer::start_consuming() {
    is_consuming_ = true;
    if (!*is_stream_ && !config_.subscribe_mode) history_.begin_reading();
    if (!*is_stream_) return connection_.consume(queue_, true);
    if (!stream_.position().is_persistent()) topology_.guarantee().weakened("the position in a stream needs a state directory");
    amqp_table_entry_t offset{bytes_of("x-stream-offset"), stream_.resume()};
    connection_.consume(queue_, true, {1, &offset});
    quiet_.restart();
}

void consumer::close() noexcept {
    replies_.close(is_stopping());
    connection_.close(is_stopping());
    is_consuming_ = false;
    backlog_.clear();
    backlog_bytes_ = 0;
    unsettled_.clear();
    acknowledged_.clear();
    rejected_.clear();
    returned_.clear();
}

void consumer::serve() try {
    replies_.serve();
    if (is_asked() && !is_consuming_ && may_start_consuming()) start_consuming();
    if (is_asked() && !returned_.empty()) requeue_returned();
    if (delivers_pending_first_ && is_consuming_ && !*is_stream_ && !is_full() && competitors_counted_.is_due(std::chrono::seconds(2)))
        note_competitors(connection_.consumers_of(queue_) > 1);
    while (!is_full()) {
        incoming* const one = connection_.next();
        if (!one && is_consuming_) stream_.note_silence();
        if (!one) return;
        if (one->what == incoming::kind::delivery) accept(*one);
    }
    connection_.keep_alive();
} catch (const consumer_cancelled&) {
    // Another client may declare the queue again before this input has reconnected, or may have done so already.
    if (topology_.state_of(queue_) != queue_state::unavailable) history_.note_deleted();
    throw;
}

void consumer::accept(incoming& delivery) {
    if (*is_stream_) {
        const auto offset = offset_of(delivery);
        quiet_.restart();
        if (offset && !stream_.accept(delivery, *offset)) return connection_.acknowledge(delivery.tag, true);
        is_stream_ = offset.has_value();  // another broker may ignore the consumer argument
    }
    backlog_bytes_ += backlog_.emplace_back(std::move(delivery)).body.size();
}

// Not at a stop: the broker would deliver them to this consumer again, and a quorum queue counts each delivery against its limit.
void consumer::requeue_returned() {
    if (*is_stream_) throw sdk::disconnected("reading the stream \"", queue_, "\" again from its oldest unsettled message");
    for (const std::uint64_t tag : std::exchange(returned_, {})) unsettled_.erase(tag), connection_.reject(tag, true);
    connection_.flush();
}

// 0: more than one, and unknown. On a first delivery the header is left over from another queue.
std::uint32_t consumer::delivery_count(const incoming& one) {
    if (!one.is_redelivered) return 1;
    const auto header = one.head.metadata().get("x-delivery-count");
    const std::int64_t earlier = std::clamp<std::int64_t>(header ? header->as_int().value_or(0) : 0, 0, INT32_MAX);
    if (earlier >= 2 && !std::exchange(has_warned_of_count_, true))
        host().warn(sdk::join("a message in the quorum queue \"", queue_, "\" has been delivered ", earlier,
                              " times before. RabbitMQ drops it at the ",
                              "queue's delivery limit, by default 20 from version 4 on: set max_deliveries below that, or give the queue a "
                              "dead-letter exchange"));
    return earlier == 0 ? 0 : static_cast<std::uint32_t>(earlier) + 1;
}

void consumer::take(sdk::batch& to, std::vector<std::uint64_t>& tags, const sdk::receive_call& call) {
    for (; !backlog_.empty() && to.takes(call, backlog_.front().body.size()); backlog_.pop_front()) {
        const incoming& one = backlog_.front();
        one.head.add_to(to, one.body).delivery_count(delivery_count(one));
        tags.push_back(one.tag);
        unsettled_.insert(unsettled_.end(), one.tag);
        backlog_bytes_ -= one.body.size();
    }
    if (!tags.empty()) quiet_.restart();
}

// Twice: the first answer may overtake the last deliveries.
bool consumer::is_drained() {
    if (!is_consuming_ || stream_.is_verifying()) return false;
    // A stream keeps what has been read, and AMQP cannot ask for its last offset.
    if (!quiet_.is_due(*is_stream_ ? 10 * tick : tick / 2)) return false;
    const bool is_empty = (connection_.messages_in(queue_) == 0 && connection_.messages_in(queue_) == 0) || *is_stream_;
    serve();
    if (!backlog_.empty()) hurry();
    return is_empty && backlog_.empty();
}

bool consumer::record(const std::uint64_t& tag, const sdk::settle_entry& entry) {
    unsettled_.erase(tag);
    if (*is_stream_) stream_.settled(tag), quiet_.restart();
    (entry.disposition() == MQB_REJECT && !*is_stream_ ? rejected_ : acknowledged_).push_back(tag);
    return true;
}

// One frame for all that have nothing unsettled before them.
void consumer::flush() {
    for (const std::string& why : replies_.flush()) drop_reply(why);
    if (*is_stream_) stream_.save();
    for (const std::uint64_t tag : std::exchange(rejected_, {})) connection_.reject(tag, false);
    std::ranges::sort(acknowledged_);
    auto behind = unsettled_.empty() ? acknowledged_.end() : std::ranges::lower_bound(acknowledged_, *unsettled_.begin());
    if (behind != acknowledged_.begin()) connection_.acknowledge(behind[-1], true);
    for (; behind != acknowledged_.end(); ++behind) connection_.acknowledge(*behind, false);
    acknowledged_.clear();
    connection_.flush();
}

// The answer would come behind all that has no room.
std::optional<std::uint64_t> consumer::lag() {
    return is_full() || *is_stream_ ? std::nullopt : std::optional(connection_.messages_in(queue_) + backlog_.size());
}

}  // namespace mqb::amqp
