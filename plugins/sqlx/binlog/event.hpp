// The header of a binary log event, and the events that delimit transactions. Errors: unreadable.
#pragma once

#include "gtid.hpp"

namespace mqb::sqlx::binlog {

// MariaDB's own types begin at 160.
enum class event_type : std::uint8_t {
    query = 2,
    stop = 3,
    rotate = 4,
    integer_variable = 5,
    append_block = 9,
    delete_file = 11,
    random_seed = 13,
    user_variable = 14,
    format_description = 15,
    commit = 16,
    begin_load = 17,
    execute_load = 18,
    table_map = 19,
    insert_v1 = 23,
    update_v1 = 24,
    delete_v1 = 25,
    incident = 26,
    heartbeat = 27,
    ignorable = 28,
    rows_query = 29,
    insert_v2 = 30,
    update_v2 = 31,
    delete_v2 = 32,
    mysql_gtid = 33,
    anonymous_gtid = 34,
    previous_gtids = 35,
    transaction_context = 36,
    view_change = 37,
    xa_prepare = 38,
    partial_update = 39,
    compressed_transaction = 40,
    heartbeat_v2 = 41,
    tagged_gtid = 42,
    annotate_rows = 160,
    checkpoint = 161,
    mariadb_gtid = 162,
    gtid_list = 163,
    start_encryption = 164,
    compressed_query = 165,
    compressed_insert = 166,
    compressed_update = 167,
    compressed_delete = 168
};

// The fixed-size part is trivially copyable, so that a spool can store it.
struct event_header {
    static constexpr std::size_t encoded_size = 19;
    static event_header parse(std::string_view bytes);

    std::uint32_t offset() const noexcept { return end_offset - size; }

    std::uint32_t seconds = 0, server_id = 0, size = 0;
    std::uint32_t end_offset = 0;  // in its file; 0 for an event that the server made up for this stream
    event_type type = event_type::ignorable;
};

struct event : event_header {
    std::string_view body;  // borrowed, without the checksum
};

// Verifies and removes checksums. Each file's format description says whether its events have them.
class event_parser {
public:
    event parse(std::string_view bytes);

private:
    bool has_checksums_ = false;
};

// Tells an event from another one at the same position of a restored log.
std::uint64_t fingerprint(const event& source);

struct transaction_start {
    static transaction_start parse(const event& source);

    gtid id;
    std::int64_t time_us = 0;
    bool implies_begin = false;
};

struct query_event {
    static query_event parse(const event& source);

    std::string database, text;
    std::uint64_t sql_mode = 0;
    bool skips_unique_checks = false;
    std::uint64_t collation = 0;  // of `text`; 0 if it is not known
};

}  // namespace mqb::sqlx::binlog
