// One queue in its database: opening, reading and the record of its progress.
//
// Invariants:
//   - Each change of the files holds the lock of the progress file.
//   - A call that meets damage throws `disconnected`. Destruction then marks the database, and the next open rebuilds it.
//   - Nothing is written to a database that is marked or has been replaced.
#pragma once

#include "progress_file.hpp"
#include "queue_schema.hpp"

#include <mqb/sdk/host.hpp>

#include <map>
#include <mutex>

namespace mqb::sqlite {

// Threads: one at a time. Errors: as of connection.
class queue_file {
public:
    queue_file(queue_config settings, sdk::host_ref host);
    queue_file(const queue_file&) = delete;
    queue_file& operator=(const queue_file&) = delete;
    ~queue_file();

    [[nodiscard]] const queue_config& settings() const { return settings_; }
    [[nodiscard]] const queue_paths& paths() const { return paths_; }
    [[nodiscard]] const connection& database() const { return *database_; }
    [[nodiscard]] const std::string& name() const { return database_->name(); }
    // Prepares each statement once. `sql` is a literal.
    const statement& query(const char* sql);

    // The database has lost its name. SQLite keeps using it, where nobody else reads or writes.
    [[nodiscard]] bool was_replaced() const;
    // Its progress file went with it, so no open will notice the loss.
    [[nodiscard]] bool was_removed_with_progress() const { return progress_.was_removed(); }
    [[nodiscard]] bool was_rebuilt() { return progress().rebuilds != rebuilds_at_open_; }
    [[nodiscard]] bool is_damaged() const { return !database_->damage().empty() || file_exists(paths_.damage_mark); }

    [[nodiscard]] std::uint64_t last_number();   // that the file has ever given
    [[nodiscard]] std::uint64_t first_number();  // of the queue; 0 if it is empty
    // The same as first_number, but takes a message that has survived its deletion for damage.
    [[nodiscard]] std::uint64_t first_number_after_deleting(std::uint64_t deleted);
    [[nodiscard]] bool has_messages_after(std::uint64_t number);
    // Passes the messages after `number` to `take` in order, until that returns false.
    void read_after(std::uint64_t number, const std::function<bool(const stored_message&)>& take);

    // Throws `disconnected` if the database must not be written any more.
    [[nodiscard]] std::unique_lock<progress_file> lock();
    [[nodiscard]] queue_progress progress();
    // Needs the lock. Neither number falls.
    void note_progress(std::uint64_t settled, std::uint64_t written);
    // Needs the lock. Records for all queues of the file that a missing database is no loss.
    void note_all_settled();
    // Reports the losses of rebuilds as gaps. Unless it `forgets` them, the next reader reports them too.
    void report_losses(sdk::host_ref host, bool forgets);

private:
    void open_or_rebuild(sdk::host_ref host);
    [[nodiscard]] std::string try_to_open();
    void open_database();
    [[nodiscard]] bool should_have_messages() const;
    void close_database();
    void mark_as_damaged(std::string_view cause) const;
    [[nodiscard]] queue_progress progress_in_database();
    void refuse_hidden_message(std::uint64_t after, std::uint64_t before);
    void refuse_abandoned_file() const;

    const queue_config settings_;
    const queue_paths paths_;
    progress_file progress_;
    std::optional<connection> database_;
    std::map<const char*, statement> statements_;
    queue_progress last_progress_;
    std::uint64_t rebuilds_at_open_ = 0;
};

// A write transaction, which is rolled back unless it is committed.
class queue_transaction {
public:
    explicit queue_transaction(queue_file& file);
    queue_transaction(const queue_transaction&) = delete;
    queue_transaction& operator=(const queue_transaction&) = delete;
    ~queue_transaction();

    void append(sdk::message_view message, std::string_view metadata);
    // The transaction has deleted the messages up to this number.
    void note_deleted(std::uint64_t number) { deleted_ = number; }
    void commit();

private:
    void begin_appending();

    queue_file& file_;
    std::unique_lock<progress_file> lock_;
    const statement* insert_ = nullptr;  // set by the first append
    std::uint64_t written_ = 0;
    std::uint64_t deleted_ = 0;
};

}  // namespace mqb::sqlite
