#include "replication_stream.hpp"

#include <mqb/sdk/option_parse.hpp>

namespace mqb::sqlx {

namespace {

// Only such a transaction can prove a restore. Whether the server repeats one without changes depends on the options of the stream, and
// saving one that has written a checkpoint would cause the next.
bool changes_user_table(const replication_event& event) {
    return std::ranges::any_of(event.tables, [](const relation* table) { return !table->name.starts_with("mqb_"); });
}

}  // namespace

replication_stream::replication_stream(const capture_config& with, const std::string& slot, postgres& replication,
                                       table_selection& selection, backlog& messages, std::uint64_t settled_end, lsn start,
                                       settled_history history, partial_transaction resumed, wal_incarnations* incarnations)
    : config_(with), replication_(replication), selection_(selection), backlog_(messages), incarnations_(incarnations), history_(history),
      resumed_(resumed), settled_end_(settled_end), received_(start), confirmed_(start), reported_(start) {
    replication.begin_copy(sdk::join("START_REPLICATION SLOT \"", slot, "\" LOGICAL ", lsn_text(start),
                                     " (proto_version '1', publication_names '\"", with.publication, "\"'",
                                     with.logical_messages ? ", messages 'true')" : ")"));
}

bool replication_stream::read(change_encoder& encoder, const snapshots::engine& engine, const sdk::receive_call& call) {
    constexpr std::size_t max_bytes = 2 << 20, max_events = 100'000;
    for (std::size_t events = 0; backlog_.size() < call.max_messages() && backlog_.has_room(max_bytes) && events < max_events; ++events) {
        const std::optional<std::string_view> message = replication_.next_copy_data();
        if (!message) {
            if (unanswered_since_ && broker::clock::now() - *unanswered_since_ > milliseconds(config_.query_timeout_ms))
                throw sdk::disconnected("the server did not respond within request_timeout (",
                                        sdk::detail::duration_text(config_.query_timeout_ms), ")");
            return false;
        }
        unanswered_since_.reset();
        handle(decoder_.decode(*message), encoder);
        if (!is_in_transaction_ && engine.is_due({}, received_)) break;
    }
    return true;
}

// A keepalive between transactions covers WAL without published changes. Confirming it lets the server remove that WAL.
void replication_stream::handle(const replication_event& event, change_encoder& encoder) {
    using kind = replication_event::kind;
    switch (event.what) {
        case kind::other: break;
        case kind::keepalive:
            if (!is_in_transaction_) reach(event.position);
            if (event.wants_reply) send_status(false);
            break;
        case kind::begin:
            begin_transaction(event);
            encoder.begin_transaction(event.commit);
            break;
        case kind::commit:
            is_in_transaction_ = false;
            backlog_.stamps().end();
            encoder.end_transaction(event.position);
            reach(event.position);
            break;
        case kind::relation:
            selection_.classify(*event.tables.front());
            encoder.define(*event.tables.front());
            break;
        case kind::message: add_message(event, encoder); break;
        default:
            if (on_transaction && changes_user_table(event)) on_transaction(event.commit, event.time_us);
            if (is_repeated_) break;
            if (std::ranges::any_of(event.tables, [&](const relation* table) { return selection_.admits(*table); }))
                encoder.add_change(event);
    }
}

// A message outside a transaction counts as one of its own. Its position is its end, where the next commit can begin.
void replication_stream::add_message(const replication_event& event, change_encoder& encoder) {
    if (is_in_transaction_) {
        if (!is_repeated_) encoder.add_message(event);
        return;
    }
    encoder.begin_transaction(event.position - 1);
    encoder.add_message(event);
    reach(event.position);
}

// Settled messages are skipped only in the first transaction. After an earlier one has been redelivered, they must follow it again.
void replication_stream::begin_transaction(const replication_event& event) {
    is_in_transaction_ = true;
    is_repeated_ = event.commit < history_.end && event.time_us <= history_.latest_time_us;
    if (is_repeated_) return;
    history_ = {0, std::max(history_.latest_time_us, event.time_us)};
    const partial_transaction resumed = std::exchange(resumed_, {}).value_or(partial_transaction{});
    const std::uint64_t skipped = resumed.commit == event.commit && resumed.time_us == event.time_us ? resumed.settled : 0;
    backlog_.skip(skipped);
    if (!unconfirmed_.empty() && unconfirmed_.back().first == backlog_.end()) unconfirmed_.pop_back();
    unconfirmed_.push_back({backlog_.end(), {event.commit, event.time_us, skipped}});
    if (incarnations_ != nullptr) incarnations_->begin_transaction(event, backlog_.stamps());
    update_floor();
}

void replication_stream::update_floor() {
    if (incarnations_ == nullptr || unconfirmed_.empty()) return;
    backlog_.stamps().set_floor({unconfirmed_.front().second.commit, partial().settled});
}

partial_transaction replication_stream::partial() const noexcept {
    if (unconfirmed_.empty()) return resumed_.value_or(partial_transaction{});
    partial_transaction oldest = unconfirmed_.front().second;
    oldest.settled += backlog_.count_changes(unconfirmed_.front().first, settled_end_);
    return oldest.settled > 0 ? oldest : partial_transaction{};
}

void replication_stream::reach(lsn position) {
    if (position <= received_) return;
    received_ = position;
    if (!boundaries_.empty() && boundaries_.back().first == backlog_.end()) boundaries_.pop_back();
    boundaries_.emplace_back(backlog_.end(), position);
    settled(settled_end_);
}

void replication_stream::settled(std::uint64_t end) {
    settled_end_ = end;
    for (; !boundaries_.empty() && boundaries_.front().first <= end; boundaries_.pop_front()) confirmed_ = boundaries_.front().second;
    while (!unconfirmed_.empty() && unconfirmed_.front().second.commit < confirmed_) unconfirmed_.pop_front();
    backlog_.forget_before(unconfirmed_.empty() ? end : unconfirmed_.front().first);
    update_floor();
}

void replication_stream::report() {
    if (status_.is_due(milliseconds(config_.status_interval_ms)))
        send_status(true);
    else if (confirmed_ != reported_)
        send_status(false);
}

void replication_stream::send_status(bool wants_reply) {
    replication_.put_copy_data(status_update(received_, confirmed_, wants_reply));
    reported_ = confirmed_;
    if (wants_reply && !unanswered_since_) unanswered_since_ = broker::clock::now();
}

}  // namespace mqb::sqlx
