// Debezium's change events, as Kafka Connect's JSON converter writes them.
#pragma once

#include "column_field.hpp"
#include "events/message_writer.hpp"
#include "source_block.hpp"
#include "value_writer.hpp"

namespace mqb::sqlx::events::debezium {

void add_log_message(message_writer& writer, std::string_view prefix, std::string_view content, const log_position& position);

class event_format final : public table_encoder {
public:
    event_format(std::shared_ptr<message_writer> writer, table_definition definition);
    void add(const change& event) override;

private:
    void add_removal(const change& event);
    // `what` is a delete or an insert for the halves of a key change.
    void add_event(const change& event, operation what);
    sdk::metadata_block& begin_message(const change& event, operation what);
    void append_key(std::string& to, values row, bool is_header);
    void append_key_field(std::string& to, const column_field& field, value cell);
    void append_before(std::string& to, values row, sdk::metadata_block& metadata);
    void append_after(std::string& to, const change& event, sdk::metadata_block& metadata);
    void add_exact_values(sdk::metadata_block& metadata, std::string_view name, std::string_view json) const;
    void append_unchanged(std::string& to, const column_field& field);
    fidelity append_field(std::string& to, const column_field& field, value cell);
    std::string column_name(const column_field& field) const;

    std::shared_ptr<message_writer> writer_;
    const format_settings& settings_;
    source_block source_;
    value_writer values_;
    sdk::metadata_block table_metadata_;
    std::vector<column_field> fields_;
    std::string key_prefix_, event_prefix_, suffix_;  // around a payload; empty without a Connect schema
    std::string key_;
};

}  // namespace mqb::sqlx::events::debezium
