#include "config.hpp"

namespace mqb::aws {

void config::check(std::uint32_t side) const {
    check_service();
    broker::check_name_field("queue", queue, side);
    if (queue_url && is_sns()) throw sdk::bad_config("queue_url and topic_arn cannot both be set; use `fanout` to send to both");
    if (!destination().is_set())
        throw sdk::bad_config(side == MQB_SIDE_CONSUMER ? "queue_url or queue is required" : "queue_url, queue or topic_arn is required");
    if (queue_url && !queue_url->starts_with("https://") && !queue_url->starts_with("http://"))
        throw sdk::bad_config("queue_url: must begin with https://; give the name of a queue as `queue`");
    if (!topic_arn.empty() && !topic_arn.starts_with("arn:"))
        throw sdk::bad_config("topic_arn: must have the form arn:aws:sns:REGION:ACCOUNT:NAME");
}

sdk::name_field config::destination() const {
    if (!queue_url) return is_sns() ? topic_arn : queue;
    sdk::name_field field;
    field = *queue_url;
    return field;
}

}  // namespace mqb::aws
