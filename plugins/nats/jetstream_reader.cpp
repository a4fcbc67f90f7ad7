#include "jetstream_reader.hpp"

#include "consumer_rewind.hpp"
#include "former_consumer.hpp"
#include "stream_setup.hpp"
#include "support/connect_check.hpp"
#include "support/lag_probe.hpp"

#include <mqb/sdk/carried_marks.hpp>
#include <mqb/sdk/route_settings.hpp>

namespace mqb::nats {

namespace {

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

pull_budget budget_of(const sdk::context& context) {
    return {.bytes = static_cast<std::int64_t>(broker::read_ahead_share(context.byte_budget())),
            .send_window = sdk::send_window_of(context),
            .long_pull_time = std::clamp<std::chrono::nanoseconds>(context.shutdown_timeout() / 2, pull_time, 5 * pull_time)};
}

}  // namespace

jetstream_reader::jetstream_reader(const sdk::context& context, const config& options, reader_owner owner)
    : reader(context.host(), options, std::move(owner)), directory_(context.directory()), is_lag_probe_(support::is_lag_probe(context)),
      is_connect_check_(support::is_connect_check(context)),
      requires_order_(context.requires_order() && (options.pending_first || !options.resume)), budget_(budget_of(context)),
      guarantee_(context), limits_(context), gaps_(context, options) {
    if (options.resume && sdk::must_give_stamps(context)) stamper_.emplace(options);
}

void jetstream_reader::reopen_without_driver() {
    connector_.use_library_threads();
    jetstream_.reset();
    open_connection();
    jetstream_.emplace(*connection_, config_);
}

void jetstream_reader::open() {
    open_connection();
    // This throws if the consumer is missing. Creating it would fix the starting point.
    if (is_lag_probe_ && config_.start_policy() != "all") jetstream{*connection_, config_}.consumer(durable_of(config_));
    const std::optional<stream_info> stream = open_stream_of(jetstream_.emplace(*connection_, config_), host_, config_, MQB_SIDE_CONSUMER);
    const std::string stream_refusal = jetstream_->refusal();
    if (!stream && (stamper_ || config_.browse)) {
        const sdk::failure refused = jetstream_->refused();
        throw sdk::failure(refused.answer,
                           sdk::join(stamper_ ? "exactly_once" : "browsing", " needs the state of the stream: ", stream_refusal));
    }
    if (!stream && config_.keeps_unmatched)
        throw sdk::failure(jetstream_->refused().answer,
                           sdk::join("the filter would destroy the other messages if the stream is a work queue; to accept that, add "
                                     "--discard-unmatched. The stream's state is unknown: ",
                                     stream_refusal));
    ids_ = stream ? std::optional(broker::position_ids(stream->identity)) : std::nullopt;
    if (stream && stream->is_new) owner_.report_created(sdk::join("the stream '", *config_.stream, '\''));
    const bool is_stream_replaced = stream && gaps_.is_replacement(*stream) && config_.resume;
    consumer_ = jetstream_->require_consumer(is_stream_replaced);
    if (consumer_.is_new) report_new_consumer();
    if (consumer_.filters.empty() && config_.subject != ">") check_unfiltered_consumer(stream);
    if (!has_logged_start_ && config_.resume && !is_lag_probe_) report_former_consumer(*jetstream_, host_, config_, directory_);
    log_start(is_stream_replaced);
    if (consumer_.max_deliver > 0 && connection_->is_driven()) reopen_without_driver();  // it can waste a delivery
    if (!stream) report_unknown_stream(stream_refusal);
    report_limits(stream);
    attach_consumer(stream);
    if (jetstream_->has_denied("CONSUMER.LIST"))
        host_.info("exactly_once may not recognize messages that an earlier group has written, because the user may not publish to \"",
                   config_.api_subject("CONSUMER.LIST." + *config_.stream), '"');
    awaits_ack_subject_ = consumer_.allows_long_ack_subjects;
    inbox_ = config_.inbox(broker::unique_name() + '.');
    connection_->subscribe(inbox_ + '*');
    start_planner();
    quiet_.restart();
    arrived_at_ = broker::clock::now();
}

// Only a message would show which form of acknowledgement subject the server uses.
void jetstream_reader::try_permissions() {
    jetstream_->try_reading(consumer_.name);
    if (!consumer_.allows_long_ack_subjects || jetstream_->may_use_long_ack_subjects(consumer_.name)) return;
    host_.warning("the route will fail if the server has the feature flag js_ack_fc_v2; let the user publish to \"$JS.ACK.*.*.",
                  *config_.stream, '.', config_.resume ? consumer_.name : "*", ".>\"");
}

// A denial at the real acknowledgement would come after the delivery, which each restart would then repeat.
void jetstream_reader::try_first_acknowledgement() {
    awaits_ack_subject_ = false;
    const char* const ack_subject = natsMsg_GetReply(backlog_.front().get());
    if (!is_long_ack_subject(ack_subject)) return;
    connection_->publish(ack_subject, "+WPI");
    connection_->round_trip();
}

void jetstream_reader::report_new_consumer() {
    if (config_.resume) owner_.report_created(sdk::join("the consumer '", consumer_.name, '\''));
    if (consumer_.max_ack_pending < config_.max_in_flight)
        host_.info("the server limits the consumer to ", consumer_.max_ack_pending, " unacknowledged messages, in place of ",
                   config_.max_in_flight);
}

// It delivers the whole stream, whatever `subject` says.
void jetstream_reader::check_unfiltered_consumer(const std::optional<stream_info>& stream) const {
    if (stream && !selects_all(config_, *stream))
        throw sdk::bad_config("group: \"", consumer_.name, "\" has no filter, so it reads ", listed(stream->stored_subjects), ", not only ",
                              listed(config_.subject.names()),
                              "; set subject: \">\", set another group for a new position, or give the consumer a filter on the server");
    // The subjects that reach the stream are unknown.
    if (!stream || stream->has_sources) host_.warning("the consumer \"", consumer_.name, "\" has no filter, so subject has no effect");
}

// With api_prefix, an outage that ended during open() looks like a refusal. So the request is repeated now that the consumer responds.
void jetstream_reader::report_unknown_stream(const std::string& refusal) {
    if (config_.api_prefix && !jetstream_->find_stream().is_refused) throw sdk::disconnected(refusal);
    if (std::exchange(has_reported_unknown_stream_, true)) return;
    host_.warn(
        sdk::join("cannot check the subjects of the stream \"", *config_.stream, "\", or notice if it drops unread messages: ", refusal));
}

void jetstream_reader::attach_consumer(const std::optional<stream_info>& stream) {
    if (stream) {
        gaps_.attach(*jetstream_, *stream, consumer_);
        if (stamper_) stamper_->attach(*stream, consumer_, jetstream_->pin_identity(consumer_.name, stream->identity));
    } else {
        gaps_.attach_without_stream(consumer_);
    }
    is_redelivering_ = consumer_.ack_pending != 0;
    if (requires_order_) recovery_.emplace(host_, consumer_.name, stream.has_value());
}

void jetstream_reader::go_back(std::span<const sdk::position_gap> gaps) {
    for (const sdk::position_gap& gap : gaps) stamper_->require_own(gap);
    const auto after = static_cast<std::int64_t>(std::ranges::min_element(gaps, {}, &sdk::position_gap::begin)->begin.low);
    const auto last = static_cast<std::int64_t>(std::ranges::max_element(gaps, {}, &sdk::position_gap::end)->end.low);
    const stream_info stream = jetstream_->stream();
    if (!needs_rewind(host_, stream, jetstream_->consumer(consumer_.name), after, last)) return;
    jetstream_->rewind(consumer_.name, after);
    consumer_ = jetstream_->consumer(consumer_.name);
    attach_consumer(stream);
}

// An update of a consumer involves the whole cluster, so it is rare.
std::vector<sdk::commit_mark> jetstream_reader::exchange_marks(std::span<const sdk::commit_mark> changed) {
    sdk::merge_marks(unstored_marks_, changed);
    if (marks_stored_.is_due(std::chrono::minutes(1))) store_marks();
    if (consumer_.marks.empty()) return {};
    return sdk::carried_marks(std::exchange(consumer_.marks, {}));
}

void jetstream_reader::store_marks() {
    constexpr std::size_t max_bytes = 3000;  // a description has at most 4096
    if (unstored_marks_.empty()) return;
    const std::string stored = jetstream_->consumer(consumer_.name).marks;
    const bool is_allowed = jetstream_->store_marks(consumer_.name, sdk::with_carried_marks(stored, unstored_marks_, max_bytes));
    if (!is_allowed && !std::exchange(has_reported_unstored_marks_, true))
        host_.info("only this host's state directory records the output's commits, because the user may not update the consumer \"",
                   consumer_.name, '"');
    unstored_marks_.clear();
}

void jetstream_reader::log_start(bool is_stream_replaced) {
    const bool is_reconnect = std::exchange(has_logged_start_, true);
    const std::string setting = start_setting(config_);
    if (!config_.resume) {
        host_.info("starts ", start_description(config_), ", and saves no position");
    } else if (consumer_.is_new) {
        const std::string start = is_stream_replaced ? "at the oldest message" : start_description(config_);
        host_.info("starts ", start, ", because the consumer \"", consumer_.name, "\" is new");
    } else if (!is_reconnect) {
        const std::int64_t sequence = consumer_.ack_pending == 0 ? consumer_.delivered_sequence : consumer_.acknowledged_sequence;
        host_.info("continues after sequence ", sequence, ", the saved position of the consumer \"", consumer_.name, '"',
                   setting.empty() ? "" : "; " + setting + " applies only to a new consumer");
    }
}

void jetstream_reader::start_planner() {
    planner_ = pull_planner(budget_, consumer_);
    planner_.note_round_trip(connection_->last_round_trip());
    connection_->round_trip();
    planner_.note_round_trip(connection_->last_round_trip());
}

void jetstream_reader::report_limits(const std::optional<stream_info>& stream) {
    const std::string name = sdk::join("the consumer \"", consumer_.name, '"');
    if (stream && stream->is_in_memory) guarantee_.weakened(sdk::join("the stream \"", *config_.stream, "\" is stored in memory"));
    if (consumer_.max_deliver > 0) guarantee_.weakened(sdk::join(name, " gives a message up after ", consumer_.max_deliver, " deliveries"));
    if (consumer_.has_backoff) host_.warn(name + ": its backoff overrides ack_wait; deadlines are extended in time");
    if (consumer_.is_paused) host_.warn(name + " is paused, and delivers nothing until it is resumed on the server");
    if (stream) limits_.report(config_, *stream);
}

unsettled_messages jetstream_reader::unsettled(bool includes_held) const {
    const std::int64_t held = includes_held ? std::ssize(held_) : 0;
    if (held == 0 && backlog_.empty()) return {};
    const char* const oldest = held != 0 ? held_.front().c_str() : natsMsg_GetReply(backlog_.front().get());
    return {held + std::ssize(backlog_), static_cast<std::int64_t>(delivery_of(oldest).sequence)};
}

// A slow response or an election is no reason to give up the messages in flight. A lasting fault also fails the next pull.
void jetstream_reader::check_for_gaps() try {
    const consumer_info info = gaps_.check(*jetstream_, unsettled(true));
    const bool has_waiting_competitor = planner_.pulls().empty() && info.open_pulls != 0;
    if (has_waiting_competitor) release_excess();
} catch (const sdk::failure& failed) {
    if (failed.answer != sdk::status::disconnected || jetstream_->has_denied("STREAM.INFO")) throw;
    connection_->check();
}

void jetstream_reader::verify_stamps() {
    const consumer_info info = jetstream_->consumer(consumer_.name);
    collect_pulled();
    stamper_->verify(info, jetstream_->stream());
}

// A paused or stalled route keeps one batch. A release counts as a delivery, so no message is released twice, and none under a limit.
void jetstream_reader::release_excess() {
    constexpr std::chrono::seconds patience{2};
    if (requires_order_ || consumer_.max_deliver > 0 || broker::clock::now() - taken_at_ < patience) return;
    for (message& fetched : std::exchange(backlog_, {})) {
        const char* const ack_subject = natsMsg_GetReply(fetched.get());
        if (backlog_.size() < batch_size_ || delivery_of(ack_subject).count > 1) {
            backlog_.push_back(std::move(fetched));
            continue;
        }
        gaps_.note_acknowledgements();
        connection_->publish(ack_subject, "-NAK");
        if (stamper_) stamper_->note_release(delivery_of(ack_subject), false);
        backlog_bytes_ -= size_of(fetched);
    }
}

void jetstream_reader::warn_of_last_deliveries() {
    if (consumer_.max_deliver <= 0) return;
    const auto is_last = [this](std::string_view ack_subject) { return delivery_of(ack_subject).count >= consumer_.max_deliver; };
    const auto ack_subject_of = [](const message& fetched) { return natsMsg_GetReply(fetched.get()); };
    const auto count = std::ranges::count_if(held_, is_last) + std::ranges::count_if(backlog_, is_last, ack_subject_of);
    if (count == 0) return;
    host_.warning(count, " unacknowledged messages have reached the max_deliver of the consumer \"", consumer_.name,
                  "\" and will not be redelivered: raise or remove that limit");
}

// NATS 2.9 repeats a message if it has one to redeliver and finds only a pull whose inbox is gone. So the inbox stays until the pull
// has ended, or until it is registered and every unacknowledged message is ours.
void jetstream_reader::finish_pull() {
    collect_pulled();
    if (!planner_.pulls().empty()) jetstream_->await_pulls(consumer_.name);
    const auto deadline = std::max(broker::clock::now() + pull_time, planner_.last_deadline()) + pull_time;
    for (; !planner_.pulls().empty() && broker::clock::now() < deadline; collect_pulled()) {
        if (jetstream_->consumer(consumer_.name).ack_pending <= std::ssize(held_) + std::ssize(backlog_)) return;
        pollfd rung = connection_->watched();
        ::poll(&rung, 1, 10);
    }
}

// What was read ahead goes back now, so that the next consumer need not wait for its deadline.
void jetstream_reader::return_read_ahead() {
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

void jetstream_reader::finish() {
    const bool is_attached = !inbox_.empty();
    // Unless the route stops, it still delivers the messages that it has taken.
    if (is_attached) gaps_.detach(unsettled(owner_.is_stopping()));
    if (!jetstream_ || !owner_.is_stopping()) return;
    if (config_.browse) {
        if (is_attached && !jetstream_->delete_consumer(consumer_.name))
            host_.warning("the temporary consumer stays until the server removes it, within five minutes: ", jetstream_->refusal());
        return;
    }
    // For five minutes, the temporary consumer would keep the route's own off a work queue. The check needs no permission to delete it.
    if (is_connect_check_ && !config_.resume && is_attached && jetstream_->delete_consumer(consumer_.name)) return;
    return_read_ahead();
    connection_->round_trip();
    store_marks();
}

void jetstream_reader::forget_connection() noexcept {
    returned_.clear();
    deferred_.clear();
    has_unconfirmed_replies_ = false;
    held_.clear();
    planner_ = {};
    backlog_bytes_ = 0;
    inbox_.clear();
    recovery_.reset();
    jetstream_.reset();
}

void jetstream_reader::serve() {
    if (held_.empty() && backlog_.empty()) extended_.restart();
    collect_pulled();
    collect_reply_statuses();
    connection_->check();
    if (owner_.is_asked() && backlog_.empty()) end_overdue_pulls();
    if (extended_.is_due(consumer_.ack_wait / 3)) tell_of_all_held("+WPI");
    if (gaps_.is_due(owner_.is_asked() && held_.empty())) check_for_gaps();
}

// The end of each pull also wakes the thread, which is often enough for the gap monitor.
broker::clock::time_point jetstream_reader::next_idle_turn() noexcept {
    const broker::clock::time_point deadline = reader::next_idle_turn();
    const bool has_timed_work = planner_.pulls().empty() || !held_.empty() || !gaps_.is_up_to_date();
    return has_timed_work ? broker::clock::time_point{} : deadline;
}

bool jetstream_reader::admits(const char* ack_subject) {
    const delivery delivered = delivery_of(ack_subject);
    gaps_.note_delivery(delivered);
    is_redelivering_ = delivered.count > 1;
    if (!recovery_ || recovery_->admits(delivered)) return true;
    // If the original is settled, the server may have lost its acknowledgement.
    const unsettled_messages in_flight = unsettled(true);
    if (in_flight.count == 0 || std::cmp_less(delivered.sequence, in_flight.first_sequence)) connection_->publish(ack_subject, "+ACK");
    return false;
}

void jetstream_reader::collect_pulled() {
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
        planner_.note_message();
        if (!owner_.is_stopping() && !admits(ack_subject)) continue;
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
    was_pull_refused_ = false;
    arrived_at_ = broker::clock::now();
    backlog_bytes_ += bytes;
    planner_.note_arrival(count, bytes);
}

void jetstream_reader::take_status(const message& received) {
    const std::string_view subject = natsMsg_GetSubject(received.get());
    const std::uint64_t id = broker::number_in<std::uint64_t>(subject.substr(subject.rfind('.') + 1)).value_or(0);
    const std::string_view status = header_of(received, "Status");
    const std::string_view text = header_of(received, "Description");
    const bool is_full = text.ends_with("Exceeds MaxBytes");
    planner_.note_end(id, broker::number_in<std::int64_t>(header_of(received, "Nats-Pending-Messages")));
    if (is_full && !planner_.note_full(id))
        throw sdk::disconnected("consumer \"", consumer_.name, "\": the next message is larger than its max_bytes: raise that limit");
    if (is_full && recovery_) recovery_->note_full_pull();
    const bool is_end_of_pull = status == "408" || status == "404" || is_full || text == "Batch Completed";
    if (is_end_of_pull) {
        was_pull_refused_ = false;
        return;
    }
    // The first refusal can follow a change of the consumer, which the next connection reads.
    const bool is_lasting = status == "400" && std::exchange(was_pull_refused_, true);
    throw sdk::failure(is_lasting ? sdk::status::bad_config : sdk::status::disconnected,
                       sdk::join("consumer \"", consumer_.name, "\": ", status, ' ', text));
}

// A pull outlives a connection that has gone silent, and the messages that it takes come again only after later ones. And while another
// reader holds messages, a stop waits for the end of the pull.
bool jetstream_reader::may_pull_long() const {
    if (requires_order_ || stamper_ || consumer_.max_deliver > 0) return false;
    return held_.empty() && gaps_.is_consumer_empty() && broker::clock::now() - arrived_at_ >= pull_time;
}

std::string jetstream_reader::body_of(const pull_request& request) const {
    std::string body =
        sdk::join(R"({"batch":)", request.messages, R"(,"max_bytes":)", request.max_bytes, R"(,"expires":)", request.duration.count());
    if (!consumer_.priority_group.empty()) {
        body += R"(,"group":)";
        sdk::append_json_text(body, consumer_.priority_group);
    }
    return body + '}';
}

void jetstream_reader::pull() {
    if (recovery_ && !recovery_->may_pull(*jetstream_)) return;
    const pull_demand demand{.batch_size = static_cast<std::int64_t>(batch_size_),
                             .held = std::ssize(held_),
                             .backlog = std::ssize(backlog_),
                             .backlog_bytes = backlog_bytes_,
                             .max_payload = natsConnection_GetMaxPayload(connection_->get()),
                             .expects_redeliveries = is_redelivering_ || (recovery_ && recovery_->expects_redeliveries()),
                             .tolerates_full_pull = !recovery_ || recovery_->tolerates_full_pull(),
                             .is_idle = may_pull_long()};
    for (const pull_request& request : planner_.plan(demand, broker::clock::now())) {
        const std::string subject = config_.api_subject(sdk::join("CONSUMER.MSG.NEXT.", *config_.stream, '.', consumer_.name));
        connection_->publish(subject.c_str(), body_of(request), sdk::join(inbox_, request.id).c_str());
    }
    if (connection_->is_driven()) connection_->write_now();
    if (planner_.pulls().empty()) return;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(planner_.pulls().deadline() - broker::clock::now());
    owner_.hurry(std::max(left, std::chrono::milliseconds(0)));
}

// A pull can end without a status: the consumer may be gone, and NATS before 2.9.16 sends none if a message arrives as the pull expires.
void jetstream_reader::end_overdue_pulls() {
    if (planner_.pulls().empty()) return;
    const auto now = broker::clock::now();
    if (now < planner_.pulls().deadline()) return;
    jetstream_->consumer(consumer_.name);  // the answer follows everything that the pull has brought
    collect_pulled();
    planner_.forget_overdue(now);
}

// A sequence is used again in a restored or recreated stream. With the id of the earlier message, an idempotent output would discard
// the new one.
sdk::message_id jetstream_reader::id_of(const delivery& delivered) const {
    if (ids_ && !gaps_.has_reused_sequence(delivered)) return ids_->at(delivered.sequence);
    return broker::position_ids(sdk::join(*config_.stream, '/', delivered.stored_ns)).at(delivered.sequence);
}

void jetstream_reader::add_message(sdk::batch& to, message received) {
    const delivery delivered = delivery_of(natsMsg_GetReply(received.get()));
    const sdk::time_point stored_at = sdk::time_point::from_ns(delivered.stored_ns);
    read_head(received, [&] { return delivered.sequence != 0 ? std::optional(id_of(delivered)) : std::nullopt; });
    add_origin(received);
    if (config_.source_metadata) {
        arrival_.number("mqb.src.nats_stream_sequence", static_cast<std::int64_t>(delivered.sequence));
        arrival_.time("mqb.src.nats_timestamp", stored_at);
    }
    if (!arrival_.metadata().get(broker::keys::timestamp)) arrival_.time(broker::keys::timestamp, stored_at);
    const sdk::added_message added = add_arrival(to, received, delivered.sequence).delivery_count(delivered.count);
    if (stamper_) stamper_->stamp(delivered, added);
}

void jetstream_reader::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    for (const receipt& one : std::exchange(returned_, {})) acknowledge(one, "-NAK");
    if (stamper_ && !backlog_.empty() && stamper_->is_due()) verify_stamps();
    if (awaits_ack_subject_ && !backlog_.empty()) try_first_acknowledgement();
    while (!backlog_.empty() && to.takes(call, payload_of(backlog_.front()).size())) {
        const receipt held = held_.emplace(held_.end(), natsMsg_GetReply(backlog_.front().get()));
        message received = std::move(backlog_.front());
        backlog_.pop_front();
        backlog_bytes_ -= size_of(received);
        if (is_only_marker(received)) {
            count_markers(1);
            acknowledge(held, "+ACK");
            continue;
        }
        receipts.push_back(held);
        add_message(to, std::move(received));
    }
    if (to.size() != 0) quiet_.restart();
    taken_at_ = broker::clock::now();
    batch_size_ = call.max_messages();
    planner_.note_taken(to.size(), taken_at_);
    pull();
}

// What an input that has died has left unacknowledged is waited for.
bool jetstream_reader::is_drained() {
    if (!quiet_.is_due(owner_.tick / 2)) return false;
    const consumer_info now = gaps_.check(*jetstream_, unsettled(true));
    if (gaps_.has_skips()) check_for_gaps();
    return now.pending == 0 && now.ack_pending <= std::ssize(held_);
}

void jetstream_reader::acknowledge(const receipt& of, std::string_view word) {
    if (has_unconfirmed_replies_) return (void)deferred_.emplace_back(of, word);
    if (recovery_ && word.starts_with("-NAK")) recovery_->note_returned();
    gaps_.note_acknowledgements();
    connection_->publish(of->c_str(), word);
    if (stamper_) stamper_->note_release(delivery_of(*of), !word.starts_with("-NAK"));
    held_.erase(of);
}

// A recovery and a long acknowledgement subject cost a round trip, and the gap monitor writes a file. The stamper does both.
bool jetstream_reader::can_run_inline() noexcept {
    const bool is_recovering = recovery_ && !recovery_->is_ready();
    return connection_->is_driven() && !is_recovering && !awaits_ack_subject_ && !stamper_ && !gaps_.saves_at_acknowledgement();
}

void jetstream_reader::flush() {
    if (connection_->is_driven()) connection_->write_now();
    if (!std::exchange(has_unconfirmed_replies_, false)) return;
    connection_->round_trip();
    for (const auto& [of, word] : std::exchange(deferred_, {})) acknowledge(of, word);
}

void jetstream_reader::tell_of_all_held(std::string_view word) {
    for (const std::string& subject : held_) connection_->publish(subject.c_str(), word);
    for (const message& one : backlog_) connection_->publish(natsMsg_GetReply(one.get()), word);
}

void jetstream_reader::record(const receipt& of, const sdk::settle_entry& entry) {
    if (entry.disposition() == MQB_NACK)
        acknowledge(of, entry.delay_ns() ? sdk::join(R"(-NAK {"delay":)", entry.delay_ns(), '}') : "-NAK");
    else
        acknowledge(of, entry.disposition() == MQB_REJECT ? "+TERM" : "+ACK");
}

void jetstream_reader::reply(sdk::message_view request, sdk::message_view response) {
    reader::reply(request, response);
    has_unconfirmed_replies_ = true;
}

std::optional<std::uint64_t> jetstream_reader::lag() {
    const consumer_info info = jetstream_->consumer(consumer_.name);
    collect_pulled();  // the server no longer counts what it has sent before its answer
    return static_cast<std::uint64_t>(info.pending) + backlog_.size();
}

}  // namespace mqb::nats
