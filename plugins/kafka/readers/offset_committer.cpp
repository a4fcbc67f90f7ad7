#include "offset_committer.hpp"

#include "../admin.hpp"
#include "../permissions.hpp"

#include <bit>

namespace mqb::kafka {

namespace {

constexpr std::chrono::milliseconds overlap_period{4};  // a near coordinator answers sooner
// After a commit or a check, a topic is assumed not to be deleted, recreated and refilled within this time.
constexpr std::chrono::milliseconds offset_trust_period{250};

}  // namespace

offset_committer::offset_committer(sdk::host_ref host, const reader_parts& parts, offset_marks& marks,
                                   const std::optional<transaction_cycle>& transaction)
    : host_(host), config_(parts.options), thread_(parts.thread), feed_(parts.feed), partitions_(feed_.partitions()), gaps_(feed_.gaps()),
      replies_(parts.replies), marks_(marks), transaction_(transaction) {}

void offset_committer::close() noexcept {
    commits_.reset();
    has_lost_offsets_ = false;
    committing_count_ = 0;
    commit_window_ = {};
    commit_round_trip_ = broker::clock::duration::max();
    timed_commits_ = 0;
    max_uncommitted_ = base::growing_window(config_.max_uncommitted, config_.uncommitted_ceiling.value_or(0));
}

void offset_committer::serve() {
    await_commits(0);
    replies_.await_reports(0);
    if (!commit_window_.is_empty()) return overlap_commit();
    // Early enough not to pause reading, but not in a loop while commits fail.
    const bool is_urgent = 2 * (feed_.settled_count() - committing_count_) >= config_.max_uncommitted;
    if (is_urgent || next_commit_ || commit_pace_.is_due(broker::clock::now(), commit_purpose())) start_commit();
}

commit_pace::purpose offset_committer::commit_purpose() const {
    if (commit_window_.has_failed()) return commit_pace::purpose::retry;
    if (std::ranges::any_of(partitions_.all(), &partition::has_unsaved_start)) return commit_pace::purpose::start;
    return commit_pace::purpose::progress;
}

void offset_committer::note_throttle() {
    commit_pace_.note_throttle(broker::clock::now());
    if (std::exchange(has_reported_throttle_, true)) return;
    host_.info("the brokers throttle this input; while they do, it commits its offsets at most once a second");
}

void offset_committer::trust() noexcept { offsets_trusted_until_ = broker::clock::now() + offset_trust_period; }

// librdkafka continues at its old offset in a topic that was recreated or restored, and a commit would erase the evidence. So after any
// pause in committing, this checks that the group still has its offsets. False: it has lost some.
bool offset_committer::verify_group_offsets() {
    if (has_lost_offsets_) return false;
    const bool is_commit_pending = !commit_window_.is_empty() || (transaction_ && transaction_->has_sent_offsets());
    if (is_commit_pending || broker::clock::now() < offsets_trusted_until_) return true;
    const partition_list known = partitions_.with_group_offset();
    if (!known) return true;
    partition_list stored;
    try {
        stored = committed_offsets(feed_.connection(), *known, parting_ms);
    } catch (const sdk::failure&) {
        offsets_trusted_until_ = broker::clock::now() + std::chrono::seconds(5);  // reading continues without a coordinator
        return true;
    }
    trust();
    for (const auto& entry : std::span(stored->elems, static_cast<std::size_t>(stored->cnt))) {
        const partition& source = *partitions_.named(entry);
        if (entry.offset >= 0 && entry.offset >= source.committed) continue;
        has_lost_offsets_ = true;
        if (entry.offset >= 0) {
            host_.warning("topic \"", source.topic, "\", partition ", source.number, ": the group's offset went back from ",
                          source.committed, " to ", entry.offset, "; reading continues there, so records may repeat");
            continue;
        }
        // A restore can look the same, and transactions would not detect the repeats.
        if (!transaction_) gaps_.note_late_commits(*stored, source.topic, partitions_);
        // While closing, the host takes no counts. The next assignment reports the gap then.
        if (!thread_.is_stopping() && !thread_.is_closed()) gaps_.note_no_group_offset(source);
    }
    return !has_lost_offsets_;
}

void offset_committer::require_same_topics() {
    if (!verify_group_offsets())
        throw sdk::disconnected("a topic was deleted or the cluster was restored; reconnecting to read what it has now");
}

void offset_committer::note_commit(broker::clock::time_point started) {
    offsets_trusted_until_ = started + offset_trust_period;
    feed_.rewinds().note_commit(partitions_);
    for (const partition& source : partitions_.all())
        if (source.has_group_offset()) gaps_.note_group_offset(source);
}

void offset_committer::start_commit() {
    if (rd_kafka_assignment_lost(feed_.connection().get())) return;
    if (!next_commit_)
        next_commit_ = partitions_.uncommitted(), last_reply_of_commit_ = replies_.last_number(), committing_count_ = feed_.settled_count();
    if (!next_commit_) commit_window_.advance_to(feed_.settled_count());
    // No question is committed before its reply has arrived, or has failed for good.
    if (replies_.has_in_flight_up_to(last_reply_of_commit_)) return;
    if (next_commit_ && !verify_group_offsets()) return;
    commit_started_ = broker::clock::now();
    const partition_list offsets = std::move(next_commit_);
    if (!offsets) return;
    const std::uint64_t number = commit_window_.start(committing_count_, commit_started_);
    if (rd_kafka_commit_queue(feed_.connection().get(), offsets.get(), commits_.get(), nullptr,
                              std::bit_cast<void*>(std::uintptr_t{number})))
        commit_window_.finish(number, false);
}

// With one commit at a time, only half of max_uncommitted could be read in each round trip.
void offset_committer::overlap_commit() {
    const auto now = broker::clock::now();
    if (commit_window::max_commits * (feed_.settled_count() - committing_count_) < max_uncommitted_.size()) return;
    if (!commit_pace_.allows_overlap(now) || !commit_window_.can_overlap(now - offset_trust_period)) return;
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(commit_started_ + overlap_period - now);
    if (wait.count() > 0) return thread_.hurry(wait);
    start_commit();
}

void offset_committer::await_commits(int timeout_ms) {
    const auto deadline = broker::clock::now() + std::chrono::milliseconds(timeout_ms);
    while (!commit_window_.is_empty()) {
        const auto wait = std::chrono::ceil<std::chrono::milliseconds>(deadline - broker::clock::now());
        const event answer(rd_kafka_queue_poll(commits_.get(), std::max(0, static_cast<int>(wait.count()))));
        if (!answer) return;
        finish_commit(answer.get());
    }
}

// What has failed is part of the next one.
void offset_committer::finish_commit(rd_kafka_event_t* answer) {
    const auto error = rd_kafka_event_error(answer);
    const std::uint64_t earlier_count = commit_window_.committed_count();
    const auto started = commit_window_.finish(reinterpret_cast<std::uintptr_t>(rd_kafka_event_opaque(answer)), !error);
    const auto* const offsets = rd_kafka_event_topic_partition_list(answer);
    if (offsets) marks_.note_commit(*offsets, partitions_);
    if (error == RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE) return;
    if (error == RD_KAFKA_RESP_ERR_THROTTLING_QUOTA_EXCEEDED || error == RD_KAFKA_RESP_ERR_POLICY_VIOLATION) note_throttle();
    if (error == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
        return host_.warning("an offset commit failed: ", group_denial(config_.group.value_or("")));
    if (error)
        return host_.log(error == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS ? MQB_LOG_DEBUG : MQB_LOG_WARNING,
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

void offset_committer::commit_now() {
    if (transaction_) return;
    next_commit_.reset();
    await_commits(parting_ms);
    if (commit_window_.is_empty() && replies_.await_reports(parting_ms)) start_commit(), await_commits(parting_ms);
    if (commit_window_.is_empty() && marks_.are_refused()) {  // that commit may have been the first with marks
        start_commit();
        await_commits(parting_ms);
    }
    if (!has_lost_offsets_ && partitions_.uncommitted())
        host_.warning("the last offsets were not committed: records after the previous commit will be redelivered");
}

}  // namespace mqb::kafka
