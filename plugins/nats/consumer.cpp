#include "consumer.hpp"

#include "consumer_rewind.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/carried_marks.hpp>

namespace mqb::nats {

namespace {

constexpr std::chrono::milliseconds status_delay{10}, long_status_delay{100};
constexpr std::int64_t pull_bytes = 8 << 20;

// A received message is one allocation, which is a little larger than what the server counts against a pull.
std::int64_t size_of(const message& received) { return static_cast<std::int64_t>(::malloc_usable_size(received.get())); }

// A limit of the consumer, where 0 is none.
std::int64_t within(std::int64_t wanted, std::int64_t limit) { return limit > 0 ? std::min(wanted, limit) : wanted; }

// Empty if no option selects the start.
std::string start_setting(const config& options) {
    if (options.start) return "start: " + *options.start;
    return options.deliver_policy == "all" ? "" : "deliver_policy: " + options.deliver_policy;
}

std::string start_description(const config& options) {
    if (options.start_policy() == "all") return "at the oldest message";
    return sdk::join(options.start_policy() == "new" ? "after the existing messages (" : "within the stream (", start_setting(options),
                     ')');
}

}  // namespace

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    if (with.no_jetstream) return all.emptied_at_stop();
    all.stable_identity().takes(MQB_NACK).takes(MQB_REJECT);
    if (!with.subscriber_mode) all.keeps_position().redelivers_late().set(MQB_GIVES_STAMPS);
    if (!with.subscriber_mode && with.pending_first) all.orders_on_request();
    return with.subscriber_mode && (with.start_policy() != "all" && !with.start_policy().starts_with("by_"))
               ? all
               : all.acknowledges(sdk::settles::message);
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name && gaps_ && !config_.subscriber_mode) return gaps_->control(call);
    return broker::log_consumer<receipt>::control(call);
}

void consumer::open_connection() {
    connection_.emplace(config_, connector_).on_denied_reply = [this](const std::string& why) {
        if (!is_stopping()) host().count("replies_dropped", 1);
        host().warning("a reply is dropped: ", why);
    };
}

void consumer::reopen_without_driver() {
    connector_.use_library_threads();
    jetstream_.reset();
    open_connection();
    jetstream_.emplace(*connection_, config_);
}

void consumer::open() {
    broker::reread_secrets(config_);
    open_connection();
    if (config_.no_jetstream) {
        for (const std::string& subject : config_.subject.names())
            connection_->subscribe(subject, config_.subscriber_mode ? "" : "mq-bridge-" + config_.stream.value_or("core"));
    } else {
        open_jetstream();
    }
    quiet_.restart();
}

void consumer::open_jetstream() {
    // This throws if the consumer is missing. Creating it would fix the starting point.
    if (is_lag_probe_ && config_.start_policy() != "all") jetstream{*connection_, config_}.consumer(durable_of(config_));
    const stream_info stream = jetstream_.emplace(*connection_, config_).require_stream(MQB_SIDE_CONSUMER);
    ids_ = broker::position_ids(stream.identity);
    if (stream.is_new) report_created(sdk::join("the stream '", *config_.stream, '\''));
    const bool is_stream_replaced = gaps_->is_replacement(stream) && !config_.subscriber_mode;
    consumer_ = jetstream_->require_consumer(is_stream_replaced);
    log_start(is_stream_replaced);
    if (consumer_.is_new && !config_.subscriber_mode) report_created(sdk::join("the consumer '", consumer_.name, '\''));
    if (consumer_.max_deliver > 0 && connection_->is_driven()) reopen_without_driver();  // it can waste a delivery
    report_limits(stream);
    attach_consumer(stream);
    inbox_ = "_INBOX." + broker::unique_name() + '.';
    connection_->subscribe(inbox_ + '*');
    open_window();
    arrived_at_ = broker::clock::now();
}

void consumer::attach_consumer(const stream_info& stream) {
    gaps_->attach(*jetstream_, stream, consumer_);
    if (stamper_) stamper_->attach(stream, consumer_, jetstream_->pin_identity(consumer_.name, stream.identity));
    is_redelivering_ = consumer_.ack_pending != 0;
    if (requires_order_) recovery_.emplace(host(), consumer_.name);
}

void consumer::go_back(std::span<const sdk::position_gap> gaps) {
    for (const sdk::position_gap& gap : gaps) stamper_->require_own(gap);
    const auto after = static_cast<std::int64_t>(std::ranges::min_element(gaps, {}, &sdk::position_gap::begin)->begin.low);
    const auto last = static_cast<std::int64_t>(std::ranges::max_element(gaps, {}, &sdk::position_gap::end)->end.low);
    const stream_info stream = jetstream_->stream();
    if (!needs_rewind(host(), stream, jetstream_->consumer(consumer_.name), after, last)) return;
    jetstream_->rewind(consumer_.name, after);
    consumer_ = jetstream_->consumer(consumer_.name);
    attach_consumer(stream);
}

// An update of a consumer involves the whole cluster, so it is rare.
std::vector<sdk::commit_mark> consumer::exchange_marks(std::span<const sdk::commit_mark> changed) {
    sdk::merge_marks(unstored_marks_, changed);
    if (marks_stored_.is_due(std::chrono::minutes(1))) store_marks();
    if (consumer_.marks.empty()) return {};
    return sdk::carried_marks(std::exchange(consumer_.marks, {}));
}

void consumer::store_marks() {
    constexpr std::size_t max_bytes = 3000;  // a description has at most 4096
    if (unstored_marks_.empty()) return;
    const std::string stored = jetstream_->consumer(consumer_.name).marks;
    jetstream_->store_marks(consumer_.name, sdk::with_carried_marks(stored, unstored_marks_, max_bytes));
    unstored_marks_.clear();
}

void consumer::log_start(bool is_stream_replaced) {
    const bool is_reconnect = std::exchange(has_logged_start_, true);
    const std::string setting = start_setting(config_);
    if (config_.subscriber_mode) {
        host().info("starts ", start_description(config_), ", and saves no position");
    } else if (consumer_.is_new) {
        const std::string start = is_stream_replaced ? "at the oldest message" : start_description(config_);
        host().info("starts ", start, ", because the consumer \"", consumer_.name, "\" is new");
    } else if (!is_reconnect) {
        const std::int64_t sequence = consumer_.ack_pending == 0 ? consumer_.delivered_sequence : consumer_.acknowledged_sequence;
        host().info("continues after sequence ", sequence, ", the saved position of the consumer \"", consumer_.name, '"',
                    setting.empty() ? "" : "; " + setting + " applies only to a new consumer");
    }
}

// Well below the 64 MiB at which the server or nats.c drops a slow consumer's messages.
std::int64_t consumer::read_ahead_bytes() const { return std::min(3 * pull_bytes, byte_share_ / 4 * 3); }

void consumer::open_window() {
    constexpr std::int64_t max_window = 32'768;
    window_ = broker::adaptive_window({.initial = 1,
                                       .max_messages = static_cast<std::uint64_t>(within(max_window, consumer_.max_ack_pending)),
                                       .max_bytes = static_cast<std::uint64_t>(read_ahead_bytes()),
                                       .deadline = std::chrono::ceil<std::chrono::milliseconds>(consumer_.ack_wait)});
    window_.note_round_trip(connection_->last_round_trip());
    connection_->round_trip();
    window_.note_round_trip(connection_->last_round_trip());
}

void consumer::report_limits(const stream_info& stream) {
    const std::string name = sdk::join("the consumer \"", consumer_.name, '"');
    if (stream.is_in_memory) guarantee_.weakened(sdk::join("the stream \"", *config_.stream, "\" is stored in memory"));
    if (consumer_.max_deliver > 0) guarantee_.weakened(sdk::join(name, " gives a message up after ", consumer_.max_deliver, " deliveries"));
    if (consumer_.has_backoff) host().warn(name + ": its backoff overrides ack_wait; deadlines are extended in time");
    if (consumer_.filters.empty() && !selects_all(config_, stream)) host().warn(name + " has no filter, so subject has no effect");
    warn_of_retention(host(), config_, stream);
}

unsettled_messages consumer::unsettled(bool includes_held) const {
    const std::int64_t held = includes_held ? std::ssize(held_) : 0;
    if (held == 0 && backlog_.empty()) return {};
    const char* const oldest = held != 0 ? held_.front().c_str() : natsMsg_GetReply(backlog_.front().get());
    return {held + std::ssize(backlog_), static_cast<std::int64_t>(delivery_of(oldest).sequence)};
}

// A slow response or an election is no reason to give up the messages in flight. A lasting fault also fails the next pull.
void consumer::check_for_gaps() try {
    const consumer_info reader = gaps_->check(*jetstream_, unsettled(true));
    const bool has_waiting_competitor = pulls_.empty() && reader.open_pulls != 0;
    if (has_waiting_competitor) release_excess();
} catch (const sdk::failure& failed) {
    if (failed.answer != sdk::status::disconnected) throw;
    connection_->check();
}

void consumer::verify_stamps() {
    const consumer_info reader = jetstream_->consumer(consumer_.name);
    collect_pulled();
    stamper_->verify(reader, jetstream_->stream());
}

// A paused or stalled route keeps one batch. A release counts as a delivery, so no message is released twice, and none under a limit.
void consumer::release_excess() {
    constexpr std::chrono::seconds patience{2};
    if (requires_order_ || consumer_.max_deliver > 0 || broker::clock::now() - taken_at_ < patience) return;
    for (message& fetched : std::exchange(backlog_, {})) {
        const char* const ack_subject = natsMsg_GetReply(fetched.get());
        if (backlog_.size() < batch_size_ || delivery_of(ack_subject).count > 1) {
            backlog_.push_back(std::move(fetched));
            continue;
        }
        gaps_->note_acknowledgements();
        connection_->publish(ack_subject, "-NAK");
        if (stamper_) stamper_->note_release(delivery_of(ack_subject), false);
        backlog_bytes_ -= size_of(fetched);
    }
}

void consumer::warn_of_last_deliveries() {
    if (consumer_.max_deliver <= 0) return;
    const auto is_last = [this](std::string_view ack_subject) { return delivery_of(ack_subject).count >= consumer_.max_deliver; };
    const auto ack_subject_of = [](const message& fetched) { return natsMsg_GetReply(fetched.get()); };
    const auto count = std::ranges::count_if(held_, is_last) + std::ranges::count_if(backlog_, is_last, ack_subject_of);
    if (count == 0) return;
    host().warning(count, " unacknowledged messages have reached the max_deliver of the consumer \"", consumer_.name,
                   "\" and will not be redelivered: raise or remove that limit");
}

// NATS 2.9 repeats a message if it has one to redeliver and finds only a pull whose inbox is gone. So the inbox stays until the pull
// has ended, or until it is registered and every unacknowledged message is ours.
void consumer::finish_pull() {
    collect_pulled();
    if (!pulls_.empty()) jetstream_->await_pulls(consumer_.name);
    const auto deadline = std::max(broker::clock::now() + pull_time, pulls_end_at_) + pull_time;
    for (; !pulls_.empty() && broker::clock::now() < deadline; collect_pulled()) {
        if (jetstream_->consumer(consumer_.name).ack_pending <= std::ssize(held_) + std::ssize(backlog_)) return;
        pollfd rung = connection_->watched();
        ::poll(&rung, 1, 10);
    }
}

// What was read ahead goes back now, so that the next consumer need not wait for its deadline.
void consumer::return_read_ahead() {
    finish_pull();
    unsubscribe();
    for (broker::pace waited; !connection_->has_ended() && !waited.is_due(pull_time); collect_pulled()) {
        pollfd rung = connection_->watched();
        ::poll(&rung, 1, 10);
    }
    // The question makes the server forget our pull. 2.9 would try to serve that, and repeat another message in the place of this one.
    jetstream_->consumer(consumer_.name);
    tell_of_all_held("-NAK");
    warn_of_last_deliveries();
}

void consumer::close() noexcept {
    try {
        // Unless the route stops, it still delivers the messages that it has taken.
        if (!inbox_.empty()) gaps_->detach(unsettled(is_stopping()));
        if (config_.browse && jetstream_) {
            if (!inbox_.empty() && is_stopping()) jetstream_->delete_consumer(consumer_.name);
        } else if (connection_ && is_stopping()) {
            if (jetstream_) return_read_ahead();
            connection_->round_trip();
            if (jetstream_) store_marks();
        }
    } catch (const std::exception& failed) { host().warning("the last acknowledgements and replies may be lost: ", failed.what()); }
    backlog_.clear();
    spent_.release();
    returned_.clear();
    deferred_.clear();
    has_unconfirmed_replies_ = false;
    held_.clear();
    pulls_ = {};
    backlog_bytes_ = 0;
    message_bytes_ = 0;
    is_unsubscribed_ = false;
    inbox_.clear();
    recovery_.reset();
    jetstream_.reset();
    reply_watch_.reset();
    connection_.reset();
}

pollfd consumer::watched() { return jetstream_ || backlog_.empty() ? connection_->watched() : pollfd{-1, 0, 0}; }

void consumer::drop_unreceived_replies(std::size_t count) {
    for (; count != 0; --count) drop_reply("the requester has gone: its inbox has no subscriber");
}

// The server sends a status to any one subscription that matches, which can be a wildcard of the input.
void consumer::collect_core() {
    connection_->collect(backlog_);
    const auto is_status = [this](const message& received) { return natsMsg_GetSubject(received.get()) == status_subject_; };
    if (reply_watch_) drop_unreceived_replies(std::erase_if(backlog_, is_status));
}

void consumer::serve() {
    if (held_.empty() && backlog_.empty()) extended_.restart();
    if (jetstream_)
        collect_pulled();
    else if (backlog_.empty())
        collect_core();
    drop_unreceived_replies(take_no_responders(reply_watch_));
    if (jetstream_ || backlog_.empty()) connection_->check();  // what core NATS has brought does not come again
    if (is_asked() && backlog_.empty()) end_overdue_pulls();
    if (jetstream_ && extended_.is_due(consumer_.ack_wait / 3)) tell_of_all_held("+WPI");
    if (jetstream_ && gaps_->is_due(is_asked() && held_.empty())) check_for_gaps();
    if (const std::int64_t dropped = connection_->take_dropped(); dropped > 0 && !jetstream_) {
        host().count("messages_dropped", dropped);
        host().warning(dropped, " messages are lost: core NATS does not wait for a slow route");
    }
}

// The end of each pull also wakes the thread, which is often enough for the gap monitor.
broker::clock::time_point consumer::next_idle_turn() noexcept {
    spent_.release();
    const bool has_timed_work = jetstream_ && (pulls_.empty() || !held_.empty() || !gaps_->is_up_to_date());
    const bool expects_status = reply_watch_ && broker::clock::now() < replied_.due_at(pull_time);  // which rings no bell
    if (has_timed_work || expects_status || is_unsubscribed_) return {};
    return connection_->next_deadline();
}

bool consumer::admits(const char* ack_subject) {
    const delivery delivered = delivery_of(ack_subject);
    gaps_->note_delivery(delivered);
    is_redelivering_ = delivered.count > 1;
    if (!recovery_ || recovery_->admits(delivered)) return true;
    // If the original is settled, the server may have lost its acknowledgement.
    const unsettled_messages in_flight = unsettled(true);
    if (in_flight.count == 0 || std::cmp_less(delivered.sequence, in_flight.first_sequence)) connection_->publish(ack_subject, "+ACK");
    return false;
}

void consumer::collect_pulled() {
    std::deque<message> came;
    connection_->collect(came);
    std::int64_t count = 0;
    std::int64_t bytes = 0;
    for (message& one : came) {
        const char* const ack_subject = natsMsg_GetReply(one.get());
        if (ack_subject == nullptr) {
            take_status(one);
            continue;
        }
        pulls_.note_message();
        unserved_pull_.reset();
        if (!is_stopping() && !admits(ack_subject)) continue;
        if (stamper_) stamper_->note_arrival(delivery_of(ack_subject));
        ++count;
        bytes += size_of(one);
        backlog_.push_back(std::move(one));
    }
    // With a driver, nats.c also discards a stored message that is empty and has the header "Status: 503".
    if (connection_->lacks_responders()) {
        connector_.use_library_threads();
        throw sdk::disconnected("consumer \"", consumer_.name, "\": 503 no responders, or a message with that status");
    }
    if (count == 0) return;
    arrived_at_ = broker::clock::now();
    backlog_bytes_ += bytes;
    message_bytes_ = bytes / count;
    window_.note_arrival(static_cast<std::uint64_t>(count), static_cast<std::uint64_t>(bytes));
}

void consumer::take_status(const message& received) {
    const std::string_view subject = natsMsg_GetSubject(received.get());
    const std::uint64_t id = broker::number_in<std::uint64_t>(subject.substr(subject.rfind('.') + 1)).value_or(0);
    const std::string_view status = header_of(received, "Status");
    const std::string_view text = header_of(received, "Description");
    const bool is_full = text.ends_with("Exceeds MaxBytes");
    pulls_.note_end(id, broker::number_in<std::int64_t>(header_of(received, "Nats-Pending-Messages")));
    if (is_full && id == unserved_pull_)
        throw sdk::disconnected("consumer \"", consumer_.name, "\": the next message is larger than its max_bytes: raise that limit");
    if (is_full && recovery_) recovery_->note_full_pull();
    if (is_full) message_bytes_ = std::min(4 * message_bytes_, pull_bytes);  // or the next pulls ahead would be too small as well
    const bool is_end_of_pull = status == "408" || status == "404" || is_full || text == "Batch Completed";
    if (!is_end_of_pull) throw sdk::disconnected("consumer \"", consumer_.name, "\": ", status, ' ', text);
}

// A pull outlives a connection that has gone silent, and the messages that it takes come again only after later ones. And while another
// reader holds messages, a stop waits for the end of the pull.
bool consumer::may_pull_long() const {
    if (requires_order_ || stamper_ || consumer_.max_deliver > 0) return false;
    return held_.empty() && gaps_->is_consumer_empty() && broker::clock::now() - arrived_at_ >= pull_time;
}

void consumer::pull(std::int64_t batch_size) {
    if (recovery_ && !recovery_->may_pull(*jetstream_)) return;
    pull_ahead(batch_size);
    if (backlog_.empty() && pulls_.empty()) pull_first(batch_size);
    if (connection_->is_driven()) connection_->write_now();
    if (pulls_.empty()) return;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(pulls_.deadline() - broker::clock::now());
    hurry(std::max(left, std::chrono::milliseconds(0)));
}

// A pull can end without a status: the consumer may be gone, and NATS before 2.9.16 sends none if a message arrives as the pull expires.
void consumer::end_overdue_pulls() {
    if (pulls_.empty()) return;
    const auto now = broker::clock::now();
    if (now < pulls_.deadline()) return;
    jetstream_->consumer(consumer_.name);  // the answer follows everything that the pull has brought
    collect_pulled();
    pulls_.forget_overdue(now);
}

bool consumer::expects_redeliveries() const noexcept { return is_redelivering_ || (recovery_ && recovery_->expects_redeliveries()); }

// How many messages of the recent size fit a pull, or 0 if their size is unknown.
std::int64_t consumer::messages_within(std::int64_t bytes) const noexcept {
    return message_bytes_ == 0 ? 0 : std::max<std::int64_t>(within(bytes, consumer_.max_bytes) / message_bytes_, 1);
}

// Any message fits this pull. If the largest one exceeds what may be read ahead, the number of messages keeps the pull within that.
void consumer::pull_first(std::int64_t batch_size) {
    const std::int64_t largest_message = natsConnection_GetMaxPayload(connection_->get()) + 8192;
    const std::int64_t wanted_bytes = std::min(std::max(pull_bytes, largest_message), read_ahead_bytes());
    const std::int64_t bytes = std::max(wanted_bytes, largest_message);
    const bool learns_size = message_bytes_ == 0 && wanted_bytes < bytes;
    const std::int64_t messages = learns_size ? 1 : within(batch_size, messages_within(wanted_bytes));
    if (!expects_redeliveries()) {
        unserved_pull_ = send_pull(messages, bytes);
        return;
    }
    // NATS 2.9 postpones a redelivery that exceeds the byte limit of a pull, and repeats another message. So the limit is generous, or
    // the number of messages bounds the size instead.
    const std::int64_t max_bytes = 4 * std::max(pull_bytes, largest_message);
    const std::int64_t safe_count = std::max<std::int64_t>(std::min(max_bytes, byte_share_) / largest_message, 1);
    const std::int64_t likely_count = std::min(messages, messages_within(max_bytes) / 2);
    if (likely_count > safe_count && (!recovery_ || recovery_->tolerates_full_pull()))
        send_pull(likely_count, max_bytes);
    else
        send_pull(std::min(messages, safe_count), 0);
}

// A pull follows the earlier acknowledgements on the connection. So the server never has more unacknowledged messages than the input
// holds and awaits, and limiting those keeps the route's bound on duplicates.
void consumer::pull_ahead(std::int64_t batch_size) {
    constexpr std::int64_t min_bytes = 1 << 20;
    constexpr std::int64_t waiting_share = 32;  // other readers of the consumer need room for their pulls
    const auto window = static_cast<std::int64_t>(window_.size(broker::clock::now()));
    const bool limits_deliveries = consumer_.max_deliver > 0;  // a stop uses up one of each message that was pulled
    if (window <= batch_size || expects_redeliveries() || limits_deliveries) return;
    const std::int64_t max_unacknowledged = batch_size * (send_window_ + 2);
    const std::int64_t max_awaited = std::min(window, max_unacknowledged - std::ssize(held_)) - std::ssize(backlog_);
    const std::int64_t messages = std::min(batch_size, window / 4 + 1);
    const std::int64_t bytes = std::max(min_bytes, messages * message_bytes_ * 5 / 4);
    while (pulls_.awaited() + messages <= max_awaited && pulls_.size() < consumer_.max_waiting / waiting_share) {
        if (backlog_bytes_ + pulls_.max_bytes() + bytes > read_ahead_bytes()) return;
        send_pull(within(messages, messages_within(bytes)), bytes);
    }
}

std::uint64_t consumer::send_pull(std::int64_t messages, std::int64_t bytes) {
    messages = within(messages, consumer_.max_batch);
    bytes = within(bytes, consumer_.max_bytes);
    const auto round_trip = std::chrono::ceil<broker::clock::duration>(window_.round_trip());
    const bool is_long = may_pull_long();
    const std::chrono::nanoseconds duration(within((is_long ? long_pull_time_ : pull_time).count(), consumer_.max_expires));
    const auto deadline = broker::clock::now() + duration + round_trip + (is_long ? long_status_delay : status_delay);
    const std::uint64_t id = pulls_.add(messages, bytes, deadline);
    pulls_end_at_ = std::max(pulls_end_at_, deadline);
    connection_->publish(sdk::join("$JS.API.CONSUMER.MSG.NEXT.", *config_.stream, '.', consumer_.name).c_str(),
                         sdk::join(R"({"batch":)", messages, R"(,"max_bytes":)", bytes, R"(,"expires":)", duration.count(), '}'),
                         sdk::join(inbox_, id).c_str());
    return id;
}

// With the id of the message that it replaces, an idempotent output would discard it.
sdk::message_id consumer::id_of(const delivery& delivered) const {
    if (!gaps_->has_reused_sequence(delivered)) return ids_.at(delivered.sequence);
    return broker::position_ids(sdk::join(*config_.stream, '/', delivered.stored_ns)).at(delivered.sequence);
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    for (const receipt& one : std::exchange(returned_, {})) acknowledge(one, "-NAK");
    if (stamper_ && !backlog_.empty() && stamper_->is_due()) verify_stamps();
    for (; !backlog_.empty() && to.takes(call, payload_of(backlog_.front()).size()); spent_.take_front(backlog_)) {
        const message& one = backlog_.front();
        const char* const reply = natsMsg_GetReply(one.get());
        const delivery as = jetstream_ ? delivery_of(reply) : delivery{};
        read_message(one, arrival_, left_out_);
        if (config_.plain_headers) broker::mark_headers(arrival_);
        if (!arrival_.id && as.sequence != 0) arrival_.id = id_of(as);
        if (const auto named = arrival_.id ? "" : header_of(one, "Nats-Msg-Id"); !named.empty()) arrival_.id = sdk::id_from_text(named);
        if (reply && !jetstream_) arrival_.any(broker::keys::reply_to, reply);
        if (config_.source_metadata) arrival_.any("mqb.src.nats_subject", natsMsg_GetSubject(one.get()));
        if (config_.source_metadata) arrival_.any(broker::keys::origin, natsMsg_GetSubject(one.get()));
        if (config_.source_metadata && jetstream_)
            arrival_.number("mqb.src.nats_stream_sequence", static_cast<std::int64_t>(as.sequence))
                .time("mqb.src.nats_timestamp", sdk::time_point::from_ns(as.stored_ns));
        if (config_.stream_timestamp && jetstream_ && !arrival_.metadata().get(broker::keys::timestamp))
            arrival_.time(broker::keys::timestamp, sdk::time_point::from_ns(as.stored_ns));
        const sdk::added_message added = arrival_.add_to(to, payload_of(one)).delivery_count(as.count);
        if (stamper_) stamper_->stamp(as, added);
        if (jetstream_) backlog_bytes_ -= size_of(one);
        receipts.push_back(jetstream_ ? held_.emplace(held_.end(), reply) : held_.end());
    }
    if (to.size() != 0) quiet_.restart();
    if (!jetstream_) return;
    taken_at_ = broker::clock::now();
    batch_size_ = call.max_messages();
    window_.note_progress(to.size(), taken_at_);
    pull(call.max_messages());
}

// What an input that has died has left unacknowledged is waited for.
bool consumer::is_drained() {
    if (!jetstream_) return is_unsubscribed_ ? connection_->has_ended() : quiet_.is_due(5 * tick);
    if (!quiet_.is_due(tick / 2)) return false;
    const consumer_info now = gaps_->check(*jetstream_, unsettled(true));
    if (gaps_->has_skips()) check_for_gaps();
    return now.pending == 0 && now.ack_pending <= std::ssize(held_);
}

void consumer::acknowledge(const receipt& of, std::string_view word) {
    if (!jetstream_) return;
    if (has_unconfirmed_replies_) return (void)deferred_.emplace_back(of, word);
    if (recovery_ && word.starts_with("-NAK")) recovery_->note_returned();
    gaps_->note_acknowledgements();
    connection_->publish(of->c_str(), word);
    if (stamper_) stamper_->note_release(delivery_of(*of), !word.starts_with("-NAK"));
    held_.erase(of);
}

// A recovery queries the server, and the gap monitor writes a file. The stamper does both.
bool consumer::can_run_inline(broker::inline_call /*call*/) noexcept {
    const bool is_recovering = recovery_ && !recovery_->is_ready();
    return connection_->is_driven() && !is_recovering && !stamper_ && !gaps_->saves_at_acknowledgement();
}

// A request is acknowledged only after the server has accepted its reply.
void consumer::flush() {
    if (connection_->is_driven()) connection_->write_now();
    if (!std::exchange(has_unconfirmed_replies_, false)) return;
    connection_->round_trip();
    for (const auto& [of, word] : std::exchange(deferred_, {})) acknowledge(of, word);
}

void consumer::tell_of_all_held(std::string_view word) {
    for (const std::string& subject : held_) connection_->publish(subject.c_str(), word);
    for (const message& one : backlog_) connection_->publish(natsMsg_GetReply(one.get()), word);
}

bool consumer::record(const receipt& of, const sdk::settle_entry& entry) {
    if (entry.disposition() == MQB_NACK)
        acknowledge(of, entry.delay_ns() ? sdk::join(R"(-NAK {"delay":)", entry.delay_ns(), '}') : "-NAK");
    else
        acknowledge(of, entry.disposition() == MQB_REJECT ? "+TERM" : "+ACK");
    return true;
}

void consumer::reply(const receipt&, sdk::message_view question, sdk::message_view answer) {
    const std::string subject = broker::reply_address(question);
    // Under $ the server takes orders, which a sender must not give in our name.
    if (!is_subject(subject, false) || subject.starts_with('$')) throw sdk::rejected("its reply_to is not a valid reply subject");
    // The reply subject only serves to learn that the requester has gone. Outside an inbox, a subscriber might take it for a request.
    const bool is_watched = subject.starts_with(inbox_prefix) && connection_->may_watch(status_subject_, 1);
    if (!connection_->watch_obstacle().empty() && !std::exchange(has_warned_of_watch_, true))
        host().warning("a reply whose requester has gone is not counted: ", connection_->watch_obstacle());
    if (is_watched && !reply_watch_) reply_watch_ = connection_->watch(status_subject_);
    connection_->publish(write_message(answer, subject, is_watched ? status_subject_.c_str() : nullptr, config_, left_out_, question));
    has_unconfirmed_replies_ = jetstream_.has_value();
    replied_.restart();
}

std::optional<std::uint64_t> consumer::lag() {
    return jetstream_ ? std::optional(static_cast<std::uint64_t>(jetstream_->consumer(consumer_.name).pending) + backlog_.size())
                      : std::nullopt;
}

void consumer::unsubscribe() {
    if (!std::exchange(is_unsubscribed_, true)) connection_->unsubscribe();
}

}  // namespace mqb::nats
