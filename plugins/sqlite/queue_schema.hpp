// The table that holds the messages of all queues in a file.
//
// Numbers are unique in the file and never used again. A file of release 0.4.0 or earlier lacks the column `checksum` until its next
// write, and those releases ignore it.
#pragma once

#include "connection.hpp"
#include "page_scanner.hpp"

namespace mqb::sqlite {

inline constexpr std::uint64_t queue_format = 1;

inline constexpr const char* insert_message_sql =
    "INSERT INTO mqb_messages(number, tree, id, metadata, is_null, payload, checksum) VALUES (?, ?, ?, ?, ?, ?, ?)";
// Takes the same parameters, but lets SQLite count, which saves a search of the table.
inline constexpr const char* append_message_sql =
    "INSERT INTO mqb_messages(tree, id, metadata, is_null, payload, checksum) VALUES (?2, ?3, ?4, ?5, ?6, ?7)";
inline constexpr const char* select_messages_sql = "SELECT * FROM mqb_messages WHERE tree = ? AND number > ? ORDER BY number";
inline constexpr const char* first_number_sql = "SELECT min(number) FROM mqb_messages WHERE tree = ?";
inline constexpr const char* last_number_sql = "SELECT seq FROM sqlite_sequence WHERE name = 'mqb_messages'";

// Before the first write to a new file.
inline void set_queue_page_size(const connection& file) { file.run(sdk::join("PRAGMA page_size = ", queue_page_size)); }

// Needs a transaction. The first message gets a number above `last_number`.
inline void create_queue_tables(const connection& file, std::uint64_t last_number) {
    file.run(
        "CREATE TABLE IF NOT EXISTS mqb_messages(number INTEGER PRIMARY KEY AUTOINCREMENT, tree BLOB, id BLOB, metadata BLOB, "
        "is_null INTEGER, payload BLOB, checksum INTEGER)");
    file.run("CREATE INDEX IF NOT EXISTS mqb_trees ON mqb_messages(tree)");
    statement(file, "INSERT INTO sqlite_sequence SELECT 'mqb_messages', ? WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence)")(last_number);
    file.run(sdk::join("PRAGMA user_version = ", queue_format));
}

inline void insert_message(const statement& insert, const stored_message& message) {
    const std::uint64_t is_null = message.is_null ? 1 : 0;
    insert(message.number, message.tree, message.id, message.metadata, is_null, message.payload, message.computed_checksum());
}

// For a row of select_messages_sql.
[[nodiscard]] inline stored_message message_of_row(const statement::rows& row) {
    stored_message message{row.number(0), row.bytes(1), row.bytes(2), row.bytes(3), row.number(4) != 0, row.bytes(5), std::nullopt};
    if (!row.is_null(6)) message.stored_checksum = row.number(6);
    return message;
}

// Otherwise the last connection copies what SQLite accepts of the log into the database, and deletes the log.
inline void keep_log_at_close(const connection& file, bool keeps) {
    sqlite3_db_config(file.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, keeps ? 1 : 0, nullptr);
}

}  // namespace mqb::sqlite
