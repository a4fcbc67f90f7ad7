#include "state.hpp"

namespace mqb::kafka::stamps {

namespace {

constexpr char log_tag = 'L';
constexpr char refusals_tag = 'R';
constexpr char ids_tag = 'I';
constexpr std::size_t max_ids_per_record = 4096;
constexpr std::uint64_t max_expiry_ms = INT64_MAX - 1;  // the integers of SQLite are signed
// A transaction may delete this many ids more than it adds.
constexpr std::size_t max_extra_deletions = 4096;

std::uint64_t shortened(const sdk::stamp_hash& hash) noexcept { return mqb_get_le(hash.data(), 8); }

}  // namespace

std::optional<id_group> id_group_of(std::string_view key) {
    if (!key.starts_with(ids_tag)) return std::nullopt;
    sdk::detail::stamp_fields fields(key.substr(1));
    const id_group group{fields.number(8), fields.number(8)};
    if (fields.is_truncated() || !fields.rest().empty() || group.expiry_ms > max_expiry_ms) return std::nullopt;
    return group;
}

std::string state::encode_key(id_group key) {
    std::string bytes(1, ids_tag);
    sdk::detail::append_le(bytes, key.expiry_ms, 8);
    sdk::detail::append_le(bytes, key.hash, 8);
    return bytes;
}

const std::string& state::key_of_log(char tag, const sdk::stamp& stamp) {
    key_buffer_.clear();
    key_buffer_.push_back(tag);
    sdk::detail::append_le(key_buffer_, stamp.log.size(), 2);
    return key_buffer_.append(stamp.log).append(stamp.incarnation);
}

bool state::apply(std::string_view key, std::optional<std::string_view> value) {
    if (key.starts_with(log_tag) || key.starts_with(refusals_tag)) return apply_log(key, value);
    if (key.starts_with(ids_tag)) return apply_ids(key, value);
    return key == takeover_key;
}

bool state::apply_log(std::string_view key, std::optional<std::string_view> value) {
    if (!value) {
        logs_.erase(std::string(key));
        archive_.erase(key);
        return true;
    }
    auto committed = sdk::committed_set::decode(*value);
    if (!committed) return false;
    make_room();
    logs_[std::string(key)] = std::move(*committed);
    return true;
}

// The logs that are in use come back at their next message.
void state::make_room() {
    if (logs_.size() < max_resident_logs) return;
    for (const auto& [key, log] : logs_) archive_.put(key, log.encode());
    logs_.clear();
}

bool state::apply_ids(std::string_view key, std::optional<std::string_view> value) {
    const std::optional<id_group> group = id_group_of(key);
    if (!group || (value && value->size() % id_entry_size != 0)) return false;
    if (value)
        ids_.insert(*group, *value);
    else
        ids_.erase(*group);
    return true;
}

void state::clear() {
    logs_.clear();
    archive_ = log_archive(directory_);
    ids_.clear();
}

const sdk::committed_set* state::find_log(char tag, const sdk::stamp& stamp) {
    const std::string& key = key_of_log(tag, stamp);
    for (const log_map* logs : {&pending_logs_, &logs_}) {
        if (const auto found = logs->find(key); found != logs->end()) return &found->second;
    }
    const std::string archived = archive_.get(key);
    if (archived.empty()) return nullptr;
    if (!apply_log(key, archived)) throw std::logic_error("an archived log cannot be read back");
    return &logs_.at(key);
}

sdk::claim_state state::state_of(const sdk::id_claim& claim) {
    using enum sdk::claim_state;
    const id_entry entry{claim.key, shortened(claim.digest)};
    if (const auto pending = pending_ids_.find(&entry); pending != pending_ids_.end())
        return (*pending)->digest == entry.digest ? same_digest : other_digest;
    const std::optional<std::string> digest = ids_.digest_of(sdk::view_of_hash(entry.id), now_ms_);
    if (!digest) return absent;
    return sdk::view_of_hash(claim.digest).starts_with(*digest) ? same_digest : other_digest;
}

verdict state::judge(const sdk::stamp& stamp) {
    const sdk::committed_set* const written = stamp.is_id() ? nullptr : find_log(log_tag, stamp);
    const verdict result = sdk::judge_stamp(stamp, written, [this](const sdk::id_claim& claim) { return state_of(claim); });
    if (result != verdict::fresh || stamp.is_id() || stamp.is_replay() || retries_refused_) return result;
    const sdk::committed_set* const refused = find_log(refusals_tag, stamp);
    return refused && refused->contains(stamp) ? verdict::refused : verdict::fresh;
}

bool state::is_new_incarnation(const sdk::stamp& stamp) {
    if (stamp.is_id() || find_log(log_tag, stamp)) return false;
    std::string_view prefix = key_of_log(log_tag, stamp);
    prefix.remove_suffix(stamp.incarnation.size());
    const auto sibling = logs_.lower_bound(prefix);
    return (sibling != logs_.end() && sibling->first.starts_with(prefix)) || archive_.has_incarnation_of(prefix);
}

const sdk::committed_set* state::find_written(const sdk::stamp& stamp) { return find_log(log_tag, stamp); }

void state::add_reader(const sdk::stamp& stamp) { pending_log(log_tag, stamp); }

std::set<std::pair<std::string, std::string>> state::logs_of(std::string_view source) const {
    const std::string prefix = sdk::join(source, '/');
    std::set<std::pair<std::string, std::string>> found;
    const auto collect = [&](std::string_view key) {
        sdk::detail::stamp_fields fields(key.substr(1));
        const std::string_view log = fields.bytes(fields.number(2));
        if (log.starts_with(prefix) || log == source) found.emplace(log, fields.rest());
    };
    for (const auto& [key, log] : logs_) collect(key);
    archive_.for_each_key(collect);
    return found;
}

std::string state::stored_log_of(const sdk::stamp& stamp) {
    std::string furthest(stamp.log);
    const sdk::committed_set* const own = find_written(stamp);
    if (own && own->top() != sdk::log_position()) return furthest;
    sdk::log_position furthest_top;
    for (const auto& [log, incarnation] : logs_of(sdk::source_of(stamp))) {
        if (incarnation != stamp.incarnation) continue;
        sdk::stamp other = stamp;
        other.log = log;
        const sdk::committed_set* const written = find_written(other);
        if (!written || written->top() <= furthest_top) continue;
        furthest = log;
        furthest_top = written->top();
    }
    return furthest;
}

void state::add(const sdk::stamp& stamp, sdk::log_progress* progress) {
    sdk::for_each_claim(stamp, [&](const sdk::id_claim& claim) {
        if (claim.is_shared && state_of(claim) != sdk::claim_state::absent) return;
        pending_entries_.push_back({claim.key, shortened(claim.digest)});
        pending_ids_.insert(&pending_entries_.back());
        pending_retention_ = std::max(pending_retention_, sdk::claim_retention(stamp));
    });
    if (stamp.is_id()) return;
    if (stamp.is_replay())
        pending_log(log_tag, stamp).add_replay(stamp);
    else if (progress)
        progress->add(pending_log(log_tag, stamp), stamp);
    else
        pending_log(log_tag, stamp).add(stamp);
}

void state::add_refusal(const sdk::stamp& stamp, const sdk::log_progress* progress) {
    if (stamp.is_id() || stamp.is_replay()) return;  // its replay has the same stamp
    if (!retries_refused_) pending_log(refusals_tag, stamp).add(stamp);
    if (progress) return progress->note_refusal(pending_log(log_tag, stamp), stamp);
    pending_log(log_tag, stamp).note_refusal(stamp);
}

const sdk::committed_set& state::mark_reused(const sdk::stamp& stamp) {
    sdk::committed_set& log = pending_log(log_tag, stamp);
    log.mark_reused();
    return log;
}

sdk::committed_set& state::pending_log(char tag, const sdk::stamp& stamp) {
    if (const auto pending = pending_logs_.find(key_of_log(tag, stamp)); pending != pending_logs_.end()) return pending->second;
    const sdk::committed_set* const committed = find_log(tag, stamp);
    return pending_logs_[key_of_log(tag, stamp)] = committed ? *committed : sdk::committed_set();
}

std::vector<state_record> state::changes(std::uint64_t now_ms) {
    std::vector<state_record> records;
    for (const id_group& group : ids_.expired_groups(now_ms, pending_entries_.size() + max_extra_deletions))
        records.push_back({encode_key(group), std::nullopt});
    for (const auto& [key, log] : pending_logs_) records.push_back({key, log.encode()});

    const std::uint64_t expiry = std::min(now_ms + static_cast<std::uint64_t>(pending_retention_.count()), max_expiry_ms);
    std::string value;
    for (const id_entry& entry : pending_entries_) {
        value += sdk::view_of_hash(entry.id);
        sdk::detail::append_le(value, entry.digest, 8);
        if (value.size() < max_ids_per_record * id_entry_size && &entry != &pending_entries_.back()) continue;
        records.push_back({encode_key({expiry, shortened(sdk::stamp_hash_of(value))}), value});
        value.clear();
    }
    return records;
}

void state::roll_back() noexcept {
    pending_logs_.clear();
    pending_ids_.clear();
    pending_entries_.clear();
    pending_retention_ = {};
}

}  // namespace mqb::kafka::stamps
