// Collects events into transactions. The log can contain rows that were rolled back, so nothing is passed on before a transaction ends.
#pragma once

#include "logged_statement.hpp"
#include "spool.hpp"

namespace mqb::sqlx::binlog {

enum class outcome : std::uint8_t { committed, xa_prepared, xa_committed, xa_rolled_back };

struct transaction {
    transaction_start start;
    event_header first_event;
    spool rows;                              // the table maps and row events of the selected tables
    std::vector<table_effect> effects = {};  // on selected tables; they precede the rows
    std::string xa_id = {};
    outcome result = outcome::committed;
};

// What the assembler needs to know about the capture and its server.
class capture_scope {
public:
    virtual ~capture_scope() = default;
    // For a name without a table: whether any table of the database is selected.
    virtual bool selects(const table_name& name) const = 0;
    virtual void convert_to_utf8(query_event& query) = 0;
    // Whether a change without its whole rows becomes the effect `written` instead of an error.
    virtual bool repairs() const { return false; }
};

// States: between transactions; after a GTID, where one statement is the whole transaction; after BEGIN, until a commit, rollback or
// XA PREPARE. Errors: unreadable, after which only current() may be called, and those of the spool and the scope.
class assembler {
public:
    assembler(capture_scope& scope, std::string spool_directory, std::size_t memory_bytes = SIZE_MAX) noexcept
        : scope_(scope), spool_directory_(std::move(spool_directory)), memory_bytes_(memory_bytes) {}

    // Returns the transaction that this event completes.
    std::optional<transaction> add(const event& source);
    const std::optional<transaction>& current() const noexcept { return current_; }

private:
    void dispatch(const event& source);
    void begin(const event& source);
    void finish(outcome result);
    transaction& open_transaction();
    void add_table_map(const event& source);
    void add_rows(const event& source);
    void add_query(const event& source);
    void roll_back_to(const std::string& savepoint);
    void add_statement(const logged_statement& write);
    void add_unknown_rows(const table_name& name);

    capture_scope& scope_;
    std::string spool_directory_;
    std::size_t memory_bytes_;  // of each spool
    std::optional<transaction> current_;
    std::map<std::uint64_t, std::optional<table_name>> tables_;  // by id; no name if it is not selected
    std::map<std::string, std::size_t> savepoints_;              // the size of the spool at each
    bool has_begun_ = false, is_complete_ = false;
};

}  // namespace mqb::sqlx::binlog
