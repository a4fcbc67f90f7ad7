#include "group_reader.hpp"

#include "../admin.hpp"
#include "../permissions.hpp"

namespace mqb::kafka {

namespace {

constexpr std::chrono::seconds revocation_time{5};  // for what is in flight, while the whole group waits

}  // namespace

group_reader::group_reader(const sdk::context& context, const reader_parts& parts)
    : host_(context.host()), config_(parts.options), topics_(parts.topics), thread_(parts.thread), feed_(parts.feed),
      partitions_(feed_.partitions()), gaps_(feed_.gaps()), replies_(parts.replies), offsets_(host_, parts, marks_, transaction_) {
    if (config_.mirror) mirror_.emplace(context, config_);
    if (context.transaction() != 0) transaction_.emplace(context, config_);
}

void group_reader::open() {
    offsets_.open();
    if (mirror_) mirror_->open(feed_.connection());
    require_group_protocol(feed_.connection(), config_);
}

void group_reader::finish_opening(const broker::doorbell& bell) {
    if (transaction_) transaction_->open(feed_.connection(), bell);
}

void group_reader::serve() {
    if (offsets_.are_lost()) offsets_.require_same_topics();
    replies_.check_credentials();
    // The offsets are read only after the transaction of a predecessor has ended.
    const bool is_ready = !transaction_ || !thread_.is_asked() || transaction_->start();
    if (!is_ready) thread_.hurry(std::chrono::milliseconds(10));
    if (mirror_)
        follow_mirrored_topics();
    else if (is_ready && thread_.is_asked() && !has_joined_)
        join(topics_);
    while (event one = feed_.connection().next_event())
        if (rd_kafka_event_type(one.get()) == RD_KAFKA_EVENT_REBALANCE) rebalance(std::move(one));
    if (membership_) watch_membership();
    feed_.detect_quiet();
    if (transaction_) return serve_transaction();
    if (feed_.connection().take_throttle()) offsets_.note_throttle();
    if (revocation_ && revoked_.is_due(revocation_time)) end_revocation();
    offsets_.serve();
}

broker::clock::time_point group_reader::next_idle_turn(broker::clock::time_point latest) const noexcept {
    if (transaction_ || partitions_.uncommitted() || offsets_.are_lost() || marks_.awaits_check()) return {};
    return latest;
}

bool group_reader::admits_records() const noexcept {
    if (transaction_ ? !transaction_->admits_records() : offsets_.is_at_commit_limit()) return false;
    return !marks_.awaits_check();
}

std::vector<sdk::commit_mark> group_reader::exchange_marks(std::span<const sdk::commit_mark> changed) {
    if (!marks_.is_loaded()) marks_.load(feed_.connection(), topics_, config_.connect_timeout_ms);
    return marks_.exchange(changed, partitions_);
}

// A route that has nothing left to do commits at once, so the interval adds no latency at low load.
void group_reader::serve_transaction() {
    const bool is_idle = !transaction_->has_batches() && !feed_.has_waiting_records();
    if (!transaction_->has_batches() && !transaction_->is_committed(partitions_)) offsets_.require_same_topics();
    if (transaction_->advance(partitions_, is_idle || revocation_)) offsets_.note_commit(broker::clock::now());
    if (transaction_->can_proceed()) thread_.hurry({});
    if (revocation_ && transaction_->is_committed(partitions_)) end_revocation();
}

// Commits at a clean stop, and aborts after a failure.
void group_reader::finish_transaction() {
    if (thread_.is_stopping()) transaction_->mute();
    try {
        const auto is_open = [this] { return !thread_.is_closed() && !transaction_->is_committed(partitions_); };
        for (broker::pace waited; is_open(); std::this_thread::sleep_for(std::chrono::milliseconds(1))) {
            if (waited.is_due(std::chrono::milliseconds(parting_ms))) throw sdk::disconnected("the brokers did not answer");
            if (transaction_->advance(partitions_, true)) offsets_.note_commit(broker::clock::now());
        }
    } catch (const std::exception& failed) {
        host_.warning("the last transaction may not be committed, in which case its records are redelivered: ", failed.what());
    }
    transaction_->close();
    partitions_.clear();
}

// With the first receive: `check --connect` is no rebalance for a group that is at work.
void group_reader::join(const std::vector<std::string>& topics) {
    const partition_list wanted(rd_kafka_topic_partition_list_new(1));
    for (const std::string& topic : topics)
        rd_kafka_topic_partition_list_add(wanted.get(), subscription_of(config_, topic).c_str(), RD_KAFKA_PARTITION_UA);
    if (const auto error = rd_kafka_subscribe(feed_.connection().get(), wanted.get()))
        throw sdk::bad_config("topic: a name is listed twice, or a pattern is invalid: ", rd_kafka_err2str(error));
    // With the classic protocol, librdkafka joins only when a topic matches.
    if (!has_joined_ && (!has_no_topic_ || uses_consumer_protocol(config_))) membership_.emplace(config_);
    has_joined_ = true;
}

void group_reader::watch_membership() {
    if (!membership_->check(feed_.connection(), was_assigned_)) return;
    membership_.reset();
    if (!was_assigned_ && uses_consumer_protocol(config_)) feed_.note_assigned();  // an empty share has no event there
}

void group_reader::follow_mirrored_topics() {
    if ((!has_joined_ && !thread_.is_asked()) || revocation_) return;
    const std::vector<std::string> topics = mirror_->changed_topics(feed_.connection());
    mirror_->apply_start(feed_.connection(), gaps_);
    if (!topics.empty()) join(topics);
}

// Without joining: asks for the offsets of the group, and fetches at the end of each topic.
void group_reader::try_permissions(const std::vector<std::string>& topics) {
    for (const std::string& topic : topics) try_fetching(topic);
    require_group_permission(feed_.connection(), *config_.group, config_.connect_timeout_ms / 2);
    require_consumer_group(feed_.connection(), *config_.group);
}

void group_reader::try_fetching(const std::string& topic) {
    client& connection = feed_.connection();
    const partition_list first = first_partition_of(topic);
    const rd_kafka_resp_err_t error = rd_kafka_committed(connection.get(), first.get(), config_.connect_timeout_ms / 2);
    while (connection.next_event()) {}  // a coordinator that is not told is a timeout here, and its reason an event
    if (error == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED) throw sdk::bad_config(group_denial(*config_.group));
    const auto assign = [&] { require(rd_kafka_incremental_assign(connection.get(), first.get())); };
    const auto unassign = [&] { require(rd_kafka_incremental_unassign(connection.get(), first.get())); };
    feed_.try_fetching(*first, assign, unassign);
}

void group_reader::rebalance(event change) {
    feed_.note_activity();
    if (revocation_ && transaction_) {
        apply(std::exchange(revocation_, std::move(change)).get());
        throw sdk::disconnected("the transaction is aborted: the group changed during a rebalance");
    }
    if (revocation_) end_revocation();
    rd_kafka_topic_partition_list_t& list = *rd_kafka_event_topic_partition_list(change.get());
    if (rd_kafka_event_error(change.get()) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
        const bool had_partitions = !partitions_.is_empty();
        feed_.add(list);
        try {
            feed_.prepare(list, [&] { position(list); });
        } catch (const sdk::failure&) {
            apply(change.get());  // nothing of it is read, but leaving the group would wait for it
            throw;
        }
        apply(change.get());
        if (transaction_) transaction_->check_member(had_partitions);
        feed_.note_assigned();
        if (list.cnt != 0) feed_.connection().recovered(), host_.info("partitions assigned: ", list.cnt);
        return;
    }
    feed_.note_rebalance();
    const std::vector<std::uint64_t> lanes = partitions_.revoke(list);
    if (lanes.empty()) return apply(change.get());
    const bool is_lost = rd_kafka_assignment_lost(feed_.connection().get()) != 0;
    host_.info("partitions ", is_lost ? "lost: " : "revoked: ", lanes.size());
    revocation_ = std::move(change);
    if (transaction_) return transaction_->check_member(true);  // the lanes stay open until the transaction is committed
    revoked_.restart();
    host_.lanes_ending(++token_, lanes, host_.now() + (is_lost ? 0 : std::uint64_t{std::chrono::nanoseconds(revocation_time).count()}));
    if (is_lost) end_revocation();
}

// The option `start` applies to the partitions for which the group has no offset.
void group_reader::position(rd_kafka_topic_partition_list_t& assigned) {
    partition_list committed;
    try {
        committed = committed_offsets(feed_.connection(), assigned, config_.connect_timeout_ms);
    } catch (const sdk::failure&) {
        if (config_.start || mirror_ || marks_.is_loaded()) throw;
        return;  // librdkafka fetches them itself; only a gap would go unreported
    }
    partitions_.set_resumed_at(*committed);
    marks_.adopt(*committed, partitions_);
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
        gaps_.note_no_group_offset(source);
        if (mirror_ && !takeover) takeover = mirror_->takeover_offsets();
        if (gaps_.was_recreated(source.topic)) {
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;
        } else if (takeover && takeover->contains({source.topic, source.number})) {
            entry.offset = takeover->at({source.topic, source.number});
            source.given = source.settled = entry.offset;
            host_.info("topic \"", source.topic, "\", partition ", source.number, ": continuing after MirrorMaker at offset ",
                       entry.offset);
        } else if (config_.start && mirror_) {
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;  // see mirror/first_start.hpp
        } else if (config_.start) {
            feed_.apply_start(entry, was_assigned_);
        } else if (feed_.connection().property("auto.offset.reset") == "smallest") {
            entry.offset = RD_KAFKA_OFFSET_BEGINNING;  // librdkafka would ask the group again, and then wait for 100 ms
        }
    }
    offsets_.trust();
    if (!mirror_) log_start(resumed, assigned.cnt);
}

void group_reader::log_start(int resumed, int assigned) {
    if (std::exchange(has_logged_start_, true)) return;
    const std::string_view reset = value_of(config_.consumer_options, "auto.offset.reset").value_or("earliest");
    const std::string start = config_.start.value_or(std::string(reset));
    const std::string group = sdk::join("the group \"", *config_.group, '"');
    if (resumed == 0) return host_.info(group, " has no saved position, so the input starts at ", start);
    const std::string others = resumed == assigned ? "" : sdk::join("; ", assigned - resumed, " partitions without one start at ", start);
    host_.info(group, " resumes at its saved position", config_.start ? ", which overrides start" : "", others);
}

void group_reader::apply(rd_kafka_event_t* change) {
    rd_kafka_t* const handle = feed_.connection().get();
    const auto* list = rd_kafka_event_topic_partition_list(change);
    const bool assigns = rd_kafka_event_error(change) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    was_assigned_ = was_assigned_ || assigns;
    const char* const protocol = rd_kafka_rebalance_protocol(handle);
    if (protocol && protocol == std::string_view("COOPERATIVE"))
        return require(assigns ? rd_kafka_incremental_assign(handle, list) : rd_kafka_incremental_unassign(handle, list));
    if (const auto error = rd_kafka_assign(handle, assigns ? list : nullptr))
        throw sdk::disconnected("rebalance: ", rd_kafka_err2str(error));
}

void group_reader::lanes_done(std::uint64_t token) {
    if (revocation_ && token == static_cast<std::uint64_t>(token_)) end_revocation();
}

void group_reader::end_revocation() {
    offsets_.commit_now();
    feed_.remove_revoked();
    if (!thread_.is_stopping() && !transaction_) host_.lanes_ended(token_);
    apply(std::exchange(revocation_, nullptr).get());
}

// Commits first, so that a clean stop repeats nothing (C006).
void group_reader::leave() {
    if (transaction_) finish_transaction();
    if (!feed_.is_open()) return;
    revocation_ ? end_revocation() : offsets_.commit_now();
    const auto serve_until = [this](rd_kafka_queue_t* events, const auto& holds) {
        for (broker::pace waited; !holds() && !waited.is_due(std::chrono::milliseconds(parting_ms));)
            if (const event one{rd_kafka_queue_poll(events, 5)}; rd_kafka_event_type(one.get()) == RD_KAFKA_EVENT_REBALANCE)
                apply(one.get());
    };
    serve_until(feed_.connection().events(), [this] { return !has_joined_ || was_assigned_; });
    const queue last = feed_.connection().new_queue();
    require(rd_kafka_consumer_close_queue(feed_.connection().get(), last.get()));
    serve_until(last.get(), [this] { return rd_kafka_consumer_closed(feed_.connection().get()); });
}

void group_reader::close() noexcept {
    // Before 2.3 librdkafka aborts where a consumer is destroyed that has joined and was never assigned anything.
    if (has_joined_ && !was_assigned_ && rd_kafka_version() < 0x02030000) feed_.connection().leave_behind();
    revocation_.reset();
    offsets_.drop_next_commit();
    partitions_.clear();
    feed_.close_queue();
    offsets_.close();
    membership_.reset();
    has_joined_ = was_assigned_ = false;
}

}  // namespace mqb::kafka
