#include "gap_monitor.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::redis_streams {

namespace {

// The arguments are the group, its position and its counter. SETID alone would rewind a group from which another member has just read.
constexpr std::string_view set_counter_script = R"(
for _, items in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
  local group = {}
  for i = 1, #items, 2 do group[items[i]] = items[i + 1] end
  if group['name'] == ARGV[1] and group['last-delivered-id'] == ARGV[2] then
    redis.call('XGROUP', 'SETID', KEYS[1], ARGV[1], ARGV[2], 'ENTRIESREAD', ARGV[3])
    return 1
  end
end
return 0)";

entry_id id_or_zero(std::string_view text) { return entry_id::parse(text).value_or(entry_id{}); }

std::string source_name(const config& options, const std::string& group) {
    const server first = options.servers().front();
    return sdk::join("the group \"", group, "\" of the stream \"", options.stream, "\" on ", first.name(), '/',
                     first.database.empty() ? "0" : first.database);
}

}  // namespace

struct gap_monitor::snapshot {
    bool has_counters = false;  // Redis 7.0 or later
    std::int64_t added = 0, length = 0, members = 0;
    entry_id oldest, newest, newest_deleted, position;
    std::optional<std::int64_t> entries_read;

    std::int64_t removed() const { return added - length; }
    bool is_at_end() const { return !(position < newest); }
    bool is_at_start() const { return !is_at_end() && (length == 0 || position < oldest); }
    std::optional<std::int64_t> exact_index() const {
        if (is_at_end()) return added;
        if (is_at_start()) return removed();
        return {};
    }
};

reply_view find_group(const reply& groups, std::string_view name) {
    const reply_view items(groups.get());
    for (std::size_t i = 0; i < items.size(); ++i)
        if (items[i].find("name").text() == name) return items[i];
    return {};
}

gap_monitor::gap_monitor(const sdk::context& context, const config& options, std::string group)
    : host_(context.host()), stream_(std::string_view(options.stream)), group_(std::move(group)),
      record_(context, source_name(options, group_)) {}

bool gap_monitor::knows_group() {
    if (!knows_group_ && record_.load()) {
        knows_group_ = true;
        if (record_.number("index") >= 0) index_ = record_.number("index");
        position_ = last_read_ = id_or_zero(record_.text("position"));
        newest_ = id_or_zero(record_.text("newest"));
        added_ = record_.number("added");
        deficit_ = record_.number("deficit");
        vanished_ = static_cast<std::size_t>(record_.number("vanished"));
    }
    has_checked_ = false;
    report_deleted(vanished_);
    note_vanished(0);
    return knows_group_;
}

void gap_monitor::save() {
    knows_group_ = true;
    record_.save(sdk::join(R"({"position":")", position_.text(), R"(","index":)", index_.value_or(-1), R"(,"newest":")", newest_.text(),
                           R"(","added":)", added_, R"(,"deficit":)", deficit_, R"(,"vanished":)", vanished_, '}'));
}

void gap_monitor::note_created_group(connection& server) {
    if (knows_group_)
        broker::report_gap(host_, sdk::join("the group ", broker::quoted(group_), " was lost and is recreated at the start of the stream"));
    compare(server, false);
}

void gap_monitor::note_read(std::size_t entries, entry_id last) {
    entries_read_ += static_cast<std::int64_t>(entries);
    last_read_ = last;
}

void gap_monitor::note_vanished(std::size_t entries) {
    if (std::exchange(vanished_, entries) != entries) save();
}

void gap_monitor::report_deleted(std::size_t entries) const {
    if (entries == 0) return;
    broker::report_gap(
        host_, sdk::join(entries, " unacknowledged entries were removed from ", broker::quoted(stream_), " and cannot be redelivered"),
        static_cast<std::int64_t>(entries));
}

void gap_monitor::queue_request(connection& server) const {
    server.queue({"XINFO", "STREAM", stream_});
    server.queue({"XINFO", "GROUPS", stream_});
}

// Returns nothing if the user may not run XINFO, or if the group is gone, which the next read reports.
std::optional<gap_monitor::snapshot> gap_monitor::parse_snapshot(const reply& stream_reply, const reply& groups_reply) const {
    const reply_view stream(stream_reply.get());
    const reply_view group = find_group(groups_reply, group_);
    if (stream.size() == 0 || group.size() == 0) return {};
    snapshot now;
    now.has_counters = stream.find("entries-added").is(REDIS_REPLY_INTEGER);
    now.added = stream.find("entries-added").integer();
    now.length = stream.find("length").integer();
    now.oldest = id_or_zero(stream.find("first-entry")[0].text());
    now.newest = id_or_zero(stream.find("last-generated-id").text());
    now.newest_deleted = id_or_zero(stream.find("max-deleted-entry-id").text());
    now.members = group.find("consumers").integer();
    now.position = id_or_zero(group.find("last-delivered-id").text());
    if (const reply_view counter = group.find("entries-read"); counter.is(REDIS_REPLY_INTEGER)) now.entries_read = counter.integer();
    return now;
}

void gap_monitor::compare(connection& server, bool reports) {
    queue_request(server);
    const reply stream = server.await_reply();
    const reply groups = server.await_reply();
    compare(server, parse_snapshot(stream, groups), reports);
}

void gap_monitor::check(connection& server, const reply& stream, const reply& groups) {
    compare(server, parse_snapshot(stream, groups), true);
}

void gap_monitor::compare(connection& server, const std::optional<snapshot>& taken, bool reports) {
    if (!taken) return save();
    const snapshot& now = *taken;
    if (reports && is_replaced(server, now)) {
        broker::report_gap(host_, sdk::join("the stream ", broker::quoted(stream_),
                                            " was recreated, restored or failed over, so entries that had not been read may be lost"));
        reports = false;
    }
    if (now.has_counters) {
        std::optional<std::int64_t> expected = reports ? expected_index(now) : std::nullopt;
        const std::int64_t max_missed = now.removed() - index_.value_or(0);
        index_ = now.exact_index();
        if (!index_) index_ = std::max(expected, now.entries_read);
        // Inside the stream, the group has passed all that was trimmed, whatever its counter says.
        const bool is_counter_stale = !has_checked_ && !now.exact_index() && index_ && *index_ < now.removed();
        if (is_counter_stale) index_ = expected = now.removed();
        const bool may_be_trimmed = now.is_at_start() && max_missed > 0 && now.newest_deleted != now.position;
        if (expected && index_ > expected && max_missed > 0)
            report_trimmed(now, std::min(*index_ - *expected, max_missed));
        else if (!expected && reports && may_be_trimmed)
            report_trimmed(now, std::nullopt);
        correct_counter(server, now);
        warn_near_limit(now);
    }
    if (has_checked_ && now.members > 1 && last_read_ < now.position) has_seen_competitor_ = true;
    position_ = last_read_ = now.position;
    newest_ = now.newest;
    added_ = now.added;
    removed_ = now.removed();
    entries_read_ = 0;
    has_checked_ = true;
    save();
}

// Whether the stream lacks entries that it had at the last check, in a way that trimming and deleting cannot explain.
bool gap_monitor::is_replaced(connection& server, const snapshot& now) const {
    if (now.newest < std::max(newest_, entries_read_ != 0 ? last_read_ : entry_id{})) return true;
    if (!now.has_counters || added_ == 0) return false;
    if (now.added < added_) return true;
    if (now.length == 0 || newest_ < now.oldest) return now.removed() < added_;
    const bool is_continuous = has_checked_ && !(now.position < last_read_);
    if (is_continuous || !(now.newest_deleted < newest_)) return false;
    server.queue({"XRANGE", stream_, newest_.text(), newest_.text()});
    server.queue({"XRANGE", stream_, "-", newest_.text(), "COUNT", "1"});
    const reply same = server.await_reply();
    const reply older = server.await_reply();
    return reply_view(same.get()).size() == 0 && reply_view(older.get()).size() != 0;
}

std::optional<std::int64_t> gap_monitor::expected_index(const snapshot& now) const {
    if (index_ && now.position == last_read_) {
        if (entries_read_ == 0) return index_;
        // Unless an unread entry can have been removed, any surplus was read by another process under the same name.
        const bool needs_own_count = now.removed() > *index_ || (!now.exact_index() && !now.entries_read);
        if (now.members == 1 && needs_own_count) return *index_ + entries_read_;
    }
    if (now.position == entry_id{} && !knows_group_) return now.entries_read.value_or(0);
    if (now.position < last_read_) return now.exact_index();  // an operator has rewound the group
    // A counter that is behind at connect shows a restart of the server, or a gap that an earlier run has passed.
    if (!has_checked_ && now.is_at_end()) return now.added;
    if (!now.entries_read) return {};
    return std::max(*now.entries_read + deficit_, index_.value_or(0) + entries_read_);
}

void gap_monitor::report_trimmed(const snapshot& now, std::optional<std::int64_t> missed) {
    const bool is_same_gap = gap_after_ == now.position;
    gap_after_ = now.is_at_start() ? std::optional(now.position) : std::nullopt;
    if (is_same_gap) return host_.count("messages_missed", missed.value_or(0));
    const std::string entries = missed ? sdk::join(*missed, " entries were") : "entries may have been";
    broker::report_gap(host_, sdk::join(entries, " trimmed from ", broker::quoted(stream_), " before they were read"), missed);
}

void gap_monitor::correct_counter(connection& server, const snapshot& now) {
    deficit_ = index_ && now.entries_read ? *index_ - *now.entries_read : 0;
    if (!may_correct_ || !now.exact_index() || index_ == now.entries_read) return;
    server.queue({"EVAL", set_counter_script, "1", stream_, group_, now.position.text(), std::to_string(*index_)});
    const reply result = server.await_reply();
    may_correct_ = result->type != REDIS_REPLY_ERROR;
    if (reply_view(result.get()).integer() == 1) deficit_ = 0;
}

// The limit belongs to the writers. While they trim the stream, its length is that limit.
void gap_monitor::warn_near_limit(const snapshot& now) {
    const bool is_being_trimmed = has_checked_ && now.removed() > removed_ && now.newest_deleted == entry_id{};
    if (!is_being_trimmed || !index_ || now.exact_index()) return;
    const std::int64_t backlog = now.added - *index_;
    if (backlog * 5 < now.length * 4 || std::exchange(has_warned_, true)) return;
    host_.warning("the backlog of ", backlog, " entries in ", broker::quoted(stream_), " is near its limit of ", now.length,
                  " entries, beyond which writers trim unread entries");
}

}  // namespace mqb::redis_streams
