#include "mariadb_errors.hpp"

#include <errmsg.h>
#include <mysqld_error.h>

namespace mqb::sqlx {

namespace {

constexpr std::string_view other_key_marker = "mqb_other_key", other_spelling_marker = "mqb_other_spelling";

// Codes of MySQL, which the headers of MariaDB lack.
enum mysql_code : unsigned {
    mysql_forced_recovery = 1881,
    mysql_query_timeout = 3024,
    mysql_offline_mode = 3032,
    mysql_replication_hook_failed = 3100,
    mysql_session_killed = 3169,
    mysql_lock_nowait = 3572,
    mysql_insecure_transport = 3159,
    mysql_disk_full = 3675,
    mysql_check_violated = 3819,
    mysql_idle_timeout = 4031,
    mysql_global_memory_limit = 4081,
    mysql_session_memory_limit = 4082
};

bool is_one_of(unsigned code, std::initializer_list<unsigned> codes) { return std::ranges::find(codes, code) != codes.end(); }

bool is_in_class(std::string_view state, std::initializer_list<std::string_view> classes) {
    return std::ranges::any_of(classes, [&](std::string_view prefix) { return state.starts_with(prefix); });
}

bool concerns_values(unsigned code, std::string_view state) {
    return is_in_class(state, {"21000", "22", "23", "44", "45"}) ||
           is_one_of(code,
                     {WARN_DATA_TRUNCATED, ER_NO_DEFAULT_FOR_FIELD, ER_TRUNCATED_WRONG_VALUE_FOR_FIELD, ER_NO_PARTITION_FOR_GIVEN_VALUE,
                      ER_SIGNAL_EXCEPTION, ER_TOO_BIG_ROWSIZE, ER_INVALID_CHARACTER_STRING, ER_WRONG_VALUE_FOR_TYPE,
                      ER_CANT_AGGREGATE_2COLLATIONS, ER_CANT_AGGREGATE_3COLLATIONS, ER_CANT_AGGREGATE_NCOLLATIONS, mysql_check_violated});
}

bool is_quota(unsigned code) {
    return is_one_of(code, {ER_TOO_MANY_USER_CONNECTIONS, ER_USER_LIMIT_REACHED, ER_MAX_PREPARED_STMT_COUNT_REACHED});
}

bool concerns_configuration(unsigned code, std::string_view state, std::string_view message) {
    if (code == CR_SSL_CONNECTION_ERROR) return broker::is_certificate_error(message);
    return is_in_class(state, {"21S01", "28", "42"}) ||
           is_one_of(code, {ER_NON_UPDATABLE_TABLE, ER_NON_INSERTABLE_TABLE, ER_NONUPDATEABLE_COLUMN, ER_VIEW_INVALID});
}

bool is_excessive_work(unsigned code) {
    return is_one_of(code, {ER_STATEMENT_TIMEOUT, ER_QUERY_INTERRUPTED, ER_TRANS_CACHE_FULL, ER_STMT_CACHE_FULL, ER_LOCK_TABLE_FULL,
                            mysql_query_timeout, mysql_session_memory_limit});
}

bool concerns_server(unsigned code, std::string_view state) {
    constexpr unsigned first_proxy_code = 9000;
    const bool is_of_files_or_memory = code <= ER_OUT_OF_RESOURCES;
    const bool is_of_client = (code >= CR_MIN_ERROR && code <= CR_MAX_ERROR) || (code >= CER_MIN_ERROR && code <= CER_MAX_ERROR);
    const bool is_of_session = is_in_class(state, {"08", "25", "40", "70", "XA", "HY001"}) ||
                               is_one_of(code, {ER_UNKNOWN_STMT_HANDLER, ER_NEED_REPREPARE, ER_TABLE_DEF_CHANGED, ER_MUST_CHANGE_PASSWORD,
                                                mysql_session_killed, mysql_idle_timeout, mysql_lock_nowait});
    const bool is_full = is_one_of(code, {ER_RECORD_FILE_FULL, ER_AUTOINC_READ_FAILED, ER_TOO_MANY_CONCURRENT_TRXS, ER_CANT_CREATE_THREAD,
                                          mysql_disk_full, mysql_global_memory_limit});
    const bool is_read_only = is_one_of(code, {ER_OPTION_PREVENTS_STATEMENT, ER_READ_ONLY_MODE, ER_INNODB_READ_ONLY, mysql_forced_recovery,
                                               ER_CANT_UPDATE_WITH_READLOCK, mysql_offline_mode});
    const bool is_of_storage =
        is_one_of(code, {ER_UNKNOWN_ERROR, ER_INTERNAL_ERROR, ER_ERROR_DURING_COMMIT, ER_CRASHED_ON_USAGE, ER_CRASHED_ON_REPAIR,
                         ER_GET_ERRMSG, ER_GET_TEMPORARY_ERRMSG, ER_CONNECT_TO_FOREIGN_DATA_SOURCE, ER_INDEX_CORRUPT, ER_TABLE_CORRUPT,
                         ER_TABLESPACE_MISSING, ER_TABLESPACE_DISCARDED});
    const bool is_of_replication =
        (code >= ER_BINLOG_ROW_ENGINE_AND_STMT_ENGINE && code <= ER_BINLOG_MULTIPLE_ENGINES_AND_SELF_LOGGING_ENGINE) ||
        is_one_of(code, {ER_BINLOG_ROW_LOGGING_FAILED, ER_BINLOG_LOGGING_IMPOSSIBLE, mysql_replication_hook_failed});
    const bool is_of_trigger = is_one_of(code, {ER_NO_SUCH_USER, ER_CANT_UPDATE_USED_TABLE_IN_SF_OR_TRG});
    return is_of_files_or_memory || is_of_client || is_of_session || is_full || is_read_only || is_of_storage || is_of_replication ||
           is_of_trigger || code >= first_proxy_code;
}

// Each version adds errors about values under the generic state HY000, while those about the server rarely change.
sdk::status class_of_error(unsigned code, std::string_view state, std::string_view message, bool has_message_values) {
    if (code == ER_LOCK_DEADLOCK || code == ER_LOCK_WAIT_TIMEOUT) return sdk::status::retry;
    if (concerns_values(code, state)) return sdk::status::rejected;
    if (is_quota(code) || is_excessive_work(code)) return sdk::status::disconnected;
    if (concerns_configuration(code, state, message)) return sdk::status::bad_config;
    return has_message_values && !concerns_server(code, state) ? sdk::status::rejected : sdk::status::disconnected;
}

// An expression cannot SIGNAL. Adding to the largest integer fails for any column and sql_mode, and the error quotes the marker.
std::string assertion(std::string_view marker, const std::vector<std::string>& conditions) {
    return sdk::join("LENGTH('", marker, "') * IF(", joined(conditions, " AND "), ", 0, 1) + ~0");
}

}  // namespace

sql_error mariadb_error(unsigned code, std::string_view state, std::string_view message, bool has_message_values) {
    if (code == ER_DATA_OUT_OF_RANGE && message.find(other_key_marker) != std::string_view::npos)
        return {sdk::status::rejected, "a row with another key has the same value in a unique index", true};
    if (code == ER_DATA_OUT_OF_RANGE && message.find(other_spelling_marker) != std::string_view::npos)
        return {sdk::status::rejected,
                "it would overwrite a row whose key differs only in case, accents or trailing spaces; give the key column a binary "
                "collation, utf8mb4_0900_bin on MySQL or utf8mb4_nopad_bin on MariaDB, or spell each key in one way"};
    if (code == ER_XAER_RMFAIL && has_message_values && message.find("ACTIVE") != std::string_view::npos)
        return transaction_control_error();
    const bool needs_tls = code == mysql_insecure_transport;
    const sdk::status answer = needs_tls ? sdk::status::bad_config : class_of_error(code, state, message, has_message_values);
    const std::string_view advice = needs_tls ? "; set ssl-mode=required in the URL" : "";
    sql_error error(answer, sdk::join(message, " (error ", code, ')', advice), code == ER_DUP_ENTRY);
    error.number = code;
    error.is_excessive = is_excessive_work(code);
    error.violates_foreign_key =
        is_one_of(code, {ER_NO_REFERENCED_ROW, ER_NO_REFERENCED_ROW_2, ER_ROW_IS_REFERENCED, ER_ROW_IS_REFERENCED_2});
    return error;
}

sql_error transaction_control_error() {
    return {sdk::status::bad_config,
            "insert_query: the statement tried to end the transaction that exactly_once needs, and was rolled back; "
            "remove COMMIT, ROLLBACK, START TRANSACTION and DDL from it and its procedures"};
}

std::string same_key_assertion(std::span<const std::string> key, std::span<const std::string> exact_key) {
    std::vector<std::string> equal, identical;
    for (const std::string& name : key) equal.push_back(sdk::join(name, " <=> VALUES(", name, ')'));
    for (const std::string& name : exact_key)
        identical.push_back(sdk::join("CAST(", name, " AS BINARY) <=> CAST(VALUES(", name, ") AS BINARY)"));
    std::string condition = assertion(other_key_marker, equal);
    if (!identical.empty()) condition += " AND " + assertion(other_spelling_marker, identical);
    return sdk::join(key[0], " = IF(", condition, ", ", key[0], ", NULL)");
}

}  // namespace mqb::sqlx
