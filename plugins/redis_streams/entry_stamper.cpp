#include "entry_stamper.hpp"

#include "gap_monitor.hpp"

#include <random>

namespace mqb::redis_streams {

namespace {

sdk::log_position position_of(entry_id id) { return {id.milliseconds, id.sequence}; }

sdk::log_position position_of(std::string_view id) { return position_of(entry_id::parse(id).value_or(entry_id{})); }

// No entry has the id 0-0.
sdk::log_position position_before(entry_id id) { return {id.sequence == 0 ? id.milliseconds - 1 : id.milliseconds, id.sequence - 1}; }

std::string_view last_delivered_id(const reply& groups, std::string_view name) {
    return find_group(groups, name).find("last-delivered-id").text();
}

std::uint64_t fingerprint_of(reply_view fields) {
    std::uint64_t fingerprint = 0;
    for (std::size_t i = 0; i < fields.size(); ++i) fingerprint = sdk::extend_fingerprint(fingerprint, fields[i].text());
    return fingerprint;
}

}  // namespace

entry_stamper::entry_stamper(const sdk::context& context, std::string_view stream, std::string group)
    : stream_(stream), group_(std::move(group)), guard_(context.host(), context.directory(), sdk::join(source_, '/', group_)) {
    if (group_ == marker_group) throw sdk::bad_config("group: exactly_once reserves the name \"", marker_group, "\"; choose another");
}

bool entry_stamper::attach(connection& server) {
    const bool is_new = require_marker(server);
    guard_.attach(incarnation_);
    compare_history(server);
    floor_ = {};
    last_read_ = {};
    trusted_until_ = {};
    return is_new;
}

bool entry_stamper::require_marker(connection& server) {
    incarnation_ = last_delivered_id(server.command({"XINFO", "GROUPS", stream_}), marker_group);
    if (!incarnation_.empty()) return false;
    std::random_device entropy;
    incarnation_ = entry_id{INT64_MAX, std::uniform_int_distribution<std::uint64_t>(0, INT64_MAX)(entropy)}.text();
    server.queue({"XGROUP", "CREATE", stream_, marker_group, incarnation_});
    const reply created = server.await_reply();
    if (created->type != REDIS_REPLY_ERROR) return true;
    // Another replica may have been first.
    incarnation_ = last_delivered_id(server.command({"XINFO", "GROUPS", stream_}), marker_group);
    if (incarnation_.empty()) throw failure_of(reply_view(created.get()).text());
    return false;
}

// Ids that the server generates keep rising after a restore. Ids that a producer chooses can repeat.
void entry_stamper::compare_history(connection& server) {
    const reply stream = server.command({"XINFO", "STREAM", stream_});
    guard_.note_end_of_log(position_of(reply_view(stream.get()).find("last-generated-id").text()));
    const std::string last = entry_id{guard_.last().high, guard_.last().low}.text();
    const reply entries = server.command({"XRANGE", stream_, last, last});
    const reply_view fields = reply_view(entries.get())[0][1];
    if (fields.size() != 0) guard_.admit(guard_.last(), fingerprint_of(fields));
}

void entry_stamper::note_read(entry_id first, entry_id last) {
    if (!(last_read_ < first)) trusted_until_ = {};
    last_read_ = last;
}

// An entry is settled if the group had passed it, and it was not pending afterwards.
void entry_stamper::begin_batch(connection& server, entry_id oldest_held) {
    constexpr std::size_t max_floor_lag = 4096;
    if (stamped_ < max_floor_lag && broker::clock::now() < trusted_until_) return;
    server.queue({"XINFO", "GROUPS", stream_});
    server.queue({"XPENDING", stream_, group_});
    const reply groups = server.await_reply();
    const reply pending = server.await_reply();
    if (pending->type == REDIS_REPLY_ERROR) throw failure_of(reply_view(pending.get()).text());
    if (last_delivered_id(groups, marker_group) != incarnation_)
        throw sdk::disconnected("the stream ", broker::quoted(stream_), " was recreated; reconnecting to read it");
    floor_ = std::min(position_of(last_delivered_id(groups, group_)), position_before(oldest_held));
    if (const auto oldest = entry_id::parse(reply_view(pending.get())[1].text())) floor_ = std::min(floor_, position_before(*oldest));
    stamped_ = 0;
    trusted_until_ = broker::clock::now() + std::chrono::milliseconds(250);
}

void entry_stamper::stamp(const backlog::entry& entry, sdk::added_message message) {
    const sdk::log_position end = position_of(entry.id);
    const sdk::log_position begin = entry.predecessor ? position_of(*entry.predecessor) : position_before(entry.id);
    const std::uint64_t fingerprint = fingerprint_of(entry.fields);
    guard_.admit(end, fingerprint);
    sdk::stamp value = sdk::position_stamp(guard_.log(), incarnation_, begin, end, floor_, 0, fingerprint);
    value.flags = flags_;
    writer_.write(message, value);
    ++stamped_;
}

void entry_stamper::require_own(const sdk::position_gap& gap) const {
    if (gap.log != source_) throw sdk::rejected("the input no longer reads ", gap.log);
    if (gap.incarnation != incarnation_) throw sdk::rejected("the stream was recreated");
}

}  // namespace mqb::redis_streams
