#include "topic_id.hpp"

namespace mqb::kafka {

#if RD_KAFKA_VERSION >= 0x02030000

std::string fetch_topic_id(const client& connection, const std::string& topic, int timeout_ms) {
    const char* name = topic.c_str();
    const broker::owned<rd_kafka_TopicCollection_t, rd_kafka_TopicCollection_destroy> names(
        rd_kafka_TopicCollection_of_topic_names(&name, 1));
    const queue responses = connection.new_queue();
    rd_kafka_DescribeTopics(connection.get(), names.get(), nullptr, responses.get());
    const event response(rd_kafka_queue_poll(responses.get(), timeout_ms));
    const std::string problem = sdk::join("cannot fetch the id of the topic \"", topic, "\": ");
    if (!response) throw sdk::disconnected(problem, "the brokers did not answer");
    if (rd_kafka_event_error(response.get()) != RD_KAFKA_RESP_ERR_NO_ERROR)
        throw sdk::disconnected(problem, rd_kafka_event_error_string(response.get()));
    std::size_t count = 0;
    const auto* const* topics = rd_kafka_DescribeTopics_result_topics(rd_kafka_event_DescribeTopics_result(response.get()), &count);
    if (count == 0) throw sdk::disconnected(problem, "the response is empty");
    if (const rd_kafka_error_t* error = rd_kafka_TopicDescription_error(topics[0]))
        throw sdk::disconnected(problem, rd_kafka_error_string(error));
    return rd_kafka_Uuid_base64str(rd_kafka_TopicDescription_topic_id(topics[0]));
}

#else

std::string fetch_topic_id(const client& /*connection*/, const std::string& /*topic*/, int /*timeout_ms*/) {
    throw sdk::bad_config("exactly_once to another system needs librdkafka 2.3 or later");
}

#endif

}  // namespace mqb::kafka
