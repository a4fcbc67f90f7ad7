// The sessions that the outputs of one process share, if they have the same server, login and settings.
#pragma once

#include "drivers.hpp"

#include <condition_variable>
#include <list>
#include <unordered_map>

namespace mqb::sqlx {

// Only the holder of its lease uses it.
struct pooled_session {
    support::interrupter cancellation;
    std::unique_ptr<connection> database;  // null until the first holder has connected
    std::vector<std::string_view> durability_remedies;
    std::uint64_t schema_epoch = 0;  // its prepared statements are not older
    const void* last_holder = nullptr;
};

// A session is idle or leased, and a lease is active or stalled.
// - Idle sessions and active leases together never exceed the size. A stalled lease does not count, so blocked outputs cannot keep
//   the others waiting. A lease stalls only while another output waits.
// - Outputs get leases in the order of their requests. Each holds at most one, and none while it waits.
// - An idle session has no transaction, and only the settings that all holders share.
// Threads: any. No call waits for the server while it has the mutex.
class session_pool {
public:
    // One output's place in the pool. The pool's mutex guards it.
    class lease {
    public:
        // For the holder's thread. Null unless it is held.
        pooled_session* session() const noexcept { return session_.get(); }

    private:
        friend session_pool;
        std::unique_ptr<pooled_session> session_;
        std::condition_variable wakeup_;
        std::optional<sdk::failure> failure_;  // ends the wait
        broker::clock::time_point last_call_;
        bool is_connecting_ = false;
    };

    enum class session_state : std::uint8_t {
        reusable,
        changed,  // it may have a transaction or settings of its own
        lost      // the idle sessions are probably lost too
    };

    // `server.url` names one server. A pool lives as long as an output refers to it.
    static std::shared_ptr<session_pool> of(const server_settings& server, std::size_t size);
    explicit session_pool(std::size_t size) noexcept : size_(size) {}

    // Waits for a session, and returns how many leases it has found stalled. Throws after cancel_wait() or report_failed_connection().
    std::size_t acquire(lease& request);
    void release(lease& held, session_state state) noexcept;
    // The holder begins a request, so its last one is not blocked.
    void note_call(lease& held);
    // Unless another lease works, the waiting outputs get the same error, instead of each waiting for a timeout in turn.
    void report_failed_connection(const sdk::failure& error);
    // Has no effect on a later acquire().
    void cancel_wait(lease& target) noexcept;
    // Ends a blocked call. It cannot reach a session that was released.
    void interrupt(lease& target) noexcept;

    // A prepared statement keeps the types of a table that is altered. Each new version of a table therefore begins an epoch.
    void note_table(const table_description& table);
    std::uint64_t schema_epoch() const noexcept { return schema_epoch_; }

private:
    std::size_t exclude_stalled();
    std::unique_ptr<pooled_session> take_idle(const lease& request);
    void wake_first() noexcept;

    const std::size_t size_;
    std::atomic<std::uint64_t> schema_epoch_ = 0;

    std::mutex mutex_;                                   // guards the following members
    std::vector<std::unique_ptr<pooled_session>> idle_;  // the latest last
    std::list<lease*> active_;
    std::list<lease*> waiting_;
    std::unordered_map<std::string, std::string> table_versions_;
    bool has_forgotten_tables_ = false;
};

}  // namespace mqb::sqlx
