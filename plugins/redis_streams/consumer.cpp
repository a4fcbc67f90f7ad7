#include "consumer.hpp"

#include "group_rewind.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::redis_streams {

namespace {

using std::chrono::milliseconds;

// A returned entry gets this idle time, so that any member of the group reclaims it at once.
constexpr std::string_view idle_when_returned = "1000000000000";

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

std::string start_description(const std::string& start_id) {
    if (start_id == "$") return "after the existing entries (start: latest)";
    return start_id == "0-0" ? "at the oldest entry" : "after the entry " + start_id;
}

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : broker::log_consumer<entry_id>(made), config_(with.in_route(made)),
      only_observes_(support::is_lag_probe(made) && with.start_id() != "0-0"), group_(with.group.value_or("mq-bridge-" + config_.stream)),
      name_(with.consumer_name.value_or(default_consumer_name(made))),
      claims_in_order_(made.requires_order() && with.pending_first && with.redelivery_timeout_ms > 0),
      max_backlog_bytes_(made.byte_budget() == 0 ? 16 << 20 : made.byte_budget() / 4 + 1), duplicates_(made),
      window_(
          {.initial = 1, .max_messages = 16'384, .max_bytes = max_backlog_bytes_, .deadline = milliseconds(with.redelivery_timeout_ms)}),
      guarantee_(made), last_read_(with.start_id()), gaps_(made, config_, group_) {
    if (config_.resume && sdk::must_give_stamps(made)) stamper_.emplace(made, config_.stream, group_);
}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.stable_identity().takes(MQB_ACK);
    // The default name changes with the machine, and the entries of another name are taken over only after the timeout.
    if (with.resume && (!with.consumer_name || !with.pending_first)) {
        all.redelivers_late();
        if (with.pending_first && with.redelivery_timeout_ms > 0) all.orders_on_request();
    }
    return with.resume ? all.acknowledges(sdk::settles::message).keeps_position().set(MQB_GIVES_STAMPS) : all;
}

namespace {

support::origin_log::fields describe_origin(const support::origin_log::origin& from) {
    return {{"redis_stream", std::string{from.topic}}, {"redis_id", entry_id{from.position, from.detail}.text()}};
}

}  // namespace

void consumer::free_batch(void* raw) {
    origins_.forget(raw);
    broker::log_consumer<entry_id>::free_batch(raw);
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == support::origin_log::control_name) return origins_.control(call, describe_origin);
    if (call.name() == sdk::checkpoint_control::name && config_.resume) return gaps_.control(call);
    return broker::log_consumer<entry_id>::control(call);
}

void consumer::open() {
    broker::reread_secrets(config_);
    commands_ = connection::to_primary(config_, commands_cancellation_);
    reads_ = std::make_unique<connection>(config_, commands_->peer(), reads_cancellation_);
    if (only_observes_) return;
    if (!config_.resume) {
        const server_reply newest = commands_->command({"XREVRANGE", config_.stream, "+", "-", "COUNT", last_read_ == "$" ? "1" : "0"});
        if (const std::string_view id = reply_view(newest.get())[0][0].text(); last_read_ == "$") last_read_ = id.empty() ? "0-0" : id;
        if (std::exchange(has_logged_start_, true)) return;
        host().info("starts ", start_description(config_.start_id()), ", and saves no position");
        return warn_of_missing_stream();
    }
    check_durability(*commands_, config_, guarantee_, host());
    require_group();
    if (stamper_ && stamper_->attach(*commands_)) report_created(sdk::join("the group '", entry_stamper::marker_group, '\''));
    reads_->queue({"CLIENT", "ID"});
    const auto asked_at = broker::clock::now();
    const server_reply client = reads_->await_reply();
    window_.reset();
    window_.note_round_trip(broker::clock::now() - asked_at);
    reader_id_ = client->type == REDIS_REPLY_INTEGER ? std::to_string(client->integer) : "";
    own_pending_ = reclaim_from_ = "0-0";
    next_reclaim_ = {};
    may_be_behind_ = true;
    if (!claims_in_order_) return;
    const server_reply pending = commands_->command({"XPENDING", config_.stream, group_});
    const reply_view members = reply_view(pending.get())[3];
    if (members.size() == 0 || (members.size() == 1 && members[0][0].text() == name_)) return;
    own_pending_.reset();
    claim_until_ = reply_view(pending.get())[2].text();
    claimed_ = {};
}

// A user without the permission for TYPE gets no warning.
void consumer::warn_of_missing_stream() {
    commands_->queue({"TYPE", config_.stream});
    const server_reply type = commands_->await_reply();
    if (reply_view(type.get()).text() != "none") return;
    host().warning("the stream ", broker::quoted(config_.stream),
                   " does not exist, so nothing arrives until a producer creates it; check its name and the database in url");
}

// A group that has vanished starts at the beginning, or it would skip what was added since.
void consumer::require_group() {
    const std::string start = gaps_.knows_group() ? "0-0" : config_.start_id();
    commands_->queue({"XINFO", "GROUPS", config_.stream});
    const server_reply groups = commands_->await_reply();
    if (const reply_view group = find_group(groups, group_); group.size() != 0)
        return log_saved_position(group.find("last-delivered-id").text());
    commands_->queue({"XGROUP", "CREATE", config_.stream, group_, start, "MKSTREAM"});
    const server_reply created = commands_->await_reply();
    const std::string_view outcome = reply_view(created.get()).text();
    if (created->type != REDIS_REPLY_ERROR) {
        if (reply_view(groups.get()).text().starts_with("ERR no such key")) report_created(sdk::join("the stream '", config_.stream, '\''));
        report_created(sdk::join("the group '", group_, '\''));
        host().info("starts ", start_description(start), ", because the group \"", group_, "\" is new");
        has_logged_start_ = true;
        return gaps_.note_created_group(*commands_);
    }
    if (outcome.starts_with("BUSYGROUP")) return log_saved_position({});
    // A user without XINFO can still read an existing group, also on a server that is full.
    commands_->queue({"XPENDING", config_.stream, group_});
    const server_reply pending = commands_->await_reply();
    if (pending->type == REDIS_REPLY_ERROR) throw failure_of(outcome.starts_with("NOPERM") ? reply_view(pending.get()).text() : outcome);
    log_saved_position({});
}

// `last_delivered` is empty if the server has not reported it.
void consumer::log_saved_position(std::string_view last_delivered) {
    if (std::exchange(has_logged_start_, true)) return;
    const std::string entry = last_delivered.empty() ? "from" : sdk::join("after the entry ", last_delivered, ',');
    const bool has_start = config_.start || config_.read_from_start == true;
    host().info("continues ", entry, " the saved position of the group \"", group_, '"',
                has_start ? "; start: " + config_.start.value_or("earliest") + " applies only to a new group" : "");
}

void consumer::finish_at_stop() noexcept {
    constexpr int timeout_ms = 2000;
    try {
        commands_->set_timeout(timeout_ms);
        reads_->set_timeout(timeout_ms);
        return_prefetched();
    } catch (const std::exception& error) { host().warning("some entries may stay pending and be delivered again: ", error.what()); }
}

void consumer::close() noexcept {
    if (why_closed() == nullptr && config_.resume && !only_observes_) finish_at_stop();
    if (commands_) settlements_.complete_confirmed(commands_->posted_items());
    if (why_closed() != nullptr) settlements_.fail(*why_closed());
    commands_.reset();
    reads_.reset();
    round_ = {};
    batch_entries_.clear();
    backlog_.clear();
    held_.clear();
    vanished_.clear();
    claim_until_.reset();
    acknowledged_.clear();
    returned_.clear();
}

void consumer::try_permissions() {
    if (!config_.resume) return;
    const std::string beyond_all = entry_id{UINT64_MAX, 0}.text();
    commands_->command({"XREADGROUP", "GROUP", group_, name_, "STREAMS", config_.stream, beyond_all});
    commands_->command({"XACK", config_.stream, group_, beyond_all});
}

// A read that stayed blocked in a paused route would take entries away from the other members. If the user may not run CLIENT,
// it ends after block_ms.
void consumer::unblock_read() {
    if (reader_id_.empty() || std::exchange(is_read_unblocked_, true)) return;
    commands_->queue({"CLIENT", "UNBLOCK", reader_id_});
    if (commands_->await_reply()->type == REDIS_REPLY_ERROR) reader_id_.clear();
}

// Delivered entries become duplicates in a crash until the server has their acknowledgement.
bool consumer::awaits_acknowledgements() const {
    const std::size_t posted = commands_->posted_items();
    if (posted == 0) return false;
    const std::size_t unsettled = held_.size() - backlog_.size();
    return !duplicates_.allows_batch(posted + unsettled);
}

bool consumer::wants_replies() const {
    if (round_.reads == 0) return round_.awaits_check;
    return round_.blocks ? is_asked() : backlog_.bytes() < max_backlog_bytes_;
}

// Only one connection can be watched, so the other is polled while acknowledgements are in flight.
pollfd consumer::watched() {
    if (!settlements_.empty()) {
        hurry(milliseconds(settlements_.has_confirmed(commands_->posted_items()) ? 0 : 10));
        if (!is_asked() || !wants_replies() || awaits_acknowledgements()) return {commands_->socket().descriptor(), POLLIN, 0};
    }
    return {wants_replies() ? reads_->socket().descriptor() : -1, POLLIN, 0};
}

broker::clock::time_point consumer::next_idle_turn() noexcept {
    const bool only_waits = round_.blocks && round_.reads != 0 && held_.empty() && commands_->posted_items() == 0;
    return only_waits ? round_.deadline : broker::clock::time_point{};
}

// Lets other members have what the route has not begun. This one reclaims the rest before it reads on, which keeps the order.
void consumer::return_prefetched() {
    for (;;) {
        for (const entry_id& id : backlog_.remove_untouched()) give_back(id);
        if (!round_.is_open() || round_.blocks) break;
        accept_reply(reads_->await_reply());
    }
    flush();
}

// Keeps other consumers from reclaiming entries that are still in flight.
void consumer::serve() {
    if (only_observes_) return;
    commands_->poll_posted();
    settlements_.complete_confirmed(commands_->posted_items());
    if (!is_asked()) poll_round();
    const bool is_recovering = own_pending_ || claim_until_;  // a page released now would arrive after later entries
    const bool is_stalled = backlog_.age() > std::chrono::seconds(1) + 8 * window_.round_trip();
    if (config_.resume && is_stalled && !is_recovering) return_prefetched();
    if (round_.reads != 0 && round_.blocks && !is_asked() && held_.empty()) unblock_read();
    // While the route takes nothing, no read looks for gaps.
    if (has_begun_reading_ && !is_asked() && !round_.is_open() && checked_.is_due(std::chrono::seconds(1))) gaps_.check(*commands_);
    constexpr std::int64_t longest_period_ms = 20'000;  // other members may have a timeout when this one has none
    const std::int64_t period =
        config_.redelivery_timeout_ms > 0 ? std::min(config_.redelivery_timeout_ms / 3, longest_period_ms) : longest_period_ms;
    if (!renewed_.is_due(milliseconds(period))) return;
    std::vector<std::string> ids;
    ids.reserve(held_.size());
    for (const entry_id& id : held_) ids.push_back(id.text());
    for (const entry_id& id : set_idle_time("0", ids)) vanished_.insert(id);
    gaps_.note_vanished(vanished_.size());
}

// Returns the entries that no longer exist.
std::vector<entry_id> consumer::set_idle_time(std::string_view idle_ms, std::span<const std::string> ids) {
    if (ids.empty()) return {};
    std::vector<std::string> arguments(ids.begin(), ids.end());
    arguments.insert(arguments.end(), {"IDLE", std::string(idle_ms), "JUSTID"});
    const server_reply claimed = commands_->command({"XCLAIM", config_.stream, group_, name_, "0"}, arguments);
    std::vector<entry_id> missing;
    std::size_t matched = 0;
    for (const std::string& id : ids) {
        if (reply_view(claimed.get())[matched].text() == id)
            ++matched;
        else
            missing.push_back(entry_id::parse(id).value_or(entry_id{}));
    }
    return missing;
}

void consumer::take(sdk::batch& to, std::vector<entry_id>& receipts, const sdk::receive_call& call) {
    const std::size_t wanted_bytes = std::min<std::size_t>(4 << 20, max_backlog_bytes_);
    is_caught_up_ = false;
    poll_round();
    if (backlog_.empty() && !round_.is_open() && !(is_caught_up_ && call.drains())) fetch(call);
    if (awaits_acknowledgements()) {
        read_ahead(std::min<std::size_t>(read_count_, call.max_messages()));
        if (wants_replies()) hurry(milliseconds(2));  // only one connection can be watched
        return;
    }
    if (stamper_ && !backlog_.empty() && !held_.empty()) stamper_->begin_batch(*commands_, *held_.begin());
    for (; !backlog_.empty() && to.takes(call, backlog_.front().fields.find(config_.payload_field).text().size()); backlog_.pop()) {
        origins_.add(to, {.topic = config_.stream, .position = backlog_.front().id.milliseconds, .detail = backlog_.front().id.sequence});
        const sdk::added_message message = add_message(backlog_.front().id, backlog_.front().fields, to);
        if (stamper_) stamper_->stamp(backlog_.front(), message);
        receipts.push_back(backlog_.front().id);
    }
    if (to.size() == 0) return;
    if (stamper_) stamper_->finish_batch();
    batch_entries_[&to] = receipts;
    origins_.keep(to);
    if (!config_.resume) last_read_ = receipts.back().text();
    read_count_ = std::clamp<std::size_t>(wanted_bytes / (to.payload_bytes() / to.size() + 1), 1,
                                          std::min<std::size_t>(4 * read_count_, call.max_messages()));
    window_.note_progress(to.size(), broker::clock::now());
    read_ahead(read_count_);
}

// No round may be open: its entries are pending and not yet held, so reclaiming could take them for abandoned.
void consumer::fetch(const sdk::receive_call& call) {
    const std::size_t count = std::min<std::size_t>(read_count_, call.max_messages());
    if (claim_until_) return claim_in_order(std::to_string(count));
    if (own_pending_)
        read_own_pending(std::to_string(count));
    else if (config_.resume && broker::clock::now() >= next_reclaim_)
        reclaim(std::to_string(count));
    else
        return start_round(count, !call.drains());
    hurry();
}

void consumer::read_ahead(std::size_t count) {
    if (!config_.resume || round_.is_open() || !may_be_behind_) return;
    const auto now = broker::clock::now();
    if (claim_until_ || own_pending_ || now >= next_reclaim_) return;
    if (window_.room(backlog_.size(), now) >= std::max(count, backlog_.size())) start_round(count, false);
}

void consumer::read_own_pending(const std::string& count) {
    server_reply found =
        commands_->command({"XREADGROUP", "GROUP", group_, name_, "COUNT", count, "STREAMS", config_.stream, own_pending_.value_or("0-0")});
    const reply_view entries = reply_view(found.get())[0][1];
    own_pending_ = entries.size() == 0 ? std::nullopt : std::optional<std::string>(entries[entries.size() - 1][0].text());
    adopt(std::move(found), entries);
}

// Claims the oldest pending entries up to the first one that another member may still be processing, and waits at that one.
void consumer::claim_in_order(const std::string& count) {
    const server_reply pending = commands_->command({"XPENDING", config_.stream, group_, '(' + claimed_.text(), *claim_until_, count});
    const reply_view rows(pending.get());  // the id, the owner and the idle time
    if (rows.size() == 0) {
        claim_until_.reset();
        return hurry();
    }
    std::vector<std::string> ids;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if (rows[i][1].text() != name_ && rows[i][2].integer() < config_.redelivery_timeout_ms) break;
        ids.emplace_back(rows[i][0].text());
    }
    if (ids.empty()) {
        if (!std::exchange(has_logged_wait_, true))
            host().info("to keep the order, waiting until the member ", broker::quoted(rows[0][1].text()),
                        " acknowledges its entries or redelivery_timeout passes", broker::pending_first_advice);
        return;
    }
    server_reply found = commands_->command({"XCLAIM", config_.stream, group_, name_, "0"}, ids);
    const reply_view entries(found.get());
    claimed_ = entry_id::parse(ids.back()).value_or(claimed_);
    gaps_.report_deleted(ids.size() - std::min(ids.size(), entries.size()));
    adopt(std::move(found), entries);
    hurry();
}

void consumer::reclaim(const std::string& count) {
    const std::string min_idle =
        config_.redelivery_timeout_ms > 0 ? std::to_string(config_.redelivery_timeout_ms) : std::string(idle_when_returned);
    const auto asked_at = broker::clock::now();
    server_reply found = commands_->command({"XAUTOCLAIM", config_.stream, group_, name_, min_idle, reclaim_from_, "COUNT", count});
    window_.note_round_trip(broker::clock::now() - asked_at);
    const reply_view parts(found.get());
    reclaim_from_ = parts[0].text();
    if (reclaim_from_ == "0-0") next_reclaim_ = broker::clock::now() + std::chrono::seconds(1);
    std::size_t deleted = 0;
    for (std::size_t i = 0; i < parts[2].size(); ++i) {
        const entry_id id = entry_id::parse(parts[2][i].text()).value_or(entry_id{});
        if (held_.contains(id))
            vanished_.insert(id);
        else
            ++deleted;
    }
    gaps_.report_deleted(deleted);
    adopt(std::move(found), parts[1]);
}

void consumer::start_round(std::size_t count, bool may_block) {
    constexpr std::size_t max_reads = 256, max_entries_ahead = 64;
    const bool is_first_round = round_.count == 0;
    // Trimming is most likely to overtake a reader that is behind, so its last check must be recent.
    const bool is_behind = may_be_behind_ && config_.resume;
    const milliseconds max_check_age = (is_behind ? milliseconds(10) : tick) + std::chrono::floor<milliseconds>(3 * window_.round_trip());
    if (config_.resume && (checked_.is_due(max_check_age) || is_first_round)) gaps_.check(*commands_);
    if (claims_in_order_ && gaps_.has_seen_competitor() && !std::exchange(has_warned_of_competitor_, true))
        host().warn(sdk::join("another member reads the group ", broker::quoted(group_),
                              ", so entries are not delivered in order; for order, make the route exclusive",
                              broker::pending_first_advice));
    has_begun_reading_ = config_.resume;
    const std::size_t room = is_behind ? window_.room(backlog_.size(), broker::clock::now()) : 0;
    round_.reads = std::clamp<std::size_t>((room + count / 2) / count, 1, max_reads);
    round_.count = count;
    round_.entries = 0;
    round_.blocks = may_block && !is_behind;
    round_.awaits_check = is_behind;
    // A reply is held whole, so small ones limit the excess over the byte budget if entries suddenly grow.
    const std::size_t parts = round_.reads == 1 ? 1 : (count + max_entries_ahead - 1) / max_entries_ahead;
    round_.reads *= parts;
    std::vector<std::string> arguments{"COUNT", std::to_string((count + parts - 1) / parts)};
    if (round_.blocks) arguments.insert(arguments.end(), {"BLOCK", std::to_string(config_.block_ms)});
    arguments.insert(arguments.end(), {"STREAMS", std::string(std::string_view(config_.stream)), config_.resume ? ">" : last_read_});
    for (std::size_t i = 0; i < round_.reads; ++i)
        config_.resume ? reads_->queue({"XREADGROUP", "GROUP", group_, name_}, arguments) : reads_->queue({"XREAD"}, arguments);
    if (round_.awaits_check) gaps_.queue_request(*reads_);
    reads_->flush();
    is_read_unblocked_ = false;
    round_.deadline = broker::clock::now() + milliseconds(round_.blocks ? config_.block_ms : 0) + milliseconds(config_.command_timeout_ms);
}

void consumer::poll_round() {
    if (!round_.is_open()) return;
    while (wants_replies()) {
        server_reply found = reads_->poll_reply();
        if (!found && broker::clock::now() > round_.deadline) throw commands_->socket().timed_out();
        if (!found) return;
        accept_reply(std::move(found));
    }
    if (round_.is_open() || !backlog_.empty() || round_.entries != 0) return;
    is_caught_up_ = true;
}

void consumer::accept_reply(server_reply found) {
    round_.deadline = broker::clock::now() + milliseconds(config_.command_timeout_ms);
    if (round_.reads != 0) return accept_entries(std::move(found));
    if (!round_.stream_info) {
        round_.stream_info = std::move(found);
        return;
    }
    round_.awaits_check = false;
    gaps_.check(*commands_, std::exchange(round_.stream_info, {}), found);
    checked_.restart();
}

void consumer::accept_entries(server_reply found) {
    if (found->type == REDIS_REPLY_ERROR) throw failure_of(reply_view(found.get()).text());
    const reply_view entries = reply_view(found.get())[0][1];
    --round_.reads;
    round_.entries += entries.size();
    may_be_behind_ = round_.entries >= round_.count;
    if (const auto last = entry_id::parse(entries[entries.size() - 1][0].text())) {
        gaps_.note_read(entries.size(), *last);
        if (stamper_) stamper_->note_read(entry_id::parse(entries[0][0].text()).value_or(*last), *last);
    }
    adopt(std::move(found), entries, true);
}

// A pending entry that was deleted has no fields.
void consumer::adopt(server_reply owner, reply_view entries, bool are_consecutive) {
    std::vector<backlog::entry> fresh;
    fresh.reserve(entries.size());
    std::optional<entry_id> predecessor;
    std::size_t deleted = 0;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        const std::optional<entry_id> id = entry_id::parse(entries[i][0].text());
        if (!id) continue;
        if (entries[i][1].size() == 0) {
            acknowledged_.push_back(id->text());
            ++deleted;
        } else if (const std::size_t before = held_.size(); !config_.resume || (held_.insert(held_.end(), *id), held_.size() > before)) {
            fresh.push_back({*id, entries[i][1], predecessor});
        }
        if (are_consecutive) predecessor = id;
    }
    const std::size_t count = fresh.size();
    window_.note_arrival(count, backlog_.push(std::move(owner), std::move(fresh)));
    gaps_.report_deleted(deleted);
    if (deleted != 0) flush();
}

sdk::added_message consumer::add_message(entry_id id, reply_view fields, sdk::batch& to) {
    head_.clear();
    std::optional<std::string_view> payload;
    for (std::size_t i = 0; i + 1 < fields.size(); i += 2) {
        const std::string_view name = fields[i].text(), value = fields[i + 1].text();
        if (name == config_.payload_field && !payload)
            payload = value;
        else if (name == id_field && !value.empty())
            head_.id = sdk::id_from_text(value);
        else
            head_.header(redis_dialect, name, value, left_out_);
    }
    if (config_.plain_headers) broker::mark_headers(head_);
    if (!head_.id) head_.id = sdk::id_from_text(sdk::join(config_.stream, ' ', id.text()));
    constexpr std::uint64_t year_10000_ms = 253'402'300'800'000;  // a producer can choose any id
    if (id.milliseconds < year_10000_ms && !head_.metadata().get(broker::keys::timestamp))
        head_.time(broker::keys::timestamp, sdk::time_point::from_ms(static_cast<std::int64_t>(id.milliseconds)));
    if (config_.source_metadata) head_.any("mqb.src.redis_stream", config_.stream).text("mqb.src.redis_id", id.text());
    if (config_.source_metadata) head_.any(broker::keys::origin, config_.stream);
    return payload ? head_.add_to(to, *payload) : head_.add_to(to, fields_as_json(fields));
}

// The entries of a crashed consumer are reclaimed after the timeout, so a drain waits for them.
bool consumer::is_drained() {
    if (is_caught_up_) hurry(milliseconds(10));
    if (is_caught_up_ && has_begun_reading_) gaps_.check(*commands_);
    if (!is_caught_up_ || !config_.resume || config_.redelivery_timeout_ms == 0) return is_caught_up_;
    const server_reply pending = commands_->command({"XPENDING", config_.stream, group_});
    return std::cmp_less_equal(reply_view(pending.get())[0].integer(), held_.size());
}

// The base class would complete the call before the server responds. It later gives back these entries, which are no longer held.
sdk::status consumer::settle(sdk::settle_call& call) {
    has_settled_ = true;
    return hand_over(call, [this](settlements::call& taken) {
        guarded([&] { acknowledge(taken); });
        if (!taken) return;
        taken->all_gone();
        if (why_closed() != nullptr) return taken.complete(*why_closed());
        taken.complete(sdk::status::done);
    });
}

// Takes the call, unless its batch is from an earlier connection.
void consumer::acknowledge(settlements::call& call) {
    const auto ids = batch_entries_.find(call->batch());
    if (ids == batch_entries_.end()) return;
    for (const sdk::settle_entry entry : *call)
        if (entry.is_final()) record(ids->second[entry.index()], entry);
    flush();
    settlements_.add(std::move(call));
}

void consumer::cancel(std::uint64_t id) {
    if (has_settled_) post([this, id] { settlements_.cancel(id); });
    broker::log_consumer<entry_id>::cancel(id);
}

bool consumer::record(const entry_id& of, const sdk::settle_entry& /*entry*/) {
    vanished_.erase(of);
    if (held_.erase(of) != 0) acknowledged_.push_back(of.text());
    return true;
}

void consumer::give_back(const entry_id& of) {
    vanished_.erase(of);
    if (held_.erase(of) != 0) returned_.push_back(of.text());
}

void consumer::flush() {
    gaps_.note_vanished(vanished_.size());
    if (!acknowledged_.empty()) {
        commands_->post({"XACK", config_.stream, group_}, acknowledged_);
        settlements_.note_posted(acknowledged_.size());
    }
    acknowledged_.clear();
    if (returned_.empty()) return;
    gaps_.report_deleted(set_idle_time(idle_when_returned, std::exchange(returned_, {})).size());
    reclaim_from_ = "0-0";
    next_reclaim_ = {};
}

void consumer::go_back(std::span<const sdk::position_gap> gaps) {
    const auto id_at = [](sdk::log_position position) { return entry_id{position.high, position.low}; };
    for (const sdk::position_gap& gap : gaps) {
        stamper_->require_own(gap);
        require_entries(host(), *commands_, config_.stream, id_at(gap.begin), id_at(gap.end));
    }
    const auto earliest = std::ranges::min_element(gaps, {}, &sdk::position_gap::begin);
    rewind_group(*commands_, config_.stream, group_, id_at(earliest->begin));
}

std::vector<sdk::commit_mark> consumer::exchange_marks(std::span<const sdk::commit_mark> changed) {
    return marks_.exchange(*commands_, changed);
}

std::optional<std::uint64_t> consumer::lag() {
    if (!config_.resume) return {};
    commands_->queue({"XINFO", "GROUPS", config_.stream});
    const server_reply groups = commands_->await_reply();
    const reply_view unread = find_group(groups, group_).find("lag");
    if (!unread.is(REDIS_REPLY_INTEGER)) return {};
    poll_round();  // the server no longer counts what it has sent on the other connection
    return static_cast<std::uint64_t>(unread.integer()) + backlog_.size();
}

}  // namespace mqb::redis_streams
