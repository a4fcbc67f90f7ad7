// Turns captured changes and snapshot rows into messages.
#pragma once

#include "input/backlog.hpp"
#include "pgoutput.hpp"
#include "settings.hpp"

namespace mqb::sqlx {

inline std::string qualified_name(const relation& table) {
    return sdk::join(quote(dialect::postgres, table.schema), '.', quote(dialect::postgres, table.name));
}

// Threads: one. Errors: as for connection.
class change_encoder {
public:
    // Both must outlive it.
    change_encoder(const capture_config& with, backlog& to) : config_(with), backlog_(to), row_(with.timestamps == "rfc3339"), key_(row_) {}

    // For an insert, update, delete or truncate. `database` is used to fetch values that the change lacks.
    void add_change(const replication_event& change, connection& database);
    // Restarts the numbering of changes, so that a redelivered transaction has the same ids.
    void begin_transaction() noexcept { last_position_ = 0; }
    // `start` is the slot's position, and `ordinal` counts the rows of the table.
    void add_snapshot_row(const relation& table, values row, lsn start, std::uint64_t ordinal);

private:
    void convert(const relation& table, std::span<const tuple_cell> cells, std::vector<value>& to, std::span<std::string> scratch);
    void add_new_row(const replication_event& change, const relation& table, connection& database);
    void fetch_unchanged(const replication_event& change, const relation& table, connection& database);
    void await_visibility(std::uint32_t transaction, connection& database);
    std::string_view key_of(const relation& table, values row);
    void begin_message(std::string_view operation, const relation& table, values row, lsn position);
    void push_change(const replication_event& change, std::string_view payload);
    void push(std::string_view payload);

    const capture_config& config_;
    backlog& backlog_;
    row_encoder row_, key_;
    sdk::metadata_block metadata_;
    std::vector<value> old_, new_;
    std::vector<std::size_t> unchanged_;  // indexes of columns without a value in `new_`
    std::vector<std::string> scratch_;
    std::string identity_, position_text_;
    lsn last_position_ = 0;
    std::int64_t ordinal_ = 0;  // among the messages with the same position
    std::uint32_t visible_transaction_ = 0;
};

}  // namespace mqb::sqlx
