// publisher: writes records to topics; a delivery report is the outcome of its message.
#pragma once

#include "mirror/output.hpp"
#include "ordered_pipeline.hpp"
#include "partition_gate.hpp"
#include "record.hpp"
#include "stalled_topics.hpp"
#include "stamps/output.hpp"
#include "transaction.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/publisher.hpp>
#include <mqb/sdk/distance.hpp>

namespace mqb::kafka {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, config with);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override { return {bell_->descriptor(), POLLIN, 0}; }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    struct topic {
        topic_handle handle;
        int partitions = 0;
        broker::pace counted = {};
        broker::pace verified = {};  // that it still exists
        bool is_compacted = false;
        broker::clock::time_point policy_expires = {};
    };

    struct placement {
        topic* target = nullptr;  // null: nothing is produced now
        std::int32_t partition = RD_KAFKA_PARTITION_UA;
        bool is_skipped = false;  // the message has its outcome
    };

    [[nodiscard]] bool has_fixed_topic() const noexcept { return !topic_name_.empty(); }
    placement place(broker::ticket number, sdk::message_view message);
    placement place_mirrored(broker::ticket number, sdk::message_view message);
    bool raise_size_limit(sdk::message_view message);
    void open_producer();
    void replace_producer();
    int ensure_topic(const std::string& name, int partitions);
    void open_answers();
    topic* templated_topic(sdk::message_view message);
    topic open_topic(const std::string& name, sdk::message_view message);
    bool has_lost_requester(broker::ticket number, rd_kafka_resp_err_t error);
    std::int32_t partition_of(sdk::message_view message, topic& in);
    bool publish_in_transaction(broker::ticket number, sdk::message_view message, topic& to, std::int32_t partition);
    void open_stamps();
    bool publish_with_stamp(broker::ticket number, sdk::message_view message);
    bool write_with_stamp(broker::ticket number, sdk::message_view message, const sdk::stamp& stamp);
    void advance_stamps();
    bool lacks_required_key(sdk::message_view message, topic& target);
    bool publish_in_order(broker::ticket number, sdk::message_view message);
    bool pass_gate(sdk::message_view message, const topic& target, std::int32_t& partition);
    void serve_in_order();
    void report_in_order(const rd_kafka_message_t& record);
    [[nodiscard]] bool is_refusal(rd_kafka_resp_err_t error) const noexcept;
    void check_compression(rd_kafka_resp_err_t error, const std::string& text);
    void report_stall();
    bool put_off_if_stalled(broker::ticket number, const topic& target);
    void report(const rd_kafka_message_t& record, bool was_alone);
    void take_answer(const rd_kafka_message_t& record);
    std::string why(const rd_kafka_topic_t* of, rd_kafka_resp_err_t error, std::size_t size) const;

    config config_;
    const std::string topic_name_, reply_topic_;  // the former is empty for a template or a mirror
    broker::guarantee guarantee_;
    sdk::distance_report distance_;
    const std::string path_;
    std::shared_ptr<transaction> transaction_;  // if set, it takes the records, and producer_ only looks up topics
    std::string partitioner_;                   // librdkafka's name for it
    broker::destination topic_names_{host(), "topic", config_.topic}, partition_numbers_{host(), "partition", config_.partition};
    std::optional<broker::doorbell> bell_;
    std::optional<client> producer_, answers_;
    std::optional<stamps::output> stamps_;  // takes the records as transaction_ does, for an input outside the cluster
    topic fixed_topic_;
    broker::destination_cache<topic> topics_{config_.max_destinations};
    std::optional<mirror::output> mirror_;
    std::map<std::string, topic, std::less<>> mirrored_topics_;  // by source topic
    std::uint64_t lookups_ = 0;                                  // of topics, by this producer
    broker::pace turn_;
    bool compresses_ = true;
    bool is_distant_ = false;  // and the send window can grow
    record_writer writer_{host(), config_};
    broker::omissions left_out_{host()};
    int size_limit_ = 1'048'588;  // of a topic that says nothing else
    std::uint64_t in_flight_ = 0;
    std::uint64_t in_flight_before_turn_ = 0;
    broker::clock::time_point loaded_until_;
    // The broker refuses a whole batch for one record. Those of it, by their ids, go alone when they come again (C010).
    std::multiset<std::string, std::less<>> suspects_;
    bool has_suspect_in_flight_ = false;
    broker::pace last_report_;
    std::optional<stalled_topics> stalls_;  // set if the topics of a template may pass each other

    std::optional<ordered_pipeline> pipeline_;  // set if the route relies on this output for order
    partition_gate gate_;
    std::int32_t keyless_partition_ = 0;
};

}  // namespace mqb::kafka
