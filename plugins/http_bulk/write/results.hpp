// Reads what a successful response reports about its documents.
#pragma once

#include "write/result_settings.hpp"

namespace mqb::http_bulk {

struct item_failure {
    std::string reason;
    std::size_t position = 0;  // in the request
    int status = 0;            // 0: the item has none
};

// The HTTP error status beside the item's error or in an object around it; 0 if there is none.
int status_near(const json::node& item, std::string_view error_pointer);

// The documents that were not stored. Throws retry_later if the response does not account for all `count` documents.
std::vector<item_failure> read_failures(json::document& parser, const result_settings& result, std::string_view body, std::size_t count);

enum class job_state : std::uint8_t { running, succeeded, retryable, rejected };

struct job_report {
    std::string reason;
    job_state state = job_state::running;
};

// Both throw retry_later if the response lacks the value.
std::string read_job_id(json::document& parser, const job_settings& job, std::string_view body);
job_report read_job(json::document& parser, const job_settings& job, std::string_view body);

}  // namespace mqb::http_bulk
