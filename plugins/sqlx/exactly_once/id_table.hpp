// The committed ids, each with the digest of its payload and its expiry.
#pragma once

#include "state_table.hpp"

#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/stamp_verdict.hpp>

namespace mqb::sqlx {

// A transaction calls clear(), want() for each stamp, load() under the lock of the scope, add() for each written one, and save().
// Times are those of the database, so the clocks of hosts need not agree. Threads: one.
class id_table {
public:
    struct entry {
        std::optional<sdk::stamp_hash> digest;  // nothing: the id is unknown or has expired
        std::int64_t new_expiry_ms = 0;         // 0 unless this transaction adds the id
        bool has_expired_row = false;
    };

    // `database` must outlive it.
    id_table(connection& database, std::string scope) : database_(database), scope_(std::move(scope)) {}
    table_description create();

    void clear() noexcept { entries_.clear(); }
    void want(const sdk::stamp& stamp);
    void load();
    sdk::claim_state state_of(const sdk::id_claim& claim);
    void add(const sdk::stamp& stamp);
    void save();
    // Deletes expired ids of all scopes faster than save() adds new ones. Call it between transactions.
    void purge_if_due();

private:
    entry& entry_of(const sdk::id_claim& claim);
    std::int64_t read_clock();
    void load_rows(const statement& query);

    connection& database_;
    std::string scope_, key_text_;
    std::map<sdk::stamp_hash, entry> entries_;
    std::int64_t now_ms_ = 0;
    std::size_t added_since_purge_ = 0;
    broker::clock::time_point next_purge_;
};

}  // namespace mqb::sqlx
