// publisher: writes records to topics; a delivery report is the outcome of its message.
#pragma once

#include "record.hpp"
#include "transaction.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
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
    void flush() override;

    struct topic {
        topic_handle handle;
        int partitions = 0;
        broker::pace counted = {};
    };

    void open_producer();
    void open_answers();
    topic* templated_topic(const std::string& name);
    topic open_topic(const std::string& name);
    std::int32_t partition_of(sdk::message_view message, topic& in);
    bool publish_in_transaction(broker::ticket number, sdk::message_view message, const topic& to, std::int32_t partition);
    void report(const rd_kafka_message_t& record, bool was_alone);
    void take_answer(const rd_kafka_message_t& record);
    std::string why(const rd_kafka_topic_t* of, rd_kafka_resp_err_t error, std::size_t size) const;

    config config_;
    const std::string topic_name_, reply_topic_;  // the former is empty if it is a template
    broker::guarantee guarantee_;
    const std::string path_;
    std::shared_ptr<transaction> transaction_;  // if set, it takes the records, and producer_ only looks up topics
    std::string partitioner_;                   // librdkafka's name for it
    broker::destination topic_names_{host(), "topic", config_.topic}, partition_numbers_{host(), "partition", config_.partition};
    std::optional<broker::doorbell> bell_;
    std::optional<client> producer_, answers_;
    topic fixed_topic_;
    broker::destination_cache<topic> topics_{config_.max_destinations};
    std::uint64_t lookups_ = 0;  // of topics, by this producer
    broker::pace turn_;
    bool compresses_ = true;
    record_writer writer_{host(), config_};
    broker::omissions left_out_{host()};
    int size_limit_ = 1'048'588;  // of a topic that says nothing else
    std::uint64_t in_flight_ = 0;
    std::uint64_t in_flight_before_turn_ = 0;
    broker::clock::time_point loaded_until_;
    // The broker refuses a whole batch for one record. Those of it, by their ids, go alone when they come again (C010).
    std::multiset<std::string, std::less<>> suspects_;
    bool has_suspect_in_flight_ = false;
};

}  // namespace mqb::kafka
