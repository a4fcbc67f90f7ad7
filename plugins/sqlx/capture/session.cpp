#include "session.hpp"

#include <map>

namespace mqb::sqlx {

namespace {

// libpq's `read-write` would also refuse a role that has default_transaction_read_only.
std::string url_of_primary(const std::string& url) {
    if (url.find("target_session_attrs=") != std::string::npos) return url;
    std::string_view separator = url.find('?') == std::string::npos ? "?" : "&";
    if (url.ends_with('?') || url.ends_with('&')) separator = "";
    return sdk::join(url, separator, "target_session_attrs=primary");
}

}  // namespace

// Without row_security, a policy that would hide rows is an error. A setting that the server lacks is skipped.
std::unique_ptr<postgres> open_capture_session(const capture_config& settings, const std::string& url, postgres::role role,
                                               support::interrupter& cancellation) {
    const bool needs_primary = settings.mode() != capture_mode::snapshot;
    auto session = std::make_unique<postgres>(settings, needs_primary ? url_of_primary(url) : url, role, cancellation);
    std::string wanted =
        "statement_timeout=0 lock_timeout=0 idle_in_transaction_session_timeout=0 idle_session_timeout=0 transaction_timeout=0 "
        "row_security=off jit=off client_min_messages=notice quote_all_identifiers=off standard_conforming_strings=on array_nulls=on";
    // Readers of typed values parse these two. Plain rows keep the notation that the database has chosen.
    if (settings.needs_column_types()) wanted += " IntervalStyle=postgres";
    if (settings.needs_column_types() && session->money.has_cents()) wanted += " lc_monetary=C";
    std::map<std::string, std::string> differing;
    session->simple_query(sdk::join("SELECT pair[1], pair[2] FROM regexp_matches('", wanted,
                                    "', '([^ ]+)=([^ ]+)', 'g') pair WHERE current_setting(pair[1], true) <> pair[2]"),
                          [&](columns, values row) { differing.emplace(row[0].data, row[1].data); });
    for (const auto& [name, setting] : differing) session->set_parameter(name, setting);
    return session;
}

void require_logical_replication(connection& database) {
    const statement query = database.sql(
        "SELECT format('%s is %s, but must be %s', name, setting, CASE name WHEN 'wal_level' THEN 'logical' ELSE 'at least 2' END) "
        "FROM pg_settings WHERE name = 'wal_level' AND setting <> 'logical' "
        "OR name IN ('max_wal_senders', 'max_replication_slots') AND setting = '0' ORDER BY name DESC");
    std::vector<std::string> problems;
    for (const auto& row : database.rows(query)) problems.push_back(row[0]);
    if (problems.empty()) return;
    throw sdk::bad_config("the server cannot capture changes: ", joined(problems, "; "), ". Use ALTER SYSTEM SET, and restart the server");
}

std::chrono::milliseconds status_interval(connection& database, const capture_config& settings) {
    const text_rows rows = database.rows(database.sql("SELECT setting FROM pg_settings WHERE name = 'wal_sender_timeout'"));
    const int timeout_ms = broker::number_in<int>(rows.at(0).at(0)).value_or(0);
    return std::chrono::milliseconds(timeout_ms == 0 ? settings.status_interval_ms : std::min(settings.status_interval_ms, timeout_ms / 3));
}

}  // namespace mqb::sqlx
