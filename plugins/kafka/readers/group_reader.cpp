// consumer_group: what a consumer says to its group: commits, rebalances, leaving.
#include "../consumer.hpp"

#include "../admin.hpp"
#include "../permissions.hpp"

#include <bit>

namespace mqb::kafka {

namespace {

constexpr std::chrono::milliseconds overlap_period{4};  // a near coordinator answers sooner
constexpr std::chrono::seconds revocation_time{5};      // for what is in flight, while the whole group waits
constexpr int parting_ms = 2000;                        // for each step of giving partitions up
// After a commit or a check, a topic is assumed not to be deleted, recreated and refilled within this time.
constexpr std::chrono::milliseconds offset_trust_period{250};

}  // namespace

void consumer::serve() {
    bell_->reset();
    if (has_lost_offsets_) require_same_topics();
    if (std::exchange(has_reply_error_, false)) replies_->require_current_credentials();
    // The offsets are read only after the transaction of a predecessor has ended.
    const bool is_ready = !transaction_ || !is_asked() || transaction_->start();
    if (!is_ready) hurry(std::chrono::milliseconds(10));
    if (mirror_)
        follow_mirrored_topics();
    else if (selection_)
        follow_partitions();
    else if (is_ready && is_asked() && !has_joined_)
        join(topics_);
    while (event one = client_->next_event())
        if (rd_kafka_event_type(one.get()) == RD_KAFKA_EVENT_REBALANCE) rebalance(std::move(one));
    if (membership_) watch_membership();
    detect_quiet();
    if (transaction_) return serve_transaction();
    if (client_->take_throttle()) note_throttle();
    if (revocation_ && revoked_.is_due(revocation_time)) end_revocation();
    await_commits(0);
    await_replies(0);
    if (!commit_window_.is_empty()) return overlap_commit();
    // Early enough not to pause reading, but not in a loop while commits fail.
    const bool is_urgent = 2 * (settled_count_ - committing_count_) >= config_.max_uncommitted;
    if (is_urgent || next_commit_ || commit_pace_.is_due(broker::clock::now(), commit_purpose())) start_commit();
}

commit_pace::purpose consumer::commit_purpose() const {
    if (commit_window_.has_failed()) return commit_pace::purpose::retry;
    if (std::ranges::any_of(partitions_.all(), &partition::has_unsaved_start)) return commit_pace::purpose::start;
    return commit_pace::purpose::progress;
}

void consumer::note_throttle() {
    commit_pace_.note_throttle(broker::clock::now());
    if (!config_.group || std::exchange(has_reported_throttle_, true)) return;
    host().info("the brokers throttle this input; while they do, it commits its offsets at most once a second");
}

// Records, rebalances and the answers to commits ring the doorbell. A member must also poll within max.poll.interval.ms.
broker::clock::time_point consumer::next_idle_turn() noexcept {
    if (!is_quiet_ || transaction_ || client_->is_doubted() || value_of(config_.consumer_options, "max.poll.interval.ms")) return {};
    const bool needs_commit = config_.group && partitions_.uncommitted();
    if (needs_commit || has_lost_offsets_ || has_reply_error_ || marks_.awaits_check()) return {};
    const broker::clock::time_point next_poll = broker::clock::now() + std::chrono::seconds(10);
    return selection_ ? std::min(next_poll, next_lookup_) : next_poll;
}

// A route that has nothing left to do commits at once, so the interval adds no latency at low load.
void consumer::serve_transaction() {
    const bool is_idle = !transaction_->has_batches() && fetched_.empty() && rd_kafka_queue_length(records_.get()) == 0;
    if (!transaction_->has_batches() && !transaction_->is_committed(partitions_)) require_same_topics();
    if (transaction_->advance(partitions_, is_idle || revocation_)) note_commit(broker::clock::now());
    if (transaction_->can_proceed()) hurry();
    if (revocation_ && transaction_->is_committed(partitions_)) end_revocation();
}

// Commits at a clean stop, and aborts after a failure.
void consumer::finish_transaction() {
    if (is_stopping()) transaction_->mute();
    try {
        const auto is_open = [this] { return !why_closed() && !transaction_->is_committed(partitions_); };
        for (broker::pace waited; is_open(); std::this_thread::sleep_for(std::chrono::milliseconds(1))) {
            if (waited.is_due(std::chrono::milliseconds(parting_ms))) throw sdk::disconnected("the brokers did not answer");
            if (transaction_->advance(partitions_, true)) note_commit(broker::clock::now());
        }
    } catch (const std::exception& failed) {
        host().warning("the last transaction may not be committed, in which case its records are redelivered: ", failed.what());
    }
    transaction_->close();
    partitions_.clear();
}

// With the first receive: `check --connect` is no rebalance for a group that is at work.
void consumer::join(const std::vector<std::string>& topics) {
    const partition_list wanted(rd_kafka_topic_partition_list_new(1));
    for (const std::string& topic : topics)
        rd_kafka_topic_partition_list_add(wanted.get(), subscription_of(config_, topic).c_str(), RD_KAFKA_PARTITION_UA);
    if (const auto error = rd_kafka_subscribe(client_->get(), wanted.get()))
        throw sdk::bad_config("topic: a name is listed twice, or a pattern is invalid: ", rd_kafka_err2str(error));
    // With the classic protocol, librdkafka joins only when a topic matches.
    if (!has_joined_ && (!has_no_topic_ || uses_consumer_protocol(config_))) membership_.emplace(config_);
    has_joined_ = true;
}

void consumer::watch_membership() {
    if (!membership_->check(*client_, was_assigned_)) return;
    membership_.reset();
    if (!was_assigned_ && uses_consumer_protocol(config_)) assigned_at_ = broker::clock::now();  // an empty share has no event there
}

void consumer::follow_mirrored_topics() {
    if ((!has_joined_ && !is_asked()) || revocation_) return;
    const std::vector<std::string> topics = mirror_->changed_topics(*client_);
    mirror_->apply_start(*client_, gaps_);
    if (!topics.empty()) join(topics);
}

// Without joining: asks for the offsets of the group, and fetches at the end of each topic.
void consumer::try_permissions() {
    for (const std::string& topic : topics_to_read()) try_fetching(topic);
    if (config_.group) require_group_permission(*client_, *config_.group, config_.connect_timeout_ms / 2);
    if (config_.group) require_consumer_group(*client_, *config_.group);
    while (client_->next_event()) {}
}

void consumer::try_fetching(const std::string& topic) {
    const partition_list first(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(first.get(), topic.c_str(), 0);
    if (config_.group) {
        const rd_kafka_resp_err_t error = rd_kafka_committed(client_->get(), first.get(), config_.connect_timeout_ms / 2);
        while (client_->next_event()) {}  // a coordinator that is not told is a timeout here, and its reason an event
        if (error == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED) throw sdk::bad_config(group_denial(*config_.group));
    }
    first->elems->offset = RD_KAFKA_OFFSET_END;
    partitions_.add(*client_, *first, records_.get());
    if (selection_)
        start_fetching(*first);
    else
        require(rd_kafka_incremental_assign(client_->get(), first.get()));
    if (auto* const record = rd_kafka_consume_queue(records_.get(), config_.connect_timeout_ms)) fetched_.emplace_back(record);
    if (selection_)
        stop_fetching();
    else
        require(rd_kafka_incremental_unassign(client_->get(), first.get()));
    const bool is_denied = !fetched_.empty() && fetched_.back()->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
    fetched_.clear();
    partitions_.clear();
    if (is_denied) throw sdk::bad_config(topic_denial(topic_operation::read, topic));
}

// Sets the offsets at which new partitions start. They must be in partitions_.
void consumer::prepare(rd_kafka_topic_partition_list_t& assigned) {
    if (stamper_) stamper_->assign(*client_, assigned);
    if (replaced_) replaced_->assign(*client_, assigned);
    if (assigned.cnt != 0) position(assigned);
    if (assigned.cnt != 0 && !config_.group) log_start(0, assigned.cnt);
    rewinds_.apply(*client_, assigned, partitions_);
}

void consumer::rebalance(event change) {
    note_activity();
    if (revocation_ && transaction_) {
        apply(std::exchange(revocation_, std::move(change)).get());
        throw sdk::disconnected("the transaction is aborted: the group changed during a rebalance");
    }
    if (revocation_) end_revocation();
    rd_kafka_topic_partition_list_t& list = *rd_kafka_event_topic_partition_list(change.get());
    if (rd_kafka_event_error(change.get()) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
        const bool had_partitions = !partitions_.is_empty();
        partitions_.add(*client_, list, records_.get());
        try {
            prepare(list);
        } catch (const sdk::failure&) {
            apply(change.get());  // nothing of it is read, but leaving the group would wait for it
            throw;
        }
        apply(change.get());
        if (transaction_) transaction_->check_member(had_partitions);
        assigned_at_ = broker::clock::now();
        if (list.cnt != 0) client_->recovered(), host().info("partitions assigned: ", list.cnt);
        return;
    }
    assigned_at_.reset();
    const std::vector<std::uint64_t> lanes = partitions_.revoke(list);
    if (lanes.empty()) return apply(change.get());
    const bool is_lost = rd_kafka_assignment_lost(client_->get()) != 0;
    host().info("partitions ", is_lost ? "lost: " : "revoked: ", lanes.size());
    revocation_ = std::move(change);
    if (transaction_) return transaction_->check_member(true);  // the lanes stay open until the transaction is committed
    revoked_.restart();
    host().lanes_ending(++token_, lanes, host().now() + (is_lost ? 0 : std::uint64_t{std::chrono::nanoseconds(revocation_time).count()}));
    if (is_lost) end_revocation();
}

// The option `start` applies to the partitions for which the group has no offset.
void consumer::position(rd_kafka_topic_partition_list_t& assigned) {
    partition_list committed;
    try {
        if (config_.group) committed = committed_offsets(*client_, assigned, config_.connect_timeout_ms);
    } catch (const sdk::failure&) {
        if (config_.start || mirror_ || marks_.is_loaded()) throw;
        return;  // librdkafka fetches them itself; only a gap would go unreported
    }
    if (committed) partitions_.set_resumed_at(*committed);
    if (committed) marks_.adopt(*committed, partitions_);
    std::optional<mirror::start_offsets> takeover;
    int resumed = 0;
    for (rd_kafka_topic_partition_t& entry : std::span(assigned.elems, static_cast<std::size_t>(assigned.cnt))) {
        partition& source = *partitions_.named(entry);
        if (gaps_.resumes_at_late_commit(source)) {
            source.resumed_at = -1;
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;
            continue;
        }
        if (source.has_group_offset()) {
            gaps_.note_group_offset(source);
            ++resumed;
            continue;
        }
        if (transaction_) gaps_.warn_of_new_group(source);
        if (committed) gaps_.note_no_group_offset(source);
        if (mirror_ && !takeover) takeover = mirror_->takeover_offsets();
        if (gaps_.was_recreated(source.topic)) {
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;
        } else if (takeover && takeover->contains({source.topic, source.number})) {
            entry.offset = takeover->at({source.topic, source.number});
            source.given = source.settled = entry.offset;
            host().info("topic \"", source.topic, "\", partition ", source.number, ": continuing after MirrorMaker at offset ",
                        entry.offset);
        } else if (config_.start && mirror_) {
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;  // see mirror/first_start.hpp
        } else if (config_.start) {
            set_start(*client_, entry, config_.start_position(), config_.connect_timeout_ms);
            warn_of_late_start(entry);
        } else if (client_->property("auto.offset.reset") == "smallest") {
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;  // librdkafka would ask the group again, and then wait for 100 ms
        }
    }
    offsets_trusted_until_ = broker::clock::now() + offset_trust_period;
    if (committed && !mirror_) log_start(resumed, assigned.cnt);
}

void consumer::log_start(int resumed, int assigned) {
    if (std::exchange(has_logged_start_, true)) return;
    const std::string_view reset = value_of(config_.consumer_options, "auto.offset.reset").value_or("earliest");
    const std::string start = config_.start.value_or(std::string(reset));
    if (!config_.group) return host().info("the input starts at ", start, " and saves no position, because it has no group");
    const std::string group = sdk::join("the group \"", *config_.group, '"');
    if (resumed == 0) return host().info(group, " has no saved position, so the input starts at ", start);
    const std::string others = resumed == assigned ? "" : sdk::join("; ", assigned - resumed, " partitions without one start at ", start);
    host().info(group, " resumes at its saved position", config_.start ? ", which overrides start" : "", others);
}

void consumer::warn_of_late_start(const rd_kafka_topic_partition_t& entry) {
    if (config_.start != "latest" || entry.offset <= 0) return;
    if (!was_assigned_ && std::ranges::none_of(partitions_.all(), &partition::has_group_offset)) return;
    host().warning("topic \"", entry.topic, "\", partition ", entry.partition,
                   " is new to the group, and start: latest skips its records before offset ", entry.offset,
                   "; set start to a time to read new partitions whole");
}

// librdkafka continues at its old offset in a topic that was recreated or restored, and a commit would erase the evidence. So after any
// pause in committing, this checks that the group still has its offsets. False: it has lost some.
bool consumer::verify_group_offsets() {
    if (has_lost_offsets_) return false;
    const bool is_commit_pending = !commit_window_.is_empty() || (transaction_ && transaction_->has_sent_offsets());
    if (is_commit_pending || broker::clock::now() < offsets_trusted_until_) return true;
    const partition_list known = partitions_.with_group_offset();
    if (!known) return true;
    partition_list stored;
    try {
        stored = committed_offsets(*client_, *known, parting_ms);
    } catch (const sdk::failure&) {
        offsets_trusted_until_ = broker::clock::now() + std::chrono::seconds(5);  // reading continues without a coordinator
        return true;
    }
    offsets_trusted_until_ = broker::clock::now() + offset_trust_period;
    for (const auto& entry : std::span(stored->elems, static_cast<std::size_t>(stored->cnt))) {
        const partition& source = *partitions_.named(entry);
        if (entry.offset >= 0 && entry.offset >= source.committed) continue;
        has_lost_offsets_ = true;
        if (entry.offset >= 0) {
            host().warning("topic \"", source.topic, "\", partition ", source.number, ": the group's offset went back from ",
                           source.committed, " to ", entry.offset, "; reading continues there, so records may repeat");
            continue;
        }
        // A restore can look the same, and transactions would not detect the repeats.
        if (!transaction_) gaps_.note_late_commits(*stored, source.topic, partitions_);
        // While closing, the host takes no counts. The next assignment reports the gap then.
        if (!is_stopping() && !why_closed()) gaps_.note_no_group_offset(source);
    }
    return !has_lost_offsets_;
}

void consumer::require_same_topics() {
    if (!verify_group_offsets())
        throw sdk::disconnected("a topic was deleted or the cluster was restored; reconnecting to read what it has now");
}

void consumer::note_commit(broker::clock::time_point started) {
    offsets_trusted_until_ = started + offset_trust_period;
    rewinds_.note_commit(partitions_);
    for (const partition& source : partitions_.all())
        if (source.has_group_offset()) gaps_.note_group_offset(source);
}

void consumer::apply(rd_kafka_event_t* change) {
    rd_kafka_t* const handle = client_->get();
    const auto* list = rd_kafka_event_topic_partition_list(change);
    const bool assigns = rd_kafka_event_error(change) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    was_assigned_ = was_assigned_ || assigns;
    const char* const protocol = rd_kafka_rebalance_protocol(handle);
    if (protocol && protocol == std::string_view("COOPERATIVE"))
        return require(assigns ? rd_kafka_incremental_assign(handle, list) : rd_kafka_incremental_unassign(handle, list));
    if (const auto error = rd_kafka_assign(handle, assigns ? list : nullptr))
        throw sdk::disconnected("rebalance: ", rd_kafka_err2str(error));
}

void consumer::lanes_done(std::uint64_t token) {
    post([this, token] {
        if (revocation_ && token == static_cast<std::uint64_t>(token_)) end_revocation();
    });
}

void consumer::end_revocation() {
    commit_now();
    partitions_.remove_revoked();
    drop_fetched(nullptr);
    if (!is_stopping() && !transaction_) host().lanes_ended(token_);
    apply(std::exchange(revocation_, nullptr).get());
}

void consumer::start_commit() {
    if (!config_.group || rd_kafka_assignment_lost(client_->get())) return;
    if (!next_commit_) next_commit_ = partitions_.uncommitted(), last_reply_of_commit_ = last_reply_, committing_count_ = settled_count_;
    if (!next_commit_) commit_window_.advance_to(settled_count_);
    // No question is committed before its reply has arrived, or has failed for good.
    if (!replies_in_flight_.empty() && *replies_in_flight_.begin() <= last_reply_of_commit_) return;
    if (next_commit_ && !verify_group_offsets()) return;
    commit_started_ = broker::clock::now();
    const partition_list offsets = std::move(next_commit_);
    if (!offsets) return;
    const std::uint64_t number = commit_window_.start(committing_count_, commit_started_);
    if (rd_kafka_commit_queue(client_->get(), offsets.get(), commits_.get(), nullptr, std::bit_cast<void*>(std::uintptr_t{number})))
        commit_window_.finish(number, false);
}

// With one commit at a time, only half of max_uncommitted could be read in each round trip.
void consumer::overlap_commit() {
    const auto now = broker::clock::now();
    if (commit_window::max_commits * (settled_count_ - committing_count_) < max_uncommitted_.size()) return;
    if (!commit_pace_.allows_overlap(now) || !commit_window_.can_overlap(now - offset_trust_period)) return;
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(commit_started_ + overlap_period - now);
    if (wait.count() > 0) return hurry(wait);
    start_commit();
}

void consumer::await_commits(int timeout_ms) {
    const auto deadline = broker::clock::now() + std::chrono::milliseconds(timeout_ms);
    while (!commit_window_.is_empty()) {
        const auto wait = std::chrono::ceil<std::chrono::milliseconds>(deadline - broker::clock::now());
        const event answer(rd_kafka_queue_poll(commits_.get(), std::max(0, static_cast<int>(wait.count()))));
        if (!answer) return;
        finish_commit(answer.get());
    }
}

// What has failed is part of the next one.
void consumer::finish_commit(rd_kafka_event_t* answer) {
    const auto error = rd_kafka_event_error(answer);
    const std::uint64_t earlier_count = commit_window_.committed_count();
    const auto started = commit_window_.finish(reinterpret_cast<std::uintptr_t>(rd_kafka_event_opaque(answer)), !error);
    const auto* const offsets = rd_kafka_event_topic_partition_list(answer);
    if (offsets) marks_.note_commit(*offsets, partitions_);
    if (error == RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE) return;
    if (error == RD_KAFKA_RESP_ERR_THROTTLING_QUOTA_EXCEEDED || error == RD_KAFKA_RESP_ERR_POLICY_VIOLATION) note_throttle();
    if (error == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
        return host().warning("an offset commit failed: ", group_denial(config_.group.value_or("")));
    if (error)
        return host().log(error == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS ? MQB_LOG_DEBUG : MQB_LOG_WARNING,
                          "an offset commit failed: ", rd_kafka_err2str(error));
    if (!started) return;
    if (offsets) partitions_.set_committed(*offsets);
    note_commit(*started);
    const auto now = broker::clock::now();
    commit_round_trip_ = std::min(commit_round_trip_, now - *started);
    constexpr std::uint64_t min_timed_commits = 8;  // the first ones can be slow on a near broker too
    if (++timed_commits_ < min_timed_commits) return;
    max_uncommitted_.note_confirmed(commit_window_.committed_count() - earlier_count, commit_round_trip_, now.time_since_epoch());
}

void consumer::commit_now() {
    if (transaction_) return;
    next_commit_.reset();
    await_commits(parting_ms);
    if (commit_window_.is_empty() && await_replies(parting_ms)) start_commit(), await_commits(parting_ms);
    if (commit_window_.is_empty() && marks_.are_refused()) {  // that commit may have been the first with marks
        start_commit();
        await_commits(parting_ms);
    }
    if (config_.group && !has_lost_offsets_ && partitions_.uncommitted())
        host().warning("the last offsets were not committed: records after the previous commit will be redelivered");
}

bool consumer::await_replies(int timeout_ms) {
    while (replies_) {
        const event reports(rd_kafka_queue_poll(replies_->events(), replies_in_flight_.empty() ? 0 : timeout_ms));
        if (!reports) break;
        if (rd_kafka_event_type(reports.get()) == RD_KAFKA_EVENT_ERROR) has_reply_error_ = true;
        while (const rd_kafka_message_t* one = rd_kafka_event_message_next(reports.get())) {
            replies_in_flight_.erase(reinterpret_cast<std::uint64_t>(one->_private));
            reply_sizes_.remove(one->len);
            if (one->err && !is_stopping()) host().count("replies_dropped", 1);
            if (one->err)
                host().warning("a reply to topic \"", rd_kafka_topic_name(one->rkt), "\" is dropped: ", rd_kafka_err2str(one->err),
                               one->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ? "; the user needs Write on it" : "");
        }
    }
    return replies_in_flight_.empty();
}

// Commits first, so that a clean stop repeats nothing (C006).
void consumer::leave() {
    revocation_ ? end_revocation() : commit_now();
    if (!config_.group) return stop_fetching();
    const auto serve_until = [this](rd_kafka_queue_t* events, const auto& holds) {
        for (broker::pace waited; !holds() && !waited.is_due(std::chrono::milliseconds(parting_ms));)
            if (const event one{rd_kafka_queue_poll(events, 5)}; rd_kafka_event_type(one.get()) == RD_KAFKA_EVENT_REBALANCE)
                apply(one.get());
    };
    serve_until(client_->events(), [this] { return !has_joined_ || was_assigned_; });
    const queue last = client_->new_queue();
    require(rd_kafka_consumer_close_queue(client_->get(), last.get()));
    serve_until(last.get(), [this] { return rd_kafka_consumer_closed(client_->get()); });
}

}  // namespace mqb::kafka
