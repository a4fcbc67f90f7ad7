// Turns the transactions of the binary log into messages, and tracks the position that is settled.
#pragma once

#include "log_incarnation.hpp"
#include "schema_changes.hpp"
#include "session.hpp"
#include "streamed_table.hpp"
#include "transaction_reader.hpp"

namespace mqb::sqlx::mysql {

// States: waiting for a transaction; encoding `transaction_`, which can take many calls; stopped by an obstacle. `reached_` includes a
// transaction only after all its messages are in the backlog. Threads: one. Errors: as for connection.
class change_stream {
public:
    // The references must outlive it. Without `incarnation`, messages get no stamps.
    change_stream(sdk::host_ref host, const capture_settings& settings, session& link, transaction_reader& reader, events::encoder& encoder,
                  snapshots::engine& snapshot, backlog& messages, const position& start, log_incarnation* incarnation);

    // Fills the backlog with up to a batch, and pauses where the snapshot is due. Returns false if it has run out of events.
    bool read(std::size_t max_messages);
    bool is_between_transactions() const noexcept { return !transaction_ && !reader_.incomplete(); }
    bool has_passed(const log_coordinates& place) const noexcept { return !transaction_ && !(reader_.place() < place); }
    snapshots::stream_point point() const;
    position_ledger& ledger() noexcept { return ledger_; }

    struct obstacle {
        std::string description;
        std::string gtids_behind;  // the position that skips it
    };
    const std::optional<obstacle>& stopped_by() const noexcept { return obstacle_; }

private:
    struct known_table {
        std::string map_bytes;
        streamed_table layout;
        std::shared_ptr<events::table_encoder> encoder = {};  // null if the table cannot be captured
    };
    // When a table's foreign keys were last taken from the catalog.
    struct key_reading {
        log_coordinates log_end;
        std::uint64_t updates_and_deletes = 0;
    };

    bool step();
    void update_floor();
    void describe_place(std::uint64_t seconds);
    void begin_transaction(const binlog::transaction& current);
    void follow_definitions(const binlog::transaction& current);
    void end_transaction();
    void use_table_map(std::string_view body);
    void begin_rows(const binlog::event& source);
    void encode_row();
    void encode_truncate(const table_name& name);
    void encode_foreign_keys(const table_name& name);
    void follow_renamed_parents(const std::set<table_name>& parents);
    void report_missed_keys(const table_name& name);
    void encode(events::table_encoder& table, events::change change);
    void stop_at(const binlog::unreadable& error);

    sdk::host_ref host_;
    session& session_;
    transaction_reader& reader_;
    events::encoder& encoder_;
    snapshots::engine& snapshot_;
    backlog& backlog_;
    log_incarnation* incarnation_;
    schema_changes schema_changes_;
    position reached_;
    position_ledger ledger_;
    std::map<table_name, std::shared_ptr<known_table>> tables_;
    std::optional<obstacle> obstacle_;
    std::map<table_name, key_reading> key_readings_;
    std::uint64_t updates_and_deletes_ = 0;
    const log_coordinates end_at_connection_ = session_.origin.log_end();

    // Of the current transaction:
    std::optional<binlog::transaction> transaction_;
    std::map<std::uint64_t, std::shared_ptr<known_table>> mapped_;
    std::string gtid_, order_, gtid_place_;
    std::uint64_t changes_ = 0;
    events::log_position origin_;

    // Of the current event:
    known_table* table_ = nullptr;
    std::optional<binlog::row_reader> rows_;
    binlog::row_image before_, after_;
    sdk::metadata_block metadata_;
    bool ignores_foreign_keys_ = false;
};

}  // namespace mqb::sqlx::mysql
