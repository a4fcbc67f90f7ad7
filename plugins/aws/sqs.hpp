// The JSON protocol of SQS.
#pragma once

#include "aws/service.hpp"
#include "entry.hpp"

#include <boost/json.hpp>

namespace mqb::aws {

namespace json = boost::json;

// For SQS or SNS, as the configuration says. Both arguments must outlive the result.
std::unique_ptr<service> connect_service(sdk::host_ref host, const config& with, endpoint_state& state);

request sqs_request(std::string_view action, const json::object& arguments);
// Throws disconnected if the body is not a JSON object.
json::object parse_sqs_response(const http_client::response& response);
// Whatever is missing or has another type reads as empty.
std::string_view text_in(const json::value& object, std::string_view name) noexcept;
const json::value& member_of(const json::value& object, std::string_view name) noexcept;
std::span<const json::value> items_in(const json::object& object, std::string_view name) noexcept;

std::string url_of_queue(service& sqs, const std::string& name);
// Null if the caller may not read them.
json::value queue_attributes(service& sqs, const std::string& queue_url, json::array names);

// The id of each entry is its index.
request send_message_batch(const std::string& queue_url, std::span<const entry> entries);
// Of any batch action.
std::vector<entry_result> sqs_results(const http_client::response& response);

}  // namespace mqb::aws
