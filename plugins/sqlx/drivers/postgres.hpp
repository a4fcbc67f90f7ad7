// A PostgreSQL connection on libpq. The socket is non-blocking, so that every wait has a timeout.
#pragma once

#include "drivers.hpp"

#include <libpq-fe.h>
#include <unordered_map>

namespace mqb::sqlx {

// A pooler may give each transaction another session. Behind one, nothing outlives a transaction: each begins with its settings, and
// statements are unnamed. A named statement keeps the types of its parameters when a table is altered, so values from messages go
// through one only under a version_check.
class postgres final : public connection {
public:
    enum class role { reader, writer, replication, terminator };  // a terminator ends the session of another connection
    postgres(const server_settings& with, const std::string& url, role as, support::interrupter& cancellation);
    ~postgres() override { cancellation_.forget(); }

    void query(const statement& what, const row_visitor& each = {}) override;
    void check_statement(const std::string& text) override;
    void forget_statements() noexcept override { has_outdated_statements_ = true; }
    void set_parameter(std::string_view name, std::string_view setting) override;
    void execute(const std::string& text) override;
    std::optional<table_description> describe(std::string_view name) override;
    void submit(std::span<const statement> all) override;
    bool finish(bool waits) override;
    pollfd watched() const noexcept override { return {PQsocket(raw()), POLLIN, 0}; }
    bool is_idle() const noexcept { return PQtransactionStatus(raw()) == PQTRANS_IDLE; }

    // Throws if the server has closed this idle connection. Does not wait.
    void require_alive();
    // Replaces request_timeout.
    void set_timeout(std::chrono::milliseconds limit) noexcept { timeout_ = limit; }

    struct warning {
        std::string sqlstate, text;
    };
    // The server's warnings since the last call. Only the first few are kept.
    std::vector<warning> take_warnings() { return std::exchange(warnings_, {}); }

    // Without preparing it, as replication commands and FETCH require. The rows are streamed.
    void simple_query(const std::string& text, const row_visitor& each);

    // Runs a command that starts COPY or replication.
    void begin_copy(const std::string& command);
    void put_copy_data(std::string_view data);
    // The next message, valid until the next call, or nothing if none has arrived. Throws when the server ends the stream.
    std::optional<std::string_view> next_copy_data();
    // Ends replication, and waits briefly until the server has read everything that was sent.
    void end_replication() noexcept;

private:
    using result = broker::owned<PGresult, PQclear>;
    struct prepared {
        std::string name;            // empty: it is parsed again in each transaction
        std::vector<bool> is_bytea;  // for each parameter
    };

    PGconn* raw() const noexcept { return handle_.get(); }
    void require(int sent) const;
    sql_error error_of(const PGresult* failed, bool has_only_values = false) const;
    sql_error timed_out() const;
    void terminate_session() const;
    static void receive_notice(void* self, const PGresult* notice) noexcept;
    void count_pipeline_result();
    void wait(short events);
    void flush();
    result next_result();
    result last_result(const row_visitor& each = {});
    void configure_session(role as, bool is_portable);
    void configure_money(bool is_portable, std::vector<std::string>& settings);
    // Runs `work` in a transaction if that is necessary to stay in one session.
    void in_one_session(const std::function<void()>& work);
    void send_text(const std::string& text);
    bool is_bytea(Oid parameter_type);
    void prepare_missing(std::span<const std::string* const> texts, bool is_named);
    const prepared& prepare(const std::string& text, bool is_named);
    const prepared& prepare_for(const statement& what, bool may_be_named);
    void limit_prepared();
    void renew_formats_for(std::span<const statement> all);
    // Returns the size of the values.
    std::size_t send(const statement& what, const prepared& as, bool is_parsed);
    void send_copy(const statement& what);
    void start_pipeline(std::span<const statement> all, bool is_checked);
    void start_writes(std::span<const statement> all, bool is_checked);
    bool collect_results(bool waits);
    void commit_after(std::span<const statement> checks);
    void abandon_submitted(const sql_error& error);

    support::interrupter& cancellation_;
    std::chrono::milliseconds timeout_;
    const server_settings settings_;
    const std::string url_;
    std::string process_id_, connected_at_;  // of the session, or behind a pooler of the transaction; empty for a terminator
    std::string local_settings_;             // the SET LOCAL commands for each transaction behind a pooler
    std::vector<warning> warnings_;
    broker::owned<PGconn, PQfinish> handle_;
    std::unordered_map<std::string, prepared> prepared_, unnamed_;
    std::unordered_map<std::string, std::string> versions_;  // of the tables that were described
    std::unordered_map<Oid, bool> bytea_types_;
    bool is_pooled_ = false, has_outdated_statements_ = false;
    bool is_submitted_ = false;
    bool must_commit_ = false;            // submit() has begun a transaction
    std::vector<bool> is_version_check_;  // for each statement of the pipeline
    std::vector<statement> checks_after_copy_;
    std::size_t awaited_results_ = 0;  // of the pipeline, before it is committed
    broker::clock::time_point last_progress_;
    std::optional<sql_error> first_error_;  // of the submitted transaction
    broker::owned<char, PQfreemem> copy_message_;
};

}  // namespace mqb::sqlx
