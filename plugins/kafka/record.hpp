// record: a message as Kafka has it, both ways.
#pragma once

#include "reply_headers.hpp"
#include "retention.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::kafka {

// Everything but the value, which it returns. `is_verbatim`: no header is taken as an id or a marker.
std::string_view read_record(const rd_kafka_message_t& from, header_style style, broker::arrival& to, broker::omissions& left_out,
                             bool is_verbatim = false);

// Whether sending the same record again cannot succeed.
bool is_fault_of_a_record(rd_kafka_resp_err_t error) noexcept;
// When a later batch succeeds, librdkafka reports the failed ones before it as delivered, without an offset. That inference is wrong
// for a producer's first batch to a partition: a broker that has no state for the producer accepts any sequence number.
inline bool is_only_inferred(const rd_kafka_message_t& report) noexcept { return !report.err && report.offset == RD_KAFKA_OFFSET_INVALID; }

enum class payload_mode { copied, borrowed };

// Threads: one.
class record_writer {
public:
    record_writer(sdk::host_ref host, const config& with) noexcept : host_(host), config_(with) {}
    // Copies the message into the client, except for a borrowed payload. `mark` comes back with its delivery report. `address` may be
    // null.
    rd_kafka_resp_err_t produce(const client& to, rd_kafka_topic_t* topic, sdk::message_view message, const broker::addressing* address,
                                std::uint64_t mark, std::int32_t partition = RD_KAFKA_PARTITION_UA,
                                std::optional<header_style> reply_style = {}, payload_mode mode = payload_mode::copied);
    // Unless it is empty, the following records get this value as their only origin header. It is borrowed.
    void set_origin(std::string_view origin) noexcept { origin_ = origin; }
    // The key that produce() writes, valid until the next call. Null data: the record has none.
    std::string_view key_of(sdk::message_view message);
    expiry_guard& expiry() noexcept { return expiry_; }

private:
    std::string_view key_of(sdk::message_view message, std::optional<sdk::metadata_entry> key, std::string_view form);
    std::string_view bytes_of_key(const sdk::metadata_entry& key, std::string_view form);
    std::string missing_key_reason(sdk::message_view message) const;
    void note_missing_key(sdk::message_view message);
    void note_replaced_timestamp(const rd_kafka_topic_t* topic, bool was_too_old);

    const sdk::host_ref host_;
    const config& config_;
    std::string_view origin_;
    std::string key_, value_;  // text forms
    broker::omissions left_out_{host_};
    expiry_guard expiry_{config_};
    bool lacks_selected_key_ = false;  // of the last key_of()
    bool has_reported_missing_key_ = false;
    bool has_replaced_timestamp_ = false;
};

}  // namespace mqb::kafka
