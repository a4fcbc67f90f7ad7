// A capture's connection for queries, and what it knows about the server at its other end.
#pragma once

#include "binlog/assembler.hpp"
#include "character_sets.hpp"
#include "position.hpp"
#include "selection.hpp"

namespace mqb::sqlx::mysql {

// Threads: one. Errors: as for connection.
class session final : public binlog::capture_scope {
public:
    // The references must outlive it.
    session(sdk::host_ref host, const capture_settings& settings, const std::string& url, support::interrupter& cancellation);

    // Another connection to the same server.
    std::unique_ptr<connection> connect(support::interrupter& cancellation) const;
    // Throws history_lost unless the server has had the transactions that the position has passed.
    void require_history(const position& saved, support::interrupter& cancellation) const;
    // The result holds a lock with the name of the stream, by which a mirror notices that it writes to the captured server.
    std::unique_ptr<connection> announce(const std::string& stream, support::interrupter& cancellation) const;

    bool selects(const table_name& name) const override { return tables.selects(name); }
    void convert_to_utf8(binlog::query_event& query) override;
    bool repairs() const override { return settings_.repair; }

    const std::unique_ptr<connection> database;
    const server origin{*database};
    character_sets collations{*database};
    selection tables;

private:
    const capture_settings& settings_;
    std::string url_;
};

}  // namespace mqb::sqlx::mysql
