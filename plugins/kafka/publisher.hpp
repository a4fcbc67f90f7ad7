// publisher: writes records to one topic; a delivery report is the outcome of its message.
#pragma once

#include "record.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::kafka {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, config with);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    pollfd watched() override { return {bell_->descriptor(), POLLIN, 0}; }
    bool publish(broker::ticket number, sdk::message_view message) override;

    void open_producer();
    void open_answers();
    void report(const rd_kafka_message_t& record, bool was_alone);
    void take_answer(const rd_kafka_message_t& record);
    std::string why(rd_kafka_resp_err_t error, std::size_t size) const;

    const config config_;
    const std::string topic_name_, reply_topic_;
    std::optional<broker::doorbell> bell_;
    std::optional<client> producer_, answers_;
    topic_handle topic_;
    record_writer writer_{config_};
    broker::omissions left_out_{host()};
    int size_limit_ = 1'048'588;  // of a topic that says nothing else
    std::uint64_t in_flight_ = 0;
    // The broker refuses a whole batch for one record. Those of it, by their ids, go alone when they come again (C010).
    std::multiset<std::string, std::less<>> suspects_;
    bool has_suspect_in_flight_ = false;
};

}  // namespace mqb::kafka
