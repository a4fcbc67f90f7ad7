#include "sqs.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::aws {

namespace {

// In https://sqs.REGION.amazonaws.com/… or arn:aws:sns:REGION:…
std::string region_in_address(const config& with) {
    const std::vector<std::string> parts =
        with.is_sns() ? broker::split(with.topic_arn, ':') : broker::split(authority_of(with.queue_url.value_or("")), '.');
    if (with.is_sns()) return parts.size() > 3 ? parts[3] : "";
    return parts.size() > 3 && parts[0] == "sqs" && parts[2] == "amazonaws" ? parts[1] : "";
}

}  // namespace

std::unique_ptr<service> connect_service(sdk::host_ref host, const config& with, endpoint_state& state) {
    const std::string name = with.is_sns() ? "sns" : "sqs", region = region_of(with, region_in_address(with));
    const endpoint_resolver endpoints(with.profile);
    std::optional<std::string> endpoint = with.endpoint_url ? with.endpoint_url : endpoints.custom_url(name);
    // The URL of a queue at AWS names the ordinary endpoint.
    const bool needs_variant = endpoints.has_variant() && !region_in_address(with).empty();
    if (!endpoint && with.queue_url && !needs_variant)
        endpoint = sdk::join(base::split_url(*with.queue_url).scheme, "://", authority_of(*with.queue_url));
    if (!endpoint && region.empty()) throw sdk::bad_config("the AWS region is unknown; set region or AWS_REGION");
    auto made = std::make_unique<service>(host, with, name, endpoint.value_or("https://" + endpoints.public_host(name, region)),
                                          region.empty() ? "us-east-1" : region, state);
    made->require_credentials();
    return made;
}

request sqs_request(std::string_view action, const json::object& arguments) {
    return {.headers = {{"content-type", "application/x-amz-json-1.0"}, {"x-amz-target", sdk::join("AmazonSQS.", action)}},
            .body = std::make_shared<const std::string>(json::serialize(arguments))};
}

json::object parse_sqs_response(const http_client::response& response) {
    boost::system::error_code error;
    json::value parsed = json::parse(response.body, error);
    if (error || !parsed.is_object()) throw sdk::disconnected("the service's response is not a JSON object");
    return std::move(parsed.get_object());
}

const json::value& member_of(const json::value& object, std::string_view name) noexcept {
    static const json::value none;
    const json::value* const found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
    return found != nullptr ? *found : none;
}

std::string_view text_in(const json::value& object, std::string_view name) noexcept {
    const json::string* const text = member_of(object, name).if_string();
    return text != nullptr ? std::string_view(*text) : "";
}

std::span<const json::value> items_in(const json::object& object, std::string_view name) noexcept {
    const json::value* const found = object.if_contains(name);
    if (found == nullptr || !found->is_array()) return {};
    return {found->get_array().data(), found->get_array().size()};
}

std::string url_of_queue(service& sqs, const std::string& name) {
    try {
        return std::string(text_in(parse_sqs_response(sqs.perform(sqs_request("GetQueueUrl", {{"QueueName", name}}))), "QueueUrl"));
    } catch (const service_error& error) {
        throw service_error(error.answer == sdk::status::rejected ? sdk::status::bad_config : error.answer,
                            sdk::join("queue ", broker::quoted(name), ": ", error.what()), error.code, error.http_status);
    }
}

json::value queue_attributes(service& sqs, const std::string& queue_url, json::array names) {
    try {
        return parse_sqs_response(
            sqs.perform(sqs_request("GetQueueAttributes", {{"QueueUrl", queue_url}, {"AttributeNames", std::move(names)}})))["Attributes"];
    } catch (const service_error& error) {
        if (error.is_access_denied()) return nullptr;
        if (error.answer != sdk::status::rejected && error.answer != sdk::status::bad_config) throw;
        throw sdk::bad_config("queue ", broker::quoted(queue_url), ": ", error.what());
    }
}

request send_message_batch(const std::string& queue_url, std::span<const entry> entries) {
    json::array all;
    for (const entry& one : entries) {
        json::object fields{{"Id", std::to_string(all.size())}, {"MessageBody", one.body}}, attributes;
        for (const entry::attribute& attribute : one.attributes)
            attributes[attribute.name] = {{"DataType", attribute.type},
                                          {attribute.is_binary() ? "BinaryValue" : "StringValue", attribute.value}};
        if (!attributes.empty()) fields["MessageAttributes"] = std::move(attributes);
        if (!one.group.empty()) fields["MessageGroupId"] = one.group;
        if (!one.deduplication_id.empty()) fields["MessageDeduplicationId"] = one.deduplication_id;
        if (one.delay_seconds) fields["DelaySeconds"] = one.delay_seconds.value();
        if (!one.trace_header.empty()) {
            json::object& system = fields["MessageSystemAttributes"].emplace_object();
            system["AWSTraceHeader"] = {{"DataType", "String"}, {"StringValue", one.trace_header}};
        }
        all.emplace_back(std::move(fields));
    }
    return sqs_request("SendMessageBatch", {{"QueueUrl", queue_url}, {"Entries", std::move(all)}});
}

std::vector<entry_result> sqs_results(const http_client::response& response) {
    const json::object parsed = parse_sqs_response(response);
    std::vector<entry_result> all;
    for (const json::value& one : items_in(parsed, "Failed"))
        all.push_back({std::string(text_in(one, "Id")), text_in(one, "Code").empty() ? "Failed" : std::string(text_in(one, "Code")),
                       std::string(text_in(one, "Message")), member_of(one, "SenderFault") == true});
    for (const json::value& one : items_in(parsed, "Successful")) all.push_back({std::string(text_in(one, "Id"))});
    return all;
}

}  // namespace mqb::aws
