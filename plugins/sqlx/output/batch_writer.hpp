// Writes rows in transactions, and finds the messages that the server refuses.
#pragma once

#include "batch_limit.hpp"
#include "options/config.hpp"
#include "sql/bulk.hpp"

namespace mqb::sqlx {

class row_probe;
class stamped_transaction;

// Rows collect in the pending batch while the server works on the running one. Batches commit in order, and the connection is free
// only while none is running. After an exception, the writer must be destroyed. Threads: one.
class batch_writer {
public:
    struct refusal {
        std::string reason;
        std::string column = {};  // of the refused value, if the server has named it
    };

    struct outcomes {
        std::function<void(const bulk::row&)> written;
        std::function<void(std::uint64_t ticket, const refusal&)> refused;
        std::function<void(std::uint64_t ticket)> duplicate;
        // Optional. It may use the connection, and add to the transaction that ends with this message.
        std::function<void(std::uint64_t ticket, std::vector<statement>&)> submitting;
        std::function<void(std::uint64_t ticket, const std::string& reason)> failed;  // alone, and it may succeed later
    };

    // The references must outlive the writer, as must `stamps`, which is null without exactly-once delivery,
    // and `probe`, which is null if no message may be given up.
    batch_writer(sdk::host_ref host, const config& options, connection& database, batch_limit& limit, outcomes report,
                 stamped_transaction* stamps, row_probe* probe);

    bulk& pending() noexcept { return *pending_; }
    bool is_full() const noexcept;
    bool is_running() const noexcept { return running_ != nullptr; }

    // How long start() should wait for the rows that replace the last confirmed ones. Otherwise the route's send window splits into
    // two transactions that take turns, which halves the rate to a distant server.
    std::chrono::milliseconds gathering_time() const;
    // Submits the pending batch unless one is running, and returns whether it did.
    bool start();
    void finish(bool waits);
    // Writes all rows, which frees the connection. Do not call it between the rows of one message.
    connection& drain();
    // Whether the following rows are written without the checks and cascades of foreign keys. A change drains.
    void ignore_foreign_keys(bool ignores);
    // Every exception that it has thrown concerns earlier messages or the connection.
    bool has_failed() const noexcept { return has_failed_; }

private:
    using row_span = std::span<const bulk::row>;

    bool may_commit_early(row_span rows) const;
    void expect_refill();
    void submit(const bulk& batch, std::vector<statement> statements, row_span rows, bool ignores_foreign_keys);
    std::vector<statement> statements_without_duplicates(const bulk& batch, row_span rows) const;
    bool commit(bool waits);
    void report_unmatched(std::uint32_t messages);
    void abandon(const sql_error& error);
    void switch_foreign_keys(bool ignores);
    void recover(const sql_error& error);
    void search(const bulk& batch);
    void isolate(const bulk& batch, row_span rows, const sql_error& error, int attempts);
    void repeat_singly(const bulk& batch, row_span rows);
    void write(const bulk& batch, row_span rows, int attempts);
    void write_despite_foreign_key(const bulk& batch, row_span rows, const sql_error& violation);
    void confirm(row_span rows) const;

    sdk::host_ref host_;
    const config& config_;
    connection& database_;
    batch_limit& limit_;
    outcomes report_;
    stamped_transaction* stamps_;
    row_probe* probe_;
    std::unique_ptr<bulk> pending_, running_;
    std::vector<statement> submitted_;
    const bool is_distant_;
    const bool expects_matches_;
    bool has_warned_of_unmatched_ = false;
    bool has_kept_writes_ = false;  // the latest rollback was incomplete
    bool has_warned_of_repeats_ = false;
    bool commits_early_ = false;  // the running batch
    broker::clock::time_point started_at_, gather_until_;
    std::size_t expected_rows_ = 0;
    bool ignores_foreign_keys_ = false, session_ignores_foreign_keys_ = false;
    bool has_warned_of_foreign_key_ = false, has_failed_ = false;
};

}  // namespace mqb::sqlx
