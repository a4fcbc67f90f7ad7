#include "responses.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::clickhouse {

namespace {

constexpr int readonly_code = 164;
constexpr int syntax_error_code = 62;
constexpr int unknown_table_code = 60;
constexpr int unknown_setting_code = 115;

int exception_code(const http_client::response& response) {
    return sdk::broker::number_in<int>(header_of(response, "x-clickhouse-exception-code")).value_or(0);
}

// Every result that the plugin asks for consists of whole lines, in which line breaks are escaped.
bool has_late_error(std::string_view body) {
    if (body.empty()) return false;
    const bool has_marker = body.find("__exception__\r\n") != body.npos || body.starts_with("Code: ") || body.find("\nCode: ") != body.npos;
    return has_marker || !body.ends_with('\n');
}

verdict verdict_of_exception(int code, std::string_view text) {
    switch (code) {
        case 6:    // CANNOT_PARSE_TEXT
        case 25:   // CANNOT_PARSE_ESCAPE_SEQUENCE
        case 26:   // CANNOT_PARSE_QUOTED_STRING
        case 27:   // CANNOT_PARSE_INPUT_ASSERTION_FAILED
        case 32:   // ATTEMPT_TO_READ_AFTER_EOF
        case 38:   // CANNOT_PARSE_DATE
        case 41:   // CANNOT_PARSE_DATETIME
        case 43:   // ILLEGAL_TYPE_OF_ARGUMENT
        case 53:   // TYPE_MISMATCH
        case 69:   // ARGUMENT_OUT_OF_BOUND
        case 70:   // CANNOT_CONVERT_TYPE
        case 72:   // CANNOT_PARSE_NUMBER
        case 128:  // TOO_LARGE_ARRAY_SIZE
        case 130:  // CANNOT_READ_ARRAY_FROM_TEXT
        case 131:  // TOO_LARGE_STRING_SIZE
        case 153:  // ILLEGAL_DIVISION
        case 190:  // SIZES_OF_ARRAYS_DONT_MATCH
        case 306:  // TOO_DEEP_RECURSION
        case 321:  // VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE
        case 349:  // CANNOT_INSERT_NULL_IN_ORDINARY_COLUMN
        case 376:  // CANNOT_PARSE_UUID
        case 386:  // NO_COMMON_TYPE
        case 395:  // FUNCTION_THROW_IF_VALUE_IS_NON_ZERO
        case 407:  // DECIMAL_OVERFLOW
        case 457:  // BAD_QUERY_PARAMETER
        case 467:  // CANNOT_PARSE_BOOL
        case 469:  // VIOLATED_CONSTRAINT
        case 632:  // UNEXPECTED_DATA_AFTER_PARSED_VALUE
        case 675:  // CANNOT_PARSE_IPV4
        case 676:  // CANNOT_PARSE_IPV6
        case 691:  // UNKNOWN_ELEMENT_OF_ENUM
            return verdict::bad_data;
        case 117:  // INCORRECT_DATA
            return text.starts_with("Code: 117. DB::Exception: Type ") ? verdict::stale_columns : verdict::bad_data;
        case 16:  // NO_SUCH_COLUMN_IN_TABLE
        case 44:  // ILLEGAL_COLUMN
            return verdict::stale_columns;
        case 252:  // TOO_MANY_PARTS
            return text.find("Too many partitions") == text.npos ? verdict::busy : verdict::bad_data;
        case 201:  // QUOTA_EXCEEDED
        case 202:  // TOO_MANY_SIMULTANEOUS_QUERIES
        case 241:  // MEMORY_LIMIT_EXCEEDED
            return verdict::busy;
        case 47:  // UNKNOWN_IDENTIFIER
        case unknown_table_code:
        case 81:   // UNKNOWN_DATABASE
        case 115:  // UNKNOWN_SETTING
        case readonly_code:
        case 194:  // REQUIRED_PASSWORD
        case 497:  // ACCESS_DENIED
        case 516:  // AUTHENTICATION_FAILED
            return verdict::misconfigured;
        default: return verdict::unavailable;
    }
}

}  // namespace

std::string_view header_of(const http_client::response& response, std::string_view name) {
    const auto entry = response.headers.view().get(name);
    return entry ? entry->value() : std::string_view();
}

verdict verdict_of(const http_client::response& response) {
    if (response.failure != http_client::fault::none) return verdict::unknown;
    if (const int code = exception_code(response); code != 0) return verdict_of_exception(code, response.body);
    if (response.is_success()) return has_late_error(response.body) ? verdict::unknown : verdict::success;
    // The response is a proxy's.
    if (response.status == 413 || response.status == 414) return verdict::bad_data;
    return response.status == 429 ? verdict::busy : verdict::unavailable;
}

bool is_syntax_error(const http_client::response& response) { return exception_code(response) == syntax_error_code; }

bool is_missing_table(const http_client::response& response) {
    return exception_code(response) == unknown_table_code && !is_view_error(response);
}

bool is_over_limit(const http_client::response& response) {
    const int code = exception_code(response);
    return code == 159 || code == 241;  // TIMEOUT_EXCEEDED, MEMORY_LIMIT_EXCEEDED
}

bool is_outage(const http_client::response& response) {
    switch (exception_code(response)) {
        case 0:
        case 159:  // TIMEOUT_EXCEEDED
        case 173:  // CANNOT_ALLOCATE_MEMORY
        case 209:  // SOCKET_TIMEOUT
        case 210:  // NETWORK_ERROR
        case 225:  // NO_ZOOKEEPER
        case 242:  // TABLE_IS_READ_ONLY
        case 243:  // NOT_ENOUGH_SPACE
        case 279:  // ALL_CONNECTION_TRIES_FAILED
        case 285:  // TOO_FEW_LIVE_REPLICAS
        case 319:  // UNKNOWN_STATUS_OF_INSERT
        case 439:  // CANNOT_SCHEDULE_TASK
        case 499:  // S3_ERROR
        case 745:  // SERVER_OVERLOADED
        case 999:  // KEEPER_EXCEPTION
            return true;
        default: return verdict_of(response) == verdict::busy;
    }
}

bool is_refused_definition(const http_client::response& response) {
    switch (exception_code(response)) {
        case 15:  // DUPLICATE_COLUMN
        case 36:  // BAD_ARGUMENTS
        case 44:  // ILLEGAL_COLUMN
        case 48:  // NOT_IMPLEMENTED
        case syntax_error_code:
        case 168:  // TOO_BIG_AST
        case 524:  // ALTER_OF_COLUMN_IS_FORBIDDEN
            return true;
        default: return verdict_of(response) == verdict::bad_data;
    }
}

// A dictionary fails for every row while its source is down.
bool is_expression_error(const http_client::response& response) {
    switch (exception_code(response)) {
        case 159:  // TIMEOUT_EXCEEDED
        case 173:  // CANNOT_ALLOCATE_MEMORY
        case 209:  // SOCKET_TIMEOUT
        case 210:  // NETWORK_ERROR
        case 394:  // QUERY_WAS_CANCELLED
            return false;
        default: break;
    }
    const auto mentions = [&](std::string_view text) { return response.body.find(text) != std::string::npos; };
    return verdict_of(response) == verdict::unavailable && mentions("while executing 'FUNCTION ") && !mentions("'FUNCTION dict");
}

bool is_view_error(const http_client::response& response) { return response.body.find("while pushing to view ") != std::string::npos; }

std::string unknown_setting(const http_client::response& response) {
    if (exception_code(response) != unknown_setting_code) return {};
    for (const std::string_view prefix : {"Unknown setting '", "Unknown setting ", "Setting "}) {
        const std::size_t start = response.body.find(prefix);
        if (start == std::string::npos) continue;
        const std::string_view rest = std::string_view(response.body).substr(start + prefix.size());
        return std::string(rest.substr(0, rest.find_first_of(" '.:")));
    }
    return {};
}

std::string error_text(const http_client::response& response) {
    constexpr std::size_t max_shown = 1024;
    if (response.failure != http_client::fault::none) return response.error;
    if (response.is_success() && exception_code(response) == 0)
        return "the response is cut short, ends with an error or is not from ClickHouse";
    std::string text = sdk::join("ClickHouse responded with status ", response.status, ": ");
    sdk::append_as_utf8(std::string_view(response.body).substr(0, std::min(response.body.find('\n'), max_shown)), text);
    if (exception_code(response) == readonly_code) text += "; a user that only reads needs readonly=2, which allows format settings";
    return text;
}

}  // namespace mqb::clickhouse
