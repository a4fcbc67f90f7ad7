// Turns messages into rows for one version of a table.
#pragma once

#include "config.hpp"
#include "row_reader.hpp"
#include "types/column_type.hpp"

#include <mqb/sdk/message.hpp>

namespace mqb::clickhouse {

// Threads: one.
class row_encoder {
public:
    // `description` is the result of DESCRIBE as JSONCompactEachRow. Throws retry_later if it is malformed or lacks one of `columns`.
    row_encoder(sdk::host_ref host, const config& settings, std::string_view description, std::string_view server_zone);

    // INSERT INTO with the table and its columns.
    const std::string& insert_clause() const noexcept { return insert_clause_; }
    // An insert is this text, one or more rows separated by commas, and `insert_end`. It lists the types that the rows were checked
    // against, and the server refuses it if the table has others.
    const std::string& insert_start() const noexcept { return insert_start_; }
    static constexpr std::string_view insert_end = "]}";

    // Returns false if it has skipped an unknown field. Throws rejected; `body` may then end with a part of the row.
    bool append_row(std::string& body, sdk::message_view message);
    // Whether a column of the last row lacks a large value that PostgreSQL did not send.
    bool has_lost_cell() const noexcept { return has_lost_cell_; }

private:
    struct column {
        std::string name, json_key;
        column_type type;
        const sdk::name_field* source = nullptr;  // in `columns`
        bool has_default = false;
        value_rules rules;
    };

    const column* find_column(std::string_view name, std::size_t likely_index) const;
    bool append_payload_fields(std::string& body, sdk::message_view message);
    void append_mapped_field(std::string& body, const column& target, sdk::message_view message);
    void append_field(std::string& body, const column& target, const sdk::json_value& value, const types::field* source = nullptr);
    void report_emptied_null(const column& target);
    std::vector<std::string> unchanged_fields(sdk::message_view message);

    sdk::host_ref host_;
    const config& settings_;
    std::vector<column> columns_;
    std::map<std::string, std::size_t, std::less<>> indexes_;
    std::vector<std::string> key_;
    std::string insert_clause_, insert_start_;
    row_reader rows_;
    json::tree_reader reader_, names_reader_;
    sdk::json_value rendered_;
    bool has_lost_cell_ = false, has_reported_nulls_ = false;
};

}  // namespace mqb::clickhouse
