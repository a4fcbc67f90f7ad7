// The committed positions of each log, whose rows are also the locks between hosts.
#pragma once

#include "state_table.hpp"

#include <mqb/sdk/committed_set.hpp>
#include <mqb/sdk/host.hpp>

namespace mqb::sqlx {

// A row stands for one incarnation of one log in one scope. All id stamps of a scope share the row of the log without a name, which
// is only a lock. A transaction calls clear(), want() for each stamp, lock(), and after changing the sets, save(). Threads: one.
class log_table {
public:
    // A refused message has a dead letter. If its redelivery were written, a replay of that letter would repeat it.
    struct positions {
        sdk::committed_set committed, refused;
        bool operator==(const positions&) const = default;
    };

    // `database` must outlive it.
    log_table(sdk::host_ref host, connection& database, std::string scope);
    table_description create();

    void clear() noexcept;
    // The sets are filled by lock(), and are valid until clear().
    positions& want(const sdk::stamp& stamp);
    // Waits for the transactions of other connections, including a commit whose response was lost.
    void lock();
    // Undoes the changes since lock().
    void revert();
    void save();

private:
    struct log_state {
        std::string log, incarnation, log_id;
        std::optional<positions> stored;  // nothing until the row is locked
        positions current;
    };

    void lock_existing();
    void insert(const std::string& id, const log_state& state);
    void warn_if_recreated(const std::string& id, const log_state& state);

    sdk::host_ref host_;
    connection& database_;
    std::string scope_;
    std::map<std::string, log_state, std::less<>> logs_;  // by the id of the row, which is the order of locking
    log_state* last_wanted_ = nullptr;
    std::string last_warned_id_;
};

}  // namespace mqb::sqlx
