// Commits rows together with the stamps of their messages, and leaves out the messages that the database already has.
#pragma once

#include "id_table.hpp"
#include "log_table.hpp"
#include "options/config.hpp"
#include "sql/guarded_transaction.hpp"

#include <mqb/sdk/skip_reports.hpp>

namespace mqb::sqlx {

// Each transaction is begin(), submit(), connection::finish() and commit(), or ends with abandon() after an sql_error.
// Invariant: stamps are read under a lock that is held until the commit, and no transaction uses what an earlier one has read. So
// an unknown commit, another replica and a host that was frozen need no special case. Threads: one.
class stamped_transaction {
public:
    // The stamp of a message that has no outcome yet.
    using stamp_finder = std::function<sdk::stamp(std::uint64_t ticket)>;

    // Creates the tables of stamps. The references must outlive it.
    stamped_transaction(sdk::host_ref host, const config& options, connection& database, const std::string& scope, stamp_finder finder,
                        bool retries_refused, sdk::position_witness& witness);

    // Throws a rejected sql_error if a message is refused for its stamp, and bad_config if its log has reused positions, has
    // another reader or lacks earlier commits.
    void begin(std::span<const bulk::row> rows);
    void submit(std::span<statement> writes) { transaction_->submit(writes); }
    void commit();
    void abandon(const sql_error& cause) { transaction_->abandon(cause); }

    // These describe the rows of the last begin().
    [[nodiscard]] bool has_duplicates() const noexcept { return !duplicates_.empty(); }
    [[nodiscard]] bool is_duplicate(std::uint64_t ticket) const { return std::ranges::binary_search(duplicates_, ticket); }

    // Call it before refusing a message. It runs a transaction of its own. False: the message is a duplicate instead.
    bool admit_refusal(std::uint64_t ticket, bool is_final);
    // Between transactions.
    std::vector<std::optional<sdk::mark_loss>> check(std::span<const sdk::commit_mark> marks);

private:
    struct candidate {
        std::uint64_t ticket;
        sdk::stamp stamp;
        log_table::log_state* log;
    };

    bool may_have_data_of(std::span<const sdk::commit_mark> marks);
    void clear() noexcept;
    void want(std::uint64_t ticket);
    void lock_and_load();
    bool add(const candidate& message);
    sdk::stamp_verdict judge(const candidate& message);
    bool skip_if_written(const candidate& message, sdk::stamp_verdict verdict);
    [[noreturn]] void stop_at_reuse(const candidate& message);

    sdk::host_ref host_;
    const config& options_;
    connection& database_;
    sdk::position_witness& witness_;
    bool retries_refused_;
    bool has_reported_unproven_ = false;
    std::unique_ptr<guarded_transaction> transaction_;
    log_table logs_;
    id_table ids_;
    stamp_finder find_stamp_;
    sdk::floor_skip_report floor_skips_;
    std::vector<candidate> candidates_;
    std::vector<std::uint64_t> duplicates_;  // ascending
};

}  // namespace mqb::sqlx
