// Selects the rows of a table in pages, and encodes them as messages.
#pragma once

#include "connect_record.hpp"
#include "row_types.hpp"
#include "sql/connection.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

namespace mqb::sqlx {

// A page ends after the row that reaches this size.
inline constexpr std::size_t max_page_bytes = 8 << 20;

// The quoted columns of the primary key, or none unless it identifies each row that a SELECT returns. SQLite allows NULL in it, and in
// PostgreSQL it does not cover the tables that inherit.
std::vector<std::string> identifying_key(connection& database, const table_description& table);

// Queries name the table `t`. Threads: one. Errors: as for connection.
class table_rows {
public:
    // `settings` must outlive it.
    table_rows(sdk::host_ref host, const config& settings);

    // For each connection. The column `omitted` is left out of payloads.
    void open(connection& database, table_description table, std::string_view omitted = {});
    // Follows ALTER TABLE where queries depend on the definition. Call it before building the query for a page.
    void refresh();
    // The select list for all columns, with the invisible ones last.
    std::string all_columns() const;
    // Appends the condition for the rows that come after `position` in the order of the quoted columns. The parameters are
    // valid until the next call.
    void append_after(statement& query, std::span<const std::string> order, std::span<const owned_value> position);
    // The value that the server compares with the quoted column in the way that it sorts `cell`.
    owned_value comparable(std::string_view name, const owned_value& cell) const;

    // For a visitor, with the cells of all_columns(). Both results are valid until the next encode().
    std::string_view encode(columns names, values row);
    // What a message id hashes: the payload with only the visible columns, as the client library prints them.
    std::string_view identity() const noexcept { return identity_; }
    // The types of the last row. Empty without `source_types`.
    std::string_view notation() const noexcept {
        if (connect_encoder_ && settings_.source_types) return connect_encoder_->notation();
        return types_.notation();
    }

private:
    void use_server_formats();
    void warn_of_json_null(columns names, values row);
    void adopt(table_description table);
    std::string_view encode_with(row_encoder& encoder, columns names, values row) const;

    sdk::host_ref host_;
    const config& settings_;
    connection* database_ = nullptr;
    table_description table_;
    std::vector<std::string> invisible_;  // quoted
    std::vector<owned_value> bounds_;
    std::string_view omitted_, identity_;
    row_encoder payload_encoder_, identity_encoder_;
    std::optional<connect_record_encoder> connect_encoder_;
    row_types types_{settings_};
    broker::pace described_;
    bool has_warned_of_bits_ = false, has_warned_of_format_ = false, has_warned_of_json_null_ = false;
};

}  // namespace mqb::sqlx
