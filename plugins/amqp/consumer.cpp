#include "consumer.hpp"

#include "support/owned_payload.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::amqp {

// No NACK: the broker knows no delay, and would bring a message that always fails thousands of times a second (C033).
sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK)
        .takes(MQB_REJECT)
        .takes(MQB_REPLY)
        .takes(MQB_REPLY_MORE)
        .unsettled(with.max_in_flight.value_or(config::max_adaptive_prefetch), 0);
    if (!with.broadcasts() && with.queue_type != "stream" && !with.has_single_active_consumer()) {
        all.redelivers_late();
        if (with.pending_first && number_in_url(with.servers().front(), "heartbeat", 10) != 0) all.orders_on_request();
    }
    return with.broadcasts() ? all : all.acknowledges(sdk::settles::message).keeps_position();
}

namespace {

support::origin_log::fields describe_origin(const support::origin_log::origin& from) {
    return {{"amqp_routing_key", std::string{from.topic}},
            {"amqp_exchange", std::string{from.scope}},
            {"amqp_delivery_tag", std::to_string(from.position)}};
}

}  // namespace

void consumer::free_batch(void* raw) {
    origins_.forget(raw);
    broker::consumer<std::uint64_t>::free_batch(raw);
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == support::origin_log::control_name) return origins_.control(call, describe_origin);
    if (call.name() != sdk::checkpoint_control::name) return broker::consumer<std::uint64_t>::control(call);
    return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) { return stream_.position().handle(request); });
}

// Consuming begins with the first receive: `check --connect` makes no message a redelivered one.
void consumer::open() {
    broker::reread_secrets(config_);
    connection_.open();
    connection_.take_large_frames();
    if (!connection_.capability("consumer_cancel_notify").value_or(false) && !std::exchange(has_reported_silent_cancel_, true))
        host().info("the broker does not announce consumer_cancel_notify, so the input may not notice when its queue is deleted");
    const bool binds = config_.broadcasts() || config_.binds();
    if (binds || config_.exchange_type) topology_.prepare_exchange(config_.exchange);
    queue_ = config_.broadcasts() ? topology_.declare_temporary_queue() : std::string(config_.queue);
    const queue_state state = topology_.state_of(queue_);
    can_count_ = state != queue_state::hidden;
    if (!config_.broadcasts()) {
        history_.load();
        if (history_.was_read() && state == queue_state::absent) history_.note_deleted();
    }
    has_known_arguments_ = config_.broadcasts() ? config_.create : topology_.prepare_queue(queue_);
    if (!config_.create) topology_.require_queue(queue_);
    if (binds) bind_queue();
    if (!config_.persistent && !config_.broadcasts())
        topology_.guarantee().weakened("persistent is false, so a broker restart loses messages");
    if (!is_stream_) is_stream_ = has_known_arguments_ || config_.broadcasts() ? config_.queue_type == "stream" : topology_.inspect(queue_);
    if (config_.start && !*is_stream_) throw sdk::bad_config("start: the queue \"", queue_, "\" is not a stream");
    for (const std::string& description : topology_.take_created()) report_created(description);
    opened_at_ = broker::clock::now();
    has_logged_wait_ = false;
}

// A check must not change where messages go while a route runs. A new binding would stay on that route's queue. A temporary queue would
// take a share of a hash exchange, and the messages that their senders should get back.
void consumer::bind_queue() {
    if (is_connect_check_ && config_.broadcasts()) return topology_.bind(queue_, binding_mode::test_only);
    if (is_connect_check_ && can_count_ && connection_.consumers_of(queue_) != 0) return;
    topology_.bind(queue_, binding_mode::create);
}

// The broker requeues the messages of a dead connection in their old places, but only when it has missed up to three heartbeats.
// A consumer that outlasts them is a competitor. There is no order beside one, so later connections do not wait.
// An input that cannot count the consumers always waits.
bool consumer::may_start_consuming() {
    if (!delivers_pending_first_ || *is_stream_) return true;
    const bool has_others = can_count_ && connection_.consumers_of(queue_) != 0;
    const std::chrono::seconds limit(4 * amqp_get_heartbeat(connection_.get()));
    if ((can_count_ && (!has_others || history_.is_shared())) || broker::clock::now() - opened_at_ >= limit) {
        note_competitors(has_others);
        return true;
    }
    if (!std::exchange(has_logged_wait_, true))
        host().info("to keep the order, waiting up to ", limit.count(), " s for ", can_count_ ? "another" : "any other",
                    " consumer of the queue \"", queue_, "\" to end", broker::pending_first_advice);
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
    if (!can_count_) quiet_.restart();
    if (!*is_stream_ && !config_.broadcasts()) history_.begin_reading();
    bindings_.report_changes();
    if (!*is_stream_) return subscription_.start(queue_, has_known_arguments_);
    if (!stream_.position().is_persistent()) topology_.guarantee().weakened("the position in a stream needs a state directory");
    subscription_.start(queue_, has_known_arguments_, stream_.resume());
    quiet_.restart();
}

void consumer::close() noexcept {
    replies_.close(is_stopping());
    connection_.close(is_stopping());
    is_consuming_ = false;
    is_requeueing_harmless_.reset();
    backlog_.clear();
    backlog_bytes_ = 0;
    unsettled_.clear();
    acknowledged_.clear();
    rejected_.clear();
    returned_.clear();
}

// A stream's settlement writes its position to disk. After a full backlog, the library may hold frames that only serve() finds.
bool consumer::can_run_inline(broker::inline_call call) noexcept {
    if (!is_consuming_ || !returned_.empty() || broker::clock::now() - last_full_at_ < 2 * tick) return false;
    return call == broker::inline_call::receive || (!*is_stream_ && !next_settlement_waits_ && connection_.can_write_at_once(0));
}

void consumer::serve() {
    replies_.serve();
    if (is_asked() && !is_consuming_ && may_start_consuming()) start_consuming();
    if (is_asked() && !returned_.empty()) requeue_returned();
    if (watches_competitors() && !is_full() && competitors_counted_.is_due(competitor_interval)) count_competitors();
    fill_backlog();
    if (should_requeue_backlog()) requeue_backlog();
}

broker::clock::time_point consumer::next_idle_turn() noexcept {
    if (!is_consuming_ || stream_.is_verifying()) return {};
    const auto heartbeat = std::min(connection_.next_heartbeat(), replies_.next_heartbeat());
    if (!watches_competitors()) return heartbeat;
    return std::min(heartbeat, competitors_counted_.due_at(competitor_interval));
}

// Behind a full backlog, asking for the queue's type would buffer all further deliveries.
bool consumer::should_requeue_backlog() {
    if (!is_consuming_ || *is_stream_ || !subscription_.is_hoarding(backlog_.size()) || is_full()) return false;
    if (!is_requeueing_harmless_) is_requeueing_harmless_ = topology_.is_lasting_classic(queue_);
    return *is_requeueing_harmless_;
}

// Nothing may be delivered until all are back in the queue, or it would overtake them. The first answer may overtake deliveries.
void consumer::requeue_backlog() {
    subscription_.suspend();
    for (int answers = 0; answers < 2;) {
        if (ask_counts()) ++answers;
        for (const incoming& delivery : backlog_) connection_.requeue(delivery.tag);
        connection_.flush();
        backlog_.clear();
        backlog_bytes_ = 0;
    }
    subscription_.restart();
    connection_.flush();
    quiet_.restart();
}

void consumer::count_competitors() {
    const std::uint32_t own = subscription_.own_consumers();
    if (const auto counts = ask_counts()) note_competitors(counts->consumers > own);
}

// Returns nothing if the answer is behind more deliveries than the backlog takes. A call of the library would buffer them all.
std::optional<queue_counts> consumer::ask_counts() {
    if (is_full() || !can_count_) return {};
    connection_.request_counts(queue_);
    if (!read_until(std::chrono::milliseconds(config_.connect_timeout_ms), [this] { return connection_.counts() || is_full(); }))
        throw sdk::disconnected(connection_.address(), " did not answer within connect_timeout");
    return connection_.counts();
}

bool consumer::read_until(std::chrono::milliseconds limit, const std::function<bool()>& condition) {
    for (broker::pace waited;;) {
        fill_backlog();
        if (condition()) return true;
        if (waited.is_due(limit)) return false;
        pollfd readable = watched();
        ::poll(&readable, 1, 10);
    }
}

void consumer::fill_backlog() try {
    while (!is_full()) {
        incoming* const one = connection_.next();
        if (!one && is_consuming_) stream_.note_silence();
        if (!one) return;
        if (one->what == incoming::kind::delivery) accept(*one);
    }
    last_full_at_ = broker::clock::now();
    connection_.keep_alive();
} catch (const consumer_cancelled&) {
    // Another client may declare the queue again before this input has reconnected, or may have done so already. But a quorum queue
    // also cancels a consumer at its timeout, and keeps the messages.
    const queue_state state = topology_.state_of(queue_);
    if (state == queue_state::absent || (state == queue_state::present && topology_.is_lasting_classic(queue_))) history_.note_deleted();
    throw;
} catch (const sdk::failure& failure) {
    if (std::string_view(failure.what()).find("consumers per channel") == std::string_view::npos) throw;
    subscription_.forbid_changes();
    throw sdk::disconnected(failure.what(), "; continuing with a fixed max_in_flight");
}

// This may run on the route's thread, so a change that has to wait is left to the next settlement.
void consumer::adapt_prefetch() {
    const bool may_wait = std::exchange(next_settlement_waits_, false);
    subscription_.note_progress(acknowledged_.size() + rejected_.size());
    const auto prefetch = subscription_.plan_change();
    if (!prefetch) return;
    if (*is_stream_)
        subscription_.change(*prefetch, stream_.next_offset());
    else if (subscription_.is_exhausted() || (may_wait && await_deliveries_in_transit()))
        subscription_.change(*prefetch);
    else if (may_wait)
        subscription_.postpone_change();
    else
        next_settlement_waits_ = true;
}

// A quorum queue requeues what it has sent to a cancelled consumer, unless that has reached the channel. Without acknowledgements,
// the consumer runs out of credit. A full backlog hides that moment, so then the time has to suffice.
bool consumer::await_deliveries_in_transit() {
    return read_until(subscription_.fill_time(), [this] { return subscription_.is_exhausted(); }) || is_full();
}

void consumer::accept(incoming& delivery) {
    if (*is_stream_) {
        // The new consumer reads this message again, and a later acknowledgement covers both.
        if (subscription_.has_changed() && !subscription_.is_current(delivery)) return;
        const auto offset = offset_of(delivery);
        quiet_.restart();
        if (offset && !stream_.accept(delivery, *offset)) return connection_.acknowledge(delivery.tag, true);
        // Such a reader, as in `peek`, relies on its acknowledgements removing nothing.
        if (!offset && config_.start && !config_.queue_type && !stream_.position().is_persistent())
            throw sdk::bad_config("start: the queue \"", queue_, "\" is not a stream; the delivered messages are requeued");
        is_stream_ = offset.has_value();  // another broker may ignore the consumer argument
    }
    subscription_.note_delivery(delivery);
    backlog_bytes_ += backlog_.emplace_back(std::move(delivery)).size();
}

// Not at a stop: the broker would deliver them to this consumer again, and a quorum queue counts each delivery against its limit.
void consumer::requeue_returned() {
    if (*is_stream_) throw sdk::disconnected("reading the stream \"", queue_, "\" again from its oldest unsettled message");
    subscription_.note_released(returned_);
    for (const std::uint64_t tag : std::exchange(returned_, {})) unsettled_.erase(tag), connection_.requeue(tag);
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
    if (backlog_.empty()) subscription_.note_empty_backlog();
    for (; !backlog_.empty() && to.takes(call, backlog_.front().body.size()); backlog_.pop_front()) {
        incoming& one = backlog_.front();
        backlog_bytes_ -= one.size();
        origins_.add(to, {.topic = one.routing_key, .scope = one.exchange, .position = one.tag});
        support::add_arrival(to, one.head, one.body, one.body, one.body.capacity()).delivery_count(delivery_count(one));
        tags.push_back(one.tag);
        unsettled_.insert(unsettled_.end(), one.tag);
    }
    origins_.keep(to);
    if (!tags.empty()) quiet_.restart();
}

// Twice: the first answer may overtake the last deliveries.
bool consumer::is_queue_empty() {
    for (int round = 0; round < 2; ++round) {
        const auto counts = ask_counts();
        if (!counts || counts->messages != 0) return false;
    }
    return true;
}

// A broker or a network that stalls is silent too.
bool consumer::responds_promptly() {
    broker::pace waited;
    for (int round = 0; round < 2; ++round) connection_.make_round_trip();
    return !waited.is_due(2 * tick + 4 * subscription_.round_trip());
}

bool consumer::is_drained() {
    if (!is_consuming_ || stream_.is_verifying()) return false;
    // A stream keeps what has been read, and AMQP cannot ask for its last offset.
    const bool ends_at_silence = *is_stream_ || !can_count_;
    if (ends_at_silence && subscription_.is_exhausted()) return false;  // its silence says nothing
    // Asking would delay the deliveries that the last acknowledgements have released.
    const auto quiet_time = (ends_at_silence ? 10 * tick : tick / 2) + 2 * subscription_.round_trip();
    if (!quiet_.is_due(quiet_time)) return false;
    if (!can_count_ && !responds_promptly()) {
        quiet_.restart();
        hurry();  // the library has queued the deliveries that arrived meanwhile
        return false;
    }
    const bool is_empty = is_queue_empty() || ends_at_silence;
    serve();
    if (!backlog_.empty()) hurry();
    return is_empty && backlog_.empty();
}

bool consumer::record(const std::uint64_t& tag, const sdk::settle_entry& entry) {
    unsettled_.erase(tag);
    if (*is_stream_) stream_.settled(tag);
    if (*is_stream_ || !can_count_) quiet_.restart();
    (entry.disposition() == MQB_REJECT && !*is_stream_ ? rejected_ : acknowledged_).push_back(tag);
    return true;
}

// One frame for all that have nothing unsettled before them.
void consumer::flush() {
    for (const std::string& why : replies_.flush()) drop_reply(why);
    if (*is_stream_) stream_.save();
    if (!acknowledged_.empty() || !rejected_.empty()) adapt_prefetch();
    subscription_.note_released(acknowledged_);
    subscription_.note_released(rejected_);
    for (const std::uint64_t tag : std::exchange(rejected_, {})) connection_.reject(tag);
    std::ranges::sort(acknowledged_);
    auto behind = unsettled_.empty() ? acknowledged_.end() : std::ranges::lower_bound(acknowledged_, *unsettled_.begin());
    if (behind != acknowledged_.begin()) connection_.acknowledge(behind[-1], true);
    for (; behind != acknowledged_.end(); ++behind) connection_.acknowledge(*behind, false);
    acknowledged_.clear();
    connection_.flush();
}

std::optional<std::uint64_t> consumer::lag() {
    const auto counts = *is_stream_ ? std::nullopt : ask_counts();
    if (!counts) return {};
    return counts->messages + backlog_.size();
}

}  // namespace mqb::amqp
