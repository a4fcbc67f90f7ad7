// A connection that makes all writes of a run one transaction, for load_mode.
#pragma once

#include "options/config.hpp"
#include "sql/connection.hpp"

namespace mqb::sqlx {

// Invariants:
//   - The transaction begins with the first write, and only conclude() commits it.
//   - Its messages are already acknowledged. So once it has begun, any error or close() fails the load for good.
// Threads: one. Errors: as for connection until the first write, and then bad_config.
class atomic_load final : public connection {
public:
    // `options` must outlive it. Throws bad_config unless the route's input ends and can be read again.
    atomic_load(const sdk::context& made, const config& options);

    void open(std::unique_ptr<connection> session);
    void close() noexcept;
    bool has_failed() const noexcept { return !failure_.empty(); }
    void require_intact() const;
    [[noreturn]] void fail(std::string_view reason);
    // Takes the request of the control `input.ended`, and returns its response.
    std::string conclude(std::string_view request);

    void query(const statement& what, const row_visitor& each) override;
    void check_statement(const std::string& text) override;
    void forget_statements() noexcept override;
    void execute(const std::string& text) override;
    std::optional<table_description> describe(std::string_view name) override;
    void set_parameter(std::string_view name, std::string_view setting) override;
    void use_server_sql_mode() override;
    void submit(std::span<const statement> all) override;
    bool finish(bool waits) override;
    pollfd watched() const noexcept override { return session_ ? session_->watched() : pollfd{-1, 0, 0}; }
    st_mysql* mariadb_handle() const noexcept override { return session_ ? session_->mariadb_handle() : nullptr; }
    std::size_t max_statement_bytes() const noexcept override { return session_ ? session_->max_statement_bytes() : 0; }

private:
    void call(const std::function<void()>& work);
    void require_suitable(const table_description& table);
    void refuse_implicit_commit(std::string_view text);
    void begin();
    void commit();

    sdk::host_ref host_;
    const config& config_;
    const bool replaces_;
    std::unique_ptr<connection> session_;
    bool has_begun_ = false;
    std::string failure_;
};

}  // namespace mqb::sqlx
