// Sorts the metadata of an outgoing message by the place that each entry has in AMQP.
#pragma once

#include "names.hpp"

namespace mqb::amqp1::codec {

struct named_entry {
    std::string_view name;
    sdk::metadata_entry entry;
};

struct message_fields {
    std::optional<sdk::metadata_entry> message_id, correlation_id, to, subject, reply_to, group_id, reply_to_group_id;
    std::optional<sdk::metadata_entry> content_type, content_encoding;
    std::optional<std::int64_t> priority, ttl, group_sequence, expiry_ms, creation_ms;
    std::optional<bool> is_durable, is_jms;
    std::optional<body_type> body, ibm_mq_body;
    std::optional<destination_type> reply_to_type;
    std::string_view types, body_shape, sections;
};

// Borrows from the message. A canonical entry whose value does not fit its field is an application property. Threads: one.
class outline {
public:
    explicit outline(broker::omissions& omissions) noexcept : omissions_(omissions) {}

    void read(sdk::message_view message, const broker::header_settings& settings);

    message_fields fields;
    std::vector<named_entry> properties, annotations, footer;  // each name occurs once

private:
    bool read_canonical(const sdk::metadata_entry& entry);
    bool read_prefixed(const sdk::metadata_entry& entry);
    void read_ibm_mq_fields(sdk::metadata_view metadata);
    void remove_repeated(std::vector<named_entry>& entries);

    broker::omissions& omissions_;
    std::vector<std::string_view> names_;
};

}  // namespace mqb::amqp1::codec
