#include "commands.hpp"

#include "drivers/postgres.hpp"

#include <mqb/base/hex.hpp>

#include <openssl/sha.h>

#include <set>

namespace mqb::sqlx::shared_state {

namespace {

constexpr std::size_t ordered_key_bytes = 1024;
constexpr std::string_view is_live = " AND (expires_at IS NULL OR expires_at > statement_timestamp())";
constexpr std::string_view version_and_expiry = "version, (extract(epoch FROM expires_at - statement_timestamp()) * 1000000)::bigint";

std::string bytes_literal(std::string_view content) { return sdk::join("'\\x", base::to_hex(content), "'::bytea"); }

// An index row has at most about 2,700 bytes, so a hash replaces the end of a long key.
std::string index_literal(std::string_view key) {
    if (key.size() <= ordered_key_bytes) return bytes_literal(key);
    std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
    SHA256(reinterpret_cast<const unsigned char*>(key.data()), key.size(), hash.data());
    std::string shortened(key.substr(0, ordered_key_bytes));
    shortened.append(hash.begin(), hash.end());
    return bytes_literal(shortened);
}

std::string prefix_condition(std::string_view prefix) {
    std::string bound(prefix.substr(0, ordered_key_bytes));
    std::string condition = " AND index_key >= " + bytes_literal(bound);
    bound.erase(bound.find_last_not_of('\xff') + 1);
    if (!bound.empty()) {
        ++bound.back();
        condition += " AND index_key < " + bytes_literal(bound);
    }
    if (prefix.size() > ordered_key_bytes)
        condition += sdk::join(" AND substr(entry_key, 1, ", prefix.size(), ") = ", bytes_literal(prefix));
    return condition;
}

std::string expiry_literal(std::uint64_t expiry_ns) {
    if (expiry_ns == 0) return "NULL::timestamptz";
    return sdk::join("clock_timestamp() + ", expiry_ns / 1000, " * interval '1 microsecond'");
}

std::string lock_command(std::string_view name) {
    return sdk::join("SELECT pg_advisory_xact_lock(hashtextextended(", postgres_constant(sdk::join("mqb_state", name)), ", 0)); ");
}

// The server ends the transaction of a host that is frozen or cut off, which frees its locks. It counts the upload of the second
// message as idle time, so each key in that message adds a little.
std::string guarded_begin(commands::operation_list operations) {
    std::size_t idle_ms = 5000;
    for (const mqb_state_operation& operation : operations)
        if (operation.verb == MQB_DELETE || operation.verb == MQB_RENEW) idle_ms += 4 + operation.key.size / 8;
    return sdk::join("BEGIN; SET LOCAL idle_in_transaction_session_timeout = ", idle_ms,
                     "; SET LOCAL tcp_user_timeout = 5000; SET LOCAL lock_timeout = 12000; ");
}

std::string upsert_command(std::string_view before, const std::string& rows, std::string_view after) {
    if (rows.empty()) return {};
    return sdk::join("INSERT INTO mqb_state (deployment, table_name, index_key, entry_key, entry_value, version, expires_at) ", before,
                     rows, after,
                     " ON CONFLICT (deployment, table_name, index_key) DO UPDATE "
                     "SET entry_value = excluded.entry_value, version = excluded.version, expires_at = excluded.expires_at; ");
}

void append_item(std::string& list, const std::string& item) {
    if (!list.empty()) list += ", ";
    list += item;
}

}  // namespace

commands::commands(std::string_view deployment) : deployment_(postgres_constant(deployment)) {}

std::string commands::probe() { return "SELECT 1 WHERE to_regclass('mqb_state') IS NOT NULL"; }

std::string commands::creation() {
    return lock_command("") +
           "CREATE TABLE IF NOT EXISTS mqb_state (deployment text COLLATE \"C\", table_name text COLLATE \"C\", index_key bytea, "
           "entry_key bytea NOT NULL, entry_value bytea NOT NULL, version bigint NOT NULL, expires_at timestamptz, "
           "PRIMARY KEY (deployment, table_name, index_key)); "
           "CREATE INDEX IF NOT EXISTS mqb_state_expiry ON mqb_state (expires_at) WHERE expires_at IS NOT NULL";
}

std::string commands::rows_of(std::string_view table) const {
    return sdk::join(" FROM mqb_state WHERE deployment = ", deployment_, " AND table_name = ", postgres_constant(table));
}

// A check of an existing key locks only its row, so the fences of different routes do not wait for each other.
std::string commands::locks(operation_list operations) const {
    std::set<std::string_view> names;  // a common order avoids deadlocks
    for (const mqb_state_operation& operation : operations) {
        const bool locks_row = operation.verb == MQB_STATE_CHECK && operation.condition != MQB_IF_ABSENT;
        if (operation.verb != MQB_GET && operation.verb != MQB_SCAN && !locks_row) names.insert(sdk::view(operation.table));
    }
    if (names.empty()) return {};
    std::string text = guarded_begin(operations);
    for (const std::string_view name : names) text += lock_command(sdk::join(deployment_, name));
    return text;
}

// LIMIT keeps the planner from joining the whole table.
std::string commands::lookup(const std::string& wanted, std::string_view locking) const {
    if (wanted.empty()) return {};
    return sdk::join("SELECT operation_index, ''::bytea, CASE WHEN needs_value THEN entry_value END, ", version_and_expiry,
                     " FROM (VALUES ", wanted, ") AS wanted (operation_index, wanted_table, wanted_key, needs_value), ",
                     "LATERAL (SELECT entry_value, version, expires_at FROM mqb_state WHERE deployment = ", deployment_,
                     " AND table_name = wanted_table AND index_key = wanted_key", is_live, " LIMIT 1", locking, ") AS entries; ");
}

std::string commands::reads(operation_list operations) const {
    std::string checked, keyed, scans;
    for (std::size_t i = 0; i < operations.size(); ++i) {
        const mqb_state_operation& operation = operations[i];
        const std::string_view table = sdk::view(operation.table), key = sdk::view(operation.key);
        if (operation.verb == MQB_STATE_CLEAR || (operation.verb == MQB_PUT && operation.condition == MQB_ALWAYS)) continue;
        if (operation.verb == MQB_SCAN) {
            scans +=
                sdk::join("SELECT ", i, ", entry_key, entry_value, ", version_and_expiry, rows_of(table), prefix_condition(key), is_live);
            if (operation.value.size != 0) scans += " AND index_key > " + index_literal(sdk::view(operation.value));
            scans += sdk::join(" ORDER BY index_key LIMIT ", operation.limit, "; ");
            continue;
        }
        const bool needs_value = operation.verb == MQB_GET || operation.verb == MQB_STATE_ADD;
        // The lock keeps a sweep from removing the row before it is written.
        const bool locks_row = operation.verb == MQB_STATE_CHECK || operation.verb == MQB_PUT || operation.verb == MQB_RENEW;
        append_item(locks_row ? checked : keyed,
                    sdk::join('(', i, ", ", postgres_constant(table), "::text, ", index_literal(key), ", ", needs_value, ')'));
    }
    return lookup(checked, " FOR SHARE") + lookup(keyed, "") + scans;
}

std::string commands::cells_of(std::string_view table, std::string_view key, std::string_view content, std::uint64_t version,
                               std::uint64_t expiry_ns) const {
    return sdk::join(deployment_, ", ", postgres_constant(table), ", ", index_literal(key), ", ", bytes_literal(key), ", ",
                     bytes_literal(content), ", ", version, ", ", expiry_literal(expiry_ns));
}

// The conditions agree with decide(), because all commands of a message have the same statement_timestamp().
std::string commands::puts(operation_list operations, std::uint64_t new_version) const {
    std::map<row_changes::key_type, const mqb_state_operation*> latest;  // an INSERT fails if it has a key twice
    for (const mqb_state_operation& operation : operations)
        if (operation.verb == MQB_PUT) latest[std::pair{sdk::view(operation.table), sdk::view(operation.key)}] = &operation;
    std::string plain, conditional;
    for (const auto& [place, put] : latest) {
        const std::string cells = cells_of(place.first, place.second, sdk::view(put->value), new_version, put->expiry_ns);
        if (put->condition == MQB_ALWAYS)
            append_item(plain, sdk::join('(', cells, ')'));
        else if (put->condition == MQB_IF_ABSENT)
            append_item(conditional, sdk::join('(', cells, ", -1)"));
        else
            append_item(conditional, sdk::join('(', cells, ", ", put->version, ')'));
    }
    const std::string filter = sdk::join(") AS offered WHERE column8 = COALESCE((SELECT version FROM mqb_state WHERE deployment = column1 ",
                                         "AND table_name = column2 AND index_key = column3", is_live, "), -1)");
    return upsert_command("VALUES ", plain, "") +
           upsert_command("SELECT column1, column2, column3, column4, column5, column6, column7 FROM (VALUES ", conditional, filter);
}

std::string commands::other_writes(operation_list operations, const row_changes& changed, std::uint64_t new_version) const {
    std::string text;
    for (const mqb_state_operation& operation : operations)
        if (operation.verb == MQB_STATE_CLEAR)
            text += sdk::join("DELETE", rows_of(sdk::view(operation.table)), prefix_condition(sdk::view(operation.key)), " AND version <> ",
                              new_version, "; ");
    std::map<std::string_view, std::string> removed;
    std::map<std::pair<std::string_view, std::uint64_t>, std::string> renewed;  // by table and expiry
    std::string counters;
    for (const auto& [place, row] : changed) {
        const auto& [table, key] = place;
        if (row.verb == MQB_DELETE)
            append_item(removed[table], index_literal(key));
        else if (row.verb == MQB_RENEW)
            append_item(renewed[std::pair{table, row.expiry_ns}], index_literal(key));
        else if (row.verb == MQB_STATE_ADD)
            append_item(counters, sdk::join('(', cells_of(table, key, row.content, row.version, row.expiry_ns), ')'));
    }
    for (const auto& [table, keys] : removed) text += sdk::join("DELETE", rows_of(table), " AND index_key IN (", keys, "); ");
    for (const auto& [renewal, keys] : renewed)
        text += sdk::join("UPDATE mqb_state SET expires_at = ", expiry_literal(renewal.second), " WHERE deployment = ", deployment_,
                          " AND table_name = ", postgres_constant(renewal.first), " AND index_key IN (", keys, "); ");
    return text + upsert_command("VALUES ", counters, "") + "COMMIT";
}

std::string commands::sweep() const {
    return sdk::join("DELETE FROM mqb_state WHERE ctid = ANY (ARRAY(SELECT ctid FROM mqb_state WHERE deployment = ", deployment_,
                     " AND expires_at < statement_timestamp() ORDER BY expires_at LIMIT ", max_swept_rows,
                     " FOR UPDATE SKIP LOCKED)) RETURNING 1");
}

std::string commands::live_rows_of_tables(std::string_view prefix) const {
    return sdk::join(" FROM mqb_state WHERE deployment = ", deployment_, " AND starts_with(table_name, ", postgres_constant(prefix), ')',
                     is_live);
}

std::string commands::tables(std::string_view prefix) const {
    return sdk::join("SELECT table_name, count(*), sum(octet_length(entry_key) + octet_length(entry_value))", live_rows_of_tables(prefix),
                     " GROUP BY table_name ORDER BY table_name");
}

std::string commands::snapshot(std::string_view prefix) const {
    return sdk::join("SELECT table_name, entry_key, entry_value, ", version_and_expiry, live_rows_of_tables(prefix),
                     " ORDER BY table_name, index_key");
}

}  // namespace mqb::sqlx::shared_state
