#include "config.hpp"

#include "parameters.hpp"

namespace mqb::aws {

void config::check(std::uint32_t side) const {
    check_service();
    if (side == MQB_SIDE_CONSUMER) support::parse_id_retention(id_retention);
    broker::check_name_field("queue", queue, side);
    if (queue_url && is_sns()) throw sdk::bad_config("queue_url and topic_arn cannot both be set; use `fanout` to send to both");
    if (!destination().is_set())
        throw sdk::bad_config(side == MQB_SIDE_CONSUMER ? "queue_url or queue is required" : "queue_url, queue or topic_arn is required");
    if (queue_url && !queue_url->starts_with("https://") && !queue_url->starts_with("http://"))
        throw sdk::bad_config("queue_url: must begin with https://; give the name of a queue as `queue`");
    if (!topic_arn.empty() && !topic_arn.starts_with("arn:"))
        throw sdk::bad_config("topic_arn: must have the form arn:aws:sns:REGION:ACCOUNT:NAME");
    if (side == MQB_SIDE_PUBLISHER) check_message_parameters();
}

void config::check_message_parameters() const {
    for (const auto& [name, type] : attribute_types)
        if (!is_attribute_type(type))
            throw sdk::bad_config("attribute_types.", name,
                                  ": expected String, Number or Binary, optionally with a label, as in String.Array");
    if (subject.is_set() && !is_sns()) throw sdk::bad_config("subject: applies only to an SNS topic");
    if (message_structure && !is_sns()) throw sdk::bad_config("message_structure: applies only to an SNS topic");
    if (message_structure && binary_payload_mode) throw sdk::bad_config("message_structure cannot be used with binary_payload_mode");
    if (trace_header.is_set() && is_sns()) throw sdk::bad_config("trace_header: applies only to an SQS queue");
    if (key && message_group_id) throw sdk::bad_config("key and message_group_id cannot both be set; remove one of them");
    if (delay && delay_seconds.is_set()) throw sdk::bad_config("delay and delay_seconds cannot both be set; remove one of them");
    if (delay_option().empty()) return;
    if (is_sns()) throw sdk::bad_config(delay_option(), ": applies only to an SQS queue");
    if (destination().ends_with(".fifo")) throw sdk::bad_config(delay_option(), ": ", fifo_delay_error);
    if (!delay && !delay_seconds.has_tokens() && !parse_delay(delay_seconds))
        throw sdk::bad_config("delay_seconds: ", broker::quoted(delay_seconds), ' ', delay_rule);
}

sdk::name_field config::destination() const {
    if (!queue_url) return is_sns() ? topic_arn : queue;
    sdk::name_field field;
    field = *queue_url;
    return field;
}

}  // namespace mqb::aws
