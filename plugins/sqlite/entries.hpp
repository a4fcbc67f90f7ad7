// entries: the keys of one file, inside a transaction. Times are ms of the store's own clock; an expiry of 0 is none.
#pragma once

#include "write_log.hpp"

#include <mqb/sdk/store.hpp>

#include <unordered_map>

namespace mqb::sqlite {

// Threads: one at a time. Errors: as of connection.
class entries {
public:
    // is_alone: no other process has the file, so leases stay in memory and end with this one.
    entries(const connection& in, write_log& log, bool is_alone) : in_(in), log_(log), is_alone_(is_alone) {}

    // version: of all that is written until the next begin.
    void begin(std::uint64_t now, std::uint64_t version) noexcept { now_ = now, version_ = version; }
    // prefix: of all keys of its table.
    void apply(const std::string& prefix, const sdk::store_entry& entry);
    void committed();
    void rolled_back();

    bool may_have_expired(std::uint64_t now) const noexcept { return !swept_.empty() || first_expiry_ <= now; }
    // Looks at so many keys, from where it was, and removes those that have expired. An index by time would double every write.
    void sweep(std::uint64_t count);
    void forget_leases(std::uint64_t now);

private:
    using stored = stored_entry;
    using lease_map = std::unordered_map<std::string, stored>;

    void get(const sdk::store_entry& entry, const stored* lease);
    void put(const sdk::store_entry& entry, lease_map::iterator lease);
    void scan(std::size_t prefix, const sdk::store_entry& entry);
    // Calls `use` with the version, the expiry and the value of the key at hand. False if it has none.
    bool read(const auto& use);
    void renew(std::uint64_t expiry);
    std::uint64_t version_now(const stored* lease);
    std::uint64_t expiry_of(const sdk::store_entry& entry) const noexcept;
    std::uint64_t noted(std::uint64_t expiry) noexcept;
    std::uint64_t ns_until(std::uint64_t expiry) const noexcept { return expiry == 0 ? 0 : (expiry - now_) * 1'000'000; }

    const connection& in_;
    write_log& log_;
    const bool is_alone_;
    std::uint64_t now_ = 0, version_ = 0;
    std::string key_;  // of the entry at hand, with its prefix
    lease_map leases_;
    std::vector<lease_map::node_type> ended_leases_;  // by this transaction
    std::uint64_t lease_version_ = std::uint64_t{1} << 62;
    std::string swept_;  // the last key that the present round of sweeping has seen
    std::uint64_t first_expiry_ = 0;

    const statement get_{in_, "SELECT version, expires, value FROM mqb_entries WHERE key = ?1 AND expires NOT BETWEEN 1 AND ?2"};
    const statement replace_{
        in_,
        "UPDATE mqb_entries SET version = ?2, expires = ?3, value = ?4 WHERE key = ?1 AND version = ?5 AND expires NOT BETWEEN 1 AND ?6"};
    const statement renew_{in_, "UPDATE mqb_entries SET expires = ?2 WHERE key = ?1"};
    const statement scan_{
        in_, "SELECT version, expires, value, key FROM mqb_entries WHERE key >= ?1 AND expires NOT BETWEEN 1 AND ?2 ORDER BY key"};
    const statement look_ahead_{in_,
                                "SELECT count(*), max(key), sum(expires BETWEEN 1 AND ?2), min(expires) FILTER (WHERE expires > ?2) "
                                "FROM (SELECT key, expires FROM mqb_entries WHERE key > ?1 ORDER BY key LIMIT ?3)"};
    const statement sweep_{in_, "DELETE FROM mqb_entries WHERE key > ?1 AND key <= ?3 AND expires BETWEEN 1 AND ?2"};
};

}  // namespace mqb::sqlite
