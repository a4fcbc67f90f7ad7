// Classifies the server's responses. The exception code decides, because one HTTP status covers both bad data and outages.
#pragma once

#include "http_client/transfer.hpp"

namespace mqb::clickhouse {

enum class verdict {
    success,
    unknown,        // no complete response, or an error behind status 200
    bad_data,       // a smaller batch or another message can succeed
    stale_columns,  // the table differs from the description in an insert
    busy,
    misconfigured,  // a login, a permission, or a name that does not exist
    unavailable
};

verdict verdict_of(const http_client::response& response);
bool is_syntax_error(const http_client::response& response);
bool is_missing_table(const http_client::response& response);
// The statement needs more time or memory than the server allows it now.
bool is_over_limit(const http_client::response& response);
// The server is unreachable or overloaded, or its storage or its replicas are.
bool is_outage(const http_client::response& response);
// The server does not take the names or types in a CREATE or ALTER.
bool is_refused_definition(const http_client::response& response);
// An expression of the table has failed with a code that verdict_of does not know, so a row is the likely cause.
bool is_expression_error(const http_client::response& response);
// A materialized view has failed, which does not undo the insert into the table.
bool is_view_error(const http_client::response& response);
// The setting that the server has refused because it does not know it, or an empty string.
std::string unknown_setting(const http_client::response& response);
std::string error_text(const http_client::response& response);
// Empty if it is absent.
std::string_view header_of(const http_client::response& response, std::string_view name);

}  // namespace mqb::clickhouse
