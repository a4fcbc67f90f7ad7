// Turns the events of the replication stream into changes, and passes them to the snapshot engine and the encoder of the format.
#pragma once

#include "captured_tables.hpp"
#include "stream_order.hpp"

namespace mqb::sqlx {

// For one connection. Threads: one. Errors: as for connection.
class change_encoder {
public:
    // The references must outlive it. `database` supplies definitions, and values that a change lacks.
    change_encoder(const capture_config& with, connection& database, captured_tables& tables, events::encoder& format,
                   snapshots::engine& engine, stream_order& order)
        : config_(with), database_(database), tables_(tables), format_(format), engine_(engine), order_(order) {}

    // For each description of a table in the stream.
    void define(const relation& table);
    void begin_transaction(lsn commit);
    void end_transaction(lsn end) noexcept { previous_commit_ = end; }
    // For an insert, update, delete or truncate.
    void add_change(const replication_event& event);
    void add_message(const replication_event& event);

private:
    void convert(const relation& table, std::span<const tuple_cell> cells, std::vector<value>& to, std::span<std::string> scratch);
    void refresh_labels(const replication_event& event);
    void add_truncate(const replication_event& event);
    void complete_new_row(const replication_event& event, const events::table_definition& table, events::change& change);
    void fetch_unchanged(const events::table_definition& table);
    void await_visibility(std::uint32_t transaction);
    events::log_position next_position(const replication_event& event);
    void push(events::table_encoder& table, events::change& change);

    const capture_config& config_;
    connection& database_;
    captured_tables& tables_;
    events::encoder& format_;
    snapshots::engine& engine_;
    stream_order& order_;
    std::unordered_map<std::uint32_t, std::shared_ptr<events::table_encoder>> encoders_;  // by OID
    std::unordered_map<std::uint32_t, lsn> labels_read_;  // with `repair`, for tables with enums: the commit at the last reading
    std::map<std::string, broker::pace> refusals_;        // of fetches, by table
    std::vector<value> old_, new_;
    std::vector<std::size_t> unchanged_;  // indexes of columns without a value in `new_`
    std::vector<std::string> scratch_;
    std::string position_text_;
    lsn previous_commit_ = 0;
    std::uint32_t visible_transaction_ = 0;
};

}  // namespace mqb::sqlx
