// Writes rows as Kafka Connect's JDBC source and JSON converter do.
#pragma once

#include "events/debezium/value_writer.hpp"
#include "options/config.hpp"
#include "sql/connection.hpp"

#include <set>

namespace mqb::sqlx {

// Threads: one.
class connect_record_encoder {
public:
    // `settings` must outlive it.
    connect_record_encoder(sdk::host_ref host, const config& settings) : host_(host), settings_(settings) {}

    void adopt(const dialect& language, const table_description& table);
    // Valid until the next call. Throws disconnected if the row has other columns than the table, and bad_config for a value that
    // its Connect type cannot hold.
    std::string_view encode(columns names, values row);
    // The value of mqb.types for the adopted table.
    const std::string& notation() const noexcept { return notation_; }

private:
    struct field {
        std::string name;
        std::optional<events::debezium::field_type> type;  // empty if the column is left out
    };

    void append_cell(const std::string& name, const events::debezium::field_type& target, value cell);

    sdk::host_ref host_;
    const config& settings_;
    std::vector<field> fields_;  // the visible columns
    std::set<std::string> reported_columns_;
    std::string prefix_, notation_, text_, scratch_;
    events::debezium::value_writer writer_{true};
};

}  // namespace mqb::sqlx
