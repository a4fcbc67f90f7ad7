// Matches the entries of a response to the messages of a query.
#pragma once

#include "query/settings.hpp"

namespace mqb::http_bulk {

struct query_answer {
    std::string text;  // the result as JSON, or the reason of the failure
    int status = 0;    // of a failure, if its entry has one
    bool has_failed = false;
};

// One answer for each of `count` messages. Throws retry_later for a response that is not JSON, and rejected if its entries do not match.
std::vector<query_answer> read_answers(json::document& parser, const query_settings& query, std::string_view body, std::size_t count);

}  // namespace mqb::http_bulk
