// The committed positions of each log, whose rows are also the locks between hosts.
#pragma once

#include "log_rows.hpp"

#include <mqb/sdk/stamp_marks.hpp>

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
    struct log_state {
        std::string id, log, label, incarnation, log_id;
        std::optional<positions> stored;  // nothing until the row is locked
        positions current;
        std::optional<sdk::log_progress> progress;  // nothing for ids and replays
    };

    // `database` must outlive it.
    log_table(sdk::host_ref host, connection& database, std::string scope, sdk::new_reader_policy policy);
    table_description create();

    void clear() noexcept;
    // The sets are filled by lock(), and are valid until clear().
    log_state& want(const sdk::stamp& stamp);
    // Waits for the transactions of other connections, including a commit whose response was lost.
    void lock();
    // Undoes the changes since lock().
    void revert();
    void save();
    // After the commit.
    void confirm();
    // Outside a transaction.
    std::vector<std::optional<sdk::mark_loss>> check(std::span<const sdk::commit_mark> marks);
    // Whether the scope has a row that was last written before this time.
    bool has_row_before(std::uint64_t time_ms);

private:
    void lock_existing();
    void warn_if_recreated(const std::string& id, const log_state& state);

    sdk::host_ref host_;
    connection& database_;
    std::string scope_;
    log_rows rows_;
    std::map<std::string, log_state, std::less<>> logs_;  // by the id of the row, which is the order of locking
    log_state* last_wanted_ = nullptr;
    std::string last_warned_id_;
};

}  // namespace mqb::sqlx
