// The options of the aws endpoint.
#pragma once

#include "aws/settings.hpp"
#include "support/id_retention.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>

namespace mqb::aws {

namespace broker = sdk::broker;

struct config : settings, broker::header_settings {
    std::optional<std::string> queue_url;
    sdk::name_field queue, topic_arn, delay_seconds, subject, trace_header;
    std::optional<std::string> message_structure;
    std::map<std::string, std::string> attribute_types;
    sdk::template_field key, message_group_id, deduplication_id;
    int max_messages;
    std::chrono::seconds wait_time;
    std::optional<std::chrono::seconds> delay;
    std::uint32_t concurrency, max_destinations;
    bool binary_payload_mode;
    std::string id_retention = support::default_id_retention;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("queue_url", &config::queue_url).alias("url").not_empty().address("path").doc("The URL of the SQS queue."),
                   option("queue", &config::queue)
                       .address("name")
                       .not_empty()
                       .uri_authority()
                       .destination()
                       .doc("The name of an SQS queue in the caller's account, if neither `queue_url` nor `topic_arn` is set. On an "
                            "output, it can be a template."),
                   option("topic_arn", &config::topic_arn)
                       .not_empty()
                       .destination(":")
                       .publisher_only()
                       .doc("The ARN of the SNS topic. Its last part may be a template."),
                   option("max_messages", &config::max_messages)
                       .by_default(10)
                       .at_least(1)
                       .at_most(10)
                       .consumer_only()
                       .doc("The maximum number of messages that one request receives."),
                   option("wait_time", &config::wait_time)
                       .by_default(std::chrono::seconds(20))
                       .at_most(std::chrono::seconds(20))
                       .consumer_only()
                       .doc("How long one request waits for messages."),
                   support::id_retention_option(&config::id_retention),
                   option("binary_payload_mode", &config::binary_payload_mode)
                       .by_default(false)
                       .publisher_only()
                       .doc("Sends the payload as base64, with the attribute `aws_binary_encoded`. An input decodes such messages."),
                   option("key", &config::key)
                       .or_field_name()
                       .publisher_only()
                       .doc("The message group: a field of the payload, or a template."),
                   option("message_group_id", &config::message_group_id)
                       .publisher_only()
                       .doc("A template for the message group. For a FIFO queue or topic, the default is the metadata `key`, or else one "
                            "group for all."),
                   option("deduplication_id", &config::deduplication_id)
                       .publisher_only()
                       .doc("A template for the deduplication id of a FIFO queue or topic. The default is a hash of the message id and the "
                            "payload."),
                   option("delay", &config::delay)
                       .at_most(std::chrono::minutes(15))
                       .publisher_only()
                       .doc("How long a standard SQS queue hides each message, at most `15m`."),
                   option("delay_seconds", &config::delay_seconds)
                       .not_empty()
                       .publisher_only()
                       .doc("How long a standard SQS queue hides each message, from 0 to 900 seconds. It may be a template. The default is "
                            "the queue's delay."),
                   option("trace_header", &config::trace_header)
                       .not_empty()
                       .publisher_only()
                       .doc("A template for the X-Ray trace header of an SQS message, `AWSTraceHeader`."),
                   option("subject", &config::subject).not_empty().publisher_only().doc("A template for the subject of an SNS message."),
                   option("message_structure", &config::message_structure)
                       .value("json")
                       .publisher_only()
                       .doc("With `json`, SNS reads the payload as an object with a message for each protocol and a `default`."),
                   option("attribute_types", &config::attribute_types)
                       .publisher_only()
                       .doc("The types of message attributes by name: `String`, `Number` or `Binary`, optionally with a label, as in "
                            "`String.Array`."),
                   option("concurrency", &config::concurrency)
                       .by_default(8)
                       .at_least(1)
                       .at_most(256)
                       .doc("The maximum number of requests to AWS in flight."),
                   broker::max_destinations_option(&config::max_destinations)) +
               service_options() + source_options() + header_options();
    }

    // Throws bad_config.
    void check(std::uint32_t side) const;
    bool is_sns() const noexcept { return topic_arn.is_set(); }
    const sdk::template_field& message_group() const noexcept { return key ? key : message_group_id; }
    // Empty if messages are not delayed.
    std::string_view delay_option() const noexcept {
        if (delay) return "delay";
        return delay_seconds.is_set() ? "delay_seconds" : "";
    }
    // The option that names the destination; the string is empty for a template.
    sdk::name_field destination() const;

private:
    void check_message_parameters() const;
};

}  // namespace mqb::aws
