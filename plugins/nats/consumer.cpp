#include "consumer.hpp"

#include "release_batch.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::nats {

namespace {

constexpr std::chrono::nanoseconds pull_time = std::chrono::seconds(1);
constexpr std::chrono::milliseconds status_delay{10};
constexpr std::int64_t pull_bytes = 8 << 20;

// A limit of the consumer, where 0 is none.
std::int64_t within(std::int64_t wanted, std::int64_t limit) { return limit > 0 ? std::min(wanted, limit) : wanted; }

}  // namespace

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    if (with.no_jetstream) return all.emptied_at_stop();
    all.stable_identity().takes(MQB_NACK).takes(MQB_REJECT);
    if (!with.subscriber_mode) all.keeps_position();
    return with.subscriber_mode && (with.start_policy() != "all" && !with.start_policy().starts_with("by_"))
               ? all
               : all.acknowledges(sdk::settles::message);
}

void consumer::open() {
    broker::reread_secrets(config_);
    connection_.emplace(config_, connector_).on_denied_reply = [this](const std::string& why) {
        host().warning("a reply is dropped: ", why);
    };
    if (config_.no_jetstream) {
        for (const std::string& subject : config_.subject.names())
            connection_->subscribe(subject, config_.subscriber_mode ? "" : "mq-bridge-" + config_.stream.value_or("core"));
    } else {
        open_jetstream();
    }
    quiet_.restart();
}

void consumer::open_jetstream() {
    const stream_info stream = jetstream_.emplace(*connection_, config_).require_stream(MQB_SIDE_CONSUMER);
    ids_ = broker::position_ids(stream.identity);
    consumer_ = jetstream_->require_consumer();
    report_limits(stream);
    inbox_ = "_INBOX." + broker::unique_name();
    connection_->subscribe(inbox_);
}

void consumer::report_limits(const stream_info& stream) {
    const std::string name = sdk::join("the consumer \"", consumer_.name, '"');
    const bool wants_all = std::ranges::all_of(stream.stored_subjects, [&](const std::string& stored) {
        return std::ranges::any_of(config_.subject.names(), [&](const std::string& wanted) { return covers(wanted, stored); });
    });
    if (stream.is_in_memory) guarantee_.weakened(sdk::join("the stream \"", *config_.stream, "\" is stored in memory"));
    if (consumer_.max_deliver > 0) guarantee_.weakened(sdk::join(name, " gives a message up after ", consumer_.max_deliver, " deliveries"));
    if (consumer_.has_backoff) host().warn(name + ": its backoff overrides ack_wait; deadlines are extended in time");
    if (consumer_.filters.empty() && !wants_all) host().warn(name + " has no filter, so subject has no effect");
    const std::int64_t missed = stream.first_sequence - 1 - std::max(consumer_.delivered_sequence, gap_reported_to_);
    if (consumer_.is_new || !stream.has_limits_retention || missed <= 0) return;
    gap_reported_to_ = stream.first_sequence - 1;
    const bool is_exact = wants_all || consumer_.filters.empty();
    broker::report_gap(host(),
                       sdk::join("the stream \"", *config_.stream, "\" discarded ", missed, " messages before ", name, " reached them",
                                 is_exact ? "" : "; some or all may have had other subjects"),
                       is_exact ? std::optional(missed) : std::nullopt);
}

// NATS 2.9 repeats a message if it has one to redeliver and finds only a pull whose inbox is gone. So the inbox stays until the pull
// has ended, or until it is registered and every unacknowledged message is ours.
void consumer::finish_pull() {
    collect_pulled();
    if (awaited_ != 0) jetstream_->await_pulls(consumer_.name);
    for (broker::pace waited; awaited_ != 0 && !waited.is_due(2 * pull_time); collect_pulled()) {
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
}

void consumer::close() noexcept {
    try {
        if (connection_ && is_stopping()) {
            if (jetstream_) return_read_ahead();
            connection_->round_trip();
        }
    } catch (const std::exception& failed) { host().warning("the last acknowledgements and replies may be lost: ", failed.what()); }
    backlog_.clear();
    returned_.clear();
    deferred_.clear();
    has_unconfirmed_replies_ = false;
    held_.clear();
    awaited_ = 0;
    is_unsubscribed_ = false;
    jetstream_.reset();
    connection_.reset();
}

pollfd consumer::watched() { return jetstream_ || backlog_.empty() ? connection_->watched() : pollfd{-1, 0, 0}; }

void consumer::serve() {
    if (jetstream_)
        collect_pulled();
    else if (backlog_.empty())
        connection_->collect(backlog_);
    if (jetstream_ || backlog_.empty()) connection_->check();  // what core NATS has brought does not come again
    if (jetstream_ && extended_.is_due(consumer_.ack_wait / 3)) tell_of_all_held("+WPI");
    if (const std::int64_t dropped = connection_->take_dropped(); dropped > 0 && !jetstream_) {
        host().count("messages_dropped", dropped);
        host().warning(dropped, " messages are lost: core NATS does not wait for a slow route");
    }
}

void consumer::collect_pulled() {
    std::deque<message> came;
    connection_->collect(came);
    for (message& one : came) {
        if (natsMsg_GetReply(one.get())) {
            backlog_.push_back(std::move(one));
            awaited_ = std::max<std::int64_t>(awaited_ - 1, 0);
            continue;
        }
        const std::string_view status = header_of(one, "Status"), text = header_of(one, "Description");
        if (text == "Request Timeout" && pull_expires_at_ - broker::clock::now() > pull_duration() / 2) continue;  // of the previous pull
        const bool was_in_vain = std::exchange(awaited_, 0) == asked_;
        if (was_in_vain && text.ends_with("Exceeds MaxBytes"))
            throw sdk::disconnected("consumer \"", consumer_.name, "\": the next message is larger than its max_bytes: raise that limit");
        const bool is_end_of_pull = status == "408" || status == "404" || text.ends_with("Exceeds MaxBytes") || text == "Batch Completed";
        if (!is_end_of_pull) throw sdk::disconnected("consumer \"", consumer_.name, "\": ", status, ' ', text);
    }
}

std::chrono::nanoseconds consumer::pull_duration() const {
    return std::chrono::nanoseconds(within(pull_time.count(), consumer_.max_expires));
}

// A pull can end without a status: the consumer may be gone, and NATS before 2.9.16 sends none if a message arrives as the pull expires.
void consumer::pull(std::uint32_t messages) {
    if (awaited_ != 0) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(pull_expires_at_ + status_delay - broker::clock::now());
        if (left.count() > 0) return hurry(left);
        jetstream_->consumer(consumer_.name);  // the answer follows everything that the pull has brought
        collect_pulled();
        if (!backlog_.empty()) return hurry();
    }
    const std::int64_t bytes = std::max(pull_bytes, natsConnection_GetMaxPayload(connection_->get()) + 8192);
    awaited_ = asked_ = within(messages, consumer_.max_batch);
    pull_expires_at_ = broker::clock::now() + pull_duration();
    connection_->publish(sdk::join("$JS.API.CONSUMER.MSG.NEXT.", *config_.stream, '.', consumer_.name).c_str(),
                         sdk::join(R"({"batch":)", awaited_, R"(,"max_bytes":)", within(bytes, consumer_.max_bytes), R"(,"expires":)",
                                   pull_duration().count(), '}'),
                         inbox_.c_str());
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    for (const receipt& one : std::exchange(returned_, {})) acknowledge(one, "-NAK");
    for (release_batch spent; !backlog_.empty() && to.takes(call, payload_of(backlog_.front()).size()); spent.take_front(backlog_)) {
        const message& one = backlog_.front();
        const char* const reply = natsMsg_GetReply(one.get());
        const delivery as = jetstream_ ? delivery_of(reply) : delivery{};
        read_message(one, arrival_, left_out_);
        if (!arrival_.id && as.sequence != 0) arrival_.id = ids_.at(as.sequence);
        if (const auto named = arrival_.id ? "" : header_of(one, "Nats-Msg-Id"); !named.empty()) arrival_.id = sdk::id_from_text(named);
        if (reply && !jetstream_) arrival_.any(broker::keys::reply_to, reply);
        if (config_.source_metadata) arrival_.any("mqb.src.nats_subject", natsMsg_GetSubject(one.get()));
        if (config_.source_metadata && jetstream_)
            arrival_.number("mqb.src.nats_stream_sequence", static_cast<std::int64_t>(as.sequence))
                .time("mqb.src.nats_timestamp", sdk::time_point::from_ns(as.stored_ns));
        if (config_.stream_timestamp && jetstream_ && !arrival_.metadata().get(broker::keys::timestamp))
            arrival_.time(broker::keys::timestamp, sdk::time_point::from_ns(as.stored_ns));
        arrival_.add_to(to, payload_of(one)).delivery_count(as.count);
        receipts.push_back(jetstream_ ? held_.emplace(held_.end(), reply) : held_.end());
    }
    if (to.size() != 0) quiet_.restart();
    if (jetstream_ && backlog_.empty()) pull(call.max_messages());
}

// What an input that has died has left unacknowledged is waited for.
bool consumer::is_drained() {
    if (!jetstream_) return is_unsubscribed_ ? connection_->has_ended() : quiet_.is_due(5 * tick);
    if (!quiet_.is_due(tick / 2)) return false;
    const consumer_info now = jetstream_->consumer(consumer_.name);
    return now.pending == 0 && now.ack_pending <= std::ssize(held_);
}

void consumer::acknowledge(const receipt& of, std::string_view word) {
    if (!jetstream_) return;
    if (has_unconfirmed_replies_) return (void)deferred_.emplace_back(of, word);
    connection_->publish(of->c_str(), word);
    held_.erase(of);
}

// A request is acknowledged only after the server has accepted its reply.
void consumer::flush() {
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
    const message made = write_message(answer, subject, nullptr, config_, left_out_);
    natsMsgHeader_Delete(made.get(), broker::keys::reply_to.data());
    if (const auto id = broker::addressing::of_answer_to(question).correlation_id)
        natsMsgHeader_Set(made.get(), broker::keys::correlation_id.data(), id->c_str());
    connection_->publish(made);
    has_unconfirmed_replies_ = jetstream_.has_value();
}

std::optional<std::uint64_t> consumer::lag() {
    return jetstream_ ? std::optional(static_cast<std::uint64_t>(jetstream_->consumer(consumer_.name).pending) + backlog_.size())
                      : std::nullopt;
}

void consumer::unsubscribe() {
    if (!std::exchange(is_unsubscribed_, true)) connection_->unsubscribe();
}

}  // namespace mqb::nats
