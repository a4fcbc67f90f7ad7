// An output's producer and the topics that it has looked up. It finds the topic and partition of each message.
#pragma once

#include "../admin.hpp"
#include "../mirror/output.hpp"
#include "../record.hpp"
#include "../record_sizes.hpp"
#include "../source_retention.hpp"
#include "drop_watch.hpp"
#include "writer.hpp"

#include <mqb/sdk/distance.hpp>

namespace mqb::kafka {

// The value of `acks`, and whether that means all in-sync replicas.
std::string_view acks_of(const config& settings);
bool waits_for_all(const config& settings);

// Transactional and stamped writers have producers of their own, and use this one only for lookups. Threads: that of the output.
class topic_producer {
public:
    struct topic {
        topic_handle handle;
        int partitions = 0;
        broker::pace counted = {};
        broker::pace verified = {};  // that it still exists
        bool is_compacted = false;
        broker::clock::time_point policy_expires = {};

        [[nodiscard]] const char* name() const noexcept { return rd_kafka_topic_name(handle.get()); }
    };

    struct placement {
        topic* target = nullptr;  // null: nothing is produced now
        std::int32_t partition = RD_KAFKA_PARTITION_UA;
        bool is_skipped = false;  // the message has its outcome
    };

    // `settings` and `sends` outlive it.
    topic_producer(const sdk::context& made, config& settings, open_sends& sends);

    // `user` gets the delivery reports. Both arguments must stay valid until close().
    void open(writer& user, const broker::doorbell& bell);
    void close() noexcept;
    // While connected, with nothing in flight.
    void replace();
    // Reads the delivery reports, at the start of a turn.
    void serve();
    // Ends the wait for linger.ms, unless the output is under load and `may_linger` is set.
    void flush(bool may_linger);
    [[nodiscard]] bool is_busy() const noexcept { return has_records_in_flight() || client_->is_doubted() || mirror_; }

    // Returns the number of partitions.
    int ensure_topic(const std::string& name, const topic_layout& layout);
    // The result is valid until the next call. Throws rejected.
    placement place(broker::ticket number, sdk::message_view message);
    // `address` may be null.
    rd_kafka_resp_err_t produce(broker::ticket number, sdk::message_view message, const placement& place,
                                const broker::addressing* address);
    // After the broker has confirmed a record.
    void note_copy(broker::ticket number, const rd_kafka_message_t& record);

    // For transactions, in which each refusal by the broker costs an abort. The first throws rejected.
    void require_size(sdk::message_view message, const topic& target) const;
    bool lacks_required_key(sdk::message_view message, topic& target);
    // Throws if the broker has refused the compression.
    void check_compression(rd_kafka_resp_err_t error, const std::string& text);
    [[nodiscard]] std::string describe(const rd_kafka_topic_t* target, rd_kafka_resp_err_t error, std::size_t size) const;

    [[nodiscard]] client& connection() { return *client_; }
    [[nodiscard]] record_writer& records() noexcept { return records_; }
    // Empty for a template or a mirror.
    [[nodiscard]] const std::string& fixed_name() const noexcept { return fixed_name_; }
    [[nodiscard]] bool is_templated() const noexcept { return topic_names_.is_templated(); }
    [[nodiscard]] bool has_records_in_flight() const noexcept { return !in_flight_.is_empty(); }
    [[nodiscard]] const std::string& partitioner() const noexcept { return partitioner_; }
    // The topic's max.message.bytes, if it is known.
    [[nodiscard]] std::optional<int> size_limit() const noexcept { return size_limit_; }

private:
    [[nodiscard]] bool has_fixed_topic() const noexcept { return !fixed_name_.empty(); }
    void create_client();
    void forget_topics() noexcept;
    void open_fixed_topic();
    int ensure_target(const std::string& name);
    placement place_mirrored(broker::ticket number, sdk::message_view message);
    bool has_used_up_turn();
    topic* templated_topic(sdk::message_view message);
    topic open_topic(const std::string& name, sdk::message_view message);
    std::int32_t partition_of(sdk::message_view message, topic& target);
    void report_silence();
    [[noreturn]] void leave_search_to_host();
    [[nodiscard]] std::string describe_size(const rd_kafka_topic_t* target, std::size_t size) const;

    const sdk::host_ref host_;
    config& config_;
    open_sends& sends_;
    const std::string fixed_name_;
    const topic_layout layout_{config_.partitions, config_.replication_factor.value_or(-1), config_.topic_settings};
    source_retention source_retention_;
    bool reports_retention_;  // of an existing fixed topic, once
    sdk::distance_report distance_;
    broker::destination topic_names_{host_, "topic", config_.topic};
    broker::destination partition_numbers_{host_, "partition", config_.partition};
    record_writer records_{host_, config_};
    writer* user_ = nullptr;
    const broker::doorbell* bell_ = nullptr;

    std::optional<client> client_;
    std::string partitioner_;  // librdkafka's name for it
    bool compresses_ = true;
    bool is_distant_ = false;  // and the send window can grow
    std::optional<int> size_limit_;
    bool has_reported_unknown_limit_ = false;

    topic fixed_topic_;
    broker::destination_cache<topic> topics_{config_.max_destinations};
    std::optional<mirror::output> mirror_;
    std::map<std::string, topic, std::less<>> mirrored_topics_;  // by source topic
    std::uint64_t lookups_ = 0;                                  // of topics, by this client
    broker::pace turn_;

    unconfirmed_records in_flight_;
    std::uint64_t in_flight_before_turn_ = 0;
    broker::clock::time_point loaded_until_;
    broker::pace last_report_;
    drop_watch drop_watch_;
};

}  // namespace mqb::kafka
