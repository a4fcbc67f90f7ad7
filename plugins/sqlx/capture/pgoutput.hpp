// Decodes PostgreSQL's replication stream with version 1 of the pgoutput protocol ("Logical Replication Message Formats" in its manual).
#pragma once

#include "sql/value.hpp"

#include <optional>
#include <unordered_map>

namespace mqb::sqlx {

using lsn = std::uint64_t;

// As PostgreSQL writes it, such as 16/B374D848.
std::string lsn_text(lsn position);
std::optional<lsn> parse_lsn(std::string_view text) noexcept;

struct relation_column {
    std::string name;
    type kind = type::text;
    std::uint32_t type_oid = 0;
    std::int32_t type_modifier = -1;
};

struct relation {
    std::string schema, name;
    std::vector<relation_column> columns = {};
    std::vector<std::size_t> key = {};  // indexes of the columns that identify a row
    bool has_full_identity = false;     // old rows are complete, and `key` is empty
    std::uint32_t oid = 0;
    // For the caller to fill.
    std::string root_schema = {}, root_name = {};  // empty unless it is a partition
    bool is_selected = true;
    bool is_excluded = false;
};

struct tuple_cell {
    enum class form : char { null = 'n', unchanged = 'u', text = 't' };
    form kind;
    std::string_view text = {};
};

// Its views are into the decoded bytes and the decoder.
struct replication_event {
    enum class kind { other, keepalive, begin, commit, relation, insert, update, remove, truncate, message };
    kind what = kind::other;
    lsn position = 0;          // keepalive: how far the server has sent; commit: the end of the transaction; otherwise that of the change
    lsn commit = 0;            // of the current transaction
    std::int64_t time_us = 0;  // of that commit, since 1970
    std::uint32_t transaction = 0;
    bool wants_reply = false;
    std::vector<relation*> tables;  // one, except for a truncate
    std::vector<tuple_cell> old_row, new_row;
    std::string_view prefix, content;  // of a logical message; outside a transaction, `time_us` and `transaction` are 0
};

class pgoutput_decoder {
public:
    // Valid until the next call. Throws bad_config for a malformed or unknown message.
    const replication_event& decode(std::string_view message);

private:
    class reader;
    void decode_change(reader& from);
    void decode_relation(reader& from);
    void decode_row(char operation, reader& from);
    relation& add_table(std::uint32_t oid);

    std::unordered_map<std::uint32_t, relation> relations_;
    std::unordered_map<std::uint32_t, type> domains_;
    replication_event event_;
};

// The client's report that everything before `confirmed` is settled.
std::string status_update(lsn received, lsn confirmed, bool wants_reply);

}  // namespace mqb::sqlx
