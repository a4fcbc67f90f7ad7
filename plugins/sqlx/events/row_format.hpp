// The default format: the row as the payload, and everything else as metadata.
#pragma once

#include "message_writer.hpp"
#include "types/type.hpp"

namespace mqb::sqlx::events {

void add_plain_log_message(message_writer& writer, std::string_view prefix, std::string_view content, const log_position& position);

class row_format final : public table_encoder {
public:
    row_format(std::shared_ptr<message_writer> writer, table_definition definition);
    void add(const change& event) override;

private:
    struct metadata_names {
        std::string prefix, position;
        std::string operation = prefix + "operation", key = prefix + "key", snapshot = prefix + "snapshot";
        std::string old_key = prefix + "old_key", old_key_deleted = prefix + "old_key_deleted", old_row = prefix + "old_row";
        std::string new_key = prefix + "new_key", unchanged = prefix + "unchanged", transaction = prefix + "transaction";
    };

    void add_truncate(const change& event);
    void add_removal(const change& event);
    void add_new_row(const change& event);
    sdk::metadata_block& begin_message(const change& event, operation what, values row);
    void add_old_row(sdk::metadata_block& metadata, values row);
    void add_types(sdk::metadata_block& metadata, values row);
    void find_json_nulls(values row);
    void add_json_nulls(std::string_view name, values row);
    // Both are valid until the next call of either.
    std::string_view encode_key(values row);
    std::string_view encode_row(values row, std::span<const std::size_t> omitted = {});

    std::shared_ptr<message_writer> writer_;
    const format_settings& settings_;
    metadata_names names_;
    sdk::metadata_block table_metadata_;
    types::field row_type_;  // this and its notation only with source_types
    std::string notation_;
    std::vector<std::size_t> key_;  // in the order of the columns
    std::vector<std::size_t> json_nulls_;
};

}  // namespace mqb::sqlx::events
