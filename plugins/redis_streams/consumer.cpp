#include "consumer.hpp"

#include <mqb/sdk/broker/secrets.hpp>

#include <climits>

namespace mqb::redis_streams {

namespace {

using std::chrono::milliseconds;

// A returned entry gets this idle time, so that any member of the group reclaims it at once.
constexpr std::string_view idle_when_returned = "1000000000000";

// The same after a restart, so that the consumer finds its pending entries without waiting for the timeout.
std::string default_consumer_name(const sdk::context& made) {
    if (made.directory().empty()) return "mqbridge-" + broker::unique_name();
    char machine[HOST_NAME_MAX + 1] = {};
    ::gethostname(machine, sizeof machine - 1);
    const std::string identity =
        sdk::join(static_cast<const char*>(machine), '\n', made.directory(), '\n', made.route(), '\n', made.path());
    return "mqbridge-" + broker::hex_of(sdk::id_from_text(identity).data());
}

// For entries that other programs wrote without a payload field.
std::string fields_as_json(reply_view fields) {
    std::string json = "{", text;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (i > 0) json += i % 2 == 0 ? ',' : ':';
        text.clear();
        sdk::is_utf8(fields[i].text()) ? void(text = fields[i].text()) : sdk::append_base64(text, fields[i].text());
        sdk::append_json_text(json, text);
    }
    return json + '}';
}

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : broker::consumer<entry_id>(made), config_(with.in_route(made)), group_(with.group.value_or("mq-bridge-" + config_.stream)),
      name_(with.consumer_name.value_or(default_consumer_name(made))), guarantee_(made), last_read_(with.start_id()) {}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.stable_identity().takes(MQB_ACK);
    return with.subscriber_mode ? all : all.acknowledges(sdk::settles::message).keeps_position();
}

void consumer::open() {
    broker::reread_secrets(config_);
    commands_ = connection::to_primary(config_, commands_cancellation_);
    reads_ = std::make_unique<connection>(config_, commands_->peer(), reads_cancellation_);
    if (config_.subscriber_mode) {
        const server_reply newest = commands_->command({"XREVRANGE", config_.stream, "+", "-", "COUNT", last_read_ == "$" ? "1" : "0"});
        if (const std::string_view id = reply_view(newest.get())[0][0].text(); last_read_ == "$") last_read_ = id.empty() ? "0-0" : id;
        return;
    }
    if (const std::string problem = durability_problem(*commands_); !problem.empty()) guarantee_.weakened(problem);
    // A group that has vanished starts at the beginning, or it would skip what was added since.
    commands_->queue({"XGROUP", "CREATE", config_.stream, group_, was_open_ ? "0-0" : config_.start_id(), "MKSTREAM"});
    const server_reply created = commands_->await_reply();
    const std::string_view outcome = reply_view(created.get()).text();
    if (outcome.starts_with("NOPERM")) {
        commands_->command({"XPENDING", config_.stream, group_});
    } else if (created->type == REDIS_REPLY_ERROR && !outcome.starts_with("BUSYGROUP")) {
        throw failure_of(outcome);
    } else if (outcome == "OK" && was_open_) {
        broker::report_gap(host(),
                           sdk::join("the group ", broker::quoted(group_), " was lost and is recreated at the start of the stream"));
    }
    own_pending_ = reclaim_from_ = "0-0";
    next_reclaim_ = {};
    was_open_ = may_be_behind_ = true;
}

void consumer::close() noexcept {
    commands_.reset();
    reads_.reset();
    read_deadline_.reset();
    backlog_.clear();
    reply_.reset();
    next_ = 0;
    held_.clear();
    acknowledged_.clear();
    returned_.clear();
}

void consumer::try_permissions() {
    if (config_.subscriber_mode) return;
    const std::string beyond_all = entry_id{UINT64_MAX, 0}.text();
    commands_->command({"XREADGROUP", "GROUP", group_, name_, "STREAMS", config_.stream, beyond_all});
    commands_->command({"XACK", config_.stream, group_, beyond_all});
}

// Keeps other consumers from reclaiming entries that are still in flight.
void consumer::serve() {
    constexpr std::int64_t longest_period_ms = 20'000;  // other members may have a timeout when this one has none
    const std::int64_t period =
        config_.redelivery_timeout_ms > 0 ? std::min(config_.redelivery_timeout_ms / 3, longest_period_ms) : longest_period_ms;
    if (!renewed_.is_due(milliseconds(period))) return;
    std::vector<std::string> ids;
    ids.reserve(held_.size());
    for (const entry_id& id : held_) ids.push_back(id.text());
    set_idle_time("0", ids);
}

// Returns how many of the entries no longer exist.
std::size_t consumer::set_idle_time(std::string_view idle_ms, std::span<const std::string> ids) {
    if (ids.empty()) return 0;
    std::vector<std::string> arguments(ids.begin(), ids.end());
    arguments.insert(arguments.end(), {"IDLE", std::string(idle_ms), "JUSTID"});
    const server_reply claimed = commands_->command({"XCLAIM", config_.stream, group_, name_, "0"}, arguments);
    return ids.size() - std::min(ids.size(), reply_view(claimed.get()).size());
}

void consumer::take(sdk::batch& to, std::vector<entry_id>& receipts, const sdk::receive_call& call) {
    constexpr std::size_t wanted_bytes = 4 << 20;
    is_caught_up_ = false;
    if (next_ == backlog_.size()) fetch(call);
    for (; next_ < backlog_.size() && to.takes(call, backlog_[next_].second.find(payload_field).text().size()); ++next_) {
        add_message(backlog_[next_].first, backlog_[next_].second, to);
        receipts.push_back(backlog_[next_].first);
    }
    if (to.size() == 0) return;
    if (config_.subscriber_mode) last_read_ = receipts.back().text();
    read_count_ = std::clamp<std::size_t>(wanted_bytes / (to.payload_bytes() / to.size() + 1), 1,
                                          std::min<std::size_t>(4 * read_count_, call.max_messages()));
}

void consumer::fetch(const sdk::receive_call& call) {
    const std::string count = std::to_string(std::min<std::size_t>(read_count_, call.max_messages()));
    if (own_pending_)
        read_own_pending(count);
    else if (!config_.subscriber_mode && broker::clock::now() >= next_reclaim_)
        reclaim(count);
    else if (!read_deadline_)
        start_read(count, call.drains());
    else
        return finish_read();
    hurry();
}

void consumer::read_own_pending(const std::string& count) {
    server_reply found =
        commands_->command({"XREADGROUP", "GROUP", group_, name_, "COUNT", count, "STREAMS", config_.stream, own_pending_.value_or("0-0")});
    const reply_view entries = reply_view(found.get())[0][1];
    own_pending_ = entries.size() == 0 ? std::nullopt : std::optional<std::string>(entries[entries.size() - 1][0].text());
    adopt(std::move(found), entries);
}

void consumer::reclaim(const std::string& count) {
    const std::string min_idle =
        config_.redelivery_timeout_ms > 0 ? std::to_string(config_.redelivery_timeout_ms) : std::string(idle_when_returned);
    server_reply found = commands_->command({"XAUTOCLAIM", config_.stream, group_, name_, min_idle, reclaim_from_, "COUNT", count});
    const reply_view parts(found.get());
    reclaim_from_ = parts[0].text();
    if (reclaim_from_ == "0-0") next_reclaim_ = broker::clock::now() + std::chrono::seconds(1);
    std::size_t deleted = 0;
    for (std::size_t i = 0; i < parts[2].size(); ++i)
        deleted += held_.contains(entry_id::parse(parts[2][i].text()).value_or(entry_id{})) ? 0U : 1U;
    report_deleted(deleted);
    adopt(std::move(found), parts[1]);
}

void consumer::start_read(const std::string& count, bool drains) {
    if (!config_.subscriber_mode && (checked_.is_due(tick) || may_be_behind_)) report_trimmed();
    std::vector<std::string> arguments{"COUNT", count};
    if (!drains) arguments.insert(arguments.end(), {"BLOCK", std::to_string(config_.block_ms)});
    arguments.insert(arguments.end(),
                     {"STREAMS", std::string(std::string_view(config_.stream)), config_.subscriber_mode ? last_read_ : ">"});
    config_.subscriber_mode ? reads_->queue({"XREAD"}, arguments) : reads_->queue({"XREADGROUP", "GROUP", group_, name_}, arguments);
    reads_->flush();
    read_deadline_ = broker::clock::now() + milliseconds(drains ? 0 : config_.block_ms) + milliseconds(config_.command_timeout_ms);
}

void consumer::finish_read() {
    server_reply found = reads_->poll_reply();
    if (!found && broker::clock::now() > read_deadline_) throw commands_->socket().timed_out();
    if (!found) return;
    read_deadline_.reset();
    if (found->type == REDIS_REPLY_ERROR) throw failure_of(reply_view(found.get()).text());
    const reply_view entries = reply_view(found.get())[0][1];
    is_caught_up_ = entries.size() == 0;
    may_be_behind_ = entries.size() >= read_count_;
    adopt(std::move(found), entries);
    hurry(milliseconds(is_caught_up_ ? 10 : 0));
}

// A pending entry that was deleted has no fields.
void consumer::adopt(server_reply owner, reply_view entries) {
    reply_ = std::move(owner);
    backlog_.clear();
    next_ = 0;
    std::size_t deleted = 0;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        const std::optional<entry_id> id = entry_id::parse(entries[i][0].text());
        if (!id) continue;
        if (entries[i][1].size() == 0) {
            acknowledged_.push_back(id->text());
            ++deleted;
        } else if (const std::size_t before = held_.size();
                   config_.subscriber_mode || (held_.insert(held_.end(), *id), held_.size() > before)) {
            backlog_.emplace_back(*id, entries[i][1]);
        }
    }
    report_deleted(deleted);
    flush();
}

void consumer::add_message(entry_id id, reply_view fields, sdk::batch& to) {
    head_.clear();
    std::optional<std::string_view> payload;
    for (std::size_t i = 0; i + 1 < fields.size(); i += 2) {
        const std::string_view name = fields[i].text(), value = fields[i + 1].text();
        if (name == payload_field && !payload)
            payload = value;
        else if (name == id_field && !value.empty())
            head_.id = sdk::id_from_text(value);
        else
            head_.header(redis_dialect, name, value, left_out_);
    }
    if (!head_.id) head_.id = sdk::id_from_text(sdk::join(config_.stream, ' ', id.text()));
    constexpr std::uint64_t year_10000_ms = 253'402'300'800'000;  // a producer can choose any id
    if (id.milliseconds < year_10000_ms && !head_.metadata().get(broker::keys::timestamp))
        head_.time(broker::keys::timestamp, sdk::time_point::from_ms(static_cast<std::int64_t>(id.milliseconds)));
    if (config_.source_metadata) head_.any("mqb.src.redis_stream", config_.stream).text("mqb.src.redis_id", id.text());
    payload ? head_.add_to(to, *payload) : head_.add_to(to, fields_as_json(fields));
}

reply_view consumer::own_group(const server_reply& groups) const {
    const reply_view all(groups.get());
    for (std::size_t i = 0; i < all.size(); ++i)
        if (all[i].find("name").text() == group_) return all[i];
    return {};
}

// Redis 7 counts the entries that were added and those that the group has read. If more were removed than read, some were never read.
void consumer::report_trimmed() {
    commands_->queue({"XINFO", "STREAM", config_.stream});
    commands_->queue({"XINFO", "GROUPS", config_.stream});
    const server_reply stream = commands_->await_reply(), groups = commands_->await_reply();
    const reply_view about(stream.get()), read = own_group(groups).find("entries-read");
    const std::int64_t removed = about.find("entries-added").integer() - about.find("length").integer();
    const std::int64_t missed = removed - std::max(read.integer(), reported_until_);
    if (!read.is(REDIS_REPLY_INTEGER) || missed <= 0) return;
    reported_until_ = removed;
    broker::report_gap(host(), sdk::join(missed, " entries were trimmed from ", broker::quoted(config_.stream), " before they were read"),
                       missed);
}

void consumer::report_deleted(std::size_t entries) {
    if (entries == 0) return;
    broker::report_gap(
        host(),
        sdk::join(entries, " unacknowledged entries were removed from ", broker::quoted(config_.stream), " and cannot be redelivered"),
        static_cast<std::int64_t>(entries));
}

// The entries of a crashed consumer are reclaimed after the timeout, so a drain waits for them.
bool consumer::is_drained() {
    if (!is_caught_up_ || config_.subscriber_mode || config_.redelivery_timeout_ms == 0) return is_caught_up_;
    const server_reply pending = commands_->command({"XPENDING", config_.stream, group_});
    return std::cmp_less_equal(reply_view(pending.get())[0].integer(), held_.size());
}

bool consumer::record(const entry_id& of, const sdk::settle_entry& /*entry*/) {
    if (held_.erase(of) != 0) acknowledged_.push_back(of.text());
    return true;
}

void consumer::give_back(const entry_id& of) {
    if (held_.erase(of) != 0) returned_.push_back(of.text());
}

void consumer::flush() {
    if (!acknowledged_.empty()) commands_->command({"XACK", config_.stream, group_}, acknowledged_);
    acknowledged_.clear();
    if (returned_.empty()) return;
    report_deleted(set_idle_time(idle_when_returned, std::exchange(returned_, {})));
    next_reclaim_ = {};
}

std::optional<std::uint64_t> consumer::lag() {
    if (config_.subscriber_mode) return {};
    commands_->queue({"XINFO", "GROUPS", config_.stream});
    const server_reply groups = commands_->await_reply();
    const reply_view unread = own_group(groups).find("lag");
    if (!unread.is(REDIS_REPLY_INTEGER)) return {};
    return static_cast<std::uint64_t>(unread.integer()) + backlog_.size() - next_;
}

}  // namespace mqb::redis_streams
