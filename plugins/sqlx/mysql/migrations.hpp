// With `repair`: turns the statements in the log into edits of a mirror's columns, and into passes.
#pragma once

#include "session.hpp"
#include "snapshot/engine.hpp"

namespace mqb::sqlx::mysql {

// The catalog can be ahead of the log, so values come from the statement. A later statement that has changed a column's type causes its
// own pass. Threads: one. Errors: as for the engine.
class migrations {
public:
    // The references must outlive it.
    migrations(session& link, snapshots::engine& engine) : session_(link), engine_(engine) {}

    // `reuses_name`: a new table or column has the name of one that the mirror may still have.
    void follow(const binlog::table_effect& change, bool reuses_name) const;
    // A name without a table stands for all captured tables.
    void repair(const table_name& name, mirror::pass_cause cause, const std::string& reason) const;

private:
    void follow_columns(const binlog::table_effect& change, bool reuses_name) const;
    void follow_drop(const binlog::table_effect& change) const;

    session& session_;
    snapshots::engine& engine_;
};

}  // namespace mqb::sqlx::mysql
