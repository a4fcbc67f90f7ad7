#include "entries.hpp"

namespace mqb::sqlite {

void entries::committed() {
    ended_leases_.clear();
    log_.committed();
}

void entries::rolled_back() {
    log_.rolled_back();
    for (auto& one : std::exchange(ended_leases_, {})) leases_.insert(std::move(one));
    first_expiry_ = 0;
}

void entries::apply(const std::string& prefix, const sdk::store_entry& entry) {
    key_.assign(prefix).append(entry.key());
    auto at = leases_.empty() ? leases_.end() : leases_.find(key_);
    if (at != leases_.end() && at->second.expires <= now_) leases_.erase(std::exchange(at, leases_.end()));
    stored* const lease = at == leases_.end() ? nullptr : &at->second;
    if (entry.verb() == MQB_GET) return get(entry, lease);
    if (entry.verb() == MQB_PUT) return put(entry, at);
    if (entry.verb() == MQB_SCAN) return scan(prefix.size(), entry);
    const std::uint64_t version = version_now(lease);
    if (!entry.is_admitted(version)) return;
    if (entry.verb() == MQB_DELETE) {
        lease ? ended_leases_.push_back(leases_.extract(at)) : log_.write(key_, 0, 0, {});
        entry.ok();
    } else if (entry.verb() == MQB_RENEW) {
        lease ? void(lease->expires = entry.expiry_ns() ? expiry_of(entry) : UINT64_MAX) : renew(noted(expiry_of(entry)));
        entry.ok(version);
    }
}

std::uint64_t entries::expiry_of(const sdk::store_entry& entry) const noexcept {
    return entry.expiry_ns() == 0 ? 0 : now_ + (entry.expiry_ns() - 1) / 1'000'000 + 1;
}

std::uint64_t entries::noted(std::uint64_t expiry) noexcept {
    if (expiry != 0) first_expiry_ = std::min(first_expiry_, expiry);
    return expiry;
}

bool entries::read(const auto& use) {
    if (const stored* const logged = log_.find(key_)) {
        if (logged->is_live_at(now_)) use(logged->version, logged->expires, logged->value);
        return logged->is_live_at(now_);
    }
    const auto row = get_(key_, now_);
    if (row) use(row.number(0), row.number(1), row.bytes(2));
    return bool(row);
}

void entries::renew(std::uint64_t expiry) {
    if (!log_.is_active()) return void(renew_(key_, expiry));
    stored present;
    if (read([&](std::uint64_t version, std::uint64_t, std::string_view value) { present = {std::string(value), version, expiry}; }))
        log_.write(key_, present.version, present.expires, present.value);
}

std::uint64_t entries::version_now(const stored* lease) {
    if (lease) return lease->version;
    std::uint64_t found = 0;
    read([&](std::uint64_t version, std::uint64_t, std::string_view) { found = version; });
    return found;
}

void entries::get(const sdk::store_entry& entry, const stored* lease) {
    const auto tell = [&](std::uint64_t version, std::uint64_t expiry, std::string_view value) {
        entry.found(entry.key(), sdk::borrowed(value), version, ns_until(expiry));
        entry.ok(version);
    };
    if (lease) return tell(lease->version, lease->expires, lease->value);
    if (!read(tell)) entry.absent();
}

void entries::put(const sdk::store_entry& entry, lease_map::iterator lease) {
    const std::string_view value = sdk::view(entry.value());
    const std::uint64_t expiry = expiry_of(entry);
    const bool is_leased = lease != leases_.end();
    if (entry.condition() == MQB_IF_VERSION && !is_leased && !log_.is_active()) {
        replace_(key_, version_, noted(expiry), value, entry.version(), now_);
        if (sqlite3_changes(in_.get()) != 0) return entry.ok(version_);
    }
    if (entry.condition() != MQB_ALWAYS && !entry.is_admitted(version_now(is_leased ? &lease->second : nullptr))) return;
    if (is_alone_ && entry.is_lease() && entry.condition() == MQB_IF_ABSENT && expiry != 0) {
        leases_.emplace(key_, stored{std::string(value), ++lease_version_, expiry});
        return entry.ok(lease_version_);
    }
    log_.write(key_, version_, noted(expiry), value);
    if (is_leased) ended_leases_.push_back(leases_.extract(lease));
    entry.ok(version_);
}

void entries::scan(std::size_t prefix, const sdk::store_entry& entry) {
    const std::string from = std::max(key_, key_.substr(0, prefix).append(sdk::view(entry.value())) + '\0');
    write_log::entry_map all;
    for (auto row = scan_(from, now_); row && row.bytes(3).starts_with(key_) && all.size() < entry.limit(); row.next())
        if (!log_.find(row.bytes(3))) all.emplace(row.bytes(3), stored{std::string(row.bytes(2)), row.number(0), row.number(1)});
    log_.collect(key_, from, now_, entry.limit(), all);
    for (const auto& one : leases_)
        if (one.first >= from && one.first.starts_with(key_) && one.second.expires > now_) all.insert(one);
    while (all.size() > entry.limit()) all.erase(std::prev(all.end()));
    for (const auto& [key, one] : all)
        entry.found(std::string_view(key).substr(prefix), sdk::borrowed(one.value), one.version, ns_until(one.expires));
    entry.ok();
}

void entries::sweep(std::uint64_t count) {
    if (count == 0 || !may_have_expired(now_)) return;
    if (swept_.empty()) first_expiry_ = log_.first_expiry();
    std::string last;
    bool is_at_end = true, has_expired = false;
    if (const auto ahead = look_ahead_(swept_, now_, count)) {
        is_at_end = ahead.number(0) < count;
        last = ahead.bytes(1);
        has_expired = ahead.number(2) != 0;
        noted(ahead.number(3));
    }
    if (has_expired) sweep_(swept_, now_, last);
    swept_ = is_at_end ? std::string() : std::move(last);
}

void entries::forget_leases(std::uint64_t now) {
    std::erase_if(leases_, [&](const auto& one) { return one.second.expires <= now; });
}

}  // namespace mqb::sqlite
