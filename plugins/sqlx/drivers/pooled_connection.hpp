// An output's connection that borrows a session from a pool while it has work.
#pragma once

#include "session_pool.hpp"

namespace mqb::sqlx {

// Any call borrows a session, and all calls use that one until release(). All sessions between open() and close() are at one address,
// and commit durably. A SET lasts until release(), which then closes the session.
// Threads: one, except for cancel_wait() and interrupt().
// Errors: as for connection, and `disconnected` if no session can be had.
class pooled_connection final : public connection {
public:
    pooled_connection(sdk::host_ref host, const dialect& kind, std::size_t pool_size) noexcept
        : connection(kind), host_(host), pool_size_(pool_size) {}
    ~pooled_connection() override { close(); }

    // Joins the pool of the first usable server, and returns the result of dialect::request_durable_commits.
    std::vector<std::string_view> open(const server_settings& settings);
    // Call it outside a transaction.
    void release() noexcept;
    // Closes a borrowed session, which rolls back.
    void close() noexcept;
    // Ends the wait for a session.
    void cancel_wait() noexcept;
    // Also ends a blocked call on the session.
    void interrupt() noexcept;

    void query(const statement& what, const row_visitor& each) override;
    void check_statement(const std::string& text) override;
    void execute(const std::string& text) override;
    std::optional<table_description> describe(std::string_view name) override;
    void set_parameter(std::string_view name, std::string_view setting) override;
    void use_server_sql_mode() override;
    void submit(std::span<const statement> all) override;
    bool finish(bool waits) override;
    pollfd watched() const noexcept override;
    st_mysql* mariadb_handle() const noexcept override;
    std::size_t max_statement_bytes() const noexcept override { return max_statement_bytes_; }

private:
    using session_state = session_pool::session_state;

    void set_pool(std::shared_ptr<session_pool> pool) noexcept;
    void acquire();
    void connect(pooled_session& session);
    void report_stalled(std::size_t leases);
    connection& borrowed();
    void call(connection& database, const std::function<void(connection&)>& work);
    void note_changed_session() noexcept { state_ = std::max(state_, session_state::changed); }

    sdk::host_ref host_;
    const std::size_t pool_size_;
    server_settings server_;
    std::mutex pool_mutex_;  // for changing `pool_`, and for reading it on another thread
    std::shared_ptr<session_pool> pool_;
    session_pool::lease lease_;
    session_state state_ = session_state::reusable;
    std::size_t max_statement_bytes_ = 0;
    bool has_reported_stall_ = false;
};

}  // namespace mqb::sqlx
