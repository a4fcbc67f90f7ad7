#include "reply_producer.hpp"

namespace mqb::kafka {

void reply_producer::send(sdk::message_view question, sdk::message_view answer, const broker::doorbell& bell) {
    const std::string name = broker::reply_address(question);
    if (!is_topic_name(name)) throw sdk::rejected("its reply_to is not a valid topic name");
    if (!client_)
        client_.emplace(host_, config_, RD_KAFKA_PRODUCER,
                        properties{{"linger.ms", "1"},
                                   {"message.timeout.ms", "30000"},
                                   {"allow.auto.create.topics", "false"},
                                   {"topic.metadata.propagation.max.ms", "1000"},
                                   {"message.max.bytes", std::to_string(max_unverified_record_bytes)},
                                   {"queue.buffering.max.kbytes", std::to_string(queue_kbytes(max_unverified_record_bytes))}},
                        bell);
    const topic_handle topic(rd_kafka_topic_new(client_->get(), name.c_str(), nullptr));
    const auto address = broker::addressing::of_answer_to(question);
    const std::int32_t partition = requested_partition(question);
    const auto style = requested_style(question);
    const auto produce = [&] { return writer_.produce(*client_, topic.get(), answer, &address, ++last_number_, partition, style); };
    rd_kafka_resp_err_t error = sizes_.is_full() ? RD_KAFKA_RESP_ERR__QUEUE_FULL : produce();
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL) {
        if (!await_reports(config_.connect_timeout_ms))
            throw sdk::disconnected("the brokers did not confirm earlier replies within connect_timeout");
        error = produce();
    }
    if (error) throw sdk::rejected("topic \"", name, "\": ", rd_kafka_err2str(error));
    in_flight_.insert(last_number_);
    sizes_.add(answer.payload().size());
}

bool reply_producer::await_reports(int timeout_ms) {
    while (client_) {
        const event reports(rd_kafka_queue_poll(client_->events(), in_flight_.empty() ? 0 : timeout_ms));
        if (!reports) break;
        if (rd_kafka_event_type(reports.get()) == RD_KAFKA_EVENT_ERROR) has_error_ = true;
        while (const rd_kafka_message_t* one = rd_kafka_event_message_next(reports.get())) {
            in_flight_.erase(reinterpret_cast<std::uint64_t>(one->_private));
            sizes_.remove(one->len);
            if (one->err && !thread_.is_stopping()) host_.count("replies_dropped", 1);
            if (one->err)
                host_.warning("a reply to topic \"", rd_kafka_topic_name(one->rkt), "\" is dropped: ", rd_kafka_err2str(one->err),
                              one->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ? "; the user needs Write on it" : "");
        }
    }
    return in_flight_.empty();
}

void reply_producer::close() noexcept {
    client_.reset();
    has_error_ = false;
    in_flight_.clear();
    sizes_ = unconfirmed_records();
}

}  // namespace mqb::kafka
